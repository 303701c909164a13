"""Renders a slide as a self-contained SVG.

Presentation programs support little of CSS, so every style is an attribute. LibreOffice stretches
each bare run of a line to the length of the whole line, and centres a line by its first run. So
every run is a <tspan>, and lines are placed by their left end.
"""

import re
from base64 import b64encode
from collections.abc import Iterator, Sequence
from html import escape

from playground.slides.geometry import Circle, Cross, Outline, Polyline, Rectangle
from playground.slides.page import CHOICE_NUMBER_TAG, RIGHT_CHOICE_TAG, Page
from playground.slides.prose import BOLD_TAGS, measure
from playground.slides.slide import (
    FADED_SHAPE_OPACITY,
    FADED_TEXT_OPACITY,
    HEIGHT,
    MARGIN,
    WIDTH,
    Band,
    Bitmap,
    Shape,
    Slide,
    Text,
)
from playground.text.blocks import split_tag
from playground.text.styled_text import line, make_visible, plain_text

SANS = "Arial, Helvetica, 'Liberation Sans', 'DejaVu Sans Condensed', sans-serif"
MONOSPACE = "Consolas, Menlo, 'DejaVu Sans Mono', 'Liberation Mono', 'Courier New', monospace"

XLINK = 'xmlns:xlink="http://www.w3.org/1999/xlink"'
"""Presentation programs read SVG 1.1, whose `href` needs this namespace."""

MIN_ASCII_SHARE = 0.7
MAX_UNDERESTIMATE = 1.3
"""A line's length is trusted if this share of it is ASCII. Otherwise it may be so much longer."""

INK = "#1c1f24"

COLOURS = {
    "hue1": "#7b2fbf", "hue2": "#00696b", "hue3": "#b3207a",
    "hue4": "#5f6b00", "hue5": "#2347c5", "hue6": "#7a4a1e",
    "title": "#1f3f6e", "key": "#2f5d9b", "arrow": "#2f5d9b", "kind": "#2f5d9b",
    "code": "#2c5c70", "now": "#b04a00", "good": "#1d6b34", "warn": "#7d5800",
    "bad": "#b3261e", "refusal": "#b3261e", "dim": "#5a616b", "old": "#5a616b",
    "wire": "#7d8590", "faint": "#cdd2d9", "ink": INK, "message": "#3f5068",
    CHOICE_NUMBER_TAG: "#2f5d9b", RIGHT_CHOICE_TAG: "#1d6b34",
}  # fmt: skip
"""The colour of each tag: the screen's light theme, with more contrast for a projector."""

FILLS = {
    "card": "#f0f2f5", "head": "#d6dce5", "chip": "#dce8f8",
    "leader": "#b5e2bc", "isolated": "#f5dc9a", "traitor": "#f5b9b4",
    "narration": "#edf2f9", "alarm": "#fde6e4", "rule": "#2f5d9b",
    "paper": "#fff", "step": "#fff8e1", "late": "#ffd9a8",
}  # fmt: skip


DARK_COLOURS = {
    "ink": "#e4e6ea", "paper": "#14171c", "card": "#232831", "faint": "#3a414c",
    "hue1": "#c79bf5", "hue2": "#4fd1c5", "hue3": "#f78ac5",
    "hue4": "#c3d04a", "hue5": "#8fa8ff", "hue6": "#dba876",
    "title": "#a9c4ee", "key": "#7aa2d8", "code": "#8fc3d8", "now": "#ffa45c",
    "good": "#7fc98f", "warn": "#e6c07b", "bad": "#ff7b72", "dim": "#a5abb4",
    "message": "#a8b7cf", "leader": "#2f6b3d", "traitor": "#8a3430", "head": "#323a47",
    "step": "#2b2718", "alarm": "#4a2220", "late": "#66401a",
}  # fmt: skip
"""The colours that replace the others when a single figure is shown on a dark page."""

_PAINTS = COLOURS | FILLS


def render(slide: Slide) -> str:
    return _render_document(slide, WIDTH, HEIGHT)


def render_bare_figure(page: Page) -> str:
    """Render only a page's figure, cropped to its `top` and `bottom`."""
    figure = Slide(page.title, page.figure.elements)
    return _render_document(figure, WIDTH, page.bottom - page.top, top=page.top)


def render_figure(figure: Slide, width: int, height: int) -> str:
    """Render a figure of any size. It is light, unless the viewer knows that the page is dark."""
    rules = [
        f'    .playground-figure [{key}="{_PAINTS[tag]}"] {{ {key}: {dark}; }}'
        for tag, dark in DARK_COLOURS.items()
        for key in ("fill", "stroke")
    ]
    style = ["  <style>@media (prefers-color-scheme: dark) {", *rules, "  }</style>"]
    return _render_document(figure, width, height, ' class="playground-figure" role="img"', style)


