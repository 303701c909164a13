"""Generate protocols/searched.toml, the search bounds shown on each protocol's page.

python -m docs.generate.bounds [PROTOCOL...]

A protocol that is new or named is searched with the first fault that its model allows: a traitor,
or a crash.  If that takes too long, with two nodes; and if that does as well, it is cut off after
some steps.  You may write better options into the file: other runs only make these searches again.
"""

import sys
from collections.abc import Collection
from contextlib import suppress
from typing import Any

from docs.generate.arguments import parse_protocols
from docs.generate.bugs import SearchError, report_of
from playground.catalog.catalog import load, names
from playground.catalog.searched import FILE, RecordedSearch, load_searches
from playground.notation.value_parser import to_snake_case
from playground.text.errors import BadInput

HEAD = "# Search bounds of each protocol. `python -m docs.generate.bounds` recounts the states.\n\n"
WHOLE = "--states 200000 --time 10"
"""A search that finishes within these limits is run to completion."""
PART = "--states 10000 --time 600"
"""Larger searches are cut at the greatest depth that fits these limits."""
LIARS = {"byzantine/hotstuff": "r1"}  # only the leader's forgeries matter


def attempts(protocol: str) -> list[str]:
    """Return the search options to try, most thorough first."""
    file = load(protocol)
    model = file.model(file.setup())
    if model.byzantine:
        role = f"{to_snake_case(model.among.__name__)}=1" if model.among else "1"
        liar = f"--corrupt {LIARS.get(protocol, role)} --timers 0 --forgeries"
        return [f"{liar} 3", f"{liar} 1"]
    plain = "--crashes 1 --timers 1" if model.crashes else "--timers 1"
    size = file.parameters.get("n")
    if size and size.default > 2:
        with suppress(BadInput):  # two may be too few
            file.setup({"n": 2})
            return [plain, f"{plain} --set n=2"]
    return [plain]


def covered(protocol: str) -> RecordedSearch:
    """Find bounds within which a search is clean. Raises SearchError on a violation."""
    tried = attempts(protocol)
    for options in tried:
        report = found(protocol, options, WHOLE)
        if report["complete"]:
            return RecordedSearch(options, report["states"])
    options = tried[-1] if "--forgeries" in tried[-1] else tried[0]
    depth = found(protocol, options, PART)["depth"] - 1
    options = f"{options} --depth {depth}"
    return RecordedSearch(options, found(protocol, options, "--time 600")["states"])


def again(protocol: str, options: str) -> RecordedSearch | None:
    """Repeat a recorded search, and return None if it no longer finishes."""
    report = found(protocol, options, "--time 300")
    whole = report["complete"] or report["stopped"] == "depth"
    return RecordedSearch(options, report["states"]) if whole else None


def found(protocol: str, options: str, limit: str) -> dict[str, Any]:
    report = report_of(f"{protocol} {options}", limit)
    if report["violation"] is not None:
        raise SearchError(
            f"{report['violation']['property']} is violated; `playground search {protocol} "
            f"{options}` shows the run"
        )
    return report


def text(renewed: Collection[str] = (), *, keeps_options: bool = False) -> str:
    """Return the file's text, updating only the named protocols if any are given.

    Their options are chosen anew, unless `keeps_options` is set.
    """
    rows = dict(load_searches())
    for name in names():
        if name not in rows or (name in renewed and not keeps_options):
            rows[name] = covered(name)
        elif name in renewed or not renewed:
            rows[name] = again(name, rows[name].options) or covered(name)
    return HEAD + "".join(row(name, rows[name]) for name in names())


def row(name: str, found: RecordedSearch) -> str:
    return f'"{name}" = {{ states = {found.states}, options = "{found.options}" }}\n'


def main(renewed: Collection[str] = (), *, keeps_options: bool = False) -> None:
    FILE.write_text(text(renewed, keeps_options=keeps_options), encoding="utf-8")


if __name__ == "__main__":
    main(parse_protocols(sys.argv[1:]))
