"""The problem of a register: what is asked, what is told, and what must be true of it.

A register holds one value, None at first, and clients write and read it.  A store holds many of
them, each under a key.  Each client does one thing at a time: if it is asked for another one, it
gives up what it has begun, and nobody knows whether that took effect; so it is when it crashes.

The properties judge the history of the operations alone, as the clients saw it, so they hold or
break alike for every protocol that solves the problem.  From the weakest to the strongest: safe,
regular, atomic.  A causal store is none of these; it promises less of time, and more of several
keys together: the four guarantees of a session, and more.  What is sequential is fifo and causal;
but of these two neither is the other, as fifo wants one order of all writes for each client.
(Causal memory in the strict sense wants that as well.)

Source  Lamport, On interprocess communication (1986); Herlihy and Wing, Linearizability (1990);
        Ahamad et al., Causal memory (1995).
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable
from functools import lru_cache
from typing import Any

from playground.histories import causality, history, orders, registers
from playground.histories.history import History, Judgement
from playground.histories.objects import Register
from playground.protocol.display import label_as
from playground.protocol.events import Crashed, Decision, Event, Input, Pid
from playground.protocol.history_picture import over_time
from playground.protocol.observations import Told, Trace
from playground.protocol.pictures import Timeline, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.records import Record
from playground.protocol.replies import answers, one_at_a_time
from playground.protocol.roles import Role

Value = str | Record
Key = str


@one_at_a_time
class Write(Input):
    """From now on, let the register hold this."""

    value: Value


@one_at_a_time
class Read(Input):
    """What does the register hold?"""


class Put(Write):
    """Write, to the register under this key."""

    key: Key


label_as(Put, "{key}={value}")


class Get(Read):
    """Read, from the register under this key."""

    key: Key


@answers(Write, text="written")
class Written(Decision):
    """The write is done."""

    value: Value


@answers(Read, text="returned {value}")
class Returned(Decision):
    """What was read; None if nothing has been written yet."""

    value: Value | None


class _Operations(Trace[Any]):
    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        """With a crash only where it cuts an operation short."""
        for pid, event in news:
            if type(event) is not Crashed or isinstance(dict(told).get(pid), Input):
                told = (*told, (pid, event))
        return told


operations = _Operations((Write, Read, Written, Returned, Crashed))
"""What clients asked, and what they were answered, in order."""


PATIENCE = 5_000
"""So many configurations are tried to refute an order; what takes more counts as not refuted."""


@always(sees=[operations])
def safe(system: System) -> Verdict:
    """A read that overlaps no write returns what was written last."""
    return _judged(registers.safe, system)


@always(sees=[operations])
def regular(system: System) -> Verdict:
    """A read returns what was written last before it, or what a write that overlaps it writes."""
    return _judged(registers.regular, system)


@always(sees=[operations])
def atomic(system: System) -> Verdict:
    """Each operation seems to take effect at one moment between its call and its answer."""
    return _judged(registers.atomic, system)


@always(sees=[operations])
def causal(system: System) -> Verdict:
    """Nobody reads a value that is older than something it already knows, from itself or from
    others."""
    return _judged(causality.causal, system)


@always(sees=[operations])
def sequential(system: System) -> Verdict:
    """One order of all operations explains all answers, and keeps each client's own order."""
    return _judged(lambda told: orders.sequential(told, Register(), most=PATIENCE), system)


@always(sees=[operations])
def fifo(system: System) -> Verdict:
    """Everybody sees the writes of a client in the order in which it made them."""
    return _judged(lambda told: orders.fifo(told, Register(), most=PATIENCE), system)


@always(sees=[operations])
def read_your_writes(system: System) -> Verdict:
    """A client reads what it has written itself, or something newer."""
    return _judged(causality.read_your_writes, system)


@always(sees=[operations])
def monotonic_reads(system: System) -> Verdict:
    """A client that has read something reads that again, or something newer."""
    return _judged(causality.monotonic_reads, system)


@always(sees=[operations])
def monotonic_writes(system: System) -> Verdict:
    """A client that sees a write also sees what the writer had written before."""
    return _judged(causality.monotonic_writes, system)


@always(sees=[operations])
def writes_follow_reads(system: System) -> Verdict:
    """A client that sees a write also sees what the writer had read before."""
    return _judged(causality.writes_follow_reads, system)


@eventually(sees=[operations], lasting=False)
def answered(system: System) -> Verdict:
    """Every client that is up has an answer to what it asked last."""
    return not waiting(system)


@picture(sees=[operations])
def operations_over_time(system: System) -> Timeline:
    """What each client did, and when."""
    return _over_time(system.told(operations))


@lru_cache(maxsize=8)  # it is drawn at every key, and most steps add nothing to the history
def _over_time(told: Told) -> Timeline:
    return timeline(history_of(told))


def timeline(told: History, excused: Container[int] = ()) -> Timeline:
    """The picture of a history; reads that were invoked at the `excused` places are not judged."""
    return over_time(told, registers.atomic, excused)


def waiting(system: System) -> list[Pid]:
    """The clients that are up and have no answer to what they asked last, if they have not been
    down since."""
    last = dict(system.told(operations))
    return [client.pid for client in system.up(Role) if isinstance(last.get(client.pid), Input)]


def history_of(told: Iterable[tuple[Pid, Event]]) -> History:
    """The operations of a trace, as intervals.  What was given up is of unknown outcome."""
    recorder = history.Recorder()
    busy: set[Pid] = set()
    for pid, event in told:
        if isinstance(event, Input):
            if pid in busy:
                recorder.info(pid)
            busy.add(pid)
            _call(recorder, pid, event)
        elif pid in busy and type(event) is not Crashed:  # else nobody waits for an answer
            busy.remove(pid)
            recorder.ok(pid, event.value if isinstance(event, Returned) else history.UNKNOWN)
    return recorder.history()


def _call(recorder: history.Recorder, pid: Pid, asked: Event) -> None:
    key = asked.key if isinstance(asked, Put | Get) else None
    if isinstance(asked, Write):
        recorder.invoke(pid, "write", asked.value, key)
    else:
        recorder.invoke(pid, "read", None, key)


def _judged(judge: Callable[[History], Judgement], system: System) -> Verdict:
    judgement = judge(history_of(system.told(operations)))
    return judgement.holds is not False or Clash(judgement.clash)
