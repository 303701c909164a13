"""Copies of the installed project, so that a cluster's workers can run different code."""

import os
from pathlib import Path

from tests.cli.running import ROOT

PICK = '''
"""All nodes pick the same number."""

from playground.protocol import Input, Model, Role, always, upon
from pick_rule import choose

class Go(Input): pass

class Node(Role):
    number: int
    picked: int = 0

    @upon(Go)
    def go(self):
        self.picked = choose(1, self.number)

@always()
def agreement(system):
    return len({node.picked for node in system.all(Node)} - {0}) < 2

def setup(): return [Node("a", 1), Node("b", 2)]
def model(nodes): return Model()
def workload(nodes): return [("a", Go()), ("b", Go())]
'''


RULE = "def choose(common, own):\n    return common\n"


EDITS = {
    "protocol": ("pick.py", "choose(1, ", "choose(self.number, "),
    "import": ("pick_rule.py", "return common", "return own"),
}


def install(folder: Path) -> str:
    """Make a package with a protocol, and return the PYTHONPATH that has it."""
    (info := folder / "mine-1.dist-info").mkdir(parents=True)
    (info / "METADATA").write_text("Metadata-Version: 2.1\nName: mine\nVersion: 1\n")
    (info / "entry_points.txt").write_text("[playground.protocols]\nmine/pick = pick\n")
    (folder / "pick.py").write_text(PICK)
    (folder / "pick_rule.py").write_text(RULE)
    return f"{folder}{os.pathsep}{ROOT}"


def edit(folder: Path, what: str) -> None:
    name, old, new = EDITS[what]
    (folder / name).write_text((folder / name).read_text().replace(old, new))
