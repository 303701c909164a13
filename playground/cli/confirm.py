"""Decides how a command line may get consent to start the programs that files name."""

from __future__ import annotations

import sys
from contextlib import AbstractContextManager

from playground import consent
from playground.cli.out import escape_controls, is_in_browser
from playground.cli.table import COMMANDS
from playground.text.errors import BadInput

PROGRAM_COMMANDS = frozenset(
    {"open", "node", "play", "why", "export", "fuzz", "simulate", "compare", "course"}
)
"""The commands that may start an external program."""


def remove_flag(arguments: list[str]) -> list[str]:
    """Return a command line without --allow-programs. Words after -- belong to a program."""
    end = arguments.index("--") if "--" in arguments else len(arguments)
    return [word for word in arguments[:end] if word != consent.FLAG] + arguments[end:]


def policy_for(arguments: list[str]) -> AbstractContextManager[None]:
    """Return a context manager that sets whether this command line may start external programs.

    Raises BadInput if --allow-programs is given to a command that never starts programs.
    """
    first = next((word for word in arguments if not word.startswith("-")), "open")
    command = first if first in COMMANDS else "open"
    flagged = remove_flag(arguments) != arguments
    if command not in PROGRAM_COMMANDS:
        never = f"{command} never starts a program"
        if flagged:
            raise BadInput(f"{never}; leave out {consent.FLAG}")
        return consent.set_policy(advice=f"{never}, but play and fuzz do")
    if is_in_browser():
        return consent.set_policy(advice="a session in a browser never starts one")
    return consent.set_policy(flagged, _ask_consent, f"if you trust it, add {consent.FLAG}")


def _ask_consent(command: str) -> bool:
    if not all(stream and stream.isatty() for stream in (sys.stdin, sys.stderr)):
        return False
    sys.stderr.write(
        f"This would start the program {escape_controls(command)}, "
        "with your permissions.\nStart it? [y/N] "
    )
    sys.stderr.flush()
    return sys.stdin.readline().strip().lower() in ("y", "yes")
