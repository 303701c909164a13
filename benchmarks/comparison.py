"""The CPU time of a step of the CAP tour on the screen, from the key to the drawn frame.

The app runs without a terminal at 100x30 characters. The tour is played several times, each in a
new app, and a step counts with its median. A key that only reveals an answer is a step too.
"""

import asyncio
import os
from statistics import median
from tempfile import TemporaryDirectory
from time import process_time

from playground.catalog import comparisons
from playground.folders import DATA_VARIABLE
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from playground.tui.screens.compare import Compare

ROUNDS = 3
SIZE = 100, 30


async def time_steps() -> list[tuple[str, float]]:
    """Return the place in the script and the CPU time of each press of the space bar."""
    lanes = SideBySide(comparisons.find("cap_tour"))
    app = Playground(lanes=lanes)
    times = []
    async with app.run_test(size=SIZE) as pilot:
        await pilot.pause()
        while not lanes.over:
            began = process_time()
            await pilot.press("space")
            while not isinstance(app.screen, Compare):  # a progress dialog covers it
                await pilot.pause()
            times.append((lanes.place, process_time() - began))
    return times


def main() -> None:
    with TemporaryDirectory() as home:
        os.environ[DATA_VARIABLE] = home  # so that the user's progress is left alone
        rounds = [asyncio.run(time_steps()) for _ in range(ROUNDS)]
    steps = [(same[0][0], median(time for _, time in same)) for same in zip(*rounds, strict=True)]
    for place, seconds in steps:
        print(f"step {place}: {seconds:.3f} s")
    times = [seconds for _, seconds in steps]
    print(f"median {median(times):.3f} s, slowest {max(times):.3f} s")


if __name__ == "__main__":
    main()
