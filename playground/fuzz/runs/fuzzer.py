"""Numbered batches of random runs.

A batch depends only on the plan, the seed and its number, so any process can run it.
"""

from __future__ import annotations

import gc
from collections.abc import Callable
from functools import partial
from random import Random
from typing import Literal

from playground.core import Action, Ask, Corrupt, Crash, Drop
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.convergence import Convergence, Stall, converge
from playground.fuzz.runs.epochs import run_epoch
from playground.fuzz.runs.failures import run_failures
from playground.fuzz.runs.guidance.guide import Guide
from playground.fuzz.runs.hangs import HangFilter, has_request
from playground.fuzz.runs.limits import Limits
from playground.fuzz.runs.plan import Plan
from playground.fuzz.runs.strategies import Strategy
from playground.fuzz.runs.traitors import pick_corruptions
from playground.fuzz.runs.twins import can_have_twins, corrupt_as_twins, translate_twins
from playground.fuzz.runs.waves import run_wave
from playground.model_checker.errors import Raised
from playground.model_checker.walks.reach import Meter
from playground.model_checker.walks.runner import Run, Runner
from playground.model_checker.walks.safety import Checker, Violated
from playground.model_checker.walks.tally import Failure, Suspect, Tally
from playground.model_checker.walks.transitions import Transitions

FIRST_BATCH = (3_000, 0.4)
LATER_BATCHES = (200_000, 0.1)
"""The steps in a batch, and the share of them that goes to runs with a liveness check. Later
batches are long because each has to fill an archive of its own."""

FRESH_SHARES = 0.35, 0.2
"""The share of steps that goes to other runs from the start, in the first and in later batches.
The remaining steps continue runs from the archive."""

PORTFOLIO: tuple[tuple[Callable[[Strategy], None], int], ...] = (
    (Strategy.race, 1),
    (Strategy.scatter, 6),
    (Strategy.partition, 6),
    (run_wave, 6),
    (run_epoch, 3),
)
"""The kinds of phase, each with the number of phases in a short run."""

DEEP_SHARE = 0.05
STAGE_SHARE = 0.02
MAX_STAGES = 25
"""The share of deep runs in later batches, in addition to the others: a base, and an increment for
each stage of a conflict that runs have reached."""

OPERATED_SHARE = 0.3
"""The further share of an operator's runs: deep ones with one kind of input, which names a node."""

WAVE_SHARE = 0.6
"""The share of continuations that consist of waves. The others draw from the portfolio."""

FAILURES_SHARE = 0.4
"""With reliable links, the share of the runs, other than deep ones, that consist of failures."""

SILENT_SHARE = 0.7
"""With reliable links, the share of the liveness checks before which the traitors fall silent."""

TWINS_SHARE = 0.5
"""The share of runs without a liveness check in which traitors run as twins."""

MAX_INPUTS = 8
"""The maximum number of inputs beyond the workload, because long histories are slow to check."""

MAX_RUN_STEPS = 600
"""The number of steps after which a run starts no further phase."""

CHECK_COST = 10
"""The steps charged for a liveness check in addition to those it takes."""

CACHE_STEPS = 25_000
"""The number of steps after which the caches are emptied, to bound memory."""

STEPS_AFTER_DEAD_END = 10_000
"""The steps spent on finding a safety violation behind a proven dead end."""

StallKind = Literal["dead_end", "no_progress"]

RunKind = Literal["fresh", "liveness", "resumed", "deep", "operated"]

RESUMED = {"fresh": 0, "liveness": 0.5, "resumed": 1, "deep": 0.75, "operated": 0.85}
"""The share of each kind of run that continues a saved one."""


