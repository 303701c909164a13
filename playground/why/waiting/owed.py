"""Keeps those messages of an unblocked run that their senders owe in the blocked one.

An unblocked run soon goes its own way. If it elects another leader, that leader's messages would
let a node go on, although nobody waits for them now. So a sender *owes* a message only if

- it has sent that message in the blocked run, where it is held up or lost;
- it is down, cut off or a traitor, and sends the message before it receives any message that the
  blocked run does not have; or
- it has not answered a request of the receiver, and the message can be the answer: it is of a kind
  that is never broadcast.

For example, a coordinator that recovers sends its decision at once, and so owes it. A follower
sends entries only after it has won new votes, and so does not.
"""

from collections import Counter
from collections.abc import Iterator

from playground.core import Envelope, World
from playground.protocol import Message, Pid
from playground.values import replace
from playground.why.run import route_of
from playground.why.waiting.standstill import Standstill
from playground.why.waiting.unblocked_runs import UnblockedRun, list_missing


def is_absent(other: Pid, pid: Pid, world: World) -> bool:
    return other in world.down or not world.cuts.isdisjoint({(other, pid), (pid, other)})


def list_owed(unblocked: UnblockedRun, standstill: Standstill) -> list[Envelope]:
    """Return the owed messages that arrive in an unblocked run, but not in the blocked one."""
    world = standstill.state.world
    owed = {*standstill.sent}
    broadcasts = {*_list_broadcast_kinds(unblocked)}
    diverged = set[Pid]()
    for taken in unblocked.steps:
        cause = taken.delivered
        if cause and cause not in standstill.sent:
            diverged.add(cause.dst)
        asker = cause.src if cause and cause in standstill.sent else None
        for sent in taken.result.step.sent:
            is_away = sent.src in world.corrupt or is_absent(sent.src, sent.dst, world)
            is_asked = sent.dst == asker or (sent.dst, sent.src) in standstill.unanswered
            is_answer = is_asked and type(sent.message) not in broadcasts
            if is_answer or (is_away and sent.src not in diverged):
                owed.add(sent)
    missing = list_missing(unblocked, standstill)
    found = (each if each in owed else _renew_held_up(each, standstill) for each in missing)
    return [*filter(None, found)]


def _list_broadcast_kinds(unblocked: UnblockedRun) -> Iterator[type[Message]]:
    for taken in unblocked.steps:
        copies = Counter((each.src, each.message) for each in taken.result.step.sent)
        yield from (type(message) for (_, message), count in copies.items() if count > 1)


def _renew_held_up(envelope: Envelope, standstill: Standstill) -> Envelope | None:
    """Return a message for a blocking node in the name of the last sender whose message of that
    kind is held up, if any. The held-up one will not do: a cut-off node keeps raising its term.
    """
    if envelope.dst not in standstill.blocking_nodes:
        return None
    for flight in reversed(standstill.state.in_flight()):
        renewed = replace(envelope, src=flight.envelope.src)
        if route_of(renewed) == route_of(flight.envelope):
            return renewed
    return None
