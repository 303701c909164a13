"""Splits the narration between the rows above the stage and a prompt below it.

The rows above are reserved for a whole session, so that the cards stay in place. Questions, rules
and whatever else does not fit go below, where they take rows from the picture.
"""

from collections.abc import Callable, Sequence

from playground.player.narrator import ScriptNarrator
from playground.text.elision import elide_line
from playground.text.styled_text import Line, dim, line, make_visible
from playground.tui.widgets.lines import FRAME_COLUMNS

MIN_STORY_ROWS = 2
MAX_STORY_ROWS = 4
"""The rows above the stage in a script. They never take more than a fifth of the screen."""


def reserve_story_rows(narrator: ScriptNarrator, columns: int, rows: int) -> int:
    """Return the rows above the stage: one for the last step, or those of the longest narration."""
    if not narrator.has_script:
        return 1
    longest = narrator.max_step_lines(columns - FRAME_COLUMNS)
    return min(max(longest, MIN_STORY_ROWS), MAX_STORY_ROWS, rows // 5)


def split_story(
    narrator: ScriptNarrator,
    last_step: Line,
    rows: int,
    columns: int,
    count_rows: Callable[[Sequence[Line]], int],
) -> tuple[list[Line], list[Line]]:
    """Return the paragraphs for the `rows` above the stage, and those for the prompt."""
    recap, text, prompt = narrator.page()
    if not text:
        text = [elide_line(last_step, columns - FRAME_COLUMNS)]
        if count_rows([*text, *prompt]) <= rows:
            text += prompt
            prompt = []
    text = [*map(dim, recap), *text]
    # As many whole paragraphs as fit stay above, and the others lead the prompt.
    fit = max(n for n in range(len(text) + 1) if count_rows(text[:n]) <= rows)
    hint = [line((make_visible(narrator.hint), "dim"))] if narrator.hint else []
    above = text[:fit] or [elide_line(last_step, columns - FRAME_COLUMNS)]
    return above, [each for each in (*text[fit:], *prompt, *hint) if each]
