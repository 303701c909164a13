"""Marks what a dialog offers if the rules of the open challenge forbid it."""

from collections.abc import Callable

from playground.text.styled_text import Line, line, make_visible

FindObjection = Callable[[str], str]
"""Takes commands, one a line, and returns the rule that they would break, or ""."""

OBJECTION_MARK = "✗ would not count"


def objection_lines(find: FindObjection, commands: str) -> list[Line]:
    """Return the warning for a dialog's commands, if they need one."""
    objection = find(commands)
    return [line((f"{OBJECTION_MARK}: {make_visible(objection)}", "bad"))] if objection else []
