"""Numbered batches of random runs.

A batch repeats one loop. It chooses a kind of run (`run_kinds`), starts a new run or takes a saved
one from the guide, and adds some phases to it (`phases`). Safety is checked along the way, and the
guide saves runs that reach rare states. Some runs end with a liveness check, in which the faults
stop and the goals must be reached (`convergence`).

An `Adversary` is a run together with the state of its random choices. `run_kinds` describes deep
and operated runs. A run owes its goals if missing them would count against the protocol.

A batch depends only on the plan, the seed and its number, so any process can run it.
"""

import gc
from collections import Counter
from collections.abc import Callable
from random import Random
from typing import Literal

from playground.checking.fuzz.runs import phases, violated_lemmas
from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.convergence import Convergence, MissedGoal, converge
from playground.checking.fuzz.runs.failures import run_failures
from playground.checking.fuzz.runs.guidance.guide import Guide
from playground.checking.fuzz.runs.hangs import HangFilter, has_request, is_released, rank_hang
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.fuzz.runs.run_kinds import RESUME_RATES, RunKind, RunMix
from playground.checking.fuzz.runs.twins import translate_twins
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.random_runs.reach import Meter
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker, Violated
from playground.checking.model_checker.random_runs.tally import Failure, Suspect, Tally
from playground.checking.model_checker.random_runs.transitions import Transitions
from playground.core import Action, Corrupt, Drop
from playground.protocol import Pid

FIRST_BATCH_STEPS = 3_000
LATER_BATCH_STEPS = 200_000
"""The first batch is short, and looks for shallow bugs. Later batches are long because each has to
fill an archive of saved runs of its own."""

FAILURES_SHARE = 0.4
"""With reliable links, the share of the runs, other than deep ones, that use `run_failures`. Nodes
are all that can fail there."""

SETTLED_CHECK_SHARE = 0.3
"""The share of those runs that also get a liveness check. It is cheap, as they almost settle."""

SILENT_SHARE = 0.7
"""With reliable links, the share of the liveness checks before which the traitors fall silent. A
traitor that goes on with the honest code would make up for its omissions, but one that keeps
sending may also be what prevents progress."""

CACHE_STEPS = 25_000
"""The number of steps after which the caches are emptied, to bound memory."""

STEPS_AFTER_DEAD_END = 10_000
"""The steps spent on finding a safety violation behind a proven dead end."""

StallKind = Literal["dead_end", "no_progress"]


def count_batch_steps(number: int) -> int:
    return LATER_BATCH_STEPS if number else FIRST_BATCH_STEPS


