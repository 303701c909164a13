"""The `System` that properties, measures and pictures read, however the state is stored."""

from collections.abc import Iterable, Sequence, Set
from typing import Any, NoReturn

from playground.core.network import Envelope
from playground.protocol import Message, Pid, Role
from playground.protocol.containment import NODE_LOOKUP_HINT
from playground.protocol.observations import InFlight, Observation, Trace
from playground.protocol.role import describe_other_import, list_other_imports


class SystemView:
    """Answers the queries of a `System` from five primitives, which a subclass supplies.

    Sessions, exhaustive searches and random runs store states differently, and each records what a
    property reads in order to cache its verdict. They share this class so that a property gets the
    same answers from all of them.
    """

    __slots__ = ()

    def all[R: Role](self, role: type[R]) -> Sequence[R]:
        return self._wrap_nodes(role, self._find_members(role))

    def up[R: Role](self, role: type[R]) -> Sequence[R]:
        return self._list_except(role, self.crashed(role))

    def correct[R: Role](self, role: type[R]) -> Sequence[R]:
        return self._list_except(role, self.traitors())

    def _list_except[R: Role](self, role: type[R], pids: Set[Pid]) -> Sequence[R]:
        nodes = self._find_members(role)
        return self._wrap_nodes(role, [n for n in nodes if n.pid not in pids] if pids else [*nodes])

    def _find_members[R: Role](self, role: type[R]) -> list[R]:
        """Raises TypeError if the nodes are of another import, or a property would always hold."""
        nodes = self.members(role)
        if not nodes and any(map(self.members, list_other_imports(role))):
            raise TypeError(describe_other_import(role))
        return nodes

    def seen[F](self, observation: Observation[F]) -> frozenset[tuple[Pid, F]]:
        facts: frozenset[tuple[Pid, F]] = self.recorded(observation)
        return facts

    def told[F](self, trace: Trace[F]) -> tuple[tuple[Pid, F], ...]:
        events: tuple[tuple[Pid, F], ...] = self.recorded(trace)
        return events

    def in_flight[M: Message](self, messages: InFlight[M]) -> Sequence[tuple[Pid, Pid, M]]:
        kind = messages.kind
        envelopes = self.envelopes(messages)
        return [(e.src, e.dst, e.message) for e in envelopes if isinstance(e.message, kind)]

    def __getitem__(self, key: object) -> NoReturn:
        raise TypeError(f"the system has no items; {NODE_LOOKUP_HINT}")

    def members[R: Role](self, role: type[R]) -> list[R]:
        """Return the nodes and layers of a role, in setup order."""
        raise NotImplementedError

    def crashed(self, role: type[Role]) -> Set[Pid]:
        """Return a set of crashed nodes that includes all those of this role."""
        raise NotImplementedError

    def traitors(self) -> frozenset[Pid]:
        """Return the corrupted nodes."""
        raise NotImplementedError

    def recorded(self, observation: Observation[Any]) -> Any:
        """Return the facts of an observation, or the events of a trace."""
        raise NotImplementedError

    def envelopes(self, messages: InFlight[Any]) -> Iterable[Envelope]:
        """Return all envelopes in flight, in a network's order, to a reader of `messages`."""
        raise NotImplementedError

    def _wrap_nodes[R: Role](self, role: type[R], nodes: list[R]) -> Sequence[R]:
        """Return the answer to a query for nodes. A subclass may wrap it to record reads."""
        return nodes
