"""Seeded runs of a protocol, with their costs and verdicts."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

from playground.catalog.catalog import ProtocolFile
from playground.catalog.masks import Mask
from playground.core import CannotStep
from playground.core.assumptions import describe_breaches
from playground.core.errors import MeasureFailed
from playground.core.monitor import evaluate_measure
from playground.notation import commands as c
from playground.notation.json_values import to_json
from playground.notation.node_names import name_text
from playground.protocol import Decision, Input, Map, Pid
from playground.protocol.measures import Number
from playground.session.live import LiveSchedule
from playground.session.playback.save import script_lines
from playground.session.schedule import (
    FairSchedule,
    FaultSource,
    FaultySchedule,
    Odds,
    RandomSchedule,
    Schedule,
)
from playground.session.session import Session
from playground.session.spelling import spell_event
from playground.session.state import BrokenProperty, State, cost
from playground.session.statistics import spread, spread_tables
from playground.session.transitions import SessionAction
from playground.session.verdicts import Blame, Status
from playground.session.waiting import Unanswered, list_unanswered
from playground.text.errors import BadInput, describe_unknown

Policy = Literal["fifo", "live", "random", "rounds"]

STEPS = 200
"""The maximum number of random steps in a run, after which it continues fairly to its end."""


@dataclass(frozen=True)
class Plan:
    """The configuration shared by all runs of a simulation.

    asks    inputs such as "p1 Propose value=A"; by default the protocol's workload
    policy  "fifo" delivers the oldest message, and "random" any; "rounds" delivers everything in
            flight once per round, which is the same as "fifo"; "live" runs like a real cluster
    """

    protocol: ProtocolFile
    setup: Mapping[str, Any] = Map()
    asks: Sequence[str] = ()
    policy: Policy = "fifo"
    odds: Odds = Odds()

    @property
    def random(self) -> bool:
        """Whether the schedule or the faults are random."""
        odds = self.odds
        return self.policy == "random" or bool(odds.loss or odds.duplicate or odds.crashes)


class BrokenInRun(NamedTuple):
    """A violation of a property in one run.

    outside  all assumptions that the run had violated by then
    trace    the lines of the notation that lead to the violation
    """

    seed: int
    property: str
    why: str
    blame: Blame
    outside: list[str]
    trace: list[str]


class RunResult(NamedTuple):
    """The result of one run. `measures` holds all values of each measure."""

    seed: int
    verdicts: dict[str, Status]
    cost: dict[str, Any]
    violations: list[BrokenInRun]
    measures: Mapping[str, tuple[Number, ...]] = Map()
    unanswered: tuple[Unanswered, ...] = ()


@dataclass(frozen=True)
class Summary:
    """The results of all runs of a simulation."""

    seed: int
    outcomes: list[RunResult]
    labels: Mapping[str, str] = Map()  # by property name
    mask: Mask = Mask()

    @classmethod
    def of(cls, plan: Plan, seed: int, outcomes: list[RunResult]) -> Summary:
        labels = Map({p.name: p.label for p in plan.protocol.properties})
        return cls(seed, outcomes, labels, plan.protocol.find_mask(plan.setup))

    @property
    def violations(self) -> list[BrokenInRun]:
        return [v for outcome in self.outcomes for v in outcome.violations]

    @property
    def bug(self) -> bool:
        """Whether a property was violated although its assumptions held."""
        return any(v.blame.bug for v in self.violations)

    def verdicts(self) -> dict[str, dict[str, int]]:
        """Count the runs with each verdict, by property."""
        names = self.outcomes[0].verdicts
        return {
            n: dict(sorted(Counter(o.verdicts[n] for o in self.outcomes).items())) for n in names
        }

    def unanswered(self) -> list[tuple[Unanswered, int]]:
        """Return each input that got no answer, with the number of such runs, most often first."""
        return Counter(u for o in self.outcomes for u in dict.fromkeys(o.unanswered)).most_common()

    def cost(self) -> dict[str, Any]:
        """Return the cost of a single run, or the minimum, median and maximum of several."""
        costs = [outcome.cost for outcome in self.outcomes]
        found: dict[str, Any] = costs[0] if len(costs) == 1 else spread_tables(costs)
        return found

    def measures(self) -> dict[str, dict[str, Number] | None]:
        """Return each measure's minimum, median and maximum, or None if it has no values."""
        return {name: spread(self.numbers(name)) for name in self.outcomes[0].measures}

    def numbers(self, name: str) -> list[Number]:
        """Return all values of a measure or cost, such as messages. Raises BadInput if unknown."""
        if name in self.outcomes[0].measures:
            return [n for outcome in self.outcomes for n in outcome.measures[name]]
        counts = [_counts(outcome.cost) for outcome in self.outcomes]
        known = dict.fromkeys(kind for each in counts for kind in each)
        if name not in known:
            raise BadInput(describe_unknown("measure", name, [*self.outcomes[0].measures, *known]))
        return [each.get(name, 0) for each in counts]

    def report(self, histograms: Iterable[str] = ()) -> dict[str, Any]:
        """Return the output of `playground simulate --json`, with histograms of these measures."""
        optional = {}
        if self.outcomes[0].measures:
            optional["measures"] = to_json(self.measures())
        if counts := {name: sorted(Counter(self.numbers(name)).items()) for name in histograms}:
            optional["histograms"] = to_json(counts)
        return {
            "verdict": "fail" if self.bug else "pass",
            "runs": len(self.outcomes),
            "seed": self.seed,
            "verdicts": self.verdicts(),
            "unanswered": [{**each.to_json(), "runs": runs} for each, runs in self.unanswered()],
            "cost": self.cost(),
            "violations": [
                {
                    "seed": v.seed,
                    "property": v.property,
                    "label": self.labels.get(v.property, ""),
                    "why": v.why,
                    "bug": v.blame.bug,
                    "outside": v.outside,
                    "trace": v.trace,
                }
                for v in self.violations
            ],
            **optional,
            **self.mask.report(),
        }


