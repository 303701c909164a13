"""Prints simulation results as tables and sentences."""

from collections.abc import Iterable, Mapping, Sequence
from math import ceil

from playground.cli.out import describe_cost, print_table, print_text
from playground.notation.property_names import full_title, quote_full_title
from playground.protocol.measures import Number
from playground.session.session import Session
from playground.session.simulate import BrokenInRun, Plan, Summary
from playground.session.statistics import histogram, spread
from playground.session.waiting import summarize_unanswered
from playground.text.english import format_count, join_words
from playground.text.verdict import NO_PROPERTIES, Verdict

VERDICT_ORDER = ("holds", "violated", "reached", "blocked", "livelock", "open")
STATISTICS = ("min", "median", "max")
BAR_WIDTH = 40
"""The total width of a histogram's bars, shared between its series."""

MAX_TRACED_STEPS = 40
"""The most steps that are printed of a counterexample. A random run is not shrunk."""


def print_summaries(
    plan: Plan, summaries: Mapping[str, Summary], drawn: Iterable[str] = (), verbose: bool = False
) -> None:
    """Print one summary, or several side by side, and histograms of the `drawn` measures."""
    if "" in summaries:  # without --vary, the only set-up has no name
        _print_summary(plan, summaries[""], verbose)
    else:
        _print_side_by_side(plan, summaries)
    for name in drawn:
        print_text()
        _draw_histogram(name, {setup: each.numbers(name) for setup, each in summaries.items()})


def _print_side_by_side(plan: Plan, summaries: Mapping[str, Summary]) -> None:
    """Print tables of verdicts and measures with a column for each set-up, then the failures."""
    first = next(iter(summaries.values()))
    fewer = [name for name, s in summaries.items() if len(s.outcomes) < len(first.outcomes)]
    remark = f"; one run fewer for {join_words(fewer)}" if fewer else ""  # after Ctrl-C
    print_text(f"{_describe_runs(plan, first)}, for each set-up{remark}.", "bold")
    print_text()
    verdicts = [summary.verdicts() for summary in summaries.values()]
    rows = [
        [_property_title(first, name), *(_format_counts(each[name]) for each in verdicts)]
        for name in verdicts[0]
    ]
    print_table(["property", *summaries], rows)
    print_text()
    names = dict.fromkeys([*first.outcomes[0].measures, "messages", "delays", "disk_writes"])
    rows = [
        [name, *(_format_spread(s.numbers(name)) for s in summaries.values())] for name in names
    ]
    print_table(["median (min to max)", *summaries], rows)
    for setup, summary in summaries.items():
        _print_unanswered(summary, f"With {setup}:")
        for name in dict.fromkeys(v.property for v in summary.violations):
            print_text()
            print_text(f"With {setup}:", "bold")
            _print_frequency(summary, name)


def _property_title(summary: Summary, name: str) -> str:
    return full_title(name, summary.labels.get(name, ""))


def _format_counts(verdicts: Mapping[str, int]) -> str:
    """Format verdict counts, as in "holds" or "93 reached, 7 blocked"."""
    if len(verdicts) == 1:
        return next(iter(verdicts))
    return ", ".join(f"{verdicts[word]} {word}" for word in VERDICT_ORDER if word in verdicts)


def _format_spread(numbers: Iterable[Number]) -> str:
    """Format the median and range, as in "2 (1 to 7)", or "2" if all values are equal."""
    found = spread(numbers)
    if found is None:
        return "-"
    least, middle, most = (_format_number(found[name]) for name in STATISTICS)
    return middle if least == most else f"{middle} ({least} to {most})"


def _format_number(number: Number) -> str:
    return f"{float(number):g}"


