"""The journal: every command goes to disk at once, so a killed terminal loses nothing.

A journal is a text file with a JSON header that describes the session, followed by one command per
line. Two kinds of line are no commands: they record the position in a script, and that several
steps are one command of the user (see SCRIPT_PREFIX and JOIN_PREFIX). Resuming executes the lines
again. A line that a crash truncated is ignored.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import msgspec
import tomli

from playground.catalog import catalog, scenario, stored_names
from playground.catalog.program_names import is_program, restore_setup
from playground.catalog.scenario import Assumptions, assumptions_of
from playground.session.demo import start_free_play
from playground.session.journal.last_session import (
    DAMAGED_BYTES,
    JOIN_PREFIX,
    SCRIPT_PREFIX,
    folder,
    is_alive,
    read,
)
from playground.session.long_run import Cancelled, LongTask, Slices, execute_all
from playground.session.playback.playback import Playback
from playground.session.playback.portable import stamp_setup
from playground.session.session import Session
from playground.text.errors import BadInput, Place
from playground.text.grammar import parse
from playground.text.locks import try_lock
from playground.text.writing import write_text

FORMAT = 2
"""The version of the header. The first had no number, and named an included lesson by its path."""

MAX_JOURNALS = 20
"""The number of journals to keep. Starting a new one deletes older ones that are not in use."""

MAX_OLD_ATTEMPTS = 100
"""The number of older journals to keep because they play a challenge, which may be homework."""


class Journal:
    """Records a session's commands. After a disk error the session continues without a journal, and
    `problem` gives the reason.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.problem: str | None = None
        self._file: int | None = None
        self._inherited_lines = 1  # the header, and the lines that another journal has too

    @classmethod
    def begin(
        cls,
        session: Session,
        playback: Playback | None,
        where: Path | None = None,
        past: Iterable[str] = (),
    ) -> Journal:
        """Start a journal with the lines in `past`, in `where` or else the user's data folder."""
        where = where or folder()
        journal = cls(where / _new_name())
        try:
            where.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            journal._give_up(error)
            return journal
        journal._open()
        journal._write(json.dumps(_build_header(session, playback)))
        if journal.writing:
            _delete_oldest(where)
        else:  # an empty file would count among the journals to keep, and displace a real one
            with suppress(OSError):
                journal.path.unlink()
        for line in past:
            journal._write(line)
        session.listeners.append(journal._write)
        return journal

    @classmethod
    def resume(cls, resumed: ResumedSession) -> Journal:
        """Continue the journal of a resumed session. Start a new one if the old one was only partly
        replayed or another session is using it.
        """
        journal = cls(resumed.path)
        if not resumed.problem and journal._open():
            journal._cut_torn_line()
            resumed.session.listeners.append(journal._write)
            return journal
        new = cls.begin(resumed.session, resumed.playback, resumed.path.parent, resumed.lines)
        new._inherited_lines += len(resumed.lines)
        return new

    def record_script(self, done: int, first: int) -> None:
        """Record that `done` script steps have run; the last began after session step `first`."""
        self._write(f"{SCRIPT_PREFIX}{done} {first}")

    def join(self, first: int) -> None:
        """Record that all steps after `first` belong to one user command."""
        self._write(f"{JOIN_PREFIX}{first}")

    @property
    def writing(self) -> bool:
        return self._file is not None

    def renew(self) -> None:
        """Make this the newest journal, which `--resume` continues."""
        others = self.path.parent.glob("*.journal")  # their names are times, so they sort by age
        if self._file is not None and any(other > self.path for other in others):
            self._close_file()  # Windows does not rename an open file
            with suppress(OSError):
                self.path = self.path.rename(self.path.with_name(_new_name()))
            self._open()

    def discard(self) -> None:
        """Close and delete a journal that another one replaces."""
        if self.writing:
            self.close()
            with suppress(OSError):
                self.path.unlink()

    def close(self) -> None:
        """Close the journal, and delete it if it has no commands of its own."""
        if self.writing:
            self._close_file()
            with suppress(OSError):  # another process may have deleted it
                if self.path.read_bytes().count(b"\n") <= self._inherited_lines:
                    self.path.unlink()

    def _open(self) -> bool:
        """Open and lock the file, and return whether that succeeded."""
        try:
            flags = os.O_WRONLY | os.O_CREAT | os.O_APPEND | getattr(os, "O_BINARY", 0)
            self._file = os.open(self.path, flags, 0o600)
            if not try_lock(self._file):
                raise OSError(0, "another session is using it")
        except OSError as error:
            self._give_up(error)
            return False
        return True

    def _cut_torn_line(self) -> None:
        """Remove a truncated last line, which would corrupt the next one."""
        assert self._file is not None
        try:
            if self.path.is_file():
                os.ftruncate(self._file, self.path.read_bytes().rfind(b"\n") + 1)
        except OSError as error:
            self._give_up(error)

    def _write(self, line: str) -> None:
        if self._file is None:
            return
        data = line.encode(errors="backslashreplace") + b"\n"
        try:
            if os.write(self._file, data) < len(data):
                raise OSError(0, "no space is left")
        except OSError as error:
            self._give_up(error)

    def _close_file(self) -> None:
        if self._file is not None:
            os.close(self._file)
            self._file = None

    def _give_up(self, error: OSError) -> None:
        self._close_file()
        reason = error.strerror
        self.problem = f"the journal {self.path} can't be written ({reason}); play continues"


