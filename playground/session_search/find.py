"""Searches from the present moment of a session: what can go wrong, what can still be reached."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any

from playground.catalog.scenario import Scenario
from playground.core import (
    Action,
    Ask,
    Corrupt,
    Forge,
    HandlerFailed,
    NotEnabled,
    World,
    perform,
)
from playground.core.crash_bounds import total
from playground.protocol import Property
from playground.protocol.observations import NodeStep
from playground.search.driver import Driver, Finding, Start
from playground.search.errors import Raised, SearchError
from playground.search.exhaustive.coverage import Line, never_forged, never_run, never_taken
from playground.search.faults import Faults
from playground.search.result import Bounds, Progress, Result, Violation
from playground.search.valency import Valence, valency
from playground.session.session import Session
from playground.session.verdicts import Blame, blame, promised
from playground.session_search.cluster_search import reached, search_on
from playground.session_search.counterexample import follow, lines, scenario, told
from playground.session_search.failing_run import FailingRun
from playground.session_search.search_options import SearchOptions
from playground.session_search.second_pass import in_two_passes
from playground.session_search.traitors import choices, forgeable, offers
from playground.text.errors import BadInput
from playground.values import replace as replace_record

VALENCE_BOUNDS = Bounds(states=200_000)
"""About half a second for Paxos with two leaders."""

LYING_BOUNDS = Bounds(states=10_000)
"""Where a traitor may say anything, states are large, and most of such searches have no end."""


@dataclass(frozen=True)
class SearchOutcome:
    """What a search from a session came to.  The session itself has not moved.

    actions    the run that breaks a property
    trace      the same in the notation
    sentences  one for each line of it
    outside    the assumptions that it leaves
    blame      why the property broke
    unforged   kinds of messages that no traitor, or forger, ever made up, where there may be any
    forging    the search had traitors or forgeries
    """

    session: Session
    result: Result
    actions: tuple[Action, ...] = ()
    trace: tuple[str, ...] = ()
    sentences: tuple[str, ...] = ()
    outside: tuple[str, ...] = ()
    blame: Blame = Blame(False)
    unforged: tuple[str, ...] = ()
    forging: bool = False

    @property
    def given_up(self) -> tuple[Violation, ...]:
        """The violations of properties that are not promised; the search went on without them."""
        return self.result.not_promised

    @property
    def bug(self) -> bool:
        """Did it break although nothing was missing for it to hold?"""
        return self.blame.bug

    def never_taken(self) -> tuple[str, ...]:
        """The reactions that had no effect in any world."""
        return never_taken(self.result.behaviour) if self.result.behaviour else ()

    def never_run(self) -> tuple[Line, ...]:
        """The lines of the protocol that no reaction ran."""
        hurried = self.result.stopped in ("seconds", "interrupt")
        return never_run(self.result.behaviour, hurried) if self.result.behaviour else ()

    def scenario(self) -> Scenario:
        """The run as a lesson.  Raises BadInput if there is none."""
        broken = self.result.violation
        if broken is None:
            raise BadInput("the search has found no run to save")
        session = self.session
        here = session.state.step
        steps = follow(session, self.actions)
        name = session.protocol.name
        title = f"How {broken.property.name} of {name} breaks"
        found = f"Found by a search: {broken.why()}."
        saved = scenario(session, steps, title, found)
        session.history.go(here)
        return saved

    def report(self) -> dict[str, Any]:
        """By the contract of `playground search --json`."""
        result, broken = self.result, self.result.violation
        return {
            "verdict": result.outcome,
            "states": result.states,
            "transitions": result.transitions,
            "depth": result.depth,
            "complete": result.complete,
            "stopped": result.stopped,
            "seconds": round(result.seconds, 3),
            "states_per_s": round(result.rate),
            "violation": broken
            and {
                "property": broken.property.name,
                "why": broken.why(),
                "bug": self.bug,
                "minimal": broken.minimal,
                "outside": list(self.outside),
                "trace": list(self.trace),
            },
            "never_reached": list(result.never_reached),
            "actions_never_taken": list(self.never_taken()),
            "lines_never_run": [str(line) for line in self.never_run()],
            "never_judged": list(result.unseen),
            "untried": list(result.untried),
            "assumed": list(result.assumed),
            **({} if result.odds is None else {"odds_of_a_miss": result.odds}),
            **({"cycle": result.cycle} if result.cycle else {}),
            **({"never_forged": list(self.unforged)} if self.forging else {}),
            **({"not_promised": [_given_up(v) for v in self.given_up]} if self.given_up else {}),
        }


def _given_up(broken: Violation) -> dict[str, Any]:
    return {"property": broken.property.name, "why": broken.why(), "steps": len(broken.trace)}


def hunt(
    session: Session,
    quarry: SearchOptions = SearchOptions(),
    progress: Callable[[Progress], None] = lambda _: None,
) -> SearchOutcome:
    """Search from the present moment for a run that breaks a safety property; and, if goals
    are named, for a dead end, where one of them can't be reached any more, and for a livelock.
    What the model does not promise is told when it breaks, and the search goes on, unless it is
    named.

    Raises BadInput for what makes no sense: an unknown property, a bound below 0, a handler that is
    not deterministic, a property that raises; FailingRun for a handler that does."""
    properties = _properties(session, quarry)
    if quarry.properties and all(p.kind == "eventually" for p in properties):
        _refuse_for_goals(quarry)
    named, model = bool(quarry.properties), session.world.rules.model
    with _driver(session, properties, quarry, progress) as driver:
        found = in_two_passes(
            session,
            driver,
            lambda d: d.verify(properties, named, lambda p: named or promised(model, p)),
        )
    forging, behaviour = bool(quarry.forgeries != 0 or quarry.corrupt), found.result.behaviour
    unforged = never_forged(behaviour) if forging and behaviour else ()
    return replace(_outcome(session, found), unforged=unforged, forging=forging)


def way_to(
    session: Session,
    goal: Property,
    quarry: SearchOptions = SearchOptions(),
    progress: Callable[[Progress], None] = lambda _: None,
) -> SearchOutcome:
    """The shortest way from here to where a property is true; if there is none, and the search is
    complete, it can't be reached any more (within the bounds)."""
    never = Property(
        name=f"never {goal.name}",
        kind="always",
        check=lambda system: not goal(system),
        sees=goal.sees,
        doc=f"{goal.name} is reached",
    )
    with _driver(session, (never,), quarry, progress) as driver:
        found = in_two_passes(session, driver, lambda d: d.safety((never,)))
    return _outcome(session, found)


