"""The pictures of a problem module, for a protocol that has none of its own."""

from collections.abc import Iterable, Sequence
from functools import partial
from types import ModuleType

from playground.protocol import Output, Property, Role, System
from playground.protocol.non_verdicts import find_function
from playground.protocol.pictures import Drawing, Picture, Timeline
from playground.values import replace

LINEARIZABILITY = "Linearizability"
"""The label of the property whose violations a problem's timeline marks."""


def may_adopt(
    pictures: Iterable[Picture],
    problem: ModuleType,
    top: Sequence[type[Role]],
    chosen: Iterable[Property],
) -> bool:
    """Check whether a module's pictures are about nodes with the roles `top`.

    A picture without observations reads the fields of its module's roles. And one that is about a
    layer would miss what passes within a node, and merge the layer's instances.
    """
    name = problem.__name__
    if any(each and each.__module__ == name for each in (find_function(p.check) for p in chosen)):
        return True
    if top and not any(picture.sees for picture in pictures):
        return any(base.__module__ == name for role in top for base in role.__mro__)
    handled = (event for role in top for event in role.handlers if not issubclass(event, Output))
    return not any(role.layers for role in top) or any(each.__module__ == name for each in handled)


def adopt_pictures(
    pictures: Iterable[Picture], problem: ModuleType, chosen: Iterable[Property]
) -> tuple[Picture, ...]:
    """Return the pictures of a problem. Its timeline marks operations that are not linearizable,
    which is left out unless the protocol has chosen that property.
    """
    offered = (p for p in vars(problem).values() if isinstance(p, Property))
    checks = {p.check for p in offered if p.label == LINEARIZABILITY}
    # A protocol may give the problem's check another label, or its own check this one.
    is_chosen = any(p.check in checks or p.label == LINEARIZABILITY for p in chosen)
    if not checks or is_chosen:
        return tuple(pictures)
    return tuple(replace(each, draw=partial(_draw_unchecked, each)) for each in pictures)


def _draw_unchecked(picture: Picture, system: System) -> Drawing:
    """Draw a picture without the marks that judge the operations of a timeline."""
    if not isinstance(drawing := picture.draw(system), Timeline):
        return drawing
    lanes = [
        (name, [bar if bar.mark == "dim" else replace(bar, mark="") for bar in bars])
        for name, bars in drawing.lanes
    ]
    return Timeline(lanes)
