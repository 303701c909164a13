"""The Markdown of a course's pages, and how a terminal shows it."""

import pytest

from playground.files.toml_places import locate_lines
from playground.text.blocks import split_tag
from playground.text.markdown import parse_paragraphs
from playground.text.pages.reader import read_page
from playground.text.pages.terminal import format_page
from playground.text.styled_text import line_width, plain_text

TABLE = "Protocol | Messages | Note\n:-: | --: | --\n2PC | 3n | `a \\| b`\n三相 | 5n |\n"


def show(text, columns=80):
    return [plain_text(cells) for cells in format_page(text, columns)]


def list_warnings(text):
    findings = read_page(text).findings
    return [*findings.warnings, *findings.like_links]


def list_targets(text):
    [paragraph] = read_page(text).blocks
    return [target for _, tag in paragraph.cells if (target := split_tag(tag)[1])]


@pytest.mark.parametrize(
    "text",
    [
        "log[1](x), log[i][2](y) and f(x)[0](z)",
        "2*f*n, (a)*b*c and max_ballot_seen",
        "a | b, or a || b",
        "<PREPARE, v>, <commit>, <put:x> and <v@p1> & co",
        "It costs $5 or $10, and $5,$6.",
        "a majority: n\n> 5",
        "It takes\n3. or so",
        "    An indented\n    paragraph.",
        "Roses  \nare\\\nred, and `*p1*` is **not** *p2*.",
        "# Why `p1`\n> To be\n> or not",
        "Two:\n1. first\n2) second\n- third",
        "1. one\n3. three",
        "```\nif n:\n\n    $a$ [b](c)\n```",
        "The log is [put x][get y], or [A][B].",
    ],
)
def test_what_narration_draws_correctly_is_the_same_on_a_page(text: str) -> None:
    assert format_page(text, 80) == parse_paragraphs(text)
    assert not list_warnings(text)


@pytest.mark.parametrize("indent", ["", "    ", "\t"])
@pytest.mark.parametrize("ending", ["\n", "\r\n"])
def test_a_table_is_aligned_however_it_was_typed(indent: str, ending: str) -> None:
    text = "".join(f"{indent}{row}{ending}" for row in TABLE.splitlines())
    assert show(text) == [
        "Protocol  Messages  Note",
        "────────  ────────  ─────",
        "  2PC           3n  a | b",
        "  三相          5n",
    ]
    assert not list_warnings(text)


def test_only_the_long_cells_of_a_narrow_table_wrap() -> None:
    text = "Name | Note\n--|--\nthree phases | " + "word " * 12
    assert max(map(line_width, format_page(text, 40))) <= 40
    assert show(text, 40)[2] == "three phases  word word word word word"
    assert " ".join(show(text, 40)).count("word") == 12


def test_a_table_without_room_is_a_list() -> None:
    assert show(TABLE, 16)[:3] == ["· Protocol: 2PC", "  · Messages: 3n", "  · Note: a | b"]


@pytest.mark.parametrize("indent", ["   ", "    ", "\t"])
def test_lists_nest_and_count(indent: str) -> None:
    text = f"1. a\n{indent}- b\n{indent * 2}- c\n1. d\n\n{indent}e"
    assert show(text) == ["1. a", "  · b", "    · c", "2. d", "  e"]


def test_a_terminal_names_addresses_and_images() -> None:
    text = "See [the *paper*][p] and <https://a.org>. ![Two\nsides](fig/a%20b.png)\n\n[p]: p.pdf"
    assert show(text) == [
        "See the paper and https://a.org.",
        "[Image: Two sides (a b.png)]",
        "the paper: p.pdf",
    ]


@pytest.mark.parametrize("target", ["https://a.org/?b=1", "HTTP://a", "mailto:a@b.c", "../p.pdf"])
def test_web_mail_and_relative_links_are_live(target: str) -> None:
    assert list_targets(f"[it]({target})") == [target]


@pytest.mark.parametrize(
    "target", ["javascript:go()", "Java&#115;cript:x", "file:///a", "data:,a", "//a.org", "/a", ""]
)
def test_other_links_are_text_with_a_warning(target: str) -> None:
    text = f"[it]({target})"
    assert show(text) == ["it"] and not list_targets(text)
    assert len(list_warnings(text)) == 1


@pytest.mark.parametrize(
    ("source", "word"),
    [
        ("a <b>bold</b> word", "HTML"),
        ("a<br>b", "HTML"),
        ('<img src="a.png">', "HTML"),
        ("<!-- later -->", "HTML"),
        (r"$a_1 *b* \{c\}$", "formula"),
        (r"\(n^2\)", "formula"),
        ("$$ n $$", "formula"),
        ("said[^1]", "footnote"),
        ("[^1]: Lamport", "footnote"),
        ("~~wrong~~", "struck"),
        ("[ ] read it", "checkbox"),
        ("![it](my photo.png)", "space"),
        ("[the book][nowhere]", "no definition"),
    ],
)
def test_what_is_not_drawn_stays_as_written_and_is_named(source: str, word: str) -> None:
    text = f"First.\n\n{source}"
    [warning] = list_warnings(text)
    assert warning.source_line == 2 and word in warning.sentence
    assert show(text)[1] == source


@pytest.mark.parametrize(
    ("text", "source_line", "word"),
    [
        ("a | b\n--|--\n1 | 2\n1 | `x | y`", 3, "cells beyond"),
        ("a | b | c\n--|--\n1 | 2", 0, "this table is not drawn"),
        ("a | b\n--|--\n1 | ![it](a.png)", 2, "image in a table"),
        ("a\n\n---\n\nb", 2, "horizontal rule"),
        ("```mermaid\na\n```", 0, "mermaid"),
        ("a\n[![it](a.png)](b.pdf)", 1, "not drawn as a link"),
        ("".join(f"{'  ' * n}- a\n" for n in range(12)), 8, "levels"),
    ],
)
def test_nothing_is_lost_without_a_warning(text: str, source_line: int, word: str) -> None:
    [warning] = list_warnings(text)
    assert warning.source_line == source_line and word in warning.sentence


def test_a_definition_is_shown_unless_a_link_uses_it() -> None:
    assert show("Sources\n\n[1]: Lamport\n\n- [x]: 5") == ["Sources", "[1]: Lamport", "· [x]: 5"]
    assert show("See [it].\n\n[it]: a.pdf") == ["See it.", "it: a.pdf"]


def test_control_characters_are_made_visible() -> None:
    assert all(row.isprintable() for row in show("a&#27;\x1b `\x07` ![\x1b](%1b.png) [b](\\%1b)"))


def test_deep_emphasis_is_read() -> None:
    assert show(f"{'*' * 3000}a{'*' * 3000}") == ["a"]


@pytest.mark.parametrize(
    ("value", "lines"),
    [
        ("'''\na\\n\nb'''", [3, 4]),
        ('"""a\nb"""', [2, 3]),
        ('"a\\nb\\\\n"', [2, 2]),
        ('"""\na \\\n  b\nc"""', [3, 5]),
    ],
)
def test_the_lines_of_a_string_are_found_in_its_file(value: str, lines: list[int]) -> None:
    assert locate_lines(f'title = "t"\n"text" = {value}\n', ["text"]) == lines
