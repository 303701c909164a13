"""Derives forgeries for a protocol that does not list its own.

The space of all forgeries is too large, so they are derived from honest runs. The first few
messages of each kind seen there are forged from every Byzantine node, unchanged and with one part
replaced: by another observed value, by a new value, or by something that a Byzantine node has
signed. From Vote(1, "A") come Vote(2, "A") and Vote(1, "Z"), for example.

The candidates are capped, so their order matters: observed values come first, and the parts of a
message take turns. The list is finite and the same in every run, but it may miss an attack, so a
verdict says that the forgeries came from a fixed list.

A message goes to an *instance* if its layer exists many times in the receiver, such as once per log
slot. Other messages are sent *plainly*. Dicts with the values None serve as ordered sets.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from fractions import Fraction
from functools import lru_cache, partial
from itertools import filterfalse, islice, product
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, NamedTuple, Never, Union, get_args, get_origin

from playground.core import Envelope, World
from playground.protocol import Map, Message, Model, Pid, Role, Signed
from playground.protocol.execution import one_of_many
from playground.protocol.roles import stack
from playground.protocol.typed_values import fields_of, list_parts, replace_part, strip_type
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.commands import AskCommand, Command, FinishCommand, RunCommand
from playground.text.errors import BadInput
from playground.text.grammar import parse
from playground.text.value_types import has_fields, types_in
from playground.values import naturally, replace

MAX_VALUES = 4
"""The most observed values to try of each type, be it a kind of message or one of its parts."""

MAX_HONEST_STEPS = 100
"""The length of the random run in which every node receives the workload's inputs."""

MAX_CANDIDATES = 60
"""The most candidates of one type. Each message among them is forged on many links."""

MAX_DEPTH = 4
"""The maximum depth at which a part of a message is changed."""

UNUSED_TEXT = "Z"
"""A string that honest nodes are not expected to send."""


def derive_forgeries(session: Session, corrupt: Collection[Pid]) -> Iterator[Envelope]:
    """Yield forgeries from these Byzantine nodes or, without any, from an external attacker."""
    world = session.world
    honest = _list_honest_messages(session, world.rules.model)
    messages = [e.message for e in honest]
    candidates = Candidates(messages, world.nodes, sorted(corrupt), _literal_types(session))
    # A layer may have many instances, such as one per log slot. A forgery has to name one.
    to_instances = dict.fromkeys(e for e in honest if one_of_many(world.nodes[e.dst], e.path))
    for kind in _list_plain_kinds(world, honest, to_instances):
        usual_senders = {e.src for e in honest if type(e.message) is kind}
        # An external attacker poses as a node that sends this kind, or as any if none does.
        senders = corrupt or usual_senders or world.nodes
        yield from _forge_kind(world, kind, candidates.messages(kind), senders, corrupt)
    forged = dict.fromkeys(_forge_in_instances(to_instances, corrupt, candidates))
    yield from filterfalse(world.rules.accesses, forged)


def _list_plain_kinds(
    world: World, honest: Iterable[Envelope], to_instances: Collection[Envelope]
) -> list[type[Message]]:
    """Return the kinds that some node handles, except those that were sent only to instances."""
    sent_plainly = {type(e.message) for e in honest if e not in to_instances}
    only_to_instances = {type(e.message) for e in to_instances} - sent_plainly
    handled = dict.fromkeys(kind for node in world.nodes.values() for kind in _handled_kinds(node))
    return [kind for kind in handled if kind not in only_to_instances]


def _forge_kind(
    world: World,
    kind: type[Message],
    messages: list[Message],
    senders: Iterable[Pid],
    corrupt: Collection[Pid],
) -> Iterator[Envelope]:
    """Yield each message from each sender to every other correct node that handles its kind.
    Accesses to shared memory can't be forged.
    """
    handlers = [pid for pid, node in world.nodes.items() if kind in _handled_kinds(node)]
    for src, dst in product(naturally(senders), handlers):
        if dst != src and dst not in corrupt:
            forged = (Envelope(src, dst, message) for message in messages)
            yield from filterfalse(world.rules.accesses, forged)


