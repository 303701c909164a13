"""What a run has done that bears on its goals, and that its last world does not show."""

from collections.abc import Iterable

from playground.core.actions import Action, Ask, Crash, Drop, StartCrash
from playground.core.assumptions import find_breaches, find_excess_faults
from playground.core.crash_bounds import note_reboot
from playground.core.requests import Requests, record_step
from playground.core.step import perform
from playground.core.world import World
from playground.protocol import Pid
from playground.protocol.detector import Accuse
from playground.protocol.model import Assumption
from playground.protocol.properties import Excuse
from playground.values import Record


class Past(Record):
    """A summary of a run so far. It is all that a search from the middle knows of the beginning.

    faults    the kinds of fault that cannot be undone, named as in `Property.unless`
    breached  the assumptions of the model that the run has broken
    rebooted  the recovered nodes whose crash counts as a Byzantine fault
    requests  the recent requests, with their answers
    """

    faults: frozenset[Excuse] = frozenset()
    breached: frozenset[Assumption] = frozenset()
    rebooted: frozenset[Pid] = frozenset()
    requests: Requests = ()

    @property
    def has_failed_node(self) -> bool:
        """Whether a node has crashed or turned traitor, and so may have lost a request."""
        return not self.faults.isdisjoint({"crash", "traitor"})

    def follow(self, world: World, trace: Iterable[Action]) -> tuple[World, Past]:
        """Take these actions from the run's last world. Return the world and the past then."""
        excess = find_excess_faults(world, self.rebooted)
        breached = self.breached | ({excess.assumption} if excess else set())
        faults = self.faults | list_excuses((), world.down, (), world.corrupt)
        rebooted = self.rebooted
        requests = self.requests
        for action in trace:
            done = perform(world, action)
            breached |= {each.assumption for each in find_breaches(world, action, done, rebooted)}
            rebooted = note_reboot(rebooted, world, action)
            requests = record_step(requests, world, action, done)
            world = done.world
            faults |= list_excuses((action,), world.down, (), world.corrupt)
        return world, Past(faults, breached, rebooted, requests)


def list_excuses(
    actions: Iterable[Action], began_down: object, down: object, corrupt: object
) -> set[Excuse]:
    """Name the faults of a run as `Property.unless` does.

    `began_down`, `down` and `corrupt` are the nodes that were down at the start, are down now, and
    are Byzantine. It only matters whether there are any, so each may be a set, a mask or a Boolean.
    """
    kinds = {type(action.input if isinstance(action, Ask) else action) for action in actions}
    happened: dict[Excuse, object] = {
        "crash": Crash in kinds or StartCrash in kinds or began_down,
        "permanent crash": down,
        "loss": Drop in kinds,
        "suspicion": Accuse in kinds,
        "traitor": corrupt,
    }
    return {excuse for excuse, found in happened.items() if found}
