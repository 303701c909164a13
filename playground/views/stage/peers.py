"""What matters most on a card. Peers rank their fields together, so that they show the same."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from playground.text.styled_text import Line, line
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView

URGENT, LEADING, RESULT, PINNED, CHANGED, MAIN, TIMER, OTHER, EMPTY = range(9)
"""The order in which the entries of a card get room.

URGENT   a pending crash, or the selected timer
LEADING  the field that the protocol is about
RESULT   a decision or reply, or a status or clock worth noticing
PINNED   a field that the lesson is about, in a lecture
CHANGED  a field that the last step has changed
MAIN     one of the first fields
TIMER    the first timer
EMPTY    a field that holds nothing
"""

MAIN_FIELDS = 3
"""The number of fields that come before a timer."""


def list_field_names(view: NodeView) -> tuple[str, ...]:
    """Return what a node has in common with its peers, even with those that run a variant."""
    return tuple(row.name for row in view.rows)


def list_fields(peers: Sequence[NodeView]) -> list[tuple[VariableRow, ...]]:
    """Return each field's row at every peer."""
    return list(zip(*(peer.rows for peer in peers), strict=True))


def rank_fields(peers: Sequence[NodeView], pinned: Collection[str] = ()) -> list[int]:
    """Return the rank of each field: the best that it has at any of the peers."""
    is_declared = hasattr(peers[0].node, "__pane__")  # the role chooses its own rows
    return [
        min(_rank_field(row, index, is_declared, row.name in pinned) for row in rows)
        for index, rows in enumerate(list_fields(peers))
    ]


def _rank_field(row: VariableRow, index: int, is_declared: bool, is_pinned: bool) -> int:
    if row.is_empty and row.was is None:  # `was` is set only if the value has just changed
        return PINNED if is_pinned else EMPTY
    # A pane starts with what its protocol is about, and so does a role that starts with a log.
    is_log = row.listing is not None and row.listing.keep_end
    if index == 0 and (is_declared or is_log):
        return LEADING
    if is_pinned:
        return RESULT if row.was is not None else PINNED
    if row.was is not None:
        return CHANGED
    return MAIN if index < MAIN_FIELDS else OTHER


def draw_hidden_mark(view: NodeView, fields: Sequence[VariableRow], others: int) -> Line:
    """Draw "▾2" for the fields and other entries that a card leaves out, or nothing for none."""
    count = len(fields) + others
    has_changed = view.up and any(row.was is not None for row in fields)
    return line((f"▾{count}" if count else "", "now" if has_changed else "dim"))
