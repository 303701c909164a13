"""When a timed run has requests and faults. Times are in microseconds.

A full schedule imitates Maelstrom's test. A short one is the fuzzer's own, and draws its settings
from the menus below, in which a repeated value is drawn more often.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from heapq import merge
from random import Random
from typing import NamedTuple

from playground.core import Ask
from playground.maelstrom.process import SECOND
from playground.maelstrom.settling import SHORT_RUN_LAGS, TIMEOUT
from playground.protocol import Model, Pid

NEMESIS_INTERVAL = 10 * SECOND
"""The mean time between the start and the end of a partition, as in Maelstrom."""

FULL_DUPLICATION = 0.1
SHORT_DUPLICATIONS = (0.1, 0.3)
"""The share of messages that arrive twice, if the model has duplicates."""

RESTART_RATE = 0.7
"""How often a short run has a restart, if the model has crashes. A full run always has one."""

SHORT_SECONDS = (0.3, 0.3, 1, 1, 3, 6)
SHORT_REQUESTS = (2, 4, 10, 30)
"""The size of a short run. Most are brief, since they may take real time."""

BURST_OFFSETS = (0, 0, 2_000, 50_000)
"""When a request comes after the start of its burst: at once, which makes races, or a bit later."""

FURTHER_CHANGES = (0, 0, 1, 2)
PARTITION_RATE = 0.8
"""How often a short run's network changes after its first partition, and how often it has any."""

JITTERS = (0, 2_000, 20_000)
"""The most that a message takes beyond the latency. Differences reorder messages."""


@dataclass(frozen=True)
class Load:
    """Maelstrom's options for a test, with its defaults.

    time_limit    seconds in which requests are sent
    rate          requests per second
    latency       milliseconds that a message between nodes or services takes
    concurrency   the number of clients that send requests; 0 for one per node
    availability  the share of the requests that must succeed
    """

    time_limit: float = 60
    rate: float = 5
    latency: float = 0
    concurrency: int = 0
    availability: float = 0


class TimedPartition(NamedTuple):
    """Only nodes that share a group reach each other. Without groups, the network is whole."""

    groups: tuple[tuple[Pid, ...], ...] = ()

    def separates(self, src: Pid, dst: Pid) -> bool:
        return bool(self.groups) and not any(src in each and dst in each for each in self.groups)

    def __str__(self) -> str:
        groups = " | ".join(" ".join(group) for group in self.groups)
        return f"partition {groups}" if groups else "heal"


class Restart(NamedTuple):
    node: Pid


class TimedInput(NamedTuple):
    """None stands for the next request of any client that is not waiting."""

    at: int
    what: Ask | TimedPartition | Restart | None


@dataclass(frozen=True)
class TimedSchedule:
    """The inputs of a timed run.

    end          when the faults stop
    jitter       the most that a message takes beyond the latency
    duplication  the share of messages between nodes that arrive twice
    lag          how many old answers in a row seq-kv gives to each final read; at least one
    is_full      it is Maelstrom's whole test: with its mix of requests and its 10 s of recovery
    early_checks after these numbers of events the history is checked, and a violation ends the run
    """

    events: tuple[TimedInput, ...]
    end: int
    seed: str
    load: Load
    jitter: int = 0
    duplication: float = 0
    lag: int = 0
    is_full: bool = False
    early_checks: tuple[int, ...] = ()


def draw_full_schedule(load: Load, nodes: Sequence[Pid], model: Model, seed: str) -> TimedSchedule:
    """Return the test that Maelstrom would run."""
    random = Random(seed)
    end = int(load.time_limit * SECOND)
    requests = [TimedInput(at, None) for at in _stagger(random, load.rate / SECOND, end)]
    # The first partition outlasts a client's timeout, so that one run shows what waits for its end.
    first_heal = TIMEOUT + random.randint(SECOND, TIMEOUT)
    later = _stagger(random, 1 / NEMESIS_INTERVAL, end, first_heal)
    faults = _draw_faults(random, nodes, model, [0, *later], end, restart_rate=1)
    events = tuple(merge(faults, requests, key=lambda event: event.at))
    duplication = FULL_DUPLICATION if "duplicating" in model.links else 0.0
    return TimedSchedule(events, end, seed, load, duplication=duplication, is_full=True)


