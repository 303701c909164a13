"""Large letters: their bitmaps and their layout."""

from __future__ import annotations

from string import ascii_letters, digits, printable

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.text.styled_text import line, line_width, plain_text
from playground.tui.widgets.large import (
    FONTS,
    LARGE_FONT,
    QUARTER_BLOCKS,
    Font,
    bitmap_of,
    draw_large,
    load_bitmaps,
)
from playground.tui.widgets.narration_layout import NarrationText, arrange

WORDS = st.lists(st.text(ascii_letters + digits + ".,'()", min_size=1, max_size=12), min_size=1)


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


@pytest.mark.parametrize("font", FONTS)
def test_every_ascii_character_has_a_distinct_bitmap(font: Font) -> None:
    found = load_bitmaps(font)
    assert {char for char in printable if char.isprintable() and char != " "} <= set(found)
    drawn = [found[char] for char in ascii_letters + digits]
    assert len(set(drawn)) == len(drawn)
    for char, rows in found.items():
        assert len(rows) == font.height and len({len(row) for row in rows}) == 1, char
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
