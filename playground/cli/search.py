"""playground search"""

from __future__ import annotations

import shlex
import sys
from contextlib import redirect_stdout
from fractions import Fraction
from pathlib import Path
from typing import TYPE_CHECKING

from playground.cli import search_options as flags
from playground.cli import search_shared as shared
from playground.cli.listing import JSON
from playground.cli.open_tui import Sets
from playground.cli.out import emit, say
from playground.cli.simulate import Asks, by_role
from playground.text.english import listed
from playground.text.errors import BadInput
from playground.text.numbers import fraction, is_count
from playground.text.property_names import full_title, verdict_phrase
from playground.values import Map

if TYPE_CHECKING:
    from playground.model_checker.result import Progress
    from playground.search.find import SearchOutcome
    from playground.search.options import SearchOptions

KINDS = {
    "shortest": "Shortest counterexample",
    "1-minimal": "Minimal counterexample (no step can be removed)",
    "circle": "Counterexample, ending in a cycle",
    "long": "Counterexample, not shortened",
}
LINES = 12
"""The maximum number of unexecuted lines to list."""


def command(
    target: flags.Target,
    set_: Sets = None,
    ask: Asks = None,
    until: flags.Until = 0,
    property_: flags.Properties = None,
    depth: flags.Depth = None,
    states: flags.States = None,
    time: flags.Seconds = 20.0,
    memory: flags.Memory = 1_000,
    drops: flags.Drops = 0,
    duplicates: flags.Copies = "0",
    crashes: flags.Crashes = "0",
    recoveries: flags.Recoveries = None,
    timers: flags.Timers = "1",
    forgeries: flags.Forgeries = "0",
    corrupt: flags.Corrupt = "0",
    auth: flags.Auth = "",
    horizon: flags.Horizon = "",
    grain: flags.Grain = "",
    drifts: flags.Drifts = 0,
    exact: flags.Exact = False,
    symmetry: flags.Symmetry = "",
    fast: flags.Fast = False,
    walks: flags.Walks = 0,
    seed: flags.Seed = 0,
    cluster: flags.Cluster = "",
    save: flags.Save = None,
    as_json: JSON = False,
    force: flags.Force = False,
) -> int:
    """Explore every run within the bounds, and show the shortest one that violates a property.

    If --property names a goal, look for states from which it is unreachable, and for livelocks.
    Exits with 0 if no violation is found, with 1 if one is, and with 2 on bad input.
    """
    from playground.model_checker.result import Bounds
    from playground.search.failing_run import FailingRun
    from playground.search.find import find_violation
    from playground.search.options import SearchOptions
    from playground.search.save_run import save_counterexample

    shared.check_options(time, save, force)
    session, asked = shared.starting_point(target, set_ or [], ask or [], until, auth)
    options = SearchOptions(
        properties=tuple(property_ or ()),
        asks=asked,
        drops=drops,
        duplicates=_count("--duplicates", duplicates),
        crashes=by_role("--crashes", crashes),
        recoveries=recoveries,
        timers=_count("--timers", timers),
        forgeries=_count("--forgeries", forgeries),
        corrupt=_traitors(corrupt),
        horizon=_horizon(horizon),
        grain=_span("--grain", grain) if grain else None,
        drifts=drifts,
        bounds=Bounds(states, depth, time, memory * 1_000_000),
        exact=exact,
        symmetry=symmetry,
        walks=walks,
        seed=seed,
        cluster=cluster,
    )
    if session.world.time is None and (grain or horizon):
        raise BadInput(f"{target}: this model has no clocks; leave out --horizon and --grain")
    try:
        with (
            shared.progress_line(_line) as progress,
            redirect_stdout(sys.stderr),
        ):  # keep a protocol's print() calls out of the report
            found = find_violation(session, options, progress)
    except FailingRun as failing:
        return shared.print_exception(failing, save)
    if save is not None and found.result.violation:
        with redirect_stdout(sys.stderr):
            save_counterexample(found, save)
    if as_json:
        with redirect_stdout(sys.stderr):
            report = found.report()
        emit(report)
    else:
        sets = [word for setting in set_ or () for word in ("--set", setting)]
        _print_result(found, options, save, shlex.join(["playground", "fuzz", target, *sets]))
    if found.result.stopped == "interrupt":
        return 130
    return int(found.result.violation is not None)


