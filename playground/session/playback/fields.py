"""Comparisons of a node's field with a value: `p1.phase == done`, `"p1.n" = "(1, p1)"`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from string import digits
from types import NoneType, UnionType
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

from playground.protocol import Instant, Map, Output, Pid
from playground.protocol.events import Path, dotted
from playground.protocol.execution import layer_at, part_of
from playground.protocol.roles import Role, stack
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput, describe_unknown, nearest_name
from playground.text.notation import NAME_PATTERN, TypeMismatch, fields_of, parse_name, parse_value
from playground.values import text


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

    def current_value(self, state: State) -> Any:
        """Return the field's current value, or None if its layer does not exist."""
        if self.of_node:
            return self.of(state.world.nodes[self.pid])
        if self.name == "clock":
            return state.world.local_time(self.pid)
        last = state.told.get(self.pid)
        return text(last.output if last else None)

    def holds(self, state: State) -> bool:
        now = self.current_value(state)
        return bool(now == self.wanted or (self.printed is not None and now == self.printed))

    def of(self, node: Role) -> Any:
        """Return the field's value in this node. Valid only if `of_node` is set."""
        layer = layer_at(node, self.path)
        return None if layer is None else getattr(layer, self.name)


def split_field_name(session: Session, what: str) -> tuple[Pid, str] | None:
    """Split "p1.n" into a node and a field. The node's name may be quoted or contain dots."""
    dots = (at for at in range(len(what) - 1, 0, -1) if what[at] == ".")
    parts = ((_parse_name(what[:at]), what[at + 1 :]) for at in dots)
    return next((each for each in parts if each[0] in session.world.nodes), None)


def _parse_name(typed: str) -> Pid:
    return parse_name(typed) if re.fullmatch(NAME_PATTERN, typed) else typed


def parse_comparison(session: Session, pid: Pid, field: str, line: str) -> FieldCondition:
    """Parse a comparison of a field with a value. Raises BadInput for an unknown field or a value
    of the wrong type.
    """
    node = session.world.nodes[pid]
    found = _locate_field(node, field)
    if found is None and field == "output":
        printed = _normalise_output(session, line)
        return FieldCondition(pid, (), field, line, of_node=False, printed=printed)
    if found is None and field == "clock" and session.world.time:
        local_time = _parse_value(f"{pid}.clock", line, Instant, session)
        return FieldCondition(pid, (), field, local_time, Instant, of_node=False)
    if found is None:
        known = [dotted((*path, name)) for path, part in stack(node) for name in part.names()]
        raise BadInput(describe_unknown(f"field of {pid}", field, [*known, "output"]))
    path, name = found
    kind = fields_of(type(part_of(node, path)))[name]
    wanted = _parse_value(f"{pid}.{field}", line, kind, session)
    return FieldCondition(pid, path, name, wanted, kind)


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
    groups = {name.rstrip(digits) for name in pids}
    for pid in _find_pids(comparison.wanted, comparison.kind):
        if pid and pid not in pids and (pid.rstrip(digits) in groups or nearest_name(pid, pids)):
            raise BadInput(describe_unknown("node", pid, pids))


def check_output_name(session: Session, comparison: FieldCondition) -> None:
    """Raise BadInput if the expected output's name looks misspelt."""
    if comparison.of_node or comparison.name != "output":
        return
    name = comparison.wanted.partition("(")[0].strip()
    known = [n for n, event in session.protocol.events.items() if issubclass(event, Output)]
    if name not in known and nearest_name(name, known):
        raise BadInput(describe_unknown("output", name, known))


def _find_pids(held: Any, kind: Any) -> Iterator[Pid]:
    args = get_args(kind)
    match get_origin(kind):
        case origin if origin is Annotated:
            yield from [held] if "pid" in args[1:] else _find_pids(held, args[0])
        case origin if origin in (Union, UnionType):
            known = [each for each in args if each is not NoneType]
            if held is not None and len(known) == 1:
                yield from _find_pids(held, known[0])
        case origin if origin is frozenset:
            for each in held:
                yield from _find_pids(each, args[0])
        case origin if origin is Map:
            for pair in held.items():
                for each, one in zip(pair, args, strict=True):
                    yield from _find_pids(each, one)
        case origin if origin is tuple:
            kinds = [args[0]] * len(held) if args[1:] == (Ellipsis,) else args
            for each, one in zip(held, kinds, strict=True):
                yield from _find_pids(each, one)


def _locate_field(node: Role, field: str) -> tuple[Path, str] | None:
    """Return the path to a field's layer, which need not exist yet, and the field's name."""
    if field in node.names():
        return (), field
    for path, rest in _split_layer_path(node, *field.split(".")):
        layer = layer_at(node, path)
        if layer is not None and (found := _locate_field(layer, rest)) is not None:
            return (*path, *found[0]), found[1]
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
