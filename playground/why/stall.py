"""Runs the analyses of a run that a fair continuation does not bring to its goal.

The `Standstill` in which that continuation ends is compared with runs that lack some faults or
requests (`UnblockedRun`): what a node receives only there is what it may be waiting for (see the
package `waiting`). A deadlock is sought only if no fault is needed, since otherwise the fault is
the cause. The weakest finding is which nodes are blocking: the goal would hold without them. It is
kept only if there is no other.
"""

from collections.abc import Sequence

from playground import protocol
from playground.core import Ask
from playground.core.client_programs import takes_input
from playground.core.perfect_detector import oracle_corrections
from playground.core.repairs import Release
from playground.protocol.detector import Oracle
from playground.session.long_run import Slices
from playground.views.progress import list_cut_off
from playground.why.explanation import Explanation
from playground.why.faults import Fault
from playground.why.replay import Replayer, ReplayOutcome
from playground.why.subsets import shrink
from playground.why.waiting.deadlock import find_deadlock
from playground.why.waiting.standstill import observe_standstill
from playground.why.waiting.unblocked_runs import continue_after, list_unblocked_runs
from playground.why.waiting.waits import MessageWait, find_waits, list_usual_kinds


def explain_stall(
    found: Explanation,
    replayer: Replayer,
    stalled: ReplayOutcome,
    needed: list[Fault],
    workload: Sequence[protocol.Ask],
) -> Slices[None]:
    """Add who waits for what, and which inputs the goal lacks. Raises OutOfSteps.

    stalled  the unchanged replay, with its fair continuation
    needed   the faults without which that replay would reach the goal
    """
    standstill = yield from observe_standstill(replayer, stalled)
    found.standstill = standstill
    if found.verdict == "blocked" and not needed:
        found.deadlock = yield from find_deadlock(replayer, standstill)
    runs = yield from list_unblocked_runs(
        replayer, stalled.last, found.faults, needed, found.release
    )
    if found.deadlock:
        runs = [*found.deadlock.unblocked_runs, *runs]
    kinds = list_usual_kinds(standstill, runs, len(needed))
    waits = yield from find_waits(replayer, standstill, runs, kinds)
    row = found.row
    cut_off = {*list_cut_off(stalled.last)}
    blocking = standstill.blocking_nodes
    holds_for_others = bool(blocking) and cut_off.issuperset(blocking)
    if row.cut_off and (row.is_local or holds_for_others or found.advises_request):
        waits = [wait for wait in waits if not cut_off.isdisjoint(wait.pids)]
    if _lacks_only_requests(found):
        down = stalled.last.world.down
        waits = [wait for wait in waits if wait.is_answer or not down.issuperset(wait.senders)]
    found.waits = [wait for wait in waits if not _is_bypassed(wait, found.release)]
    if not (found.waits or found.deadlock):
        found.blocking_nodes = standstill.blocking_nodes
    found.missing_inputs = yield from _find_missing_inputs(replayer, stalled, workload)


def _lacks_only_requests(found: Explanation) -> bool:
    """Check whether the nodes get by without the crashed ones, and only requests went missing.

    Then nobody waits for the heartbeat of a leader that has been replaced.
    """
    release = found.release
    if release is None:
        return False
    by_running = [each for each in release.repeats if each.owner not in release.world.down]
    return len(by_running) == len(release.repairs)


def _is_bypassed(wait: MessageWait, release: Release | None) -> bool:
    """Check whether a wait is only for crashed nodes that the verdict does without, as it names the
    end of another fault. Citing it would blame them.
    """
    if wait.ignored or release is None or not (release.heals or release.recovers):
        return False
    return release.world.down.difference(release.missed_nodes).issuperset(wait.senders)


def _find_missing_inputs(
    replayer: Replayer, stalled: ReplayOutcome, workload: Sequence[protocol.Ask]
) -> Slices[list[Ask]]:
    """Return a minimal list of inputs after which the goal is reached, or [].

    They are reports of a perfect failure detector, and the workload's requests of a kind that the
    run has not made.
    """
    world = stalled.last.world
    submitted_kinds = {
        type(step.action.input) for step in replayer.run.steps if isinstance(step.action, Ask)
    }
    asks = [*oracle_corrections(world)]
    asks += [
        Ask(pid, first, tuple(then))
        for pid, first, *then in workload
        if type(first) not in submitted_kinds and not isinstance(first, Oracle)
    ]
    asks = [ask for ask in asks if takes_input(world, ask)]

    def suffices(indices: list[int]) -> Slices[bool]:
        end = yield from continue_after(replayer, stalled.last, [asks[index] for index in indices])
        return end is not None and replayer.property.name in end.last.goals

    if not (yield from suffices([*range(len(asks))])):
        return []
    return [asks[index] for index in (yield from shrink(len(asks), suffices))]