def simulate(plan: Plan, runs: int = 1, seed: int = 0) -> Summary:
    """Run a plan `runs` times with consecutive seeds. Raises BadInput."""
    return Summary.of(plan, seed, [run(plan, seed + i) for i in range(runs)])


def run(plan: Plan, seed: int = 0) -> RunResult:
    """Submit the inputs, run the schedule with random faults, and finish fairly."""
    session = Session(plan.protocol, plan.setup)
    session.seed = seed
    for line in [f"ask {a}" for a in plan.asks] or workload(session):
        session.execute(line)
    try:
        if plan.random:
            session.run(_UntilSettled(session, _schedule(plan, seed)), STEPS)
        if plan.policy == "live":
            session.settle()
        else:
            session.do(c.FinishCommand())
        declared = session.protocol.measures.items()
        measured = {name: evaluate_measure(m, session.world) for name, m in declared}
    except MeasureFailed as error:
        raise BadInput(f"in the run with seed {seed}: {error}") from error
    except (BadInput, CannotStep) as error:
        where = f"in the run with seed {seed}, at event {session.state.step + 1}"
        raise BadInput(f"{where}: {error}") from error
    return RunResult(
        seed,
        session.verdicts(),
        cost(session.state),
        [_violation(session, seed, broken) for broken in session.state.broken],
        _measure_time(session) | measured,
        tuple(list_unanswered(session.state)),
    )


def _measure_time(session: Session) -> dict[str, tuple[Number, ...]]:
    """Return the time of the last node's decision, in models with clocks."""
    decides = any(issubclass(kind, Decision) for kind in session.protocol.events.values())
    if session.world.time is None or not decides:
        return {}
    steps = [decision.step for decision in session.state.decisions.values()]
    last = session.history.at(max(steps)).world.time if steps else None
    return {"time": (last.now,) if last else ()}


def workload(session: Session) -> list[str]:
    """Return the protocol's workload as lines of the notation."""
    asks = session.protocol.workload(session.nodes)
    pids: list[object] = [ask[0] for ask in asks]  # a user's file need not keep to the types
    for pid in pids:
        if not isinstance(pid, str):
            problem = f'workload() names the node {pid!r}; a name is a string, such as "p1"'
            raise session.protocol.locate_problem("workload", problem)
    return [_spell_ask(*ask) for ask in asks]


def _spell_ask(pid: Pid, *inputs: Input) -> str:
    return f"ask {name_text(pid)} {' then '.join(map(spell_event, inputs))}"


def repeat_workload(session: Session) -> list[str]:
    """Return the workload for another run, with the last request first if it came too late.

    It came too late if it changed nothing, or if a final decision had been made before it. It then
    replaces the one of its kind that the workload gives to its node.
    """
    requests = session.state.requests
    last = requests[-1] if requests else None
    if last is None or (last.ignored is None and last.decided is None):
        return workload(session)
    others = [
        _spell_ask(pid, first, *then)
        for pid, first, *then in session.protocol.workload(session.nodes)
        if pid != last.pid or type(first).__name__ != type(last.input).__name__
    ]
    return [_spell_ask(last.pid, last.input), *others]


class _UntilSettled:
    """Runs a schedule until all goals are reached, and then for as many steps again, because late
    messages may still cause a violation.
    """

    def __init__(self, session: Session, schedule: Schedule) -> None:
        self._schedule = schedule
        self._reached = session.reached
        self._has_goals = any(p.kind == "eventually" for p in session.properties)
        self._left: int | None = None  # the steps to go, once the goals have been reached

    def next(self, state: State) -> SessionAction | None:
        if self._left is None and self._has_goals and self._reached(state):
            self._left = state.step
        if self._left is not None:
            self._left -= 1
            if self._left < 0:
                return None
        return self._schedule.next(state)


def _schedule(plan: Plan, seed: int) -> Schedule:
    if plan.policy == "random":
        return RandomSchedule(seed, plan.odds)
    live = plan.policy == "live"
    schedule = LiveSchedule(plan.protocol.properties, seed) if live else FairSchedule(seed)
    return FaultySchedule(schedule, FaultSource(seed, plan.odds))


def _violation(session: Session, seed: int, broken: BrokenProperty) -> BrokenInRun:
    p = session.protocol.property(broken.property)
    state = session.state
    outside = describe_breaches(o.breach for o in state.outside if o.step <= broken.step)
    session.history.go(broken.step)
    trace = script_lines(session)
    session.history.go(state.step)
    return BrokenInRun(seed, p.name, broken.why, session.find_blame(broken), outside, trace)


def _counts(cost: Mapping[str, Any]) -> dict[str, int]:
    """Return a run's costs under their user-facing names, and its message counts by kind."""
    spent = {"messages": "total", "delays": "delays", "disk_writes": "stable_writes"}
    return {**{name: cost[key] for name, key in spent.items()}, **cost["messages"]}
