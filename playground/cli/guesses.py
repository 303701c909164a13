"""What newcomers type by analogy with other tools: a verb before a name, or a flag for a size."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from itertools import pairwise, takewhile

from playground.catalog import entries, resolver
from playground.catalog.settings import SIZE_WORDS, describe_sizes
from playground.cli.out import print_notice
from playground.cli.usage import FAULT_FLAGS
from playground.text.errors import BadInput
from playground.text.shell import quote

GUESSED_VERBS = {
    **dict.fromkeys(["run", "start", "show", "launch", "learn", "try", "watch"], "open"),
    **dict.fromkeys(["info", "describe", "about", "docs"], "explain"),
    **dict.fromkeys(["verify", "test", "prove"], "search"),
}
"""The command that each verb stands for. Neither the help nor shell completion lists them."""


def replace_verb(arguments: list[str]) -> list[str]:
    """Replace a guessed verb with its command, unless it begins a name or a title."""
    words = [*takewhile(lambda word: not word.startswith("-"), arguments)]
    command = GUESSED_VERBS.get(words[0]) if words else None
    if not command or resolver.match_whole_name(" ".join(words), resolver.list_nameable()):
        return arguments
    if command == "open":
        return arguments[1:]
    print_notice(f"taking {words[0]!r} as the command {command}")
    return [command, *arguments[1:]]


def refuse_guessed_setting(arguments: Sequence[str], flags: Collection[str]) -> None:
    """Raise BadInput if a protocol's name is followed by a setting without --set, as in `n=5` or
    `--nodes 5`. `flags` are those of the command.
    """
    words = [*takewhile(lambda word: word != "--", arguments)]
    options = [word for word in words if word.startswith("-")]
    # A word that follows an option may be its value.
    name, *others = [b for a, b in pairwise(["", *words]) if {a, b}.isdisjoint(options)] or [""]
    guesses = [word for word in others if re.match(r"\w+=", word) and not resolver.is_file(word)]
    known = set(flags).union(*FAULT_FLAGS)  # those get their own advice
    guesses += [word for word in options if word.partition("=")[0] not in known]
    exact_name = find_protocol(name) if guesses else ""
    if not exact_name:
        return
    from playground.catalog.catalog import load  # slow to import

    protocol = load(exact_name)
    prefix = "--set" if "--set" in flags else f"playground {quote(name)} --set"
    key, _, value = guesses[0].lstrip("-").partition("=")
    following = words[words.index(guesses[0]) + 1 :]
    value = value or next(takewhile(lambda word: not word.startswith("-"), following), "VALUE")
    if key in (*protocol.parameters, "bug", "names"):
        raise BadInput(f"{key} is a setting; write {prefix} {quote(f'{key}={value}')}")
    if key in SIZE_WORDS and "n" in protocol.parameters and value.isdecimal():
        raise BadInput(f"the size of {name} is the setting n; write {prefix} n={value}")
    if key in SIZE_WORDS:
        raise BadInput(f"{name} takes no {guesses[0]}; {describe_sizes(protocol, prefix)}")


def find_protocol(name: str) -> str:
    """Return the installed protocol that a word names, or "". A file may be a program, which must
    not be imported.
    """
    if resolver.is_path(name) or resolver.is_file(name):
        return ""
    named = resolver.match_whole_name(name, entries.list_installed())
    return next((entry.name for entry in named if entry.kind == "protocol"), "")
