"""Sets of messages as the bits of an integer."""

from collections.abc import Iterable, Iterator

from playground.checking.model_checker.packed.forgeries import Forgery
from playground.core import Envelope, World
from playground.protocol import Signed
from playground.values import replace


class Messages:
    """Assigns a bit to each message. A forgery has its own bit, because it costs budget.

    to      the bits of the messages to each node
    near    the bits of the messages to and from each node; a forgery is only near its receiver
    forged  the bits of forgeries
    """

    def __init__(self, start: World, forgeries: Iterable[Forgery]) -> None:
        self.to = dict.fromkeys(start.rules.pids, 0)
        self.near = dict(self.to)
        self.forged = 0
        self._cuts = start.cuts
        self._without_handlers = {
            pid for pid, n in start.nodes.items() if not (n.handlers or n.layers)
        }
        self._envelopes = list[Envelope]()
        self._bits = dict[tuple[Envelope, bool], int]()
        self._forgeries = tuple(forgeries)
        self._forgeable = dict[tuple[frozenset[Signed], ...], int]()

    def bits(self, envelopes: Iterable[Envelope], forged: bool = False) -> int:
        """Return the envelopes' bits, ignoring undeliverable ones and the time of sending."""
        found = 0
        for e in envelopes:
            if e.dst not in self._without_handlers and (e.src, e.dst) not in self._cuts:
                found |= self._bit(e if e.at is None else replace(e, at=None), forged)
        return found

    def iter_envelopes(self, bits: int) -> Iterator[tuple[int, Envelope]]:
        while bits:
            bit = bits & -bits  # the lowest one
            bits ^= bit
            yield bit, self._envelopes[bit.bit_length() - 1]

    def forgeable_bits(self, signatures: tuple[frozenset[Signed], ...]) -> int:
        """Return the forgeries that are possible once the nodes have sent these signatures."""
        found = self._forgeable.get(signatures)
        if found is None:
            spoken = frozenset[Signed]().union(*signatures)
            made = (f.made for f in self._forgeries if f.needs <= spoken)
            found = self._forgeable[signatures] = self.bits(made, forged=True)
        return found

    def _bit(self, e: Envelope, forged: bool) -> int:
        """Return a message's bit. A new message gets the next one, which joins the masks."""
        bit = self._bits.get((e, forged))
        if bit is None:
            bit = self._bits[e, forged] = 1 << len(self._envelopes)
            self._envelopes.append(e)
            self.to[e.dst] |= bit
            self.near[e.dst] |= bit
            if forged:
                self.forged |= bit
            else:
                self.near[e.src] |= bit
        return bit
