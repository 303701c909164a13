"""Networks packed into the bits of a world, and the inner loops of the search.

A world is one integer, and an edge changes it by adding a number. The ways to store the messages in
flight:

    PackedBag     a counter per distinct message; delivery decrements it
    MonotonicBag  one bit per message, which stays set: the message can arrive any number of times
    SetNetwork    one bit per message, which delivery clears: further copies are not counted
    PackedFifo    a field per link, which holds the index of its queue

Each compiles a `PackedEdge` to the form that its own inner loop, `advance`, applies fastest, and
which that loop calls `step`. These loops run once per transition, so each is written out in full,
without calls. All networks have the same methods:

    heads     the messages that may arrive at a node next
    take      the number to add to a world to remove a message
    put       the world with further messages
    compile   the step for an edge
    after     the world after a step
    contents  all messages in flight

They also have masks: `inbox[i]` has the bits of the messages to node `i`, and `guard` has the bits
that are set only in a world in which some counter has overflowed.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Any, NamedTuple

from playground.core import Action, Envelope
from playground.core.network import Link
from playground.core.world import Rules
from playground.protocol import Pid

Steps = tuple[Any, ...]
"""Compiled edges. Their form is known only to the network that has compiled them."""

Traces = tuple[tuple[Any, ...], ...]
"""A sequence of events for each observed trace."""

ALL_BITS = -1
"""The mask that keeps a whole world, however many bits it has."""


class Overflow(Exception):
    """A field is too narrow. `field` is its name in `Widths`."""

    def __init__(self, field: str) -> None:
        super().__init__(field)
        self.field = field


class Widths(NamedTuple):
    """The bit widths of a world's fields.

    body     a node's state
    ghost    the facts that observations have recorded at a node
    copies   a message's counter
    queue    a link's queue
    history  the observed traces
    time     the time
    """

    body: int = 8
    ghost: int = 8
    copies: int = 2
    queue: int = 10
    history: int = 16
    time: int = 8

    def widen(self, name: str) -> Widths:
        """Return the widths with the field `name` doubled."""
        return self._replace(**{name: 2 * getattr(self, name)})


class PackedEdge(NamedTuple):
    """An edge of the state graph, which leads from one packed world to another.

    actions  the core actions that it consists of
    delta    the difference that it adds to the world, apart from `sent` and `traced`
    sent     the messages that it sends
    traced   the events that it appends to each observed trace; () if there are none
    """

    actions: tuple[Action, ...]
    delta: int
    sent: tuple[Envelope, ...] = ()
    traced: Traces = ()


class StepCache(dict[int, Steps]):
    """The steps for each value of some bits of a world, computed on demand. `Space` keeps the mask
    of those bits in `mask`. Without `remember`, nothing is stored.
    """

    def __init__(self, compute: Callable[[int], Steps], remember: bool = True) -> None:
        self.mask = 0
        self._compute = compute
        self._remember = remember

    def __missing__(self, bits: int) -> Steps:
        steps = self._compute(bits)
        if self._remember:
            self[bits] = steps
        return steps


class Memo(dict[int, int]):
    """A function of some bits of a world, computed on demand."""

    def __init__(self, compute: Callable[[int], int]) -> None:
        self._compute = compute

    def __missing__(self, bits: int) -> int:
        found = self[bits] = self._compute(bits)
        return found


Table = list[tuple[int, StepCache]]
"""The steps from a world are those under `cache[world & mask]` for each (mask, cache)."""

ParentMap = dict[int, int | None]
"""The world from which each visited world was first reached; None for an initial one."""


class BitAllocator:
    """Hands out the bits of a world, from the lowest up.

    used     the number of bits so far
    offsets  the sum of all fields' offsets, from which the memory of their masks is estimated
    """

    def __init__(self) -> None:
        self.used = 0
        self.offsets = 0

    def field(self, width: int) -> int:
        """Allocate a field, and return its offset."""
        self.offsets += self.used
        self.used += width
        return self.used - width


class Interned[T]:
    """The values of the field `name` of `Widths`, numbered in order of discovery."""

    def __init__(self, name: str, width: int, *first: T) -> None:
        self.values = list(first)
        self._name = name
        self._width = width
        self._numbers = {value: number for number, value in enumerate(first)}

    def number(self, value: T) -> int:
        """Return a value's number, which is the next free one if it is new. Raises Overflow."""
        found = self._numbers.get(value)
        if found is None:
            found = self._numbers[value] = len(self.values)
            self.values.append(value)
            if found >> self._width:  # it needs more bits
                raise Overflow(self._name)
        return found


