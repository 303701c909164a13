"""The progress bar of all commands. A thread draws it, so that it moves during one long call."""

import os
import sys
from collections.abc import Callable
from functools import partial
from threading import RLock, Timer
from typing import Self

from playground.cli.out import is_terminal, result_stream

DELAY_SECONDS = 1.0
FRAME_SECONDS = 0.2  # each frame takes a few milliseconds from the work


class ProgressBar:
    """A bar on stderr, if that is a terminal, once a `with` block has taken DELAY_SECONDS."""

    def __init__(self, label: str) -> None:
        self.update(label)
        self._streams = {result_stream(), sys.stderr} if is_terminal(sys.stderr) else set()
        self._timer = Timer(DELAY_SECONDS, self._draw)
        self._lock = RLock()  # held by whoever writes to the terminal
        self._is_line_free = True  # False after a prompt, which the bar must not overwrite

    def __enter__(self) -> Self:
        if not self._streams:
            return self
        from rich import console, progress  # slow to import

        self._timed = ("{task.description}", progress.BarColumn(30), progress.TimeElapsedColumn())
        self._counts = (progress.MofNCompleteColumn(), progress.TimeRemainingColumn(), "left")
        unhooked = os.fdopen(sys.stderr.fileno(), "w", encoding=sys.stderr.encoding, closefd=False)
        self._bar = progress.Progress(
            console=console.Console(file=unhooked),
            auto_refresh=False,
            transient=True,
            redirect_stdout=False,
            redirect_stderr=False,
        )
        self._bar.add_task("")
        for stream in self._streams:  # Rich's own redirection would reformat and reroute the text
            vars(stream)["write"] = partial(self._write_above, stream.write)
        self._timer.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._timer.cancel()
        for stream in self._streams:
            stream.write("")  # erases the bar
            del stream.write

    def update(self, label: object, done: int = 0, total: int = 0) -> None:
        self._state = (str(label), done, total if total > 1 else None)

    def _write_above(self, write: Callable[[str], int], text: str) -> int:
        with self._lock:
            self._bar.live.stop()
            self._is_line_free = text.endswith(("\n", "\r")) if text else self._is_line_free
            return write(text)

    def _draw(self) -> None:
        bar = self._bar
        [task] = bar.tasks
        while not self._timer.finished.wait(FRAME_SECONDS):
            label, done, task.total = self._state
            bar.columns = (*self._timed, *self._counts) if task.total else self._timed
            bar.update(task.id, description=label, completed=done)
            with self._lock:
                if self._is_line_free and _is_in_foreground() and not self._timer.finished.is_set():
                    bar.start()
                    bar.console.show_cursor()  # or a shell would lack it after Ctrl-Z
                    bar.refresh()
                    print(end="\r", file=bar.console.file, flush=True)  # or ^C could wrap the line


def _is_in_foreground() -> bool:
    """Check that the terminal's last line is ours, and not a shell's prompt."""
    try:
        return sys.platform == "win32" or os.tcgetpgrp(sys.stderr.fileno()) == os.getpgrp()
    except OSError:  # it is another session's terminal, or has been closed
        return False