def draw_short_schedule(
    load: Load, nodes: Sequence[Pid], model: Model, seed: str, asks: Sequence[Ask] | None
) -> TimedSchedule:
    """Return a run of a few requests and faults, whose failure is easy to read.

    Runs vary in length, because some bugs need a burst of requests and others an election.
    """
    random = Random(seed)
    end = int(random.choice(SHORT_SECONDS) * SECOND)
    inputs: Sequence[Ask | None] = [None] * random.choice(SHORT_REQUESTS) if asks is None else asks
    requests = map(TimedInput, _draw_request_times(random, len(inputs), end), inputs)
    changes = _draw_network_changes(random, end)
    faults = _draw_faults(random, nodes, model, changes, end, RESTART_RATE)
    events = tuple(merge(faults, requests, key=lambda event: event.at))
    jitter = random.choice(JITTERS)
    share = random.choice(SHORT_DUPLICATIONS)
    duplication = share if "duplicating" in model.links else 0.0
    lag = random.choice(SHORT_RUN_LAGS)
    return TimedSchedule(events, end, seed, load, jitter, duplication, lag)


def _draw_request_times(random: Random, count: int, end: int) -> list[int]:
    """Return times in bursts. The last third of the run has none, and leaves time for answers."""
    burst_count = random.randint(1, count + 1)
    bursts = [random.randrange(end * 2 // 3) for _ in range(burst_count)]
    return sorted(random.choice(bursts) + random.choice(BURST_OFFSETS) for _ in range(count))


def _draw_network_changes(random: Random, end: int) -> list[int]:
    """Return when partitions start and end. The first mostly starts at once, to meet requests."""
    first = random.choice([0, 0, random.randrange(end // 2)])
    later = sorted(random.randrange(first, end) for _ in range(random.choice(FURTHER_CHANGES)))
    return [first, *later] if random.random() < PARTITION_RATE else []


def _stagger(random: Random, rate: float, end: int, first: int = 0) -> Iterator[int]:
    """Yield times whose distances are uniform around 1 / `rate`, as Jepsen's `stagger` does."""
    at = float(first)
    while rate and at < end:
        yield int(at)
        at += random.uniform(0, 2 / rate)


def _draw_faults(
    random: Random,
    nodes: Sequence[Pid],
    model: Model,
    changes: Sequence[int],
    end: int,
    restart_rate: float,
) -> list[TimedInput]:
    """Start and end partitions in turn at the times in `changes`, and restart a node."""
    faults = []
    if "lossy" in model.links and len(nodes) > 1:
        for index, at in enumerate(changes):
            faults.append(
                TimedInput(at, TimedPartition() if index % 2 else _draw_partition(random, nodes))
            )
    if model.crashes and random.random() < restart_rate:
        faults.append(TimedInput(random.randrange(end + 1), Restart(random.choice(nodes))))
    return sorted(faults, key=lambda event: event.at)


def _draw_partition(random: Random, nodes: Sequence[Pid]) -> TimedPartition:
    """Return one of Jepsen's shapes: one node, under a third, or a minority apart; or a ring in
    which every node reaches a different half or more of the cluster.
    """
    order = random.sample(nodes, len(nodes))
    count = len(nodes)
    sizes: list[int | None] = [1, max((count - 1) // 3, 1), count // 2]
    if count > 3:  # in a smaller ring, all nodes would reach each other
        sizes.append(None)  # stands for the ring
    apart = random.choice(sizes)
    if apart is None:
        reach = (count + 1) // 4  # with this many on each side, a node has at least half
        ring = order * 2
        groups = [ring[i : i + reach + 1] for i in range(count)]
    else:
        groups = [order[:apart], order[apart:]]
    return TimedPartition(tuple(tuple(sorted(group, key=nodes.index)) for group in groups))
