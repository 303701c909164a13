"""A replay in the other order of a race: what a node does differently, and how to play it.

In the run, the late message arrives after its rival (see `race`), or never. In the other order it
arrives just before the rival. To tell the reader what that changes, one node is compared between
the run and the replay, first at the two racing steps and then ever further from them. The first
difference is reported: in what the node sends or outputs, in its fields, or in the order of its
effects.

The replay is also written as commands. They are offered only if a copy of the session, after
executing them, is in the same world as the replay.

A step of the run is given by its index. Those from `end` on were added to continue a blocked run.
"""

from collections.abc import Iterator, Sequence
from itertools import product, takewhile
from typing import Any, NamedTuple

from playground.core import Crash, Elapse, Envelope, Fire, Tick
from playground.protocol import Message, Output, Pid
from playground.protocol.events import Emit, Send
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.transitions import is_choice
from playground.text.errors import BadInput
from playground.why.deviation import EarlyDelivery
from playground.why.facts import Variable, diff_variables
from playground.why.replay import ReplayOutcome
from playground.why.run import RecordedStep, ReplayedStep


class Effect(NamedTuple):
    """A message that a node sends `to` another, or an output."""

    event: Message | Output
    to: Pid | None = None


class Contrast(NamedTuple):
    """A variable's value in the `other` order, and its `actual` value in the run."""

    variable: Variable
    other: Any
    actual: Any


class Difference(NamedTuple):
    """How a node behaves in the other order, from the rival on.

    added    effects that it has there, and never in the run
    avoided  effects that it has in the run, and never there
    fields   failing those, how its variables differ once the schedule has come to `step`
    order    or else two effects that it has in this order, and in the run in the opposite one
    """

    pid: Pid
    added: tuple[Effect, ...] = ()
    avoided: tuple[Effect, ...] = ()
    fields: tuple[Contrast, ...] = ()
    step: int | None = None
    order: tuple[Effect, ...] = ()


class OtherScript(NamedTuple):
    """Commands to be executed after step `first` of the run."""

    first: int
    commands: tuple[str, ...]


class OtherOrder(NamedTuple):
    """The replay of a race in its other order.

    early_delivery  the late messages, and the rival, ahead of which they now arrive
    outcome         the steps and the result of the replay
    blocked         the failure is a goal out of reach, rather than a violation
    """

    early_delivery: EarlyDelivery
    outcome: ReplayOutcome
    blocked: bool

    @property
    def earlier_steps(self) -> list[ReplayedStep]:
        """The steps that are taken ahead of the rival."""
        rival = self.early_delivery.before
        at_rival = (taken for taken in self.outcome.steps if taken.step_index == rival)
        return [*takewhile(lambda taken: taken.repeats != rival, at_rival)]

    @property
    def arrived(self) -> list[Envelope]:
        """The messages that are delivered ahead of the rival."""
        return [taken.delivered for taken in self.earlier_steps if taken.delivered]

    @property
    def follow_ups(self) -> list[Envelope]:
        """The messages that follow from the late ones, and arrive ahead of the rival too."""
        if not self.early_delivery.with_follow_ups:
            return []
        sent = {envelope for taken in self.earlier_steps for envelope in taken.result.step.sent}
        return [envelope for envelope in self.arrived if envelope in sent]

    def has_arrived(self, sent: Envelope) -> bool:
        """Check that a message is ahead of the rival, with the contents that it has in the run."""
        wanted = sent.src, sent.dst, sent.message
        return any((each.src, each.dst, each.message) == wanted for each in self.arrived)

    def compare(
        self, steps: Sequence[RecordedStep], end: int, pid: Pid, arrival: int | None
    ) -> Difference | None:
        """Return the difference that is nearest to the race, or None if the node shows none.

        `arrival` is the step that delivers the late message. Those from `end` on only continue the
        run, so they cannot be cited. The first of these that differs is taken:

        1. the effects of the rival
        2. the effects of the arrival, and then the fields after it
        3. the order of the effects of these two
        4. the effects of each later step
        5. the fields after the rival
        6. the effects of any step of the replay, also one that repeats no step
        """
        rival = self.early_delivery.before
        node = _NodeComparison(steps, self._list_shown(end), self.outcome.steps, rival, pid)

        def list_differences() -> Iterator[Difference | None]:
            yield node.compare_step(rival)
            if arrival is not None and arrival < end:
                yield node.compare_step(arrival)
                yield node.compare_fields(arrival)
            if arrival is not None:
                yield node.compare_order(arrival)
            yield from map(node.compare_step, range(rival + 1, end))
            yield node.compare_fields(rival)
            yield from (node.compare_effects([], [taken]) for taken in node.shown)

        return next(filter(None, list_differences()), None)

    def _list_shown(self, end: int) -> list[ReplayedStep]:
        """Return the steps of the replay that are compared and written as commands.

        For a violation, they stop at the first timeout after the run's own steps, since later ones
        say nothing about the race. For a goal, all steps on the way to it count.
        """

        def is_shown(taken: ReplayedStep) -> bool:
            action = taken.action
            is_timeout = isinstance(action, Fire | Tick | Elapse) and not is_choice(action)
            return self.blocked or taken.step_index < end or not is_timeout

        return [*takewhile(is_shown, self.outcome.steps)]

    def write_script(self, session: Session, end: int) -> OtherScript | None:
        """Return the replay as commands, or None unless a session that runs them ends alike."""
        steps = self._list_shown(end)
        script = OtherScript(steps[0].before.step, tuple(_spell_steps(steps)))
        other = session.fork()
        other.history.go(script.first)
        try:
            for command in script.commands:
                other.execute(command)
        except BadInput:
            return None
        return script if other.world == steps[-1].result.state.world else None


