"""Tells the state of a node."""

from collections.abc import Iterator

from playground.text.english import join_words
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView
from playground.views.spoken.signs import spell_value


def summarize_node(view: NodeView) -> str:
    """Say in one sentence what a node's card shows."""
    rows = "; ".join(map(_tell_row, view.rows))
    return f"{_introduce(view)}: {rows}." if rows else f"{_introduce(view)}."


def _tell_row(row: VariableRow) -> str:
    title = f"{row.title} from" if row.lists_supporters else row.title
    return f"{title} {spell_value(row.whole)}"


def tell_node(view: NodeView) -> Iterator[str]:
    """Yield a node's whole state."""
    yield f"{_introduce(view)}."
    for row in view.fields:
        yield f"{row.name} is {spell_value(row.now)}{', on disk' if row.stable else ''}."
    if constants := [f"{row.name} {spell_value(row.now)}" for row in view.constants]:
        yield f"Constants: {'; '.join(constants)}."
    yield tell_timers(view)


def tell_timers(view: NodeView) -> str:
    """Name a node's timers and choices by the commands that fire them, or return ""."""
    commands = [f'"{timer.command}" {timer.when}'.strip() for timer in view.timers]
    return f"Timers of {view.pid}: {join_words(commands)}." if commands else ""


def _introduce(view: NodeView) -> str:
    role = "" if view.status.lower().startswith(view.role) else view.role
    facts = [view.pid, role, spell_value(view.status), view.bug, view.cut, view.clock]
    if not view.up:
        facts.append("down")
    if view.corrupt:
        facts.append("a traitor")
    if view.decision:
        facts.append(f"last output {spell_value(view.since or view.decision)}")
    return ", ".join(filter(None, facts))
