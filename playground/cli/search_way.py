"""playground search --way: whether a condition can follow a script"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import typer

from playground.catalog import scenarios
from playground.cli import search_shared as shared
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_INTERRUPTED,
    EXIT_OK,
    EXIT_UNDECIDED,
    print_json,
    print_text,
    print_warning,
)
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.checking.search.options import SearchOptions
    from playground.checking.search.possibility import Possibility
    from playground.session.session import Session

STATUS = {"possible": EXIT_OK, "impossible": EXIT_FAILED, "unknown": EXIT_UNDECIDED}


def answer(
    ctx: typer.Context, session: Session, options: SearchOptions, save: shared.Destination | None
) -> int:
    """Print the answer and return the exit status. Raises BadInput, and FailingRun."""
    from playground.checking.portfolio.way.answer import find_way
    from playground.checking.search.options import GIVEN_INPUTS
    from playground.session.playback.save import format_scenario

    target = ctx.params["target"]
    commands = tuple(ctx.params["do"] or ())
    if save is not None and save.path.suffix.lower() != ".toml":
        raise BadInput("a run to a condition can't be saved as a test; use a .toml file")
    has_state = scenarios.exists(target) or session.given or commands
    is_bare = not has_state and GIVEN_INPUTS not in options.given
    with shared.show_search() as progress:
        _run_commands(session, commands)
        way = find_way(session, ctx.params["way"], options, progress, is_bare=is_bare)
        report = way.report()  # replays the run, whose handlers may print
    is_possible = way.answer == "possible"
    saved = None
    if is_possible:
        saved = shared.try_saving(lambda path: format_scenario(way.scenario(), path), save)
    elif save is not None:
        print_warning(f"--save has no effect: there is no run to write to {save.path}")
    saving_failed = is_possible and save is not None and saved is None
    if ctx.params["as_json"]:
        print_json(report)
    else:
        _print_answer(ctx, way)
        shared.print_saved(saved)
        if way.found.result.violation:
            shared.print_mask(session, target)
    if way.stopped == "interrupt":
        return EXIT_INTERRUPTED
    return EXIT_BAD_INPUT if saving_failed else STATUS[way.answer]


def _run_commands(session: Session, commands: tuple[str, ...]) -> None:
    for line in commands:
        try:
            session.execute(line)
        except BadInput as error:
            raise BadInput(f"--do {line!r}: {error.sentence}") from None


def _write_next_command(ctx: typer.Context, way: Possibility) -> str:
    """Return the command that gets a definite answer, or else one that looks further. Return ""
    if no bound would add a run.
    """
    from playground.checking.model_checker.caveats import sets_timers

    has_timers = sets_timers(way.plain.result)
    if way.largest and has_timers:
        bounds = way.largest.bounds
        asks = bounds.asks or ctx.params["ask"] or ()
        further = _add_fault(way) if way.answer == "impossible" else {}
        return shared.write_command(ctx, **dict(bounds.list_options()), **further, ask=asks)
    if longer := shared.write_longer_search(ctx, way.stopped):
        return longer
    timers = _read_highest(way)["timers"]
    world = way.plain.session.world
    has_timer_bound = has_timers and world.rules.model.timing == "async" and timers is not None
    # A further crash would bring a recovery, also for a node that the question has crashed.
    if has_timer_bound and (way.answer == "unknown" or world.down):
        return shared.write_command(ctx, timers=timers + 1)
    further = _add_fault(way)
    return shared.write_command(ctx, **further) if further else ""


def _read_highest(way: Possibility) -> dict[str, Any]:
    return vars(way.plain.options) | dict(way.beyond.highest if way.beyond else {})


def _add_fault(way: Possibility) -> dict[str, int]:
    """Return a higher bound on the fault that the protocol is about, if some node can have it."""
    from playground.core.crash_bounds import crashable_nodes, total_crashes

    world = way.plain.session.world
    highest = _read_highest(way)
    corrupt = highest["corrupt"]
    traitors = len(corrupt) if isinstance(corrupt, tuple) else total_crashes(corrupt)
    forgeries = way.plain.options.forgeries
    is_bounded = forgeries is not None and "forgeries" in way.plain.options.given
    if is_bounded and (traitors or world.corrupt):
        return {"forgeries": (forgeries or 0) + 1}
    candidates = crashable_nodes(world, 1) - world.corrupt
    if world.rules.model.byzantine:
        return {"corrupt": traitors + 1} if traitors < len(candidates) else {}
    if world.rules.model.drift or world.rules.model.clock_error:
        return {"drifts": highest["drifts"] + 1}
    crashes = total_crashes(highest["crashes"])
    may_crash = crashes < len(candidates) or (candidates and world.rules.model.recovery)
    return {"crashes": crashes + 1} if may_crash else {}


def _print_answer(ctx: typer.Context, way: Possibility) -> None:
    from playground.checking.findings.sentences import mark_details
    from playground.checking.findings.syntax import SHELL
    from playground.checking.model_checker.result import HEADINGS
    from playground.checking.search.sentences import describe_effort
    from playground.cli.counterexample_text import print_trace

    search = way.found
    report = [*way.describe(SHELL), *mark_details(describe_effort(search))]
    reached = search.result.violation  # the search takes the condition for a violation
    if reached is None:
        shared.print_answer(ctx, search.session, report, _write_next_command(ctx, way))
        return
    shared.print_sentences(s for s in report if shared.shows_details(ctx) or not s.is_detail)
    shared.print_given(search.session)
    if way.run.script:
        print_text()
        heading = HEADINGS[reached.minimal].format("run")
        print_text(f"{heading}, {way.run.describe_length()}:", "bold")
        print_trace(way.run, ctx.params["verbose"])
