"""A cheap background container for panes, and a helper that sets a widget's height."""

from textual.containers import Container
from textual.widget import Widget


class Backdrop(Container):
    """A container that draws only its background colour, so Textual need not render it at each
    step.
    """

    BLANK = True


def set_height(widget: Widget, rows: int) -> None:
    """Set a widget's height, unless it is unchanged, because that would trigger a layout."""
    height = widget.styles.inline.height
    if height is None or height.value != rows:
        widget.styles.height = rows
