"""What a search and the random runs beside it have found, as a result, as JSON and as a file."""

from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from playground.checking.findings.change_verdict import ChangeCheck
from playground.checking.findings.exercise import ChangeCoverage
from playground.checking.findings.first_line import Doubts, decide_first_line, describe_idle_bug
from playground.checking.findings.syntax import SHELL, Syntax
from playground.checking.findings.verdicts import name_ending
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.result import format_finding
from playground.checking.model_checker.packed.dispatches import Dispatch
from playground.checking.model_checker.result import Result, Violation
from playground.checking.model_checker.severity import Severity, list_graver, rate_violation
from playground.checking.portfolio.lacked import list_lacked
from playground.checking.portfolio.lessons import LessonStart
from playground.checking.portfolio.random_runs import RandomRuns
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import SearchOutcome, format_counterexample
from playground.checking.search.sentences import judge_clean_outcome
from playground.core import Action
from playground.protocol import Clash
from playground.text.verdict import Verdict


@dataclass(frozen=True)
class PortfolioOutcome:
    """The outcome of `check_protocol`. At most one of its two parts has a violation.

    random  None if no random runs were due
    safety  the later search for a broken promise, if a change has only missed a goal
    lesson  where the search has begun, if not in the user's session
    exercise  how far the searches have exercised the session's changes, if it has any
    """

    search: SearchOutcome
    random: RandomRuns | None = None
    safety: PortfolioOutcome | None = None
    lesson: LessonStart | None = None
    exercise: ChangeCoverage | None = None

    @property
    def change(self) -> ChangeCheck | None:
        """What the searches say about the session's changes, if they have found no violation."""
        if self.exercise is None or self.result.violation:
            return None
        return ChangeCheck.of_search(self.search.session, self.exercise, self.result)

    @property
    def finding(self) -> Finding | None:
        """The violation, if a random run has found it."""
        return self.random.finding if self.random else None

    @property
    def dispatches(self) -> frozenset[Dispatch]:
        """The kinds of messages and timers that each role was sent, in either part."""
        sampled = self.random.result.dispatches if self.random and self.random.result else ()
        return self.search.result.dispatches.union(sampled)

    @property
    def actions(self) -> tuple[Action, ...]:
        """The run that violates a property."""
        return self.finding.actions if self.finding else self.search.actions

    @cached_property
    def result(self) -> Result:
        """The figures of the search, with the violation that either part has found."""
        found = self.finding
        if found is None:
            return self.search.result
        violation = Violation(
            property=found.property,
            verdict=Clash(found.why),
            trace=found.actions,
            world=found.session.world,
            minimal="1-minimal" if found.minimal else "long",
            outside=tuple(found.session.outside()),
            is_dead_end=found.kind == "dead_end",
        )
        return replace(
            self.search.result, outcome="violation", stopped=None, violation=violation, untried=()
        )

    @property
    def checked(self) -> list[str]:
        """The properties that a clean verdict is about. Only random runs may have checked some."""
        searched = self.search.result.checked
        sampled = self.random.result.checked if self.random and self.random.result else ()
        excused = {each.property.name for each in self.search.result.not_promised}
        return [name for name in dict.fromkeys([*searched, *sampled]) if name not in excused]

    @property
    def undecided(self) -> tuple[str, ...]:
        """The goals that a random run has missed, if it is unknown whether that is a bug."""
        return self.random.result.undecided if self.random and self.random.result else ()

    @cached_property
    def doubts(self) -> Doubts:
        """What the search and the random runs have left open, if nothing was violated."""
        runs = self.random or RandomRuns()
        outside = runs.result.outside if runs.result else None
        untested = describe_idle_bug(self.search.session, self.result)
        if runs.obstacle and not runs.cut_by:
            untested = "a failure has ended the random runs beyond the bounds"
        return Doubts(
            undecided=self.undecided,
            remarks=self.result.remarks,
            set_aside=outside.cause if outside and outside.is_doubtful else "",
            change=self.change,
            untested=untested,
            workload_goals=runs.result.workload_goals if runs.result else (),
        )

    def judge_runs(self, syntax: Syntax) -> Verdict:
        """Return the verdict if nothing was violated. It says nothing about a change."""
        tentative = judge_clean_outcome(self.search, syntax)
        return decide_first_line(tentative, self.doubts._replace(change=None))

    @property
    def verdict(self) -> Verdict:
        """The verdict that opens the report if nothing was violated."""
        return decide_first_line(judge_clean_outcome(self.search, SHELL), self.doubts)

    @property
    def severity(self) -> Severity:
        broken = self.result.violation
        if broken is None:
            return Severity.NONE
        if self.finding and self.finding.kind == "no_progress":
            return Severity.HANG
        return rate_violation(broken, self.finding.blame.bug if self.finding else self.search.bug)

    @property
    def is_interrupted(self) -> bool:
        series = self.search.auto
        in_search = "interrupt" in (self.search.result.stopped, series and series.stopped)
        later = (self.random, self.safety)
        return in_search or any(each and each.is_interrupted for each in later)

    def list_graver(self, options: SearchOptions) -> list[str]:
        """Name the selected properties that deserve a second look after this finding."""
        broken = self.result.violation
        if broken is None or self.is_interrupted:
            return []
        session = self.search.session
        selected = options.select_properties(session)
        if self.severity == Severity.HANG:  # the search for dead ends has gone on after it
            selected = tuple(p for p in selected if p.kind != "eventually")
        past = session.state.summarise_past()
        graver = list_graver(broken.property, self.severity, selected, session.world, past)
        return [p.name for p in graver]

    def list_lacked(self) -> list[str]:
        """Name what the random run has that the one search did not."""
        if self.finding is None or self.search.auto:
            return []
        return list_lacked(self.search, self.finding)

    def format_file(self, path: Path) -> str:
        """Return the counterexample as a test (.py) or else as a scenario. Raises BadInput."""
        if self.random and self.random.result and self.finding:
            return format_finding(self.random.result, path)
        return format_counterexample(self.search, path)

    def report(self) -> dict[str, Any]:
        """Return the output of `playground search --json`."""
        failed = self.finding.property.name if self.finding else None
        excused = tuple(each for each in self.search.given_up if each.property.name != failed)
        result = replace(self.search.result, not_promised=excused)
        report = replace(self.search, result=result).report()
        if self.result.violation is None:
            ending = name_ending(self.verdict)
            report |= {"verdict": ending, "complete": ending == "complete", "checked": self.checked}
        if change := self.change:
            report["change"] = change.report()
        if self.lesson:
            report["start"] = self.lesson._asdict()
        if self.safety:
            report["safety"] = self.safety.report()
        if self.random is None:
            return report
        fuzzed = self.random.result.report() if self.random.result else {}
        report["fuzz"] = {
            "runs": fuzzed.get("runs", 0),
            "steps": fuzzed.get("steps", 0),
            "checked": fuzzed.get("checked", []),
            "stopped": fuzzed.get("stopped"),
            "goal_notes": fuzzed.get("goal_notes", []),
            "unexamined": fuzzed.get("unexamined", []),
            "outside_model": fuzzed.get("outside_model"),
            "obstacle": self.random.obstacle or None,
            "found": self.finding is not None,
            "lacked": self.list_lacked(),
        }
        if self.finding:
            report |= {"verdict": "violation", "complete": False, "stopped": None}
            report |= {"violation": fuzzed["violation"], "why": fuzzed["why"]}
        return report
