"""The state of a session after one step: a world, and bookkeeping that its nodes can't see.

In the world, equal messages are indistinguishable; here each has an id and an origin. A state is
immutable, so undo, branches and previews are as cheap as in the core.
"""

from itertools import chain
from typing import Any, Literal

from playground.core import Ask, Envelope, World
from playground.core.assumptions import Breach
from playground.core.past import Past
from playground.core.persistent import PersistentMap
from playground.core.requests import OutputRecord as OutputRecord
from playground.core.requests import Requests
from playground.notation.property_names import quote_title
from playground.protocol import Output, Pid, Timer
from playground.protocol.properties import Excuse
from playground.session.nominal import NominalClock, Reports
from playground.text.verdict import Verdict, note_given_up
from playground.values import Record

Made = Literal["", "copy", "replay", "forged", "edited"]


class InFlightMessage(Record):
    """One copy of a message in flight.

    key     orders messages by age
    number  the number in its id, which duplicates share with the original
    primes  0 for the original, 1 for its first duplicate, ...
    step    the step that sent it
    depth   message delays on its longest causal chain, including its own
    writes  disk writes on its longest causal chain
    made    how it came about; "" if a node sent it
    source  the id of the message from which it was made, if any
    place   on a FIFO link, the key of the message whose place an edited one has taken
    """

    key: int
    number: int
    primes: int
    envelope: Envelope
    step: int
    depth: int
    writes: int
    made: Made = ""
    source: str = ""
    held: bool = False
    place: int | None = None

    @property
    def origin(self) -> str:
        """How it came about: "copy of m3", "forged", "edited from m3", "replay of m3" or ""."""
        link = "from" if self.made == "edited" else "of"
        return f"{self.made} {link} {self.source}" if self.source else self.made

    @property
    def order(self) -> int:
        """A sort key that orders the messages of a link as they arrive."""
        return self.key if self.place is None else self.place

    @property
    def name(self) -> str:
        return f"m{self.number}" + "'" * self.primes


class Outside(Record):
    """A violation of one of the model's assumptions, with its step."""

    step: int
    breach: Breach


class BrokenProperty(Record):
    """The first violation of a property, with its step and an explanation.

    caption   the property's name on the screen
    position  the property's place in the protocol's list, which is ordered by importance
    bug       all its assumptions held
    dispute   the first explanation, then or later, that is about nodes with conflicting decisions
    nodes     the nodes that the dispute names, or else those that `why` does
    results   the outputs that contradict the property, with their nodes
    given_up  the model does not promise it
    waived    it is not promised, and the lesson is about something else
    """

    step: int
    property: str
    why: str
    caption: str = ""
    position: int = 0
    bug: bool = False
    dispute: str = ""
    nodes: frozenset[Pid] = frozenset()
    results: tuple[tuple[Pid, OutputRecord], ...] = ()
    given_up: bool = False
    waived: bool = False

    def format_account(self, title: str = "") -> str:
        """Return "Agreement: p1 decided A, but …", with the caption unless a `title` is given."""
        return f"{title or quote_title(self.caption)}{note_given_up(self.given_up)}: {self.why}"

    def make_verdict(self, title: str, scope: str = "") -> Verdict:
        return Verdict("violated", (title,), scope, self.why, note_given_up(self.given_up))

    def explain(self) -> str:
        """Return the reason at the step of the violation, and any dispute that has followed."""
        is_later = self.dispute not in ("", self.why)
        return f"{self.why}; later {self.dispute}" if is_later else self.why

    def blames(self, pid: Pid, step: int) -> bool:
        """Return whether what a node output in this step contradicts the property."""
        return any(node == pid and record.first_step == step for node, record in self.results)


class Depth(Record):
    """The message delays and disk writes on the longest causal chain that leads to a node."""

    delays: int = 0
    writes: int = 0


