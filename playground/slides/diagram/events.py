"""A run as a diagram sees it: steps, the events at their nodes, and the messages between these.

They refer to each other, and are compared by identity, since equal messages have different arrows.

A *global step* is a step that concerns all nodes, such as the end of a round.
"""

import sys
from dataclasses import dataclass, field
from typing import Literal

from playground.core import Envelope
from playground.protocol import Event as ProtocolEvent
from playground.protocol import Input, Pid
from playground.protocol.replies import is_one_at_a_time
from playground.session.state import Made, State
from playground.session.step_record import Mishap, StepRecord
from playground.session.verbs import StepVerb
from playground.slides.diagram.step_looks import GlobalVerb, Outcome, find_look
from playground.views.event_text import REFUSAL_WORDS, event_text, is_refusal
from playground.views.node_view import NodeView

Mode = Literal["up", "down", "traitor", "leads", "waits"]


@dataclass(eq=False)
class NodeEvent:
    """What happens at one node in step `n`.

    view        the node afterwards, with its changes since it was last up
    status      its status, if that is new, or else the words for its `mishap`
    verb        that of the step, unless a message or a global step has set the event off
    cause       the caption of that input, timer or fault
    cause_kind  the name of the class of the step's own input or timer
    emitted     its outputs, whose labels are in `outputs`
    interrupts  for a crash in mid-step, the event that it cuts short
    hue         its colour, which `parts` sets
    """

    pid: Pid
    n: int
    view: NodeView
    mode: Mode
    status: str = ""
    mishap: Mishap | None = None
    verb: StepVerb | None = None
    cause: str = ""
    cause_kind: str = ""
    emitted: list[ProtocolEvent] = field(default_factory=list)
    outputs: list[str] = field(default_factory=list)
    received: list[Transfer] = field(default_factory=list)
    sent: list[Transfer] = field(default_factory=list)
    interrupts: NodeEvent | None = None
    hue: str = ""

    @property
    def acts(self) -> bool:
        """Whether the node does more than follow the time or the round."""
        return bool(self.received or self.sent or self.verb or self.outputs)

    @property
    def is_visible(self) -> bool:
        """Whether anything happens. Time may pass without effect."""
        if self.acts or self.status:
            return True
        # A row has a previous value, `was`, only if it has just changed.
        return self.view.up and any(row.was is not None for row in self.view.rows)

    @property
    def is_turning_point(self) -> bool:
        return self.verb is not None and find_look(self.verb).is_turning_point

    @property
    def ends_output_label(self) -> bool:
        """Whether the label of an earlier output must end before it: at a timeout or a crash."""
        return self.verb is StepVerb.FIRE or self.mode == "down"

    def add_output(self, output: ProtocolEvent) -> None:
        self.emitted.append(output)
        self.outputs.append(event_text(output))

    def clear_outputs(self) -> None:
        self.emitted.clear()
        self.outputs.clear()


@dataclass(eq=False)
class Transfer:
    """One copy of a message, which is in flight from step `n` until step `end`.

    source  the event that sends it; `target` is the one that receives it
    origin  how it came about, unless its sender simply sent it
    outcome an edit, and a crash in the middle of the sending step, withdraw a message
    healed  the step that ended its wait at a partition
    late    it comes late or never in a race that the run's failure needs
    parts   what its label could say besides its kind, the most notable first
    fields  all its parts, for a slide whose words name one
    """

    source: NodeEvent
    envelope: Envelope
    n: int
    origin: Made = ""
    outcome: Outcome = "in flight"
    end: int = sys.maxsize
    target: NodeEvent | None = None
    healed: RunStep | None = None
    late: bool = False
    hue: str = ""  # the module `parts` sets this and the next two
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
        """Whether its name, or the last word of its label, is that of a negative reply."""
        event = self.envelope.message
        return is_refusal(event) or event_text(event).split()[-1] in REFUSAL_WORDS

    @property
    def is_tampered(self) -> bool:
        return self.origin in ("forged", "edited")


@dataclass(eq=False)
class RunStep:
    """A step with the state after it. The first of a diagram has no `record`: it is the start."""

    state: State
    record: StepRecord | None = None
    events: dict[Pid, NodeEvent] = field(default_factory=dict)
    sent: list[Transfer] = field(default_factory=list)
    ended: list[Transfer] = field(default_factory=list)

    @property
    def n(self) -> int:
        return self.state.step

    @property
    def verb(self) -> StepVerb | None:
        return self.record.verb if self.record else None

    @property
    def violates(self) -> bool:
        return bool(self.record and self.record.broken)

    @property
    def global_step(self) -> GlobalVerb | None:
        """Its verb, if it concerns all nodes."""
        return find_look(self.record.verb).global_step if self.record else None

    @property
    def is_global(self) -> bool:
        return self.global_step is not None

    @property
    def is_visible(self) -> bool:
        return bool(self.is_global or self.events or self.sent or self.ended)


def find_operation(pid: Pid, state: State) -> Input | None:
    """Return the operation that a client waits for, if any."""
    own = (r.input for r in state.requests if r.pid == pid and r.pending)
    return next(filter(is_one_at_a_time, own), None)


def find_mode(view: NodeView, state: State) -> Mode:
    """Return how a node's lifeline is drawn."""
    if not view.up:
        return "down"
    if view.corrupt:
        return "traitor"
    if view.leads:
        return "leads"
    return "up" if find_operation(view.pid, state) is None else "waits"