def _traitors(given: str) -> int | Map[str, int] | tuple[str, ...]:
    if given.isdecimal() or "=" in given:
        return by_role("--corrupt", given)
    return tuple(given.split(","))


def _count(option: str, given: str) -> int | None:
    if given == "any":
        return None
    if not is_count(given):
        raise BadInput(f"{option} should be a number or any, not {given!r}")
    return int(given)


def _horizon(given: str) -> Fraction | None:
    """Parse --horizon, the maximum elapsed time. None means unbounded."""
    from playground.search.options import HORIZON

    if given == "any":
        return None
    return _span("--horizon", given) if given else HORIZON


def _span(option: str, given: str) -> Fraction:
    """Parse an option whose value is a positive duration."""
    try:
        span = fraction(given)
    except BadInput as error:
        raise BadInput(f"{option} should be a duration: {error}") from None
    if span <= 0:
        raise BadInput(f"{option} should be a positive duration, not {given!r}")
    return span


def _line(p: Progress) -> str:
    return f"{p.states:,} states, {p.rate:,.0f} a second, depth {p.depth}, {p.frontier:,} queued"


def _print_result(
    found: SearchOutcome, options: SearchOptions, save: Path | None, fuzz: str
) -> None:
    result = found.result
    say(f"{found.session.protocol.name}, {_scope(found, options)}.", "bold")
    seen = "steps" if options.walks else "states"
    workers = f", {result.workers} worker{'s'[: result.workers != 1]}" if result.workers else ""
    say(
        f"{result.states:,} {seen}, {result.transitions:,} transitions, depth {result.depth}, "
        f"{result.seconds:.2f} s ({result.rate:,.0f} {seen} a second{workers})."
    )
    if result.symmetry:
        say(f"Symmetry: {result.symmetry}.")
    say()
    for broken in found.given_up:
        steps = "1 step" if len(broken.trace) == 1 else f"{len(broken.trace)} steps"
        name = full_title(broken.property.name, broken.property.label)
        say(
            f"{name} is not guaranteed here, and is violated after {steps}: {broken.why()}.", hang=2
        )
    if result.violation is not None:
        _print_violation(found, save)
        return
    if not found.session.properties:
        say("The protocol has no properties to check.", "warn")
    elif result.complete:
        verdict = "Complete under an assumption" if result.assumed else "Complete"
        say(f"{verdict}: no violation within these bounds.", "good")
        if result.proof:
            say(f"Proved with {result.proof:,} sets of states that cover every reachable state.")
        if result.shifted:
            say(f"{result.shifted:,} states were merged with others up to a shift of ballots.")
        if result.cycle:
            cycle = f"A run can repeat {result.cycle} steps forever without reaching the goal"
            say(f"{cycle}, but the goal always remains reachable.", "warn")
    elif options.walks:
        why = (
            ""
            if result.stopped == "walks"
            else f" Not all walks were run: {_bound(found, options)}."
        )
        say(f"No violation found.{why} Random walks do not cover every run.", "warn")
    else:
        say(
            f"Incomplete: {_bound(found, options)}, with {result.frontier:,} states unexplored.",
            "warn",
        )
        say("No violation in the explored states.")
        if result.no_proof:
            say(f"No proof for the remaining states: {result.no_proof}.", hang=2)
    if found.session.properties:
        for caveat in result.caveats():
            say(caveat, "warn", hang=2)
        say(f"For longer runs with every fault of the model: {fuzz}", hang=2)
    _print_coverage(found)


