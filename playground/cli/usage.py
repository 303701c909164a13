"""Sentences about mistakes in the options of a command line."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator
from typing import Any

import typer
from typer._click.exceptions import NoSuchOption

from playground.catalog.settings import SIZE_WORDS
from playground.text.errors import nearest_name

FAULT_FLAGS = (
    ("--crash", "--crashes"),
    ("--loss", "--losses", "--drop", "--drops"),
    ("--duplicate", "--duplicates", "--copy", "--copies"),
    ("--recover", "--recovery", "--recoveries"),
    ("--timer", "--timers", "--timeout", "--timeouts"),
    ("--forge", "--forgery", "--forgeries"),
    ("--corrupt", "--traitor", "--traitors"),
    ("--drift", "--drifts"),
)
"""The spellings that users try for each kind of fault. Search and simulate take different ones."""


def describe_repeats(command: Any, ctx: Any, arguments: list[str]) -> Iterator[str]:
    """Yield a warning for each option that takes one value and is given several."""
    # Click's parser returns each option's last value, the other arguments, and an entry for every
    # use of an option.
    values, _, given = command.make_parser(ctx).parse_args(args=list(arguments))
    for option, times in Counter(given).items():
        if times > 1 and not (option.multiple or option.is_flag):
            flag = long_flags(option)[0]
            last = values[option.name]
            yield f"{flag} is given {times} times but takes one value; using the last, {last!r}"


def describe_usage_error(bad: typer.TyperException) -> str:
    """Turn a Typer usage error into one sentence that points to --help.

    Apart from an unknown option, Typer's errors have only a message, so that is reworded.
    """
    ctx = getattr(bad, "ctx", None)
    message = bad.format_message().rstrip(".")
    options = ctx.command.get_params(ctx) if ctx else ()
    flags = [flag for option in options for flag in long_flags(option)]
    if isinstance(bad, NoSuchOption) and ctx:
        message = bad.message + _suggest_flag(bad.option_name, flags, ctx.info_name)
    for name, words in (("float", "a number"), ("integer", "an integer"), ("int", "an integer")):
        message = re.sub(f"a valid {name}( range)?", words, message)
    message = re.sub(
        r"Got unexpected extra argument\(s\) \((.*)\)", r"unexpected argument \1", message
    )
    if "--set" in flags and re.match(r"unexpected argument (\w+=|(with )?\d+( \w+)?$)", message):
        message += " (write each setting as --set NAME=VALUE)"
    elif message == "unexpected argument lecture":
        message += " (open the lesson, then press L)"
    elif ctx and ctx.command.name == "open" and message.startswith("unexpected argument"):
        message += " (playground list WORDS finds lessons)"
    message = message[:1].lower() + message[1:]
    return f"{message}; try {ctx.command_path.strip()} --help" if ctx else message


def long_flags(option: Any) -> list[str]:
    return [flag for flag in option.opts if flag.startswith("--")]


def _suggest_flag(typed: str, flags: Collection[str], command: str) -> str:
    """Return advice in parentheses for a flag that a command does not have, or ""."""
    # In a command that has no bound on timers, a timeout can only mean its time limit.
    if typed.startswith("--timeout") and "--time" in flags and "--timers" not in flags:
        return " (did you mean --time?)"
    if typed == "--set" or (typed.lstrip("-") in SIZE_WORDS and "--nodes" not in flags):
        return " (settings follow a protocol, as in playground raft --set n=5)"
    if typed == "--week" and command == "course":
        return " (choose it in the course's list; only export takes --week)"
    for spellings in FAULT_FLAGS:
        if typed in spellings:
            return _advise_on_fault(spellings, flags, command)
    closest = nearest_name(typed.lstrip("-"), [flag.lstrip("-") for flag in flags])
    return f" (did you mean --{closest}?)" if closest else ""


def _advise_on_fault(spellings: Collection[str], flags: Collection[str], command: str) -> str:
    if accepted := [flag for flag in flags if flag in spellings]:
        return f" (did you mean {accepted[0]}?)"
    if command == "fuzz":
        return " (fuzz injects every fault that the model allows; search takes bounds on them)"
    return " (search takes a bound on this kind of fault)"
