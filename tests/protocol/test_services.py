"""Tests of services: their sequential objects, and the histories that clients may observe."""

from typing import Any

import pytest

from playground.protocol import Event, Map, Pid, services
from playground.protocol.consistency.linear import linearizable
from playground.protocol.services import OBJECTS, Call, Kind, Returned


@pytest.mark.parametrize(
    ("kind", "calls"),
    [
        ("register", [("write", 1, None), ("cas", (1, 2), True), ("read", None, 2)]),
        ("counter", [("add", 1, 1), ("add", 2, 3), ("read", None, 3)]),
        ("stack", [("push", 1, None), ("push", 2, None), ("pop", None, 2), ("pop", None, 1)]),
        ("stack", [("pop", None, None)]),
        ("log", [("append", "a", None), ("append", "b", None), ("read", None, ("a", "b"))]),
        ("store", [("put", ("k", 1), None), ("get", "k", 1), ("get", "other", None)]),
        ("bank", [("transfer", ("a", "b", 30), True), ("read", None, Map({"a": 70, "b": 130}))]),
        ("bank", [("transfer", ("a", "b", 101), False), ("transfer", ("a", "b", -1), False)]),
        ("lock", [("acquire", "c1", True), ("acquire", "c2", False), ("release", "c1", True)]),
    ],
)
def test_an_object_applies_operations_in_sequence(
    kind: Kind, calls: list[tuple[str, Any, Any]]
) -> None:
    state = OBJECTS[kind].initial
    for f, value, expected in calls:
        state, result = services.applied(kind, state, f, value)
        assert result == expected


def test_an_unknown_operation_changes_nothing() -> None:
    assert services.applied("counter", 5, "push", 1) == (5, None)
    assert not services.understood("counter", "push", 1)
    assert services.understood("counter", "add", 1)


@pytest.mark.parametrize("kind", OBJECTS)
def test_read_only_operations_leave_every_state_unchanged(kind: Kind) -> None:
    read = "get" if kind == "store" else "read"
    has_read = kind not in ("queue", "stack", "lock")
    assert services.understood(kind, read, None) is has_read
    if has_read:
        assert services.reads(kind, read, None)
    assert not services.reads("counter", "add", 1)
    assert not services.reads("bank", "transfer", ("a", "b", 1))


def judged(*told: tuple[Pid, Event]) -> bool | None:
    return linearizable(services.history_of(told, "counter"), OBJECTS["counter"]).holds


def test_an_abandoned_operation_may_or_may_not_take_effect() -> None:
    given_up = [("c1", Call("add", 1)), ("c1", Call("read", None))]
    assert judged(*given_up, ("c1", Returned(0))) is True
    assert judged(*given_up, ("c1", Returned(1))) is True
    assert judged(*given_up, ("c1", Returned(2))) is False


def test_an_old_value_after_a_newer_one_has_been_returned_is_not_linearizable() -> None:
    done = [("c1", Call("add", 1)), ("c1", Returned(1)), ("c2", Call("read", None))]
    assert judged(*done, ("c2", Returned(1))) is True
    assert judged(*done, ("c2", Returned(0))) is False


def explain(kind: Kind, *calls: tuple[str, Any, Any]) -> str:
    """Explain why these consecutive calls of c1, each with its result, are not linearizable."""
    events = [event for f, value, result in calls for event in (Call(f, value), Returned(result))]
    history = services.history_of([("c1", event) for event in events], kind)
    result = linearizable(history, OBJECTS[kind])
    assert result.holds is False
    return result.clash


@pytest.mark.parametrize(
    ("kind", "call", "clash"),
    [
        ("counter", ("add", 1, 2), "added 1 and got 2, which no linearization explains"),
        ("counter", ("add", 1, None), "added 1 and got nothing, which no linearization explains"),
        ("queue", ("enqueue", "A", "Z"), "enqueued A and got Z, which no linearization explains"),
        ("queue", ("dequeue", "A", "Z"), "did dequeue A, answer Z, which was never enqueued"),
        ("stack", ("push", "A", "Z"), "did push A, answer Z, which no linearization explains"),
        ("register", ("cas", ("A", "B"), "Z"), "did cas (A, B), answer Z, but"),
        ("lock", ("acquire", "c1", False), "could not acquire the lock, but"),
        ("lock", ("acquire", "c1", "Z"), "did acquire c1, answer Z, but"),
    ],
)
def test_a_violation_names_the_result(kind: Kind, call: tuple[str, Any, Any], clash: str) -> None:
    assert explain(kind, call).startswith(f"c1 {clash}")


def test_a_counter_that_returns_no_number_is_not_linearizable() -> None:
    clash = explain("counter", ("add", 1, 1), ("read", None, "Z"))
    assert clash == "c1 read Z, but the counter could only hold 1 then"


def test_a_correct_read_is_not_blamed_for_the_wrong_result_of_a_write() -> None:
    clash = explain("register", ("write", "A", "Z"), ("read", None, "A"))
    assert clash == "c1 wrote A and got Z, which no linearization explains"
