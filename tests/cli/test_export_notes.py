"""An export has speaker notes only with --notes."""

from pathlib import Path
from zipfile import ZipFile

import pytest

from playground.cli.export import RUN_FORMATS
from playground.cli.table import DECK_FORMATS
from tests.received import write

NOTES = 'notes = "PRIVATE\\n\\n::: and more"\n'
STEP = f'[[step]]\nsay = "Public."\n{NOTES}do = ["ask p1 Begin"]\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "two_phase_commit"\n'
PART = '[[part]]\nminutes = 1\nplay = "{}"\n' + NOTES
LEFT_OUT = "Speaker notes are left out; --notes adds them."


@pytest.fixture(autouse=True)
def lecture(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write(
        {
            "lesson.toml": f'title = "t"\nprotocol = "two_phase_commit"\n{STEP}',
            "pair.toml": f'title = "t"\n{LANE.format("a")}{LANE.format("b")}{STEP}',
            "course.toml": f'title = "t"\n{PART.format("lesson.toml")}{PART.format("pair.toml")}',
        }
    )


def read_export(path=Path("out")):
    if path.is_dir():
        return {each.name: each.read_bytes() for each in path.rglob("*.*")}
    with ZipFile(path) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def list_leaks():
    return [name for name, content in read_export().items() if b"PRIVATE" in content]


@pytest.mark.parametrize("to", DECK_FORMATS)
def test_a_deck_has_notes_only_on_request_and_loses_them_at_the_next_export(cli, to):
    ran = cli("export", "course.toml", "--to", to, "-o", "out", "--notes")
    assert ran.status == 0 and list_leaks() and LEFT_OUT not in ran.out
    ran = cli("export", "course.toml", "--to", to, "-o", "out")
    assert ran.status == 0 and not list_leaks() and ran.out.count(LEFT_OUT) == 1


@pytest.mark.parametrize(("earlier", "later"), [("slides", "markdown"), ("markdown", "slides")])
def test_the_notes_of_the_other_format_go_too_and_leave_its_export_whole(cli, earlier, later):
    cli("export", "course.toml", "--to", earlier, "-o", "clean")
    cli("export", "course.toml", "--to", earlier, "-o", "out", "--notes")
    cli("export", "course.toml", "--to", later, "-o", "out")
    assert not list_leaks() and read_export(Path("clean")).items() <= read_export().items()


@pytest.mark.parametrize("later", ["slides", "markdown"])
@pytest.mark.parametrize(
    ("earlier", "name"), [("slides", "speaker-notes.txt"), ("markdown", "slides.md")]
)
def test_edited_notes_stay_and_are_named(cli, earlier, name, later):
    cli("export", "lesson.toml", "--to", earlier, "-o", "out", "--notes")
    path = Path("out", name)
    edited = path.read_bytes().replace(b"PRIVATE", b"Mine")
    path.write_bytes(edited)
    assert name in cli("export", "lesson.toml", "--to", later, "-o", "out").err
    assert path.read_bytes() == edited


@pytest.mark.parametrize("to", RUN_FORMATS)
def test_another_format_never_has_notes(cli, to):
    assert "PRIVATE" not in cli("export", "lesson.toml", "--to", to).out
    ran = cli("export", "lesson.toml", "--to", to, "--notes")
    assert ran.status == 2 and "never has notes" in ran.err
