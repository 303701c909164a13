"""The services, as Maelstrom documents them."""

from typing import Any

import pytest

from playground.core import Deliver, Envelope, Fire, Replay, begin, perform, step
from playground.maelstrom.messages import body_of, from_body
from playground.maelstrom.services import MAX_SHOWN_KEYS, SERVICES, Answer
from playground.protocol import Role


class Service:
    def __init__(self, name: str) -> None:
        self.name = name
        self.world = begin([Role("n1"), Role("n2"), SERVICES[name](name, frozenset({"n1", "n2"}))])
        self.offered: list[int] = []

    def call(self, src: str, kind: str, stale: int = 0, **fields: Any) -> Any:
        """Return the value, timestamp, error code or type of the reply."""
        body = {name.rstrip("_"): value for name, value in fields.items()}
        envelope = Envelope(src, self.name, from_body({"type": kind, "msg_id": 0, **body}))
        done = perform(step(self.world, Replay(envelope)), Deliver(envelope))
        self.offered = sorted(timer.stale for _, timer in done.world.timers)
        if self.offered:
            done = perform(done.world, Fire(self.name, Answer(stale)))
        self.world, [reply] = done.world, done.sent
        answer = body_of(reply.message)
        assert (reply.dst, answer["in_reply_to"]) == (src, 0)
        return next(answer[key] for key in ("value", "ts", "code", "type") if key in answer)


@pytest.mark.parametrize("name", ["lin-kv", "seq-kv", "lww-kv"])
def test_a_store_reads_writes_and_compares(name: str) -> None:
    call = Service(name).call
    assert call("n1", "read", key=1) == 20
    assert call("n1", "cas", key=1, from_=0, to=1) == 20
    assert call("n1", "write", key=1, value=[1]) == "write_ok"
    assert call("n1", "cas", key=1, from_=[True], to=2) == 22
    assert call("n1", "cas", key=1, from_=[1], to=2) == "cas_ok"
    assert call("n1", "write", key="1", value=3) == "write_ok"
    assert call("n2", "read", key=1) == 2
    assert call("n2", "delete", key=1) == 10


@pytest.mark.parametrize(("name", "answer"), [("lin-kv", 1), ("seq-kv", 1), ("lww-kv", 20)])
def test_cas_can_create_a_key_except_in_lww_kv(name, answer):
    call = Service(name).call
    call("n1", "cas", key=1, from_=0, to=1, create_if_not_exists=True)
    assert call("n1", "read", key=1) == answer


def test_a_store_with_many_keys_keeps_them_all_and_their_recent_versions():
    call, keys = Service("seq-kv").call, range(3 * MAX_SHOWN_KEYS)
    for key in keys:
        call("n1", "write", key=key, value=100 + key)
    call("n1", "write", key=keys[-1], value=-1)
    assert call("n2", "read", key=keys[-1], stale=1) == 100 + keys[-1]
    assert [call("n1", "read", key=key) for key in keys] == [*range(100, 100 + keys[-1]), -1]


def test_lin_tso_counts_from_zero() -> None:
    call = Service("lin-tso").call
    assert [call("n1", "ts"), call("n2", "ts"), call("n1", "read")] == [0, 1, 10]


def written_twice(name: str) -> Service:
    service = Service(name)
    for value in (1, 2):
        service.call("n1", "write", key="x", value=value)
    return service


def test_lin_kv_is_never_stale() -> None:
    service = written_twice("lin-kv")
    assert (service.call("n2", "read", key="x"), service.offered) == (2, [])


def test_seq_kv_may_be_stale_but_never_goes_back() -> None:
    service = written_twice("seq-kv")
    assert (service.call("n1", "read", key="x"), service.offered) == (2, [])
    assert (service.call("n2", "read", key="x", stale=1), service.offered) == (1, [0, 1, 2])
    assert (service.call("n2", "read", key="x", stale=1), service.offered) == (1, [0, 1])
    service.call("n2", "write", key="other", value=0)
    assert (service.call("n2", "read", key="x"), service.offered) == (2, [])


def test_seq_kv_never_applies_an_update_to_a_stale_value() -> None:
    service = written_twice("seq-kv")
    assert service.call("n2", "cas", key="x", from_=1, to=3) == 22
    assert service.offered == [0, 2]  # or the key does not exist yet


def test_lww_kv_may_miss_a_clients_own_write_and_lose_an_update() -> None:
    service = Service("lww-kv")
    service.call("n1", "write", key="x", value=1)
    service.call("n1", "write", key="x", value=2, stale=1)
    assert service.call("n1", "read", key="x", stale=1) == 1
    assert service.call("n2", "cas", key="x", from_=1, to=3, stale=1) == "cas_ok"
    assert service.call("n1", "read", key="x") == 3


def test_lww_kv_may_miss_a_write_however_many_updates_follow() -> None:
    service = Service("lww-kv")
    for key in range(2 * MAX_SHOWN_KEYS):
        service.call("n1", "write", key=key, value=1)
    assert service.call("n1", "read", key=0, stale=1) == 20
