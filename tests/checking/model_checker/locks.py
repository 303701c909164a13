"""Generated lock servers, whose clients may crash, be refused, or have to be told to unlock."""

from typing import NamedTuple

from playground.testing import load

SOURCE = '''"""A lock server."""
from playground.protocol import *
from playground.protocol.replies import answers, no_reply

class Lock(Input): pass
@no_reply
class Unlock(Input): pass
class Acquire(Message): pass
class Answer(Message): is_granted: bool
class Release(Message): pass
@answers(Lock)
class Locked(Output): pass
@answers(Lock, refusal=True)
class Busy(Output): pass

class Client(Role):
    wants: bool = stable(False)
    holds: bool = False

    def {owes}(self):
        return Unlock() if self.holds else None

    @upon(Lock)
    def lock(self):
        self.wants = True
        self.send(Acquire(), to="s")

    @upon(Answer)
    def answer(self, src, is_granted):
        if self.wants and is_granted:
            self.holds = True
            self.wants = False
        self.output(Locked() if is_granted else Busy())

    @upon(Unlock)
    def unlock(self):
        self.holds = False
        self.send(Release(), to="s")

class Server(Role):
    holder: Pid | None = None
    queue: tuple[Pid, ...] = ()

    @upon(Acquire)
    def acquire(self, src):
        if self.holder is None or ({regrants} and self.holder == src):
            self.holder = src
            self.send(Answer(True), to=src)
        elif {refuses}:
            self.send(Answer(False), to=src)
        elif src not in self.queue:
            self.queue += (src,)

    @upon(Release)
    def release(self, src):
        if not {frees}:
            return
        self.holder = None
        if self.queue:
            first, self.queue = self.queue[0], self.queue[1:]
            self.acquire(first)

def setup(): return [Server("s"), Client("c1"), Client("c2")]
def model(nodes): return Model({model})
def workload(nodes): return [(pid, {workload}) for pid in ("c1", "c2")]

@eventually(lasting=False)
def served(system):
    return not any(client.wants for client in system.up(Client))
'''

MODELS = {
    "nobody": "",
    "server": "crashes=1, among=Server, groups={Client: 0}",
    "client": "crashes=1, among=Client, groups={Server: 0}",
    "client for good": "crashes=1, recovery=False, among=Client, groups={Server: 0}",
}


class Locks(NamedTuple):
    """`owes`: a holder owes its Unlock, which otherwise follows in the workload."""

    crashes: str = "nobody"
    owes: bool = True
    refuses: bool = False
    frees: bool = True
    regrants: bool = True

    def load(self, folder, extra=""):
        source = SOURCE.format(
            owes="__owes__" if self.owes else "_owes",
            refuses=self.refuses,
            frees=self.frees,
            regrants=self.regrants,
            model=MODELS[self.crashes],
            workload="Lock()" if self.owes else "Lock(), Unlock()",
        )
        path = folder / "locks.py"
        path.write_text(source + extra, "utf-8")
        return load(str(path))
