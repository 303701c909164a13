"""Detection of interchangeable nodes.  Nobody vouches for them, so every reaction is verified."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from itertools import pairwise

from playground.core import Action, Forge
from playground.core.crash_bounds import budget_of
from playground.protocol import Instant, Pid
from playground.search.errors import Raised, Unlike
from playground.search.packed.behaviour import Reaction
from playground.search.packed.space import Space
from playground.search.symmetry.canonical import SMALL, Symmetry, clients
from playground.search.symmetry.renaming import (
    Names,
    renamed,
    renamed_action,
    renamed_body,
    renamed_envelope,
)

AUTO = "auto"
"""Instead of a role: the largest group of nodes that behave alike."""

STRETCH = 200
"""Reactions that are verified between two looks at the bounds."""


def detected(space: Space, unlike: Collection[tuple[Pid, Pid]]) -> tuple[Pid, ...]:
    """The most nodes of which no two are known to differ, but few enough to try all their orders;
    () if there are not two."""
    groups, special = list[list[Pid]](), clients(space) | space.start.corrupt
    for pid in (pid for pid in space.pids if pid not in special):
        for group in groups:
            if all((other, pid) not in unlike and _alike(space, other, pid) for other in group):
                group.append(pid)
                if len(group) == SMALL:
                    return tuple(group)
                break
        else:
            groups.append([pid])
    largest = max([[], *groups], key=len)
    return tuple(largest) if len(largest) > 1 else ()


def _alike(space: Space, a: Pid, b: Pid) -> bool:
    """Have they the same role, and the same faults to expect?"""
    start, faults, names = space.start, space.faults, {a: b, b: a}
    if type(start.nodes[a]) is not type(start.nodes[b]):
        return False
    crashes = budget_of(start, faults.crashes)
    return (
        crashes.get(a) == crashes.get(b)
        and renamed(start.cuts, names) == start.cuts
        and {renamed_envelope(e, names) for e in faults.forgeable} == set(faults.forgeable)
        and all(renamed_action(x, names) == x for x in faults.extra if isinstance(x, Forge))
    )


class Detected(Symmetry):
    """Asks for every reaction again with two neighbours of the group swapped.  These are reactions
    too, so all orders of the names are tried in the end."""

    trials = 0
    _verified = 0

    def verify(self) -> Iterator[None]:
        """Raises Unlike."""
        while questions := self.space.behaviour.asked_since(self._verified):
            for question in questions:
                for a, b in pairwise(self._group):
                    if not self._commutes({a: b, b: a}, *question):
                        raise Unlike(f"{a} and {b} can't be interchanged", (a, b))
                self._verified += 1
                if not self._verified % STRETCH:
                    yield

    def improvise(self, node: int) -> None:
        """Does nothing: only reactions that are remembered can be verified."""

    def _commutes(
        self, names: Names, i: int, body: int, action: Action, now: Instant | None
    ) -> bool:
        """Does the same happen under these names?"""
        behaviour, pids = self.space.behaviour, self.space.pids
        j = pids.index(names.get(pids[i], pids[i]))

        def image(number: int) -> int:
            state = renamed_body(behaviour.bodies[i][number], behaviour.bodies[j][0].role, names)
            return behaviour.body_id(j, state)

        own = behaviour.react(i, body, action, now)
        expected = image(own.body), renamed(own.facts, names), renamed(own.told, names)
        sent = Counter(renamed_envelope(e, names) for e in own.sent)
        # What a crash cuts off may as well be sent and lost, unless somebody would notice that.
        cut_short = behaviour.bodies[i][body].fuse is not None
        lossy = cut_short and not (self.space.missed or self.space.counted)
        try:
            return any(
                (r.body, r.facts, r.told) == expected
                and (sent <= Counter(r.sent) if lossy else sent == Counter(r.sent))
                for r in self._reactions(j, image(body), renamed_action(action, names), now)
            )
        except Raised:
            return False

    def _reactions(
        self, i: int, body: int, action: Action, now: Instant | None
    ) -> Iterator[Reaction]:
        """The reaction; if a crash cuts it short, also those with the other crash points of the
        search, since messages go out in the order of the names."""
        behaviour = self.space.behaviour
        yield behaviour.react(i, body, action, now)
        state = behaviour.bodies[i][body]
        if state.fuse is not None:
            unlit = behaviour.body_id(i, state._replace(fuse=None))
            effects = behaviour.react(i, unlit, action, now).effects
            for k in (*self.space.faults.points(effects)[1:effects], effects):
                yield behaviour.react(i, behaviour.fused(i, unlit, k), action, now)
