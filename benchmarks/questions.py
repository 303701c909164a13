"""The duration of typical searches with millions of states."""

from collections.abc import Iterator
from time import process_time

from benchmarks.baseline import measure_event_rate
from benchmarks.measure import Figure
from docs.generate.bugs import report_of

QUESTIONS = {
    "ABD with two readers": (
        5,
        "abd_atomic --ask 'w1 Write value=A' --ask 'r1 Read' --ask 'r2 Read'",
    ),
    "Multi-Paxos with two leaders": (
        20,
        "multi_paxos --crashes 1 --recoveries 0 --timers 0 --ask 'p1 Appoint who=p1' "
        "--ask 'p2 Appoint who=p2' --ask 'p1 Submit command=A' --ask 'p2 Submit command=B'",
    ),
    "PBFT with a Byzantine primary": (20, "pbft --corrupt r0 --forgeries 2 --timers 2"),
    "a lease with two holders": (
        20,
        "lease_service --ask 'h1 Acquire' --ask 'h2 Acquire' --crashes 1 --horizon 12",
    ),
    "consensus with Omega": (20, "omega_consensus --crashes 1"),
    "virtual synchrony with a join": (20, "virtual_synchrony --set n=4 --crashes 1 --timers 0"),
    "whether Ben-Or ends": (1, "ben_or --set n=2 --set f=0 --property decided"),
}
"""The target in seconds and the arguments of `playground search`, for each question."""


def figures(scale: float) -> Iterator[Figure]:
    """Time the searches; a scale below 1 runs only the first ones."""
    asked = list(QUESTIONS.items())[: max(1, round(scale * len(QUESTIONS)))]
    for question, (target, command) in asked:
        began = process_time()
        report = report_of(command, "--time 120")
        seconds = process_time() - began if report["complete"] else float("inf")
        states = f"{report['states']:,} states"
        yield Figure(
            question, states, f"{measure_event_rate():,.0f} events/s", seconds, target, "s"
        )
