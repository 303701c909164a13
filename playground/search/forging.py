"""Derives forgeries for a protocol that does not list its own.

The space of all forgeries is too large, so they are derived from honest runs. Each message seen
there is forged from every Byzantine node, unchanged and with one part replaced: by another observed
value, by a new value, or by something that a Byzantine node has signed.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from fractions import Fraction
from functools import lru_cache, partial
from itertools import islice
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, NamedTuple, Never, Union, get_args, get_origin

from playground.core import Envelope
from playground.protocol import Map, Message, Model, Pid, Role, Signed
from playground.protocol.execution import one_of_many
from playground.protocol.roles import stack
from playground.protocol.typed_values import fields_of, list_parts, replace_part, strip_type
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.commands import AskCommand, Command, FinishCommand, RunCommand
from playground.text.errors import BadInput
from playground.text.grammar import parse
from playground.text.notation import has_fields, types_in
from playground.values import naturally, replace

MAX_VALUES = 4
"""The number of observed values to try for each part of a message."""

MAX_HONEST_STEPS = 100
"""The length of the random run in which every node receives the workload's inputs."""

MAX_CANDIDATES = 60
"""The maximum number of forgeries per message kind."""

MAX_DEPTH = 4
"""The maximum depth at which a part of a message is changed."""

UNUSED_TEXT = "Z"
"""A string that honest nodes are not expected to send."""


def derive_forgeries(session: Session, corrupt: Collection[Pid]) -> Iterator[Envelope]:
    """Yield forgeries from these Byzantine nodes or, without any, from an external attacker."""
    nodes = session.world.nodes
    seen = _list_honest_messages(session, session.world.rules.model)
    candidates = Candidates(
        [e.message for e in seen], nodes, sorted(corrupt), _literal_types(session)
    )
    keyed = dict.fromkeys(e for e in seen if one_of_many(nodes[e.dst], e.path))
    covered = {type(e.message) for e in keyed} - {type(e.message) for e in seen if e not in keyed}
    kinds = dict.fromkeys(
        k for node in nodes.values() for k in _handled_kinds(node) if k not in covered
    )
    for kind in kinds:
        usual = {e.src for e in seen if type(e.message) is kind}
        messages = list(candidates.messages(kind))
        for src in naturally(corrupt or usual or nodes):
            for dst, node in nodes.items():
                if dst != src and dst not in corrupt and kind in _handled_kinds(node):
                    made = (Envelope(src, dst, message) for message in messages)
                    yield from (e for e in made if not session.world.rules.accesses(e))
    inner = dict.fromkeys(_forge_in_instances(keyed, corrupt, candidates))
    yield from (e for e in inner if not session.world.rules.accesses(e))


def _forge_in_instances(
    seen: Collection[Envelope], corrupt: Collection[Pid], candidates: Candidates
) -> Iterator[Envelope]:
    """Yield forgeries for layers with many instances, such as one per log slot.

    They are variants of the messages that the Byzantine node sent to each instance in honest runs.
    For a message kind that it did not send there, other nodes' messages are used.
    """
    usual = {(e.src, e.dst, e.path, type(e.message)) for e in seen}
    for e in (e for e in seen if e.dst not in corrupt):
        for src in naturally(corrupt or [e.src]):
            if src == e.src or (src, e.dst, e.path, type(e.message)) not in usual:
                yield from (
                    Envelope(src, e.dst, m, path=e.path) for m in candidates.variants(e.message)
                )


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
    for crowd in ((), tuple(session.world.nodes)):
        run = Session(session.protocol, session.setup, model)
        for line in workload(run):
            ask = parse(line)
            assert isinstance(ask, AskCommand)
            _try_commands(run, *(replace(ask, pid=pid) for pid in crowd or [ask.pid]))
        _try_commands(
            run, RunCommand("random", MAX_HONEST_STEPS, seed=1) if crowd else FinishCommand()
        )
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
    """Generates candidate values for each type: observed ones first, then new ones."""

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
        self._seen: dict[Any, dict[Any, None]] = {}
        self._values: dict[tuple[Any, int], list[Any]] = {}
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
        return (
            self._seen.get(kind) or (isinstance(kind, UntypedField) and self._seen.get(Any)) or ()
        )

    def _record_value(self, kind: Any, value: Any) -> None:
        if isinstance(kind, UntypedField):
            self._seen.setdefault(Any, {})[value] = None
        known = self._seen.setdefault(kind, {})
        if value not in known:
            known[value] = None
            for part in value_parts(kind, value):
                self._record_value(part.kind, part.value)

    def _mutate(self, kind: Any, seen: Iterable[Any], depth: int) -> Iterator[Any]:
        """Yield values with one part changed, taking the parts in round-robin order."""
        changed = [
            [part.put(value) for value in self.values(part.kind, depth - 1)]
            for whole in (seen if depth else ())
            for part in value_parts(kind, whole)
        ]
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
        if origin is Literal:
            return args
        if kind is Any or isinstance(kind, UntypedField):
            seen = set(self._observed_values(kind))
            return [w for words in self._words if seen.intersection(words) for w in words]
        if kind in (int, Fraction):
            return [kind(1 + max((v for v in self._seen.get(kind, ())), default=0))]
        if Signed in (kind, origin):
            observed = self.values(args[0] if args else Any, depth - 1)
            return [Signed(body, sender) for sender in self._corrupt for body in observed]
        if isinstance(kind, type) and issubclass(kind, Enum):
            return list(kind)
        if has_fields(kind) and kind not in self._seen:
            return self._build_records(kind, depth)
        simple: dict[Any, tuple[Any, ...]] = {
            bool: (False, True), str: (UNUSED_TEXT,), NoneType: (None,), None: (None,),
            Map: (Map(),), frozenset: (frozenset(),), tuple: ((),) if Ellipsis in args else (),
        }  # fmt: skip
        return simple.get(origin or kind, ())

    def _build_records(self, kind: type[Any], depth: int) -> Iterator[Any]:
        """Build a record of a kind that was never observed, from candidate field values."""
        fields = {name: self.values(part, depth - 1) for name, part in _field_types(kind).items()}
        if all(fields.values()):
            yield kind(**{name: values[0] for name, values in fields.items()})


def value_parts(kind: Any, value: Any) -> list[ValuePart]:
    """Return the parts of a value that a forger may change: not the keys of a map, nor the signer
    of a `Signed[...]`.
    """
    kind = strip_type(value, kind)
    if kind is Never or isinstance(value, Role):
        return []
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
