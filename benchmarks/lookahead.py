"""How long a verdict and its explanation take after one fault, and how often they are unknown.

Every bundled protocol gets its workload, a few live steps, and then one crash, one lost message or
one partition. The seed chooses the steps and the fault. `python -m benchmarks.lookahead` also lists
the cases that are slow or unknown.
"""

import sys
from collections.abc import Iterable, Iterator
from random import Random
from statistics import median
from time import process_time
from typing import NamedTuple

from benchmarks.baseline import measure_event_rate
from benchmarks.measure import Figure, start_session
from playground.catalog.catalog import names
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.why import answer_why

FAULTS = ("crash", "drop", "partition")
SEEDS = 4

VERDICT_SECONDS = 1
WHY_SECONDS = 3
UNKNOWN_PERCENT = 5


class Result(NamedTuple):
    """The CPU seconds of one case. Those for `why` include the verdict, for which it waits."""

    case: str
    verdict: float
    why: float
    is_unknown: bool
    is_incomplete: bool


def run_until_fault(protocol: str, fault: str, seed: int) -> Session | None:
    """Return a run that ends with this kind of fault, or None if it is impossible there."""
    random = Random(f"{protocol} {fault} {seed}")
    session = start_session(protocol)
    if steps := random.choice((0, 2, 6, 20)):
        session.execute(f"run live {steps}")
    while fault == "drop" and not session.state.flights and session.state.step:
        session.execute("undo")
    command = _draw_fault(session, fault, random)
    if command is None:
        return None
    session.execute(command)
    return session


def _draw_fault(session: Session, fault: str, random: Random) -> str | None:
    rules = session.world.rules
    pids = [pid for pid in rules.pids if pid not in rules.memory]
    if fault == "crash":
        return f"crash {random.choice(pids)}"
    if fault == "drop":
        flights = session.state.in_flight()
        return f"drop {random.choice(flights).name}" if flights else None
    if len(pids) < 2:
        return None
    random.shuffle(pids)
    size = random.randrange(1, len(pids))
    return f"cut {{{','.join(pids[:size])}}} | {{{','.join(pids[size:])}}}"


def _measure(case: str, session: Session) -> Result:
    """Compute what the screen shows of a state, and then what it shows after `!`."""
    began = process_time()
    outlook = run_to_end(session.compute_outlook())
    verdict = process_time() - began
    found = run_to_end(answer_why(session)).found
    why = process_time() - began
    return Result(case, verdict, why, bool(outlook.unknown), bool(found and found.limit))


def _measure_all(protocols: Iterable[str], seeds: int) -> Iterator[Result]:
    cases = ((name, fault, seed) for name in protocols for fault in FAULTS for seed in range(seeds))
    for name, fault, seed in cases:
        if session := run_until_fault(name, fault, seed):
            yield _measure(f"{name} {fault} {seed}", session)


def _summarise(results: list[Result]) -> Iterator[Figure]:
    rate = measure_event_rate()
    times = {
        "a verdict": ([each.verdict for each in results], VERDICT_SECONDS),
        "why": ([each.why for each in results], WHY_SECONDS),
    }
    for what, (seconds, target) in times.items():
        usual = f"median {1000 * median(seconds):.0f} ms"
        baseline = f"{max(seconds) * rate / 1e6:.2f} M bare events"
        yield Figure(f"{what} after a fault, slowest", usual, baseline, max(seconds), target, "s")
    counts = {
        "unknown verdicts": sum(each.is_unknown for each in results),
        "incomplete explanations of a failure": sum(each.is_incomplete for each in results),
    }
    for what, count in counts.items():
        share = 100 * count / len(results)
        yield Figure(what, str(count), f"{len(results)} cases", share, UNKNOWN_PERCENT, "%")


def figures(scale: float) -> Iterator[Figure]:
    protocols = names()[:: max(1, round(1 / scale))]
    return _summarise(list(_measure_all(protocols, SEEDS)))


def main() -> None:
    results = []
    for each in _measure_all(sys.argv[1:] or names(), SEEDS):
        results.append(each)
        is_slow = each.verdict > VERDICT_SECONDS / 2 or each.why > WHY_SECONDS / 2
        if is_slow or each.is_unknown or each.is_incomplete:
            note = "unknown" if each.is_unknown else "incomplete" if each.is_incomplete else ""
            print(f"{each.case:56} {each.verdict:5.2f} s {each.why:5.2f} s  {note}", flush=True)
    print(*_summarise(results), sep="\n")


if __name__ == "__main__":
    main()
