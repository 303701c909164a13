"""playground new: create a working protocol, scenario or change from a template"""

import keyword
import os
import re
import shutil
import sys
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from importlib.machinery import PathFinder
from pathlib import Path
from typing import Annotated

from playground import consent
from playground.catalog.program_names import is_program
from playground.cli import names
from playground.cli.options import argument, complete_among, option
from playground.cli.out import print_text, print_warning
from playground.cli.resolving import resolve_name
from playground.files.writing import write_text
from playground.shell import quote
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unknown

KINDS = ("protocol", "scenario", "change", "programs")
DEFAULT_PROTOCOL = "consensus/paxos"
SCAFFOLD = Path(__file__).parent / "scaffold"
PROGRAMS = Path(__file__).parents[1] / "maelstrom" / "examples"


def command(
    kind: Annotated[
        str, argument("KIND", "protocol, scenario, change or programs.", complete_among(KINDS))
    ],
    name: Annotated[str, argument("NAME", "Name of the files, with or without a folder.")],
    of: Annotated[
        str,
        option("--of PROTOCOL", "For a scenario or change.", names.complete_protocol),
    ] = DEFAULT_PROTOCOL,
    method: Annotated[
        list[str] | None,
        option("--method NAME", "The method to change. Repeatable; without it, all are listed."),
    ] = None,
) -> None:
    """Create a protocol with its tests, a scenario, a change to some methods of a protocol, or a
    folder of example Maelstrom programs.
    """
    if kind not in KINDS:
        raise BadInput(describe_unknown("template", kind, KINDS))
    if kind not in ("scenario", "change") and of != DEFAULT_PROTOCOL:
        raise BadInput("--of is for scenarios and changes only")
    if kind != "change" and method:
        raise BadInput(f"--method is for changes only; try playground new change {quote(name)}")
    if kind == "programs":
        _copy_programs(Path(name))
    elif kind == "change":
        _create_change(_new_file_path(name, ".py"), of, method or [])
    elif kind == "protocol":
        _create_protocol(_new_file_path(name, ".py"))
    else:
        path = _new_file_path(name, ".toml")
        with _create_all([path]):
            _write_scenario(path, of)
        print_text(f"Created {path}, a scenario of {of}. Try these:")
        print_text(f"playground play {_quote_path(path)}", indent=2)
        print_text(f"playground {_quote_path(path)}", indent=2)


def _create_protocol(path: Path) -> None:
    """Write the template protocol and its test, renamed after the file."""
    test = path.with_name(f"test_{path.name}")
    words = {"Echo": path.stem.replace("_", " ").capitalize(), "echo": path.stem}
    with _create_all([path, test]):
        for file, template in ((path, "echo.py"), (test, "test_echo.py")):
            source = (SCAFFOLD / template).read_text("utf-8")
            write_text(re.sub(r"\b[Ee]cho\b", lambda m: words[m[0]], source), file)
    consent.trust_file(path)
    print_text(f"Created {path} and its test {test}. Try these:")
    print_text(f"playground search {_quote_path(path)} --auto", indent=2)
    print_text(f"playground {_quote_path(path)}", indent=2)
    print_text(f"python -m pytest {quote(test)}", indent=2)


def _create_change(path: Path, of: str, typed: list[str]) -> None:
    """Write subclasses with copies of these methods. Without any, list those of the protocol."""
    from playground.catalog.catalog import load
    from playground.cli.new_change import ChangeDraft, find_method, list_methods, print_methods

    protocol = load(resolve_name(of, ("protocol",)))
    if is_program(protocol.name):
        raise BadInput(f"{of} is a program, and has no roles; edit a copy of it instead")
    if protocol.name.endswith(".py") and Path(protocol.place).parent != path.parent.resolve():
        raise BadInput(f"{path} must be in the folder of {of}, to import it")
    # A mask says why a known bug or a change cannot show in the default set-up. Mostly it is empty.
    print_warning(protocol.find_mask({}).describe(), of)
    methods = list_methods(protocol)
    if not typed:
        print_methods(methods)
        print_text(f"To create {path}, add --method with one of these, as in")
        example = f"playground new change {quote(path.with_suffix(''))} --of {quote(of)}"
        print_text(f"{example} --method {quote(methods[0].title)}", indent=2)
        return
    try:
        chosen = [find_method(methods, each) for each in typed]
    except BadInput:
        print_methods(methods)
        raise
    draft = ChangeDraft(protocol, path, chosen)
    with _create_all([path]):
        write_text(draft.write(), path)
    consent.trust_file(path)
    copied = join_words(dict.fromkeys(each.title for each in chosen))
    print_text(f"Created {path} with a copy of {copied}. Edit it, then try these:")
    settings = " ".join(f"--set {quote(each)}" for each in draft.settings)
    print_text(f"playground search {_quote_path(path)} {settings}", indent=2)
    print_text(f"playground {_quote_path(path)} {settings}", indent=2)


