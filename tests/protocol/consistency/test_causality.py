"""Causal consistency, session guarantees, convergence."""

from collections.abc import Callable
from dataclasses import replace
from random import Random

import pytest
from hypothesis import given, settings

from playground.protocol.consistency.causality import (
    causal,
    convergent,
    monotonic_reads,
    monotonic_writes,
    read_your_writes,
    writes_follow_reads,
)
from playground.protocol.consistency.history import (
    UNKNOWN,
    CheckResult,
    History,
    Invocation,
    Operation,
)
from playground.protocol.consistency.objects import Register
from playground.protocol.consistency.orders import sequential
from tests.protocol.consistency.histories import (
    REGISTER,
    TWO_KEYS,
    brute_causal,
    history,
    simulated,
    small,
)

GUARANTEES = [read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads]


def keyed(**lines: tuple[str, ...]) -> History:
    """Interleave the histories of several keys."""
    ops = [replace(op, key=key) for key, part in lines.items() for op in history(*part)]
    return tuple(sorted(ops, key=lambda op: op.invoked))


LOST_RING = keyed(
    ring=(
        "p1: [write lost] [write found]",
        "p2:                            [read =found]",
        "p3:                                                     [read =lost]",
    ),
    chat=(
        "p2:                                         [write glad]",
        "p3:                                                     ",
        "p4:",
    ),
)


def test_an_answer_that_is_seen_before_its_question_is_not_causal() -> None:
    """cs_lost_ring: p3 reads that p2 is glad, and then that the ring is still lost."""
    answer = Operation("p3", "read", None, "glad", "ok", 54, 55, "chat")
    result = causal([*LOST_RING, answer])
    assert not result
    assert result.clash == (
        "p3 read lost from ring, but later in its causal past p1 wrote found to ring"
    )
    assert causal(LOST_RING), "who has not seen the answer may still read the old question"


def test_concurrent_writes_may_be_seen_in_any_order() -> None:
    ops = history(
        "0: [write 1]",
        "1: [write 2]",
        "2:           [read =1] [read =2]",
        "3:           [read =2] [read =1]",
    )
    assert causal(ops)
    assert not sequential(ops, Register())


def test_a_stale_read_is_causal_unless_a_newer_write_is_in_its_past() -> None:
    """cs_not_linearizable: written at one replica, read late at another."""
    assert causal(history("1: [write 1]", "2:              [read =nil]"))
    assert not causal(history("1: [write 1] [read =nil]"))


def test_a_value_that_was_never_written_is_not_causal() -> None:
    result = causal(history("1: [read =7]"))
    assert result.clash == "1 read 7, which was never written"


def test_a_causal_cycle_is_not_causal() -> None:
    result = causal(history("1: [read =1] [write 2]", "2: [read =2] [write 1]"))
    assert result.clash == "1 read 1, which causally depends on itself"


def test_if_two_wrote_the_same_value_either_may_have_been_read() -> None:
    ops = history(
        "1: [write 1]            [write 2]",
        "2:           [read =1]            [read =2] [read =1]",
        "3:                                [write 1]",
    )
    assert causal(ops)
    assert not causal([op for op in ops if op.process != "3"])


def test_a_write_of_unknown_outcome_can_be_read_but_need_not() -> None:
    for seen in ("1", "nil"):
        assert causal(history("1: [write 1", f"2:               [read ={seen}]"))


def test_a_process_need_not_see_its_own_write_of_unknown_outcome() -> None:
    ops = [
        Operation(0, "write", 1, UNKNOWN, "info", 0),
        Operation(0, "read", None, None, "ok", 1, 2),
    ]
    assert causal(ops)
    assert read_your_writes(ops)


# ---- session guarantees, each violated alone


def test_missing_an_own_write_violates_read_your_writes() -> None:
    ops = history("1: [write 1] [write 2] [read =1]")
    result = read_your_writes(ops)
    assert result.clash == "1 read 1, which is stale because 1 wrote 2"
    broken_only_by(read_your_writes, ops)


