"""Register: a server holds one value, and clients read and write it."""
# ruff: noqa: E701

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, pids, registers, upon
from playground.protocol.registers import Read, Returned, Write, Written


# fmt: off
class Get(Message): pass
class Put(Message): value: str
class Value(Message): value: str | None
class Done(Message): value: str
# fmt: on


class Server(Role):
    value: str | None = None

    @upon(Get)
    def get(self, src: Pid) -> None:
        self.send(Value(self.value), to=src)

    @upon(Put)
    def put(self, src: Pid, value: str) -> None:
        self.value = value
        self.send(Done(value), to=src)


class Client(Role):
    server: Pid

    @upon(Read)
    def read(self) -> None:
        self.send(Get(), to=self.server)

    @upon(Write)
    def write(self, value: str) -> None:
        self.send(Put(value), to=self.server)

    @upon(Value)
    def returned(self, src: Pid, value: str | None) -> None:
        self.output(Returned(value))

    @upon(Done)
    def written(self, src: Pid, value: str) -> None:
        self.output(Written(value))


def setup(clients: int = 2) -> Nodes:
    return [Server("s"), *(Client(pid, "s") for pid in pids("c", clients))]


def model(nodes: Nodes) -> Model:
    return Model(crashes=1)


def workload(nodes: Nodes) -> list[Ask]:
    return [("c1", Write("A"), Read()), ("c2", Read(), Read())]


atomic = registers.atomic
answered = registers.answered
