"""Lists the races of a run, the most informative first.

A candidate is a message and a step that it could have preceded, its rival (see `race`). A minimal
counterexample needs every one of its steps, so several races may each avoid the failure in their
other order. The ranking prefers the order that an author least expects: a message that was
overtaken, as when p sends to q and then to r, r forwards to q, and r's message arrives first. Among
equals, it prefers the message that does the harm, whose late arrival sets off a clashing fact.

Ranks compare field by field, and the highest wins. They only decide which candidates are tried, and
in which order. Whether a race is real is decided by a replay (see `search`), so a poor rank can
make an explanation less helpful, but never false.

A step is given by its index, and `order` is the happened-before relation (`CausalOrder`).
"""

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, Crash, Elapse, Fire, Recover
from playground.protocol import Pid
from playground.protocol.detector import Accuse
from playground.session.transitions import is_choice
from playground.why.faults import Fault
from playground.why.races.causal_order import CausalOrder, find_node
from playground.why.run import Lineage, RecordedStep

DELAYS = frozenset({"drop", "duplicate", "reorder", "timing"})
"""The faults that only decide when a message arrives, if at all."""


class RaceRank(NamedTuple):
    """What makes a race worth naming, the most important first.

    under_way  the message, or one that led to it, was in flight, so that no timer must fire sooner
    overtaken  a step that led to the message also led to the rival, by as many messages or more
    at_fault   the race is with a crash or suspicion that the schedule needs, or with a known bug
    direct     the rival is a step of the receiver
    harms      its arrival establishes a clashing fact, itself or through the messages that follow
    older      the message was sent before the one that the rival delivers, if any
    arrives    the message does arrive in the run, so it is late and not merely missing
    delay      the number of steps from the sending to the rival
    """

    under_way: bool
    overtaken: bool
    at_fault: bool
    direct: bool
    harms: bool
    older: bool
    arrives: bool
    delay: int


class Candidate(NamedTuple):
    """A race that may explain the failure: `message` could have arrived before the step `rival`.

    with_follow_ups  the messages that follow from it must precede the rival too, as when it goes
                     to another node than the rival's
    """

    rank: RaceRank
    message: Lineage
    rival: int
    with_follow_ups: bool


class Clues(NamedTuple):
    """What the rest of the explanation has found.

    needed    the faults that the schedule needs
    decisive  the steps at which the correct code avoids the failure
    clashing  the steps that establish the facts that clash
    """

    needed: Sequence[Fault]
    decisive: Collection[int]
    clashing: Collection[int]


def list_candidates(order: CausalOrder, rivals: range, clues: Clues) -> list[Candidate]:
    """Return the races with a step in `rivals`, the best first, and on a tie the latest first."""
    ranker = _Ranker(order, rivals, clues)
    races = (ranker.rank(each, rival) for rival in rivals for each in _list_racing(order, rival))
    worth_naming = filter(ranker.adds_to_clues, races)
    return sorted(worth_naming, key=lambda each: (each.rank, each.rival), reverse=True)


def could_precede(order: CausalOrder, message: Lineage, rival: int) -> bool:
    """Check whether a message could have arrived before a step that it did not precede.

    Its sending must not depend on that step. It may depend on later steps, which would then be
    taken earlier too, but not on a later input, crash or recovery.
    """
    past = order.past(message.sent_at)
    # `arrival` has the step that delivers a message. One that never arrives counts as last.
    if order.arrival.get(message, len(order.steps)) <= rival or rival in past:
        return False
    causes = (order.steps[index].action for index in past if index > rival)
    return not any(isinstance(action, Ask | Crash | Recover) for action in causes)


def is_timeout(step: RecordedStep) -> bool:
    return isinstance(step.action, Fire) and not is_choice(step.action)


def find_suspect(step: RecordedStep) -> Pid | None:
    """Return the node that crashes in a step, or is suspected."""
    match step.action:
        case Crash(pid) | Ask(_, Accuse(who=pid)):
            return pid
    return None


def _list_racing(order: CausalOrder, rival: int) -> Iterator[Lineage]:
    """Yield the messages that race with a step.

    A crash point would interrupt another step if a message came in between, so it has no rivals.
    """
    step = order.steps[rival]
    if step.before.world.crash_points or step.after.world.crash_points:
        return
    for message, envelope in order.sent.items():
        if envelope == step.delivered:  # swapping equal messages changes nothing
            continue
        if _may_affect(order, message, rival) and could_precede(order, message, rival):
            yield message


