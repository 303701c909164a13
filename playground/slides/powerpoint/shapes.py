"""Renders outlines as PowerPoint's own lines, boxes, ovals and freeforms."""

from collections.abc import Iterable, Sequence

from playground.slides.geometry import Circle, Cross, Outline, Polyline, Rectangle
from playground.slides.powerpoint.markup import (
    Area,
    quote,
    render_area,
    render_fill,
    to_emu,
    to_percentage,
)
from playground.slides.slide import FADED_SHAPE_OPACITY, Shape

RECTANGLE = '<a:prstGeom prst="rect"><a:avLst/></a:prstGeom>'

Points = Sequence[tuple[float, float]]


def render_name(name: str, description: str = "") -> str:
    """Name a shape. Its id is set once the slide is complete."""
    described = f' descr="{quote(description)}"' if description else ""
    return f'<p:cNvPr id="0" name="{quote(name)}"{described}/>'


def render_shape(shape: Shape, head: str = "") -> str:
    """Render a shape, with an arrowhead of this type. A straight line is a connector."""
    outline = shape.outline
    if not isinstance(outline, Polyline) or len(outline.points) != 2:
        return render_box(shape, shape, head=head)
    (x1, y1), (x2, y2) = outline.points
    flips = f'flipH="{int(x2 < x1)}" flipV="{int(y2 < y1)}"'
    preset = "straightConnector1" if head else "line"
    return (
        f"<p:cxnSp><p:nvCxnSpPr>{render_name(shape.name)}<p:cNvCxnSpPr/><p:nvPr/></p:nvCxnSpPr>"
        f"<p:spPr><a:xfrm {flips}>{render_area(find_area(outline))}</a:xfrm>"
        f'<a:prstGeom prst="{preset}"><a:avLst/></a:prstGeom>{_render_stroke(shape, head)}'
        "</p:spPr></p:cxnSp>"
    )


def render_box(plate: Shape, border: Shape, body: str = "", head: str = "") -> str:
    """Render the outline and fill of `plate`, with the stroke of `border` and a text body."""
    return (
        f"<p:sp><p:nvSpPr>{render_name(plate.name)}<p:cNvSpPr/><p:nvPr/></p:nvSpPr>"
        f"<p:spPr><a:xfrm>{render_area(find_area(plate.outline))}</a:xfrm>"
        f"{_render_geometry(plate.outline)}{render_fill(plate.fill, _get_opacity(plate))}"
        f"{_render_stroke(border, head)}</p:spPr>{body}</p:sp>"
    )


def render_text_box(name: str, area: Area, body: str, fill: str = "") -> str:
    return (
        f'<p:sp><p:nvSpPr>{render_name(name)}<p:cNvSpPr txBox="1"/><p:nvPr/></p:nvSpPr>'
        f"<p:spPr><a:xfrm>{render_area(area)}</a:xfrm>{RECTANGLE}{render_fill(fill)}</p:spPr>"
        f"{body}</p:sp>"
    )


def find_area(outline: Outline) -> Area:
    match outline:
        case Polyline(points, _):
            return enclose(points)
        case Rectangle(x, y, width, height, _):
            return enclose([(x, y), (x + width, y + height)])
        case Circle(x, y, reach) | Cross(x, y, reach):
            return Area(x - reach, y - reach, 2 * reach, 2 * reach)


def enclose(points: Iterable[tuple[float, float]]) -> Area:
    xs, ys = zip(*points, strict=True)
    return Area(min(xs), min(ys), max(xs) - min(xs), max(ys) - min(ys))


def _get_opacity(shape: Shape) -> float:
    return FADED_SHAPE_OPACITY if shape.faded else 1


def _render_geometry(outline: Outline) -> str:
    match outline:
        case Rectangle(_, _, width, height, radius):
            if radius <= 0 or min(width, height) <= 0:
                return RECTANGLE
            rounding = f'<a:gd name="adj" fmla="val {to_percentage(radius / min(width, height))}"/>'
            return f'<a:prstGeom prst="roundRect"><a:avLst>{rounding}</a:avLst></a:prstGeom>'
        case Circle():
            return '<a:prstGeom prst="ellipse"><a:avLst/></a:prstGeom>'
        case Polyline(points, closed):
            return _render_freeform([points], find_area(outline), closed)
        case Cross(x, y, r):
            diagonals = [(x - r, y - r), (x + r, y + r)], [(x + r, y - r), (x - r, y + r)]
            return _render_freeform(diagonals, find_area(outline), closed=False)


def _render_freeform(lines: Iterable[Points], area: Area, closed: bool) -> str:
    commands = []
    for points in lines:
        for n, (x, y) in enumerate(points):
            verb = "a:lnTo" if n else "a:moveTo"
            point = f'<a:pt x="{to_emu(x - area.x)}" y="{to_emu(y - area.y)}"/>'
            commands.append(f"<{verb}>{point}</{verb}>")
    if closed:
        commands.append("<a:close/>")
    # Viewers divide by the size of a path, which a level line would make zero.
    size = f'w="{to_emu(area.width) or 1}" h="{to_emu(area.height) or 1}"'
    return (
        '<a:custGeom><a:avLst/><a:gdLst/><a:ahLst/><a:cxnLst/><a:rect l="0" t="0" r="r" b="b"/>'
        f"<a:pathLst><a:path {size}>{''.join(commands)}</a:path></a:pathLst></a:custGeom>"
    )


def _render_stroke(shape: Shape, head: str) -> str:
    if not shape.stroke:
        return "<a:ln><a:noFill/></a:ln>"
    fill = render_fill(shape.stroke, _get_opacity(shape))
    end = f'<a:tailEnd type="{head}" w="lg" len="lg"/>' if head else ""
    return f'<a:ln w="{to_emu(shape.width)}" cap="flat">{fill}{_render_dashes(shape)}{end}</a:ln>'


def _render_dashes(shape: Shape) -> str:
    """PowerPoint measures dashes and gaps in widths of the line."""
    lengths = [to_percentage(float(each) / shape.width) for each in shape.dashes.split()]
    if not lengths:
        return ""
    return f'<a:custDash><a:ds d="{lengths[0]}" sp="{lengths[-1]}"/></a:custDash>'
