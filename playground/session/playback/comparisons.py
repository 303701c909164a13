"""Compares a node's field with a typed value: `p1.phase == done`, `"p1.n" = "(1, p1)"`.

A text can have several meanings, and the field equals it if it equals one of them. A `Meaning` is
a value, and a view that returns what of the field is compared with it:

typed                  value          view
p1.phase == DONE       "done"         the field itself
p3.vt == [1, 1, 0]     {p1:1, p2:1}   the field itself; vectors are compared without their zeros
p1.log == 1 * 4        "1 * 4"        the protocol's short form, with `*` at the same places
p1.log == A B          (A, B)         the entries of a map whose keys are consecutive slots

A text that is neither in the notation nor a short form also matches whenever the card shows it.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from itertools import chain, repeat
from string import digits
from types import GenericAlias, NoneType
from typing import Any, NamedTuple

from playground.notation.spellings import EMPTY_WORDS, NONE_WORDS, read_short_form, read_value
from playground.notation.value_parser import parse_value
from playground.notation.value_types import classes_in, list_alternatives
from playground.protocol import Instant, Map, Pid, Role
from playground.protocol.events import dotted
from playground.protocol.given import ShortForm
from playground.protocol.typed_values import arguments_of, class_of
from playground.session.playback.doubts import NO_NAMES, Vocabulary, list_nodes
from playground.session.playback.fields import (
    Field,
    list_field_names,
    list_rows,
    locate_field,
    read_clock,
)
from playground.session.playback.shown_texts import (
    is_in_either_wording,
    list_row_texts,
    list_value_texts,
    show_row,
)
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput, describe_unknown, suggest_choice
from playground.values import naturally, text

ANY_WORD = "*"


class Meaning(NamedTuple):
    """A value that a text may mean, its type, and what of a field is compared with it.

    The type `ShortForm` stands for a text in the protocol's short form.
    """

    wanted: Any
    kind: Any
    view: Callable[[Any], Any] = lambda value: value


class FieldTest(NamedTuple):
    """A field and the value that it should have.

    meanings  the likeliest first; none if the text can only be what a card shows
    shown     the typed text, if it may be what a card or a trace shows
    mistake   why the text has no meaning
    """

    field: Field
    meanings: tuple[Meaning, ...]
    pids: frozenset[Pid]
    shown: str = ""
    mistake: str = ""

    @property
    def wanted(self) -> Any:
        return self.meanings[0].wanted if self.meanings else self.shown

    def current_value(self, state: State) -> Any:
        """Return the field's value, in the same form as `wanted`."""
        value = self.field.read(state)
        return self.meanings[0].view(value) if self.meanings else value

    def holds(self, state: State) -> bool:
        pid = self.field.pid
        if self.field.is_in_node:
            return self.holds_in(state.world.nodes[pid], read_clock(state, pid))
        value = self.field.read(state)
        return self._equals(value) or self._is_shown(
            lambda: [text(value), *list_value_texts(value)]
        )

    def holds_in(self, node: Role, clock: Instant | None) -> bool:
        value = self.field.read_node(node, clock)
        name = _name_row(self.field)

        def list_texts() -> list[str]:
            cards = list_rows(node, clock), list_rows(node, clock, former=False)
            rows = [card[name] for card in cards if name in card]
            row_texts = [each for row in rows for each in list_row_texts(row)]
            return [*row_texts, *list_value_texts(value)]

        return self._equals(value) or self._is_shown(list_texts)

    def _is_shown(self, list_texts: Callable[[], list[str]]) -> bool:
        return bool(self.shown) and is_in_either_wording(self.shown, list_texts)

    def _equals(self, value: Any) -> bool:
        normalise = partial(self.field.normalise, pids=self.pids)
        return any(normalise(each.view(value)) == normalise(each.wanted) for each in self.meanings)


def parse_comparison(session: Session, pid: Pid, name: str, typed: str) -> FieldTest:
    """Parse a comparison of a field with a value. Raises BadInput for an unknown field, or for a
    text that is no value of it.
    """
    return compare_with(session, locate_field(session, pid, name), typed)


def compare_with(session: Session, field: Field, typed: str) -> FieldTest:
    typed = typed.strip()
    pids = frozenset(session.world.rules.pids)
    try:
        meanings = tuple(_list_field_meanings(session, field, typed))
    except BadInput as error:
        mistake = error.sentence if field.is_text else f"{field.what}: {error.sentence}"
        found = FieldTest(field, (), pids, typed, mistake)
        if found.holds(session.state) or _may_be_shown(session, field, typed):
            return found
        raise BadInput(found.mistake) from None
    is_exact = _is_notation(session, field, typed) and not _may_be_label(
        field, meanings[0], typed, pids
    )
    is_short = meanings[0].kind is ShortForm
    return FieldTest(field, meanings, pids, "" if is_exact or is_short else typed)


