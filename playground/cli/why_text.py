"""Prints the explanation of a failure."""

from playground.cli.styled_out import StyledPrinter
from playground.why.rows import Row


def print_rows(rows: list[Row]) -> None:
    out = StyledPrinter()
    for row in rows:
        cells = tuple((text, "bold" if tag == "strong" else tag) for text, tag in row.text)
        out.print_line(cells, row.indent)
