"""The commands of scripts, journals and the screen's command line.

`grammar.parse` reads one line, and `str(command)` is its inverse. A command is only syntax: a
session resolves the messages, timers and fields that it names when it executes the command.
"""

from typing import Literal

from playground.notation.node_names import ANY_NODE, groups_text, links_text, name_text
from playground.notation.syntax_trees import Tree
from playground.protocol import Instant
from playground.values import Record, replace, text

Fields = tuple[tuple[str, Tree], ...]

Links = tuple[tuple[str, ...], tuple[str, ...]]
"""Senders and receivers, which stand for the link from each sender to each receiver."""

MAX_INSTANT_STEPS = 500
"""The longest run that the screen executes without showing progress."""


class Selector(Record):
    """Selects messages by id, or by kind ("*" for any), senders, receivers and fields. `layer`
    is the path to the receiving layer, or () for any.
    """

    id: str = ""
    kind: str = "*"
    src: str = ANY_NODE
    dsts: tuple[str, ...] = (ANY_NODE,)
    fields: Fields = ()
    more_srcs: tuple[str, ...] = ()
    layer: tuple[str, ...] = ()

    @property
    def srcs(self) -> tuple[str, ...]:
        return (self.src, *self.more_srcs)

    @property
    def wild(self) -> bool:
        """Whether the selector contains a wildcard, and so may match several messages."""
        return not self.id and (self.kind == "*" or ANY_NODE in (self.src, *self.dsts))

    def __str__(self) -> str:
        if self.id:
            return self.id
        kind = ".".join((*self.layer, self.kind))
        return f"{kind} {links_text(self.srcs, self.dsts)}" + _print_fields(self.fields)


Verb = Literal["deliver", "drop", "duplicate", "hold", "release"]


class MessageCommand(Record):
    verb: Verb
    which: Selector

    def __str__(self) -> str:
        return f"{self.verb} {self.which}"


class EditCommand(Record):
    """Gives messages the new values in `fields`. The fields that select them follow `where`."""

    which: Selector
    fields: Fields

    def __str__(self) -> str:
        where = f" where{_print_fields(self.which.fields)}" if self.which.fields else ""
        return f"edit {replace(self.which, fields=())}{_print_fields(self.fields)}{where}"


class ForgeCommand(Record):
    """Forges a message. `layer` is the path to the receiving layer, or () for the first that
    handles it.
    """

    kind: str
    src: str
    dsts: tuple[str, ...]
    fields: Fields = ()
    layer: tuple[str, ...] = ()
    more_srcs: tuple[str, ...] = ()

    @property
    def srcs(self) -> tuple[str, ...]:
        return (self.src, *self.more_srcs)

    def __str__(self) -> str:
        kind = ".".join((*self.layer, self.kind))
        return f"forge {kind} {links_text(self.srcs, self.dsts)}{_print_fields(self.fields)}"


class ReplayCommand(Record):
    """Sends a past message again, to the node `to`, or to its original receiver if that is ""."""

    which: Selector
    to: str = ""

    def __str__(self) -> str:
        return f"replay {self.which}" + (f" to={name_text(self.to)}" if self.to else "")


SelectingCommand = MessageCommand | EditCommand | ReplayCommand


def split_by_link[S: SelectingCommand](command: S) -> list[S]:
    """Return a command for each link of a list such as p1>a1,a2, since each must have a message."""
    which = command.which
    if which.wild:
        return [command]
    links = ((src, dst) for src in which.srcs for dst in which.dsts)
    selectors = (replace(which, src=src, dsts=(dst,), more_srcs=()) for src, dst in links)
    return [replace(command, which=selector) for selector in selectors]


class FireCommand(Record):
    pid: str
    timer: str
    fields: Fields = ()

    def __str__(self) -> str:
        return f"fire {name_text(self.pid)} {self.timer}{_print_fields(self.fields)}"


class ChooseCommand(FireCommand):
    """Selects an option of a node's pending choice."""

    def __str__(self) -> str:
        return f"choose {name_text(self.pid)} {self.timer}{_print_fields(self.fields)}"


class AskCommand(Record):
    """Submits an input. Each input in `then` follows once the previous one is answered."""

    pid: str
    input: str
    fields: Fields = ()
    then: tuple[tuple[str, Fields], ...] = ()

    def __str__(self) -> str:
        every = ((self.input, self.fields), *self.then)
        inputs = " then ".join(format_input(name, fields) for name, fields in every)
        return f"ask {name_text(self.pid)} {inputs}"


