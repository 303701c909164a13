"""How each kind of random run begins, and which phases it goes through.

A *phase* is one call of a strategy, such as one partition or one change of leader. After each, the
guide sees the state, and saves the run if that state is rare. A later run may resume it from there,
so long runs come about a few phases at a time, and only where the earlier phases led somewhere.

A run is new (`explore_afresh`), resumed (`resume_run`) or deep (`deepen_run`). A deep run adds
mostly `epochs`, and some `cascades`.

A run whose goals are checked gets only the workload and repetitions of it. Other inputs, such as
removing a server, may rightly put a goal out of reach.
"""

from collections.abc import Callable, Sequence
from functools import partial

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.cascades import run_cascade
from playground.checking.fuzz.runs.epochs import run_epoch
from playground.checking.fuzz.runs.guidance.guide import Guide
from playground.checking.fuzz.runs.inputs import AskTemplate
from playground.checking.fuzz.runs.strategies import Strategy
from playground.checking.fuzz.runs.traitors import pick_corruptions
from playground.checking.fuzz.runs.twins import can_have_twins, corrupt_as_twins
from playground.core import Ask, Crash

Phase = Callable[[Strategy], None]

PORTFOLIO: tuple[tuple[Phase, int], ...] = (
    (Strategy.race, 1),
    (Strategy.scatter, 6),
    (Strategy.partition, 6),
    (run_cascade, 6),
    (run_epoch, 3),
)
"""The kinds of phase, each with the number of phases in a short run."""

FRESH_LENGTHS = (0, 0, 0, 0, 0, 1.5, 2, 3)
LIVENESS_LENGTHS = (0, 0, 0.4, 1, 2)
"""The length of a new run, as a multiple of a short one. 0 stands for a single race, the cheapest
kind of run. Runs before a liveness check are shorter, since the check takes many steps itself."""

MAX_RUN_STEPS = 600
"""The number of steps after which a run starts no further phase."""

CHECK_STRIDES = (1, 4, 16, 16, 64, 64, 64, 64)
"""The steps between two checks of the invariants. Checks cost more than steps, and most violations
persist. For those that do not, some runs check every state."""

MAX_INPUTS = 8
"""The maximum number of inputs beyond the workload, because long histories are slow to check."""

FRESH_QUOTAS = (0, 3, MAX_INPUTS, MAX_INPUTS, MAX_INPUTS)
RESUMED_QUOTAS = (0, 3, MAX_INPUTS, MAX_INPUTS)
"""The inputs beyond the workload that a run may have. With few, its steps go to faults instead."""

TWINS_SHARE = 0.5
"""The share of runs without a liveness check in which traitors run as twins."""

OFFSETS_SHARE = 0.3
"""With `clock_error`, the share of runs that begin with the model's own offsets, and no jumps."""

UNANIMOUS_SHARE = 0.2
"""With rounds, the share of runs in which all nodes get the same input, which tests validity."""

EARLY_WORKLOAD_SHARE = 0.3
"""The share of runs that begin with the whole workload, so that its requests are concurrent."""

CASCADE_SHARE = 0.6
"""The share of resumed runs that go on with cascades. The others draw from the portfolio."""

MAX_RESUMED_CASCADES = 4
MAX_RESUMED_PHASES = 2
"""A resumed run adds little, so that many continuations of one rare state can be tried."""

DEEP_PHASES = (2, 4)
"""The least and the most phases that a deep run adds."""

DEEP_CASCADE_SHARE = 0.15
"""The share of a deep run's phases that are cascades, for variety. The others are epochs."""

RESOLVED_STOP_RATE = 0.7
"""How often a deep run ends once its nodes agree again, which leaves it little to break."""

FIRST_KIND_RATE = 0.5
FURTHER_KIND_RATE = 0.1
"""How often a deep run gets a kind of input that the workload lacks: if it has had no input yet,
and otherwise. With few kinds, its requests are more likely to interact."""

ONLY_OTHERS_RATE = 0.6
"""How often a deep run with such a kind gets no repetitions of the workload, to spare its quota."""


def begin_run(adversary: Adversary, checks_liveness: bool) -> None:
    """Choose the traitors, clocks and inputs of a new run."""
    run = adversary.run
    random = adversary.random
    limits = adversary.limits
    run.check()
    if not checks_liveness and can_have_twins(limits) and random.random() < TWINS_SHARE:
        corrupt_as_twins(adversary)
    else:
        for corruption in pick_corruptions(limits, random):
            adversary.attempt(corruption)
    keeps_offsets = run.model.clock_error is not None and random.random() < OFFSETS_SHARE
    for pid in run.pids:
        adversary.choose(pid)
        if not keeps_offsets:
            adversary.drift([pid])
    inputs = limits.plan.inputs
    adversary.requests = inputs.repeats if checks_liveness else inputs.select(random)
    adversary.quota = random.choice(FRESH_QUOTAS)
    if run.model.timing == "rounds":
        _ask_before_first_round(adversary, checks_liveness)
    elif random.random() < EARLY_WORKLOAD_SHARE:
        adversary.ask_workload()


