"""Tests of signed messages that are forwarded as proof."""

import pytest

from playground.core import Ask, HandlerFailed, begin, step
from playground.protocol import Input, Map, Message, Model, Role, digest, upon
from playground.text.errors import BadInput
from tests.helpers import played

NOTARY = "tests/protocol/examples/certificates.py"
HELLO = digest("hello")


def test_a_handler_may_store_and_forward_its_senders_signature() -> None:
    run = played(NOTARY, "ask n Certify text=hello", "run fifo 100")
    votes = run.world.nodes["n"].votes  # type: ignore[attr-defined]
    assert sorted(map(str, votes)) == [f"Signed(Vote({HELLO}), w{i})" for i in (1, 2, 3)]


@pytest.mark.parametrize(
    ("votes", "why"),
    [
        (f"{{Signed(Vote({HELLO}), w2)}}", r"refused: w2 never signed Vote"),
        (f"{{Signed({HELLO}, w1)}}", "unknown vote"),
        ("{yes}", r"yes is not a signed value, as in Signed\(Vote\(...\), p1\)"),
    ],
)
def test_an_unsigned_or_mistyped_certificate_is_refused(votes: str, why: str) -> None:
    run = played(NOTARY, "ask n Certify text=hello", "deliver Request n>w1", "deliver Vote w1>n")
    run.execute("corrupt n")
    run.execute(f"forge Certificate n>w3 votes={{Signed(Vote({HELLO}), w1)}}")
    with pytest.raises(BadInput, match=why):
        run.execute(f"forge Certificate n>w3 votes={votes}")


class Ping(Message):
    pass


class Go(Input):
    pass


class Careless(Role):
    @upon(Go)
    def go(self) -> None:
        self.send(Ping(), to=self.pid)

    @upon(Ping)
    def ping(self, src: str) -> None:
        self.original()


def test_an_unsigned_message_has_no_original() -> None:
    with pytest.raises(HandlerFailed, match="has not just received a signed message"):
        step(begin([Careless("p")], Model()), Ask("p", Go()))


def test_only_equal_values_have_the_same_digest() -> None:
    assert digest(Map({2: "b", 1: "a"})) == digest(Map({1: "a", 2: "b"})) == "hcecc591"
    assert len({digest(value) for value in (1, "1", (1,), None, frozenset({1}))}) == 5
