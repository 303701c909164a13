"""A compact snapshot of a State, in about half its memory.

A run has one every few thousand steps. Messages in flight dominate its size, so their numeric
fields are packed into one array, and the network is rebuilt from them.
"""

from array import array
from collections import Counter

from playground.core import Envelope
from playground.core.network import Bag, Fifo, Network
from playground.core.persistent import PersistentMap
from playground.session.state import InFlightMessage, Made, State
from playground.values import Record, replace

_ROW_LENGTH = 6
"""The number of packed fields per message in flight."""


class Checkpoint(Record):
    """A packed State.

    rest       the State without its messages in flight
    numbers    key, number, primes, step, depth and writes of each message, oldest first
    envelopes  the envelope of each message
    marks      the remaining fields, by key, of the messages that are held or that no node sent
    """

    rest: State
    numbers: array[int]
    envelopes: tuple[Envelope, ...]
    marks: dict[int, tuple[Made, str, bool, int | None]]

    def state(self) -> State:
        numbers = iter(self.numbers)
        rows = zip(*[numbers] * _ROW_LENGTH, strict=True)  # each row takes the next numbers
        flights = {}
        for row, envelope in zip(rows, self.envelopes, strict=True):
            key, number, primes, step, depth, writes = row
            marks = self.marks.get(key, ())
            flights[key] = InFlightMessage(
                key, number, primes, envelope, step, depth, writes, *marks
            )
        world = replace(self.rest.world, network=self._network())
        return replace(self.rest, world=world, flights=PersistentMap(flights))

    def _network(self) -> Network:
        if isinstance(self.rest.world.network, Bag):
            return Bag(PersistentMap(Counter(self.envelopes)))
        network = Fifo()
        for envelope in self.envelopes:
            network = network.put(envelope)
        return network


def pack(state: State) -> Checkpoint:
    flights = state.in_flight()
    numbers = array("q")
    marks = {}
    for f in flights:
        numbers.extend((f.key, f.number, f.primes, f.step, f.depth, f.writes))
        if f.made or f.held:
            marks[f.key] = f.made, f.source, f.held, f.place
    world = replace(state.world, network=type(state.world.network)())
    rest = replace(state, world=world, flights=PersistentMap())
    return Checkpoint(rest, numbers, tuple(f.envelope for f in flights), marks)
