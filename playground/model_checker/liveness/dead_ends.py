"""Decides whether one world is a dead end for a goal, and whether that is the protocol's fault.

`find_prospect` searches all orders of messages and timers from the world. Only a complete search
proves a dead end, so one that runs into its limit leaves the question open.

A dead end is *owed*, and so a bug, unless `find_exemption` excuses it. Either the run is outside
the goal's assumptions, or a client has a reason to repeat its request, and doing so reaches the
goal. The latter is tested by one random run with a fixed seed, so the answer is reproducible.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import reduce
from math import ceil
from random import Random
from typing import Literal

from playground import values
from playground.core import (
    Action,
    Ask,
    CannotStep,
    Deliver,
    Recover,
    World,
    enabled_actions,
    perform,
    step,
)
from playground.core.assumptions import find_excess_faults
from playground.core.client_programs import required_inputs
from playground.core.excuses import list_excuses
from playground.core.network import Bag
from playground.core.perfect_detector import oracle_reports
from playground.core.world import in_flight_indices
from playground.model_checker.errors import Raised
from playground.model_checker.exhaustive.breadth_first import Search
from playground.model_checker.faults import Faults
from playground.model_checker.liveness.goal_space import GoalSpace
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.packed.networks import Overflow, Widths
from playground.model_checker.properties.checks import PackedViolation
from playground.model_checker.result import Bounds, Violation
from playground.model_checker.start import narrow_observations
from playground.model_checker.timekeeping import read_clock
from playground.model_checker.traces.minimise import list_violated_assumptions
from playground.protocol import Property
from playground.protocol.events import Emit
from playground.protocol.execution import can_handle
from playground.protocol.membership import NewView
from playground.protocol.observations import NodeStep
from playground.protocol.properties import Excuse
from playground.protocol.replies import reply_rule

PROOF_STATES = 3_000
PROOF_MESSAGES = 100
"""The states that a proof may visit, and the number of messages in flight above which it gets
fewer. The time for a state grows with about the square of that number."""

RETRIES = 3
RETRY_STEPS = 300
"""How often clients repeat their requests after a fault, and the steps that follow each time."""

NODE_FAULTS: frozenset[Excuse] = frozenset({"crash", "traitor"})
"""The faults after which a client has to repeat its request, because a node may have lost it."""

Prospect = Literal["dead_end", "reachable", "unproved"]
"""Whether a goal can still be reached; unproved if the search ran into its limit."""

Exemption = Literal["not_promised", "failed_node", "refused_request"]
"""Why a dead end is no bug: the goal's assumptions exclude the run, or a repeated request ends it
after a node has failed, or after a request was refused or ignored."""


def is_dead_end(world: World, goal: Property, recoveries: int = 0) -> bool:
    """Check by exhaustive search that no order of messages and timers reaches the goal."""
    return find_prospect(world, goal, recoveries) == "dead_end"


def find_prospect(world: World, goal: Property, recoveries: int = 0) -> Prospect:
    """Search for an order of messages and timers that reaches the goal.

    Up to `recoveries` crashed nodes may recover on the way. Timers that retransmit would make the
    search endless, so it first tries a relaxed world, which has all runs of the real one and more.
    A dead end there is a real one; any other result says nothing.
    """
    world = narrow_observations(world, (goal,))
    model = world.rules.model
    counts_messages = model.capacity or in_flight_indices(goal.sees)
    if world.timers and model.timing == "async" and not counts_messages:
        # Links that duplicate and reorder only add runs, and they make retransmissions finite.
        # Dropping "fifo" from `links`, with a `Bag` as the network, reorders; `copies` duplicates.
        rules = values.replace(world.rules, model=replace(model, links=()))
        relaxed = values.replace(world, rules=rules, network=reduce(Bag.put, world.network, Bag()))
        try:
            if _search_goal(relaxed, goal, recoveries, copies=True) == "dead_end":
                return "dead_end"
        except Raised:  # in a run that the model may exclude
            pass
    return _search_goal(world, goal, recoveries, copies=False)


def _search_goal(world: World, goal: Property, recoveries: int, copies: bool) -> Prospect:
    """Run one bounded search. With `copies`, a message may arrive any number of times.

    The search starts again with a wider field whenever a field of the packed world overflows.
    """
    behaviour = Behaviour(world)
    faults = Faults(recoveries=recoveries)
    widths = Widths()
    # Up to 100 messages in flight leave all 3,000 states; 200 leave a quarter of them.
    crowding = max(len(world.network) / PROOF_MESSAGES, 1) ** 2
    bounds = Bounds(states=ceil(PROOF_STATES / crowding))
    while True:
        try:
            space = GoalSpace(behaviour, faults, copies, widths, len(world.nodes))
            search = _SearchForGoal(space, (goal,), bounds, lambda _: None, read_clock(), None)
            search.explore()
            if search.checks.reached:
                return "reachable"
            return "unproved" if search.stopped else "dead_end"
        except Overflow as overflow:
            widths = widths.widen(overflow.field)


class _SearchForGoal(Search):
    """A search that stops as soon as the goal holds."""

    def check(self, expanded: list[int], new: list[int]) -> PackedViolation | None:
        super().check(expanded, new)
        if self.checks.reached:
            self.stopped = "proof"  # any reason ends the loop; the caller reads `checks.reached`
        return None


def is_owed(start: World, missed: Violation, inputs: Sequence[Action]) -> bool:
    """Check whether a search's dead end lies within the goal's own assumptions."""
    return find_exemption(start, missed.trace, missed.world, missed.property, inputs) is None


def find_exemption(
    start: World, trace: Sequence[Action], end: World, goal: Property, inputs: Sequence[Action]
) -> Exemption | None:
    """Return why a goal need not be reachable at the end of a run, or None if it is owed there.

    Progress is due only once crashed nodes have recovered, if they can, oracles have reported the
    others, and clients have repeated a request that was refused or ignored, or that a failed node
    had.

    `trace` leads from `start` to `end`, and `inputs` has the requests that clients may repeat.
    """
    model = start.rules.model
    violated = list_violated_assumptions(start, trace)
    if initial_breach := find_excess_faults(start):
        violated.add(initial_breach.assumption)
    faults = list_excuses(trace, start.down, end.down, end.corrupt)
    if violated & goal.needs or faults & goal.excuses or goal.name in model.gives_up:
        return "not_promised"
    asks = [action for action in inputs if isinstance(action, Ask)]
    failed_for_good = end.corrupt if model.recovery else end.corrupt | end.down
    if asks and all(ask.pid in failed_for_good for ask in asks):  # no client is left
        return "not_promised"
    if faults & NODE_FAULTS:
        return "failed_node" if _do_retries_help(end, goal, asks) else None
    # After a refusal all requests may be repeated, and otherwise only the ignored ones.
    if not has_refusal(start, trace):
        asks = list_ignored(start, trace, asks)
        if not asks:
            return None
    return "refused_request" if _do_retries_help(end, goal, asks) else None


def _is_refusal(node_steps: Iterable[NodeStep]) -> bool:
    """Check whether one of these steps answers a request by refusing it."""
    outputs = (e.output for each in node_steps for e in each.effects if type(e) is Emit)
    return any(rule and rule.refusal for rule in map(reply_rule, outputs))


def has_refusal(world: World, actions: Sequence[Action]) -> bool:
    """Check whether a request is refused in this run, or in up to RETRY_STEPS steps after it.

    Those steps take the first enabled action, since a refusal may still be in flight.
    """
    for n in range(len(actions) + RETRY_STEPS):
        action = actions[n] if n < len(actions) else next(enabled_actions(world), None)
        if action is None:
            break
        done = perform(world, action)
        if _is_refusal(done.node_steps):
            return True
        world = done.world
    return False


def list_ignored(world: World, trace: Iterable[Action], asks: Sequence[Ask]) -> list[Ask]:
    """Return those of `asks` that change nothing in this run, as at a node that no longer leads."""
    ignored = []
    for action in trace:
        done = perform(world, action)
        if isinstance(action, Ask) and action in asks and not done.has_effect(world, action.pid):
            ignored.append(action)
        world = done.world
    return ignored


def _do_retries_help(world: World, goal: Property, asks: Sequence[Ask]) -> bool:
    """Check whether `_run_retries` reaches the goal. A step that fails counts as no."""
    try:
        return _run_retries(world, goal, asks)
    except CannotStep:  # a handler need not accept a request twice
        return False


def _run_retries(world: World, goal: Property, asks: Sequence[Ask]) -> bool:
    """Recover the crashed nodes or announce a view without them, and then repeat the requests up
    to RETRIES times. Return whether the fault-free steps in between reach the goal.
    """
    random = Random(0)
    if world.rules.model.recovery:
        for pid in sorted(world.down):
            world = step(world, Recover(pid))
    batches = [_list_view_changes(world)] + [asks] * RETRIES
    for requests in batches:
        for ask in (*oracle_reports(world), *requests):
            if ask.pid not in world.down | world.corrupt | world.choosing:
                world = step(world, ask)
        for _ in range(RETRY_STEPS):
            if goal(world):
                return True
            actions = [*enabled_actions(world), *required_inputs(world)]
            if not actions:
                break
            deliveries = [action for action in actions if isinstance(action, Deliver)]
            world = step(world, random.choice(deliveries or actions))
    return False


def _list_view_changes(world: World) -> Sequence[Ask]:
    """Return the input that removes the crashed nodes from the group, if the protocol has views."""
    up = [pid for pid in world.rules.pids if pid not in world.down]
    members = tuple(pid for pid in up if can_handle(world.nodes[pid], NewView))
    return [Ask(members[0], NewView(members))] if members and world.down else []
