"""Says for whom a run makes progress: which side of a partition is served, and who waits.

Red is for a request that cannot be answered, and for a goal that is stuck with every node up and
connected. A goal that a crash or a partition holds up, with no such request, is a warning.

A goal is *stuck* if its verdict, its `word`, is "blocked" or "livelock". An `Outlook` has the
verdicts, and what a live run from this state would make of it, such as the requests that it would
never answer. A side is *served* if its own nodes have answered a request during the partition. A
running node is *cut off* if its side has fewer servers than another.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from playground.protocol import Pid
from playground.protocol.replies import reply_rule
from playground.session.outlook import STUCK, Outlook
from playground.session.requests import ClientRequest
from playground.session.state import State
from playground.text.english import join_words
from playground.text.styled_text import Cell
from playground.values import replace
from playground.views.event_text import event_text
from playground.views.partitions import CUT_OFF_LABEL, list_servers, node_list, partition_of
from playground.views.property_rows import PropertyRow
from playground.views.requests import is_refused, request_outcome

SERVICE_VERBS = {"Committed": ("commits", "commit"), "Delivered": ("delivers", "deliver")}
"""What one side and several sides do, by the name of their reply. Others answer requests."""


def qualify_rows(rows: Iterable[PropertyRow], state: State, outlook: Outlook) -> list[PropertyRow]:
    """Add to each stuck goal whom it affects."""
    found = []
    for row in rows:
        if row.word in STUCK:
            text, is_alarming = _qualify_goal(state, outlook, row.name, row.word)
            # A mere warning only restates the note on which side is served, if there is one.
            is_news = is_alarming or not describe_service(state)
            row = replace(row, qualified=(text, "bad" if is_alarming else "warn"), is_news=is_news)
        found.append(row)
    return found


def _qualify_goal(state: State, outlook: Outlook, name: str, word: str) -> tuple[str, bool]:
    """Return a stuck goal's verdict with its circumstances, and whether it is shown in red."""
    if waiting := list_unanswerable(state, outlook):
        return f"{word} for {_name_requests(waiting)}", True
    if name in outlook.detected:  # a live run would reach it after such reports
        return f"{word} until the failure detector reports", False
    if name in outlook.partial:  # it would be reached if the nodes that are cut off did not count
        return f"waits only for {node_list(list_cut_off(state))} (cut off)", False
    if faults := _describe_faults(state):
        return f"{word} while {faults}", False
    return word, True


def _name_requests(requests: Sequence[ClientRequest]) -> str:
    first = requests[0]
    more = f" and {len(requests) - 1} more" if requests[1:] else ""
    return f"{first.pid}'s {event_text(first.input)}{more}"


def list_unanswerable(state: State, outlook: Outlook) -> list[ClientRequest]:
    """Return the requests that wait in vain, without those that an earlier fault has ended.

    A request that a live run leaves unanswered may only be waiting for its turn, as for a lock. So
    it counts only if a goal is stuck, or if a crash or a partition is in its way (`obstructed`).
    """
    unanswered = [(each.pid, each.input) for each in outlook.unanswered]
    is_stuck = not STUCK.isdisjoint(outlook.words.values())
    found = []
    for request in state.requests:
        if request.pending and (request.pid, request.input) in unanswered:
            outcome = request_outcome(request, state)
            awaits_recovery = outcome.fate == "unknown" and request.pid in state.world.down
            is_waiting = outcome.fate == "pending" or awaits_recovery
            if is_waiting and (is_stuck or outcome.obstructed):
                found.append(request)
    return found


def list_notes(state: State, outlook: Outlook) -> list[Cell]:
    """Return what the goals do not tell: who waits in vain, and which side is served."""
    notes = []
    waiting = list_unanswerable(state, outlook)
    if waiting and STUCK.isdisjoint(outlook.words.values()):
        notes.append((f"⊘ {_name_requests(waiting)} cannot be answered", "bad"))
    if service := describe_service(state, waiting):
        notes.append((service, "warn"))
    return notes


