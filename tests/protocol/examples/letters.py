"""Letters: p1 spells a word to p2, which needs links that keep their order."""
# ruff: noqa: E701

from playground.protocol import (
    Ask,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Verdict,
    always,
    eventually,
    upon,
)


# fmt: off
class Spell(Input): word: str
class Letter(Message): letter: str
# fmt: on


class Speller(Role):
    other: Pid
    read: str = ""

    @upon(Spell)
    def spell(self, word: str) -> None:
        for letter in word:
            self.send(Letter(letter), to=self.other)

    @upon(Letter)
    def append(self, src: Pid, letter: str) -> None:
        self.read += letter


def setup() -> Nodes:
    return [Speller("p1", "p2"), Speller("p2", "p1")]


def model(nodes: Nodes) -> Model:
    return Model(links=("fifo",))


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Spell("abc"))]


@always(needs={"fifo", "no duplication", "reliable links"})
def in_order(system: System) -> Verdict:
    """What is read is the beginning of the word."""
    return all("abc".startswith(speller.read) for speller in system.all(Speller))


@eventually()
def spelt(system: System) -> Verdict:
    """The whole word arrives."""
    return any(speller.read == "abc" for speller in system.all(Speller))
