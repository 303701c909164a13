"""Adapts a journal to a scenario that its author has corrected since the run began."""

import re
from collections.abc import Sequence
from pathlib import Path

from playground.catalog import scenario, stored_names
from playground.catalog.scenario import Scenario
from playground.session.journal.journal import find_script, rewrite
from playground.session.journal.last_session import SCRIPT_PREFIX, read
from playground.text.errors import BadInput


def adopt_correction(journal: Path, own: Sequence[str] = ()) -> tuple[Path | None, str]:
    """Bring a journal up to date with its scenario, unless that is one of the user's `own` files.

    Return the journal to resume, or None if the run must start again, and what to tell the user.
    """
    try:
        header, lines = read(journal)
        path = find_script(header)
        old = scenario.parse(header["source"], path).scenario
        now = scenario.load(path)
    except OSError, ValueError, KeyError, TypeError, BadInput:  # free play, or nothing to adopt
        return journal, ""
    is_same = scenario.omit_notes(now.scenario) == scenario.omit_notes(old)
    if is_same or any(path == Path.cwd() / name for name in own):
        return journal, ""
    changed = f"This {'challenge' if now.scenario.challenge else 'scenario'} has been changed"
    if _describe_run(now.scenario) != _describe_run(old):
        is_included = not stored_names.is_path(stored_names.name_script(path))
        if is_included and not old.challenge:
            return journal, ""  # an upgrade may split a lesson's steps, but keeps its run
        return None, f"{changed}, so it starts again. The menu has your run of the old version."
    header |= {"source": now.source, "title": now.scenario.title}
    lines = [_limit_script(line, len(now.scenario.step)) for line in lines]
    return rewrite(journal, header, lines), f"{changed}; read it again. Your steps are kept."


def _describe_run(script: Scenario) -> object:
    """Return the parts of a scenario on which the meaning of a journal's lines depends."""
    commands = {number: step.do for number, step in enumerate(script.step) if step.do}
    return script.protocol, script.setup, script.model, commands


def _limit_script(line: str, total: int) -> str:
    """Keep a journal's position in the script within it, after final hints were removed."""
    found = re.fullmatch(f"{SCRIPT_PREFIX}([0-9]{{1,9}}) (.*)", line)
    if not found:
        return line
    position, rest = found.groups()
    return f"{SCRIPT_PREFIX}{min(int(position), total)} {rest}"
