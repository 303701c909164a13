"""Which methods of a role some code may call, read from its bytecode.

Tracing lines is slow, so coverage traces a handler only while it may still reach a line that has
not run. The analysis goes by names: a method may call every method whose name occurs in its code.
It must never miss a callee. So it gives up if `self` is passed on, or if an attribute may run code
that it can't read.
"""

from __future__ import annotations

import dis
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import pairwise
from types import CodeType, FunctionType

from playground.protocol import Role
from playground.protocol.function_parts import list_names_used, read_closure

_GENERATED_METHODS = frozenset(
    {"__init__", "__eq__", "__hash__", "__repr__", "__replace__", "__annotate_func__"}
)
"""What `dataclass` adds to a class, and the function with its annotations (Python 3.14)."""

_IMPLICIT_METHODS = frozenset({"__getattr__", "__getattribute__", "__setattr__"})

_ATTRIBUTE_OPERATIONS = frozenset({"LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR", "STORE_ATTR"})

_CELL_OPERATIONS = frozenset({"MAKE_CELL", "LOAD_CLOSURE"})
"""The operations that hand a variable to a nested function, whose code is examined too."""


def list_attributes(role: type[Role]) -> Iterator[tuple[str, object]]:
    """Yield what a role's own and inherited class bodies define, with the getter of a property."""
    for base in role.__mro__:
        for name, value in () if base in Role.__mro__ else vars(base).items():
            if name not in _GENERATED_METHODS:
                plain = type(value) is property and value.fset is None
                yield name, value.fget if plain else value


def find_callees(
    role: type[Role], method: str, holders: Iterable[str] = ()
) -> list[FunctionType] | None:
    """Return every method of a role that may run when this one is called, or None if that is not
    certain. It is certain as long as `self` is used only to name its attributes, and none of them
    is among the `holders`: the fields that hold other roles, such as layers.
    """
    unvisited = list(list_attributes(role))
    visible = dict(reversed(unvisited))  # what each name means on an instance
    names = {method, *_IMPLICIT_METHODS}
    super_names = set[str]()  # the names in methods that use `super`

    # An overridden definition in a base class can be reached only through `super`.
    def is_named(name: str, value: object) -> bool:
        is_overridden = value is not visible[name]
        return name in (super_names if is_overridden else names)

    callees: list[FunctionType] = []
    while named := [attribute for attribute in unvisited if is_named(*attribute)]:
        unvisited = [attribute for attribute in unvisited if attribute not in named]
        for _, value in named:
            if _may_hide_calls(value):
                return None
            if isinstance(value, FunctionType):
                callees.append(value)
                used = set(list_names_used(value.__code__))
                names.update(used)
                if "super" in used:
                    super_names.update(used)
    return callees if names.isdisjoint({"blank", *holders}) else None  # `blank` runs `initially`


def _may_hide_calls(attribute: object) -> bool:
    """Return whether an attribute of a class may call methods that its own code does not name."""
    if isinstance(attribute, FunctionType):
        code = attribute.__code__
        # The first parameter is `self`. A wrapper with only `*args` has no name for it.
        return not code.co_argcount or _is_passed_on(code.co_varnames[0], code)
    is_descriptor = hasattr(attribute, "__get__")
    return is_descriptor and not isinstance(attribute, staticmethod | classmethod)


@lru_cache(maxsize=1024)
def _is_passed_on(variable: str, code: CodeType) -> bool:
    """Return whether code uses a variable for anything but access to an attribute."""
    # `self.x += 1` copies `self` before it loads the attribute.
    steps = [i for i in dis.get_instructions(code) if i.opname not in ("COPY", "EXTENDED_ARG")]
    for step, following in pairwise(steps):
        if step.opcode in (*dis.haslocal, *dis.hasfree) and step.opname not in _CELL_OPERATIONS:
            # Since Python 3.13, one instruction may load two variables.
            *first, last = step.argval if isinstance(step.argval, tuple) else [step.argval]
            accessed = following.opname in _ATTRIBUTE_OPERATIONS
            if variable in first or (last == variable and not accessed):
                return True
    return any(_is_passed_on(variable, c) for c in code.co_consts if isinstance(c, CodeType))


def find_names(functions: Iterable[object], methods: Sequence[FunctionType] = ()) -> set[str]:
    """Return the global and attribute names in the code of these functions, of the functions that
    they refer to, and of those among `methods` that they name.
    """
    pending = list(functions)
    seen = set[object]()
    names = set[str]()
    while pending:
        function = pending.pop()
        if isinstance(function, FunctionType) and function not in seen:
            seen.add(function)
            used = set(list_names_used(function.__code__))
            names |= used
            pending += map(function.__globals__.get, used)
            pending += [method for method in methods if method.__name__ in used]
            pending += read_closure(function).values()
    return names
