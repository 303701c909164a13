"""Warnings about a protocol also appear on the screen."""

import warnings
from pathlib import Path

from playground.player.open_session import OpenSession
from playground.tui.app import Playground
from tests.tui.driver import on_screen, starting

CHANCE = """
import itertools
from playground.protocol import *

NUMBERS = itertools.count()

class Go(Input): pass
class Hello(Message): n: float

class Node(Role):
    @upon(Go)
    def go(self): self.send(Hello(next(NUMBERS)), to="b")
    @upon(Hello)
    def hello(self, src, n): pass

def setup(): return [Node("a"), Node("b")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
"""


@on_screen
async def test_a_nondeterministic_handler_is_named_on_the_screen(home: Path) -> None:
    (home / "chance.py").write_text(CHANCE)
    scenario = home / "chance.toml"
    scenario.write_text('title = "x"\nprotocol = "./chance.py"\n[[step]]\ndo = ["ask a Go"]')
    with warnings.catch_warnings():
        warnings.simplefilter("default")
        async with starting(Playground(opened=OpenSession.open(str(scenario)))) as d:
            await d.press("space", "space")
            assert "Node.go is not deterministic: run twice on Go() at a" in d.notices()