def valence(session: Session, asks: Sequence[Ask] = ()) -> Valence:
    """Which decisions can still come of the present moment; "unknown" if that takes too long to
    find out.  Somebody may lose patience once: a retry can turn what is under way.  Each of the
    `asks` may come, too, and whatever a traitor may say.  Raises BadInput."""
    extra: list[Action] = [ask for ask in asks if ask.pid not in session.world.corrupt]
    known = not session.world.corrupt or offers(session)
    if session.world.corrupt and known:
        extra += map(Forge, forgeable(session))
    try:
        bounds = LYING_BOUNDS if session.world.corrupt else VALENCE_BOUNDS
        world = (
            replace_record(session.world, tampered=True)
            if Forge in map(type, extra)
            else session.world
        )
        found = valency(world, Faults(timers=1, extra=tuple(extra)), bounds)
        return found._replace(complete=found.complete and known)
    except (SearchError, HandlerFailed) as error:
        raise BadInput(f"{session.protocol.name}: {error}") from error


def _properties(session: Session, quarry: SearchOptions) -> tuple[Property, ...]:
    if not quarry.properties:
        return session.properties
    return tuple(session.protocol.property(name) for name in quarry.properties)


@contextmanager
def _driver(
    session: Session,
    properties: tuple[Property, ...],
    quarry: SearchOptions,
    progress: Callable[[Progress], None],
) -> Iterator[Driver]:
    for name in ("symmetry", "fast"):  # a walk visits worlds, and counts none twice
        if quarry.walks and getattr(quarry, name):
            raise BadInput(f"{name} does not go with random walks; leave it out")

    @cache
    def start(traitors: tuple[Corrupt, ...]) -> Start:
        first = (*quarry.first, *traitors)
        world, node_steps = _begun(session, properties, first)
        return Start(world, _faults(session, quarry, traitors), first, node_steps)

    with (
        reached(quarry.cluster, quarry.symmetry, quarry.fast) as cluster,
        in_a_sentence(session, ()),
    ):
        yield Driver(
            lambda: map(start, choices(session, quarry.corrupt)), quarry.bounds, progress,
            exact=quarry.exact, copies=quarry.duplicates is None, symmetry=quarry.symmetry,
            fast=quarry.fast, walks=quarry.walks, seed=quarry.seed,
            distribute=partial(search_on, cluster, session.protocol) if cluster else None,
            workers=len(cluster.workers) if cluster else 0,
        )  # fmt: skip


