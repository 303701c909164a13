"""Finds the instructions in a sentence that work only on the screen or in a shell.

An instruction names a control: a key, a command, or the mouse. Some can mean nothing else, such as
`:tick`. Most can: `x` is also a variable, `enter` an operation, and `goto 3` pseudo-code. These
count only where the reader operates them, as in "press `x`", or where they do their job, as in
"`x` drops it". In doubt a sentence stays, because a lost fact does more harm than a useless hint.

The patterns search a *mask* of the text, in which code keeps its length and shows only its kind.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from playground.text.command_help import SCREEN_HELP
from playground.text.errors import BadInput
from playground.text.grammar import COMMAND_WORDS, parse
from playground.text.styled_text import Line

KEY_VERBS = {
    "x": "drop",
    "d": "duplicate",
    "h": "hold",
    "e": "edit",
    "f": "forge",
    "y": "replay",
    "c": "crash",
    "v": "recover",
    "C": "corrupt",
    "p": "partition",
    "P": "heal",
    "u": "undo",
    "w": "save",
    "enter": "deliver",
}
"""What the keys for faults and messages do. A test compares this with the screen's own table."""

_SCREEN_WORDS = tuple(example.split()[0] for example, _ in SCREEN_HELP)
_KEY_NAME = r"space|enter|return|tab|esc(?:ape)?|backspace|pgup|pgdn|(?:ctrl|shift|alt)[+-]\w+"

# The kinds of code, as characters of the private use area.
_CONTROL = "\ue000"  # `:tick`, `playground why`, `ctrl+r`
_COMMAND = "\ue001"  # `crash p1`
_WORD = "\ue002"  # `finish`, `--seed 7`
_NAMED_KEY = "\ue003"  # `space`
_CHARACTER = "\ue004"  # `x`
_OTHER = "\ue005"

# Code, and the ways to name a key: as code, in words, in quotes, or as a character on its own.
_CODE = f"[{_CONTROL}-{_OTHER}]+"
_KEY = f"[{_NAMED_KEY}{_CHARACTER}]+"
_SPELLED_KEY = r"(?:the space ?bar|(?:the \S+|any) keys?|the (?:left|right|up|down) arrow)\b"
_QUOTED_KEY = rf"""["'“\u2018\[<](?:{_KEY_NAME}|\S)["'”’\]>]"""
_LONE_CHARACTER = r"\S(?= (?:to|on|for|twice|again|until)\b|[ .,]*$|, )"
_BARE_KEY = rf"(?:{_KEY_NAME}|F\d|{_SPELLED_KEY}|{_QUOTED_KEY}|{_LONE_CHARACTER})(?![\w-])"

_ADVERBS = r"(?:(?:and|or|so|now|then|first|next|just|also|simply|please|keep|let['’]s),? )*"
_CLAUSE = rf"(?:^|[,;:–—] |\(){_ADVERBS}"
_MODAL = r"(?:can|may|could|should|must|need to|have to) "
_YOU = rf"\b(?:you (?:{_MODAL})?|students {_MODAL}){_ADVERBS}"
_READER = rf"(?:{_CLAUSE}|{_YOU}|\b(?:and|or|then|by|try) )"
"""What precedes a verb whose subject is the reader."""

_TYPE = r"(?:typ(?:e|ing)|enter|run|try|execute|paste)"
_TARGET = r"(?:it|them|(?:an?|the|this|that|any) (?:\w+ )?(?:message|node|card|link|network|run))\b"
_CLICKED = rf"(?:(?:an?|the|any|its|it|here|[a-z]+\d+|[a-z])\b|{_CODE})"

