"""The result of fuzzing: as text, as JSON, and as a file."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from os import PathLike
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple
from warnings import warn

from playground.catalog.program_names import is_program
from playground.checking.findings.change_verdict import ChangeCheck
from playground.checking.findings.first_line import Doubts, decide_first_line
from playground.checking.findings.folding import Counterexample
from playground.checking.findings.lemmas import is_only_lemma
from playground.checking.findings.save_run import check_destination, regression_test, write_run
from playground.checking.findings.saved_scenario import build_scenario
from playground.checking.findings.saved_tests.nearby import Assertion
from playground.checking.findings.sentences import Sentence
from playground.checking.findings.syntax import SHELL, Syntax
from playground.checking.findings.verdicts import name_ending
from playground.checking.fuzz.coverage import Reached
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.goal_notes import GoalNote, describe_notes
from playground.checking.fuzz.planning import find_unprepared
from playground.checking.model_checker.packed.dispatches import Dispatch
from playground.checking.model_checker.random_runs.campaign import Reason
from playground.checking.model_checker.random_runs.tally import Effort
from playground.checking.model_checker.result import NO_PROPERTIES_WARNING
from playground.checking.model_checker.unvaried import UnvariedField, describe_unvaried
from playground.core import Action
from playground.notation.property_names import full_titles, title_counterexample
from playground.protocol.remarks import Remark
from playground.session.given import report_given
from playground.session.playback.save import format_scenario
from playground.session.session import Session
from playground.text.english import format_count, format_total, join_words
from playground.text.errors import BadInput
from playground.text.verdict import Verdict

if TYPE_CHECKING:
    from playground.checking.fuzz.programs.timed_report import TimedReport


class OutsideFailure(NamedTuple):
    """A failure that needs what the file does not ask for. `name` is None for an exception.

    cause        what it needs, such as "a crash"
    advice       when that is no bug, and how to ask for it
    is_doubtful  the model does not exclude the cause, so the failure may be a bug
    """

    name: str | None
    headline: str
    run: Counterexample
    cause: str
    advice: str
    is_doubtful: bool

    def describe(self) -> list[str]:
        opening = "With" if self.is_doubtful else "Outside the model, with"
        return [f"{opening} {self.cause}: {self.headline}", self.advice]

    def report(self) -> dict[str, Any]:
        run = {"outside": self.run.session.outside(), "trace": list(self.run.trace)}
        return {"property": self.name, "why": self.headline, "bug": False, **run}


class FailedRun(NamedTuple):
    """A run of a program whose last request fails, and what the program has said about that."""

    run: Counterexample
    quotes: tuple[str, ...]


@dataclass(frozen=True)
class FuzzResult:
    """The result of a fuzzing campaign.

    session  the state from which the runs began
    stopped  why it stopped without a violation
    seconds  the time until it stopped or found the violation
    workers  the processes available; a small budget leaves work for only `busy_workers`
    faults   the kinds of fault that the model allows
    checked  the properties checked; `workload_goals` only in runs without further inputs
    reached  the values that the runs reached and the lines they missed, if nothing was found
    outside  a failure that is no violation, because it needs a crash or a second initiator
    goal_notes        the goals that some run reached only after further requests, without a bug
    unexamined        the goals with such a run, which the time limit or a plain search left
    lemmas            for a change, the lemmas that some run has violated, each with such a run
    untested          the goals that were to be checked, if no run completed a liveness check
    dispatches        the kinds of messages and timers that each role was sent
    cluster_problems  the workers that were lost or refused, and why the cluster failed
    remarks           what makes the result doubtful in a user's file

    Only for programs:

    checks      in how many runs each property was checked
    gave_up     in how many its check gave up; `obstacle` says why, and what to change
    complaints  that too few requests succeeded, which fails a program without a violation
    failed_run  shows one of those failures, if a replay could repeat it
    notes       how it had to be run, if not in the usual way, and whether the timed run agrees
    at_once     the most runs that ran at the same time
    timed       the figures of the timed run, if one was asked for and could be decided
    """

    session: Session
    violation: Finding | None
    stopped: Reason | None
    seed: int
    effort: Effort
    seconds: float
    workers: int
    faults: tuple[str, ...]
    checked: tuple[str, ...]
    workload_goals: tuple[str, ...]
    complaints: tuple[str, ...] = ()
    reached: Reached | None = None
    busy_workers: int = 1
    checks: Mapping[str, int] = field(default_factory=dict)
    gave_up: Mapping[str, int] = field(default_factory=dict)
    obstacle: str = ""
    at_once: int = 1
    timed: TimedReport | None = None
    is_timed_run_undecided: bool = False
    outside: OutsideFailure | None = None
    cluster_problems: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    goal_notes: tuple[GoalNote, ...] = ()
    unexamined: tuple[str, ...] = ()
    lemmas: Mapping[str, tuple[Action, ...]] = field(default_factory=dict)
    untested: tuple[str, ...] = ()
    remarks: tuple[Remark, ...] = ()
    dispatches: frozenset[Dispatch] = field(default=frozenset(), repr=False)
    failed_run: FailedRun | None = None

    @property
    def quotes(self) -> tuple[str, ...]:
        """The errors that a program itself has given in its failure."""
        failure = self.violation or self.failed_run
        return failure.quotes if failure else ()

    def describe_goals(self) -> list[Sentence]:
        """Describe the runs that reached a goal only after further requests."""
        return describe_notes(self.goal_notes)

    @property
    def undecided(self) -> tuple[str, ...]:
        """The goals that some run has missed, if it is unknown whether that is a bug."""
        reasons = ("unproved", "turned_down", "other_inputs")
        noted = [note.property.name for note in self.goal_notes if note.reason in reasons]
        # A goal that may reopen is usually about any requests, and not only the workload's.
        reopening = {p.name for p in self.session.properties if not p.lasting}
        set_aside = [name for name in self.workload_goals if name in reopening]
        return tuple(dict.fromkeys([*noted, *self.unexamined, *set_aside]))

    @property
    def verdict(self) -> str:
        """One of "violation", "failed" for a complaint, "inconclusive", "unknown" or "bounded"."""
        if self.violation:
            return "violation"
        if self.complaints:
            return "failed"
        if self.stopped == "cluster" or self._has_given_up:
            return "inconclusive"
        return name_ending(self._judge_runs())

    @cached_property
    def change(self) -> ChangeCheck | None:
        """What the runs say about the session's changes, if they have found no violation."""
        if self.violation or self.stopped == "cluster" or not self.session.changes:
            return None
        return ChangeCheck.of_random_runs(self.session, self.reached.unrun if self.reached else ())

    @cached_property
    def never_varied(self) -> tuple[UnvariedField, ...]:
        """The fields to which no prepared forgery gives a new value, if nothing was found."""
        if self.violation or is_program(self.session.protocol.name):
            return ()
        return find_unprepared(self.session)

    def headline(self) -> str:
        if self.violation:
            return self.violation.headline()
        return " ".join([self._judge_runs().format_sentence(), *self.complaints])

    def _judge_runs(self) -> Verdict:
        """Return the verdict on runs that gave no counterexample."""
        if self.complaints:
            return Verdict("violated", ("Availability",))
        if self.stopped == "cluster":
            return Verdict("unknown", detail="the cluster failed before any violation was found")
        if self._has_given_up:
            what = "the timed run" if self.is_timed_run_undecided else "a check always"
            return Verdict("unknown", detail=f"{what} gave up, because {self.obstacle}")
        scope = "before the interrupt" if self.stopped == "interrupt" else ""
        return decide_first_line(Verdict("not found", scope=scope), self._doubts)

    @property
    def _has_given_up(self) -> bool:
        always_gave_up = any(
            count and name not in self.checked for name, count in self.gave_up.items()
        )
        return always_gave_up or self.is_timed_run_undecided

    @property
    def _doubts(self) -> Doubts:
        goals = join_words(self.untested)
        return Doubts(
            undecided=self.undecided,
            remarks=self.remarks,
            set_aside=self.outside.cause if self.outside and self.outside.is_doubtful else "",
            change=None if self.change is None or self.change.is_exercised else self.change,
            untested=goals and f"no run completed a check of {goals}",
        )

    def check(self) -> FuzzResult:
        """Raise AssertionError with the counterexample, or with why the runs are no pass. Warn if
        the protocol has no properties, or the verdict is unknown.
        """
        __tracebackhide__ = True  # pytest shows the line that called it
        if self.verdict not in ("bounded", "unknown"):
            raise AssertionError(str(self))
        if not (self.session.properties or is_program(self.session.protocol.name)):
            warn(NO_PROPERTIES_WARNING, stacklevel=2)
        if self.verdict == "unknown":
            warn(self.headline(), stacklevel=2)
        return self

    def __str__(self) -> str:
        remarks = map(str, self.remarks)
        if self.violation is None:
            head = f"{self.headline()} {self.summary()}"
            outside = self.outside.describe() if self.outside else []
            notes = [" " * each.indent + each.text for each in self.describe_goals()]
            return "\n".join([head, *self.quotes, *remarks, *outside, *notes, *self.coverage()])
        found = self.violation
        # If the replayed steps do not end in the violation, the timed run's timeline stands in.
        steps = found.counterexample.format_lines() if found.is_shown else found.timeline
        notes = [] if found.minimal else ["The run is only partly shrunk."]
        verdict = [found.headline(), found.assessment(), *self.quotes, *remarks]
        return "\n".join([*verdict, *steps, *notes, *found.hints()])

    @property
    def unchecked(self) -> list[str]:
        return [p.name for p in self.session.properties if p.name not in self.checked]

    def summary(self) -> str:
        effort = self.effort
        counts = {
            "run": effort.runs,
            "event": effort.steps,
            "liveness check": effort.liveness_checks,
        }
        work = join_words(format_total(count, noun) for noun, count in counts.items())
        workers = f" on {self.busy_workers} workers" if self.busy_workers > 1 else ""
        if self.at_once > 1:
            workers = f", up to {self.at_once} runs at once"
        return f"{work} in {self.seconds:.1f} s{workers}, seed {self.seed}."

    def coverage(self, syntax: Syntax = SHELL) -> list[str]:
        """Return sentences about what was and was not checked."""
        titles = full_titles(self.session.properties)
        sentences = [f"Checked: {self._list_checked(titles)}."]
        naming = "pass --property" if syntax.is_shell else "use :fuzz"
        sentences += [
            f"{name} was checked with the workload alone, because further requests violate it even "
            f"without faults. To see how, {naming} {name}."
            for name in self.workload_goals
        ]
        if unchecked := [titles[name] for name in self.unchecked]:
            sentences.append(f"Not checked: {join_words(unchecked)}.")
        if any(self.gave_up.values()):
            # The headline of an inconclusive result has given the reason.
            reason = "" if self.verdict == "inconclusive" else f", because {self.obstacle}"
            sentences.append(f"Gave up on {_list_by_runs(self.gave_up, titles)}{reason}.")
        # Traitors also follow strategies and mix a run's messages, which may give other values.
        unprepared = describe_unvaried(self.never_varied, "No prepared forgery has a new value for")
        return sentences + unprepared

    def _list_checked(self, titles: Mapping[str, str]) -> str:
        if counted := _list_by_runs(self.checks, titles):
            return counted
        if self.checked:
            return join_words([titles[name] for name in self.checked])
        if is_program(self.session.protocol.name):
            return "nothing"
        return "only that no handler raises an exception"

    def report(self) -> dict[str, Any]:
        """Return the output of `playground fuzz --json`."""
        found = self.violation
        report = {
            "verdict": self.verdict,
            "stopped": self.stopped,
            "seed": self.seed,
            **vars(self.effort),
            "seconds": round(self.seconds, 3),
            "workers": self.workers,
            "faults": list(self.faults),
            "checked": list(self.checked),
            "not_checked": self.unchecked,
            "workload_goals": list(self.workload_goals),
            "remarks": [remark._asdict() for remark in self.remarks],
            **self.session.mask.report(),
            **report_given(self.session.given),
        }
        if self.cluster_problems:
            report["cluster_problems"] = list(self.cluster_problems)
        if self.never_varied:
            report["never_varied"] = [each._asdict() for each in self.never_varied]
        if self.unexamined:
            report["unexamined"] = list(self.unexamined)
        if self.change:
            report["change"] = self.change.report()
        if self.complaints:
            report["complaints"] = list(self.complaints)
        if is_program(self.session.protocol.name):
            report |= self._report_checks()
        return report | {
            "reached": self.reached and self.reached.report(),
            "violation": _report_violation(found) if found else None,
            "why": found.counterexample.report_why() if found else None,
            "outside_model": self.outside and self.outside.report(),
            "goal_notes": [note.report() for note in self.goal_notes],
        }

    def _report_checks(self) -> dict[str, Any]:
        return {
            "checks": dict(self.checks),
            "gave_up": dict(self.gave_up),
            "gave_up_because": self.obstacle or None,
            "timed_run": self.timed and self.timed.report(),
            "notes": [*self.quotes, *self.notes],
        }

    def save(self, path: str | PathLike[str]) -> None:
        """Write the counterexample as a pytest test (.py) or as a scenario.  Raises BadInput."""
        write_run(format_finding(self, path), Path(path))


