"""Files of the last revision of version 0.1, which added challenges, courses and keyed layers.

That revision wrote the files in version_0_1_late, or showed them in its manual. They never change.
"""

import runpy
from pathlib import Path

import pytest

from playground.cli.run import run
from playground.session.journal import journal
from tests.compatibility.playing import played

HERE = Path(__file__).with_name("version_0_1_late")


@pytest.mark.parametrize(
    "command",
    [
        "play lost.toml found.toml saved_pbft.toml saved_dynamo.toml solution.toml",
        "check evening.toml",
        "compare voting.toml",
        "grade try_again.toml solution.toml",
        "grade --challenge try_again.toml solution.toml",
        "simulate toss.py --runs 2",
        "simulate slots.py --runs 2",
        "lincheck stack.edn --model stack.py",
    ],
)
def test_a_command_still_succeeds(command, monkeypatch):
    monkeypatch.chdir(HERE)
    assert run(command.split()) == 0


def test_a_journal_resumes_to_the_saved_state():
    resumed = journal.resume(HERE / "raft.journal")
    assert resumed.problem is None
    assert resumed.session.world == played(HERE / "saved_raft.toml").session.world


def functions(file):
    return [f for name, f in runpy.run_path(str(HERE / file)).items() if name.startswith("test_")]


def test_generated_tests_keep_their_results():
    for passing in functions("test_greeting.py"):
        passing()
    [failing] = functions("test_found.py")
    with pytest.raises(AssertionError):
        failing()
