"""Finds turning points after a fault: a new leader, timeouts, and the result at the node it hit.

A report of the failure detector counts as a timeout, since it stands for one.
"""

from collections.abc import Collection, Hashable, Sequence

from playground.core import Ask, Crash, Fire, World
from playground.nouns import SEPARATOR
from playground.protocol import Pid
from playground.protocol.detector import Detector, Oracle
from playground.protocol.execution import stack
from playground.session.long_run import Slices
from playground.session.transitions import is_choice
from playground.views.node_view import find_pane
from playground.why.faults import Fault, find_crash
from playground.why.phrases import describe_cause, describe_move, find_envelope, format_value
from playground.why.run import Move, RecordedRun
from playground.why.story.aftermath import Aftermath, describe_effects
from playground.why.survival.run_index import list_outputs

MAX_TIMEOUTS = 2


def takes_over(move: Move, pid: Pid) -> bool:
    """Check whether a node's card begins to mark it as leader."""
    before, after = move.before.world, move.after.world
    is_up = pid not in before.down | after.down  # a recovering node only resumes its role
    return is_up and find_pane(after, pid).leads and not find_pane(before, pid).leads


def find_downfall(run: RecordedRun, fault: Fault) -> Move:
    """Return the move in which a crash point is reached, or else the fault's own move."""
    if fault.kind == "crash" and isinstance(crash := fault.move.action, Crash):
        return run.moves[find_crash(run, fault.position, crash.pid) or fault.position]
    return fault.move


def find_result(run: RecordedRun, fault: Fault) -> tuple[Pid, Aftermath] | None:
    """Return the next answer or decision of the node that has crashed, or whose message is hit."""
    if envelope := find_envelope(fault):
        pid = envelope.dst
    elif isinstance(fault.move.action, Crash):
        pid = fault.move.action.pid
    else:
        return None
    results = [run.last.decisions.get(pid), *(each.replies.get(pid) for each in run.last.requests)]
    since = max(fault.move.step, find_downfall(run, fault).step)
    later = (each for each in results if each and each.step > since)
    if (first := min(later, key=lambda each: each.step, default=None)) is None:
        return None
    move = next(each for each in run.moves if each.step == first.step)
    text = f"{describe_cause(move, pid)}, {pid} outputs {format_value(first.output)}"
    return pid, Aftermath(move.step, text)


def find_new_leader(moves: Sequence[Move], since: int) -> Slices[list[Aftermath]]:
    """Return the step in which the present leader has replaced that of the step `since`."""
    later = [each for each in moves if each.step >= since]
    former = _list_leaders(later[0].before.world)
    new = _list_leaders(later[-1].after.world) - former
    for move in reversed(later) if former and new else ():
        yield 0
        for pid in new.intersection(each.pid for each in move.result.step.node_steps):
            if takes_over(move, pid):
                role, _, _ = find_pane(move.after.world, pid).status.partition(SEPARATOR)
                return [Aftermath(move.step, f"{pid} becomes {role or 'leader'}")]
    return []


def _list_leaders(world: World) -> set[Pid]:
    return {pid for pid in world.rules.pids if find_pane(world, pid).leads}


def list_timeouts(moves: Sequence[Move], since: int, speakers: Collection[Pid]) -> list[Aftermath]:
    """Return the first timeouts of a kind that the run has only after the step `since`.

    The `speakers` state reasons, so they choose themselves which timeouts are worth a word.
    """
    firsts: dict[Hashable, Move] = {}
    for move in moves:
        if (kind := _classify_timeout(move)) is not None:
            firsts.setdefault(kind, move)
    later = (move for move in firsts.values() if move.step > since)
    unexplained = [move for move in later if move.result.step.node_steps[0].pid not in speakers]
    return [Aftermath(move.step, _describe_timeout(move)) for move in unexplained[:MAX_TIMEOUTS]]


def _classify_timeout(move: Move) -> Hashable:
    """Return the kinds of a timeout and of its effects, or None for routine and other moves."""
    sent = frozenset(type(each.message) for each in move.result.step.sent)
    match move.action:
        case Fire(pid, timer) if not is_choice(move.action):
            outputs = frozenset(type(output) for _, output in list_outputs(move))
            owner = dict(stack(move.before.world.nodes[pid])).get(timer.path)
            is_routine = timer.bare.__periodic__ or isinstance(owner, Detector) or not sent
            return (type(timer.bare), sent, outputs) if outputs or not is_routine else None
        case Ask(_, Oracle() as report) if sent:  # a detector outputs each report anyway
            return report, sent
    return None


def _describe_timeout(move: Move) -> str:
    if isinstance(fire := move.action, Fire):
        timer = type(fire.timer.bare).__name__
        return f"on its {timer} timer, {fire.pid} {describe_effects(move)}"
    return f"{describe_move(move)}, and {describe_effects(move)}"
