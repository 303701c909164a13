"""Loads a protocol from any of its forms: a name, a path, a module, or a loaded protocol."""

import os
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

from playground.catalog import catalog, program_names, protocol_index
from playground.catalog.catalog import ProtocolFile
from playground.protocol import Layers, Property
from playground.text.errors import BadInput, shorten

type ProtocolLike = str | os.PathLike[str] | ModuleType | ProtocolFile

MAX_QUOTED_LENGTH = 80


def load(name: ProtocolLike, beside: str | os.PathLike[str] = "") -> ProtocolFile:
    """Load a protocol from the catalog, from a file or from its module. Raises BadInput.

    `load("ring.py", __file__)` loads ring.py from the test's folder.
    """
    if not isinstance(beside, str | os.PathLike):
        raise refuse_argument("beside", "a path, such as __file__", beside)
    return _load(name, Path(beside), again=True)


def read_protocol(given: object) -> ProtocolFile:
    """Return the protocol for an argument of the library. Raises BadInput.

    An unchanged file is not imported again, so objects from an earlier `load` still belong to it.
    """
    return _load(given, Path(), again=False)


def read_protocol_to_check(given: object) -> ProtocolFile:
    """Like `read_protocol`, but a loaded protocol repeats its warnings, beside the verdict."""
    protocol = read_protocol(given)
    if protocol is given:
        catalog.warn_of_mistakes(protocol)
    return protocol


def refuse_argument(name: str, wanted: str, given: object) -> BadInput:
    return BadInput(f"{name} should be {wanted}, not {shorten(repr(given), MAX_QUOTED_LENGTH)}")


def _load(given: object, beside: Path, again: bool) -> ProtocolFile:
    if isinstance(given, ProtocolFile):
        return given
    if isinstance(given, ModuleType):
        return _adopt_module(given)
    if not isinstance(given, str | os.PathLike):
        wanted = "a name, a path, a module or the result of load()"
        raise refuse_argument("the protocol", wanted, given)
    name = os.fsdecode(given)
    folder = _choose_folder(name, beside)
    program_names.allow(name, folder)
    protocol = catalog.load(name, folder, again)
    if not name.lower().endswith(".py"):  # the catalog warns only of files
        catalog.warn_of_mistakes(protocol)
    return protocol


def _choose_folder(name: str, beside: Path) -> Path:
    """Return the folder in which to look for a protocol's file.

    `beside` is usually a file in that folder, but callers also pass the folder itself.
    """
    is_inside = os.path.isfile(beside / name)  # noqa: PTH113 - it never raises
    is_beside = os.path.isfile(beside.parent / name)  # noqa: PTH113
    return beside if is_inside and not is_beside else beside.parent


def _adopt_module(module: ModuleType) -> ProtocolFile:
    for function in ("setup", "model"):  # `asks` can stand in for the workload
        if not callable(getattr(module, function, None)):
            raise BadInput(f"{module.__name__} is not a protocol: it defines no {function}()")
    protocol = LibraryProtocol(protocol_index.name_module(module), module)
    catalog.warn_of_mistakes(protocol)
    return protocol


@dataclass(frozen=True)
class LibraryProtocol(ProtocolFile):
    """A protocol with what only Python code can give it.

    added           properties from outside its file, which replace those of the same name
    takes_anything  arguments of setup() may be Python values that the notation can't express
    """

    added: tuple[Property, ...] = ()
    takes_anything: bool = False

    @cached_property
    def properties(self) -> tuple[Property, ...]:
        own = ProtocolFile(self.name, self.module, is_changed=self.is_changed).properties
        return tuple({p.name: p for p in (*own, *self.added)}.values())

    def _convert_argument(self, name: str, given: Any, kind: Any) -> Any:
        if not self.takes_anything:
            return super()._convert_argument(name, given, kind)
        if isinstance(given, str | list | dict) and kind not in (None, Any):
            # It may be meant as notation. If it already has the right type, it is kept as it is.
            with suppress(BadInput):
                read = super()._convert_argument(name, given, kind)
                return given if type(read) is type(given) else read
        return given

    def _find_layers(self, layers: Any) -> ProtocolFile:
        if isinstance(layers, Layers | str):
            root = self.module.__name__.partition(".")[0]
            # A package of protocols need not be registered with the catalog.
            with suppress(ModuleNotFoundError):
                layers = import_module(f"{root}.{str(layers).replace('/', '.')}")
        below = super()._find_layers(layers)
        return LibraryProtocol(below.name, below.module, takes_anything=self.takes_anything)


def extend_protocol(protocol: ProtocolFile, properties: tuple[Property, ...]) -> ProtocolFile:
    """Return a protocol that also has these properties, so that a session can check them."""
    added = tuple(p for p in properties if p not in protocol.properties)
    if not added:
        return protocol
    if program_names.is_program(protocol.name):
        raise BadInput(f"a program has only its workload's properties, and not {added[0].name}")
    takes_anything = isinstance(protocol, LibraryProtocol) and protocol.takes_anything
    return LibraryProtocol(
        protocol.name, protocol.module, added=added, takes_anything=takes_anything
    )
