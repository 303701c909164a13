"""Known bugs of mixed consistency: withdrawals that only appear to be strongly consistent."""

from playground.protocol import Map, breaks, upon
from protocols.available.mixture import Deposits, PayOut, Server

TWO = "--set n=2 --ask 'p1 Appoint who=p1' --ask 'p2 Appoint who=p1' --timers 0"


@breaks(
    "never_overdrawn",
    search=f"{TWO} --ask 'p1 PayIn amount=1' --ask 'p1 PayOut amount=1' --ask 'p2 PayOut amount=1'",
)
class ChecksBefore(Server):
    """The server checks the balance when it receives a withdrawal, not when the log orders it."""

    @upon(PayOut)
    def pay_out(self, amount: int) -> None:
        if amount <= self.balance():
            super().pay_out(amount)

    def is_enough(self, amount: int) -> bool:
        return True


@breaks("same_payments", search=f"{TWO} --ask 'p1 PayIn amount=1' --ask 'p2 PayOut amount=1'")
class CountsAll(Server):
    """The server checks a withdrawal against its local deposits, which other servers may lack."""

    def is_enough(self, amount: int) -> bool:
        return amount <= self.balance()


@breaks("own_money", search=f"{TWO} --ask 'p1 PayIn amount=1 then PayOut amount=1'")
class TakesNothingAlong(Server):
    """A withdrawal does not carry its server's deposits, so it can take effect before them."""

    def known(self) -> Deposits:
        return Map()
