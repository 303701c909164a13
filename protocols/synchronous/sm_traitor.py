"""Traitor strategies for SM.

For any other behavior, edit, drop and forge a traitor's messages by hand, as far as its keys allow.
"""

from playground.protocol import Signed, Tick, upon
from playground.protocol.byzantine import ATTACK, RETREAT
from protocols.synchronous.sm import Commander, Lieutenant, Order


class TwoFaced(Commander):
    """The commander equivocates: it signs RETREAT for the last lieutenant, ATTACK for the rest."""

    @upon(Tick)
    def give_order(self) -> None:
        if self.decision is None:
            self.decision = self.order
            *some, last = self.lieutenants
            self.send(Order(self.sign(ATTACK)), to=some)
            self.send(Order(self.sign(RETREAT)), to=last)


class Whisperer(Lieutenant):
    """The lieutenant relays orders only to the first lieutenant."""

    def pass_on(self, orders: tuple[Signed, ...]) -> None:
        for order in orders:
            self.send(Order(self.sign(order)), to=self.generals[1])