def _delete_oldest(where: Path) -> None:
    older = sorted(where.glob("*.journal"))[:-MAX_JOURNALS]
    attempts = [path for path in older if _plays_challenge(path)]
    for old in set(older) - set(attempts[-MAX_OLD_ATTEMPTS:]):
        with suppress(OSError):  # already deleted or, on Windows, open elsewhere
            if not is_alive(old):
                old.unlink()


def _plays_challenge(path: Path) -> bool:
    try:
        header, _ = read(path)
        return "challenge" in tomli.loads(header["source"])
    except (OSError, ValueError, KeyError, TypeError):  # free play has no source
        return False


def _new_name() -> str:
    return f"{datetime.now():%Y%m%d-%H%M%S-%f}.journal"


def rewrite(path: Path, header: dict[str, Any], lines: Sequence[str]) -> Path:
    """Replace a journal, or write a new one if a session is using it, and return the result's path.

    Raises BadInput.
    """
    if is_alive(path):
        path = path.with_name(_new_name())
        with suppress(OSError):  # writing reports it
            path.touch(0o600)
    write_text("".join(f"{line}\n" for line in (json.dumps(header), *lines)), path)
    return path


class ResumedSession(NamedTuple):
    """A session restored from its journal. `problem` says why the replay stopped early, for example
    because the protocol has changed.
    """

    path: Path
    session: Session
    playback: Playback | None
    lines: list[str]  # the lines that were replayed
    problem: str | None


def begin_resume(path: Path) -> LongTask[ResumedSession]:
    """Return a task that replays a journal. If stopped, its result is the session so far. Raises
    BadInput if the journal can't be read.
    """
    try:
        header, lines = read(path)
    except (OSError, ValueError) as error:
        raise BadInput(f"this journal can't be read: {error}", Place(str(path))) from None
    session, playback = _open_session(header)
    parts = _replay_lines(path, session, playback, lines)
    return LongTask(str(header.get("title")), sum(map(_estimate_steps, lines)), parts)


def _replay_lines(
    path: Path, session: Session, playback: Playback | None, lines: Sequence[str]
) -> Slices[ResumedSession]:
    """Execute the lines up to the first that fails, or until the task is cancelled."""
    replayed: list[str] = []
    problem = None
    done = 0
    left = len(lines)
    session.listeners.append(replayed.append)
    try:
        yield 0
        for line in lines:
            if not line.isascii() and DAMAGED_BYTES.search(line):
                raise BadInput(f"{line!a} is damaged")
            if line.startswith(SCRIPT_PREFIX):
                _restore_script_position(playback, line)
                replayed.append(line)
            elif joined := re.fullmatch(f"{JOIN_PREFIX}([0-9]{{1,9}})", line):
                session.history.branch.join(int(joined[1]), session.state.step)
                replayed.append(line)
            else:
                yield from execute_all(session, [parse(line)], _refuse, done)
            done += _estimate_steps(line)
            left -= 1
    except BadInput as error:
        problem = f"{left} of {len(lines)} lines can't be replayed: {error}"
    except Cancelled:
        problem = (
            f"stopped at event {session.state.step:,}; the rest stays in {path}, and if "
            "you quit without a new event, you can resume all of it later"
        )
    session.listeners.remove(replayed.append)
    return ResumedSession(path, session, playback, replayed, problem)