class Fuzzer:
    """Runs batches.  `confirm` says what kind of failure a stall is, if any."""

    def __init__(self, plan: Plan, confirm: Callable[[Stall], StallKind | None]) -> None:
        self.plan = plan
        self.limits = Limits(plan)
        self.meter = Meter(plan.start)
        self._confirm = confirm
        self._stalled = False
        self._size = 0
        self._hangs = HangFilter(plan)
        self._is_reliable = "lossy" not in self.limits.model.links
        pids = plan.start.rules.pids
        needs_workload = self.limits.model.timing == "rounds"
        self._operations = [] if needs_workload else plan.inputs.list_operations(pids)
        self._empty_caches(0, lambda: None)
        goals = {goal.property.name for goal in self._checker.goals}
        self._has_safety = not goals or any(p.name not in goals for p in plan.properties)

    def _empty_caches(self, steps: int, poll: Callable[[], None]) -> None:
        self.runner = Runner(Transitions(self.plan.start, self.meter), poll)
        self.runner.steps = steps
        self._checker = Checker(self.runner.behaviour, self.plan.properties)
        self._hangs.forget_states()

    def run_batch(self, seed: int, number: int, tally: Tally, poll: Callable[[], None]) -> None:
        """Run a batch up to its first safety violation.  `poll` may raise an exception to stop it;
        `tally` is up to date whenever it is called."""
        effort = tally.effort
        random = Random(f"{seed} {number}")

        def report() -> None:
            effort.steps = self.runner.steps
            poll()

        self._hangs = HangFilter(self.plan)
        self._empty_caches(0, report)
        guide = Guide(self.plan, self.runner, random)
        emptied = 0
        self._size, liveness = LATER_BATCHES if number else FIRST_BATCH
        fresh = FRESH_SHARES[bool(number)]
        if not self._has_safety:  # other runs could only raise exceptions, and fill the archive
            fresh = 0.03
            liveness = 0.9
        shares: dict[RunKind, float] = {"fresh": fresh, "liveness": liveness}
        shares |= {"resumed": 1 - fresh - liveness, "deep": 1, "operated": OPERATED_SHARE}
        used = True, self._checker.goals, True, number, number and self._operations
        spent = {kind: 0 for kind, is_used in zip(shares, used, strict=True) if is_used}
        # Runs count too, as they may have no steps.
        while effort.size < self._size and not tally.has_found("safety"):
            report()
            if effort.steps >= emptied + CACHE_STEPS:
                self._empty_caches(emptied := effort.steps, report)
                guide.move_to(self.runner, self._checker)
                gc.collect()  # campaigns pause the collector
            shares["deep"] = DEEP_SHARE + STAGE_SHARE * min(len(guide.stages), MAX_STAGES)
            kind = min(spent, key=lambda kind: spent[kind] / shares[kind])
            effort.runs += 1
            before = effort.steps
            # The first liveness checks are for shallow bugs, which fresh runs find sooner.
            resumes = (number or kind != "liveness") and random.random() < RESUMED[kind]
            try:
                self._run_once(kind, bool(resumes), guide, random, tally)
            finally:
                effort.steps = self.runner.steps
            spent[kind] += effort.steps - before + (CHECK_COST if kind == "liveness" else 1)

    def _run_once(
        self, kind: RunKind, resumes: bool, guide: Guide, random: Random, tally: Tally
    ) -> None:
        deep = kind in ("deep", "operated")
        guide.release()
        saved = guide.pick(deep, kind == "operated") if resumes else None
        if saved and kind == "liveness" and (saved.strayed or saved.twins):
            guide.release()
            saved = None
        adversary = saved or Adversary(Run(self.runner, self._checker), self.limits, random)
        try:
            if not saved and kind == "operated":
                adversary.operation = random.choice(self._operations)
                adversary.unasked = []
            if not saved:
                self._begin(adversary, kind == "liveness")
            guide.follow(adversary, deep)
            is_judged = self._checker.goals and not (adversary.strayed or adversary.twins)
            fails = not deep and (is_judged or not self.limits.byzantine)  # omissions harm goals
            if self._is_reliable and fails and random.random() < FAILURES_SHARE:
                self._explore(adversary, guide, run_failures, 1)
                if is_judged and not adversary.strayed and random.random() < 0.3:
                    kind = "liveness"  # the run has almost settled, so the check is cheap
            elif deep:
                self._deepen(adversary, guide)
            elif saved:
                self._continue(adversary, guide, kind == "liveness")
            else:
                lengths = (0, 0, 0.4, 1, 2) if kind == "liveness" else (0, 0, 0, 0, 0, 1.5, 2, 3)
                phase, count = random.choice(PORTFOLIO)
                length = random.choice(lengths)
                phases = max(1, round(count * length))
                self._explore(adversary, guide, phase if length else Strategy.race, phases)
            if kind == "liveness":
                self._check_liveness(adversary, tally)
            elif "up" in guide.read:
                self._crash_finally(adversary)
        except (Violated, Raised) as error:
            self._note_failure(error, adversary, tally)

    def _note_failure(self, error: Violated | Raised, adversary: Adversary, tally: Tally) -> None:
        failure = _describe_failure(error, adversary.run)
        tally.note(self._replay_twins(adversary, failure) if adversary.twins else failure)
        if isinstance(error, Raised) and error.is_endless and tally.failure:
            tally.settled = True  # each further run into the loop would take long
            self._size = 0

    def _begin(self, adversary: Adversary, liveness: bool) -> None:
        """Choose the traitors, clock rates and inputs of a new run."""
        run = adversary.run
        random = adversary.random
        inputs = self.plan.inputs
        run.check()
        if not liveness and can_have_twins(self.limits) and random.random() < TWINS_SHARE:
            corrupt_as_twins(adversary)
        else:
            for corruption in pick_corruptions(self.limits, random):
                adversary.attempt(corruption)
        for pid in run.pids:
            adversary.choose(pid)
            adversary.drift([pid])
        # Other inputs, such as removing a server, may rightly put a goal out of reach.
        adversary.requests = inputs.repeats if liveness else inputs.select(random)
        adversary.quota = random.choice((0, 3, MAX_INPUTS, MAX_INPUTS, MAX_INPUTS))
        rounds = run.model.timing == "rounds"  # such protocols expect inputs before round 1
        if rounds and not liveness and random.random() < 0.2:
            adversary.ask_unanimously()
        elif rounds:
            for _ in range(random.choice((0, len(run.pids)))):
                adversary.ask(run.pids)
        if rounds or random.random() < 0.3:
            adversary.ask_workload()

    def _continue(self, adversary: Adversary, guide: Guide, liveness: bool) -> None:
        """Add a few phases to a run from the archive."""
        random = adversary.random
        inputs = self.plan.inputs
        adversary.policy = adversary.policy.mutate()
        adversary.quota = random.choice((0, 3, MAX_INPUTS, MAX_INPUTS))
        adversary.requests = inputs.repeats if liveness else (*inputs.repeats, *inputs.others)
        if random.random() < WAVE_SHARE:
            self._explore(adversary, guide, run_wave, random.randint(1, 4))
        else:
            self._explore(adversary, guide, random.choice(PORTFOLIO)[0], random.randint(1, 2))

    def _deepen(self, adversary: Adversary, guide: Guide) -> None:
        """Add a few epochs to a run, mostly with the kinds of request that it already has."""
        random = adversary.random
        inputs = self.plan.inputs
        adversary.policy, adversary.quota = adversary.policy.mutate(), MAX_INPUTS
        used = {type(action.input) for action in adversary.run.log if isinstance(action, Ask)}
        if inputs.others and random.random() < (0.1 if used else 0.5):
            used.add(random.choice(inputs.others).templates[0].kind)
        others = [request for request in inputs.others if request.templates[0].kind in used]
        only = others and random.random() < 0.6
        adversary.requests = others if only else (*inputs.repeats, *others)
        if kind := adversary.operation:
            adversary.requests = [r for r in inputs.others if r.templates[0].kind is kind]
        epoch = partial(run_epoch, note=guide.note_stage)
        for _ in range(random.randint(2, 4)):
            had_rivals = guide.conflicts.has_rivals
            self._explore(adversary, guide, run_wave if random.random() < 0.15 else epoch, 1)
            if had_rivals and not guide.conflicts.has_rivals and random.random() < 0.7:
                break

    def _explore(
        self, adversary: Adversary, guide: Guide, phase: Callable[[Strategy], None], count: int
    ) -> None:
        run = adversary.run
        strategy = Strategy(adversary)
        # Checks cost more than steps, and most violations persist.  Some runs check every state.
        run.stride = adversary.random.choice((1, 4, 16, 16, 64, 64, 64, 64))
        for _ in range(count):
            if len(run.log) > MAX_RUN_STEPS:
                break
            phase(strategy)
            guide.note(adversary)
        run.check()

    def _crash_finally(self, adversary: Adversary) -> None:
        """End a run with crashes, which may violate a property about the nodes that are up."""
        run = adversary.run
        run.stride = 1
        crashable = self.limits.crashable
        for pid in adversary.random.sample(crashable, min(self.limits.crashes, len(crashable))):
            adversary.attempt(Crash(pid))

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
        """Lose some of the delayed messages, then stop the faults."""
        run = adversary.run
        # A traitor that goes on with the honest code would make up for its omissions.
        # But one that keeps sending may also be what prevents progress.
        is_silent = run.corrupt and self._is_reliable and adversary.random.random() < SILENT_SHARE
        silenced = run.corrupt if is_silent else frozenset()
        for pid in sorted(silenced & self.plan.traitors.keys() - dict(run.strategies).keys()):
            adversary.attempt(Corrupt(pid, self.plan.traitors[pid][0]))
        for envelope in run.network[:]:
            if envelope.src in silenced or adversary.random.random() < adversary.rates.loss:
                adversary.attempt(Drop(envelope))
        tally.effort.liveness_checks += 1
        actions = tuple(run.log)
        found = converge(run, self.limits)
        run.check()
        if not self._stalled:  # only the first is reported, and confirming is slow
            self._judge_goals(found, actions, tally)

    def _judge_goals(self, found: Convergence, actions: tuple[Action, ...], tally: Tally) -> None:
        if found.stall and (kind := self._confirm(found.stall)):
            self._report(Failure("liveness", found.stall.goal.name, actions), kind, tally)
            return
        for hang in found.hangs:
            if self.meter.lines.trace(self._hangs.is_bug, hang, self.runner.steps):
                self._report(Failure("hang", hang.goal.name, actions), "dead_end", tally)
                return
            if found.requests and has_request(self.plan, hang):
                tally.suspect(Suspect(self._hangs.rank(hang), hang.goal.name, actions))

    def _report(self, failure: Failure, kind: StallKind, tally: Tally) -> None:
        self._stalled = True
        tally.note(failure)
        if kind == "dead_end" or not self._has_safety:
            tally.settled = True
            self._size = self.runner.steps + (STEPS_AFTER_DEAD_END if self._has_safety else 0)


def _describe_failure(error: Violated | Raised, run: Run) -> Failure:
    if isinstance(error, Violated):
        return Failure("safety", error.property.name, tuple(run.log))
    return Failure("exception", "", error.actions)
