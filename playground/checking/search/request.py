"""The search commands of the screen, which start from the current state:

    search                      a run that violates any property
    search agreement            a violation of this property; for a goal, a dead end or a livelock
    search auto                 a violation, with rising bounds and random runs
    reach chosen                the shortest path to a goal, if it is still reachable
    way p1.phase == done        the shortest path to a condition
    show duel                   a short path to one of the protocol's notable situations
    fuzz                        a safety or liveness bug, in random runs with every allowed fault

Each may end with bounds, called `Limits` here: crashes=1 timers=any time=60. Of a repeated bound,
the last counts.

The protocol declares each situation for `show` as a `Showpiece`. Every search reports the run that
it finds as a `violation`, also a path to a goal. So `find_path` with `depth=0` finds one exactly if
the goal holds at its start.
"""

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, Literal, get_args

from playground.checking.model_checker.result import Progress
from playground.checking.model_checker.timekeeping import read_clock
from playground.checking.search.find import convert_errors, find_path, find_violation
from playground.checking.search.option_table import SCREEN_OPTIONS, screen_defaults
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.core import Action, Ask, step
from playground.core.client_programs import start_client, takes_input
from playground.core.crash_bounds import tolerated_crashes, unbounded_nodes
from playground.core.perfect_detector import has_detector
from playground.notation.property_names import find_property
from playground.protocol import Input, Instant, Map, Pid, Property
from playground.protocol.execution import stack
from playground.protocol.showpieces import Showpiece
from playground.session.playback.conditions import read as read_condition
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.errors import BadInput, describe_unknown

Verb = Literal["search", "reach", "way", "show", "fuzz"]
VERBS: tuple[Verb, ...] = get_args(Verb)

Limit = tuple[str, int | None]

Limits = Map[str, int | None]
"""Bounds by name. None means unlimited."""

_SCREEN_NAMES = {
    spelling: name for name, option in SCREEN_OPTIONS.items() for spelling in (name, option.name)
}
"""The screen's name for each accepted spelling of a bound."""

WAYPOINT_STATES = 100_000
"""The maximum number of states to explore when looking for a showpiece's waypoint (`via`)."""

MAX_REPLAYED_STEPS = 500
"""The longest past that `way` replays. Writing it down must not delay the screen."""

_LAST_BOUND = re.compile(r"(?:^|\s+)([a-z]+)=(\w+)$")


@dataclass(frozen=True)
class SearchRequest:
    """A search command, with the bounds that differ from the defaults.

    overridden  the earlier values of the bounds that were typed more than once
    auto        the word that asks for rising bounds, as typed; "" if there is none
    """

    verb: Verb
    what: str = ""
    given: Limits = Map()
    overridden: tuple[Limit, ...] = ()
    auto: str = ""

    def __str__(self) -> str:
        given = [(name, self.given[name]) for name in SCREEN_OPTIONS if name in self.given]
        limits = [f"{name}={format_limit(number)}" for name, number in (*self.overridden, *given)]
        return " ".join(filter(None, [self.verb, self.what, self.auto, *limits]))

    def describe_repeats(self) -> Iterator[str]:
        """Yield a warning for each bound that was typed more than once."""
        for name, times in Counter(name for name, _ in self.overridden).items():
            last = f"{name}={format_limit(self.given[name])}"
            yield f"The bound {name} is given {times + 1} times; using the last, {last}."


def read(session: Session, line: str, stored: bool = False) -> SearchRequest:
    """Parse a search command. Raises BadInput if it is invalid for this session.

    In a `stored` goal the first value of a repeated bound counts, so that grades do not change.
    """
    verb, _, rest = line.strip().partition(" ")
    if verb not in VERBS:
        raise BadInput(describe_unknown("search", verb, VERBS))
    auto = ""
    if verb == "search" and not stored:
        rest, auto = _split_auto(session, rest)
    what, limits = _split_limits(rest.strip())
    if verb in ("search", "fuzz", "reach"):
        what = _name_properties(session, what)
    if stored:
        limits = list(dict(reversed(limits)).items())  # only the first value of each
    last = {name: index for index, (name, _) in enumerate(limits)}
    overridden = tuple((name, value) for i, (name, value) in enumerate(limits) if i < last[name])
    request = SearchRequest(verb, what, Map(limits), overridden, auto)
    _check(session, request)
    return request


