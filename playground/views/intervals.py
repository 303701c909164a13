"""Draws operations as intervals, one per line, with time going right.

Each line also states its interval in words, so that a screen reader can read it.

    process 0 wrote 1       [---]            lines 1 to 3
    process 2 wrote 3           [-------->   line 4, no answer
    process 1 read 1                [---]    lines 6 to 8, the conflict
"""

from collections.abc import Callable, Sequence

from playground.protocol.consistency.history import Operation, format_operation

COLUMNS = 48
"""The maximum width of the bars."""

COLUMNS_PER_EVENT = 4
"""The width for each invocation or response, so that a short history is not stretched."""


def select_operations(prefix: Sequence[Operation], most: int) -> list[Operation]:
    """Select up to `most` operations to draw from a history whose last operation is the conflict.

    Prefer operations that overlap the last one or completed just before it. A third of the places
    go to the most recent pending operations, which may just have taken effect. The result is in
    invocation order, with the conflicting operation last.
    """
    *others, clash = prefix
    places = most - 1
    completed = [op for op in others if op.responded is not None]
    completed.sort(key=lambda op: (op.concurrent(clash), op.responded or 0), reverse=True)
    pending = [op for op in others if op.responded is None]
    pending.sort(key=lambda op: op.invoked, reverse=True)
    selected = pending[: max(most // 3, places - len(completed))]
    selected += completed[: places - len(selected)]
    return [*sorted(selected, key=lambda op: op.invoked), clash]


def draw_operations(
    operations: Sequence[Operation], place: Callable[[int], int], clash: Operation | None = None
) -> list[str]:
    """Return a line per operation. `place` maps a position to its line in the file."""
    times = sorted({t for op in operations for t in (op.invoked, op.responded) if t is not None})
    columns = min(COLUMNS, COLUMNS_PER_EVENT * len(times))
    column = {t: i * (columns - 1) // max(len(times) - 1, 1) for i, t in enumerate(times)}
    width = max((len(format_operation(op)) for op in operations), default=0)
    lines = []
    for op in operations:
        bar = _draw_bar(op, column, columns).ljust(columns + 1)
        mark = ", the conflict" if op is clash else ""
        lines.append(
            f"{format_operation(op).ljust(width)}  {bar}  {_describe_interval(op, place)}{mark}"
        )
    return lines


def _draw_bar(op: Operation, column: dict[int, int], columns: int) -> str:
    begin = column[op.invoked]
    if op.responded is None:
        return " " * begin + "[" + "-" * (columns - begin - 1) + ">"
    end = max(column[op.responded], begin + 1)
    return " " * begin + "[" + "-" * (end - begin - 1) + "]"


def _describe_interval(op: Operation, place: Callable[[int], int]) -> str:
    if op.responded is None:
        return f"line {place(op.invoked)}, no answer"
    return f"lines {place(op.invoked)} to {place(op.responded)}"
