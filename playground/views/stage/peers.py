"""What matters most on a card. No rank depends on a value, so that fields keep their places."""

from collections.abc import Sequence

from playground.text.styled_text import Line, line
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView
from playground.views.stage.scene import Look

URGENT, CHOSEN, LEADING, RESULT, PINNED, MAIN, TIMER, OTHER = range(8)
"""The order in which the entries of a card get room.

URGENT   a pending crash, or the selected timer
CHOSEN   a field that the lesson's current step is about
LEADING  the first field, which the protocol is about
RESULT   a decision or reply, or a status or clock worth noticing
PINNED   a field that another of its steps is about
MAIN     one of the first fields
TIMER    the first timer
"""

MAIN_FIELDS = 4
"""The number of fields that come before a timer."""


def list_field_names(view: NodeView) -> tuple[str, ...]:
    """Return what a node has in common with its peers, even with those that run a variant."""
    return tuple(row.name for row in view.rows)


def list_fields(peers: Sequence[NodeView]) -> list[tuple[VariableRow, ...]]:
    """Return each field's row at every peer."""
    return list(zip(*(peer.rows for peer in peers), strict=True))


def rank_fields(view: NodeView, look: Look) -> list[int]:
    return [_rank_field(index, row.name, look) for index, row in enumerate(view.rows)]


def _rank_field(index: int, name: str, look: Look) -> int:
    if name in look.chosen:
        return CHOSEN
    if index == 0:
        return LEADING
    if name in look.pinned:
        return PINNED
    return MAIN if index < MAIN_FIELDS else OTHER


def draw_hidden_mark(view: NodeView, fields: Sequence[VariableRow], others: int) -> Line:
    """Draw "▾2" for the fields and other entries that a card leaves out, or nothing for none."""
    count = len(fields) + others
    has_changed = view.up and any(row.was is not None for row in fields)
    return line((f"▾{count}" if count else "", "now" if has_changed else "dim"))
