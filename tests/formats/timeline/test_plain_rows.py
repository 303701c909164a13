"""Rows without bars: what is read, and what is refused with which message."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.formats.timeline.answers import answer_timeline
from playground.formats.timeline.drawing import draw_timeline
from playground.formats.timeline.labels import format_call
from playground.formats.timeline.reading import is_timeline
from playground.protocol.consistency.guarantees import GUARANTEES
from playground.text.errors import BadInput
from tests.formats.timeline.helpers import read
from tests.protocol.consistency.textbook import draw_history, judge

UNTIMED = [name for name, guarantee in GUARANTEES.items() if not guarantee.is_timed]


def list_calls(text: str) -> list[tuple[str, str]]:
    return [(bar.client, format_call(bar.call)) for bar in read(text).bars]


@pytest.mark.parametrize(
    "row",
    [
        "P1: W(x)1 R(y)NIL",
        "P1:\tW(x)1\t\tR(y)⊥",
        "P1 w(x):1 r(y):nil",
        "P1: W1(x)1 R₁(y)NIL",
        "P1: w_1(x,1), r_1(y)=nil.",
        "P1: W(x) = 1; R(y) -> null;",
        "P1: W(x) 1  R (y) → nothing",
        "P1: W(x,1) -> R(y,nil)",
        "P1: ---W(x)1---R(y)NIL--->",
        "P1: Put(x, 1) => ok, Get(y) => Ok(nil)",
        "P1: Wx1 Rynil  # a remark",
        "P1: W(x,1) Ry=nil",
        "Question 2: is W(x)1 seen?\nConsider this history:\nP1: W(x)1 R(y)NIL\n----\nBob:\n(a)",
    ],
)
def test_all_spellings_of_a_row_mean_the_same(row: str) -> None:
    assert is_timeline(row)
    assert not read(row).has_times
    assert list_calls(row) == [("P1", "write(x,1)"), ("P1", "read(y)=nothing")]


@pytest.mark.parametrize(
    ("text", "place", "words"),
    [
        ("P1: W(x)aR(x)b", "1:5", "expected an operation, not 'W(x)aR(x)b'"),
        ("P1: W(x)a; P2: R(x)a", "1:12", "one client in each line"),
        ("P1: W(x)a ... R(x)b", "1:11", "expected an operation"),
        ("P1: W(x)1,5", "1:11", "expected an operation, not '5'"),
        ("P1: Acq(L) W(x)a", "1:5", "'Acq(L)' is not an operation"),
        ("P1: W(x)a___", "1:5", "is underlined"),
        ("P1: W(x)a#1 R(x)a#2", "1:10", "put a space before a remark"),
        ("P1: W(x) red", "1:5", "red may be a value or an operation"),
        ("P1: W(x)1 R(x)", "1:11", "this read has no result"),
        ("T1: R(x) W(x)", "1:5", "x may be a key or a value"),
        ("P1: W2(x)a", "1:5", "operation of process 2 is in the row of P1"),
        ("H: w1(x)1 r2(x)1", "1:11", "operation of process 2 is in the row of H"),
        ("A: w1(x)1\nB: r1(x)1", "2:4", "operation of process 1 is in the row of B"),
        ("H: E(x) A, E(y) B", "1:12", "operation of process B is in the row of H"),
        ("Al: W(x)a\n    R(x)a", "2:1", "begins with its client and a colon"),
        ("Al: W(x)a\nBob reads a", "2:1", "begins with its client and a colon"),
        ("Al: W(x)a\nBob: x=1", "2:6", "expected an operation, not 'x=1'"),
        ("Al: W(x)a\nAnswer: W(x)a", "2:1", "Answer may be a client or a heading"),
        ("Al: |--W(x)a--|\nBob: W(x)b, R(x)a", "2:1", "this row has no bars, but others have"),
    ],
)
def test_what_is_uncertain_is_refused_with_its_place(text: str, place: str, words: str) -> None:
    assert is_timeline(text)
    with pytest.raises(BadInput) as refused:
        read(text)
    assert str(refused.value.place) == f"t.txt:{place}"
    assert words in refused.value.sentence


@pytest.mark.parametrize("guarantee", sorted(GUARANTEES.keys() - UNTIMED))
def test_a_guarantee_about_real_time_needs_bars(guarantee: str) -> None:
    with pytest.raises(BadInput, match="depends on real time, which rows without bars do not show"):
        answer_timeline(read("P1: W(x)a R(x)a"), guarantee, 600)


def test_random_rows_get_the_verdicts_of_the_definitions() -> None:
    for seed in range(60):
        drawn, initial = draw_history(seed)
        ops = [op for op in drawn if op.outcome == "ok"]
        rows = {op.process: f"P{op.process}:" for op in ops}
        for op in ops:
            value = op.result if op.f == "read" else op.value
            rows[op.process] += f" {op.f[0]}({op.key}){value}"
        stated = (f"{key} = {initial[key]}" for key in sorted({op.key for op in ops}))
        timeline = read("\n".join([f"initially {', '.join(stated)}", *rows.values()]))
        for name in UNTIMED:
            holds = answer_timeline(timeline, name, 600).verdict.holds
            assert holds == judge(name, ops, initial), (seed, name)


SCRAPS = [*"()?\"',;:=.->#/[| \n01xab_⊥WR", "W(x)", "R(x)", "Wx1", "nil", "ok", "P2", " R(y)1"]


@settings(max_examples=300)
@given(st.lists(st.sampled_from(SCRAPS), max_size=10).map("".join))
def test_any_row_is_refused_or_read_like_its_drawing(rest: str) -> None:
    text = f"P1: {rest}"
    try:
        timeline = read(text)
    except BadInput as bad:
        assert bad.place is not None  # noqa: PT017
    else:
        assert list_calls("\n".join(draw_timeline(timeline))) == list_calls(text)


@pytest.mark.parametrize("scrap", ['"', " ", "a ", "W(", "x=", "('", "-", "#1", "W1 ", "( "])
def test_a_long_repetition_does_not_hang_a_pattern(scrap: str) -> None:
    for opening in "P1: ", "P1: W(", "P1: W(x)", "P1 ":
        with pytest.raises(BadInput):
            read(f"{opening}{scrap * 600}!\nP2: !")


def test_a_line_that_lists_the_operations_of_the_bars_is_a_remark() -> None:
    assert read("C1: |--Wx1--|\nC2:    |--Rx1--|\nWitness: Wx1, Rx1").skipped == (3,)
