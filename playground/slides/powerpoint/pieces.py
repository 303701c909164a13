"""Joins a figure's elements into the pieces that a user wants to move as one.

A figure lists a label as a plate, a border and rows of text, and an arrow as a line and a triangle.
They are recognised by their geometry, so this works for every kind of figure. What is not
recognised stays a piece of its own, and looks the same.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from math import dist

from playground.slides.geometry import Circle, Polyline, Rectangle
from playground.slides.powerpoint.shapes import find_area
from playground.slides.prose import measure
from playground.slides.slide import MIN_SIZE, Shape, Text

TOLERANCE = 2
"""The pixels by which rounding may have moved two points apart."""

MAX_ROW_DISTANCE = 1.6
"""Rows that are further apart, in units of their font size, do not belong together."""


@dataclass
class TextBox:
    """A rectangle or circle with evenly spaced rows of text. Its border may be fainter than it."""

    plate: Shape
    border: Shape
    rows: list[Text] = field(default_factory=list)

    def takes_row(self, text: Text) -> bool:
        """Check whether a text lies inside the box, and continues its rows."""
        if isinstance(self.plate.outline, Circle) and not text.centred:
            return False  # viewers give an oval's text margins of their own
        x, y, width, height = find_area(self.plate.outline)
        end = text.x + measure(text.cells, text.size)
        is_inside = x <= text.x and end <= x + width + TOLERANCE and y < text.y <= y + height
        return is_inside and (not self.rows or _continues(self.rows, text))

    def takes_border(self, shape: Shape) -> bool:
        """Check whether a shape is the same outline without a fill, drawn before any text."""
        is_bare = not self.rows and not self.border.stroke
        return is_bare and shape.outline == self.plate.outline and not shape.fill


@dataclass
class HeadedLine:
    """A line that runs on to the tip of its head."""

    line: Shape
    is_hollow: bool


Piece = TextBox | HeadedLine | Shape | Text


def join_pieces(elements: Iterable[Shape | Text]) -> list[Piece]:
    """Return the pieces from back to front."""
    pieces: list[Piece] = []
    box = None  # the last box, while nothing that was drawn since could cover its text
    for element in elements:
        if isinstance(element, Text):
            if box and box.takes_row(element):
                box.rows.append(element)
            else:
                pieces.append(element)
        elif box and box.takes_border(element):
            box.border = element
        elif isinstance(element.outline, Rectangle) and element.outline.width < MIN_SIZE:
            pieces.append(element)  # a mark beside a row, which covers none
        elif isinstance(element.outline, Rectangle | Circle):
            box = TextBox(element, element)
            pieces.append(box)
        else:
            box = None
            if pieces and (arrow := _join_head(pieces[-1], element)):
                pieces[-1] = arrow
            else:
                pieces.append(element)
    return pieces


def find_anchor(text: Text) -> float:
    """Return the x that a row keeps in a font of other widths."""
    return text.x + measure(text.cells, text.size) / 2 if text.centred else text.x


def _continues(rows: list[Text], text: Text) -> bool:
    """Check whether a text is the next of some rows: alike, aligned and evenly spaced."""
    last = rows[-1]
    distance = text.y - last.y
    is_alike = text.size == last.size and text.centred == last.centred
    is_aligned = abs(find_anchor(text) - find_anchor(last)) <= TOLERANCE
    is_even = len(rows) == 1 or distance == last.y - rows[-2].y
    return is_alike and is_aligned and is_even and 0 < distance <= MAX_ROW_DISTANCE * text.size


def _join_head(line: Piece, head: Shape) -> HeadedLine | None:
    """Return an arrow, if `head` is a triangle on whose base the line ends."""
    if not isinstance(line, Shape) or line.stroke not in (head.stroke, head.fill):
        return None
    match line.outline, head.outline:
        case Polyline((*start, end), False), Polyline((tip, one, other), True):
            base = (one[0] + other[0]) / 2, (one[1] + other[1]) / 2
            if dist(end, base) <= TOLERANCE:
                longer = line._replace(outline=Polyline((*start, tip)))
                return HeadedLine(longer, is_hollow=head.fill != line.stroke)
    return None
