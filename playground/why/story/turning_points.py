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
from playground.why.phrases import describe_cause, describe_step, find_envelope, format_value
from playground.why.run import RecordedRun, RecordedStep
from playground.why.story.aftermath import Aftermath, describe_effects
from playground.why.survival.run_index import list_outputs

MAX_TIMEOUTS = 2


def takes_over(step: RecordedStep, pid: Pid) -> bool:
    """Check whether a node's card begins to mark it as leader."""
    before, after = step.before.world, step.after.world
    is_up = pid not in before.down | after.down  # a recovering node only resumes its role
    return is_up and find_pane(after, pid).leads and not find_pane(before, pid).leads


def find_onset(run: RecordedRun, fault: Fault) -> RecordedStep:
    """Return the step in which a crash point is reached, or else the fault's own step."""
    if fault.kind == "crash" and isinstance(crash := fault.step.action, Crash):
        return run.steps[find_crash(run, fault.step_index, crash.pid) or fault.step_index]
    return fault.step


def find_result(run: RecordedRun, fault: Fault) -> tuple[Pid, Aftermath] | None:
    """Return the next answer or decision of the node that has crashed, or whose message is hit."""
    if envelope := find_envelope(fault):
        pid = envelope.dst
    elif isinstance(fault.step.action, Crash):
        pid = fault.step.action.pid
    else:
        return None
    results = [run.last.decisions.get(pid), *(each.replies.get(pid) for each in run.last.requests)]
    since = max(fault.step.number, find_onset(run, fault).number)
    later = (each for each in results if each and each.step > since)
    if (first := min(later, key=lambda each: each.step, default=None)) is None:
        return None
    step = next(each for each in run.steps if each.number == first.step)
    text = f"{describe_cause(step, pid)}, {pid} outputs {format_value(first.output)}"
    return pid, Aftermath(step.number, text)


def find_new_leader(steps: Sequence[RecordedStep], since: int) -> Slices[list[Aftermath]]:
    """Return the step in which the present leader has replaced that of the step `since`."""
    later = [each for each in steps if each.number >= since]
    former = _list_leaders(later[0].before.world)
    new = _list_leaders(later[-1].after.world) - former
    for step in reversed(later) if former and new else ():
        yield 0
        for pid in new.intersection(each.pid for each in step.result.step.node_steps):
            if takes_over(step, pid):
                role, _, _ = find_pane(step.after.world, pid).status.partition(SEPARATOR)
                return [Aftermath(step.number, f"{pid} becomes {role or 'leader'}")]
    return []


def _list_leaders(world: World) -> set[Pid]:
    return {pid for pid in world.rules.pids if find_pane(world, pid).leads}


def list_timeouts(
    steps: Sequence[RecordedStep], since: int, speakers: Collection[Pid]
) -> list[Aftermath]:
    """Return the first timeouts of a kind that the run has only after the step `since`.

    The `speakers` state reasons, so they choose themselves which timeouts are worth a word.
    """
    firsts: dict[Hashable, RecordedStep] = {}
    for step in steps:
        if (kind := _classify_timeout(step)) is not None:
            firsts.setdefault(kind, step)
    later = (step for step in firsts.values() if step.number > since)
    unexplained = [step for step in later if step.result.step.node_steps[0].pid not in speakers]
    return [Aftermath(step.number, _describe_timeout(step)) for step in unexplained[:MAX_TIMEOUTS]]


def _classify_timeout(step: RecordedStep) -> Hashable:
    """Return the kinds of a timeout and of its effects, or None for routine and other steps."""
    sent = frozenset(type(each.message) for each in step.result.step.sent)
    match step.action:
        case Fire(pid, timer) if not is_choice(step.action):
            outputs = frozenset(type(output) for _, output in list_outputs(step))
            owner = dict(stack(step.before.world.nodes[pid])).get(timer.path)
            is_routine = timer.bare.__periodic__ or isinstance(owner, Detector) or not sent
            return (type(timer.bare), sent, outputs) if outputs or not is_routine else None
        case Ask(_, Oracle() as report) if sent:  # a detector outputs each report anyway
            return report, sent
    return None


def _describe_timeout(step: RecordedStep) -> str:
    if isinstance(fire := step.action, Fire):
        timer = type(fire.timer.bare).__name__
        return f"on its {timer} timer, {fire.pid} {describe_effects(step)}"
    return f"{describe_step(step)}, and {describe_effects(step)}"
