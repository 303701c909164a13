"""Finds the instructions in a sentence that work only on the screen or in a shell.

An instruction names a control: a key, a command, or the mouse. Some controls can mean nothing else,
such as `:tick`. Most can: `x` is also a variable, `enter` an operation, and `goto 3` pseudo-code.
These count only in two cases:

- The reader is told to operate the control, as in "press `x`". `_PHRASINGS` lists the ways.
- A key stands with the verb for what it does, as in "`x` drops it" or "drop it with `x`".

In doubt a sentence stays, because a lost fact does more harm than a useless hint.

The patterns search the masked sentence (see `code_mask`), with marks such as `COMMAND` for code.
"""

import re
from collections.abc import Iterator

from playground.notation.grammar import COMMAND_WORDS
from playground.slides.code_mask import (
    CHARACTER,
    COMMAND,
    COMMAND_WORD,
    CONTROL,
    KEY_NAMES,
    NAMED_KEY,
    OTHER_CODE,
)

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


def _one_of(*patterns: str) -> str:
    return f"(?:{'|'.join(patterns)})"


# ---- what an instruction names

_ANY_CODE = f"[{CONTROL}-{OTHER_CODE}]+"  # the first mark to the last

_KEY = f"[{NAMED_KEY}{CHARACTER}]+"
"""A key that is written as code: `space` or `x`."""

_KEY_IN_WORDS = _one_of(
    "the space ?bar", r"(?:the \S+|any) keys?", "the (?:left|right|up|down) arrow"
)
_OPENING_QUOTE = r"""["'“\u2018\[<]"""
_CLOSING_QUOTE = r"""["'”’\]>]"""
_WORD_END = r"(?![\w-])"

_PLAIN_KEY = _one_of(
    KEY_NAMES,  # space
    r"F\d",  # F1
    rf"{_KEY_IN_WORDS}\b",  # the left arrow
    rf"{_OPENING_QUOTE}(?:{KEY_NAMES}|\S){_CLOSING_QUOTE}",  # "x", <enter>
    r"\S(?= (?:to|on|for|twice|again|until)\b|[ .,]*$|, )",  # x, before "to" or a clause's end
)
"""A key that is not written as code."""

_THING_ON_SCREEN = (
    r"(?:it|them|(?:an?|the|this|that|any) (?:\w+ )?(?:message|node|card|link|network|run))\b"
)
"""Such as "it", "a node" or "the first message"."""

_NODE_NAME = r"[a-z]+\d+"

_CLICKED = _one_of(rf"(?:an?|the|any|its|it|here|{_NODE_NAME}|[a-z])\b", _ANY_CODE)
"""The first word of what is to be clicked."""

# ---- what stands before a verb whose subject is the reader

_FILLERS = r"(?:(?:and|or|so|now|then|first|next|just|also|simply|please|keep|let['’]s),? )*"
"""Any number of words that may precede an imperative, as in "Now just press"."""

_SENTENCE_START = f"^{_FILLERS}"
_CLAUSE_START = rf"(?:^|[,;:–—] |\(){_FILLERS}"

_MODAL = "(?:can|may|could|should|must|need to|have to) "
_YOU = rf"\b(?:you (?:{_MODAL})?|students {_MODAL}){_FILLERS}"
"""Such as "you", "you can also" or "students should"."""

_READER = _one_of(_CLAUSE_START, _YOU, r"\b(?:and|or|then|by|try) ")

# ---- whole instructions

_PRESS = r"(?!hit \d)(?:press|hit|tap)(?:ing|ting|ping)?"  # a counter may "hit 0"
_TYPE = "(?:typ(?:e|ing)|enter|run|try|execute|paste)"
_EFFECT = "(?:plays|advances|continues|shows|opens|closes|goes|steps)"

