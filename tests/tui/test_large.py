"""Large letters: their bitmaps and their layout."""

from __future__ import annotations

from string import ascii_letters, digits, printable

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.text.styled_text import line, line_width, plain_text
from playground.tui.widgets.large import (
    LARGE_FONT,
    QUARTER_BLOCKS,
    bitmap_of,
    draw_large,
    load_bitmaps,
)
from playground.tui.widgets.narration_layout import MARGIN, NarrationText, arrange

WORDS = st.lists(st.text(ascii_letters + digits + ".,'", min_size=1, max_size=12), min_size=1)


def dots(rows: list[str]) -> list[str]:
    """Convert quarter blocks back into rows of dots."""
    told = []
    for row in rows:
        bits = [QUARTER_BLOCKS.index(char) for char in row]
        for upper, lower in ((1, 2), (4, 8)):
            told.append(
                "".join(("#" if b & upper else ".") + ("#" if b & lower else ".") for b in bits)
            )
    return told


def test_every_ascii_character_has_a_distinct_bitmap() -> None:
    found = load_bitmaps()
    assert {char for char in printable if char.isprintable() and char != " "} <= set(found)
    drawn = [found[char] for char in ascii_letters + digits]
    assert len(set(drawn)) == len(drawn)
    for char, rows in found.items():
        assert len(rows) == LARGE_FONT.height and len({len(row) for row in rows}) == 1, char
        assert {dot for row in rows for dot in row} <= {".", "#"}, char


def test_a_letter_is_drawn_as_its_picture() -> None:
    rows = draw_large(line("g"), 10)
    assert rows is not None
    drawn = dots([plain_text(row).ljust(3) for row in rows])
    assert [row[:6] for row in drawn] == list(load_bitmaps()["g"])


@given(WORDS, st.integers(40, 200))
def test_no_line_is_wider_than_it_may_be(words: list[str], columns: int) -> None:
    rows = draw_large(line(" ".join(words)), columns)
    if rows is None:
        assert any(sum(len(load_bitmaps()[c][0]) + 1 for c in w) > 2 * columns for w in words)
    else:
        assert all(line_width(row) <= columns for row in rows)
        assert all(char in QUARTER_BLOCKS for row in rows for char in plain_text(row))


@given(WORDS)
def test_words_that_fit_stay_on_one_line_and_keep_their_tags(words: list[str]) -> None:
    rows = draw_large(line((" ".join(words), "now")), 10_000)
    assert rows is not None and len(rows) == LARGE_FONT.height // 2
    assert {tag for row in rows for text, tag in row if text.strip()} <= {"now"}
    width = sum(len(load_bitmaps()[c][0]) + 1 for word in words for c in word)
    width += LARGE_FONT.blank * (len(words) - 1)
    assert max(map(line_width, rows)) <= (width + 1) // 2


def test_text_with_an_unknown_character_is_not_drawn_large() -> None:
    assert draw_large(line("a 漢 b"), 100) is None


def test_accents_are_composed_and_typographic_marks_become_ascii() -> None:
    for char in "äöüÄÖÜßéèêçñåøÉŠž":
        rows = bitmap_of(char)
        assert (len(rows) == LARGE_FONT.height and len({*map(len, rows)}) == 1) == (char != "ø"), (
            char
        )
    assert bitmap_of("ä")[2:] == bitmap_of("a")[2:] and bitmap_of("ä") != bitmap_of("a")
    assert bitmap_of("ï")[2:] == tuple(row.center(6, ".") for row in bitmap_of("i")[2:])
    assert bitmap_of("\u201e") == bitmap_of('"') and bitmap_of("\u2019") == bitmap_of("'")
    assert draw_large(line("Übermäßig große Äpfel"), 100) is not None


@pytest.mark.parametrize("enlarge", [False, True])
def test_choices_are_shown_also_where_only_the_narration_asks(enlarge: bool) -> None:
    told = NarrationText([line("Well?")], (), [line("1 yes"), line("2 no")])
    assert len(arrange(told, 100, 20, enlarge).choices) == 2


@pytest.mark.parametrize(
    ("text", "last_line"),
    [("p1 retries with (2, p1).", "(2, p1)."), ("Which order came from c?", "from c?")],
)
def test_a_line_breaks_neither_in_a_bracket_nor_before_a_short_last_word(text, last_line) -> None:
    columns = max(map(line_width, draw_large(line(text), 999))) - 2
    first_line = text.removesuffix(f" {last_line}")
    drawn = dots([plain_text(row).ljust(columns) for row in draw_large(line(text), columns)])
    alone = dots([plain_text(row).ljust(columns) for row in draw_large(line(first_line), columns)])
    assert drawn[: LARGE_FONT.height] == alone


@pytest.mark.parametrize("most", [2, 3, 8, 20])
def test_narration_begins_at_one_place_in_any_letters(most: int) -> None:
    told = NarrationText([line("Now what?")], line("Who?"), [line("  1  p1"), line("  2  p2")])
    first = plain_text(arrange(told, 100, most, enlarge=True).lines[0])
    assert len(first) - len(first.lstrip()) == MARGIN


def test_choices_share_a_line_where_rows_are_short() -> None:
    told = NarrationText([], line("Who?"), [line("  1  p1"), line("  2  p2")])
    layout = arrange(told, 80, 2, enlarge=False)
    row = plain_text(layout.lines[1])
    assert [row[xs.start : xs.stop].strip() for _, xs in layout.choices] == ["1  p1", "2  p2"]
