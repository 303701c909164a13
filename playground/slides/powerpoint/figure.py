"""Renders a page's figure as one group of shapes."""

from collections.abc import Iterator, Sequence

from playground.slides.alt_text import describe_figure
from playground.slides.geometry import Rectangle, trace_box
from playground.slides.page import Page
from playground.slides.powerpoint.markup import (
    Area,
    render_area,
    render_insets,
    to_centipoints,
)
from playground.slides.powerpoint.paragraphs import render_body, render_figure_runs
from playground.slides.powerpoint.pieces import (
    HeadedLine,
    Piece,
    TextBox,
    find_anchor,
    join_pieces,
)
from playground.slides.powerpoint.shapes import (
    enclose,
    find_area,
    render_box,
    render_name,
    render_shape,
    render_text_box,
)
from playground.slides.prose import measure
from playground.slides.slide import WIDTH, Band, Element, Shape, Text
from playground.text.styled_text import plain_text

ROW_HEIGHT = 1.2
BASELINE_DROP = 0.37
"""The usual height of a row, and how far its baseline is below its middle, in font sizes."""

CORNER_INSET = 0.29
"""A rounded box keeps its text this share of the corners' radius away from its sides."""


def render_figure(page: Page) -> str:
    pieces = join_pieces(_simplify(page.figure.elements))
    if not pieces:
        return ""
    areas = [*map(_find_piece_area, pieces)]
    corners = [(area.x, area.y) for area in areas]
    corners += [(area.x + area.width, area.y + area.height) for area in areas]
    whole = enclose(corners)
    name = render_name("Figure", describe_figure(page))
    transform = render_area(whole) + render_area(whole, "a:chOff", "a:chExt")
    return (
        f"<p:grpSp><p:nvGrpSpPr>{name}<p:cNvGrpSpPr/><p:nvPr/>"
        f"</p:nvGrpSpPr><p:grpSpPr><a:xfrm>{transform}</a:xfrm></p:grpSpPr>"
        f"{''.join(map(_render_piece, pieces))}</p:grpSp>"
    )


def _simplify(elements: Sequence[Element]) -> Iterator[Shape | Text]:
    for element in elements:
        match element:
            case Band(y, height, fill):
                yield Shape("band", trace_box(0, y, WIDTH, height, 0), fill=fill)
            case Shape():
                yield element
            case Text() if plain_text(element.cells).strip():
                yield element


def _find_piece_area(piece: Piece) -> Area:
    match piece:
        case TextBox():
            return find_area(piece.plate.outline)
        case Shape():
            return find_area(piece.outline)
        case HeadedLine():
            return find_area(piece.line.outline)
        case Text():
            height = ROW_HEIGHT * piece.size
            top = _find_middle([piece]) - height / 2
            return Area(piece.x, top, measure(piece.cells, piece.size), height)


def _render_piece(piece: Piece) -> str:
    area = _find_piece_area(piece)
    match piece:
        case TextBox(plate, border, rows):
            radius = plate.outline.radius if isinstance(plate.outline, Rectangle) else 0
            body = _render_rows(rows, area, radius) if rows else ""
            return render_box(plate, border, body)
        case HeadedLine(line, is_hollow):
            return render_shape(line, "arrow" if is_hollow else "triangle")
        case Shape():
            return render_shape(piece)
        case Text():
            return render_text_box("text", area, _render_rows([piece], area))


def _find_middle(rows: Sequence[Text]) -> float:
    return (rows[0].y + rows[-1].y) / 2 - BASELINE_DROP * rows[0].size


def _render_rows(rows: Sequence[Text], area: Area, radius: int = 0) -> str:
    """Render a shape's text, with the margins that put each row where the figure has it.

    The rows are anchored at the middle, on which viewers agree best. A margin on one side moves the
    middle by half its size.
    """
    first = rows[0]
    down = 2 * (_find_middle(rows) - area.y) - area.height
    if first.centred:
        across = 2 * (find_anchor(first) - area.x) - area.width
    else:
        across = max(first.x - area.x - CORNER_INSET * radius, 0)
    insets = render_insets(max(across, 0), max(down, 0), max(-across, 0), max(-down, 0))
    distance = rows[1].y - first.y if len(rows) > 1 else ROW_HEIGHT * first.size
    style = (
        f'<a:pPr algn="{"ctr" if first.centred else "l"}">'
        f'<a:lnSpc><a:spcPts val="{to_centipoints(distance)}"/></a:lnSpc></a:pPr>'
    )
    paragraphs = [f"<a:p>{style}{render_figure_runs(row)}</a:p>" for row in rows]
    return render_body(paragraphs, insets, "ctr", wraps=False)
