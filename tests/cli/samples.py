"""Files and expected output that tests of several commands share."""

COMPARISON = """title = "Masked"
[[lane]]
name = "wrong"
protocol = "replication/raft"
setup = { bug = "count_old_terms" }
[[lane]]
name = "right"
protocol = "replication/raft"
[[step]]
do = ["fire p1 ElectionTimeout"]
"""


ACTS = """
title = "Every act"
protocol = "consensus/paxos"
lesson = "One *act* after the other."

[[step]]
say = '''
First **this**,

then `that`.'''
do = [
    "ask p1 Propose value=A", "duplicate m1", "hold m1", "release m1", "drop m1'",
    "edit m2 n=(9, p2)", "forge Accept p1>a2 n=(9,p1) value=X", "replay m3", "cut {p1} | {a1,a2}",
    "heal", "cut p1>a2", "heal p1>a2", "crash a3", "recover a3", "crash a2 after=1",
    "fire p1 Retry", "deliver m3", "deliver m1",
]
ask = { question = "Which?", choices = ["one", "two, or three"], answer = "one" }
expect = { p1 = "up", in_flight = 6, "a1.promised" = "(1, p1)", a2 = "down" }
"""


RAISING = '''
"""A node that counts to two, and fails."""

from playground.protocol import Input, Message, Model, Role, always, upon


class Go(Input):
    pass


class Hit(Message):
    n: int


class Node(Role):
    count: int = 0

    @upon(Go)
    def go(self):
        self.send(Hit(1), to="b")

    @upon(Hit)
    def hit(self, src, n):
        self.count += n
        if self.count == 2:
            raise ValueError("two is too many")


@always()
def fine(system):
    return True


def setup():
    return [Node("a"), Node("b"), Node("c")]


def model(nodes):
    return Model()


def workload(nodes):
    return [("a", Go()), ("c", Go())]
'''