class State(Record):
    """A world, with what the session has recorded on the way to it."""

    world: World
    step: int = 0
    flights: PersistentMap[int, InFlightMessage] = PersistentMap()
    keys: int = 0  # messages so far, including duplicates
    numbers: int = 0  # messages so far excluding duplicates
    depths: PersistentMap[Pid, Depth] = PersistentMap()
    sent: PersistentMap[str, int] = PersistentMap()  # by kind; no self-messages
    writes: PersistentMap[Pid, int] = PersistentMap()
    asks: int = 0
    ticks: int = 0  # the first tick starts round 1
    ticked: int = 0  # the step of the last tick
    decisions: PersistentMap[Pid, OutputRecord] = PersistentMap()  # the first of each node
    latest: PersistentMap[Pid, OutputRecord] = PersistentMap()  # the last decision of each node
    last_outputs: PersistentMap[Pid, OutputRecord] = PersistentMap()  # of each node
    outputs: PersistentMap[int, tuple[Pid, Output]] = PersistentMap()  # all, numbered in order
    outside: tuple[Outside, ...] = ()
    broken: tuple[BrokenProperty, ...] = ()
    goals: PersistentMap[str, int] = PersistentMap()  # the step since which each goal holds
    fired: PersistentMap[tuple[Pid, Timer], int] = PersistentMap()  # the step of the last firing
    requests: Requests = ()
    clock: NominalClock = NominalClock()
    reports: Reports = PersistentMap()
    discards: int = 0  # steps whose handler failed after tampering
    rebooted: frozenset[Pid] = frozenset()  # recovered nodes whose crash counted as Byzantine
    faults: frozenset[Excuse] = frozenset()  # the crashes, losses and suspicions so far, by kind
    redone: int = 0  # the last step that repeated its predecessor, to interrupt it with a crash
    has_faults: bool = False  # a step was a fault, or broke an assumption of the model
    injected: int = 0  # the faults that the user or a schedule has injected

    def list_alarms(self) -> list[BrokenProperty]:
        """Return the violations that are shown as failures."""
        return [each for each in self.broken if not each.waived]

    def summarise_past(self) -> Past:
        """Return what a search from this state has to know of the run so far."""
        breached = frozenset(each.breach.assumption for each in self.outside)
        _, past = Past(self.faults, breached, self.rebooted, self.requests).follow(self.world, ())
        return past

    def list_asks(self) -> tuple[Ask, ...]:
        """Return the recent requests as actions, as their clients would repeat them."""
        return tuple(Ask(request.pid, request.input) for request in self.requests)

    def in_flight(self) -> list[InFlightMessage]:
        """Return the messages in flight, oldest first, and so in the order of each FIFO link."""
        if self.world.rules.model.fifo:
            return sorted(self.flights.values(), key=lambda flight: flight.order)
        return [self.flights[key] for key in sorted(self.flights)]

    def flight(self, name: str) -> InFlightMessage | None:
        """Return the message in flight with this id, or None."""
        number = int(name.strip("m'"))
        primes = name.count("'")
        likely = self.flights.get(number - 1)  # its key, unless duplicates came before it
        for flight in chain([likely] if likely else (), self.flights.values()):
            if flight.number == number and flight.primes == primes:
                return flight
        return None


def cost(state: State) -> dict[str, Any]:
    """Return the cost of the run so far. Self-messages are not counted, and `delays` is the causal
    depth of the deepest decision.
    """
    decisions = list(state.decisions.values())
    total = sum(state.sent.values())
    writes = dict(sorted(state.writes.items()))
    deepest = max((d.delays for d in state.depths.values()), default=0)
    requests = max(state.asks, 1)
    total_writes = sum(writes.values())
    return {
        "messages": dict(sorted(state.sent.items())),
        "total": total,
        "delays": max((d.depth for d in decisions), default=deepest),
        "first_decision": min((d.depth for d in decisions), default=None),
        "stable_writes": total_writes,
        "stable_writes_by_node": writes,
        "write_delays": max((d.writes for d in decisions), default=None),
        "per_decision": {"messages": total / requests, "stable_writes": total_writes / requests},
    }
