"""Names a saved run's protocol and set-up so that they work in another checkout of the project.

The name of a real program that runs as the nodes also holds its workload and arguments. Its shims
supply the random values and clocks that it sees. A set-up argument of the type `Layers` names
another protocol, whose nodes serve as lower layers of this one.
"""

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from playground.catalog import catalog, program_names, protocol_index
from playground.catalog.arguments import as_notation
from playground.catalog.catalog import ProtocolFile
from playground.catalog.stored_names import name_protocol
from playground.protocol import Layers
from playground.text.errors import BadInput


def relate_protocol(place: str, folder: Path, always: bool = False) -> str:
    """Name a protocol's file or program by its path from a folder. Other names are unchanged.

    The file of an included protocol gets its name. A path that shares only the root with the folder
    is in another project, and stays absolute unless `always` is set.
    """
    if program_names.is_program(place):
        workload, program, arguments = program_names.split_name(place)
        related = relate_protocol(program, folder, always)
        return program_names.program_name(workload, related, arguments)
    place = name_protocol(place)
    path = Path(place)
    if not path.is_absolute():
        return place
    folder = folder.resolve()
    top_folder = Path(*folder.parts[:2])  # the root, and the first folder in it
    if not always and not path.is_relative_to(top_folder):
        return place
    try:
        return Path(os.path.relpath(path, folder)).as_posix()
    except ValueError:  # on another Windows drive
        return path.name


def strip_folders(name: str) -> str:
    """Return a protocol's name without the folders of an absolute path."""
    if program_names.is_program(name):
        workload, program, arguments = program_names.split_name(name)
        return program_names.program_name(workload, strip_folders(program), arguments)
    return Path(name).name if Path(name).is_absolute() else name


def stamp_setup(protocol: ProtocolFile, setup: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the set-up to save with a run. That of a program names the version of its shims."""
    if not program_names.is_program(protocol.name):
        return setup
    return {"shims": protocol.parameters["shims"].default, **setup}


def spell_setup(protocol: ProtocolFile, setup: Mapping[str, Any]) -> dict[str, Any]:
    """Return a set-up as a file holds it. Raises BadInput for a value that no file can hold."""
    setup = stamp_setup(protocol, setup)
    defaults = {name: parameter.default for name, parameter in protocol.parameters.items()}
    spelled = {}
    for name, value in (defaults | dict(setup)).items():
        if isinstance(defaults.get(name), Layers):
            layers = _spell_layers(protocol, value)
            # A default is saved only if it needs another name to be found from a file.
            if name in setup or layers != str(value):
                spelled[name] = layers
        elif name in setup:
            spelled[name] = _spell_argument(protocol, name, value)
    return {name: spelled[name] for name in (*setup, *spelled)}  # the user's arguments first


def _spell_layers(protocol: ProtocolFile, layers: Any) -> str:
    """Name the supplier of layers as the catalog does, or by its path from the protocol."""
    folder = Path(str(protocol.module.__file__)).parent
    written = str(layers)
    is_beside = not Path(written).is_absolute() and (folder / written).is_file()
    if isinstance(layers, str | Layers) and (is_beside or protocol_index.is_known(written)):
        return written
    return relate_protocol(protocol._find_layers(layers).place, folder)


def _spell_argument(protocol: ProtocolFile, name: str, value: Any) -> Any:
    """Return an argument as TOML if it is that, and otherwise in the notation."""
    if name == "bug":
        return str(value or "")
    spelled = value if _is_toml(value) else as_notation(value)
    if type(protocol) is catalog.ProtocolFile or program_names.is_program(protocol.name):
        return spelled  # its arguments have been read from the notation already
    # The library's protocol may take any Python value. So check that the plain protocol, which a
    # saved file will load, reads the same value back.
    try:
        read = catalog.ProtocolFile(protocol.name, protocol.module).convert({name: spelled})
    except BadInput as error:
        raise BadInput(f"this run can't be saved, because no file can hold its {error}") from None
    if read != protocol.convert({name: value}):
        raise BadInput(f"this run can't be saved: {name}={spelled} reads back as another value")
    return spelled


def _is_toml(value: Any) -> bool:
    if type(value) is list:
        return all(map(_is_toml, value))
    if type(value) is dict:
        return all(type(key) is str and _is_toml(each) for key, each in value.items())
    return type(value) in (str, int, float, bool)
