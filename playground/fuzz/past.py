"""What the steps before a campaign's start mean for its goals."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from playground.core import Ask
from playground.model_checker.liveness.dead_ends import (
    NODE_FAULTS,
    Exemption,
    is_refusal,
    list_excuses,
)
from playground.protocol import Property
from playground.protocol.detector import Oracle
from playground.search.inputs import parse_inputs
from playground.session.session import Session


def find_past_exemptions(session: Session, properties: Iterable[Property]) -> dict[str, Exemption]:
    """Return the goals that may need a further request because of the session's run so far.

    A world does not show that a node has crashed and recovered, or that a request was refused.
    """
    goals = [p for p in properties if p.kind == "eventually"]
    if not (goals and session.state.step):
        return {}
    world = session.history.at(0).world
    actions = []
    has_crash = is_refused = False
    for _, result in session.history.skim(1, session.state.step):
        if isinstance(result.action, Ask) and not isinstance(result.action.input, Oracle):
            is_refused |= not result.step.has_effect(world, result.action.pid)
        is_refused |= is_refusal(result.step.node_steps)
        world = result.state.world
        has_crash |= bool(world.down)
        if result.action is not None:
            actions.append(result.action)
    faults = list_excuses(actions, has_crash, world.down, world.corrupt)
    exemptions: dict[str, Exemption] = {}
    for goal in goals:
        if faults & goal.excuses:
            exemptions[goal.name] = "not_promised"
        elif faults & NODE_FAULTS:
            exemptions[goal.name] = "failed_node"
        elif is_refused:
            exemptions[goal.name] = "refused_request"
    return exemptions


def lacks_requests(session: Session, coming: Iterable[Ask]) -> bool:
    """Check whether the inputs so far and to come leave out a part of the protocol's workload, for
    which a goal may rightly wait. Only the node and the kind of an input count.
    """
    made = (action for action in session.history.actions() if isinstance(action, Ask))
    return not _count_kinds(parse_inputs(session)) <= _count_kinds([*made, *coming])


def _count_kinds(asks: Iterable[Ask]) -> Counter[tuple[str, type]]:
    return Counter((ask.pid, type(ask.input)) for ask in asks)
