"""Tells a process that computes from one that is blocked, and from one that the machine holds up.

The status "running" is not used: on macOS, psutil reports it for every process.
"""

from contextlib import suppress
from pathlib import Path
from time import monotonic
from typing import Any

INTERVAL = 0.25
"""The seconds between two samples. A reaction that is shorter is never sampled."""

HELD_SLOWDOWN = 10
"""How much more slowly idle time counts while the machine holds a process up. It still counts, so
that a process that stays stopped is given up in the end."""

IDLE_SHARE = 0.05
STARVED_SHARE = 0.75
"""An idle process computes for less of an interval, and a starved one waits for more of it."""


class Usage:
    """Samples a process and its descendants. All values are in seconds, since the first sample.

    computed  processor time
    idle      how long they have hardly computed, without a break
    holdup    how long one of them has been stopped, or kept waiting for a processor or the disk
    """

    def __init__(self, pid: int) -> None:
        self._pid = pid
        self._sampled = monotonic()
        self._samples = 0
        self._processes: list[Any] = []
        self._times: dict[int, float] = {}
        self._delays: dict[Path, float] = {}
        self.computed = 0.0
        self.idle = 0.0
        self.holdup = 0.0
        self.threads = 0

    def update(self) -> Usage:
        """Take a sample if one is due."""
        elapsed = monotonic() - self._sampled
        if elapsed > INTERVAL:
            self._sampled += elapsed
            self._samples += 1
            used, is_held = self._sample(elapsed)
            elapsed = min(elapsed, 2 * INTERVAL)  # nothing is known about the rest of a long gap
            self.computed += used
            self.holdup = self.holdup + elapsed if is_held else 0
            is_idle = self._samples > 1 and used < IDLE_SHARE * elapsed
            idle_time = elapsed / HELD_SLOWDOWN if is_held else elapsed
            self.idle = self.idle + idle_time if is_idle else 0
        return self

    def _sample(self, elapsed: float) -> tuple[float, bool]:
        """Return the processor time since the last sample, and whether any process was held up."""
        import psutil  # most sessions never get here

        if self._samples.bit_count() == 1:  # listing is slow, so only samples 1, 2, 4, ... do it
            with suppress(psutil.Error):
                root = psutil.Process(self._pid)
                self._processes = [root, *root.children(recursive=True)]
        used = 0.0
        is_held = False
        self.threads = 0
        for process in self._processes:
            with suppress(psutil.Error, OSError), process.oneshot():
                times = process.cpu_times()
                time = times.user + times.system
                used += time - self._times.get(process.pid, time)
                self._times[process.pid] = time
                self.threads += process.num_threads()
                is_held |= process.status() in (psutil.STATUS_STOPPED, psutil.STATUS_DISK_SLEEP)
                for path in Path(f"/proc/{process.pid}/task").glob("*/schedstat"):  # only on Linux
                    # The second number is the nanoseconds that a thread has waited for a processor.
                    delay = int(path.read_bytes().split()[1]) / 1e9
                    is_held |= delay - self._delays.get(path, delay) > STARVED_SHARE * elapsed
                    self._delays[path] = delay
        return used, is_held
