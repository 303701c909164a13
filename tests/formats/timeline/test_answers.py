"""The answers to random timelines are those of trying every permutation."""

from typing import Any

from hypothesis import given, settings

from playground.formats.timeline.answers import answer_timeline
from playground.formats.timeline.guarantees import list_operations
from playground.protocol.consistency.linear import linearizable
from tests.formats.timeline.helpers import (
    Op,
    histories,
    read,
    replay,
    respects_time,
    summarise,
    try_all_orders,
    write_text,
)

SECONDS = 600


def spell(results: tuple[Any, ...]) -> tuple[str, ...]:
    return tuple({True: "ok", False: "fail"}.get(result, result) for result in results)


@settings(max_examples=250)
@given(histories())
def test_verdicts_results_and_orders_are_those_of_brute_force(ops: list[Op]) -> None:
    timeline = read(write_text(ops))
    answer = answer_timeline(timeline, "linearizable", SECONDS)
    expected = try_all_orders(ops)
    assert answer.verdict.holds == bool(expected)
    assert set(map(spell, answer.verdict.outcomes)) == expected
    by_place = {bar.place: op for bar, op in zip(timeline.bars, ops, strict=True)}
    for results, bars in answer.verdict.outcomes.items():
        order = tuple(by_place[bar.place] for bar in bars)
        assert {op for op in ops if op.end is not None} <= set(order)
        assert respects_time(order)
        assert replay(ops, order) == spell(results)
    if_ordered = answer.if_ordered or answer.verdict
    assert set(map(spell, if_ordered.outcomes)) == try_all_orders(ops, "ordered")


@settings(max_examples=60)
@given(histories())
def test_sequential_consistency_is_that_of_brute_force(ops: list[Op]) -> None:
    verdict = answer_timeline(read(write_text(ops)), "sequential", SECONDS).verdict
    assert set(map(spell, verdict.outcomes)) == try_all_orders(ops, "sequential")


@settings(max_examples=120)
@given(histories())
def test_a_conflict_needs_all_of_its_results_and_no_others(ops: list[Op]) -> None:
    timeline = read(write_text(ops))
    conflict = answer_timeline(timeline, "linearizable", SECONDS).conflict
    assert (conflict is None) == bool(try_all_orders(ops))
    by_bar = dict(zip(timeline.bars, ops, strict=True))
    named = {by_bar[bar] for bar in (conflict.bar, *conflict.given)} if conflict else set()

    def is_explained(checked: set[Op]) -> bool:
        return bool(
            try_all_orders([op if op in checked else op._replace(result=None) for op in ops])
        )

    assert is_explained(named) == (conflict is None)
    assert all(is_explained(named - {op}) for op in named)


@settings(max_examples=100)
@given(histories(asks=False))
def test_the_checker_of_recorded_histories_agrees(ops: list[Op]) -> None:
    """It needs all events in one sequence, so no two bars may share an end."""
    apart = [op._replace(start=op.start * 2 + 1, end=op.end and op.end * 2) for op in ops]
    timeline = read(write_text(apart))
    recorded = linearizable(list_operations(timeline), timeline.make_object())
    assert answer_timeline(timeline, "linearizable", SECONDS).verdict.holds == recorded.holds


def test_shared_ends_in_one_column_order_each_client_but_not_the_two() -> None:
    first = "C1: |--Wx1--|--Ry0--|\nC2: |--Wy1--|--Rx?--|"
    second = "C1: |--Wx1--|--Ry?--|\nC2: |--Wy1--|--Rx0--|"
    assert summarise(read(first))[1] == summarise(read(second))[1]
    for text in first, second:
        assert list(answer_timeline(read(text), "linearizable", SECONDS).verdict.outcomes) == [
            ("1",)
        ]


def test_many_concurrent_appends_are_checked_against_a_given_result() -> None:
    rows = [f"|--A{letter}--|" for letter in "abcdefghijk"]
    for result, holds in ("kjihgfedcba", True), ("kjihgfedcbb", False):
        timeline = read("\n".join([*rows, f"{' ' * 10}|--R({result})--|"]))
        assert answer_timeline(timeline, "linearizable", SECONDS).verdict.holds is holds
