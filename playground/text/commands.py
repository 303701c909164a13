"""Commands: what a script, the journal and the command line of the screen say.

`grammar.parse` reads one line, `str(command)` prints it; each is the other's inverse.  A command is
still words: which messages, timers and fields it means is found out when a session carries it out.
"""

from __future__ import annotations

from typing import Literal

from playground.protocol import Instant
from playground.text.notation import ANYBODY, Tree, groups_text, link_text, name_text
from playground.values import Record, text

Fields = tuple[tuple[str, Tree], ...]

AT_ONCE = 500
"""Steps that a run may have on a screen without a word of how far it is."""


class Selector(Record):
    """A message by its id, or all that fit: kind ("*" for any), sender, receivers and fields."""

    id: str = ""
    kind: str = "*"
    src: str = ANYBODY
    dsts: tuple[str, ...] = (ANYBODY,)
    fields: Fields = ()

    @property
    def wild(self) -> bool:
        """May it mean several messages?"""
        return not self.id and (self.kind == "*" or ANYBODY in (self.src, *self.dsts))

    def __str__(self) -> str:
        if self.id:
            return self.id
        return f"{self.kind} {link_text(self.src, *self.dsts)}" + _print_fields(self.fields)


class Command(Record):
    """Something that can be typed."""


Verb = Literal["deliver", "drop", "duplicate", "hold", "release"]


class MessageCommand(Command):
    verb: Verb
    which: Selector

    def __str__(self) -> str:
        return f"{self.verb} {self.which}"


class EditCommand(Command):
    which: Selector
    fields: Fields

    def __str__(self) -> str:
        return f"edit {self.which.id}{_print_fields(self.fields)}"


class ForgeCommand(Command):
    """`layer`: the way to the layer that gets it, as typed; () for the first that takes it."""

    kind: str
    src: str
    dsts: tuple[str, ...]
    fields: Fields = ()
    layer: tuple[str, ...] = ()

    def __str__(self) -> str:
        kind = ".".join((*self.layer, self.kind))
        return f"forge {kind} {link_text(self.src, *self.dsts)}{_print_fields(self.fields)}"


class ReplayCommand(Command):
    """`to`: another receiver than it had; "" for the same."""

    id: str
    to: str = ""

    def __str__(self) -> str:
        return f"replay {self.id}" + (f" to={name_text(self.to)}" if self.to else "")


class FireCommand(Command):
    pid: str
    timer: str
    fields: Fields = ()

    def __str__(self) -> str:
        return f"fire {name_text(self.pid)} {self.timer}{_print_fields(self.fields)}"


class ChooseCommand(FireCommand):
    """One of the things that a node has to choose from."""

    def __str__(self) -> str:
        return f"choose {name_text(self.pid)} {self.timer}{_print_fields(self.fields)}"


class AskCommand(Command):
    """`then` is asked later, one after the other, each when the one before has been answered."""

    pid: str
    input: str
    fields: Fields = ()
    then: tuple[tuple[str, Fields], ...] = ()

    def __str__(self) -> str:
        every = ((self.input, self.fields), *self.then)
        return f"ask {name_text(self.pid)} " + " then ".join(
            f"{i}{_print_fields(f)}" for i, f in every
        )


class CrashCommand(Command):
    pid: str
    after: int | None = None

    def __str__(self) -> str:
        after = "" if self.after is None else f" after={self.after}"
        return f"crash {name_text(self.pid)}{after}"


class RecoverCommand(Command):
    pid: str
    amnesia: bool = False

    def __str__(self) -> str:
        return f"recover {name_text(self.pid)}" + (" amnesia" if self.amnesia else "")


class CutCommand(Command):
    """Groups of nodes that are cut off from each other, or one directed link."""

    groups: tuple[tuple[str, ...], ...] = ()
    link: tuple[str, str] | None = None

    def __str__(self) -> str:
        if self.link:
            return f"cut {link_text(*self.link)}"
        return f"cut {groups_text(*self.groups)}"


class HealCommand(Command):
    link: tuple[str, str] | None = None

    def __str__(self) -> str:
        return f"heal {link_text(*self.link)}" if self.link else "heal"


class StepCommand(Command):
    """The next step of the fair schedule."""

    def __str__(self) -> str:
        return "step"


Policy = Literal["fifo", "live", "random", "bivalent"]


class RunCommand(Command):
    policy: Policy
    steps: int
    seed: int | None = None

    @property
    def long(self) -> bool:
        return self.steps > AT_ONCE

    def __str__(self) -> str:
        seed = "" if self.seed is None else f"seed {self.seed} "
        return f"{seed}{'' if seed else 'run '}{self.policy} {self.steps}"


class CorruptCommand(Command):
    """The node's keys are the user's; it goes on, or follows a strategy.

    alike  a constant and its value: all nodes that have it
    to     those to whom it is silent, if that is its strategy; () for all
    """

    pid: str
    strategy: str = ""
    alike: tuple[str, str] | None = None
    to: tuple[str, ...] = ()

    def __str__(self) -> str:
        who = name_text(self.pid) if self.alike is None else "=".join(self.alike)
        to = f"to={','.join(map(name_text, self.to))}" if self.to else ""
        return f"corrupt {who} {self.strategy} {to}".rstrip()


class AdvanceCommand(Command):
    """So much real time passes."""

    by: Instant

    def __str__(self) -> str:
        return f"advance {text(self.by)}"


class ClockCommand(Command):
    """A clock, or each, goes at another rate, is set by an offset, or to the real time."""

    pid: str
    rate: Instant | None = None
    offset: Instant | None = None
    strobe: bool = False

    def __str__(self) -> str:
        rate = "" if self.rate is None else f" rate={text(self.rate)}"
        offset = "" if self.offset is None else f" offset={text(self.offset)}"
        return f"clock {name_text(self.pid)}{rate}{offset}{' strobe' if self.strobe else ''}"


Belief = Literal["suspect", "trust", "leader"]


class OracleCommand(Command):
    """The user, in the place of a failure detector, makes a process believe, or all."""

    verb: Belief
    pid: str
    who: str

    def __str__(self) -> str:
        return f"{self.verb} {name_text(self.pid)} {name_text(self.who)}"


class TickCommand(Command):
    """The round is over, and the next one begins."""

    def __str__(self) -> str:
        return "tick"


class FinishCommand(Command):
    def __str__(self) -> str:
        return "finish"


class UndoCommand(Command):
    steps: int = 1

    def __str__(self) -> str:
        return "undo" if self.steps == 1 else f"undo {self.steps}"


class RedoCommand(Command):
    steps: int = 1

    def __str__(self) -> str:
        return "redo" if self.steps == 1 else f"redo {self.steps}"


class GoToCommand(Command):
    """To a step of the present branch, by its number, or to a bookmark."""

    where: str

    def __str__(self) -> str:
        return f"goto {self.where}"


class BookmarkCommand(Command):
    name: str

    def __str__(self) -> str:
        return f"bookmark {self.name}"


def _print_fields(fields: Fields) -> str:
    return "".join(f" {name}={tree}" for name, tree in fields)
