"""Writes the outputs of a row of the history at their nodes' lifelines.

An output goes beside its step's symbol if there is room, as in "● ★ Decided A". If not, it gets a
line of its own, with the star on the lifeline. A `Strip` is one line that knows which of its
columns are taken, and a `Slot` is a free stretch of it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from playground.text.elision import fit_event
from playground.text.styled_text import clip, line, width
from playground.views.grouping import group_by
from playground.views.stage.lifelines import Lifelines
from playground.views.stage.past import RowOutput
from playground.views.stage.strip import LEFT, RIGHT, Slot, Strip, choose_slot


def merge_outputs(outputs: Iterable[RowOutput]) -> list[RowOutput]:
    """Return one output for each node that has any."""
    merged = []
    for own in group_by(lambda output: output.pid, outputs).values():
        texts = dict.fromkeys(output.text for output in own)
        merged.append(own[-1]._replace(text=", ".join(texts)))
    return merged


def write_beside(
    strip: Strip, lifelines: Lifelines, outputs: Sequence[RowOutput]
) -> list[RowOutput]:
    """Write outputs beside the symbols on their lifelines, and return those that find no room.

    An output that the row already shows for another node needs only its star. One that violates a
    property is never squeezed in.
    """
    x_of = dict(lifelines.places)
    unplaced = []
    for equal in group_by(lambda output: (output.text, output.tag), outputs).values():
        text = equal[0].text
        tag = equal[0].tag
        columns = [x_of[output.pid] for output in equal]
        has_room = any(find_side(strip, x, width(f" ★ {text} ")) for x in columns)
        if equal[0].is_wrong or lifelines.crowded or not has_room:
            unplaced += equal
            continue
        for x in columns:
            if not try_beside(strip, x, text, tag):
                strip.write(x, line(("★", tag)))
    return unplaced


def try_beside(strip: Strip, x: int, text: str, tag: str) -> bool:
    """Write an output beside the symbol at column `x`, and return whether there was room."""
    slot = find_side(strip, x, width(f" ★ {text} "))
    if slot:
        strip.fill(slot, line((f" ★ {text} " if slot.direction == RIGHT else f" {text} ★ ", tag)))
    return slot is not None


def find_side(strip: Strip, x: int, columns: int) -> Slot | None:
    """Return the room after or else before column `x`, if either has this many `columns`."""
    sides = strip.measure_slot(x + 1, RIGHT), strip.measure_slot(x - 1, LEFT)
    return next((slot for slot in sides if slot.columns >= columns), None)


def write_on_lifelines(strip: Strip, lifelines: Lifelines, outputs: Sequence[RowOutput]) -> None:
    """Put each output's sign on its lifeline, and its text after it, or else before it."""
    x_of = dict(lifelines.places)
    for output in outputs:
        strip.write(x_of[output.pid], line(("✗" if output.is_wrong else "★", output.tag)))
    for output in sorted(outputs, key=lambda output: x_of[output.pid]):
        x = x_of[output.pid]
        who = f"{output.pid}: " if lifelines.crowded else ""
        sides = strip.measure_slot(x + 1, RIGHT), strip.measure_slot(x - 1, LEFT)
        padding = width(f" {who} ")
        slot = choose_slot(sides, width(output.text) + padding)
        if slot.columns > padding + 1:
            room = slot.columns - padding
            text = fit_event(output.text, room, mark=" …") or clip(output.text, room)
            strip.fill(slot, line((f" {who}{text} ", output.tag)))
            other = sides[1] if slot is sides[0] else sides[0]
            if other.columns:  # a line that touched the sign would look like an arrow
                strip.draw_line(other.edge, other.edge + 1, " ", output.tag)
