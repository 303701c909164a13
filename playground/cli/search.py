"""playground search: runs the model checker, and prints or saves what it finds.

Most flags come from `search.option_table`, and reach `command` in `given`. The check may run
several searches and the fuzzer. Its outcome has the reported `search`, and a `finding` if the
violation is the fuzzer's. For --auto, the report ends with a command that repeats just that part.
"""

from __future__ import annotations

import sys
from collections.abc import Collection, Mapping
from contextlib import redirect_stdout
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import typer

from playground.cli import search_options as flags
from playground.cli import search_shared as shared
from playground.cli import search_way
from playground.cli.options import JSON, Asks, SetOptions, Target, Verbose
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_INTERRUPTED,
    EXIT_OK,
    print_json,
    print_text,
)
from playground.search.option_table import OPTIONS
from playground.text.errors import BadInput
from playground.text.shell import join, quote

if TYPE_CHECKING:
    from playground.portfolio.outcome import PortfolioOutcome
    from playground.search.options import SearchOptions
    from playground.search.outcome import SearchOutcome
    from playground.session.session import Session


@flags.with_search_options
def command(
    ctx: typer.Context,
    target: Target,
    set_: SetOptions = None,
    ask: Asks = None,
    until: flags.Until = 0,
    property_: flags.Properties = None,
    way: flags.Way = None,
    do: flags.Commands = None,
    auth: flags.Auth = "",
    save: flags.Save = None,
    force: flags.Force = False,
    as_json: JSON = False,
    verbose: Verbose = False,
    **given: Any,
) -> int:
    """Look for a bug in a protocol. Start with --auto, which needs no other option:

    playground search my.py --auto

    Without --auto, explore every run within the bounds, and show the shortest one that violates a
    property. If you give no bounds or inputs, brief random runs follow. If --property names a goal,
    look for states from which it is unreachable, and for livelocks.

    Exits with 0 if no violation is found, with 1 if one is, and with 2 on bad input.
    With --way, it exits with 0 if the condition is possible, 1 if impossible, and 3 if unknown.
    """
    from playground.model_checker.timekeeping import keep_deadline
    from playground.search.failing_run import FailingRun

    reported = ctx.with_resource(shared.hold_warnings(as_json))
    shared.check_options(given["time"], save, force)
    options = _read_options(ctx, given, tuple(property_ or ()), has_inputs=bool(ask))
    if do and way is None:
        raise BadInput("--do needs --way; otherwise put the commands in a scenario")
    # Without --until, a search begins before the script (0), and --way after it (None).
    start = until if way is None or _is_typed(ctx, "until") else None
    # `spent` is the seconds of the time limit that the set-up has used.
    with options.choose_clock():
        session, asked, spent = shared.starting_point(
            target, set_ or [], ask or [], start, auth, options.bounds
        )
    options = replace(options, asks=asked)
    if session.world.time is None and (given["grain"] or given["horizon"]):
        raise BadInput(f"{target}: this model has no clocks; leave out --horizon and --grain")
    remaining = options.deduct_time(spent)
    with options.choose_clock(), keep_deadline(remaining.given_seconds):
        try:
            if way is not None:
                question = search_way.Question(target, way, tuple(do or ()), remaining)
                return search_way.answer(session, question, save, verbose, as_json)
            found = _check(session, options, spent)
        except FailingRun as failing:
            return shared.print_exception(failing, save, verbose, as_json)
        reported += found.result.remarks
        return _report(ctx, found, save, verbose, as_json)


def _check(session: Session, options: SearchOptions, spent: float) -> PortfolioOutcome:
    from playground.portfolio.check import check_protocol

    # The redirection keeps a protocol's print() calls out of the report.
    with shared.progress_line(shared.format_progress) as progress, redirect_stdout(sys.stderr):
        return check_protocol(session, options, progress, spent)


def _read_options(
    ctx: typer.Context, given: Mapping[str, Any], properties: tuple[str, ...], has_inputs: bool
) -> SearchOptions:
    """Convert the flags of the option table, and note which of them the user has typed."""
    from playground.search.options import GIVEN_INPUTS, SearchOptions

    values = {name: OPTIONS[name].read(value) for name, value in given.items()}
    typed = frozenset(name for name in given if _is_typed(ctx, name))
    if has_inputs:
        typed |= {GIVEN_INPUTS}
    return SearchOptions.of(values, properties=properties, given=typed)


def _report(
    ctx: typer.Context, outcome: PortfolioOutcome, save: Path | None, verbose: bool, as_json: bool
) -> int:
    """Save and print the outcome, and return the exit status."""
    session = outcome.search.session
    has_violation = outcome.result.violation is not None
    saving_failed = has_violation and not shared.try_saving(outcome.save, save)
    shared.warn_if_unsaved(save, ctx.params["force"], has_run=has_violation)
    repeating_command = _write_repeating_command(ctx, outcome)
    if as_json:
        report = outcome.report()
        if repeating_command:
            report["auto"]["command"] = repeating_command
        if ctx.params["fast"]:  # scripts that pass it may read this key
            report["odds_of_a_miss"] = 0.0
        print_json(report)
    else:
        _print_result(outcome, None if saving_failed else save, _write_fuzz_command(ctx), verbose)
        if repeating_command and has_violation:
            print_text()
            print_text("To repeat this search:")
            print(f"  {repeating_command}")  # unwrapped, so that it can be pasted
        shared.print_given(session, is_clean=not has_violation)
        shared.print_mask(session, ctx.params["target"])
    return _choose_status(outcome, saving_failed)


