"""Opens what a link names, and replays its commands within bounds.

A link such as `?open=px_duel&until=3&do=crash+a1` is opened in three steps: find what its name
means, play the script up to `until`, and run the commands in `do`. After a reload, the visitor's
journal is resumed instead.

A name may be that of an included entry, of a file that the lecturer shares with the class, or of
the visitor's own. Anybody can write a link, so it opens no other file, and its replay is bounded.
"""

import json
import posixpath
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from time import monotonic
from typing import Any

import msgspec
from textual.screen import Screen

from playground.catalog import (
    catalog,
    comparisons,
    course,
    courses,
    entries,
    not_included,
    resolver,
    scenario,
    scenarios,
)
from playground.catalog.course import CoursePlace
from playground.catalog.part_names import PartName, find_place, read_reference
from playground.catalog.parts import Numbering
from playground.catalog.scenario import Assumptions
from playground.catalog.settings import create_nodes, parse_settings
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.player.earlier_attempts import open_or_resume
from playground.player.first_lessons import find_start
from playground.player.open_session import OpenSession
from playground.session.demo import start_free_play
from playground.session.journal.corrections import adopt_correction
from playground.session.journal.journal import Journal, begin_resume
from playground.session.journal.last_session import find_run
from playground.session.long_run import LongTask, estimate_steps, execute_all
from playground.session.session import Session
from playground.text.errors import BadInput, nearest_name
from playground.tui.app import open_comparison
from playground.web.links import Link
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.stored_work import find_moved, relocate_all

MAX_STEPS = 5000
MAX_SECONDS = 10.0
"""The bounds of a link's replay."""

NEXT_COMMAND = "next"
NEXT_PART_COMMAND = "next part"
"""In a link to a comparison, a step of its script, and one part of such a step."""

MAX_QUOTED_LENGTH = 80
"""The characters of a name from a link that are looked up for a suggestion, or repeated."""

PLAIN_NAME = r"[A-Za-z0-9_-]{1,80}(/[A-Za-z0-9_-]{1,80})?"
"""The pattern of a name with an optional family. Without dots, it cannot lead to another folder."""


@dataclass(frozen=True)
class FirstScreen:
    """A session or another screen; neither for the menu.

    `problem` is what could not be done, and `notice` how an inexact name was understood.
    """

    session: OpenSession | None = None
    screen: Callable[[], Screen[None]] | None = None
    problem: str = ""
    notice: str = ""


def open_link(link: Link, host: VisitorHost, journal: str = "") -> FirstScreen:
    """Open a link, or resume the journal that was begun from it.  Raises BadInput."""
    relocate_all(host.own_files(), host.shared)
    opened, news = _resume(journal, host)
    if opened is not None:
        with suppress(BadInput):  # its course may be gone
            _, opened.place = _find_part(_resolve_name(link.open, host), link.part)
        return FirstScreen(opened, problem=news)
    try:
        first = _open_named(link, host) if link.open else FirstScreen()
    except resolver.AmbiguousName as ambiguous:
        from playground.tui.screens.menu import Menu

        notice = resolver.describe_candidates(link.open, ambiguous.candidates)
        first = FirstScreen(screen=partial(Menu, query=link.open), notice=f"{notice}; choose one")
    if first.session and first.session.notice == news:
        first.session.notice = ""  # once is enough
    remarks = news, _warn_if_ambiguous(link.open, host), first.problem
    return replace(first, problem=" ".join(filter(None, remarks)))


def _open_named(link: Link, host: VisitorHost) -> FirstScreen:
    """Resolve a link's name and open it, with a notice if the name was inexact."""
    name = _resolve_name(link.open, host)
    is_exact = Path(link.open).stem == Path(name).stem
    first = _open_exact(name, link) if link.part is None else _open_part(name, link, host)
    return first if is_exact else replace(first, notice=resolver.describe_opened(link.open, name))


def _open_part(name: str, link: Link, host: VisitorHost) -> FirstScreen:
    """Open a part of a course. If it has left the course, open its lesson alone; and if that is
    gone too, the table of contents.
    """
    wanted, place = _find_part(name, link.part)
    if link.until is None:
        link = replace(link, until=wanted.start)
    if place is not None:
        return _open_exact(name, link, place)
    lesson = wanted.lesson
    if scenarios.is_path(lesson):
        lesson = posixpath.normpath(f"{Path(name).parent.as_posix()}/{lesson}")
    installed = resolver.find_exact_kind(lesson) in ("scenario", "comparison")
    if not installed and lesson not in (*host.shared, *host.own_files()):
        contents = _open_course(name, None, Link(name))
        return replace(
            contents, problem=f"This course has no part {wanted.text[:MAX_QUOTED_LENGTH]!r}."
        )
    first = _open_exact(lesson, link)
    return replace(first, notice=f"{wanted.lesson} is not in this course, so it opened alone")


