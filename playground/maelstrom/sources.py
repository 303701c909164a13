"""Finds the source files of a program, without running it."""

from __future__ import annotations

import re
from hashlib import blake2b
from pathlib import Path

SCRIPT_SUFFIXES = (".py", ".js", ".cjs", ".mjs", ".rb")

MAX_FILES = 200

_IMPORT = re.compile(r"^.*\b(?:import|require|require_relative)\b.*$", re.MULTILINE)


def source_files(path: Path) -> list[Path]:
    """Return the program's file and the local files that it seems to import."""
    if path.is_dir() or path.suffix == ".go":
        folder = path if path.is_dir() else path.parent
        files = sorted(folder.glob("*.go"))[:MAX_FILES]
        return [file for file in files if not file.name.endswith("_test.go")]
    found = [path]
    for file in found if path.suffix in SCRIPT_SUFFIXES else ():  # the list grows
        for line in _IMPORT.findall(_read_text(file)):
            for word in re.findall(r"[\w./-]+", line):
                found += [each for each in _resolve_import(file, word) if each not in found]
        if len(found) > MAX_FILES:
            break
    return found


def _resolve_import(importer: Path, word: str) -> list[Path]:
    stem = word.strip(".").replace(".", "/") if importer.suffix == ".py" else word
    names = (word, f"{stem}{importer.suffix}", f"{stem}/__init__.py")
    candidates = (importer.parent / name for name in names if len(name) < 200)
    return [
        file.resolve() for file in candidates if file.suffix in SCRIPT_SUFFIXES and file.is_file()
    ]


def fingerprint(path: Path) -> str:
    """Return a short hash that changes when the program is edited."""
    digest = blake2b(digest_size=6)
    for file in source_files(path):
        digest.update(_read_bytes(file))
    return digest.hexdigest()


def find_services(path: Path, services: tuple[str, ...]) -> tuple[str, ...]:
    """Return the services that the source names, in any spelling such as seq-kv or SeqKV."""
    text = "\n".join(map(_read_text, source_files(path)))
    patterns = {name: name.replace("-", "[-_]?") for name in services}
    return tuple(name for name in services if re.search(patterns[name], text, re.IGNORECASE))


def _read_text(file: Path) -> str:
    return _read_bytes(file).decode("latin-1")


def _read_bytes(file: Path) -> bytes:
    try:
        return file.read_bytes()
    except OSError:  # the runtime reports it
        return b""
