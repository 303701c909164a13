"""Comparisons of a node's field with a value: `p1.phase == done`, `"p1.n" = "(1, p1)"`.

A comparison can also select one entry of a map, as in `p1.log[3]`, and can use the short form that
a protocol declares for given states, in which `*` stands for any word.

A value is read in the notation first, and as a short form only if that fails. Each comparison of a
field becomes the same test, `view(field) == wanted`:

typed                 wanted      what the view returns
p1.phase == done      "done"      the field itself, so there is no view
p1.votes[p2] == yes   "yes"       the entry for p2
p1.votes[p2] == none  "none"      that entry, or "none" if it is missing
p1.log == 1 1 *       "1 1 *"     the short form with the same wildcards: "1 1 *" for 1 1 4
p1.log[3] == 4        "4"         the short form of that entry alone

A *short form* is a protocol's own way to write a field as words, such as a log by the terms of its
entries: `p1.log == 1 1 *`. A *layer* is a role inside a node, whose fields have dotted names such
as `p1.omega.leader`. In the functions, `line` is the typed value, `kind` is a type, and `what`
names the field in errors.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from itertools import chain, repeat
from string import digits
from types import NoneType, UnionType
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

from playground.catalog.given_settings import NO_VALUE, read_short_form
from playground.protocol import Instant, Map, Output, Pid
from playground.protocol.events import Path, dotted
from playground.protocol.execution import layer_at, part_of
from playground.protocol.given import ShortForm
from playground.protocol.logs import Slot
from playground.protocol.roles import Role, stack
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput, describe_unknown, nearest_name
from playground.text.node_names import NAME_PATTERN, parse_name
from playground.text.notation import TypeMismatch, fields_of, parse_value
from playground.values import text

ANY_WORD = "*"

ENTRY_PATTERN = r"(.+)\[(.+)\]"

MISSING_WORDS = (NO_VALUE, "empty")
"""What people write for a missing entry. A protocol's short form has the second for a whole log."""


class FieldCondition(NamedTuple):
    """A node's field, in the layer at `path`, and its expected value.

    Unless the node has fields with these names, "output" is its last output and "clock" its local
    time. `of_node` is False for those two.
    """

    pid: Pid
    path: Path
    name: str
    wanted: Any
    kind: Any = str
    of_node: bool = True
    printed: str | None = None  # the expected output in canonical form
    view: Callable[[Any], Any] | None = None  # returns what of the field's value is compared

    def current_value(self, state: State) -> Any:
        """Return the field's current value, or None if its layer does not exist."""
        if self.of_node:
            return self.of(state.world.nodes[self.pid])
        if self.name == "clock":
            return state.world.local_time(self.pid)
        last = state.told.get(self.pid)  # the record of its last output
        return text(last.output if last else None)

    def holds(self, state: State) -> bool:
        now = self.current_value(state)
        return bool(now == self.wanted or (self.printed is not None and now == self.printed))

    def of(self, node: Role) -> Any:
        """Return the field's value in this node. Valid only if `of_node` is set."""
        layer = layer_at(node, self.path)
        if layer is None:
            return None
        value = getattr(layer, self.name)
        return self.view(value) if self.view else value


def split_field_name(session: Session, what: str) -> tuple[Pid, str] | None:
    """Split "p1.n" into a node and a field. The node's name may be quoted or contain dots, so the
    longest one that exists is taken.
    """
    for at in reversed(range(1, len(what))):
        if what[at] == "." and (pid := _parse_name(what[:at])) in session.world.nodes:
            return pid, what[at + 1 :]
    return None


def _parse_name(typed: str) -> Pid:
    return parse_name(typed) if re.fullmatch(NAME_PATTERN, typed) else typed


def parse_comparison(session: Session, pid: Pid, field: str, line: str) -> FieldCondition:
    """Parse a comparison of a field with a value. Raises BadInput for an unknown field or a value
    of the wrong type.
    """
    node = session.world.nodes[pid]
    if _find_field_path(node, field) is None:  # a real field takes precedence over these readings
        if entry := re.fullmatch(ENTRY_PATTERN, field):
            map_name, typed_key = entry.groups()
            whole = _make_blank_condition(node, map_name)
            return _expect_map_entry(session, whole, typed_key, line)
        if field == "output":
            printed = _normalise_output(session, line)
            return FieldCondition(pid, (), field, line, of_node=False, printed=printed)
        if field == "clock" and session.world.time:
            local_time = _parse_value(f"{pid}.clock", line, Instant, session)
            return FieldCondition(pid, (), field, local_time, Instant, of_node=False)
    return _expect_whole_field(session, _make_blank_condition(node, field), f"{pid}.{field}", line)


def names_field(session: Session, typed: str) -> bool:
    """Check whether a value, such as `a2.learned`, is meant as a field. `p1.3` is an identifier."""
    split = split_field_name(session, typed)
    if split is None or typed in session.world.nodes:
        return False
    _, field = split
    return field[:1].isidentifier()


