"""Finds the fields that had to survive a crash, by replaying the run with their values restored."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from playground.core import Crash, Recover, World, step
from playground.core.monitor import Monitor
from playground.protocol import Pid
from playground.protocol.execution import reset_all
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance, record_verdicts
from playground.values import replace
from playground.why.facts import Variable, list_changes
from playground.why.faults import Fault
from playground.why.replay import Change, Replayer
from playground.why.run import UNWATCHED, Move, RecordedRun
from playground.why.subsets import find_remedies

Values = list[tuple[Variable, Any]]


class LostState(NamedTuple):
    """Fields whose survival avoids the failure, each with its lost value.

    step      the crash, or the recovery without a disk
    together  whether all of them must survive; otherwise any one suffices
    """

    step: int
    pid: Pid
    fields: tuple[tuple[str, Any], ...]
    together: bool


def find_lost_state(replayer: Replayer, fault: Fault) -> Slices[LostState | None]:
    """Return what a crash or the loss of a disk had to keep, or None if keeping all is no help."""
    pid, index, lost = next(_list_losses(replayer.run, fault), ("", 0, []))
    if not lost:
        return None

    def suffices(kept: list[int]) -> Slices[bool]:
        values = [lost[i] for i in kept]
        change = Change(steppers={index: lambda *given: _step_keeping(pid, values, *given)})
        return (yield from replayer.is_remedy(change))

    kept, together = yield from find_remedies(len(lost), suffices)
    fields = tuple((lost[i][0].dotted, lost[i][1]) for i in kept)
    return LostState(fault.move.step, pid, fields, together) if kept else None


def _list_losses(run: RecordedRun, fault: Fault) -> Iterator[tuple[Pid, int, Values]]:
    """Yield the node, the move at which it loses state and the lost values, if it ever recovers."""
    assert isinstance(fault.move.action, Crash | Recover)
    pid = fault.move.action.pid
    if fault.kind == "amnesia":
        world = fault.move.before.world
        yield pid, fault.position, _compare(pid, world, _erase(world, pid))
        return
    later = list(enumerate(run.moves))[fault.position :]
    index, move = next((i, move) for i, move in later if pid in move.after.world.down)
    if any(pid not in other.after.world.down for other in run.moves[index:]):
        lost = _compare(pid, _without_crash(move, pid), move.after.world)
        yield pid, index, [(v, value) for v, value in lost if not v.is_stable(move.after.world)]


def _without_crash(move: Move, pid: Pid) -> World:
    """Return the world with the memory that a node has when it crashes. A step that it does not
    finish counts as finished, as it would if it had written the fields to disk.
    """
    world = move.before.world
    if pid not in world.crash_points or move.result.action is None:
        return world
    return step(replace(world, crash_points=world.crash_points.without(pid)), move.result.action)


def _compare(pid: Pid, before: World, after: World) -> Values:
    return [(v, old) for v, old, _ in list_changes(before, after) if v.pid == pid]


def _erase(world: World, pid: Pid) -> World:
    return replace(world, nodes=world.nodes | {pid: reset_all(world.nodes[pid])})


def _restore(state: State, world: World, values: Values) -> State:
    for variable, value in values:
        world = variable.set_in(world, value)
    return replace(state, world=world)


def _step_keeping(
    pid: Pid, values: Values, state: State, action: SessionAction, monitor: Monitor
) -> Transition:
    """Take the step in which a node loses state, except for these values."""
    if isinstance(action, Recover):
        result = advance(_restore(state, _erase(state.world, pid), values), Recover(pid), UNWATCHED)
    else:
        result = advance(state, action, UNWATCHED)
        result = replace(result, state=_restore(result.state, result.state.world, values))
    verdicts = monitor.next(state.world, replace(result.step, world=result.state.world))
    return replace(result, state=record_verdicts(result.state, verdicts))
