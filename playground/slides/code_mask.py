"""Masks the code in a text, so that a regular expression can ask what kind of code stands where.

Narration marks keys and commands as code, with backticks. Masking replaces each character of code
by a mark for its kind. With K for a key's name and C for a command:

    text    Press space, then type crash p1.
    masked  Press KKKKK, then type CCCCCCCC.

Both have the same length, so a position in one is also a position in the other. The real marks are
characters of Unicode's private use area, which ordinary text does not have.
"""

import re

from playground.notation.command_help import SCREEN_HELP
from playground.notation.grammar import COMMAND_WORDS, parse
from playground.text.errors import BadInput
from playground.text.styled_text import Line

CONTROL = "\ue000"  # it can only mean a control of the program: `:tick`, `playground why`, `ctrl+r`
COMMAND = "\ue001"  # a valid command with arguments: `crash p1`
COMMAND_WORD = "\ue002"  # it only begins like a command or an option: `finish`, `--seed 7`
NAMED_KEY = "\ue003"  # `space`
CHARACTER = "\ue004"  # a key or a variable: `x`
OTHER_CODE = "\ue005"

KEY_NAMES = r"space|enter|return|tab|esc(?:ape)?|backspace|pgup|pgdn|(?:ctrl|shift|alt)[+-]\w+"
"""A pattern for the keys that have names, and for combinations such as ctrl+r."""

_SCREEN_WORDS = tuple(example.split()[0] for example, _ in SCREEN_HELP)
"""The first words of the commands that only the screen has."""


def mask_code(cells: Line) -> str:
    """Return the text with each character of code replaced by the mark of its kind."""
    return "".join(_classify(text) * len(text) if tag == "code" else text for text, tag in cells)


def is_command(code: str) -> bool:
    """Check whether a row of a block of code is one to type."""
    return _classify(code.strip()) in (CONTROL, COMMAND) or code.strip() in COMMAND_WORDS


def _classify(code: str) -> str:
    """Return the mark for a piece of code."""
    first_word = code.removeprefix("$ ").partition(" ")[0]
    has_arguments = " " in code.strip()
    if first_word == "playground" and has_arguments:
        return CONTROL
    if first_word.startswith(":") and first_word[1:] in (*COMMAND_WORDS, *_SCREEN_WORDS):
        return CONTROL
    if re.fullmatch(KEY_NAMES, code, re.IGNORECASE):
        is_single_key = code.isalpha()
        return NAMED_KEY if is_single_key else CONTROL
    if len(code) == 1:
        return CHARACTER
    if has_arguments and _is_valid_command(code):
        return COMMAND
    if first_word in (*COMMAND_WORDS, *_SCREEN_WORDS) or first_word.startswith("--"):
        return COMMAND_WORD
    return OTHER_CODE


def _is_valid_command(code: str) -> bool:
    try:
        parse(code)
    except BadInput:
        return False
    return True
