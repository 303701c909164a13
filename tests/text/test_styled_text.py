"""Styled text: widths, truncation, wrapping and the escaping of control characters."""

from hypothesis import given
from hypothesis import strategies as st

from playground.notation.syntax_trees import read
from playground.text.markdown import style_prose
from playground.text.styled_text import (
    Line,
    clip,
    clip_line,
    format_short,
    justify,
    line,
    line_width,
    make_visible,
    pad,
    plain_text,
    width,
    wrap,
)
from playground.values import Map

texts = st.text(st.characters(codec="utf-8"), max_size=60).map(make_visible)
lines = st.lists(st.tuples(texts, st.sampled_from(["", "now", "dim"])), max_size=4).map(tuple)


@given(texts)
def test_what_is_shown_can_be_printed_and_commands_no_terminal(text: str) -> None:
    assert make_visible(text).isprintable()


def test_an_escape_is_shown_as_a_sign() -> None:
    assert make_visible("\x1b[31mred\x07\u202e") == "␛[31mred␇\\u202e"


@given(texts, st.integers(0, 40))
def test_what_is_clipped_or_padded_fits(text: str, columns: int) -> None:
    assert width(clip(text, columns)) <= columns
    assert width(pad(text, columns)) == columns


def test_no_number_is_cut_in_two() -> None:
    cut = [clip("sends m33 m34", columns) for columns in (12, 10, 9, 8)]
    assert cut == ["sends m33 m…", "sends m33…", "sends m…", "sends m…"]


@given(lines, st.integers(1, 40))
def test_a_clipped_line_fits_and_keeps_its_beginning(cells: Line, columns: int) -> None:
    clipped = clip_line(cells, columns)
    assert line_width(clipped) <= columns
    assert plain_text(cells).startswith(plain_text(clipped).removesuffix("…"))


@given(lines, st.integers(8, 40), st.integers(0, 3))
def test_wrapping_loses_nothing_but_blanks(cells: Line, columns: int, indent: int) -> None:
    wrapped = wrap(cells, columns, indent)
    assert all(line_width(part) <= columns for part in wrapped)
    assert _letters(wrapped) == _letters([cells])


def _letters(parts: list[Line]) -> list[tuple[str, str]]:
    return [(char, tag) for part in parts for text, tag in part for char in text if char.strip()]


def test_a_line_with_two_ends_keeps_the_right_one() -> None:
    assert plain_text(justify(line("a long title"), line("end"), 10)) == "a lon… end"


def test_emphasis_and_code_are_marked_as_in_markdown_and_nothing_else_is() -> None:
    said = style_prose("**Two** *leaders*, `m1`: 2*3*4 [red]no[/red]")
    assert said == (
        ("Two", "strong"),
        (" ", ""),
        ("leaders", "strong"),
        (", ", ""),
        ("m1", "code"),
        (": 2*3*4 [red]no[/red]", ""),
    )


def test_a_short_value_can_be_typed() -> None:
    value = Map({"a1": (1, "a, b: c"), "a2": None})
    assert format_short(value) == '{a1:(1,"a, b: c"),a2:-}'
    assert str(read(format_short(value))) == '{a1: (1, "a, b: c"), a2: -}'