_PHRASINGS = (
    # `:tick`, wherever it stands
    CONTROL,
    # Press `x`. You can hit the space bar.
    f"{_READER}{_PRESS} (?:{_KEY}|{_PLAIN_KEY}{_WORD_END})",
    # Now use the arrow keys.
    _SENTENCE_START
    + _one_of(f"press {_ANY_CODE}", "use the (?:arrow keys|space ?bar)", f"type {_KEY} and then"),
    # Type crash p1.
    f"{_SENTENCE_START}type {_one_of(*COMMAND_WORDS)} {_NODE_NAME}",
    # Then run `finish`.
    f"{_READER}{_TYPE} (?:in |the command )?[{COMMAND}{COMMAND_WORD}]",
    # Use `x` to drop it.
    f"{_READER}(?:type|use) (?:{_KEY} to |[{COMMAND}{NAMED_KEY}])",
    # Stop it with `crash p1`.
    _one_of(_CLAUSE_START, " (?:with|using|via|as in) ", r"\b(?:try|type|run): ") + COMMAND,
    # `space` plays the next step.
    rf"{_CLAUSE_START}{NAMED_KEY}+ {_EFFECT}\b",
    # Continue with `space`.
    rf"\b(?:continue|advance|go on|go back|step) with {NAMED_KEY}",
    # Click on p1.
    f"(?:{_SENTENCE_START}|{_YOU}|: )(?:double-|right-)?click (?:on |{_CLICKED})",
    # Deliver it by clicking the message.
    f"{_READER}(?:click|clicking|a click)(?: on)? {_THING_ON_SCREEN}",
    # Try it yourself.
    f"(?:{_CLAUSE_START}|{_YOU})try (?:it|this|that)(?: out| now)?(?:[.:!]| yourself|$)",
    # Try it with five nodes.
    rf"{_SENTENCE_START}try (?:it|this|that) (?:with|on|in|again)\b",
    # To see why: playground why
    r"(?:^|: |\()playground [a-z]",
)
_INSTRUCTION = re.compile("|".join(_PHRASINGS), re.IGNORECASE)

_OBJECT = _one_of(_THING_ON_SCREEN, f"(?:an?|the) (?:[A-Z]|{_ANY_CODE})", _NODE_NAME)
"""What a key acts on: "it", "the Accept" or "p1"."""

_KEY_AS_SUBJECT = re.compile(f"(?i:{_CLAUSE_START})(?P<key>{_KEY}) (?P<verb>[a-z]+) {_OBJECT}")
_KEY_AS_MEANS = re.compile(rf"\b(?:with|using) (?P<key>{_KEY})|\((?P<aside>{_KEY})\)")

_MAX_CLAUSE_LENGTH = 120
"""How far before "with `f`" its verb may stand. The limit keeps the search linear."""


def find_instruction(masked: str, text: str) -> int | None:
    """Return a position inside the first instruction of a sentence, if it has one."""
    positions = [match.end() - 1 for match in _INSTRUCTION.finditer(masked)]
    positions += _find_keys_as_subjects(masked, text)
    positions += _find_keys_as_means(masked, text)
    return min(positions, default=None)


def _find_keys_as_subjects(masked: str, text: str) -> Iterator[int]:
    """Yield where a key is the subject of its own verb, as in "`x` drops it"."""
    for match in _KEY_AS_SUBJECT.finditer(masked):
        start, end = match.span("key")
        verb = KEY_VERBS.get(text[start:end])
        if verb and match["verb"] in (f"{verb}s", f"{verb}es"):
            yield start


def _find_keys_as_means(masked: str, text: str) -> Iterator[int]:
    """Yield where a key follows its own verb, as in "drop it with `x`" or "drop it (`x`)"."""
    for match in _KEY_AS_MEANS.finditer(masked):
        start, end = match.span("key" if match["key"] else "aside")
        verb = KEY_VERBS.get(text[start:end])
        if verb is None:
            continue
        # The reader is the verb's subject, and no punctuation stands between it and the key.
        imperative = re.compile(rf"{_READER}{verb}\b[^,;:]*$", re.IGNORECASE)
        if imperative.search(masked, max(start - _MAX_CLAUSE_LENGTH, 0), start):
            yield start
