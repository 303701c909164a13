"""Tests of linearizability: against brute force, on textbook histories, and on long ones."""

from collections.abc import Callable, Hashable
from dataclasses import replace
from random import Random
from typing import Any

import pytest
from hypothesis import given, settings

from playground.protocol.consistency import linear, step_table
from playground.protocol.consistency.containers import Counter, FifoQueue
from playground.protocol.consistency.history import (
    UNKNOWN,
    History,
    Invocation,
    Operation,
    format_operation,
    until,
)
from playground.protocol.consistency.linear import LinearizabilityResult, linearizable
from playground.protocol.consistency.objects import (
    CasRegister,
    KeyValue,
    MultiRegister,
    Mutex,
    Register,
    Sequential,
)
from playground.values import Map
from tests.protocol.consistency.histories import (
    CAS,
    COUNTER,
    KV,
    MUTEX,
    QUEUE,
    REGISTER,
    TXN,
    broken,
    brute_linearizable,
    cas_calls,
    doubtful,
    explains,
    history,
    kv_calls,
    register_calls,
    simulated,
    small,
    texts,
)

# ---- against brute force


def agrees_with_the_slow_way(ops: History, obj: Sequential[Any]) -> None:
    result = linearizable(ops, obj)
    assert result.holds == brute_linearizable(ops, obj)
    if result.holds:
        is_witness(result.order, ops, obj)
    else:
        is_shortest(result, ops, obj)


def is_witness(order: History, ops: History, obj: Sequential[Any]) -> None:
    """Check that the order has every informative completed operation and explains all results."""
    assert explains(order, obj)
    assert len({id(op) for op in order}) == len(order)
    assert not any(b.before(a) for i, a in enumerate(order) for b in order[i + 1 :])
    assert {op for op in ops if op.outcome == "ok" and op.result is not UNKNOWN} <= set(order)


def is_shortest(judged: LinearizabilityResult, ops: History, obj: Sequential[Any]) -> None:
    clash = judged.prefix[-1]
    assert clash.responded is not None
    assert not brute_linearizable(until(ops, clash.responded), obj)
    assert brute_linearizable(until(ops, clash.responded - 1), obj)


@given(small(REGISTER))
def test_a_register_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, Register())


@given(small(CAS))
@settings(max_examples=200)
def test_a_cas_register_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, CasRegister(1))


@given(small(KV))
@settings(max_examples=200)
def test_a_key_with_append_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, KeyValue())


@given(small(KV))
def test_a_key_with_an_initial_value_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, KeyValue("a"))


@given(small(QUEUE))
def test_a_queue_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, FifoQueue())


@given(small(MUTEX))
def test_a_mutex_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, Mutex())


@given(small(COUNTER))
def test_a_counter_agrees_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, Counter())


@given(small(TXN))
def test_transactions_agree_with_brute_force(ops: History) -> None:
    agrees_with_the_slow_way(ops, MultiRegister())


SERVICES: dict[str, tuple[Callable[[Random], Invocation], Sequential[Any]]] = {
    "register": (register_calls(), Register(0)),
    "cas-register": (cas_calls, CasRegister(0)),
    "kv": (kv_calls(1), KeyValue()),
    "kv, two texts": (texts("a", "b"), KeyValue()),
    "kv, texts in texts": (texts("a", "b", "ab", ""), KeyValue()),
    "kv, not empty at first": (texts("a", "b", "ab"), KeyValue("a")),
}


