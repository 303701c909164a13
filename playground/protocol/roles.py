"""Roles: the state and the event handlers of a node."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import MISSING, dataclass, field, fields
from itertools import islice
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar, dataclass_transform, overload
from warnings import warn

from playground.protocol.aliases import find_handler_name, keyword_alias, link_members
from playground.protocol.crypto import Signed, Tagged
from playground.protocol.events import (
    CancelTimer,
    Choice,
    Choose,
    Effect,
    Emit,
    Event,
    Input,
    Message,
    Output,
    Path,
    Pid,
    Request,
    RestartTimer,
    Send,
    SetTimer,
    Tick,
    Timer,
    Write,
    dotted,
)
from playground.protocol.fields import GIVEN, First, assigned_in, first_value, is_given
from playground.protocol.fields import layer as layer
from playground.protocol.fields import stable as stable
from playground.protocol.handlers import Heard, own_handlers
from playground.protocol.handlers import upon as upon
from playground.protocol.mutable import check_defaults
from playground.values import UNFIXED_TYPES, Instant, Map, fixed, naturally

# Protocol files may import these from here.  Their module imports this one, so they load lazily.
if TYPE_CHECKING:
    from playground.protocol.nodes import Ask as Ask
    from playground.protocol.nodes import Layers as Layers
    from playground.protocol.nodes import Nodes as Nodes
    from playground.protocol.nodes import majority as majority
    from playground.protocol.nodes import pids as pids
else:

    def __getattr__(name: str) -> Any:
        if name not in ("Ask", "Layers", "Nodes", "majority", "pids"):
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from playground.protocol import nodes

        return getattr(nodes, name)


R = TypeVar("R", bound="Role")
B = TypeVar("B")
Needs = str | Callable[..., str]

_MUTABLE_TYPES: dict[type[Any], str] = {
    list: "a tuple",
    dict: "a Map",
    set: "a frozenset",
    bytearray: "bytes",
}


_OVERRIDABLE_NAMES = frozenset({"blank", "choose", "original", "restart_timer", "volatile_fields"})
"""Names that a subclass may redefine, because some earlier versions of Role did not have them."""


@dataclass_transform()
class _Record:
    __slots__ = ("__dict__", "_clock", "_effects", "_hash", "_original")

    _clock: Instant
    _original: Signed[Any]
    _effects: list[Effect] | None
    _hash: int

    def __init_subclass__(cls) -> None:
        for name in _OVERRIDABLE_NAMES.intersection(cls.__annotations__).difference(vars(cls)):
            setattr(cls, name, field())  # else the method would be its default
        check_defaults(cls)
        with link_members(cls):
            dataclass(eq=True, unsafe_hash=True)(cls)


class Role(_Record):
    """The base class of every kind of process.

    A field without a default is a constant. A field with a plain default is volatile and is reset
    by a crash; one declared with `stable(...)` survives. Fields hold immutable values, and only the
    node's own handlers may assign them.
    """

    pid: Pid
    handlers: ClassVar[dict[type[Event], str]] = {}
    stable_fields: ClassVar[frozenset[str]] = frozenset()
    volatile_fields: ClassVar[dict[str, Any]] = {}  # the plain defaults that a crash restores
    layers: ClassVar[tuple[str, ...]] = ()
    __hidden__: ClassVar[frozenset[str]] = frozenset()  # fields that are never shown or saved
    _first_values: ClassVar[dict[str, First]] = {}
    _assigned: ClassVar[frozenset[str]] = frozenset()  # fields that methods assign
    _given: ClassVar[tuple[str, ...]] = ()  # variables that setup() initialises
    _makers: ClassVar[dict[str, Callable[[Any, Any], Any]]] = {}  # factories of `layers()` fields
    _requested: ClassVar[frozenset[str]] = frozenset()  # `layers()` that no message creates
    _over: ClassVar[dict[str, str]] = {}  # the transport of each layer that has one
    _hears: ClassVar[dict[Heard, str]] = {}  # handlers for the outputs of a named layer
    _ignores: ClassVar[frozenset[Pid]] = frozenset()  # nodes to which a traitor sends nothing

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        cls.stable_fields = frozenset(f.name for f in fields(cls) if "stable" in f.metadata)
        declared = fields(cls)
        cls.volatile_fields = {
            f.name: f.default
            for f in declared
            if f.default is not MISSING and f.name not in cls.stable_fields
        }
        own = assigned_in(vars(cls))
        cls._assigned |= own
        cls._given = tuple(f.name for f in declared if is_given(f, cls._assigned))
        for f in declared:
            if f.name in own and f.name in cls._given and "given" not in f.metadata:
                problem = f"{cls.__name__}.{f.name} is assigned, so it is not a constant: declare"
                warn(f"{problem} {f.name}: ... = from_setup(), or give it a default", stacklevel=2)
        firsts = {f.name: first_value(f, f.name in cls._given) for f in declared}
        cls._first_values = {name: first for name, first in firsts.items() if first}
        below = {f.name: f.metadata for f in fields(cls) if "layer" in f.metadata}
        cls.layers = tuple(below)
        cls._makers = {name: how["layer"] for name, how in below.items() if how["layer"]}
        cls._requested = frozenset(n for n in cls._makers if not below[n]["on_message"])
        cls._over = {name: how["over"] for name, how in below.items() if how["over"]}
        hears: dict[Heard, str] = {}
        for base in reversed(cls.__mro__):
            for heard, name in own_handlers(base, cls._makers).items():
                hears[heard] = find_handler_name(cls, base, name)
        cls.handlers = {event: name for (of, event), name in hears.items() if not of}
        cls._hears = {heard: name for heard, name in hears.items() if heard[0]}
        cls._check_names()
        cls.__hash__ = _hash  # type: ignore[method-assign, assignment]

    @classmethod
    def _check_names(cls) -> None:
        """Raise TypeError for a name that shadows a Role method or refers to an unknown layer."""
        for name in (*cls.names(), *own_handlers(cls, cls._makers).values()):
            if name not in _OVERRIDABLE_NAMES and callable(getattr(Role, name, None)):
                problem = (
                    f"needs another name: every Role has a {name}()"  # `start` would run unasked
                )
                raise TypeError(f"{cls.__name__}.{name} {problem}")
        for name in (*cls._over.values(), *(of for of, _ in cls._hears)):
            if name not in cls.layers:
                raise TypeError(f"{cls.__name__} has no layer {name!r}")

    @classmethod
    def names(cls) -> tuple[str, ...]:
        """Return the field names in declaration order."""
        return tuple(f.name for f in fields(cls))

    @classmethod
    def variables(cls) -> tuple[str, ...]:
        """Return the names of the fields that can change, in declaration order."""
        return tuple(cls._first_values)

    def blank(self) -> dict[str, Any]:
        """Return the initial value of each variable, as after a crash that also loses the disk."""
        initial = erased(self)
        return {name: getattr(initial, name) for name in self.variables()}

    def start(self) -> None:
        """Initialise the node. Called once, when the system starts."""

    def recover(self) -> None:
        """Resume after a crash. Called on recovery, after the volatile fields have been reset."""

    def send(self, message: Message, to: Pid | Iterable[Pid]) -> None:
        """Send a message to one node, or to several in the order of their names. A node handles a
        message to itself immediately after the current handler.
        """
        effects = self._require_handler(Message, message)
        if isinstance(to, str):
            effects.append(Send(to, message))
        else:
            pids = sorted(to)
            if len(pids) > 8:  # natural order is slow, and rarely differs for fewer nodes
                pids = naturally(pids)
            effects.extend([Send(pid, message) for pid in pids])

    @overload
    def request(self, layer: str, asked: Input | Tick) -> None: ...
    @overload
    def request(self, layer: str, key: Any, asked: Input, /) -> None: ...
    def request(self, layer: str, *given: Any, asked: Any = None) -> None:
        """Pass an input to a lower layer, which handles it immediately after this handler.

        If the layer has many instances, `key` selects one. Passing `Tick()` to a round-based layer
        ends its round.
        """
        *key, event = given if asked is None else (*given, asked)
        effects = (
            self._require_handler()
            if isinstance(event, Tick)
            else self._require_handler(Input, event)
        )
        if layer not in self.layers or len(key) != (layer in self._makers):
            like = f"({layer!r}, {'key, ' * (layer in self._makers)}{type(event).__name__}(...))"
            known = ", ".join(self.layers) or "none"
            raise TypeError(f"the layers are {known}; call self.request{like}")
        effects.append(Request(layer, event, tuple(key)))

    def set_timer(self, timer: Timer, after: Instant | int = 0) -> None:
        """Set a timer. In a timed model it fires `after` this long on the local clock; otherwise it
        may fire at any time.
        """
        effects = self._require_handler(Timer, timer)
        effects.append(SetTimer(timer, Instant(after)) if after else SetTimer(timer))

    def restart_timer(self, timer: Timer) -> None:
        """Restart the live schedule's countdown of a running timer, without adding a crash point.

        This never moves a deadline on the node's local clock; for that, call `set_timer` again.
        """
        self._require_handler(Timer, timer).append(RestartTimer(timer))

    def choose(self, *options: Choice) -> None:
        """Make a nondeterministic choice, such as a coin toss or a gossip partner.

        One of the options is the node's next event. The user or a seed picks it; a search tries
        all.
        """
        if not options:
            raise ValueError("choose() needs at least one option")
        for option in options:
            self._require_handler(Choice, option)
        self._require_handler().append(Choose(options))

    def local_time(self) -> Instant:
        """Return the time on the local clock. Requires the timing model "timed"."""
        self._require_handler()
        clock: Instant | None = getattr(self, "_clock", None)
        if clock is None:
            raise AttributeError(f"{self.pid} has no clock: timing is not timed")
        return clock

    def cancel_timer(self, timer: Timer) -> None:
        """Cancel a timer, if it is set."""
        self._require_handler(Timer, timer).append(CancelTimer(timer))

    def output(self, output: Output) -> None:
        """Report an output to the layer above."""
        self._require_handler(Output, output).append(Emit(output))

    def original(self) -> Signed[Any]:
        """Return the message being handled with its sender's signature, to store or forward. The
        message class must be declared with `signed=True`.
        """
        self._require_handler()
        original: Signed[Any] | None = getattr(self, "_original", None)
        if original is None:
            raise AttributeError(f"{self.pid} has not just received a signed message")
        return original

    def sign(self, body: B) -> Signed[B]:
        """Sign a value. Any node can verify the signature, even after forwarding."""
        return Signed(body, self.pid)

    def tag(self, body: Any, to: Iterable[Pid]) -> Tagged:
        """Authenticate a value with one MAC per node in `to`; only that node can verify it."""
        return Tagged(body, self.pid, frozenset(to))

    def _require_handler(self, kind: type[Any] = object, given: object = None) -> list[Effect]:
        if self._effects is None:
            raise AttributeError(f"{self.pid} can only act inside its own handlers")
        if not isinstance(given, kind):
            raise TypeError(f"{given!r} is not an instance of {kind.__name__}, such as Hello()")
        return self._effects

    def __post_init__(self) -> None:
        _effects_slot.__set__(self, None)
        state = self.__dict__
        if given := Map((name, state[name]) for name in self._given):
            state[GIVEN] = given
        state.update((name, Map()) for name in self._makers)
        _reset(self, [name for name in self._first_values if name not in state])

    def __getstate__(self) -> dict[str, Any]:
        """Omit the cached hash, which differs between processes."""
        return self.__dict__

    def __setstate__(self, state: dict[str, Any]) -> None:
        self.__dict__.update(state)
        _effects_slot.__set__(self, None)

    def __setattr__(self, name: str, value: Any) -> None:
        state = self.__dict__
        if type(value) in UNFIXED_TYPES:
            value = fixed(value)
        if name not in state:  # the constructor sets each field once
            if hasattr(self, "_effects"):
                hint = f"declare it with a type, as in {name}: int = 0"
                raise AttributeError(f"{type(self).__name__} declares no field {name!r}; {hint}")
        else:
            effects = getattr(self, "_effects", None)
            if effects is None:
                raise AttributeError(f"{self.pid} can only change inside its own handlers")
            if name in self.stable_fields and state[name] != value:
                if effects and type(effects[-1]) is Write:
                    effects[-1].values[name] = value
                else:
                    effects.append(Write({name: value}))
        if type(value) in _MUTABLE_TYPES:
            raise _mutable_field_error(self, name, value)
        state[name] = value


_dict_slot: Any = vars(_Record)["__dict__"]
_effects_slot: Any = vars(_Record)["_effects"]
_hash_slot: Any = vars(_Record)["_hash"]
_clock_slot: Any = vars(_Record)["_clock"]
_original_slot: Any = vars(_Record)["_original"]


def _mutable_field_error(node: Role, name: str, value: object) -> TypeError:
    kind = type(value)
    problem = f"a {kind.__name__} is mutable; use {_MUTABLE_TYPES[kind]}"
    return TypeError(f"{type(node).__name__}.{name}: {problem}")


def _hash(self: Role) -> int:
    try:
        return self._hash
    except AttributeError:
        value = hash((type(self).__name__, *self.__dict__.values()))
        _hash_slot.__set__(self, value)
        return value


def awake(node: R) -> tuple[R, list[Effect]]:
    """Return a mutable copy of `node`, and the list that collects its effects."""
    copy = object.__new__(type(node))
    _dict_slot.__set__(copy, node.__dict__.copy())
    effects: list[Effect] = []
    _effects_slot.__set__(copy, effects)
    return copy, effects


def twin(node: R) -> R:
    """Return a mutable copy of a node whose handler is running. Messages and other effects of the
    copy are discarded.
    """
    copy, _ = awake(node)
    for slot in (_clock_slot, _original_slot):
        with suppress(AttributeError):  # no clock, or no signed message
            slot.__set__(copy, slot.__get__(node))
    return copy


def acted(
    node: R,
    handler: str,
    args: Iterable[Any],
    clock: Instant | None = None,
    original: Signed[Any] | None = None,
) -> tuple[R, list[Effect]]:
    """Run a handler and return the new node and its effects. Exceptions propagate."""
    copy, effects = awake(node)
    if clock is not None:
        _clock_slot.__set__(copy, clock)
    if original is not None:
        _original_slot.__set__(copy, original)
    given = tuple(args)
    plain = UNFIXED_TYPES.isdisjoint(map(type, given))
    getattr(copy, handler)(*(given if plain else map(fixed, given)))
    _effects_slot.__set__(copy, None)  # freezes the copy
    return copy, effects


def with_fields(node: R, values: dict[str, Any]) -> R:
    """Return a copy of `node` with these field values."""
    copy = object.__new__(type(node))
    copy.__dict__.update(node.__dict__)
    copy.__dict__.update(values)
    _effects_slot.__set__(copy, None)
    return copy


def renamed(node: R, names: Mapping[Pid, Pid]) -> R:
    """Return a copy of the node with node names substituted. This lets one node take part in
    several instances of a protocol, each led by a different node.
    """
    return with_fields(
        node, {name: _rename_value(held, names) for name, held in vars(node).items()}
    )


def _rename_value(value: Any, names: Mapping[Pid, Pid]) -> Any:
    match value:
        case str():
            return names.get(value, value)
        case tuple() if type(value) is tuple:
            return tuple(_rename_value(part, names) for part in value)
        case frozenset():
            return frozenset(_rename_value(part, names) for part in value)
        case Map():
            return Map((_rename_value(k, names), _rename_value(v, names)) for k, v in value.items())
        case Role():
            return renamed(value, names)
        case _:
            return value


def below(node: Role) -> list[tuple[Path, Role]]:
    """Return the layers directly below a role, each with its path."""
    found: list[tuple[Path, Role]] = []
    for name in node.layers:
        held = getattr(node, name)
        if name in node._makers:
            found += [((name, key), part) for key, part in held.items()]
        else:
            found.append(((name,), held))
    return found


def stack(node: Role) -> Iterator[tuple[Path, Role]]:
    """Yield the node and all its layers from the top down, each with its path."""
    yield (), node
    for place, lower in below(node) if node.layers else ():
        for path, part in stack(lower) if lower.layers else [((), lower)]:
            yield (*place, *path), part


def compared(before: Role, after: Role) -> Iterator[tuple[Role, Role]]:
    """Yield (before, after) for the node and each layer. A layer created in the step is paired with
    its initial state.
    """
    yield before, after
    for path, part in islice(stack(after), 1, None) if after.layers else ():
        yield layer_at(before, path) or part, part


def taker(node: Role, event: type[Event]) -> Path | None:
    """Return the path to the highest layer that handles this event type, or None."""
    if event in node.handlers:
        return ()
    return next((path for path, part in stack(node) if event in part.handlers), None)


def kinds(node: Role) -> Iterator[Role]:
    """Yield the node and, recursively, every role in its fields: its layers, and the templates from
    which it may create layers later.
    """
    yield node
    parts = [part for _, part in below(node)]
    for held in vars(node).values():
        parts += [v for v in (held.values() if isinstance(held, Map) else [held]) if _is_role(v)]
    for part in dict.fromkeys(parts):
        yield from kinds(part)


def _is_role(value: object) -> bool:
    return isinstance(value, Role)


def variables(node: Role, hidden: bool = False) -> Iterator[tuple[str, Any, bool]]:
    """Yield (name, value, is stable) for each variable. A layer's variables have dotted names."""
    for path, part in stack(node):
        prefix = f"{dotted(path)}." if path else ""
        for name in part._first_values:
            if hidden or name not in part.__hidden__:
                yield prefix + name, getattr(part, name), name in part.stable_fields


