"""The worlds after all inputs, with and without a crash during one of them."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from playground.checking.model_checker.faults import Faults
from playground.core import Action, Ask, Crash, World, perform, step
from playground.core.client_programs import sequence_inputs, takes_input
from playground.core.crash_bounds import crashable_nodes
from playground.protocol import Pid
from playground.protocol.observations import NodeStep


class InitialState(NamedTuple):
    """A world after the inputs, with their actions and the node that crashed during one, if any."""

    world: World
    actions: tuple[Action, ...] = ()
    crashed: Pid | None = None
    node_steps: tuple[NodeStep, ...] = ()


def initial_states(start: World, faults: Faults) -> Iterator[InitialState]:
    """Yield the world after all inputs, first without faults and then with a crash at each point
    inside an input's step that `faults` allows. Inputs to silent or crashed nodes are skipped,
    as are those that change nothing.
    """
    # `extra` has the inputs and forgeries that a search may each use once.
    asks = sequence_inputs([action for action in faults.extra if isinstance(action, Ask)])
    yield _apply_inputs(InitialState(start), asks)
    crashable = crashable_nodes(start, faults.crashes)
    if not crashable:
        return
    for n, ask in enumerate(asks):
        before = _apply_inputs(InitialState(start), asks[:n])
        if ask.pid not in crashable or not takes_input(before.world, ask):
            continue
        # A crash point is the number of effects, such as sends and writes, that precede the crash.
        effects = sum(len(list(h.effects)) for h in perform(before.world, ask).node_steps)
        inner_points = faults.points(effects)[1:effects]  # after some effects, but not after all
        for point in inner_points:
            crash = Crash(ask.pid, point)
            # This Crash only sets the crash point. The node goes down in the step of the input.
            world = step(step(before.world, crash), ask)
            interrupted = InitialState(world, (*before.actions, crash, ask), crashed=ask.pid)
            yield _apply_inputs(interrupted, asks[n + 1 :])


def _apply_inputs(begun: InitialState, asks: Iterable[Ask]) -> InitialState:
    world, actions, crashed, node_steps = begun
    for ask in asks:
        if not takes_input(world, ask):
            continue
        done = perform(world, ask)
        if done.world != world:
            world = done.world
            actions += (ask,)
            node_steps += done.node_steps
    return InitialState(world, actions, crashed, node_steps)
