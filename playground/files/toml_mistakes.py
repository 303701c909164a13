"""Says what to write where a TOML file parses, but has a wrong key or a value of the wrong type."""

import re
from collections.abc import Iterator, Sequence
from functools import reduce
from operator import getitem
from typing import Any

from playground.text.english import format_count
from playground.text.errors import BadInput, nearest_name, suggest_choice

KeyPath = Sequence[str | int]

TYPO_SIMILARITY = 0.75
"""A key that is this close to a known one is taken for a typo, and not for a misplaced setting."""

TOP_HINT = "at the top of the file, above the first [table]"
UNTIL_HINT = (
    'to run on, add "finish" or "run fifo N" to a step\'s do; to open after step N, write '
    "start = N; to end early, give a step stop = true"
)

GUESSED_KEYS = {
    "title": ("name",),
    "protocol": ("algorithm", "algo"),
    "say": ("description", "narration", "narrate", "text", "comment", "caption", "explanation"),
    "lesson": ("description", "conclusion", "takeaway"),
    "setup": ("config", "settings", "params", "parameters", "options"),
    "do": ("action", "actions", "command", "commands", "run", "events"),
    "expect": ("assert", "asserts", "assertions", "check", "checks", "verify"),
    "words": ("vars", "variables"),
    "ask": ("quiz",),
    "choices": ("options", "answers"),
    "answer": ("correct", "solution"),
    "why": ("explanation", "reason"),
    "play": ("scenario", "lesson", "file"),
}
"""The words that authors try for each key, by analogy with other tools."""

TYPE_NAMES = {
    "str": "text",
    "int": "a whole number",
    "float": "a number",
    "bool": "true or false",
    "array": "a list",
    "object": "a table",
}
"""The authors' words for the types in msgspec's messages."""


def describe_slip(message: str, table: Any, kind: Any) -> tuple[str, KeyPath]:
    """Return a sentence for msgspec's message about a table, and the key path that is at fault.

    msgspec has no fields for the problem or its place. Its message has the form "PROBLEM - at
    `$.step[2].do`".
    """
    problem, _, where = message.partition(" - at `")
    keys = _split_path(where.rstrip("`"))
    if unknown := re.fullmatch(r"Object contains unknown field `(.*)`", problem):
        name = unknown[1]
        return f"unknown key {name!r}; {_advise_on_key(name, kind, keys)}", [*keys, name]
    if missing := re.fullmatch(r"Object missing required field `(.*)`", problem):
        place = "" if keys else f"; it belongs {TOP_HINT}"
        return f"the key {missing[1]!r} is missing{place}", keys
    if value := re.fullmatch(r"Invalid enum value '(.*)'", problem):
        choices = _list_allowed(kind, keys)
        if keys[-1] == "impossible":  # the one key that takes a Boolean as well as a word
            choices = ["true or false without quotes", *choices]
            return f"{value[1]!r} is not allowed here; choose from {', '.join(choices)}", keys
        return f"{value[1]!r} is not allowed here; {suggest_choice(value[1], choices)}", keys
    # The message does not say which entry of a table with free keys it is about.
    given = None if "[...]" in where else reduce(getitem, keys, table)
    return _describe_wrong_value(problem, given, kind, keys), keys


def refuse_misplaced(name: str, kind: Any, keys: KeyPath) -> None:
    """Raise BadInput if a key that a table with free keys cannot take is an enclosing table's."""
    if advice := _advise_on_place(name, kind, keys):
        raise BadInput(f"unknown key {name!r}; {advice}")


def _advise_on_place(name: str, kind: Any, keys: KeyPath) -> str:
    """Say where a key belongs if it is one of an enclosing table, or else return "".

    TOML puts every key into the table whose header was the last, however it is indented.
    """
    for length in reversed(range(len(keys))):
        outer = keys[:length]
        key = _find_key(name, kind, outer)
        if key not in (name, "lesson"):  # of the guesses, only a conclusion is often written last
            continue
        if not outer:
            return _describe_place(name, key, TOP_HINT)
        place = f"under {_spell_header(outer)}, above {_spell_header(keys)}"
        return _describe_place(name, key, place)
    return ""


def _advise_on_key(name: str, kind: Any, keys: KeyPath) -> str:
    known = _list_allowed(kind, keys)
    if name == "until" and not {"do", "start"}.isdisjoint(known):
        return UNTIL_HINT
    if key := _find_key(name, kind, keys) or nearest_name(name, known, TYPO_SIMILARITY):
        return f"did you mean {key}?"
    choices = f"choose from {', '.join(known)}"
    if advice := _advise_on_place(name, kind, keys):
        return f"{advice}; otherwise, {choices}"
    for inner in _list_inner_tables(known, keys):
        if key := _find_key(name, kind, inner):
            return _describe_place(name, key, f"under {_spell_header(inner)}")
    if "setup" not in known:
        return choices
    # Only the protocol knows its settings, so any key may be one.
    place = "in setup = { ... }" if keys else "under [setup]"
    if "model" in known and name in _list_allowed(kind, [*keys, "model"]):
        return f"an assumption belongs in the table model, and a setting of the protocol {place}"
    return f"a setting of the protocol belongs {place}; otherwise, {choices}"


