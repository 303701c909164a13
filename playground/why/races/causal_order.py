"""The happened-before relation (Lamport 1978) on the steps of a recorded run, given by index.

A step happens before the next step of the same node, and before a step that acts on a message
which it sent. One pass over the run computes each step's causal past: the union of the pasts of
those two predecessors, and the step itself. With each earlier step goes its number of hops, the
most messages on any path from it, by which the ranking tells a short path from a long one.
"""

from playground.core import Ask, Crash, Envelope, Fire, Recover
from playground.protocol import Pid
from playground.session.transitions import MessageAction
from playground.why.run import Lineage, RecordedRun, RecordedStep


class CausalOrder:
    """Relates the steps from `first` on. Earlier ones are all treated like the start.

    sent     the messages that are in flight at `first`, or are sent later
    arrival  the step that delivers a message
    loss     the step that drops it
    """

    def __init__(self, run: RecordedRun, first: int) -> None:
        self.steps = run.steps
        self.indices = range(first, len(run.steps))
        self.sent: dict[Lineage, Envelope] = {}
        self.arrival: dict[Lineage, int] = {}
        self.loss: dict[Lineage, int] = {}
        self._hops: dict[int, dict[int, int]] = {}  # the result of `past` for each step
        latest: dict[Pid | None, int] = {}  # the last step of each node so far
        for key, flight in run.steps[first].before.flights.items():
            self.sent[run.lineages[key]] = flight.envelope
        for index in self.indices:
            pid = find_node(run.steps[index])
            self._record_messages(run, index)
            self._hops[index] = self._count_hops(index, latest.get(pid) if pid else None)
            latest[pid] = index

    def _record_messages(self, run: RecordedRun, index: int) -> None:
        step = run.steps[index]
        for key in range(step.before.keys, step.after.keys):
            if key in step.after.flights:
                self.sent[run.lineages[key]] = step.after.flights[key].envelope
        match step.action:
            case MessageAction("deliver") if step.message:
                self.arrival[step.message] = index
            case MessageAction("drop") if step.message:
                self.loss[step.message] = index

    def _count_hops(self, index: int, previous: int | None) -> dict[int, int]:
        """Return the steps that happen before one, each with the most messages on a path to it.

        `previous` is the preceding step of the same node, if any.
        """
        hops = {**self._hops[previous]} if previous is not None else {}
        if message := self.steps[index].message:
            for earlier, count in self.past(message.sent_at).items():
                hops[earlier] = max(count + 1, hops.get(earlier, 0))
        return {**hops, index: 0}

    def past(self, index: int) -> dict[int, int]:
        """Return a step and those that happen before it, each with the length of the longest
        chain of messages from there.
        """
        return self._hops.get(index, {index: 0})

    def trace_back(self, message: Lineage | None) -> list[int]:
        """Return the step that sent a message, the one that sent its trigger, and so on."""
        chain: list[int] = []
        while message is not None:
            index = message.sent_at
            chain.append(index)
            message = self.steps[index].message if index in self.indices else None
        return chain

    def find_overtaker(self, message: Lineage, last: int) -> int | None:
        """Return the first step up to `last` that delivers a younger message of the same link."""
        younger = (
            index
            for other, index in self.arrival.items()
            if other.route.link == message.route.link and other.sent_at > message.sent_at
        )
        return next((index for index in younger if index <= last), None)


def find_node(step: RecordedStep) -> Pid | None:
    """Return the node that takes a step, or None if it is a step of the network or of time."""
    if step.delivered:
        return step.delivered.dst
    return step.action.pid if isinstance(step.action, Ask | Fire | Crash | Recover) else None