def _render_document(
    slide: Slide, width: int, height: int, more: str = "", style: Sequence[str] = (), top: int = 0
) -> str:
    shift = f' transform="translate(0 {-top})"' if top else ""
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
        f'viewBox="0 0 {width} {height}" font-family="{SANS}" '
        f'text-rendering="geometricPrecision"{more}>',
        f"  <title>{escape(make_visible(slide.title))}</title>",
        *style,
        f'<rect width="{width}" height="{height}" fill="{FILLS["paper"]}"/>',
        f'<g fill="{INK}"{shift}>',
    ]
    for element in slide.elements:
        match element:
            case Band(y, tall, fill):
                size = f'width="{width}" height="{tall}"'
                parts.append(f'<rect y="{y}" {size} fill="{FILLS[fill]}"/>')
            case Shape():
                parts.append(_render_shape(element))
            case Text():
                parts += [_render_text(element, width), *_render_links(element)]
            case Bitmap():
                parts.append(_render_bitmap(element))
    return "\n".join([*parts, "</g></svg>\n"])


def _render_bitmap(bitmap: Bitmap) -> str:
    image = bitmap.image
    box = f'x="{bitmap.x}" y="{bitmap.y}" width="{bitmap.width}" height="{bitmap.height}"'
    source = f"data:image/{image.format};base64,{b64encode(image.data).decode()}"
    title = f"<title>{escape(image.description)}</title>"
    return f'<image {box} {XLINK} xlink:href="{source}">{title}</image>'


def _render_shape(shape: Shape) -> str:
    style = f'fill="{_PAINTS[shape.fill] if shape.fill else "none"}"'
    if shape.stroke:
        style += f' stroke="{_PAINTS[shape.stroke]}" stroke-width="{shape.width:g}"'
    if shape.dashes:
        style += f' stroke-dasharray="{shape.dashes}"'
    if shape.faded:
        style += f' opacity="{FADED_SHAPE_OPACITY}"'
    return f'<path class="{shape.name}" d="{_trace(shape.outline)}" {style}/>'


def _trace(outline: Outline) -> str:
    match outline:
        case Polyline(points, closed):
            return "M" + "L".join(f"{x} {y}" for x, y in points) + ("z" if closed else "")
        case Rectangle(x, y, width, height, r):
            across = width - 2 * r
            down = height - 2 * r
            return (
                f"M{x + r} {y}h{across}q{r} 0 {r} {r}v{down}q0 {r} {-r} {r}"
                f"h{-across}q{-r} 0 {-r} {-r}v{-down}q0 {-r} {r} {-r}z"
            )
        case Circle(x, y, r):
            return f"M{x - r} {y}a{r} {r} 0 1 0 {2 * r} 0a{r} {r} 0 1 0 {-2 * r} 0z"
        case Cross(x, y, r):
            return f"M{x - r} {y - r}l{2 * r} {2 * r}m0 {-2 * r}l{-2 * r} {2 * r}"


def _style(tag: str) -> str:
    colour = f' fill="{COLOURS[tag]}"' if tag in COLOURS else ""
    return f'{colour} font-weight="bold"' if tag in BOLD_TAGS else colour


def _stretch(length: float) -> str:
    return f' textLength="{length:.0f}" lengthAdjust="spacingAndGlyphs"'


def _render_span(words: str, tag: str) -> str:
    tag, target = split_tag(tag)
    style = _style(tag) + (f' font-family="{MONOSPACE}"' if tag == "code" else "")
    content = escape(words, quote=False)
    if target:
        style += "" if tag in COLOURS else f' fill="{COLOURS["key"]}"'
        style += ' text-decoration="underline"'
    return f"<tspan{style}>{content}</tspan>"


def _render_text(text: Text, page_width: int) -> str:
    spans = [_render_span(words, tag) for words, tag in text.cells]
    length = measure(text.cells, text.size)
    place = f'x="{text.x}" y="{text.y}" font-size="{text.size}"'
    if text.faded:
        place += f' opacity="{FADED_TEXT_OPACITY}"'
    # A line is held to its measured length, so that a wider font overlaps nothing. That of other
    # scripts is only an estimate, which is used only to keep them within the margin.
    ascii_length = measure(line(re.sub(r"[^ -~]", "", plain_text(text.cells))), text.size)
    is_measured = ascii_length > MIN_ASCII_SHARE * length
    may_overflow = text.x + length * MAX_UNDERESTIMATE > page_width - MARGIN
    if is_measured or may_overflow:
        place += _stretch(length)
    return f'<text {place} xml:space="preserve">{"".join(spans)}</text>'


def _render_links(text: Text) -> Iterator[str]:
    """Yield an invisible box over each link, because LibreOffice drops the text within an `<a>`."""
    x = float(text.x)
    for words, tag in text.cells:
        length = measure([(words, tag)], text.size)
        if target := split_tag(tag)[1]:
            size = f'width="{length:.0f}" height="{text.size * 5 // 4}"'
            box = f'<rect x="{x:.0f}" y="{text.y - text.size}" {size} fill-opacity="0"/>'
            link = f'{XLINK} xlink:href="{escape(target)}" aria-label="{escape(words)}"'
            yield f'<a {link} target="_blank">{box}</a>'
        x += length