def _find_key(name: str, kind: Any, keys: KeyPath) -> str:
    """Return the key of a table that a name is, or else one that it guesses at, or else ""."""
    known = _list_allowed(kind, keys)
    guessed = [key for key, words in GUESSED_KEYS.items() if name in words]
    return next((key for key in (name, *guessed) if key in known), "")


def _list_inner_tables(known: list[str], keys: KeyPath) -> Iterator[KeyPath]:
    if "step" in known:
        yield [*keys, "step", 0]
    if "ask" in known:
        yield [*keys, "ask"]


def _describe_place(name: str, key: str, place: str) -> str:
    return f"it belongs {place}" if key == name else f"write {key} {place}"


def _spell_header(keys: KeyPath) -> str:
    """Return a table's header, such as [[step]] or [step.ask]."""
    dotted = ".".join(key for key in keys if isinstance(key, str))
    return f"[[{dotted}]]" if isinstance(keys[-1], int) else f"[{dotted}]"


def _describe_wrong_value(problem: str, given: object, kind: Any, keys: KeyPath) -> str:
    key = next(key for key in reversed(keys) if isinstance(key, str))
    subject = f"each item of {key}" if isinstance(keys[-1], int) or given is None else key
    if least := re.fullmatch(r"Expected `int` >= (\d+)", problem):
        return f"{subject} should be at least {least[1]}"
    if least := re.fullmatch(r"Expected `array` of length >= (\d+)", problem):
        return f"{subject} should have at least {format_count(int(least[1]), 'item')}"
    types = re.fullmatch(r"Expected `(.*)`, got `\w+`", problem)
    if not types:
        return f"{subject}: {problem}"
    wanted = [name for name in types[1].split(" | ") if name in TYPE_NAMES]
    sentence = f"{subject} should be {' or '.join(TYPE_NAMES[name] for name in wanted)}"
    remedy = "" if given is None else _advise_on_value(wanted, given, kind, keys)
    return f"{sentence}; {remedy}" if remedy else sentence


def _advise_on_value(wanted: list[str], given: object, kind: Any, keys: KeyPath) -> str:
    """Return what to write for a value with too few or too many quotes or brackets, or ""."""
    key = keys[-1]
    match wanted, given:
        case ["array"], _ if len(keys) == 1 and _list_allowed(kind, [key, 0]):  # of tables
            return f"write [[{key}]], with two brackets"
        case ["array"], str():
            return f'write {key} = ["..."], in brackets'
        case ["object"], [dict(), *_] if isinstance(key, str):
            return f"write {_spell_header(keys)}, with one bracket"
        case ["object"], _:
            return f"write {_spell_header(keys)}, and below it a line such as key = value"
        case ["str", *_], _ if choices := _list_allowed(kind, keys):
            return f"choose from {', '.join(choices)}"
        case ["str"], _ if key == "answer":
            return "write the right choice itself, in quotes"
        case ["str"], int() | float():
            return f'write "{str(given).lower()}", in quotes'
        case ["bool"], str() if given.lower() in ("true", "false"):
            return f"write {given.lower()} without quotes"
        case ["int"], str() if given.isdecimal():
            return f"write {given} without quotes"
    return ""


def _split_path(where: str) -> list[str | int]:
    """Split a path such as `$.step[2].do` into ["step", 2, "do"]."""
    steps = re.findall(r"\.([^.\[]+)|\[(\d+|\.\.\.)\]", where)
    return [name or int(index) for name, index in steps if index != "..."]


def _list_allowed(kind: Any, keys: KeyPath) -> list[str]:
    """Return the keys of the table, or the values of the Literal, expected at a key path."""
    from playground.protocol import typed_values as types  # a valid file loads without protocols

    def list_inner(outer: Any, key: str | int) -> list[Any]:
        if arguments := types.arguments_of(outer):  # an item, or a table's value
            return [arguments[0] if types.class_of(outer) is tuple else arguments[-1]]
        is_field = key in getattr(outer, "__struct_fields__", ())
        return [types.annotations_of(outer)[str(key)]] if is_field else []

    kinds = [kind]  # the alternatives of a union
    for key in keys:
        inner = (each for outer in kinds for each in list_inner(outer, key))
        kinds = [member for each in inner for member in types.list_members(each)]
    names = (types.choices_of(each) or getattr(each, "__struct_fields__", ()) for each in kinds)
    return [str(name) for each in names for name in each]