def _refuse(_: int, error: BadInput) -> None:
    raise error


def _restore_script_position(playback: Playback | None, line: str) -> None:
    place = re.fullmatch(r"([0-9]{1,9}) ([0-9]{1,9})", line.removeprefix(SCRIPT_PREFIX))
    if place is None:
        raise BadInput(f"{line!r} is not a valid journal line")
    if playback:
        playback.mark(int(place[1]), int(place[2]))


def _estimate_steps(line: str) -> int:
    """Estimate the steps of a line for the progress bar, without the cost of parsing it."""
    if line.startswith((SCRIPT_PREFIX, JOIN_PREFIX)):
        return 0
    run = re.search(r"(?:fifo|live|random|bivalent) (\d{1,18})$", line)
    return int(run.group(1)) if run else 1


def resume(path: Path) -> ResumedSession:
    """Restore a session up to the last complete line of its journal. Raises BadInput."""
    resumed = begin_resume(path).finish()
    assert resumed is not None, "it was not stopped"
    return resumed


class JournalFollower:
    """A copy of a session that another process is still writing to its journal."""

    def __init__(self, path: Path) -> None:
        """Start before the first command.  Raises BadInput."""
        self._path = path
        self._offset = 0
        header = self._read(None)[0]
        self._offset = len(header.encode()) + 1
        try:
            self.session, self.playback = _open_session(json.loads(header))
        except ValueError:
            raise BadInput("its journal is damaged") from None

    def replay(self, size: int) -> None:
        """Catch up with the first `size` bytes of the journal.  Raises BadInput."""
        if size > self._offset:
            lines = [line for line in self._read(size - self._offset) if line]
            self._offset = size
            task = LongTask("", 0, _replay_lines(self._path, self.session, self.playback, lines))
            if (resumed := task.finish()) and resumed.problem:
                raise BadInput(resumed.problem)

    def _read(self, size: int | None) -> list[str]:
        try:
            with self._path.open("rb") as file:
                file.seek(self._offset)
                return file.read(size).decode(errors="replace").split("\n")
        except OSError as error:
            raise BadInput(f"its journal can't be read: {error.strerror}") from None


def _build_header(session: Session, playback: Playback | None) -> dict[str, Any]:
    script = stored_names.name_script(playback.file.path) if playback else None
    return {
        "format": FORMAT,
        "title": playback.scenario.title if playback else session.protocol.title,
        "scenario": script,
        "source": playback.file.source if playback else None,
        "protocol": stored_names.name_protocol(session.protocol.place),
        "setup": stamp_setup(session.protocol, session.setup),
        "model": msgspec.to_builtins(assumptions_of(session.world.rules.model)),
    }


def find_script(header: dict[str, Any]) -> Path:
    """Return the present file of the scenario that a journal plays. Raises TypeError if none."""
    stored = os.fspath(header["scenario"])
    is_old = "format" not in header
    return stored_names.locate_script(stored_names.recognize_script(stored) if is_old else stored)


def list_journals(script: Path) -> list[Path]:
    """Return the journals that play a scenario's file, newest first."""
    found = []
    for path in sorted(folder().glob("*.journal"), reverse=True):
        with suppress(OSError, ValueError, KeyError, TypeError):  # damaged, or free play
            header, _ = read(path)
            if find_script(header).resolve() == script.resolve():
                found.append(path)
    return found


def _open_session(header: dict[str, Any]) -> tuple[Session, Playback | None]:
    """Create the session for a header. Use its copy of the scenario, as the file may differ."""
    try:
        if header["scenario"]:
            file = scenario.parse(header["source"], find_script(header))
            if is_program(file.scenario.protocol):  # only the header may name the shims' version
                file.scenario.setup = restore_setup(file.scenario.protocol, header["setup"])
            playback = Playback(file)
            return playback.session, playback
        protocol = catalog.load(stored_names.recognize_protocol(header["protocol"]))
        setup = restore_setup(protocol.name, header["setup"])
        model = msgspec.convert(header["model"], Assumptions).over(protocol, protocol.setup(setup))
        return start_free_play(protocol, setup, model), None
    except (KeyError, TypeError, AttributeError, msgspec.ValidationError) as error:
        raise BadInput(f"this is not a journal: {error}") from None
