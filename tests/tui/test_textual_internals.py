"""Textual's private API is used in one module only."""

import re
import sys
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

import playground

ROOT = Path(playground.__file__).parent
INTERNALS = ROOT / "tui/textual_internals.py"
SOURCES = {
    path: path.read_text(encoding="utf-8")
    for package in ("tui", "web")  # an import contract keeps Textual out of the others
    for path in (ROOT / package).rglob("*.py")
}
MEMBER = re.compile(r"(?:def |self\.|\n    )(_[a-z]\w*)")
"""A private name that a class defines or uses on itself."""

OURS = {name for p, source in SOURCES.items() if p != INTERNALS for name in MEMBER.findall(source)}
UNRELATED = {"_exit", "_replace", "_ignores"}  # of `os`, named tuples and roles


@cache
def members_in(module: str) -> set[str]:
    return set(MEMBER.findall(Path(str(sys.modules[module].__file__)).read_text(encoding="utf-8")))


def private_uses(path: Path) -> Iterator[str]:
    """Yield the private names of Textual that a module imports, accesses or overrides."""
    source = SOURCES[path]
    for statement in re.findall(r"(?:from|import) textual[^(\n]*(?:\([^)]*)?", source):
        yield from re.findall(r"\b_[a-z]\w*", statement)
    yield from set(re.findall(r'(?:\.|attr\(.*, ")(_[a-z]\w*)', source)) - OURS - UNRELATED
    module = ".".join(path.relative_to(ROOT.parent).with_suffix("").parts)
    for name, body in re.findall(r"\nclass (\w+)\((.*(?:\n(?!\w).*)*)", source):
        if "wasm" not in path.parts:  # those modules need a browser
            for base in getattr(import_module(module), name).__mro__:
                if base.__module__.startswith("textual"):
                    yield from members_in(base.__module__).intersection(MEMBER.findall(body))


def test_no_other_module_uses_a_private_name_of_textual() -> None:
    others = SOURCES.keys() - {INTERNALS}
    assert not {f"{path.name}: {name}" for path in others for name in private_uses(path)}


@pytest.mark.parametrize(
    "name", ["_xterm_parser", "_compositor", "_writer_thread", "_fatal_error", "_size_updated"]
)
def test_the_sweep_finds_imports_attributes_and_overrides(name: str) -> None:
    assert name in set(private_uses(INTERNALS))