def _forge_in_instances(
    seen: Collection[Envelope], corrupt: Collection[Pid], candidates: Candidates
) -> Iterator[Envelope]:
    """Yield forgeries for layers with many instances, such as one per log slot.

    They are variants of the messages that the Byzantine node sent to each instance in honest runs.
    For a message kind that it did not send there, other nodes' messages are used.
    """
    usual = {(e.src, e.dst, e.path, type(e.message)) for e in seen}
    for e in seen:
        if e.dst in corrupt:
            continue
        for src in naturally(corrupt or [e.src]):  # an external attacker poses as the real sender
            has_own_message = (src, e.dst, e.path, type(e.message)) in usual
            if src == e.src or not has_own_message:
                for message in candidates.variants(e.message):
                    yield Envelope(src, e.dst, message, path=e.path)


def _literal_types(session: Session) -> list[tuple[Any, ...]]:
    """Return the protocol's Literal types, such as ("ATTACK", "RETREAT")."""
    kinds = types_in(*session.protocol.classes.values())
    return [get_args(kind) for kind in kinds if get_origin(kind) is Literal]


def _handled_kinds(node: Role) -> list[type[Message]]:
    return [e for _, part in stack(node) for e in part.handlers if issubclass(e, Message)]


@lru_cache(maxsize=1)  # they are the same for every choice of traitors
def _list_honest_messages(session: Session, model: Model) -> list[Envelope]:
    """Return the messages of honest nodes, in a failure-free run and in a run with contention."""
    seen: list[Envelope] = []
    for is_contended in (False, True):
        run = Session(session.protocol, session.setup, model)
        for line in workload(run):
            ask = parse(line)
            assert isinstance(ask, AskCommand)
            receivers = list(session.world.nodes) if is_contended else [ask.pid]
            _try_commands(run, *(replace(ask, pid=pid) for pid in receivers))
        random_steps = RunCommand("random", MAX_HONEST_STEPS, seed=1)
        _try_commands(run, random_steps if is_contended else FinishCommand())
        seen += [flight.envelope for step in run.past() for flight in step.sent]
    return seen


def _try_commands(run: Session, *commands: Command) -> None:
    """Execute commands, skipping those that are refused."""
    for command in commands:
        with suppress(BadInput):
            run.do(command)


class ValuePart(NamedTuple):
    """A part of a value: its type, its value, and a function that replaces it in the whole."""

    kind: Any
    value: Any
    put: Callable[[Any], Any]


class UntypedField(NamedTuple):
    """Stands in for the type of a field annotated as Any.

    Such values are tracked per field, because a payload may be a command in one record and a list
    of votes in another.
    """

    record: type[Any]
    name: str


