"""Finds the facts that together violate a property, and the steps that established them.

The search takes the last state and undoes whatever it can while the property still gives the same
message: observed events, messages in flight, crashes, and assignments to fields and clocks. What
cannot be undone is a *fact*, and the facts together clash. For example, if Agreement fails, every
decision but two different ones can be undone, as can all fields that it does not read.

The state under test (`_Probe`) thus always violates the property with the original message. It may
be a state that no run reaches; if the property raises on it, nothing is concluded.

The facts are sought kind by kind. Each `_find_...` function tries to undo its candidates in the
probe, and gives those that matter as facts. A world keeps its observations in `ghosts`.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import pairwise
from typing import Any, Literal, NamedTuple

from playground.core import Envelope, World
from playground.protocol import Message, Pid, Property, Verdict
from playground.protocol.events import Path, Write, dotted
from playground.protocol.execution import apply_write, layer_at, part_of, stack
from playground.protocol.observations import InFlight, Observation, sent
from playground.protocol.properties import Unchecked
from playground.session.long_run import Slices
from playground.session.transitions import advance
from playground.values import replace
from playground.why.run import START, UNWATCHED, RecordedRun
from playground.why.subsets import shrink

Kind = Literal["field", "observation", "message", "down", "clock"]

Undo = Callable[[World], World]
"""Returns a world as if something had not happened."""

Entry = tuple[Any, int]
"""What an observation has recorded, with the number of its occurrence, since a trace may repeat."""


class Fact(NamedTuple):
    """Something that a step made true. Step 0 is the initial state.

    fields  the field with its layers, or the fields that an observation records; otherwise ()
    value   the field's value after that step, the observed event, the envelope, or the local time
    was     the field's value before that step
    is_sent  whether the value is a message that the node has sent, and not just stored or received
    """

    step: int
    kind: Kind
    pid: Pid
    fields: tuple[str, ...]
    value: Any
    was: Any = None
    is_sent: bool = False

    @property
    def name(self) -> str:
        return ", ".join(self.fields)


class Variable(NamedTuple):
    """A field of a node, in the layer at `path`."""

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
    """The old and the new value of a variable or a clock in one step."""

    step: int
    old: Any
    new: Any


def diff_variables(before: World, after: World) -> Iterator[tuple[Variable, Any, Any]]:
    """Yield each visible variable that differs between two worlds, with both values."""
    if after.nodes is before.nodes:
        return
    for pid, node in after.nodes.items():
        if node is before.nodes.get(pid, node):  # a program's service starts on demand
            continue
        for path, part in stack(node):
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

    A recorded run applies the step and its crash at once. The user sees the whole step, and then
    the crash as the next, so a fact that the whole step would not establish belongs to the crash.
    """
    pairs = pairwise(run.steps)
    # A crash point comes before the step that it interrupts, but has the higher step number.
    interrupted = {s.number: (crash, s) for crash, s in pairs if crash.number > s.number}
    for fact in facts:
        if fact.step not in interrupted:
            yield fact
            continue
        crash, step = interrupted[fact.step]
        uninterrupted = advance(crash.before, step.action, UNWATCHED).state.world
        if _is_established(fact, crash.before.world, uninterrupted):
            yield fact
        else:
            yield fact._replace(step=crash.number)


def _is_established(fact: Fact, before: World, after: World) -> bool:
    """Check whether a fact has become true between two worlds, in a step without a crash."""
    if fact.kind == "field":
        return any(
            (variable.pid, variable.dotted, new) == (fact.pid, fact.name, fact.value)
            for variable, _, new in diff_variables(before, after)
        )
    if fact.kind == "observation":
        return _count_entries(after, fact) > _count_entries(before, fact)
    return fact.kind != "down"  # only the crash brings a node down, and it sends nothing


def _count_entries(world: World, fact: Fact) -> int:
    """Count how often the world's observations have recorded the event of a fact."""
    recorded = (each for each in world.ghosts if isinstance(each, tuple | frozenset))
    return sum(list(entries).count((fact.pid, fact.value)) for entries in recorded)


