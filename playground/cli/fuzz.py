"""playground fuzz

The target is a protocol, a scenario, or a program: an executable that speaks Maelstrom's protocol.
A program gets short random runs and then, if its options ask for one, a timed run, which sends
requests at a given rate as Maelstrom's own test does.
"""

from __future__ import annotations

import os
import sys
from contextlib import redirect_stdout
from functools import partial
from math import inf
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from playground.catalog.settings import parse_settings
from playground.cli import maelstrom_options as maelstrom
from playground.cli import node
from playground.cli import search_options as flags
from playground.cli import search_shared as shared
from playground.cli.names import complete_any_name
from playground.cli.options import JSON, SetOptions, Verbose, argument, option
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_INTERRUPTED,
    EXIT_OK,
    EXIT_UNDECIDED,
    print_json,
    print_text,
)
from playground.cli.progress_bar import ProgressBar
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.checking.fuzz.result import FuzzResult
    from playground.maelstrom.timed.schedule import Load

DEFAULT_JOBS = 8
"""The maximum number of processes without --jobs. It is limited because each has its own cache."""

DEFAULT_SECONDS = 20.0
SECONDS_BEFORE_TIMED_RUN = 5.0
"""The default time for the short random runs of a program, if a timed run follows them."""

STATUS = {
    "bounded": EXIT_OK,
    "unknown": EXIT_OK,
    "violation": EXIT_FAILED,
    "failed": EXIT_FAILED,
    "inconclusive": EXIT_UNDECIDED,
}

Target = Annotated[
    str,
    argument(
        "SCENARIO|PROTOCOL",
        "A name or a file (.toml, .py); with --workload, a program.",
        complete_any_name,
    ),
]
Seconds = Annotated[
    float | None,
    option(
        "--time S",
        f"Stop after S seconds: {DEFAULT_SECONDS:g} by default, "
        f"or {SECONDS_BEFORE_TIMED_RUN:g} if a timed run follows.",
        min=0,
    ),
]
Asks = Annotated[
    list[str] | None,
    option(
        "--ask 'NODE INPUT'",
        "Use exactly these inputs, once each, instead of the varied workload. Repeatable.",
    ),
]
Steps = Annotated[int | None, option("--steps N", "Start no run after N events.", min=1)]
Seed = Annotated[int, option("--seed N", "Random seed. The same seed gives the same runs.", min=0)]
Jobs = Annotated[
    int | None,
    option(
        "--jobs N",
        f"Number of processes. By default one per core, up to {DEFAULT_JOBS}.",
        min=1,
        max=256,
    ),
]


