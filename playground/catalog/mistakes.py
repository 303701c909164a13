"""Finds mistakes in a user's protocol that raise no error, but make its results misleading."""

from __future__ import annotations

from collections.abc import Iterator
from types import FunctionType, ModuleType
from typing import TYPE_CHECKING
from warnings import warn_explicit

from playground.catalog.idle_members import find_redefined_functions
from playground.catalog.injection import describe_foreign_base
from playground.catalog.lost_properties import find_lost_properties
from playground.catalog.modules import list_classes
from playground.catalog.program_names import is_program
from playground.catalog.protocol_index import bundled_files
from playground.catalog.source_file import SourceFile
from playground.catalog.unused_functions import find_unused_functions
from playground.notation.value_types import classes_in, types_in
from playground.protocol import Role
from playground.protocol.accidents.sources import cite_member, find_definition
from playground.protocol.remarks import Remark
from playground.protocol.typed_values import fields_of
from playground.text.errors import BadInput
from playground.values import FROZENDICT, NO_FROZENDICT

if TYPE_CHECKING:
    from playground.catalog.protocol_file import ProtocolFile


def list_mistakes(protocol: ProtocolFile) -> list[Remark]:
    """Return the remarks about a protocol's definitions. A bundled one and a program have none."""
    if protocol.name in bundled_files() or is_program(protocol.name):
        return []
    return list(find_mistakes(protocol))


def find_mistakes(protocol: ProtocolFile) -> Iterator[Remark]:
    """Examine a protocol as a user's, and yield at most one remark for each line."""
    source = SourceFile(protocol.module)
    found = [
        *_find_addresses(protocol),
        *_find_hidden_tables(protocol),
        *find_lost_properties(source, protocol.properties),
        *find_redefined_functions(protocol.module, protocol.roles),
        *find_unused_functions(source, protocol.roles),
    ]
    places = set[tuple[str, int]]()
    for remark in found:
        if (remark.file, remark.line) not in places:
            places.add((remark.file, remark.line))
            yield remark


def warn_of_mistakes(protocol: ProtocolFile) -> None:
    """Give every warning about the source of a user's protocol, however that was loaded."""
    for remark in list_mistakes(protocol):
        remark.warn()


def refuse_frozendicts(protocol: ProtocolFile) -> None:
    """Raise BadInput if a role, an event or a record in them declares a frozendict."""
    field_types = [kind for role in protocol.roles for kind in fields_of(role).values()]
    records = classes_in(*protocol.events.values(), *field_types).values()
    for owner in (*reversed(records), *protocol.roles):  # a record before those that hold it
        for name, kind in fields_of(owner).items():
            if FROZENDICT in types_in(kind):
                field = f"{owner.__name__}.{name}{cite_member(owner, name)}"
                raise BadInput(f"{field} {NO_FROZENDICT}")


def _find_addresses(protocol: ProtocolFile) -> Iterator[Remark]:
    """Find objects in nodes or messages that print as memory addresses, which vary by run."""
    field_types = [kind for role in protocol.roles for kind in fields_of(role).values()]
    for kind in types_in(*protocol.events.values(), *field_types):
        is_own_class = isinstance(kind, type) and kind.__module__ == protocol.module.__name__
        if is_own_class and kind.__repr__ is object.__repr__ and not kind.__subclasses__():
            name = kind.__name__
            problem = f"{name} does not print its contents, so runs can't be saved or repeated"
            fix = f"make it a Record, as in class {name}(Record): term: int"
            file = getattr(protocol.module, "__file__", None) or protocol.name
            yield Remark("state", file, find_definition(file, name), problem, fix)


def _find_hidden_tables(protocol: ProtocolFile) -> Iterator[Remark]:
    """Find members that have the name of something which the playground reads from each role."""
    file = getattr(protocol.module, "__file__", None) or protocol.name
    for role in protocol.roles:
        tables = {"handlers", "layers"}.intersection(role.names())
        hiding = [("field", name) for name in sorted(tables)]
        if isinstance(role.variables, FunctionType):  # the role's own is a class method
            hiding.append(("method", "variables"))
        for kind, name in hiding:
            member = f"{role.__name__}.{name}"
            problem = f"the {kind} {member} hides the role's own {name}"
            yield Remark("definition", file, find_definition(file, member), problem, "rename it")


def warn_of_foreign_strategies(module: ModuleType, honest: type[Role]) -> None:
    """Warn if a module's Byzantine strategies extend a namesake of `honest`, and not that role."""
    defined = (c for c in list_classes(module, object) if c.__module__ == module.__name__)
    for strategy in defined:
        if mismatch := describe_foreign_base(strategy, [honest]):
            message = f"the strategies for {honest.__name__} are not used: {mismatch}"
            shown = vars(module).setdefault("__warningregistry__", {})
            warn_explicit(message, UserWarning, str(module.__file__), 1, registry=shown)
            return
