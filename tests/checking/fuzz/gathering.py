"""Generated protocols in which a hub releases its members once all have reported.

A flaw makes the hub overlook some orders of the reports. A repeated request wakes it.
"""

from random import Random
from typing import NamedTuple

from playground.testing import load

SOURCE = '''"""Gathering: a hub releases its members once all have reported."""
from playground.protocol import *

class Join(Input): pass
class Report(Message): pass
class Release(Message): pass
class Beat(Message): pass
class Poll(Timer): pass
class Released(Decision): pass

class Member(Role):
    joined: bool = False
    free: bool = False

    @upon(Join)
    def join(self):
        self.joined = True
        self.send(Report(), to="hub")

    @upon(Release)
    def release(self, src):
        if not self.free:
            self.free = True
            self.output(Released())

    @upon(Beat)
    def beat(self, src): pass

class Hub(Role):
    members: tuple[Pid, ...]
    order: tuple[Pid, ...] = ()
    polls: int = 0

    def start(self):
        if {has_timer}:
            self.set_timer(Poll(){after})

    @upon(Poll)
    def poll(self):
        {poll}
        self.set_timer(Poll(){after})

    @upon(Report)
    def report(self, src):
        is_repeated = src in self.order
        if not is_repeated:
            self.order += (src,)
        if is_repeated or not ({flaw}):
            self.release()

    def release(self):
        if len(self.order) == len(self.members):
            self.send(Release(), to=self.members)

def setup():
    members = pids("p", {size})
    return [Hub("hub", members), *map(Member, members)]

def model(nodes): return Model({model})
def workload(nodes): return [(node.pid, Join()) for node in nodes[1:]]

@eventually(lasting={lasting})
def released(system):
    waiting = [m.pid for m in system.all(Member) if not m.free and ({lasting} or m.joined)]
    return not waiting or Clash(f"{{waiting[0]}} still waits")
'''

FLAWS = {
    "none": "False",
    "first is last": "src == 'p1'",
    "last is last": "src == self.members[-1]",
    "reversed": "self.order == self.members[::-1]",
}

POLLS = {
    "none": "pass",
    "idle": "pass",
    "heartbeat": "self.send(Beat(), to='p1')",
    "recheck": "self.release()",
    "clock": "self.local_time()",
    "counter": "self.polls += 1",
}

TIMINGS = {
    "async": "",
    "fifo": "links=('fifo',),",
    "lossy": "links=('lossy',),",
    "rounds": "timing='rounds',",
    "clocks": "timing='timed', delay=1,",
}


class Gathering(NamedTuple):
    flaw: str = "first is last"
    poll: str = "none"
    network: str = "async"
    size: int = 2
    lasting: bool = True
    crashes: bool = False

    @classmethod
    def draw(cls, seed):
        """Draw a protocol whose states are finite, so that a search decides its goal."""
        random = Random(seed)
        network = random.choice(list(TIMINGS))
        polls = ["none", "idle", "heartbeat", "recheck"] if network == "async" else ["none"]
        return cls(
            flaw=random.choice(list(FLAWS)),
            poll=random.choice(polls),
            network=network,
            size=random.choice((2, 3)),
            lasting=random.random() < 0.5,
        )

    def load(self, folder, extra=""):
        source = SOURCE.format(
            flaw=FLAWS[self.flaw],
            poll=POLLS[self.poll],
            has_timer=self.poll != "none",
            after=", after=3" if self.network == "clocks" else "",
            model=TIMINGS[self.network]
            + ("crashes=1, among=Hub, groups={Member: 0}" if self.crashes else ""),
            size=self.size,
            lasting=self.lasting,
        )
        path = folder / "gathering.py"
        path.write_text(source + extra, "utf-8")
        return load(str(path))
