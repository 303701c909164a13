"""Helpers shared by `playground search` and `playground fuzz`."""

from __future__ import annotations

import os
import sys
import warnings
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager, nullcontext, redirect_stdout
from dataclasses import replace
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import typer

from playground.catalog import scenarios
from playground.catalog.parts import Until
from playground.catalog.settings import parse_settings
from playground.checking.model_checker.timekeeping import read_clock
from playground.cli.interrupts import report_exception
from playground.cli.out import (
    are_streams_merged,
    escape_controls,
    is_terminal,
    print_error,
    print_json,
    print_text,
    print_warning,
)
from playground.cli.progress_bar import ProgressBar
from playground.files.signing import check_replaceable, is_replaceable
from playground.files.writing import write_text
from playground.shell import join, quote
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.checking.findings.failing_run import FailingRun
    from playground.checking.findings.sentences import Sentence
    from playground.checking.model_checker.result import Bound, Bounds, Progress
    from playground.core import Ask
    from playground.protocol import Model
    from playground.protocol.remarks import Remark
    from playground.session.session import Session


LONGER = 5
"""The factor by which a suggested command raises a limit, since twice as much finds little more."""


class Destination(NamedTuple):
    """Where to save a run, and whether the user has passed --force."""

    path: Path
    force: bool


def check_options(save: Path | None, force: bool, is_default: bool = False) -> Destination | None:
    """Reject options that would otherwise fail only after the search.

    `is_default` says that the user has not chosen the name, so that another one will do.
    """
    from playground.checking.findings.save_run import SIGNATURE

    if save is None:
        return None
    if save.suffix.lower() not in (".toml", ".py"):
        raise BadInput(f"--save takes a .toml or .py file, not {save}")
    if not save.absolute().parent.is_dir():
        raise BadInput(f"{save} can't be written: there is no folder {save.parent}")
    if save.is_dir() or not os.access(save.absolute().parent, os.W_OK):
        raise BadInput(f"{save} can't be written; choose another file")
    if not (force or is_default):
        check_replaceable(save, SIGNATURE)
    return Destination(save, force)


class StartingPoint(NamedTuple):
    """The session to search from.

    asks           the inputs that the search may submit
    seconds_spent  the part of the time limit that setting up a large cluster has used
    """

    session: Session
    asks: tuple[Ask, ...]
    seconds_spent: float = 0.0


def starting_point(
    target: str, sets: list[str], lines: list[str], until: Until | None, auth: str, bounds: Bounds
) -> StartingPoint:
    """Set up a protocol, or play a scenario up to a step. Raises BadInput.

    `sets` and `lines` are the values of --set and --ask. If `until` is None, the whole script is
    played.
    """
    if not scenarios.exists(target):
        if until:
            raise BadInput(f"{target} is a protocol and has no steps; leave out --until")
        return _start_protocol(target, sets, lines, auth, bounds)
    if auth:
        raise BadInput(f"{target} is a scenario and has its own model; leave out --auth")
    if sets:
        raise BadInput(f"{target} is a scenario and has its own setup; leave out --set")
    return _start_scenario(target, lines, until)


def _start_protocol(
    name: str, sets: list[str], lines: list[str], auth: str, bounds: Bounds
) -> StartingPoint:
    from playground.catalog import catalog
    from playground.catalog.program_names import is_program
    from playground.checking.inputs import parse_inputs
    from playground.checking.search.outcome import is_large
    from playground.session.session import Session

    protocol = catalog.load(name)
    began = read_clock()
    # A program has few nodes, and its first build takes long whatever their number.
    with nullcontext() if is_program(name) else _limit_setup(sets, bounds):
        session = Session(protocol, parse_settings(sets))
        if auth:
            session = Session(protocol, session.setup, _with_auth(session, auth))
        asks = parse_inputs(session, lines)
    seconds_spent = read_clock() - began if is_large(session) else 0.0
    return StartingPoint(session, asks, seconds_spent)


def _start_scenario(name: str, lines: list[str], until: Until | None) -> StartingPoint:
    from playground.catalog import scenario
    from playground.checking.inputs import parse_inputs, remaining_inputs
    from playground.session.playback.playback import Playback

    playback = Playback(scenario.load(scenarios.find(name)))
    if until is not None:
        playback.numbering.check(until, name)
    for _ in playback.play(until):
        pass
    asks = parse_inputs(playback.session, lines) if lines else remaining_inputs(playback)
    return StartingPoint(playback.session, asks)


