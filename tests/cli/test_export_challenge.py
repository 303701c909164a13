"""`playground export --to challenge` writes the students' copy."""

from pathlib import Path

import pytest
import tomli

from playground.web.shared import collect
from tests.received import PROTOCOL, write

TASK = """\
# SECRET comment
title = "Task"
protocol = "two_phase_commit"
lesson = "The lesson."

[[step]]
say = "Leave p2 in doubt."
notes = "SECRET note"
do = ["ask p1 Begin"]

[challenge]
goal = "way p2.state == prepared crashes=0 timers=0"
par = 2
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("handout").mkdir()


def export(cli, source, *options):
    write({"task.toml": source})
    return cli("export", "task.toml", "--to", "challenge", *options)


@pytest.mark.parametrize("source", [TASK, TASK.replace('notes = "SECRET note"\n', "")])
def test_a_copy_is_that_of_a_site_and_lacks_only_notes_and_comments(cli, source):
    copy = export(cli, source).out
    assert "SECRET" not in copy and copy.encode() == collect(["task.toml"]).read("task.toml")
    expected = tomli.loads(source)
    expected["step"][0].pop("notes", None)
    assert tomli.loads(copy) == expected


def test_a_copy_is_the_same_for_both_answers(cli):
    possible = export(cli, TASK + "impossible = false\n").out
    impossible = export(cli, TASK.replace("par = 2", "impossible = true")).out
    assert possible == impossible and 'impossible = "?"' in possible
    assert "lesson" not in possible and "par =" not in possible


def test_a_copy_opens_and_is_replaced_after_a_correction(cli):
    for source in TASK, TASK.replace("in doubt", "prepared"):
        assert export(cli, source, "-o", "handout/task.toml").status == 0
    assert "Leave p2 prepared" in cli("play", "handout/task.toml").out


def test_the_files_that_students_need_are_named(cli):
    write({"own.py": PROTOCOL, "own_wrong.py": ""})
    write({"hw/task.toml": TASK.replace("two_phase_commit", "../own.py")})
    ran = cli("export", "hw/task.toml", "--to", "challenge")
    assert f"hand out {Path('../own.py')} and {Path('../own_wrong.py')} too" in ran.err


@pytest.mark.parametrize(
    ("source", "options", "why"),
    [
        (TASK + "impossible = false\nfeedback = true\n", [], "would hold the answer"),
        (TASK.partition("[challenge]")[0], [], "no [challenge] table"),
        (TASK, ["-o", "./task.toml", "--force"], "your own copy"),
        (TASK, ["--until", "1"], "handed out whole"),
        (TASK, ["--notes"], "never has notes"),
    ],
)
def test_a_refusal_says_why_and_writes_nothing(cli, source, options, why):
    ran = export(cli, source, *options)
    assert ran.status == 2 and why in ran.err and not ran.out
    assert Path("task.toml").read_text("utf-8") == source
