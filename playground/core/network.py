"""Networks: persistent collections of the envelopes in flight."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import lru_cache, reduce

from playground.core.errors import NotEnabled
from playground.core.persistent import PersistentMap
from playground.protocol import Message, Pid
from playground.protocol.events import Path, dotted
from playground.values import Instant, Record

Link = tuple[Pid, Pid]


class Envelope(Record, cache_hash=True):
    """A message in flight. Envelopes with equal contents are interchangeable."""

    src: Pid
    dst: Pid
    message: Message
    genuine: bool = True  # False: the receiver will reject its tag (auth mac or sig)
    at: Instant | None = None  # the time of sending, in timed models
    path: Path = ()  # the destination layer

    def __repr__(self) -> str:
        return f"{self.message!r} {self.src}>{self.dst}"


@lru_cache(maxsize=1 << 16)
def _sort_key(envelope: Envelope) -> tuple[str, str, str, bool, str, Instant]:
    src = envelope.src
    dst = envelope.dst
    message = repr(envelope.message)
    return src, dst, message, envelope.genuine, dotted(envelope.path), envelope.at or Instant(0)


def sort_envelopes(envelopes: Iterable[Envelope], fifo: bool) -> list[Envelope]:
    """Sort envelopes as a network yields them. On FIFO links, each link keeps its order."""
    return sorted(envelopes, key=(lambda e: (e.src, e.dst)) if fifo else _sort_key)


class Bag(Record):
    """An unordered network, in which any envelope may arrive next. Updates are O(log n)."""

    counts: PersistentMap[Envelope, int] = PersistentMap()

    def put(self, envelope: Envelope) -> Bag:
        counts = self.counts
        return Bag(counts.set(envelope, counts.get(envelope, 0) + 1))

    def swap(self, envelope: Envelope, position: int, others: tuple[Envelope, ...]) -> Bag:
        """Replace one copy of `envelope` with `others`. Copies have no position here."""
        return reduce(Bag.put, others, self.take(envelope))

    def take(self, envelope: Envelope) -> Bag:
        counts = self.counts
        copies = counts.get(envelope, 0)
        if copies == 1:
            return Bag(counts.delete(envelope))
        if not copies:
            raise NotEnabled(f"{envelope} is not in flight")
        return Bag(counts.set(envelope, copies - 1))

    def count(self, envelope: Envelope) -> int:
        """Return how many copies of the envelope are in flight."""
        return self.counts.get(envelope, 0)

    def count_where(self, condition: Callable[[Envelope], bool]) -> int:
        """Count the copies of the envelopes that meet a condition, without sorting them."""
        return sum(copies for envelope, copies in self.counts.items() if condition(envelope))

    def is_next(self, envelope: Envelope) -> bool:
        """Return whether the link's ordering allows this envelope to arrive next."""
        return True

    def heads(self, down: Collection[Pid] = ()) -> list[Envelope]:
        """Return the distinct envelopes that may arrive next, in a deterministic order. Those for
        the nodes in `down` are left out before the sorting, because they pile up in a long run.
        """
        return sorted((e for e in self.counts if e.dst not in down), key=_sort_key)

    def __iter__(self) -> Iterator[Envelope]:
        """Yield every envelope, once per copy."""
        for envelope in self.heads():
            for _ in range(self.counts[envelope]):
                yield envelope

    def __len__(self) -> int:
        return sum(self.counts.values())


class Fifo(Record):
    """A network in which each directed link is a FIFO queue."""

    links: PersistentMap[Link, tuple[Envelope, ...]] = PersistentMap()

    def put(self, envelope: Envelope) -> Fifo:
        link = envelope.src, envelope.dst
        return Fifo(self.links.set(link, (*self.links.get(link, ()), envelope)))

    def take(self, envelope: Envelope) -> Fifo:
        """Remove the oldest copy of `envelope`, wherever it is in its queue."""
        return self.swap(envelope, 0, ())

    def swap(self, envelope: Envelope, position: int, others: tuple[Envelope, ...]) -> Fifo:
        """Replace the copy of `envelope` that has `position` copies ahead of it with `others`."""
        link = envelope.src, envelope.dst
        queue = self.links.get(link, ())
        at = -1
        try:
            for _ in range(position + 1):
                at = queue.index(envelope, at + 1)
        except ValueError:
            raise NotEnabled(f"{envelope} is not in flight") from None
        queue = queue[:at] + others + queue[at + 1 :]
        return Fifo(self.links.set(link, queue) if queue else self.links.delete(link))

    def count(self, envelope: Envelope) -> int:
        return self.links.get((envelope.src, envelope.dst), ()).count(envelope)

    def count_where(self, condition: Callable[[Envelope], bool]) -> int:
        return sum(1 for envelope in self if condition(envelope))

    def is_next(self, envelope: Envelope) -> bool:
        return self.links.get((envelope.src, envelope.dst), ())[:1] == (envelope,)

    def heads(self, down: Collection[Pid] = ()) -> list[Envelope]:
        firsts = (queue[0] for queue in self.links.values())
        return sorted((e for e in firsts if e.dst not in down), key=_sort_key)

    def __iter__(self) -> Iterator[Envelope]:
        for link in sorted(self.links):
            yield from self.links[link]

    def __len__(self) -> int:
        return sum(map(len, self.links.values()))


Network = Bag | Fifo


def find_reachable(start: Pid, pids: Iterable[Pid], cuts: Collection[Link]) -> set[Pid]:
    """Return `start`, and those of `pids` to which a path without a cut link leads from it."""
    reached = [start]
    rest = set(pids) - {start}
    for src in reached:  # the list grows during the loop
        neighbours = {dst for dst in rest if (src, dst) not in cuts}
        rest -= neighbours
        reached += neighbours
    return set(reached)


def find_sides(pids: Sequence[Pid], cuts: Collection[Link]) -> tuple[tuple[Pid, ...], ...]:
    """Return the connected components of these nodes, counting only links that work both ways."""
    broken = {*cuts, *((dst, src) for src, dst in cuts)}
    sides = []
    while pids:
        reached = find_reachable(pids[0], pids, broken)
        sides.append(tuple(pid for pid in pids if pid in reached))
        pids = [pid for pid in pids if pid not in reached]
    return tuple(sides)
