"""playground search"""

from __future__ import annotations

import shlex
import sys
from contextlib import redirect_stdout
from fractions import Fraction
from pathlib import Path
from typing import TYPE_CHECKING

from playground.cli import search_options as options
from playground.cli import search_shared as shared
from playground.cli.listing import JSON
from playground.cli.open_tui import Sets
from playground.cli.out import emit, say
from playground.cli.simulate import Asks, by_role
from playground.text.english import listed
from playground.text.errors import BadInput
from playground.text.numbers import fraction, is_count
from playground.values import Map

if TYPE_CHECKING:
    from playground.search.result import Progress
    from playground.session_search.find import SearchOutcome
    from playground.session_search.search_options import SearchOptions

KINDS = {
    "shortest": "Shortest counterexample",
    "1-minimal": "Minimal counterexample, which needs each of its steps",
    "circle": "Counterexample, which ends in a cycle",
    "long": "Counterexample, not shortened",
}
LINES = 12
"""So many lines that never ran are shown."""


def command(
    target: options.Target,
    set_: Sets = None,
    ask: Asks = None,
    until: options.Until = 0,
    property_: options.Properties = None,
    depth: options.Depth = None,
    states: options.States = None,
    time: options.Seconds = 20.0,
    memory: options.Memory = 1_000,
    drops: options.Drops = 0,
    duplicates: options.Copies = "0",
    crashes: options.Crashes = "0",
    recoveries: options.Recoveries = None,
    timers: options.Timers = "1",
    forgeries: options.Forgeries = "0",
    corrupt: options.Corrupt = "0",
    auth: options.Auth = "",
    horizon: options.Horizon = "",
    grain: options.Grain = "",
    drifts: options.Drifts = 0,
    exact: options.Exact = False,
    symmetry: options.Symmetry = "",
    fast: options.Fast = False,
    walks: options.Walks = 0,
    seed: options.Seed = 0,
    cluster: options.Cluster = "",
    save: options.Save = None,
    as_json: JSON = False,
    force: options.Force = False,
) -> int:
    """Try everything that may happen within bounds; show the shortest run that breaks a property.

    If --property names a goal, this looks for runs that can't reach it any more, or go round in
    circles. Exits with 0 if nothing breaks, with 1 if something does, and with 2 on bad input.
    """
    from playground.search.result import Bounds
    from playground.session_search.failing_run import FailingRun
    from playground.session_search.find import hunt
    from playground.session_search.save_run import keep
    from playground.session_search.search_options import SearchOptions

    shared.check_options(time, save, force)
    session, asked = shared.starting_point(target, set_ or [], ask or [], until, auth)
    quarry = SearchOptions(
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
        fast=fast,
        walks=walks,
        seed=seed,
        cluster=cluster,
    )
    if session.world.time is None and (grain or horizon):
        raise BadInput(f"{target}: no time passes in this model; leave out --horizon and --grain")
    try:
        with (
            shared.progress_line(_line) as progress,
            redirect_stdout(sys.stderr),
        ):  # what a protocol prints
            found = hunt(session, quarry, progress)
    except FailingRun as trouble:
        return shared.print_exception(trouble, save)
    if save is not None and found.result.violation:
        with redirect_stdout(sys.stderr):
            keep(found, save)
    if as_json:
        with redirect_stdout(sys.stderr):
            report = found.report()
        emit(report)
    else:
        sets = [word for setting in set_ or () for word in ("--set", setting)]
        _tell(found, quarry, save, shlex.join(["playground", "fuzz", target, *sets]))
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
    """How much time passes, at most; None: any amount."""
    from playground.session_search.search_options import HORIZON

    if given == "any":
        return None
    return _span("--horizon", given) if given else HORIZON


def _span(option: str, given: str) -> Fraction:
    """So much time."""
    try:
        span = fraction(given)
    except BadInput as error:
        raise BadInput(f"{option} should be an amount of time: {error}") from None
    if span <= 0:
        raise BadInput(f"{option} should be an amount of time, not {given!r}")
    return span


def _line(p: Progress) -> str:
    return (
        f"{p.states:,} states, {p.rate:,.0f} a second, depth {p.depth}, {p.frontier:,} to be tried"
    )


