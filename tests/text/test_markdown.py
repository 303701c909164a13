"""The Markdown of narration."""

import pytest

from playground.text.blocks import split_tag
from playground.text.markdown import parse_paragraphs, read_paragraphs, style_prose
from playground.text.styled_text import plain_text


def told(text: str) -> list[str]:
    return [plain_text(cells) for cells in parse_paragraphs(text)]


def test_rows_of_a_paragraph_are_joined_and_blank_rows_end_it() -> None:
    assert told("\nOne\ntwo.\n\n\n  Three.\n") == ["One two.", "Three."]
    assert told(" \n") == []


def test_items_of_a_list_stand_on_lines_of_their_own() -> None:
    assert told("They say:\n- yes\n  or no\n* **maybe**\n+ later\nor never") == [
        "They say:",
        "· yes or no",
        "· maybe",
        "· later or never",
    ]
    assert told("Two:\n1. first\n2) second\n- third") == [
        "Two:",
        "1. first",
        "2) second",
        "· third",
    ]


def test_a_sentence_that_is_broken_before_a_number_is_no_list() -> None:
    assert told("It takes\n3. or so, 5 -\n7 messages.") == ["It takes 3. or so, 5 - 7 messages."]
    assert told("*p1* leads;\n*p2* waits.") == ["p1 leads; p2 waits."]


def test_a_heading_is_strong() -> None:
    assert parse_paragraphs("# Why `p1` *waits*\nBecause.") == [
        (("Why ", "strong"), ("p1", "code"), (" ", "strong"), ("waits", "strong")),
        (("Because.", ""),),
    ]
    assert told("#5 is no heading") == ["#5 is no heading"]


@pytest.mark.parametrize("fence", ["```", "~~~"])
def test_fenced_code_keeps_its_rows_and_blanks(fence: str) -> None:
    said = parse_paragraphs(f"Look:\n{fence}python\nif n:\n    # *no*\n\n    n += 1\n{fence}\nSo.")
    assert said == [
        (("Look:", ""),),
        (("if n:", "code"),),
        (("    # *no*", "code"),),
        (),
        (("    n += 1", "code"),),
        (("So.", ""),),
    ]


def test_a_row_may_be_ended_and_a_quotation_has_no_signs() -> None:
    assert told("Roses  \nare\\\nred.") == ["Roses", "are", "red."]
    assert told("> To be\n> or not") == ["To be or not"]
    assert told("a majority: n\n> 5") == ["a majority: n > 5"]


def test_a_link_keeps_its_styles_and_a_terminal_shows_its_address() -> None:
    text = "See [*the* `log`](https://a.b/c_(d)?é=1), twice."
    [paragraph] = read_paragraphs(text)
    linked = [(words, *split_tag(tag)) for words, tag in paragraph.cells if split_tag(tag)[1]]
    target = "https://a.b/c_(d)?%C3%A9=1"
    assert linked == [("the", "strong", target), (" ", "", target), ("log", "code", target)]
    assert told(text) == [f"See the log ({target}), twice."]
    assert [style_prose(text)] == parse_paragraphs(text)


@pytest.mark.parametrize(
    "text",
    [
        "log[1](https://a.b)",
        "`[a](https://a.b)`",
        ">= 3 agree",
        ">n/2 agree",
        "[1]: Lamport",
        "Accept(_, v) or Accept(n,_)",
        "(*,p) or (k,*)",
        r"Q\{p1}",
    ],
)
def test_what_only_resembles_markup_stays_text(text: str) -> None:
    assert told(text) == [text.strip("`")]


@pytest.mark.parametrize("gap", ["", "\n"])
@pytest.mark.parametrize("indent", ["", "  ", "    ", "\t", " " * 9])
@pytest.mark.parametrize(
    ("rows", "shown"),
    [
        (["- a", "  and b", "- c"], ["· a and b", "· c"]),
        (["1. a", "2. b"], ["1. a", "2. b"]),
        (["```", "if n:", "    go", "```"], ["if n:", "    go"]),
        (["# Why"], ["Why"]),
    ],
)
def test_a_block_may_be_indented_under_a_row_that_is_not(rows, shown, indent, gap):
    block = "".join(f"{indent}{row}\n" for row in rows)
    assert told(f"First:\n{gap}{block}\nThen.") == ["First:", *shown, "Then."]


def test_an_address_that_is_its_own_text_is_shown_once():
    assert told("<https://a.b/c>") == ["https://a.b/c"]


@pytest.mark.parametrize(
    ("text", "cells"),
    [
        ("**node `c` leads**", (("node ", "strong"), ("c", "code"), (" leads", "strong"))),
        ("_always_", (("always", "strong"),)),
        ("***never***", (("never", "strong"),)),
        ("``a`b``", (("a`b", "code"),)),
        (r"\*p1\*", (("*p1*", ""),)),
    ],
)
def test_narration_and_questions_show_no_signs_of_markup(text, cells):
    assert parse_paragraphs(text) == [style_prose(text)] == [cells]


def test_a_table_becomes_a_list_and_an_image_its_description():
    assert told("a | b\n--|--\n1 | 2") == ["· a: 1", "· b: 2"]
    assert told("![Two sides](a.png)") == ["[Image: Two sides (a.png)]"]
