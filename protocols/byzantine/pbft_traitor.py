"""Byzantine strategies for PBFT. For others, edit, drop and forge messages by hand."""

from playground.protocol import Map, Pid
from playground.protocol.services import Value
from protocols.byzantine.pbft import Changes, PrePrepare, Replica, View


class Equivocator(Replica):
    """An equivocating primary: it assigns number 1 to a different request at each backup."""

    def send_pre_prepares(self) -> None:
        told = [p.d for p in self.proposals()]
        news = [PrePrepare(self.v, 1, d, m) for d, m in self.waiting.items() if d not in told]
        backups = [r for r in self.replicas if r != self.pid][len(told) :]
        if self.pid == self.primary() and not self.changing:
            for proposal, backup in zip(news, backups, strict=False):
                self.log |= {self.sign(proposal)}
                self.send(proposal, to=backup)


class Liar(Replica):
    """The replica follows the protocol, but sends clients a wrong result."""

    def send_reply(self, client: Pid, t: int, result: Value) -> None:
        super().send_reply(client, t, "LIE")


class Revisionist(Replica):
    """A new primary reissues no proposals, as if no request had been prepared."""

    def compute_O(self, v: View, V: Changes) -> list[PrePrepare]:
        return []


class Selfish(Replica):
    """A censoring primary: it orders only the requests of the second client, c2."""

    def send_pre_prepares(self) -> None:
        everybody = self.waiting
        self.waiting = Map((d, m) for d, m in everybody.items() if m.by == self._favourite)
        super().send_pre_prepares()
        self.waiting = everybody
