"""Which programs this process may start.  By default, none.

A scenario, comparison, course or journal can name a program, and a program can do anything.  So
only the code that knows what the user asked for grants consent, and no child process inherits it.
"""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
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
    commands: set[str] = field(default_factory=set)
    everything: bool = False
    ask: Callable[[str], bool] | None = None
    advice: str = "programs cannot be started from here"


_policies = [_Policy()]


@contextmanager
def set_policy(
    everything: bool = False, ask: Callable[[str], bool] | None = None, advice: str = ""
) -> Iterator[None]:
    """Replace all earlier consent within this block.  Without arguments, nothing is allowed."""
    _policies.append(_Policy(set(), everything, ask, advice or _Policy.advice))
    try:
        yield
    finally:
        _policies.pop()


def _format_command(path: Path, arguments: Sequence[str]) -> str:
    """Consent covers a whole command line, because arguments can make a shell do anything."""
    return shlex.join([str(path.resolve()), *arguments])


def allow(path: Path, arguments: Sequence[str] = ()) -> None:
    """Allow a program that the user has named."""
    _policies[-1].commands.add(_format_command(path, arguments))


def stop_asking() -> None:
    """Refuse instead of asking from now on, because the terminal is in use."""
    if _policies[-1].ask is not None:
        _policies[-1].ask = None
        _policies[-1].advice = f"if you trust it, quit and run playground {FLAG}"


def require(path: Path, arguments: Sequence[str] = ()) -> None:
    """Raise NotAllowed unless the user has agreed, or agrees now."""
    current = _policies[-1]
    command = _format_command(path, arguments)
    if current.everything or command in current.commands:
        return
    if current.ask is None or not current.ask(command):
        raise NotAllowed(f"refusing to start the program {command}; {current.advice}")
    current.commands.add(command)
