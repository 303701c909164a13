"""Compares the fuzzers of several checkouts on the same mutants, in processor seconds to a safety
violation: `python -m benchmarks.checkouts HALF FOLDER...`, where `.` is this checkout.

Each checkout gets the edit in its own version of the protocol or, if that lacks the line, in
today's. The mutant's script must violate its property there; otherwise the result is "n/a".
"""

import argparse
import json
import os
import re
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from benchmarks.planted import RECORDS, Planted, load_half

ATTEMPT = """
import json, sys
from benchmarks.fuzz import Case, attempt
from playground.testing import load, replay
from playground.text.errors import BadInput

files, setup, script, violates, seconds, seed = json.load(sys.stdin)
for file in files:
    try:
        if violates not in replay(load(file), script.split("; "), setup).bugs:
            continue
    except BadInput:
        continue
    found, text = attempt(Case(file, file, setup, True), seconds, seed)
    print(json.dumps([found, text.partition("\\\\n")[0].strip()]))
    break
"""
"""Runs in the other checkout, so it uses only what every release has."""


class Result(NamedTuple):
    """A miss counts as the whole budget, even if another kind of failure ended the campaign."""

    found: bool
    seconds: float


def attempt_in(checkout: Path, bug: Planted, seconds: float, seed: int) -> Result | None:
    """Run a checkout's fuzzer on a bug. Return None if the bug cannot be planted there."""
    with TemporaryDirectory() as today, TemporaryDirectory() as then:
        files = [str(bug.write(Path(today)))]
        with suppress(LookupError):
            files.insert(0, str(bug.translate(checkout).write(Path(then), checkout)))
        done = subprocess.run(
            [sys.executable, "-P", "-c", ATTEMPT],
            input=json.dumps([files, bug.setup, bug.script, bug.violates, seconds, seed]),
            env=os.environ | {"PYTHONPATH": str(checkout)},
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
    if not done.stdout:
        return None
    found, line = json.loads(done.stdout)
    if not (effort := re.match(r"([\d.]+) s", line)):
        print(f"{bug.name} in {checkout.name}: {line}", file=sys.stderr)
    return Result(found, float(effort[1]) if found and effort else seconds)


def _describe(result: Result | None) -> str:
    return f"{'found' if result.found else '-':5} {result.seconds:5.1f} s" if result else "n/a"


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.checkouts", description=__doc__)
    parser.add_argument("half", choices=RECORDS)
    parser.add_argument("checkouts", nargs="+", metavar="FOLDER", type=lambda s: Path(s).resolve())
    parser.add_argument("--time", type=float, default=20, help="processor seconds for each mutant")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--only", default="", help="a regular expression for the names of mutants")
    options = parser.parse_args()
    for checkout in options.checkouts:
        if not (checkout / "benchmarks/fuzz.py").is_file():
            parser.error(f"{checkout} is not a checkout; make one with `git worktree add`")

    def print_row(name: str, cells: list[str]) -> None:
        print(f"{name:34}", *(f"{cell:16}" for cell in cells), flush=True)

    print_row("", [checkout.name for checkout in options.checkouts])
    rows = []
    for bug in load_half(options.half):
        if re.search(options.only, bug.name):
            rows.append([attempt_in(c, bug, options.time, options.seed) for c in options.checkouts])
            print_row(bug.name, [_describe(result) for result in rows[-1]])
    columns = [[result for result in column if result] for column in zip(*rows, strict=True)]
    print_row("found", [f"{sum(r.found for r in column)} of {len(column)}" for column in columns])
    print_row("seconds in all", [f"{sum(r.seconds for r in column):.0f}" for column in columns])


if __name__ == "__main__":
    main()
