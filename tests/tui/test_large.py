"""Large letters: their bitmaps and their layout."""

from __future__ import annotations

from string import ascii_letters, digits, printable

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.text.styled_text import length, line, plain
from playground.tui.widgets.large import FONTS, LARGE, QUARTERS, Font, large, picture, pictures
from playground.tui.widgets.narration_layout import NarrationText, arranged

WORDS = st.lists(st.text(ascii_letters + digits + ".,'()", min_size=1, max_size=12), min_size=1)


def dots(rows: list[str]) -> list[str]:
    """Convert quarter blocks back into rows of dots."""
    told = []
    for row in rows:
        bits = [QUARTERS.index(char) for char in row]
        for upper, lower in ((1, 2), (4, 8)):
            told.append(
                "".join(("#" if b & upper else ".") + ("#" if b & lower else ".") for b in bits)
            )
    return told


@pytest.mark.parametrize("font", FONTS)
def test_every_ascii_character_has_a_distinct_bitmap(font: Font) -> None:
    found = pictures(font)
    assert {char for char in printable if char.isprintable() and char != " "} <= set(found)
    drawn = [found[char] for char in ascii_letters + digits]
    assert len(set(drawn)) == len(drawn)
    for char, rows in found.items():
        assert len(rows) == font.height and len({len(row) for row in rows}) == 1, char
        assert {dot for row in rows for dot in row} <= {".", "#"}, char


def test_a_letter_is_drawn_as_its_picture() -> None:
    rows = large(line("g"), 10)
    assert rows is not None
    drawn = dots([plain(row).ljust(3) for row in rows])
    assert [row[:6] for row in drawn] == list(pictures()["g"])


@given(WORDS, st.integers(40, 200))
def test_no_line_is_wider_than_it_may_be(words: list[str], columns: int) -> None:
    rows = large(line(" ".join(words)), columns)
    if rows is None:
        assert any(sum(len(pictures()[c][0]) + 1 for c in w) > 2 * columns for w in words)
    else:
        assert all(length(row) <= columns for row in rows)
        assert all(char in QUARTERS for row in rows for char in plain(row))


@given(WORDS)
def test_words_that_fit_stay_on_one_line_and_keep_their_tags(words: list[str]) -> None:
    rows = large(line((" ".join(words), "now")), 10_000)
    assert rows is not None and len(rows) == LARGE.height // 2
    assert {tag for row in rows for text, tag in row if text.strip()} <= {"now"}
    width = sum(len(pictures()[c][0]) + 1 for word in words for c in word)
    width += LARGE.blank * (len(words) - 1)
    assert max(map(length, rows)) <= (width + 1) // 2


def test_text_with_an_unknown_character_is_not_drawn_large() -> None:
    assert large(line("a 漢 b"), 100) is None


def test_accents_are_composed_and_typographic_marks_become_ascii() -> None:
    for char in "äöüÄÖÜßéèêçñåøÉŠž":
        rows = picture(char)
        assert (len(rows) == LARGE.height and len({*map(len, rows)}) == 1) == (char != "ø"), char
    assert picture("ä")[2:] == picture("a")[2:] and picture("ä") != picture("a")
    assert picture("ï")[2:] == tuple(row.center(6, ".") for row in picture("i")[2:])
    assert picture("\u201e") == picture('"') and picture("\u2019") == picture("'")
    assert large(line("Übermäßig große Äpfel"), 100) is not None


@pytest.mark.parametrize("enlarge", [False, True])
def test_choices_are_shown_also_where_only_the_narration_asks(enlarge: bool) -> None:
    told = NarrationText([line("Well?")], (), [line("1 yes"), line("2 no")])
    assert len(arranged(told, 100, 20, enlarge).choices) == 2
