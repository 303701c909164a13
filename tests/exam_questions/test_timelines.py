"""Exam questions on linearizability, restated, get the answers of their authors."""

from pathlib import Path

import pytest

from tests.cli.running import Cli, Ran

APPENDS = """\
C1: |---Aa---|
C2:     |---Ab---|
C3:            |---Ac---|
C4:                  |--R?--|
"""
"""From an MIT 6.824/6.5840 exam: three clients append to an empty string, and a fourth reads it."""

CHOICES = ("acb", "bac", "bca", "ab", "ac", "ba", "cb")
ALLOWED = ("acb", "bac", "ab", "ba")


def check(cli: Cli, folder: Path, text: str) -> Ran:
    file = folder / "question.txt"
    file.write_text(text, encoding="utf-8")
    return cli("lincheck", file)


def test_the_results_of_a_read_after_overlapping_appends_are_listed(
    cli: Cli, tmp_path: Path
) -> None:
    ran = check(cli, tmp_path, APPENDS)
    assert ran.status == 0
    assert "can return: ab, ba, abc, acb, bac\n" in ran.out  # abc is not among the choices


@pytest.mark.parametrize("choice", CHOICES)
def test_each_choice_for_that_read_gets_its_verdict(choice: str, cli: Cli, tmp_path: Path) -> None:
    ran = check(cli, tmp_path, APPENDS.replace("?", choice))
    assert ran.status == (0 if choice in ALLOWED else 1)


@pytest.mark.parametrize(
    ("append", "read"), [("Aa", "R()"), ("Aa", 'R""'), ("Append(k,v)", "Get(k) -> nil")]
)
def test_a_read_may_miss_an_append_only_while_they_overlap(
    append: str, read: str, cli: Cli, tmp_path: Path
) -> None:
    """From UW CSE 452: there is one append, and a read that finds nothing."""
    first = f"C1: |----{append}----|"
    during = check(cli, tmp_path, f"{first}\nC2:    |--{read}--|")
    assert during.status == 0
    assert "Linearizable, for example in this order:\n  C2 read(" in during.out
    after = check(cli, tmp_path, f"{first}\n{'C2:'.ljust(len(first))} |--{read}--|")
    assert after.status == 1
    assert "It follows C1's append(" in after.out
