"""Field declarations for roles: initial values, stable storage and layers."""

from collections.abc import Callable, Container, Mapping
from dataclasses import MISSING, Field, field
from dis import opmap
from types import FunctionType
from typing import Any

from playground.values import fixed

First = Callable[[Any], Any]
"""A function from a node to the initial value of one of its variables."""

_STORE_OPCODE = opmap["STORE_ATTR"]

GIVEN = "_given"
"""The attribute in which a node keeps the initial values that setup() passed."""


def stable[T](default: T) -> T:
    """Declare a field in stable storage, which a crash does not reset."""
    default_field: T = field(default=default, metadata={"stable": True})
    return default_field


def initially[T](first: Callable[[Any], T], kept: Callable[[Any], Any] | None = None) -> T:
    """Declare a variable whose initial value is computed from the fields above it.

    Example: `state: Value = initially(lambda self: OBJECTS[self.kind].first)`. The value is
    computed again after a crash, unless `stable` is passed as the second argument.
    """
    if not callable(first):
        raise TypeError("initially() takes a function, as in initially(lambda self: self.peers)")
    computed: T = field(
        init=False, metadata={"first": first, **_storage_metadata("initially", kept)}
    )
    return computed


def from_setup(kept: Callable[[Any], Any] | None = None, default: Any = MISSING) -> Any:
    """Declare a variable whose initial value setup() passes, as it does for constants.

    A crash restores that value, unless the field is stable: `balance: int = from_setup(stable)`.
    With a `default`, setup() may leave the field out.
    """
    return field(default=default, metadata={"given": True, **_storage_metadata("from_setup", kept)})


def layer(over: str = "") -> Any:
    """Declare a field that holds a Role as a lower layer on the same node.

    `self.request("name", ...)` passes an input down. The layer's outputs go to this role's
    `@upon(...)` handlers, or further up if there is none. The layer handles its own messages and
    timers, and crashes with the node.

    With `layer(over="tcp")` its messages travel through the transport layer `tcp`; see
    `playground.protocol.channels`.
    """
    return field(metadata={"layer": None, "over": over})


def layers(make: Callable[[Any, Any], Any], over: str = "", on_message: bool = True) -> Any:
    """Declare a field that holds any number of layer instances, each under its own key.

        slots: Map[int, Role] = layers(lambda self, slot: self.paxos)

    An instance is created on the first `self.request("slots", 3, ...)`, or on its first message
    from another node. `make` returns the instance's initial role, such as a constant that setup()
    took from another protocol. If it returns None, the instance does not exist (yet, or any more)
    and messages for it are ignored. `self.slots = self.slots.without(3)` discards an instance.

    With `on_message=False` only a request creates an instance, and earlier messages are ignored. A
    layer that counts rounds needs this: otherwise the sender would choose when its round 1 begins.

    `__layer_labels__ = {"slots": "slot {}"}` in the role names the instances on the screen.
    """
    return field(init=False, metadata={"layer": make, "over": over, "on_message": on_message})


def _storage_metadata(name: str, kept: object) -> dict[str, bool]:
    if kept not in (None, stable):
        raise TypeError(f"{name}() takes `stable` for a field on disk, not {kept!r}")
    return {"stable": True} if kept else {}


def assigned_in(body: Mapping[str, object]) -> set[str]:
    """Return the attributes that a class body's methods assign, ignoring dunder methods."""
    methods = [method for name, method in body.items() if not name.startswith("__")]
    found: set[str] = set()
    for code in [method.__code__ for method in methods if isinstance(method, FunctionType)]:
        # An instruction is two bytes: the opcode, and here the index of the attribute's name.
        instructions = zip(code.co_code[::2], code.co_code[1::2], strict=True)
        found |= {code.co_names[index] for opcode, index in instructions if opcode == _STORE_OPCODE}
    return found


def is_given(declared: Field[Any], assigned: Container[str]) -> bool:
    """Return whether a field is a variable whose initial value setup() passes.

    This holds for a `from_setup` field, and for a field without a default that a method assigns.
    """
    if "given" in declared.metadata:
        return True
    plain = declared.default is MISSING and declared.init and not declared.metadata
    return plain and declared.name in assigned


def first_value(declared: Field[Any], given: bool) -> First | None:
    """Return the function that computes a field's initial value; None for constants and layers."""
    if given:
        return lambda node: getattr(node, GIVEN)[declared.name]
    if declared.default is not MISSING:
        default = fixed(declared.default)
        return lambda node: default
    computed: First | None = declared.metadata.get("first")
    return computed
