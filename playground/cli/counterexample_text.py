"""Prints a counterexample: its trace, and then why it fails.

Steps that the fair schedule takes anyway are folded into one command, and so take one line. The
other parts of a counterexample are ranges of steps, printed one by one.
"""

import sys
from collections.abc import Iterator, Sequence
from contextlib import redirect_stdout

from playground.checking.findings.folding import HURRIED, Counterexample, ScriptLine
from playground.checking.findings.straighten import MIN_FOLDED_STEPS
from playground.cli.out import print_text
from playground.cli.styled_out import StyledPrinter
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.styled_text import Line, line, make_visible
from playground.views.event_trace import EventTrace, TraceRow
from playground.views.hues import Hues
from playground.views.narration import narrate
from playground.why.hang import HangReport
from playground.why.rows import Row
from playground.why.run import RecordedStep

MAX_EFFECTS = 16
"""The most changes, sends and outputs of one step that the trace lists."""

MAX_HANG_STEPS = 40
"""How many steps of a run that hangs, and of its continuation, are printed one by one."""

Part = range | ScriptLine


def print_counterexample(heading: str, found: Counterexample, verbose: bool) -> None:
    """Print a counterexample whose verdict has been printed already."""
    print_text()
    if found.script:
        print_text(f"{heading}, {found.describe_length()}:", "bold")
    else:
        print_text("The starting state already shows the violation.")
    print_trace(found, verbose)
    if found.is_hurried:
        print_text()
        print_text(HURRIED, "warn", hang=2)
    if found.explanation and (rows := found.explanation.rows(verdict=False)):
        print_text()
        print_explanation(found.session, rows, found.explanation.hang, verbose)


def print_explanation(
    session: Session, rows: list[Row], hang: HangReport | None, verbose: bool = False
) -> None:
    """Print the rows. The facts of a hang follow the steps that lead to them."""
    if hang is None or not hang.continuation:
        print_rows(rows)
        return
    facts = rows.index(hang.rows[0])
    print_rows(rows[:facts])
    _print_continuation(session, hang.continuation, verbose)
    print_text()
    print_rows(rows[facts:])


def print_trace(found: Counterexample, verbose: bool) -> None:
    """Print the steps by the session's numbers: aligned, or unfolded and in full sentences."""
    parts = [*found.list_parts(unfold=verbose)]
    is_hang = found.explanation and found.explanation.hang
    if is_hang and len(found.steps) <= MAX_HANG_STEPS:  # the mistake may lie in any step
        parts = [found.steps]
    _print_parts(found.session, parts, verbose, found.trace)


def _print_continuation(
    session: Session, recorded_steps: Sequence[RecordedStep], verbose: bool
) -> None:
    ahead = session.fork()
    for flight in ahead.state.in_flight():
        if flight.held:
            ahead.execute(f"release {flight.name}")
    for step in recorded_steps:
        ahead.history.do(step.action)
    steps = range(session.state.step + 1, ahead.state.step + 1)
    parts: list[Part] = [steps]
    half = MAX_HANG_STEPS // 2
    if len(steps) > MAX_HANG_STEPS + MIN_FOLDED_STEPS:
        middle = steps[half:-half]
        gap = ScriptLine(f"{len(middle):,} events", middle, "not shown")
        parts = [steps[:half], gap, steps[-half:]]
    print_text("If the run goes on in a fair order:", "bold")
    _print_parts(ahead, parts, verbose)


def _print_parts(
    session: Session, parts: Sequence[Part], verbose: bool, commands: Sequence[str] = ()
) -> None:
    if verbose:
        _print_sentences(session, parts)
        return
    out = StyledPrinter(Hues(commands, session.world.nodes))
    trace = EventTrace(session, out.columns)
    out.hues.complete(session.protocol)
    with redirect_stdout(sys.stderr):  # the handlers run again, and may print
        rows = list(_format_rows(parts, trace))
    for margin, facts in rows:
        out.print_facts(margin, facts, trace.indent)


def _format_rows(parts: Sequence[Part], trace: EventTrace) -> Iterator[TraceRow]:
    for part in parts:
        if isinstance(part, range):
            for _, rows in trace.format_steps(part):
                yield from _abridge(rows, trace.indent)
        else:
            margin = line((f" {_format_numbers(part):>3} ".ljust(trace.indent), "dim"))
            summary = (f": {make_visible(part.summary)}", "dim")
            yield TraceRow(margin, [line((part.command, "code"), summary)])


def _abridge(rows: list[TraceRow], indent: int) -> list[TraceRow]:
    """Reduce a step with very many effects, such as the end of a round, to its outputs and
    warnings.
    """
    event, *effects = rows
    total = sum(len(row.facts) for row in effects)
    if total <= MAX_EFFECTS:
        return rows
    kept = [TraceRow(margin, [f for f in facts if _stands_out(f)]) for margin, facts in effects]
    hidden = total - sum(len(row.facts) for row in kept)
    note = line((f"{hidden} changes and sends; --verbose lists them", "dim"))
    return [event, TraceRow(line(" " * indent), [note]), *(row for row in kept if row.facts)]


def _stands_out(fact: Line) -> bool:
    """Check whether a fact has the style of an output, a warning or a violation."""
    return any(tag in ("good", "warn", "bad") for _, tag in fact)


def _print_sentences(session: Session, parts: Sequence[Part]) -> None:
    with redirect_stdout(sys.stderr):
        entries = list(_list_sentences(session, parts))
    for number, command, sentence in entries:
        print_text(f"{number:>3}. {command}", indent=1, hang=5)
        print_text(sentence, "dim", indent=6)


def _list_sentences(session: Session, parts: Sequence[Part]) -> Iterator[tuple[str, str, str]]:
    """Yield the number, the command and the narration of each step or fold."""
    commands = script_lines(session)
    for part in parts:
        if isinstance(part, range):
            for before, record, _ in session.retrace(part):
                yield str(record.number), commands[record.number - 1], narrate(record, before)
        else:
            yield _format_numbers(part, " to "), part.command, part.summary


def _format_numbers(fold: ScriptLine, dash: str = "-") -> str:
    steps = fold.steps
    return f"{steps[0]}{dash}{steps[-1]}" if len(steps) > 1 else "".join(map(str, steps))


def print_rows(rows: list[Row]) -> None:
    out = StyledPrinter()
    for row in rows:
        cells = tuple((text, "bold" if tag == "strong" else tag) for text, tag in row.text)
        out.print_line(cells, row.indent)
