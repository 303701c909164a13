"""A lecturer's folder of material, from which sites are built."""

from pathlib import Path

CLASS = {
    "relay.py": '''"""Relay: one message, passed on."""
from playground.protocol import *
from relay_words import WORD

class Note(Message): text: str
class Start(Input): ...

class Peer(Role):
    other: Pid
    heard: str = ""

    @upon(Start)
    def greet(self):
        self.send(Note(WORD), to=self.other)

    @upon(Note)
    def note(self, src, text):
        self.heard = text

@always()
def honest(system):
    """Only the word is heard."""
    return all(peer.heard in ("", WORD) for peer in system.all(Peer))

def setup(n: int = 2): return [Peer("a", "b"), Peer("b", "a")]
def model(nodes): return Model()
def workload(nodes): return [("a", Start())]
''',
    "relay_words.py": 'WORD = "hello"\n',
    "labs/task.toml": """title = "Put words in its mouth"
protocol = "../relay.py"
[[step]]
say = "Make b hear something else."
do = ["ask a Start"]
[challenge]
goal = "search honest forgeries=1"
par = 2
""",
    "week1.toml": """title = "Week one"
[[part]]
minutes = 1
title = "Welcome"
text = "Read this first."
[[part]]
minutes = 5
play = "labs/task.toml"
""",
}
"""A lecturer's course, with a challenge on a protocol that imports another file."""


def write_class(folder: Path) -> Path:
    for name, text in CLASS.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    return folder
