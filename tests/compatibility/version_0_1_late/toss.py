"""Toss: a player tosses a coin until it shows heads."""

from playground.protocol import (
    Ask, Choice, Decision, Input, Model, Nodes, Role, System, Verdict, eventually, outputs,
    pids, upon,
)

class Start(Input): pass
class Coin(Choice): heads: bool
class Won(Decision): tosses: int

class Player(Role):
    tosses: int = 0

    @upon(Start)
    def toss(self) -> None:
        self.choose(Coin(heads=True), Coin(heads=False))

    @upon(Coin)
    def look(self, heads: bool) -> None:
        self.tosses += 1
        if heads:
            self.output(Won(self.tosses))
        else:
            self.toss()

def setup(players: int = 1) -> Nodes:
    return [Player(pid) for pid in pids("p", players)]

def model(nodes: Nodes) -> Model:
    return Model()

def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Start()) for node in nodes]

@eventually(sees=[outputs(Won)])
def won(system: System) -> Verdict:
    """Every player wins."""
    return len(system.seen(outputs(Won))) == len(system.all(Player))
