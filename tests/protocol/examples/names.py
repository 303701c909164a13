"""A ring whose members are called whatever somebody calls them."""
# ruff: noqa: E701, E702

from playground.protocol import (
    Ask,
    Input,
    Map,
    Message,
    Model,
    Nodes,
    Output,
    Pid,
    Role,
    System,
    Timer,
    Verdict,
    eventually,
    outputs,
    upon,
)


# fmt: off
class Greet(Input): pass
class Hello(Message): kind: str; path: tuple[Pid, ...]
class Patience(Timer): pass
class Met(Output): path: tuple[Pid, ...]
# fmt: on


class Member(Role):
    next: Pid
    heard: Map[Pid, int] = Map()

    @upon(Greet)
    def greet(self) -> None:
        self.send(Hello("first", (self.pid,)), to=self.next)
        self.set_timer(Patience())

    @upon(Hello)
    def pass_on(self, src: Pid, kind: str, path: tuple[Pid, ...]) -> None:
        self.heard = self.heard | {src: len(path)}
        if self.pid in path:
            self.output(Met(path))
        else:
            self.send(Hello("next", (*path, self.pid)), to=self.next)

    @upon(Patience)
    def again(self) -> None:
        self.greet()


def setup(names: tuple[str, ...] = ("p1", "p2")) -> Nodes:
    return [Member(name, names[at - len(names) + 1]) for at, name in enumerate(names)]


def model(nodes: Nodes) -> Model:
    return Model()


def workload(nodes: Nodes) -> list[Ask]:
    return [(nodes[0].pid, Greet())]


met = outputs(Met)


@eventually(sees=[met])
def around(system: System) -> Verdict:
    """The greeting comes back."""
    return bool(system.seen(met))