def default_limits(session: Session, request: SearchRequest) -> Limits:
    """Return the default bounds: one crash if the model allows another, and recovery of crashed
    nodes. A showpiece brings its own. Bounds that do not apply are omitted.
    """
    found = screen_defaults()
    seed = found.pop("seed")
    if request.verb == "fuzz":
        return Map({"time": found["time"], "seed": seed})
    world = session.world
    model = world.rules.model
    may_be_down = tolerated_crashes(world) + len(unbounded_nodes(world))
    crashes_left = max(0, may_be_down - len(world.down))
    crashes = min(found["crashes"] or 0, crashes_left)
    found["crashes"] = crashes
    found["recoveries"] = crashes + len(world.down) if model.recovery else 0
    if request.verb != "search":  # a path to a target may take any number of timeouts
        found["timers"] = None
    if request.verb == "show":
        piece = session.protocol.showpieces[request.what]
        found |= {"crashes": crashes_left if piece.crashes is None else piece.crashes}
        found |= {"recoveries": piece.recoveries, "drops": piece.drops, "timers": piece.timers}
    # With clocks, the horizon (a limit on time) takes the place of the bound on timeouts.
    del found["horizon" if world.time is None else "timers"]
    if not (model.drift or model.clock_error):
        del found["drifts"]
    if not has_detector(world):
        del found["reports"]
    return Map(found)


def run_request(
    session: Session,
    request: SearchRequest,
    asks: Sequence[Ask] = (),
    progress: Callable[[Progress], None] = lambda _: None,
    proof_work: int | None = None,
) -> SearchOutcome:
    """Run one search within the request's bounds, submitting each of `asks` at most once. Raises
    BadInput.
    """
    options = replace(make_options(session, request, asks), proof_work=proof_work)
    with options.choose_clock():
        match request.verb:
            case "search":
                return find_violation(session, options, progress)
            case "show" if session.world.rules.model.timing == "rounds":
                return _search_with_inputs_first(session, request, options, progress)
            case "show":
                options = _via_waypoint(session, request, options, progress)
        return find_path(session, goal(session, request), options, progress)


def _search_with_inputs_first(
    session: Session,
    request: SearchRequest,
    options: SearchOptions,
    progress: Callable[[Progress], None],
) -> SearchOutcome:
    """Search for a showpiece (a notable situation), submitting all inputs before the first round.

    In a round-based protocol, a path that omits or delays inputs may be shorter but is less
    instructive. If a complete search finds no such path, search again with inputs at any time.
    """
    wanted = goal(session, request)
    began = read_clock()
    at_start = find_path(session, wanted, options.with_bounds(depth=0))
    if at_start.result.violation is not None:
        return at_start

    def search_with(chosen: SearchOptions) -> SearchOutcome:
        via = _via_waypoint(session, request, chosen, progress)
        return find_path(session, wanted, via, progress)

    # A search begins with the actions in `first`, and may submit each of `asks` at any time.
    opening = (*options.first, *_effective_inputs(session, options))
    found = search_with(replace(options, first=opening, asks=()))
    if found.result.violation is not None or not found.result.complete:
        return found
    return search_with(options.deduct_time(read_clock() - began))


def _effective_inputs(session: Session, options: SearchOptions) -> list[Ask]:
    """Return the inputs that have an effect when they follow `options.first` one by one, except
    those for silent or crashed nodes.
    """
    world = session.world
    effective = []
    with convert_errors(session, ()):
        for action in options.first:
            world = step(world, action)
        for ask in options.asks:
            if takes_input(world, ask):
                before = world
                world = step(world, ask)
                if world != before:
                    effective.append(ask)
    return effective


def _via_waypoint(
    session: Session,
    request: SearchRequest,
    options: SearchOptions,
    progress: Callable[[Progress], None],
) -> SearchOptions:
    """Return search options that first lead to the showpiece's intermediate condition (`via`).

    Return the options unchanged if the showpiece already holds, or if that condition is not reached
    within WAYPOINT_STATES states.
    """
    piece = session.protocol.showpieces[request.what]
    if (via := piece.via) is None:
        return options
    here = options.with_bounds(depth=0)
    if find_path(session, goal(session, request), here).result.violation is not None:
        return options
    capped = options.limit_states(WAYPOINT_STATES)
    waypoint = Property(via.__name__, "always", lambda system: bool(via(system)), sees=piece.sees)
    found = find_path(session, waypoint, capped, progress)
    if found.result.violation is None:
        return options
    left = [ask for ask in options.asks if ask not in found.actions]
    return replace(options, first=found.actions, asks=left)


def goal(session: Session, request: SearchRequest) -> Property:
    """Return the target of `reach`, `way` or `show` as a property. Raises BadInput.

    `find_path` only calls its check, so the property's kind does not matter.
    """
    if request.verb == "reach":
        return session.protocol.property(request.what)
    if request.verb == "way":
        return read_condition(session, request.what).goal()
    piece = session.protocol.showpieces[request.what]
    return Property(
        piece.name, "always", lambda s: bool(piece.check(s)), sees=piece.sees, doc=piece.about
    )


def list_replayed_commands(session: Session, request: SearchRequest) -> tuple[str, ...]:
    """Return the commands so far, if `way` may replay them with other settings."""
    is_replayed = request.verb == "way" and session.protocol.given_states is not None
    is_short = session.state.step <= MAX_REPLAYED_STEPS
    return tuple(script_lines(session)) if is_replayed and is_short else ()


