"""Refuses a goal such as "every job finishes", which is true before the first job.

By default a goal must stay true once it holds, so any protocol would violate that one.
"""

from collections.abc import Sequence
from contextlib import suppress

from playground.checking.audit.trial import MAX_RUN_STEPS
from playground.core import Ask, CannotStep, Deliver, World, enabled_actions, step
from playground.protocol import Property
from playground.session.session import Session


def refuse_reopened(session: Session, goal: Property, asks: Sequence[Ask]) -> None:
    """Raise BadInput if a goal holds at the start, until one of these requests undoes it."""
    start = session.first_world
    with suppress(CannotStep):  # it is for the search to report what a handler raises
        for ask in asks if _keeps_holding(goal, start) else ():
            if not _keeps_holding(goal, step(start, ask)):
                raise session.protocol.locate_problem(
                    goal.name,
                    f"the goal {goal.name} holds at the start, and the first "
                    f"{type(ask.input).__name__} undoes it; add lasting=False to its @eventually, "
                    "or lasting=True if it must never become false",
                )


def _keeps_holding(goal: Property, world: World) -> bool:
    """Check that a goal holds now, and while the messages arrive."""
    for _ in range(MAX_RUN_STEPS):
        deliveries = [each for each in enabled_actions(world) if isinstance(each, Deliver)]
        if not (deliveries and goal(world)):
            break
        world = step(world, deliveries[0])
    return bool(goal(world))
