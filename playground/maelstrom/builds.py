"""What compiled programs have in common: a cache, running a compiler, and choosing a binary."""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from hashlib import blake2b
from pathlib import Path
from typing import NamedTuple

from platformdirs import user_cache_path

from playground.maelstrom.children import spawn
from playground.maelstrom.errors import CannotRun, excerpt
from playground.text.english import format_count
from playground.values import Map

CACHE_SIZES = {"programs": 40, "cargo": 5}
"""Entries in each cache.  A program takes several megabytes, and a Cargo project hundreds."""

_WORKLOAD_WORDS = {
    "unique-ids": r"uniq|uuid|generate|\bids?\b",
    "g-set": r"g ?set",
    "g-counter": r"^(?!.*\bpn).*count",
    "pn-counter": r"\bpn",
    "lin-kv": r"lin ?kv|raft",
    "txn-rw-register": r"txn|transaction",
}
"""How authors name the binary for a workload, if not after it."""


class Finished(NamedTuple):
    succeeded: bool
    output: str
    errors: str


def find_toolchain(command: str, name: str, program: Path) -> str:
    found = shutil.which(command)
    if found is None:
        raise CannotRun(f"{program.name} needs {name}, but `{command}` is not on the PATH")
    return found


def run_tool(
    command: Sequence[str], folder: Path, variables: Mapping[str, str] = Map()
) -> Finished:
    """Run a command to its end.  Raises CannotRun if it does not start."""
    child = spawn(command, cwd=folder, env={**os.environ, **variables}, stdin=subprocess.DEVNULL)
    output, errors = (each.decode(errors="replace") for each in child.communicate())
    return Finished(child.returncode == 0, output, errors)


def announce_first_build(path: Path, output: Path) -> None:
    is_terminal = sys.stderr is sys.__stderr__ and sys.stderr and sys.stderr.isatty()
    if is_terminal and not output.exists():
        sys.stderr.write(f"Building {path.name}; the first build can take a minute.\n")


def summarize_errors(errors: Sequence[str]) -> str:
    if not errors:
        return "no message"
    more = f" (and {format_count(len(errors) - 1, 'more error')})" if errors[1:] else ""
    return excerpt(errors[0], 300) + more


def choose_binary(folder: Path, names: Mapping[Path, str], workload: str) -> Path:
    """Return the only binary of a project, or the one that is named after the workload.

    `names` has the name of each binary by its source.  Raises CannotRun with the candidates.
    """
    workload = workload.partition("/")[0]
    shown = {each: Path(os.path.relpath(each, folder)) for each in sorted(names)}
    words = {each: re.sub(r"[\W_]+", " ", f"{shown[each]} {names[each]}").lower() for each in shown}
    pattern = _WORKLOAD_WORDS.get(workload, re.escape(workload.replace("-", " ")))
    fitting = [each for each in shown if re.search(pattern, words[each])]
    candidates = fitting or list(shown)
    if len(candidates) == 1:
        return candidates[0]
    relation = " for" if fitting else ", and none is named after"
    count = f"{len(candidates)} programs{relation}"
    listed = ", ".join(str(shown[each]) for each in candidates)
    raise CannotRun(f"{folder.name} has {count} {workload}; name one of them: {listed}")


def cache_path(key: bytes, suffix: str = "", cache: str = "programs") -> Path:
    """Return the place of an entry, after removing the least recently changed ones."""
    folder = user_cache_path("playground", appauthor=False) / cache
    entry = folder / f"{blake2b(key, digest_size=12).hexdigest()}{suffix}"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        oldest_first = sorted(folder.iterdir(), key=_read_change_time)
        surplus = oldest_first[: -CACHE_SIZES[cache]]
        for old in {*surplus} - {entry}:
            if old.is_dir() and not old.is_symlink():
                shutil.rmtree(old, ignore_errors=True)
            else:
                old.unlink(missing_ok=True)
    except OSError as error:
        raise CannotRun(f"the cache {folder} cannot be used: {error.strerror}") from None
    return entry


def _read_change_time(entry: Path) -> float:
    try:
        return entry.lstat().st_mtime
    except FileNotFoundError:  # another process has just removed it
        return 0
