"""Reads text files in UTF-8 or UTF-16, with any line ending."""

from io import BytesIO, TextIOWrapper
from json import detect_encoding
from os import fstat
from pathlib import Path
from stat import S_ISREG

from playground.text.errors import BadInput, Place

MAX_BYTES = 100_000_000


def read_text(path: Path) -> str:
    """Read a text file. Raises BadInput."""
    try:
        with path.open("rb") as file:
            status = fstat(file.fileno())
            # A read allocates all that it asks for. But a pipe has no size, and may never end.
            size = status.st_size if S_ISREG(status.st_mode) else MAX_BYTES
            content = file.read(min(size, MAX_BYTES) + 1)
    except OSError as error:
        raise BadInput(f"{path} can't be read: {error.strerror}") from None
    if len(content) > MAX_BYTES:
        raise BadInput(f"{path} is too large; the limit is {MAX_BYTES // 1_000_000} MB")
    return decode(content, str(path))


def try_read_text(path: Path) -> str:
    """Read a text file, or return "" on an error, which is reported when the file is opened."""
    try:
        return read_text(path)
    except BadInput:
        return ""


def decode(content: bytes, file: str) -> str:
    """Decode the content of a file, and end its lines with "\\n". Raises BadInput."""
    try:
        return TextIOWrapper(BytesIO(content), detect_encoding(content)).read()
    except UnicodeDecodeError as error:
        before = decode(error.object[: error.start], file).split("\n")
        byte = f"the byte 0x{error.object[error.start]:02X} here is not {error.encoding.upper()}"
        place = Place(file, len(before), len(before[-1]) + 1)
        raise BadInput(f"{byte}; save the file as UTF-8", place) from None