@pytest.mark.parametrize("fair", [3, -3], ids=["exact", "loose"])
@pytest.mark.parametrize("service", SERVICES)
def test_service_histories_and_their_mutations_agree_with_brute_force(
    service: str, fair: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """This also covers the over-approximation that reuses operations of unknown outcome."""
    monkeypatch.setattr(linear, "EFFORT_PER_RESPONSE", fair)
    ask, obj = SERVICES[service]
    for seed in range(60):
        lost, hurry = (0.0, 0.3, 0.6)[seed % 3], (0.2, 0.4, 0.6)[seed // 3 % 3]
        ops = simulated(obj, ask, operations=8, processes=4, seed=seed, lost=lost, hurry=hurry)
        assert linearizable(ops, obj)
        agrees_with_the_slow_way(doubtful(ops, seed), obj)


# ---- textbook histories


def test_a_read_that_overlaps_a_write_may_return_the_old_or_the_new_value() -> None:
    for seen in (0, 1):
        ops = history("0: [write 1--------]", f"1:    [read ={seen}--]")
        assert linearizable(ops, Register(0))


def test_a_stale_read_is_not_linearizable() -> None:
    ops = history(
        "0: [write 1] [write 2]",
        "1:                      [read =1]",
    )
    result = linearizable(ops, Register(0))
    assert result.holds is False
    assert result.clash == "1 read 1, but the register could only hold 2 then"
    assert linearizable(ops, CasRegister(0)).clash == result.clash
    assert [op.f for op in result.prefix] == ["write", "write", "read"]
    assert result.possible == (2,)


def test_first_the_new_value_and_then_the_old_one_is_not_linearizable() -> None:
    ops = history(
        "w: [write 2--------------------------------]",
        "1:     [read =2]",
        "2:                  [read =1]",
    )
    result = linearizable(ops, Register(1))
    assert not result
    assert result.operations[0].process == "2"


def test_a_lost_update_is_not_linearizable() -> None:
    """Both add to what they read, and one of the sums is lost."""
    ops = history(
        "0: [cas 0 1 =true----]",
        "1:    [cas 0 2 =true----]",
    )
    assert not linearizable(ops, CasRegister(0))


def test_a_write_of_unknown_outcome_may_take_effect_much_later() -> None:
    ops = history(
        "0: [write 1",
        "1:           [read =0]           [read =1]",
        "2:                     [read =0]",
    )
    assert linearizable(ops, Register(0))


def test_a_write_of_unknown_outcome_takes_effect_only_once() -> None:
    ops = history(
        "0: [write 1",
        "1:           [read =1] [write 0] [read =1]",
    )
    assert not linearizable(ops, Register(0))


def test_it_matters_which_operation_of_unknown_outcome_took_effect() -> None:
    """Either operation explains the first read of 1; only the write explains the second."""
    for first, second in (("write 1", "cas 0 1"), ("cas 0 1", "write 1")):
        ops = history(
            f"0: [{first}",
            f"1:   [{second}",
            "2:      [read =1] [write 5] [read =1]",
        )
        assert linearizable(ops, CasRegister(0))


def test_an_unread_value_may_explain_a_failed_comparison() -> None:
    ops = history(
        "0: [write 7------------------------------------------------]",
        "1: [write 1]           [cas 1 2 =false]           [write 1]",
        "2:                                                          [read =1]",
    )
    assert linearizable(ops, CasRegister(1))


def test_a_write_that_failed_is_never_seen() -> None:
    failed = Operation(0, "write", 1, UNKNOWN, "fail", 0, 1)
    read = Operation(1, "read", None, 1, "ok", 2, 3)
    assert linearizable([failed], Register(0))
    assert not linearizable([failed, read], Register(0))


def test_a_failed_write_can_be_the_violation() -> None:
    failed = Operation(0, "write", 1, UNKNOWN, "fail", 0, 3)
    read = Operation(1, "read", None, 1, "ok", 1, 2)
    result = linearizable([failed, read], Register(0))
    assert result.operations == (failed,)
    assert "tried to write 1 and failed" in result.clash


def test_a_failed_comparison_says_that_the_register_held_something_else() -> None:
    ops = history("0: [write 1] [cas 1 2 =false]")
    assert not linearizable(ops, CasRegister(0))
    overlapping = history("0: [write 1------]", "1:     [cas 1 2 =false]")
    assert linearizable(overlapping, CasRegister(0))


def test_a_pending_comparisons_result_does_not_shorten_the_prefix() -> None:
    """Until the comparison is known to have failed, it may explain the read."""
    ops = history(
        "0: [write 1] [cas 1 2 =false------------]",
        "1:                       [read =2]",
    )
    result = linearizable(ops, CasRegister(0))
    assert result.operations[0].f == "cas"


def test_what_was_enqueued_first_is_dequeued_first() -> None:
    right = history("0: [enqueue 1] [enqueue 2]", "1:                           [dequeue =1]")
    wrong = history("0: [enqueue 1] [enqueue 2]", "1:                           [dequeue =2]")
    assert linearizable(right, FifoQueue())
    assert not linearizable(wrong, FifoQueue())


def test_equal_calls_with_other_answers_are_told_apart() -> None:
    ops = history(
        "0: [enqueue 1] [enqueue 2] [dequeue =2---------]",
        "1:                           [dequeue =1---------]",
    )
    assert linearizable(ops, FifoQueue())


def test_a_lock_is_held_by_one_at_a_time() -> None:
    twice = linearizable(history("0: [acquire =true]", "1:       [acquire =true]"), Mutex())
    assert twice.clash == "1 acquired the lock, but the mutex could only be locked then"
    again = history("0: [acquire =true] [release =true]", "1:        [acquire =true----------]")
    assert linearizable(again, Mutex())
    assert linearizable(history("0: [acquire =true]", "1:        [acquire"), Mutex())


def test_a_transaction_that_sees_half_of_another_is_not_linearizable() -> None:
    both = (("write", "x", 1), ("write", "y", 1))
    look = (("read", "x", None), ("read", "y", None))
    zeros = Map[Hashable, Hashable]((("x", 0), ("y", 0)))
    write = Operation(0, "txn", both, UNKNOWN, "ok", 0, 5)
    for seen, holds in (((0, 0), True), ((1, 1), True), ((1, 0), False)):
        read = Operation(1, "txn", look, seen, "ok", 1, 4)
        assert linearizable([write, read], MultiRegister(zeros)).holds is holds
    assert format_operation(write) == "process 0 wrote 1 to x, and wrote 1 to y in one step"
    assert format_operation(read) == "process 1 read 1 from x, and read 0 from y in one step"
    lost = replace(write, outcome="info", responded=None)
    assert format_operation(lost) == "process 0 tried to write 1 to x, and write 1 to y in one step"


def test_keys_are_independent_and_the_earliest_violation_counts() -> None:
    def at(key: str, wrong: int) -> list[Operation]:
        return [
            Operation(0, "put", "a", UNKNOWN, "ok", wrong - 3, wrong - 2, key),
            Operation(1, "get", None, "b", "ok", wrong - 1, wrong, key),
        ]

    result = linearizable([*at("x", 20), *at("y", 10)], KeyValue())
    assert {op.key for op in result.prefix} == {"y"}
    assert linearizable([*at("y", 10), *at("x", 20)], KeyValue()).prefix == result.prefix
    assert result.clash == "process 1 read b from y, which was never written: it could only hold a"


def test_an_empty_history_is_linearizable() -> None:
    assert linearizable([], Register())


# ---- long histories


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("lost", [0.0, 0.1, 0.3])
def test_a_correct_service_is_linearizable_whatever_answers_are_lost(
    seed: int, lost: float
) -> None:
    ops = simulated(CasRegister(), cas_calls, operations=170, processes=5, seed=seed, lost=lost)
    result = linearizable(ops, CasRegister(), 10)
    assert result.holds
    is_witness_of_a_long_one(result.order, CasRegister())


def is_witness_of_a_long_one(order: History, obj: Sequential[Any]) -> None:
    assert explains(order, obj)
    latest = -1
    for op in order:
        assert op.responded is None or op.responded > latest
        latest = max(latest, op.invoked)


@pytest.mark.parametrize("processes", [5, 50])
def test_one_changed_answer_among_2000_operations_is_found(processes: int) -> None:
    ops = simulated(KeyValue(), kv_calls(10), operations=2000, processes=processes, seed=1)
    assert linearizable(ops, KeyValue()).holds
    assert linearizable(broken(ops, 1, "get"), KeyValue()).holds is False


def test_twenty_processes_on_one_key_are_tractable() -> None:
    """Without pruning, the check would take exponential time and never end."""
    ops = simulated(KeyValue(), kv_calls(1), operations=1000, processes=20, seed=1)
    assert linearizable(ops, KeyValue()).holds
    assert linearizable(broken(ops, 1, "get"), KeyValue()).holds is False


def test_twenty_thousand_operations_do_not_overflow_the_stack() -> None:
    ops = simulated(Register(), register_calls(), operations=20_000, processes=3, seed=1)
    assert linearizable(ops, Register()).holds


def test_a_prefix_that_may_not_be_the_shortest_is_flagged() -> None:
    fine = simulated(CasRegister(0), cas_calls, operations=2_000, processes=5, seed=3)
    end = max(op.responded or 0 for op in fine)
    stray = Operation("stray", "read", None, 99, "ok", end + 1, end + 2)
    assert linearizable([*fine, stray], CasRegister(0)).shortest
    late = linearizable([*fine, stray], CasRegister(0), seconds=-1)
    assert late.holds is False and late.shortest is False and late.prefix[-1] is stray


def test_a_timeout_gives_an_unknown_verdict() -> None:
    """Forty transactions in any order, and an answer that none of all these orders explains."""
    ops: list[Operation] = [
        Operation(i, "txn", (("write", i % 5, i),), UNKNOWN, "ok", i, 100 + i) for i in range(40)
    ]
    ops.append(Operation(99, "txn", (("read", 0, None),), (99,), "ok", 200, 201))
    result = linearizable(ops, MultiRegister(), 0.1)
    assert result.holds is None
    assert result.clash == "no answer within 0.1 seconds"


@pytest.mark.parametrize(
    ("obj", "f", "last"),
    [
        (FifoQueue(), "enqueue", "c:     [enqueue 1] [dequeue =nil] [dequeue =2]"),
        (Counter(), "add", "c:     [read =1]"),
    ],
    ids=["queue", "counter"],
)
def test_lost_updates_that_could_be_repeated_without_end_do_not_prevent_a_verdict(
    obj: Sequential[Any], f: str, last: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(linear, "EFFORT_PER_RESPONSE", 0)  # go straight to the approximation
    monkeypatch.setattr(step_table, "MAX_BYTES", 10_000_000)
    ops = history(*(f"p{n}: [{f} {amount}" for n, amount in enumerate((2, -4, 8))), last)
    result = linearizable(ops, obj)
    assert result.holds is False
    assert result.shortest


@pytest.mark.parametrize(("result", "holds"), [("a", True), ("nil", False)])
def test_lost_enqueues_of_values_that_nobody_received_are_not_tried_in_every_order(
    result: str, holds: bool
) -> None:
    lost = (f"p{n}: [enqueue {n}" for n in range(12))
    ops = history(*lost, f"c:      [enqueue a] [dequeue ={result}]")
    judged = linearizable(ops, FifoQueue())
    assert judged.holds is holds
    assert judged.tried < 10


def test_a_lost_enqueue_may_explain_a_dequeue_whose_result_is_unknown() -> None:
    ops = history("p: [enqueue x", "c:    [enqueue a] [dequeue] [dequeue =a]")
    assert linearizable(ops, FifoQueue()).holds


def test_a_dequeue_whose_result_is_unknown_needs_only_one_lost_enqueue() -> None:
    lost = (f"p{n}: [enqueue {n}" for n in range(7))
    ops = history(*lost, "c:      [dequeue] [enqueue a] [dequeue =nil]")
    judged = linearizable(ops, FifoQueue())
    assert judged.holds is False
    assert judged.tried < 10


@pytest.mark.parametrize(("column", "holds"), [(5, True), (30, False)])
def test_dequeues_whose_results_are_unknown_get_the_oldest_lost_enqueues(
    column: int, holds: bool
) -> None:
    ops = history(
        "p: [enqueue x",
        f"q:{' ' * column}[enqueue y",
        f"r:{' ' * 40}[enqueue z",
        "c:        [enqueue a] [dequeue] [dequeue] [dequeue =a]",
    )
    assert linearizable(ops, FifoQueue()).holds is holds


def test_an_explanation_counts_the_lost_enqueues_that_the_verdict_did_not_need() -> None:
    ops = history("p: [enqueue x", "c:    [enqueue a] [dequeue =nil]")
    assert set(linearizable(ops, FifoQueue()).possible) == {("a",), ("x", "a"), ("a", "x")}