def _outcome(session: Session, found: Finding) -> SearchOutcome:
    result, prefix = found
    if result.violation is None:
        return SearchOutcome(session, result)
    return _followed(session, result, result.violation, (*prefix, *result.violation.trace))


def shorter(quarry: SearchOptions, spent: float) -> SearchOptions:
    """The same search, in the time that is left."""
    seconds = quarry.bounds.seconds
    if seconds is None:
        return quarry
    return replace(quarry, bounds=replace(quarry.bounds, seconds=max(0.0, seconds - spent)))


@contextmanager
def in_a_sentence(session: Session, first: tuple[Action, ...]) -> Iterator[None]:
    """What goes wrong in a search, as whoever asked for it can read it."""
    try:
        yield
    except Raised as raised:
        raise FailingRun(session, raised, first) from raised
    except (SearchError, HandlerFailed, NotEnabled) as error:
        raise BadInput(f"{session.protocol.name}: {error}") from error


def _begun(
    session: Session, properties: Iterable[Property], first: Iterable[Action]
) -> tuple[World, tuple[NodeStep, ...]]:
    """The present world when this has been done, observing what the properties see; and what came
    of it."""
    world = _observing(session.world, properties)
    node_steps: tuple[NodeStep, ...] = ()
    for action in first:
        done = perform(world, action)
        world, node_steps = done.world, (*node_steps, *done.node_steps)
    return world, node_steps


def _observing(world: World, properties: Iterable[Property]) -> World:
    """The world, observing all that these properties see: what is new to it from here on."""
    rules = world.rules
    new = dict.fromkeys(o for p in properties for o in p.sees if o not in rules.observed)
    if not new:
        return world
    rules = replace_record(rules, observed=(*rules.observed, *new))
    return replace_record(world, rules=rules, ghosts=(*world.ghosts, *(o.none for o in new)))


def _refuse_for_goals(quarry: SearchOptions) -> None:
    if quarry.cluster:
        raise BadInput("whether a goal can be reached is searched here; leave out the cluster")
    for name in ("walks", "symmetry", "fast"):  # these look for one run, not for all that may come
        if getattr(quarry, name):
            raise BadInput(f"{name} can't tell that a goal is out of reach; leave it out for goals")


def _followed(
    session: Session, result: Result, broken: Violation, actions: tuple[Action, ...]
) -> SearchOutcome:
    """Find the run again in the session, and go back."""
    here = session.state.step
    steps = follow(session, actions)
    outside = tuple(session.outside())
    state, p = session.state, broken.property
    blamed = [blame(state, p, b) for b in state.broken if b.property == p.name]
    found = SearchOutcome(
        session,
        result,
        actions,
        tuple(lines(session, steps)),
        tuple(told(session, steps)),
        outside,
        blamed[0] if blamed else Blame(False, outside),
    )
    session.history.go(here)
    return found


def _faults(session: Session, quarry: SearchOptions, traitors: tuple[Corrupt, ...]) -> Faults:
    corrupt = {traitor.pid for traitor in traitors}
    # Among "at most n traitors" is the run with none, and nobody forges anything in that one.
    loyal = quarry.corrupt and not (corrupt or session.world.corrupt)
    forgeries = 0 if loyal else quarry.forgeries
    recoveries, time = quarry.recoveries, session.world.time
    if recoveries is None:
        recoveries = total(quarry.crashes) if session.world.rules.model.recovery else 0
    until = None if time is None or quarry.horizon is None else time.now + quarry.horizon
    return Faults(
        drops=quarry.drops,
        duplicates=quarry.duplicates or 0,
        crashes=quarry.crashes,
        recoveries=recoveries,
        timers=quarry.timers if time is None else None,  # where there is time, that is the bound
        extra=tuple(ask for ask in quarry.asks if ask.pid not in corrupt),
        forgeries=forgeries,
        forgeable=forgeable(session, traitors) if forgeries != 0 else (),
        drifts=quarry.drifts,
        until=until,
        grain=quarry.grain,
    )
