"""Reads a replay in the other order of a race: what a node does differently, and how to play it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from copy import copy
from typing import Any, NamedTuple

from playground.core import Crash
from playground.protocol import Message, Output, Pid
from playground.protocol.events import Emit, Send
from playground.session.events import spell
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.why.facts import Variable, list_changes
from playground.why.run import Move, Taken


class Effect(NamedTuple):
    """A message that a node sends `to` another, or an output."""

    event: Message | Output
    to: Pid | None = None


class Difference(NamedTuple):
    """How a node behaves in the other order, from the rival on.

    gained  effects that it has there, and never in the run
    spared  effects that it has in the run, and never there
    field   failing those, a variable with its values there and in the run, after the racing steps
    """

    pid: Pid
    gained: tuple[Effect, ...] = ()
    spared: tuple[Effect, ...] = ()
    field: tuple[Variable, Any, Any] | None = None


class Script(NamedTuple):
    """Commands to be executed after step `first` of the run."""

    first: int
    commands: tuple[str, ...]


def compare_orders(
    moves: Sequence[Move], steps: Sequence[Taken], pid: Pid, rival: int, arrival: int | None
) -> Difference | None:
    """Return the difference that is nearest to the race, or None if the node shows none.

    An effect counts only if the other side lacks it altogether, so that "would not send" is not
    true of one step and false of the next.
    """
    steps = [taken for taken in steps if taken.move >= rival]
    repeated = {taken.repeats: taken for taken in steps}
    in_run, in_replay = {*_list_effects(moves[rival:], pid)}, {*_list_effects(steps, pid)}

    def compare_effects(old: Sequence[Move], new: Sequence[Taken]) -> Difference | None:
        gained = (effect for effect in _list_effects(new, pid) if effect not in in_run)
        spared = (effect for effect in _list_effects(old, pid) if effect not in in_replay)
        found = Difference(pid, tuple(dict.fromkeys(gained)), tuple(dict.fromkeys(spared)))
        return found if found.gained or found.spared else None

    def compare_move(index: int) -> Difference | None:
        return compare_effects([moves[index]], [repeated[index]] if index in repeated else [])

    def list_differences() -> Iterator[Difference | None]:
        yield compare_move(rival)
        if arrival is not None and arrival < len(moves):
            yield compare_move(arrival)
            yield _compare_fields(moves[arrival], steps, pid, arrival)
        yield _compare_fields(moves[rival], steps, pid, rival)
        yield from map(compare_move, range(rival + 1, len(moves)))
        yield from (compare_effects([], [taken]) for taken in steps)

    return next(filter(None, list_differences()), None)


def _list_effects(steps: Sequence[Move | Taken], pid: Pid) -> Iterator[Effect]:
    handled = (each for step in steps for each in step.result.step.node_steps if each.pid == pid)
    for effect in (effect for each in handled for effect in each.effects):
        if isinstance(effect, Emit):
            yield Effect(effect.output)
        elif isinstance(effect, Send) and effect.to != pid:
            yield Effect(effect.message, effect.to)


def _compare_fields(move: Move, steps: Sequence[Taken], pid: Pid, index: int) -> Difference | None:
    """Compare a node after a move with the replay once it has come as far in the schedule."""
    reached = [taken for taken in steps if taken.move <= index]
    for variable, old, new in list_changes(move.after.world, reached[-1].result.state.world):
        if variable.pid == pid:
            return Difference(pid, field=(variable, new, old))
    return None


def write_script(session: Session, steps: Sequence[Taken]) -> Script | None:
    """Return a replay as commands, or None unless a session that executes them ends as it does."""
    script = Script(steps[0].before.step, tuple(_spell_steps(steps)))
    other = copy(session)
    other.history, other.listeners, other.transcript = session.history.alone(), [], []
    other.history.go(script.first)
    try:
        for command in script.commands:
            other.say(command)
    except BadInput:
        return None
    return script if other.world == steps[-1].result.state.world else None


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
