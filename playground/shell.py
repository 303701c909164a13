"""Quotes the commands that messages suggest, for the shell in which the user will type them.

A command that the playground stores or reads again must mean the same on every system. Such a
command is written with `shlex` instead, and passes through `requote` if it is also suggested.
"""

import os
import re
import shlex
from collections.abc import Iterable
from contextlib import suppress
from enum import Enum, auto
from functools import cache


class Shell(Enum):
    POSIX = auto()  # also fish, and Git Bash on Windows
    CMD = auto()
    POWERSHELL = auto()  # from version 7.3 on
    WINDOWS_POWERSHELL = auto()  # version 5.1, which comes with Windows


_SHELLS_BY_PROGRAM = {
    "cmd.exe": Shell.CMD,
    "pwsh.exe": Shell.POWERSHELL,
    "powershell.exe": Shell.WINDOWS_POWERSHELL,
    **dict.fromkeys(("bash.exe", "sh.exe", "zsh.exe", "fish.exe"), Shell.POSIX),
}

# PowerShell splits a word that begins with a hyphen at a dot or a colon.
_BARE_ON_WINDOWS = r"[\w-]+|[\w./\\][\w./\\:=+-]*"
# Between double quotes, cmd or PowerShell gives these a meaning.
_SPECIAL_IN_DOUBLE_QUOTES = r'["“”„$`%]|\\$|^$'


def quote(word: object, shell: Shell | None = None) -> str:
    """Write one argument of a command, by default for the user's shell."""
    text = str(word)
    shell = shell or detect_shell()
    if shell is Shell.POSIX:
        return _quote_for_posix(text)
    if re.fullmatch(_BARE_ON_WINDOWS, text):
        return text
    # A batch file can make PowerShell look like cmd, so a form that both read is preferred.
    if not re.search(_SPECIAL_IN_DOUBLE_QUOTES, text):
        return f'"{text}"'
    if shell is Shell.CMD:
        return _quote_for_cmd(text)
    if shell is Shell.WINDOWS_POWERSHELL:  # it passes double quotes on without escaping them
        text = re.sub(r'(\\*)"', r'\1\1\\"', text) or '""'
    return "'" + re.sub("['‘’‚‛]", r"\g<0>\g<0>", text) + "'"  # noqa: RUF001 - all end a string


def join(words: Iterable[object]) -> str:
    """Write a command, or some of its arguments, for the user's shell."""
    return " ".join(map(quote, words))


def requote(portable: str) -> str:
    """Rewrite a command from the syntax of `shlex` for the user's shell."""
    try:
        return join(shlex.split(portable))
    except ValueError:  # a protocol's author has left a quote open
        return portable


def chain_commands(*commands: Iterable[object]) -> str:
    """Write commands that run one after another. Their programs may be given by any path."""
    lines = [*map(join, commands)]
    if detect_shell() in (Shell.POSIX, Shell.CMD):
        return " && ".join(lines)
    # PowerShell runs a quoted path only after &, and its version 5.1 has no &&.
    return "; ".join(f"& {line}" for line in lines)


@cache
def detect_shell() -> Shell:
    """Return the kind of shell that started this process. Only Windows needs a search."""
    if os.name != "nt":
        return Shell.POSIX
    import psutil

    # No variable names the shell: cmd and PowerShell each inherit those of the other.
    with suppress(psutil.Error):
        for ancestor in psutil.Process().parents():
            if shell := _SHELLS_BY_PROGRAM.get(ancestor.name().lower()):
                return shell
    return Shell.POSIX if "MSYSTEM" in os.environ else Shell.WINDOWS_POWERSHELL


def _quote_for_posix(text: str) -> str:
    if text.startswith(("=", "%")) and shlex.quote(text) == text:
        return f"'{text}'"  # zsh expands =ls, and fish %self
    # Between single quotes, fish reads a backslash before another or before a quote as an escape.
    pieces = re.split(r"\\(?=[\\']|\Z)", text)
    return r"\\".join(shlex.quote(piece) if piece else "" for piece in pieces) or "''"


def _quote_for_cmd(text: str) -> str:
    """Follow the C runtime's rules, and put each % outside the quotes, where ^ can escape it."""
    doubled = re.sub(r'(\\+)(?=["%]|\Z)', r"\1\1", text)
    return '"' + doubled.replace('"', '""').replace("%", '"^%"') + '"'
