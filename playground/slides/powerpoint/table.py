"""Adds the table of a page of text as a PowerPoint table."""

from pptx.slide import Slide

from playground.slides.powerpoint.markup import Area, parse, render_fill, to_emu
from playground.slides.powerpoint.paragraphs import render_line
from playground.slides.text_table import CELL_PADDING_X, CELL_PADDING_Y, measure_rows
from playground.text.blocks import Alignment, Table

ALIGNMENTS: dict[Alignment, str] = {"left": "l", "center": "ctr", "right": "r"}

PLAIN_STYLE = "{2D5ABB26-0587-4C30-8999-92F81FD0307C}"
"""The identifier of PowerPoint's table style "No Style, No Grid"."""

RULE_WIDTH = 2

SLACK = 4
"""The pixels that a cell's text gains on each side, so that it wraps no sooner in any viewer."""


def add_table(slide: Slide, table: Table, size: int, area: Area) -> None:
    frame = slide.shapes.add_table(len(table.rows), len(table.widths), *map(to_emu, area))
    frame.element.xpath(".//a:tableStyleId")[0].text = PLAIN_STYLE
    frame.table.horz_banding = False
    for column, width in enumerate(table.widths):
        frame.table.columns[column].width = to_emu(width)
    for row, height in zip(frame.table.rows, measure_rows(table, size), strict=True):
        row.height = to_emu(height)
    for number, row in enumerate(frame.element.xpath(".//a:tr")):
        for cell, text, alignment in zip(row, table.rows[number], table.alignments, strict=True):
            paragraph = render_line(text, size, slide, ALIGNMENTS[alignment])
            cell[:] = parse(_render_cell(paragraph, "" if number else "head"))


def _render_cell(paragraph: str, fill: str) -> str:
    across = to_emu(CELL_PADDING_X - SLACK)
    down = to_emu(CELL_PADDING_Y)
    return (
        f"<a:txBody><a:bodyPr/><a:lstStyle/>{paragraph}</a:txBody>"
        f'<a:tcPr marL="{across}" marR="{across}" marT="{down}" marB="{down}">'
        f'<a:lnB w="{to_emu(RULE_WIDTH)}">{render_fill("faint")}</a:lnB>{render_fill(fill)}'
        "</a:tcPr>"
    )
