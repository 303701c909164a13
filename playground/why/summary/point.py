"""One statement of a summary."""

from collections.abc import Iterable
from typing import NamedTuple

from playground.text.english import add_full_stop
from playground.text.styled_text import Line, line


class Point(NamedTuple):
    """A statement in several `wordings`, the fullest first, and the steps that it refers to.

    is_late  it speaks of the explanation's race, whose message is late rather than lost
    """

    wordings: tuple[Line, ...]
    steps: frozenset[int] = frozenset()
    is_late: bool = False


def make_point(heading: str, clauses: Iterable[str], steps: Iterable[int | None] = ()) -> Point:
    """Return a point with a wording for each clause. A step of 0 or None is no event."""
    wordings = (line((f"{heading}: ", "key"), add_full_stop(clause)) for clause in clauses)
    return Point(tuple(wordings), frozenset(step for step in steps if step))
