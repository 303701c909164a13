"""Pieces of scripts that name a Python file, which leaves a mark if it runs."""

from pathlib import Path

SCENARIO = 'title = "t"\nprotocol = "{}"\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "mine.py"\n'
STEP = '[[step]]\nsay = "s"\n'
MARK = 'open("was_run", "w").close()\n'
LAYERED = """\
from protocols.commit.two_phase_commit import *
from playground.protocol import Layers
import base

def setup(net: Layers = Layers("./net.py")):
    return base.setup()
"""
PROTOCOL = "from protocols.commit.two_phase_commit import *\n"


def write(files):
    mark = repr(str(Path("was_run").resolve()))  # a program runs in another directory
    for name, text in files.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(text.replace('"was_run"', mark), encoding="utf-8")
