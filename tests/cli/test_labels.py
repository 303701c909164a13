"""Commands show a property's label beside its fixed name."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.cli.conftest import Cli


@pytest.mark.parametrize(
    ("command", "line"),
    [
        (["explain"], "- **right** (Validity), always: "),
        (["search"], "right is violated (Validity): "),
        (["fuzz", "--steps", "500", "--jobs", "1"], "right is violated (Validity): "),
        (["simulate"], "Validity (right) was violated."),
        (["simulate"], "Termination (answered)  reached"),
        (["simulate", "--vary", "clients=1,2"], "Termination (answered)  reached"),
    ],
)
def test_text_shows_the_label(cli: Cli, echo_wrong: Path, command: list[str], line: str) -> None:
    out = cli(command[0], echo_wrong, *command[1:]).out
    assert any(each.startswith(line) for each in out.splitlines()), out


def test_play_shows_the_label_of_each_verdict(cli: Cli, echo_wrong: Path, tmp_path: Path) -> None:
    cli("new", "scenario", tmp_path / "lesson", "--of", echo_wrong)
    out = cli("play", tmp_path / "lesson.toml").out
    assert "Violated: Validity (right), " in out and "Reached: Termination (answered)." in out


def test_fuzz_lists_checked_properties_with_their_labels(cli: Cli, echo: Path) -> None:
    out = cli("fuzz", echo, "--steps", "200", "--jobs", "1").out
    assert "Checked: Validity (right) and Termination (answered)." in out


def test_json_has_the_label_beside_the_name(cli: Cli, echo_wrong: Path) -> None:
    violations = [
        cli("search", echo_wrong, "--json").json["violation"],
        cli("fuzz", echo_wrong, "--steps", "500", "--jobs", "1", "--json").json["violation"],
        *cli("simulate", echo_wrong, "--json").json["violations"],
    ]
    assert [(v["property"], v["label"]) for v in violations] == [("right", "Validity")] * 3
    first, _ = cli("explain", echo_wrong, "--json").json["properties"]
    assert (first["name"], first["label"]) == ("right", "Validity")


@pytest.mark.parametrize("label", ["", "Right"])
def test_a_label_that_adds_nothing_appears_only_in_json(
    cli: Cli, echo_wrong: Path, label: str
) -> None:
    source = echo_wrong.read_text(encoding="utf-8")
    echo_wrong.write_text(source.replace('"Validity"', repr(label)), encoding="utf-8")
    assert "\nright is violated: " in cli("search", echo_wrong).out
    assert "- **right**, always: " in cli("explain", echo_wrong).out
    assert cli("search", echo_wrong, "--json").json["violation"]["label"] == label


def test_explain_does_not_repeat_a_label_that_is_also_an_id(cli: Cli, echo: Path) -> None:
    source = echo.read_text(encoding="utf-8")
    echo.write_text(source.replace("@always(", '@always("E.1", "Validity", '), encoding="utf-8")
    assert "- **right** (Validity, E.1), always: " in cli("explain", echo).out