def _bound(found: SearchOutcome, options: SearchOptions) -> str:
    bounds = options.bounds
    if found.result.stopped == "interrupt":
        return "it was interrupted"
    spelled = {
        "states": f"--states {bounds.states}",
        "depth": f"--depth {bounds.depth}",
        "seconds": f"--time {bounds.seconds:g}",
        "memory": f"--memory {(bounds.memory or 0) // 1_000_000}",
    }
    return f"{spelled[found.result.stopped or 'states']} stopped it"


def _scope(found: SearchOutcome, options: SearchOptions) -> str:
    """Describe the bounds, as in "all runs with at most 1 timer and at most 2 crashes"."""
    from playground.core.crash_bounds import budgets as crash_budgets
    from playground.core.crash_bounds import total

    kinds = {found.session.protocol.property(p).kind for p in options.properties}
    timing = found.session.world.rules.model.timing
    corrupt = options.corrupt
    traitors = 0 if isinstance(corrupt, tuple) else total(corrupt)
    budgets = {
        "timer": 0 if timing != "async" else None if kinds == {"eventually"} else options.timers,
        "loss": options.drops,
        "duplicate": options.duplicates,
        "traitor": traitors,
        "forgery": options.forgeries,
        "drift": options.drifts,
    }
    some = [_budget(name, n) for name, n in budgets.items() if n != 0]
    some += [f"traitor {pid}" for pid in corrupt] if isinstance(corrupt, tuple) else []
    for name, most in crash_budgets(options.crashes).items():
        some += [_budget("crash", most) + name.removeprefix("crashes")] if most else []
    if timing == "timed":
        some.append(
            "unbounded time" if options.horizon is None else f"at most {options.horizon} time units"
        )
    what = f"{options.walks:,} random walks" if options.walks else "all runs"
    return f"{what} with {listed(some)}" if some else what


def _budget(name: str, number: int | None) -> str:
    many = {"crash": "crashes", "forgery": "forgeries", "loss": "losses"}
    if number is None:
        return f"any number of {many.get(name, name + 's')}"
    return f"at most {number} {name if number == 1 else many.get(name, name + 's')}"


def _print_violation(found: SearchOutcome, save: Path | None) -> None:
    broken = found.result.violation
    assert broken is not None
    p = broken.property
    phrase = verdict_phrase(p, broken.phrase().removeprefix(f"{p.name} "))
    say(f"{phrase}: {broken.why()}.", "bad" if found.bug else "warn")
    if found.bug:
        say("The property's assumptions hold in this run, so this is a bug.")
    elif found.blame.left:
        say(f"The run is outside the model: {listed(found.blame.left)}.")
    elif broken.property.kind != "eventually":
        say("Not a bug: this model does not guarantee the property.")
    kind = KINDS[broken.minimal]
    if found.trace:
        say(f"{kind}:")
        shared.print_run(found.trace, found.sentences)
    else:
        say("The starting state already shows the violation.")
    shared.print_saved(save)


def _print_coverage(found: SearchOutcome) -> None:
    """Print the coverage gaps of a search, such as goals never reached and lines never executed."""
    result = found.result
    if result.never_reached:
        say(f"Never reached: {listed(result.never_reached)}.", hang=2)
    if result.unseen:
        say(f"Vacuously true, with nothing to check: {listed(result.unseen)}.", hang=2)
    if found.unforged:
        say(f"Never forged, so not tested: {listed(found.unforged)}.", hang=2)
    if never := found.never_taken():
        say(f"Never had an effect: {listed(never)}.", hang=2)
    with redirect_stdout(sys.stderr):
        lines = found.never_run()
    if lines:
        say("Lines that never ran:")
        for line in lines[:LINES]:
            say(str(line), indent=2, hang=2)
        if len(lines) > LINES:
            say(f"and {len(lines) - LINES} more", indent=2)
