"""`playground export`: `--week`, and outputs whose names promise another format."""

from pathlib import Path

import pytest

from tests.cli.running import Cli


@pytest.fixture
def term(tmp_path: Path) -> Path:
    weeks = [
        f'[[week]]\ntitle = "{name}"\nabout = "About."\n'
        f'[[part]]\nweek = {number}\ntitle = "On {name}"\ntext = "Text."\nminutes = 1\n'
        for number, name in enumerate(("Clocks", "Quorums"), 1)
    ]
    path = tmp_path / "term.toml"
    path.write_text('title = "Term"\n' + "".join(weeks))
    return path


def test_a_week_is_exported_alone_under_its_name(cli: Cli, term: Path, tmp_path: Path) -> None:
    assert cli("export", term, "--to", "slides", "--week", "2", "-o", tmp_path).status == 0
    index = (tmp_path / "index.html").read_text("utf-8")
    assert "Week 2: Quorums" in index and "On Quorums" in index and "Clocks" not in index


def test_a_week_is_exported_as_markdown(cli: Cli, term: Path, tmp_path: Path) -> None:
    assert cli("export", term, "--to", "markdown", "--week", "2", "-o", tmp_path).status == 0
    for name in ("slides.md", "handout.md"):
        text = (tmp_path / name).read_text("utf-8")
        assert 'title: "Week 2: Quorums"' in text and "# On Quorums" in text
        assert "Clocks" not in text


@pytest.mark.parametrize(
    ("arguments", "why"),
    [
        ("px_happy --to slides --week 1", "is not a course"),
        ("cap_tour --to slides --week 1", "is not a course"),
        ("semester --to svg --week 1", "export that as slides, markdown or pptx"),
        ("semester --to slides --week 1 --until 2", "leave out one of them"),
        ("semester --to slides --week 0", "there is no week 0"),
        ("semester --to slides --week 99", "there is no week 99"),
        ("courses/cap --to slides --week 1", "has no weeks"),
    ],
)
def test_a_week_that_does_not_apply_is_refused(
    cli: Cli, tmp_path: Path, arguments: str, why: str
) -> None:
    ran = cli("export", *arguments.split(), "-o", tmp_path / "out")
    assert ran.status == 2 and why in ran.err
    assert not (tmp_path / "out").exists()


@pytest.mark.parametrize(
    ("to", "name", "advice"),
    [
        ("svg", "fig.pdf", "rsvg-convert -f pdf"),
        ("svg", "fig.PNG", "rsvg-convert -f png"),
        ("mermaid", "fig.png", "--to svg"),
        ("slides", "deck.Pdf", "in a browser and print it"),
        ("slides", "deck.png", "slide-001.svg"),
        ("slides", "deck.pptx", "--to pptx"),
        ("slides", "deck.html", "is a folder"),
        ("markdown", "deck.pdf", "pandoc slides.md -t beamer"),
        ("text", "fig.svg", "--to svg"),
    ],
)
def test_a_name_that_promises_another_format_draws_a_warning(
    cli: Cli, tmp_path: Path, to: str, name: str, advice: str
) -> None:
    ran = cli("export", "px_happy", "--until", "1", "--to", to, "-o", tmp_path / name)
    assert ran.status == 0 and (tmp_path / name).exists()
    assert "warning" in ran.err and advice in ran.err


@pytest.mark.parametrize(("to", "name"), [("svg", "a.SVG"), ("slides", "a.b"), ("mermaid", "a.md")])
def test_a_fitting_name_draws_no_warning(cli: Cli, tmp_path: Path, to: str, name: str) -> None:
    ran = cli("export", "px_happy", "--until", "1", "--to", to, "-o", tmp_path / name)
    assert ran.status == 0 and "warning" not in ran.err


@pytest.mark.parametrize(("to", "advice"), [("pdf", "print index.html"), ("PNG", "-f png")])
def test_a_format_that_needs_another_program_names_it(cli: Cli, to: str, advice: str) -> None:
    ran = cli("export", "px_happy", "--to", to)
    assert ran.status == 2 and advice in ran.err
