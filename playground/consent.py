"""Which programs this process may start.  By default, none.

A scenario, comparison, course or journal can name a program, and a program can do anything.  So
only the code that knows what the user asked for grants consent, and no child process inherits it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from playground.text.errors import BadInput, Place

FLAG = "--allow-programs"


class NotAllowed(BadInput):
    """A file names a program that the user has not agreed to run."""

    def at(self, place: Place) -> BadInput:
        return self if self.place else NotAllowed(self.sentence, place)


@dataclass
class _Policy:
    paths: set[Path] = field(default_factory=set)
    everything: bool = False
    ask: Callable[[Path], bool] | None = None
    advice: str = "programs cannot be started from here"


_policies = [_Policy()]


@contextmanager
def set_policy(
    everything: bool = False, ask: Callable[[Path], bool] | None = None, advice: str = ""
) -> Iterator[None]:
    """Replace all earlier consent within this block.  Without arguments, nothing is allowed."""
    _policies.append(_Policy(set(), everything, ask, advice or _Policy.advice))
    try:
        yield
    finally:
        _policies.pop()


def allow(path: Path) -> None:
    """Allow a program that the user has named."""
    _policies[-1].paths.add(path.resolve())


def stop_asking() -> None:
    """Refuse instead of asking from now on, because the terminal is in use."""
    if _policies[-1].ask is not None:
        _policies[-1].ask = None
        _policies[-1].advice = f"if you trust it, quit and run playground {FLAG}"


def require(path: Path) -> None:
    """Raise NotAllowed unless the user has agreed, or agrees now."""
    current, path = _policies[-1], path.resolve()
    if current.everything or path in current.paths:
        return
    if current.ask is None or not current.ask(path):
        raise NotAllowed(f"refusing to start the program {path}; {current.advice}")
    current.paths.add(path)