class _Probe:
    """The violating state, with everything undone that was found irrelevant.

    paired  the violation is a transition, so `worlds` also holds the state before the last step
    """

    def __init__(self, run: RecordedRun, violated: Property) -> None:
        self._property = violated
        self.paired = violated.kind != "always"  # a goal is violated by holding and then not
        last = run.last.world
        self.worlds = [run.steps[-1].before.world, last] if self.paired else [last]
        verdict = self._check(self.worlds)
        self._message = self._explain(verdict)
        # After tampering, a check that raises counts as violated, which would hide a useless undo.
        if not isinstance(verdict, Unchecked):
            self.worlds = [replace(world, tampered=False) for world in self.worlds]
        self._real = self.worlds[-1]  # with nothing undone

    def _check(self, worlds: Sequence[World]) -> Verdict:
        """Evaluate the property on one state or a pair. A goal fails if it ceases to hold."""
        violated = self._property
        if violated.kind == "eventually":
            was_reached = violated(worlds[0])
            return violated(worlds[-1]) if was_reached else True
        return violated(*worlds)

    def _explain(self, verdict: Verdict) -> str | None:
        """Return the message of a violation, or None if the property holds."""
        return None if verdict else self._property.why(verdict)

    def matters(self, undo: Undo, last_only: bool = False) -> bool | None:
        """Check whether undoing something changes the verdict. Return None if that is unknown.

        With `last_only`, the state before the last step stays as it is.
        """
        try:
            earlier = self.worlds[:-1] if last_only else map(undo, self.worlds[:-1])
            verdict = self._check([*earlier, undo(self.worlds[-1])])
            return self._explain(verdict) != self._message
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
        """Undo something for good, so that all later tests are made without it."""
        self.worlds = [undo(world) for world in self.worlds]

    def keep_needed(self, count: int, keep: Callable[[list[int]], Undo]) -> Slices[list[int]]:
        """Remove all of `count` items that are irrelevant, and return the indices of the others.

        `keep` returns the undoing of all items except the given ones. Of the decisions A, A and B,
        keeping one A and the B suffices to violate Agreement, so the other A is undone.
        """

        def suffices(kept: list[int]) -> Slices[bool]:
            yield 0  # a pause, in which the screen can respond
            return self.matters(keep(kept)) is False

        needed = yield from shrink(count, suffices)
        self.apply(keep(needed))
        return needed


def _find_observed(
    run: RecordedRun, probe: _Probe, observation: Observation[Any]
) -> Slices[list[Fact]]:
    """Return the relevant events that an observation has recorded."""
    at = run.first.world.rules.observed.index(observation)  # its index in a world's `ghosts`
    recorded = run.last.world.ghosts[at]
    if not isinstance(recorded, tuple | frozenset):  # a user's observation may keep anything
        return []
    steps = _date_entries(run, at)
    entries = [*_number_entries(recorded)]
    if isinstance(recorded, frozenset):  # its own order differs between processes
        entries.sort(key=lambda entry: (steps[entry], repr(entry)))

    def keep(kept: list[int]) -> Undo:
        wanted = {entries[index] for index in kept}

        def undo(world: World) -> World:
            numbered = _number_entries(world.ghosts[at])
            left = type(recorded)(seen for seen, number in numbered if (seen, number) in wanted)
            return replace(world, ghosts=(*world.ghosts[:at], left, *world.ghosts[at + 1 :]))

        return undo

    fields = tuple(getattr(observation, "fields", ()))
    is_sent = type(observation) is type(sent(Message))
    facts = []
    for index in (yield from probe.keep_needed(len(entries), keep)):
        seen, _ = entries[index]
        if type(seen) is tuple and len(seen) == 2:  # other entries name no node
            pid, value = seen
            facts.append(
                Fact(steps[entries[index]], "observation", pid, fields, value, is_sent=is_sent)
            )
    return facts


def _number_entries(recorded: Any) -> Iterator[Entry]:
    """Number the occurrences of each event: a, b, a become (a, 1), (b, 1), (a, 2)."""
    occurrences: Counter[Any] = Counter()
    for seen in recorded:
        occurrences[seen] += 1
        yield seen, occurrences[seen]


def _date_entries(run: RecordedRun, at: int) -> dict[Entry, int]:
    """Return the step at which each entry of an observation was recorded."""
    steps = dict.fromkeys(_number_entries(run.first.world.ghosts[at]), 0)
    for step, before, after in run.worlds():
        if after.ghosts[at] is not before.ghosts[at]:
            for entry in _number_entries(after.ghosts[at]):
                steps.setdefault(entry, step)
    return steps


