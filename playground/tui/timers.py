"""A holder for a timer that is started and stopped repeatedly."""

from textual.timer import Timer


class TimerSlot:
    """Holds at most one timer. It is true from `set` until `stop`."""

    _timer: Timer | None = None

    def __bool__(self) -> bool:
        return self._timer is not None

    def set(self, timer: Timer) -> None:
        self.stop()
        self._timer = timer

    def stop(self) -> None:
        if self._timer is not None:
            self._timer.stop()
            self._timer = None
