"""A protocol whose code trusts every number that it receives."""

from playground.protocol import Input, Message, Model, Role, Timer, always, stable, upon
from playground.protocol.pictures import Table, picture

NAMES = {0: "none", 1: "one"}


class Go(Input):
    pass


class Look(Input):
    pass


class Store(Message):
    n: int


class Use(Message):
    n: int


class Later(Timer):
    pass


class Node(Role):
    honest: int
    n: int = stable(0)
    name: str = ""

    @upon(Go)
    def go(self):
        self.send(Use(self.honest), to="b")
        self.send(Store(1), to="b")

    @upon(Use)
    def use(self, src, n):
        self.name = "half done"
        while n < 0:
            n -= 1
        self.name = NAMES[n]

    @upon(Store)
    def store(self, src, n):
        self.n = n
        self.set_timer(Later())

    @upon(Later)
    def later(self):
        self.look()

    @upon(Look)
    def look(self):
        self.name = NAMES[self.n]

    def recover(self):
        self.look()


@always(each=Node)
def atomic(node):
    return node.name != "half done"


@always(each=Node)
def named(node):
    return bool(NAMES[node.n])


@picture()
def names(system):
    return Table(["node", "name"], [[node.pid, NAMES[node.n]] for node in system.all(Node)])


def setup(honest: int = 1):
    return [Node(pid, honest) for pid in "ab"]


def model(nodes):
    return Model(byzantine=1, crashes=1)


def workload(nodes):
    return [("a", Go())]


def forgeries(nodes):
    return [("a", "b", Use(7))]
