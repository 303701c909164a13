"""Loads protocols: bundled ones, files given by path, those of other packages, and programs."""

from pathlib import Path

from playground.catalog.bugs import PLAIN_SEARCH_OPTIONS, Bug, search_arguments
from playground.catalog.importing import import_program
from playground.catalog.mistakes import warn_of_mistakes
from playground.catalog.program_names import is_program
from playground.catalog.protocol_file import ProtocolFile, load_python_protocol
from playground.catalog.protocol_index import names, read_title, titles

__all__ = [
    "PLAIN_SEARCH_OPTIONS",
    "Bug",
    "ProtocolFile",
    "load",
    "names",
    "read_title",
    "search_arguments",
    "titles",
    "warn_of_mistakes",
]


def load(name: str, folder: Path | None = None, again: bool = True) -> ProtocolFile:
    """Load a protocol by name (family/name or name) or from a .py file. Raises BadInput.

    A file is looked for in `folder`, then in the working directory. With `again`, it is
    re-imported. A name of the form node:WORKLOAD:PATH loads a Maelstrom program.
    """
    if not is_program(name):
        return load_python_protocol(name, folder, again)
    full_name, module = import_program(name, folder)
    from playground.catalog.program_file import ProgramFile  # no other protocol waits for it

    return ProgramFile(full_name, module)
