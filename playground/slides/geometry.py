"""The outlines of shapes, in whole pixels. Each writer draws them with its own primitives."""

from typing import NamedTuple

TOOTH_LENGTH = 18
SWING = 0.45
"""A zigzag's usual tooth, and how far it swings to each side, as a share of half that length."""


class Polyline(NamedTuple):
    points: tuple[tuple[int, int], ...]
    closed: bool = False


class Rectangle(NamedTuple):
    """A rectangle by its top left corner. Its corners have this `radius`."""

    x: int
    y: int
    width: int
    height: int
    radius: int


class Circle(NamedTuple):
    x: int
    y: int
    radius: int


class Cross(NamedTuple):
    """The two diagonals of a square, by its centre and half its side."""

    x: int
    y: int
    reach: int


Outline = Polyline | Rectangle | Circle | Cross


def trace_line(*points: tuple[float, float], closed: bool = False) -> Polyline:
    return Polyline(tuple((round(x), round(y)) for x, y in points), closed)


def trace_box(x: float, y: float, width: float, height: float, radius: int = 6) -> Rectangle:
    radius = int(min(radius, width / 2, height / 2))
    return Rectangle(round(x), round(y), round(width), round(height), radius)


def trace_circle(x: float, y: float, radius: int) -> Circle:
    return Circle(round(x), round(y), radius)


def trace_cross(x: float, y: float, reach: int) -> Cross:
    return Cross(round(x), round(y), reach)


def trace_zigzag(
    start: tuple[float, float], end: tuple[float, float], tooth: int = TOOTH_LENGTH
) -> Polyline:
    """Return whole teeth of this length, along the line from `start` towards `end`."""
    origin = complex(*start)
    span = complex(*end) - origin
    half_tooth = span / abs(span) * tooth / 2
    swing = half_tooth * (SWING * 1j)  # at a right angle
    corners = range(2 * int(abs(span) / tooth) + 1)
    points = (origin + n * half_tooth + (-swing if n % 2 else swing) for n in corners)
    return trace_line(*((point.real, point.imag) for point in points))
