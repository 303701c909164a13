"""What a workload consists of."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from inspect import cleandoc
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, history, pair_operations
from playground.protocol import Clash, Pid, Property, System, Verdict
from playground.protocol.model import TRUST, Assumption
from playground.protocol.pictures import Picture
from playground.text.styled_text import clip
from playground.values import text

History = Sequence[Operation]

RequestGenerator = Callable[[Pid, Operation | None], Request]
"""Returns a client's next request, given its previous operation and the outcome."""

RequestAdapter = Callable[[Request, History], Request | None]
"""Turns a request of another run into one that a client could send in this run, if there is any.
It is given the operations so far, and may be spared those that it has seen complete."""

DEFAULT_ASSUMPTIONS = frozenset[Assumption]({*TRUST, "crash bound"})
"""A program need not use files, so no property has to survive a crash that the model excludes."""


UPDATE_SHARE = 0.8
"""The share of updates in a short run of a workload that converges. Its final reads check most."""

MAX_VALUE_LENGTH = 60


class Undecided(Exception):
    """A checker gave up, so the history is neither legal nor illegal.  The message says why."""


def always_current(read: Operation, ops: History) -> Verdict:
    return True


@dataclass(frozen=True)
class Workload:
    """Maelstrom's requests for one kind of system, and their checkers.

    example    the request that the screen opens with
    generate   a random request for a short run, given a number that no other request has used
    generator  creates the generator of a long run, with Maelstrom's mix of requests
    adapter    creates the adapter of a run, if requests depend on earlier answers
    continues  whether a client of a long run sends another request as part of this operation
    probe      the request that every node must answer once the faults have stopped
    scan       replaces the probe where one request cannot read everything; it is given a function
               that returns the history so far, and is resumed after each successful request
    current    whether the answer to a probe shows all that it should
    answers    errors that are regular answers, such as a failed cas
    fragile    a retransmission can spoil a state that is current, so timers fire before the probes
    topology   the nodes get the message `topology` after `init`
    """

    name: str
    requests: tuple[type[Request], ...]
    example: Request
    generate: Callable[[Random, int, History], Request]
    generator: Callable[[Random], RequestGenerator]
    probe: Request
    properties: tuple[Property, ...]
    scan: Callable[[Callable[[], History]], Iterator[Request]] | None = None
    current: Callable[[Operation, History], Verdict] = always_current
    adapter: Callable[[], RequestAdapter] | None = None
    continues: Callable[[Operation], bool] | None = None
    answers: tuple[str, ...] = ()
    fragile: bool = False
    topology: bool = False
    pictures: tuple[Picture, ...] = ()

    def is_answered(self, op: Operation) -> bool:
        return op.outcome == "ok" or op.error in self.answers


def safety_property(check: Callable[[History], Verdict]) -> Property:
    """Turn a function of the clients' operations into a safety property."""

    def holds(system: System) -> Verdict:
        return check(pair_operations(system.told(history)))

    doc = cleandoc(check.__doc__ or "")
    return Property(
        check.__name__, "always", holds, sees=(history,), needs=DEFAULT_ASSUMPTIONS, doc=doc
    )


def convergence_property(current: Callable[[Operation, History], Verdict], doc: str) -> Property:
    """Return the property that final reads are current."""

    def converged(ops: History) -> Verdict:
        verdicts = (current(op, ops) for op in ops if op.final and op.outcome == "ok")
        return next((verdict for verdict in verdicts if not verdict), True)

    converged.__doc__ = doc
    return safety_property(converged)


def successful_ops(ops: History, kind: type[Request]) -> list[Operation]:
    return [op for op in ops if op.outcome == "ok" and isinstance(op.request, kind)]


def possible_ops(ops: History, kind: type[Request]) -> list[Operation]:
    """Return the operations of a kind that may have taken effect."""
    return [op for op in ops if op.outcome != "fail" and isinstance(op.request, kind)]


def first_clash(sentences: Iterable[str]) -> Verdict:
    return next(map(Clash, sentences), True)


def format_briefly(value: Any) -> str:
    """Return a value for a sentence, shortened if it is long."""
    return clip("null" if value is None else text(value), MAX_VALUE_LENGTH)
