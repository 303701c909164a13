"""Finds the changes of leader with which the failure detector reacts to a crash or a partition.

A replay without the fault must leave them out too. Otherwise the others would follow a successor
while the old leader, which no report has reached, still leads. A fair continuation does not correct
the detector, so the goal would seem to be out of reach even without the fault.

A violation keeps them: a safety property must hold whichever leader the detector names.
"""

from playground.core import Ask, Crash, Cut
from playground.protocol import Pid
from playground.protocol.detector import Appoint
from playground.why.run import RecordedRun, RecordedStep


def list_successions(run: RecordedRun, index: int) -> frozenset[int]:
    """Return the steps that replace a leader whom the step `index` has taken from a follower.

    The next crash of that leader, or the next partition, is to blame for those that follow it.
    """
    fault = run.steps[index]
    reports = fault.before.reports.items()
    followed = [(pid, report.who) for (pid, _), report in reports if isinstance(report, Appoint)]
    deposed = {leader for pid, leader in followed if _separates(fault, pid, leader)}
    if not deposed:
        return frozenset()
    found = set()
    for later, step in enumerate(run.steps[index + 1 :], index + 1):
        match step.action:
            case Cut():
                break
            case Crash(pid) if pid in deposed:
                break
            case Ask(_, Appoint(who=leader)) if leader not in deposed:
                found.add(later)
    return frozenset(found)


def _separates(fault: RecordedStep, follower: Pid, leader: Pid) -> bool:
    match fault.action:
        case Crash(pid):
            return pid == leader
        case Cut(links):
            return (follower, leader) in links or (leader, follower) in links
    return False
