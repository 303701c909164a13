"""The checksum by which an export recognises an earlier one that nobody has edited.

A PowerPoint file is a ZIP archive of parts. The checksum covers them all, and is kept as the
document's identifier. A program that saves the file either drops it or changes what it covers.
"""

import re
import zlib
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile, ZipInfo

from playground.files.writing import has_content
from playground.text.errors import BadInput

UNSIGNED = "playground-slides:"
"""The identifier of a document that has yet to get its checksum."""

_PROPERTIES = "docProps/core.xml"
_IDENTIFIER = re.compile(rf"(<dc:identifier>{UNSIGNED})([0-9a-f]*)".encode())


def sign(data: bytes) -> bytes:
    """Return the file with its checksum, and without the time at which it was written."""
    parts = _read_parts(BytesIO(data))
    parts[_PROPERTIES] = _IDENTIFIER.sub(rb"\g<1>" + _compute_checksum(parts), parts[_PROPERTIES])
    signed = BytesIO()
    with ZipFile(signed, "w") as archive:
        for name, content in parts.items():
            archive.writestr(ZipInfo(name), content, ZIP_DEFLATED)
    return signed.getvalue()


def check_replaceable(path: Path) -> None:
    """Raise BadInput if the file exists, and is not an export as it was written."""
    if not has_content(path):
        return
    try:
        parts = _read_parts(path)
    except OSError, ValueError, EOFError, RuntimeError, BadZipFile, zlib.error:
        parts = {}  # unreadable, damaged, encrypted, or no archive
    found = _IDENTIFIER.search(parts.get(_PROPERTIES, b""))
    if not found or found[2] != _compute_checksum(parts):
        what = "was edited after its export" if found else "is not an unedited export"
        raise BadInput(f"{path} {what}; choose another name, or pass --force")


def _read_parts(file: Path | BytesIO) -> dict[str, bytes]:
    with ZipFile(file) as archive:
        names = archive.namelist()
        return {name: archive.read(name) for name in names} if _PROPERTIES in names else {}


def _compute_checksum(parts: dict[str, bytes]) -> bytes:
    """Hash the names and contents of all parts, leaving out the checksum itself."""
    unsigned = parts | {_PROPERTIES: _IDENTIFIER.sub(rb"\1", parts[_PROPERTIES])}
    checksum = sha256()
    for name, content in sorted(unsigned.items()):
        checksum.update(name.encode() + sha256(content).digest())
    return checksum.hexdigest()[:16].encode()