_INSTRUCTION = re.compile(
    "|".join(
        [
            _CONTROL,
            # Press `x`. You can hit the space bar.
            rf"{_READER}(?!hit \d)(?:press|hit|tap)(?:ing|ting|ping)? (?:{_KEY}|{_BARE_KEY})",
            # Now use the arrow keys.
            rf"^{_ADVERBS}(?:press {_CODE}|use the (?:arrow keys|space ?bar)|type {_KEY} and then)",
            # Type crash p1.
            rf"^{_ADVERBS}type (?:{'|'.join(COMMAND_WORDS)}) [a-z]+\d",
            # Then run `finish`.
            rf"{_READER}{_TYPE} (?:in |the command )?[{_COMMAND}{_WORD}]",
            # Use `x` to drop it.
            rf"{_READER}(?:type|use) (?:{_KEY} to |[{_COMMAND}{_NAMED_KEY}])",
            # Stop it with `crash p1`.
            rf"(?:{_CLAUSE}| (?:with|using|via|as in) |\b(?:try|type|run): ){_COMMAND}",
            # `space` plays the next step.
            rf"{_CLAUSE}{_NAMED_KEY}+ (?:plays|advances|continues|shows|opens|closes|goes|steps)\b",
            # Continue with `space`.
            rf"\b(?:continue|advance|go on|go back|step) with {_NAMED_KEY}",
            # Click on p1.
            rf"(?:^{_ADVERBS}|{_YOU}|: )(?:double-|right-)?click (?:on |{_CLICKED})",
            # Deliver it by clicking the message.
            rf"{_READER}(?:click|clicking|a click)(?: on)? {_TARGET}",
            # Try it yourself.
            rf"(?:{_CLAUSE}|{_YOU})try (?:it|this|that)(?: out| now)?(?:[.:!]| yourself|$)",
            # Try it with five nodes.
            rf"^{_ADVERBS}try (?:it|this|that) (?:with|on|in|again)\b",
            # To see why: playground why
            r"(?:^|: |\()playground [a-z]",
        ]
    ),
    re.IGNORECASE,
)

_MAX_CLAUSE_LENGTH = 120
"""How far before "with `f`" its verb may stand. The limit keeps the search linear."""

_OBJECT = rf"(?:{_TARGET}|(?:an?|the) (?:[A-Z]|{_CODE})|[a-z]+\d)"
_WITH_KEY = re.compile(rf"\b(?:with|using) (?P<key>{_KEY})|\((?P<aside>{_KEY})\)")
_KEY_AS_SUBJECT = re.compile(rf"(?i:{_CLAUSE})(?P<key>{_KEY}) (?P<verb>[a-z]+) {_OBJECT}")


def mask_code(cells: Line) -> str:
    """Return the text with each character of code replaced by the mark of its kind."""
    return "".join(_classify(text) * len(text) if tag == "code" else text for text, tag in cells)


def is_command(code: str) -> bool:
    """Check whether a row of a block of code is one to type."""
    return _classify(code.strip()) in (_CONTROL, _COMMAND) or code.strip() in COMMAND_WORDS


def find_instruction(mask: str, text: str) -> int | None:
    """Return a position inside the first instruction of a sentence, if it has one."""
    found = [match.end() - 1 for match in _INSTRUCTION.finditer(mask)]
    found += _find_acting_keys(mask, text)
    found += _find_keys_as_means(mask, text)
    return min(found, default=None)


def _find_acting_keys(mask: str, text: str) -> Iterator[int]:
    """Yield where a key is the subject of its own verb, as in "`x` drops it"."""
    for match in _KEY_AS_SUBJECT.finditer(mask):
        start, end = match.span("key")
        verb = KEY_VERBS.get(text[start:end])
        if verb and match["verb"] in (f"{verb}s", f"{verb}es"):
            yield start


def _find_keys_as_means(mask: str, text: str) -> Iterator[int]:
    """Yield where a key follows its own verb, as in "drop it with `x`" or "drop it (`x`)"."""
    for match in _WITH_KEY.finditer(mask):
        start, end = match.span("key" if match["key"] else "aside")
        verb = KEY_VERBS.get(text[start:end])
        imperative = re.compile(rf"{_READER}{verb}\b[^,;:]*$", re.IGNORECASE)
        if verb and imperative.search(mask, max(start - _MAX_CLAUSE_LENGTH, 0), start):
            yield start


def _classify(code: str) -> str:
    """Return the character that stands for a piece of code in a mask."""
    first = code.removeprefix("$ ").partition(" ")[0]
    has_arguments = " " in code.strip()
    if first == "playground" and has_arguments:
        return _CONTROL
    if first.startswith(":") and first[1:] in (*COMMAND_WORDS, *_SCREEN_WORDS):
        return _CONTROL
    if re.fullmatch(_KEY_NAME, code, re.IGNORECASE):
        return _NAMED_KEY if code.isalpha() else _CONTROL
    if len(code) == 1:
        return _CHARACTER
    if has_arguments and _is_notation(code):
        return _COMMAND
    if first in (*COMMAND_WORDS, *_SCREEN_WORDS) or first.startswith("--"):
        return _WORD
    return _OTHER


def _is_notation(code: str) -> bool:
    try:
        parse(code)
    except BadInput:
        return False
    return True
