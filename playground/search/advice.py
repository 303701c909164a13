"""Advice on the declarations that exempt a protocol from a failure.

An exemption makes a failure pass, and fixes nothing. So one is suggested only where the protocol
leaves it open whether it is meant to handle the run, and always with what it would give up.

Most models leave nothing open. A loss happens only on links that are declared lossy, and without
recovery every crash that the model allows is a permanent one.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from playground.catalog.changes import runs_change
from playground.core import Action, CannotStep, Recover, World
from playground.model_checker.errors import SearchError, Stopped
from playground.model_checker.liveness.refusals import may_be_refused
from playground.model_checker.timekeeping import run_until_deadline
from playground.protocol import Property, Role
from playground.protocol.roles import stack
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
            "crash in stable fields. Only if crashed nodes never return, declare recovery=False in "
            "the model; that gives up every promise after a restart."
        )


def _expects_recovery(world: World) -> bool:
    """Check the base classes too, since a variant may have removed what they keep."""
    parts = (part for node in world.nodes.values() for _, part in stack(node))
    roles = {base for part in parts for base in type(part).__mro__ if issubclass(base, Role)}
    has_provision = any(role.stable_fields or role.recover is not Role.recover for role in roles)
    return has_provision or runs_change(world.nodes.values())


def advise_on_waiting(end: Session, goal: Property) -> Iterator[str]:
    """Describe the choice if a goal waits only for a recovery. A model with recovery allows that
    design, unless its `resilience` says that the other nodes suffice.
    """
    model = end.world.rules.model
    if not (model.recovery and end.world.down) or model.resilience:
        return
    with suppress(Stopped):
        stall = run_until_deadline(end.foresee()).stalls.get(goal.name)
        if stall and stall.until and stall.until.recovers:
            # `unless` replaces the excuses that the goal has.
            excuses = ", ".join(f'"{each}"' for each in sorted({*goal.excuses, "permanent crash"}))
            yield (
                f"If the protocol should work without {join_words(stall.until.recovers)}, fix it. "
                f"If it waits by design, declare {goal.name} = {goal.name}.unless({excuses}); that "
                "gives up the goal whenever any node stays down, and hides every bug of that kind."
            )


def advise_on_refusals(end: Session, goal: Property) -> Iterator[str]:
    """Point out a dead end that asking again may end, after an output of unknown meaning."""
    with suppress(Stopped, SearchError, CannotStep):
        if may_be_refused(end.world, (), goal, end.state.summarise_past()):
            yield (
                "If an output tells its client to ask again, declare it with "
                "@answers(..., refusal=True); that gives up the goal for a client that does not."
            )
