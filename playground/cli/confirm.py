"""Decides how a command line gets consent for the programs and Python files that files name."""

import re
import sys
from contextlib import AbstractContextManager
from functools import cache
from pathlib import Path

from playground import consent
from playground.cli.out import escape_controls
from playground.cli.table import COMMANDS
from playground.text.errors import BadInput

PROGRAM_COMMANDS = frozenset(
    {"open", "node", "play", "why", "export", "fuzz", "simulate", "compare", "course"}
)
"""The commands that may start an external program."""

SCRIPT_COMMANDS = frozenset({"check", "play", "why", "export", "course", "grade"})
"""The commands that take no Python file. One among their arguments has come from a pattern."""

WORKERLESS_COMMANDS = frozenset({"check", "play", "why", "export"})
"""The commands that start no worker process, and so can wait to see if they need a sibling."""

TRUSTING_COMMANDS = frozenset({"grade", "serve", "site"})
"""The commands that trust the scripts that they are given. `grade` guards the other files."""


def remove_flag(arguments: list[str]) -> list[str]:
    """Return a command line without --allow-programs. Words after -- belong to a program."""
    end = arguments.index("--") if "--" in arguments else len(arguments)
    return [word for word in arguments[:end] if word != consent.FLAG] + arguments[end:]


def policy_for(arguments: list[str]) -> AbstractContextManager[None]:
    """Return a context manager that sets what this command line may run.

    Raises BadInput if --allow-programs is given to one of the TRUSTING_COMMANDS.
    """
    first = next((word for word in arguments if not word.startswith("-")), "open")
    command = first if first in COMMANDS else "open"
    flagged = remove_flag(arguments) != arguments
    named = [] if command in SCRIPT_COMMANDS else _list_python_files(arguments)
    never = f"{command} never starts a program"
    ban = "" if command in PROGRAM_COMMANDS else f"{never}, but play and fuzz do"
    if command in TRUSTING_COMMANDS:
        if flagged:
            raise BadInput(f"{never}; leave out {consent.FLAG}")
        return consent.set_policy(everything=True, ask=_ask_consent, ban=ban, named=named)
    has_workers = command not in WORKERLESS_COMMANDS
    # With the cache, a refusal holds for all the scripts that name one file.
    return consent.set_policy(flagged, cache(_ask_consent), ban, named, has_workers)


def _list_python_files(arguments: list[str]) -> list[Path]:
    """Return the paths that arguments may mean, also in values such as `--vary net=a.py,b.py`."""
    words = [*arguments, *(part for word in arguments for part in re.split("[=,]", word))]
    return [Path(word) for word in words if word.lower().endswith(".py")]


def _ask_consent(request: consent.ConsentRequest) -> bool:
    if not all(stream and stream.isatty() for stream in (sys.stdin, sys.stderr)):
        return False
    sys.stderr.write(
        f"This would {escape_controls(request.action)}, with your permissions.\n"
        "Allow it from now on? [y/N] "
    )
    sys.stderr.flush()
    answer = sys.stdin.readline()
    sys.stderr.write("\r" if answer else "")  # a progress bar can't see the echo of the line's end
    return answer.strip().lower() in ("y", "yes")
