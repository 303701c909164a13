"""The events that a node handles, and the effects of its handlers."""

from collections.abc import Collection
from typing import Annotated, Any, ClassVar

from msgspec import StructMeta

from playground import values
from playground.protocol.model import Assumption
from playground.protocol.records import Record
from playground.values import Instant

Pid = Annotated[str, "pid"]
"""The name of a node. For a field of this type, a form offers the existing nodes."""

Path = tuple[Any, ...]
"""The layer names from the top of a stack down to one layer; () is the top. A name declared with
`layers()` is followed by the key of one instance.
"""


def dotted(path: Path) -> str:
    """Format a path, as in `omega` or `slots.3.omega`."""
    return ".".join(step if isinstance(step, str) else values.text(step) for step in path)


ranked = "ranked"
"""A marker for numbers of which only the order matters: `Round = Annotated[int, ranked]`.

Livelock detection treats two states as equal if an order-preserving renumbering maps one to the
other (0 stays 0).
"""

moment = "moment"
deadline = "deadline"
Moment = Annotated[Instant, moment]
"""A time on the node's local clock. Only its distance from now matters, so livelock detection
treats states that differ by a time shift as equal.
"""

Deadline = Annotated[Instant, deadline]
"""A `Moment` for which all past values are equivalent, so that an expired deadline does not
distinguish otherwise equal states.
"""


class _Kind(StructMeta):
    """The metaclass of events, which accepts class keywords such as `label` and `leaves`."""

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
                raise TypeError(f"{name}: duration must be a positive integer, and needs a Timer")
            kind.__duration__ = duration
        if periodic is not None:
            kind.__periodic__ = periodic
        return kind


class Event(Record, metaclass=_Kind):
    """The base class of everything that a node handles or outputs, compared by type and value.

    `class Prepare(Message, label="1a")` adds the name that a paper or lecture uses for the event.
    """

    label: ClassVar[str]
    signed: ClassVar[bool]


class Message(Event):
    """An event that one node sends to another. The network may lose, delay or duplicate it.

    `class Prepare(Message, signed=True)` carries its sender's signature: with auth "sig", a node
    that receives `Prepare(1)` from p1 can forward `self.original()`, which is `Signed(Prepare(1),
    p1)`.
    """


class Timer(Event):
    """An event that a node schedules for itself.

    `class Election(Timer, duration=30)` gives the live schedule the timer's duration in a model
    without clocks, unless `set_timer` passes `after`. In other schedules it may fire at any time.
    Setting it again restarts the countdown, unless it is declared with `periodic=True`.
    """

    __duration__: ClassVar[int] = 10
    __periodic__: ClassVar[bool] = False

    @property
    def bare(self) -> Timer:
        """The timer itself, without the `Within` wrappers that identify the layer that set it."""
        return self

    @property
    def path(self) -> Path:
        """The path from the top of the stack to the layer that set the timer."""
        return ()


class Choice(Timer):
    """One outcome of a nondeterministic choice, such as a coin toss. See `Role.choose`."""


class Input(Event):
    """A request to a node from the user or the layer above.

    `class Heuristic(Input, leaves="operator")` declares that the input violates that assumption.
    """

    leaves: ClassVar[Assumption | None]

    def leaves_while(self, up: Collection[Pid]) -> Assumption | None:
        """Return the assumption that this input violates while these nodes are up, if any."""
        return self.leaves


class Output(Event):
    """An event that a node reports to the layer above, such as a vote, a delivery or a reply."""


class Decision(Output):
    """An output that completes the node's task. Message delays are counted up to it."""


class Tick(Event):
    """The end of a synchronous round. All nodes handle it at once, and the messages that they send
    arrive in the next round.
    """


class Crashed(Event):
    """A node crash. No node handles it, but a trace can record it: `trace(Read, Crashed)`."""


class Within(Timer):
    """A layer's timer together with the path to that layer."""

    place: Path
    timer: Timer

    @property
    def bare(self) -> Timer:
        return self.timer.bare

    @property
    def path(self) -> Path:
        return (*self.place, *self.timer.path)

    def __repr__(self) -> str:
        return f"{dotted(self.path)}.{self.bare}"


class Write(values.Record):
    """One atomic disk write: stable fields of one layer that changed together."""

    values: dict[str, Any]
    path: Path = ()


class Send(values.Record):
    to: Pid
    message: Message
    path: Path = ()  # from the top of the stack down to the layer that sends


class SetTimer(values.Record):
    timer: Timer
    after: Instant = Instant(0)  # on the node's local clock; ignored in untimed models


class CancelTimer(values.Record):
    timer: Timer


class RestartTimer(values.Record):
    """An effect that restarts a timer's countdown in the live (real-time) schedule.

    It does not change the world, so the core removes it from the effects of a step, and it is not a
    crash point.
    """

    timer: Timer


class Choose(values.Record):
    """A nondeterministic choice: one of the options is the node's next event."""

    options: tuple[Timer, ...]


class Emit(values.Record):
    output: Output
    of: Path = ()  # the originating layer, if the role only forwarded the output


class Request(values.Record):
    """An input from a layer to one below it."""

    layer: str
    input: Input
    key: Path = ()  # the instance, for a name declared with `layers()`


class Indicate(values.Record):
    """An output of a layer that the layer above it has handled."""

    layer: str
    output: Output
    key: Path = ()


Effect = Write | Send | SetTimer | CancelTimer | RestartTimer | Choose | Emit | Request | Indicate
