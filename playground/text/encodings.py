"""Decodes texts as people save them: in UTF-8 or UTF-16, with a mark at the beginning or none."""

from __future__ import annotations

import codecs
from pathlib import Path

from playground.text.errors import BadInput, Place

MAX_BYTES = 100_000_000

MARKS = {
    codecs.BOM_UTF8: "utf-8",
    codecs.BOM_UTF32_LE: "utf-32-le",  # begins like the mark of UTF-16, so it comes first
    codecs.BOM_UTF32_BE: "utf-32-be",
    codecs.BOM_UTF16_LE: "utf-16-le",
    codecs.BOM_UTF16_BE: "utf-16-be",
}


def text_of(path: Path) -> str:
    """The text of a file.  Raises BadInput."""
    try:
        with path.open("rb") as file:
            content = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise BadInput(f"{path} can't be read: {error.strerror}") from None
    if len(content) > MAX_BYTES:
        raise BadInput(f"{path} is too large; the limit is {MAX_BYTES // 1_000_000} MB")
    return decoded(content, str(path)).replace("\r\n", "\n").replace("\r", "\n")


def text_or_nothing(path: Path) -> str:
    """For lists and titles: an unreadable file is reported when it is opened, not before."""
    try:
        return text_of(path)
    except BadInput:
        return ""


def decoded(content: bytes, file: str) -> str:
    """The text that a file holds.  Raises BadInput, with the place."""
    mark = next((mark for mark in MARKS if content.startswith(mark)), b"")
    encoding = MARKS[mark] if mark else _unmarked(content)
    content = content[len(mark) :]
    try:
        return content.decode(encoding)
    except UnicodeDecodeError as failed:
        before = content[: failed.start].decode(encoding).replace("\r\n", "\n").replace("\r", "\n")
        place = Place(file, before.count("\n") + 1, len(before) - before.rfind("\n"))
        said = f"this is not valid {encoding.upper()}; is the file truncated?"
        if encoding == "utf-8":
            said = (
                f"the byte 0x{content[failed.start]:02X} here is not UTF-8; save the file as "
                "UTF-8, or convert it, as with iconv -f WINDOWS-1252 -t UTF-8"
            )
        raise BadInput(said, place) from None


def _unmarked(content: bytes) -> str:
    """Text in UTF-16 without a mark shows by its zeros: files for us are mostly ASCII."""
    begin = content[:200]
    if len(begin) > 1 and begin.count(0) * 3 > len(begin):
        return "utf-16-be" if begin[0] == 0 else "utf-16-le"
    return "utf-8"
