"""Opens a run for the line mode, and feeds it the lines from a terminal or a pipe."""

import sys
from contextlib import closing, suppress
from typing import Any

from playground.catalog import comparisons, courses
from playground.catalog.parts import Until
from playground.cli.line_mode.controls import Controls
from playground.cli.line_mode.reports import Reporter
from playground.cli.line_mode.voice import recite, say
from playground.cli.line_mode.words import Quit, Words
from playground.cli.out import EXIT_OK
from playground.player import host
from playground.player.action_ids import ActionId
from playground.player.earlier_attempts import open_or_resume
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume_latest
from playground.shell import quote
from playground.text.errors import BadInput

PROMPT = "> "

ACTION_WORDS = {
    "return": "back",  # aloud, "return" would be the key
    "hold": "release",  # advice names this key only for a held message
    "again": "goto 0",
    "properties": "state",
    "command": "",
}
"""What to type for those actions of the screen whose id is not the word."""


class LineHost(host.Host):
    """Makes the narrator name words to type where the screen names keys."""

    hidden = frozenset({"menu", "app.following"})
    reload_advice = "open it by its name"

    def name_action(self, id: ActionId) -> str | None:
        return ACTION_WORDS.get(id, id)


def run(name: str | None, resume: bool, until: Until | None, setup: dict[str, Any]) -> int:
    """Play until the input ends. Raises BadInput, in a pipe also for the first bad command."""
    previous = host.current
    host.current = LineHost()
    try:
        with suppress(Quit, EOFError):
            _play(name, resume, until, setup)
    finally:
        host.current = previous
    return EXIT_OK


def _play(name: str | None, resume: bool, until: Until | None, setup: dict[str, Any]) -> None:
    is_typed = sys.stdin is not None and sys.stdin.isatty()
    opened = _resume(is_typed) if resume else _open(name, until, setup, is_typed)
    if opened.playback and opened.playback.scenario.exercise:
        raise BadInput("a tutorial teaches the screen's keys; try playground --plain tpc_happy")
    narrator = ScriptNarrator(opened)
    narrator.par.is_pending = False  # only the screen searches for it
    if not is_typed:  # a script's run and answers are not the user's progress
        opened.journal.disable()
        narrator.origin = None
    reporter = Reporter(opened, narrator)
    words = Words(opened, reporter, Controls(opened, narrator, reporter, is_typed))
    with closing(opened):
        reporter.introduce()
        if is_typed:
            _read_terminal(words, opened, narrator)
        else:
            _read_pipe(words)


def _resume(is_typed: bool) -> OpenSession:
    if not is_typed:
        raise BadInput("a session can only be resumed on a terminal")
    task = begin_resume_latest()
    task.finish()
    return OpenSession.from_journal(task)


def _open(
    name: str | None, until: Until | None, setup: dict[str, Any], is_typed: bool
) -> OpenSession:
    if name is None:
        example = "playground --plain tpc_happy; playground list shows the names"
        raise BadInput(f"the line mode has no menu, so give a name, as in {example}")
    if comparisons.exists(name):
        instead = f"playground play --verbose {quote(name)}"
        raise BadInput(f"a comparison can't be played line by line; {instead} prints it")
    if courses.exists(name):
        instead = f"playground course --text --verbose {quote(name)}"
        raise BadInput(f"a course can't be played line by line; {instead} prints it")
    if is_typed and until is None and not setup:
        return open_or_resume(name, None)
    return OpenSession.open(name, until, setup)


def _read_terminal(words: Words, opened: OpenSession, narrator: ScriptNarrator) -> None:
    with suppress(ImportError):  # Windows edits lines without it
        import readline  # noqa: F401 - it gives `input` a history
    while True:
        try:
            words.execute(input(PROMPT))
        except BadInput as error:
            recite(f"Error: {error.brief}")
        except UnicodeError:
            recite(f"Error: the line is not in the terminal's encoding, {sys.stdin.encoding}")
        narrator.record_progress()
        if opened.journal.error:
            say('This run is not being recorded; "save" keeps it.')


def _read_pipe(words: Words) -> None:
    for number, data in enumerate(sys.stdin.buffer if sys.stdin else (), 1):
        try:
            typed = data.decode("utf-8-sig").strip()
            recite(PROMPT + (typed or "next"))
            words.execute(typed)
        except UnicodeDecodeError:
            raise BadInput(f"line {number} is not in UTF-8") from None
        except BadInput as error:
            raise BadInput(f"line {number}: {error}") from None
        sys.stdout.flush()  # another program may wait for the answer
