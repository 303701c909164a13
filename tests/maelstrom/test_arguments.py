"""A program's arguments are part of its name, so they are saved, replayed and consented to."""

from pathlib import Path

import pytest

from playground import consent
from playground.catalog import catalog
from playground.catalog.program_names import program_name, split_name
from playground.session.journal.journal import Journal, resume
from playground.session.playback.save import save_in_slices
from playground.session.session import Session
from playground.testing import load
from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.maelstrom.programs import echo_program, violations

ARGUMENTS = ("--mode", "two words", "it's", "", "--", "--allow-programs", "node.toml")
CHECKS_ARGUMENTS = f"assert tuple(sys.argv[1:]) == {ARGUMENTS}"


def test_node_passes_on_what_follows_the_separator(cli: Cli) -> None:
    program = echo_program()
    program.write_text(f"import sys\n{CHECKS_ARGUMENTS}\n{program.read_text()}")
    ran = cli("node", "node.py", "-w", "echo", "--nodes", "1", "--", *ARGUMENTS)
    assert (ran.status, ran.err) == (0, "")


def test_an_argument_without_the_separator_is_refused(cli: Cli) -> None:
    ran = cli("node", "node.py", "other.py", "-w", "echo")
    assert ran.status == 2 and "'other.py'; a program's arguments follow --" in ran.err


def test_a_scenario_and_a_journal_replay_the_arguments(cli: Cli) -> None:
    name = program_name("echo", echo_program(CHECKS_ARGUMENTS), ARGUMENTS)
    session = Session(load(name), {"nodes": 1})
    journal = Journal.begin(session, None)
    for line in ("ask c0 echo echo=1", "finish"):
        session.execute(line)
    journal.close()
    resumed = resume(journal.path).session
    assert (resumed.state.step, violations(resumed)) == (session.state.step, {})
    list(save_in_slices(session, Path("run.toml"), "Arguments"))
    assert cli("play", "run.toml", "--allow-programs").status == 0


def test_consent_shows_and_covers_the_arguments() -> None:
    consent.allow(echo_program(), ["-v"])
    with pytest.raises(consent.NotAllowed, match=r"node\.py -c 'rm all'"):
        catalog.load("node:echo:node.py -- -c 'rm all'")


@pytest.mark.parametrize("arguments", [(), ARGUMENTS])
def test_a_path_may_contain_the_separator(arguments: tuple[str, ...]) -> None:
    path = str(echo_program(name="week 1 -- echo.py"))
    assert split_name(program_name("echo", path, arguments)) == ("echo", path, arguments)


def test_the_nodes_of_a_program_cannot_be_renamed() -> None:
    name = program_name("echo", echo_program(), ())
    with pytest.raises(BadInput, match="these nodes can't be renamed"):
        Session(load(name), {"nodes": 1, "names": "A B"})
