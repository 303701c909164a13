"""Compares the source of a known bug with that of the role it replaces."""

from __future__ import annotations

import ast
import inspect
import sys
import textwrap
from collections.abc import Callable, Iterator, Mapping
from difflib import SequenceMatcher
from itertools import chain
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.protocol import Role
from playground.protocol.accidents.sources import parse_python
from playground.protocol.aliases import find_current_name

GAP = "…"

SHORT_LINES = 4
"""The length up to which both versions of a rule are shown whole."""


class Version(NamedTuple):
    """One version of a rule.

    name   such as "Acceptor.accept"
    place  the file and line
    lines  its source, without decorators, signature and docstring
    """

    name: str
    place: str
    lines: tuple[str, ...]


class Rule(NamedTuple):
    """A method or field of a bug, and its counterpart if the correct role has one."""

    wrong: Version
    right: Version | None
    is_field: bool

    def find_difference(self) -> tuple[list[str], list[str]]:
        """Return the lines in which the two versions differ, with GAP for common ones. If
        one version only lacks lines, a neighbouring line shows where. A line that has only moved
        comes with those that it has passed.
        """
        wrong = self.wrong.lines
        right = self.right.lines if self.right else ()
        bare = [line.strip() for line in wrong], [line.strip() for line in right]
        codes = SequenceMatcher(None, *bare, autojunk=False).get_opcodes()
        spans = [code[1:] for code in codes if code[0] != "equal"]
        sides = [{i for s in spans for i in range(s[at], s[at + 1])} for at in (0, 2)]
        if not spans or max(len(wrong), len(right)) <= SHORT_LINES:
            return [*wrong], [*right]
        if sorted(bare[0]) == sorted(bare[1]):
            sides = [set(range(spans[0][at], spans[-1][at + 1])) for at in (0, 2)]
        elif right and not all(sides):
            _, wrong_end, right_start, right_end = spans[0]
            before = wrong_end == len(wrong) or right_end == len(right)
            sides[0].add(spans[0][0] - 1 if before else wrong_end)
            sides[1].add(right_start - 1 if before else right_end)
        return _select_lines(wrong, sides[0]), _select_lines(right, sides[1])


def find_rule(originals: Mapping[type, type[Role]], run: Callable[[], None]) -> Rule | None:
    """Return the member of a bug that takes part in `run`, or None if it has no source.

    That is the first of its methods that is called, or else a field or constant that it redeclares.
    `originals` maps each class of the bug to the role whose rules it overrides.
    """
    members = {(cls, name): part for cls in originals for name, part in _list_members(cls)}
    codes = {(cls, name): _code_of(vars(cls).get(name)) for cls, name in members}
    methods = {code: key for key, code in codes.items()}
    called = [methods[code] for code in _record_calls(run) if code in methods]
    declared = [key for key, code in codes.items() if code is None]
    rules = [
        _pair_versions(members[cls, name], cls, name, originals[cls], is_field=not called)
        for cls, name in dict.fromkeys(called or declared)
    ]
    # A file may hold a copy of a method that is still unedited.
    edited = (each for each in rules if not each.right or each.right.lines != each.wrong.lines)
    return next(chain(edited, rules), None)


def _pair_versions(
    part: Version, wrong: type, name: str, right: type[Role], is_field: bool
) -> Rule:
    handlers = getattr(wrong, "handlers", {})
    events = [event for event, handler in handlers.items() if handler == name]
    counterpart = right.handlers.get(events[0], name) if events else name
    return Rule(part, _find_counterpart(part, right, counterpart), is_field)


def _record_calls(run: Callable[[], None]) -> list[CodeType]:
    calls: list[CodeType] = []

    def record(frame: FrameType, event: str, _: object) -> None:
        if event == "call":
            calls.append(frame.f_code)

    previous = sys.getprofile()
    sys.setprofile(record)
    try:
        run()
    finally:
        sys.setprofile(previous)
    return calls


def _code_of(member: Any) -> CodeType | None:
    function = getattr(member, "fget", None) or getattr(member, "__func__", member)
    return getattr(inspect.unwrap(function), "__code__", None) if callable(function) else None


def _find_counterpart(wrong: Version, role: type[Role], name: str) -> Version | None:
    """Return the version of `name` in the correct role. If that one delegates to `super()`, the
    rule is spread over several classes: return the part that the bug resembles most.
    """
    classes = (base for base in role.__mro__ if base not in Role.__mro__)
    parts: list[Version] = []
    for own, part in (member for base in classes for member in _list_members(base)):
        if find_current_name(role, own) == find_current_name(role, name):
            parts.append(part)
            if not any(f"super().{own}(" in line for line in part.lines):
                break
    words = "\n".join(wrong.lines).split()

    def measure_likeness(part: Version) -> float:
        return SequenceMatcher(None, words, "\n".join(part.lines).split()).ratio()

    return max(parts, key=measure_likeness, default=None)


def _list_members(role: type) -> Iterator[tuple[str, Version]]:
    """Yield the methods, fields and constants in the body of a class."""
    try:
        source, first = inspect.getsourcelines(role)
        file = Path(inspect.getfile(role)).name
        [parsed] = parse_python(textwrap.dedent("".join(source))).body
    except (OSError, TypeError, SyntaxError, ValueError):  # made at run time, or edited since
        return
    for member in parsed.body if isinstance(parsed, ast.ClassDef) else ():
        match member:
            case ast.FunctionDef(name=name):
                body = member.body[ast.get_docstring(member) is not None :]
            case ast.AnnAssign(target=ast.Name(id=name)) | ast.Assign(targets=[ast.Name(id=name)]):
                body = [member]
            case _:
                continue
        place = f"{file}:{first + member.lineno - 1}"
        yield name, Version(f"{role.__name__}.{name}", place, _read_lines(source, body))


def _select_lines(lines: tuple[str, ...], wanted: set[int]) -> list[str]:
    chosen: list[str] = []
    for index in sorted(wanted.intersection(range(len(lines)))):
        if chosen and index - 1 not in wanted:
            chosen.append(lines[index][: -len(lines[index].lstrip())] + GAP)
        chosen.append(lines[index])
    return textwrap.dedent("\n".join(chosen)).splitlines()


def _read_lines(source: list[str], body: list[ast.stmt]) -> tuple[str, ...]:
    """Return the source lines of these statements, without blank lines and comment lines."""
    lines = source[body[0].lineno - 1 : body[-1].end_lineno] if body else ["pass"]
    code = (line.rstrip() for line in lines if line.strip() and not line.lstrip().startswith("#"))
    return tuple(textwrap.dedent("\n".join(code)).splitlines())