def _tell(found: SearchOutcome, quarry: SearchOptions, save: Path | None, fuzz: str) -> None:
    result = found.result
    say(f"{found.session.protocol.name}, {_scope(found, quarry)}.", "bold")
    seen = "steps" if quarry.walks else "states"
    workers = f", {result.workers} worker{'s'[: result.workers != 1]}" if result.workers else ""
    say(
        f"{result.states:,} {seen}, {result.transitions:,} transitions, depth {result.depth}, "
        f"{result.seconds:.2f} s ({result.rate:,.0f} {seen} a second{workers})."
    )
    if result.odds is not None:
        say(f"Of each state 64 bits were kept: the odds that one was missed are {result.odds:.0e}.")
    elif result.unfit:
        say(f"The fast search can't handle {result.unfit}, so this was the exact one.")
    if result.symmetry:
        say(f"Symmetry: {result.symmetry}.")
    say()
    for broken in found.given_up:
        steps = "1 step" if len(broken.trace) == 1 else f"{len(broken.trace)} steps"
        name = broken.property.name
        say(f"{name} is not promised here, and breaks after {steps}: {broken.why()}.", hang=2)
    if result.violation is not None:
        _tell_violation(found, save)
        return
    if not found.session.properties:
        say("It has no properties, so there was nothing to break.", "warn")
    elif result.complete:
        verdict = "Complete under an assumption" if result.assumed else "Complete"
        say(f"{verdict}: within these bounds nothing breaks.", "good")
        if result.proof:
            say(f"Proved with {result.proof:,} sets of states, which cover all others.")
        if result.shifted:
            say(f"{result.shifted:,} states repeat others with higher ballots, and count as those.")
        if result.cycle:
            said = f"A run can repeat {result.cycle} steps for ever without reaching the goal"
            say(f"{said}, but the goal always stays within reach.", "warn")
    elif quarry.walks:
        why = "" if result.stopped == "walks" else f" Not all were walked: {_bound(found, quarry)}."
        say(f"Nothing broke.{why} These walks are not everything that may happen.", "warn")
    else:
        say(
            f"Not complete: {_bound(found, quarry)}, with {result.frontier:,} states to be tried.",
            "warn",
        )
        say("Nothing broke in what was seen.")
        if result.no_proof:
            say(f"No proof for the rest: {result.no_proof}.", hang=2)
    if found.session.properties:
        for caveat in result.caveats():
            say(caveat, "warn", hang=2)
        say(f"For longer runs with every fault of the model: {fuzz}", hang=2)
    _tell_untried(found)


def _bound(found: SearchOutcome, quarry: SearchOptions) -> str:
    bounds = quarry.bounds
    if found.result.stopped == "interrupt":
        return "it was interrupted"
    options = {
        "states": f"--states {bounds.states}",
        "depth": f"--depth {bounds.depth}",
        "seconds": f"--time {bounds.seconds:g}",
        "memory": f"--memory {(bounds.memory or 0) // 1_000_000}",
    }
    return f"{options[found.result.stopped or 'states']} stopped it"


def _scope(found: SearchOutcome, quarry: SearchOptions) -> str:
    """ "everything that may happen with at most 1 timer, 2 crashes"."""
    from playground.core.crash_bounds import budgets as crash_budgets
    from playground.core.crash_bounds import total

    kinds = {found.session.protocol.property(p).kind for p in quarry.properties}
    timing = found.session.world.rules.model.timing
    corrupt = quarry.corrupt
    traitors = 0 if isinstance(corrupt, tuple) else total(corrupt)
    budgets = {
        "timer": 0 if timing != "async" else None if kinds == {"eventually"} else quarry.timers,
        "loss": quarry.drops,
        "copy": quarry.duplicates,
        "traitor": traitors,
        "forgery": quarry.forgeries,
        "drift": quarry.drifts,
    }
    some = [_budget(name, n) for name, n in budgets.items() if n != 0]
    some += [f"traitor {pid}" for pid in corrupt] if isinstance(corrupt, tuple) else []
    for name, most in crash_budgets(quarry.crashes).items():
        some += [_budget("crash", most) + name.removeprefix("crashes")] if most else []
    if timing == "timed":
        some.append("any time" if quarry.horizon is None else f"a time of at most {quarry.horizon}")
    what = f"{quarry.walks:,} random walks" if quarry.walks else "everything that may happen"
    return f"{what} with {listed(some)}" if some else what


def _budget(name: str, number: int | None) -> str:
    many = {"copy": "copies", "crash": "crashes", "forgery": "forgeries", "loss": "losses"}
    if number is None:
        return f"any number of {many.get(name, name + 's')}"
    return f"at most {number} {name if number == 1 else many.get(name, name + 's')}"


def _tell_violation(found: SearchOutcome, save: Path | None) -> None:
    broken = found.result.violation
    assert broken is not None
    say(f"{broken.phrase()}: {broken.why()}.", "bad" if found.bug else "warn")
    if found.bug:
        say("The run is inside the model of this property, so this is a bug.")
    elif found.blame.left:
        say(f"The run leaves the model: {listed(found.blame.left)}.")
    elif broken.property.kind != "eventually":
        say("Not a bug: this model does not promise it.")
    kind = KINDS[broken.minimal]
    if found.trace:
        say(f"{kind}:")
        shared.print_run(found.trace, found.sentences)
    else:
        say("It is so from the beginning.")
    shared.print_saved(save)


def _tell_untried(found: SearchOutcome) -> None:
    """What nothing can be said of."""
    result = found.result
    if result.never_reached:
        say(f"Never reached: {listed(result.never_reached)}.", hang=2)
    if result.unseen:
        say(f"Of no account, since there was nothing to judge: {listed(result.unseen)}.", hang=2)
    if found.unforged:
        say(f"Never forged, so nothing is known of it: {listed(found.unforged)}.", hang=2)
    if never := found.never_taken():
        say(f"Without any effect: {listed(never)}.", hang=2)
    with redirect_stdout(sys.stderr):
        lines = found.never_run()
    if lines:
        say("Lines that never ran:")
        for line in lines[:LINES]:
            say(str(line), indent=2, hang=2)
        if len(lines) > LINES:
            say(f"and {len(lines) - LINES} more", indent=2)
