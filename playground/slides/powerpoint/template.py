"""The empty presentation: its 16:9 master, its layouts, and a theme in the slides' colours.

python-pptx starts from a 4:3 template, and cannot add a layout, so some of its own are remade.

Styles refer to the theme by DrawingML's names: the colours "tx1" and "tx2" are its dark ones, "bg2"
is its second light one, and the fonts "+mj" and "+mn" are those for headings and for body text.
"""

from typing import NamedTuple

import pptx
from pptx.enum.shapes import PP_PLACEHOLDER
from pptx.opc.constants import RELATIONSHIP_TYPE
from pptx.opc.package import Part
from pptx.oxml.ns import nsdecls
from pptx.presentation import Presentation
from pptx.shapes.base import BaseShape
from pptx.slide import SlideLayout, SlideMaster
from pptx.util import Emu

from playground.slides.compose import HEADING_SIZES, RULE_HEIGHT, TEXT_PADDING, TITLE_SIZE
from playground.slides.figure_page import NARRATION_SIZES, USUAL_TEXT_HEIGHT
from playground.slides.geometry import trace_box
from playground.slides.powerpoint.markup import (
    SANS,
    Area,
    parse,
    render_colour,
    render_insets,
    render_theme_fill,
    to_centipoints,
    to_emu,
)
from playground.slides.powerpoint.paragraphs import SPACING, render_body
from playground.slides.powerpoint.shapes import render_shape
from playground.slides.prose import LIST_INDENT
from playground.slides.slide import HEADING_HEIGHT, HEIGHT, MARGIN, WIDTH, Shape
from playground.slides.text_page import (
    PAGE_HEIGHT,
    PAGE_MARGIN,
    PAGE_SIZES,
    PAGE_TOP,
    PAGE_WIDTH,
)
from playground.slides.title_page import SUBTITLE_SIZE

THEME_NAME = "Protocol Playground"

THEME_COLOURS = {
    "dk1": "ink", "lt1": "paper", "dk2": "title", "lt2": "narration",
    "accent1": "key", "accent2": "now", "accent3": "good",
    "accent4": "hue1", "accent5": "hue2", "accent6": "bad",
    "hlink": "key", "folHlink": "key",
}  # fmt: skip
"""The tag of each colour of the theme, in the order that the schema requires."""

HEADING_AREA = Area(MARGIN, RULE_HEIGHT, WIDTH - 2 * MARGIN, HEADING_HEIGHT - RULE_HEIGHT)
TEXT_AREA = Area(PAGE_MARGIN, PAGE_TOP, PAGE_WIDTH, PAGE_HEIGHT)

NARRATION_INSETS = render_insets(MARGIN, TEXT_PADDING, MARGIN)

LEVELS = 9
"""The levels of a list for which DrawingML has styles."""


class Layouts(NamedTuple):
    """Each has a title, and a placeholder for text with the index 1."""

    title: SlideLayout
    text: SlideLayout
    figure: SlideLayout


def create_presentation() -> tuple[Presentation, Layouts]:
    presentation = pptx.Presentation()
    presentation.slide_width = to_emu(WIDTH)
    presentation.slide_height = to_emu(HEIGHT)
    del presentation.element.sldSz.attrib["type"]  # which says 4:3
    _drop_leftovers(presentation)
    _remake_master(presentation.slide_master)
    title, text, figure, *others = presentation.slide_layouts
    for layout in others:
        presentation.slide_layouts.remove(layout)
    _remake_title_layout(title)
    _remake_figure_layout(figure)
    _add_notes_master(presentation)
    return presentation, Layouts(title, text, figure)


def move(shape: BaseShape, area: Area) -> None:
    shape.left, shape.top, shape.width, shape.height = map(to_emu, area)


def set_body(shape: BaseShape, body: str) -> None:
    [old] = shape.element.xpath("p:txBody")
    shape.element.replace(old, *parse(body))


def _drop_leftovers(presentation: Presentation) -> None:
    """Drop the template's author, dates, thumbnail, statistics and printer."""
    package = presentation.part.package
    for link in [*package.iter_rels()]:
        if link.reltype in (RELATIONSHIP_TYPE.THUMBNAIL, RELATIONSHIP_TYPE.EXTENDED_PROPERTIES):
            package.drop_rel(link.rId)
        elif link.reltype == RELATIONSHIP_TYPE.PRINTER_SETTINGS:
            presentation.part.rels.pop(link.rId)
    presentation.core_properties._element.clear()


def _remake_master(master: SlideMaster) -> None:
    theme: Part = master.part.part_related_by(RELATIONSHIP_TYPE.THEME)
    theme.blob = _render_theme().encode()
    title, body, *footers = master.shapes
    move(title, HEADING_AREA)
    move(body, TEXT_AREA)
    for margins in master.element.xpath(".//a:bodyPr"):
        margins.set("lIns", "0")
        margins.set("rIns", "0")
    width = HEADING_AREA.width / len(footers)
    for n, footer in enumerate(footers):
        move(footer, Area(MARGIN + n * width, HEIGHT - MARGIN, width, MARGIN))
    [rule] = parse(render_shape(Shape("Rule", trace_box(0, 0, WIDTH, RULE_HEIGHT, 0), fill="rule")))
    rule.xpath(".//p:cNvPr")[0].set("id", str(max(each.shape_id for each in master.shapes) + 1))
    title.element.addprevious(rule)
    [title_style, body_style, _] = master.element.xpath("p:txStyles/*")
    title_style[:] = parse(_render_level(1, HEADING_SIZES[0], "tx2", "+mj", is_bold=True))
    body_style[:] = parse("".join(map(_render_list_level, range(1, LEVELS + 1))))


