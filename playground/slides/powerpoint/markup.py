"""The units, colours and strings of DrawingML, the XML in which PowerPoint describes shapes."""

from html import escape
from typing import NamedTuple

from pptx.oxml import parse_xml
from pptx.oxml.ns import nsdecls
from pptx.oxml.xmlchemy import BaseOxmlElement
from pptx.util import Emu

from playground.slides.svg import COLOURS, FILLS
from playground.text.styled_text import make_visible

EMU_PER_PIXEL = 6350
"""It makes 1920 pixels PowerPoint's usual 13.33 inches, and a pixel half a point."""

SANS = "Arial"
MONOSPACE = "Courier New"
"""The one monospace font that every system has, or replaces with one of the same widths."""

PAINTS = COLOURS | FILLS


class Area(NamedTuple):
    """A rectangle by its top left corner, in pixels."""

    x: float
    y: float
    width: float
    height: float


def to_emu(pixels: float) -> Emu:
    return Emu(round(pixels * EMU_PER_PIXEL))


def to_centipoints(pixels: float) -> int:
    return to_emu(pixels).centipoints


def to_percentage(fraction: float) -> int:
    """Return a fraction in thousandths of a percent."""
    return round(fraction * 100_000)


def quote(text: str) -> str:
    """Return any text as XML can hold it, in an element or an attribute."""
    return escape(make_visible(text))


def parse(xml: str) -> list[BaseOxmlElement]:
    """Return the elements of a fragment that uses the usual prefixes."""
    return [*parse_xml(f"<fragment {nsdecls('a', 'p', 'r')}>{xml}</fragment>")]


def render_colour(tag: str, opacity: float = 1) -> str:
    digits = PAINTS[tag].removeprefix("#").upper()
    if len(digits) == 3:
        digits = "".join(2 * digit for digit in digits)
    alpha = f'<a:alpha val="{to_percentage(opacity)}"/>' if opacity < 1 else ""
    return f'<a:srgbClr val="{digits}">{alpha}</a:srgbClr>'


def render_fill(tag: str, opacity: float = 1) -> str:
    return f"<a:solidFill>{render_colour(tag, opacity)}</a:solidFill>" if tag else "<a:noFill/>"


def render_theme_fill(name: str) -> str:
    return f'<a:solidFill><a:schemeClr val="{name}"/></a:solidFill>'


def render_area(area: Area, offset: str = "a:off", extent: str = "a:ext") -> str:
    return (
        f'<{offset} x="{to_emu(area.x)}" y="{to_emu(area.y)}"/>'
        f'<{extent} cx="{to_emu(area.width)}" cy="{to_emu(area.height)}"/>'
    )


def render_insets(left: float = 0, top: float = 0, right: float = 0, bottom: float = 0) -> str:
    """Return the attributes that set the margins of a shape's text."""
    return (
        f'lIns="{to_emu(left)}" tIns="{to_emu(top)}" rIns="{to_emu(right)}" bIns="{to_emu(bottom)}"'
    )
