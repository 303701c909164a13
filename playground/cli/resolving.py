"""Turns the names on a command line into exact ones, before the command sees them."""

import os
import sys
from collections.abc import Collection, Sequence
from contextlib import redirect_stdout
from itertools import takewhile
from typing import Any

from playground.catalog import comparisons, not_included, resolver, scenarios
from playground.catalog.entries import KINDS
from playground.cli.out import print_error, print_notice, print_text
from playground.cli.table import COMMANDS, DECK_FORMATS
from playground.text.errors import BadInput

MAX_CANDIDATES = 20
"""The most meanings of an ambiguous name that are listed, so that they fit on a screen."""


def resolve_name(name: str, kinds: Collection[str] = KINDS) -> str:
    """Return the exact name that is meant, and say so if it differs. Raises BadInput."""
    entry = resolver.resolve(name, kinds)
    if entry is None:
        return name
    print_notice(resolver.describe_choice(name, entry))
    return entry.name


def resolve_arguments(command: str, argument: str, values: dict[str, Any]) -> None:
    """Resolve the names among a command's values in place. `argument` is its first argument."""
    kinds = COMMANDS[command].accepts
    given = values[argument]
    if command == "fuzz" and (values["workload"] or values["bin_"] or values["nodes"] is not None):
        return  # the target is a program
    if command == "compare":
        _resolve_comparison(values, argument)
    elif command == "export" and (values["to"] in DECK_FORMATS or values["week"] is not None):
        values[argument] = resolve_name(given, (*kinds, "course"))
    elif isinstance(given, list | tuple):
        resolve = _resolve_one_of_several if len(given) > 1 else resolve_name
        values[argument] = [
            name if resolver.is_folder(name) else resolve(name, kinds) for name in given
        ]
    elif given:
        values[argument] = resolve_name(given, kinds)


def _resolve_one_of_several(name: str, kinds: Collection[str]) -> str:
    """Leave a file of the wrong kind to the command, which may go on with the other names."""
    try:
        return resolve_name(name, kinds)
    except BadInput:
        has_namesake = scenarios.exists(name) or comparisons.exists(name)  # it would be played
        if os.path.lexists(name) and not has_namesake:
            return name
        raise


def _resolve_comparison(values: dict[str, Any], argument: str) -> None:
    """Resolve the script, and the protocols for a script that has no columns of its own."""
    words = [*(values[argument] or ())]
    script = values["script"]
    if not script and not words:
        return
    name = script or words.pop(0)
    if not resolver.is_file(name):  # a text file may have any name
        has_protocols = bool(script and words)
        name = resolve_name(name, ("scenario", "comparison") if has_protocols else ("comparison",))
    # After a comparison, the words select its columns. After a protocol, the command refuses them.
    if not comparisons.exists(name) and (script or resolver.find_exact_kind(name) != "protocol"):
        words = [resolve_name(word, ("protocol",)) for word in words]
    if script:
        values["script"] = name
        values[argument] = words
    else:
        values[argument] = [name, *words]


def join_name(arguments: Sequence[str], kinds: Collection[str], several: bool) -> list[str]:
    """Join the leading words of a name that was typed without quotes, as in `two phase commit`.

    If the command takes `several` names, words that each mean something stay apart.
    """
    words = [*takewhile(lambda word: not word.startswith("-"), arguments)]
    if len(words) < 2 or any(resolver.is_path(word) or resolver.is_file(word) for word in words):
        return [*arguments]
    if all(map(resolver.find_exact_kind, words)):
        return [*arguments]
    has_script = any(word.startswith("--script") for word in arguments)
    if several and (comparisons.exists(words[0]) or has_script):  # the words are columns
        return [*arguments]
    if _is_one_name(words, kinds, several):
        return [" ".join(words), *arguments[len(words) :]]
    return [*arguments]


def _is_one_name(words: Sequence[str], kinds: Collection[str], several: bool) -> bool:
    """Check whether words are more likely one name than a name each."""
    listed = resolver.list_nameable()
    name = " ".join(words)
    if resolver.match_whole_name(name, listed) or not_included.find(name):
        return True
    if several and all(len(resolver.find_candidates(w, listed, kinds)) == 1 for w in words):
        return False
    if not several and not resolver.match_whole_name(words[0], listed):
        return True  # or "Weighted" alone would stand for "Weighted Paxos"
    return bool(resolver.find_candidates(name, listed, kinds))


def is_recognised(name: str) -> bool:
    """Check whether a word means anything that can be opened, even if ambiguously."""
    try:
        resolver.resolve(name)
    except BadInput as bad:
        return isinstance(bad, resolver.AmbiguousName)
    return True


def print_candidates(ambiguous: resolver.AmbiguousName) -> int:
    """List what an ambiguous name may mean on stderr, and return the exit status."""
    status = print_error(f"{ambiguous}:")
    shown = ambiguous.candidates[:MAX_CANDIDATES]
    width = max(len(entry.name) for entry in shown)
    with redirect_stdout(sys.stderr):
        for entry in shown:
            print_text(f"{entry.name.ljust(width)}  {entry.headline}", indent=2, hang=width + 2)
        if more := len(ambiguous.candidates) - len(shown):
            print_text(f"and {more} more, which playground list FILTER shows", indent=2)
    return status
