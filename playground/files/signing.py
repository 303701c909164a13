"""Decides which files a command may replace without `--force`.

These are an empty file, a file that already has the new content, and the command's own output that
nobody has edited. To recognise that, a text ends with a signature: a comment with the checksum of
all that precedes it. Other line endings are no edit, because Git converts them.
"""

from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from playground.files.encodings import try_read_text
from playground.files.writing import has_content
from playground.text.errors import BadInput


class Signature(NamedTuple):
    """The text around the checksum. Users' files have it, so it must not change."""

    opening: str
    closing: str = ""

    def sign(self, content: str) -> str:
        checksum = compute_checksum(content.encode(errors="backslashreplace"))
        return f"{content}{self.opening} {checksum}{self.closing}\n"

    def strip(self, text: str) -> str:
        return text.rpartition(self.opening)[0]

    def is_intact(self, text: str) -> bool:
        return text == self.sign(self.strip(text))


def compute_checksum(data: bytes) -> str:
    return sha256(data).hexdigest()[:16]


def is_replaceable(path: Path, signature: Signature | None, content: str | None = None) -> bool:
    """Check whether writing `content` would lose nothing. It is None if it is not known yet."""
    if not has_content(path):
        return True
    found = try_read_text(path)
    if not found:  # it is unreadable, or no text
        return False
    return found == content or (signature is not None and signature.is_intact(found))


def check_replaceable(
    path: Path,
    signature: Signature | None,
    content: str | None = None,
    remedy: str = "choose another name, or pass --force",
) -> None:
    """Raise BadInput unless the file is replaceable."""
    if is_replaceable(path, signature, content):
        return
    if signature and signature.opening in try_read_text(path):
        raise BadInput(f"{path} was edited after the playground wrote it; {remedy}")
    raise BadInput(f"{path} exists and may hold your work; {remedy}")
