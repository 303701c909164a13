"""Speed and memory of the exhaustive search, on bundled protocols.

To be independent of the machine, speed is given in states per event of a bare event loop. Both are
measured alternately, in CPU time.
"""

import sys
import tracemalloc
from collections.abc import Iterator
from statistics import median
from time import process_time

from benchmarks.baseline import measure_event_rate
from benchmarks.installed import as_installed
from benchmarks.measure import Figure, cpu_of
from docs.generate.bugs import report_of

ROUNDS = 3

NO_PROOF = "--depth 999 --time 600"
"""A depth bound turns proofs off, so that only the exhaustive search is measured."""

PAXOS = "paxos --set acceptors=4"

SEARCHES = {
    "Paxos": (PAXOS, 0.05),
    "2PC": ("two_phase_commit --set participants=4 --crashes 1 --states 300000", 0.04),
    "Raft": ("raft --timers 2 --states 300000", 0.03),
    "PBFT": ("pbft --timers 2 --states 300000", 0.03),
}
"""The arguments of `playground search`, and the target in states per baseline event."""

STATE_BYTES = 300
"""Target memory per state."""

SYMMETRY_GAIN = 3.0
"""Target ratio of the states without and with `--symmetry Acceptor`."""

START_SECONDS = 0.4
"""Target start-up time beyond that of `playground list`."""


def time_search(arguments: str) -> tuple[int, float]:
    """Return the states and the CPU seconds of a search."""
    began = process_time()
    states = report_of(arguments, NO_PROOF)["states"]
    return states, process_time() - began


def measure_rate(name: str, rounds: int) -> Figure:
    arguments, target = SEARCHES[name]
    turns = [(measure_event_rate(), *time_search(arguments)) for _ in range(rounds)]
    return Figure(
        f"search, {name}, {turns[0][1]:,} states",
        f"{median(states / seconds for _, states, seconds in turns):,.0f} st/s",
        f"{median(events for events, _, _ in turns):,.0f} ev/s",
        median(states / seconds / events for events, states, seconds in turns),
        target,
        at_least=True,
    )


def measure_memory() -> Figure:
    tracemalloc.start()
    states, _ = time_search(PAXOS)
    size = tracemalloc.get_traced_memory()[1] / states
    tracemalloc.stop()
    return Figure("peak memory per state, Paxos", f"{size:.0f} B", "", size, STATE_BYTES, "B")


def measure_symmetry() -> Figure:
    reduced, full = time_search(f"{PAXOS} --symmetry Acceptor"), time_search(PAXOS)
    ours, plain = (f"{states:,} in {seconds:.1f} s" for states, seconds in (reduced, full))
    gain = full[0] / reduced[0]
    return Figure("states of Paxos with symmetry", ours, plain, gain, SYMMETRY_GAIN, at_least=True)


def start_up(times: int) -> Figure:
    """Measure start-up with a trivially small search."""
    small = ["search", "consensus/paxos", "--set", "acceptors=1", "--timers", "0"]
    command = [sys.executable, "-m", "playground"]
    with as_installed():
        cpu_of([*command, *small])
        cpu_of([*command, "list"])
        pairs = [(cpu_of([*command, *small]), cpu_of([*command, "list"])) for _ in range(times)]
    return Figure(
        "playground search, and list",
        f"{median(a for a, _ in pairs):.2f} s",
        f"{median(b for _, b in pairs):.2f} s",
        median(a - b for a, b in pairs),
        START_SECONDS,
        "s",
    )


def figures(scale: float) -> Iterator[Figure]:
    rounds = max(1, round(ROUNDS * scale))
    for name in SEARCHES:
        yield measure_rate(name, rounds)
    yield measure_memory()
    yield measure_symmetry()
    yield start_up(3 * rounds)
