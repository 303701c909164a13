"""Warns of mistakes in a protocol's file by which messages arrive and nothing happens."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import ModuleType
from warnings import warn_explicit

from playground.protocol import Message, Role
from playground.protocol.accidents.sources import name_callee, parse_python

WAIVER = b"# no handler"
"""The comment on the first line that sends a message which its receiver ignores on purpose."""


def warn_of_lost_messages(module: ModuleType, roles: Iterable[type[Role]]) -> None:
    """Warn of handlers that a namesake replaces, and of sent messages that no role handles."""
    try:
        source = Path(str(module.__file__)).read_bytes()
        nodes = list(ast.walk(parse_python(source)))
        lines = source.splitlines()
    except (OSError, SyntaxError):  # a module without a source file
        return
    shown = vars(module).setdefault("__warningregistry__", {})
    for line, message in (*_find_replaced(nodes), *_find_unhandled(module, roles, nodes)):
        if WAIVER not in lines[line - 1]:
            warn_explicit(message, UserWarning, str(module.__file__), line, registry=shown)


def _find_replaced(nodes: list[ast.AST]) -> Iterator[tuple[int, str]]:
    for role in (node for node in nodes if isinstance(node, ast.ClassDef)):
        handlers: dict[str, int] = {}
        for method in (node for node in role.body if isinstance(node, ast.FunctionDef)):
            if first := handlers.pop(method.name, None):
                problem = f"{role.name}.{method.name} replaces the handler of that name on line"
                yield method.lineno, f"{problem} {first}, which never runs; rename one of them"
            if any(name_callee(each) == "upon" for each in method.decorator_list):
                handlers[method.name] = method.lineno


def _find_unhandled(
    module: ModuleType, roles: Iterable[type[Role]], nodes: list[ast.AST]
) -> Iterator[tuple[int, str]]:
    """A message may also travel inside another one. So it counts as sent only if it is the argument
    of `send`, or if the file does nothing else with its class and has no layer to carry it.
    """
    roles, calls = list(roles), [node for node in nodes if isinstance(node, ast.Call)]
    handled = {kind.__name__ for role in roles for kind in role.handlers}
    handled |= {ast.unparse(a) for c in calls if name_callee(c) == "upon" for a in c.args}
    sent = {name_callee(a) for c in calls if name_callee(c) == "send" for a in c.args[:1]}
    hints = (getattr(n, field, None) for n in nodes for field in ("annotation", "returns"))
    plain = {call.func for call in calls} | {n for hint in hints if hint for n in ast.walk(hint)}
    mentioned = {n.id for n in nodes if isinstance(n, ast.Name) and n not in plain}
    for call in calls:
        if isinstance(vars(module).get(name_callee(call)), type):  # it may carry a message
            mentioned |= {name_callee(n) for n in ast.walk(call) if n is not call}
    for kind in vars(module).values():
        fields = vars(kind).get("__annotations__", {}) if isinstance(kind, type) else {}
        mentioned |= set(re.findall(r"\w+", str([*fields.values()])))
    is_layered = any(role.layers for role in roles)
    for call in sorted(calls, key=lambda call: call.lineno):
        kind = vars(module).get(name := name_callee(call))
        if not (isinstance(kind, type) and issubclass(kind, Message)) or name in handled:
            continue
        is_sent = name in sent or not (name in mentioned or is_layered)
        if is_sent and kind.__module__ == module.__name__:
            handled.add(name)
            yield call.lineno, f"no role handles {name}, so it has no effect; add @upon({name})"
