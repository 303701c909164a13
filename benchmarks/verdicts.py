"""Which known bugs a user finds without hints: `python -m benchmarks.verdicts SUITE`.

development  a random sample of 40 known bugs, each with only the settings that it `needs`
held-out     40 others, which are not to be run while the commands are being tuned
goals        all known bugs that break only goals, some of which are held out
correct      the included protocols, where nothing should be found

Each command runs in a process of its own, in which `--time` counts processor time. Without it, each
has its default limit, which does not cut the random runs of a plain search.
"""

import argparse
import json
import re
import shlex
import subprocess
import sys
import tomllib
from collections import Counter
from pathlib import Path
from typing import Any

from playground.catalog import catalog

SAMPLES = Path(__file__).with_name("known_bugs.toml")

COMMANDS = {"search": "search", "auto": "search --auto", "fuzz": "fuzz --jobs 1"}

ON_PROCESSOR_TIME = (
    "import sys, time; time.monotonic = time.process_time; "
    "from playground.cli import main; sys.exit(main())"
)


def list_targets(suite: str) -> list[str]:
    """Return the arguments that select each protocol or bug of a suite."""
    if suite == "correct":
        return list(catalog.names())
    if suite == "goals":
        return [select_bug(name, bug) for name in catalog.names() for bug in list_goal_bugs(name)]
    samples = tomllib.loads(SAMPLES.read_text(encoding="utf-8"))
    return [select_bug(*entry.split(":")) for entry in samples[suite]]


def list_goal_bugs(protocol: str) -> list[str]:
    file = catalog.load(protocol)
    kinds = {bug.name: {file.property(p).kind for p in bug.breaks} for bug in file.bugs.values()}
    return [name for name, broken in kinds.items() if broken == {"eventually"}]


def select_bug(protocol: str, bug: str) -> str:
    needed_settings = catalog.load(protocol).find_mask({"bug": bug}).spell()
    return f"{protocol} --set bug={bug} {needed_settings}".strip()


def run_command(arguments: str) -> tuple[str, str]:
    """Return the verdict of a command, and the property or error that it names."""
    command = [sys.executable, "-c", ON_PROCESSOR_TIME, *shlex.split(arguments), "--json"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        return "error", done.stderr.partition("\n")[0]
    report: dict[str, Any] = json.loads(done.stdout)
    seconds = report.get("auto", report)["seconds"]
    if violation := report["violation"]:
        return "found", f"{seconds:5.1f} s  {violation['property']}"
    return report["verdict"], f"{seconds:5.1f} s"


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.verdicts",
        epilog=__doc__,
        formatter_class=argparse.RawTextHelpFormatter,
    )
    parser.add_argument("suite", choices=["development", "held-out", "goals", "correct"])
    parser.add_argument("--command", choices=COMMANDS, action="append", help="by default all")
    parser.add_argument("--time", type=float, help="processor seconds for each case")
    parser.add_argument("--only", default="", help="a regular expression for the cases")
    options = parser.parse_args()
    targets = [each for each in list_targets(options.suite) if re.search(options.only, each)]
    limit = f"--time {options.time}" if options.time else ""
    for name in options.command or COMMANDS:
        verdicts = Counter[str]()
        for target in targets:
            verdict, detail = run_command(f"{COMMANDS[name]} {target} {limit}")
            verdicts[verdict] += 1
            print(f"{name:6} {verdict:8} {target:76} {detail}", flush=True)
        counts = ", ".join(f"{count} {verdict}" for verdict, count in verdicts.most_common())
        print(f"{name}: of {len(targets)}, {counts}", flush=True)


if __name__ == "__main__":
    main()
