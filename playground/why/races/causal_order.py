"""The happened-before relation (Lamport 1978) on the moves of a recorded run, given by index.

A move happens before the next move of the same node, and before a move that acts on a message
which it sent. One pass over the run computes each move's *past*: the union of the pasts of those
two predecessors, and the move itself. With each earlier move goes its number of *hops*, the most
messages on any path from it, by which the ranking tells a short path from a long one.
"""

from playground.core import Ask, Crash, Envelope, Fire, Recover
from playground.protocol import Pid
from playground.session.transitions import MessageAction
from playground.why.run import Lineage, Move, RecordedRun


class CausalOrder:
    """Relates the moves from `first` on. Earlier ones are all treated like the start.

    A move is a step of the run. A message is given by its `Lineage`, whose `move` sent it.

    sent     the messages that are in flight at `first`, or are sent later
    arrival  the move that delivers a message
    loss     the move that drops it
    """

    def __init__(self, run: RecordedRun, first: int) -> None:
        self.moves = run.moves
        self.indices = range(first, len(run.moves))
        self.sent: dict[Lineage, Envelope] = {}
        self.arrival: dict[Lineage, int] = {}
        self.loss: dict[Lineage, int] = {}
        self._hops: dict[int, dict[int, int]] = {}  # the result of `past` for each move
        latest: dict[Pid | None, int] = {}  # the last move of each node so far
        for key, flight in run.moves[first].before.flights.items():
            self.sent[run.origins[key]] = flight.envelope
        for index in self.indices:
            pid = find_node(run.moves[index])
            self._record_messages(run, index)
            self._hops[index] = self._count_hops(index, latest.get(pid) if pid else None)
            latest[pid] = index

    def _record_messages(self, run: RecordedRun, index: int) -> None:
        move = run.moves[index]
        for key in range(move.before.keys, move.after.keys):
            if key in move.after.flights:
                self.sent[run.origins[key]] = move.after.flights[key].envelope
        match move.action:
            case MessageAction("deliver") if move.message:
                self.arrival[move.message] = index
            case MessageAction("drop") if move.message:
                self.loss[move.message] = index

    def _count_hops(self, index: int, previous: int | None) -> dict[int, int]:
        """Return the moves that happen before one, each with the most messages on a path to it.

        `previous` is the preceding move of the same node, if any.
        """
        hops = {**self._hops[previous]} if previous is not None else {}
        if message := self.moves[index].message:
            for earlier, count in self.past(message.move).items():
                hops[earlier] = max(count + 1, hops.get(earlier, 0))
        return {**hops, index: 0}

    def past(self, index: int) -> dict[int, int]:
        """Return a move and those that happen before it, each with the length of the longest
        chain of messages from there.
        """
        return self._hops.get(index, {index: 0})

    def trace_back(self, message: Lineage | None) -> list[int]:
        """Return the move that sent a message, the one that sent its trigger, and so on."""
        chain: list[int] = []
        while message is not None:
            chain.append(message.move)
            message = self.moves[message.move].message if message.move in self.indices else None
        return chain

    def find_overtaker(self, message: Lineage, last: int) -> int | None:
        """Return the first move up to `last` that delivers a younger message of the same link."""
        younger = (
            index
            for other, index in self.arrival.items()
            if other.route.link == message.route.link and other.move > message.move
        )
        return next((index for index in younger if index <= last), None)


def find_node(move: Move) -> Pid | None:
    """Return the node that takes a move, or None if it is a move of the network or of time."""
    if move.delivered:
        return move.delivered.dst
    return move.action.pid if isinstance(move.action, Ask | Fire | Crash | Recover) else None
