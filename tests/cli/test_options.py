"""Every command treats repeated and misspelt options, and files in other folders, alike."""

import re
from pathlib import Path

import pytest
import typer

from playground.cli.app import app
from playground.cli.table import COMMANDS
from playground.cli.usage import FAULT_WORDS

OPTIONS = [
    (name, option)
    for name, command in typer.main.get_command(app(COMMANDS)).commands.items()
    for option in command.params
    if option.opts[0].startswith("-") and not option.is_flag
]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_every_option_with_one_value_warns_when_it_is_repeated(cli):
    assert len(OPTIONS) > 50
    for name, option in OPTIONS:
        ran = cli(name, option.opts[0], "1", option.opts[-1], "2", "--help")
        warned = "is given 2 times but takes one value; using the last, '2'" in ran.err
        assert warned != option.multiple, (name, option.name)


def test_the_last_value_wins(cli):
    ran = cli("simulate", "paxos", "--seed", "1", "--seed=2", "--json", "--json")
    assert ran.status == 0 and ran.json["seed"] == 2
    assert ran.err.startswith("playground: warning: --seed is") and ran.err.count("\n") == 1


@pytest.mark.parametrize("command", ["search", "simulate", "fuzz"])
def test_every_spelling_of_a_fault_is_accepted_or_gets_a_hint(cli, command):
    known = {flag for name, option in OPTIONS if name == command for flag in option.opts}
    for words in FAULT_WORDS:
        spellings = {f"--{word}" for word in words.split()}
        for flag in spellings - known:
            ran = cli(command, "raft", flag, "1")
            ways = "the screen has|fuzz injects|is a setting"
            hint = re.search(rf"did you mean (--\w+)\?|{ways}", ran.err)
            assert ran.status == 2 and hint, ran.err
            assert hint[1] in (known & spellings or {None, "--time"}), ran.err


def test_the_flags_that_a_hint_names_exist():
    for ways in FAULT_WORDS.values():
        for command, flag in re.findall(r"(\w+) takes (--\w+)", ways):
            assert any(name == command and flag in option.opts for name, option in OPTIONS)


def test_a_new_protocol_is_renamed_only_in_whole_words(cli):
    cli("new", "protocol", "mine")
    source = Path("mine.py").read_text() + Path("test_mine.py").read_text()
    assert set(re.findall(r"(?i)\bmine\w*", source)) == {"Mine", "mine"}


def test_a_program_in_a_folder_plays_without_a_terminal(cli):
    cli("new", "programs", "demo")
    ran = cli("node", "demo/echo.py", "--workload", "echo")
    assert ran.status == 0 and "expectations are met" in ran.out


def test_a_protocol_in_a_folder_is_found_from_a_scenario_in_another(cli, monkeypatch):
    for name in ("code/code", "lessons"):
        Path(name).mkdir(parents=True)
    cli("new", "protocol", "code/mine")
    Path("code/code/mine.py").write_text("raise SystemExit('the folder is applied twice')")
    assert cli("code/mine.py").status == 0
    assert cli("new", "scenario", "lessons/first", "--of", "code/mine.py").status == 0
    monkeypatch.chdir("lessons")
    assert cli("play", "first.toml").status == 0


def test_check_reports_each_file_as_json(cli):
    Path("bad.toml").write_text('title = "t"\nprotocol = "paxos"\n[[step]]\ndo = ["crash a9"]')
    ran = cli("check", "px_happy", "bad.toml", "absent.toml", "--json")
    assert (ran.status, ran.err, ran.json["verdict"]) == (2, "", "fail")
    good, bad, absent = ran.json["results"]
    assert (good["verdict"], good["why"], good["names_checked"]) == ("pass", "", True)
    assert "unknown node 'a9'" in bad["why"] and bad["place"]["line"] == 4
    assert (absent["verdict"], absent["place"]) == ("fail", None)
    assert cli("check", "px_happy", "--json").json["verdict"] == "pass"


def test_the_verdict_of_a_simulation_agrees_with_its_status(cli, echo_wrong):
    for more in ([], ["--vary", "clients=1,2"]):
        ran = cli("simulate", echo_wrong, "--json", *more)
        assert (ran.status, ran.json["verdict"]) == (1, "fail")
    [violation] = ran.json["setups"]["clients=1"]["violations"]
    assert violation["bug"] and violation["why"]
    lesson = cli("simulate", "two_generals", "--loss", "0.5", "--runs", "20", "--json")
    assert (lesson.status, lesson.json["verdict"]) == (0, "pass")
    assert {v["bug"] for v in lesson.json["violations"]} == {False}
