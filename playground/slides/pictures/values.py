"""The text of a value in a picture."""

from typing import Any

from playground.text.styled_text import Line, line, make_visible
from playground.views.hues import Hues
from playground.views.marks import mark_of, text_of

ELLIPSIS = line(("…", "dim"))


def paint_value(value: Any, hues: Hues) -> Line:
    """Colour a value by its mark. A proposed value keeps its own colour in a dim cell too."""
    mark = mark_of(value)
    text = make_visible(text_of(value).strip())
    cells = hues.paint(line((text, "" if mark == "dim" else mark)))
    return tuple((words, tag or mark) for words, tag in cells if words)