@contextmanager
def _limit_setup(sets: list[str], bounds: Bounds) -> Iterator[None]:
    """Raise BadInput if creating the nodes that `sets` ask for overruns the limits."""
    from playground.checking.model_checker.alarm import Alarm

    alarm = Alarm(bounds.seconds, bounds.memory)
    try:
        with alarm.watch(bool(sets)):
            yield
    except KeyboardInterrupt:
        # The alarm ends the work with a KeyboardInterrupt too. Without a cause, it was Ctrl-C.
        if alarm.cause is None:
            raise
        flag = "--time" if alarm.cause == "seconds" else "--memory"
        what = ", ".join(sets) or "the nodes"
        raise BadInput(
            f"setting up {what} alone exceeds {flag}; raise it, or choose a smaller size"
        ) from None


def _with_auth(session: Session, given: str) -> Model:
    """Return the protocol's model with different authentication.

    If that is weaker than the protocol assumes, the properties that need it are not guaranteed.
    """
    from playground.protocol.model import AUTHS

    model = session.world.rules.model
    if given not in AUTHS:
        raise BadInput(f"--auth should be one of {', '.join(AUTHS)}, not {given!r}")
    is_weaker = AUTHS.index(given) < AUTHS.index(model.auth)
    lost = tuple(p.name for p in session.properties if is_weaker and "auth" in p.needs)
    return replace(model, auth=given, gives_up=(*model.gives_up, *lost))


@contextmanager
def hold_warnings(as_json: bool) -> Iterator[list[Remark]]:
    """Keep a reader from seeing a remark twice, as a warning and again beside the verdict.

    If both go to the same place, warnings wait for the end of the block. Then only those are shown
    that the block has not added to the list.
    """
    reported: list[Remark] = []
    if as_json or not are_streams_merged():
        yield reported
        return
    try:
        with warnings.catch_warnings(record=True) as held:
            yield reported
    finally:
        sys.stdout.flush()
        texts = {remark.text for remark in reported}
        for each in held:
            if str(each.message) not in texts:
                warnings.showwarning(each.message, each.category, each.filename, each.lineno)


@contextmanager
def show_search() -> Iterator[Callable[[Progress], None]]:
    """Show a search's progress, and keep a protocol's print() calls out of the report."""
    with ProgressBar("searching") as bar, redirect_stdout(sys.stderr):
        yield lambda progress: bar.update(_format_progress(progress))


def _format_progress(p: Progress) -> str:
    from playground.checking.model_checker.result import FuzzingProgress

    if isinstance(p, FuzzingProgress):
        return f"random runs, {p.transitions:,} events"
    return f"{p.states:,} states, {p.rate:,.0f} a second, depth {p.depth}, {p.frontier:,} queued"


def is_typed(ctx: typer.Context, name: str) -> bool:
    source = ctx.get_parameter_source(name)
    return source is not None and source.name == "COMMANDLINE"


def _list_typed_flags(ctx: typer.Context, names: Collection[str]) -> list[str]:
    """Return those of these flags that the user has typed, with their values."""
    words = []
    for flag in ctx.command.params:
        if flag.name and flag.name in names and is_typed(ctx, flag.name):
            words += _list_flag_words(flag.opts[0], ctx.params[flag.name])
    return words


def _list_flag_words(flag: str, value: object) -> list[str]:
    if isinstance(value, list | tuple):
        return [word for each in value for word in (flag, str(each))]
    if value is True:
        return [flag]
    return [flag, f"{value:g}" if isinstance(value, float) else str(value)]


def write_command(ctx: typer.Context, **changes: object) -> str:
    """Return the command as it was typed, but with these values of some flags. () omits one."""
    target = [ctx.params["target"]] if ctx.params["target"] else []
    arguments = [*(ctx.params.get("arguments") or ())]
    if ctx.params.get("bin_"):  # then every word is an argument of that program
        target, arguments = [], [*target, *arguments]
    flags = _list_typed_flags(ctx, ctx.params.keys() - {"target", "arguments", *changes})
    for name, value in changes.items():
        flags += _list_flag_words(f"--{name}", value)
    ending = ["--", *arguments] if arguments else []
    return join(["playground", str(ctx.info_name), *target, *flags, *ending])


