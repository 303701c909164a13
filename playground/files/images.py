"""Loads the images of a page.

A course may come from someone else, and its images are copied into slides that are passed on. So
only a file in the course's folder is read, and only if its content is a whole image.
"""

import re
import struct
import zlib
from collections.abc import Callable
from pathlib import Path

from playground.text.blocks import Image, ImageFormat
from playground.text.errors import BadInput
from playground.text.pages.inline import ImageReference

MAX_IMAGE_BYTES = 5_000_000
"""In base64 this stays below the 10 MB that libxml2, and so rsvg-convert, allows an attribute."""

MAX_IMAGE_PIXELS = 50_000_000
"""A small file can unpack to gigabytes in the viewer. A phone's photograph has fewer."""

_REMOTE = re.compile(r"[a-z][a-z\d+.-]+:|//", re.IGNORECASE)

_JPEG_FRAMES = (0xC0, 0xC1, 0xC2)
"""The markers of the segment with the size, in the three codings that browsers read."""

_JPEG_START_OF_SCAN = b"\xff\xda"
_JPEG_END = b"\xff\xd9"

_ORIENTATION_TAG = 0x112
"""In EXIF data. Its value is 1 for an image that is stored upright."""

_EXIF_ENTRY = "H6xH2x"
"""The layout of an entry: its tag, its type and count (skipped), and a short value with padding."""


def load_image(reference: ImageReference, folder: Path) -> Image:
    """Read an image of the course in `folder`. Raises BadInput, with the reason and the fix."""
    path = _find_file(reference.address, folder)
    try:
        with path.open("rb") as file:
            data = file.read(MAX_IMAGE_BYTES + 1)
    except OSError as error:
        raise BadInput(f"it can't be read: {error.strerror}") from None
    if len(data) > MAX_IMAGE_BYTES:
        raise BadInput(f"it is larger than {MAX_IMAGE_BYTES // 1_000_000} MB; scale it down")
    image_format, width, height = _identify(data, path)
    if width * height > MAX_IMAGE_PIXELS:
        raise BadInput(f"it has {width}x{height} pixels; scale it down")
    return Image(path, reference.description, width, height, image_format, data)


def is_turned(image: Image) -> bool:
    """Check whether a photograph's EXIF data says to turn or mirror it."""
    _, _, exif = image.data.partition(b"Exif\0\0")
    order = "<" if exif.startswith(b"II") else ">"
    try:
        # The header gives the offset of a directory: a count of two bytes, and then the entries.
        [directory] = struct.unpack_from(f"{order}I", exif, 4)
        [count] = struct.unpack_from(f"{order}H", exif, directory)
        start = directory + 2
        entries = exif[start : start + count * struct.calcsize(order + _EXIF_ENTRY)]
        values = dict(struct.iter_unpack(order + _EXIF_ENTRY, entries))
    except struct.error:  # it has no such data, or that is damaged
        return False
    return bool(values.get(_ORIENTATION_TAG, 0) > 1)


def _find_file(address: str, folder: Path) -> Path:
    if _REMOTE.match(address):
        raise BadInput("only files are read, and nothing is fetched; save it beside the course")
    try:
        path = (folder / address.replace("\\", "/")).resolve()
        is_file = path.is_file()
    except OSError, ValueError, RuntimeError:  # too long a name, a null byte, a loop of links
        raise BadInput("its path is not valid") from None
    if not path.is_relative_to(folder.resolve()):
        raise BadInput("it is outside the course's folder; copy it there")
    if not is_file:
        raise BadInput("there is no such file; its path begins at the course's folder")
    return path


def _identify(data: bytes, path: Path) -> tuple[ImageFormat, int, int]:
    for signature, (image_format, measure) in _FORMATS.items():
        if data.startswith(signature):
            try:
                width, height = measure(data)
            except struct.error, ValueError:
                width = height = 0
            if not (width and height):
                raise BadInput("its file is damaged or cut short; save it again")
            return image_format, width, height
    if path.suffix.lower() == ".svg":
        raise BadInput("an SVG can hold scripts and load other files; convert it to PNG")
    raise BadInput("it is not a PNG, JPEG or GIF file; convert it to one")


def _measure_png(data: bytes) -> tuple[int, int]:
    """Check the sum of each chunk up to the last, and return the size that the first gives.

    A chunk has a length and a kind, its data, and a checksum of the kind and the data. All but the
    data take four bytes.
    """
    kinds: list[bytes] = []
    at = 8  # after the signature
    while kinds[-1:] != [b"IEND"]:
        length, kind = struct.unpack_from(">I4s", data, at)
        end = at + 8 + length
        if struct.unpack_from(">I", data, end) != (zlib.crc32(data[at + 4 : end]),):
            raise ValueError("wrong checksum")
        kinds.append(kind)
        at = end + 4
    if kinds[0] != b"IHDR" or b"IDAT" not in kinds:
        raise ValueError("missing chunk")
    return struct.unpack_from(">II", data, 16)  # the start of the first chunk's data


def _measure_jpeg(data: bytes) -> tuple[int, int]:
    """Skip the segments before the frame's. The markers of a scan and of the end must follow it."""
    at = 2  # after the marker that starts the image
    while True:
        escape, marker, length = struct.unpack_from(">BBH", data, at)
        if escape != 0xFF:
            raise ValueError("no marker")
        if marker in _JPEG_FRAMES:
            break
        at += 1 if marker == 0xFF else 2 + length  # a marker may be padded with 0xFF
    scan = data.index(_JPEG_START_OF_SCAN, at)
    if _JPEG_END not in data[scan:]:
        raise ValueError("no end")
    height, width = struct.unpack_from(">HH", data, at + 5)  # after marker, length and precision
    return width, height


def _measure_gif(data: bytes) -> tuple[int, int]:
    if not data.rstrip(b"\0\r\n").endswith(b"\0;"):  # an empty block, and the trailer
        raise ValueError("no end")
    return struct.unpack_from("<HH", data, 6)  # after the signature


_FORMATS: dict[bytes, tuple[ImageFormat, Callable[[bytes], tuple[int, int]]]] = {
    b"\x89PNG\r\n\x1a\n": ("png", _measure_png),
    b"\xff\xd8\xff": ("jpeg", _measure_jpeg),
    b"GIF87a": ("gif", _measure_gif),
    b"GIF89a": ("gif", _measure_gif),
}
