"""Advice on the declarations that exempt a protocol from a failure.

An exemption makes a failure pass, and fixes nothing. So none is suggested for a fault that the
model allows, and any other comes with what it would give up.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress

from playground.catalog.changes import runs_change
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.liveness.refusals import may_be_refused
from playground.checking.model_checker.timekeeping import run_until_deadline
from playground.core import Action, CannotStep, Recover, World
from playground.core.assumptions import find_dispensable
from playground.protocol import Property, Role
from playground.protocol.execution import stack
from playground.session.session import Session
from playground.text.english import join_words

FURTHER_INPUTS = (
    "The run has inputs beyond the workload. If clients never give those, list theirs with --ask; "
    "that leaves all other inputs untested, and so may hide a bug."
)


def advise_on_recovery(world: World, actions: Iterable[Action]) -> Iterator[str]:
    """Point out a recovery for which no role has made provision. Models allow it by default, so
    their authors may not have meant to.
    """
    recovered = [action.pid for action in actions if isinstance(action, Recover)]
    if recovered and not _expects_recovery(world):
        yield (
            f"{recovered[0]} recovers, but no role has a stable field. Keep what must survive a "
            "crash in stable fields. The model has recovery=True, which is the default."
        )


def _expects_recovery(world: World) -> bool:
    """Check the base classes too, since a variant may have removed what they keep."""
    parts = (part for node in world.nodes.values() for _, part in stack(node))
    roles = {base for part in parts for base in type(part).__mro__ if issubclass(base, Role)}
    has_provision = any(role.stable_fields or role.recover is not Role.recover for role in roles)
    return has_provision or runs_change(world.nodes.values())


def advise_on_waiting(end: Session, goal: Property) -> Iterator[str]:
    """Say why a goal that waits only for a recovery counts as a bug."""
    if not (end.world.down and end.world.rules.model.recovery):
        return
    with suppress(Stopped):
        stall = run_until_deadline(end.compute_outlook()).stalls.get(goal.name)
        awaited = stall.until.recovers if stall and stall.until else []
        if awaited and find_dispensable(end.world).issuperset(awaited):
            yield f"A majority is running without {join_words(awaited)}, so the wait is a failure."


def advise_on_refusals(end: Session, goal: Property) -> Iterator[str]:
    """Point out a dead end that asking again may end, after an output of unknown meaning."""
    with suppress(Stopped, SearchError, CannotStep):
        if may_be_refused(end.world, (), goal, end.state.summarise_past()):
            yield (
                "If an output tells its client to ask again, declare it with "
                "@answers(..., refusal=True); that gives up the goal for a client that does not."
            )
