"""The outcome of a search and its random runs as sentences, and as a page of the screen.

In a `PortfolioOutcome`, `search` is the outcome of the search, `random` that of the random runs,
and `finding` the violation that those found, if any. A `Syntax` spells options for the shell or for
the screen.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from playground.core import Ask
from playground.fuzz.campaign import keep_time
from playground.fuzz.finding import Finding
from playground.fuzz.report import describe_finding, fuzz_report, report_finding
from playground.model_checker.result import Progress
from playground.portfolio.change_report import frame_verdict
from playground.portfolio.check import check_protocol
from playground.portfolio.outcome import PortfolioOutcome
from playground.portfolio.way.answer import find_way
from playground.search import sentences
from playground.search.options import RUN_BOUNDS
from playground.search.outcome import SearchOutcome
from playground.search.report import (
    SearchReport,
    list_warnings,
    report_path,
    report_search,
    report_way,
)
from playground.search.request import SearchRequest, make_options, run_request
from playground.search.sentences import Sentence
from playground.search.syntax import SCREEN, Syntax
from playground.session.session import Session
from playground.text.english import format_total, join_words
from playground.text.property_names import short_titles


def describe_verdict(found: PortfolioOutcome, syntax: Syntax) -> list[Sentence]:
    """Describe an outcome for the command line and the screen, beginning with the verdict."""
    verdict = _describe_outcome(found, syntax)
    if found.search.session.changes:
        verdict = frame_verdict(found, verdict, syntax)
    return sentences.insert_remarks(verdict, found.result.remarks, bool(found.result.violation))


def _describe_outcome(found: PortfolioOutcome, syntax: Syntax) -> list[Sentence]:
    if found.finding:
        verdict = describe_finding(found.finding, syntax)
        return [*verdict, Sentence(_describe_origin(found, syntax)), *_list_hints(found.finding)]
    beyond = [*_describe_clean_runs(found, syntax), *_recommend(found, syntax)]
    return sentences.describe_verdict(
        found.search, syntax, _describe_checked(found, syntax), beyond
    )


def _describe_checked(found: PortfolioOutcome, syntax: Syntax) -> Iterator[Sentence]:
    labels = {} if syntax.is_shell else short_titles(found.search.session.properties)
    searched = found.search.result.checked
    groups = {
        "Checked": [name for name in found.checked if name in searched],
        "Checked only in random runs": [name for name in found.checked if name not in searched],
    }
    for heading, names in groups.items():
        if names:
            yield Sentence(f"{heading}: {join_words(labels.get(name, name) for name in names)}.")


def answer_request(
    session: Session,
    request: SearchRequest,
    asks: tuple[Ask, ...] = (),
    progress: Callable[[Progress], None] = lambda _: None,
    script: Sequence[str] | None = None,
) -> SearchReport:
    """Run a search command of the screen, and describe the outcome. Raises BadInput.

    script  the commands that have led to the session's state, if its history lacks them
    """
    with keep_time(session, request.given.get("time")):
        return _answer_in_time(session, request, asks, progress, script)


def _answer_in_time(
    session: Session,
    request: SearchRequest,
    asks: tuple[Ask, ...],
    progress: Callable[[Progress], None],
    script: Sequence[str] | None,
) -> SearchReport:
    if request.verb == "fuzz":
        return fuzz_report(session, request, asks, progress)
    if request.verb == "way":
        options = make_options(session, request, asks)
        with options.choose_clock():
            return report_way(request, find_way(session, request.what, options, progress, script))
    if request.verb != "search":
        return report_path(session, request, run_request(session, request, asks, progress))
    found = check_protocol(session, make_options(session, request, asks), progress)
    verdict = describe_verdict(found, SCREEN)
    if found.lesson:  # its run belongs to another session, so the screen can't walk it
        events = (Sentence(line, indent=2) for line in found.search.trace)
        return SearchReport("", verdict[0].text, (*verdict[1:], *events), bug=True)
    if found.finding is None:
        return report_search(session, request, found.search, verdict)
    grounds = (*list_warnings(session, request), *verdict[1:])
    return report_finding(found.finding, verdict[0], grounds)


def _describe_origin(found: PortfolioOutcome, syntax: Syntax) -> str:
    """Say that a random run found the violation, and why the search did not."""
    if series := found.search.auto:
        return f"{syntax.auto} found it in a random run, after {series.seconds:.1f} s."
    if lacked := found.list_lacked():
        return f"A random run found it. The search lacked {join_words(lacked)}."
    if not found.search.result.complete:
        return "A random run found it. The search was incomplete."
    return f"A random run found it. The search, {sentences.describe_bounds(found.search)}, did not."


def _list_hints(finding: Finding) -> Iterator[Sentence]:
    return map(Sentence, replace(finding, varied=False).hints())  # the origin names the inputs


def _describe_clean_runs(found: PortfolioOutcome, syntax: Syntax) -> Iterator[Sentence]:
    runs = found.random
    if runs is None:
        return
    if runs.result is None or runs.obstacle:
        yield Sentence(f"Random runs beyond these bounds did not finish: {runs.obstacle}.", "warn")
        return
    work = f"random runs of {format_total(runs.result.effort.steps, 'event')} in all"
    early = ", until they were interrupted" if runs.is_interrupted else ""
    yield Sentence(f"Beyond these bounds, {work} found no violation{early}. That is no proof.")
    if outside := runs.result.outside:
        yield from (Sentence(text, "warn") for text in outside.describe())
    if runs.result.session.changes:  # a hang would seem to be a result of the change
        return
    if found.search.auto:
        yield from runs.result.describe_goals()
    elif goals := runs.result.unexamined:
        doubt = f"Unknown whether it is a bug that a random run missed {join_words(goals)}"
        yield Sentence(f"{doubt}. To examine that: {syntax.fuzz}", "warn")


def _recommend(found: PortfolioOutcome, syntax: Syntax) -> Iterator[Sentence]:
    """Say how to look further after a clean verdict."""
    options = found.search.options
    if not (options.auto or options.walks or options.cluster):
        verb = "Add" if syntax.is_shell else "Use"
        yield Sentence(f"{verb} {syntax.auto} to look further, with rising bounds.")
    if options.auto and (given := sorted(options.given & RUN_BOUNDS)):
        names = join_words(map(syntax.name_option, given))
        yield Sentence(f"It made no random runs, because those do not keep to {names}.")
    if _skips_instants(found.search) and syntax.is_shell:
        yield Sentence("Add --grain for events between deadlines.")
    if not (found.random and found.random.result):
        yield Sentence(f"For longer runs with every fault of the model: {syntax.fuzz}")


def _skips_instants(found: SearchOutcome) -> bool:
    """Check whether time only jumped from deadline to deadline in a model with clocks."""
    return found.session.world.time is not None and not found.options.grain
