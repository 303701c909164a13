"""Lists the races of a run, the most telling first.

A race is a message and a move that it could have preceded, its rival. A minimal counterexample needs
every one of its steps, so the other order of many a race avoids the failure. The ranking prefers
the orders that an author least expects.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, Crash, Elapse, Fire, Recover
from playground.protocol import Pid
from playground.protocol.detector import Accuse
from playground.session.transitions import is_choice
from playground.why.causal_order import CausalOrder, find_node
from playground.why.faults import Fault
from playground.why.run import Move, Origin

DELAYS = frozenset({"drop", "duplicate", "reorder", "timing"})
"""The faults that only decide when a message arrives, if at all."""


class Rank(NamedTuple):
    """What makes a race worth naming, the most important first.

    overtaken  a move that led to the message also led to the rival, by as many messages or more
    on_link    a younger message of the same sender arrived first
    at_fault   the race is with a crash or suspicion that the schedule needs
    clashes    the rival, or the arrival, set off a clashing fact
    related    a move that led to the message happens before the rival
    direct     the rival is a move of the receiver
    in_flight  the message had been sent before the rival
    rival      the index of the rival, since the last chance tells the most
    """

    overtaken: bool
    on_link: bool
    at_fault: bool
    clashes: bool
    related: bool
    direct: bool
    in_flight: bool
    rival: int


class Candidate(NamedTuple):
    rank: Rank
    message: Origin


def list_candidates(
    order: CausalOrder, rivals: range, needed: Sequence[Fault], fact_steps: Collection[int]
) -> list[Candidate]:
    clashing = [index for index in rivals if order.moves[index].step in fact_steps]
    leading = {i for c in clashing for i in (c, *order.trace_back(order.moves[c].message))}
    faults = [fault for fault in needed if fault.kind not in DELAYS]
    candidates = [
        Candidate(_rank(order, message, rival, faults, leading), message)
        for rival in rivals
        for message in _list_racing(order, rival)
    ]
    if faults:  # they explain the run, unless a message was plainly late as well
        candidates = [each for each in candidates if each.rank.overtaken or each.rank.at_fault]
    return sorted(candidates, key=lambda each: (each.rank, -each.message.move), reverse=True)


def could_precede(order: CausalOrder, message: Origin, rival: int) -> bool:
    """Check whether a message could have arrived before a move, with no input or fault earlier."""
    past = order.past(message.move)
    if order.arrival.get(message, len(order.moves)) <= rival or rival in past:
        return False
    causes = (order.moves[index].action for index in past if index > rival)
    return not any(isinstance(action, Ask | Crash | Recover) for action in causes)


def is_timeout(move: Move) -> bool:
    return isinstance(move.action, Fire) and not is_choice(move.action)


def find_suspect(move: Move) -> Pid | None:
    """Return the node that crashes in a move, or is suspected."""
    match move.action:
        case Crash(pid) | Ask(_, Accuse(who=pid)):
            return pid
    return None


def _list_racing(order: CausalOrder, rival: int) -> Iterator[Origin]:
    """Yield the messages to the rival's node, and those whose answers might have got there."""
    move = order.moves[rival]
    node = find_node(move)
    is_sudden = is_timeout(move) or find_suspect(move) or isinstance(move.action, Elapse)
    for message in order.sent:
        is_under_way = message.move < rival and (is_sudden or message not in order.arrival)
        is_racing = message.route.dst == node or (is_under_way and (node or is_sudden))
        if is_racing and could_precede(order, message, rival):
            yield message


def _rank(
    order: CausalOrder, message: Origin, rival: int, faults: list[Fault], leading: set[int]
) -> Rank:
    direct = find_node(order.moves[rival]) in (message.route.dst, None)
    overtaken, related = _compare_paths(order, message, rival)
    overtaken &= direct
    return Rank(
        overtaken,
        on_link=overtaken and order.find_overtaker(message, rival) is not None,
        at_fault=any(_is_involved(order, fault, message, rival) for fault in faults),
        clashes=not leading.isdisjoint({rival, order.arrival.get(message)}),
        related=related,
        direct=direct,
        in_flight=message.move < rival,
        rival=rival,
    )


def _compare_paths(order: CausalOrder, message: Origin, rival: int) -> tuple[bool, bool]:
    """Return whether a message was overtaken, and whether it is related to its rival.

    The two paths fork at the last move that led to the message and happens before the rival. Fellow
    replies to one broadcast are not related: they are meant to arrive in any order.
    """
    chain, past = order.trace_back(message), order.past(rival)
    for hops, fork in enumerate(chain, 1):
        if fork in past:
            related = fork not in order.trace_back(order.moves[rival].message)
            return past[fork] > hops or (past[fork] == hops and related), related
    return False, False


def _is_involved(order: CausalOrder, fault: Fault, message: Origin, rival: int) -> bool:
    """Check whether a crash or suspicion concerns either end of a race, or led to the rival."""
    suspect = find_suspect(fault.move)
    if suspect is None or fault.position > rival:
        return False
    return suspect in message.route[:2] or fault.position in order.past(rival)
