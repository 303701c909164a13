"""Says what an outcome means for the question whether a change is safe."""

from collections.abc import Iterator, Sequence

from playground.catalog.settings import format_settings
from playground.checking.findings.change_verdict import describe_open_safety
from playground.checking.findings.sentences import Sentence
from playground.checking.findings.syntax import Syntax
from playground.checking.portfolio.known_bounds import list_related_bugs
from playground.checking.portfolio.lessons import LessonStart
from playground.checking.portfolio.outcome import PortfolioOutcome
from playground.checking.search.sentences import describe_series
from playground.session.session import Session


def frame_verdict(
    found: PortfolioOutcome, verdict: Sequence[Sentence], syntax: Syntax
) -> list[Sentence]:
    """Add what a verdict means for a change. A broken promise needs no addition."""
    session = found.search.session
    if found.safety:  # a goal has failed, so the safety properties were checked on their own
        return [*verdict, *_describe_safety(found.safety, syntax)]
    if found.lesson:
        return [*verdict, _describe_lesson(found.lesson, syntax)]
    if broken := found.result.violation:
        return [*verdict, *describe_open_safety(session, broken.property, syntax)]
    if found.change and found.verdict != found.change.verdict:  # a graver doubt opens the report
        return [verdict[0], *_describe_clean(found, syntax), *verdict[1:]]
    return [*_describe_clean(found, syntax), *verdict]


def _describe_lesson(start: LessonStart, syntax: Syntax) -> Sentence:
    settings = " ".join(format_settings(start.setup))
    setup = f", with its set-up {settings}" if settings else ""
    place = f"The search began after step {start.until} of the lesson {start.lesson}{setup}"
    why = f"because the known bug {start.known_bug} changes the same rule"
    whole = " --save writes the whole run." if syntax.is_shell else ""
    return Sentence(f"{place}, {why}.{whole}", "warn")


def _describe_safety(safety: PortfolioOutcome, syntax: Syntax) -> Iterator[Sentence]:
    yield Sentence("The safety properties alone, in the remaining time:")
    details = [*_describe_clean(safety, syntax), *describe_series(safety.search, syntax)]
    yield from (each._replace(indent=each.indent + 2) for each in details)


def _describe_clean(found: PortfolioOutcome, syntax: Syntax) -> Iterator[Sentence]:
    change = found.change
    assert change is not None
    yield Sentence(change.verdict.format_sentence(), "warn")
    yield from change.describe_coverage()
    yield from _describe_related_bugs(found.search.session, syntax)


def _describe_related_bugs(session: Session, syntax: Syntax) -> Iterator[Sentence]:
    """Name the known bugs that suggest a violation beyond the runs that were tried."""
    for protocol, bug in list_related_bugs(session):
        setup = {name: value for name, value in session.setup.items() if name != "bug"}
        mask = protocol.find_mask({**setup, "bug": bug.name})
        same = f"The known bug {bug.name} changes the same rule"
        if mask.why:  # the user's set-up would hide that bug
            settings = mask.spell("shell" if syntax.is_shell else "form")
            yield Sentence(f"{same}, and shows only with {settings}. Try that too.", "warn")
        elif bug.needs_scenario:
            yield Sentence(f"{same}, and needs a long run that searches may miss.", "warn")