class Fuzzer:
    """Runs batches.  `confirm` says what kind of failure a stall is, if any."""

    def __init__(self, plan: FuzzPlan, confirm: Callable[[MissedGoal], StallKind | None]) -> None:
        self.plan = plan
        self.limits = Limits(plan)
        self.meter = Meter(plan.start)
        self._confirm = confirm
        self._has_missed_goal = False
        self._lemma_steps = Counter[str]()  # spent on the continuations for each lemma
        self._step_limit = 0  # where the batch ends; a failure may move it
        self._hangs = HangFilter(plan)
        self._has_reliable_links = "lossy" not in self.limits.model.links
        pids = plan.start.rules.pids
        # An operator's run leaves out the workload, which a protocol with rounds cannot do without.
        needs_workload = self.limits.model.timing == "rounds"
        self._operations = [] if needs_workload else plan.inputs.list_operations(pids)
        self._empty_caches(0, lambda: None)
        goals = {goal.property.name for goal in self._checker.goals}
        # A protocol without properties counts too, since its runs may still raise exceptions.
        has_safety = not goals or any(p.name not in goals for p in plan.properties)
        self._has_safety = has_safety and not plan.only_proven

    def _empty_caches(self, steps: int, poll: Callable[[], None]) -> None:
        """Replace the runner with a new one, which counts on from `steps`."""
        self.runner = Runner(Transitions(self.plan.start, self.meter), poll)
        self.runner.steps = steps
        self._checker = Checker(self.runner.behaviour, self.plan.properties)
        self._hangs.forget_states()

    def run_batch(self, seed: int, number: int, tally: Tally, poll: Callable[[], None]) -> None:
        """Run a batch up to its first safety violation.  `poll` may raise an exception to stop it.

        A run's steps enter `tally` when it ends. A limit on steps therefore lets the last run
        finish, and does not discard a goal that this run is about to miss.
        """
        effort = tally.effort
        random = Random(f"{seed} {number}")
        is_first_batch = number == 0
        self._has_missed_goal = False
        self._lemma_steps.clear()
        self._hangs = HangFilter(self.plan)
        self._empty_caches(0, poll)
        emptied_at = 0
        guide = Guide(self.plan, self.runner, random)
        mix = RunMix(
            is_first_batch=is_first_batch,
            has_safety=self._has_safety,
            has_goals=bool(self._checker.goals),
            has_operations=bool(self._operations),
        )
        self._step_limit = count_batch_steps(number)
        # The size is at least the number of runs, so runs without a step also use up the batch.
        while effort.size < self._step_limit and not tally.has_found("safety"):
            poll()
            if effort.steps >= emptied_at + CACHE_STEPS:
                emptied_at = effort.steps
                self._empty_caches(emptied_at, poll)
                guide.move_to(self.runner, self._checker)
                gc.collect()  # campaigns pause the collector
            kind = mix.choose_kind(len(guide.deep))
            effort.runs += 1
            steps_before = effort.steps
            # The first liveness checks are for shallow bugs, which fresh runs find sooner.
            may_resume = not (is_first_batch and kind == "liveness")
            resumes = may_resume and random.random() < RESUME_RATES[kind]
            try:
                self._run_once(kind, resumes, guide, random, tally)
            finally:
                effort.steps = self.runner.steps
            mix.charge(kind, effort.steps - steps_before)

    def _run_once(
        self, kind: RunKind, resumes: bool, guide: Guide, random: Random, tally: Tally
    ) -> None:
        """Make one run, and note in `tally` how it fails, if it does."""
        is_deep = kind in ("deep", "operated")
        checks_liveness = kind == "liveness"
        guide.release()  # this run's discoveries are not to the credit of the last saved run
        saved = _pick_saved_run(guide, kind) if resumes else None
        adversary = saved or Adversary(Run(self.runner, self._checker), self.limits, random)
        try:
            if not saved:
                self._begin(adversary, kind)
            guide.follow(adversary, is_deep)
            if is_deep:
                phases.deepen_run(adversary, guide)
            elif self._suits_node_failures(adversary) and random.random() < FAILURES_SHARE:
                phases.run_phases(adversary, guide, run_failures, 1)
                if self._can_check_goals(adversary) and random.random() < SETTLED_CHECK_SHARE:
                    checks_liveness = True
            elif saved:
                phases.resume_run(adversary, guide, checks_liveness)
            else:
                phases.explore_afresh(adversary, guide, checks_liveness)
            if checks_liveness:
                self._check_liveness(adversary, tally)
            elif "up" in guide.read:  # a safety property reads `system.up`
                phases.end_with_crashes(adversary)
        except (Violated, Raised) as error:
            self._note_failure(error, adversary, tally)
        else:
            self._follow_violated_lemma(adversary, tally)

    def _follow_violated_lemma(self, ended: Adversary, tally: Tally) -> None:
        """If a run violates lemmas, continue it from where the least followed one first fails."""
        began = self.runner.steps
        due = violated_lemmas.list_due(self.plan, self._lemma_steps, began)
        lemma = next((each for each in due if violated_lemmas.is_violated(ended, each)), None)
        if lemma is None:
            return
        continued = start = Adversary(Run(self.runner, self._checker), self.limits, ended.random)
        try:
            violated_lemmas.replay_to_violation(start, ended.run.log, lemma)
            tally.lemmas.setdefault(lemma.name, tuple(start.run.log))
            for continue_run in violated_lemmas.CONTINUATIONS:
                continued = start.fork()
                continue_run(continued)
        except (Violated, Raised) as error:
            self._note_failure(error, continued, tally)
        self._lemma_steps[lemma.name] += self.runner.steps - began

    def _begin(self, adversary: Adversary, kind: RunKind) -> None:
        if self.plan.prefixes:
            violated_lemmas.replay_prefix(adversary, adversary.random.choice(self.plan.prefixes))
        if kind == "operated":
            adversary.operation = adversary.random.choice(self._operations)
            adversary.unasked = []  # it gets none of the workload
        phases.begin_run(adversary, checks_liveness=kind == "liveness")

    def _can_check_goals(self, adversary: Adversary) -> bool:
        return bool(self._checker.goals) and adversary.owes_goals

    def _suits_node_failures(self, adversary: Adversary) -> bool:
        """Return whether `run_failures` is worth a run. A traitor that fails there omits messages,
        which is a threat to goals rather than to safety.
        """
        if not self._has_reliable_links:
            return False
        return not self.limits.byzantine or self._can_check_goals(adversary)

    def _note_failure(self, error: Violated | Raised, adversary: Adversary, tally: Tally) -> None:
        """Add a failure to the tally. One that twins have caused counts only if it recurs without
        them, since the model has no twins.
        """
        failure = _describe_failure(error, adversary.run)
        tally.note(self._replay_twins(adversary, failure) if adversary.twins else failure)
        if isinstance(error, Raised) and error.is_endless and tally.failure:
            tally.settled = True  # each further run into the loop would take long
            self._step_limit = 0

    def _replay_twins(self, adversary: Adversary, failure: Failure) -> Failure | None:
        """Return the failure, if any, of the same run with forgeries in place of twins."""
        run = Run(self.runner, self._checker)
        try:
            for action in translate_twins(adversary, failure.actions):
                if self.limits.allows(run, action):
                    run.apply(action)
        except (Violated, Raised) as error:
            return _describe_failure(error, run)
        return None

    def _check_liveness(self, adversary: Adversary, tally: Tally) -> None:
        """Stop the faults after a last few, and see whether the run reaches its goals."""
        run = adversary.run
        self._inject_last_faults(adversary)
        actions = tuple(run.log)
        found = converge(run, self.limits, retry=not self.plan.only_proven)
        run.check()
        if not self._has_missed_goal:  # a batch reports only its first, as confirming is slow
            self._judge_goals(found, actions, tally)
        if found.is_checked:  # only now, since time may run out in the middle of a check
            tally.effort.liveness_checks += 1

    def _inject_last_faults(self, adversary: Adversary) -> None:
        """Lose some of the delayed messages, and perhaps let the traitors fall silent."""
        run = adversary.run
        random = adversary.random
        traitors = self.plan.traitors
        silenced = frozenset[Pid]()
        if run.corrupt and self._has_reliable_links and random.random() < SILENT_SHARE:
            silenced = run.corrupt
        running_honest_code = traitors.keys() - dict(run.strategies).keys()
        for pid in sorted(silenced & running_honest_code):
            silence = traitors[pid][0]  # the first strategy of every traitor
            adversary.attempt(Corrupt(pid, silence))
        for envelope in run.network[:]:
            if envelope.src in silenced or random.random() < adversary.rates.loss:
                adversary.attempt(Drop(envelope))

    def _judge_goals(self, found: Convergence, actions: tuple[Action, ...], tally: Tally) -> None:
        """Report a missed goal that is a bug. A hang that is none may still deserve a note."""
        stall = found.stall
        kind = self._confirm(stall) if stall else None
        # Judging runs handlers too, and their lines count as covered.
        trace = self.meter.lines.trace_protocol
        if stall and kind and not trace(is_released, self.plan, stall.goal, stall.settled):
            self._report(Failure("liveness", stall.goal.name, actions), kind, tally)
            return
        for hang in found.hangs:
            if trace(self._hangs.is_bug, hang, self.runner.steps):
                self._report(Failure("hang", hang.goal.name, actions), "dead_end", tally)
                return
            is_undecided = hang.goal.name in self._hangs.undecided
            if (is_undecided or not self.plan.only_proven) and has_request(self.plan, hang):
                is_doubtful = is_undecided or not hang.has_enough_inputs
                tally.suspect(Suspect(rank_hang(hang), hang.goal.name, actions, is_doubtful))

    def _report(self, failure: Failure, kind: StallKind, tally: Tally) -> None:
        """Note a missed goal. The batch goes on for a safety violation, which is more serious: to
        its end, only briefly after a proven dead end, and not at all without safety properties.
        """
        self._has_missed_goal = True
        tally.note(failure)
        if kind == "dead_end" or not self._has_safety:
            tally.settled = True
            self._step_limit = self.runner.steps + (STEPS_AFTER_DEAD_END if self._has_safety else 0)


def _pick_saved_run(guide: Guide, kind: RunKind) -> Adversary | None:
    """Return a copy of a saved run that suits this kind of run, if the guide has one."""
    saved = guide.pick(deep=kind == "deep", operated=kind == "operated")
    if saved and kind == "liveness" and not saved.owes_goals:
        guide.release()
        return None
    return saved


def _describe_failure(error: Violated | Raised, run: Run) -> Failure:
    if isinstance(error, Violated):
        return Failure("safety", error.property.name, tuple(run.log))
    return Failure("exception", "", error.actions)
