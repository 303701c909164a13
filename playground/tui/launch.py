"""Runs the app with the command-line arguments, and reports how it ended."""

from __future__ import annotations

import sys
from io import TextIOWrapper
from typing import TYPE_CHECKING, Any, Literal

from playground import config as config_file
from playground import consent
from playground.catalog import comparisons, courses
from playground.catalog.course import CoursePlace
from playground.catalog.parts import Until
from playground.config import Config
from playground.lazy import lazy_import
from playground.player.first_lessons import find_start
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible
from playground.tui.app import Playground, open_comparison
from playground.tui.keys.keymap import keymap
from playground.tui.keys.keynames import needs_kitty_protocol
from playground.tui.textual_internals import configure_terminal_input
from playground.tui.themes import themes

if TYPE_CHECKING:
    from playground.player import earlier_attempts, open_session
    from playground.session.journal import journal
    from playground.session.journal.journal import ResumedSession
    from playground.session.long_run import LongTask
    from playground.teaching.lecture import place as lecture_place
    from playground.tui.dialogs import long_run_screen
    from playground.tui.screens import audience, course, menu, notes
else:
    journal = lazy_import("playground.session.journal.journal")
    lecture_place = lazy_import("playground.teaching.lecture.place")
    course = lazy_import("playground.tui.screens.course")
    menu = lazy_import("playground.tui.screens.menu")
    notes = lazy_import("playground.tui.screens.notes")
    audience = lazy_import("playground.tui.screens.audience")
    open_session = lazy_import("playground.player.open_session")
    earlier_attempts = lazy_import("playground.player.earlier_attempts")
    long_run_screen = lazy_import("playground.tui.dialogs.long_run_screen")

Follower = Literal["notes", "audience"]

BUG_EXIT_STATUS = 3


def run(
    scenario_or_protocol: str | None = None,
    resume: bool = False,
    until: Until | None = None,
    follow: Follower | None = None,
    setup: dict[str, Any] | None = None,
    query: str = "",
    notice: str = "",
) -> int:
    """Run the app and return its exit status. Raises BadInput before the screen opens.

    `until` is the script step at which to open. `follow` shows a lecture that runs in another
    terminal. `query` opens the menu with this filter, and `notice` is shown on the first screen.
    """
    _write_utf8()
    config = config_file.load()
    # Validate the keys and the themes before a long run is replayed.
    keymap(config)
    themes()
    name = scenario_or_protocol
    if name and comparisons.exists(name):
        app = Playground(config=config, lanes=open_comparison(name, until))
    elif name and courses.exists(name):
        place = _find_course_part(name, until)
        app = Playground(config=config, first=lambda: course.ContentsScreen(place))
    elif follow:
        first = notes.Notes if follow == "notes" else audience.Audience
        app = Playground(config=config, first=first)
    elif query:
        app = Playground(config=config, first=lambda: menu.Menu(query=query))
    elif resume and (here := lecture_place.find_resumable()):
        app = Playground(config=config, returning=here)
    elif resume:
        app = _make_resumed_app(journal.begin_resume_latest(), config)
    elif name and until is None and not setup:
        app = Playground(opened=earlier_attempts.open_or_resume(name, None), config=config)
    else:
        opened = open_session.OpenSession.open(name, until, setup) if name else None
        app = Playground(opened=opened, config=config)
    return _run_app(app, notice)


def _write_utf8() -> None:
    """Terminals show UTF-8, whatever the locale says."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            stream.reconfigure(encoding="utf-8")


def _find_course_part(name: str, until: Until | None) -> CoursePlace:
    """Return the part `until` of a course, or by default that at which it opens."""
    start = find_start(name)
    if isinstance(until, str):
        raise BadInput(f"{name} is a course, whose parts are numbers; leave out the letter")
    if until is None:
        return start
    places = start.file.places
    return places[min(until, len(places) - 1)]


def _run_app(app: Playground, notice: str) -> int:
    if notice:
        app.call_later(app.notify, make_visible(notice), markup=False)
    consent.stop_asking()
    bound = ",".join(keymap(app.config).values()).split(",")
    configure_terminal_input(kitty_keys=any(map(needs_kitty_protocol, bound)))
    status = app.run()
    if app.opened is not None:
        app.opened.close()
    if app.report.count:
        sys.stderr.write(f"playground: {_describe_errors(app)}\n")
    return BUG_EXIT_STATUS if app.broken else status or 0


def _describe_errors(app: Playground) -> str:
    """Say where the report is, since a notice does not outlast the screen."""
    path = app.report.path
    where = f"the details are in {path}" if path else "no crash report could be written"
    if not app.broken:
        return f"the session continued after an internal error; {where}."
    has_user_commands = app.opened is not None and app.opened.journal.has_user_commands
    further = " `playground --resume` continues the run." if has_user_commands else ""
    return f"internal error; {where}.{further}"


def _make_resumed_app(resuming: LongTask[ResumedSession], config: Config) -> Playground:
    """Return an app with the resumed session, or with a progress dialog if resuming is slow."""
    if long_run_screen.run_briefly(resuming):
        return Playground(opened=open_session.OpenSession.from_journal(resuming), config=config)
    return Playground(resuming=resuming, config=config)
