"""A small project with a protocol that has a bug."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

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


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The working directory, with design/relay.py, which Python can import."""
    root = tmp_path / "project"
    (root / "design").mkdir(parents=True)
    (root / "tests").mkdir()
    (root / "design" / "relay.py").write_text(RELAY)
    monkeypatch.chdir(root)
    monkeypatch.syspath_prepend(root / "design")
    yield root
    forget_modules(tmp_path)


def forget_modules(folder: Path) -> None:
    """Make the next import of the files in a folder read them again, as a new process would."""
    for name, module in list(sys.modules.items()):
        if str(vars(module).get("__file__") if module else "").startswith(str(folder)):
            del sys.modules[name]