class SequenceField[T](Interned[T]):
    """A field that holds a link's queue or the history. `extend` appends to one of its values.

    The field's bits hold only the number of a sequence; 0 is the empty one. `at` is their offset.
    """

    def __init__(
        self, name: str, bits: BitAllocator, width: int, empty: T, extend: Callable[[T, Any], T]
    ) -> None:
        super().__init__(name, width, empty)
        self.at = bits.field(width)
        self.mask = ((1 << width) - 1) << self.at
        self._extend = extend
        self._appends: dict[object, Memo] = {}

    def of(self, world: int) -> T:
        return self.values[(world & self.mask) >> self.at]

    def append(self, news: object) -> Memo:
        """Return a cache that maps this field of a world to the number that must be added to the
        world to append `news`.
        """
        found = self._appends.get(news)
        if found is None:
            found = self._appends[news] = Memo(partial(self._delta, news))
        return found

    def _delta(self, news: object, field: int) -> int:
        """Return what appending `news` adds to a world whose bits under `mask` are `field`."""
        longer = self._extend(self.values[field >> self.at], news)
        return (self.number(longer) << self.at) - field


class _Slot(NamedTuple):
    """The counter of a message: `one` is its lowest bit, and `mask` has all its bits."""

    envelope: Envelope
    one: int
    mask: int