def list_meanings(session: Session, typed: str, kind: Any) -> list[Any]:
    """Return the values of a type that a text may mean, the likeliest first. Raises BadInput."""
    value = read_value(typed, kind, session.protocol.classes)
    if not isinstance(value, str) or {str, Any}.isdisjoint(list_alternatives(kind)):
        return [value]
    in_code = Vocabulary(session).in_code
    if value in in_code:  # a protocol may have a ⊥ that differs from no value at all
        return [value]
    if typed.lower() in NONE_WORDS:
        return [None, value]
    # A card shows a leader's state in capitals. But the values a and A may well be different.
    same = [word for word in sorted(in_code) if word.lower() == value.lower() and len(word) > 1]
    return [*same, value]


def read_vector(session: Session, field: Field, typed: str) -> Map[Pid, int]:
    """Read a vector that is written as a map, or as a list in the order of the nodes."""
    try:
        vector: Map[Pid, int] = read_value(typed, field.kind, session.protocol.classes)
    except BadInput as error:
        try:
            counts = read_value(typed, tuple[int, ...])
        except BadInput:
            raise error from None
        return Map(zip(_list_owners(session, field, len(counts)), counts, strict=True))
    return vector


def _list_owners(session: Session, field: Field, count: int) -> list[Pid]:
    """Return the nodes for which a list has its entries: the node's peers, or else all nodes."""
    # The protocol's own names tell the nodes' order and families; an author's names need not.
    names = session.protocol.names or {pid: pid for pid in session.world.rules.pids}
    families = {names[own]: own.rstrip(digits) for own in naturally(names)}
    pids = [*families]
    peers = [pid for pid in pids if families[pid] == families[field.pid]]
    others = [pid for pid in pids if pid not in peers]
    is_by_node = arguments_of(list_alternatives(field.kind)[0])[0] == Pid
    for owners in (peers, pids, others) if is_by_node else ():
        if len(owners) == count:
            return owners
    raise BadInput(f"it is not clear whose entries these are; write a map, as in {{{pids[0]}: 1}}")


def _list_field_meanings(session: Session, field: Field, typed: str) -> list[Meaning]:
    if field.is_text:
        raise BadInput(describe_text_row(session, field))
    if field.key is None or not _means_nothing(session, typed):
        return _list_present_meanings(session, field, typed)
    found = [Meaning(field.key.missing, NoneType)]
    with suppress(BadInput):  # the entry may also be there, and be empty
        found += _list_present_meanings(session, field, typed)
    return found


def _means_nothing(session: Session, typed: str) -> bool:
    if typed in ("none", "empty"):
        return True
    return typed.lower() in EMPTY_WORDS and typed not in Vocabulary(session).in_code


def _list_present_meanings(session: Session, field: Field, typed: str) -> list[Meaning]:
    if _is_notation(session, field, typed):
        return [Meaning(each, field.kind) for each in list_meanings(session, typed, field.kind)]
    if field.form is None:
        return _list_other_meanings(session, field, typed)
    try:
        return [_read_pattern(field, field.form, typed)]
    except BadInput as error:
        if re.fullmatch(r"[\d\s*]+", typed):  # numbers alone are meant as the short form
            raise
        return _list_other_meanings(session, field, typed, error)


def _list_other_meanings(
    session: Session, field: Field, typed: str, mistake: BadInput | None = None
) -> list[Meaning]:
    """Read a text that is neither in the notation nor a short form. `mistake` is why not."""
    try:
        if field.is_vector:
            found = [Meaning(read_vector(session, field, typed), field.kind)]
        else:
            found = [Meaning(v, field.kind) for v in list_meanings(session, typed, field.kind)]
    except BadInput as error:
        found = [*_list_log_meanings(session, field, typed)]
        if not found:
            raise (mistake or error) from None
    # Without this, the tally "2/3" of a card would be read as a set with one node of that name.
    pids = session.world.rules.pids
    for pid in list_nodes(found[0].wanted, found[0].kind):
        if pid not in (*pids, *NO_NAMES):
            raise mistake or BadInput(describe_unknown("node", pid, pids))
    return found


def _list_log_meanings(session: Session, field: Field, typed: str) -> Iterator[Meaning]:
    """Read a list as the entries of a map whose keys are slots, if the field is one."""
    kind = list_alternatives(field.kind)[0]
    if class_of(kind) is Map and list_alternatives(arguments_of(kind)[0]) == [int]:
        entries = GenericAlias(tuple, (arguments_of(kind)[1], ...))
        with suppress(BadInput):
            yield Meaning(
                read_value(typed, entries, session.protocol.classes), entries, _list_slots
            )


