"""Answers whether a condition can follow a session's state.

A typed bound asks for one search, in which traitors lie. Without any, the plain search with the
default bounds is only the beginning. If it finds no path, a short series with rising bounds
follows, then random runs with every fault and request of the model, and then a search for each
bound that is still unraised. Each has a fixed amount of work, which only a typed time limit cuts.

"Impossible" is then earned if all of this holds, and otherwise the answer is unknown:

- For each bound on faults and time, a complete search has had it higher than the plain one, and
  has had as many crashes as the condition names.
- The random runs came to their end, and the model has no fault that neither method makes.
- No number in the condition is still being approached as the bounds rise.
- No run reaches the condition with more faulty nodes than the model allows.

An unknown answer names a search that is complete, with fewer timeouts or less time if need be.
That search is the answer for a bare protocol which starts without a timeout, if the only doubt is
that the fitted inputs have made the plain search too large.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from playground.checking.findings.counterexample import spell_input
from playground.checking.model_checker.result import Progress, is_final
from playground.checking.portfolio.ladders import HORIZONS, TIMEOUTS
from playground.checking.portfolio.lying_traitors import are_lies_due, search_with_lies
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.portfolio.used_bounds import count_by_role
from playground.checking.portfolio.way.counters import Counters
from playground.checking.portfolio.way.filled_in import find_dependence
from playground.checking.portfolio.way.needs import find_needs
from playground.checking.portfolio.way.question import WayQuestion
from playground.checking.portfolio.way.series import SEARCH_STATES, PathSeries
from playground.checking.search.auto_report import AutoAttempt
from playground.checking.search.find import find_path
from playground.checking.search.options import RUN_BOUNDS, SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.possibility import BOUND_NOUNS, Beyond, CompleteSearch, Possibility
from playground.core import Ask, Crash, World
from playground.core.assumptions import tolerated_traitors
from playground.core.crash_bounds import reliable_nodes, total_crashes
from playground.protocol import Input
from playground.session.playback.conditions import read
from playground.session.playback.doubts import refuse_doubts
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.errors import BadInput

SERIES_STATES = 15_000
"""The states after which the series begins no search of its own choice."""

RANDOM_STEPS = 20_000
FURTHER_STEPS = 8_000
"""The events of random runs: with the usual requests, and then with each further set of them."""

NARROWING_SHARE = 0.25
"""The part of a typed time limit that is kept for a smaller search."""

TOO_LARGE = "a search with inputs that fit the condition is too large to complete"


def find_way(
    session: Session,
    condition: str,
    options: SearchOptions,
    progress: Callable[[Progress], None] = lambda _: None,
    script: Sequence[str] | None = None,
    is_bare: bool = False,
) -> Possibility:
    """Look for a shortest run to a condition. Raises BadInput, and FailingRun.

    script   the commands that have led to the session's state, if its history lacks them
    is_bare  the user has chosen no state or inputs, so inputs are fitted even in typed bounds
    """
    _refuse_unfit(options)
    parsed = read(session, condition)
    untimed = options.with_bounds(seconds=options.given_seconds)
    watch = Stopwatch(options.given_seconds)
    question = WayQuestion(session, parsed.words, untimed, progress, watch)
    may_rise = not options.walks and options.given.isdisjoint(RUN_BOUNDS)
    if may_rise:
        way = _rise(question, options)
    else:
        way = Possibility(parsed.words, _search_within_typed(question, options, is_bare))
    may_fit = may_rise or is_bare
    # A smaller search would have silent traitors, and so answer another question.
    may_narrow = may_rise or (is_bare and not (options.walks or are_lies_due(session, options)))
    try:
        if may_narrow and way.answer == "unknown" and way.stopped != "interrupt":
            way = _narrow(question, way, is_bare)
        known = _list_known_inputs(question) if may_fit else options.asks
        parsed.check_answer(way.answer == "possible", known)
        way = replace(way, ballots=parsed.ballots)
        if way.stopped == "interrupt" or session.protocol.given_states is None:
            return way
        lines = script_lines(session) if script is None else script
        return replace(way, dependence=find_dependence(question, way.found, lines, may_rise))
    except KeyboardInterrupt:
        return replace(way, is_interrupted=True)


def _list_known_inputs(question: WayQuestion) -> list[Ask]:
    """Return the inputs whose words are no misspellings in the condition."""
    if question.is_scripted:
        return [*question.options.asks]
    return [*question.options.asks, *question.variety.workload, *question.list_letter_inputs()]


def _refuse_misspelt(question: WayQuestion) -> None:
    """Raise BadInput for a misspelt word, before a further input makes it come true."""
    words = (doubt for doubt in question.parsed.doubts if doubt.word)
    refuse_doubts(words, _list_known_inputs(question), is_met=False)


def _search_within_typed(
    question: WayQuestion, timed: SearchOptions, is_bare: bool
) -> SearchOutcome:
    def search(options: SearchOptions) -> SearchOutcome:
        is_first = options.forgeries == timed.forgeries  # later ones keep its inputs
        if is_bare and is_first:
            return _search_bare(question, options)
        return find_path(question.session, question.parsed.goal(), options, question.progress)

    return search_with_lies(question.session, timed, search)


def _search_bare(question: WayQuestion, timed: SearchOptions) -> SearchOutcome:
    """Search within the typed bounds, with fitted inputs unless the workload soon has a path."""
    goal = question.parsed.goal()
    brief = TimeSlice().limit_search(timed, SEARCH_STATES)
    plain = find_path(question.session, goal, brief, question.progress)
    asks = question.fit_nodes(plain)
    is_settled = plain.result.stopped != "states" and asks == tuple(timed.asks)
    if is_settled or is_final(plain.result):
        return replace(plain, options=timed)
    if asks != tuple(timed.asks):
        _refuse_misspelt(question)
    watch = question.watch
    spent = watch.elapsed + watch.share(NARROWING_SHARE) if watch.limit else 0
    fitted = replace(timed, asks=asks)
    found = find_path(question.session, goal, fitted.deduct_time(spent), question.progress)
    return replace(found, options=fitted)


def _narrow(question: WayQuestion, way: Possibility, is_bare: bool) -> Possibility:
    """Add the largest complete search to an unknown answer, unless a smaller one finds a path."""
    found = (way.beyond and way.beyond.fitted) or way.plain
    bound = "timers" if question.session.world.time is None else "horizon"
    if not found.result.complete:
        found = _search_lower(question, found, bound)
    result = found.result
    if is_final(result):
        return replace(way, beyond=_accept(question, found))
    if not (result.complete and result.transitions):
        return way
    asks = tuple(found.options.asks)
    implied = question.fit_nodes(way.plain) if is_bare else tuple(question.options.asks)
    typed = () if asks == implied else tuple(map(spell_input, asks))
    bounds = {bound: getattr(found.options, bound)}
    attempt = AutoAttempt(bounds, len(asks), result.states, result.depth, typed)
    way = replace(way, largest=CompleteSearch(found, attempt))
    return _accept_largest(question, way, found) if is_bare and bound == "timers" else way


def _accept_largest(question: WayQuestion, way: Possibility, largest: SearchOutcome) -> Possibility:
    """Answer with fewer timeouts, unless the user has chosen them or the protocol starts on one."""
    if "timers" in question.options.given or question.session.world.timers:
        return way
    if way.beyond and way.beyond.doubt == TOO_LARGE:
        return replace(way, beyond=way.beyond._replace(doubt=""))
    is_fitted = tuple(largest.options.asks) != tuple(question.options.asks)
    return replace(way, plain=largest) if is_fitted and way.beyond is None else way


def _search_lower(question: WayQuestion, large: SearchOutcome, bound: str) -> SearchOutcome:
    """Return the last search that ends as a bound rises towards that of a `large` one, or that."""
    most = getattr(large.options, bound)
    largest = large
    for value in TIMEOUTS if bound == "timers" else HORIZONS:
        if most is not None and value >= most:
            break
        changes: dict[str, Any] = {bound: value, "asks": large.options.asks}
        found = question.search(replace(question.options, **changes), SEARCH_STATES)
        if not found.result.complete:
            return found if is_final(found.result) else largest
        largest = found
    return largest


def _refuse_unfit(options: SearchOptions) -> None:
    unfit = {
        "--property": options.properties,
        "--auto": options.auto,
        "--symmetry": options.symmetry,  # a condition names nodes, so they are not interchangeable
        "--cluster": options.cluster,
    }
    for flag, value in unfit.items():
        if value:
            raise BadInput(f"--way can't be combined with {flag}; leave it out")


def _rise(question: WayQuestion, timed: SearchOptions) -> Possibility:
    """Run the plain search, and look beyond it. `timed` are its options with a time limit."""
    has_own_limit = question.options.bounds.states is not None
    plain = question.search(question.options, None if has_own_limit else SEARCH_STATES)
    is_large = plain.result.stopped == "states" and not has_own_limit
    if not (plain.result.complete or is_large):
        return Possibility(question.condition, replace(plain, options=timed))
    _refuse_misspelt(question)
    try:
        beyond = _look_beyond(question, plain)
    except BadInput as error:  # the protocol need not expect these faults and requests
        beyond = Beyond(doubt=f"with higher bounds, {error.sentence}")
    except KeyboardInterrupt:
        beyond = Beyond(stopped="interrupt")
    if is_large and not (beyond.path or beyond.stopped):
        # "Impossible" is out of reach, but the time that any search has may still find a path.
        spent = question.watch.elapsed if question.watch.limit else 0
        plain = find_path(
            question.session, question.goal, timed.deduct_time(spent), question.progress
        )
        if is_final(plain.result):
            return Possibility(question.condition, plain)
    return Possibility(question.condition, plain, beyond)


def _look_beyond(question: WayQuestion, plain: SearchOutcome) -> Beyond:
    fitted, first = _search_fitted(question, plain)
    if is_final(first.result):
        return _accept(question, first)
    if question.casualties:  # these crashes are the user's choice, even if the model has none
        crashes = count_by_role(question.session.world, question.casualties)
        found = fitted.search(replace(fitted.options, crashes=crashes, recoveries=0), SEARCH_STATES)
        if is_final(found.result):
            return _accept(question, found)
    counters = Counters(question, first.result.behaviour)
    series = PathSeries(fitted, first, counters)
    series.run(TimeSlice(states=question.scale(SERIES_STATES)))
    if series.is_final:
        return _accept(question, series.violation)
    runs = _make_random_runs(fitted, counters)
    random = runs[-1]
    unusual = _list_unusual_inputs(fitted, random) or _list_repeated_values(fitted, random)
    if is_final(random.result) and not (unusual or _leaves_model(random)):
        return _accept(question, random)
    if first.result.complete:
        series.raise_each()
    if series.violation or series.stopped == "interrupt":
        return _accept(question, series.violation)
    stops = [series.stopped, first.result.stopped, *(each.result.stopped for each in runs)]
    return Beyond(
        asks=tuple(fitted.options.asks),
        fitted=None if first is plain else first,
        highest=series.report_highest(),
        completed=series.list_completed(),
        steps=sum(each.result.transitions for each in runs),
        unusual=unusual,
        doubt=_find_doubt(question, series, random, counters),
        stopped="seconds" if "seconds" in stops or not question.watch.remaining else None,
    )


def _search_fitted(
    question: WayQuestion, plain: SearchOutcome
) -> tuple[WayQuestion, SearchOutcome]:
    """Return the question with inputs that test it, and its search within the default bounds."""
    asks = question.fit_inputs()
    if not (asks or plain.result.transitions):  # nothing has happened, so faults would test nothing
        asks = question.pick_request()
    if asks == tuple(question.options.asks):
        return question, plain
    fitted = replace(question, options=replace(question.options, asks=asks))
    return fitted, fitted.search(fitted.options, SEARCH_STATES)


def _make_random_runs(question: WayQuestion, counters: Counters) -> list[SearchOutcome]:
    """Fuzz with the usual requests and, while that finds no path, with further ones."""
    runs = [question.fuzz(question.usual_inputs, RANDOM_STEPS, counters.record)]
    for inputs in question.list_further_inputs():
        if not is_final(runs[-1].result):
            runs.append(question.fuzz(inputs, FURTHER_STEPS))
    return runs


def _accept(question: WayQuestion, found: SearchOutcome | None) -> Beyond:
    """Conclude from a method that has ended the work, with a path or by an interrupt."""
    if found is None or found.result.violation is None:
        return Beyond(stopped="interrupt")
    return Beyond(find_needs(question, found))


def _leaves_model(found: SearchOutcome) -> bool:
    return not set(found.outside) <= set(found.session.outside())


def _list_unusual_inputs(question: WayQuestion, found: SearchOutcome) -> tuple[Ask, ...]:
    """Return the further requests of a path with which it would answer another question.

    After a script with requests, that is any. Otherwise it is a kind that the workload lacks, in a
    path that also needs a crash: a read-only participant of two-phase commit may restart as
    "aborted" while the others commit.
    """
    variety = question.variety
    usual = {each.kind for request in variety.repeats for each in request.templates}
    kinds = {request.kind for request in (*variety.repeats, *variety.others)}
    if not question.is_scripted:
        has_crash = any(isinstance(action, Crash) for action in found.actions)
        kinds = kinds - usual if usual and has_crash else set()
    planned = {(ask.pid, each) for ask in question.options.asks for each in (ask.input, *ask.then)}
    asks = (action for action in found.actions if isinstance(action, Ask))
    return tuple(a for a in asks if type(a.input) in kinds and (a.pid, a.input) not in planned)


def _list_repeated_values(question: WayQuestion, found: SearchOutcome) -> tuple[Ask, ...]:
    """Return the further requests of a path that repeat a value. Whether a message can be delivered
    twice is no question about two broadcasts of it.
    """
    templates = (each for request in question.variety.repeats for each in request.templates)
    kinds = {each.kind for each in templates if each.list_fresh_values()}
    planned = Counter(each for ask in question.options.asks for each in (ask.input, *ask.then))
    given: Counter[Input] = Counter()
    repeated = []
    for ask in (action for action in found.actions if isinstance(action, Ask)):
        given[ask.input] += 1
        if type(ask.input) in kinds and given[ask.input] > max(planned[ask.input], 1):
            repeated.append(ask)
    return tuple(repeated)


def _find_doubt(
    question: WayQuestion, series: PathSeries, random: SearchOutcome, counters: Counters
) -> str:
    """Return why the searches do not earn "impossible", as a clause, or ""."""
    if series.excluded or _leaves_model(random):
        return "a run reaches it, but with more faulty nodes at once than the model allows"
    is_large = not series.plain.result.complete
    if is_large and tuple(series.options.asks) == tuple(question.options.asks):
        return "a search with higher bounds is too large to complete"
    if not series.plain.result.transitions:
        return "nothing can happen without an input or a fault, so the question was hardly tested"
    if rising := counters.describe_rising():
        return rising
    if not is_large and (unraised := series.list_unraised()):
        return f"a search with more {BOUND_NOUNS[unraised[0]][1]} is too large to complete"
    world = question.session.world
    if reliable := sorted(question.casualties & reliable_nodes(world)):
        return f"{reliable[0]} never fails in this model; crash it before you ask"
    if total_crashes(series.report_highest().get("crashes", 0)) < len(question.casualties):
        return "the condition needs more crashes than any search with higher bounds has completed"
    return _name_untried_fault(world) or (TOO_LARGE if is_large else "")


def _name_untried_fault(world: World) -> str:
    """Return a fault that the protocol is about, but that no method makes, as a clause, or ""."""
    model = world.rules.model
    if model.partitionable and not world.cuts:
        return "the model allows partitions, which no search makes; set one up first"
    if model.byzantine and not (tolerated_traitors(world) or world.corrupt):
        return "so few nodes tolerate no traitor, so none was tried; corrupt one first"
    return ""
