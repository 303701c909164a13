"""The working directories of nodes, and paths that stay valid for a program that starts in one."""

import atexit
from functools import cache
from pathlib import Path
from subprocess import DEVNULL, PIPE, Popen
from tempfile import mkdtemp

from playground.maelstrom.errors import CannotRun

# This shell removes a folder when its input ends, so also if the playground is killed. It tries
# twice, because the nodes are killed at the same moment and may still be writing.
_CLEANER = """trap '' HUP INT TERM; read line; rm -rf "$0" || { sleep 1; rm -rf "$0"; }"""


def make_directory() -> Path:
    """Return a new directory, which is gone at the latest with this process. Raises CannotRun."""
    try:
        return Path(mkdtemp(prefix="", dir=_make_parent()))
    except OSError as error:
        raise CannotRun(f"a node's directory cannot be created: {error}") from None


@cache
def _make_parent() -> Path:
    parent = Path(mkdtemp(prefix="playground-")).resolve()
    command = "/bin/sh", "-c", _CLEANER, parent
    cleaner = Popen(command, stdin=PIPE, stdout=DEVNULL, stderr=DEVNULL, process_group=0)
    atexit.register(cleaner.communicate)
    return parent


def anchor_path(word: str) -> str:
    """Make a word absolute if it names an existing file or folder."""
    is_relative_path = word and not word.startswith("/") and Path(word).exists()
    return f"{Path.cwd()}/{word}" if is_relative_path else word  # a Path would drop a final slash


def anchor_argument(argument: str) -> str:
    """Anchor an argument, or else the value in one such as --config=x.json."""
    anchored = anchor_path(argument)
    name, equals, value = argument.partition("=")
    return anchored if anchored != argument else name + equals + anchor_path(value)
