"""An index of a recorded run: who sent each message and why, and where it arrived.

Steps are given by their index (see `run`). A message is given by its `number`, which its duplicates
share. An arrival is the step that delivers a message. A message counts as sent only if a node has
sent it, and not an adversary. Each chain of messages starts at a step such as a request or a
timeout.

All lists of steps are in ascending order, so that a question about a fault takes a binary search.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, Envelope, Heal, Recover
from playground.protocol import Message, Output, Pid
from playground.protocol.detector import Clear
from playground.protocol.events import Emit, Path
from playground.session.long_run import Slices
from playground.session.state import InFlightMessage
from playground.why.run import (
    START,
    RecordedRun,
    RecordedStep,
    ReplayedStep,
    Route,
    route_of,
    trace_causes,
)

MAX_SCANNED = 200
"""How many entries of a list are examined for one fault. It keeps the time linear in the run."""


class Content(NamedTuple):
    """What a receiver gets, whoever has sent it and whenever."""

    dst: Pid
    message: Message
    path: Path


class KindInChain(NamedTuple):
    """The messages of one kind in one chain that go to one node, such as votes."""

    chain_start: int
    dst: Pid
    kind: type[Message]
    path: Path


class KindAtNode(NamedTuple):
    """The messages of one kind that go to one node."""

    dst: Pid
    kind: type[Message]
    path: Path


def read_kind_at_node(envelope: Envelope) -> KindAtNode:
    return KindAtNode(envelope.dst, type(envelope.message), envelope.path)


def read_content(envelope: Envelope) -> Content:
    return Content(envelope.dst, envelope.message, envelope.path)


def read_envelope(arrival: RecordedStep) -> Envelope:
    assert arrival.delivered is not None
    return arrival.delivered


def list_outputs(step: RecordedStep | ReplayedStep) -> list[tuple[Pid, Output]]:
    steps = step.result.step.node_steps
    return [(s.pid, each.output) for s in steps for each in s.effects if isinstance(each, Emit)]


def list_after(indices: Sequence[int], index: int) -> Sequence[int]:
    """Return the first of these steps that come after the step `index`."""
    first = bisect_right(indices, index)
    return indices[first : first + MAX_SCANNED]


def list_until(indices: Sequence[int], index: int) -> Sequence[int]:
    """Return the last of these steps up to the step `index`."""
    end = bisect_right(indices, index)
    return indices[max(0, end - MAX_SCANNED) : end]


def _is_retraction(step: RecordedStep) -> bool:
    return isinstance(step.action, Ask) and isinstance(step.action.input, Clear)


class RunIndex:
    """The index of a run. `index_run` fills it.

    sent_at     by number, the step in which a node sent the message; START for the initial state
    deliveries  by number, the arrivals of a message and its duplicates
    by_kind     by `KindAtNode`, the arrivals that were handled, whether or not a node had sent them
    repeats     by sender and content, the arrivals of sent messages
    relays      by content, the arrivals of messages that a node sent on receiving an equal one
    routes      by route, the arrivals of sent messages
    by_chain    likewise by `KindInChain`
    equals      likewise by content
    repairs     the recoveries, healings and withdrawn suspicions
    programs    the nodes that are real programs, whose state is unknown
    """

    def __init__(self, run: RecordedRun, programs: Collection[Pid]) -> None:
        self.run = run
        self.programs = programs
        self.steps = run.steps
        self.end = len(run.steps)
        self._chain_starts = trace_causes(run.steps)
        self.sent_at = {flight.number: START for flight in run.first.flights.values()}
        self.deliveries: dict[int, list[int]] = defaultdict(list)
        self.by_kind: dict[KindAtNode, list[int]] = defaultdict(list)
        self.repeats: dict[tuple[Pid, Content], list[int]] = defaultdict(list)
        self.relays: dict[Content, list[int]] = defaultdict(list)
        self.routes: dict[Route, list[int]] = defaultdict(list)
        self.by_chain: dict[KindInChain, list[int]] = defaultdict(list)
        self.equals: dict[Content, list[int]] = defaultdict(list)
        self.repairs: list[int] = []

    def find_chain_start(self, index: int) -> int:
        return START if index == START else self._chain_starts[index]

    def find_sender(self, arrival: int) -> int:
        """Return the step that sent the message of an arrival. A node must have sent it."""
        flight = self.steps[arrival].flight
        assert flight is not None
        return self.sent_at[flight.number]

    def find_kind_in_chain(self, flight: InFlightMessage) -> KindInChain:
        """Return the key in `by_chain` of a message that a node has sent."""
        chain_start = self.find_chain_start(self.sent_at[flight.number])
        envelope = flight.envelope
        return KindInChain(chain_start, envelope.dst, type(envelope.message), envelope.path)

    def list_sent(self, index: int) -> Iterator[InFlightMessage]:
        """Yield the messages that a step has put in flight."""
        first_key = 0 if index == START else self.steps[index].before.keys
        state = self.run.first if index == START else self.steps[index].after
        return (state.flights[key] for key in range(first_key, state.keys) if key in state.flights)

    def add(self, index: int) -> None:
        step = self.steps[index]
        if step.result.step.node_steps:
            self.sent_at |= {flight.number: index for flight in self.list_sent(index)}
        if step.delivered and step.flight:
            self._add_arrival(index, step.flight)
        if isinstance(step.action, Recover | Heal) or _is_retraction(step):
            self.repairs.append(index)

    def _add_arrival(self, index: int, flight: InFlightMessage) -> None:
        self.deliveries[flight.number].append(index)
        step = self.steps[index].result.step
        if step.rejected or step.discarded:
            return
        envelope = flight.envelope
        self.by_kind[read_kind_at_node(envelope)].append(index)
        if flight.number not in self.sent_at:
            return
        content = read_content(envelope)
        self.repeats[envelope.src, content].append(index)
        self.equals[content].append(index)
        self.routes[route_of(envelope)].append(index)
        self.by_chain[self.find_kind_in_chain(flight)].append(index)
        sender = self.sent_at[flight.number]
        trigger = None if sender == START else self.steps[sender].delivered
        if trigger and trigger.message == envelope.message:
            self.relays[content].append(index)


def index_run(run: RecordedRun, programs: Collection[Pid]) -> Slices[RunIndex]:
    run_index = RunIndex(run, programs)
    for index in range(len(run.steps)):
        yield 0  # a pause, in which the screen can respond
        run_index.add(index)
    return run_index
