"""Generate docs/bugs.md, which lists a search that finds each known bug.

python -m docs.generate.bugs [PROTOCOL...]
"""

import io
import json
import re
import shlex
import sys
from collections.abc import Collection, Iterator, Sequence
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

from docs.generate.arguments import parse_protocols
from playground.catalog.catalog import (
    PLAIN_SEARCH_OPTIONS,
    Bug,
    ProtocolFile,
    load,
    names,
    search_arguments,
)
from playground.catalog.scenarios import find
from playground.cli.run import run
from playground.notation.property_names import caption

FILE = Path(__file__).parents[1] / "bugs.md"

HEAD = """\
# Known bugs

Most protocols come with known bugs, each a small subclass in a `_wrong.py` file.
These are the searches that find them. To see a run, put the options after the name of the protocol:

    playground search consensus/paxos --set bug=no_log_round ...

Where the options begin with the name of a scenario, use it in place of the protocol. The search
then starts where `--until` stops the script, and events are counted from there.
Some bugs [need other settings](#masked-bugs) than the defaults.

| Column | Meaning |
|---|---|
| events | the length of the run that the search finds |
| 0 | the goal is unreachable from the start |
| ~ | a shrunk random walk, or a livelock, whose length can vary |
| ° | the model does not promise the property in this run, but the correct protocol satisfies it |
| states | how many states the search had visited by then |

`python -m docs.generate.bugs` runs these searches and writes this page.
"""

TABLE = """
## {}

| bug | breaks | events | states | options of `playground search` |
|---|---|---:|---:|---|
"""

MASKED = """
## Masked bugs

Most settings in the tables only make a search smaller. The bugs below need theirs: with the default
set-up, they cannot violate their properties. Commands and the screen say so, and change nothing:

    The bug tie_own cannot violate Agreement with n=4; use --set n=5.

They also know some other settings that mask a bug, such as `sloppy=false` for `forgets_hints`.
Silence is no promise: a cluster smaller than the default, such as `n=1`, masks many more bugs.

"""

LIMIT = "--states 400000 --time 600"

ENDLESS = "views grow forever, so no search can show that the goal is unreachable; see `hs_stuck`"
BEYOND: dict[tuple[str, str, str], str] = {
    ("byzantine/hotstuff", "no_or", "answered"): ENDLESS,
}
"""The bugs that no search finds, with the reason and a lesson that shows them."""


class SearchError(ValueError):
    """A search contradicts what a protocol declares, or its options are invalid."""


class Row(NamedTuple):
    """A search for a bug; one that does not find it has no steps.

    outside  the run leaves the model, and the right protocol breaks nothing
    """

    protocol: str
    bug: str
    property: str
    options: str
    steps: int | None
    states: int
    shortest: bool = True
    outside: bool = False

    def __str__(self) -> str:
        steps = f"{'' if self.shortest else '~'}{self.steps}{'°' if self.outside else ''}"
        options = search_arguments("", self.bug, self.property, self.options).strip()
        label = label_of(self.protocol, self.property)
        return f"| {self.bug} | {label} | {steps} | {self.states:,} | `{options}` |"


def label_of(protocol: str, name: str) -> str:
    return caption(name, load(protocol).property(name).label)


def rows(protocol: str) -> Iterator[Row]:
    """Yield a row for each searchable bug of a protocol and each property that it breaks."""
    file = load(protocol)
    for bug in file.bugs.values():
        violated = (file.property(b).name for b in bug.breaks)
        known = (b for b in violated if (protocol, bug.name, b) not in BEYOND)
        yield from (row(file, bug, broken) for broken in known)


def row(file: ProtocolFile, bug: Bug, broken: str) -> Row:
    return searched(file.name, bug.name, broken, bug.search or PLAIN_SEARCH_OPTIONS)


def searched(protocol: str, bug: str, broken: str, options: str) -> Row:
    command = search_arguments(protocol, bug, broken, options)
    report = report_of(command)
    violation = report["violation"]
    if violation is None or not (violation["bug"] or harmless(command)):
        return Row(protocol, bug, broken, options, None, report["states"])
    shortest = violation["minimal"] in ("shortest", "short")
    steps = violation["steps_before_padding"]
    outside = not violation["bug"]
    return Row(protocol, bug, broken, options, steps, report["states"], shortest, outside)


def harmless(command: str) -> bool:
    """Return whether the same search finds no violation in the correct protocol."""
    name, rest = command.split(" ", 1)
    if "--set bug=" in rest:
        return report_of(re.sub(r"--set bug=\w+", "", command))["violation"] is None
    text = find(name).read_text(encoding="utf-8")
    with TemporaryDirectory() as folder:
        right = Path(folder) / "right.toml"
        right.write_text(re.sub(r"^bug *=.*\n", "", text, flags=re.MULTILINE), encoding="utf-8")
        return report_of(f"{right} {rest}")["violation"] is None


def report_of(command: str, limit: str = LIMIT) -> dict[str, Any]:
    """Return the JSON report of `playground search`. Raises SearchError for bad input."""
    out, err = io.StringIO(), io.StringIO()
    with redirect_stdout(out), redirect_stderr(err):
        status = run(shlex.split(f"search {command} {limit} --json"))
    if status == 2:
        raise SearchError(f"{command}: {err.getvalue().strip()}")
    report: dict[str, Any] = json.loads(out.getvalue())
    return report


def describe_missed(missed: Sequence[Row]) -> str:
    tried = (search_arguments(r.protocol, r.bug, r.property, r.options) for r in missed)
    return (
        "these searches miss their bug; give options that find it in `@breaks(..., search=...)`. "
        "Only if there are none, list the bug in BEYOND in docs/generate/bugs.py"
        + "".join(f"\n  playground search {arguments} {LIMIT}" for arguments in tried)
    )


def section(protocol: str) -> str:
    """Return the table of a protocol's known bugs. Raises SearchError if a search misses one."""
    known = list(rows(protocol))
    if missed := [r for r in known if r.steps is None]:
        raise SearchError(describe_missed(missed))
    return TABLE.format(protocol) + "".join(f"{row}\n" for row in known)


def page(renewed: Collection[str] = ()) -> str:
    """Return the page's text, updating only the named protocols if any are given."""
    old = {}
    if renewed:
        parts = FILE.read_text(encoding="utf-8").split("\n## ")
        old = {part.partition("\n")[0]: f"\n## {part}" for part in parts[1:]}
    text = HEAD
    for protocol in (name for name in names() if load(name).bugs):
        kept = protocol not in renewed and old.get(protocol)
        text += kept or section(protocol)
    text += MASKED
    for file in map(load, names()):
        for name in file.bugs:
            if needs := file.find_mask({"bug": name}).spell():
                text += f"- {file.name} {name}: `{needs}`\n"
    text += "\n## Beyond these searches\n\n"
    text += "Lessons show these:\n\n"
    for (protocol, bug, broken), why in BEYOND.items():
        text += f"- {protocol} {bug} ({label_of(protocol, broken)}): {why}\n"
    return text


def main(renewed: Collection[str] = ()) -> None:
    FILE.write_text(page(renewed), encoding="utf-8")


if __name__ == "__main__":
    main(parse_protocols(sys.argv[1:]))
