"""Known bugs of Skeen's algorithm."""

from playground.protocol import Pid, breaks, upon
from protocols.broadcast._total_order import Item, Place
from protocols.broadcast.abcast_skeen import Final, Process, Prop


@breaks("total_order")
class IgnoresOpen(Process):
    """A process delivers a message as soon as its timestamp is final, even if a pending message may
    still precede it.
    """

    def is_next(self, place: Place) -> bool:
        return True


@breaks("total_order", search="--set n=2 --timers 0")
class SmallestWins(Process):
    """The lowest proposal becomes final, although other processes may already have delivered
    messages with higher timestamps.
    """

    @upon(Prop)
    def agree(self, src: Pid, view: int, item: Item, place: Place) -> None:
        known = self.proposals.get(item, frozenset())
        if view == self.view and place not in known:
            self.proposals |= {item: known | {place}}
            if len(known) + 1 == len(self.members):
                self.send(Final(view, item, min(known | {place})), to=self.members)


@breaks("total_order", search="--set n=2 --timers 0")
class IgnoresFinal(Process):
    """A process does not advance its clock to final timestamps, so it proposes stale ones."""

    @upon(Final)
    def finish(self, src: Pid, view: int, item: Item, place: Place) -> None:
        highest = self.highest
        super().finish(src, view, item, place)
        self.highest = highest