def command(
    ctx: typer.Context,
    target: Target = "",
    arguments: node.Arguments = None,
    workload: node.Workload = "",
    nodes: node.NodeCount = None,
    set_: SetOptions = None,
    ask: Asks = None,
    until: flags.Until = 0,
    property_: flags.Properties = None,
    time: Seconds = None,
    steps: Steps = None,
    seed: Seed = 0,
    jobs: Jobs = None,
    cluster: flags.Cluster = "",
    save: flags.Save = None,
    as_json: JSON = False,
    force: flags.Force = False,
    verbose: Verbose = False,
    details: flags.Details = False,
    bin_: maelstrom.Bin = "",
    time_limit: maelstrom.TimeLimit = None,
    rate: maelstrom.Rate = None,
    concurrency: maelstrom.Concurrency = "",
    latency: maelstrom.Latency = None,
    availability: maelstrom.Availability = "",
    topology: maelstrom.Topology = "",
    nemesis: maelstrom.Nemesis = "",
    consistency_models: maelstrom.ConsistencyModels = "",
) -> int:
    """Look for safety and liveness bugs in random runs with every fault that the model allows.

    With --workload, the target is a Maelstrom program, and a failure is saved even without --save.
    A failing run is shrunk and confirmed by replay. Exits with 0 if no violation is found, with 1
    if one is, with 2 on bad input or if a handler raises an exception, and with 3 if a check of a
    program always gave up.
    """
    from playground.checking.findings.failing_run import FailingRun
    from playground.checking.fuzz.campaign import Budget, keep_time
    from playground.checking.fuzz.check import check_by_fuzzing
    from playground.checking.fuzz.planning import Scope
    from playground.checking.model_checker.result import Bounds

    given = maelstrom.MaelstromOptions(
        bin_, time_limit, rate, concurrency, latency, availability, topology, nemesis,
        consistency_models,
    )  # fmt: skip
    words = _join_target(bin_, target, arguments)
    sets = set_ or []
    timed_run = None
    is_save_given = save is not None
    # Any option that only a program takes marks the target as one.
    is_program = bool(workload) or nodes is not None or given != maelstrom.MaelstromOptions()
    if is_program:
        save = save or Path(f"{Path(words[0]).resolve().stem}_failure.toml")
        target, sets, timed_run = _resolve_program(words, workload, nodes, sets, given, time)
    elif arguments:
        raise BadInput(f"only a program takes arguments such as {arguments[0]!r}; add --workload")

    is_time_given = time is not None
    if time is None:
        time = SECONDS_BEFORE_TIMED_RUN if timed_run else DEFAULT_SECONDS
    destination = shared.check_options(save, force, is_default=not is_save_given)
    jobs = _choose_jobs(jobs, cluster)

    reported = ctx.with_resource(shared.hold_warnings(as_json))
    with ProgressBar("setting up"), redirect_stdout(sys.stderr):
        session, asked, spent = shared.starting_point(
            target, sets, ask or [], until, auth="", bounds=Bounds(seconds=time)
        )
    budget = Budget(max(0.0, time - spent), steps or inf, jobs, cluster)
    scope = Scope(asks=asked, vary=not ask, properties=tuple(property_ or ()), seed=seed)
    with keep_time(session, budget.seconds if is_time_given else None):
        try:
            with ProgressBar("fuzzing") as bar, redirect_stdout(sys.stderr):
                result = check_by_fuzzing(session, scope, budget, bar.update, timed_run)
        except FailingRun as failing:
            return shared.print_exception(failing, destination, verbose, as_json)
        # A program's default file gets no warning, since the user has not asked for it.
        has_run = _can_save(result, destination) or not is_save_given
        shared.warn_if_unsaved(destination, force, has_run)
        reported += result.remarks
        return _report(ctx, result, target, destination)


def _can_save(result: FuzzResult, save: shared.Destination | None) -> bool:
    """Return whether there is a run for this file. A test needs a violated property."""
    if save is None:
        return False
    return bool(result.violation or (result.failed_run and save.path.suffix.lower() != ".py"))


def _report(
    ctx: typer.Context, result: FuzzResult, target: str, save: shared.Destination | None
) -> int:
    """Save and print the result, and return the exit status."""
    from playground.checking.fuzz.result import format_finding

    can_save = _can_save(result, save)
    saved = shared.try_saving(partial(format_finding, result), save) if can_save else None
    saving_failed = can_save and saved is None
    if ctx.params["as_json"]:
        print_json(result.report())
    else:
        _print_result(ctx, result, saved)
        if result.violation:
            shared.print_mask(result.session, target)
    return _choose_status(result, saving_failed)


def _join_target(bin_: str, target: str, arguments: list[str] | None) -> list[str]:
    """Return the name of what to fuzz, followed by a program's arguments. Raises BadInput.

    After --bin, the word that Typer takes for the target is the program's first argument.
    """
    words = [word for word in (bin_, target) if word] + list(arguments or ())
    if not words:
        raise BadInput("missing argument 'SCENARIO|PROTOCOL'; try playground fuzz --help")
    return words


def _choose_jobs(jobs: int | None, cluster: str) -> int:
    if jobs and cluster:
        raise BadInput("a cluster uses all its workers; leave out --jobs or --cluster")
    return jobs or min(_count_cores(), DEFAULT_JOBS)


def _choose_status(result: FuzzResult, saving_failed: bool) -> int:
    if result.stopped == "interrupt":
        return EXIT_INTERRUPTED
    if saving_failed or result.stopped == "cluster":
        return EXIT_BAD_INPUT
    return STATUS[result.verdict]