def place_of(node: Role, path: Path) -> tuple[Path, Path]:
    """Split a layer path into its first hop and the rest. The first hop is a field name, followed
    by an instance key if the field is declared with `layers()`.
    """
    steps = 2 if path[0] in node._makers else 1
    return path[:steps], path[steps:]


def layer_at(node: Role, path: Path, making: bool = True, remote: bool = False) -> Role | None:
    """Return the layer at `path`, creating it if necessary, or None if it does not exist.

    `remote` looks the layer up for a message, which may not create every kind of instance.
    """
    while path:
        (name, *key), path = place_of(node, path)
        held = getattr(node, name)
        if key:
            known = key[0] in held or not making or (remote and name in node._requested)
            held = held.get(key[0]) if known else node._makers[name](node, key[0])
            if held is None:
                return None
            if not isinstance(held, Role):
                raise TypeError(f"{type(node).__name__}.{name} must hold Roles, not {held!r}")
        node = held
    return node


def one_of_many(node: Role, path: Path) -> str:
    """Return `path` formatted as in "slots.3" if it passes through an instance of a `layers()`
    field, and "" otherwise.
    """
    rest = path
    while rest:
        (name, *key), rest = place_of(node, rest)
        if key:
            return dotted(path)
        node = getattr(node, name)
    return ""


