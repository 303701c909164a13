"""A protocol file that several tests load."""

FAILING = """
from playground.protocol import Ask, Input, Message, Model, Nodes, Role, upon

class Start(Input): pass
class Ball(Message): number: int

class Player(Role):
    @upon(Start)
    def start_it(self) -> None:
        self.send(Ball(200), to="b")

    @upon(Ball)
    def hit(self, src: str, number: int) -> None:
        self.send(Ball(number - number // number), to=src)

def setup() -> Nodes: return [Player("a"), Player("b")]
def model(nodes: Nodes) -> Model: return Model()
def workload(nodes: Nodes) -> list[Ask]: return []
"""
