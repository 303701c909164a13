"""States per CPU second of `playground search` on Raft and PBFT, start-up included.

python -m benchmarks.search_rates [CHECKOUT ...]    also measures other checkouts, in turns
"""

from __future__ import annotations

import json
import os
import subprocess
import sys

OPTIONS = "--timers 2 --states 500000 --depth 999 --time 600 --json"
"""The depth bound turns proofs off, so that only the exhaustive search is measured."""


def rate(checkout: str, protocol: str) -> float:
    command = [sys.executable, "-m", "playground", "search", protocol, *OPTIONS.split()]
    before = os.times()
    report = json.loads(subprocess.check_output(command, cwd=checkout))
    after = os.times()
    user = after.children_user - before.children_user
    return int(report["states"]) / (user + after.children_system - before.children_system)


def main() -> None:
    for protocol in ("raft", "pbft"):
        for checkout in (".", *sys.argv[1:]):
            print(f"{protocol}  {rate(checkout, protocol):9,.0f} states/s  {checkout}")


if __name__ == "__main__":
    main()