class PackedBag:
    """An unordered network with a counter per distinct message, allocated on first use.

    Sending adds the counter's lowest bit to the world, and delivery subtracts it. A counter of
    width 2 holds up to three copies. A fourth carries into a spare guard bit above it, and so does
    not change the next counter. For a counter at offset 4, `one` is 0b001_0000, `mask` is
    0b011_0000, and the guard bit is 0b100_0000.
    """

    def __init__(self, pids: Sequence[Pid], bits: BitAllocator, width: int) -> None:
        self.guard = 0
        self.inbox = [0 for _ in pids]
        self._index = {pid: i for i, pid in enumerate(pids)}
        self._bits = bits
        self._width = width
        self._slots: dict[Envelope, _Slot] = {}
        self._by_bit: dict[int, _Slot] = {}  # the counter that each bit position belongs to
        self._sent: dict[Pid, int] = {}  # the mask of each node's outgoing messages
        self._by_receiver: list[list[_Slot]] = [[] for _ in pids]
        self._plural_bits = 0  # the bits of the counters above their lowest

    @property
    def kinds(self) -> int:
        """The number of distinct messages so far."""
        return len(self._slots)

    def sent_by(self, pid: Pid) -> int:
        """Return the mask of the messages that a node has sent."""
        return self._sent.get(pid, 0)

    def heads(self, i: int, world: int) -> Iterator[Envelope]:
        """Return the messages that may arrive at node `i` next."""
        found = []
        rest = world & self.inbox[i]
        while rest:  # few of the known messages are in flight
            slot = self._by_bit[rest.bit_length() - 1]
            found.append(slot.envelope)
            rest &= slot.one - 1  # continue below this counter
        return reversed(found)  # in the order in which their counters were allocated

    def take(self, envelope: Envelope, world: int) -> int:
        return -self._slot(envelope).one

    def put(self, world: int, sent: Iterable[Envelope]) -> int:
        return world + self._sum_counters(sent)

    def compile(self, edge: PackedEdge) -> Any:
        return edge.delta + self._sum_counters(edge.sent) if edge.sent else edge.delta

    def after(self, world: int, step: Any) -> int:
        result: int = world + step
        return result

    def contents(self, world: int) -> Iterator[Envelope]:
        for slots in self._by_receiver:
            for slot in slots:
                for _ in range((world & slot.mask) // slot.one):
                    yield slot.envelope

    def has_equal_messages(self, world: int) -> bool:
        return bool(world & self._plural_bits)

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        """Expand these worlds, append unvisited successors to `new`, and count the transitions."""
        count = 0
        for world in worlds:
            for mask, cache in table:
                steps = cache[world & mask]
                count += len(steps)
                for step in steps:
                    after = world + step
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count

    def _sum_counters(self, sent: Iterable[Envelope]) -> int:
        """Return the number to add to a world to send these messages.

        Raises Overflow if they alone have more copies than a counter holds, since adding those
        might carry even past the guard bit.
        """
        total = 0
        copies: dict[Envelope, int] = {}
        for envelope in sent:
            total += self._slot(envelope).one
            copies[envelope] = copies.get(envelope, 0) + 1
            if copies[envelope] >> self._width:
                raise Overflow("copies")
        return total

    def _slot(self, envelope: Envelope) -> _Slot:
        """Return a message's counter. For a new message, allocate one and extend the masks."""
        slot = self._slots.get(envelope)
        if slot is None:
            i = self._index[envelope.dst]
            width = self._counter_width(envelope)
            at = self._bits.field(width + 1)
            slot = _Slot(envelope, 1 << at, ((1 << width) - 1) << at)
            self._slots[envelope] = slot
            self._by_receiver[i].append(slot)
            self._by_bit |= dict.fromkeys(range(at, at + width), slot)
            self.inbox[i] |= slot.mask
            self._sent[envelope.src] = self.sent_by(envelope.src) | slot.mask
            self.guard |= 1 << (at + width)
            self._plural_bits |= slot.mask - slot.one
        return slot

    def _counter_width(self, envelope: Envelope) -> int:
        return self._width


class MonotonicBag(PackedBag):
    """A monotonic network: a message that was sent can arrive any number of times.

    Accesses to shared memory are never duplicated, so they keep their counters: two equal accesses
    take effect exactly twice.
    """

    def __init__(self, pids: Sequence[Pid], bits: BitAllocator, width: int, rules: Rules) -> None:
        super().__init__(pids, bits, width)
        self._is_access = rules.accesses

    def take(self, envelope: Envelope, world: int) -> int:
        return -self._slot(envelope).one if self._is_access(envelope) else 0

    def put(self, world: int, sent: Iterable[Envelope]) -> int:
        return self.after(world, self.compile(PackedEdge((), 0, tuple(sent))))

    def compile(self, edge: PackedEdge) -> Any:
        """Return the number to add to a world, and the bits to set in it."""
        messages = 0
        for envelope in edge.sent:
            one = self._slot(envelope).one
            # An access to shared memory is counted instead, in the number to add.
            messages |= 0 if self._is_access(envelope) else one
        return edge.delta + self._sum_counters(filter(self._is_access, edge.sent)), messages

    def after(self, world: int, step: Any) -> int:
        delta, sent = step
        result: int = (world + delta) | sent
        return result

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        count = 0
        for world in worlds:
            for mask, cache in table:
                steps = cache[world & mask]
                count += len(steps)
                for delta, sent in steps:
                    after = (world + delta) | sent
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count

    def _counter_width(self, envelope: Envelope) -> int:
        return self._width if self._is_access(envelope) else 1


class SetNetwork(MonotonicBag):
    """A duplicating network that stores one bit per message instead of a count.

    While the bit is set, any number of duplicates can arrive. Delivering the original clears it.
    """

    def take(self, envelope: Envelope, world: int) -> int:
        return -self._slot(envelope).one


_Queues = SequenceField[tuple[Envelope, ...]]


class PackedFifo:
    """FIFO links, each with a field that holds the number of its queue.

    A step is a number to add and, for each message sent, its link's mask and a cache of what
    appending it adds, since that depends on the queue.
    """

    guard = 0  # it has no counters that could overflow unnoticed

    def __init__(self, pids: Sequence[Pid], bits: BitAllocator, width: int) -> None:
        self.inbox = [0 for _ in pids]
        self._index = {pid: i for i, pid in enumerate(pids)}
        self._bits = bits
        self._width = width
        self._links: dict[Link, _Queues] = {}
        self._by_receiver: list[list[_Queues]] = [[] for _ in pids]

    def heads(self, i: int, world: int) -> Iterator[Envelope]:
        for link in self._by_receiver[i]:
            if queue := link.of(world):
                yield queue[0]

    def take(self, envelope: Envelope, world: int) -> int:
        """Remove the oldest copy, as the core does."""
        link = self._link(envelope)
        number = (world & link.mask) >> link.at
        queue = list(link.values[number])
        queue.remove(envelope)
        return (link.number(tuple(queue)) - number) << link.at

    def put(self, world: int, sent: Iterable[Envelope]) -> int:
        return self.after(world, (0, self._appends(sent)))

    def compile(self, edge: PackedEdge) -> Any:
        return edge.delta, self._appends(edge.sent)

    def after(self, world: int, step: Any) -> int:
        delta, appends = step
        result: int = world + delta
        for mask, append in appends:
            result += append[result & mask]
        return result

    def contents(self, world: int) -> Iterator[Envelope]:
        for link in self._links.values():
            yield from link.of(world)

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        count = 0
        for world in worlds:
            for mask, cache in table:
                steps = cache[world & mask]
                count += len(steps)
                for delta, appends in steps:
                    after = world + delta
                    for link_mask, append in appends:
                        after += append[after & link_mask]
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count

    def has_equal_messages(self, world: int) -> bool:
        queues = (link.of(world) for link in self._links.values())
        return any(len(queue) > 1 and len(set(queue)) < len(queue) for queue in queues)

    def sent_by(self, pid: Pid) -> int:
        """Return the mask of the links on which a node sends."""
        return sum(link.mask for (src, _), link in self._links.items() if src == pid)

    def _appends(self, sent: Iterable[Envelope]) -> tuple[tuple[int, Memo], ...]:
        return tuple((self._link(e).mask, self._link(e).append(e)) for e in sent)

    def _link(self, envelope: Envelope) -> _Queues:
        """Return the field of a message's link, which is allocated on first use."""
        ends = envelope.src, envelope.dst
        link = self._links.get(ends)
        if link is None:
            i = self._index[envelope.dst]
            link = SequenceField("queue", self._bits, self._width, (), lambda old, e: (*old, e))
            self._links[ends] = link
            self._by_receiver[i].append(link)
            self.inbox[i] |= link.mask
        return link


PlainNetwork = PackedBag | PackedFifo
