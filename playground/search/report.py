"""Describes a search's result for the screen, and replays the path that it found."""

from __future__ import annotations

from dataclasses import dataclass

from playground.core import Ask
from playground.model_checker.result import Bound, Progress, Result, Violation
from playground.model_checker.valency import Valence
from playground.protocol import Property
from playground.protocol.showpieces import Showpiece
from playground.search.failing_run import FailingRun
from playground.search.find import SearchOutcome
from playground.search.request import (
    BOUNDS,
    BUDGETS,
    SearchRequest,
    goal,
    spelled,
    usual,
)
from playground.session.branch import Branch
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.property_names import verdict_phrase
from playground.text.styled_text import short

MINIMAL = {
    "shortest": "A shortest run",
    "1-minimal": "A minimal run (no step can be removed)",
    "circle": "A run that ends in a cycle",
    "long": "A run that may not be the shortest",
}


NAMED = 16
"""The width of a value's name in the status bar, in columns."""


@dataclass(frozen=True)
class SearchReport:
    """The result of a search, as text.

    name       the bookmark name for the path that was found; "" if none was
    head       a one-sentence summary
    grounds    further sentences: the cause, the effort and the bounds
    lines      the path in the notation
    sentences  the narration of each line
    bug        whether a property was violated although its assumptions held
    """

    name: str
    head: str
    grounds: tuple[str, ...]
    lines: tuple[str, ...] = ()
    sentences: tuple[str, ...] = ()
    bug: bool = False


def answer(session: Session, request: SearchRequest, found: SearchOutcome) -> SearchReport:
    broken = found.result.violation
    if broken is None:
        return _nothing(session, request, found)
    piece = session.protocol.showpieces[request.what] if request.verb == "show" else None
    led = piece is not None and bool(found.trace) and _led(session, piece, found)
    grounds = [f"{MINIMAL['long' if led else broken.minimal]}; {_effort(found.result)}."]
    if request.verb == "search":
        grounds[:0] = _blame(found)
        name, head = f"breaks-{broken.property.name}", _breaks(broken, len(found.trace))
    else:
        grounds[:0] = _left(found)
        name, head = _name(request), _reached(goal(session, request), len(found.trace))
    return SearchReport(name, head, tuple(grounds), found.trace, found.sentences, found.bug)


def _led(session: Session, piece: Showpiece, found: SearchOutcome) -> bool:
    """Check whether the search for a showpiece was guided, so that a shorter path may exist.

    It is guided if it goes through a waypoint (`via`), or submits inputs in a round-based model.
    """
    in_rounds = session.world.rules.model.timing == "rounds"
    asked = any(isinstance(action, Ask) for action in found.actions)
    return piece.via is not None or (in_rounds and asked)


def exception_report(failing: FailingRun) -> SearchReport:
    """Report an exception in a handler, with the run that leads to it."""
    *lines, last = failing.trace
    grounds = (f"The exception is raised by {last}.", "A shortest run that leads to it.")
    return SearchReport(
        "raises", f"{failing.sentence}.", grounds, tuple(lines), failing.sentences, True
    )


def valence(found: Valence) -> str:
    """Format a valence: "bivalent A|B", "A-valent", "no decision", or "valence ?" if unknown."""
    values = [short(value) for value in found.values]
    if len(values) > 1:
        return f"bivalent {'|'.join(values)}"
    if not found.complete:
        return f"valence {'|'.join([*values, '?'])}"
    return f"{values[0]}-valent" if values else "no decision"


def progress_text(p: Progress) -> str:
    """Format the progress of a search."""
    rate = f"{p.rate / 1000:,.0f}k" if p.rate >= 10_000 else f"{p.rate:,.0f}"
    return f"{p.states:,} states · {rate}/s · depth {p.depth} · {p.frontier:,} queued"


def _name(request: SearchRequest) -> str:
    return request.what if request.verb != "way" else "way"


def _steps(number: int) -> str:
    return "1 step" if number == 1 else f"{number} steps"


def _breaks(broken: Violation, steps: int) -> str:
    p = broken.property
    verdict = broken.phrase().removeprefix(f"{p.name} ")
    return f"{verdict_phrase(p, f'{verdict} after {_steps(steps)}')}: {broken.why()}."


def _reached(wanted: Property, steps: int) -> str:
    about = " ".join(wanted.doc.split("\n\n")[0].split()).removesuffix(".")
    if not steps:
        return f"This already holds: {wanted.name}."
    return f"Reachable in {_steps(steps)}: {about}."


def _blame(found: SearchOutcome) -> list[str]:
    if found.bug:
        return ["BUG: the property's assumptions hold in this run."]
    if found.blame.left:
        return _left(found)
    return ["Not a bug: this model does not guarantee the property."]


def _left(found: SearchOutcome) -> list[str]:
    left = found.blame.left
    return [f"The run is outside the model: {', '.join(left)}."] if left else []


def _nothing(session: Session, request: SearchRequest, found: SearchOutcome) -> SearchReport:
    result = found.result
    bounds = _scope(session, request)
    what = goal(session, request).name if request.verb != "search" else ""
    if result.complete and request.verb == "search":
        head = "No violation within these bounds: all runs were explored."
    elif result.complete:
        head = f"Unreachable from here within these bounds: {what}."
    elif request.verb == "search":
        head = f"No violation in the explored states: {_stopped(result)}."
    else:
        head = f"No path to {what} was found: {_stopped(result)}."
    proof = (
        ["The search is complete, so this is a proof within the bounds."] if result.complete else []
    )
    grounds = [*proof, f"{_effort(result)}.", f"Bounds: {bounds}."]
    if result.untried:
        grounds += [*result.caveats(), "Fuzzing tries longer runs with every fault of the model."]
    if found.unforged:
        grounds.append(f"Never forged: {', '.join(found.unforged)}.")
    grounds += [f"Violated, but not guaranteed: {b.property.name}." for b in found.given_up]
    if result.never_reached:
        grounds.append(f"Never reached: {', '.join(result.never_reached)}.")
    return SearchReport("", head, tuple(grounds))


def _effort(result: Result) -> str:
    return (
        f"{result.states:,} states, {result.transitions:,} transitions, depth {result.depth}, "
        f"{result.seconds:.1f} s"
    )


def _stopped(result: Result) -> str:
    why: dict[Bound | None, str] = {
        "seconds": "the time limit was reached",
        "interrupt": "the search was stopped",
        "memory": "the memory limit was reached",
        None: "the search was stopped",
    }
    bound = why.get(result.stopped) or f"the {result.stopped} bound was reached"
    return f"{bound}, with {result.frontier:,} states unexplored"


def _scope(session: Session, request: SearchRequest) -> str:
    limits = usual(session, request) | request.given
    known = [name for name in BOUNDS if name in limits]
    shown = [n for n in known if limits[n] or (n in BUDGETS and limits[n] is None)]
    return ", ".join(f"{name} {spelled(limits[name])}" for name in shown)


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
        session.say(f"goto b{branch.number}.{step}")
    try:
        for line in found.lines:
            session.say(line)
    except BadInput as error:
        raise BadInput(f"the path that was found can't be replayed: {error.sentence}") from error
    session.say(f"bookmark {_free(session, found.name)}")
    return Trail(found, history.branch, step)


def _free(session: Session, name: str) -> str:
    """Return an unused bookmark name based on `name`."""
    taken = session.history.bookmarks
    names = (f"{name}-{n}" if n > 1 else name for n in range(1, len(taken) + 2))
    return next(each for each in names if each not in taken)
