"""Forms: fields to fill in, and the command that they produce.

A form is rebuilt from its current values, because fields can depend on each other: the kind of a
message determines its fields. This package does not depend on the screen.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from playground.notation.examples import example_value, list_choices
from playground.notation.spellings import quote_plain_text, read_value
from playground.notation.syntax_trees import read
from playground.notation.value_parser import Classes, conform
from playground.notation.value_types import describe_type
from playground.protocol import Event, Map, Pid
from playground.protocol.typed_values import fields_of
from playground.session.session import Session
from playground.text.errors import BadInput, describe_unknown
from playground.values import text

Values = Mapping[str, str]

MAX_SCANNED = 200
"""The number of messages in flight to scan for a field's recent values."""


class IncompleteForm(BadInput):
    """The form's values are valid but do not yet make a command."""


@dataclass(frozen=True)
class FormField:
    """One field of a form.

    key      the key of its value
    name     its name on the screen
    value    its initial value; multiple choices are separated by commas
    hint     a description of the valid values
    choices  the values to choose from; () for free text
    labels   how choices are shown, if not as they are
    many     whether several choices may be selected
    steers   whether other fields depend on it
    dial     whether the selected choice is shown first, for reading at a distance
    check    raises BadInput for an invalid value
    recent   recent values, newest first
    """

    key: str
    name: str
    value: str = ""
    hint: str = ""
    choices: tuple[str, ...] = ()
    many: bool = False
    steers: bool = False
    dial: bool = False
    check: Callable[[str], object] = str
    recent: tuple[str, ...] = ()
    labels: Mapping[str, str] = Map()


@dataclass(frozen=True)
class Form:
    """A titled list of fields. `spell` turns their values into one or more command lines."""

    title: str
    fields: tuple[FormField, ...]
    spell: Callable[[Values], str]

    def values(self) -> dict[str, str]:
        """Return the initial values."""
        return {field.key: field.value for field in self.fields}

    def problems(self, values: Values) -> dict[str, str]:
        """Return the error message of each invalid field."""
        found = {}
        for field in self.fields:
            try:
                field.check(values.get(field.key, ""))
            except BadInput as error:
                found[field.key] = error.sentence
        return found


FormMaker = Callable[[Session, Values], Form]
"""Builds a form from its current values, which initially come from the selection."""


# ---- fields of every kind


def choice_field(
    key: str,
    name: str,
    choices: Sequence[str] | Mapping[str, str],
    values: Values,
    steers: bool = False,
) -> FormField:
    """Return a single-choice field, set to the first choice unless `values` selects another.

    A mapping gives each choice a label, which is shown in its place.
    """
    labels = Map(choices) if isinstance(choices, Mapping) else Map[str, str]()
    choices = tuple(choices)
    value = values.get(key, "")
    if value not in choices:
        value = choices[0] if choices else ""

    def check(chosen: str) -> None:
        if chosen not in choices:
            raise BadInput(describe_unknown(name, chosen, choices))

    return FormField(key, name, value, choices=choices, steers=steers, check=check, labels=labels)


def multi_choice_field(
    key: str, name: str, choices: Sequence[str], values: Values, steers: bool = False
) -> FormField:
    """Return a multiple-choice field that requires at least one choice."""
    given = [v for v in split_values(values.get(key, "")) if v in choices]

    def check(chosen: str) -> None:
        for each in split_values(chosen):
            if each not in choices:
                raise BadInput(describe_unknown(name, each, choices))
        if not split_values(chosen):
            raise BadInput("choose at least one")

    value = ",".join(given)
    return FormField(
        key, name, value, choices=tuple(choices), many=True, steers=steers, check=check
    )


def text_field(
    key: str, name: str, value: str, hint: str, check: Callable[[str], object] = str
) -> FormField:
    return FormField(key, name, value, hint, check=check)


def typed_field(
    key: str,
    name: str,
    kind: Any,
    value: str,
    pids: Sequence[Pid],
    known: Classes = Map(),
) -> FormField:
    """Return the form field for a typed field of a message, input or timer.

    A type with few values gets choices. Any other gets free text that is checked on each key press.
    """
    choices = list_choices(kind, pids)
    if choices and value and value not in choices:
        choices = (*choices, value)  # always allow the message's actual value

    def check(typed_in: str) -> None:
        read_value(str(read(quote_plain_text(typed_in, kind))), kind, known)

    if choices and not value:
        value = choices[0]
    return FormField(key, name, value, describe_type(kind), choices, check=check)


def split_values(value: str) -> list[str]:
    return [part.strip() for part in value.split(",") if part.strip()]


def event_fields(
    kind: type[Event], session: Session, values: Values, like: Event | None = None
) -> list[FormField]:
    """Return an event's fields, filled from `values`, from `like`, or with examples."""
    pids = session.world.rules.pids
    found = []
    for name, hint in fields_of(kind).items():
        key = f"field.{name}"
        copied = text(getattr(like, name)) if like is not None else example_value(hint, pids)
        value = values.get(key, copied)
        field = typed_field(key, name, hint, value, pids, session.protocol.classes)
        found.append(replace(field, recent=tuple(_recent_values(session, name, hint))))
    return found


def _recent_values(session: Session, name: str, kind: Any) -> Iterator[str]:
    """Yield the values of a field in messages in flight and in nodes."""
    flights = sorted(session.state.flights.values(), key=lambda f: -f.key)[:MAX_SCANNED]
    messages = [f.envelope.message for f in flights if name in f.envelope.message.names()]
    nodes = [node for node in session.world.nodes.values() if name in node.variables()]
    seen = [getattr(holder, name) for holder in (*messages, *nodes)]
    values = dict.fromkeys(map(text, seen))
    yield from (value for value in values if _has_type(value, kind, session))


def _has_type(value: str, kind: Any, session: Session) -> bool:
    try:
        conform(read(value), kind, session.protocol.classes)
    except BadInput:
        return False
    return True


def format_assignments(kind: type[Event], values: Values) -> str:
    """Return an event's fields as assignments: " n=(1, p1) value=A"."""
    return "".join(
        f" {name}={quote_plain_text(values[f'field.{name}'], hint)}"
        for name, hint in fields_of(kind).items()
    )
