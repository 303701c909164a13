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
from playground.views.stage.past import RowOutput, Stroke
from playground.views.stage.strip import LEFT, RIGHT, Slot, Strip, choose_slot


def merge_outputs(outputs: Iterable[RowOutput]) -> list[RowOutput]:
    """Return one output for each node that has any."""
    merged = []
    for own in group_by(lambda output: output.pid, outputs).values():
        texts = dict.fromkeys(output.text for output in own)
        merged.append(own[-1]._replace(text=", ".join(texts)))
    return merged


def write_beside(
    strip: Strip, lifelines: Lifelines, stroke: Stroke, outputs: Sequence[RowOutput]
) -> list[RowOutput]:
    """Write outputs beside the symbols on their lifelines, and return those that find no room.

    If all outputs of the row are equal, one text is enough, and the others need only a star. An
    output that violates a property is never squeezed in.
    """
    x_of = dict(lifelines.places)
    are_all_equal = len({output.text for output in outputs}) == 1
    unplaced = []
    for equal in group_by(lambda output: (output.text, output.tag), outputs).values():
        slots = [_find_room(strip, lifelines, stroke, output) for output in equal]
        cramped = (output for output, slot in zip(equal, slots, strict=True) if slot is None)
        misleads = any(_precedes_words(strip, stroke, x_of[output.pid]) for output in cramped)
        has_room = any(slots) if are_all_equal and not misleads else all(slots)
        if equal[0].is_wrong or lifelines.crowded or not has_room:
            unplaced += equal
            continue
        for output in equal:
            if not try_beside(strip, lifelines, stroke, output):
                strip.write(x_of[output.pid], line(("★", output.tag)))
    return unplaced


def _precedes_words(strip: Strip, stroke: Stroke, x: int) -> bool:
    """Whether a mark's words follow column `x`, so that a star there would make them an output."""
    return stroke.pattern.shape == "mark" and strip.measure_slot(x + 1, RIGHT).columns == 0


def try_beside(strip: Strip, lifelines: Lifelines, stroke: Stroke, output: RowOutput) -> bool:
    """Write an output beside its node's symbol, and return whether there was room."""
    slot = _find_room(strip, lifelines, stroke, output)
    if slot:
        text = f" ★ {output.text} " if slot.direction == RIGHT else f" {output.text} ★ "
        strip.fill(slot, line((text, output.tag)))
    return slot is not None


def _find_room(
    strip: Strip, lifelines: Lifelines, stroke: Stroke, output: RowOutput
) -> Slot | None:
    """Return the room for an output beside its node's symbol.

    A text that follows another node's symbol reads as that node's, so it must be true of that too.
    """
    x_of = dict(lifelines.places)
    slot = find_side(strip, x_of[output.pid], width(f" ★ {output.text} "))
    if slot is None or slot.direction == RIGHT:
        return slot
    texts = {each.pid: each.text for each in merge_outputs(stroke.outputs)}
    earlier = (pid for pid in stroke.receivers or stroke.senders if x_of[pid] < slot.edge)
    return slot if all(texts.get(pid) == texts[output.pid] for pid in earlier) else None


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