def test_reading_a_newer_value_satisfies_read_your_writes() -> None:
    assert read_your_writes(history("1: [write 1]           [read =2]", "2:          [write 2]"))


def test_reading_new_then_old_violates_monotonic_reads() -> None:
    broken_only_by(
        monotonic_reads,
        history("1: [write 1] [write 2]", "2:                      [read =2] [read =1]"),
    )
    broken_only_by(
        monotonic_reads,
        history("1: [write 1]", "2:            [read =1] [read =nil]"),
    )


def test_missing_the_first_of_two_writes_violates_monotonic_writes() -> None:
    ops = keyed(
        x=("1: [write 1]", "2:                                     [read =nil]"),
        y=("1:           [write 1]", "2:                       [read =1]"),
    )
    broken_only_by(monotonic_writes, ops)


def test_seeing_a_reply_without_its_cause_violates_writes_follow_reads() -> None:
    ops = keyed(
        x=("1: [write 1]", "2:           [read =1]", "3:                           [read =nil]"),
        y=(
            "2:                     [write 1]",
            "3:                               ",
        ),
    )
    saw = Operation("3", "read", None, 1, "ok", 25, 26, "y")
    broken_only_by(writes_follow_reads, [*ops, saw])


def broken_only_by(
    guarantee: Callable[[History], CheckResult],
    ops: History,
) -> None:
    broken = {g.__name__ for g in GUARANTEES if g(ops).holds is False}
    assert broken == {guarantee.__name__}
    assert not causal(ops)


@given(small(REGISTER))
def test_sequential_is_causal_and_causal_gives_all_session_guarantees(ops: History) -> None:
    if sequential(ops, Register()):
        assert causal(ops)
    if causal(ops):
        assert all(guarantee(ops) for guarantee in GUARANTEES)


@given(small(TWO_KEYS))
@settings(max_examples=400)
@pytest.mark.slow
def test_the_causal_check_agrees_with_brute_force(ops: History) -> None:
    assert causal(ops).holds == brute_causal(ops)


def test_repeated_values_are_checked_within_the_limit() -> None:
    fine = simulated(Register(), few_values, operations=40, processes=3, seed=5)
    assert causal(fine)
    last = max(op.responded or 0 for op in fine)
    unexplained = Operation(0, "read", None, 7, "ok", last + 1, last + 2)
    assert causal([*fine, unexplained]).clash == "process 0 read 7, which was never written"


def few_values(draw: Random) -> Invocation:
    return Invocation("read") if draw.random() < 0.5 else Invocation("write", draw.randrange(3))


def test_too_many_attempts_give_an_unknown_verdict() -> None:
    ops = simulated(Register(), few_values, operations=40, processes=3, seed=5)
    result = causal(ops, most=3)
    assert result.holds is None
    assert result.clash == "no answer after 3 attempts to match reads to writes"


# ---- convergence


def test_replicas_that_agree_in_the_end_have_converged() -> None:
    ops = history(
        "1: [write 1] [read =1]          [read =2]",
        "2: [write 2] [read =2]             [read =2]",
    )
    assert convergent(ops)


def test_replicas_that_differ_for_ever_have_not_converged() -> None:
    result = convergent(history("1: [write 1] [read =1]", "2: [write 2] [read =2]"))
    assert result.clash == "1 read 1, but 2 read 2, after all writes had ended"


@pytest.mark.parametrize(
    "lines",
    [
        ("1: [write 1] [read =1]", "2: [write 2"),
        ("1: [write 1] [read =1]",),
        ("1: [write 1]           [write 2]", "2:           [read =1]"),
    ],
)
def test_before_all_writes_have_ended_convergence_is_not_known(lines: tuple[str, ...]) -> None:
    assert convergent(history(*lines)).holds is None


def test_only_the_last_read_counts_for_convergence() -> None:
    ops = history(
        "1: [write 1] [read =1] [read =2]",
        "2: [write 2] [read =2] [read =2]",
    )
    assert convergent(ops)
