"""Saves the facts in a sentence that also has an instruction, such as one to press a key.

    p1 waits (press `space`) for a2.       →  p1 waits for a2.      `drop_asides`
    p1 has a majority, so press `space`.   →  p1 has a majority.    `keep_statement`
    Press `space`, and p1 decides.         →  p1 decides.           `keep_outcome`

The patterns search the masked sentence (see `code_mask`), in which code has no letter, space or
punctuation. So punctuation within code ends no clause. A `position` is an index inside the
instruction.
"""

import re

from playground.slides.code_mask import mask_code
from playground.slides.instructions import find_instruction
from playground.text.styled_text import Line, line, plain_text, slice_line

MAX_LABEL_WORDS = 2
"""So few words before a colon or a dash only announce the instruction, as "Your turn" does."""

_ASIDE = re.compile(r" \([^()]*\)")
"""A remark in parentheses, with the space before it."""

_JOINT = re.compile(r", (?:and|so|but|then|or) |[;:] | [–—] ")
"""What stands between two clauses."""

_SUBORDINATORS = "if|when|once|after|before|while|to"
_STATEMENT = re.compile(
    r"(?:(?:now|then),? )?+"  # skip "Now,"
    rf"(?:(?:{_SUBORDINATORS})\b[^,]*, )*+"  # skip subordinate clauses: "Once a2 replies,"
    rf"(?!(?:{_SUBORDINATORS}|select|open|mark|move|go|and|or)\b)"  # not "Select the message"
    r"\S+ \S",  # at least two words
    re.IGNORECASE,
)
"""The beginning of a text with a main clause that does not just lead up to an instruction.

It matches "p1 has a majority" and "Once a2 replies, p1 decides", but not "Once a2 replies",
"Select the message" or "Now".
"""

_SUBJECT = r"(?:the|an?|each|every|all|both|no|it|they|[a-z]\d*) "
_JOINT_BEFORE_OUTCOME = re.compile(rf"[;:] | [–—] |,? and (?={_SUBJECT})")
"""What ends an instruction. An "and" does so only before a new subject, such as "p1" or "the"."""

_WHAT_HAPPENS = re.compile(r"(?:\w+,? ){0,3}what happens\W*$", re.IGNORECASE)

_ORDINARY_WORD = re.compile(r"(?:[a-z]{2,}|a) ")
"""A word that gets a capital if it comes to begin a sentence, unlike code or a name such as p1."""


def is_filler(text: str) -> bool:
    """Check for a text such as "Now watch what happens", which states nothing."""
    return bool(_WHAT_HAPPENS.match(text))


def drop_asides(sentence: Line) -> Line:
    """Remove each remark in parentheses that holds an instruction."""
    masked = mask_code(sentence)
    text = plain_text(sentence)
    for aside in reversed([*_ASIDE.finditer(masked)]):  # so that earlier positions stay valid
        start, end = aside.span()
        if find_instruction(masked[start:end], text[start:end]) is not None:
            sentence = slice_line(sentence, 0, start) + slice_line(sentence, end, len(text))
    return sentence


def keep_statement(sentence: Line, position: int) -> Line:
    """Return the clauses before an instruction as a sentence, or () if they cannot stand alone."""
    masked = mask_code(sentence)
    joints = [*_JOINT.finditer(masked, 0, position)]
    if not joints:
        return ()
    joint = joints[-1]
    if _only_announces(masked, joint) or not _STATEMENT.match(masked, 0, joint.start()):
        return ()
    return line(*slice_line(sentence, 0, joint.start()), ". ")


def _only_announces(masked: str, joint: re.Match[str]) -> bool:
    """Check whether the words before a colon or a dash make no sense without what follows.

    That is so for a label, as in "Your turn: press `x`", and for the words before a bare command,
    as in "This stops the leader: `crash p1`".
    """
    is_colon_or_dash = not joint[0].startswith((",", ";"))
    if not is_colon_or_dash:
        return False
    before = masked[: joint.start()]
    after = masked[joint.end() :]
    is_bare_command = not after[:1].isalpha() or after.startswith("playground ")
    return is_bare_command or len(before.split()) <= MAX_LABEL_WORDS


def keep_outcome(sentence: Line, position: int) -> Line:
    """Return the clause after an instruction as a sentence, or () if that states no fact."""
    masked_sentence = mask_code(sentence)
    joint = _JOINT_BEFORE_OUTCOME.search(masked_sentence, position)
    if joint is None:
        return ()
    outcome = slice_line(sentence, joint.end(), len(masked_sentence))
    masked = mask_code(outcome)
    text = plain_text(outcome)
    if is_filler(text) or find_instruction(masked, text) is not None:
        return ()
    if not _ORDINARY_WORD.match(masked):
        return outcome
    _, first_tag = outcome[0]
    return line((text[0].upper(), first_tag), *slice_line(outcome, 1, len(text)))
