"""How many bugs the fuzzer finds without hints: `python -m benchmarks.fuzz SUITE`.

development  half of the mutants in benchmarks/mutants; only safety violations count
held-out     the other half, which is not to be run while the fuzzer is being tuned
FOLDER       every protocol file in a folder; only safety violations count
known        the known bugs, from the initial state, given only their set-up
correct      the included protocols, where nothing should be found
"""

import argparse
import re
import shlex
from collections.abc import Iterator, Mapping
from itertools import pairwise
from pathlib import Path
from tempfile import TemporaryDirectory
from time import process_time
from typing import Any, NamedTuple

from benchmarks.planted import RECORDS, load_half
from playground.catalog import catalog, scenario, scenarios
from playground.catalog.settings import parse_settings
from playground.checking.findings.failing_run import FailingRun
from playground.checking.fuzz.campaign import Budget, FuzzProgress, fuzz
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.errors import Stopped
from playground.session.session import Session
from playground.text.errors import BadInput


class Case(NamedTuple):
    name: str
    protocol: str
    setup: Mapping[str, Any]
    safety_only: bool = False


def cases(suite: str, folder: Path) -> Iterator[Case]:
    if suite == "correct":
        yield from (Case(name, name, {}) for name in catalog.names())
    elif suite == "known":
        for name in catalog.names():
            for bug in catalog.load(name).bugs.values():
                yield Case(f"{name}:{bug.name}", name, {**_setup(bug), "bug": bug.name})
    elif suite in RECORDS:
        for mutant in load_half(suite):
            yield Case(mutant.name, str(mutant.write(folder)), mutant.setup, safety_only=True)
    else:
        files = sorted(Path(suite).glob("*.py"))
        yield from (Case(file.stem, str(file), {}, safety_only=True) for file in files)


def _setup(bug: catalog.Bug) -> Mapping[str, Any]:
    """Take the set-up from the search that is known to find a bug, and nothing else."""
    words = shlex.split(bug.search)
    if words and not words[0].startswith("-"):
        return scenario.load(scenarios.find(words[0])).scenario.setup
    return parse_settings([value for option, value in pairwise(words) if option == "--set"])


def attempt(case: Case, seconds: float, seed: int) -> tuple[bool, str]:
    """Return whether a bug was found within this processor time, and lines about it."""
    session = Session(catalog.load(case.protocol), case.setup)

    def stop_at_any_failure(progress: FuzzProgress) -> None:
        if progress.failed and progress.shrinking is None and not case.safety_only:
            raise Stopped

    try:
        result = fuzz(
            session, Scope(seed=seed), Budget(seconds, clock=process_time), stop_at_any_failure
        )
    except FailingRun as failing:
        return not case.safety_only, "\n  ".join([failing.sentence, *failing.trace])
    except BadInput as error:
        return False, error.sentence
    found, effort = result.violation, f"{result.seconds:5.1f} s {result.effort.steps:9,} steps"
    if found is None:
        return False, effort
    counts = found.blame.bug and (found.kind == "safety" or not case.safety_only)
    line = f"{effort}  {found.property.name} ({found.kind}), {len(found.trace)} commands"
    return counts, "\n  ".join([line, found.why, *found.trace])


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.fuzz",
        epilog=__doc__,
        formatter_class=argparse.RawTextHelpFormatter,
    )
    parser.add_argument("suite")
    parser.add_argument("--time", type=float, default=20, help="processor seconds for each case")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--only", default="", help="a regular expression for the names of cases")
    parser.add_argument("--traces", action="store_true", help="print the counterexamples")
    options = parser.parse_args()
    with TemporaryDirectory() as folder:
        chosen = [c for c in cases(options.suite, Path(folder)) if re.search(options.only, c.name)]
        if not chosen:
            parser.error("no case matches; --help lists the suites")
        total = 0
        for case in chosen:
            found, line = attempt(case, options.time, options.seed)
            total += found
            line = line if options.traces else line.partition("\n")[0]
            print(f"{'found' if found else '-':5} {case.name:52} {line}", flush=True)
    print(f"{total} of {len(chosen)} found")


if __name__ == "__main__":
    main()
