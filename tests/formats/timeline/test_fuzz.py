"""Random timelines survive drawing and decoration, and damaged ones never cause a traceback."""

import json

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from playground.cli.lincheck_timeline_json import report
from playground.formats.timeline.answers import answer_timeline
from playground.formats.timeline.drawing import draw_timeline
from playground.formats.timeline.reading import is_timeline
from playground.formats.timeline.timeline import Timeline
from playground.text.errors import BadInput
from tests.formats.timeline.helpers import Op, histories, read, summarise, write_text

MARKS = "|-[]<>()?\"',:=#/.\n\t 01xyabWRAED_\u2014\u200b\u0301\x00字"
WORDS = ("|--", "--|", "->", "nil", "initially ", "cas(0,1)", "Deq", "q.", "ok", "C1:")
SCRAPS = st.sampled_from([*MARKS, *WORDS])
LABEL_SCRAPS = st.sampled_from([*"()?\"',:=.- 01xab_⊥", "()", "->", "nil", "ok", '"a b"', "'\"'"])
VERBS = st.sampled_from(["W", "R", "A", "E", "D", "Get", "Put", "cas", "q.deq"])


def try_reading(text: str) -> Timeline | BadInput:
    try:
        return read(text)
    except BadInput as bad:
        return bad


def check_or_refuse(text: str) -> None:
    """Whatever is read can be answered, and its drawing reads the same."""
    is_timeline(text)
    found = try_reading(text)
    if isinstance(found, BadInput):
        assert found.place is not None
    else:
        answer = answer_timeline(found, "linearizable", 600)
        assert json.dumps(report(found, "linearizable", answer, True, 0.0))
        if text.isascii():  # a wide character may make the drawing ambiguous
            assert summarise(read("\n".join(draw_timeline(found)))) == summarise(found)


@settings(max_examples=100)
@given(histories())
def test_a_drawing_reads_as_the_history_that_was_drawn(ops: list[Op]) -> None:
    timeline = read(write_text(ops))
    assert summarise(read("\n".join(draw_timeline(timeline)))) == summarise(timeline)


@settings(max_examples=100)
@given(
    histories(),
    st.sampled_from("-\u2010\u2013\u2014\u2212\u2500\u2501"),
    st.sampled_from("|\u00a6\u2502\u2503"),
    st.sampled_from(" \u00a0\u2009\u202f"),
    st.sampled_from(["", "   ", "\t", "> ", "\ufeff", "\u200b"]),
    st.sampled_from(["\n", "\n\n", "  \t\n", " # a remark\n", "\n// a remark\n"]),
    st.sampled_from(["", "Question 4: is it linearizable?\n", "```text\n", "# Quiz\n=====\n"]),
    st.sampled_from(["", "```\n", "time ------->\n", "Explain your answer."]),
)
def test_decorations_change_nothing(
    ops: list[Op], dash: str, bar: str, space: str, margin: str, end: str, head: str, foot: str
) -> None:
    plain = write_text(ops)
    rows = plain.translate(str.maketrans("-| ", dash + bar + space)).splitlines()
    decorated = head + "".join(margin + row + end for row in rows) + foot
    assert is_timeline(decorated)
    assert summarise(read(decorated)) == summarise(read(plain))


@settings(max_examples=100)
@given(histories())
def test_tabs_give_the_history_of_their_spaces_or_are_refused(ops: list[Op]) -> None:
    text = write_text(ops).replace(": ", ":     ").replace(" " * 8, "\t")
    found = try_reading(text)
    if isinstance(found, BadInput):
        assert "width of a tab" in found.sentence
    else:
        for width in 2, 4, 8:
            assert summarise(found) == summarise(read(text.expandtabs(width)))


@settings(max_examples=200)
@given(histories(), st.integers(0, 10_000), st.integers(0, 2), SCRAPS)
def test_a_typo_never_hides_a_row(ops: list[Op], at: int, removed: int, scrap: str) -> None:
    plain = write_text(ops)
    offsets = [i for i in range(len(plain)) if plain[i - 1 : i + 2] not in ("---", "   ")]
    at = offsets[at % len(offsets)]
    text = plain[:at] + scrap + plain[at + removed :]
    check_or_refuse(text)
    found = try_reading(text)
    assert isinstance(found, BadInput) or len(found.bars) == len(ops) or found.notes


@settings(max_examples=300)
@given(st.lists(SCRAPS, max_size=25).map("".join) | st.text(max_size=40))
def test_any_text_is_read_or_refused(text: str) -> None:
    check_or_refuse(text)
    check_or_refuse(f"initially {text}\n|--Rx?--|")


@settings(max_examples=300)
@example("R", "__", "|")
@given(VERBS, st.lists(LABEL_SCRAPS, max_size=5).map("".join), st.sampled_from(["|", ">"]))
def test_any_label_is_read_or_refused(verb: str, rest: str, end: str) -> None:
    check_or_refuse(f"|--{verb}{rest}--{end}")
    check_or_refuse(f"|--{verb}({rest})--{end}\n|--Rx?--|")


@pytest.mark.parametrize("scrap", ['"', " ", "a ", "1,", "1 ", "x=", "('", "[]", "-", "> "])
def test_a_long_repetition_does_not_hang_a_pattern(scrap: str) -> None:
    for opening in "", "|--", "<--", "[--", "initially ", "initially [", "# |-":
        check_or_refuse(f"{opening}{scrap * 900}<!\n|--W1--|")
    for verb in "W", "W(", "R ":
        check_or_refuse(f"|--{verb}{scrap * 90}!--|")
