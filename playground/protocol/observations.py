"""Ghost history: what an observer of a run remembers, though no node may see it.

An observation is a fold over the steps of a run.  A property names those that it needs, so a search
carries no others.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from operator import attrgetter, itemgetter
from typing import Any, ClassVar, Generic, TypeVar, overload

from playground.protocol.aliases import keyword_alias
from playground.protocol.channels import said
from playground.protocol.events import (
    Crashed,
    Decision,
    Effect,
    Emit,
    Event,
    Indicate,
    Input,
    Message,
    Output,
    Path,
    Pid,
    Request,
    Timer,
)
from playground.protocol.roles import Role, compared, taker
from playground.values import Record

I = TypeVar("I", bound=Input)
O = TypeVar("O", bound=Output)
M = TypeVar("M", bound=Message)
F = TypeVar("F")
Told = tuple[tuple[Pid, Any], ...]


class NodeStep(Record):
    """One reaction of one node."""

    pid: Pid
    event: Event | None  # None: it started, or recovered
    before: Role
    after: Role
    effects: Iterable[Effect]
    restarted: tuple[Timer, ...] = ()  # by `restart_timer`


Happening = NodeStep
"""The name of NodeStep in version 0.1."""

_accepts_happening = keyword_alias("happening", "node_step")


@dataclass(frozen=True)
class Observation(Generic[F]):
    """A set of facts that only grows: (pid, fact) for each fact seen so far."""

    kind: type[Any] | tuple[type[Any], ...]

    none: ClassVar[Any] = frozenset()
    """What has been seen when nothing has happened."""

    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        """The facts that one reaction adds."""
        raise NotImplementedError

    @_accepts_happening
    def grow(self, facts: Any, node_step: NodeStep) -> Any:
        """The facts seen after one more reaction."""
        new = self.see(node_step)
        return facts.union(new) if new and not facts.issuperset(new) else facts


@dataclass(frozen=True)
class _Between(Observation[F]):
    """What passes between a node and its user, or between the layer called `of` and the role above
    it; if many layers have that name, each event comes with the key of its layer."""

    of: str = ""

    def asked(self, node_step: NodeStep) -> list[Any]:
        event = node_step.event
        if not self.of:
            return [event]
        path = taker(node_step.before, type(event)) if isinstance(event, Input) else None
        found = [_keyed(path[1:], event)] if path and path[0] == self.of else []  # by the user
        requests = [e for e in node_step.effects if type(e) is Request]
        return found + [_keyed(e.key, e.input) for e in requests if e.layer == self.of]

    def told(self, node_step: NodeStep) -> list[Any]:
        if not self.of:
            return [e.output for e in node_step.effects if type(e) is Emit]
        found = []
        for effect in node_step.effects:
            if type(effect) is Indicate and effect.layer == self.of:
                found.append(_keyed(effect.key, effect.output))
            elif type(effect) is Emit and effect.of[:1] == (self.of,):
                found.append(_keyed(effect.of[1:], effect.output))
        return found

    def fits(self, fact: Any) -> bool:
        return isinstance(fact[-1] if type(fact) is tuple else fact, self.kind)


def _keyed(key: Path, event: Event | None) -> Any:
    return (*key, event) if key else event


class Trace(_Between[F]):
    """What was asked and told, in order: the history of a service, as its clients see it."""

    none: ClassVar[Any] = ()

    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        heard = [*self.asked(node_step), *self.told(node_step)]
        if self.of and type(node_step.event) is Crashed:
            heard.append(node_step.event)
        return [(node_step.pid, e) for e in heard if self.fits(e)]

    @_accepts_happening
    def grow(self, facts: Any, node_step: NodeStep) -> Any:
        new = self.see(node_step)
        return self.longer(facts, new) if new else facts

    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        """What has been told when this has been told, too."""
        return (*told, *news)


class _Traces(Trace[F]):
    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        return tuple(sorted((*told, *news), key=itemgetter(0)))  # keeps the order of each node


@dataclass(frozen=True)
class _Inputs(_Between[F]):
    inner: bool = True

    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        asked = self.asked(node_step)
        if self.inner and not self.of:
            asked += [e.input for e in node_step.effects if type(e) is Request]
        return [(node_step.pid, i) for i in asked if self.fits(i)]


@dataclass(frozen=True)
class _Outputs(_Between[F]):
    inner: bool = True

    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        told = self.told(node_step)
        if self.inner and not self.of:
            told += [e.output for e in node_step.effects if type(e) is Indicate]
        return [(node_step.pid, o) for o in told if self.fits(o)]


class _Sent(Observation[F]):
    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        sends: list[Any] = [said(e) for e in node_step.effects]
        return [(node_step.pid, m) for m in sends if isinstance(m, self.kind)]


@dataclass(frozen=True)
class _Ever(Observation[F]):
    fields: tuple[str, ...]

    @_accepts_happening
    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, F]]:
        look: Any = attrgetter(*self.fields)
        return [
            (node_step.pid, look(now))
            for was, now in compared(node_step.before, node_step.after)
            if isinstance(now, self.kind) and look(now) != look(was)
        ]


class InFlight(Observation[F]):
    """Messages on their way.  They are in the network, so there is nothing to remember."""

    @_accepts_happening
    def grow(self, facts: Any, node_step: NodeStep) -> Any:
        return facts


def in_flight(kind: type[M]) -> InFlight[M]:
    """The messages of this kind that are on their way, for `system.in_flight`."""
    return InFlight(kind)


@overload
def inputs(kind: type[I], *, inner: bool = True) -> Observation[I]: ...
@overload
def inputs(kind: type[I], of: str) -> Observation[Any]: ...
def inputs(kind: type[I], of: str = "", inner: bool = True) -> Observation[Any]:
    """Every input of this kind that was ever asked: (whom, input).  With `of` only what was asked
    of the layer of that name: (whom, (key, input)), if many layers have it; with `inner=False` only
    what was asked of the node as a whole."""
    return _Inputs(kind, of, inner)


@overload
def outputs(kind: type[O], *, inner: bool = True) -> Observation[O]: ...
@overload
def outputs(kind: type[O], of: str) -> Observation[Any]: ...
def outputs(kind: type[O], of: str = "", inner: bool = True) -> Observation[Any]:
    """Every output of this kind that was ever told, also by nodes that are down now.  With `of`
    only what the layer of that name told: (who, (key, output)), if many layers have it; with
    `inner=False` only what left the node."""
    return _Outputs(kind, of, inner)


def sent(kind: type[M]) -> Observation[M]:
    """Every message of this kind that a node really sent (a forgery is not): (sender, message)."""
    return _Sent(kind)


def trace(*kinds: type[Event], of: str = "") -> Trace[Any]:
    """Every input and output of these kinds, in the order in which they happened: (pid, event).
    With `Crashed` among them it also says when nodes went down.

    With `of` it is the history of the layer of that name, as the role above it sees it; if many
    layers have that name, each event comes with the key of its layer: (pid, (key, event))."""
    return Trace(kinds, of)


def traces(*kinds: type[Event], of: str = "") -> Trace[Any]:
    """The same node by node, each in its own order.  Which of two nodes came first is not told, so
    a search has far fewer histories to tell apart."""
    return _Traces(kinds, of)


def ever(role: type[Role], *fields: str) -> Observation[Any]:
    """Every value that a handler ever gave to this field, or to these: (pid, value), or
    (pid, (value, value, ...)) with the values that they had together."""
    for field in fields:
        if field not in role.variables():
            raise TypeError(f"{role.__name__} has no variable {field!r} to observe")
    return _Ever(role, fields)


def granted(observation: Observation[Any], sees: Iterable[Observation[Any]]) -> None:
    """Raises LookupError if a property looks at facts that it does not name: it would not be asked
    again when they change."""
    if observation not in sees:
        raise LookupError("it looks at facts that its `sees` does not name, as in sees=[votes]")


def decisions(observed: Iterable[Observation[Any]]) -> list[Observation[Any]]:
    """Those of them that see what was decided; [] if nothing is to be decided."""
    return [o for o in observed if _decides(o.kind)]


def _decides(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, Decision)
