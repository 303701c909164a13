"""A TOML file that was pasted with its Markdown fence gets a message that says so."""

from pathlib import Path

import pytest

from playground import config
from playground.catalog import scenario
from playground.text.errors import BadInput
from tests.cli.running import ROOT

LESSON = 'title = "Lesson"\nprotocol = "consensus/paxos"\n[[step]]\ndo = ["finish"]\n'
NARRATED = LESSON + 'say = """\nThe rule:\n```python\nn > promised\n```\n"""\n'
CAUSE = "is a Markdown code fence; delete the fences and any text outside them"


@pytest.mark.parametrize(
    ("text", "place"),
    [
        (f"```toml\n{LESSON}```\n", "1:1"),
        (f"```\n{LESSON}```", "1:1"),
        (f"\n  ~~~ TOML\n{LESSON}~~~\n", "2:3"),
        (f"````toml title=a.toml\n{NARRATED}````\n", "1:1"),
        (f"\ufeff```toml\n{LESSON}```\n".replace("\n", "\r\n"), "1:1"),
        (f"# My run\n\nHere's the file, with n = 3:\n\n```toml\n{LESSON}```\nEnjoy!\n", "5:1"),
        (f"Try this: ```toml\n{LESSON}```\n", "1:11"),
        (f"{NARRATED}```\nEnjoy!\n", "11:1"),
        (f"{LESSON.rstrip()}```", "4:16"),
    ],
)
def test_the_message_points_at_the_fence(cli, tmp_path, text, place):
    path = tmp_path / "pasted.toml"
    path.write_bytes(text.encode())
    ran = cli("play", path)
    assert ran.status == 2 and f"{path}:{place}: " in ran.err and CAUSE in ran.err


def test_a_fence_in_narration_is_text():
    assert "```python" in scenario.parse(NARRATED, Path("a.toml")).scenario.step[0].say


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (NARRATED.replace('"Lesson"', "Lesson"), 1),
        (NARRATED.replace('say = """', 'say = "'), 5),
        (NARRATED + "oops\n", 11),
        (f"# ```toml\noops\n{LESSON}", 2),
    ],
)
def test_another_mistake_is_not_blamed_on_a_fence_in_a_string_or_comment(text, line):
    with pytest.raises(BadInput) as error:
        scenario.parse(text, Path("a.toml"))
    assert "fence" not in error.value.sentence and error.value.place.line == line


@pytest.mark.parametrize(
    ("folder", "command"),
    [
        ("compare", "compare"),
        ("compare", "play"),
        ("courses", "course"),
        ("courses", "check"),
        ("challenges", "check"),
        ("challenges", "grade"),
    ],
)
def test_every_kind_of_script_gets_the_message(cli, tmp_path, folder, command):
    original = min((ROOT / "scenarios" / folder).glob("*.toml"))
    path = tmp_path / "pasted.toml"
    path.write_text(f"```toml\n{original.read_text('utf-8')}```\n", "utf-8")
    ran = cli(command, path)
    assert ran.status == 2 and CAUSE in " ".join((ran.out + ran.err).split())


@pytest.mark.parametrize(
    ("name", "load"), [("config.toml", config.load), ("themes/a.toml", config.load_theme_files)]
)
def test_the_config_file_and_a_theme_get_the_message(tmp_path, monkeypatch, name, load):
    monkeypatch.setattr(config, "user_config_path", lambda *_, **__: tmp_path)
    (tmp_path / "themes").mkdir()
    (tmp_path / name).write_text("```toml\nascii = true\n```\n", "utf-8")
    with pytest.raises(BadInput, match=CAUSE):
        load()
