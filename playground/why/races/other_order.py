"""A replay in the other order of a race: what a node does differently, and how to play it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from copy import copy
from itertools import product, takewhile
from typing import Any, NamedTuple

from playground.core import Crash, Elapse, Envelope, Fire, Tick
from playground.protocol import Message, Output, Pid
from playground.protocol.events import Emit, Send
from playground.session.events import spell
from playground.session.session import Session
from playground.session.transitions import is_choice
from playground.text.errors import BadInput
from playground.why.facts import Variable, list_changes
from playground.why.replay import Flip, Rerun
from playground.why.run import Move, Taken


class Effect(NamedTuple):
    """A message that a node sends `to` another, or an output."""

    event: Message | Output
    to: Pid | None = None


class Contrast(NamedTuple):
    variable: Variable
    other: Any
    actual: Any


class Difference(NamedTuple):
    """How a node behaves in the other order, from the rival on.

    gained  effects that it has there, and never in the run
    spared  effects that it has in the run, and never there
    fields  failing those, how its variables differ once the schedule has come to `step`
    order   or else two effects that it has in this order, and in the run in the opposite one
    """

    pid: Pid
    gained: tuple[Effect, ...] = ()
    spared: tuple[Effect, ...] = ()
    fields: tuple[Contrast, ...] = ()
    step: int | None = None
    order: tuple[Effect, ...] = ()


class Script(NamedTuple):
    """Commands to be executed after step `first` of the run."""

    first: int
    commands: tuple[str, ...]


class OtherOrder(NamedTuple):
    """The `outcome` of a `flip`, for a `blocked` goal or else for a safety property."""

    flip: Flip
    outcome: Rerun
    blocked: bool

    @property
    def hastened(self) -> list[Taken]:
        """The steps that are taken ahead of the rival."""
        rival = self.flip.before
        at_rival = (taken for taken in self.outcome.steps if taken.move == rival)
        return [*takewhile(lambda taken: taken.repeats != rival, at_rival)]

    @property
    def arrived(self) -> list[Envelope]:
        return [taken.delivered for taken in self.hastened if taken.delivered]

    @property
    def followed(self) -> list[Envelope]:
        """The messages that follow from the late ones, and arrive ahead of the rival too."""
        sent = {envelope for taken in self.hastened for envelope in taken.result.step.sent}
        return [envelope for envelope in self.arrived if self.flip.relayed and envelope in sent]

    def has_arrived(self, sent: Envelope) -> bool:
        """Check that a message is ahead of the rival, with the contents that it has in the run."""
        wanted = sent.src, sent.dst, sent.message
        return any((each.src, each.dst, each.message) == wanted for each in self.arrived)

    def compare(
        self, moves: Sequence[Move], end: int, pid: Pid, arrival: int | None
    ) -> Difference | None:
        """Return the difference that is nearest to the race, or None if the node shows none.

        `arrival` is the move that delivers the late message. Those from `end` on only continue the
        run, so they cannot be cited.
        """
        rival = self.flip.before
        sides = _Sides(moves, self._list_shown(end), self.outcome.steps, rival, pid)

        def list_differences() -> Iterator[Difference | None]:
            yield sides.compare_move(rival)
            if arrival is not None and arrival < end:
                yield sides.compare_move(arrival)
                yield sides.compare_fields(arrival)
            if arrival is not None:
                yield sides.compare_order(arrival)
            yield from map(sides.compare_move, range(rival + 1, end))
            yield sides.compare_fields(rival)
            yield from (sides.compare_effects([], [taken]) for taken in sides.shown)

        return next(filter(None, list_differences()), None)

    def _list_shown(self, end: int) -> list[Taken]:
        """Return the steps worth watching: no timeouts after the schedule, unless for the goal."""

        def is_shown(taken: Taken) -> bool:
            is_idle = isinstance(taken.action, Fire | Tick | Elapse) and not is_choice(taken.action)
            return self.blocked or taken.move < end or not is_idle

        return [*takewhile(is_shown, self.outcome.steps)]

    def write_script(self, session: Session, end: int) -> Script | None:
        """Return the replay as commands, or None unless a session that runs them ends alike."""
        steps = self._list_shown(end)
        script = Script(steps[0].before.step, tuple(_spell_steps(steps)))
        other = copy(session)
        other.history = session.history.alone()
        other.listeners = []
        other.transcript = []
        other.history.go(script.first)
        try:
            for command in script.commands:
                other.say(command)
        except BadInput:
            return None
        return script if other.world == steps[-1].result.state.world else None


class _Sides:
    """One node in the run and in the replay, from the rival on.

    An effect counts only if the other side lacks it altogether, so that "would not send" is not
    true of one step and false of the next.
    """

    def __init__(
        self, moves: Sequence[Move], shown: list[Taken], steps: list[Taken], rival: int, pid: Pid
    ) -> None:
        self._moves = moves
        self._rival = rival
        self._pid = pid
        self.shown = [taken for taken in shown if taken.move >= rival]
        self._repeated = {taken.repeats: taken for taken in self.shown}
        self._in_run = {*_list_effects(moves[rival:], pid)}
        self._in_replay = {*_list_effects([t for t in steps if t.move >= rival], pid)}

    def compare_effects(self, old: Sequence[Move], new: Sequence[Taken]) -> Difference | None:
        gained = dict.fromkeys(e for e in _list_effects(new, self._pid) if e not in self._in_run)
        spared = dict.fromkeys(e for e in _list_effects(old, self._pid) if e not in self._in_replay)
        return Difference(self._pid, (*gained,), (*spared,)) if gained or spared else None

    def compare_move(self, index: int) -> Difference | None:
        return self.compare_effects([self._moves[index]], self._list_repeats(index))

    def compare_order(self, arrival: int) -> Difference | None:
        """Find what a node that merely passes the two messages on does in another order."""
        actual = [*_list_effects(self._moves[self._rival :], self._pid)]
        other = [*_list_effects(self.shown, self._pid)]
        racing = ([self._moves[index]] for index in (arrival, self._rival))
        for pair in product(*(_list_effects(moves, self._pid) for moves in racing)):
            if _is_ordered(other, *pair) and _is_ordered(actual, *reversed(pair)):
                return Difference(self._pid, order=pair)
        return None

    def _list_repeats(self, index: int) -> list[Taken]:
        return [self._repeated[index]] if index in self._repeated else []

    def compare_fields(self, index: int) -> Difference | None:
        """Compare the node after a move. The variables that the rival sets come first."""
        move = self._moves[index]
        reached = [taken for taken in self.shown if taken.move <= index][-1].result.state
        changes = list_changes(reached.world, move.after.world)
        fields = [Contrast(*change) for change in changes if change[0].pid == self._pid]
        rivals: list[Move | Taken] = [self._moves[self._rival], *self._list_repeats(self._rival)]
        worlds = ((step.before.world, step.result.state.world) for step in rivals)
        touched = {variable for pair in worlds for variable, _, _ in list_changes(*pair)}
        fields.sort(key=lambda contrast: contrast.variable not in touched)
        return Difference(self._pid, fields=tuple(fields), step=move.step) if fields else None


def _list_effects(steps: Sequence[Move | Taken], pid: Pid) -> Iterator[Effect]:
    handled = (each for step in steps for each in step.result.step.node_steps if each.pid == pid)
    for effect in (effect for each in handled for effect in each.effects):
        if isinstance(effect, Emit):
            yield Effect(effect.output)
        elif isinstance(effect, Send) and effect.to != pid:
            yield Effect(effect.message, effect.to)


def _is_ordered(effects: list[Effect], first: Effect, second: Effect) -> bool:
    return first in effects and second in effects and effects.index(first) < effects.index(second)


def _spell_steps(steps: Sequence[Taken]) -> Iterator[str]:
    """Yield a command for each step. A crash point is written after the step that it interrupts."""
    armed: dict[Pid, str] = {}
    for taken in steps:
        command = spell(taken.before, taken.action)
        if isinstance(taken.action, Crash) and taken.action.after is not None:
            armed[taken.action.pid] = command
            continue
        yield command
        yield from (armed.pop(pid) for pid in [*armed] if pid in taken.result.state.world.down)
    yield from armed.values()