def _may_affect(order: CausalOrder, message: Lineage, rival: int) -> bool:
    """Check whether a message goes to the rival's node, or one that follows from it might."""
    step = order.steps[rival]
    node = find_node(step)
    if node == message.route.dst:
        return True
    # It goes to another node, so it can only matter through the messages that it triggers there.
    if message.sent_at >= rival:
        return False
    if is_timeout(step) or find_suspect(step) or isinstance(step.action, Elapse):
        return True
    # If the message arrives in the run, then those that follow from it are candidates themselves.
    if node is None or message in order.arrival:
        return False
    # Messages of one broadcast, and the replies to them, are meant to arrive in any order.
    return message.sent_at not in order.trace_back(step.message)


class _Ranker:
    """Ranks the races of one run, in the light of what the other analyses have found."""

    def __init__(self, order: CausalOrder, rivals: range, clues: Clues) -> None:
        self._order = order
        steps = order.steps
        # The needed faults that explain the failure in another way than by a race.
        self._faults = [fault for fault in clues.needed if fault.kind not in DELAYS]
        self._decisive = {index for index in rivals if steps[index].number in clues.decisive}
        self._has_bug = bool(clues.decisive)
        self._end = rivals.stop
        facts = [index for index in rivals if steps[index].number in clues.clashing]
        self._harmful = set(facts).union(*(order.trace_back(steps[i].message) for i in facts))

    def adds_to_clues(self, candidate: Candidate) -> bool:
        """Check whether a race is worth naming. If a known bug or a fault explains the run, it must
        involve that, or have a message that was plainly late.
        """
        rank = candidate.rank
        if self._has_bug:
            overtaker = self._order.find_overtaker(candidate.message, candidate.rival)
            return rank.at_fault or (rank.overtaken and overtaker is not None)
        return rank.at_fault or rank.overtaken or not self._faults

    def rank(self, message: Lineage, rival: int) -> Candidate:
        order = self._order
        step = order.steps[rival]
        direct = find_node(step) in (message.route.dst, None)  # None if no one node takes it
        later_causes = (order.steps[i] for i in order.past(message.sent_at) if i > rival)
        under_way = not any(map(is_timeout, later_causes))
        arrival = order.arrival.get(message, self._end)
        # A delivery is as old as its message.
        rival_began = step.message.sent_at if step.message else rival
        rank = RaceRank(
            under_way=under_way,
            overtaken=under_way and direct and _is_overtaken(order, message, rival),
            at_fault=self._is_at_fault(message, rival),
            direct=direct,
            harms=arrival in self._harmful,
            older=message.sent_at < rival_began,
            arrives=arrival < self._end,
            delay=rival - message.sent_at,
        )
        return Candidate(rank, message, rival, with_follow_ups=not direct)

    def _is_at_fault(self, message: Lineage, rival: int) -> bool:
        """Check whether a race involves a step where the known bug matters, or else a fault."""
        if self._has_bug:
            return rival in self._decisive or self._order.arrival.get(message) in self._decisive
        return any(_is_involved(self._order, fault, message, rival) for fault in self._faults)


def _is_overtaken(order: CausalOrder, message: Lineage, rival: int) -> bool:
    """Check whether a message took a path no longer than its rival's, and still came second.

    The two paths fork at the last step that led to the message and happens before the rival. Their
    lengths are the numbers of messages from there. If both are unbroken chains of messages, the
    rival's must be longer: replies to one broadcast are meant to arrive in any order.
    """
    past = order.past(rival)
    for hops, fork in enumerate(order.trace_back(message), 1):
        if fork in past:
            # `past` has for each step the longest chain of messages from it to the rival.
            rival_hops = past[fork]
            is_rival_in_chain = fork in order.trace_back(order.steps[rival].message)
            return rival_hops > hops if is_rival_in_chain else rival_hops >= hops
    return False


def _is_involved(order: CausalOrder, fault: Fault, message: Lineage, rival: int) -> bool:
    """Check whether a crash or suspicion concerns either end of a race, or led to the rival."""
    suspect = find_suspect(fault.step)
    if suspect is None or fault.step_index > rival:
        return False
    return suspect in message.route.link or fault.step_index in order.past(rival)
