"""Reads the properties, inputs and set-ups that the functions of the library are given.

Each function raises BadInput for an argument that has none of the accepted forms.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from playground import core
from playground.catalog.catalog import ProtocolFile
from playground.checking.api.other_import import refuse_other_import
from playground.checking.api.protocols import refuse_argument
from playground.core.client_programs import start_client
from playground.notation.commands import AskCommand
from playground.notation.grammar import parse
from playground.notation.node_names import name_text
from playground.protocol import Ask, Input, Property
from playground.session.resolve import Resolver
from playground.session.spelling import spell_event
from playground.text.errors import BadInput

type Properties = str | Property | Iterable[str | Property] | None
type Inputs = str | Ask | Iterable[str | Ask] | None

_INPUT_FORMS = 'text such as "p1 Propose value=A", or a tuple such as ("p1", Propose("A"))'


def check_setup(setup: object) -> None:
    if not isinstance(setup, Mapping):
        raise refuse_argument("setup", 'a dictionary, such as {"n": 3}', setup)


def read_lines(given: object) -> list[str]:
    """Return lines of the notation, from a list of them or from one text."""
    if isinstance(given, str):
        return [line.strip() for line in given.splitlines() if line.strip()]
    lines = _list_items(given)
    for line in lines:
        if not isinstance(line, str):
            raise refuse_argument("a line", 'text such as "deliver Prepare p1>a1"', line)
    return lines


def read_properties(given: object, protocol: ProtocolFile | None) -> tuple[Property, ...]:
    """Return the properties for names, ids, labels or objects. A world has no `protocol`."""
    return tuple(_read_property(each, protocol) for each in _list_items(given))


def _read_property(given: object, protocol: ProtocolFile | None) -> Property:
    if isinstance(given, Property):
        return _match_property(given, protocol) if protocol else given
    if not isinstance(given, str):
        raise refuse_argument("a property", "a name, an id or a Property", given)
    if protocol is None:
        raise BadInput(f"a world has no property named {given!r}; pass the Property itself")
    # The set-up is not known here, and may select a change, which has further properties.
    with suppress(BadInput):
        return protocol.property(given)
    return replace(protocol, is_changed=bool(protocol.changes)).property(given)


def _match_property(given: Property, protocol: ProtocolFile) -> Property:
    """Return the protocol's own version of a property, if it has one.

    A file that is both imported and loaded exists twice. A property of the other copy would look
    for the roles of that copy, find no nodes, and always hold.
    """
    if given in protocol.properties:
        return given
    for own in protocol.properties:  # the protocol renames properties that share a name
        if replace(own, name=given.name) == given:
            return own
    if not _is_from_copy(given, protocol):
        refuse_other_import(given, protocol)
        return given
    for own in protocol.properties:
        if (own.name, own.needs, own.excuses) == (given.name, given.needs, given.excuses):
            return own
    problem = f"{given.name} comes from another import of {protocol.name}"
    raise BadInput(f"{problem}; pass that module as the protocol")


def _is_from_copy(given: Property, protocol: ProtocolFile) -> bool:
    """Check whether a property comes from another import of the protocol's file."""
    if given.each and given.each not in protocol.roles:
        return any(role.__name__ == given.each.__name__ for role in protocol.roles)
    its_globals = getattr(given.check, "__globals__", {})
    if its_globals is vars(protocol.module) or not its_globals.get("__file__"):
        return False
    own_file = getattr(protocol.module, "__file__", None) or ""
    return Path(its_globals["__file__"]).resolve() == Path(own_file).resolve()


def read_inputs(given: object, protocol: ProtocolFile | None, world: core.World) -> list[core.Ask]:
    """Return the actions for inputs, which are text or tuples. A world has no `protocol`."""
    return [_read_input(each, protocol, world) for each in _list_inputs(given)]


def spell_inputs(given: object) -> list[str]:
    """Return inputs as text, such as "p1 Propose value=A"."""
    return [each if isinstance(each, str) else _spell_input(each) for each in _list_inputs(given)]


def _read_input(given: str | Ask, protocol: ProtocolFile | None, world: core.World) -> core.Ask:
    if protocol is None:
        if isinstance(given, str):
            raise BadInput(f"a world can't read {given!r}; pass a tuple of a node and its input")
        return start_client(*given)
    resolver = Resolver(protocol, world)
    if not isinstance(given, str):
        resolver.node(given[0])
        if not any(_is_namesake(asked, protocol) for asked in given[1:]):
            return start_client(*given)
        given = _spell_input(given)  # parsing it again yields the protocol's own classes
    command = parse(f"ask {given}")
    assert isinstance(command, AskCommand)
    return resolver.ask(command)


def _is_namesake(asked: Input, protocol: ProtocolFile) -> bool:
    """Check whether an input is from another import of the protocol, which no role would handle."""
    name = type(asked).__name__
    return name in protocol.events and type(asked) not in protocol.namesakes(Input, name)


def _spell_input(ask: Ask) -> str:
    return f"{name_text(ask[0])} {' then '.join(map(spell_event, ask[1:]))}"


def _list_inputs(given: object) -> list[str | Ask]:
    items = _list_items(given)
    if _is_ask(items):  # one tuple, and not a collection of them
        return [tuple(items)]
    for each in items:
        if not isinstance(each, str) and not _is_ask(each):
            raise refuse_argument("an input", _INPUT_FORMS, each)
    return items


def _is_ask(given: object) -> bool:
    match given:
        case [str(), Input(), *later]:
            return all(isinstance(each, Input) for each in later)
    return False


def _list_items(given: object) -> list[Any]:
    """Return the items of a collection, or else the value as the only item. None has no items."""
    if given is None:
        return []
    if isinstance(given, Iterable) and not isinstance(given, str | bytes):
        return list(given)
    return [given]
