"""Where a lecture has left a part of its course, so that going back can return there."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from playground.catalog.course import CoursePlace, load_script
from playground.catalog.parts import Numbering, Until

if TYPE_CHECKING:
    from playground.player.questions import Polls


class PartEnd(NamedTuple):
    """The position in a part's script. It `is_told` if that step has nothing more to show, such as
    an answer or the conclusion. `polls` is None if the class has not seen the part.
    """

    place: CoursePlace
    until: Until
    is_told: bool = False
    polls: Polls | None = None


def find_end(place: CoursePlace) -> PartEnd:
    """Return the end of a part that the lecture has not shown. Raises BadInput.

    A challenge ends at its task, since its further steps are hints.
    """
    script = load_script(place.script) if place.script else None
    if script is None or getattr(script, "challenge", None):
        return PartEnd(place, place.part.start)
    numbering = Numbering(script.step)
    end = numbering.until(numbering.last) if place.end is None else place.end
    return PartEnd(place, end, is_told=True)
