"""Whether a condition can follow a session's state: possible, impossible or unknown.

`portfolio.way` runs the searches, and this module has their result as a word, sentences and JSON.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import starmap
from typing import Any, NamedTuple

from playground.catalog.scenario import Scenario
from playground.checking.findings.counterexample import spell_input
from playground.checking.findings.folding import Counterexample, fold_run
from playground.checking.findings.saved_scenario import build_scenario
from playground.checking.findings.sentences import (
    Sentence,
    Tone,
    describe_stop,
    join_clauses,
    mark_details,
)
from playground.checking.findings.syntax import Syntax
from playground.checking.findings.verdicts import Answer, answer_path, judge_path, settle_blame
from playground.checking.model_checker.result import Bound
from playground.checking.model_checker.scope import (
    limit_inputs,
    list_scope,
    name_input,
    spell_count,
)
from playground.checking.search import sentences
from playground.checking.search.auto_report import AutoAttempt
from playground.checking.search.outcome import SearchOutcome
from playground.core import Ask
from playground.core.crash_bounds import total_crashes
from playground.notation.property_names import name_in_sentence
from playground.protocol import Map
from playground.protocol.detector import Oracle
from playground.protocol.given import Alternative
from playground.session.given import report_given
from playground.text.english import capitalise, format_count, format_total, join_words

BOUND_NOUNS = {
    "asks": ("input", "inputs"),
    "timers": ("timeout", "timeouts"),
    "horizon": ("time unit", "time units"),
    "drifts": ("clock change", "clock changes"),
    "crashes": ("crash", "crashes"),
    "reports": ("detector report", "detector reports"),
    "drops": ("loss", "losses"),
    "duplicates": ("duplicate", "duplicates"),
    "corrupt": ("traitor", "traitors"),
    "forgeries": ("forgery", "forgeries"),
}
"""What each bound that may rise counts, in the singular and the plural."""


class RaisedPath(NamedTuple):
    """A path that the plain search has not found.

    needs        what it has beyond the plain search's bounds, such as "a second timeout"
    bounds       the same as options
    is_repeated  a search with those options has found it, and not only a random run
    """

    found: SearchOutcome
    needs: tuple[str, ...]
    bounds: AutoAttempt
    is_repeated: bool


class CompleteSearch(NamedTuple):
    """A complete search without a path, and the options that ask for it alone."""

    found: SearchOutcome
    bounds: AutoAttempt


class Beyond(NamedTuple):
    """What rising bounds and random runs have shown.

    asks       the inputs from which they began
    fitted     the search with those and the default bounds, unless it is the plain one
    highest    the highest value of each bound that a complete search has raised
    completed  the largest of those searches
    steps      the events of the random runs
    unusual    further inputs with which a run has a path, but which the question hardly means
    doubt      why all that does not rule out a path, as a clause
    stopped    the user's time limit or interrupt, if it has cut the work short
    """

    path: RaisedPath | None = None
    asks: tuple[Ask, ...] = ()
    fitted: SearchOutcome | None = None
    highest: Mapping[str, Any] = Map()
    completed: tuple[AutoAttempt, ...] = ()
    steps: int = 0
    unusual: tuple[Ask, ...] = ()
    doubt: str = ""
    stopped: Bound | None = None


class Dependence(NamedTuple):
    """An alternative that changes the answer. `trace` is its path, or None if it rules one out."""

    alternative: Alternative
    trace: tuple[str, ...] | None


@dataclass(frozen=True)
class Possibility:
    """The result of looking for a run to a condition.

    plain    the search within the typed bounds, or else the default ones
    beyond   None if that search has found a path, or if the user has limited it
    largest  the largest complete search within the bounds of `plain`, if there is a doubt
    ballots  each plain number in the condition that was read as a ballot, with that ballot
    """

    condition: str
    plain: SearchOutcome
    beyond: Beyond | None = None
    dependence: Dependence | None = None
    is_interrupted: bool = False
    largest: CompleteSearch | None = None
    ballots: tuple[tuple[str, str], ...] = ()

    @property
    def _path(self) -> RaisedPath | None:
        return self.beyond.path if self.beyond else None

    @property
    def found(self) -> SearchOutcome:
        """The search with the path, or else the plain one."""
        return self._path.found if self._path else self.plain

    @property
    def stopped(self) -> Bound | None:
        if self.is_interrupted:
            return "interrupt"
        return (self.beyond and self.beyond.stopped) or self.found.result.stopped

    @property
    def answer(self) -> Answer:
        if self.beyond is None:
            return self._plain_answer
        if self._path:
            return "possible"
        is_in_doubt = self.beyond.doubt or self.beyond.stopped or self.dependence
        return "unknown" if is_in_doubt or self.is_interrupted else "impossible"

    @property
    def _plain_answer(self) -> Answer:
        return "unknown" if self._is_idle else answer_path(self.plain.result)

    @property
    def _is_idle(self) -> bool:
        """Whether the bounds allow no step at all, so that the question was not tested."""
        return self.plain.result.complete and not self.plain.result.transitions

    @cached_property
    def run(self) -> Counterexample:
        """The run to the condition, if that is possible."""
        session = self.found.replay()
        first = self.found.session.state.step
        return fold_run(session, first, None, may_reorder=False)  # which might miss the condition

    def scenario(self) -> Scenario:
        title = f"How {self.found.session.protocol.name} reaches a condition"
        return build_scenario(self.run, title, f"Found by a search: {self.condition}.")

    def describe(self, syntax: Syntax) -> list[Sentence]:
        """Return the answer in sentences, beginning with the verdict."""
        assumption = self._name_assumption()
        session = self.found.session
        verdict = judge_path(self.answer, self.condition, session, self._name_bounds(), assumption)
        tone: Tone = "warn" if self.answer == "unknown" else "good"
        head = [Sentence(verdict.format_sentence(), tone), *self._describe_dependence()]
        if readings := [f"{number} as {ballot}" for number, ballot in dict(self.ballots).items()]:
            head.append(
                Sentence(
                    f"A ballot has a proposer: the search read {join_words(readings)}.", "warn"
                )
            )
        if self.answer == "possible":
            return [*head, *self._describe_needs(syntax), *self._describe_run()]
        head += self._describe_doubt(syntax)
        tried = join_clauses("Tried", self._list_tried())
        details = self._describe_beyond(self.beyond, syntax) if self.beyond else ()
        assumed = sentences.describe_assumed(self._widen(), syntax)
        return [*head, tried, assumed, *mark_details(details)]

    def _name_assumption(self) -> str:
        if self.dependence:
            return self.dependence.alternative.assumption
        if self.beyond and self.beyond.unusual and self.answer == "impossible":
            kinds = dict.fromkeys(name_input(ask.input) for ask in self.beyond.unusual)
            return f"there is no further {join_words(kinds, 'or')}"
        return ""

    def _name_bounds(self) -> str:
        """Name what the path needs or, without one, how far the bounds were raised."""
        if self.largest:
            return join_words(list_scope(self.largest.found.result.untried))
        if self.beyond is None:
            return ""
        if self.beyond.path:
            return self._name_needs(self.beyond.path)
        highest = self.beyond.highest
        parts = [] if "asks" in highest else [_count_inputs(self.beyond.asks)]
        if raised := sorted(highest.items(), key=lambda item: item[1] is None):
            counts = join_words(starmap(_count_raised, raised), "or")
            parts.append(counts if raised[0][1] is None else f"up to {counts}")
        world = self.plain.session.world
        if world.down and not self.plain.options.recoveries:
            parts.append(f"{join_words(sorted(world.down))} down")
        if world.cuts:
            parts.append("no healing")
        return "; ".join(parts)

    def _name_needs(self, path: RaisedPath) -> str:
        needs = join_words(path.needs)
        leaves_model = not set(path.found.outside) <= set(path.found.session.outside())
        return f"{needs}, outside the model" if needs and leaves_model else needs

    def _describe_dependence(self) -> Iterator[Sentence]:
        if self.dependence is None:
            return
        alternative, trace = self.dependence
        settings = join_words(f'{name} = "{value}"' for name, value in alternative.settings.items())
        if trace is None:
            outcome = "no run within the same bounds reaches it"
        elif trace:
            outcome = f"it is possible, in {format_count(len(trace), 'event')}"
        else:
            outcome = "it holds from the start"
        yield Sentence(f"The set-up leaves that open. With {settings}, {outcome}.", "warn")

    def _describe_needs(self, syntax: Syntax) -> Iterator[Sentence]:
        if self._path is None:
            return
        # Bounds in words might fit the run too: they only count inputs, and omit some faults.
        if self.plain.result.complete and self._path.needs:
            inputs = f", for {sentences.name_inputs(self.plain)}" if self._path.bounds.asks else ""
            yield Sentence(f"It is impossible within the default bounds{inputs}.")
        options = _spell_options(self._path.bounds, syntax)
        if options and self._path.is_repeated:
            yield Sentence(f"To repeat the search that found it, add: {options}")
        elif options:
            yield Sentence(f"The run keeps to these bounds, but a search may miss it: {options}")

    def _list_tried(self) -> Iterator[str]:
        beyond = self.beyond or Beyond()
        search = self.largest.found if self.largest else beyond.fitted or self.plain
        bounds = sentences.describe_bounds(search)
        if not (search.result.complete or search.result.cut):
            yield f"some runs {bounds}"
        elif self.largest and self.answer == "unknown":
            yield f"all runs {bounds}, where it is impossible"
        else:
            yield f"all runs {bounds}"
        if 0 < len(search.options.asks) <= 3 and not self.beyond:
            yield sentences.name_inputs(search)
        if beyond.highest:
            yield "searches with higher bounds"
        if beyond.steps:
            yield format_total(beyond.steps, "random event")

    def _widen(self) -> SearchOutcome:
        """Return the plain search without the limits that later searches have raised."""
        if not (self.beyond and self.beyond.highest):
            return self.plain
        options = self.plain.options
        if not self.plain.session.world.down:  # the question's crashed nodes stay as they are
            options = replace(options, **self.beyond.highest)
        return replace(self.plain, options=options, result=replace(self.plain.result, untried=()))

    def _describe_beyond(self, beyond: Beyond, syntax: Syntax) -> Iterator[Sentence]:
        if beyond.completed:
            yield Sentence("These searches are complete, and found none:")
        for attempt in beyond.completed:
            yield sentences.describe_attempt(attempt, len(beyond.highest.get("asks", ())), syntax)
        if beyond.unusual:
            further = join_words(f'"{spell_input(ask)}"' for ask in beyond.unusual)
            yield Sentence(f"A random run that also has {further} reaches it.", "warn")

    def _describe_run(self) -> Iterator[Sentence]:
        if not self.found.actions:
            yield Sentence("This already holds where the search starts.")
        end = self.run.session
        if breaches := end.outside():
            yield Sentence(f"The run is outside the model: {join_words(breaches)}.", "warn")
        for broken in end.state.broken:
            violated = end.protocol.property(broken.property)
            cause = settle_blame(end, broken).sentence()
            name = name_in_sentence(violated, short=True)
            yield Sentence(f"The run violates the {name}: {broken.why}. {cause}", "warn")

    def _describe_doubt(self, syntax: Syntax) -> Iterator[Sentence]:
        if self.beyond and self.beyond.doubt and not self.beyond.stopped:
            yield Sentence(f"{capitalise(self.beyond.doubt)}.")
        elif self.stopped not in (None, "walks"):
            work = self.found.result.cut or "it"
            stop = describe_stop(self.stopped, self.plain.options.bounds, syntax, work)
            yield Sentence(f"The work was cut short: {stop}.")
        elif self._is_idle and not self.beyond:
            yield Sentence("Nothing can happen within these bounds without an input or a timeout.")

    def report(self) -> dict[str, Any]:
        """Return the output of `playground search --way CONDITION --json`."""
        result = self.found.result
        is_possible = self.answer == "possible"
        return {
            "verdict": self.answer,
            "condition": self.condition,
            "trace": list(self.run.trace) if is_possible else None,
            "outside": self.run.session.outside() if is_possible else [],
            "violated": [b.property for b in self.run.session.state.broken] if is_possible else [],
            "states": result.states,
            "stopped": self.stopped,
            "seconds": round(result.seconds, 3),
            "untried": list(result.untried),
            "assumed": list(result.assumed),
            "raised": self._report_beyond(self.beyond) if self.beyond else None,
            "depends_on": _report_dependence(self.dependence) if self.dependence else None,
            **self.found.session.mask.report(),
            **report_given(self.found.session.given),
        }

    def _report_beyond(self, beyond: Beyond) -> dict[str, Any]:
        needed = beyond.path.bounds if beyond.path else None
        largest = [self.largest.bounds] if self.largest else []
        return {
            "default_verdict": self._plain_answer,
            "needs": list(beyond.path.needs) if beyond.path else [],
            "bounds": needed.to_json()["bounds"] if needed else {},
            "asks": list(needed.asks) if needed else [],
            "completed": [attempt.to_json() for attempt in beyond.completed or largest],
            "unusual_inputs": list(map(spell_input, beyond.unusual)),
            "doubt": beyond.doubt or None,
        }


def _report_dependence(dependence: Dependence) -> dict[str, Any]:
    alternative, trace = dependence
    return {
        "assumption": alternative.assumption,
        "settings": dict(alternative.settings),
        "trace": None if trace is None else list(trace),
    }


def _count_inputs(asks: Sequence[Ask]) -> str:
    inputs = [each for ask in asks for each in (ask.input, *ask.then)]
    requests = [each for each in inputs if not isinstance(each, Oracle)]
    return join_words(limit_inputs(requests, at_start=False).phrases)


def _count_raised(name: str, most: Any) -> str:
    if name == "asks":
        return _count_inputs(most)
    one, many = BOUND_NOUNS[name]
    if most is None:
        return f"any number of {many}"
    if isinstance(most, Map):
        return f"{spell_count(total_crashes(most), one, many)} of {join_words(most)}"
    return spell_count(int(most), one, many)


def _spell_options(attempt: AutoAttempt, syntax: Syntax) -> str:
    """Write the options of a search. The screen has none for inputs, nor for named nodes."""
    options = attempt.list_options()
    if syntax.is_shell:
        options += [("ask", line) for line in attempt.asks]
    elif attempt.asks or isinstance(attempt.bounds.get("corrupt"), tuple):
        return ""
    return " ".join(starmap(syntax.spell_option, options))
