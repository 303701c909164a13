"""Known bugs of SM; each breaks one rule."""

from typing import get_args

from playground.protocol import Pid, Signed, breaks
from playground.protocol.byzantine import Value
from protocols.synchronous.sm import Lieutenant


@breaks("agreement", search="--corrupt c --forgeries 2")
class TakesShort(Lieutenant):
    """A lieutenant accepts a chain with fewer signatures than the round number, when it may be too
    late to relay it.
    """

    def enough(self, chain: list[Pid]) -> bool:
        return len(chain) <= self.r


@breaks("agreement", search="--corrupt c --forgeries 2")
class CountsAgain(Lieutenant):
    """A lieutenant counts signatures instead of distinct signers, so one general can sign twice."""

    def enough(self, chain: list[Pid]) -> bool:
        return len(chain) == self.r


@breaks("validity", search="--corrupt l2 --forgeries 2")
class AnyoneCommands(Lieutenant):
    """A lieutenant does not check that the first signature is the commander's."""

    def proper(self, value: Value, chain: list[Pid]) -> bool:
        return value in get_args(Value) and self.enough(chain)


@breaks("agreement", search="--timers 0 --crashes 1")
class KeepsItself(Lieutenant):
    """A lieutenant does not relay orders, as if all lieutenants had received the same one."""

    def pass_on(self, orders: tuple[Signed, ...]) -> None:
        """Relay nothing."""
