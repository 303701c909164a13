"""Entries: a leader copies its log, whose entries are records."""
# ruff: noqa: E701, E702

from dataclasses import dataclass
from enum import Enum
from typing import Any, NamedTuple

from playground.protocol import (
    Ask,
    Decision,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Record,
    Role,
    System,
    Verdict,
    eventually,
    upon,
)


# fmt: off
class Kind(Enum): SET = 1; DELETE = 2
class Place(NamedTuple): shelf: int; row: int
class Entry(Record): term: int; kind: Kind; text: str | None = None
@dataclass(frozen=True)
class Slot: entry: Entry; place: Place | None = None
class Add(Input): kind: Kind; text: str
class Append(Message): log: tuple[Slot, ...]
class Note(Message): body: Any
class Done(Decision): entry: Entry
# fmt: on


class Server(Role):
    others: tuple[Pid, ...]
    log: tuple[Slot, ...] = ()
    note: Any = None

    @upon(Add)
    def add(self, kind: Kind, text: str) -> None:
        self.log += (Slot(Entry(1, kind, text), Place(1, len(self.log))),)
        self.send(Append(self.log), to=self.others)

    @upon(Append)
    def take(self, src: Pid, log: tuple[Slot, ...]) -> None:
        self.log = log
        self.output(Done(log[-1].entry))

    @upon(Note)
    def keep(self, src: Pid, body: Any) -> None:
        self.note = body


def setup() -> Nodes:
    return [Server("a", ("b",)), Server("b", ("a",))]


def model(nodes: Nodes) -> Model:
    return Model()


def workload(nodes: Nodes) -> list[Ask]:
    return [("a", Add(Kind.SET, "x"))]


@eventually()
def copied(system: System) -> Verdict:
    """Both have the same log."""
    a, b = system.all(Server)
    return a.log == b.log != ()
