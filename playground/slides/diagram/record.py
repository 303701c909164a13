"""Turns the steps of a run into the events and messages of its diagram.

The recorder follows each copy of a message from the event that sends it to the step that ends it.
After every step, it knows exactly the messages that the session has in flight, under the same keys.

A crash in mid-step is a step of its own, which takes back a part of the step before it. The
recorder then corrects that step's messages and outputs.
"""

from collections.abc import Iterable, Sequence
from itertools import chain
from typing import assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Envelope,
    Fire,
    Forge,
    Heal,
    Recover,
    SetClock,
    StartCrash,
    Tick,
)
from playground.notation.node_names import name_text
from playground.protocol import Input, Pid
from playground.protocol.detector import Oracle
from playground.protocol.events import Emit
from playground.protocol.labels import SEPARATOR
from playground.session.spelling import spell_event
from playground.session.state import Made, State
from playground.session.step_record import Mishap, StepRecord, make_step_record
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
    Transition,
)
from playground.session.verbs import StepVerb, inflect
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer, find_mode
from playground.slides.diagram.step_looks import Outcome, find_look
from playground.values import format_time, text
from playground.views.event_text import event_text
from playground.views.grouping import group_by
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import node_list
from playground.views.track import TakenStep

MID_STEP_CRASH = "crash in mid-event"


def record_run(start: State, taken: Iterable[TakenStep]) -> list[RunStep]:
    """Return the start, which sends the messages that are in flight in it, and then each step."""
    recorder = _Recorder(start)
    return [recorder.step, *(recorder.add(*each) for each in taken)]


