"""The `@upon` decorator, which binds a role's methods to events."""

from collections.abc import Callable, Collection
from inspect import isasyncgenfunction, iscoroutinefunction, isgeneratorfunction, unwrap
from typing import Any, Concatenate, overload

from playground.protocol.containment import point_at
from playground.protocol.events import Event, Input, Message, Output, Pid, Tick, Timer
from playground.protocol.written_types import read_signature

Heard = tuple[str, type[Event]]
"""A layer name and an event class; the name is "" for events of any origin."""


@overload
def upon[R, **P](
    event: Callable[P, Message],
) -> Callable[[Callable[Concatenate[R, Pid, P], None]], Callable[Concatenate[R, Pid, P], None]]: ...
@overload
def upon[R, **P](
    event: Callable[P, Timer] | Callable[P, Input] | Callable[P, Output] | Callable[P, Tick],
) -> Callable[[Callable[Concatenate[R, P], None]], Callable[Concatenate[R, P], None]]: ...
@overload
def upon[F: Callable[..., None]](event: type[Output], *, of: str) -> Callable[[F], F]: ...
def upon(event: Any, *, of: str = "") -> Any:
    """Declare a method as the handler of an event.

    With `@upon(Prepare)` above `def promise(self, src, n)`, the parameters are the sender and then
    the fields of the message; mypy checks that they match. A handler may have several `@upon`.

    `@upon(Decided, of="omega")` handles outputs of that layer only. If the name has many instances,
    the instance's key comes first: `@upon(Decided, of="slots")` above `def fill(self, slot,
    value)`.
    """
    if not (isinstance(event, type) and issubclass(event, Event)):
        given = getattr(event, "__name__", event)
        raise TypeError(f"@upon needs a Message, Timer or Input, as in @upon(Hello), not {given}")

    def mark(handler: Any) -> Any:
        handler.__upon__ = ((of, event), *getattr(handler, "__upon__", ()))
        return handler

    return mark


def own_handlers(role: type[Any], many: Collection[str] = ()) -> dict[Heard, str]:
    """Return the handlers that the class itself defines. `many` lists its `layers()` fields."""
    own: dict[Heard, str] = {}
    for name, handler in vars(role).items():
        for layer, event in getattr(handler, "__upon__", ()):
            if (layer, event) in own:
                problem = f"{role.__name__} handles {event.__name__} twice"
                raise point_at(TypeError(problem), handler)
            given = list(read_signature(unwrap(handler)).parameters)
            key = given[1:2] if layer in many else []  # the instance's key may have any name
            expected = _parameters(event, key)
            if given != expected:
                problem = f"{role.__name__}.{name} must take ({', '.join(expected)})"
                raise point_at(TypeError(problem), handler)
            own[layer, event] = name
    return own


def check_runnable(role: type[Any]) -> None:
    """Raise TypeError for a handler, `start` or `recover` whose body a call would not execute."""
    for name in (*role.handlers.values(), *role._hears.values(), "start", "recover"):
        handler = getattr(role, name)
        if iscoroutinefunction(handler) or isasyncgenfunction(handler):
            problem = "is declared with `async def`, so it never runs; remove `async`"
        elif isgeneratorfunction(handler):
            problem = "contains `yield`, so it never runs; call self.send() or self.output()"
        else:
            continue
        raise point_at(TypeError(f"{role.__name__}.{name} {problem}"), handler)


def _parameters(event: type[Event], key: list[str]) -> list[str]:
    sender = ["src"] if issubclass(event, Message) else []
    return ["self", *key, *sender, *event.names()]