def _find_messages(
    run: RecordedRun, probe: _Probe, observation: Observation[Any]
) -> Slices[list[Fact]]:
    """Return the relevant messages in flight, each dated by the step that sent it."""
    flights = [f for f in run.last.in_flight() if isinstance(f.envelope.message, observation.kind)]

    def keep(kept: list[int]) -> Undo:
        gone = [flight.envelope for i, flight in enumerate(flights) if i not in kept]
        return lambda world: _remove_envelopes(world, gone)

    facts = []
    for index in (yield from probe.keep_needed(len(flights), keep)):
        flight = flights[index]
        sending = run.lineages[flight.key].sent_at
        step = 0 if sending == START else run.steps[sending].number
        facts.append(Fact(step, "message", flight.envelope.src, (), flight.envelope))
    return facts


def _remove_envelopes(world: World, envelopes: list[Envelope]) -> World:
    network = world.network
    for envelope in envelopes:
        if network.count(envelope):
            network = network.take(envelope)
    return replace(world, network=network)


def _find_fields(run: RecordedRun, probe: _Probe) -> Slices[list[Fact]]:
    """Return the relevant fields. The least recently changed are undone first."""
    histories: dict[Variable, list[Assignment]] = defaultdict(list)
    for step, before, after in run.worlds():
        yield 0
        for variable, old, new in diff_variables(before, after):
            histories[variable].append(Assignment(step, old, new))
    facts = []
    for variable in sorted(histories, key=lambda variable: histories[variable][-1].step):
        yield 0
        history = histories[variable]
        just_changed = probe.paired and history[-1].step == run.steps[-1].number
        for step, was, value in _find_assignments(probe, variable, history, just_changed):
            facts.append(Fact(step, "field", variable.pid, (variable.dotted,), value, was))
    return facts


def _find_assignments(
    probe: _Probe, variable: Variable, history: list[Assignment], just_changed: bool
) -> list[Assignment]:
    """Return a variable's latest relevant assignment. Undo all of them if none is relevant.

    If the variable has `just_changed`, in the step that is itself the violation, then the preceding
    value is a fact too.

    If x went from 0 to 1, 2 and 3, and the violation needs x >= 2, then undoing the last assignment
    changes nothing, but undoing the last two does. The fact is then the assignment of 2.
    """

    def undo_from(index: int) -> Undo:
        """Return the undoing of this assignment and all later ones."""
        return lambda world: variable.set_in(world, history[index].old)

    # First try the last assignment alone.
    last = len(history) - 1
    if probe.matters(undo_from(last), last_only=just_changed) or probe.cures(undo_from(last)):
        if not just_changed:
            return [history[last]]
        initial = Assignment(0, None, history[0].old)
        preceding = history[last - 1] if last > 0 else initial
        return [preceding, history[last]]
    # Then try all of them, which returns the variable to its initial value.
    matters = probe.matters(undo_from(0))
    if matters is None:  # the property raises, so nothing is known
        return []
    if not matters:
        probe.apply(undo_from(0))
        return []
    # Binary search: undoing from `low` on matters, and from `high` on does not.
    low, high = 0, last
    while high - low > 1:
        middle = (low + high) // 2
        if probe.matters(undo_from(middle)):
            low = middle
        else:
            high = middle
    return [history[low]]


def _find_crashes(run: RecordedRun, probe: _Probe) -> Iterator[Fact]:
    """Yield the nodes for which it is relevant that they are down, dated by their last crash."""
    since = {pid: step for step, before, after in run.worlds() for pid in after.down - before.down}
    for pid in sorted(run.last.world.down):

        def undo(world: World, pid: Pid = pid) -> World:
            return replace(world, down=world.down - {pid})

        matters = probe.matters(undo)
        if matters:
            yield Fact(since[pid], "down", pid, (), None)
        elif matters is False:
            # A property may ignore a node that is down. The fields that its crash erased would then
            # seem irrelevant when they are tested next.
            probe.apply(undo)


def _find_clocks(run: RecordedRun, probe: _Probe) -> Iterator[Fact]:
    """Yield the clocks whose last new value is relevant."""
    if not run.first.world.time:
        return
    for pid in run.first.world.rules.pids:
        assignments = [
            Assignment(step, before.local_time(pid), after.local_time(pid))
            for step, before, after in run.worlds()
            if before.time is not after.time and before.local_time(pid) != after.local_time(pid)
        ]
        if assignments and probe.matters(partial(_set_clock, pid, assignments[-1].old)):
            yield Fact(assignments[-1].step, "clock", pid, (), assignments[-1].new)


def _set_clock(pid: Pid, local_time: Any, world: World) -> World:
    """Return the world with a node's clock shifted so that it shows `local_time`."""
    assert world.time is not None
    shift = local_time - world.local_time(pid)
    return replace(world, time=world.time.adjust(pid, None, shift, False))
