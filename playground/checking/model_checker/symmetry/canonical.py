"""Canonical forms for symmetry reduction: worlds that are equal up to renaming count as one.

If acceptors a1 and a2 are interchangeable, the world in which only a1 has promised has the same
future as that in which only a2 has, apart from the names. So each new world is renamed to a
*canonical* one before it is stored. An `order` is a permutation of the group: the k-th node in it
gets the group's k-th name. So in the group (a1, a2, a3), the order (a3, a1, a2) renames a3 to a1,
a1 to a2, and a2 to a3.

The interchangeable nodes are sorted by a signature without names: their state, and the messages
from and to them. Ties keep their order, so some equivalent worlds stay distinct; that costs a
little time but misses no violation.

The reduction is sound if renaming commutes with every step, and no property can tell the nodes
apart. There is a test for each, and every counterexample is replayed with the real names.

- Steps: for a symmetry that the user declares, `_check_commutation` tries up to MAX_TRIALS worlds,
  each of which offers a new edge. `detection.py` instead verifies every transition.
- Properties: they are also checked on a world's `images`, which are its other renamings.

In a large group, both tests end after MAX_SAMPLES renamings.

A packed world is renamed in parts: each node's bits are looked up in a cache of what they become,
and the results are added. A node's bits hold its body, its facts and its inbox (see
`packed.layout`). `seen` maps each stored world to its predecessor.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import combinations, pairwise, permutations

from playground.checking.model_checker.errors import AsymmetricNodes, CoreMismatch, SearchError
from playground.checking.model_checker.packed.history import HistoryNetwork
from playground.checking.model_checker.packed.networks import (
    Memo,
    PackedBag,
    PackedEdge,
    ParentMap,
    Table,
)
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.symmetry.renaming import (
    Names,
    rename_action,
    rename_body,
    rename_envelope,
    rename_value,
)
from playground.core import Action, Crash, Forge, World
from playground.core.crash_bounds import role_members
from playground.protocol import Pid
from playground.protocol.execution import stack
from playground.protocol.role import variables
from playground.values import text


def symmetric_nodes(start: World, role: str) -> tuple[Pid, ...]:
    """Return the nodes of a named role. Raises SearchError if there are fewer than two."""
    found = role_members(start, role)
    if len(found) < 2:
        roles = sorted({type(node).__name__ for node in start.nodes.values()})
        raise SearchError(
            f"symmetry needs at least two nodes of the role {role}; the roles are "
            f"{', '.join(roles)}"
        )
    return found


MAX_TRIALS = 1_000
"""The most worlds, besides the first, in which renaming is tested to commute with the edges."""

MAX_SMALL_GROUP = 4
"""The largest group for which properties are checked under all permutations, not just swaps."""

MAX_SAMPLES = 20_000
"""The number of test renamings after which a larger group is trusted."""


def why_inapplicable(space: Space) -> str:
    """Return why symmetry reduction does not apply to this space, or ""."""
    if space.fifo:
        return "symmetry reduction does not support FIFO links"
    if space.faults.reports != 0:
        return "symmetry reduction does not support the reports of a failure detector"
    if any(part._makers for node in space.start.nodes.values() for _, part in stack(node)):
        return "symmetry reduction does not support layers with many instances"
    return ""


def clients(space: Space) -> set[Pid]:
    """Return the nodes that receive an input, or a forgery from `Faults.extra`."""
    return {space.pids[owner] for _, owner, _ in space.extras} | space.start.programs.keys()


class Symmetry:
    """A space modulo permutations of nodes that the user has declared interchangeable."""

    trials = MAX_TRIALS  # how many more worlds to test the symmetry in

    def __init__(self, space: Space, pids: Sequence[Pid]) -> None:
        if why := why_inapplicable(space):
            raise SearchError(why)
        if asked := [pid for pid in pids if pid in clients(space)]:
            raise SearchError(f"{asked[0]} receives an input, so it differs from the others")
        self.space = space
        network = (
            space.network.below if isinstance(space.network, HistoryNetwork) else space.network
        )
        assert isinstance(network, PackedBag)
        self._network = network
        self._group = tuple(pids)
        self._places = range(len(pids))
        # For each member, the number of its signature, by the bits that the signature reads.
        self._signature_caches = [Memo(partial(self._signature_index, pid)) for pid in pids]
        self._signature_numbers: dict[str, int] = {}
        # For each order, a cache of the renamed bits for each of `_part_masks`.
        self._renamed_parts: dict[tuple[Pid, ...], list[Memo]] = {}

        # Masks, which `_refresh_masks` computes again whenever the network has a new message.
        self._messages_at_refresh = -1
        self._member_signatures: list[tuple[int, Memo]] = []  # each with the bits that it reads
        self._part_masks: list[int] = []  # the parts that are renamed: each node, then the history
        self._unrenamed_mask = 0

        # What the symmetry has been tested on. `_examined_bits` only saves listing edges again.
        self._tested_edges = set[tuple[int, int, tuple[Action, ...]]]()  # (node, state, edge)
        self._examined_bits = set[tuple[int, int]]()  # (node, the bits under its mask)
        self._image_orders = self._list_image_orders()
        self._sample_count = 0
        self._check_commutation(space.first)

    def canonical(self, world: int) -> int:
        """Return the world renamed so that the group is in the order of its signatures."""
        if self._messages_at_refresh != self._network.kinds:
            self._refresh_masks()
        order = self._canonical_order(world)
        return world if order is None else self._rename(world, order)

    def images(self, world: int) -> list[int]:
        """Return the world under the other permutations that are tested."""
        return [self._rename_sample(world, order) for order in self._image_orders]

    def verify(self) -> Iterator[None]:
        """Verify the symmetry on new transitions, yielding wherever the search may stop.

        This does nothing for a declared symmetry; `DetectedSymmetry` overrides it.
        """
        return iter(())

    def stop_caching(self, node: int) -> None:
        self.space.stop_caching(node)

    def _list_image_orders(self) -> list[tuple[Pid, ...]]:
        """Return the orders to test: all but the identity or, in a large group, all swaps."""
        if len(self._group) <= MAX_SMALL_GROUP:
            return list(permutations(self._group))[1:]
        return [self._swap(a, b) for a, b in combinations(self._group, 2)]

    def _swap(self, a: Pid, b: Pid) -> tuple[Pid, ...]:
        return tuple({a: b, b: a}.get(pid, pid) for pid in self._group)

    def _refresh_masks(self) -> None:
        """Recompute each node's bit masks after new messages have appeared."""
        space = self.space
        network = self._network
        self._messages_at_refresh = network.kinds
        own = [b.mask | g.mask for b, g in zip(space.body_fields, space.fact_fields, strict=True)]
        self._part_masks = [mask | inbox for mask, inbox in zip(own, network.inbox, strict=True)]
        self._member_signatures = [
            (self._part_masks[space.pids.index(pid)] | network.sent_by(pid), signatures)
            for pid, signatures in zip(self._group, self._signature_caches, strict=True)
        ]
        self._part_masks.append(space.history)
        self._unrenamed_mask = ~0
        for mask in self._part_masks:
            self._unrenamed_mask &= ~mask

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        """Expand these worlds like `PackedBag.advance`, and canonicalise their successors.

        The unseen ones are added to `seen` and `new`. Return the number of transitions.
        """
        network = self.space.network
        canonical = self.canonical
        known: set[int] = set()  # successors before canonicalisation, so that each has it once
        count = 0
        for world in worlds:
            if self._sample_count > MAX_SAMPLES and len(self._group) > MAX_SMALL_GROUP:
                self.trials = 0  # a large group has many swaps, so it is trusted from here on
                self._image_orders = []
            for mask, cache in table:
                # Test only where a cache misses, since a hit can offer no new edge.
                if self.trials and world & mask not in cache and self._record_new_edges(world):
                    self.trials -= 1
                    self._check_commutation(world)
                steps = cache[world & mask]
                count += len(steps)
                for step in steps:
                    after = network.after(world, step)
                    if after in seen or after in known:
                        continue
                    known.add(after)
                    # A guard bit is set if a message's counter has overflowed. Such a world stays
                    # as it is, so that the caller sees that.
                    if not network.guard & after:
                        after = canonical(after)
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count

    def _record_new_edges(self, world: int) -> bool:
        """Record each node's state with each of its edges. Return whether any such pair is new,
        which makes the world worth a trial.
        """
        space = self.space
        before = len(self._tested_edges)
        for i, body in enumerate(space.body_fields):
            bits = world & space.mask(i)
            if (i, bits) not in self._examined_bits:
                self._examined_bits.add((i, bits))
                self._tested_edges.add((i, body.of(bits), ()))  # for the end of a round
                self._tested_edges |= {
                    (i, body.of(bits), edge.actions) for edge in space.local_edges(i, bits)
                }
        return len(self._tested_edges) > before

    def _check_commutation(self, world: int) -> None:
        """Test the symmetry in one world: swapping two interchangeable nodes must commute with the
        edges, and leave the initial world unchanged. Raises AsymmetricNodes otherwise.
        """
        after = self.space.after
        edges = [edge for edge in self.space.edges(world) if _is_testable(edge)]
        for a, b in pairwise(self._group):
            order = self._swap(a, b)
            other = self._rename_sample(world, order)
            others = [edge for edge in self.space.edges(other) if _is_testable(edge)]
            reached = {after(other, edge) for edge in others}
            expected = {self._rename_sample(after(world, edge), order) for edge in edges}
            changes_start = world == self.space.first and other != world
            if expected != reached or changes_start:
                role = type(self.space.start.nodes[a]).__name__
                message = f"{a} and {b} can't be interchanged, though each is a {role}"
                raise AsymmetricNodes(f"{message}: they behave differently when swapped", (a, b))

    def _rename_sample(self, world: int, order: tuple[Pid, ...]) -> int:
        """Rename a world for a test, and count that against MAX_SAMPLES."""
        self._sample_count += 1
        if self._messages_at_refresh != self._network.kinds:
            self._refresh_masks()
        return self._rename(world, order)

    def path(self, seen: ParentMap, world: int, last: PackedEdge | None) -> tuple[Action, ...]:
        """Return the actions that lead to a world, with the renamings undone.

        Say that a2 promises, and the result is stored with a1 and a2 swapped. Then the stored "a1"
        is the real a2, and a later edge of "a1" must be reported as one of a2. `last` is a further
        edge from `world`, if the path is to end with one.
        """
        worlds = [world]
        while (before := seen[worlds[-1]]) is not None:
            worlds.append(before)
        worlds.reverse()
        # For each name in the current stored world, the name of that node in the real run.
        real_names: Names = self._invert(self._canonical_order(self.space.first))
        actions: list[Action] = []
        for before, after in pairwise(worlds):
            edge, reached = self._find_edge(before, after)
            actions += (rename_action(action, real_names) for action in edge.actions)
            # `after` is `reached` renamed, so undo that renaming first, and then the earlier ones.
            undo = self._invert(self._canonical_order(reached))
            previous_names = {pid: undo.get(pid, pid) for pid in self._group}
            real_names = {pid: real_names.get(old, old) for pid, old in previous_names.items()}
        if last is not None:
            actions += (rename_action(action, real_names) for action in last.actions)
        return tuple(actions)

    def _find_edge(self, before: int, after: int) -> tuple[PackedEdge, int]:
        """Return an edge between two canonical worlds, and its result before the renaming."""
        for edge in self.space.edges(before):
            reached = self.space.after(before, edge)
            if self.canonical(reached) == after:
                return edge, reached
        raise CoreMismatch("an event of the search cannot be reconstructed")

    def _canonical_order(self, world: int) -> tuple[Pid, ...] | None:
        """Return the members in canonical order, or None if they already are."""
        signatures = [cache[world & mask] for mask, cache in self._member_signatures]
        if signatures == sorted(signatures):
            return None
        return tuple([self._group[k] for k in sorted(self._places, key=signatures.__getitem__)])

    def _signature_index(self, pid: Pid, bits: int) -> int:
        """Return the number of a node's signature. Any fixed order will do for sorting, so it is
        that of discovery.
        """
        return self._signature_numbers.setdefault(
            self._signature(pid, bits), len(self._signature_numbers)
        )

    def _signature(self, pid: Pid, bits: int) -> str:
        """Return a node's signature: its state, facts and messages without the members' names."""
        space = self.space
        i = self.space.pids.index(pid)
        # The NUL keeps these placeholders apart from any text of the protocol.
        names = dict.fromkeys(self._group, "\x00other") | {pid: "\x00this"}
        body = space.body(i, bits)
        observed = space.facts(i, bits)
        envelopes = ((e.src, e.dst, e.message) for e in self._network.contents(bits))
        messages = sorted(text(rename_value(each, names)) for each in envelopes)
        fields = tuple(value for _, value, _ in variables(body.role, hidden=True))
        timers = sorted(map(text, rename_value(body.timers, names)))
        state = text(rename_value(fields, names)), timers
        facts = [sorted(text(rename_value(f, names)) for f in kind) for kind in observed]
        times = body.clock, sorted(map(text, rename_value(body.due, names)))
        return repr((state, body.down, body.crash_point, times, facts, messages))

    def _rename(self, world: int, order: tuple[Pid, ...]) -> int:
        """Rename the members so that the k-th in `order` gets the k-th name."""
        parts = self._renamed_parts.get(order)
        if parts is None:
            names = dict(zip(order, self._group, strict=True))
            parts = self._renamed_parts[order] = [
                *(Memo(partial(self._rename_node, i, names)) for i in range(len(self.space.pids))),
                Memo(partial(self._rename_history, names)),
            ]
        result = world & self._unrenamed_mask
        for mask, part in zip(self._part_masks, parts, strict=True):
            result += part[world & mask]
        return result

    def _rename_node(self, i: int, names: Names, bits: int) -> int:
        """Return the renamed bits of one node's state, facts and inbox."""
        space = self.space
        j = space.pids.index(names.get(space.pids[i], space.pids[i]))
        # Node `i` becomes node `j`, so its values are numbered anew and put into the fields of `j`.
        body = rename_body(space.body(i, bits), space.behaviour.bodies[j][0].role, names)
        observed = space.facts(i, bits)
        facts = tuple(frozenset(rename_value(f, names) for f in kind) for kind in observed)
        number = space.behaviour.body_id(j, body)
        part = space.body_id(number) << space.body_fields[j].at  # which checks that it fits
        part += space.fact_tables[j].number(facts) << space.fact_fields[j].at
        return self._network.put(
            part, [rename_envelope(e, names) for e in self._network.contents(bits)]
        )

    def _rename_history(self, names: Names, bits: int) -> int:
        return self.space.with_events(0, rename_value(self.space.history_of(bits), names))

    def _invert(self, order: tuple[Pid, ...] | None) -> Names:
        """Return the renaming that undoes `order`."""
        return {} if order is None else dict(zip(self._group, order, strict=True))


def _is_testable(edge: PackedEdge) -> bool:
    """Return whether an edge is used to test the symmetry. Forgeries are not, nor are mid-step
    crashes, where the order of node names determines which messages are lost.
    """
    return not any(
        isinstance(a, Forge) or (isinstance(a, Crash) and a.after is not None) for a in edge.actions
    )
