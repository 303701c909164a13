"""The cost of a session's step, with history, costs and verdicts, against its handlers alone."""

from collections.abc import Callable, Iterator
from functools import partial
from statistics import median

from benchmarks.measure import Figure, cpu, flood, start_session
from playground.core.handling import run_handlers
from playground.core.layers import call_for
from playground.session.schedule import RandomSchedule
from playground.session.session import Session
from playground.session.transitions import MessageAction

PROTOCOLS = ("raft", "multi_paxos", "pbft")
STEPS = 2_000
TURNS = 5

TARGET = 25.0
"""Target ratio of a step to its handlers."""

FLOODS = (1_000, 10_000)
"""Messages in flight. A step should cost about the same with both."""


def record_handlers(session: Session, first: int) -> Callable[[], None]:
    """Return a function that repeats the handler calls of the steps after `first`."""
    calls, state = [], session.history.at(first)
    for number, result in session.history.walk(first + 1, session.state.step):
        action = session.history.action(number)
        for taken in result.step.node_steps[:1]:  # `run_handlers` repeats the others
            src = [state.flights[action.key].envelope.src] if type(action) is MessageAction else []
            if taken.event is not None and (call := call_for(taken.before, taken.event, *src)):
                calls.append((taken.before, taken.event, call, None))
        state = result.state

    def repeat() -> None:
        for arguments in calls:
            run_handlers(*arguments)

    return repeat


def measure_step(protocol: str, steps: int) -> Figure:
    pairs = []
    for seed in range(TURNS):
        session = start_session(protocol)
        first = session.state.step
        seconds = cpu(partial(session.run, RandomSchedule(seed), steps))
        taken = session.state.step - first
        pairs.append((seconds / taken, cpu(record_handlers(session, first)) / taken))
    return Figure(
        f"step, {protocol}",
        f"{1e6 * median(step for step, _ in pairs):.0f} us",
        f"{1e6 * median(handlers for _, handlers in pairs):.0f} us",
        median(step / handlers for step, handlers in pairs),
        TARGET,
    )


def time_flooded_step(in_flight: int) -> float:
    session, steps = start_session("raft"), min(FLOODS) // TURNS
    flood(session, in_flight)
    run = partial(session.run, RandomSchedule(0), steps)
    return median(cpu(run) for _ in range(TURNS)) / steps


def figures(scale: float) -> Iterator[Figure]:
    for protocol in PROTOCOLS:
        yield measure_step(protocol, max(200, int(STEPS * scale)))
    few, many = map(time_flooded_step, FLOODS)
    times = f"{1e6 * many:.0f} us", f"{1e6 * few:.0f} us at {FLOODS[0]:,}"
    yield Figure(f"step, raft, {FLOODS[1]:,} in flight", *times, many / few, 2)
