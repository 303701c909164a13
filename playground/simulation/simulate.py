"""Seeded runs of a protocol: what they cost, and what becomes of its properties."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

from playground.catalog.catalog import ProtocolFile
from playground.core import CannotStep
from playground.core.monitor import measured
from playground.protocol import Decision, Map
from playground.protocol.measures import Number
from playground.scripts.save import script
from playground.session.events import typed
from playground.session.live import LiveSchedule
from playground.session.schedule import FairSchedule, Luck, Odds, RandomSchedule, Schedule, Unlucky
from playground.session.session import Session
from playground.session.state import BrokenProperty, State, cost
from playground.session.verdicts import Blame, Word, blame
from playground.simulation.spread import spread, spreads
from playground.text import commands as c
from playground.text.errors import BadInput, unknown
from playground.text.native import native
from playground.text.notation import name_text

Policy = Literal["fifo", "live", "random", "rounds"]

STEPS = 200
"""How many steps of a run are left to chance, at most; then it goes on fairly to its end."""


@dataclass(frozen=True)
class Plan:
    """What every run of a simulation does.

    asks    lines of the notation without their verb, "p1 Propose value=A"; the protocol's workload
            if there are none
    policy  who moves next: the oldest message, or any; "rounds": all that is in
            flight arrives once in each round, which is what the oldest first comes to; "live": as
            a real cluster would run
    """

    protocol: ProtocolFile
    setup: Mapping[str, Any] = Map()
    asks: Sequence[str] = ()
    policy: Policy = "fifo"
    odds: Odds = Odds()

    @property
    def random(self) -> bool:
        """Do its runs differ?"""
        odds = self.odds
        return self.policy == "random" or bool(odds.loss or odds.duplicate or odds.crashes)


class BrokenInRun(NamedTuple):
    """A property that a run broke.

    outside  all assumptions that the run had left by then
    trace    lines of the notation that lead there
    """

    seed: int
    property: str
    why: str
    blame: Blame
    outside: list[str]
    trace: list[str]


class Outcome(NamedTuple):
    """What became of one run; `measures` has all numbers that each of them told."""

    seed: int
    verdicts: dict[str, Word]
    cost: dict[str, Any]
    violations: list[BrokenInRun]
    measures: Mapping[str, tuple[Number, ...]] = Map()


@dataclass(frozen=True)
class Summary:
    """What became of all."""

    seed: int
    outcomes: list[Outcome]

    @property
    def violations(self) -> list[BrokenInRun]:
        return [v for outcome in self.outcomes for v in outcome.violations]

    @property
    def bug(self) -> bool:
        """Did a property break inside its model?"""
        return any(v.blame.bug for v in self.violations)

    def verdicts(self) -> dict[str, dict[str, int]]:
        """For each property, how many runs came to which verdict."""
        names = self.outcomes[0].verdicts
        return {
            n: dict(sorted(Counter(o.verdicts[n] for o in self.outcomes).items())) for n in names
        }

    def cost(self) -> dict[str, Any]:
        """Of the one run, or least, median and most of all runs."""
        costs = [outcome.cost for outcome in self.outcomes]
        found: dict[str, Any] = costs[0] if len(costs) == 1 else spreads(costs)
        return found

    def measures(self) -> dict[str, dict[str, Number] | None]:
        """Least, median and most of what each measure told in all runs; None if it told nothing."""
        return {name: spread(self.numbers(name)) for name in self.outcomes[0].measures}

    def numbers(self, name: str) -> list[Number]:
        """What a measure told, or what was spent of a thing, such as messages or delays, in all
        runs.  Raises BadInput if there is no such thing."""
        if name in self.outcomes[0].measures:
            return [n for outcome in self.outcomes for n in outcome.measures[name]]
        counts = [_counts(outcome.cost) for outcome in self.outcomes]
        known = dict.fromkeys(kind for each in counts for kind in each)
        if name not in known:
            raise BadInput(unknown("measure", name, [*self.outcomes[0].measures, *known]))
        return [each.get(name, 0) for each in counts]

    def report(self, histograms: Iterable[str] = ()) -> dict[str, Any]:
        """By the contract of `playground simulate --json`; with all numbers of these measures."""
        more = {"measures": native(self.measures())} if self.outcomes[0].measures else {}
        counts = {name: sorted(Counter(self.numbers(name)).items()) for name in histograms}
        more |= {"histograms": native(counts)} if counts else {}
        return {
            "runs": len(self.outcomes),
            "seed": self.seed,
            "verdicts": self.verdicts(),
            "cost": self.cost(),
            "violations": [
                {"seed": v.seed, "property": v.property, "outside": v.outside, "trace": v.trace}
                for v in self.violations
            ],
            **more,
        }


def simulate(
    plan: Plan, runs: int = 1, seed: int = 0, heard: Callable[[Outcome], None] = lambda _: None
) -> Summary:
    """Run i uses the seed `seed` + i; `heard` is told of each.  Raises BadInput."""
    outcomes = []
    for i in range(runs):
        outcomes.append(run(plan, seed + i))
        heard(outcomes[-1])
    return Summary(seed, outcomes)


def run(plan: Plan, seed: int = 0) -> Outcome:
    """One run: the asks, what the schedule and the odds make of them, and a fair end."""
    session = Session(plan.protocol, plan.setup)
    session.seed = seed
    for line in [f"ask {a}" for a in plan.asks] or workload(session):
        session.say(line)
    try:
        if plan.random:
            session.run(_Enough(session, _schedule(plan, seed)), STEPS)
        if plan.policy == "live":
            session.settle()
        else:
            session.do(c.FinishCommand())
    except (BadInput, CannotStep) as error:
        raise BadInput(
            f"the run with seed {seed}, step {session.state.step + 1}: {error}"
        ) from error
    broken = session.state.broken
    return Outcome(
        seed,
        session.verdicts(),
        cost(session.state),
        [_violation(session, seed, b) for b in broken],
        _time(session)
        | {name: measured(m, session.world) for name, m in session.protocol.measures.items()},
    )


def _time(session: Session) -> dict[str, tuple[Number, ...]]:
    """When the last node decided, where there is time."""
    decides = any(issubclass(kind, Decision) for kind in session.protocol.events.values())
    if session.world.time is None or not decides:
        return {}
    steps = [told.step for told in session.state.decisions.values()]
    last = session.history.at(max(steps)).world.time if steps else None
    return {"time": (last.now,) if last else ()}


def workload(session: Session) -> list[str]:
    """What the protocol asks for one failure-free decision, as lines of the notation."""
    lines = []
    for pid, *inputs in session.protocol.workload(session.nodes):
        lines.append(f"ask {name_text(pid)} {' then '.join(map(typed, inputs))}")
    return lines


class _Enough:
    """Another schedule till every goal is reached, and then for as long again: what is late may
    still do harm."""

    def __init__(self, session: Session, schedule: Schedule) -> None:
        self._schedule = schedule
        self._goals = {p.name for p in session.properties if p.kind == "eventually"}
        self._left: int | None = None

    def next(self, state: State) -> Any:
        if self._left is None and self._goals and self._goals <= set(state.goals):
            self._left = state.step
        if self._left is not None:
            self._left -= 1
            if self._left < 0:
                return None
        return self._schedule.next(state)


def _schedule(plan: Plan, seed: int) -> Schedule:
    if plan.policy == "random":
        return RandomSchedule(seed, plan.odds)
    if plan.policy == "live":
        return Unlucky(LiveSchedule(plan.protocol.properties, seed), Luck(seed, plan.odds))
    return Unlucky(FairSchedule(seed), Luck(seed, plan.odds))


def _violation(session: Session, seed: int, broken: BrokenProperty) -> BrokenInRun:
    p = session.protocol.property(broken.property)
    state = session.state
    outside = [o.breach.what for o in state.outside if o.step <= broken.step]
    session.history.go(broken.step)
    trace = script(session)
    session.history.go(state.step)
    return BrokenInRun(
        seed=seed,
        property=p.name,
        why=broken.why,
        blame=blame(state, p, broken),
        outside=list(dict.fromkeys(outside)),
        trace=trace,
    )


def _counts(cost: Mapping[str, Any]) -> dict[str, int]:
    """What a run has spent, by the names that people see; messages also by their kind."""
    spent = {"messages": "total", "delays": "delays", "disk_writes": "stable_writes"}
    return {**{name: cost[key] for name, key in spent.items()}, **cost["messages"]}