def _describe_faults(state: State) -> str:
    world = state.world
    facts = []
    if cut_off := list_cut_off(state):
        facts.append(_state_that(cut_off, CUT_OFF_LABEL))
    elif partition_of(world).split:
        facts.append("the network is split")
    elif world.cuts:
        facts.append("a link is cut")
    if down := [pid for pid in world.rules.pids if pid in world.down]:
        facts.append(_state_that(down, "down"))
    return " and ".join(facts)


def list_cut_off(state: State) -> list[Pid]:
    """Return the running nodes whose side of a partition has fewer servers than another."""
    world = state.world
    cut_off = partition_of(world).cut_off
    return [pid for pid in world.rules.pids if pid in cut_off and pid not in world.down]


def _state_that(pids: Sequence[Pid], condition: str) -> str:
    return f"{node_list(pids)} {'is' if len(pids) == 1 else 'are'} {condition}"


def describe_service(state: State, unanswerable: Sequence[ClientRequest] = ()) -> str:
    """Say which sides have answered a request during the partition, and who is behind; or "".

    This needs no lookahead, so it reads the same while the cluster runs and while it is paused.
    The exception is `unanswerable`: a side is left out if it has such a request of the kind that it
    once answered.
    """
    partition = partition_of(state.world)
    if not partition.split:
        return ""
    answered: dict[tuple[Pid, ...], ClientRequest] = {}
    for side in partition.sides:
        request = _find_answered(state, side)
        if request is not None and not _is_outdated(request, unanswerable):
            answered[side] = request
    if not answered:
        return ""
    side, request = next(iter(answered.items()))
    if len(answered) == 1:
        return _describe_serving_side(state, side, request)
    subject = "both sides" if len(partition.sides) == 2 else join_words(map(node_list, answered))
    _, plural = _find_service_verbs(request)
    return f"{subject} {plural}"


def _describe_serving_side(state: State, side: Sequence[Pid], request: ClientRequest) -> str:
    """Say "the majority commits; p3 is cut off" of the only side that has answered a request."""
    singular, plural = _find_service_verbs(request)
    servers = list_servers(state.world)
    if 2 * len(servers.intersection(side)) > len(servers):
        serves = f"the majority {singular}"
    else:
        serves = f"{node_list(side)} {singular if len(side) == 1 else plural}"
    others = [pid for pid in list_cut_off(state) if pid not in side]
    if not others:
        return serves
    is_behind = _would_reply_too(state, others, request)
    condition = f"{CUT_OFF_LABEL} and behind" if is_behind else CUT_OFF_LABEL
    return f"{serves}; {_state_that(others, condition)}"


def _find_service_verbs(request: ClientRequest) -> tuple[str, str]:
    return SERVICE_VERBS.get(type(request.reply).__name__, ("answers requests", "answer requests"))


def _would_reply_too(state: State, pids: Sequence[Pid], request: ClientRequest) -> bool:
    """Check whether these nodes would give a request's reply as well, if they heard of it.

    They would if any node may output it, as with a broadcast's delivery, and they have the roles of
    nodes that have done so. The request must have been answered.
    """
    nodes = state.world.nodes
    replying_roles = {type(nodes[pid]) for pid in request.replies}
    rule = reply_rule(next(iter(request.replies.values())).output)
    return bool(rule and rule.anywhere) and all(type(nodes[pid]) in replying_roles for pid in pids)


def _is_outdated(answered: ClientRequest, unanswerable: Sequence[ClientRequest]) -> bool:
    """Check whether a later request of the same kind to the same node cannot be answered."""
    later = (each for each in unanswerable if each.step > answered.step)
    return any(
        each.pid == answered.pid and type(each.input) is type(answered.input) for each in later
    )


def _find_answered(state: State, side: Sequence[Pid]) -> ClientRequest | None:
    """Return a request that a side has answered by itself, unless it may since have lost that
    ability: a node is down or a link is cut there, or a later request has failed.
    """
    world = state.world
    has_inner_cut = any(src in side and dst in side for src, dst in world.cuts)
    if has_inner_cut or not world.down.isdisjoint(side):
        return None
    other_sides = {pid for each in partition_of(world).sides for pid in each} - {*side}
    for request in reversed(state.requests):
        # `apart` are the nodes that have been out of reach ever since the request was made.
        if request.pid in side and request.apart == other_sides and request.reply:
            return None if is_refused(request.reply) else request
    return None
