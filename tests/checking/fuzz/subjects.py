"""Small protocols of users that fail only with inputs beyond their workloads."""

WAVE = '''"""Wave: a node that starts it greets the other."""
from playground.protocol import *
from playground.protocol.offers import offer

class Start(Input): {field}

class Node(Role):
    starts: int = 0

    @upon(Start)
    def begin(self{parameter}):
        self.starts += 1
        {check}

def setup(): return [Node("p1"), Node("p2")]
def model(nodes): return Model()
def workload(nodes): return [("p1", Start({value}))]

@always()
def one_root(system): return not all(each.starts for each in system.all(Node))
{more}
'''
WAVE_PARTS = {"field": "pass", "parameter": "", "value": "", "check": "", "more": ""}

ADDER = '''"""Adder: a server adds up what a client sends."""
from playground.protocol import *

class Call(Input): amount: int
class Add(Message): amount: int
class Ack(Message): pass

class Client(Role):
    pending: int = 0
    acks: int = 0

    @upon(Call)
    def call(self, amount):
        self.pending += 1
        self.send(Add(amount), to="s")

    @upon(Ack)
    def finish(self, src):
        self.pending -= 1
        self.acks += 1

class Server(Role):
    totals: tuple[int, ...] = (0,)

    @upon(Add)
    def add(self, src, amount):
        if len(self.totals) <= {capacity}:
            self.totals += (self.totals[-1] + amount,)
            self.send(Ack(), to=src)

def setup(): return [Client("c"), Server("s")]
def model(nodes): return Model(links={links})
def workload(nodes): return [("c", Call(1)), ("c", Call(2))]

@eventually({lasting})
def done(system):
    c, s = system.all(Client)[0], system.all(Server)[0]
    return {goal}
'''
