"""Fuzzes a program: short runs within the budget, and then Maelstrom's test if it is asked for.

Programs run in virtual time where possible. If one has waited in a way that virtual time does not
cover, its missing answers may not be its own fault. Because of that doubt, the whole campaign is
then repeated in real time.

A `load` has Maelstrom's options, such as the request rate, and asks for its full test as one long
timed run (see `timed_sampler`). A `Complaint` is a failure that has no counterexample, such as too
few successful requests.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import count
from math import inf

from playground.checking.findings.counterexample import replay_actions
from playground.checking.findings.folding import fold_run
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.programs.checks import CheckCounts, Complaint
from playground.checking.fuzz.programs.failed_requests import repeat_failure
from playground.checking.fuzz.programs.reduction import limit_time
from playground.checking.fuzz.programs.sampler import ProgramSampler
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.fuzz.programs.timed_report import TimedReport, complain_of_availability
from playground.checking.fuzz.programs.timed_sampler import TimedSampler
from playground.checking.fuzz.result import FailedRun, FuzzResult
from playground.checking.model_checker.random_runs.campaign import Budget, Campaign, Status
from playground.checking.model_checker.random_runs.tally import Effort
from playground.core import CannotStep, World
from playground.maelstrom.clients import history
from playground.maelstrom.node import Node
from playground.maelstrom.quotes import quote_errors
from playground.maelstrom.settling import FINAL_PROPERTIES
from playground.maelstrom.timed.schedule import (
    Load,
    TimedSchedule,
    draw_full_schedule,
    draw_short_schedule,
)
from playground.session.session import Session
from playground.text.errors import BadInput

Progress = Callable[[Status], None]

REPEAT_SECONDS = 30
"""The time for finding a run that shows a complaint."""

EARLY_CHECKS = (500, 4_000)
"""These spare a timed run the rest of its time, if only its verdict is wanted."""


def fuzz_program(
    subject: Subject, budget: Budget, load: Load | None, progress: Progress
) -> FuzzResult:
    """Fuzz a program, and again in real time if virtual time is in doubt. Raises BadInput."""
    if budget.cluster:
        raise BadInput("programs only run on this machine; leave out --cluster")
    if (load or subject.real_time) and not _is_unused(subject.start.world):
        raise BadInput(
            "runs in real time and timed runs start new processes; "
            "go back to before the first delivery, and fuzz from there"
        )
    try:
        result = _ProgramCampaign(subject, budget, progress).run(load)
        is_final = result.violation or result.stopped == "interrupt"
        # The verdict "bounded" is a clean result, which virtual time can't have spoilt.
        if is_final or result.verdict == "bounded" or not _is_doubtful(subject):
            return replace(result, notes=(*result.notes, *_list_notes(subject)))
    except _DoubtfulFailure:
        pass
    except CannotStep as error:
        if not _is_doubtful(subject):
            raise BadInput(str(error)) from error
    return fuzz_program(_move_to_real_time(subject), budget, load, progress)


class _DoubtfulFailure(Exception):
    """A run has failed in a way that virtual time may have caused."""


def _is_doubtful(subject: Subject) -> bool:
    """Return whether virtual time may have kept the program from working."""
    return bool(subject.program.uncovered_wait) and not subject.real_time


def _move_to_real_time(subject: Subject) -> Subject:
    """Return the same program in a new session in real time. Raises BadInput."""
    session = subject.session
    world = subject.start.world
    if world.told(history) or not _is_unused(world):
        wait = subject.program.uncovered_wait
        raise BadInput(
            f"{subject.program} failed, perhaps because virtual time does not cover "
            f"{wait}; fuzz it from the start, or with --set real_time=true"
        )
    subject.program.stop()
    session = Session(session.protocol, {**session.setup, "real_time": True}, world.rules.model)
    return Subject(session, session.fork(), subject.scope)


def _list_notes(subject: Subject) -> Iterator[str]:
    """Say how the program had to be run, if not in the usual way."""
    wait = subject.program.uncovered_wait
    if wait and subject.real_time:
        yield f"It ran in real time, because virtual time does not cover {wait}."
    elif wait:
        yield f"Virtual time does not cover {wait}; also try --set real_time=true."
    if not subject.program.sends_ids:
        yield 'It only starts if envelopes lack the key "id", which Maelstrom always sends.'


def _is_unused(world: World) -> bool:
    """Return whether all nodes are up and have had nothing but their set-up. The number of the step
    cannot tell, since the screen fuzzes a copy whose steps count from 0.
    """
    return not world.down and all(node.past and node.past.is_only_setup for node in world.all(Node))


class _ProgramCampaign:
    def __init__(self, subject: Subject, budget: Budget, progress: Progress) -> None:
        self._subject = subject
        self._budget = budget
        self._progress = progress
        self._nodes = [node.pid for node in subject.start.world.all(Node)]
        self._model = subject.start.world.rules.model
        self._result = FuzzResult(
            session=subject.session.fork(),
            violation=None,
            stopped=None,
            seed=subject.seed,
            effort=Effort(),
            seconds=0,
            workers=1,
            faults=subject.list_fault_kinds(),
            checked=(),
            workload_goals=(),
        )

    def run(self, load: Load | None) -> FuzzResult:
        subject = self._subject
        complaints: list[Complaint] = []
        if subject.real_time:
            self._sample_in_real_time(load or Load())
        else:
            with subject.program.prefetch_processes():
                sampler = ProgramSampler(subject, self._budget.clock)
                self._run_campaign(Campaign(sampler, self._budget, self._progress))
        if load and self._result.violation:
            self._result = replace(self._result, notes=tuple(self._compare_with_full_test(load)))
        elif load and self._result.stopped != "interrupt":
            complaints = self._run_full_test(load)
        checks = subject.checks
        complaints += checks.list_complaints()
        # A doubtful campaign is repeated, and the result of that counts.
        is_shown = complaints and not (self._result.violation or _is_doubtful(subject))
        return replace(
            self._result,
            checked=tuple(p.name for p in subject.properties if checks.decided[p.name]),
            checks=dict(checks.decided),
            gave_up=dict(checks.abandoned),
            obstacle=checks.reason and f"{checks.reason}. {self._advise(load)}",
            complaints=tuple(each.text for each in complaints),
            failed_run=self._show_failure(complaints) if is_shown else None,
        )

    def _show_failure(self, complaints: list[Complaint]) -> FailedRun | None:
        """Return a run with a request that fails as in the first complaint that has one."""
        subject = self._subject
        complaint = next((each for each in complaints if each.ops), None)
        status = Status(self._result.effort, self._result.seconds, False)
        poll = limit_time(lambda: self._progress(status), self._budget.clock, REPEAT_SECONDS)
        run = repeat_failure(subject, complaint, poll) if complaint else None
        if run is None:
            return None
        session = subject.start.fork()
        replay_actions(session, tuple(run.actions))
        quotes = quote_errors(run.world, run.actions, has_failed_request=True)
        return FailedRun(fold_run(session, subject.session.state.step, None), quotes)

    def _advise(self, load: Load | None) -> str:
        if load:
            return "Try a lower --rate or --time-limit, or fewer nodes"
        if self._subject.real_time:
            return "Try fewer nodes, or --jobs 1"
        return "Try fewer nodes, or add --time-limit 5 for a timed run, which handles more messages"

    def _sample_in_real_time(self, load: Load) -> None:
        subject = self._subject
        subject.program.stop()  # the session's own processes would only use up processor time
        schedules = (
            draw_short_schedule(load, self._nodes, self._model, f"{subject.seed} {n}", subject.asks)
            for n in count()
        )
        sampler = self._sample_timed(schedules, self._budget)
        self._result = replace(self._result, at_once=sampler.pool.busiest)

    def _draw_full_test(self, load: Load) -> TimedSchedule:
        subject = self._subject
        load = replace(load, concurrency=load.concurrency or len(self._nodes))
        if subject.workload.name == "echo":  # Maelstrom's checker fails any echo that is not ok
            load = replace(load, availability=1)
        return draw_full_schedule(load, self._nodes, self._model, str(subject.seed))

    def _compare_with_full_test(self, load: Load) -> Iterator[str]:
        """Say whether Maelstrom's test fails too, since a short run goes beyond what that tries."""
        subject = self._subject
        subject.program.stop()
        unlimited = replace(self._budget, seconds=inf, steps=inf)
        schedule = replace(self._draw_full_test(load), early_checks=EARLY_CHECKS)
        sampler = TimedSampler(subject, [schedule], unlimited)
        with suppress(CannotStep):
            Campaign(sampler, unlimited, self._progress).sample()
        outcome = sampler.last
        if outcome is None or _is_doubtful(subject):
            return
        counts = CheckCounts(subject.workload, ())
        counts.count_history(outcome.operations)
        if outcome.violation:
            ending = f"fails too: it violates {outcome.violation.property.name}"
        elif reason := outcome.abandoned or outcome.undecided:
            ending = f"gave up, because {reason}"
        elif counts.list_complaints() or not outcome.is_available:
            ending = "fails too: too few requests succeed"
        else:
            ending = f"passes with seed {subject.seed}"
        yield f"A short run found this. The timed run, as Maelstrom would make it, {ending}."

    def _run_full_test(self, load: Load) -> list[Complaint]:
        """Do the timed run that Maelstrom's options ask for, and return the complaints about it."""
        subject = self._subject
        subject.program.stop()
        schedule = self._draw_full_test(load)
        unlimited = replace(self._budget, seconds=inf, steps=inf)
        outcome = self._sample_timed([schedule], unlimited).last  # the result of its one run
        if outcome and outcome.abandoned and outcome.is_delayed and not outcome.violation:
            outcome = self._sample_timed([schedule], unlimited).last  # the machine may be free now
        if outcome is None or outcome.violation:
            return []
        if outcome.abandoned or outcome.undecided or outcome.measures is None:
            self._result = replace(self._result, is_timed_run_undecided=True)
            return []
        errors = Counter(op.error for op in outcome.operations if op.outcome != "ok")
        timed = TimedReport(schedule.load, subject.real_time, outcome.measures, errors)
        self._result = replace(self._result, timed=timed)
        return complain_of_availability(outcome)

    def _sample_timed(self, schedules: Iterable[TimedSchedule], budget: Budget) -> TimedSampler:
        """Do timed runs. The sampler keeps to the budget itself, so the campaign has no limits."""
        sampler = TimedSampler(self._subject, schedules, budget)
        stopped_before = self._result.stopped  # what ended the short runs, if this is the full test
        campaign = Campaign(sampler, replace(budget, seconds=inf, steps=inf), self._progress)
        self._run_campaign(campaign)
        if not self._result.violation:
            stopped = campaign.stopped or sampler.stopped or stopped_before
            self._result = replace(self._result, stopped=stopped)
        return sampler

    def _run_campaign(self, campaign: Campaign[Finding]) -> None:
        """Run a campaign, shrink its failure, and add both to the result."""
        campaign.sample()
        failure = campaign.tally.failure
        # A late timer does not excuse a wrong answer, but it does excuse a missing one.
        is_excusable = failure and failure.name in (*FINAL_PROPERTIES, "well_behaved")
        if is_excusable and _is_doubtful(self._subject):
            raise _DoubtfulFailure
        found = campaign.conclude()
        result = self._result
        self._result = replace(
            result,
            violation=found,
            stopped=None if found else campaign.stopped or "steps",
            effort=result.effort + campaign.tally.effort,
            seconds=result.seconds + campaign.seconds,
        )
