"""`python -m benchmarks [--only NAME] [--scale 0.1]`: exit 1 if a target is missed."""

import argparse
import sys

from benchmarks import (
    growth,
    histories,
    long_run,
    lookahead,
    programs,
    questions,
    search,
    sizes,
    slides,
    startup,
    step,
    why,
)
from benchmarks.measure import HEADING

BENCHMARKS = {
    "step": step,
    "long_run": long_run,
    "startup": startup,
    "histories": histories,
    "sizes": sizes,
    "growth": growth,
    "search": search,
    "questions": questions,
    "programs": programs,
    "lookahead": lookahead,
    "why": why,
    "slides": slides,
}


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks")
    parser.add_argument("--only", choices=BENCHMARKS, help="run one of them")
    parser.add_argument(
        "--scale", type=float, default=1.0, help="the size of the workloads, relative to the usual"
    )
    wanted = parser.parse_args()
    print("CPU time. Each figure is compared with a baseline measured in the same run.\n")
    print(HEADING)
    missed = 0
    for name, benchmark in BENCHMARKS.items():
        if wanted.only in (None, name):
            for figure in benchmark.figures(wanted.scale):
                print(figure, flush=True)
                missed += not figure.met
    return bool(missed)


if __name__ == "__main__":
    sys.exit(main())
