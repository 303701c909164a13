"""A user's project with a protocol of its own, and the ways to name that protocol."""

import sys
from importlib import import_module
from pathlib import Path

from playground.testing import load

RELAY = '''"""Relay: a sender passes on any value, even a bad one."""
from playground.protocol import *

class Give(Input): value: str
class Sent(Decision): value: str
class Carry(Message): value: str

class Sender(Role):
    @upon(Give)
    def give(self, value: str) -> None:
        self.send(Carry(value), to="r")
        self.output(Sent(value))

class Receiver(Role):
    values: frozenset[str] = frozenset()

    @upon(Carry)
    def carry(self, src: Pid, value: str) -> None:
        self.values |= {value}

def setup(banned: tuple[str, ...] = ("bad",)) -> Nodes:
    return [Sender("s"), Receiver("r")]

def model(nodes: Nodes) -> Model:
    return Model()

def workload(nodes: Nodes) -> list[Ask]:
    return [("s", Give("bad"))]

@always()
def clean(system: System) -> Verdict:
    """No bad value arrives."""
    return all("bad" not in r.values for r in system.all(Receiver))

clean = clean.known_as("RL.S1", label="Clean Values")

@always()
def small(system: System) -> Verdict:
    """Few values arrive."""
    return all(len(r.values) < 1000 for r in system.all(Receiver))
'''


def forget_modules(folder: Path) -> None:
    """Make the next import of the files in a folder read them again, as a new process would."""
    for name, module in list(sys.modules.items()):
        if str(vars(module).get("__file__") if module else "").startswith(str(folder)):
            del sys.modules[name]


FILE = "design/relay.py"


PROTOCOLS = {
    "text": lambda: FILE,
    "absolute text": lambda: str(Path(FILE).resolve()),
    "path": lambda: Path(FILE),
    "module": lambda: import_module("relay"),
    "loaded": lambda: load(FILE),
    "beside a file": lambda: load(Path("relay.py"), Path("design/test_relay.py")),
    "in a folder": lambda: load("relay.py", Path("design")),
}