def _ask_before_first_round(adversary: Adversary, checks_liveness: bool) -> None:
    """Give the nodes their inputs, which a protocol with rounds expects before round 1."""
    pids = adversary.run.pids
    random = adversary.random
    if not checks_liveness and random.random() < UNANIMOUS_SHARE:
        adversary.ask_unanimously()
    else:
        random_inputs = random.choice((0, len(pids)))
        for _ in range(random_inputs):
            adversary.ask(pids)
    adversary.ask_workload()


def explore_afresh(adversary: Adversary, guide: Guide, checks_liveness: bool) -> None:
    """Take a new run through a race, or through several phases of one strategy."""
    phase, usual_count = adversary.random.choice(PORTFOLIO)
    length = adversary.random.choice(LIVENESS_LENGTHS if checks_liveness else FRESH_LENGTHS)
    if length:
        run_phases(adversary, guide, phase, max(1, round(usual_count * length)))
    else:
        run_phases(adversary, guide, Strategy.race, 1)


def resume_run(adversary: Adversary, guide: Guide, checks_liveness: bool) -> None:
    """Add a few phases to a saved run."""
    random = adversary.random
    inputs = adversary.limits.plan.inputs
    adversary.policy = adversary.policy.mutate()
    adversary.quota = random.choice(RESUMED_QUOTAS)
    adversary.requests = inputs.repeats if checks_liveness else (*inputs.repeats, *inputs.others)
    if random.random() < CASCADE_SHARE:
        run_phases(adversary, guide, run_cascade, random.randint(1, MAX_RESUMED_CASCADES))
    else:
        phase, _ = random.choice(PORTFOLIO)
        run_phases(adversary, guide, phase, random.randint(1, MAX_RESUMED_PHASES))


def deepen_run(adversary: Adversary, guide: Guide) -> None:
    """Add a few epochs to a run, each of which may change the leader."""
    random = adversary.random
    adversary.policy = adversary.policy.mutate()
    adversary.quota = MAX_INPUTS
    adversary.requests = _select_deep_requests(adversary)
    epoch = partial(run_epoch, note=guide.note_conflicts)
    for _ in range(random.randint(*DEEP_PHASES)):
        had_disagreement = guide.conflicts.has_disagreement
        phase = run_cascade if random.random() < DEEP_CASCADE_SHARE else epoch
        run_phases(adversary, guide, phase, 1)
        is_resolved = had_disagreement and not guide.conflicts.has_disagreement
        if is_resolved and random.random() < RESOLVED_STOP_RATE:
            break


def _select_deep_requests(adversary: Adversary) -> Sequence[AskTemplate]:
    """Choose the requests of a deep run, mostly of the kinds that it already has."""
    random = adversary.random
    inputs = adversary.limits.plan.inputs
    kinds = {type(action.input) for action in adversary.run.log if isinstance(action, Ask)}
    new_kind_rate = FURTHER_KIND_RATE if kinds else FIRST_KIND_RATE
    if inputs.others and random.random() < new_kind_rate:
        kinds.add(random.choice(inputs.others).kind)
    others = [request for request in inputs.others if request.kind in kinds]
    has_only_others = bool(others) and random.random() < ONLY_OTHERS_RATE
    if adversary.operation:  # the run gets only this kind of input, such as removing a server
        return [request for request in inputs.others if request.kind is adversary.operation]
    return others if has_only_others else (*inputs.repeats, *others)


def run_phases(adversary: Adversary, guide: Guide, phase: Phase, count: int) -> None:
    """Repeat a phase with one draw of the fault rates. Raises Violated or Raised."""
    run = adversary.run
    strategy = Strategy(adversary)
    run.stride = adversary.random.choice(CHECK_STRIDES)
    for _ in range(count):
        if len(run.log) > MAX_RUN_STEPS:
            break
        phase(strategy)
        guide.note(adversary)
    run.check()


def end_with_crashes(adversary: Adversary) -> None:
    """End a run with crashes, which may violate a property about the nodes that are up."""
    limits = adversary.limits
    adversary.run.stride = 1
    count = min(limits.crashes, len(limits.crashable))
    for pid in adversary.random.sample(limits.crashable, count):
        adversary.attempt(Crash(pid))