def locate_operand(session: Session, what: str) -> FieldCondition:
    """Return a field or entry that is compared with another, not with a value. Raises BadInput."""
    pid, field = split_field_name(session, what) or (what.partition(".")[0], "")
    node = session.world.nodes[session.resolver.node(pid)]
    if _find_field_path(node, field) is None:
        if entry := re.fullmatch(ENTRY_PATTERN, field):
            map_name, typed_key = entry.groups()
            whole = _make_blank_condition(node, map_name)
            key = _parse_key(session, whole, typed_key)
            return whole._replace(view=partial(_get_entry, key, None))
        if field == "output" or (field == "clock" and session.world.time):
            return FieldCondition(pid, (), field, None, of_node=False)
    return _make_blank_condition(node, field)


def _expect_whole_field(
    session: Session, whole: FieldCondition, what: str, line: str
) -> FieldCondition:
    """Add the expected value to the comparison of a whole field. `what` names it in errors."""
    try:
        wanted = _parse_value(what, line, whole.kind, session)
    except BadInput:
        if (form := _find_short_form(session, whole)) is None:
            raise
        words = _parse_pattern(what, form, line)
        view = partial(_write_masked, form, words)
        return whole._replace(wanted=" ".join(words), kind=str, view=view)
    if wanted == NO_VALUE:  # the notation reads it as a name, but people mean no value by it
        return whole._replace(
            wanted=wanted, view=lambda value: NO_VALUE if value is None else value
        )
    return whole._replace(wanted=wanted)


def _make_blank_condition(node: Role, field: str) -> FieldCondition:
    """Return a comparison of a field that has no expected value yet. Raises BadInput."""
    found = _find_field_path(node, field)
    if found is None:
        known = [dotted((*path, name)) for path, part in stack(node) for name in part.names()]
        raise BadInput(describe_unknown(f"field of {node.pid}", field, [*known, "output"]))
    path, name = found
    kind = fields_of(type(part_of(node, path)))[name]
    return FieldCondition(node.pid, path, name, None, kind)


def _parse_key(session: Session, whole: FieldCondition, typed: str) -> Any:
    """Parse the key in `field[key]`. Raises BadInput if the field is no map, or the key invalid."""
    what = f"{whole.pid}.{whole.name}[{typed}]"
    if get_origin(whole.kind) is not Map:
        raise BadInput(f"{what}: {whole.name} is not a map; compare it as a whole")
    key_kind, _ = get_args(whole.kind)
    key = _parse_value(what, typed, key_kind, session)
    check_node_names(session, whole._replace(wanted=key, kind=key_kind))
    # `Slot` is any int. Only a short form, such as that of a log, shows that the keys are slots.
    if key_kind == Slot and key < 1 and _find_short_form(session, whole):
        raise BadInput(f"{what}: slots start at 1")
    return key


def _expect_map_entry(
    session: Session, whole: FieldCondition, typed: str, line: str
) -> FieldCondition:
    """Parse a comparison of one entry of a map. A missing entry equals `none`."""
    what = f"{whole.pid}.{whole.name}[{typed}]"
    key = _parse_key(session, whole, typed)
    _, kind = get_args(whole.kind)
    missing_words = MISSING_WORDS if _find_short_form(session, whole) else (NO_VALUE,)
    if line.strip() in missing_words:
        view = partial(_get_entry, key, NO_VALUE)
        return whole._replace(wanted=NO_VALUE, kind=str, view=view)
    try:
        wanted = _parse_value(what, line, kind, session)
    except BadInput:
        if (form := _find_short_form(session, whole)) is None:
            raise
        word, *more = _parse_pattern(what, form, line)
        if more:
            raise BadInput(f"{what}: an entry is one word, not {line}") from None
        return whole._replace(
            wanted=word, kind=str, view=partial(_write_masked_entry, form, key, word)
        )
    return whole._replace(wanted=wanted, kind=kind, view=partial(_get_entry, key, None))


def _get_entry(key: Any, missing: Any, entries: Map[Any, Any]) -> Any:
    entry = entries.get(key)
    return missing if entry is None else entry


def _find_short_form(session: Session, field: FieldCondition) -> ShortForm | None:
    """Return the short form of a field, if it has one. Those of layers have none."""
    declared = session.protocol.given_states
    return declared.short_forms.get(field.name) if declared and not field.path else None


def _parse_pattern(what: str, form: ShortForm, line: str) -> list[str]:
    """Return the words of a short form as the protocol writes them, keeping each `*`.

    For example, with the form's example "1 1 2", the pattern "1 *" is read as "1 1", written back
    by the protocol, and masked again to ["1", "*"].
    """
    typed = line.strip().strip("\"'").split()
    example = form.example.split()
    # The example's words stand in for the wildcards, so that the other words are checked.
    stand_ins = chain(example, repeat(example[-1]))
    valid = [
        stand_in if word == ANY_WORD else word
        for word, stand_in in zip(typed, stand_ins, strict=False)
    ]
    try:
        words = form.write(read_short_form(form, " ".join(valid))).split()
    except BadInput as error:
        raise BadInput(f"{what}: {error.sentence}") from None
    return _mask(words, typed)


