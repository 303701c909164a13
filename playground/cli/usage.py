"""Sentences about mistakes in the options of a command line."""

import re
from collections import Counter
from collections.abc import Collection, Iterator
from typing import Any

import typer
from typer._click.exceptions import NoSuchOption

from playground.catalog.settings import SIZE_WORDS
from playground.cli.export_names import advise_on_format
from playground.text.errors import nearest_name

FAULT_WORDS = {
    "crash crashes kill failures faults": "search takes --crashes; the screen has :crash",
    "loss losses lossy drop drops": "simulate takes --loss 0.2; the screen has :drop",
    "duplicate duplicates copy copies": "simulate takes --duplicate 0.2; the screen has :duplicate",
    "recover recovery recoveries restart": "search takes --recoveries; the screen has :recover",
    "timer timers timeout timeouts": "search takes --timers; the screen has :fire",
    "forge forgery forgeries": "search takes --forgeries; the screen has :forge",
    "corrupt traitor traitors byzantine faulty": "search takes --corrupt; the screen has :corrupt",
    "drift drifts": "search takes --drifts; the screen has :clock",
    "partition partitions cut isolate": "the screen has :cut",
    "delay delays latency reorder": "search tries every order; the screen has :hold",
}
"""The words that users try in a flag for each kind of fault, and the ways to inject that fault."""

MAELSTROM_ONLY_WORDS = (
    "key-count",
    "latency-dist",
    "log-net-recv",
    "log-net-send",
    "max-txn-length",
    "max-writes-per-key",
    "nemesis-interval",
    "test-count",
)
"""The flags of `maelstrom test` that have no counterpart, though some resemble another flag."""

PLAIN_WORDS = {
    "a valid number": "a number",
    "a valid integer": "an integer",
    "greater than or equal to": "at least",
    "less than or equal to": "at most",
}
"""What Typer demands of a value, and the same in fewer words."""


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
        advice = _suggest_flag(bad.option_name, flags, ctx.info_name)
        message = f"{bad.message} ({advice})" if advice else bad.message
    message = re.sub(r"Invalid value for '(\S+)': Input (should be [^,]*).*", r"\1 \2", message)
    for theirs, plain in PLAIN_WORDS.items():
        message = message.replace(f"should be {theirs}", f"should be {plain}")
    message = re.sub(
        r"Got unexpected extra argument\(s\) \((.*)\)", r"unexpected argument \1", message
    )
    if "--set" in flags and re.match(r"unexpected argument (\w+=|(with )?\d+( \w+)?$)", message):
        message += " (write each setting as --set NAME=VALUE)"
    elif message == "Missing option '--to'":
        message += " (name a format, as in --to svg, --to slides or --to pptx)"
    elif message == "unexpected argument lecture":
        message += " (open the lesson, then press L)"
    elif ctx and ctx.command.name == "open" and message.startswith("unexpected argument"):
        message += " (playground list WORDS finds lessons)"
    message = message[:1].lower() + message[1:]
    return f"{message}; try {ctx.command_path.strip()} --help" if ctx else message


def long_flags(option: Any) -> list[str]:
    return [flag for flag in option.opts if flag.startswith("--")]


def find_meant_flag(typed: str, flags: Collection[str]) -> str:
    """Return the flag of a command for the same fault as a guessed one, or ""."""
    # In a command that has no bound on timers, a timeout can only mean its time limit.
    if typed.startswith("--timeout") and "--time" in flags and "--timers" not in flags:
        return "--time"
    words = _find_fault(typed).split()
    return next((flag for flag in flags if flag.lstrip("-") in words), "")


def _find_fault(typed: str) -> str:
    """Return the key of FAULT_WORDS that has a word of a flag such as --drop-rate, or ""."""
    words = set(typed.split("-"))
    return next((each for each in FAULT_WORDS if not words.isdisjoint(each.split())), "")


def _suggest_flag(typed: str, flags: Collection[str], command: str) -> str:
    """Return advice for a flag that a command does not have, or ""."""
    word = typed.lstrip("-")
    if word == "log-stderr":
        return "open the run on the screen, where enter on a node lists its log"
    if word in MAELSTROM_ONLY_WORDS:
        return "this option of Maelstrom is not supported"
    if meant := find_meant_flag(typed, flags):
        return f"did you mean {meant}?"
    if typed == "--set" or (word in SIZE_WORDS and "--nodes" not in flags):
        return "settings follow a protocol, as in playground raft --set n=5"
    if typed == "--week" and command == "course":
        return "choose it in the course's list; only export takes --week"
    runs_protocol = "--set" in flags or command == "play"
    if runs_protocol and (fault := _find_fault(typed)):
        is_fuzz = command == "fuzz"
        return "fuzz injects every fault that the model allows" if is_fuzz else FAULT_WORDS[fault]
    if advice := _advise_on_format(word, flags):
        return advice
    closest = nearest_name(word, [flag.lstrip("-") for flag in flags])
    return f"did you mean --{closest}?" if closest else ""


def _advise_on_format(word: str, flags: Collection[str]) -> str:
    """Say how to get the format that a flag names or asks for, or return ""."""
    from playground.cli.export import FORMAT_NAMES  # slow to import

    if word == "format" and "--json" in flags:
        return "did you mean --json?"
    if word in (*FORMAT_NAMES, "format", "export"):
        to = word if word in FORMAT_NAMES else "FORMAT"
        return f"write playground export SCENARIO --to {to}"
    return advise_on_format(word)
