"""Users' protocols with a fault model, and a way to write variants of them."""

CLUSTER = '''"""Cluster: brokers that greet a controller."""
from playground.protocol import *

class Go(Input): pass
class Hello(Message): pass

class Controller(Role):
    @upon(Hello)
    def hear(self, src): pass

class Broker(Role):
    boots: int = stable(0)

    def recover(self): self.boots = 1

    @upon(Go)
    def go(self): self.send(Hello(), to=["zk", "zk"])

def setup(): return [Controller("zk"), Broker("b1"), Broker("b2"), Broker("b3")]
def model(nodes): return Model(MODEL)
def workload(nodes): return [("b1", Go()), ("b2", Go())]

@always()
def available(s): return bool(s.up(Controller)) and len(s.up(Broker)) >= 2

@always()
def stays_up(s): return sum(b.boots for b in s.all(Broker)) < 2
'''


def write(folder, source, model=""):
    path = folder / "mine.py"
    path.write_text(source.replace("MODEL", model), "utf-8")
    return str(path)
