"""What can go wrong with a program."""

from playground.core import NotEnabled
from playground.values import is_legible


class CannotRun(NotEnabled):
    """The program cannot take this step, for example because its toolchain is missing."""


class SlowStart(CannotRun):
    """A program in real time has not answered `init` or `topology`, perhaps for lack of time."""


class ProcessFailed(Exception):
    """A process has ended or must be stopped.  The text follows the name of its node."""


def excerpt(text: str, length: int = 60) -> str:
    """Return the start of a program's output, safe to print."""
    shown = "".join(c if is_legible(text, at) else " " for at, c in enumerate(text[:length]))
    return f"{shown}…" if len(text) > length else shown