def _draw_histogram(name: str, series: Mapping[str, Sequence[Number]]) -> None:
    """Print a row for each value or range of a measure, with a bar for each set-up in `series`."""
    bars = histogram(list(series.values()))
    if not bars:
        print_text(f"No run has a value for {name}.", "warn")
        return
    longest = max(count for bar in bars for count in bar.counts)
    width = min(longest, BAR_WIDTH // len(series))
    digits = len(str(longest))
    rows = []
    for bar in bars:
        low = _format_number(bar.low)
        value = low if bar.high is None else f"{low} to <{_format_number(bar.high)}"
        cells = [value]
        for count in bar.counts:
            length = ceil(count * width / longest)  # rounded up, so that a single run shows
            cells.append(f"{count:>{digits}} {'█' * length}")
        rows.append(cells)
    print_table([name, *(setup or "count" for setup in series)], rows)


def _print_summary(plan: Plan, summary: Summary, verbose: bool) -> None:
    print_text(f"{_describe_runs(plan, summary)}.", "bold")
    print_text()
    _print_verdicts(summary)
    _print_unanswered(summary)
    print_text()
    _print_cost(summary)
    _print_measures(summary)
    for name in dict.fromkeys(v.property for v in summary.violations):
        print_text()
        first = _print_frequency(summary, name)
        print_text(first.blame.sentence(), indent=2, hang=2)
        _print_counterexample(plan, first.trace, verbose)
    if summary.violations and not summary.bug:
        print_text()
        print_text("No property was violated while its assumptions held.", "good")


def _print_verdicts(summary: Summary) -> None:
    """Print each property's verdict or, for several runs, how many had each verdict."""
    verdicts = {_property_title(summary, name): each for name, each in summary.verdicts().items()}
    if not verdicts:
        print_text(NO_PROPERTIES.format_sentence(), "warn")
        return
    if len(summary.outcomes) == 1:
        print_table(["property", "verdict"], [[name, *counts] for name, counts in verdicts.items()])
        return
    words = sorted({word for each in verdicts.values() for word in each}, key=VERDICT_ORDER.index)
    rows = [[name, *(str(counts.get(w, 0)) for w in words)] for name, counts in verdicts.items()]
    print_table(["property", *words], rows)


def _print_unanswered(summary: Summary, heading: str = "") -> None:
    total = len(summary.outcomes)
    sentences = summarize_unanswered(
        (each, f" ({runs} of {total} runs)" if total > 1 else "")
        for each, runs in summary.unanswered()
    )
    if sentences:
        print_text()
    if sentences and heading:
        print_text(heading, "bold")
    for sentence in sentences:
        print_text(sentence, "warn")


def _describe_runs(plan: Plan, summary: Summary) -> str:
    """Describe the runs, as in "ring, 100 runs with seeds 0 to 99, random schedule, loss 0.1"."""
    runs = len(summary.outcomes)
    first = summary.seed
    odds: dict[str, float] = {"loss": plan.odds.loss, "duplicate": plan.odds.duplicate}
    if isinstance(crashes := plan.odds.crashes, int):
        odds["crash"] = crashes
    else:
        odds |= {f"crash of {role}": most for role, most in crashes.items()}
    faults = [f"{name} {value:g}" for name, value in odds.items() if value]
    seeds = f"with seed {first}" if runs == 1 else f"with seeds {first} to {first + runs - 1}"
    counted = f"{format_count(runs, 'run')} {seeds}"
    return ", ".join([plan.protocol.name, counted, f"{plan.policy} schedule", *faults])


def _print_measures(summary: Summary) -> None:
    """Print the protocol's own measures: their values, or their spread if there are several."""
    measures = {name: summary.numbers(name) for name in summary.outcomes[0].measures}
    if not measures:
        return
    print_text()
    if all(len(numbers) <= 1 for numbers in measures.values()):
        rows = [[name, _format_spread(numbers)] for name, numbers in measures.items()]
        print_table(["measure", "value"], rows)
    else:
        found = {name: spread(numbers) or {} for name, numbers in measures.items()}
        rows = [
            [name, *(_format_number(each[n]) if each else "-" for n in STATISTICS)]
            for name, each in found.items()
        ]
        print_table(["measure", *STATISTICS], rows)


def _print_cost(summary: Summary) -> None:
    cost = summary.cost()
    if len(summary.outcomes) == 1:
        print_text(describe_cost(cost))
        return
    spreads = {
        "messages": cost["total"],
        "delays": cost["delays"],
        "disk writes": cost["stable_writes"],
        **cost["messages"],
    }
    rows = [[name, *(f"{each[n]:g}" for n in STATISTICS)] for name, each in spreads.items()]
    print_table(["cost", *STATISTICS], rows)


def _print_counterexample(plan: Plan, commands: Sequence[str], verbose: bool) -> None:
    """Print the end of a run as a trace or, if `verbose`, all of it in the notation."""
    print_text("Counterexample:", indent=2)
    if verbose:
        for command in commands:
            print_text(command, indent=4, hang=2)
        return
    from playground.cli.styled_out import StyledPrinter
    from playground.cli.trace_text import TracePrinter

    session = Session(plan.protocol, plan.setup)
    for command in commands:
        session.execute(command)
    steps = range(1, session.state.step + 1)
    earlier = len(steps) - MAX_TRACED_STEPS
    if earlier > 0:
        left_out = f"After {format_count(earlier, 'event')} (--verbose lists every command):"
        print_text(left_out, "dim", indent=2)
    TracePrinter(session, StyledPrinter(), verbose=False).print_steps(steps[-MAX_TRACED_STEPS:])


def _print_frequency(summary: Summary, name: str) -> BrokenInRun:
    """Print how often a property was violated, and return one violation as an example.

    The example is the first violation within the model's assumptions, if there is one.
    """
    violations = [v for v in summary.violations if v.property == name]
    bugs = [v for v in violations if v.blame.bug]
    first = (bugs or violations)[0]
    label = summary.labels.get(name, "")
    runs = len(summary.outcomes)
    title = f"The property {quote_full_title(name, label)}"
    scope = f"in {len(violations)} of {runs} runs, in {len(bugs)} of them inside its model"
    verdict = Verdict("violated", (title,), scope if runs > 1 else "")
    print_text(verdict.format_sentence(), "bad" if bugs else "warn")
    print_text(f"With seed {first.seed}: {first.why}.", indent=2, hang=2)
    return first
