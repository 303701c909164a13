"""The pictures of a problem module, for a protocol that has none of its own."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial
from types import ModuleType

from playground.protocol import Property, System
from playground.protocol.pictures import Drawing, Picture, Timeline
from playground.values import replace


def adopt_pictures(
    pictures: Iterable[Picture], problem: ModuleType, chosen: Iterable[Property]
) -> tuple[Picture, ...]:
    """Return the pictures of a problem. Its timeline marks operations that are not linearizable,
    which is left out unless the protocol has chosen that property.
    """
    offered = (p for p in vars(problem).values() if isinstance(p, Property))
    strict = {p.check for p in offered if p.label == "Linearizability"}
    if not strict or any(p.check in strict or p.label == "Linearizability" for p in chosen):
        return tuple(pictures)
    return tuple(replace(each, draw=partial(_draw_unchecked, each)) for each in pictures)


def _draw_unchecked(picture: Picture, system: System) -> Drawing:
    if not isinstance(drawing := picture.draw(system), Timeline):
        return drawing
    lanes = [
        (name, [bar if bar.mark == "dim" else replace(bar, mark="") for bar in bars])
        for name, bars in drawing.lanes
    ]
    return Timeline(lanes)
