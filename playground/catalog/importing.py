"""Finds and imports the module that a protocol's name or path stands for."""

from __future__ import annotations

import os
import sys
from collections.abc import Collection
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING

from playground.catalog import comparisons, courses, resolver, scenarios
from playground.catalog.modules import import_bundled, import_file, import_from_package, is_confined
from playground.catalog.program_names import program_name, refuse_bare_program, split_name
from playground.catalog.protocol_index import bundled_files, plugin_modules
from playground.text.errors import BadInput, describe_unknown, describe_unlisted, nearest_name

if TYPE_CHECKING:
    from playground.maelstrom.definition import ProgramProtocol


def import_protocol(name: str, folder: Path | None, again: bool) -> tuple[str, ModuleType]:
    """Return the full name or path of a protocol in Python, and its module. Raises BadInput."""
    beside = (folder or Path()) / name
    refuse_bare_program(beside)
    if name.lower().endswith(".py"):
        path = beside if beside.is_file() else Path(name)
        return str(path), import_file(path, again)
    bundled = bundled_files()
    if full_name := _find_full_name(name, bundled):
        return full_name, import_bundled(f"protocols.{full_name.replace('/', '.')}")
    plugins = plugin_modules()
    if full_name := _find_full_name(name, plugins):
        return full_name, import_from_package(full_name, plugins[full_name])
    raise BadInput(_describe_missing(name, [*bundled, *plugins]))


def _find_full_name(name: str, full_names: Collection[str]) -> str | None:
    """Return family/name for a name with or without its family, or None unless just one fits."""
    if name in full_names:
        return name
    found = [full for full in full_names if full.split("/")[-1] == name]
    return found[0] if len(found) == 1 else None


def _describe_missing(name: str, full_names: list[str]) -> str:
    for kind, scripts in ("scenario", scenarios), ("comparison", comparisons), ("course", courses):
        if scripts.exists(name):
            return f"{name} is a {kind}, not a protocol"
    is_family = any(full.startswith(f"{name}/") for full in full_names)
    if not is_family and (inexact := resolver.describe_inexact(name, ["protocol"])):
        return inexact
    suggestions = full_names
    if "/" not in name:
        short_names = [full.split("/")[-1] for full in full_names]
        if nearest_name(name, short_names):
            suggestions = [*full_names, *short_names]
    return describe_unlisted("protocol", name, suggestions, ".py")


def import_program(name: str, folder: Path | None) -> tuple[str, ProgramProtocol]:
    """Return the name of a Maelstrom program, and a module that presents it as a protocol.

    `name` is node:WORKLOAD:PATH, where PATH starts at `folder`. Raises BadInput.
    """
    if is_confined():  # before anything reveals whether its path exists
        raise BadInput("a session in a browser never starts a program")
    # Imported late, so that no other protocol waits for the package.
    from playground.maelstrom.definition import ProgramProtocol
    from playground.maelstrom.errors import CannotRun
    from playground.maelstrom.reactions import Program
    from playground.maelstrom.sources import source_files
    from playground.maelstrom.workloads import WORKLOADS

    folder = folder or Path()
    workload, written_path, arguments = split_name(name, folder)
    if workload not in WORKLOADS:
        raise BadInput(describe_unknown("workload", workload, WORKLOADS))
    if os.name != "posix" or sys.platform == "emscripten":
        raise BadInput("programs as nodes need Linux or macOS; on Windows, use WSL")
    path = folder / written_path
    is_valid_path = bool(written_path) and "\0" not in written_path
    try:
        if not is_valid_path or not (path.is_file() or path.is_dir()):
            raise BadInput(f"the program {path} does not exist")
        if path.is_dir() and not source_files(path.resolve()):
            raise BadInput(f"the program {path} is a folder without Go files or a Cargo.toml")
        program = Program(path.resolve(), arguments, workload)
    except CannotRun as error:
        raise BadInput(str(error)) from None
    except OSError as error:
        raise BadInput(f"the program {path} cannot be read: {error.strerror}") from None
    return program_name(workload, path, arguments), ProgramProtocol(program, WORKLOADS[workload])