class Candidates:
    """Generates candidate values for each type: observed ones first, then new ones.

    `words` are the values of each Literal type. In the methods, `kind` is a type annotation, and
    `depth` is the number of levels into a value at which parts may still be changed.
    """

    def __init__(
        self,
        observed: Iterable[Message],
        pids: Iterable[Pid],
        corrupt: Collection[Pid],
        words: Iterable[tuple[Any, ...]],
    ) -> None:
        self._pids = tuple(pids)
        self._corrupt = corrupt
        self._words = tuple(words)
        self._seen: dict[Any, dict[Any, None]] = {}  # the observed values, by type
        self._values: dict[tuple[Any, int], list[Any]] = {}  # the candidates, by type and depth
        for message in observed:
            self._record_value(type(message), message)

    def messages(self, kind: type[Message]) -> list[Message]:
        return self.values(kind, MAX_DEPTH)

    def variants(self, message: Message) -> list[Message]:
        """Return the message itself and versions of it with one part changed."""
        changed = self._mutate(type(message), [message], MAX_DEPTH)
        return list(islice(dict.fromkeys([message, *changed]), MAX_CANDIDATES))

    def values(self, kind: Any, depth: int) -> list[Any]:
        """Return candidate values of a type, observed ones first."""
        if (kind, depth) not in self._values:
            seen = list(islice(self._observed_values(kind), MAX_VALUES))
            others = self._fresh_values(kind, depth) if depth else ()
            found = dict.fromkeys([*seen, *others, *self._mutate(kind, seen, depth)])
            self._values[kind, depth] = list(islice(found, MAX_CANDIDATES))
        return self._values[kind, depth]

    def _observed_values(self, kind: Any) -> Iterable[Any]:
        """Return the values of a type that were observed in honest runs.

        For an untyped field with no observed value, return those of all untyped fields.
        """
        if isinstance(kind, UntypedField) and not self._seen.get(kind):
            kind = Any
        return self._seen.get(kind, ())

    def _record_value(self, kind: Any, value: Any) -> None:
        if isinstance(kind, UntypedField):
            self._seen.setdefault(Any, {})[value] = None
        known = self._seen.setdefault(kind, {})
        if value not in known:
            known[value] = None
            for part in value_parts(kind, value):
                self._record_value(part.kind, part.value)

    def _mutate(self, kind: Any, seen: Iterable[Any], depth: int) -> Iterator[Any]:
        """Yield values with one part changed, taking the parts in round-robin order.

        For Vote(1, "A"), the first candidate for the term comes first, then the first for the
        value, then the second for the term. So a cap on the list does not use it up on one part.
        """
        if depth == 0:
            return
        parts = [part for whole in seen for part in value_parts(kind, whole)]
        # For each part, the whole values that result from putting each candidate in its place.
        changed = [list(map(part.put, self.values(part.kind, depth - 1))) for part in parts]
        for i in range(max(map(len, changed), default=0)):
            yield from (values[i] for values in changed if i < len(values))

    def _fresh_values(self, kind: Any, depth: int) -> Iterable[Any]:
        """Return candidate values derived from the type itself, such as an integer not yet seen."""
        origin = get_origin(kind)
        args = get_args(kind)
        if origin is Annotated:
            return self._pids if "pid" in args[1:] else self.values(args[0], depth)
        if origin in (Union, UnionType):
            return [value for arm in args for value in self.values(arm, depth)]
        if kind is Any or isinstance(kind, UntypedField):
            return self._list_related_words(kind)
        if kind in (int, Fraction):
            highest = max(self._seen.get(kind, ()), default=0)
            return [kind(highest + 1)]
        if Signed in (kind, origin):
            return self._sign_values(args[0] if args else Any, depth)
        if isinstance(kind, type) and issubclass(kind, Enum):
            return list(kind)
        if has_fields(kind) and kind not in self._seen:
            return self._build_records(kind, depth)
        return _list_constants(kind)

    def _list_related_words(self, kind: Any) -> list[Any]:
        """Return the values of each Literal type of which an untyped field has held one."""
        seen = set(self._observed_values(kind))
        related = [words for words in self._words if seen.intersection(words)]
        return [word for words in related for word in words]

    def _sign_values(self, body_kind: Any, depth: int) -> list[Signed]:
        bodies = self.values(body_kind, depth - 1)
        return [Signed(body, signer) for signer in self._corrupt for body in bodies]

    def _build_records(self, kind: type[Any], depth: int) -> Iterator[Any]:
        """Build a record of a kind that was never observed, from candidate field values."""
        fields = {name: self.values(part, depth - 1) for name, part in _field_types(kind).items()}
        if all(fields.values()):
            yield kind(**{name: values[0] for name, values in fields.items()})


def _list_constants(kind: Any) -> Iterable[Any]:
    """Return all values of a type that has few, or else an empty or unused one, if it has one."""
    origin = get_origin(kind)
    if origin is Literal:
        return get_args(kind)
    if origin is tuple and Ellipsis in get_args(kind):
        return [()]
    constants: dict[Any, list[Any]] = {
        bool: [False, True],
        str: [UNUSED_TEXT],
        NoneType: [None],
        None: [None],
        Map: [Map()],
        frozenset: [frozenset()],
    }
    return constants.get(origin or kind, ())


def value_parts(kind: Any, value: Any) -> list[ValuePart]:
    """Return the parts of a value that a forger may change: not the keys of a map, nor the signer
    of a `Signed[...]`.
    """
    kind = strip_type(value, kind)
    if kind is Never or isinstance(value, Role):
        return []
    # The type and the value of the part at each place.
    if get_origin(kind) is Signed:
        parts = {"body": (get_args(kind)[0], value.body)}
    elif has_fields(type(value)):
        parts = {name: (k, getattr(value, name)) for name, k in _field_types(type(value)).items()}
    else:
        parts = {place: (k, part) for place, part, k in list_parts(value, kind)}
    places = naturally(parts) if isinstance(value, frozenset) else parts
    return [ValuePart(*parts[place], partial(replace_part, value, place)) for place in places]


def _field_types(record: type[Any]) -> dict[str, Any]:
    kinds = fields_of(record).items()
    return {name: UntypedField(record, name) if kind is Any else kind for name, kind in kinds}