class CrashCommand(Record):
    """Crashes a node. With `after`, it crashes after that many effects of an event, such as sends.

    That event is the run's last if `pid` ran in it, or else the next one of `pid`.
    `start` is the same number for the node's `start()`.
    """

    pid: str
    after: int | None = None
    start: int | None = None

    def __str__(self) -> str:
        if self.start is not None:
            return f"crash {name_text(self.pid)} start={self.start}"
        after = "" if self.after is None else f" after={self.after}"
        return f"crash {name_text(self.pid)}{after}"


class RecoverCommand(Record):
    pid: str
    amnesia: bool = False

    def __str__(self) -> str:
        return f"recover {name_text(self.pid)}" + (" amnesia" if self.amnesia else "")


class CutCommand(Record):
    """Partitions the network into groups, or blocks directed links."""

    groups: tuple[tuple[str, ...], ...] = ()
    links: Links | None = None

    def __str__(self) -> str:
        if self.links:
            return f"cut {links_text(*self.links)}"
        return f"cut {groups_text(*self.groups)}"


class HealCommand(Record):
    links: Links | None = None

    def __str__(self) -> str:
        return f"heal {links_text(*self.links)}" if self.links else "heal"


class StepCommand(Record):
    """Takes the next step of the fair schedule."""

    def __str__(self) -> str:
        return "step"


Policy = Literal["fifo", "live", "random", "bivalent"]


class RunCommand(Record):
    policy: Policy
    steps: int
    seed: int | None = None

    @property
    def long(self) -> bool:
        return self.steps > MAX_INSTANT_STEPS

    def __str__(self) -> str:
        start = "run" if self.seed is None else f"seed {self.seed}"
        return f"{start} {self.policy} {self.steps}"


class CorruptCommand(Record):
    """Makes a node Byzantine: the user holds its keys, and it runs normally or follows a strategy.

    alike  a constant and its value, to corrupt all nodes that have it
    to     for the strategy "silent", the receivers that get nothing; () for all
    """

    pid: str
    strategy: str = ""
    alike: tuple[str, str] | None = None
    to: tuple[str, ...] = ()

    def __str__(self) -> str:
        who = name_text(self.pid) if self.alike is None else "=".join(self.alike)
        to = f"to={','.join(map(name_text, self.to))}" if self.to else ""
        return f"corrupt {who} {self.strategy} {to}".rstrip()


class AdvanceCommand(Record):
    """Advances real time."""

    by: Instant

    def __str__(self) -> str:
        return f"advance {text(self.by)}"


class ClockCommand(Record):
    """Changes the rate or offset of one clock or all clocks, or resets them to real time."""

    pid: str
    rate: Instant | None = None
    offset: Instant | None = None
    strobe: bool = False

    def __str__(self) -> str:
        rate = "" if self.rate is None else f" rate={text(self.rate)}"
        offset = "" if self.offset is None else f" offset={text(self.offset)}"
        return f"clock {name_text(self.pid)}{rate}{offset}{' strobe' if self.strobe else ''}"


OracleVerb = Literal["suspect", "trust", "leader"]


class OracleCommand(Record):
    """Sets the failure detector's output at one process or at all."""

    verb: OracleVerb
    pid: str
    who: str

    def __str__(self) -> str:
        return f"{self.verb} {name_text(self.pid)} {name_text(self.who)}"


class TickCommand(Record):
    """Ends the current round and starts the next."""

    def __str__(self) -> str:
        return "tick"


class FinishCommand(Record):
    def __str__(self) -> str:
        return "finish"


class UndoCommand(Record):
    steps: int = 1

    def __str__(self) -> str:
        return "undo" if self.steps == 1 else f"undo {self.steps}"


class RedoCommand(Record):
    steps: int = 1

    def __str__(self) -> str:
        return "redo" if self.steps == 1 else f"redo {self.steps}"


class GoToCommand(Record):
    """Moves to a numbered step of the current branch, or to a bookmark."""

    where: str

    def __str__(self) -> str:
        return f"goto {self.where}"


class BookmarkCommand(Record):
    name: str

    def __str__(self) -> str:
        return f"bookmark {self.name}"


NetworkCommand = SelectingCommand | ForgeCommand | CutCommand | HealCommand
NodeCommand = (
    FireCommand | AskCommand | OracleCommand | CrashCommand | RecoverCommand | CorruptCommand
)
TimeCommand = TickCommand | AdvanceCommand | ClockCommand
ScheduleCommand = StepCommand | RunCommand | FinishCommand
NavigationCommand = UndoCommand | RedoCommand | GoToCommand

Command = (
    NetworkCommand
    | NodeCommand
    | TimeCommand
    | ScheduleCommand
    | NavigationCommand
    | BookmarkCommand
)
"""A new command joins this union. mypy then lists the places that must handle it."""


def format_input(name: str, fields: Fields) -> str:
    return name + _print_fields(fields)


def _print_fields(fields: Fields) -> str:
    return "".join(f" {name}={tree}" for name, tree in fields)