def _open_exact(name: str, link: Link, part: CoursePlace | None = None) -> FirstScreen:
    """Open a resolved name. For a `part` of a course, open its page or its script."""
    if courses.exists(name):
        if part is None or part.script is None:
            return _open_course(name, part, link)
        name = str(part.script)
        if link.until is None:
            link = replace(link, until=part.part.start)
    if comparisons.exists(name):
        return _open_comparison(name, part, link)
    is_scenario = scenarios.exists(name)
    opened = _open_scenario(name, link) if is_scenario else _open_protocol(name, link)
    opened.place = part
    session = opened.session
    with opened.journal.opening():
        problem = _replay(link.do, partial(_run_command, session), lambda: session.state.step)
    numbering = opened.playback.numbering if opened.playback else Numbering(())
    return FirstScreen(opened, problem=problem or _warn_if_short(link, numbering))


def _resume(journal: str, host: VisitorHost) -> tuple[OpenSession | None, str]:
    """Return a journal's session if it can be continued, and what has changed since."""
    if not journal:
        return None, ""
    stored = find_run(journal)
    if stored is None:
        return None, "Your run is no longer stored, so it starts again."
    path, news = adopt_correction(stored, host.own_files())
    if path is None:
        return None, news
    task = begin_resume(path)
    task.run_for(MAX_SECONDS)
    if not task.over:
        raise BadInput("your run is too long to resume at once; continue it from the menu")
    return OpenSession.from_journal(task), news


def _resolve_name(name: str, host: VisitorHost) -> str:
    """Return the file or the included name that is meant.  No other path gets past this."""
    by_stem = _index_by_stem(host.listed)
    if name in by_stem:
        return by_stem[name]
    if name in (*host.shared, *host.own_files()):
        return name
    if re.fullmatch(PLAIN_NAME, name):
        if resolver.find_exact_kind(name):
            return name
        if name in courses.files():
            return f"{courses.NAME_PREFIX}{name}"
    if moved := find_moved(name, host.shared):
        return moved[0]
    return _resolve_inexact_name(name, host)


def _resolve_inexact_name(name: str, host: VisitorHost) -> str:
    """Look for a name among aliases and titles.  Raises AmbiguousName, or BadInput with a hint."""
    listed = entries.list_installed()
    listed += [entries.describe_file(file, family) for file, family in host.files().items()]
    found = [] if resolver.is_file_name(name) else resolver.find_candidates(name, listed)
    if len(found) > 1:
        raise resolver.AmbiguousName(name, found)
    if found:
        return found[0].name
    typed = name[:MAX_QUOTED_LENGTH]
    if lacking := not_included.find_mention(typed):
        raise BadInput(lacking.describe())
    closest = nearest_name(typed, _index_by_stem(host.listed)) or resolver.suggest(typed, listed)
    hint = f"; did you mean {closest}?" if closest else ""
    raise BadInput(f"nothing is called {typed!r} here{hint}")


def _index_by_stem(files: Sequence[str]) -> dict[str, str]:
    """Return the files by their names without folder and suffix. Of namesakes, the first stays."""
    return {Path(file).stem: file for file in reversed(files)}


def _warn_if_ambiguous(name: str, host: VisitorHost) -> str:
    """Return a warning if a name fits several files of the class, or only one with a shorter path,
    as "week1/duel.toml" fits "duel.toml".
    """
    if name in (*host.shared, *host.own_files()):
        return ""
    alike = find_moved(name, host.shared)
    alike += [file for file in host.listed if Path(file).stem == name]
    # A protocol and its scenario may share a name, so only files of one kind compete.
    alike = [file for file in alike if Path(file).suffix == Path(alike[0]).suffix]
    if len(alike) > 1:
        return f"{name} may mean {' or '.join(alike[:3])}; this is {alike[0]}."
    if alike and name.endswith(f"/{alike[0]}"):
        return f"There is no {name} here; this is {alike[0]}."
    return ""


def _find_part(name: str, reference: int | str | None) -> tuple[PartName, CoursePlace | None]:
    """Return the name of the part that a link means, and its place if the course still has it."""
    if reference is None:
        return PartName(""), None
    if not courses.exists(name):
        raise BadInput(f"part needs a course, and {name} is not one")
    file = course.load(courses.find(name))
    wanted = read_reference(file, reference)
    return wanted, find_place(file, wanted)


def _refuse_keys(link: Link, name: str, *keys: str) -> None:
    """Raise BadInput if the link has one of these parameters."""
    for key in keys:
        if getattr(link, key) not in ((), None):
            raise BadInput(f"{key} does not apply to {Path(name).name}")


