"""Finds the fields that had to survive a crash, by replaying the run with their values restored.

The candidates are the fields that the crash resets, or that a recovery without the disk erases. A
replay takes the same crash, but lets some of them keep their values. Fields are reported only if
such a replay avoids the failure: each that suffices alone, or else a minimal set of them.

A node need not recover for its loss to matter: a property may read the fields of a node that is
down, and a goal may be blocked even if the node recovers. Then the replays end with that recovery.
"""

from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from playground.core import CannotStep, Crash, Recover, World, step
from playground.core.monitor import Monitor
from playground.core.repairs import list_fault_ends
from playground.protocol import Pid
from playground.protocol.execution import reset_all
from playground.session.long_run import Slices
from playground.session.outlook import Stall
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance, record_verdicts
from playground.values import replace
from playground.why.deviation import Deviation
from playground.why.facts import Variable, diff_variables
from playground.why.faults import Fault
from playground.why.replay import Replayer
from playground.why.run import UNWATCHED, RecordedRun, RecordedStep
from playground.why.subsets import find_remedies

Values = list[tuple[Variable, Any]]
"""Fields of a node, each with the value that it had before the loss."""


class LostState(NamedTuple):
    """Fields whose survival avoids the failure, each with its lost value.

    step      the crash, or the recovery without a disk
    together  whether all of them must survive; otherwise any one suffices
    repaired  whether the outstanding faults must end too, which alone does not reach the goal
    """

    step: int
    pid: Pid
    fields: tuple[tuple[str, Any], ...]
    together: bool
    repaired: bool = False


class _Loss(NamedTuple):
    """The values that a node loses in the step with index `step_index`."""

    pid: Pid
    step_index: int
    values: Values


def find_lost_state(
    replayer: Replayer, fault: Fault, stall: Stall | None
) -> Slices[LostState | None]:
    """Return what a crash or the loss of a disk had to keep, or None if keeping all is no help.

    `stall` is the cause that the verdict names, if the failure is a stuck goal.
    """
    loss = _find_loss(replayer.run, fault)
    stays_down = all(loss.pid in s.after.world.down for s in replayer.run.steps[loss.step_index :])
    is_enough_to_recover = stall is not None and stall.despite is None
    if not loss.values or (stays_down and is_enough_to_recover):
        return None
    repaired = stays_down and stall is not None

    def suffices(kept: list[int]) -> Slices[bool]:
        # The replay calls this in place of its usual step function, for that one step.
        keeping = partial(_step_keeping, loss.pid, [loss.values[i] for i in kept])
        at_end = partial(_end_faults, replayer.monitor) if repaired else None
        return replayer.is_remedy(
            Deviation(step_functions={loss.step_index: keeping}, at_end=at_end)
        )

    # Few failures depend on the fields of a node that stays down, which one replay shows.
    if stays_down and not (yield from suffices([*range(len(loss.values))])):
        return None
    kept, together = yield from find_remedies(len(loss.values), suffices)
    if not kept:
        return None
    needed = [loss.values[i] for i in kept]
    fields = tuple((variable.dotted, value) for variable, value in needed)
    return LostState(fault.step.number, loss.pid, fields, together, repaired)


def _end_faults(monitor: Monitor, state: State) -> State:
    """Heal the network and recover all nodes, as far as their code can take that."""
    with suppress(CannotStep):
        for action in list_fault_ends(state.world):
            state = advance(state, action, monitor).state
    return state


def _find_loss(run: RecordedRun, fault: Fault) -> _Loss:
    """Return what a fault makes its node forget."""
    assert isinstance(fault.step.action, Crash | Recover)
    pid = fault.step.action.pid
    if fault.kind == "amnesia":
        world = fault.step.before.world
        return _Loss(pid, fault.step_index, _list_lost_values(pid, world, _erase(world, pid)))
    # A crash point takes effect in a later step.
    later = range(fault.step_index, len(run.steps))
    index = next(i for i in later if pid in run.steps[i].after.world.down)
    crashed = run.steps[index].after.world
    lost = _list_lost_values(pid, _without_crash(run.steps[index], pid), crashed)
    volatile = [(variable, value) for variable, value in lost if not variable.is_stable(crashed)]
    return _Loss(pid, index, volatile)


def _without_crash(recorded: RecordedStep, pid: Pid) -> World:
    """Return the world with the memory that a node has when it crashes. A step that it does not
    finish counts as finished, as it would if it had written the fields to disk.
    """
    world = recorded.before.world
    if pid not in world.crash_points or recorded.result.action is None:
        return world
    disarmed = replace(world, crash_points=world.crash_points.without(pid))
    return step(disarmed, recorded.result.action)


def _list_lost_values(pid: Pid, before: World, after: World) -> Values:
    return [(v, old) for v, old, _ in diff_variables(before, after) if v.pid == pid]


def _erase(world: World, pid: Pid) -> World:
    """Return the world with all fields of a node reset, even those on its disk."""
    return replace(world, nodes=world.nodes | {pid: reset_all(world.nodes[pid])})


def _restore(state: State, world: World, values: Values) -> State:
    """Return the state with this world, in which the fields have their `values` again."""
    for variable, value in values:
        world = variable.set_in(world, value)
    return replace(state, world=world)


def _step_keeping(
    pid: Pid, values: Values, state: State, action: SessionAction, monitor: Monitor
) -> Transition:
    """Take the step in which a node loses state, except for these values.

    The properties are checked afterwards, so that they see the values that are kept.
    """
    if isinstance(action, Recover):  # without its disk: erase that here, and then recover normally
        erased = _restore(state, _erase(state.world, pid), values)
        result = advance(erased, Recover(pid), UNWATCHED)
    else:
        result = advance(state, action, UNWATCHED)
        result = replace(result, state=_restore(result.state, result.state.world, values))
    verdicts = monitor.next(state.world, replace(result.step, world=result.state.world))
    return replace(result, state=record_verdicts(result.state, verdicts))