def _copy_programs(folder: Path) -> None:
    try:
        with _create_all([folder]):
            shutil.copytree(PROGRAMS, folder, ignore=shutil.ignore_patterns("__*"))
    except OSError as error:
        raise BadInput(f"{folder} can't be written: {_describe_copy_error(error)}") from None
    for program in folder.iterdir():
        consent.trust(program)
    print_text(f"Created {folder}, with example programs for Maelstrom's workloads. Try these:")
    correct = folder / "broadcast.py"
    faulty = folder / "broadcast_no_retry.py"
    print_text(f"playground node {quote(correct)} --workload broadcast", indent=2)
    print_text(f"playground fuzz {quote(faulty)} --workload broadcast", indent=2)


def _describe_copy_error(error: OSError) -> str:
    if error.strerror:
        return error.strerror
    # A shutil.Error has only a text for each file, such as "[Errno 28] No space left: 'path'".
    _source, _target, reason = error.args[0][0]
    return re.sub(r"^\[\w+ \d+\] |: .*", "", reason)


def _new_file_path(name: str, ending: str) -> Path:
    """Return the path of the new file. Raises BadInput if the name or the folder is unusable."""
    path = Path(name.removesuffix(ending) + ending)
    if not re.fullmatch(r"[a-z][a-z0-9_]*", path.stem):
        raise BadInput(f"{path.stem!r} is not a valid name; use a-z, 0-9 and _, as in my_ring")
    if ending == ".py":
        _check_module_name(path)
    if not path.parent.is_dir():
        raise BadInput(f"there is no folder {path.parent}")
    return path


def _check_module_name(path: Path) -> None:
    """Raise BadInput if the file would shadow a module."""
    name = path.stem
    if keyword.iskeyword(name) or name in sys.stdlib_module_names or name == "conftest":
        raise BadInput(f"{name!r} is reserved by Python; choose another name")
    other = PathFinder.find_spec(name)
    if other and Path(other.origin or "").parent != path.parent.absolute():
        raise BadInput(f"{name!r} is the name of an installed package; choose another")


def _quote_path(path: Path) -> str:
    """Quote a path so that it can't be mistaken for the name of a bundled protocol or scenario."""
    return quote(path if path.is_absolute() or path.parts[0] == ".." else f"./{path}")


def _write_scenario(path: Path, protocol: str) -> None:
    """Write a scenario that submits the workload, finishes fairly and expects the outcome."""
    from playground.catalog.catalog import load
    from playground.catalog.scenario import dump
    from playground.session.playback.outline import outline

    loaded = load(resolve_name(protocol, ("protocol",)))
    print_warning(loaded.find_mask({}).describe("file"))
    scenario = outline(loaded)
    # A scenario names a protocol file by its path from the scenario's own folder.
    if scenario.protocol.lower().endswith(".py") and not Path(scenario.protocol).is_absolute():
        with suppress(ValueError):  # on another Windows drive
            beside = os.path.relpath(Path(scenario.protocol).resolve(), path.parent.resolve())
            scenario.protocol = Path(beside).as_posix()
    scenario.title = path.stem.replace("_", " ").capitalize()
    write_text(dump(scenario), path)


@contextmanager
def _create_all(paths: Collection[Path]) -> Iterator[None]:
    """Raise BadInput if one of the paths exists. If the block fails, remove what it created."""
    for path in paths:
        if os.path.lexists(path):
            raise BadInput(f"{path} already exists; choose another name")
    try:
        yield
    except BaseException:
        for path in paths:
            with suppress(OSError):
                if path.is_dir():
                    shutil.rmtree(path)
                else:
                    path.unlink()
        raise
