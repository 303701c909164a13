"""Writes the outputs of a row of the history at their nodes' lifelines.

An output goes beside its step's symbol if there is room, as in row 7. If not, it gets a line of its
own, with the star on the lifeline, as in row 8:

    7  a1─ Accepted ─▶● ★ Decided A       │
    8  │              p1─ Chosen A ──────▶●
       │              │         Decided A ★
"""

from collections.abc import Iterable, Sequence

from playground.text.elision import fit_event
from playground.text.styled_text import clip, line, width
from playground.views.grouping import group_by
from playground.views.stage.lifelines import Lifelines
from playground.views.stage.line_buffer import LEFT, RIGHT, FreeSpace, LineBuffer, choose_space
from playground.views.stage.past import RowContent, RowOutput


def merge_outputs(outputs: Iterable[RowOutput]) -> list[RowOutput]:
    """Return one output for each node that has any."""
    merged = []
    for own in group_by(lambda output: output.pid, outputs).values():
        texts = dict.fromkeys(output.text for output in own)
        merged.append(own[-1]._replace(text=", ".join(texts)))
    return merged


def write_beside(
    buffer: LineBuffer, lifelines: Lifelines, content: RowContent, outputs: Sequence[RowOutput]
) -> list[RowOutput]:
    """Write outputs beside the symbols on their lifelines, and return those that find no room.

    If all outputs of the row are equal, one text is enough, and the others need only a star. An
    output that violates a property is never squeezed in.
    """
    x_of = dict(lifelines.places)
    are_all_equal = len({output.text for output in outputs}) == 1
    unplaced = []
    for group in group_by(lambda output: (output.text, output.tag), outputs).values():
        spaces = [_find_space_beside(buffer, lifelines, content, output) for output in group]
        no_room = (x_of[each.pid] for each, space in zip(group, spaces, strict=True) if not space)
        is_star_ambiguous = any(_precedes_text(buffer, content, x) for x in no_room)
        has_room = any(spaces) if are_all_equal and not is_star_ambiguous else all(spaces)
        if group[0].is_wrong or lifelines.crowded or not has_room:
            unplaced += group
            continue
        for output in group:
            if not try_beside(buffer, lifelines, content, output):
                buffer.write(x_of[output.pid], line(("★", output.tag)))
    return unplaced


def _precedes_text(buffer: LineBuffer, content: RowContent, x: int) -> bool:
    """Whether text such as "crashed" follows column `x`. After a star, it reads as an output."""
    return content.pattern.shape == "mark" and buffer.measure_space(x + 1, RIGHT).columns == 0


def try_beside(
    buffer: LineBuffer, lifelines: Lifelines, content: RowContent, output: RowOutput
) -> bool:
    """Write an output beside its node's symbol, and return whether there was room."""
    space = _find_space_beside(buffer, lifelines, content, output)
    if space:
        text = f" ★ {output.text} " if space.direction == RIGHT else f" {output.text} ★ "
        buffer.fill(space, line((text, output.tag)))
    return space is not None


def _find_space_beside(
    buffer: LineBuffer, lifelines: Lifelines, content: RowContent, output: RowOutput
) -> FreeSpace | None:
    """Return the room for an output beside its node's symbol.

    A text that follows another node's symbol reads as that node's, so it must be true of that too.
    """
    x_of = dict(lifelines.places)
    space = find_adjacent_space(buffer, x_of[output.pid], width(f" ★ {output.text} "))
    if space is None or space.direction == RIGHT:
        return space
    texts = {each.pid: each.text for each in merge_outputs(content.outputs)}
    earlier = (pid for pid in content.receivers or content.senders if x_of[pid] < space.edge)
    return space if all(texts.get(pid) == texts[output.pid] for pid in earlier) else None


def find_adjacent_space(buffer: LineBuffer, x: int, columns: int) -> FreeSpace | None:
    """Return the room after or else before column `x`, if either has this many `columns`."""
    sides = buffer.measure_space(x + 1, RIGHT), buffer.measure_space(x - 1, LEFT)
    return next((space for space in sides if space.columns >= columns), None)


def write_on_lifelines(
    buffer: LineBuffer, lifelines: Lifelines, outputs: Sequence[RowOutput]
) -> None:
    """Put each output's sign on its lifeline, and its text after it, or else before it."""
    x_of = dict(lifelines.places)
    for output in outputs:
        buffer.write(x_of[output.pid], line(("✗" if output.is_wrong else "★", output.tag)))
    for output in sorted(outputs, key=lambda output: x_of[output.pid]):
        x = x_of[output.pid]
        who = f"{output.pid}: " if lifelines.crowded else ""
        sides = buffer.measure_space(x + 1, RIGHT), buffer.measure_space(x - 1, LEFT)
        padding = width(f" {who} ")
        space = choose_space(sides, width(output.text) + padding)
        if space.columns > padding + 1:
            room = space.columns - padding
            text = fit_event(output.text, room, mark=" …") or clip(output.text, room)
            buffer.fill(space, line((f" {who}{text} ", output.tag)))
            other = sides[1] if space is sides[0] else sides[0]
            if other.columns:  # a line that touched the sign would look like an arrow
                buffer.draw_line(other.edge, other.edge + 1, " ", output.tag)
