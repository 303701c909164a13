"""Gossip: whoever has heard the news picks somebody to pass it on to."""
# ruff: noqa: E701

from playground.protocol import (
    Ask,
    Choice,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Timer,
    Verdict,
    eventually,
    pids,
    upon,
)


# fmt: off
class Tell(Input): pass
class News(Message): pass
class Beat(Timer): pass
class Partner(Choice): pid: Pid
# fmt: on


class Peer(Role):
    others: tuple[Pid, ...]
    knows: bool = False

    @upon(Tell)
    def learn(self) -> None:
        self.knows = True
        self.set_timer(Beat())

    @upon(News)
    def hear(self, src: Pid) -> None:
        self.learn()

    @upon(Beat)
    def pick(self) -> None:
        self.choose(*map(Partner, self.others))

    @upon(Partner)
    def pass_on(self, pid: Pid) -> None:
        self.send(News(), to=pid)


def setup(n: int = 4) -> Nodes:
    everybody = pids("p", n)
    return [Peer(pid, tuple(p for p in everybody if p != pid)) for pid in everybody]


def model(nodes: Nodes) -> Model:
    return Model(links=("lossy",), crashes=1)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Tell())]


@eventually()
def known(system: System) -> Verdict:
    """Everybody knows."""
    return all(peer.knows for peer in system.up(Peer))