def _list_slots(log: Map[int, Any] | None) -> Any:
    """Return the entries of a log in order. A log with holes is returned as it is."""
    has_no_holes = log and max(log) - min(log) + 1 == len(log)
    return tuple(log.values()) if log and has_no_holes else log


def _is_notation(session: Session, field: Field, typed: str) -> bool:
    try:
        parse_value(typed, field.kind, session.protocol.classes)
    except BadInput:
        return False
    return True


def _may_be_label(field: Field, meaning: Meaning, typed: str, pids: frozenset[Pid]) -> bool:
    """Return whether a text in the notation may also be meant as something that is shown.

    Any word is a string, also a value with its ballot: v₁, or in ASCII v_1 or v1. And two layers
    may have different outputs of one name.
    """
    is_free = isinstance(meaning.wanted, str) and meaning.wanted not in pids
    return field.source == "output" or (is_free and typed[-1].isdigit())


def _may_be_shown(session: Session, field: Field, typed: str) -> bool:
    """Return whether a text that has no meaning may be what is shown in some other state."""
    if field.source == "output":  # a layer may have outputs that the protocol file does not name
        return True
    if field.source == "clock" or (field.form and typed[:1] in (*digits, ANY_WORD)):
        return False
    value = field.read(session.state)
    node = session.world.nodes[field.pid]
    rows = list_rows(node, read_clock(session.state, field.pid))
    row = rows.get(_name_row(field), value)
    if typed.isdecimal():
        return show_row(row).isdecimal() or (field.source == "row" and show_row(row) == "-")
    is_own_text = row is not value or (value is None and _name_row(field) in rows)
    return is_own_text or bool(classes_in(field.kind)) or field.kind is Any or field.source == "row"


def _name_row(field: Field) -> str:
    return "" if field.key else dotted((*field.path, field.name))


def describe_text_row(session: Session, field: Field) -> str:
    """Return the error for a row of a card that is used as if it were a field."""
    names = list_field_names(session.world.nodes[field.pid])
    shown = show_row(field.read(session.state))
    fix = suggest_choice(field.name, names)
    return f"{field.what} is no field, but a text on the card, now {shown!r}; {fix}"


def list_plain_ballots(field: Field, typed: str) -> Iterator[tuple[str, str]]:
    """Yield each number that a field's short form completes, with the result: ("7", "7.1")."""
    with suppress(BadInput):  # the text is no short form
        written = _parse_pattern(field.form, typed) if field.form else []
        for word, ballot in zip(re.findall(r"[\w.*]+", typed), written, strict=False):
            if ballot.startswith(f"{word}."):
                yield word, ballot


def _read_pattern(field: Field, form: ShortForm, typed: str) -> Meaning:
    """Read the short form of a field, or of one entry. In it, `*` stands for any word."""
    words = _parse_pattern(form, typed)
    if field.key is None:
        return Meaning(" ".join(words), ShortForm, partial(_write_pattern, form, words))
    if len(words) > 1:
        raise BadInput(f"an entry is one word, not {typed}")
    return Meaning(words[0], ShortForm, partial(_write_entry_pattern, form, field.key.value, words))


def _parse_pattern(form: ShortForm, line: str) -> list[str]:
    """Return the words of a short form as the protocol writes them, keeping each `*`.

    For example, with the form's example "1 1 2", the pattern "1 *" is read as "1 1", written back
    by the protocol, and gets its wildcard again: ["1", "*"].
    """
    typed = line.strip("\"'").split()
    example = form.example.split()
    # The example's words stand in for the wildcards, so that the other words are checked.
    stand_ins = chain(example, repeat(example[-1]))
    valid = [
        stand_in if word == ANY_WORD else word
        for word, stand_in in zip(typed, stand_ins, strict=False)
    ]
    return _apply_wildcards(form.write(read_short_form(form, " ".join(valid))).split(), typed)


def _apply_wildcards(words: list[str], pattern: list[str]) -> list[str]:
    """Replace the words at the positions of a pattern's wildcards, if the lengths are equal."""
    if len(words) != len(pattern):
        return words
    pairs = zip(words, pattern, strict=True)
    return [ANY_WORD if wanted == ANY_WORD else word for word, wanted in pairs]


def _write_pattern(form: ShortForm, pattern: list[str], value: Any) -> str:
    """Write a value in its short form, with the wildcards of a pattern.

    An empty value gets no wildcards, so that `*` does not match a word such as "empty".
    """
    written = form.write(value)
    return " ".join(_apply_wildcards(written.split(), pattern)) if value else written


def _write_entry_pattern(form: ShortForm, key: Any, pattern: list[str], entry: Any) -> str | None:
    """Write one entry of a map in its short form, or return None if it is missing."""
    return None if entry is None else _write_pattern(form, pattern, Map({key: entry}))
