"""Tries random runs of a program, and shrinks one that fails."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from random import Random

from playground.core import Action, Ask, Deliver, Drop, Duplicate, Envelope, NotEnabled, World
from playground.fuzz.programs.strategy import Strategy
from playground.maelstrom.definition import ProgramProtocol
from playground.maelstrom.errors import CannotRun
from playground.maelstrom.messages import ID_KEYS
from playground.maelstrom.node import Node
from playground.maelstrom.run import Run, Violated
from playground.maelstrom.settling import MAX_STEPS, settle
from playground.model_checker.traces.minimise import delta_debug
from playground.protocol import Property
from playground.values import Record

Actions = tuple[Action, ...]

SETTLING_SHARE = 0.15
"""The share of all steps that may go into settling, where only availability depends on it."""


class Failure(Record):
    """A run that violates a property: during its actions, or in the `finish` after them."""

    property: Property
    actions: Actions
    finish: bool
    world: World


class Fuzzer:
    """`poll` is called often, and may raise to end the work.

    requested, answered  count the requests of each type
    """

    def __init__(
        self,
        protocol: ProgramProtocol,
        start: World,
        properties: Sequence[Property],
        asks: Sequence[Ask] | None = None,
    ) -> None:
        self._program, self._workload = protocol.program, protocol.requests
        self._start, self._properties, self._asks = start, properties, asks
        self.poll: Callable[[], None] = lambda: None
        self.runs = self.settled = self._steps = self._settling_steps = 0
        self.requested, self.answered = Counter[str](), Counter[str]()
        self._run: Run | None = None

    @property
    def steps(self) -> int:
        return self._steps + (len(self._run.actions) if self._run else 0)

    @property
    def real_time(self) -> bool:
        return any(node.real_time for node in self._start.all(Node))

    def attempt(self, seed: int) -> Failure | None:
        """Try the next run.  Raises CannotStep."""
        random = Random(f"{seed} {self.runs}")
        self.runs += 1
        pasts = [node.past for node in self._start.all(Node) if node.past]
        known = [dict(past.children) for past in pasts]
        run = self._run = Run(self._start, self._properties, self.poll)
        length = None
        try:
            # The first runs are short, because a short failure shrinks fast.
            phases = random.randint(1 + (self.runs > 4), min(1 + self.runs // 2, 4))
            Strategy(run, self._workload, random, self._asks).play(phases)
            eventual = any(each.name == "converged" for each in self._properties)
            if eventual or self._settling_steps <= SETTLING_SHARE * self.steps:
                length = len(run.actions)
                self.settled += 1
                settle(run, self._workload, MAX_STEPS if eventual else MAX_STEPS // 20)
                self._settling_steps += len(run.actions) - length
        except Violated as violated:
            actions = tuple(run.actions[:length])
            return Failure(violated.property, actions, length is not None, run.world)
        finally:
            self._steps, self._run = self.steps, None
            self._count_operations(run)
        self._program.stop()
        for past, children in zip(pasts, known, strict=True):
            past.children = children  # frees the run's memory
        return None

    def _count_operations(self, run: Run) -> None:
        for op in run.operations:
            self.requested[op.request.__type__] += 1
            self.answered[op.request.__type__] += self._workload.is_answered(op)

    def shrink(self, failure: Failure) -> Iterator[Failure]:
        """Yield ever shorter failures of the same property."""
        best = failure

        tried: set[Actions] = set()

        def failing(actions: Sequence[Action]) -> Actions | None:
            nonlocal best
            if tuple(actions) in tried:
                return None
            tried.add(tuple(actions))
            found = self._replay(actions, failure)
            if found is None or len(found.actions) >= len(best.actions):
                return None
            best = found
            return found.actions

        while True:
            length = len(best.actions)
            for group in _action_groups(best.actions):
                rest = [action for action in best.actions if not group(action)]
                if len(rest) < len(best.actions) and failing(rest) is not None:
                    yield best
            for _ in delta_debug(best.actions, failing):
                yield best
            if any(failing(rest) is not None for rest in _without_one_request(best.actions)):
                yield best
            if len(best.actions) == length:
                return

    def _replay(self, actions: Sequence[Action], failure: Failure) -> Failure | None:
        run, length = Run(self._start, [failure.property], self.poll), None
        try:
            for action in actions:
                _apply_if_possible(run, action)
            if failure.finish and run.world.down <= self._start.down:
                length = len(run.actions)
                settle(run, self._workload)
        except Violated:
            actions = tuple(run.actions[:length])
            return Failure(failure.property, actions, length is not None, run.world)
        return None

    def verify(self, failure: Failure) -> None:
        """Raise CannotRun unless new processes repeat what each node did in a failing run."""
        for node in failure.world.all(Node):
            if node.past is not None:
                node.past.verify()


def _action_groups(actions: Actions) -> Iterator[Callable[[Action], bool]]:
    """Yield tests for related actions that are spread over a run, the largest groups first.  Every
    attempt starts processes, so it pays to remove much at once."""

    def labels(action: Action) -> list[object]:
        if isinstance(action, Deliver | Drop | Duplicate):
            src, dst, kind = action.envelope.src, action.envelope.dst, type(action.envelope.message)
            return [type(action), dst, (src, dst), (src, dst, kind), (dst, kind)]
        if isinstance(action, Ask):
            return [(action.pid, type(action.input))]
        return [action]

    sizes = Counter(label for action in actions for label in labels(action))
    for label, size in sizes.most_common():
        if size > 1:
            yield partial(lambda label, action: label in labels(action), label)


def _without_one_request(actions: Actions) -> Iterator[Actions]:
    """Yield the run without a request and its delivery, which need not be adjacent."""
    for index, action in enumerate(actions):
        if isinstance(action, Ask):
            rest = list(actions[index + 1 :])
            sent = (a for a in rest if isinstance(a, Deliver) and a.envelope.src == action.pid)
            if (delivery := next(sent, None)) is not None:
                rest.remove(delivery)
                yield (*actions[:index], *rest)


def _apply_if_possible(run: Run, action: Action) -> None:
    if isinstance(action, Deliver | Drop | Duplicate):
        envelope = _find_most_similar(run, action.envelope)
        if envelope is None:
            return
        action = type(action)(envelope)
    try:
        run.apply(action)
    except CannotRun:
        raise
    except NotEnabled:
        return


def _find_most_similar(run: Run, wanted: Envelope) -> Envelope | None:
    """Removing a step changes the ids and terms in later messages, so an exact match is rare."""
    like = wanted.src, wanted.dst, type(wanted.message)
    candidates = [e for e in run.in_flight if (e.src, e.dst, type(e.message)) == like]

    def similarity(envelope: Envelope) -> float:
        fields = zip(wanted.message.names(), wanted.message, envelope.message, strict=True)
        return sum(0.1 if name in ID_KEYS else 1 for name, old, new in fields if old == new)

    return max(reversed(candidates), key=similarity, default=None)
