"""Worlds that differ only by the names of interchangeable nodes count as one.

The nodes of a role are put in the order of what can be said of each without names: its state, and
the messages from it and to it.  Where two look alike their order is left as it is, so some worlds
that are the same are still told apart: that costs a little time, and no violation is missed.
Whether the protocol really treats these nodes alike is sampled here, and verified in
`detection.py`; properties are asked under other names, too.  Every counterexample is replayed
with the true names.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import combinations, pairwise, permutations

from playground.core import (
    Action,
    Crash,
    Forge,
    World,
)
from playground.core.crash_bounds import members as nodes_of
from playground.protocol import Pid
from playground.protocol.roles import stack, variables
from playground.search.errors import Mismatch, SearchError, Unlike
from playground.search.packed.history import WithHistory
from playground.search.packed.networks import Memo, Move, PackedBag, Seen, Table
from playground.search.packed.space import Space
from playground.search.symmetry.renaming import (
    Names,
    renamed,
    renamed_action,
    renamed_body,
    renamed_envelope,
)
from playground.values import text


def members(start: World, role: str) -> tuple[Pid, ...]:
    """The nodes of a role, by its name.  Raises SearchError if there are not two."""
    found = nodes_of(start, role)
    if len(found) < 2:
        roles = sorted({type(node).__name__ for node in start.nodes.values()})
        raise SearchError(
            f"there are no two nodes of a role {role} to be interchanged; there are "
            f"{', '.join(roles)}"
        )
    return found


TRIALS = 1_000
"""In so many worlds it is tried whether nodes can really change places."""

SMALL = 4
"""Properties are asked under all orders of so many names; of more, with any two of them swapped."""

SAMPLES = 20_000
"""A larger group is trusted once about so many worlds have been renamed to check it."""


def obstacle(space: Space) -> str:
    """Why no nodes can be interchanged here; "" if some may."""
    if space.fifo:
        return "nodes can only be interchanged where links keep no order"
    if any(part._makers for node in space.start.nodes.values() for _, part in stack(node)):
        return "nodes can't be interchanged where layers come in many instances"
    return ""


def clients(space: Space) -> set[Pid]:
    return {space.pids[i] for i in space.owners} | space.start.programs.keys()


class Symmetry:
    """The worlds of a space modulo the names of some nodes, which the user says are alike."""

    trials = TRIALS

    def __init__(self, space: Space, pids: Sequence[Pid]) -> None:
        if why := obstacle(space):
            raise SearchError(why)
        if asked := [pid for pid in pids if pid in clients(space)]:
            raise SearchError(f"{asked[0]} is asked something, and so differs from the others")
        self.space = space
        network = space.network.below if isinstance(space.network, WithHistory) else space.network
        assert isinstance(network, PackedBag)
        self._network = network
        self._group = tuple(pids)
        self._looks = [Memo(partial(self._number, pid)) for pid in pids]
        self._numbers: dict[str, int] = {}
        self._moved: dict[tuple[Pid, ...], list[Memo]] = {}
        self._fresh = -1
        self._places = range(len(pids))
        self._concerning: list[tuple[int, Memo]] = []
        self._own: list[int] = []
        self._rest = 0
        self._tried = set[tuple[int, int, tuple[Action, ...]]]()
        self._situations = set[tuple[int, int]]()
        self._others = self._other_orders()
        self._samples = 0
        self._compare(space.first)

    def canonical(self, world: int) -> int:
        """The one that stands for all that differ by names."""
        if self._fresh != self._network.kinds:
            self._refresh()
        order = self._order(world)
        return world if order is None else self._renamed(world, order)

    def images(self, world: int) -> list[int]:
        """The same world under other names."""
        return [self._by_names(world, order) for order in self._others]

    def verify(self) -> Iterator[None]:
        """Make the checks that `advance` has left for later; yields where there may be a break."""
        return iter(())

    def improvise(self, node: int) -> None:
        """As that of a space."""
        self.space.improvise(node)

    def _other_orders(self) -> list[tuple[Pid, ...]]:
        if len(self._group) <= SMALL:
            return list(permutations(self._group))[1:]
        return [self._swapped(a, b) for a, b in combinations(self._group, 2)]

    def _swapped(self, a: Pid, b: Pid) -> tuple[Pid, ...]:
        return tuple({a: b, b: a}.get(pid, pid) for pid in self._group)

    def _refresh(self) -> None:
        """Which bits are whose, now that there are new kinds of messages."""
        space, network = self.space, self._network
        self._fresh = network.kinds
        own = [b.mask | g.mask for b, g in zip(space.bodies, space.ghosts, strict=True)]
        self._own = [mask | inbox for mask, inbox in zip(own, network.inbox, strict=True)]
        self._concerning = [
            (self._own[space.pids.index(pid)] | network.sent_by(pid), looks)
            for pid, looks in zip(self._group, self._looks, strict=True)
        ]
        self._own.append(space.history)
        self._rest = ~0
        for mask in self._own:
            self._rest &= ~mask

    def advance(self, worlds: Iterable[int], table: Table, seen: Seen, new: list[int]) -> int:
        """As that of a network."""
        network, canonical = self.space.network, self.canonical
        known: set[int] = set()  # by other names
        count = 0
        for world in worlds:
            if self._samples > SAMPLES and len(self._group) > SMALL:
                self.trials, self._others = 0, []
            for mask, situations in table:
                if self.trials and world & mask not in situations and self._is_novel(world):
                    self.trials -= 1
                    self._compare(world)
                steps = situations[world & mask]
                count += len(steps)
                for step in steps:
                    after = network.after(world, step)
                    if after in seen or after in known:
                        continue
                    known.add(after)
                    if not network.guard & after:  # else the caller sees the overflow
                        after = canonical(after)
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count

    def _is_novel(self, world: int) -> bool:
        """May something happen to a node here that has not yet happened to it in this state?"""
        space, before = self.space, len(self._tried)
        for i, body in enumerate(space.bodies):
            bits = world & space.mask(i)
            if (i, bits) not in self._situations:
                self._situations.add((i, bits))
                self._tried.add((i, body.of(bits), ()))  # for the end of a round
                self._tried |= {(i, body.of(bits), m.actions) for m in space.local_moves(i, bits)}
        return len(self._tried) > before

    def _compare(self, world: int) -> None:
        """Raises Unlike if two neighbours of the group can't change places: if something else
        may happen then, or the nodes begin otherwise."""
        after = self.space.after
        moves = [move for move in self.space.moves(world) if _is_plain(move)]
        for a, b in pairwise(self._group):
            order = self._swapped(a, b)
            other = self._by_names(world, order)
            others = [move for move in self.space.moves(other) if _is_plain(move)]
            reached = {after(other, move) for move in others}
            expected = {self._by_names(after(world, move), order) for move in moves}
            if expected != reached or (world == self.space.first != other):
                role = type(self.space.start.nodes[a]).__name__
                said = f"{a} and {b} can't be interchanged, though each is a {role}"
                raise Unlike(f"{said}: by each other's names they do something else", (a, b))

    def _by_names(self, world: int, order: tuple[Pid, ...]) -> int:
        self._samples += 1
        if self._fresh != self._network.kinds:
            self._refresh()
        return self._renamed(world, order)

    def path(self, seen: Seen, world: int, last: Move | None) -> tuple[Action, ...]:
        """The actions that lead there from the start, by the names that the nodes have in it."""
        worlds = [world]
        while (before := seen[worlds[-1]]) is not None:
            worlds.append(before)
        worlds.reverse()
        true: Names = self._inverse(self._order(self.space.first))
        actions: list[Action] = []
        for before, after in pairwise(worlds):
            move, reached = self._move(before, after)
            actions += (renamed_action(action, true) for action in move.actions)
            back = self._inverse(self._order(reached))
            true = {pid: true.get(back.get(pid, pid), back.get(pid, pid)) for pid in self._group}
        if last is not None:
            actions += (renamed_action(action, true) for action in last.actions)
        return tuple(actions)

    def _move(self, before: int, after: int) -> tuple[Move, int]:
        for move in self.space.moves(before):
            reached = self.space.after(before, move)
            if self.canonical(reached) == after:
                return move, reached
        raise Mismatch("a step of the search can't be found again")

    def _order(self, world: int) -> tuple[Pid, ...] | None:
        """Which member comes first, second, ...; None if they stand in that order already."""
        looks = [look[world & mask] for mask, look in self._concerning]
        if looks == sorted(looks):
            return None
        return tuple([self._group[k] for k in sorted(self._places, key=looks.__getitem__)])

    def _number(self, pid: Pid, bits: int) -> int:
        """Of how a node looks."""
        return self._numbers.setdefault(self._look(pid, bits), len(self._numbers))

    def _look(self, pid: Pid, bits: int) -> str:
        """What can be said of a node without names."""
        space, i = self.space, self.space.pids.index(pid)
        names = dict.fromkeys(self._group, "\x00other") | {pid: "\x00this"}
        body = space.body(i, bits)
        seen = space.ghost[i].facts[space.ghosts[i].of(bits)]
        messages = sorted(
            text((renamed(e.src, names), renamed(e.dst, names), renamed(e.message, names)))
            for e in self._network.contents(bits)
        )
        fields = tuple(value for _, value, _ in variables(body.role))
        state = text(renamed(fields, names)), sorted(map(text, renamed(body.timers, names)))
        facts = [sorted(text(renamed(f, names)) for f in kind) for kind in seen]
        times = body.clock, sorted(map(text, renamed(body.due, names)))
        return repr((state, body.down, body.fuse, times, facts, messages))

    def _renamed(self, world: int, order: tuple[Pid, ...]) -> int:
        """The first of the order takes the first name, and so on."""
        parts = self._moved.get(order)
        if parts is None:
            names = self._names(order)
            parts = self._moved[order] = [
                *(Memo(partial(self._part, i, names)) for i in range(len(self.space.pids))),
                Memo(partial(self._story, names)),
            ]
        result = world & self._rest
        for mask, part in zip(self._own, parts, strict=True):
            result += part[world & mask]
        return result

    def _names(self, order: tuple[Pid, ...]) -> Names:
        return dict(zip(order, self._group, strict=True))

    def _part(self, i: int, names: Names, bits: int) -> int:
        """A node, what was seen of it and the messages for it, under other names."""
        space = self.space
        j = space.pids.index(names.get(space.pids[i], space.pids[i]))
        body = renamed_body(space.body(i, bits), space.behaviour.bodies[j][0].role, names)
        seen = space.ghost[i].facts[space.ghosts[i].of(bits)]
        facts = tuple(frozenset(renamed(f, names) for f in kind) for kind in seen)
        part = space.body_id(space.behaviour.body_id(j, body)) << space.bodies[j].at
        part += space.ghost[j].number(facts) << space.ghosts[j].at
        return self._network.put(
            part, [renamed_envelope(e, names) for e in self._network.contents(bits)]
        )

    def _story(self, names: Names, bits: int) -> int:
        return self.space.with_told(0, renamed(self.space.told(bits), names))

    def _inverse(self, order: tuple[Pid, ...] | None) -> Names:
        """From the names after a renaming to those before it."""
        return {} if order is None else dict(zip(self._group, order, strict=True))


def _is_plain(move: Move) -> bool:
    """A crash in the middle of a step cuts off what goes to the last names."""
    return not any(
        isinstance(a, Forge) or (isinstance(a, Crash) and a.after is not None) for a in move.actions
    )
