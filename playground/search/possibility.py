"""Answers whether a condition can follow a session's state: possible, impossible or unknown."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from playground.catalog.scenario import Scenario
from playground.model_checker.result import Progress
from playground.search import sentences
from playground.search.find import find_path
from playground.search.folding import Counterexample, fold_run
from playground.search.options import SearchOptions
from playground.search.outcome import SearchOutcome
from playground.search.saved_scenario import build_scenario
from playground.search.sentences import Sentence, Tone
from playground.search.syntax import SHELL
from playground.search.verdicts import Answer, answer_path, judge_path
from playground.session.blame import blame
from playground.session.given import report_given
from playground.session.playback.conditions import read
from playground.session.session import Session
from playground.text.english import join_words
from playground.text.errors import BadInput
from playground.text.property_names import name_in_sentence


@dataclass(frozen=True)
class Possibility:
    """The result of a search for a run to a condition."""

    condition: str
    found: SearchOutcome

    @property
    def answer(self) -> Answer:
        return "unknown" if self._is_idle else answer_path(self.found.result)

    @property
    def _is_idle(self) -> bool:
        """Whether the bounds allow no step at all, so that the question was not tested."""
        return self.found.result.complete and not self.found.result.transitions

    @cached_property
    def run(self) -> Counterexample:
        """The run to the condition, if that is possible."""
        session = self.found.replay()
        first = self.found.session.state.step
        return fold_run(session, first, None, may_reorder=False)  # which might miss the condition

    def scenario(self) -> Scenario:
        title = f"How {self.found.session.protocol.name} reaches a condition"
        return build_scenario(self.run, title, f"Found by a search: {self.condition}.")

    def describe(self) -> list[Sentence]:
        """Return the answer in sentences, beginning with the verdict."""
        verdict = judge_path(self.answer, self.condition, self.found.session)
        tone: Tone = "warn" if self.answer == "unknown" else "good"
        head = Sentence(verdict.format_sentence(), tone)
        match self.answer:
            case "possible":
                return [head, *self._describe_run()]
            case "impossible":
                return [head, *self._describe_bounds()]
            case "unknown":
                return [head, self._describe_stop(), *self._describe_bounds()]

    def _describe_run(self) -> Iterator[Sentence]:
        if not self.found.actions:
            yield Sentence("This already holds where the search starts.")
        end = self.run.session
        if breaches := end.outside():
            yield Sentence(f"The run is outside the model: {join_words(breaches)}.", "warn")
        for broken in end.state.broken:
            violated = end.protocol.property(broken.property)
            cause = blame(end.state, violated, broken).sentence()
            name = name_in_sentence(violated, short=True)
            yield Sentence(f"The run violates the {name}: {broken.why}. {cause}", "warn")

    def _describe_stop(self) -> Sentence:
        if self._is_idle:
            advice = "Give an input with --ask, or allow a timer; a heartbeat is a timer too."
            return Sentence(f"Nothing can happen within these bounds. {advice}")
        if self.found.options.walks:
            return Sentence("Random walks do not cover every run.")
        advice = "Raise that limit, or fire the timers that matter with --do and add --timers 0."
        return Sentence(f"{sentences.describe_stop(self.found, SHELL)}. {advice}")

    def _describe_bounds(self) -> Iterator[Sentence]:
        yield Sentence(f"Bounds: runs {sentences.describe_bounds(self.found)}.")
        yield Sentence(f"It tried {sentences.name_inputs(self.found)}; --ask chooses the inputs.")
        yield from sentences.describe_caveats(self.found)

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
            "stopped": result.stopped,
            "seconds": round(result.seconds, 3),
            "untried": list(result.untried),
            "assumed": list(result.assumed),
            **self.found.session.mask.report(),
            **report_given(self.found.session.given),
        }


def find_way(
    session: Session, condition: str, options: SearchOptions, progress: Callable[[Progress], None]
) -> Possibility:
    """Search for a shortest run to a condition. Raises BadInput, and FailingRun."""
    unfit = {
        "--property": options.properties,
        "--auto": options.auto,
        "--symmetry": options.symmetry,  # a condition names nodes, so they are not interchangeable
        "--cluster": options.cluster,
    }
    for flag, value in unfit.items():
        if value:
            raise BadInput(f"--way can't be combined with {flag}; leave it out")
    parsed = read(session, condition)
    found = find_path(session, parsed.goal(), options, progress)
    parsed.check_answer(found.result.violation is not None, options.asks)
    return Possibility(parsed.words, found)
