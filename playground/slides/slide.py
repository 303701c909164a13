"""A slide as a list of placed elements. All lengths are pixels at 1920x1080."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from playground.slides.geometry import Outline
from playground.text.blocks import Image
from playground.text.styled_text import Line

WIDTH = 1920
HEIGHT = 1080
MARGIN = 56

TEXT_WIDTH = WIDTH - 2 * MARGIN

HEADING_HEIGHT = 88

MIN_SIZE = 30
"""The smallest text that the back of a lecture hall can read."""

FADED_SHAPE_OPACITY = 0.4
FADED_TEXT_OPACITY = 0.68
"""Faded text is less faint than a shape, since it must still be read."""


class Text(NamedTuple):
    """A line of proportional text, by the start of its baseline.

    In a font of other widths than were measured, a `centred` line keeps its centre.
    """

    x: int
    y: int
    size: int
    cells: Line
    centred: bool = False
    faded: bool = False


class Band(NamedTuple):
    """A background as wide as the slide."""

    y: int
    height: int
    fill: str


class Shape(NamedTuple):
    """A stroked or filled outline. `name` says what it stands for, and its colours are tags."""

    name: str
    outline: Outline
    stroke: str = ""
    fill: str = ""
    width: float = 3
    dashes: str = ""
    faded: bool = False


class Bitmap(NamedTuple):
    """An image of a page of text, by its top left corner and the size at which it is shown."""

    x: int
    y: int
    width: int
    height: int
    image: Image


Element = Text | Band | Shape | Bitmap


class Figure(NamedTuple):
    """What a slide shows between its heading and its text.

    remarks  what the figure leaves out, or cannot show
    arrows   the number of emphasised arrows
    dropped  the number of their labels, and those of emphasised events, that found no room
    """

    elements: Sequence[Element]
    remarks: Sequence[str] = ()
    arrows: int = 0
    dropped: int = 0


Painter = Callable[[int, int], Figure]
"""Draws a figure between a top and a bottom."""


class Slide(NamedTuple):
    """A slide. Its elements include those of its figure."""

    title: str
    elements: Sequence[Element]
    figure: Figure = Figure(())
