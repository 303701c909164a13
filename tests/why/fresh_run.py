"""A run in a fresh session, with its own account of violations and faults.

This is a reference against which `why` is tested, so it imports nothing from `playground.why`.
"""

from collections import Counter
from collections.abc import Callable, Collection, Mapping
from itertools import pairwise
from typing import Any, NamedTuple

from playground.core import (
    Ask,
    CannotStep,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Fire,
    Forge,
    NotEnabled,
    Recover,
    SetClock,
    Tick,
    World,
)
from playground.protocol import Property
from playground.protocol.detector import Accuse
from playground.protocol.membership import NewView
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
    Transition,
)
from playground.values import replace

ADDED = -1
"""The step number of a delivery that the original run does not have."""

Hook = Callable[[Session, SessionAction], Transition]
"""Takes a step in another way than `session.history.do`."""


class Name(NamedTuple):
    """Identifies a message in all versions of a run: by the step that sent it, and its route."""

    step: int
    src: str
    dst: str
    kind: Any
    ordinal: int

    @property
    def route(self) -> tuple[str, str, Any]:
        return self.src, self.dst, self.kind


class Event(NamedTuple):
    """A step, with its number in the original session."""

    step: int
    action: SessionAction
    before: State
    result: Transition

    @property
    def after(self) -> State:
        return self.result.state

    @property
    def breaches(self) -> set[str]:
        return {o.breach.assumption for o in self.after.outside[len(self.before.outside) :]}


class Run:
    """A fresh session, with its steps and the names of its messages."""

    def __init__(self, like: Session, setup: Mapping[str, Any] | None = None) -> None:
        setup = like.setup if setup is None else setup
        self.session = Session(like.protocol, setup, like.world.rules.model)
        self.events: list[Event] = []
        self.names: dict[int, Name] = {}
        self.error = ""
        self.begin(self.session.state)

    def begin(self, state: State) -> None:
        self.session.history.state = self.first = state
        self._name_messages(0, 0)

    def take(self, step: int, action: SessionAction, hook: Hook | None = None) -> None:
        """Take a step, unless it is impossible."""
        before = self.session.state
        try:
            result = hook(self.session, action) if hook else self.session.history.do(action)
        except NotEnabled:
            return
        except CannotStep as error:
            self.error = str(error)
            return
        self.events.append(Event(step, action, before, replace(result, state=self.session.state)))
        self._name_messages(step if step != ADDED else -len(self.events), before.keys)

    def _name_messages(self, step: int, first_key: int) -> None:
        seen: Counter[Any] = Counter()
        for key in sorted(key for key in self.session.state.flights if key >= first_key):
            e = self.session.state.flights[key].envelope
            route = e.src, e.dst, (type(e.message).__name__, e.path)
            seen[route] += 1
            self.names[key] = Name(step, *route, seen[route])

    def list_worlds(self) -> list[tuple[int, World]]:
        return [(0, self.first.world), *((e.step, e.after.world) for e in self.events)]

    def trace_chains(self) -> list[Event]:
        """Return for each event the one that began its chain of messages."""
        starts: list[Event] = []
        for event in self.events:
            key = event.action.key if isinstance(event.action, MessageAction) else -1
            earlier = zip(self.events, starts, strict=False)
            senders = (start for e, start in earlier if e.before.keys <= key < e.after.keys)
            starts.append(next(senders, event))
        return starts

    def find_violation(self, failed: Property) -> int | None:
        """Return how many events it takes to violate a property, or None if they do not."""
        worlds = [world for _, world in self.list_worlds()]
        if failed.kind == "always" and not failed(worlds[0]):
            return 0
        for count, (before, after) in enumerate(pairwise(worlds), 1):
            if not _holds(failed, before, after):
                return count
        return None

    def find_partitions(self, event: Event) -> set[int]:
        """Return the steps of the partitions that account for a late message or a false report."""
        cuts = event.before.world.cuts
        match event.action:
            case Ask(pid, Accuse(who)):
                links = cuts & {(who, pid)}
            case Ask(pid, NewView(members=members)):
                links = {(src, dst) for src, dst in cuts if dst == pid and src not in members}
            case _:
                new = [each.breach for each in event.after.outside[len(event.before.outside) :]]
                causes = [each.by_cuts for each in new if each.assumption == "synchrony"]
                links = set().union(*causes) if all(causes) else set()
        if not (links and _classify(event)):
            return set()
        earlier = [e for e in self.events if e.before.step < event.before.step]
        cut_at = {
            link: e.step for e in earlier for link in e.after.world.cuts - e.before.world.cuts
        }
        return {cut_at[link] for link in links if link in cut_at}

    def list_faults(self, events: int | None = None) -> dict[int, str]:
        """Return the kind of each fault among the first events, by step."""
        faults, armed, sent = {}, {}, {f.envelope for f in self.first.in_flight()}
        for event in self.events[:events]:
            if isinstance(event.action, Crash):
                armed[event.action.pid] = event.step
                faults[event.step] = "crash point"
            for pid in event.after.world.down - event.before.world.down:
                faults[armed[pid]] = "crash"
            if (kind := _classify(event)) and not self.find_partitions(event):
                faults[event.step] = kind
            if kind == "replay" and not _was_sent(event.action, sent):
                faults[event.step] = "forge"
            sent.update(event.result.step.sent)
        return faults


def _was_sent(replay: ReplayMessage, sent: Collection[Any]) -> bool:
    wanted = replay.envelope
    same = (e for e in sent if (e.src, e.message) == (wanted.src, wanted.message))
    return any(replay.to or e.dst == wanted.dst for e in same)


def _holds(failed: Property, before: World, after: World) -> bool:
    if failed.kind == "eventually":
        return bool(failed(after) or not failed(before))
    if failed.kind == "always":
        return bool(failed(after))
    is_recast = any(before.nodes[pid].layers != after.nodes[pid].layers for pid in after.corrupt)
    return is_recast or bool(failed(before, after))


def _classify(event: Event) -> str:
    """Return the kind of fault that a step is, other than a crash, or ""."""
    world = event.before.world
    match event.action:
        case MessageAction("drop" | "duplicate" as verb):
            return verb
        case MessageAction("deliver") if "fifo" in event.breaches:
            return "reorder"
        case Recover(amnesia=True):
            return "amnesia"
        case Ask(_, Accuse(who)) if who not in world.down:
            return "detector"
        case Ask(_, asked) if asked.leaves_while([*world.nodes.keys() - world.down]):
            return "detector"
        case Tick() | Elapse() if "synchrony" in event.breaches:
            return "timing"
        case Fire() if "drift" in event.breaches:
            return "timing"
    kinds = {
        ReplayMessage: "replay",
        Cut: "partition",
        Forge: "forge",
        EditInFlight: "edit",
        Corrupt: "corrupt",
        SetClock: "clock",
    }
    return kinds.get(type(event.action), "")


def record(session: Session, last: int) -> Run:
    """Play a session's steps up to `last` again. A crash goes before the step that it cuts."""
    steps = [(n, session.history.action(n)) for n in range(1, last + 1)]
    for index, (n, action) in enumerate(steps):
        if isinstance(action, CrashInStep):
            steps[index - 1 : index + 1] = (n, Crash(action.pid, action.after)), steps[index - 1]
    run = Run(session)
    for n, action in steps:
        run.take(n, action)
    assert run.session.world == session.history.at(last).world
    return run
