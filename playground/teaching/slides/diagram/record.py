"""Turns the steps of a run into the events and messages of its diagram."""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import chain
from typing import Literal

from playground.core import Envelope
from playground.protocol import Input, Pid
from playground.protocol.detector import Oracle
from playground.protocol.events import Emit
from playground.protocol.replies import is_one_at_a_time
from playground.session.events import StepRecord, step_record
from playground.session.state import State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    SessionAction,
    Transition,
)
from playground.session.verbs import inflect
from playground.views.partitions import node_list
from playground.views.view import REFUSAL_WORDS, NodeView, event_text, is_refusal, node_view

Move = tuple[SessionAction, Transition]

Mode = Literal["up", "down", "traitor", "leads", "waits"]

Fate = Literal["in flight", "delivered", "lost", "withdrawn"]

FATES: dict[str, Fate] = {"deliver": "delivered", "drop": "lost", "edit": "withdrawn"}

FAULTS = ("crash", "recover", "corrupt")


@dataclass(eq=False)
class Event:
    """What happens at one node in one step.

    view    the node afterwards, with its changes since it was last up
    status  its status, if that is new, or else a mishap, such as "ignored"
    action  the verb of the step if no message set it off, and `cause` says more

    A crash in mid-step `interrupts` the event before it.
    """

    pid: Pid
    n: int
    view: NodeView
    mode: Mode
    status: str = ""
    is_mishap: bool = False
    action: str = ""
    cause: str = ""
    outputs: list[str] = field(default_factory=list)
    received: list[Message] = field(default_factory=list)
    sent: list[Message] = field(default_factory=list)
    interrupts: Event | None = None
    hue: str = ""  # which `wording` sets

    @property
    def is_visible(self) -> bool:
        """Whether anything happens. Time may pass without effect."""
        has_changed = self.view.up and any(row.was is not None for row in self.view.rows)
        acts = self.received or self.sent or self.action or self.outputs
        return bool(acts or self.status or has_changed)


@dataclass(eq=False)
class Message:
    """One copy of a message, which is in flight from step `n` until step `end`.

    origin  "forged", "edited", "copy" or "replay", unless its sender simply sent it
    fate    an edit, and a crash in the middle of the sending step, withdraw a message
    healed  the step that ended its wait at a partition
    late    it comes late or never in a race that the run's failure needs
    parts   what its label could say besides its kind, the most telling first
    fields  all its parts, for a slide whose words name one
    """

    source: Event
    envelope: Envelope
    n: int
    origin: str = ""
    fate: Fate = "in flight"
    end: int = sys.maxsize
    target: Event | None = None
    healed: Step | None = None
    late: bool = False
    hue: str = ""  # `wording` sets this, the parts and the fields
    parts: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()

    @property
    def kind(self) -> str:
        return type(self.envelope.message).__name__

    @property
    def link(self) -> tuple[Pid, Pid]:
        return self.envelope.src, self.envelope.dst

    @property
    def content(self) -> tuple[str, tuple[str, ...], str, bool]:
        """All that its label could say."""
        return self.kind, self.parts, self.origin, self.late

    @property
    def colour(self) -> str:
        return self.hue or "message"

    @property
    def is_refusal(self) -> bool:
        event = self.envelope.message
        return is_refusal(event) or event_text(event).split()[-1] in REFUSAL_WORDS

    @property
    def is_tampered(self) -> bool:
        return self.origin in ("forged", "edited")


@dataclass(eq=False)
class Step:
    """A step with the state after it. The first of a diagram has no `record`: it is the start."""

    state: State
    record: StepRecord | None = None
    events: dict[Pid, Event] = field(default_factory=dict)
    sent: list[Message] = field(default_factory=list)
    ended: list[Message] = field(default_factory=list)

    @property
    def n(self) -> int:
        return self.state.step

    @property
    def action(self) -> str:
        return self.record.action if self.record else ""

    @property
    def violates(self) -> bool:
        return bool(self.record and self.record.broken)

    @property
    def is_moment(self) -> bool:
        """Whether it concerns all nodes."""
        return self.action in ("tick", "advance", "cut", "heal")

    @property
    def is_visible(self) -> bool:
        return bool(self.is_moment or self.events or self.sent or self.ended)


def find_operation(pid: Pid, state: State) -> Input | None:
    """Return the operation that a client waits for, if any."""
    own = (r.input for r in state.requests if r.pid == pid and r.pending)
    return next(filter(is_one_at_a_time, own), None)


def find_mode(view: NodeView, state: State) -> Mode:
    """Return how a node's lifeline is drawn."""
    if not view.up or view.corrupt or view.leads:
        return "down" if not view.up else "traitor" if view.corrupt else "leads"
    return "up" if find_operation(view.pid, state) is None else "waits"


def record_run(start: State, moves: Iterable[Move]) -> list[Step]:
    """Return the start, which sends the messages that are in flight in it, and then each step."""
    recorder = _Recorder(start)
    return [recorder.step, *(recorder.add(*move) for move in moves)]


