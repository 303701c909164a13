"""The time limit that several searches share."""

from math import inf

from playground.checking.model_checker.timekeeping import read_clock


class Stopwatch:
    """Measures the seconds since the work began. `limit` is None if the user has set none."""

    def __init__(self, limit: float | None, spent: float = 0.0) -> None:
        self.limit = limit
        self._began = read_clock() - spent

    @property
    def elapsed(self) -> float:
        return read_clock() - self._began

    @property
    def remaining(self) -> float:
        return inf if self.limit is None else max(0.0, self.limit - self.elapsed)

    def share(self, fraction: float) -> float:
        """Return this fraction of the whole time, in seconds."""
        return inf if self.limit is None else fraction * self.limit
