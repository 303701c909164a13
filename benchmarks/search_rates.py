"""States per CPU second of `playground search` on Raft and PBFT, as the command reports them.

python -m benchmarks.search_rates [CHECKOUT ...]    also measures other checkouts, in turns
"""

from __future__ import annotations

import json
import subprocess
import sys

OPTIONS = "--timers 2 --states 500000 --depth 999 --time 600 --json"
"""The depth bound turns proofs off, so that only the exhaustive search is measured."""

ON_CPU_TIME = """
import runpy, time
time.monotonic = time.process_time
runpy.run_module("playground", run_name="__main__")
"""


def rate(checkout: str, protocol: str) -> float:
    command = [sys.executable, "-c", ON_CPU_TIME, "search", protocol, *OPTIONS.split()]
    return float(json.loads(subprocess.check_output(command, cwd=checkout))["states_per_s"])


def main() -> None:
    for protocol in ("raft", "pbft"):
        for checkout in (".", *sys.argv[1:]):
            print(f"{protocol}  {rate(checkout, protocol):9,.0f} states/s  {checkout}")


if __name__ == "__main__":
    main()
