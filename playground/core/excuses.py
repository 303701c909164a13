"""The kinds of fault after which a goal may declare that it is not promised."""

from __future__ import annotations

from collections.abc import Iterable

from playground.core.actions import Action, Ask, Crash, Drop
from playground.protocol.detector import Accuse
from playground.protocol.properties import Excuse


def list_excuses(
    actions: Iterable[Action], began_down: object, down: object, corrupt: object
) -> set[Excuse]:
    """Name the faults of a run as `Property.unless` does.

    `began_down`, `down` and `corrupt` are the nodes that were down at the start, are down now, and
    are Byzantine. It only matters whether there are any, so each may be a set, a mask or a Boolean.
    """
    kinds = {type(action.input if isinstance(action, Ask) else action) for action in actions}
    happened: dict[Excuse, object] = {
        "crash": Crash in kinds or began_down,
        "permanent crash": down,
        "loss": Drop in kinds,
        "suspicion": Accuse in kinds,
        "traitor": corrupt,
    }
    return {excuse for excuse, found in happened.items() if found}
