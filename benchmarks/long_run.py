"""Time and memory of a long live run of Raft, measured in a separate process."""

import gc
import json
import sys
from collections.abc import Iterator
from functools import partial
from random import Random
from statistics import median

from benchmarks.baseline import measure_event_rate
from benchmarks.measure import Figure, child, cpu, resident, start_session, timed
from playground.session.history import MAX_CACHED_STATES

STEPS = 100_000
CHUNKS = 10
SEEKS = 20


def figures(scale: float) -> Iterator[Figure]:
    run = child("benchmarks.long_run", max(int(STEPS * scale), 1_000))
    early, late = (f"{run[when]:.0f} bare events" for when in ("early", "late"))
    yield Figure("late step to early step", late, early, run["late"] / run["early"], 1.2)
    yield Figure("memory per step", f"{run['bytes']:.0f} B", "", run["bytes"], 64, "B")
    undo, seek, step = 1e6 * run["undo"], 1e3 * run["slowest seek"], 1e6 * run["step"]
    yield Figure("undo", f"{undo:.1f} us", f"{step:.0f} us, a step", undo / step, 1)
    rerun = f"{run['seconds']:.1f} s, a rerun"
    yield Figure("slowest seek", f"{seek:.0f} ms", rerun, 1e3 * seek / step, 1_500, "steps")


def measure(steps: int) -> dict[str, float]:
    """Measure a long run: times in seconds or in bare events, memory in bytes per step."""
    session = start_session("raft")
    session.execute(
        f"run live {2 * MAX_CACHED_STATES}"
    )  # fills the cache of recent states, whose size is fixed
    chunk = steps // CHUNKS
    gc.collect()
    before = resident()
    run = partial(session.execute, f"run live {chunk}")
    turns = [(cpu(run), measure_event_rate(20_000)) for _ in range(CHUNKS)]
    grown = resident() - before
    costs = [seconds / chunk * events for seconds, events in turns]
    history, draw = session.history, Random(1)
    undos, seeks = [], []
    for _ in range(SEEKS):
        seeks.append(timed(partial(history.go, draw.randrange(1, history.branch.tip))))
        undos.append(timed(history.undo))
    seconds = sum(seconds for seconds, _ in turns)
    return {
        "bytes": grown / steps,
        "early": median(costs[: CHUNKS // 2]),
        "late": median(costs[CHUNKS // 2 :]),
        "seconds": seconds,
        "step": seconds / steps,
        "undo": median(undos),
        "slowest seek": max(seeks),
    }


if __name__ == "__main__":
    print(json.dumps(measure(int(sys.argv[1]))))
