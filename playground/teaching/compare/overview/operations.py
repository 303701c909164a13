"""Words a store's read or write for the overview of a comparison, as in "read → A ✗ stale"."""

from math import inf

from playground.protocol.consistency.history import History, Operation, format_value
from playground.text.styled_text import Cell


def describe_call(op: Operation, has_keys: bool) -> str:
    if op.f == "read":
        return f"read {op.key}" if has_keys else "read"
    value = format_value(op.value)
    return f"write {op.key}={value}" if has_keys else f"write {value}"


def describe_result(op: Operation, history: History, was_held_up: bool) -> list[Cell]:
    """Word the outcome of an operation that is not stale, and for which nobody waits any more."""
    if op.responded is None:
        return [("no reply", "warn")]
    result = ("ok", "good") if op.f == "write" else (format_value(op.result), "strong")
    return [result, *_explain_timing(op, history, was_held_up)]


def describe_stale_read(read: Operation, history: History) -> list[Cell]:
    return [(format_value(read.result), "strong"), (" ✗ stale", "bad"), *_name_newer(read, history)]


def _name_newer(read: Operation, history: History) -> list[Cell]:
    """Name the write that makes a read stale, as in ": B is newer", if one clearly does.

    It is the last that ended before the read began, and began after all writes of the result ended.
    """
    writes = _list_writes(read, history)
    sources = [op for op in writes if op.value == read.result]
    earlier = (op for op in writes if op.before(read))
    newer = [op for op in earlier if all(source.before(op) for source in sources)]
    return [(f": {format_value(newer[-1].value)} is newer", "bad")] if sources and newer else []


def _explain_timing(op: Operation, history: History, was_held_up: bool) -> list[Cell]:
    """Return a remark if an operation began earlier than its place in the list suggests.

    The lines are in the order of the replies. So a read that stands below a write may have
    overlapped it, and may rightly miss it. An operation `was_held_up` if it began in the last
    partition.
    """
    writes = _list_writes(op, history) if op.f == "read" else []
    above = (each for each in writes if (each.responded or inf) < (op.responded or inf))
    if overlapped := [each for each in above if not each.before(op)]:
        return [(f" (overlapped write {format_value(overlapped[-1].value)})", "dim")]
    return [(" (was waiting at the heal)", "dim")] if was_held_up else []


def _list_writes(read: Operation, history: History) -> list[Operation]:
    return [op for op in history if op.f == "write" and op.key == read.key and op.outcome != "fail"]
