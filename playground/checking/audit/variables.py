"""Finds the variables that a protocol's code can reach, and the lines that define them.

They are the variables of the protocol's module, and of the user's classes and modules that those
lead to. A function leads to the globals that its code names, and to the variables that it names of
a library's module, such as `os.environ`.
"""

import sys
from collections.abc import Iterable, Iterator, Mapping
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from playground.checking.audit.contents import is_own, is_reserved
from playground.protocol import Role
from playground.protocol.accidents.sources import find_definition
from playground.protocol.written_types import read_annotations

_ROLE_TABLES = frozenset(read_annotations(Role))
"""The class variables that the playground keeps in every role."""

_UNWATCHED_MODULES = frozenset({"sys", "random", "playground"})
"""The search itself changes these. `accidents.chance` reports a use of `random`."""


class Namespace(NamedTuple):
    """A module, class or node, with its variables.

    prefix  what precedes a variable's name in a remark, such as "Voter."
    role    the class, if it is a role, or the node's class
    """

    variables: Mapping[str, Any]
    file: str
    prefix: str = ""
    role: type[Role] | None = None

    def list_names(self) -> list[str]:
        hidden = _ROLE_TABLES if self.role else ()
        return [name for name in [*self.variables] if not is_reserved(name) and name not in hidden]


def make_scope(holder: ModuleType | type) -> Namespace:
    if isinstance(holder, ModuleType):
        return Namespace(vars(holder), str(vars(holder).get("__file__")))
    role = holder if issubclass(holder, Role) else None
    return Namespace(vars(holder), find_file(holder), f"{holder.__name__}.", role)


def find_file(kind: type) -> str:
    """Return the file that defines a class, or ""."""
    return getattr(sys.modules.get(kind.__module__), "__file__", None) or ""


def list_reached(function: FunctionType, names: Iterable[str]) -> Iterator[tuple[Namespace, str]]:
    """Yield the variables of modules that a function with these names in its code may use."""
    home = Namespace(function.__globals__, function.__code__.co_filename)
    used = [name for name in dict.fromkeys(names) if not is_reserved(name)]
    for name in used:
        if name in home.variables:
            yield home, name
        # A function may also import a module for itself.
        module = home.variables.get(name, sys.modules.get(name))
        if type(module) is not ModuleType or module.__name__.split(".")[0] in _UNWATCHED_MODULES:
            continue
        scope = (
            make_scope(module) if is_own(module) else Namespace(vars(module), home.file, f"{name}.")
        )
        yield from ((scope, each) for each in used if each in scope.variables)


def locate_member(kind: type, name: str) -> tuple[str, int]:
    """Return the file and line that declare a member of a class, or else the class."""
    own = [base for base in kind.__mro__ if is_own(base)] or [kind]
    declaring = (b for b in own if name in vars(b) or name in read_annotations(b))
    owner = next(declaring, own[0])
    file = find_file(owner)
    return file, find_definition(file, f"{owner.__name__}.{name}")
