"""Keeps a sequential client from getting a request while its last one is open.

A node is sequential if it is a client, or if the workload gives it a sequence of inputs. Two
separate entries for one node may overlap, so such a node is not.
"""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress

from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.model_checker.random_runs.runner import Run
from playground.core import Ask, CannotStep, Deliver, FaultAction, World, enabled_actions, perform
from playground.core.client_programs import is_answered
from playground.protocol import Input, Pid
from playground.protocol.events import Emit
from playground.protocol.replies import declared_reply, is_best_effort, is_one_at_a_time
from playground.protocol.role import is_client

PROBE_STEPS = 100
"""The deliveries after which an input without a declared answer is taken to have none."""


class SequentialClients:
    def __init__(self, plan: FuzzPlan) -> None:
        workload = plan.inputs.workload
        entries = Counter(ask.pid for ask in workload)
        clients = {pid for pid, node in plan.start.nodes.items() if is_client(type(node))}
        clients |= {ask.pid for ask in workload if ask.then}
        self._pids = {pid for pid in clients if entries[pid] <= 1}
        own = [ask for ask in workload if ask.pid in self._pids]
        self._answered_kinds = {kind for ask in own for kind in _probe_answers(plan.start, ask)}

    def must_hold_back(self, run: Run, pid: Pid, asked: Input) -> bool:
        return self.is_waiting(run, pid) and self._is_request(asked)

    def is_waiting(self, run: Run, pid: Pid) -> bool:
        """Check for an open request. Its user gives up on it only if it may have been lost, and
        nothing is under way that could still answer it.
        """
        if pid not in self._pids:
            return False
        awaited = [asked for at, asked in run.unanswered if at == pid and self._is_request(asked)]
        if not awaited:
            return False
        may_recover = run.down and run.model.recovery
        if may_recover or run.body(pid).timers or any(map(run.can_reach, run.network)):
            return True
        has_fault = any(isinstance(action, FaultAction) for action in run.log)
        return not (has_fault or all(map(is_best_effort, awaited)))

    def _is_request(self, asked: Input) -> bool:
        """Check for an input whose answer a client awaits, and does not abandon for another."""
        if is_one_at_a_time(asked) or not is_answered(asked):
            return False
        return declared_reply(asked) == "each" or type(asked) in self._answered_kinds


def _probe_answers(world: World, ask: Ask) -> Iterator[type[Input]]:
    """Give an entry's inputs one by one. Yield the undeclared kinds that an output follows."""
    inputs = (ask.input, *ask.then)
    if all(map(declared_reply, inputs)):
        return
    with suppress(CannotStep):  # the random runs report a handler that raises
        for asked in inputs:
            world, has_output = _deliver_all(world, Ask(ask.pid, asked))
            if has_output and not declared_reply(asked):
                yield type(asked)


def _deliver_all(world: World, ask: Ask) -> tuple[World, bool]:
    """Return the world after an input and its messages, and whether its node has had an output."""
    has_output = False
    action: Ask | Deliver | None = ask
    for _ in range(PROBE_STEPS):
        if action is None:
            break
        done = perform(world, action)
        world = done.world
        own = (effect for step in done.node_steps if step.pid == ask.pid for effect in step.effects)
        has_output |= Emit in map(type, own)
        action = next((each for each in enabled_actions(world) if isinstance(each, Deliver)), None)
    return world, has_output
