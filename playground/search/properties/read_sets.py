"""What properties look at: observations, and fields of nodes."""

from __future__ import annotations

from collections.abc import Iterable
from functools import reduce
from operator import or_
from typing import Any

from playground.protocol import Property, Verdict
from playground.protocol.observations import Observation, Trace
from playground.protocol.roles import stack
from playground.search.packed.behaviour import Behaviour, Body
from playground.search.packed.fields import Facts
from playground.search.packed.space import Space
from playground.search.properties.view import ALL, ANY, CLOCK, DOWN, Field, View, asked, watching


class Gaze:
    """fields  of nodes that some properties were ever seen to look at"""

    def __init__(self, behaviour: Behaviour, observations: Iterable[Observation[Any]]) -> None:
        self.fields = frozenset[Field]()
        self._sets = [behaviour.place(o) for o in observations if not isinstance(o, Trace)]

    def facts(self, facts: Facts) -> Facts:
        """Those of them that are looked at."""
        return tuple(facts[k] for k in self._sets)

    def look(self, body: Body) -> tuple[Any, ...]:
        """What is seen of a node and its layers."""
        found: list[Any] = [body.down] if DOWN in self.fields else []
        found += [body.clock] if CLOCK in self.fields else []
        roles = tuple(role for role, name in self.fields if name == ANY)
        for _, part in stack(body.role) if roles else ():
            kind = type(part)
            if (kind, ALL) in self.fields:
                found.append(part)
            elif isinstance(part, roles):
                seen = [v for name, v in vars(part).items() if (kind, name) in self.fields]
                found.append((kind, *seen))
        return tuple(found)

    def judged(self, p: Property, space: Space, *worlds: int) -> tuple[Verdict, int]:
        """The verdict of a property on these worlds, and the bits of them that it depends on."""
        views = [View(space, world, p.sees) for world in worlds]
        with watching() as fields:
            verdict = asked(p, *views)
        self.fields |= fields
        return verdict, reduce(or_, (view.read for view in views))


class Verdicts:
    """Those of one property, which is asked once for all worlds that look alike to it.

    read  the bits that it depends on
    """

    def __init__(self, p: Property, space: Space) -> None:
        self.read = 0
        self._property = p
        self._space = space
        self._gaze = Gaze(space.behaviour, p.sees)
        self._forget()

    def on(self, *worlds: int) -> Verdict:
        """On a world, or on a step from one to the next."""
        verdict = self._known.get(self._kind(worlds))
        if verdict is None:
            fields = self._gaze.fields
            verdict, read = self._gaze.judged(self._property, self._space, *worlds)
            if read & ~self.read or self._gaze.fields != fields:
                self.read |= read
                self._forget()
            self._known[self._kind(worlds)] = verdict
        return verdict

    def _forget(self) -> None:
        bodies = [(i, body) for i, body in enumerate(self._space.bodies) if body.mask & self.read]
        self._rest = self.read & ~sum(body.mask for _, body in bodies)
        self._nodes = [(i, body.mask, dict[int, int]()) for i, body in bodies]
        self._looks = dict[object, int]()
        self._known = dict[tuple[int, ...], Verdict]()

    def _kind(self, worlds: tuple[int, ...]) -> tuple[int, ...]:
        """Equal for those that look alike."""
        kind = []
        for world in worlds:
            kind.append(world & self._rest)
            for i, mask, known in self._nodes:
                look = known.get(world & mask)
                if look is None:
                    seen = self._gaze.look(self._space.body(i, world))
                    look = known[world & mask] = self._looks.setdefault(seen, len(self._looks))
                kind.append(look)
        return tuple(kind)
