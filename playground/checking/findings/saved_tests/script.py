"""The lines of a saved test, and the messages and timers that each may mean after an edit.

A message or timer fits a line if it has the line's kind and nodes. If the protocol no longer knows
that kind, it may have been renamed, so every kind that the run does not name fits. The distance of
a fitting event is the number of the line's fields whose values it lacks.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from playground.core import Envelope, Fire
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.notation.node_names import ANY_NODE
from playground.protocol import Event, Message, Timer
from playground.protocol.events import dotted
from playground.session.selectors import get_field
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import replace

Subject = Envelope | Fire
"""What a line acts on."""


class SavedLine:
    """One line of a run. It caches its distances, because every variation asks for them."""

    def __init__(self, text: str, named: frozenset[str]) -> None:
        self.text = text
        self.command = parse(text)
        self._named = named
        self._distances: dict[Subject, int | None] = {}

    @property
    def has_subject(self) -> bool:
        """Whether the line describes messages or a timer, and does not just give an id."""
        if isinstance(self.command, c.MessageCommand):
            return not self.command.which.id
        return isinstance(self.command, c.FireCommand) and self.command.pid != ANY_NODE

    @property
    def is_positional(self) -> bool:
        """Whether the line counts messages, effects or steps, so that an edit may shift it."""
        if isinstance(self.command, c.SelectingCommand):
            return bool(self.command.which.id)
        if isinstance(self.command, c.CrashCommand):
            return self.command.after is not None
        return isinstance(self.command, c.RunCommand)

    def has_unknown_kind(self, session: Session) -> bool:
        base: type[Event]
        match self.command:
            case c.MessageCommand(_, which) if which.kind != "*":
                base, kind = Message, which.kind
            case c.FireCommand(_, timer):
                base, kind = Timer, timer.rpartition(".")[2]
            case _:
                return False
        try:
            session.protocol.namesakes(base, kind)
        except BadInput:
            return True
        return False

    def measure(self, session: Session, subject: Subject) -> int | None:
        """Return the distance of a message or timer, or None if it does not fit."""
        if subject not in self._distances:
            self._distances[subject] = self._measure(session, subject)
        return self._distances[subject]

    def _measure(self, session: Session, subject: Subject) -> int | None:
        match self.command, subject:
            case c.MessageCommand(_, which), Envelope(message=message):
                if self._fits_message(session, which, subject):
                    return _count_missing(session, message, which.fields)
            case c.FireCommand(pid, name, fields), Fire(timer=timer) if pid == subject.pid:
                if self._fits_timer(session, name, timer):
                    return _count_missing(session, timer.bare, fields)
        return None

    def _fits_message(self, session: Session, which: c.Selector, envelope: Envelope) -> bool:
        route = replace(which, fields=())
        if self.has_unknown_kind(session):
            if type(envelope.message).__name__ in self._named:
                return False
            route = replace(route, kind="*")
        try:
            return session.resolver.means(route, envelope)
        except BadInput:  # an unknown node, which the line reports when it is executed
            return False

    def _fits_timer(self, session: Session, name: str, timer: Timer) -> bool:
        layer, _, kind = name.rpartition(".")
        if layer not in ("", dotted(timer.path)):
            return False
        if self.has_unknown_kind(session):
            return type(timer.bare).__name__ not in self._named
        return type(timer.bare).__name__ == kind


class Script:
    """A saved run.

    start   a session before its first line
    named   the words of its lines, which include the kinds of its messages and timers
    strict  an unknown message, timer or field is an error, and not taken for a renamed one
    """

    def __init__(self, start: Session, lines: Sequence[str], strict: bool = False) -> None:
        self.start = start
        self.strict = strict
        self.named = frozenset(re.findall(r"\w+", " ".join(lines)))
        self.lines: list[SavedLine] = []
        for line in lines:
            try:
                self.lines.append(SavedLine(line, self.named))
            except BadInput as error:
                raise refuse_line(line, error) from error


def refuse_line(line: str, error: BadInput) -> BadInput:
    advice = "if the protocol has changed on purpose, edit or delete that line"
    return BadInput(f"can't replay {line!r}: {error}; {advice}")


def _count_missing(session: Session, event: Event, fields: c.Fields) -> int:
    """Count the fields whose values an event lacks. One that it does not have may have been
    renamed, so its value is looked for in all the others.
    """
    written = {name for name, _ in fields}
    others = [name for name in event.names() if name not in written]
    missing = 0
    for name, tree in fields:
        places = [name] if name.split(".")[0] in event.names() else others
        if not any(_has_value(session, event, place, tree) for place in places):
            missing += 1
    return missing


def _has_value(session: Session, event: Event, name: str, tree: Any) -> bool:
    base = Message if isinstance(event, Message) else Timer
    with suppress(BadInput):
        patterns = session.resolver.event_patterns(base, type(event).__name__, ((name, tree),))
        return patterns.get(type(event)) == {name: get_field(event, name)}
    return False
