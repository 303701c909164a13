"""Finds where the servers of a store keep its value, from what they do in a run.

No protocol declares this. A variable is a copy of the store if it behaves like one:

- it holds written values, under their keys if they have any, and only one at a time unless they
  are a set of siblings under one key, which rules out logs;
- it does not lose its value while its node is up, which rules out queues, caches and requests;
- it has held more than its own node's unanswered writes, which rules out requests that still wait;
- some server has had in it whatever a read returned, and each number whose write was acknowledged,
  which rules out terms and counters that equal a written number by chance.

The first three rules judge each role apart, and pass a variable that has held no written value, as
at a backup that no write has reached. The last judges all variables of one name together. Of the
names that remain, those with the most holders (see `_Evidence`) are kept. Where a server's copies
disagree, as a tentative and a committed value do, its value is unknown.

For example, if A and then B are written to a register, and a read returns B:

    variable  its values at a server       verdict
    value     None, A, B                   a copy
    stamped   (0, None), (1, A), (2, B)    a copy: a written value may be part of another
    log       (), (A,), (A, B)             refuted: it holds two values at once
    pending   None, A, None, B, None       refuted: it loses its value
    first     None, A                      no copy: it never holds B, which was read
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from playground.core import World
from playground.protocol import Pid, Role
from playground.protocol.consistency.history import History
from playground.protocol.role import variables
from playground.values import parts_of
from playground.views.grouping import group_by
from playground.views.partitions import list_servers

Contents = frozenset[tuple[Hashable, Any]]
"""Pairs of a key and a value. A register's only key is None."""

_Variable = tuple[type[Role], str]
"""A role, and the name of one of its variables."""


@dataclass
class _Evidence:
    """What one variable of a role has held in a run.

    holders     the servers at which it has held more than their own unanswered writes
    is_refuted  it has held too much, or has lost its value
    """

    holders: set[Pid] = field(default_factory=set)
    held: set[tuple[Hashable, Any]] = field(default_factory=set)
    is_refuted: bool = False

    @property
    def may_be_copy(self) -> bool:
        """Whether it passes the first three rules."""
        has_only_requests = bool(self.held) and not self.holders
        return not (self.is_refuted or has_only_requests)


class Store:
    """The copies of a store in a run. `worlds` are its states, and `history` its operations.

    A store `has_keys` if the run uses more than one, or the caller knows that it `names_keys`.
    """

    def __init__(self, worlds: Sequence[World], history: History, names_keys: bool) -> None:
        writes = [op for op in history if op.f == "write"]
        self._written = frozenset((op.key, op.value) for op in writes)
        self._keys = {key for key, _ in self._written}
        self.has_keys = names_keys or len({op.key for op in history}) > 1
        self._unanswered = {(op.process, (op.key, op.value)) for op in writes if op.outcome != "ok"}
        required = _find_required(history, self._written)
        self._copies = _choose_copies(self._gather_evidence(worlds), required)

    def read(self, node: Role) -> Contents | None:
        """Return what a server stores, or None if that is unknown."""
        own = (value for name, value, _ in variables(node) if (type(node), name) in self._copies)
        copies = set(map(self._read_copy, own))
        return copies.pop() if len(copies) == 1 else None

    def _read_copy(self, variable: Any) -> Contents | None:
        """Return the contents of a variable that is a copy of the store.

        A plain value counts even if nobody wrote it, since the store may have begun with it. It
        is the value of a register, whose only key is None.
        """
        if isinstance(variable, str | int | float) and variable != "":
            return frozenset({(None, variable)})
        return self._read_written_contents(variable)

    def _gather_evidence(self, worlds: Sequence[World]) -> dict[_Variable, _Evidence]:
        """Observe each server's variables in every state. Losing a value in a crash is allowed."""
        found: dict[_Variable, _Evidence] = defaultdict(_Evidence)
        nodes: dict[Pid, Role] = {}  # as last observed; most steps leave a node as it is
        filled: dict[Pid, set[str]] = defaultdict(set)
        servers = list_servers(worlds[0]) | list_servers(worlds[-1])
        for world in worlds:
            for pid in servers:
                if pid in world.down:
                    filled[pid].clear()
                elif world.nodes[pid] is not nodes.get(pid):
                    nodes[pid] = world.nodes[pid]
                    self._observe(pid, nodes[pid], found, filled[pid])
        return found

    def _observe(
        self, pid: Pid, node: Role, found: Mapping[_Variable, _Evidence], filled: set[str]
    ) -> None:
        """Note what a node's variables hold. Those in `filled` have held a value before.

        A variable's contents are one of:

            some pairs  it holds written values, and its name is added to `filled`
            empty       it holds none, which refutes it only if it is in `filled`
            None        it holds more than a copy could, which refutes it
        """
        for name, value, _ in variables(node):
            evidence = found[type(node), name]
            if evidence.is_refuted:
                continue
            contents = self._read_written_contents(value)
            if contents:
                filled.add(name)
                evidence.held |= contents
                if any((pid, pair) not in self._unanswered for pair in contents):
                    evidence.holders.add(pid)
            elif contents is None or name in filled:  # it holds too much, or has lost its value
                evidence.is_refuted = True

    def _read_written_contents(self, variable: Any) -> Contents | None:
        """Return the written values in a variable, or None if it has more than a copy could.

        A register's value is the variable itself, and a key's is its entry in a map. Only an entry
        may be a set of concurrent versions, with one value each.
        """
        contents: set[tuple[Hashable, Any]] = set()
        for key in self._keys:
            if key is None:
                entry = variable
            elif isinstance(variable, Mapping):
                entry = variable.get(key)
            else:
                continue
            is_siblings = key is not None and isinstance(entry, frozenset)
            for version in entry if is_siblings else [entry]:
                pairs = set(_walk_written_parts(key, version, self._written))
                if len(pairs) > 1:
                    return None
                contents |= pairs
        return frozenset(contents)


def _find_required(history: History, written: Contents) -> Contents:
    """Return the values that a copy must have held: the read ones, and acknowledged numbers."""
    returned = written & {(op.key, op.result) for op in history if op.f == "read"}
    acknowledged = (op for op in history if op.f == "write" and op.outcome == "ok")
    numbers = {(op.key, op.value) for op in acknowledged if isinstance(op.value, int | float)}
    return returned | numbers


def _choose_copies(found: Mapping[_Variable, _Evidence], required: Contents) -> set[_Variable]:
    """Return the variables whose name most servers use, among those that have held these values."""
    possible = [variable for variable, evidence in found.items() if evidence.may_be_copy]
    holders_by_name: dict[str, int] = {}
    for name, namesakes in group_by(lambda variable: variable[1], possible).items():
        held = {pair for variable in namesakes for pair in found[variable].held}
        count = sum(len(found[variable].holders) for variable in namesakes)
        if count and required <= held:
            holders_by_name[name] = count
    most = max(holders_by_name.values(), default=0)
    return {(role, name) for role, name in possible if holders_by_name.get(name) == most}


def _walk_written_parts(
    key: Hashable, value: Any, written: Collection[tuple[Hashable, Any]]
) -> Iterator[tuple[Hashable, Any]]:
    """Yield the written values that a value is, or has as parts, as beside a timestamp."""
    if isinstance(value, bool) or not isinstance(value, Hashable):  # True would equal 1
        return
    if (key, value) in written:
        yield key, value
    elif (fields := parts_of(value)) is not None:
        for part in fields.values():
            yield from _walk_written_parts(key, part, written)
    elif isinstance(value, tuple):
        for part in value:
            yield from _walk_written_parts(key, part, written)
