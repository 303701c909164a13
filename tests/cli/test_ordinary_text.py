"""Joined emoji and soft hyphens are text; control and direction characters are escaped."""

import json
import re
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st
from rich.cells import cell_len

from playground.cli.out import escape_controls
from playground.maelstrom.errors import excerpt
from playground.text.styled_text import clip, make_visible, plain_text, split_characters, width
from playground.values import quoted
from playground.views.stage.surface import Surface

CODER = "\U0001f469\U0001f3fd\u200d\U0001f4bb"
EMOJI = [
    CODER,
    "\U0001f468\u200d\U0001f469\u200d\U0001f467\u200d\U0001f466",  # a family
    "\U0001f3f3\ufe0f\u200d\U0001f308",  # the rainbow flag
    "\U0001f3c3\u200d\u2640\ufe0f",  # a woman running
    "\U0001f3f4\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f",  # Wales
    "\U0001fae8",  # newer than Python 3.11
]
ESCAPERS = [escape_controls, make_visible, quoted, excerpt]


@pytest.mark.parametrize("escape", ESCAPERS)
def test_only_control_and_direction_characters_are_escaped(escape):
    for text in (*EMOJI, "co\xadoperate"):
        assert f"a {text} b" in escape(f"a {text} b")
    for char in "\x1b\x9b\u202e\u2066\u200e\u200f\u061c\u2028\U000e0067":
        assert char not in escape(f"a{char}b {CODER}{char}{CODER}")
    assert "\u200d" not in escape("a\u200db")


@pytest.mark.parametrize("emoji", EMOJI)
def test_an_emoji_is_as_wide_as_on_the_screen_and_is_never_cut(emoji):
    assert width(f"a{emoji}") == cell_len(f"a{emoji}") == 3
    assert [clip(emoji * 3, columns) for columns in (2, 3)] == ["…", f"{emoji}…"]


@pytest.mark.parametrize(
    ("word", "columns"),
    [("ที่หนึ่ง", 4), ("שָׁלוֹם", 4), ("नमस्ते", 4), ("e\u0301", 1), ("\u2764\ufe0f", 2), ("漢字", 4)],
)
def test_marks_take_no_column_and_stay_with_their_letter(word, columns):
    assert width(word) == cell_len(word) == columns
    assert clip(word * 3, columns + 1) == f"{word}…"
    surface = Surface(columns + 1, 1)
    surface.text(0, 0, word, "")
    surface.text(columns, 0, "|", "")
    assert plain_text(surface.lines()[0]) == f"{word}|"


@given(st.text("a\u0e17\u0e35漢\u2764\ufe0f\u200c\u200d\U0001f469\U0001f3fd"))
def test_the_characters_of_a_text_are_as_wide_as_textual_draws_it(text):
    characters = split_characters(make_visible(text))
    assert "".join(characters) == make_visible(text)
    assert sum(map(width, characters)) == cell_len(make_visible(text))


@pytest.mark.parametrize("form", ["slides", "svg", "text", "mermaid", "shiviz", "cast"])
def test_no_export_escapes_ordinary_text(cli, tmp_path, monkeypatch, form):
    monkeypatch.chdir(tmp_path)
    words = f"{CODER} co\xadop\xa0now"
    Path("lab.toml").write_text(
        f'title = "{words}"\nprotocol = "consensus/paxos"\n[[step]]\nsay = "{words}"\n'
        f"do = ['ask p1 Propose value=\"{CODER}\"', 'run fifo 12']\n",
        "utf-8",
    )
    assert cli("export", "lab.toml", "--to", form, "-o", "out").status == 0
    files = sorted(Path("out").glob("*.svg")) if form == "slides" else [Path("out")]
    written = "".join(file.read_text("utf-8") for file in files)
    if form == "cast":
        written = json.dumps([*map(json.loads, written.splitlines())], ensure_ascii=False)
    written += cli("play", "lab.toml").out
    assert CODER in written and not re.search(r"\\(u200d|u00a[d0]|xa[d0])", written)
    assert written.count("\U0001f469") == written.count(CODER)
