"""Packs Python's file system into one download, which `static/python.js` unpacks."""

from __future__ import annotations

import gzip
import io
import json
import zipfile
from collections.abc import Mapping

from playground.web.wasm.paths import STANDARD_LIBRARY


def pack(files: Mapping[str, bytes]) -> bytes:
    """Return a line of JSON with the path and size of each file, then the files; compressed."""
    index = json.dumps([[path, len(content)] for path, content in files.items()])
    return compress(b"".join([index.encode(), b"\n", *files.values()]))


def compress(content: bytes) -> bytes:
    """Not every host compresses, so the page gets gzip and unpacks it itself."""
    return gzip.compress(content, 6, mtime=0)


def with_bytecode(files: Mapping[str, bytes], bytecode: Mapping[str, bytes]) -> dict[str, bytes]:
    """Add bytecode to the files, and drop the sources that it replaces."""
    inside = f"{STANDARD_LIBRARY}/"
    merged = {path: content for path, content in files.items() if f"{path}c" not in bytecode}
    merged |= {path: content for path, content in bytecode.items() if not path.startswith(inside)}
    library = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(files[STANDARD_LIBRARY])) as old,
        zipfile.ZipFile(library, "w") as new,  # not compressed, which makes imports faster
    ):
        for name in old.namelist():
            if (code := bytecode.get(f"{inside}{name}c")) is not None:
                new.writestr(zipfile.ZipInfo(f"{name}c"), code)
            else:
                new.writestr(zipfile.ZipInfo(name), old.read(name))
    return dict(sorted((merged | {STANDARD_LIBRARY: library.getvalue()}).items()))
