"""The source of a server with one permit, which refuses a client while it is taken."""

PERMIT = """
from playground.protocol import *
from playground.protocol.replies import answers

class Take(Input): pass
class Give(Input): pass
class Want(Message): pass
class Answer(Message): is_granted: bool
class Back(Message): pass
@answers(Take)
class Taken(Output): pass
@answers(Take, refusal=True)
class Busy(Output): pass

class Client(Role):
    phase: str = "idle"

    def __owes__(self): return Give() if self.phase == "holding" else None

    @upon(Take)
    def take(self):
        if self.phase in ("idle", "refused"):
            self.phase = "waiting"
            self.send(Want(), to="s")

    @upon(Answer)
    def learn(self, src, is_granted):
        self.phase = "holding" if is_granted else "refused"
        self.output(Taken() if is_granted else Busy())

    @upon(Give)
    def give(self):
        if self.phase == "holding":
            self.phase = "idle"
            self.send(Back(), to="s")

class Server(Role):
    is_free: bool = True

    @upon(Want)
    def want(self, src):
        self.send(Answer(self.is_free), to=src)
        self.is_free = False

    @upon(Back)
    def back(self, src): self.is_free = {is_freed}

def setup(): return [Server("s"), Client("c1"), Client("c2")]
def model(nodes): return Model(links=("fifo",))
def workload(nodes): return [("c1", Take()), ("c2", Take())]

@eventually(lasting=False)
def served(system): return all(c.phase in ("idle", "holding") for c in system.all(Client))
"""
