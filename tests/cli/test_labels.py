"""Commands show a property's label beside its fixed name."""

from pathlib import Path

import pytest

from tests.cli.running import Cli


@pytest.fixture
def echo(echo: Path) -> Path:
    """The template, with properties whose names differ from their labels."""
    source = echo.read_text(encoding="utf-8").replace("def validity", "def right")
    echo.write_text(source.replace("def termination", "def answered"), encoding="utf-8")
    return echo


@pytest.mark.parametrize(
    ("command", "line"),
    [
        (["explain"], "- **Validity** (`right`), always: "),
        (["search"], "right is violated (Validity): "),
        (["fuzz", "--steps", "500", "--jobs", "1"], "right is violated (Validity): "),
        (["simulate"], "The property Validity (right) is violated."),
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
def test_a_label_that_adds_nothing_is_not_shown_beside_the_name(
    cli: Cli, echo_wrong: Path, label: str
) -> None:
    source = echo_wrong.read_text(encoding="utf-8")
    echo_wrong.write_text(source.replace('"Validity"', repr(label)), encoding="utf-8")
    assert "\nright is violated: " in cli("search", echo_wrong).out
    assert f"- **{label or 'right'}**, always: " in cli("explain", echo_wrong).out
    assert cli("search", echo_wrong, "--json").json["violation"]["label"] == label


def test_explain_shows_only_the_ids_of_the_literature(cli: Cli, echo: Path) -> None:
    source = echo.read_text(encoding="utf-8")
    ids = '@always("EC.S1", "Validity", "IC2", '
    echo.write_text(source.replace("@always(", ids), encoding="utf-8")
    assert "- **Validity** (`right`, IC2), always: " in cli("explain", echo).out


def test_a_label_selects_a_property_and_titles_the_saved_run(
    cli: Cli, echo_wrong: Path, tmp_path: Path
) -> None:
    run = tmp_path / "run.toml"
    assert cli("search", echo_wrong, "--property", "Validity", "--save", run).status == 1
    assert "violates the property Validity." in cli("play", run).out.splitlines()[0]
    assert cli("why", run, "--property", "validity").out.startswith("Validity (right) is violated")
