"""Describes what is on the screen as a link: the inverse of `opening`.

A `Link` names what to `open`, the step of its script to play `until`, and the commands to `do`
after those.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import msgspec
from textual.screen import Screen

from playground.catalog import plugins
from playground.catalog.arguments import as_notation
from playground.catalog.course import CoursePlace
from playground.catalog.given_settings import spell_given, split_setup
from playground.catalog.part_names import name_place
from playground.catalog.scenario import find_overrides
from playground.catalog.settings import format_settings
from playground.lazy import lazy_import
from playground.player.open_session import OpenSession
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.web.links import MAX_COMMANDS, Link
from playground.web.visitor.opening import NEXT_COMMAND, NEXT_PART_COMMAND

if TYPE_CHECKING:
    from playground.session.playback.playback import Playback
    from playground.tui.screens import compare, course, menu
else:
    compare = lazy_import("playground.tui.screens.compare")
    course = lazy_import("playground.tui.screens.course")
    menu = lazy_import("playground.tui.screens.menu")


def link_to_screens(stack: Sequence[Screen[Any]]) -> Link:
    """Return the link to screens without a session: a comparison, a course or the menu."""
    for screen in reversed(stack):
        if isinstance(screen, menu.Menu):
            break
        if isinstance(screen, course.CourseScreen):
            part = name_place(screen.place) if isinstance(screen, course.PageScreen) else None
            return Link(_link_name(screen.place.file.path), part)
        if isinstance(screen, compare.Compare):
            return _link_to_comparison(screen)
    return Link()


def _link_to_comparison(screen: compare.Compare) -> Link:
    """Return a link that plays the script up to where the run left it, and then the later turns."""
    lanes = screen.side_by_side
    left_at = screen.narrator.diverged_after
    position = lanes.position if left_at is None else left_at
    has_parts = lanes.numbering.steps != lanes.total  # some step is divided, as into 5a and 5b
    next_command = NEXT_PART_COMMAND if has_parts else NEXT_COMMAND
    later = lanes.turns[position:]
    turns = tuple(next_command if turn.complete else turn.heading for turn in later)
    script = _link_to_script(lanes.path, screen.place)
    return replace(script, until=lanes.numbering.until(position), do=turns)


def locate_run(opened: OpenSession) -> tuple[Link, str]:
    """Return what a reload opens: a link, and the name of the journal if there is one."""
    if opened.journal.path.is_file():
        return link_to_start(opened), opened.journal.path.name
    with suppress(BadInput):
        return link_to_run(opened), ""
    return link_to_start(opened), ""


def link_to_start(opened: OpenSession) -> Link:
    """Return the link to what this session plays, without its run."""
    if opened.playback is not None:
        return _link_to_script(opened.playback.file.path, opened.place)
    return _link_to_protocol(opened.session)


def link_to_run(opened: OpenSession, private: Sequence[str] = ()) -> Link:
    """Return a link to the present state that names no `private` file.  Raises BadInput."""
    from playground.session.playback.save import script_lines

    session = opened.session
    playback = opened.playback
    link = link_to_start(opened)
    if playback is None or link.open in private:
        link = replace(_link_to_protocol(session), until=0)
        scripted_events = 0
    else:
        position, scripted_events = _measure_scripted_prefix(playback)
        link = replace(link, until=playback.numbering.until(position))
    if session.state.step - scripted_events > MAX_COMMANDS:
        raise BadInput(f"a link holds at most {MAX_COMMANDS:,} events; save the run instead")
    return replace(link, do=tuple(script_lines(session)[scripted_events:]))


def _measure_scripted_prefix(playback: Playback) -> tuple[int, int]:
    """Return how many steps of the script were played without a gap, and their events."""
    position = 0
    events = 0
    for taken, _ in playback.executed:  # `taken` is the range of a script step's events
        if taken.start != events + 1:  # the user has added events of their own
            break
        position += 1
        events = taken.stop - 1
    return position, events


def _link_to_script(path: Path, part: CoursePlace | None) -> Link:
    return Link(_link_name(part.file.path), name_place(part)) if part else Link(_link_name(path))


def _link_to_protocol(session: Session) -> Link:
    name = session.protocol.name
    return Link(
        _link_name(Path(name)) if name.lower().endswith(".py") else name,
        set=_spell_setup(session),
        model=_spell_model(session),
    )


def _spell_model(session: Session) -> tuple[str, ...]:
    """Return NAME=JSON for each assumption in which a session differs from its protocol."""
    overrides = find_overrides(session.world.rules.model, session.protocol.model(session.nodes))
    return tuple(f"{key}={json.dumps(v)}" for key, v in msgspec.to_builtins(overrides).items())


def _spell_setup(session: Session) -> tuple[str, ...]:
    """Return NAME=VALUE for each setting and each given variable."""
    settings, stated = split_setup(session.protocol, session.setup)
    setup = {k: as_notation(v) if isinstance(v, list | dict) else v for k, v in settings.items()}
    setup |= {name: spell_given(session.protocol, name, value) for name, value in stated.items()}
    return tuple(format_settings(setup))


def _link_name(path: Path) -> str:
    """Return the name by which a link opens this file."""
    path = path.resolve()
    here = Path.cwd().resolve()
    if path.is_relative_to(here):
        return path.relative_to(here).as_posix()
    others = {file.resolve(): name for name, file in plugins.find_scripts().items()}
    return others.get(path, f"{path.parent.name}/{path.stem}")