def _resolve_program(
    words: list[str],
    workload: str,
    nodes: int | None,
    sets: list[str],
    given: maelstrom.MaelstromOptions,
    time: float | None,
) -> tuple[str, list[str], Load | None]:
    """Return the protocol name, the settings and the timed run of a program with its arguments."""
    settings = parse_settings(sets)
    if given.bin:  # Maelstrom's defaults apply
        if nodes is None and "nodes" not in settings:
            nodes = maelstrom.DEFAULT_NODES
        if "partition" not in given.list_faults() and "loss" not in settings:
            sets = [*sets, "loss=false"]
    node_count = settings.get("nodes") if nodes is None else nodes
    if not isinstance(node_count, int):  # it is missing, or setup() will refuse it
        node_count = node.DEFAULT_NODES
    workload = given.select_workload(workload)
    sets = [*given.list_settings(node_count), *sets]
    program, *arguments = words
    name, sets = node.resolve_program(program, workload, nodes, sets, arguments)
    if not given.wants_timed_run:
        return name, sets, None
    # The timed run lasts for --time-limit, or else --time, or else the default. With --bin that is
    # Maelstrom's, which `make_load` takes for None.
    default_seconds = None if given.bin else DEFAULT_SECONDS
    seconds = time or default_seconds  # --time 0 only skips the short runs
    return name, sets, given.make_load(node_count, seconds)


def _count_cores() -> int:
    affinity = getattr(os, "sched_getaffinity", None)
    return len(affinity(0)) if affinity else os.cpu_count() or 1


def _write_next_command(ctx: typer.Context, result: FuzzResult) -> str:
    if result.undecided and result.goal_notes and not ctx.params["details"]:
        return shared.write_command(ctx, details=True)  # which shows the run
    if result.workload_goals:
        return shared.write_command(ctx, property=result.workload_goals[0])
    if result.change:  # a search chooses the faults that reach it, and checks its lemmas too
        return shared.write_other_command(ctx, "search", "ask", "property_")
    if result.stopped == "steps" and ctx.params["steps"]:
        return shared.write_command(ctx, steps=shared.LONGER * ctx.params["steps"])
    return shared.write_command(ctx, time=shared.LONGER * (ctx.params["time"] or DEFAULT_SECONDS))


def _print_result(ctx: typer.Context, result: FuzzResult, save: Path | None) -> None:
    from playground.checking.findings.sentences import Sentence
    from playground.checking.findings.syntax import SHELL
    from playground.checking.fuzz.report import describe_verdict
    from playground.cli.counterexample_text import print_counterexample

    verdict = describe_verdict(result, SHELL)
    verbose = ctx.params["verbose"]
    found = result.violation
    if found is None and result.complaints:  # a longer run would only fail more requests
        shared.print_sentences([*verdict, Sentence(result.summary())])
        shared.print_saved(save)
        return
    if found is None:
        verdict.append(Sentence(result.summary(), is_detail=True))
        shared.print_answer(ctx, result.session, verdict, _write_next_command(ctx, result))
        if result.outside and shared.shows_details(ctx):
            print_counterexample("The run outside the model", result.outside.run, verbose)
        return
    print_text(result.summary())
    print_text()
    shared.print_sentences(verdict)
    for hint in found.hints():
        print_text(hint, hang=2)
    # A program's replay may not show the failure, and then the original run's timeline is printed.
    if found.is_shown:
        heading = "Counterexample"
        if not found.doubt:
            shrunk = "shrunk" if found.minimal else "partly shrunk"
            heading += f", {shrunk} and confirmed by replay"
        with redirect_stdout(sys.stderr):  # the handlers run again, and may print
            run = found.counterexample
        print_counterexample(heading, run, verbose)
    elif found.timeline:
        print_text()
        print_text("The faults and operations of the run that failed:", "bold")
        for line in found.timeline:
            print_text(line, hang=12)
    if save and not found.is_shown:
        print_text()
        print_text(f"Saved as {save}, with the events of that replay, which may not show the bug.")
    else:
        shared.print_saved(save)
    shared.print_given(result.session)
