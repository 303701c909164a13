"""Slots: a log whose slots are filled by consensus, one instance for each."""
# ruff: noqa: E701, E702

from playground.protocol import (
    Ask,
    Clash,
    Crashed,
    Input,
    Layers,
    Map,
    Model,
    Nodes,
    Output,
    Role,
    System,
    Verdict,
    always,
    eventually,
    layers,
    outputs,
    trace,
    upon,
)
from playground.protocol.consensus import Decided, Propose, Value


# fmt: off
class Append(Input): slot: int; value: Value
class Filled(Output): slot: int; value: Value
# fmt: on


class Replica(Role):
    consensus: Role  # what each slot begins as
    slots: Map[int, Role] = layers(lambda self, slot: self.consensus if slot < 10 else None)
    log: Map[int, Value] = Map()

    @upon(Append)
    def append(self, slot: int, value: Value) -> None:
        self.request("slots", slot, Propose(value))

    @upon(Decided, of="slots")
    def fill(self, slot: int, value: Value) -> None:
        self.log |= {slot: value}
        self.output(Filled(slot, value))


def setup(n: int = 3, consensus: Layers = Layers("consensus/synod_ofcons")) -> Nodes:
    return [Replica(pid, consensus[pid]) for pid in consensus]


def model(nodes: Nodes) -> Model:
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Append(1, "a")), ("p2", Append(2, "b"))]


decisions = outputs(Decided, of="slots")
history = trace(Propose, Decided, Crashed, of="slots")


@always(sees=[decisions])
def agreement(system: System) -> Verdict:
    """No slot holds two values."""
    held: dict[int, Value] = {}
    for pid, (slot, decided) in system.seen(decisions):
        if held.setdefault(slot, decided.value) != decided.value:
            return Clash(f"{pid} has {decided.value} in slot {slot}, and not {held[slot]}")
    return True


@always(sees=[history])
def proposed_first(system: System) -> Verdict:
    """Nothing is decided before it was proposed for this slot."""
    proposed = set()
    for _, event in system.told(history):
        match event:
            case slot, Propose(value):
                proposed.add((slot, value))
            case slot, Decided(value) if (slot, value) not in proposed:
                return Clash(f"{value} was not proposed for slot {slot}")
    return True


@eventually(sees=[decisions])
def filled(system: System) -> Verdict:
    """Both slots are filled everywhere."""
    return all(len(replica.log) == 2 for replica in system.all(Replica))
