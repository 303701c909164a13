"""playground simulate"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Annotated, Any

import typer

from playground.catalog.settings import parse_settings
from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, Asks, Protocol, SetOptions, complete_among, option
from playground.cli.out import EXIT_FAILED, EXIT_OK, print_json, print_warning
from playground.cli.progress_bar import ProgressBar
from playground.text.english import format_count
from playground.text.errors import BadInput, describe_unknown
from playground.text.numbers import parse_by_role

if TYPE_CHECKING:
    from playground.session.simulate import Plan, Policy, RunResult, Summary

SCHEDULES: tuple[Policy, ...] = ("fifo", "live", "random", "rounds")


Schedule = Annotated[
    str,
    option(
        "--schedule NAME",
        "The schedule: fifo (oldest first), live (like a real cluster), random, or rounds.",
        complete_among(SCHEDULES),
    ),
]
Seed = Annotated[
    int, option("--seed N", "Seed of the first run; the next run uses N+1, and so on.", min=0)
]
Runs = Annotated[int, option("--runs N", "Number of runs.", min=1)]
Loss = Annotated[float, option("--loss P", "Probability that a message is lost.", min=0, max=1)]
Duplicate = Annotated[
    float, option("--duplicate P", "Probability that a message is duplicated.", min=0, max=1)
]
Crash = Annotated[
    str, option("--crash N|ROLE=N,..", "Maximum crashes per run, in total or per role.")
]
VaryOption = Annotated[
    str,
    option(
        "--vary K[=V,V..]",
        "Compare set-ups: n=3,5,7, or a name alone, such as bug, for all its values.",
    ),
]
Histogram = Annotated[
    list[str] | None,
    option(
        "--histogram NAME",
        "Draw the distribution of a measure or cost, such as rounds or messages. Repeatable.",
    ),
]
Verbose = Annotated[
    bool, typer.Option("--verbose", help="Print counterexamples in full, as commands.")
]


def command(
    protocol: Protocol,
    set_: SetOptions = None,
    ask: Asks = None,
    schedule: Schedule = "fifo",
    seed: Seed = 0,
    runs: Runs = 1,
    loss: Loss = 0.0,
    duplicate: Duplicate = 0.0,
    crash: Crash = "0",
    vary: VaryOption = "",
    histogram: Histogram = None,
    as_json: JSON = False,
    verbose: Verbose = False,
) -> int:
    """Run a protocol with random faults; report its properties, measures and costs.

    After the random part, each run continues fairly to its end. Exits with 1 if a property is
    violated although its assumptions hold, with 2 on bad input, and with 0 otherwise.
    """
    from playground.catalog.catalog import load
    from playground.cli.simulate_text import print_summaries
    from playground.session.schedule import Odds
    from playground.session.simulate import Plan
    from playground.session.simulate_setups import variations

    if schedule not in SCHEDULES:
        raise BadInput(describe_unknown("schedule", schedule, SCHEDULES))
    odds = Odds(loss, duplicate, parse_by_role("--crash", crash))
    plan = Plan(load(protocol), parse_settings(set_ or []), tuple(ask or ()), schedule, odds)
    plans = variations(plan, vary)
    summaries = _run_plans(plans, seed, runs)

    drawn = histogram or ()
    for summary in summaries.values():
        print_warning(summary.mask.describe())
    if summaries and not as_json:
        print_summaries(plan, summaries, drawn, verbose)
    done = sum(len(summary.outcomes) for summary in summaries.values())
    total = runs * len(plans)
    if done < total:
        report = _report(summaries, vary, drawn) if summaries and as_json else {}
        raise PartialResult(f"Interrupted after {done} of {format_count(total, 'run')}.", report)
    if as_json:
        print_json(_report(summaries, vary, drawn))
    return EXIT_FAILED if _has_bug(summaries) else EXIT_OK


def _run_plans(plans: Mapping[str, Plan], first_seed: int, runs: int) -> dict[str, Summary]:
    """Run each set-up `runs` times, or until Ctrl-C, and summarize those that have run."""
    from playground.session.simulate import Summary, run

    outcomes: dict[str, list[RunResult]] = {name: [] for name in plans}
    with suppress(KeyboardInterrupt), ProgressBar("runs") as bar:
        # The set-ups take turns, so that an interrupted comparison has results for each.
        for seed in range(first_seed, first_seed + runs):
            for name, plan in plans.items():
                bar.update("runs", sum(map(len, outcomes.values())), runs * len(plans))
                outcomes[name].append(run(plan, seed))
    return {
        name: Summary.of(plans[name], first_seed, results)
        for name, results in outcomes.items()
        if results
    }


def _has_bug(summaries: Mapping[str, Summary]) -> bool:
    return any(summary.bug for summary in summaries.values())


def _report(summaries: Mapping[str, Summary], vary: str, drawn: Sequence[str]) -> dict[str, Any]:
    if not vary:  # the only set-up has no name
        return summaries[""].report(drawn)
    return {
        "verdict": "fail" if _has_bug(summaries) else "pass",
        "vary": vary,
        "setups": {name: summary.report(drawn) for name, summary in summaries.items()},
    }
