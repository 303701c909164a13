"""Says for whom a run makes progress: which side of a partition is served, and who waits.

Red is for a request that cannot be answered, and for a goal that is stuck with every node up and
connected. A goal that a crash or a partition holds up, with no such request, is a warning.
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
from playground.views.partitions import CUT_OFF_LABEL, list_servers, node_list, partition_of
from playground.views.requests import is_refused, request_outcome
from playground.views.view import PropertyRow, event_text

SERVICE_VERBS = {"Committed": ("commits", "commit"), "Delivered": ("delivers", "deliver")}
"""What one side and several sides do, by the name of their reply. Others answer requests."""


def qualify_rows(rows: Iterable[PropertyRow], state: State, outlook: Outlook) -> list[PropertyRow]:
    """Add to each stuck goal whom it affects."""
    found = []
    for row in rows:
        if row.word in STUCK:
            verdict = _qualify_goal(state, outlook, row.name, row.word)
            is_news = verdict[1] == "bad" or not describe_service(state)
            row = replace(row, qualified=verdict, is_news=is_news)
        found.append(row)
    return found


def _qualify_goal(state: State, outlook: Outlook, name: str, word: str) -> Cell:
    if waiting := list_unanswerable(state, outlook):
        return f"{word} for {_name_requests(waiting)}", "bad"
    if name in outlook.partial and name not in outlook.detected:
        return f"waits only for {node_list(list_cut_off(state))} (cut off)", "warn"
    if name in outlook.detected:
        return f"{word} until the failure detector reports", "warn"
    if faults := _describe_faults(state):
        return f"{word} while {faults}", "warn"
    return word, "bad"


def _name_requests(requests: Sequence[ClientRequest]) -> str:
    first = requests[0]
    more = f" and {len(requests) - 1} more" if requests[1:] else ""
    return f"{first.pid}'s {event_text(first.input)}{more}"


def list_unanswerable(state: State, outlook: Outlook) -> list[ClientRequest]:
    """Return the requests that wait in vain, without those that an earlier fault has ended.

    Unless a goal is stuck, a fault must be in a request's way: it may only wait for its turn.
    """
    waiting = [(each.pid, each.input) for each in outlook.unanswered]
    stuck = not STUCK.isdisjoint(outlook.words.values())
    found = []
    for each in state.requests:
        if each.pending and (each.pid, each.input) in waiting:
            outcome = request_outcome(each, state)
            waits = outcome.sign == "…" or (outcome.sign == "?" and each.pid in state.world.down)
            found += [each] if waits and (stuck or outcome.obstructed) else []
    return found


def list_notes(state: State, outlook: Outlook) -> list[Cell]:
    """Return what the goals do not tell: who waits in vain, and which side is served."""
    notes = []
    waiting = list_unanswerable(state, outlook)
    if waiting and STUCK.isdisjoint(outlook.words.values()):
        notes.append((f"⊘ {_name_requests(waiting)} cannot be answered", "bad"))
    return [*notes, (service, "warn")] if (service := describe_service(state, waiting)) else notes


def _describe_faults(state: State) -> str:
    world = state.world
    partition = partition_of(state.world)
    down = [pid for pid in world.rules.pids if pid in world.down]
    apart = list_cut_off(state)
    network = "the network is split" if partition.split else "a link is cut" if world.cuts else ""
    facts = _state_of(apart, CUT_OFF_LABEL) or network, _state_of(down, "down")
    return " and ".join(fact for fact in facts if fact)


def list_cut_off(state: State) -> list[Pid]:
    world = state.world
    labels = partition_of(state.world).labels
    return [p for p in world.rules.pids if labels.get(p) == CUT_OFF_LABEL and p not in world.down]


def _state_of(pids: Sequence[Pid], words: str) -> str:
    return f"{node_list(pids)} {'are' if pids[1:] else 'is'} {words}" if pids else ""


def describe_service(state: State, unanswerable: Sequence[ClientRequest] = ()) -> str:
    """Say which sides have answered a request during the partition, and who is behind; or "".

    This needs no lookahead, so it reads the same while the cluster runs and while it is paused.
    Only a side that can no longer answer the request that it once did is left out.
    """
    world = state.world
    partition = partition_of(state.world)
    proofs = {side: found for side in partition.sides if (found := _find_proof(state, side))}
    proofs = {side: p for side, p in proofs.items() if not _is_outdated(p, unanswerable)}
    if not partition.split or not proofs:
        return ""
    first, *others = proofs
    one, many = SERVICE_VERBS.get(
        type(proofs[first].reply).__name__, ("answers requests", "answer requests")
    )
    servers = list_servers(world)
    if others:
        every = len(proofs) == len(partition.sides) == 2
        subject = "both sides" if every else join_words(map(node_list, proofs))
        return f"{subject} {many}"
    if 2 * len(servers.intersection(first)) > len(servers):
        serves = f"the majority {one}"
    else:
        serves = f"{node_list(first)} {many if first[1:] else one}"
    apart = [p for p in list_cut_off(state) if p not in first]
    replies = proofs[first].replies
    # Only a node that would give the same reply can be behind.
    roles = {type(world.nodes[pid]) for pid in replies}
    rule = reply_rule(next(iter(replies.values())).output)
    behind = rule and rule.anywhere and all(type(world.nodes[pid]) in roles for pid in apart)
    rest = _state_of(apart, f"{CUT_OFF_LABEL} and behind" if behind else CUT_OFF_LABEL)
    return f"{serves}; {rest}" if rest else serves


def _is_outdated(proof: ClientRequest, unanswerable: Sequence[ClientRequest]) -> bool:
    later = (each for each in unanswerable if each.step > proof.step and each.pid == proof.pid)
    return any(type(each.input) is type(proof.input) for each in later)


def _find_proof(state: State, side: Sequence[Pid]) -> ClientRequest | None:
    """Return a request that a side has answered by itself, unless it may since have lost that
    ability: a node is down or a link is cut there, or a later request has failed.
    """
    beyond = {pid for other in partition_of(state.world).sides for pid in other} - {*side}
    own = (r for r in state.requests[::-1] if r.pid in side and r.apart == beyond and r.reply)
    last = next(own, None)
    inner_cut = any(src in side and dst in side for src, dst in state.world.cuts)
    if last is None or inner_cut or not state.world.down.isdisjoint(side):
        return None
    return last if last.reply and not is_refused(last.reply) else None