def _open_course(name: str, part: CoursePlace | None, link: Link) -> FirstScreen:
    from playground.tui.screens.course import ContentsScreen, PageScreen

    _refuse_keys(link, name, "set", "model", "do", "until")
    if part is not None:
        return FirstScreen(screen=partial(PageScreen, part))
    return FirstScreen(screen=partial(ContentsScreen, find_start(name)))


def _open_comparison(name: str, part: CoursePlace | None, link: Link) -> FirstScreen:
    from playground.tui.screens.compare import Compare

    _refuse_keys(link, name, "set", "model")
    lanes = open_comparison(name, link.until)

    def take_turn(line: str, deadline: float) -> None:
        task = lanes.begin(None if line in (NEXT_COMMAND, NEXT_PART_COMMAND) else line)
        try:
            _finish(task, deadline)
        finally:
            lanes.finish(task)
        if line == NEXT_COMMAND and lanes.numbering.is_within_step(lanes.position):
            # A step may have several parts, and "next" plays all of them.
            take_turn(line, deadline)

    def count_events() -> int:
        return max(session.state.step for session in lanes.sessions.values())

    problem = _replay(link.do, take_turn, count_events) or _warn_if_short(link, lanes.numbering)
    return FirstScreen(screen=partial(Compare, lanes, part), problem=problem)


def _warn_if_short(link: Link, numbering: Numbering) -> str:
    return f"The script has only {numbering.steps} steps." if numbering.exceeds(link.until) else ""


def _open_scenario(name: str, link: Link) -> OpenSession:
    _refuse_keys(link, name, "set", "model")
    if link.do:  # its commands follow `until` or `start`, even in a challenge
        start = scenario.load(scenarios.find(name)).scenario.start
        return OpenSession.open(name, start if link.until is None else link.until)
    if link.lecture:  # a class must not see its lecturer's solution
        return OpenSession.open(name, link.until).open_task()
    return open_or_resume(name, link.until)


def _open_protocol(name: str, link: Link) -> OpenSession:
    if link.until:  # 0 is allowed, and opens the protocol without its workload
        raise BadInput(f"{name} has no script, so until names no step")
    protocol = catalog.load(name)
    setup = parse_settings([*link.set], "set")
    nodes = create_nodes(protocol, setup)
    if link.until is None and not link.model:  # only free play submits the default workload
        return OpenSession.free_play(protocol, setup)
    session = start_free_play(protocol, setup, _parse_assumptions(link.model).over(protocol, nodes))
    return OpenSession(session, None, Journal.begin(session, None))


def _parse_assumptions(pairs: Sequence[str]) -> Assumptions:
    try:
        given = {name: json.loads(value) for name, _, value in (p.partition("=") for p in pairs)}
        return msgspec.convert(given, Assumptions)
    except (ValueError, RecursionError, msgspec.ValidationError) as error:
        raise BadInput(f"its model can't be read: {error}") from None


def _replay(
    lines: Sequence[str], run: Callable[[str, float], None], count_events: Callable[[], int]
) -> str:
    """Run the lines until one fails or a bound is reached, and say why it stopped.

    `run` executes one line before a deadline, and `count_events` returns the steps taken so far.
    The result is "" if all lines ran.
    """
    deadline = monotonic() + MAX_SECONDS
    for number, line in enumerate(lines, 1):
        try:
            _check_length(line, count_events())
            run(line, deadline)
        except BadInput as error:
            return f"The link stops at command {number} of {len(lines)}: {error.sentence}"
    return ""


def _run_command(session: Session, line: str, deadline: float) -> None:
    def refuse(_: int, error: BadInput) -> None:
        raise error

    _finish(LongTask(line, 0, execute_all(session, [parse(line)], refuse)), deadline)


def _check_length(lines: str, events: int) -> None:
    """Raise BadInput if these commands, after `events` earlier events, may exceed the bounds."""
    for line in lines.splitlines():
        try:
            command = parse(line)
        except BadInput:  # such as a comparison's "next"; running a real error reports it
            continue
        if isinstance(command, c.RunCommand) and command.policy == "bivalent":
            raise BadInput("run bivalent searches at every event, which a link may not ask for")
        events += estimate_steps(command)
        if events > MAX_STEPS:
            raise BadInput(f"a link replays at most {MAX_STEPS:,} events")


def _finish(task: LongTask[Any], deadline: float) -> None:
    """Run a task to its end. Raises BadInput if the deadline comes first."""
    task.run_for(deadline - monotonic())
    if not task.over:
        task.end()
        raise BadInput(f"a link replays for at most {MAX_SECONDS:.0f} seconds")
