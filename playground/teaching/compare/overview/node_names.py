"""Finds and highlights the names of nodes in the drawn overview of a comparison."""

import re
from collections.abc import Container, Iterator, Mapping

from playground.protocol import Pid
from playground.text.styled_text import FILL_SEPARATOR, Line, line, plain_text, width

SELECTED_TAG = f"key{FILL_SEPARATOR}inverse"


def find_nearest_name(rows: Mapping[int, Line], pids: Container[Pid], x: int, y: int) -> Pid | None:
    """Return the node whose name is nearest to the left of a point, among some numbered rows.

    So a click on a server's value, or on the answers beside it, means that server too.
    """
    found = [
        (x - column, abs(y - row), name)
        for row, cells in rows.items()
        for column, name in _list_words(cells)
        if name in pids and column <= x
    ]
    return min(found)[-1] if found else None


def _list_words(cells: Line) -> Iterator[tuple[int, str]]:
    text = plain_text(cells)
    for word in re.finditer(r"\w+", text):
        yield width(text[: word.start()]), word[0]


def highlight_name(cells: Line, pid: Pid | None) -> Line:
    if pid is None:
        return cells
    parts = ((part, tag) for text, tag in cells for part in re.split(r"(\w+)", text))
    return line(*((part, SELECTED_TAG if part == pid else tag) for part, tag in parts))
