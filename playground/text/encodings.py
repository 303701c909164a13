"""Decodes text files in UTF-8 or UTF-16, with or without a byte order mark."""

from __future__ import annotations

import codecs
from io import FileIO
from pathlib import Path

from playground.text.errors import BadInput, Place

MAX_BYTES = 100_000_000

CHUNK_BYTES = 50_000
"""Enough for most files. A read allocates all that it asks for, so the limit is not asked for."""

SAMPLE_BYTES = 200
"""The start of a file from which its encoding is guessed."""

BYTE_ORDER_MARKS = {
    codecs.BOM_UTF8: "utf-8",
    codecs.BOM_UTF32_LE: "utf-32-le",  # starts with the UTF-16 mark, so test it first
    codecs.BOM_UTF32_BE: "utf-32-be",
    codecs.BOM_UTF16_LE: "utf-16-le",
    codecs.BOM_UTF16_BE: "utf-16-be",
}


def read_text(path: Path) -> str:
    """Read a text file, normalising its line endings. Raises BadInput."""
    try:
        content = _read_bounded(path)
    except OSError as error:
        raise BadInput(f"{path} can't be read: {error.strerror}") from None
    if len(content) > MAX_BYTES:
        raise BadInput(f"{path} is too large; the limit is {MAX_BYTES // 1_000_000} MB")
    return _unify_line_endings(decode(content, str(path)))


def _read_bounded(path: Path) -> bytes:
    """Read a file to its end, or until it exceeds the limit."""
    chunks = []
    size = 0
    with FileIO(path) as file:  # a buffer would double the system calls for a small file
        while size <= MAX_BYTES and (chunk := file.read(CHUNK_BYTES)):
            chunks.append(chunk)
            size += len(chunk)
    return b"".join(chunks)


def _unify_line_endings(text: str) -> str:
    if "\r" not in text:  # much faster than a replacement that finds nothing
        return text
    return text.replace("\r\n", "\n").replace("\r", "\n")


def try_read_text(path: Path) -> str:
    """Read a text file, or return "" on an error, which is reported when the file is opened."""
    try:
        return read_text(path)
    except BadInput:
        return ""


def decode(content: bytes, file: str) -> str:
    """Decode the content of a file. Raises BadInput, with the location."""
    mark = next(filter(content.startswith, BYTE_ORDER_MARKS), b"")
    encoding = BYTE_ORDER_MARKS[mark] if mark else _guess_encoding(content)
    content = content[len(mark) :]
    try:
        return content.decode(encoding)
    except UnicodeDecodeError as failed:
        before = _unify_line_endings(content[: failed.start].decode(encoding))
        place = Place(file, line=before.count("\n") + 1, column=len(before) - before.rfind("\n"))
        message = f"this is not valid {encoding.upper()}; is the file truncated?"
        if encoding == "utf-8":
            message = (
                f"the byte 0x{content[failed.start]:02X} here is not UTF-8; save the file as "
                "UTF-8, or convert it, as with iconv -f WINDOWS-1252 -t UTF-8"
            )
        raise BadInput(message, place) from None


def _guess_encoding(content: bytes) -> str:
    """Guess the encoding without a byte order mark.

    In UTF-16, every second byte of ASCII text is zero. A third leaves room for other characters.
    """
    sample = content[:SAMPLE_BYTES]
    if len(sample) > 1 and sample.count(0) > len(sample) / 3:
        return "utf-16-be" if sample[0] == 0 else "utf-16-le"
    return "utf-8"
