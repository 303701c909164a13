"""Lists and menus read a file's kind and title as TOML defines them."""

import tomllib

import pytest

from playground.catalog import entries, scenarios
from tests.cli.conftest import cli as cli

SCENARIO = 'title = "Mine"\nprotocol = "paxos"\n'


def describe(tmp_path, text):
    path = tmp_path / "mine.toml"
    path.write_text(text)
    return entries.describe_file(str(path), entries.LOCAL_FAMILY)


@pytest.mark.parametrize("quoted", ["[[lane]]", "[[part]]", "[challenge]", 'deck = "Slides"'])
@pytest.mark.parametrize("before", ["lesson = ", "[[step]]\nsay = "])
def test_text_in_a_string_does_not_decide_the_kind(tmp_path, cli, before, quoted):
    entry = describe(tmp_path, f"{SCENARIO}{before}'''Write\n{quoted}\nin a file.'''\n")
    assert (entry.kind, entry.title, entry.is_challenge) == ("scenario", "Mine", False)
    assert cli("play", entry.name).status == 0


@pytest.mark.parametrize(
    "text",
    [
        '  title = "Mine"\n\tprotocol = "paxos"\n  [[step]]\n  say = "Hello."\n',
        '"title" = "M\\u0069ne" # a comment\n\'protocol\' = "paxos"\n',
        "title = \"\"\"\\\n    Mine\"\"\"\nprotocol = '''paxos'''\n",
    ],
)
def test_every_spelling_of_a_key_and_a_string_is_read(tmp_path, text):
    entry = describe(tmp_path, text)
    assert (entry.title, entry.protocol) == ("Mine", "paxos")
    assert scenarios.read_title(tmp_path / "mine.toml") == "Mine"


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (f"start = two\n{SCENARIO}", 1),
        (f'{SCENARIO}lesson = """Never closed.\n' + "More.\n" * 50, 54),
        (f'{SCENARIO}title = "Again"\n', 3),
    ],
)
def test_a_file_with_a_mistake_is_listed_and_gets_its_located_error(tmp_path, cli, text, line):
    entry = describe(tmp_path, text)
    assert (entry.title, entry.protocol) == ("Mine", "paxos")
    assert f"mine.toml:{line}:" in cli("play", entry.name).err


@pytest.mark.parametrize(("header", "kind"), [("[[lane]]", "comparison"), ("[[part]]", "course")])
def test_a_file_with_a_mistake_keeps_its_kind(tmp_path, header, kind):
    assert describe(tmp_path, f'title = "Mine\n{header}\n').kind == kind


def test_a_stray_key_does_not_make_a_course(tmp_path):
    assert describe(tmp_path, f"{SCENARIO}part = 2\n").kind == "scenario"


def test_the_bundled_titles_and_lessons_are_those_that_toml_reads():
    for entry in entries.list_installed():
        if entry.kind == "scenario" and not entry.is_challenge:
            table = tomllib.loads(entry.source)
            assert (entry.title, entry.about) == (table["title"], table.get("lesson", "").strip())


def test_a_challenge_with_a_mistake_does_not_show_its_answer(tmp_path):
    text = f'{SCENARIO}lesson = "No."\n[challenge]\nimpossible = true\npar = two\n'
    assert describe(tmp_path, text).about == ""


def test_compare_blames_a_stray_lane_key(tmp_path, cli):
    entry = describe(tmp_path, f'{SCENARIO}lane = "x"\n')
    assert "unknown key 'lane'" in cli("compare", entry.name, "paxos", "raft").err