class _Recorder:
    """Builds the diagram's steps one by one.

    step        the step that is being recorded, and `_before` the state before it
    _in_flight  the messages in flight, by their keys in the session
    _last_up    for each node that is down, the state before its crash
    """

    def __init__(self, start: State) -> None:
        self.step = RunStep(start)
        self._before = start
        self._ignoring: set[Pid] = set()  # the nodes that have ignored a message
        self._last_up: dict[Pid, State] = {}
        self._in_flight = {f.key: self._send(f.envelope) for f in start.in_flight()}

    def add(self, action: SessionAction, result: Transition) -> RunStep:
        previous = self.step
        self._before = previous.state
        record = make_step_record(self._before, action, result)
        self.step = RunStep(result.state, record)
        self._note_causes(record, result)
        if isinstance(action, CrashInStep):
            self._withdraw_unsent(previous, result)
            self._interrupt_events(previous, result)
        elif isinstance(action, StartCrash):
            self._withdraw_unsent(previous, result)
        else:
            self._move_messages(record, result.step.lost)
            self._note_heal()
        self._note_effects(record)
        self._note_unhandled(record)
        if isinstance(action, Recover):
            self._last_up.pop(action.pid, None)
        return self.step

    # ---- events

    def _note_causes(self, record: StepRecord, result: Transition) -> None:
        """Note what sets off an event without a message: an input, a timer or a fault."""
        crashed = result.state.world.down - self._before.world.down
        is_crash_point = record.verb is StepVerb.CRASH and not crashed  # it takes effect later
        if record.pid and record.src is None and not is_crash_point:
            event = self._get_event(record.pid)
            event.verb = record.verb
            event.cause = _describe_cause(record)
            event.cause_kind = record.kind or ""
        is_interruption = isinstance(record.action, CrashInStep)
        if not is_interruption:  # its handlers are those of the previous step, already noted
            self._note_queued_inputs(result)
        for pid in crashed:
            self._note_crash(pid, is_interruption)

    def _note_queued_inputs(self, result: Transition) -> None:
        """Note the next input of a sequence, which a client gets with the reply to the last."""
        for node_step in result.step.node_steps:
            if isinstance(node_step.event, Input):
                event = self._get_event(node_step.pid)
                if event.verb is None:
                    event.verb = StepVerb.ASK
                    event.cause = event_text(node_step.event)

    def _note_crash(self, pid: Pid, is_interruption: bool) -> None:
        """Mark a node's event as a crash. A plain crash between steps keeps its caption."""
        event = self._get_event(pid)
        if event.verb is not StepVerb.CRASH:  # the node has reached its crash point
            event.cause = f"{event.cause}, {MID_STEP_CRASH}" if event.cause else MID_STEP_CRASH
        elif is_interruption:
            event.cause = MID_STEP_CRASH
        event.verb = StepVerb.CRASH
        self._last_up[pid] = self._before

    def _note_effects(self, record: StepRecord) -> None:
        """Note the outputs, and give an event to each node whose card may have changed."""
        for pid, output in record.outputs:
            self._get_event(pid).add_output(output)
        for change in record.changes:
            self._get_event(change.pid)
        if record.verb is StepVerb.ADVANCE:  # a lease ends without any change to its holder
            for pid in self.step.state.world.rules.pids:
                self._get_event(pid)

    def _note_unhandled(self, record: StepRecord) -> None:
        """Note a message that is not handled. That a node ignores messages is said only once."""
        if not (record.is_unhandled and record.pid and record.mishap):
            return
        if record.mishap == "ignored":
            if record.pid in self._ignoring:
                return
            self._ignoring.add(record.pid)
        self._note_mishap(record.pid, record.mishap, words=record.mishap)

    def _note_mishap(self, pid: Pid, mishap: Mishap, words: str) -> None:
        event = self._get_event(pid)
        event.mishap = mishap
        event.status = words

    def _get_event(self, pid: Pid) -> NodeEvent:
        """Return a node's event in the current step, which is created on first use."""
        step = self.step
        if pid not in step.events:
            # A node that recovers is compared with what it was before its crash.
            before = self._last_up.get(pid, self._before)
            view = node_view(pid, before, step.state)
            status = _find_new_status(view, before, step.state)
            step.events[pid] = NodeEvent(pid, step.n, view, find_mode(view, step.state), status)
        return step.events[pid]

    # ---- messages

    def _move_messages(self, record: StepRecord, lost: Sequence[Envelope]) -> None:
        """End the messages that a step delivers or loses, and start those that it sends."""
        subject = self._apply_to_message(record)
        lost_on_sending = self._lose_in_flight(lost)
        for flight in record.sent:
            # A duplicate or an edited message starts where its original did.
            source = subject.source if subject and flight.made else None
            self._in_flight[flight.key] = self._send(flight.envelope, source, flight.made)
        for envelope in lost_on_sending:
            self._end(self._send(envelope), "lost")

    def _apply_to_message(self, record: StepRecord) -> Transfer | None:
        """Deliver or end the message in flight that a step names, if any, and return it."""
        if not isinstance(record.action, MessageAction | EditInFlight):
            return None
        key = record.action.key
        message = self._in_flight[key]
        if record.verb is StepVerb.DELIVER:
            message.target = self._get_event(message.envelope.dst)
            message.target.received.append(message)
        if key not in self.step.state.flights:
            self._end(self._in_flight.pop(key), find_look(record.verb).outcome)
        return message

    def _lose_in_flight(self, lost: Sequence[Envelope]) -> list[Envelope]:
        """End those of the `lost` messages that were in flight, and return the others."""
        if not lost:
            return []
        others = [*lost]
        for key in [key for key in self._in_flight if key not in self.step.state.flights]:
            message = self._in_flight.pop(key)
            others.remove(message.envelope)
            self._end(message, "lost")
        return others

    def _note_heal(self) -> None:
        if healed_links := self._before.world.cuts - self.step.state.world.cuts:
            for message in self._in_flight.values():
                if message.link in healed_links:
                    message.healed = self.step

    def _send(
        self, envelope: Envelope, source: NodeEvent | None = None, origin: Made = ""
    ) -> Transfer:
        """Add a message. Without a `source`, its sender's event in this step sends it."""
        message = Transfer(source or self._get_event(envelope.src), envelope, self.step.n, origin)
        if source is None:
            message.source.sent.append(message)
        self.step.sent.append(message)
        return message

    def _end(self, message: Transfer, outcome: Outcome) -> None:
        message.end = self.step.n
        message.outcome = outcome
        self.step.ended.append(message)

    # ---- a crash in mid-step

    def _withdraw_unsent(self, previous: RunStep, result: Transition) -> None:
        """Take back the messages that the crash has kept the previous step from sending."""
        unsent = self._renumber_in_flight(result.state)
        for message in unsent:
            self._end(message, "withdrawn")
        if unsent:
            self._note_mishap(unsent[0].envelope.src, "crashed", _describe_unsent(unsent, previous))
        # A message that was lost on sending is withdrawn too, if the shortened step no longer loses
        # it.
        for message in previous.sent:
            if message.outcome == "lost" and message.envelope not in result.step.lost:
                message.outcome = "withdrawn"

    def _renumber_in_flight(self, state: State) -> list[Transfer]:
        """Give the messages their keys in a state whose last step was redone. Return the rest."""
        copies = group_by(lambda message: message.envelope, self._in_flight.values())
        flights = sorted(state.flights.items())
        self._in_flight = {key: copies[flight.envelope].pop(0) for key, flight in flights}
        return [*chain(*copies.values())]

    def _interrupt_events(self, previous: RunStep, result: Transition) -> None:
        """Link the crash to the event that it interrupts, which keeps only its earlier outputs."""
        for pid, event in previous.events.items():
            if crash := self.step.events.get(pid):
                crash.interrupts = event
            event.clear_outputs()
            own = (each for each in result.step.node_steps if each.pid == pid)
            for effect in chain.from_iterable(each.effects for each in own):
                if isinstance(effect, Emit):
                    event.add_output(effect.output)


