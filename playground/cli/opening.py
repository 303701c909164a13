"""Opens a name on the screen, or prints it as plain text when there is no terminal.

This module does not import Typer, to keep start-up fast.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import Any, Literal

from playground.catalog import comparisons, courses, resolver, scenarios
from playground.catalog.entries import KINDS
from playground.catalog.parts import Until
from playground.cli.out import is_dumb_terminal, is_in_browser, print_warning
from playground.cli.resolving import resolve_name
from playground.cli.table import COMMANDS, COMPLETION_VARIABLE
from playground.text.errors import BadInput

DEFAULT_SCENARIO = "consensus/px_duel"


def can_open_directly(arguments: list[str]) -> bool:
    """Check whether a command line is empty or just a name to open, so that Typer is not needed."""
    if COMPLETION_VARIABLE in os.environ or len(arguments) > 1 or not has_terminal():
        return False
    return all(
        not name.startswith("-") and name not in COMMANDS and _is_exact(name) for name in arguments
    )


def _is_exact(name: str) -> bool:
    return resolver.is_path(name) or bool(resolver.find_exact_kind(name))


def open_follower(kind: Literal["notes", "audience"]) -> int:
    """Follow a lecture that runs in another terminal. Raises BadInput without a terminal."""
    if not has_terminal():
        raise BadInput("a lecture can only be followed on a terminal")
    from playground.tui.launch import run

    return run(follow=kind)


def open_screen(
    name: str | None = None,
    resume: bool = False,
    until: Until | None = None,
    setup: dict[str, Any] | None = None,
) -> int:
    """Open the screen after step `until` of the script, and return the exit status.

    An unknown name raises BadInput before the screen opens, and an ambiguous one filters the menu.
    """
    if resume and name is not None:
        raise BadInput("--resume continues the last session, so it takes no name")
    typed = name
    try:
        if name is not None:
            name = resolve_name(name, ("protocol",) if setup and not _is_exact(name) else KINDS)
    except resolver.AmbiguousName as ambiguous:
        in_menu = all(each.kind != "protocol" or "/" in each.name for each in ambiguous.candidates)
        if setup or until is not None or not in_menu or not has_terminal():
            raise
        from playground.tui.launch import run

        return run(query=typed or "")
    if setup and name is not None:
        _check_setup(name, setup)
    if not has_terminal():
        if resume:
            raise BadInput("a session can only be resumed on a terminal")
        if sys.stdout.isatty() and sys.stderr.isatty():
            # The user is at a terminal and probably expected the screen.
            dumb = "this terminal can't move the cursor"
            why = dumb if sys.stdin.isatty() else "stdin is not a terminal"
            sys.stderr.write(f"playground: {why}, so the run is printed as plain text.\n")
        return _play_as_text(DEFAULT_SCENARIO if name is None else name, until, setup or {})
    from playground.tui.launch import run

    notice = resolver.describe_opened(typed, name) if typed and name and typed != name else ""
    return run(name, resume, until, setup=setup, notice=notice)


def _check_setup(name: str, setup: dict[str, Any]) -> None:
    """Raise BadInput unless `name` is a protocol that can be played with these settings."""
    from playground.catalog import catalog, scenario, settings

    if courses.exists(name) or comparisons.exists(name):
        raise BadInput(f"--set needs a protocol, and {name} is not one; see playground list")
    if scenarios.exists(name):
        protocol = scenario.load(scenarios.find(name)).scenario.protocol
        raise BadInput(
            f"the script of {name} depends on its own set-up; use --set with {protocol} instead"
        )
    settings.create_nodes(catalog.load(name), setup)


def has_terminal() -> bool:
    """Check for a terminal or browser that can show the screen. Textual draws on stderr."""
    streams = sys.stdin, sys.stdout, sys.stderr
    return is_in_browser() or (not is_dumb_terminal() and all(each.isatty() for each in streams))


def _play_as_text(name: str, until: Until | None, setup: dict[str, Any]) -> int:
    if courses.exists(name):
        from playground.cli.course_text import print_course

        return print_course(name)
    if comparisons.exists(name):
        from playground.cli import compare

        return compare.command([name], until=until)
    if scenarios.exists(name):
        from playground.cli.play import open_playback, print_playback

        return print_playback(open_playback(name), until=until)
    if until is not None:
        raise BadInput("--until needs a terminal or a scenario")
    from playground.catalog.catalog import load
    from playground.catalog.scenario import dump, parse
    from playground.cli.play_text import PlaybackPrinter
    from playground.session.playback.outline import outline
    from playground.session.playback.playback import Playback

    scenario = outline(protocol := load(name), setup)
    print_warning(protocol.find_mask(setup).describe())
    here = Path(Path(name).name)  # the protocol's path starts at the working directory
    return PlaybackPrinter(Playback(parse(dump(scenario), here))).play()
