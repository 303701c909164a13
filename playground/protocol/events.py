"""Events that a node reacts to, and the effects of its reaction."""

from __future__ import annotations

from collections.abc import Collection
from typing import Annotated, Any, ClassVar

from msgspec import StructMeta

from playground import values
from playground.protocol.model import Assumption
from playground.protocol.records import Record
from playground.values import Instant

Pid = Annotated[str, "pid"]
"""The name of a node.  A form offers the nodes that there are for a field of this type."""

Path = tuple[Any, ...]
"""The names of the layers from the top of a stack down to one; () is the top itself.  Behind a name
that stands for many layers comes the key of one."""


def dotted(path: Path) -> str:
    """omega, or slots.3.omega"""
    return ".".join(step if isinstance(step, str) else values.text(step) for step in path)


ranked = "ranked"
"""`Round = Annotated[int, ranked]`: of such numbers only their order matters, so that two states
that differ by a renaming of them are the same state of a livelock (0 stays 0)."""

moment, deadline = "moment", "deadline"
Moment = Annotated[Instant, moment]
"""A time by the own clock.  Only how far off it is matters, so that two states that differ by the
hour alone are the same."""

Deadline = Annotated[Instant, deadline]
"""A moment of which nobody asks more than whether it is past: how long it is past does not matter,
so that a state does not differ for ever from those before by what was over long ago."""


class _Kind(StructMeta):
    """The class of event classes: it takes the keywords that records know nothing of."""

    def __new__(
        mcs,
        name: str,
        bases: tuple[type, ...],
        namespace: dict[str, Any],
        *,
        label: str = "",
        leaves: Assumption | None = None,
        signed: bool = False,
        duration: int | None = None,
        periodic: bool | None = None,
        **options: Any,
    ) -> Any:
        kind: Any = super().__new__(mcs, name, bases, namespace, **options)
        kind.label = label or name
        kind.leaves = leaves
        kind.signed = signed
        if duration is not None:
            if not (issubclass(kind, Timer) and type(duration) is int and duration > 0):
                raise TypeError(f"{name}: duration is for timers, and is a positive whole number")
            kind.__duration__ = duration
        if periodic is not None:
            kind.__periodic__ = periodic
        return kind


class Event(Record, metaclass=_Kind):
    """Anything that a node can react to, or tell: a record, compared by type and value.

    `class Prepare(Message, label="1a")` gives it the name by which a paper or a lecture knows it.
    """

    label: ClassVar[str]
    signed: ClassVar[bool]


class Message(Event):
    """What one node sends to another, over a network that may lose, delay and duplicate it.

    `class Prepare(Message, signed=True)` carries the signature of its sender: with auth "sig",
    whoever gets `Prepare(1)` from p1 can show `self.original()`, which is
    `Signed(Prepare(1), p1)`, to others.
    """


class Timer(Event):
    """What a node sets for itself, and may later be woken by.

    `class Election(Timer, duration=30)` tells the live schedule how long it runs in a model without
    clocks, unless `set_timer` gives `after`.  It may still fire at any time in other schedules.
    Setting it again restarts that countdown, unless it is declared with `periodic=True`.
    """

    __duration__: ClassVar[int] = 10
    __periodic__: ClassVar[bool] = False

    @property
    def bare(self) -> Timer:
        """As the layer that set it knows it."""
        return self

    @property
    def path(self) -> Path:
        """From the top of the stack down to the layer that set it."""
        return ()


class Choice(Timer):
    """One of the things that may happen next, as the faces of a coin: see `Role.choose`."""


class Input(Event):
    """What the user, or the layer above, asks of a node.

    `class Heuristic(Input, leaves="operator")` is a thing that the theory assumes nobody asks.
    """

    leaves: ClassVar[Assumption | None]

    def leaves_while(self, up: Collection[Pid]) -> Assumption | None:
        """What it leaves to ask this while these nodes are up."""
        return self.leaves


class Output(Event):
    """What a node tells the layer above: a vote, a delivery, an answer."""


class Decision(Output):
    """An output that ends the task at this node: delays are counted up to it."""


class Tick(Event):
    """The clock of lock-step rounds: one is over, and the next one begins.  All nodes hear it at
    once, and what they then send arrives in the round that begins."""


class Crashed(Event):
    """A node went down.  No node hears it, but a history may: `trace(Read, Returned, Crashed)`."""


class Within(Timer):
    """A timer of a layer, as the node that holds the layer sees it."""

    place: Path
    timer: Timer

    @property
    def layer(self) -> str:
        return str(self.place[0])

    @property
    def bare(self) -> Timer:
        return self.timer.bare

    @property
    def path(self) -> Path:
        return (*self.place, *self.timer.path)

    def __repr__(self) -> str:
        return f"{dotted(self.path)}.{self.bare}"


class Write(values.Record):
    """Stable fields of one layer that were changed together: one write to the disk."""

    values: dict[str, Any]
    path: Path = ()


class Send(values.Record):
    to: Pid
    message: Message
    path: Path = ()  # from the top of the stack down to the layer that sends


class SetTimer(values.Record):
    timer: Timer
    after: Instant = Instant(0)  # by the node's own clock; where there is none, it means nothing


class CancelTimer(values.Record):
    timer: Timer


class RestartTimer(values.Record):
    """A hint for the live schedule.  It changes no world, so the core removes it from the effects
    of a step, and it is no crash point."""

    timer: Timer


class Choose(values.Record):
    """One of these happens next."""

    options: tuple[Timer, ...]


class Emit(values.Record):
    output: Output
    of: Path = ()  # the layer that told it, if the role only passed it on


class Request(values.Record):
    """What a layer asks of one below it."""

    layer: str
    input: Input
    key: Path = ()  # which one, if there are many


class Indicate(values.Record):
    """What a layer told the one above it, which has heard it."""

    layer: str
    output: Output
    key: Path = ()


Effect = Write | Send | SetTimer | CancelTimer | RestartTimer | Choose | Emit | Request | Indicate
