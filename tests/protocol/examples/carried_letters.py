"""Carried letters: a word arrives in order, whatever the links do, as a transport carries it."""

import letters

from playground.protocol import Ask, Layers, Model, Nodes, Role, layer


class Node(Role):
    net: Role = layer()
    speller: Role = layer(over="net")


def setup(
    net: Layers = Layers("./transport.py"), spellers: Layers = Layers("./letters.py")
) -> Nodes:
    return [Node(pid, net[pid], spellers[pid]) for pid in spellers]


def model(nodes: Nodes) -> Model:
    return Model(links=("lossy", "duplicating", "reordering"))


def workload(nodes: Nodes) -> list[Ask]:
    return letters.workload(nodes)


in_order = letters.in_order
spelt = letters.spelt
