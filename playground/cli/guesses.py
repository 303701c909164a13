"""What newcomers type by analogy with other tools: a verb before a name, or a flag for a size."""

import re
from collections.abc import Collection, Sequence
from itertools import pairwise, takewhile

from playground.catalog import entries, not_included, resolver
from playground.catalog.settings import SIZE_WORDS, describe_sizes
from playground.catalog.spelling import squeeze
from playground.cli.out import print_notice
from playground.cli.table import COMMANDS
from playground.cli.usage import find_meant_flag
from playground.shell import join, quote
from playground.text.errors import BadInput

GUESSED_VERBS = {
    **dict.fromkeys(["run", "start", "show", "launch", "learn", "try", "watch"], "open"),
    **dict.fromkeys(["info", "describe", "about", "docs"], "explain"),
    **dict.fromkeys(["validate", "lint"], "check"),
    **dict.fromkeys(["verify", "test", "prove"], "search"),
}
"""The command that each verb stands for. Neither the help nor shell completion lists them."""

PROGRAM_FLAGS = ("-w", "--workload", "--bin")
"""These mark the command line of `maelstrom test`. A program can only be fuzzed."""

LECTURE_WORDS = ("lecture", "present", "presentation")


def refuse_guessed_lecture(arguments: Sequence[str]) -> None:
    """Raise BadInput if a verb or a flag asks for a lecture, which only a key starts."""
    words = [*takewhile(lambda word: word != "--", arguments)]
    asking = words[:1] + [word for word in words if word.startswith("--")]
    guess = next((word for word in asking if word.removeprefix("--") in LECTURE_WORDS), None)
    if not guess or resolver.match_whole_name(" ".join(words), resolver.list_nameable()):
        return
    words.remove(guess)
    if words and words[0] in COMMANDS.keys() - {"course", "serve"}:  # the others open no screen
        del words[0]
    named = [*takewhile(lambda word: not word.startswith("-"), words)] or ["NAME"]
    what = "option" if guess.startswith("--") else "command"
    raise BadInput(f"unknown {what} {guess!r}; run playground {join(named)}, then press L")


def replace_verb(arguments: list[str]) -> list[str]:
    """Replace a guessed verb with its command, unless it begins a name or a title."""
    words = [*takewhile(lambda word: not word.startswith("-"), arguments)]
    command = GUESSED_VERBS.get(words[0]) if words else None
    if not command or resolver.match_whole_name(" ".join(words), resolver.list_nameable()):
        return arguments
    if command == "open":
        return arguments[1:]
    if command == "search" and any(word.startswith(PROGRAM_FLAGS) for word in arguments):
        command = "fuzz"
    print_notice(f"taking {words[0]!r} as the command {command}")
    return [command, *arguments[1:]]


def refuse_guessed_size(arguments: Sequence[str], flags: Collection[str]) -> None:
    """Raise BadInput for `raft 5`, but not if the number is part of a name, as in `om 2`."""
    whole = " ".join(takewhile(lambda word: not word.startswith("-"), arguments))
    name, _, number = whole.rpartition(" ")
    if not number.isdecimal() or not name or resolver.is_file(number) or not find_protocol(name):
        return
    listed = resolver.list_nameable()
    begins_name = any(squeeze(entry.short_name).startswith(squeeze(whole)) for entry in listed)
    is_known = resolver.find_slides(whole) or not_included.find(whole)
    if not (begins_name or is_known or resolver.match_whole_name(whole, listed)):
        refuse_guessed_setting([name, f"n={number}"], flags)


def refuse_guessed_setting(arguments: Sequence[str], flags: Collection[str]) -> None:
    """Raise BadInput if a protocol's name is followed by a setting without --set, as in `n=5` or
    `--nodes 5`. `flags` are those of the command.
    """
    words = [*takewhile(lambda word: word != "--", arguments)]
    options = [word for word in words if word.startswith("-")]
    # A word that follows an option may be its value.
    name, *others = [b for a, b in pairwise(["", *words]) if {a, b}.isdisjoint(options)] or [""]
    guesses = [word for word in others if re.match(r"\w+=", word) and not resolver.is_file(word)]
    guesses += [word for word in options if not _fits_flag(word.partition("=")[0], flags)]
    exact_name = find_protocol(name) if guesses else ""
    if not exact_name:
        return
    from playground.catalog.catalog import load  # slow to import

    protocol = load(exact_name)
    prefix = "--set" if "--set" in flags else f"playground {quote(name)} --set"
    key, _, value = guesses[0].lstrip("-").partition("=")
    following = words[words.index(guesses[0]) + 1 :]
    value = value or next(takewhile(lambda word: not word.startswith("-"), following), "VALUE")
    means_n = key == "n" or key in SIZE_WORDS - protocol.parameters.keys()
    if means_n and "n" in protocol.parameters and value.isdecimal():
        raise BadInput(f"the size of {name} is the setting n; write {prefix} n={value}")
    if key in (*protocol.parameters, "bug", "names"):
        raise BadInput(f"{key} is a setting; write {prefix} {quote(f'{key}={value}')}")
    if key in SIZE_WORDS:
        raise BadInput(f"{name} takes no {guesses[0]}; {describe_sizes(protocol, prefix)}")


def _fits_flag(typed: str, flags: Collection[str]) -> bool:
    """Check whether a flag is the command's, or is a word for one and so gets its own advice."""
    return typed in flags or bool(find_meant_flag(typed, flags))


def find_protocol(name: str) -> str:
    """Return the installed protocol that a word names, or "". A file may be a program, which must
    not be imported.
    """
    if resolver.is_path(name) or resolver.is_file(name):
        return ""
    named = resolver.match_whole_name(name, entries.list_installed())
    return next((entry.name for entry in named if entry.kind == "protocol"), "")