def _choose_status(outcome: PortfolioOutcome, saving_failed: bool) -> int:
    if outcome.is_interrupted:
        return EXIT_INTERRUPTED
    if saving_failed or outcome.result.stopped == "cluster":
        return EXIT_BAD_INPUT
    return EXIT_OK if outcome.result.violation is None else EXIT_FAILED


def _is_typed(ctx: typer.Context, name: str) -> bool:
    source = ctx.get_parameter_source(name)
    return source is not None and source.name == "COMMANDLINE"


def _list_typed_flags(ctx: typer.Context, names: Collection[str]) -> list[str]:
    """Return those of these flags that the user has typed, with their values."""
    words = []
    for flag in ctx.command.params:
        if flag.name and flag.name in names and _is_typed(ctx, flag.name):
            value = ctx.params[flag.name]
            repetitions = value if isinstance(value, list | tuple) else [value]
            for each in repetitions:
                words += _list_flag_words(flag.opts[0], each)
    return words


def _list_flag_words(flag: str, value: object) -> list[str]:
    if value is True:
        return [flag]
    return [flag, f"{value:g}" if isinstance(value, float) else str(value)]


def _write_fuzz_command(ctx: typer.Context, *further: str) -> str:
    """Return the command that fuzzes from the same state, with some further flags if typed."""
    typed = _list_typed_flags(ctx, ("set_", "until", *further))
    return join(["playground", "fuzz", ctx.params["target"], *typed])


def _write_repeating_command(ctx: typer.Context, outcome: PortfolioOutcome) -> str:
    """Return the command that repeats the search that --auto reports, or "" without --auto.

    what is reported                  the command
    a finding of the fuzzer           `fuzz`, with the typed flags that it shares
    the same, with --auth             `search --auto` as typed, since `fuzz` has no --auth
    the same, after a search's lead   `search --auto` as typed, since `fuzz` has no leads
    a search that omits all inputs    `search --auto` as typed, since no flag asks for that
    any other search                  `search` with its bounds and inputs in place of --auto
    """
    search = outcome.search
    if search.auto is None:
        return ""
    has_leads = outcome.random and outcome.random.has_leads
    if outcome.finding and not (ctx.params["auth"] or has_leads):
        fuzz = _write_fuzz_command(ctx, "ask", "property_", "time", "seed", "verbose")
        chosen = () if ctx.params["property_"] else search.options.properties
        return " ".join([fuzz, *(f"--property {quote(name)}" for name in chosen)])
    repeated = ctx.params.keys() - {"target", "save", "force", "as_json"}
    omits_all_inputs = search.options.asks == () and search.auto.inputs > 0
    if outcome.finding or omits_all_inputs:
        options = _list_typed_flags(ctx, repeated)
    else:
        options = _list_reported_flags(ctx, search, repeated - {"auto"})
    return join(["playground", "search", ctx.params["target"], *options])


def _list_reported_flags(ctx: typer.Context, search: SearchOutcome, kept: set[str]) -> list[str]:
    """Return the `kept` flags as they were typed, and flags for what --auto has chosen."""
    from playground.search.counterexample import spell_input

    assert search.auto is not None
    reported = search.auto.reported
    # That search may have had other inputs than the user's, or only the first few.
    has_own_inputs = bool(reported.asks) or reported.inputs < search.auto.inputs
    words = _list_typed_flags(ctx, kept - {"ask"} if has_own_inputs else kept)
    for name, value in reported.list_options():
        words += [f"--{name}", value]
    # `only_owed` marks the search for dead ends that --auto adds, which needs its goal named.
    if search.options.only_owed and (broken := search.result.violation):
        words += ["--property", broken.property.name]
    if has_own_inputs:
        for ask in search.options.asks:
            words += ["--ask", spell_input(ask)]
    return words


def _print_result(outcome: PortfolioOutcome, save: Path | None, fuzz: str, verbose: bool) -> None:
    from playground.cli.counterexample_text import print_counterexample
    from playground.portfolio.report import describe_verdict
    from playground.search import sentences
    from playground.search.change_verdict import name_subject
    from playground.search.syntax import Syntax

    search = outcome.search
    scope = sentences.describe_scope(search)
    if outcome.finding:
        scope += ", then random runs"
    print_text(f"{name_subject(search.session)}, {scope}.", "bold")
    shared.print_sentences(sentences.describe_effort(search))
    print_text()
    with redirect_stdout(sys.stderr):  # tracing the lines that never ran calls handlers
        verdict = describe_verdict(outcome, Syntax(is_shell=True, fuzz=fuzz))
    shared.print_sentences(verdict)
    if broken := outcome.result.violation:
        with redirect_stdout(sys.stderr):
            run = (outcome.finding or search).counterexample
        # A padded run has had steps added so that it folds better, and is no longer the shortest.
        is_shrunk = outcome.finding.minimal if outcome.finding else run.padded
        heading = "Shrunk counterexample" if is_shrunk else broken.heading()
        print_counterexample(heading, run, verbose)
        shared.print_saved(save)
