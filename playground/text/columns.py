"""Divides a width among the columns of a table whose cells wrap."""

from collections.abc import Sequence


def share_width(least: Sequence[int], wanted: Sequence[int], room: int) -> list[int] | None:
    """Return the width of each column, or None if there is not the least that they need.

    The columns that want little get all of it, so that only long cells wrap.
    """
    spare = room - sum(least)
    if spare < 0:
        return None
    widths = [*least]
    modest_first = sorted(range(len(least)), key=lambda column: wanted[column] - least[column])
    for served, column in enumerate(modest_first):
        fair_share = spare // (len(least) - served)
        extra = min(wanted[column] - least[column], fair_share)
        widths[column] += extra
        spare -= extra
    return widths