def _remake_title_layout(layout: SlideLayout) -> None:
    title, subtitle, *_ = layout.shapes
    middle = HEIGHT // 2
    move(title, Area(PAGE_MARGIN, PAGE_TOP, PAGE_WIDTH, middle - PAGE_TOP))
    move(subtitle, Area(PAGE_MARGIN, middle, PAGE_WIDTH, middle - MARGIN))
    _restyle(title, render_insets(), "b", _render_level(1, TITLE_SIZE, "tx2", "+mj", is_bold=True))
    _restyle(subtitle, render_insets(), "t", _render_level(1, SUBTITLE_SIZE))
    background = f"<p:bg><p:bgPr>{render_theme_fill('bg2')}<a:effectLst/></p:bgPr></p:bg>"
    layout.element.cSld.insert(0, *parse(background))


def _remake_figure_layout(layout: SlideLayout) -> None:
    layout.name = "Figure and Narration"
    del layout.element.attrib["type"]  # or PowerPoint takes it for the header of a section
    title, narration, *_ = layout.shapes
    height = USUAL_TEXT_HEIGHT + 2 * TEXT_PADDING
    move(title, HEADING_AREA)
    move(narration, Area(0, HEIGHT - height, WIDTH, height))
    _restyle(title, render_insets(), "ctr", "")
    _restyle(narration, NARRATION_INSETS, "t", _render_level(1, NARRATION_SIZES[0]))
    narration.element.spPr.extend(parse(render_theme_fill("bg2")))


def _restyle(holder: BaseShape, insets: str, anchor: str, levels: str) -> None:
    """Give a layout's placeholder other margins and styles. It keeps its prompt."""
    prompt = holder.element.xpath("p:txBody/a:p")[0]
    set_body(holder, render_body([], insets, anchor))
    _, styles, empty = holder.element.xpath("p:txBody/*")
    styles.extend(parse(levels))
    empty.getparent().replace(empty, prompt)


def _add_notes_master(presentation: Presentation) -> None:
    """python-pptx shows a 4:3 slide above the notes, and does not list their master."""
    master = presentation.notes_master
    for holder in master.shapes:
        if holder.placeholder_format.type == PP_PLACEHOLDER.SLIDE_IMAGE:
            holder.height = Emu(holder.width * HEIGHT // WIDTH)
    link = presentation.part.relate_to(master.part, RELATIONSHIP_TYPE.NOTES_MASTER)
    listed = f'<p:notesMasterIdLst><p:notesMasterId r:id="{link}"/></p:notesMasterIdLst>'
    presentation.element.sldMasterIdLst.addnext(*parse(listed))


def _render_level(
    level: int, size: int, colour: str = "tx1", font: str = "+mn", is_bold: bool = False
) -> str:
    return (
        f'<a:lvl{level}pPr marL="0" indent="0" algn="l">{SPACING}<a:buNone/>'
        f"{_render_default_font(size, colour, font, is_bold)}</a:lvl{level}pPr>"
    )


def _render_list_level(level: int) -> str:
    size = PAGE_SIZES[-1]
    indent = to_emu(LIST_INDENT * size)
    return (
        f'<a:lvl{level}pPr marL="{level * indent}" indent="{-indent}" algn="l">{SPACING}'
        f'<a:buFont typeface="{SANS}"/><a:buChar char="•"/>'
        f"{_render_default_font(size, 'tx1', '+mn', False)}</a:lvl{level}pPr>"
    )


def _render_default_font(size: int, colour: str, font: str, is_bold: bool) -> str:
    return (
        f'<a:defRPr sz="{to_centipoints(size)}" b="{int(is_bold)}">{render_theme_fill(colour)}'
        f'<a:latin typeface="{font}-lt"/><a:ea typeface="{font}-ea"/><a:cs typeface="{font}-cs"/>'
        "</a:defRPr>"
    )


def _render_theme() -> str:
    """Return a flat theme. The schema requires three styles of each kind."""
    colours = "".join(f"<a:{n}>{render_colour(tag)}</a:{n}>" for n, tag in THEME_COLOURS.items())
    font = f'<a:latin typeface="{SANS}"/><a:ea typeface=""/><a:cs typeface=""/>'
    fill = render_theme_fill("phClr")
    lines = "".join(f'<a:ln w="{to_emu(width)}">{fill}</a:ln>' for width in (2, 3, 4))
    effect = "<a:effectStyle><a:effectLst/></a:effectStyle>"
    return (
        '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
        f'<a:theme {nsdecls("a")} name="{THEME_NAME}"><a:themeElements>'
        f'<a:clrScheme name="{THEME_NAME}">{colours}</a:clrScheme>'
        f'<a:fontScheme name="{SANS}"><a:majorFont>{font}</a:majorFont>'
        f"<a:minorFont>{font}</a:minorFont></a:fontScheme>"
        f'<a:fmtScheme name="Flat"><a:fillStyleLst>{3 * fill}</a:fillStyleLst>'
        f"<a:lnStyleLst>{lines}</a:lnStyleLst><a:effectStyleLst>{3 * effect}</a:effectStyleLst>"
        f"<a:bgFillStyleLst>{3 * fill}</a:bgFillStyleLst></a:fmtScheme>"
        "</a:themeElements></a:theme>"
    )
