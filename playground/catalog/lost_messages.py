"""Warns of mistakes in a protocol's file by which messages arrive and nothing happens.

One mistake is a handler that a later method of the same name replaces. The other is a message that
is sent but has no handler. Both are found in the file's syntax tree.

Not every message needs a handler, because it may travel inside another one or through a layer. So a
message counts as sent only if it is built as the argument of `send`, or if it has no other way to
travel: the protocol has no layers, and the file does nothing with the class but build instances.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from inspect import get_annotations
from pathlib import Path
from types import ModuleType

from playground.protocol import Message, Role
from playground.protocol.accidents.sources import name_callee, parse_python
from playground.protocol.remarks import Remark

WAIVER = b"# no handler"
"""The comment on the first line that sends a message which its receiver ignores on purpose."""


def find_lost_messages(module: ModuleType, roles: Iterable[type[Role]]) -> Iterator[Remark]:
    """Find handlers that a namesake replaces, and sent messages that no role handles."""
    try:
        source = Path(str(module.__file__)).read_bytes()
        nodes = list(ast.walk(parse_python(source)))
        lines = source.splitlines()
    except (OSError, SyntaxError):  # a module without a source file
        return
    for line, *text in (*_find_replaced(nodes), *_find_unhandled(module, list(roles), nodes)):
        if WAIVER not in lines[line - 1]:
            yield Remark("definition", str(module.__file__), line, *text)


def _find_replaced(nodes: list[ast.AST]) -> Iterator[tuple[int, str, str]]:
    """Yield a line and a warning for each method that has the name of an earlier handler."""
    for role in (node for node in nodes if isinstance(node, ast.ClassDef)):
        handler_lines: dict[str, int] = {}
        for method in (node for node in role.body if isinstance(node, ast.FunctionDef)):
            if earlier := handler_lines.pop(method.name, None):
                problem = f"{role.name}.{method.name} replaces the handler of that name on line"
                yield method.lineno, f"{problem} {earlier}, which never runs", "rename one of them"
            if any(name_callee(each) == "upon" for each in method.decorator_list):
                handler_lines[method.name] = method.lineno


def _find_unhandled(
    module: ModuleType, roles: list[type[Role]], nodes: list[ast.AST]
) -> Iterator[tuple[int, str, str]]:
    """Yield a warning for each sent message without a handler, at the first line that builds it."""
    calls = [node for node in nodes if isinstance(node, ast.Call)]
    sent = {name_callee(c.args[0]) for c in calls if name_callee(c) == "send" and c.args}
    suspects = _list_own_messages(module) - _list_handled(roles, calls)
    if any(role.layers for role in roles):
        lost = suspects & sent
    else:
        used_otherwise = _list_mentioned(nodes, calls) | _list_carried(module, calls)
        lost = suspects - (used_otherwise - sent)
    for call in sorted(calls, key=lambda call: call.lineno):
        if (name := name_callee(call)) in lost:
            lost.remove(name)
            yield call.lineno, f"no role handles {name}, so it has no effect", f"add @upon({name})"


def _list_own_messages(module: ModuleType) -> set[str]:
    """Return the names of the message classes that a module defines."""
    return {
        name
        for name, kind in vars(module).items()
        if isinstance(kind, type) and issubclass(kind, Message)
        if kind.__module__ == module.__name__
    }


def _list_handled(roles: list[type[Role]], calls: list[ast.Call]) -> set[str]:
    """Return the names of the events that a role handles, or that any `@upon` in the file names."""
    handled = {event.__name__ for role in roles for event in role.handlers}
    for call in calls:
        if name_callee(call) == "upon":
            handled.update(map(ast.unparse, call.args))
    return handled


def _list_mentioned(nodes: list[ast.AST], calls: list[ast.Call]) -> set[str]:
    """Return the names that a file uses outside annotations without calling them.

    A class in `isinstance` or in a pattern, for example, shows that some code unpacks the message.
    """
    ignored: set[ast.AST] = {call.func for call in calls}
    for node in nodes:
        for field in ("annotation", "returns"):
            if annotation := getattr(node, field, None):
                ignored.update(ast.walk(annotation))
    return {node.id for node in nodes if isinstance(node, ast.Name) and node not in ignored}


def _list_carried(module: ModuleType, calls: list[ast.Call]) -> set[str]:
    """Return the names of the classes whose instances may be held by another object.

    They are built among the arguments of a constructor, or appear in the type of a field.
    """
    carried: set[str] = set()
    for call in calls:
        if isinstance(vars(module).get(name_callee(call)), type):
            carried.update(name_callee(inner) for inner in ast.walk(call) if inner is not call)
    for kind in vars(module).values():
        if isinstance(kind, type):
            # An annotation may be a type or a string. Printed, both contain the names.
            with suppress(NameError):  # Python 3.14 evaluates a library's annotations only now
                field_types = get_annotations(kind).values()
                carried.update(re.findall(r"\w+", str([*field_types])))
    return carried