class _Recorder:
    def __init__(self, start: State) -> None:
        self.step = Step(start)
        self._before = start
        self._deaf: set[Pid] = set()
        self._last_up: dict[Pid, State] = {}  # of the nodes that are down
        self._flying = {f.key: self._send(f.envelope) for f in start.in_flight()}

    def add(self, action: SessionAction, result: Transition) -> Step:
        previous = self.step
        self._before = self.step.state
        after = result.state
        record = step_record(self._before, action, result)
        self.step = step = Step(after, record)
        self._note_causes(record, result)
        if isinstance(action, CrashInStep):
            self._cut_short(previous, result)
        else:
            self._move_messages(record, [*result.step.lost])
        for pid, output in record.told:
            self._event(pid).outputs.append(event_text(output))
        for change in record.changes:
            self._event(change.pid)
        for pid in after.world.rules.pids if record.action == "advance" else ():
            self._event(pid)  # a lease ends without any change to its holder
        ignored = record.mishap == "ignored"  # which is said once for each node
        if record.unheard and record.pid and not (ignored and record.pid in self._deaf):
            self._note_mishap(record.pid, record.mishap or "")
            self._deaf |= {record.pid} if ignored else set()
        if record.action == "recover" and record.pid:
            self._last_up.pop(record.pid, None)
        return step

    def _move_messages(self, record: StepRecord, lost: list[Envelope]) -> None:
        step = self.step
        flights = self.step.state.flights
        done = record.done
        key = done.key if isinstance(done, MessageAction | EditInFlight) else -1
        own = self._flying.get(key)
        if own and record.action == "deliver":
            own.target = self._event(own.envelope.dst)
            own.target.received.append(own)
        if own and key not in flights:
            self._end(self._flying.pop(key), FATES[record.action])
        for key in [key for key in self._flying if key not in flights] if lost else ():
            lost.remove(self._flying[key].envelope)
            self._end(self._flying.pop(key), "lost")
        for flight in record.sent:
            source = own.source if own and flight.origin else None
            origin = flight.made
            self._flying[flight.key] = self._send(flight.envelope, source, origin)
        for envelope in lost:  # as they were sent
            self._end(self._send(envelope), "lost")
        if healed := self._before.world.cuts - step.state.world.cuts:
            for message in self._flying.values():
                message.healed = step if message.link in healed else message.healed

    def _cut_short(self, previous: Step, result: Transition) -> None:
        """Take back what a crash kept the previous step from doing. Its messages get new keys."""
        flying: dict[Envelope, list[Message]] = defaultdict(list)
        for message in self._flying.values():
            flying[message.envelope].append(message)
        flights = sorted(result.state.flights.items())
        self._flying = {key: flying[flight.envelope].pop(0) for key, flight in flights}
        for message in (unsent := [*chain(*flying.values())]):
            self._end(message, "withdrawn")
        if unsent:
            receivers = node_list(dict.fromkeys(message.envelope.dst for message in unsent))
            is_only = len(unsent) == len(previous.sent) == 1
            words = f"{unsent[0].kind} never sent" if is_only else f"never sent to {receivers}"
            self._note_mishap(unsent[0].envelope.src, words)
        for message in previous.sent:
            if message.fate == "lost" and message.envelope not in result.step.lost:
                message.fate = "withdrawn"
        for pid, event in previous.events.items():
            if crash := self.step.events.get(pid):
                crash.interrupts = event
            effects = (
                e for done in result.step.node_steps if done.pid == pid for e in done.effects
            )
            event.outputs = [event_text(e.output) for e in effects if isinstance(e, Emit)]

    def _note_mishap(self, pid: Pid, words: str) -> None:
        event = self._event(pid)
        event.status = words
        event.is_mishap = True

    def _end(self, message: Message, fate: Fate) -> None:
        message.end = self.step.n
        message.fate = fate
        self.step.ended.append(message)

    def _note_causes(self, record: StepRecord, result: Transition) -> None:
        crashed = result.state.world.down - self._before.world.down
        # `crash ... after=N` only prepares a crash.
        if record.pid and record.src is None and (record.action != "crash" or crashed):
            event = self._event(record.pid)
            event.action = record.action
            if record.action == "corrupt":
                event.cause = inflect(record.action).present
            elif record.what is None or isinstance(record.what, Oracle):
                event.cause = record.command.replace(f" {record.pid}", "", 1)
            else:
                event.cause = event_text(record.what)
        again = isinstance(record.done, CrashInStep)
        for done in () if again else result.step.node_steps:  # the next input of a sequence
            if isinstance(done.event, Input) and not (event := self._event(done.pid)).action:
                event.action = "ask"
                event.cause = event_text(done.event)
        for pid in crashed:
            event = self._event(pid)
            partly = again or event.action != "crash"
            crash = "crash in mid-step" if partly else "crash"
            own = event.cause if event.action != "crash" else ""
            event.action = "crash"
            event.cause = f"{own}, {crash}" if own else crash
            self._last_up[pid] = self._before

    def _event(self, pid: Pid) -> Event:
        step = self.step
        if pid not in step.events:
            before = self._last_up.get(pid, self._before)
            view = node_view(pid, before, step.state)
            event = step.events[pid] = Event(pid, step.n, view, find_mode(view, step.state))
            if view.status_changed and pid in before.world.nodes:
                old = node_view(pid, None, before)
                word = view.status.partition(" · ")[0]
                known = old.status.partition(" · ")[0], f"round {step.state.ticks}", view.full_role
                if view.leads and not old.leads:
                    event.status = view.status
                elif word not in known:
                    event.status = word
        return step.events[pid]

    def _send(self, envelope: Envelope, source: Event | None = None, origin: str = "") -> Message:
        message = Message(source or self._event(envelope.src), envelope, self.step.n, origin)
        if source is None:
            message.source.sent.append(message)
        self.step.sent.append(message)
        return message
