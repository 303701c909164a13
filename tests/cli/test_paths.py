"""A path is never a name, and `play` and `check` take folders."""

import json
from pathlib import Path

import pytest

from tests.received import write

PASSING = 'title = "t"\nprotocol = "paxos"\n[[step]]\ndo = ["ask p1 Propose value=A"]\n'
FAILING = PASSING + '[end]\ndecided = "reached"\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "paxos"\n'
PAIR = f'title = "t"\n{LANE.format("a")}{LANE.format("b")}[[step]]\nsay = "Start."\n'
COURSE = 'title = "t"\n[[part]]\nminutes = 1\nplay = "px_happy"\n'

COMMANDS = (
    "", "play", "check", "why", "explain", "search", "fuzz", "simulate", "compare", "course",
    "export --to svg", "new scenario mine --of", "compare --script", "grade --challenge",
)  # fmt: skip


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("path", ["paxos/", "./paxos", "../paxos", "/px_happy", "raft/"])
def test_a_path_opens_nothing_that_is_included(cli, command, path):
    Path("paxos").mkdir()
    ran = cli(*command.split(), path)
    assert ran.status == 2 and "folder" in ran.err and not ran.out


@pytest.mark.parametrize("others", [[], ["px_duel"]])
def test_a_full_name_is_a_path_only_if_it_exists(cli, others):
    assert cli("play", "consensus/px_happy", *others, "--until", "0").status == 0
    write({"consensus/px_happy": FAILING})
    ran = cli("play", "consensus/px_happy", *others)
    assert ran.status == 2 and "should end in .toml" in ran.err


@pytest.mark.parametrize("path", ["paxos/", "./paxos", "paxos/."])
def test_a_folder_fails_with_its_lesson(cli, path):
    write({"paxos/a.toml": PASSING, "paxos/B.TOML": FAILING})
    assert cli("play", path).status == 1


@pytest.mark.parametrize("command", ["play", "check"])
def test_a_folder_means_the_scripts_directly_in_it(cli, command):
    others = {"course.toml": COURSE, "pyproject.toml": "[project]\n"}
    hidden = {"._a.toml": "\0", "below/c.toml": "["}
    write({"a.toml": PASSING, "b.toml": PAIR, **others, **hidden})
    ran = cli(command, ".", "--json")
    assert ran.status == 0 and len(json.loads(ran.out)["results"]) == 2
    assert all(name in ran.err for name in others)


def test_a_folder_with_one_script_has_the_json_of_several(cli):
    write({"in/a.toml": PASSING})
    assert len(json.loads(cli("play", "in/", "--json").out)["results"]) == 1


@pytest.mark.parametrize("command", ["play", "check"])
@pytest.mark.parametrize("source", ["[", 'titel = "t"\nprotocol = "paxos"\n'])
def test_a_broken_file_in_a_folder_is_not_left_out(cli, command, source):
    write({"in/a.toml": PASSING, "in/broken.toml": source})
    assert cli(command, "in/").status == 2


@pytest.mark.parametrize("command", ["play", "check"])
def test_a_folder_without_scripts_is_an_error_that_stops_no_other(cli, command):
    write({"empty/course.toml": COURSE, "in/a.toml": PASSING})
    ran = cli(command, "empty/", "in/", "--json")
    assert ran.status == 2 and json.loads(ran.out)["results"][1]["verdict"] == "pass"
    assert "no scenario or comparison directly in it" in cli(command, "empty/").err


def test_a_folder_without_its_slash_is_suggested(cli):
    write({"zzz/a.toml": PASSING})
    assert "zzz/" in cli("play", "zzz").err