def part_of(node: Role, path: Path) -> Role:
    """Return the layer at `path`. Raises LookupError if it does not exist."""
    part = layer_at(node, path)
    if part is None:
        raise LookupError(f"{type(node).__name__} has no layer {dotted(path)}")
    return part


def with_layer(node: R, place: Path, layer: Role) -> R:
    """Return a copy of `node` in which the direct sublayer at the path `place` is `layer`."""
    name, *key = place
    return with_fields(node, {name: getattr(node, name) | {key[0]: layer} if key else layer})


@keyword_alias("values", "write")
def written(node: R, write: Write | Mapping[str, Any], after: Role | None = None) -> R:
    """Return a copy of `node` with a disk write applied.

    `write` is a Write, or a mapping from dotted field names to values. `after` is the node at the
    end of the step; it supplies any layer that the step created and the write refers to.
    """
    if not isinstance(write, Write):
        for name, value in write.items():
            *path, last = name.split(".")
            node = written(node, Write({last: value}, tuple(path)))
        return node
    if not write.path:
        return with_fields(node, write.values)
    place, rest = place_of(node, write.path)
    made = layer_at(node if after is None else after, place)
    if made is None:  # created and discarded in the same step
        return node
    held = dict(below(node)).get(place) or erased(made)
    return with_layer(node, place, written(held, Write(write.values, rest), made))


