"""The verdict on a change, which a search, the fuzzer and the library share."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from playground.catalog.given_settings import split_setup
from playground.checking.findings.exercise import DIFFERENCE, ChangeCoverage
from playground.checking.findings.lemmas import list_promises
from playground.checking.findings.sentences import Sentence, describe_unrun_lines, mark_details
from playground.checking.findings.syntax import Syntax
from playground.checking.findings.verdicts import doubt_change, name_changes
from playground.checking.model_checker.exhaustive.coverage import CodeLine
from playground.checking.model_checker.result import Result
from playground.protocol import Property
from playground.session.session import Session
from playground.text.english import format_count
from playground.text.errors import BadInput
from playground.text.verdict import Verdict


@dataclass(frozen=True)
class ChangeCheck:
    """What runs that break no promise say about the session's changes. See `exercise` for terms.

    unrun         their lines that no completed search has run, or no random run if `is_sampled`
    is_idle       those searches lack a step on which the original would act differently
    has_searched  some search was completed
    is_copy       their source is that of the original
    """

    session: Session
    unrun: tuple[CodeLine, ...] = ()
    is_idle: bool = False
    has_searched: bool = True
    breaks_lemma: bool = False
    is_sampled: bool = False
    is_copy: bool = False

    @classmethod
    def of_search(cls, session: Session, exercise: ChangeCoverage, result: Result) -> ChangeCheck:
        return cls(
            session,
            unrun=tuple(line for line in exercise.lines if line in exercise.missing),
            is_idle=DIFFERENCE in exercise.missing,
            has_searched=exercise.has_searched,
            breaks_lemma=any(each.property.lemma for each in result.not_promised),
            is_sampled=result.stopped == "walks",
            is_copy=exercise.is_copy,
        )

    @classmethod
    def of_random_runs(cls, session: Session, unrun: Collection[CodeLine]) -> ChangeCheck:
        """`unrun` may have lines of all roles."""
        exercise = ChangeCoverage(session)
        lines = tuple(line for line in exercise.lines if line in unrun)
        return cls(session, lines, is_sampled=True, is_copy=exercise.is_copy)

    @property
    def is_exercised(self) -> bool:
        return self.has_searched and not (self.unrun or self.is_idle)

    @property
    def verdict(self) -> Verdict:
        doubts = ["a lemma fails"] if self.breaks_lemma else []
        if not self.is_exercised:
            doubts.append(self._describe_gap())
        if doubts:
            return doubt_change(self.session, ", and ".join(doubts))
        return Verdict("not found", scope=f"with {name_changes(self.session)}")

    def _describe_gap(self) -> str:
        runs = "no run" if self.is_sampled else "no completed search"
        if not self.has_searched:
            return "no search was completed"
        if self.unrun:
            return f"{runs} executed {format_count(len(self.unrun), 'changed line')}"
        return f"{runs} had an event that the original handles differently"

    def describe_coverage(self) -> Iterator[Sentence]:
        yield from mark_details(describe_unrun_lines(self.unrun))
        if self.is_copy:
            yield Sentence("The change has the same code as the original.", "warn")

    def report(self) -> dict[str, Any]:
        """Return the key `change` of the JSON."""
        return {
            "verdict": self.verdict.word,
            "why": self.verdict.detail or None,
            "exercised": self.is_exercised,
            "lines_never_run": [str(line) for line in self.unrun],
            "breaks_lemma": self.breaks_lemma,
            "sizes": _list_sizes(self.session),
        }


def describe_open_safety(session: Session, broken: Property, syntax: Syntax) -> Iterator[Sentence]:
    """Say that a missed goal does not show whether a change is safe."""
    if broken.kind == "eventually" and (promises := list_promises(session)):
        doubt = doubt_change(session, "this run is about progress").format_sentence()
        yield Sentence(f"{doubt} For safety, search with {syntax.spell_auto_search(promises)}.")


def _list_sizes(session: Session) -> dict[str, int]:
    """Return the settings that add nodes if they are raised, with their present values."""
    protocol = session.protocol
    settings, _ = split_setup(protocol, session.setup)
    if protocol.names:  # they fit only the present size
        del settings["names"]
    defaults = {name: each.default for name, each in protocol.parameters.items()}
    sizes = {}
    for name, value in (defaults | protocol.convert(settings)).items():
        with suppress(BadInput):
            if type(value) is int and value > 0:
                larger = protocol.setup({**settings, name: value + 1})
                if len(larger) > len(session.nodes):
                    sizes[name] = value
    return sizes
