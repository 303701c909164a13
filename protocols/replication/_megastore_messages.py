"""Megastore's messages and timers, and the values that they carry."""

from typing import Annotated

from playground.protocol import Message, Moment, Pid, Record, Timer, name_fields, ranked
from playground.protocol.display import describe, label_as
from playground.protocol.registers import Value

Round = Annotated[int, ranked]
Ballot = tuple[Round, Pid]  # the proposal number; totally ordered and unique to one proposer
NONE: Ballot = (0, "none")  # what a replica holds while it proposes nothing
LOWEST: Ballot = (0, "")  # below all ballots, also proposal zero of a leader with any name

Position = int  # in the log, from 1
Epoch = Annotated[int, ranked]


class Entry(Record):
    """A write, or a no-op if it has no value. Its writer is the leader of the next position."""

    value: Value | None
    writer: Pid
    number: int


Proposal = tuple[Ballot, Entry]

NO_ENTRY = Entry(None, "none", 0)


# fmt: off
class Query(Message):         number: int
class Status(Message):        number: int; valid: bool; epoch: Epoch
class FindPosition(Message):  number: int
class Highest(Message):       number: int; position: Position
class Validate(Message):      position: Position; epoch: Epoch
class Prepare(Message):       position: Position; n: Ballot
class Promise(Message):       position: Position; n: Ballot; accepted: Proposal | None
class Accept(Message):        position: Position; n: Ballot; entry: Entry
class Accepted(Message):      position: Position; n: Ballot; entry: Entry
class Refused(Message):       position: Position; n: Ballot; seen: Ballot
class Invalidate(Message):    position: Position
class Invalidated(Message):   position: Position
class Apply(Message):         position: Position; entry: Entry
class KeepAlive(Message):     asked: Moment
class Extended(Message):      asked: Moment
class CheckLock(Message):     position: Position; coordinator: Pid
class LockLost(Message):      position: Position; coordinator: Pid
class Retry(Timer):           pass
class Renew(Timer):           pass
# fmt: on


def describe_entry(entry: Entry) -> str:
    if entry == NO_ENTRY:
        return "-"
    return "no-op" if entry.value is None else describe(entry.value)


def describe_status(status: Status) -> str:
    state = "valid" if status.valid else f"invalid · epoch {status.epoch}"
    return f"{state} · request {status.number}"


label_as(Entry, describe_entry)
label_as(Query, "request {number}")
label_as(Status, describe_status)
label_as(FindPosition, "request {number}")
label_as(Highest, "#{position} · request {number}")
label_as(Validate, "#{position} · epoch {epoch}")
label_as(Prepare, "#{position} · {n}")
label_as(Promise, "#{position} · {n} · accepted {accepted}")
label_as(Accept, "#{position} {entry} · {n}")
label_as(Accepted, "#{position} {entry} · {n}")
label_as(Refused, "#{position} · {n} · seen {seen}")
label_as(Invalidate, "#{position}")
label_as(Invalidated, "#{position}")
label_as(Apply, "#{position} {entry}")
label_as(KeepAlive, "at {asked}")
label_as(Extended, "from {asked}")
label_as(CheckLock, "{coordinator} · #{position}")
label_as(LockLost, "{coordinator} · #{position}")
name_fields(Prepare, Promise, Accept, Accepted, Refused, n="ballot")