def forgotten(node: R) -> R:
    """Return the node after a crash, with its volatile fields reset."""
    for place, lower in below(node):
        node = with_layer(node, place, forgotten(lower))
    left = with_fields(node, {})
    _reset(left, [name for name in node._first_values if name not in node.stable_fields])
    return left


def erased(node: R) -> R:
    """Return the node after a crash that also loses stable storage."""
    left = with_fields(node, dict.fromkeys(node._makers, Map()))
    for place, lower in below(left):
        left = with_layer(left, place, erased(lower))
    _reset(left, node._first_values)
    return left


def turned(node: Role, strategy: type[R]) -> R:
    """Return a copy of `node` whose class is `strategy`. It keeps its fields, and variables that
    only `strategy` declares get their initial values.
    """
    other = object.__new__(strategy)
    other.__dict__.update(node.__dict__)
    _effects_slot.__set__(other, None)
    _reset(other, [name for name in strategy._first_values if name not in other.__dict__])
    return other


def outspoken(role: type[R]) -> type[R]:
    """Return the base class of a role that was derived only to omit messages to some nodes.

    Any other role is returned unchanged.
    """
    return role.__mro__[1] if "_ignores" in vars(role) and role is not Role else role


def _reset(node: Role, names: Iterable[str]) -> None:
    """Reset variables to their initial values. The node must not be shared yet."""
    for name in names:
        value = node._first_values[name](node)
        if type(value) in _MUTABLE_TYPES:
            raise _mutable_field_error(node, name, value)
        node.__dict__[name] = value


def breaks(
    *properties: str, search: str = "", byzantine: bool = False, needs: Needs = ""
) -> Callable[[type[R]], type[R]]:
    """Declare a known bug: a subclass of a role that violates the named properties (or ids).

    It replaces its role when a scenario's setup has `bug = "<class name in snake_case>"`.

    search     options of `playground search` that find it, if `--timers 0` alone does not
    byzantine  the class models a traitor, not a mistake: its nodes count as Byzantine
    needs      settings without which it can't violate them, such as "noop=false n>=4", or a
               function from some of setup()'s arguments to such settings
    """
    if not all(isinstance(p, str) for p in properties):
        raise TypeError('@breaks needs the names of properties, as in @breaks("agreement")')

    def mark(cls: type[R]) -> type[R]:
        cls.__breaks__ = properties  # type: ignore[attr-defined]
        cls.__found_by__, cls.__needs__ = search, needs  # type: ignore[attr-defined]
        if byzantine:  # subclasses inherit it
            cls.__byzantine__ = True  # type: ignore[attr-defined]
        return cls

    return mark