def _mask(words: list[str], pattern: list[str]) -> list[str]:
    """Replace the words at the positions of a pattern's wildcards, if the lengths are equal."""
    if len(words) != len(pattern):
        return words
    pairs = zip(words, pattern, strict=True)
    return [ANY_WORD if wanted == ANY_WORD else word for word, wanted in pairs]


def _write_masked(form: ShortForm, pattern: list[str], value: Any) -> str:
    """Write a value in its short form, with the wildcards of a pattern.

    An empty value is not masked, so that `*` does not match a word such as "empty".
    """
    written = form.write(value)
    return " ".join(_mask(written.split(), pattern)) if value else written


def _write_masked_entry(form: ShortForm, key: Any, word: str, entries: Map[Any, Any]) -> str | None:
    """Write one entry of a map in its short form, or as `*` if `word` is; None if it is missing."""
    return _write_masked(form, [word], Map({key: entries[key]})) if key in entries else None


def _normalise_output(session: Session, line: str) -> str | None:
    """Return an output in canonical form, or None if it can't be parsed: a layer may have outputs
    that the protocol file does not name.
    """
    try:
        return text(parse_value(line, Output, session.protocol.classes))
    except BadInput:
        return None


def _parse_value(what: str, line: str, kind: Any, session: Session) -> Any:
    try:
        return parse_value(line, kind, session.protocol.classes)
    except TypeMismatch as mismatch:
        raise BadInput(f"{what}: {mismatch.sentence}") from None


def check_node_names(session: Session, comparison: FieldCondition) -> None:
    """Raise BadInput if the value has a misspelt node name. Unrelated names may mean "no node"."""
    pids = session.world.rules.pids
    groups = {name.rstrip(digits) for name in pids}  # such as "p" for p1 and p2
    for pid in _find_pids(comparison.wanted, comparison.kind):
        is_unknown = pid and pid not in pids
        if is_unknown and (pid.rstrip(digits) in groups or nearest_name(pid, pids)):
            raise BadInput(describe_unknown("node", pid, pids))


def check_output_name(session: Session, comparison: FieldCondition) -> None:
    """Raise BadInput if the expected output's name looks misspelt."""
    if comparison.of_node or comparison.name != "output":
        return
    name = comparison.wanted.partition("(")[0].strip()
    known = [n for n, event in session.protocol.events.items() if issubclass(event, Output)]
    if name not in known and nearest_name(name, known):
        raise BadInput(describe_unknown("output", name, known))


def _find_pids(value: Any, kind: Any) -> Iterator[Pid]:
    """Yield the parts of a value that its type `kind` declares as names of nodes."""
    if get_origin(kind) is Annotated and "pid" in get_args(kind)[1:]:
        yield value
        return
    for part, part_kind in _list_typed_parts(value, kind):
        yield from _find_pids(part, part_kind)


def _list_typed_parts(value: Any, kind: Any) -> Iterator[tuple[Any, Any]]:
    """Unwrap one level of a type, and yield each part of the value with its own type."""
    origin = get_origin(kind)
    args = get_args(kind)
    if origin is Annotated:
        yield value, args[0]
    elif origin in (Union, UnionType):
        alternatives = [each for each in args if each is not NoneType]
        if value is not None and len(alternatives) == 1:
            yield value, alternatives[0]
    elif origin is frozenset or (origin is tuple and args[1:] == (Ellipsis,)):
        yield from ((member, args[0]) for member in value)
    elif origin is tuple:
        yield from zip(value, args, strict=True)
    elif origin is Map:
        for key_and_value in value.items():
            yield from zip(key_and_value, args, strict=True)


def _find_field_path(node: Role, field: str) -> tuple[Path, str] | None:
    """Return the path to a field's layer, which need not exist yet, and the field's name."""
    if field in node.names():
        return (), field
    for path, rest in _split_layer_path(node, *field.split(".")):
        layer = layer_at(node, path)
        if layer is not None and (found := _find_field_path(layer, rest)) is not None:
            lower_path, name = found
            return (*path, *lower_path), name
    return None


def _split_layer_path(node: Role, name: str, *rest: str) -> Iterator[tuple[Path, str]]:
    """Yield each way to split a dotted name into a direct sublayer and the rest, as in omega.leader
    or slots.3.promised. A key may contain dots too.
    """
    if name not in node.layers:
        return
    if not isinstance(getattr(node, name), Map):
        yield (name,), ".".join(rest)
        return
    kind = get_args(fields_of(type(node))[name])[0]
    for n in range(1, len(rest)):
        with suppress(BadInput):
            yield (name, parse_value(".".join(rest[:n]), kind)), ".".join(rest[n:])