class _NodeComparison:
    """Compares what one node does in the run (`steps`) and in the replay, from the rival on.

    A difference is sought in the `shown` steps of the replay. But an effect counts only if the
    other side lacks it altogether, in all its `steps`, so that "would not send" is not true of one
    step and false of the next.
    """

    def __init__(
        self,
        recorded_steps: Sequence[RecordedStep],
        shown: list[ReplayedStep],
        steps: list[ReplayedStep],
        rival: int,
        pid: Pid,
    ) -> None:
        self._recorded = recorded_steps
        self._rival = rival
        self._pid = pid
        self.shown = [taken for taken in shown if taken.step_index >= rival]
        self._repeated = {taken.repeats: taken for taken in self.shown}
        self._in_run = {*list_effects(recorded_steps[rival:], pid)}
        self._in_replay = {*list_effects([t for t in steps if t.step_index >= rival], pid)}

    def compare_effects(
        self, recorded_steps: Sequence[RecordedStep], steps: Sequence[ReplayedStep]
    ) -> Difference | None:
        """Find the effects of these recorded and replayed steps that the other side lacks."""
        replayed = list_effects(steps, self._pid)
        actual = list_effects(recorded_steps, self._pid)
        added = dict.fromkeys(effect for effect in replayed if effect not in self._in_run)
        avoided = dict.fromkeys(effect for effect in actual if effect not in self._in_replay)
        return Difference(self._pid, (*added,), (*avoided,)) if added or avoided else None

    def compare_step(self, index: int) -> Difference | None:
        """Compare the effects of a step with those of the step that repeats it, if any."""
        return self.compare_effects([self._recorded[index]], self._list_repeats(index))

    def compare_order(self, arrival: int) -> Difference | None:
        """Find an effect of the late message's `arrival` and one of the rival that swap places.

        That is the only difference at a node that merely passes the two messages on.
        """
        actual = [*list_effects(self._recorded[self._rival :], self._pid)]
        other = [*list_effects(self.shown, self._pid)]
        of_arrival = list_effects([self._recorded[arrival]], self._pid)
        of_rival = list_effects([self._recorded[self._rival]], self._pid)
        for first, second in product(of_arrival, of_rival):
            if _is_ordered(other, first, second) and _is_ordered(actual, second, first):
                return Difference(self._pid, order=(first, second))
        return None

    def _list_repeats(self, index: int) -> list[ReplayedStep]:
        return [self._repeated[index]] if index in self._repeated else []

    def compare_fields(self, index: int) -> Difference | None:
        """Compare the node after a step. The variables that the rival sets come first."""
        step = self._recorded[index]
        steps_so_far = [taken for taken in self.shown if taken.step_index <= index]
        replayed = steps_so_far[-1].result.state.world
        fields = [
            Contrast(variable, other, actual)
            for variable, other, actual in diff_variables(replayed, step.after.world)
            if variable.pid == self._pid
        ]
        set_by_rival = self._list_set_by_rival()
        fields.sort(key=lambda contrast: contrast.variable not in set_by_rival)
        return Difference(self._pid, fields=tuple(fields), step=step.number) if fields else None

    def _list_set_by_rival(self) -> set[Variable]:
        """Return the variables that the rival changes, in the run or in the replay."""
        steps: list[RecordedStep | ReplayedStep] = [self._recorded[self._rival]]
        steps += self._list_repeats(self._rival)
        return {
            variable
            for step in steps
            for variable, _, _ in diff_variables(step.before.world, step.result.state.world)
        }


def list_effects(steps: Sequence[RecordedStep | ReplayedStep], pid: Pid) -> Iterator[Effect]:
    """Yield a node's outputs, and its messages to other nodes."""
    handled = (each for step in steps for each in step.result.step.node_steps if each.pid == pid)
    for effect in (effect for each in handled for effect in each.effects):
        if isinstance(effect, Emit):
            yield Effect(effect.output)
        elif isinstance(effect, Send) and effect.to != pid:
            yield Effect(effect.message, effect.to)


def _is_ordered(effects: list[Effect], first: Effect, second: Effect) -> bool:
    return first in effects and second in effects and effects.index(first) < effects.index(second)


def _spell_steps(steps: Sequence[ReplayedStep]) -> Iterator[str]:
    """Yield a command for each step. A crash point is written after the step that it interrupts."""
    armed: dict[Pid, str] = {}  # the commands of crash points that have not been reached
    for taken in steps:
        command = spell(taken.before, taken.action)
        if isinstance(taken.action, Crash) and taken.action.after is not None:
            armed[taken.action.pid] = command
            continue
        yield command
        for pid in list(armed):
            if pid in taken.result.state.world.down:
                yield armed.pop(pid)
    yield from armed.values()
