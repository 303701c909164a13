"""Packs Python's file system into one download, which `static/python.js` unpacks."""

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
    """Compress with gzip, which the page unpacks itself, since not every host compresses."""
    return gzip.compress(content, compresslevel=6, mtime=0)  # without a time, builds are equal


def with_bytecode(files: Mapping[str, bytes], bytecode: Mapping[str, bytes]) -> dict[str, bytes]:
    """Add bytecode to the files, and drop the sources that it replaces: `x.pyc` replaces `x.py`."""
    merged = {path: content for path, content in files.items() if f"{path}c" not in bytecode}
    in_library = f"{STANDARD_LIBRARY}/"
    merged |= {path: code for path, code in bytecode.items() if not path.startswith(in_library)}
    merged[STANDARD_LIBRARY] = _compile_library(files[STANDARD_LIBRARY], bytecode)
    return dict(sorted(merged.items()))


def _compile_library(archive: bytes, bytecode: Mapping[str, bytes]) -> bytes:
    """Return the standard library's zip file, with bytecode for the sources that have some."""
    library = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(archive)) as old,
        zipfile.ZipFile(library, "w") as new,  # not compressed, which makes imports faster
    ):
        for name in old.namelist():
            if (code := bytecode.get(f"{STANDARD_LIBRARY}/{name}c")) is not None:
                new.writestr(zipfile.ZipInfo(f"{name}c"), code)
            else:
                new.writestr(zipfile.ZipInfo(name), old.read(name))
    return library.getvalue()