def format_finding(result: FuzzResult, path: str | PathLike[str]) -> str:
    """Return the counterexample as a test (.py) or else as a scenario. Raises BadInput."""
    found = result.violation
    if result.failed_run and Path(path).suffix.lower() != ".py":  # a test needs a property
        lesson = f"Found by fuzzing: {result.headline()} On the screen, enter lists a node's log."
        run = result.failed_run.run
        scenario = build_scenario(run, "A request that fails", lesson)
        return format_scenario(scenario, check_destination(path, run))
    if found is None:
        raise BadInput("the fuzzer found no run to save")
    path = check_destination(path, found.counterexample)
    if path.suffix.lower() == ".py":
        assertion = Assertion(found.property, found.blame.bug, reached=found.kind != "safety")
        return regression_test(found.counterexample, assertion, found.why, path, "fuzz")
    title = title_counterexample(found.property, result.session.protocol.name)
    lesson = f"Found by fuzzing: {found.headline(name_first=False)}"
    if found.doubt:  # a replay of the program has not confirmed the failure
        lesson = "\n".join([f"{lesson} {found.describe_doubt()}", *found.timeline])
    scenario = build_scenario(found.counterexample, title, lesson)
    if not found.is_shown:  # its steps do not end in the violation, but it is still expected
        scenario.end = {found.property.name: "violated"}
    return format_scenario(scenario, path)


def _list_by_runs(runs: Mapping[str, int], titles: Mapping[str, str]) -> str:
    """Group properties by their numbers of runs, as in "a and b in 9 runs; c in 1 run"."""
    groups: dict[int, list[str]] = {}
    for name, title in titles.items():
        if count := runs.get(name):
            groups.setdefault(count, []).append(title)
    most_first = sorted(groups.items(), reverse=True)
    return "; ".join(f"{join_words(group)} in {format_count(n, 'run')}" for n, group in most_first)


def _report_violation(found: Finding) -> dict[str, Any]:
    report: dict[str, Any] = {
        "property": found.property.name,
        "label": found.property.label,
        "kind": found.kind,
        "why": found.why,
        "bug": found.blame.bug,
        "only_lemma": is_only_lemma(found.session, found.property),
        "confirmed": not found.doubt,
    }
    if found.timeline:
        report["timeline"] = list(found.timeline)
    report["outside"] = found.session.outside()
    return report | found.counterexample.report("1-minimal" if found.minimal else "long")
