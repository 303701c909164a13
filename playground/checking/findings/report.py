"""What a search or the fuzzer has found, as the screen shows it and steps through it."""

from dataclasses import dataclass, replace

from playground.checking.findings.counterexample import narrate_steps
from playground.checking.findings.failing_run import FailingRun
from playground.checking.findings.folding import HURRIED, Counterexample
from playground.checking.findings.sentences import Sentence
from playground.checking.model_checker.result import FuzzingProgress, Progress
from playground.session.branch import Branch
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.english import format_total
from playground.text.errors import BadInput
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


def exception_report(failing: FailingRun) -> SearchReport:
    """Report an exception in a handler, with the run that leads to it."""
    grounds = (
        Sentence(f"The exception is raised by {failing.trace[-1]}."),
        Sentence("A short run that leads to it."),
    )
    return SearchReport("raises", f"{failing.sentence}.", grounds, bug=True).with_run(failing.run)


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
