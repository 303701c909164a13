"""Chooses the rows of a narrated step that is too long for the history.

Its newest rows often repeat one kind, such as the Decide that ends a ballot, while the narration is
about an earlier one. So each *kind* that the narration names keeps its newest row, and the step's
end gets the rest. The rows keep their order, and each gap is marked.

On a low screen, the cards and the messages in flight may leave no row at all. The caption then
names the narrated messages instead.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.text.elision import elide_line
from playground.text.english import mentions
from playground.text.styled_text import Line, line, line_width
from playground.values import naturally
from playground.views.event_text import split_label
from playground.views.grouping import group_by
from playground.views.partitions import node_list
from playground.views.stage.history import draw_row
from playground.views.stage.lifelines import Lifelines
from playground.views.stage.past import Pattern, Stroke, StrokeRow
from playground.views.stage.scene import Scene
from playground.views.stage.surface import StageDrawing


def count_narrated_lines(scene: Scene, lifelines: Lifelines, most: int) -> int:
    """Return the lines that the narrated step needs, but at most `most`."""
    rows = scene.list_narrated()[-most:]
    labels = scene.with_past(rows).labels
    return min(sum(len(draw_row(row, lifelines, labels)) for row in rows), most)


def abridge_step(scene: Scene, lifelines: Lifelines, room: int) -> tuple[Scene, list[StrokeRow]]:
    """Return the narrated step's best rows for `room` lines, and the scene that labels them."""
    narrated = scene.look.narrated
    assert narrated is not None
    best = _rank_rows(scene.list_narrated(), narrated.words)[:room]
    scene = scene.with_past(best)
    kept: list[StrokeRow] = []
    for row in best:
        lines = len(draw_row(row, lifelines, scene.labels))
        if lines <= room or not kept:
            kept.append(row)
            room -= lines
    kept.sort(key=lambda row: row.stroke.steps.start)
    gapless = {narrated.since + 1, *(row.stroke.steps.stop for row in kept)}
    return scene, [row._replace(follows_gap=row.stroke.steps.start not in gapless) for row in kept]


def describe_undrawn(scene: Scene, drawing: StageDrawing, columns: int) -> Line:
    """Return "Earlier: Prepare p2 → a1-a3" for the narrated messages out of view, or ()."""
    names: Line = ()
    with_routes: Line = ()
    kinds = group_by(
        lambda each: (_name_kind(each.pattern), each.pattern.text), _list_undrawn(scene, drawing)
    )
    for (name, remark), strokes in kinds.items():
        senders = node_list(naturally({pid for each in strokes for pid in each.senders}))
        receivers = node_list(naturally({pid for each in strokes for pid in each.receivers}))
        opening = "; " if names else "Earlier: "
        kind = line((opening, "now"), (name, "strong"), f" ({remark})" if remark else "")
        names += kind
        with_routes += line(*kind, f" {senders} → {receivers}")
    return with_routes if line_width(with_routes) <= columns else elide_line(names, columns)


def _list_undrawn(scene: Scene, drawing: StageDrawing) -> list[Stroke]:
    """Return the step's arrows whose kind the narration names, but no row or chip has."""
    if scene.look.narrated is None:
        return []
    arrows = [row.stroke for row in scene.list_narrated() if row.stroke.pattern.shape == "arrow"]
    in_view = {row.steps for row in drawing.past}
    flights = (scene.state.flights[key] for chip in drawing.chips for key in chip.keys)
    missing = {_name_kind(each.pattern) for each in arrows}
    missing -= {_name_kind(each.pattern) for each in arrows if each.steps in in_view}
    missing -= {split_label(flight.envelope.message)[0] for flight in flights}
    named = {name for name in missing if mentions(scene.look.narrated.words, name)}
    return [each for each in arrows if _name_kind(each.pattern) in named]


def _rank_rows(rows: Sequence[StrokeRow], words: frozenset[str]) -> list[StrokeRow]:
    """Sort rows by importance. The last comes first, because it has led to the cards' state."""
    kinds = [(row.stroke.pattern.verb, _name_kind(row.stroke.pattern)) for row in rows]
    newest = {kind: n for n, kind in enumerate(kinds)}
    named = {n for (_, name), n in newest.items() if mentions(words, name)}

    def weigh(n: int) -> tuple[int, ...]:
        row = rows[n]
        is_cited = n == len(rows) - 1 or row.violates or row.mark is not None
        # While a step is animated, only the rows of the moving wave are the latest.
        return is_cited, row.is_latest, n in named, n

    return [rows[n] for n in sorted(range(len(rows)), key=weigh, reverse=True)]


def _name_kind(pattern: Pattern) -> str:
    """Return what narration would call a row: "Prepare", "Retry" or "crashed"."""
    if pattern.payload:
        return split_label(pattern.payload.message)[0]
    return pattern.text.partition(" ")[0] or pattern.verb
