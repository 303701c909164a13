"""`python -m tests.durations` times all tests but the slow ones, and writes tests/costly.txt.

Run it on idle cores when `make test` has become slow. Most tests take milliseconds and a few take
seconds, so leaving out the costliest keeps the most tests for the time.
"""

import sys
from collections import Counter

import pytest

from tests.sampling import COSTLY, name_test

QUICK_SHARE = 0.06
"""The share of the whole time for the tests that are not costly. With the flagship tests and
collecting, `make test` then takes about an eighth of the time of `make check`."""

HEAD = (
    "# The tests that `make test` leaves to `make check`. Written by `python -m tests.durations`."
)


class Stopwatch:
    """A plugin of pytest that adds up the seconds of each test's cases and fixtures."""

    def __init__(self):
        self.seconds = Counter()

    def pytest_runtest_logreport(self, report):
        self.seconds[name_test(report.nodeid)] += report.duration


def select_costly(seconds):
    """Return the tests that remain when the cheapest have used up `QUICK_SHARE` of the time."""
    budget = QUICK_SHARE * sum(seconds.values())
    costly = []
    for test in sorted(seconds, key=seconds.get):
        budget -= seconds[test]
        if budget < 0:
            costly.append(test)
    return sorted(costly)


def write_costly(seconds):
    COSTLY.write_text("".join(f"{line}\n" for line in [HEAD, *select_costly(seconds)]), "utf-8")


def main():
    stopwatch = Stopwatch()
    status = pytest.main(["-n", "auto"], plugins=[stopwatch])
    if status in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):  # every test has run
        write_costly(stopwatch.seconds)
    return status


if __name__ == "__main__":
    sys.exit(main())
