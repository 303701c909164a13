"""The sentences that the reports of searches and of the fuzzer have in common.

A clean answer has a verdict, and what was tried, assumed and not promised. The command line adds
the next command. Everything else is a warning, or a detail that a terminal shows on request.
"""

from collections.abc import Iterable, Iterator, Sequence, Sized
from typing import Literal, NamedTuple

from playground.checking.findings.syntax import Syntax
from playground.checking.findings.verdicts import (
    MISSED_UNTIL_HORIZON,
    format_failure,
)
from playground.checking.model_checker.exhaustive.coverage import CodeLine
from playground.checking.model_checker.result import (
    Bound,
    Bounds,
)
from playground.protocol import Property
from playground.protocol.remarks import Remark
from playground.session.blame import Blame
from playground.text.english import capitalise, format_count, join_words
from playground.text.verdict import Verdict

Tone = Literal["", "good", "warn", "bad"]


class Sentence(NamedTuple):
    """A sentence of a report. `indent` marks an item of a list."""

    text: str
    tone: Tone = ""
    indent: int = 0
    is_detail: bool = False


def mark_details(sentences: Iterable[Sentence]) -> list[Sentence]:
    return [each._replace(is_detail=True) for each in sentences]


def join_clauses(heading: str, clauses: Iterable[str]) -> Sentence:
    """Return "Tried: a; b.", without empty and repeated clauses."""
    return Sentence(f"{heading}: {'; '.join(dict.fromkeys(filter(None, clauses)))}.")


def name_checked(names: Sequence[str]) -> str:
    return join_words(names) if 0 < len(names) <= 2 else f"{len(names)} properties"


def count_unrun(handlers: Sized, lines: Sized, where: str) -> Iterator[Sentence]:
    """Count the code of a user's protocol that the details list."""
    sizes = {"handler": len(handlers), "line": len(lines)}
    if counts := [format_count(size, noun) for noun, size in sizes.items() if size]:
        yield Sentence(f"Never exercised in {where}: {join_words(counts)}.", "warn")


def insert_remarks(
    verdict: list[Sentence], remarks: Iterable[Remark], is_violation: bool
) -> list[Sentence]:
    """Put remarks after a violation, or right below a clean verdict, whose details go last."""
    further = (remark for remark in remarks if remark.text not in verdict[0].text)
    lines = [Sentence(str(remark), "warn" if remark.is_warning else "") for remark in further]
    if is_violation:
        return [*verdict, *lines]
    head, *grounds = sorted(verdict, key=lambda sentence: sentence.is_detail)
    return [head, *lines, *grounds]


def describe_cluster(problems: Sequence[str]) -> list[Sentence]:
    return [Sentence(f"{capitalise(problem)}.", "warn") for problem in problems]


def describe_stop(stopped: Bound | None, bounds: Bounds, syntax: Syntax, work: str = "it") -> str:
    """Say what stopped an incomplete search, as in "--time 20 stopped it"."""
    match stopped:
        case "interrupt":
            return "it was interrupted" if work == "it" else f"an interrupt stopped {work}"
        case "cluster":
            return "the cluster failed"
        case "dead ends":
            return "too many dead ends had to be examined; try fewer faults"
        case "horizon":
            return MISSED_UNTIL_HORIZON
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


def describe_unrun_lines(lines: Sequence[CodeLine], scope: str = "") -> Iterator[Sentence]:
    if lines:
        yield Sentence(f"Lines that never ran{scope}:")
        yield from (Sentence(str(line), indent=2) for line in lines)
