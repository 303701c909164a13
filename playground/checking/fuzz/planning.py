"""Derives what the fuzzer may do from a session."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any

from playground import values
from playground.catalog.changes import runs_change
from playground.catalog.modules import is_users_module
from playground.checking.forgeries.traitors import select_forgeries, unlisted_forgeries
from playground.checking.forgeries.unvaried import find_unvaried
from playground.checking.forgeries.writable import reread_forgery
from playground.checking.fuzz.initiator import Initiators
from playground.checking.fuzz.runs.enough_inputs import with_per_request_goals
from playground.checking.fuzz.runs.inputs import Inputs
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.fuzz.runs.workload_goals import with_workload_goals
from playground.checking.fuzz.workload import add_offered, vary_workload
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.start import narrow_observations
from playground.checking.model_checker.unvaried import UnvariedField
from playground.checking.search.find import add_observations
from playground.checking.search.outcome import is_large
from playground.core import Action, Ask, Corrupt, Envelope, World
from playground.core.assumptions import counted_nodes, tolerated_traitors
from playground.core.crash_bounds import reliable_nodes
from playground.core.past import Past
from playground.protocol import Pid, Property, Role, System
from playground.protocol.non_verdicts import find_function
from playground.protocol.observations import InFlight, Observation
from playground.protocol.projections import Projection
from playground.session.live import needs_perfect_detector
from playground.session.session import Session
from playground.session.verdicts import is_guaranteed
from playground.text.errors import BadInput

MAX_COMPARED_TRAITORS = 8
"""The most traitors whose forgeries are listed only for a report. The cost grows quadratically."""

LISTED_FORGERY_WEIGHT = 3
"""About how many draws go to the forgeries that the protocol lists, for each that goes to those
derived from its messages. The listed ones are more targeted."""

RESTART_RATES = {True: (0.1, 0.3, 0.6), None: (0, 0, 0.3), False: (0,)}
"""By `Scope.restarts`: how often a node that runs a change restarts after an event. Each run draws
one rate. A mistake in recovery shows only just after particular events, which random crashes miss.
"""


@dataclass(frozen=True, kw_only=True)
class Scope:
    """What to fuzz.

    asks        inputs that may each come once; None for the protocol's workload
    vary        also repeat and vary the inputs
    properties  names; by default all that the model promises
    reboots     see `FuzzPlan`
    prefixes    see `FuzzPlan`
    only_proven see `FuzzPlan`
    restarts    whether a change needs restarts of its nodes; None if that is not known
    initiators  if given, no other node gets the input that starts the algorithm
    workload_goals  those that an earlier campaign has found; see `FuzzPlan`
    """

    asks: tuple[Ask, ...] | None = None
    vary: bool = True
    properties: tuple[str, ...] = ()
    seed: int = 0
    reboots: bool = True
    prefixes: tuple[tuple[Action, ...], ...] = ()
    restarts: bool | None = None
    only_proven: bool = False
    initiators: Initiators | None = None
    workload_goals: frozenset[str] = frozenset()

    @property
    def are_goals_named(self) -> bool:
        return bool(self.properties) and not self.only_proven


def make_plan(session: Session, scope: Scope) -> FuzzPlan:
    world = session.world
    past = session.state.summarise_past()
    properties = _select_properties(session, scope.properties, past)
    lasting_goals = [p for p in properties if p.kind == "eventually" and p.lasting]
    if not scope.only_proven:
        properties += tuple(map(_stability_property, lasting_goals))
    declared = vars(session.protocol.module).values()
    projections = tuple(each for each in declared if isinstance(each, Projection))
    lemmas = _project_lemmas(session)
    inputs = _plan_inputs(session, scope)
    traitors = _list_traitors(session)
    is_synchronous = "synchrony" in world.rules.model.provides
    changed = [pid for pid, node in world.nodes.items() if runs_change([node])]
    plan = FuzzPlan(
        start=_prepare_start(world, properties, [*projections, *lemmas]),
        properties=properties,
        inputs=inputs,
        perfect_detector=needs_perfect_detector(session.properties) or is_synchronous,
        traitors=traitors,
        forgeries=cache(partial(_list_forgeries, session)),
        reread=partial(reread_forgery, session.resolver),
        projections=projections,
        lemmas=lemmas,
        prefixes=scope.prefixes,
        only_proven=scope.only_proven,
        reboots=scope.reboots,
        restarted=frozenset(changed if world.rules.model.recovery else ()),
        restart_rates=RESTART_RATES[scope.restarts],
        past=past,
        workload_goals=scope.workload_goals,
        lacks_requests=_may_lack_requests(session, scope, inputs.workload),
    )
    plan = with_per_request_goals(plan)
    if not scope.vary or scope.are_goals_named:
        return plan
    own = [p.name for p in properties if may_describe_workload(session, p)]
    return with_workload_goals(plan, own)


def may_describe_workload(session: Session, p: Property) -> bool:
    """Check for a user's own goal that is false at the start. One that holds there, such as "every
    request is answered", is about any requests.
    """
    function = find_function(p.check)
    is_own = function is not None and is_users_module(function.__module__)
    return is_own and p.kind == "eventually" and not p(session.first_world)


def make_path_plan(session: Session, scope: Scope, never: Property, may_recover: bool) -> FuzzPlan:
    """Plan runs that check only `never`, which need not be a property of the protocol."""
    plan = make_plan(session, scope)
    world = add_observations(session.world, (never,))
    if not may_recover:
        model = replace(world.rules.model, recovery=False)
        world = values.replace(world, rules=values.replace(world.rules, model=model))
    start = _prepare_start(world, (never,), plan.projections)
    plan = replace(plan, lemmas=(), restarted=frozenset())  # these aim at the promises of a change
    return replace(plan, start=start, properties=(never,), workload_goals=frozenset())


def _project_lemmas(session: Session) -> tuple[Projection, ...]:
    """Return a view for each invariant that is only a lemma, if a change is selected."""
    lemmas = (p for p in session.properties if p.lemma and p.kind == "always")
    return tuple(map(_view_violation, lemmas)) if session.changes else ()


def _view_violation(lemma: Property) -> Projection:
    return Projection(lemma.name, lambda system: not lemma(system), lemma.sees)


def _plan_inputs(session: Session, scope: Scope) -> Inputs:
    workload = parse_inputs(session) if scope.asks is None else scope.asks
    if not scope.vary:
        return Inputs(workload)
    varied = vary_workload(session, workload, examples=[*workload, *parse_inputs(session)])
    if scope.initiators:
        varied = scope.initiators.restrict(varied)
    return add_offered(varied, session)


def _may_lack_requests(session: Session, scope: Scope, coming: Sequence[Ask]) -> bool:
    if scope.only_proven:  # a script's inputs are nobody's word that they are enough
        return _departs_from_workload(session, coming)
    return scope.vary and _lacks_requests(session, coming)


def _list_traitors(session: Session) -> dict[Pid, list[type[Role]]]:
    """Return the nodes that a run may corrupt, each with its strategies."""
    world = session.world
    if not tolerated_traitors(world):
        return {}
    exempt = world.corrupt | reliable_nodes(world)
    return {
        pid: list(session.protocol.strategies(type(world.nodes[pid])).values())
        for pid in counted_nodes(world)
        if pid not in exempt
    }


def _list_forgeries(session: Session, corrupt: frozenset[Pid]) -> Sequence[Envelope]:
    """Return the forgeries of these traitors, with the listed ones repeated for their weight."""
    listed = select_forgeries(session, tuple(Corrupt(pid) for pid in sorted(corrupt)))
    derived = unlisted_forgeries(session, corrupt, listed)
    repeats = 1 + LISTED_FORGERY_WEIGHT * len(derived) // max(len(listed), 1)
    return listed * repeats + derived


def find_unprepared(session: Session) -> tuple[UnvariedField, ...]:
    """Return the fields to which the prepared forgeries of no traitor give a new value."""
    given = session.world.corrupt
    may_add = len(given) < tolerated_traitors(session.world)
    further = _list_traitors(session) if may_add else {}
    if not (given or further) or len(further) > MAX_COMPARED_TRAITORS or is_large(session):
        return ()
    sets = filter(None, [given, *(given | {pid} for pid in further)])
    try:
        forged = {e.message for corrupt in sets for e in _list_forgeries(session, corrupt)}
    except BadInput:  # the protocol's list is invalid, but no run has needed it
        return ()
    return find_unvaried(session, forged, has_traitors=True)


def _prepare_start(
    world: World, properties: Sequence[Property], projections: Sequence[Projection]
) -> World:
    """Return the world with only the observations that the properties and projections see."""
    # Unlike a search, a run can compare histories step by step, which `narrow_observations` would
    # refuse.
    start = narrow_observations(world, tuple(replace(p, kind="always") for p in properties))
    return _observe_also(start, world, [o for each in projections for o in each.sees])


def _observe_also(start: World, whole: World, wanted: Sequence[Observation[Any]]) -> World:
    """Add observations to `start`, with what the session's world has recorded of them.

    Messages in flight need no observer, and with one the fuzzer would replay no old messages.
    """
    # A world's `ghosts` are the values of its observations, and `none` is the value of a new one.
    recorded = dict(zip(whole.rules.observed, whole.ghosts, strict=True))
    observed = start.rules.observed
    added = [o for o in dict.fromkeys(wanted) if o not in observed and not isinstance(o, InFlight)]
    rules = values.replace(start.rules, observed=(*observed, *added))
    ghosts = (*start.ghosts, *(recorded.get(o, o.none) for o in added))
    return values.replace(start, rules=rules, ghosts=ghosts)


def _select_properties(session: Session, names: Sequence[str], past: Past) -> tuple[Property, ...]:
    """Return the named properties, or else those that the model promises. A goal is left out after
    a fault that it excepts and, unless it is named, if the session has broken what it needs.
    """
    model = session.world.rules.model
    promised = (p for p in session.properties if is_guaranteed(model, p))
    due = (p for p in promised if not (p.kind == "eventually" and p.needs & past.breached))
    chosen = map(session.protocol.property, names) if names else due
    return tuple(p for p in chosen if not p.excuses & past.faults)


def _stability_property(goal: Property) -> Property:
    """Return a safety property that a lasting goal stays reached, as a session requires."""

    def check(before: System, after: System) -> bool:
        return bool(goal(after) or not goal(before))

    return replace(goal, kind="between", check=check, each=None)


def list_fault_kinds(limits: Limits) -> list[str]:
    model = limits.model
    # A reboot that the fuzzer merely tries is no fault of the model.
    declared = limits if model.declares_crashes else Limits(replace(limits.plan, reboots=False))
    crashes = bool(declared.crashable)
    kinds = {
        "delays": model.timing != "rounds",
        "reordering": not model.fifo,
        "message loss": "lossy" in model.links,
        "duplicates": "duplicating" in model.links,
        "crashes": crashes,
        "recoveries": crashes and model.recovery,
        "oracle reports": limits.oracle_users,
        "clock drift": model.drift and model.clock_error is None,
        "clock jumps": model.clock_error,
        "Byzantine nodes": limits.byzantine,
    }
    return [kind for kind, allowed in kinds.items() if allowed]


def _lacks_requests(session: Session, coming: Iterable[Ask]) -> bool:
    """Check whether the inputs so far and to come leave out a part of the protocol's workload, for
    which a goal may rightly wait. Only the node and the kind of an input count.
    """
    made = session.state.list_asks()
    return not _count_kinds(parse_inputs(session)) <= _count_kinds([*made, *coming])


def _departs_from_workload(session: Session, coming: Iterable[Ask]) -> bool:
    """Check whether those inputs differ from the workload at all. A surplus may call for yet more,
    as one arrival too many at a barrier does.
    """
    made = [*session.state.list_asks(), *coming]
    return _count_kinds(_split(parse_inputs(session))) != _count_kinds(_split(made))


def _split(asks: Iterable[Ask]) -> list[Ask]:
    return [Ask(ask.pid, each) for ask in asks for each in (ask.input, *ask.then)]


def _count_kinds(asks: Iterable[Ask]) -> Counter[tuple[str, type]]:
    return Counter((ask.pid, type(ask.input)) for ask in asks)
