"""Arranges a search's result for the screen."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from playground.checking.findings.report import (
    SearchReport,
)
from playground.checking.findings.sentences import Sentence
from playground.checking.findings.syntax import SCREEN
from playground.checking.findings.verdicts import answer_path, judge_path
from playground.checking.model_checker.result import HEADINGS
from playground.checking.model_checker.valency import Valence
from playground.checking.search import sentences
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.possibility import Possibility
from playground.checking.search.request import SearchRequest, goal
from playground.core import Ask
from playground.notation.property_names import full_title
from playground.protocol import Property
from playground.protocol.showpieces import Showpiece
from playground.session.session import Session
from playground.text.english import format_count, join_words
from playground.text.styled_text import format_short
from playground.text.verdict import Verdict


def report_search(
    session: Session, request: SearchRequest, found: SearchOutcome, verdict: Sequence[Sentence]
) -> SearchReport:
    """Arrange the result of a search for violations, whose sentences are `verdict`."""
    broken = found.result.violation
    if broken is None:
        return _assemble(session, request, found, "", verdict)
    run = found.fold(may_pad=False)
    length = Sentence(f"{broken.heading()}: {run.describe_length(counts_commands=False)}.")
    name = f"breaks-{broken.property.name}"
    return _assemble(session, request, found, name, [*verdict, length]).with_run(run)


def report_path(session: Session, request: SearchRequest, found: SearchOutcome) -> SearchReport:
    """Arrange the result of a search for a path to a goal, a condition or a showpiece."""
    verdict = list(_describe_path(goal(session, request), found))
    reached = found.result.violation  # the search reports the path as a counterexample
    if reached is None:
        return _assemble(session, request, found, "", verdict)
    piece = session.protocol.showpieces[request.what] if request.verb == "show" else None
    guided = piece is not None and bool(found.trace) and _was_guided(session, piece, found)
    heading = HEADINGS["long" if guided else reached.minimal].format("path")
    length = Sentence(f"{heading}: {format_count(len(found.trace), 'event')}.")
    name = "way" if request.verb == "way" else request.what
    return _assemble(session, request, found, name, [*verdict, length])


def report_way(request: SearchRequest, way: Possibility) -> SearchReport:
    """Arrange the answer to `way`, which may come from other searches than the requested one."""
    found = way.found
    session = found.session
    if not (way.beyond or way.dependence or way.ballots or way.answer == "unknown"):
        return report_path(session, request, found)
    verdict = way.describe(SCREEN)
    reached = found.result.violation
    if reached:
        heading = HEADINGS[reached.minimal].format("path")
        verdict.append(Sentence(f"{heading}: {format_count(len(found.trace), 'event')}."))
    return replace(_assemble(session, request, found, "way" if reached else "", verdict), bug=False)


def _assemble(
    session: Session,
    request: SearchRequest,
    found: SearchOutcome,
    name: str,
    verdict: Sequence[Sentence],
) -> SearchReport:
    """Make the report whose head is the first sentence of `verdict`. `name` is its bookmark."""
    head, *grounds = verdict
    grounds = [*list_warnings(session, request), *grounds, *sentences.describe_effort(found)]
    first = session.state.step
    return SearchReport(
        name, head.text, tuple(grounds), found.trace, found.sentences, found.bug, first
    )


def list_warnings(session: Session, request: SearchRequest) -> list[Sentence]:
    warnings = session.mask.describe("screen"), *request.describe_repeats()
    return [Sentence(warning, "warn") for warning in warnings if warning]


def _describe_path(wanted: Property, found: SearchOutcome) -> Iterator[Sentence]:
    """Describe the result of a search for a path, beginning with the verdict."""
    answer = answer_path(found.result)
    if answer == "possible":
        first_paragraph = wanted.doc.split("\n\n")[0]
        about = " ".join(first_paragraph.split()).removesuffix(".")
        title = full_title(wanted.name, wanted.label)
        if found.trace:
            scope = f"in {format_count(len(found.trace), 'event')}"
            verdict = Verdict(answer, (about or title,), scope)
        else:
            verdict = Verdict(answer, (title,), detail="this already holds")
        yield Sentence(verdict.format_sentence())
        if found.blame.left:
            yield Sentence(f"The run is outside the model: {join_words(found.blame.left)}.")
        return
    yield Sentence(judge_path(answer, wanted.name, found.session).format_sentence())
    if answer == "unknown":
        yield Sentence(f"The search is incomplete: {sentences.describe_unfinished(found, SCREEN)}.")
    yield Sentence(f"Tried: runs {sentences.describe_bounds(found)}.")
    yield sentences.describe_assumed(found, SCREEN)


def _was_guided(session: Session, piece: Showpiece, found: SearchOutcome) -> bool:
    """Check whether the search for a showpiece was guided, so that a shorter path may exist.

    It is guided if it goes through a waypoint (`via`), or submits inputs in a round-based model.
    """
    in_rounds = session.world.rules.model.timing == "rounds"
    asked = any(isinstance(action, Ask) for action in found.actions)
    return piece.via is not None or (in_rounds and asked)


def valence(found: Valence) -> str:
    """Format a valence: "bivalent A|B", "A-valent", "no decision", or "valence ?" if unknown."""
    values = [format_short(value) for value in found.values]
    if len(values) > 1:
        return f"bivalent {'|'.join(values)}"
    if not found.complete:
        return f"valence {'|'.join([*values, '?'])}"
    return f"{values[0]}-valent" if values else "no decision"