def _describe_cause(record: StepRecord) -> str:
    """Return the caption of a step at its node. It lacks the node's name, which is on the left."""
    action = record.action
    match action:
        case Ask(_, Oracle(who)) if record.verb is not StepVerb.ASK:  # such as `suspect`
            return f"{record.verb} {name_text(who)}"
        case Ask(_, Oracle() as report, later):
            return f"ask {' then '.join(map(spell_event, (report, *later)))}"
        case Ask(_, request):
            return event_text(request)
        case Fire(_, timer):
            return event_text(timer.bare)
        case Crash() | CrashInStep():
            return "crash"
        case Recover(_, amnesia):
            return "recover amnesia" if amnesia else "recover"
        case Corrupt():
            return inflect(record.verb).present
        case SetClock():
            return _describe_clock(action)
        case MessageAction() | EditInFlight() | ReplayMessage() | Forge():
            return ""  # an arrow shows it
        case Cut() | Heal() | Tick() | Elapse():
            return ""  # a vertical line shows it
        case _:
            assert_never(action)


def _describe_clock(action: SetClock) -> str:
    words = ["clock"]
    if action.rate is not None:
        words.append(f"rate={text(action.rate)}")
    if action.offset is not None:
        words.append(f"offset={format_time(action.offset)}")
    if action.strobe:
        words.append("strobe")
    return " ".join(words)


def _describe_unsent(unsent: Sequence[Transfer], interrupted: RunStep) -> str:
    if len(unsent) == len(interrupted.sent) == 1:
        return f"{unsent[0].kind} never sent"
    receivers = dict.fromkeys(message.envelope.dst for message in unsent)
    return f"never sent to {node_list(receivers)}"


def _find_new_status(view: NodeView, before: State, now: State) -> str:
    """Return a new leader's whole status, or the first part of any other if that is news."""
    if not view.status_changed or view.pid not in before.world.nodes:
        return ""
    old = node_view(view.pid, None, before)
    if view.leads and not old.leads:
        return view.status
    first_part = view.status.partition(SEPARATOR)[0]
    evident = old.status.partition(SEPARATOR)[0], f"round {now.ticks}", view.full_role
    return "" if first_part in evident else first_part
