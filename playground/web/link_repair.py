"""Undoes what mail programs, chats and learning platforms do to a link.

They escape its `&` for HTML, percent-encode a value or the whole query a second time, append a
query of their own, wrap it, and take the punctuation after it for a part of it.
"""

import re
from urllib.parse import parse_qsl, unquote, unquote_plus

from playground.notation.grammar import COMMAND_WORDS

ESCAPED_SEPARATOR = re.compile(r"&(?:(?:amp|#0*38|#x26)(?:;|%3B))+", re.IGNORECASE)
"""An `&` that was escaped for HTML, perhaps repeatedly, as in `&amp;amp;`."""

OTHER_SEPARATOR = re.compile(r"#|\?(?=[\w.-]+=)|%23(?=run(?:=|%3D))")
"""The start of the fragment, also if it was encoded, and a second query that was appended."""

ENCODED_QUERY = re.compile(r"(?:^|&)open(?:%3D|=[^&]*%26\w+(?:=|%3D))", re.IGNORECASE)
"""A query in which the `=` or the `&` after the key `open` has been percent-encoded."""

ENCODED_COMMAND = re.compile(rf"(?:{'|'.join(COMMAND_WORDS)}|seed)(?:\+|%20)")
"""A command whose first space is still encoded."""

SENTENCE_END = re.compile(r"(?:[.,;:!?]|%3E|>|%20|%C2%A0|\s)\Z")
BRACKETS = {")": "(", "]": "[", "}": "{"}
MAX_PUNCTUATION = 8
"""The characters that may be removed from the end of a link."""

NAME_END = ".,;:!?)]}>'\"/"
"""What no name, number or compressed run ends with."""


def read_pairs(suffix: str) -> list[tuple[str, str]]:
    """Return the parameters in the query and the fragment of an address, as they were written."""
    query = _unify_separators(_strip_punctuation(suffix).removeprefix("?"))
    if ENCODED_QUERY.search(query):
        query = _unify_separators(unquote(query))
    return [(key, _repair(key, value)) for key, value in parse_qsl(query, keep_blank_values=True)]


def _unify_separators(query: str) -> str:
    return OTHER_SEPARATOR.sub("&", ESCAPED_SEPARATOR.sub("&", query))


def _strip_punctuation(suffix: str) -> str:
    """Remove the end of the sentence, or the closing bracket, that followed the link."""
    for _ in range(MAX_PUNCTUATION):
        last = suffix[-1:]
        text = unquote(suffix)
        is_unmatched_bracket = last in BRACKETS and text.count(last) > text.count(BRACKETS[last])
        suffix = suffix[:-1] if is_unmatched_bracket else SENTENCE_END.sub("", suffix)
    return suffix


def _repair(key: str, value: str) -> str:
    """Decode a value that was encoded twice, and remove what can't belong to it.

    `do` is a command, `set` and `model` are NAME=VALUE, `open` and `part` are names, and `run` is a
    compressed run.
    """
    if key == "do":
        return unquote_plus(value) if ENCODED_COMMAND.match(value) else value
    if key in ("set", "model"):
        return value if "=" in value else unquote_plus(value)
    if key in ("open", "part") and re.search("%[0-9A-F]{2}", value):
        value = unquote_plus(value)
    if key == "run":  # a mail program may have wrapped it
        value = "".join(value.split())
    return value.strip().rstrip(NAME_END)
