"""Ways to run the `playground` command, in this process or in another."""

import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).parents[2]


class Ran(NamedTuple):
    status: int
    out: str
    err: str

    @property
    def json(self) -> Any:
        return json.loads(self.out)


Cli = Callable[..., Ran]


def environment(**more: str) -> dict[str, str]:
    # Without bytecode, each process would spend most of its time compiling.
    dropped = ("NO_COLOR", "TERM", "COLUMNS", "PYTHONDONTWRITEBYTECODE")
    kept = {k: v for k, v in os.environ.items() if k not in dropped}
    return kept | {"PYTHONPATH": str(ROOT), "TERM": "xterm-256color"} | more


def process(*arguments: str, cwd: Path | None = None, **env: str) -> Ran:
    """Run a command line in a new process, without a terminal."""
    done = subprocess.run(
        [sys.executable, "-m", "playground", *arguments],
        cwd=cwd, env=environment(**env), capture_output=True, text=True, stdin=subprocess.DEVNULL,
        check=False,
    )  # fmt: skip
    return Ran(done.returncode, done.stdout, done.stderr)
