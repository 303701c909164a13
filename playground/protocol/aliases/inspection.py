"""Facts about the members of a class: their kind, their parameters, and the names that they use.

A *member* is whatever a class body holds under a name: a method, a property, a dataclass `Field`
or a plain default. Uses are read from bytecode, so they need no source.
"""

from __future__ import annotations

import dis
from collections.abc import Iterator
from dataclasses import MISSING, Field
from inspect import get_annotations, signature, unwrap
from itertools import pairwise
from numbers import Number
from types import CodeType
from typing import Any, NamedTuple

_ATTRIBUTE_LOADS = ("LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR")

_SKIPPED_INSTRUCTIONS = ("EXTENDED_ARG", "COPY")
"""These may stand between an object and its attribute: `self.x += 1` copies `self`."""


class Use(NamedTuple):
    """A method's use of a member: `self.name`, or else `super().name` or `Base.name`."""

    name: str
    is_through_base: bool = False


def list_defined(cls: type) -> dict[str, Any]:
    """Return what a class body defines, with MISSING for a field that has no default."""
    # Only the descriptors that `linking` has added to the class have a `member`.
    members = {name: each for name, each in vars(cls).items() if not hasattr(each, "member")}
    return dict.fromkeys(get_annotations(cls), MISSING) | members


def can_replace(member: Any, inherited: Any) -> bool:
    """Return whether a member has the kind, parameters or type of value that an override needs.

    `limit = 5` can replace the field `limit: int = 3`, but `limit = "all"` cannot. A field without
    a default has no type to compare, so any value fits it.
    """
    is_descriptor = hasattr(member, "__get__")
    if isinstance(inherited, Field) and not is_descriptor:
        default_types = {_find_default_type(member), _find_default_type(inherited)}
        return len(default_types - {type(MISSING)}) <= 1
    if isinstance(member, property):
        if isinstance(inherited, Field):
            return inherited.default is MISSING  # included code assigns a variable, but no constant
        return isinstance(inherited, property)
    if get_code(member) is None:  # such as a `partialmethod`, whose parameters are unknown
        return is_descriptor and callable(inherited)
    if get_code(inherited) is None or isinstance(inherited, property):
        return False
    return _accepts(member, list_parameters(inherited))


def _find_default_type(member: Any) -> type:
    """Return the type of a field's default. All numbers count as one type."""
    default = member
    if isinstance(member, Field):
        factory = member.default_factory
        default = member.default if factory is MISSING else factory()
    is_number = type(default) is not bool and isinstance(default, Number)
    return Number if is_number else type(default)


def _accepts(method: Any, parameters: list[str]) -> bool:
    """Return whether a method can be called with one argument for each of these parameters."""
    arguments = parameters if isinstance(method, staticmethod) else ["self", *parameters]
    try:
        signature(get_function(method)).bind(*arguments)
    except TypeError:
        return False
    return True


def list_parameters(member: Any) -> list[str]:
    """Return the names of a method's required parameters, without `self`."""
    if get_code(member) is None:
        return []
    parameters = signature(get_function(member)).parameters.values()
    return [each.name for each in parameters if each.default is each.empty and each.name != "self"]


def get_function(member: Any) -> Any:
    """Return the function inside a property, static method or class method, or else the member."""
    return getattr(member, "fget", None) or getattr(member, "__func__", member)


def get_code(member: Any) -> CodeType | None:
    return getattr(unwrap(get_function(member)), "__code__", None)


def uses_inherited(member: Any, name: str) -> bool:
    """Return whether a method or code uses the member `name` through `super()` or a base class."""
    return Use(name, is_through_base=True) in find_uses(member)


def find_uses(member: Any) -> Iterator[Use]:
    """Yield the uses of members in a method or code, including its nested functions."""
    code = member if isinstance(member, CodeType) else get_code(member)
    if code is None:
        return
    instructions = [i for i in dis.get_instructions(code) if i.opname not in _SKIPPED_INSTRUCTIONS]
    for previous, instruction in pairwise(instructions):  # an object, and then its attribute
        if instruction.opname not in _ATTRIBUTE_LOADS:
            continue
        if instruction.opname == "LOAD_SUPER_ATTR" or _may_load_base(previous, code):
            yield Use(instruction.argval, is_through_base=True)
        elif _loads_self(previous):
            yield Use(instruction.argval)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from find_uses(constant)


def _may_load_base(instruction: dis.Instruction, code: CodeType) -> bool:
    """Return whether an instruction may be the call `super()`, or loads a capitalised name."""
    if instruction.opname == "CALL":
        return "super" in code.co_names
    return instruction.opname in ("LOAD_GLOBAL", "LOAD_ATTR") and instruction.argval[0].isupper()


def _loads_self(instruction: dis.Instruction) -> bool:
    # Newer versions of Python handle two variables in one instruction, as in LOAD_FAST_LOAD_FAST.
    has_two_variables = instruction.opname.count("FAST") == 2
    loaded = instruction.argval[-1] if has_two_variables else instruction.argval
    return bool(loaded == "self")