def goals(session: Session) -> list[str]:
    """Return the names that `reach` accepts."""
    return [p.name for p in session.properties if p.kind == "eventually"]


def make_options(session: Session, request: SearchRequest, asks: Sequence[Ask]) -> SearchOptions:
    """Convert a request to the options of a search. A showpiece adds its own opening actions and
    inputs.
    """
    limits = default_limits(session, request) | request.given
    first: list[Action] = []
    if request.verb == "show":
        piece = session.protocol.showpieces[request.what]
        first += _opening_actions(session, piece)
        usual_asks = piece.asks or session.protocol.workload(session.nodes)
        # Each entry is a node, followed by the inputs that it submits one after the other.
        accepted = [entry for entry in usual_asks if _accepts(session, entry[0], entry[1])]
        asks = [*asks, *(start_client(*entry) for entry in accepted)]
    values: dict[str, Any] = {SCREEN_OPTIONS[name].name: value for name, value in limits.items()}
    if values.get("horizon") is not None:
        values["horizon"] = Instant(values["horizon"])
    given = frozenset(SCREEN_OPTIONS[name].name for name in request.given)
    if request.auto:
        # Rising bounds choose the crashes and recoveries that were not typed. So those start from
        # the defaults of `SearchOptions`, and not from the screen's.
        values |= {name: getattr(SearchOptions, name) for name in {"crashes", "recoveries"} - given}
    properties = tuple(request.what.split()) if request.verb == "search" else ()
    asks = tuple(dict.fromkeys(asks))
    return SearchOptions.of(
        values, properties=properties, first=first, asks=asks, auto=bool(request.auto), given=given
    )


def _opening_actions(session: Session, piece: Showpiece) -> Iterator[Action]:
    """Yield a showpiece's initial actions, except impossible and ineffective ones."""
    here = session.world
    for each in piece.first:
        with suppress(BadInput):
            yield from (a for a in session.actions(each) if step(here, a) != here)


def _accepts(session: Session, pid: Pid, asked: Input) -> bool:
    node = session.world.nodes.get(pid)
    return node is not None and any(type(asked) in part.handlers for _, part in stack(node))


def spell_auto(session: Session) -> str:
    """Return the word that asks for rising bounds: auto, unless a property has that name."""
    taken = {name for p in session.properties for name in (p.name, *p.ids)}
    return "--auto" if "auto" in taken else "auto"


def _split_auto(session: Session, rest: str) -> tuple[str, str]:
    """Remove the word that asks for rising bounds, and return it too if there was one."""
    spellings = {"--auto", spell_auto(session)}
    others = [word for word in rest.split() if word not in spellings]
    return " ".join(others), next((word for word in rest.split() if word in spellings), "")


def _name_properties(session: Session, typed: str) -> str:
    """Replace ids and labels by names. `typed` has a word for each property, or is one label."""
    words = typed.split()
    found = [find_property(session.properties, word) for word in words]
    if not all(found) and (whole := find_property(session.properties, typed)):
        return whole.name
    return " ".join(p.name if p else word for p, word in zip(found, words, strict=True))


def _split_limits(rest: str) -> tuple[str, list[Limit]]:
    """Split a request into its subject and its trailing bounds, in the order typed."""
    given: list[Limit] = []
    while match := _LAST_BOUND.search(rest):
        name, number = match.groups()
        if name not in _SCREEN_NAMES:
            break
        given.append((_SCREEN_NAMES[name], parse_limit(name, number)))
        rest = rest[: match.start()]
    return rest.strip(), given[::-1]


def parse_limit(name: str, given: str) -> int | None:
    """Parse the value of a bound. Raises BadInput."""
    given = given.strip()
    lifts = SCREEN_OPTIONS[_SCREEN_NAMES[name]].lifts
    if given == "any" and lifts:
        return None
    if not re.fullmatch(r"\d{1,9}", given):
        wanted = "a number or any" if lifts else "a number"
        raise BadInput(f"{name} should be {wanted}, not {given!r}")
    return int(given)


def format_limit(number: int | None) -> str:
    return "any" if number is None else str(number)


def _check(session: Session, request: SearchRequest) -> None:
    match request.verb:
        case "search" | "fuzz":
            for name in request.what.split():
                session.protocol.property(name)
        case "reach":
            _require_known("goal", request.what, goals(session))
        case "show":
            _require_known("showpiece", request.what, session.protocol.showpieces)
        case "way":
            goal(session, request)
    known = default_limits(session, request)
    if "timers" in request.given and "timers" not in known and "horizon" in known:
        raise BadInput("with clocks, time limits the timeouts; use horizon= instead of timers=")
    for name in request.given:
        _require_known("bound", name, [each for each in SCREEN_OPTIONS if each in known])


def _require_known(what: str, name: str, known: Collection[str]) -> None:
    if name not in known:
        raise BadInput(describe_unknown(what, name, known))
