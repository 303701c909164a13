"""The fuzzer's steps per CPU-second beside another checkout: `python -m benchmarks.fuzz_speed DIR`.

The two campaigns of a protocol run at the same time, and on Linux on the same core, so that both
see the same changes in the machine's speed.
"""

import argparse
import json
import os
import platform
import subprocess
import sys
from pathlib import Path
from statistics import geometric_mean
from typing import Any

from benchmarks.measure import ROOT

PROTOCOLS = ("raft", "pbft", "multi_paxos", "viewstamped_replication", "zab", "dynamo")

CAMPAIGN = """
import json, sys, time
from playground.testing import fuzz, load
protocol, began = load(sys.argv[1]), time.process_time()
report = fuzz(protocol, int(sys.argv[2]), seed=int(sys.argv[3])).check().report()
print(json.dumps({**report, "seconds": time.process_time() - began}))
"""
"""The program that runs in each checkout. It uses only the stable API."""


def run_pair(other: Path, protocol: str, steps: int, seed: int) -> list[dict[str, Any]]:
    """Return the reports of this checkout and of the other, with `seconds` in CPU time."""
    command = [sys.executable, "-c", CAMPAIGN, protocol, str(steps), str(seed)]
    children = [
        subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE) for root in (ROOT, other)
    ]
    printed = [child.communicate()[0] for child in children]
    if not all(printed):
        raise SystemExit(f"a campaign on {protocol} failed")
    return [json.loads(each) for each in printed]


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.fuzz_speed", description=__doc__)
    parser.add_argument("other", type=Path, help="the root folder of another checkout")
    parser.add_argument("protocols", nargs="*", default=PROTOCOLS)
    parser.add_argument("--steps", type=int, default=20_000)
    parser.add_argument("--seed", type=int, default=0)
    options = parser.parse_args()
    if not (options.other / "playground").is_dir():
        parser.error(f"{options.other} has no folder playground; name the root of a checkout")
    if hasattr(os, "sched_setaffinity"):
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    print(f"Steps per CPU-second on Python {platform.python_version()}: here, there, ratio")
    ratios = []
    for protocol in options.protocols:
        reports = run_pair(options.other, protocol, options.steps, options.seed)
        here, there = (report["steps"] / report["seconds"] for report in reports)
        counts = {(report["runs"], report["steps"]) for report in reports}
        ratios.append(here / there)
        note = "" if len(counts) == 1 else "  (different runs)"
        print(f"{protocol:<26}{here:>8,.0f}{there:>8,.0f}{here / there:>7.2f}{note}", flush=True)
    print(f"{'geometric mean':<42}{geometric_mean(ratios):>7.2f}")


if __name__ == "__main__":
    main()
