"""Arranges a search's result for the screen, and replays the path that it found."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from playground.checking.model_checker.result import HEADINGS, FuzzingProgress, Progress
from playground.checking.model_checker.valency import Valence
from playground.checking.search import sentences
from playground.checking.search.counterexample import narrate_steps
from playground.checking.search.failing_run import FailingRun
from playground.checking.search.folding import HURRIED, Counterexample
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.possibility import Possibility
from playground.checking.search.request import SearchRequest, goal
from playground.checking.search.sentences import Sentence
from playground.checking.search.syntax import SCREEN
from playground.checking.search.verdicts import answer_path, judge_path
from playground.core import Ask
from playground.notation.property_names import full_title
from playground.protocol import Property
from playground.protocol.showpieces import Showpiece
from playground.session.branch import Branch
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.english import format_count, format_total, join_words
from playground.text.errors import BadInput
from playground.text.styled_text import format_short
from playground.text.verdict import Verdict
from playground.why.rows import Row


@dataclass(frozen=True)
class SearchReport:
    """The result of a search, as text.

    name       the bookmark name for the path that was found; "" if none was
    head       a one-sentence summary
    grounds    further sentences: the cause, the effort and the bounds
    lines      the path in the notation
    sentences  the narration of each line
    bug        whether a property was violated although its assumptions held
    first      the session step after which the path begins
    why        the explanation of a violation, which cites session steps
    """

    name: str
    head: str
    grounds: tuple[Sentence, ...]
    lines: tuple[str, ...] = ()
    sentences: tuple[str, ...] = ()
    bug: bool = False
    first: int = 0
    why: tuple[Row, ...] = ()

    def with_run(self, found: Counterexample, limit: int | None = None) -> SearchReport:
        """Return the report with the first `limit` steps of a run, and its explanation. The screen
        walks one step per line, so nothing is folded.
        """
        steps = found.steps[:limit]
        explanation = found.explanation
        narration = dict(zip(steps, narrate_steps(found.session, steps), strict=True))
        # Where a real program's storage service has given an outdated answer, that replaces the
        # narration.
        stale = explanation.stale if explanation else {}
        notes = [Sentence(HURRIED, "warn")] if found.is_hurried else []
        return replace(
            self,
            grounds=(*self.grounds, *notes),
            lines=tuple(script_lines(found.session, steps)),
            sentences=tuple(f"{stale[n]}." if n in stale else narration[n] for n in steps),
            first=found.first,
            why=tuple(explanation.rows(verdict=False)) if explanation else (),
        )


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


def exception_report(failing: FailingRun) -> SearchReport:
    """Report an exception in a handler, with the run that leads to it."""
    grounds = (
        Sentence(f"The exception is raised by {failing.trace[-1]}."),
        Sentence("A short run that leads to it."),
    )
    return SearchReport("raises", f"{failing.sentence}.", grounds, bug=True).with_run(failing.run)


def valence(found: Valence) -> str:
    """Format a valence: "bivalent A|B", "A-valent", "no decision", or "valence ?" if unknown."""
    values = [format_short(value) for value in found.values]
    if len(values) > 1:
        return f"bivalent {'|'.join(values)}"
    if not found.complete:
        return f"valence {'|'.join([*values, '?'])}"
    return f"{values[0]}-valent" if values else "no decision"


def progress_text(p: Progress) -> str:
    if isinstance(p, FuzzingProgress):
        return f"fuzzing · {p.transitions:,} events · {p.seconds:.0f} s"
    rate = f"{p.rate / 1000:,.0f}k" if p.rate >= 10_000 else f"{p.rate:,.0f}"
    return f"{p.states:,} states · {rate}/s · depth {p.depth} · {p.frontier:,} queued"


def describe_progress_at_stop(p: Progress | None) -> str:
    """Continue the word "stopped" with how far a search had come."""
    if isinstance(p, FuzzingProgress):
        return f" after {format_total(p.transitions, 'event')}"
    return f": nothing found in {format_total(p.states, 'state')}, to depth {p.depth}" if p else ""


@dataclass(frozen=True)
class Trail:
    """A path that a search found, replayed in the session so that the user can step through it.

    Its steps are those of `branch` after step `first`.
    """

    answer: SearchReport
    branch: Branch
    first: int

    @property
    def last(self) -> int:
        return self.first + len(self.answer.sentences)

    def at(self, session: Session) -> int | None:
        """Return how many steps of the path the session has taken, or None if it diverged."""
        history = session.history
        here = history.branch is self.branch and self.first <= history.step <= self.last
        return history.step - self.first if here else None


def walk(session: Session, found: SearchReport, branch: Branch, step: int) -> Trail:
    """Go to the step where the search began, replay its path, and bookmark the end.

    Raises BadInput if a step can't be replayed; the earlier steps stay executed.
    """
    history = session.history
    if (history.branch, history.step) != (branch, step):
        session.execute(f"goto b{branch.number}.{step}")
    try:
        for line in found.lines:
            session.execute(line)
    except BadInput as error:
        raise BadInput(f"the path that was found can't be replayed: {error.sentence}") from error
    session.execute(f"bookmark {_find_free_name(session, found.name)}")
    return Trail(found, history.branch, step)


def _find_free_name(session: Session, name: str) -> str:
    """Return an unused bookmark name based on `name`."""
    taken = session.history.bookmarks
    names = (f"{name}-{n}" if n > 1 else name for n in range(1, len(taken) + 2))
    return next(each for each in names if each not in taken)
