"""The report of a search as sentences, which the command line and the screen both show.

`describe_verdict` assembles the report. Several functions say how far a search went:

describe_scope    the budgets that its options allow   all runs with at most 1 timer
describe_bounds   where the model allows more          with one proposal and no crashes
describe_caveats  assumptions, and further limits      The model allows more than was tried.
describe_stop     the limit on effort that ended it    --time 20 stopped it
describe_effort   what it took                         1,204 states, 3,310 transitions, ...
describe_series   the searches of `--auto`             --auto ran 7 searches in 4.2 s.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import starmap, takewhile
from typing import Literal, NamedTuple

from playground.core import Crash, FaultAction, Forge, SetClock, World, crash_bounds
from playground.model_checker.exhaustive.coverage import Line
from playground.model_checker.result import (
    LOST_GOAL_VERDICT,
    Bound,
    Bounds,
    SkippedCheck,
    Violation,
    format_action,
)
from playground.model_checker.scope import ScopeBound
from playground.model_checker.unvaried import describe_unvaried
from playground.protocol import Instant, Property
from playground.protocol.remarks import Remark
from playground.search.advice import advise_on_recovery, advise_on_refusals
from playground.search.auto_report import AutoAttempt, AutoReport
from playground.search.counterexample import spell_input
from playground.search.idle_options import list_idle_options
from playground.search.lemmas import describe_lemma
from playground.search.outcome import SearchOutcome
from playground.search.syntax import Syntax
from playground.search.verdicts import (
    format_bounds,
    format_failure,
    judge_clean_search,
    judge_violation,
)
from playground.session.blame import Blame
from playground.text.english import capitalise, format_count, format_total, join_words
from playground.text.property_names import full_titles, name_in_sentence
from playground.text.verdict import NO_PROPERTIES, Verdict
from playground.views.causes import describe_ruling

MAX_UNEXECUTED_LINES = 12
MAX_COMPLETED_BOUNDS = 4
MAX_NAMED_INPUTS = 6
"""The most items in these lists of a report, so that they do not bury the verdict."""

PLURALS = {"crash": "crashes", "forgery": "forgeries", "loss": "losses"}

Tone = Literal["", "good", "warn", "bad"]


class Sentence(NamedTuple):
    """A sentence of a report. `indent` marks an item of a list."""

    text: str
    tone: Tone = ""
    indent: int = 0


def describe_scope(found: SearchOutcome) -> str:
    """Describe the budgets, as in "all runs with at most 1 timer and at most 2 crashes"."""
    options = found.options
    parts = [_format_budget(name, most) for name, most in _list_budgets(found) if most != 0]
    if isinstance(options.corrupt, tuple):
        parts += [f"traitor {pid}" for pid in options.corrupt]
    parts += _format_crash_budgets(options.crashes)
    if found.session.world.rules.model.timing == "timed":
        parts.append(_format_horizon(options.horizon))
    runs = format_total(options.walks, "random walk") if options.walks else "all runs"
    return f"{runs} with {join_words(parts)}" if parts else runs


def _list_budgets(found: SearchOutcome) -> Iterator[tuple[str, int | None]]:
    """Yield the noun and the limit of each budget that applies, except for crashes."""
    options = found.options
    if found.session.world.rules.model.timing == "async":
        kinds = {p.kind for p in options.select_properties(found.session)}
        # A search of goals does not limit timers, since a spent budget would look like a dead end.
        has_only_goals = kinds == {"eventually"}
        yield "timer", None if has_only_goals else options.timers
    yield "loss", options.drops
    yield "duplicate", options.duplicates
    if not isinstance(options.corrupt, tuple):  # a tuple names the traitors, and is no budget
        yield "traitor", crash_bounds.total_crashes(options.corrupt)
    yield "forgery", options.forgeries
    yield "drift", options.drifts
    yield "detector report", options.reports


def _format_crash_budgets(crashes: crash_bounds.Crashes) -> list[str]:
    if isinstance(crashes, int):
        return [_format_budget("crash", crashes)] if crashes else []
    return [f"{_format_budget('crash', n)} of {role}" for role, n in crashes.items() if n]


def _format_horizon(horizon: Instant | None) -> str:
    if horizon is None:
        return "unbounded time"
    return f"at most {horizon} time {'unit' if horizon == 1 else 'units'}"


def _format_budget(name: str, most: int | None) -> str:
    plural = PLURALS.get(name, f"{name}s")
    if most is None:
        return f"any number of {plural}"
    return f"at most {most} {name if most == 1 else plural}"


def describe_effort(found: SearchOutcome) -> Iterator[Sentence]:
    result = found.result
    unit = "event" if found.options.walks else "state"
    size = f"{format_total(result.states, unit)}, {format_total(result.transitions, 'transition')}"
    rate = format_total(round(result.rate), unit)
    workers = f", {format_count(result.workers, 'worker')}" if result.workers else ""
    yield Sentence(
        f"{size}, depth {result.depth}, {result.seconds:.2f} s ({rate} a second{workers})."
    )
    if result.symmetry:
        yield Sentence(f"Symmetry: {result.symmetry}.")


def describe_verdict(
    found: SearchOutcome,
    syntax: Syntax,
    checked: Iterable[Sentence] = (),
    beyond: Sequence[Sentence] = (),
) -> list[Sentence]:
    """Describe the result of a search for violations, beginning with the verdict.

    checked  what a clean verdict is about
    beyond   what else was tried, and what to try next
    """
    passed = [*_describe_passed_violations(found)]
    idle = list_idle_options(found.session, found.options, found.result).items()
    notes = [
        *describe_cluster(found.result.cluster_problems),
        *(
            Sentence(f"{syntax.name_option(name)} has no effect: {why}.", "warn")
            for name, why in idle
        ),
        *describe_series(found, syntax),
    ]
    if broken := found.result.violation:
        return [*_describe_violation(found, broken, syntax), *passed, *notes]
    if not found.session.properties:
        head = [Sentence(NO_PROPERTIES.format_sentence(), "warn")]
        return [*head, *describe_cluster(found.result.cluster_problems), *_describe_coverage(found)]
    return [
        *_describe_clean_result(found, syntax),
        *checked,
        *passed,
        *describe_caveats(found),
        *notes,
        *_describe_coverage(found),
        *beyond,
    ]


def insert_remarks(
    verdict: list[Sentence], remarks: Iterable[Remark], is_violation: bool
) -> list[Sentence]:
    """Put remarks right below a clean verdict, which they doubt, or else after a violation."""
    lines = [Sentence(str(remark), "warn" if remark.is_warning else "") for remark in remarks]
    if is_violation:
        return [*verdict, *lines]
    head, *grounds = verdict
    items = list(takewhile(lambda sentence: sentence.indent, grounds))  # they continue the head
    return [head, *items, *lines, *grounds[len(items) :]]


def describe_bounds(found: SearchOutcome) -> str:
    """Say which runs a clean search has tried, as in "from here with no crashes"."""
    bounds = format_bounds(found.result)
    return f"from here {bounds}" if _has_past(found) else bounds


def _has_past(found: SearchOutcome) -> bool:
    """Check whether the search began after some inputs or faults, which its bounds do not count."""
    state = found.session.state
    corrupted = state.world.corrupt - state.world.rules.traitors
    return bool(state.step or state.asks or state.world.down or corrupted)


def describe_cluster(problems: Sequence[str]) -> list[Sentence]:
    return [Sentence(f"{capitalise(problem)}.", "warn") for problem in problems]


def describe_series(found: SearchOutcome, syntax: Syntax) -> Iterator[Sentence]:
    """Say how far `auto` has raised the bounds."""
    if found.auto is None:
        return
    series = _Series(found.auto, syntax)
    if found.result.violation:
        yield from series.describe_success()
        return
    yield from series.describe_reaching()
    yield from series.describe_completed(found.options.bounds.depth)
    yield from series.describe_goals()
    yield from series.describe_known_bugs(lists_each=bool(found.session.changes))
    yield series.describe_end(found.options.bounds)


class _Series(NamedTuple):
    """The sentences about a series of searches with rising bounds."""

    report: AutoReport
    syntax: Syntax

    def describe_success(self) -> Iterator[Sentence]:
        attempt = self.report.reported
        bounds = self._format_bounds(attempt)
        yield Sentence(f"{self.syntax.auto} found it after {self._format_searches()}: {bounds}.")
        if attempt.bug:
            yield Sentence(f"These are the bounds of the known bug {attempt.bug}.")

    def describe_reaching(self) -> Iterator[Sentence]:
        if completed := self.report.reaching:
            yield Sentence("Completed with the faults and inputs that reach the change:")
            yield from (Sentence(self._format_attempt(each), indent=2) for each in completed)

    def describe_completed(self, depth: int | None) -> Iterator[Sentence]:
        completed = self.report.completed
        extent = "" if depth is None else f" up to {self.syntax.spell_option('depth', depth)}"
        largest = f"The largest bounds that it completed{extent}:"
        if not completed:
            largest = "It completed none."
        yield Sentence(f"{self.syntax.auto} ran {self._format_searches()}. {largest}")
        for attempt in completed[:MAX_COMPLETED_BOUNDS]:
            yield Sentence(self._format_attempt(attempt), indent=2)
        if len(completed) > MAX_COMPLETED_BOUNDS:
            yield Sentence(f"and {len(completed) - MAX_COMPLETED_BOUNDS} more", indent=2)
        if self.report.excluded:
            bounds = self._format_bounds(self.report.excluded[0])
            why = "it finds a violation, but with more nodes down than the model allows"
            yield Sentence(f"Not raised beyond {bounds}: {why}.", "warn")

    def describe_goals(self) -> Iterator[Sentence]:
        goals = self.report.goals
        if goals is None:
            return
        if goals.completed:
            bounds = "; ".join(map(self._format_bounds, goals.completed[:MAX_COMPLETED_BOUNDS]))
            scope = "With the searches' inputs and these bounds"
            yield Sentence(f"{scope}, the goals have no dead end that is a bug: {bounds}.")
        else:
            yield Sentence("No search of the goals was complete; none found a dead end.", "warn")

    def describe_known_bugs(self, lists_each: bool) -> Iterator[Sentence]:
        known = self.report.known
        if known.searches:
            share = f"{known.completed} of {known.searches}"
            yield Sentence(f"With the bounds of other known bugs, it completed {share} searches.")
        if lists_each:
            yield from (Sentence(self._format_attempt(each), indent=2) for each in known.done)

    def describe_end(self, bounds: Bounds) -> Sentence:
        stopped = self.report.stopped
        if stopped is None:
            return Sentence("It raises no bound further.")
        stop = _format_stop_reason(stopped, bounds, self.syntax)
        if stopped == "interrupt":  # a limit begins with an option, which keeps its case
            stop = capitalise(stop)
        if unfinished := self.report.unfinished:
            return Sentence(f"{stop} while trying {self._format_attempt(unfinished)}.")
        return Sentence(f"{stop}.")

    def _format_searches(self) -> str:
        searches = format_count(self.report.searches, "search", "searches")
        return f"{searches} in {self.report.seconds:.1f} s"

    def _format_attempt(self, attempt: AutoAttempt) -> str:
        effort = f"{format_total(attempt.states, 'state')}, depth {attempt.depth}"
        return f"{self._format_bounds(attempt)} ({effort})"

    def _format_bounds(self, attempt: AutoAttempt) -> str:
        options = " ".join(starmap(self.syntax.spell_option, attempt.list_options()))
        bounds = options or "the initial bounds"
        all_inputs = self.report.inputs
        if attempt.asks:
            return f"{bounds}, with {_quote_inputs(attempt.asks)}"
        if all_inputs and not attempt.inputs:
            return f"{bounds}, without inputs"
        if attempt.inputs < all_inputs:
            return f"{bounds}, with {attempt.inputs} of the {all_inputs} inputs"
        return bounds


def describe_caveats(found: SearchOutcome) -> Iterator[Sentence]:
    """Qualify a clean verdict with the assumptions and limits that its own words leave out."""
    result = found.result
    for assumption in result.assumed:
        yield Sentence(f"This assumes that {assumption}.", "warn")
    # A `ScopeBound` is already in the verdict. Of the others, skipped checks are listed last.
    limits = [entry for entry in result.untried if not isinstance(entry, ScopeBound)]
    limits.sort(key=lambda entry: isinstance(entry, SkippedCheck))
    if result.untried:
        further = f" Further limits: {', '.join(limits)}." if limits else ""
        yield Sentence(f"The model allows more than was tried.{further}", "warn")


def describe_stop(found: SearchOutcome, syntax: Syntax) -> str:
    """Say what stopped an incomplete search, as in "--time 20 stopped it"."""
    return _format_stop_reason(found.result.stopped, found.options.bounds, syntax)


def _format_stop_reason(
    stopped: Bound | None, bounds: Bounds, syntax: Syntax, work: str = "it"
) -> str:
    match stopped:
        case "interrupt":
            return "it was interrupted" if work == "it" else f"an interrupt stopped {work}"
        case "cluster":
            return "the cluster failed"
        case "dead ends":
            return "too many dead ends had to be examined; try fewer faults"
        case "memory":
            option = syntax.spell_option("memory", (bounds.memory or 0) // 1_000_000)
        case "seconds":
            option = syntax.spell_option("time", f"{bounds.seconds:g}")
        case "depth":
            option = syntax.spell_option("depth", bounds.depth)
        case _:
            option = syntax.spell_option("states", bounds.states)
    return f"{option} stopped {work}"


def describe_failure(
    p: Property, verdict: Verdict, blame: Blame | None, syntax: Syntax
) -> Iterator[Sentence]:
    """Open the report of a counterexample: what has failed, and whether that is a bug."""
    is_bug = blame is not None and blame.bug
    headline = format_failure(verdict, p, name_first=syntax.is_shell)
    yield Sentence(headline, "bad" if is_bug else "warn")
    if blame is not None:
        yield Sentence(blame.sentence(), "bad" if is_bug else "")


def _describe_violation(
    found: SearchOutcome, broken: Violation, syntax: Syntax
) -> Iterator[Sentence]:
    p = broken.property
    verdict = judge_violation(broken, found.replay() if p.kind == "eventually" else None)
    # A livelock inside the model may be by design, as in Paxos, so it gets no blame.
    # `blame.left` are the actions by which the run has left the model.
    is_blamed = broken.ruling or found.bug or found.blame.left or p.kind != "eventually"
    blame = found.blame if is_blamed else None
    yield from describe_failure(p, verdict, blame, syntax)
    if found.is_only_lemma:
        yield Sentence(describe_lemma(found.session, p, syntax), "warn")
    if found.bug:
        yield from map(Sentence, advise_on_recovery(broken.world, found.actions))
    if found.bug and broken.is_dead_end:
        yield from map(Sentence, advise_on_refusals(found.replay(), p))
    if p.kind == "eventually" and broken.verdict != LOST_GOAL_VERDICT:
        yield from _describe_ignored_inputs(found, broken.world)


def _describe_ignored_inputs(found: SearchOutcome, end: World) -> Iterator[Sentence]:
    """Name the inputs that came too early, such as an unlock before the lock was granted."""
    # An entry with `then` already waits for answers, which is the fix that is suggested here.
    untaken = [ask for ask in found.options.asks if not (ask.then or ask in found.actions)]
    failed = {action.pid for action in found.actions if isinstance(action, Crash)}
    failed |= end.down | end.corrupt
    ignored = [ask for ask in untaken if ask.pid not in failed]  # a fault may explain the others
    if names := [f"{type(ask.input).__name__} at {ask.pid}" for ask in ignored]:
        yield Sentence(
            f"All inputs come first, and these had no effect then: {join_words(names)}. To give an "
            'input after the answer to another, list both in one entry: ("c1", Lock(), Unlock()).',
            "warn",
        )


def _describe_passed_violations(found: SearchOutcome) -> Iterator[Sentence]:
    """Describe the violations that the search went past, because they are not guaranteed.

    `session.changes` are the user's own edits of a protocol. A lemma of the original need not hold
    for those, so its violation is mentioned only if there is no other.
    """
    is_changed = bool(found.session.changes)
    for broken in found.given_up:
        if is_changed and found.auto and broken.property.kind == "eventually":
            continue  # an excused goal would seem to be a result of the change
        if not (broken.property.lemma and is_changed):
            yield _describe_excused_failure(broken)
        elif not found.result.violation:
            name = f"The {name_in_sentence(broken.property, short=True)}"
            events = format_count(len(broken.trace), "event")
            fact = Verdict("violated", (name,), f"after {events}", broken.why()).format_sentence()
            yield Sentence(f"{fact} It is only a lemma, so the search went on.", "warn")


def _describe_excused_failure(broken: Violation) -> Sentence:
    name = f"The {name_in_sentence(broken.property)}"
    events = format_count(len(broken.trace), "event")
    if broken.property.kind == "eventually":
        nameable = (a for a in broken.trace if not isinstance(a, Forge | SetClock))
        faults = [format_action(a) for a in nameable if isinstance(a, FaultAction)]
        run = f"{events} with {join_words(faults)}" if faults else events
        reason = f" {capitalise(describe_ruling(broken.ruling))}." if broken.ruling else ""
        return Sentence(f"{name} is blocked after {run}.{reason}")
    return Sentence(
        f"{name} is not guaranteed here, and is violated after {events}: {broken.why()}."
    )


def _describe_clean_result(found: SearchOutcome, syntax: Syntax) -> Iterator[Sentence]:
    result = found.result
    bounds = describe_bounds(found)
    if found.options.walks and not result.complete:
        clean = Verdict("not found", scope=bounds).format_sentence()
        if result.stopped != "walks":
            stop = describe_stop(found, syntax)
            clean += f" Not all walks were run: {stop} after {result.walks:,}."
        yield Sentence(f"{clean} Random walks do not cover every run.", "warn")
        return
    stop = "" if result.complete else describe_unfinished(found, syntax)
    headline = judge_clean_search(result, bounds, stop).format_sentence()
    if result.complete:
        yield Sentence(headline, "good")
        yield from _describe_shortcuts(found)
        return
    yield Sentence(headline, "warn")
    yield Sentence(f"No violation in the explored states, {bounds}.")
    if result.no_proof:
        yield Sentence(f"No proof for the remaining states: {result.no_proof}.")


def describe_unfinished(found: SearchOutcome, syntax: Syntax) -> str:
    """Return "--time 20 stopped it, with 12 states unexplored"."""
    result = found.result
    if result.cut:
        return _format_stop_reason(result.stopped, found.options.bounds, syntax, result.cut)
    stop = describe_stop(found, syntax)
    frontier = result.frontier
    return f"{stop}, with {format_total(frontier, 'state')} unexplored" if frontier else stop


def _describe_shortcuts(found: SearchOutcome) -> Iterator[Sentence]:
    """Say how a complete search has covered the states that it did not visit one by one."""
    result = found.result
    if result.proof:
        sets = f"{format_total(result.proof, 'set')} of states"
        yield Sentence(f"A proof by {sets} covers these runs, for {name_inputs(found)}.")
    if result.shifted:
        states = "1 state was" if result.shifted == 1 else f"{result.shifted:,} states were"
        yield Sentence(f"{states} merged with others up to a shift of ballots.")
    if result.cycle:
        events = format_count(result.cycle, "event")
        cycle = f"A run can repeat {events} forever without reaching the goal"
        yield Sentence(f"{cycle}, but the goal always remains reachable.", "warn")


def name_inputs(found: SearchOutcome) -> str:
    asks = found.options.asks
    if not asks:
        return "runs without further inputs" if _has_past(found) else "runs without inputs"
    lines = [spell_input(ask) for ask in asks]
    return f"{_quote_inputs(lines)} alone"


def _quote_inputs(lines: Sequence[str]) -> str:
    names = [f'"{line}"' for line in lines[:MAX_NAMED_INPUTS]]
    if more := len(lines) - len(names):
        names.append(f"{more} more")
    return f"the {'input' if len(lines) == 1 else 'inputs'} {join_words(names)}"


def _describe_coverage(found: SearchOutcome) -> Iterator[Sentence]:
    """Name what a search did not exercise, such as goals never reached and lines never run."""
    if found.auto and found.session.changes:  # other searches of the series have exercised more
        return
    titles = full_titles(found.session.properties)
    gaps = {
        "Never reached": [titles[name] for name in found.result.never_reached],
        "Vacuously true, with nothing to check": [titles[name] for name in found.result.unseen],
        "Never forged, so not tested": found.unforged,
    }
    yield from (Sentence(f"{gap}: {join_words(names)}.") for gap, names in gaps.items() if names)
    yield from map(Sentence, describe_unvaried(found.never_varied))
    if idle := found.never_taken():
        yield Sentence(f"Never had an effect: {join_words(idle)}.")
    yield from describe_unrun_lines(found.never_run())


def describe_unrun_lines(lines: Sequence[Line]) -> Iterator[Sentence]:
    if lines:
        yield Sentence("Lines that never ran:")
        yield from (Sentence(str(line), indent=2) for line in lines[:MAX_UNEXECUTED_LINES])
        if len(lines) > MAX_UNEXECUTED_LINES:
            yield Sentence(f"and {len(lines) - MAX_UNEXECUTED_LINES} more", indent=2)
