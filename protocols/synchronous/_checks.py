"""Checks that several synchronous protocols share."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any, TypeVar

from playground.protocol import Clash, Pid, Role, System, Verdict, always, byzantine
from playground.protocol.byzantine import Command
from playground.protocol.model import LOCK_STEP
from playground.protocol.observations import NodeStep, Observation
from playground.protocol.properties import Property

R = TypeVar("R", bound=Role)


def require_decision(
    role: type[R], decisions: Observation[Any], is_due: Callable[[R], bool], doc: str
) -> Property:
    """Return the property that a correct, running node has decided once its decision is due."""

    @always(sees=[decisions], needs=LOCK_STEP, label="Round bound")
    def round_bound(system: System) -> Verdict:
        undecided = {node.pid for node in system.correct(role)}
        undecided -= {pid for pid, _ in system.seen(decisions)}
        for node in system.up(role):
            if node.pid in undecided and is_due(node):
                return Clash(f"{node.pid} has not decided by the end of the last round")
        return True

    return replace(round_bound, doc=doc)


@dataclass(frozen=True)
class _TimelyOrders(Observation[Command]):
    """Records the orders that a commander is given before round 1. It ignores later ones."""

    is_early: Callable[[Any], bool]

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Command]]:
        node, event = node_step.before, node_step.event
        if isinstance(event, Command) and isinstance(node, self.kind) and self.is_early(node):
            return [(node.pid, event)]
        return ()


def require_given_order(
    validity: Property, commander: type[R], is_early: Callable[[R], bool]
) -> Property:
    """Extend validity (IC2), which takes the commander's decision for its order: that decision
    must be an order that the commander was given while `is_early` held, if there was one.
    """
    orders = _TimelyOrders(commander, is_early)

    def check_commander(system: System) -> Verdict:
        loyal = {c.pid for c in system.correct(commander)} & {c.pid for c in system.up(commander)}
        given = {command.value for _, command in system.seen(orders)}
        for pid, decision in sorted(system.seen(byzantine.decisions), key=repr):
            if pid in loyal and given and decision.value not in given:
                return Clash(f"{pid} was asked to order {min(given)}, but decided {decision.value}")
        return True

    def check(system: System) -> Verdict:
        return validity.check(system) and check_commander(system)

    return replace(validity, check=check, sees=(*validity.sees, orders))
