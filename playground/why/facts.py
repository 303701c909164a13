"""Finds the facts that together violate a property, and the steps that established them.

The search takes the last state and undoes whatever it can while the property still gives the same
message: observed events, messages in flight, crashes, and changes of fields and clocks. What cannot
be undone is a clashing fact. Undoing may produce a state that no run reaches; if the property
raises on it, nothing is concluded.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import Any, Literal, NamedTuple

from playground.core import Envelope, World
from playground.protocol import Pid, Property, Verdict
from playground.protocol.events import Path, Write, dotted
from playground.protocol.execution import apply_write, layer_at, part_of
from playground.protocol.observations import InFlight, Observation
from playground.protocol.properties import Unchecked
from playground.protocol.roles import stack
from playground.session.long_run import Slices
from playground.session.transitions import advance
from playground.values import replace
from playground.why.run import UNWATCHED, RecordedRun
from playground.why.subsets import shrink

Kind = Literal["field", "observation", "message", "down", "clock"]
Undo = Callable[[World], World]


class Fact(NamedTuple):
    """Something that a step made true. Step 0 is the initial state.

    name   the field with its layers, or the fields that an observation records; otherwise ""
    value  the field's value after that step, the observed event, the envelope, or the local time
    was    the field's value before that step
    """

    step: int
    kind: Kind
    pid: Pid
    name: str
    value: Any
    was: Any = None


class Variable(NamedTuple):
    pid: Pid
    path: Path
    name: str

    @property
    def dotted(self) -> str:
        return dotted((*self.path, self.name))

    def is_stable(self, world: World) -> bool:
        return self.name in part_of(world.nodes[self.pid], self.path).stable_fields

    def set_in(self, world: World, value: Any) -> World:
        node = apply_write(world.nodes[self.pid], Write({self.name: value}, self.path))
        return replace(world, nodes=world.nodes | {self.pid: node})


class Assignment(NamedTuple):
    step: int
    old: Any
    new: Any


def list_changes(before: World, after: World) -> Iterator[tuple[Variable, Any, Any]]:
    """Yield each visible variable that differs between two worlds, with both values."""
    for pid, node in after.nodes.items() if after.nodes is not before.nodes else ():
        for path, part in stack(node) if node is not before.nodes[pid] else ():
            earlier = layer_at(before.nodes[pid], path) or part
            for name in part.variables():
                new = getattr(part, name)
                old = getattr(earlier, name, new)
                if old != new and name not in part.layers and name not in part.__hidden__:
                    yield Variable(pid, path, name), old, new


def find_facts(run: RecordedRun, violated: Property) -> Slices[list[Fact]]:
    """Return the clashing facts at the end of a run, in the order of their steps."""
    probe = _Probe(run, violated)
    facts: list[Fact] = []
    for observation in violated.sees:
        find = _find_messages if isinstance(observation, InFlight) else _find_observed
        facts += yield from find(run, probe, observation)
    facts += _find_crashes(run, probe)
    facts += _find_clocks(run, probe)
    facts += yield from _find_fields(run, probe)
    return sorted(_date_crash_effects(run, facts), key=lambda fact: fact.step)


def _date_crash_effects(run: RecordedRun, facts: list[Fact]) -> Iterator[Fact]:
    """Move the facts that a crash in the middle of a step has established to that crash.

    A run holds both as one move. A session shows the whole step, and then the crash as the next.
    """
    pairs = pairwise(run.moves)
    interrupted = {move.step: (crash, move) for crash, move in pairs if crash.step > move.step}
    for fact in facts:
        if fact.step not in interrupted:
            yield fact
            continue
        crash, move = interrupted[fact.step]
        whole = advance(crash.before, move.action, UNWATCHED).state.world
        is_shown = _is_established(fact, crash.before.world, whole)
        yield fact if is_shown else fact._replace(step=crash.step)


def _is_established(fact: Fact, before: World, after: World) -> bool:
    """Check whether a fact has become true between two worlds."""
    if fact.kind == "field":
        changes = list_changes(before, after)
        return (fact.pid, fact.name, fact.value) in ((v.pid, v.dotted, x) for v, _, x in changes)
    if fact.kind == "observation":
        return _count_entries(after, fact) > _count_entries(before, fact)
    return fact.kind != "down"


def _count_entries(world: World, fact: Fact) -> int:
    recorded = (each for each in world.ghosts if isinstance(each, tuple | frozenset))
    return sum(entry == (fact.pid, fact.value) for entries in recorded for entry in entries)


class _Probe:
    """The violating state, or pair of states, with everything undone that was found irrelevant."""

    def __init__(self, run: RecordedRun, violated: Property) -> None:
        self._property = violated
        self.paired = violated.kind != "always"  # a goal is violated by holding and then not
        last = run.last.world
        self.worlds = [run.moves[-1].before.world, last] if self.paired else [last]
        verdict = self._check(self.worlds)
        self._message = self._explain(verdict)
        # After tampering, a check that raises counts as violated, which would hide a useless undo.
        if not isinstance(verdict, Unchecked):
            self.worlds = [replace(world, tampered=False) for world in self.worlds]
        self._real = self.worlds[-1]

    def _check(self, worlds: Sequence[World]) -> Verdict:
        p = self._property
        if p.kind == "eventually":
            return p(worlds[-1]) if p(worlds[0]) else True
        return p(*worlds)

    def _explain(self, verdict: Verdict) -> str | None:
        return None if verdict else self._property.why(verdict)

    def matters(self, undo: Undo, last_only: bool = False) -> bool | None:
        """Check whether undoing something changes the verdict. Return None if that is unknown."""
        try:
            earlier = self.worlds[:-1] if last_only else map(undo, self.worlds[:-1])
            return self._explain(self._check([*earlier, undo(self.worlds[-1])])) != self._message
        except Exception:  # noqa: BLE001 - a check may rely on what every reachable state has
            return None

    def cures(self, undo: Undo) -> bool:
        """Check whether an invariant holds if only this is undone in the real state.

        Other undoing may have hidden that: it can create a second violation with the same message,
        as when it returns a token to its first holder.
        """
        try:
            return not self.paired and bool(self._check([undo(self._real)]))
        except Exception:  # noqa: BLE001 - as in `matters`
            return False

    def apply(self, undo: Undo) -> None:
        self.worlds = [undo(world) for world in self.worlds]

    def keep_needed(self, count: int, keep: Callable[[list[int]], Undo]) -> Slices[list[int]]:
        """Remove all of `count` items that are irrelevant, and return the indices of the others."""

        def suffices(kept: list[int]) -> Slices[bool]:
            yield 0
            return self.matters(keep(kept)) is False

        needed = yield from shrink(count, suffices)
        self.apply(keep(needed))
        return needed


def _find_observed(
    run: RecordedRun, probe: _Probe, observation: Observation[Any]
) -> Slices[list[Fact]]:
    at = run.first.world.rules.observed.index(observation)
    last = run.last.world.ghosts[at]
    if not isinstance(last, tuple | frozenset):  # a user's observation may keep anything
        return []
    steps = _date_entries(run, at)
    entries = [*_number(last)]
    if isinstance(last, frozenset):
        entries.sort(key=lambda entry: (steps[entry], repr(entry)))

    def keep(kept: list[int]) -> Undo:
        wanted = {entries[index] for index in kept}

        def undo(world: World) -> World:
            left = type(last)(e[0] for e in _number(world.ghosts[at]) if e in wanted)
            return replace(world, ghosts=(*world.ghosts[:at], left, *world.ghosts[at + 1 :]))

        return undo

    name = ", ".join(getattr(observation, "fields", ()))
    needed = [entries[index] for index in (yield from probe.keep_needed(len(entries), keep))]
    return [
        Fact(steps[entry], "observation", entry[0][0], name, entry[0][1])
        for entry in needed
        if type(entry[0]) is tuple and len(entry[0]) == 2
    ]


def _number(recorded: Any) -> Iterator[tuple[Any, int]]:
    """Pair each entry with the number of its occurrence, because a trace may repeat an event."""
    seen: Counter[Any] = Counter()
    for entry in recorded:
        seen[entry] += 1
        yield entry, seen[entry]


def _date_entries(run: RecordedRun, at: int) -> dict[tuple[Any, int], int]:
    """Return the step at which each entry of an observation was recorded."""
    steps = dict.fromkeys(_number(run.first.world.ghosts[at]), 0)
    for step, before, after in run.worlds():
        if after.ghosts[at] is not before.ghosts[at]:
            for entry in _number(after.ghosts[at]):
                steps.setdefault(entry, step)
    return steps


def _find_messages(
    run: RecordedRun, probe: _Probe, observation: Observation[Any]
) -> Slices[list[Fact]]:
    flights = [f for f in run.last.in_flight() if isinstance(f.envelope.message, observation.kind)]

    def keep(kept: list[int]) -> Undo:
        gone = [flight.envelope for i, flight in enumerate(flights) if i not in kept]
        return lambda world: _remove_envelopes(world, gone)

    needed = [flights[index] for index in (yield from probe.keep_needed(len(flights), keep))]
    sent = [run.origins[flight.key].move for flight in needed]
    return [
        Fact(run.moves[i].step if i >= 0 else 0, "message", f.envelope.src, "", f.envelope)
        for i, f in zip(sent, needed, strict=True)
    ]


def _remove_envelopes(world: World, envelopes: list[Envelope]) -> World:
    network = world.network
    for envelope in envelopes:
        network = network.take(envelope) if network.count(envelope) else network
    return replace(world, network=network)


def _find_fields(run: RecordedRun, probe: _Probe) -> Slices[list[Fact]]:
    """Return the relevant fields. The least recently changed are undone first."""
    histories: dict[Variable, list[Assignment]] = defaultdict(list)
    for step, before, after in run.worlds():
        yield 0
        for variable, old, new in list_changes(before, after):
            histories[variable].append(Assignment(step, old, new))
    facts = []
    for variable, history in sorted(histories.items(), key=lambda item: item[1][-1].step):
        yield 0
        just_changed = probe.paired and history[-1].step == run.moves[-1].step
        for step, was, value in _find_assignments(probe, variable, history, just_changed):
            facts.append(Fact(step, "field", variable.pid, variable.dotted, value, was))
    return facts


def _find_assignments(
    probe: _Probe, variable: Variable, history: list[Assignment], just_changed: bool
) -> list[Assignment]:
    """Return a variable's latest relevant assignment. Undo all of them if none is relevant.

    If the change in the last step is itself the violation, the preceding value is a fact too.
    """

    def back_to(index: int) -> Undo:
        return lambda world: variable.set_in(world, history[index].old)

    last = len(history) - 1
    if probe.matters(back_to(last), last_only=just_changed) or probe.cures(back_to(last)):
        earlier = history[-2] if last else Assignment(0, None, history[0].old)
        return [earlier, history[last]] if just_changed else [history[last]]
    matters = probe.matters(back_to(0))
    if matters is False:
        probe.apply(back_to(0))
    if not matters:
        return []
    low, high = 0, last  # going back to before `low` matters, and to before `high` does not
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if probe.matters(back_to(middle)) else (low, middle)
    return [history[low]]


def _find_crashes(run: RecordedRun, probe: _Probe) -> Iterator[Fact]:
    since = {pid: step for step, before, after in run.worlds() for pid in after.down - before.down}
    for pid in sorted(run.last.world.down):

        def undo(world: World, pid: Pid = pid) -> World:
            return replace(world, down=world.down - {pid})

        matters = probe.matters(undo)
        if matters:
            yield Fact(since[pid], "down", pid, "", None)
        elif matters is False:  # or it would hide the fields that the crash erased
            probe.apply(undo)


def _find_clocks(run: RecordedRun, probe: _Probe) -> Iterator[Fact]:
    """Yield the clocks whose last change is relevant."""
    for pid in run.first.world.rules.pids if run.first.world.time else ():
        changes = [
            (step, before.local_time(pid), after.local_time(pid))
            for step, before, after in run.worlds()
            if before.time is not after.time and before.local_time(pid) != after.local_time(pid)
        ]
        for step, old, new in changes[-1:]:

            def undo(world: World, pid: Pid = pid, old: Any = old) -> World:
                assert world.time is not None
                shift = old - world.local_time(pid)
                return replace(world, time=world.time.adjust(pid, None, shift, False))

            if probe.matters(undo):
                yield Fact(step, "clock", pid, "", new)
