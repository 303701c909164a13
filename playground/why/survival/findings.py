"""The facts that can be stated about a fault. Each becomes one clause of its sentence.

An *arrival* is a move that delivers a message. `step` is the event at which a finding can be seen,
or None if it is about the end of the run.
"""

from __future__ import annotations

from typing import Any, Literal, NamedTuple

from playground.core import Envelope
from playground.core.requests import ClientRequest
from playground.protocol import Output, Pid
from playground.session.state import Made
from playground.values import Record
from playground.why.faults import Fault
from playground.why.run import Move

Outcome = Literal[
    "repeated",
    "relayed",
    "followed",
    "bypassed",
    "rejected",
    "ignored",
    "answered",
    "absorbed",
    "took effect",
    "never arrived",
    "ended",
    "unnoticed",
    "too early",
]
"""What became of a fault, as JSON names it."""


class FaultFinding(Record):
    step: int | None


class Received(FaultFinding):
    """The receiver of a lost message got an equal one that was sent no later, or its duplicate."""

    arrival: Move
    is_copy: bool


class SentAgain(FaultFinding):
    """The sender of a lost message later sent one of its kind, which arrived."""

    sending: Move
    arrival: Move
    is_equal: bool


class Relayed(FaultFinding):
    """Another node passed an equal message on to the receiver of a lost one."""

    arrival: Move


class OthersAnswered(FaultFinding):
    """Other receivers of a broadcast answered, and its sender acted on the last answer.

    absent  the receiver that had not got it
    asked   the number of nodes to which it went
    heard   the answers and all other arrivals of their kinds since the broadcast, even forged ones
    """

    absent: Pid
    answers: tuple[Move, ...]
    asked: int
    heard: tuple[Move, ...]


class OthersSent(FaultFinding):
    """The receiver of a lost message got its kind from other nodes, and acted on the last one.

    heard  all arrivals of that kind since the lost message's chain began, even forged ones
    """

    heard: tuple[Move, ...]


class Produced(FaultFinding):
    """A node had an output.

    timeout  the timeout after the fault that led to it, if any
    heard    if it came as a round ended, the arrivals from other nodes in that round
    """

    pid: Pid
    output: Output
    move: Move
    timeout: Move | None
    heard: tuple[Move, ...] = ()


class Answered(FaultFinding):
    """A request got its first answer, an output of `pid`. `timeout` is as for `Produced`."""

    pid: Pid
    request: ClientRequest
    move: Move
    timeout: Move | None


class GoalReached(FaultFinding):
    """A goal has held since this step."""

    goal: str
    label: str


class NodeReaction(FaultFinding):
    """What a node did on a message or a report.

    is_changed  whether its state changed, be it only in hidden variables; None for a program
    is_repeat   it sent just what it had sent on the first copy of the message
    """

    move: Move
    pid: Pid
    is_changed: bool | None
    has_set_timers: bool
    outputs: tuple[Output, ...]
    is_repeat: bool = False


class Rejected(FaultFinding):
    """A message failed authentication."""

    arrival: Move


class Discarded(FaultFinding):
    """The handler failed on a message, which therefore had no effect."""

    arrival: Move


class AnswersIgnored(FaultFinding):
    """All messages that a reaction sent have arrived, and none had an effect."""

    arrivals: tuple[Move, ...]


class Contradicted(FaultFinding):
    """Several other nodes sent the receiver of a forgery its kind of message with another value,
    which it then output.
    """

    arrivals: tuple[Move, ...]
    value: Any


class SameOutputs(FaultFinding):
    """Each loyal node has the same outputs in a replay without the fault. This is one of them."""

    pid: Pid
    output: Output
    has_traitors: bool


class InFlight(FaultFinding):
    """A message has not arrived yet. `is_down` says whether its receiver is."""

    envelope: Envelope
    is_down: bool


class Vanished(FaultFinding):
    """A message is no longer in flight. `removal` is the last loss or edit of a copy, if any."""

    removal: Move | None


class Unsent(FaultFinding):
    """A lost message was one that no node had sent. `made` says how it came about."""

    made: Made


class Ended(FaultFinding):
    """A node recovered, a partition healed, or a suspicion was withdrawn."""

    move: Move


class Lasting(FaultFinding):
    """A node is still down, or a partition has not healed."""


class Dormant(FaultFinding):
    """A crash point was not reached, or a traitor was given no strategy."""

    pid: Pid


class Unnoticed(FaultFinding):
    """Nothing else can be said: the run has come to rest, or all its goals hold."""

    is_at_rest: bool


class TooEarly(FaultFinding):
    """Nothing can be said yet."""


AnyFinding = (
    Received
    | SentAgain
    | Relayed
    | OthersAnswered
    | OthersSent
    | Produced
    | Answered
    | GoalReached
    | NodeReaction
    | Rejected
    | Discarded
    | AnswersIgnored
    | Contradicted
    | SameOutputs
    | InFlight
    | Vanished
    | Unsent
    | Ended
    | Lasting
    | Dormant
    | Unnoticed
    | TooEarly
)


class Fate(NamedTuple):
    """What became of a fault, with the findings in the order of their sentence."""

    fault: Fault
    outcome: Outcome
    findings: tuple[AnyFinding, ...]

    @property
    def step(self) -> int | None:
        """The first event that the sentence is about."""
        return next((each.step for each in self.findings if each.step is not None), None)
