"""Reads annotations, and reduces the many spellings of a type to one normal form.

Only `typed_values` uses this module. A type in normal form is one of these:

    Any                          also for whatever cannot be resolved
    a class                      NoneType for None
    Literal[...]                 without None
    tuple[A, B], tuple[A, ...], frozenset[A], Map[K, V]      always with their arguments
    Signed[A]                    or another generic record; the bare class if all arguments are Any
    Annotated[A, marks]          only with `MARKS`, and never around a union or None
    A | B                        flat, with at most one Literal, and with None last
"""

import builtins
import sys
import typing
from collections import ChainMap, abc
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from types import GenericAlias, NoneType, UnionType
from typing import (
    Annotated,
    Any,
    ForwardRef,
    Literal,
    NewType,
    TypeVar,
    Union,
    get_args,
    get_origin,
)

from playground.protocol.events import deadline, moment, ranked
from playground.protocol.type_checking import find_guarded_names
from playground.protocol.written_types import read_annotations
from playground.values import Map, names_of

MARKS = ("pid", ranked, moment, deadline)
"""The metadata of `Annotated` that has a meaning here."""

# States are immutable, so a field holds one of our collections, whichever kind it declares.
_SEQUENCES = (list, abc.Sequence, abc.MutableSequence)
_SETS = (frozenset, set, abc.Set, abc.MutableSet)
_MAPS = (Map, dict, abc.Mapping, abc.MutableMapping)
_ITERABLES = (abc.Iterable, abc.Collection, abc.Container)


@dataclass(frozen=True)
class Scope:
    """What the names in an annotation mean.

    owner      the class, function or alias in which the annotation is written
    variables  the types, in normal form, for which type variables stand
    expanding  the aliases and quoted annotations that enclose it, to detect recursion
    is_strict  an undefined name raises NameError, and does not count as Any
    """

    owner: Any = None
    variables: Mapping[Any, Any] = Map()
    expanding: tuple[Any, ...] = ()
    is_strict: bool = False

    def __getitem__(self, name: str) -> Any:
        """Look up a name for `eval`. An unknown one is Any, so the types around it survive."""
        parameters = {each.__name__: each for each in getattr(self.owner, "__type_params__", ())}
        module = sys.modules.get(getattr(self.owner, "__module__", ""))
        global_names = getattr(self.owner, "__globals__", None) or getattr(module, "__dict__", {})
        members = getattr(self.owner, "__dict__", {})
        for names in (parameters, global_names, vars(builtins), members):
            if name in names:
                return names[name]
        guarded = find_guarded_names(module) if module else {}
        return guarded[name] if self.is_strict else guarded.get(name, Any)


def read_own(scope: Scope) -> dict[str, Any]:
    """Return the types that a function or the body of a class declares, by name."""
    written = read_annotations(scope.owner)
    return {name: normalise(annotation, scope) for name, annotation in written.items()}


def read_inherited(kind: Any) -> dict[str, Any]:
    """Return the types that a class and its bases declare. `kind` may be `Box[int]`."""
    cls = get_origin(kind) or kind
    variables = {cls: _bind(cls, get_args(kind))}
    for each in cls.__mro__:  # a class precedes its bases, so its own variables are known
        scope = Scope(each, variables.get(each, {}))
        for base in vars(each).get("__orig_bases__", ()):
            arguments = [normalise(argument, scope) for argument in get_args(base)]
            variables.setdefault(get_origin(base), _bind(get_origin(base), arguments))
    declared: dict[str, Any] = {}
    for each in reversed(cls.__mro__):
        declared |= read_own(Scope(each, variables.get(each, {})))
    return declared


def normalise(annotation: Any, scope: Scope) -> Any:
    """Return the normal form of an annotation. Where a type contains itself, it has Any."""
    origin = get_origin(annotation) or annotation
    args = get_args(annotation)
    if isinstance(annotation, ForwardRef):
        # For `Later[int]`, Python keeps the text of `Later`, and `int` under a name of its own.
        parts = getattr(annotation, "__extra_names__", None)
        return _expand_quoted(annotation.__forward_arg__, scope, parts)
    if isinstance(annotation, str):
        return _expand_quoted(annotation, scope)
    if type(origin).__name__ == "TypeAliasType":  # of `typing` or of `typing_extensions`
        return _expand_alias(origin, args, scope)
    if isinstance(annotation, TypeVar):
        return _expand_variable(annotation, scope)
    if isinstance(annotation, NewType):
        return normalise(annotation.__supertype__, Scope(annotation, expanding=scope.expanding))
    if origin in (Annotated, typing.Final, Literal, Union, UnionType):
        return _normalise_form(origin, args, scope) if args else Any
    if isinstance(origin, type):
        return _normalise_class(annotation, scope)
    if annotation is typing.Self and isinstance(scope.owner, type):
        return scope.owner
    if annotation is typing.LiteralString:
        return str
    return NoneType if annotation is None else Any


def list_members(kind: Any) -> tuple[Any, ...]:
    """Return the members of a union, or else the type itself."""
    return get_args(kind) if get_origin(kind) in (Union, UnionType) else (kind,)


