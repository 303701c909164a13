"""Decides the first line of a report without a violation, for every command and the library.

Each method gives a tentative verdict, the most that its own runs allow: "Complete" for a finished
search, and "No violation found" for anything else. It also reports what it has set aside or left
open. Only `decide_first_line` weighs the two, so a new reason for doubt is one field of `Doubts`
and one rule.
"""

from collections.abc import Sequence
from typing import NamedTuple

from playground.checking.findings.change_verdict import ChangeCheck
from playground.checking.findings.exercise import measure_search
from playground.checking.model_checker.result import Result
from playground.protocol.accidents.sources import name_place
from playground.protocol.remarks import Remark
from playground.session.session import Session
from playground.text.english import join_words
from playground.text.verdict import Verdict


class Doubts(NamedTuple):
    """What runs without a violation have left open.

    undecided       the goals that a random run has missed, if it is unknown whether that is a bug
    remarks         those on a user's file, which may say that some input was never given
    set_aside       what a failure needs, if the file does not say whether that may happen
    change          what the runs say about a user's change, if the verdict is to be about that
    untested        why the runs have not tested the question, as a clause
    workload_goals  the goals that fail only with requests beyond the workload
    """

    undecided: Sequence[str] = ()
    remarks: Sequence[Remark] = ()
    set_aside: str = ""
    change: ChangeCheck | None = None
    untested: str = ""
    workload_goals: Sequence[str] = ()

    @property
    def stuck_input(self) -> Remark | None:
        """The remark that some input of a sequence was never given, if there is one."""
        return next((r for r in self.remarks if r.kind in ("reply", "never_answered")), None)


def decide_first_line(tentative: Verdict, doubts: Doubts) -> Verdict:
    """Return the gravest doubt, or else the tentative verdict."""
    if doubts.undecided:
        missed = f"a random run missed {_name_goals(doubts.undecided)}"
        return Verdict("unknown", scope=f"whether it is a bug that {missed}")
    if stuck := doubts.stuck_input:
        return Verdict("unknown", detail=f"{stuck.text} ({name_place(stuck.file, stuck.line)})")
    if cause := doubts.set_aside:
        return Verdict("unknown", scope=f"whether it is a bug that a run with {cause} fails")
    if doubts.change and doubts.change.verdict.word == "unknown":
        return doubts.change.verdict
    if doubts.untested:
        return Verdict("unknown", detail=doubts.untested)
    if doubts.change:
        return doubts.change.verdict
    if doubts.workload_goals and tentative.word == "complete":
        failure = f"further requests make {_name_goals(doubts.workload_goals)} fail"
        return Verdict("not found", scope="with the workload", detail=failure)
    return tentative


def _name_goals(names: Sequence[str]) -> str:
    return f"the {'goals' if names[1:] else 'goal'} {join_words(names)}"


def describe_idle_bug(session: Session, result: Result) -> str:
    """Say that a complete search has not tested the session's known bug, or return ""."""
    is_known = session.bug and not session.changes
    if not (is_known and result.complete and result.behaviour):
        return ""
    if not measure_search(session, result).missing:
        return ""
    return f"the known bug {session.setup['bug']} was not seen to take effect within the bounds"
