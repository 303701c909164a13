"""Known bugs of Chord: flaws of the published design (Zave, 2012, figures 5 and 7)."""

from playground.protocol import Pid, breaks
from protocols.substrate.chord import Node, Notify, successor_of


@breaks("one_ordered_ring", search="chord_disorder --until 4 --crashes 3 --timers 0")
class PublishedStabilize(Node):
    """Stabilization as published in 2001 replaces only the first successor, and leaves the rest of
    the list to a later step. Until then the list skips the old successor. If new members fail in
    that window, the ring can lose its order or split, and it never recovers.
    """

    def switch_successor(self, closer: Pid, refreshed: tuple[Pid, ...]) -> None:
        self.successors = (closer, *self.successors[1:])
        self.send(Notify(), to=closer)


def _list_join_needs(ring: tuple[int, ...], joining: tuple[int, ...], r: int) -> str:
    """The stable base never fails, so a joining node needs a successor outside it."""
    base, others = [f"n{i}" for i in ring[: r + 1]], {*ring[r + 1 :], *joining}
    if any(successor_of(j, [*base, f"n{k}"]) == f"n{k}" for j in joining for k in others - {j}):
        return ""
    return "ring=(0,18,40) joining=(7,9) r=2"


@breaks("connected_appendages", search="chord_lost_join --until 1", needs=_list_join_needs)
class PublishedJoin(Node):
    """A join as published in 2001 takes the result of its lookup as the only successor, without
    contacting it. If that node has failed, the new member never reaches the ring.
    """

    def join_at(self, successor: Pid) -> None:
        self.successors = (successor,)
        self.finish_join()
