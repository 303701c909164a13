"""Reads the settings that state a node's variable, such as `p1.log = "1 1 4"`.

With them, a run starts in a given state instead of the initial one. The protocol's `GivenStates`
says which variables may be stated, derives the others from them, and refuses a state that
contradicts itself. A value is written in the notation or, if the variable has one, in its short
form, which is how the protocol's paper writes it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from types import NoneType
from typing import TYPE_CHECKING, Any

from playground.catalog.arguments import as_notation
from playground.catalog.modules import report_errors
from playground.catalog.own_names import read_names
from playground.notation.spellings import NONE_WORDS, read_value
from playground.protocol import Nodes, Role
from playground.protocol.accidents.calls import supervise
from playground.protocol.execution import with_fields
from playground.protocol.given import GivenStates, ShortForm, Stated, Unreachable
from playground.protocol.typed_values import fields_of, list_members
from playground.text.errors import BadInput, describe_unknown, suggest_choice

if TYPE_CHECKING:
    from playground.catalog.protocol_file import ProtocolFile


def has_names(protocol: ProtocolFile, setup: Mapping[str, Any]) -> bool:
    """Check whether a set-up names the nodes. A protocol's own parameter `names` does not."""
    return "names" in setup and "names" not in protocol.parameters


def flatten_setup(protocol: ProtocolFile, setup: Mapping[str, Any]) -> dict[str, Any]:
    """Return a set-up with one dotted name for each stated variable, which TOML nests by node.

    The nodes' names become one text, which forms, links and commands can hold as it is.
    """
    if has_names(protocol, setup):
        setup = {**setup, "names": " ".join(read_names(setup["names"]))}
    flat: dict[str, Any] = {}
    for name, value in setup.items():
        entries = {name: value}
        if isinstance(value, dict) and value and name not in protocol.parameters:
            entries = {f"{name}.{variable}": each for variable, each in value.items()}
        if repeated := entries.keys() & flat.keys():
            raise BadInput(f"{next(iter(repeated))} is set twice", keys=("setup", name))
        flat |= entries
    return flat


def split_setup(
    protocol: ProtocolFile, setup: Mapping[str, Any]
) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the ordinary settings, and the stated variables by their dotted names."""
    flat = flatten_setup(protocol, setup)
    stated = {name: value for name, value in flat.items() if "." in name}
    return {name: value for name, value in flat.items() if name not in stated}, stated


def list_stated(protocol: ProtocolFile, setup: Mapping[str, Any]) -> Stated:
    _, stated = split_setup(protocol, setup)
    return frozenset(map(_split_name, stated))


def give_states(protocol: ProtocolFile, nodes: Nodes, setup: Mapping[str, Any]) -> Nodes:
    """Return the nodes with their stated variables, and those that they imply. Raises BadInput."""
    _, stated = split_setup(protocol, setup)
    if not stated:
        return nodes
    by_pid = {node.pid: node for node in nodes}
    for name, value in stated.items():
        pid, variable = _split_name(name)
        try:
            read = _read_variable(protocol, by_pid, name, value)
        except BadInput as error:
            raise BadInput(error.sentence, keys=("setup", pid, variable)) from None
        by_pid[pid] = with_fields(by_pid[pid], {variable: read})
    complete = partial(_declaration(protocol).complete, [*by_pid.values()])
    with report_refusals(protocol, setup):
        return supervise(protocol.module, complete, list_stated(protocol, setup))


@contextmanager
def report_refusals(protocol: ProtocolFile, setup: Mapping[str, Any]) -> Iterator[None]:
    """Convert the reasons for which a given state is refused to BadInput."""
    with report_errors(protocol.module, "given states"):
        try:
            yield
        except Unreachable as why:
            # The reasons are facts about the original protocol, which a changed rule may break.
            unless = " without the bug" if setup.get("bug") else ""
            raise BadInput(f"the given state is unreachable{unless}: {why}") from None
        except ValueError as why:
            raise BadInput(f"this state can't be given: {why}") from None


def _split_name(name: str) -> tuple[str, str]:
    pid, _, variable = name.rpartition(".")
    return pid, variable


def _declaration(protocol: ProtocolFile) -> GivenStates:
    if protocol.given_states is None:
        raise BadInput(
            f"{protocol.name} takes no given states: its properties examine a past that variables "
            "do not show. Reach the state with a script; raft and paxos take given states, and a "
            "protocol file can declare GivenStates"
        )
    return protocol.given_states


def _read_variable(protocol: ProtocolFile, nodes: Mapping[str, Role], name: str, value: Any) -> Any:
    declared = _declaration(protocol)
    pid, variable = _split_name(name)
    if pid not in nodes:
        raise BadInput(describe_unknown("node", pid, nodes))
    allowed = [each for each in declared.variables if each in nodes[pid].variables()]
    if variable not in allowed:
        fix = suggest_choice(variable, allowed) if allowed else f"no variable of {pid} can"
        raise BadInput(f"{name} can't be given; {fix}")
    form = declared.short_forms.get(variable)
    try:
        typed = _spell_value(value, form)
        return _parse_text(protocol, typed, fields_of(type(nodes[pid]))[variable], form)
    except BadInput as error:
        raise BadInput(f"{name}: {error.sentence}") from None


def _parse_text(protocol: ProtocolFile, typed: str, kind: Any, form: ShortForm | None) -> Any:
    """Read a stated value. Where there may be none, a word such as `none` is no string."""
    if typed.strip().lower() in NONE_WORDS and NoneType in list_members(kind):
        return None
    return read_value(typed, kind, protocol.classes, form)


def spell_given(protocol: ProtocolFile, name: str, value: Any) -> str:
    """Return the value of a stated variable as `--set`, a form or a link must have it."""
    _, variable = _split_name(name)
    form = _declaration(protocol).short_forms.get(variable)
    if spelled := _spell_value(value, form):
        return spelled
    return "empty" if form else '""'  # a setting must have a value


def _spell_value(value: Any, form: ShortForm | None) -> str:
    """Return a TOML value as the text that the user might have typed."""
    if isinstance(value, str):
        return value
    if form and isinstance(value, float):  # TOML has already read 7.10 as 7.1
        raise BadInput(f'put the value in quotes, as in "{form.example}"')
    if form and isinstance(value, list):
        return " ".join(_spell_value(each, form) for each in value)
    return as_notation(value)
