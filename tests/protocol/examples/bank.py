"""Bank: branches send each other money, and none of it is ever lost."""
# ruff: noqa: E701, E702

from playground.protocol import (
    Ask,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Verdict,
    always,
    from_setup,
    in_flight,
    pids,
    upon,
)


# fmt: off
class Send(Input): to: Pid; amount: int
class Transfer(Message): amount: int
# fmt: on


class Branch(Role):
    money: int = from_setup()

    @upon(Send)
    def pay(self, to: Pid, amount: int) -> None:
        if amount <= self.money:
            self.money -= amount
            self.send(Transfer(amount), to=to)

    @upon(Transfer)
    def receive(self, src: Pid, amount: int) -> None:
        self.money += amount


def setup(branches: int = 2, money: int = 10) -> Nodes:
    return [Branch(pid, money) for pid in pids("b", branches)]


def model(nodes: Nodes) -> Model:
    return Model()


def workload(nodes: Nodes) -> list[Ask]:
    return [("b1", Send("b2", 3)), ("b2", Send("b1", 5)), ("b1", Send("b2", 3))]


transfers = in_flight(Transfer)


@always(sees=[transfers], needs=["reliable links", "no duplication", "auth"])
def conserved(system: System) -> Verdict:
    """What the branches have, and what is on its way, is always the same in all."""
    branches = system.all(Branch)
    moving = sum(transfer.amount for _, _, transfer in system.in_flight(transfers))
    return moving + sum(branch.money for branch in branches) == 10 * len(branches)
