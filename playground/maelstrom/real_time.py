"""A running program whose clock cannot be controlled.

Nothing tells when such a program has finished reacting, so that is guessed from its output. After
an input it gets REPLY_SECONDS to begin printing. The reaction then ends at the first pause of
QUIET_SECONDS, or after another REPLY_SECONDS. Later output belongs to the next reaction.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from math import inf
from pathlib import Path
from time import monotonic

from playground.maelstrom.errors import ProcessFailed
from playground.maelstrom.process import (
    LIMITS,
    MAX_LOG_BYTES,
    NEWLINE_LIMIT,
    SECOND,
    Process,
    Reaction,
    Stimulus,
    Wait,
)
from playground.maelstrom.usage import Usage

REPLY_SECONDS = 0.1
"""How long a reaction waits for output after an input, and the most that it lasts from then on."""

QUIET_SECONDS = 0.02
"""The pause in the output that ends a reaction. Output after it belongs to the next one."""

WAIT_SECONDS = {Wait.DEADLINE: 0.1, Wait.OUTPUT: 2.0}
"""How long each timer waits for output, since the program's real deadlines are unknown."""

LOG_MEMORY_SECONDS = 10
"""Seconds of silence after which the log no longer explains an exit."""


class RealTimeProcess(Process):
    """A program without a shim. It keeps running, and a pause in its output ends a reaction.

    is_patient  if False, a reaction is whatever the program has printed so far
    """

    def __init__(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        directory: Path | None,
    ) -> None:
        super().__init__(command, environment, directory)
        self._began = monotonic()
        self.is_patient = True
        self.usage = Usage(self._child.pid)
        self._earlier_log = ""
        self._logged = -inf

    def react(self, stimulus: Stimulus) -> Reaction:
        reaction = super().react(stimulus)
        if reaction.log:
            self._earlier_log = (self._get_earlier_log() + reaction.log)[-MAX_LOG_BYTES:]
            self._logged = monotonic()
        return reaction

    def _get_earlier_log(self) -> str:
        """Return the recent log, since a reaction may end between an error's text and the exit."""
        return self._earlier_log if monotonic() - self._logged < LOG_MEMORY_SECONDS else ""

    @property
    def outputs(self) -> tuple[int, ...]:
        """The pipes on which it prints."""
        return (self._stdout, self._stderr) if self._has_log else (self._stdout,)

    @property
    def is_congested(self) -> bool:
        """Whether some input has not fitted into its pipe."""
        return bool(self._unsent)

    def has_news(self) -> bool:
        """Return whether output is waiting on stdout.

        This also writes pending input and reads the log, since a full pipe would block the program.
        """
        self._flush()
        ready = [fd for fd, _ in self._pipes.poll(0)]
        if self._stderr in ready:
            self._read(self._stderr)
        return self._stdout in ready

    def kill(self) -> None:
        """Also end what a launcher script has started, or each run would leave that behind."""
        import psutil  # most sessions never get here

        descendants = []
        if self._child.poll() is None:
            with suppress(psutil.Error):
                descendants = psutil.Process(self._child.pid).children(recursive=True)
        super().kill()
        for each in descendants:
            with suppress(psutil.Error):
                each.kill()

    def _deliver(self) -> None:
        if self.is_patient:
            self._listen(REPLY_SECONDS)
        else:
            self._flush()
        self._await_newline()
        self._read_clock()

    def _wait(self, how: Wait) -> None:
        if self.is_patient:
            self._listen(WAIT_SECONDS[how])
        else:
            self._flush()
            self._collect()
        self._await_newline()
        self._read_clock()

    def _flush(self) -> None:
        while self._unsent and self._write():
            pass

    def _listen(self, seconds: float) -> None:
        """Wait this long for output to begin, and then for a pause in it. A program with a fast
        timer never pauses, so the second wait has a limit too.
        """
        end = monotonic() + seconds
        hard_end = inf  # set by the first output, and not put off by more
        while (left := min(end, hard_end) - monotonic()) > 0:
            while self._unsent and self._write():
                end = max(end, monotonic() + REPLY_SECONDS)
            length = len(self._output)
            milliseconds = 1 if self._unsent else left * 1000  # more input may fit soon
            self._collect(milliseconds)
            if len(self._output) > length:
                end = monotonic() + QUIET_SECONDS
                hard_end = min(hard_end, monotonic() + REPLY_SECONDS)
            if self._output.count(b"\n") > LIMITS.messages:
                return

    def _await_newline(self) -> None:
        """Wait for the newline of a whole message, if it has none. Raises ProcessFailed."""
        lines = self._output.count(b"\n")
        waited = 0.0
        while self._output.count(b"\n") == lines and self._lacks_newline():
            if self.usage.update().holdup:  # the machine may be keeping it from writing
                return
            if waited > NEWLINE_LIMIT / SECOND:
                raise ProcessFailed(self._describe_unfinished_line())
            began = monotonic()
            self._collect(QUIET_SECONDS * 1000)
            waited += min(monotonic() - began, QUIET_SECONDS)  # any more was the machine's delay

    def _describe_stuck_output(self) -> str:
        """Return "": only `_await_newline` can tell the program's delay from the machine's."""
        return ""

    def _check_output(self) -> None:
        """Refuse only an endless line. Many messages are no fault here, because they pile up while
        the user thinks.
        """
        if len(self._output) > LIMITS.output_bytes and b"\n" not in self._output:
            super()._check_output()

    def _read_clock(self) -> None:
        self._clock = int((monotonic() - self._began) * SECOND)
        # It may have timers at any time, so it always gets a deadline.
        self._deadline = self._clock + int(REPLY_SECONDS * SECOND)