def split_marks(kind: Any) -> tuple[Any, tuple[Any, ...]]:
    """Return a type without its marks, and the marks."""
    if get_origin(kind) is Annotated:
        return kind.__origin__, kind.__metadata__
    return kind, ()


def _expand_quoted(source: str, scope: Scope, parts: dict[str, Any] | None = None) -> Any:
    if source in scope.expanding:
        return Any
    names: Any = scope
    try:
        annotation = eval(source, {}, ChainMap(parts or {}, names))
    except Exception as error:  # any expression may stand there, and Python never evaluates it
        if scope.is_strict and isinstance(error, NameError):
            raise
        return Any
    return normalise(annotation, replace(scope, expanding=(*scope.expanding, source)))


def _expand_alias(alias: Any, args: tuple[Any, ...], scope: Scope) -> Any:
    """Return the value of a `type` statement, with its parameters replaced by `args`."""
    if alias in scope.expanding:
        return Any
    try:
        value = alias.__value__
    except Exception:  # noqa: BLE001 - the author's expression is evaluated only now
        return Any
    arguments = [normalise(argument, scope) for argument in args]
    variables = dict(zip(alias.__type_params__, arguments, strict=False))
    return normalise(value, Scope(alias, variables, (*scope.expanding, alias)))


def _expand_variable(variable: TypeVar, scope: Scope) -> Any:
    """Return the type for which a variable stands, or else the widest that it allows."""
    if variable in scope.variables:
        return scope.variables[variable]
    try:
        allowed = variable.__constraints__ or [variable.__bound__ or Any]
    except Exception:  # noqa: BLE001 - the bound in `class Box[T: Bound]` is evaluated only now
        return Any
    inner = replace(scope, variables={**scope.variables, variable: Any})  # a bound may name it
    return _unite(normalise(each, inner) for each in allowed)


def _bind(generic: Any, arguments: Iterable[Any]) -> dict[Any, Any]:
    return dict(zip(getattr(generic, "__parameters__", ()), arguments, strict=False))


def _normalise_form(form: Any, args: tuple[Any, ...], scope: Scope) -> Any:
    """Return the normal form of `Annotated[...]`, `Literal[...]`, a union or `Final[...]`."""
    if form is Annotated:
        return _add_marks(normalise(args[0], scope), args[1:])
    if form is Literal:
        return _unite(NoneType if value is None else _make_literal([value]) for value in args)
    return _unite(normalise(member, scope) for member in args)  # Final is a union of one


def _normalise_class(annotation: Any, scope: Scope) -> Any:
    """Return the normal form of a class, which may have arguments."""
    cls: Any = get_origin(annotation) or annotation
    args = [each if each is ... else normalise(each, scope) for each in get_args(annotation)]
    first = args[0] if args else Any
    if cls is tuple:
        is_bare = not hasattr(annotation, "__args__")  # unlike `tuple[()]`
        is_open = is_bare or any(map(_is_unpacked, get_args(annotation)))
        return GenericAlias(tuple, (Any, ...) if is_open else tuple(args))
    if cls in _SEQUENCES:
        return GenericAlias(tuple, (first, ...))
    if cls in _SETS:
        return GenericAlias(frozenset, first)
    if cls in _MAPS:
        return GenericAlias(Map, (first, args[1] if len(args) > 1 else Any))
    if cls in _ITERABLES:
        return _unite([GenericAlias(tuple, (first, ...)), GenericAlias(frozenset, first)])
    return _normalise_record(cls, args)


def _normalise_record(cls: Any, args: list[Any]) -> Any:
    """Return the normal form of a class that is no collection. Only a record keeps arguments."""
    is_structural = getattr(cls, "_is_protocol", False) or typing.is_typeddict(cls)
    if is_structural or cls in (object, abc.Hashable):
        return Any
    has_fields = names_of(cls) is not None or hasattr(cls, "_fields")
    return cls[tuple(args)] if has_fields and set(args) - {Any} else cls


def _is_unpacked(argument: Any) -> bool:
    """Check for an argument that stands for several, as in `tuple[Pid, *tuple[int, ...]]`."""
    return get_origin(argument) is typing.Unpack or getattr(argument, "__unpacked__", False)


def _add_marks(kind: Any, metadata: tuple[Any, ...]) -> Any:
    """Put the known marks among `metadata` on each member of a type other than None."""
    members = []
    for member in list_members(kind):
        plain, own = split_marks(member)
        words = [each for each in (*own, *metadata) if isinstance(each, str)]
        marks = [mark for mark in MARKS if mark in words]
        is_marked = marks and plain is not NoneType
        members.append(Annotated[plain, *marks] if is_marked else plain)
    return _unite(members)


def _unite(kinds: Iterable[Any]) -> Any:
    """Return the union of types that are in normal form."""
    members = [member for kind in kinds for member in list_members(kind)]
    values = [value for each in members if get_origin(each) is Literal for value in get_args(each)]
    merged = [_make_literal(values) if get_origin(each) is Literal else each for each in members]
    merged.sort(key=lambda member: member is NoneType)
    union: Any = Union
    return union[tuple(merged)]


def _make_literal(values: Iterable[Any]) -> Any:
    literal: Any = Literal
    return literal[tuple(values)]