def write_other_command(ctx: typer.Context, name: str, *further: str) -> str:
    """Return another command that begins in the same state, with some further flags if typed."""
    typed = _list_typed_flags(ctx, ("set_", "until", *further))
    return join(["playground", name, ctx.params["target"], *typed])


def write_longer_search(ctx: typer.Context, stopped: Bound | None) -> str:
    """Return the command that raises the limit which has stopped a search, or "" if none has."""
    if stopped == "seconds":
        return write_command(ctx, time=LONGER * (ctx.params["time"] or 1))
    if stopped in ("states", "depth") and ctx.params[stopped]:
        return write_command(ctx, **{stopped: LONGER * ctx.params[stopped]})
    return ""


def print_sentences(sentences: Iterable[Sentence]) -> None:
    for each in sentences:
        print_text(each.text, each.tone, each.indent, hang=2)


def shows_details(ctx: typer.Context) -> bool:
    return ctx.params["details"] or not is_terminal()


def print_answer(
    ctx: typer.Context, session: Session, report: Sequence[Sentence], next_command: str
) -> None:
    """Print a report that has no run to show."""
    verdict, *grounds = (each for each in report if not each.is_detail)
    print_sentences([verdict])
    print_mask(session, ctx.params["target"])
    print_sentences(grounds)
    if next_command:
        print(f"Next: {escape_controls(next_command)}")  # unwrapped, so that it can be pasted
    if shows_details(ctx):
        print_text()
        print_sentences(each for each in report if each.is_detail)
        print_given(session)


def print_mask(session: Session, target: str) -> None:
    """Warn if the set-up keeps the selected bug from showing, or leaves a change unused.

    This follows a clean verdict, and ends a report with a run, which would scroll it away.
    """
    if session.mask.why:
        print_text(session.mask.describe("file" if scenarios.exists(target) else "shell"), "warn")


def print_given(session: Session) -> None:
    """If the set-up states the nodes' variables, say that the report is about that state."""
    if session.given is None:
        return
    print_text()
    for sentence in session.given.describe():
        print_text(sentence, hang=2)
    print_text(session.given.describe_reachability(), hang=2)


def print_exception(
    failing: FailingRun, save: Destination | None, verbose: bool, as_json: bool
) -> int:
    """Report a handler's exception with the run that leads to it, and return the exit status."""
    from playground.checking.findings.save_run import format_failing_run
    from playground.cli.counterexample_text import print_trace
    from playground.session.given import MAYBE_UNREACHABLE

    status = print_error(str(failing))
    if as_json:
        print_json(report_exception(failing, failing.trace))
    with redirect_stdout(sys.stderr):
        print_text("The run that leads to the exception:")
        print_trace(failing.run, verbose)
        print_text(f"Event {failing.run.steps.stop} raises it: {failing.trace[-1]}")
        if failing.run.session.given:
            print_text(MAYBE_UNREACHABLE, "warn")
        if saved := try_saving(lambda path: format_failing_run(failing, path), save):
            opening = f"playground {quote(str(saved))} opens it"
            print_text(f"Saved as {saved}, without the last event; {opening}.")
    return status


def try_saving(format_file: Callable[[Path], str], save: Destination | None) -> Path | None:
    """Save a run if there is a destination, and return the file that was written.

    A failure is only printed, so that the result of a long search is still reported.
    """
    from playground.checking.findings.save_run import SIGNATURE

    if save is None:
        return None
    path = save.path
    try:
        with redirect_stdout(sys.stderr):
            content = SIGNATURE.sign(format_file(path))
        others = (save.path.with_stem(f"{save.path.stem}_{n}") for n in count(2))
        while not (save.force or is_replaceable(path, SIGNATURE)):  # it may have been edited since
            path = next(others)
        write_text(content, path)
    except BadInput as bad:
        print_error(str(bad))
        return None
    if path != save.path:
        print_warning(f"{save.path} may hold your work, so the run is saved as {path}")
    return path


def warn_if_unsaved(save: Destination | None, force: bool, has_run: bool) -> None:
    if save is not None and not has_run:
        print_warning(f"--save has no effect: there is no violation to write to {save.path}")
    if force and save is None:
        print_warning("--force has no effect without --save")


def print_saved(save: Path | None) -> None:
    if save is not None:
        command = "pytest" if save.suffix.lower() == ".py" else "playground play"
        print_text()
        print_text(f"Saved as {save}; {command} {quote(str(save))} replays it.")
