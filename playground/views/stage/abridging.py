"""Chooses the rows of a narrated step that is too long for the history.

Its newest rows often repeat one kind, such as the Decide that ends a ballot, while the narration is
about an earlier one. So each kind of message that the narration names keeps its newest row, and the
step's end gets the rest. The rows keep their order, and each gap is marked.

On a low screen, the cards and the messages in flight may leave no row at all. The caption then
names the narrated messages instead.
"""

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
from playground.views.stage.past import HistoryRow, RowContent
from playground.views.stage.scene import Scene
from playground.views.stage.surface import StageDrawing


def count_narrated_lines(scene: Scene, lifelines: Lifelines, most: int) -> int:
    """Return the lines that the narrated step needs, but at most `most`."""
    rows = scene.list_narrated()[-most:]
    labels = scene.with_past(rows).labels
    return min(sum(len(draw_row(row, lifelines, labels)) for row in rows), most)


def abridge_step(scene: Scene, lifelines: Lifelines, room: int) -> tuple[Scene, list[HistoryRow]]:
    """Return the narrated step's best rows for `room` lines, and the scene that labels them."""
    narrated = scene.look.narrated
    assert narrated is not None
    # Some rows are taken in reserve, for the line that is left if one of two lines does not fit.
    best = _rank_rows(scene.list_narrated(), narrated.words)[: 2 * room]
    scene = scene.with_past(best)
    kept: list[HistoryRow] = []
    for row in best:
        lines = len(draw_row(row, lifelines, scene.labels))
        if lines <= room or not kept:
            kept.append(row)
            room -= lines
    kept.sort(key=lambda row: row.content.steps.start)
    gapless = {narrated.since + 1, *(row.content.steps.stop for row in kept)}
    return scene, [row._replace(follows_gap=row.content.steps.start not in gapless) for row in kept]


def describe_undrawn(scene: Scene, drawing: StageDrawing, columns: int) -> Line:
    """Return "Earlier: Prepare p2 → a1,a2" for the narrated kinds without a row or chip, or ()."""
    narrated = scene.look.narrated
    if narrated is None:
        return ()
    rows = scene.list_narrated()
    arrows = [row.content for row in rows if _is_named(row.content, narrated.words)]
    in_view = {row.steps for row in drawing.past}
    flights = (scene.state.flights[key] for chip in drawing.chips for key in chip.keys)
    drawn = {_name_kind(each) for each in arrows if each.steps in in_view}
    drawn |= {split_label(flight.envelope.message)[0] for flight in flights}
    kinds = group_by(lambda each: (_name_kind(each), each.pattern.text), arrows)
    names: Line = ()
    with_routes: Line = ()
    for (name, remark), contents in kinds.items():
        if name not in drawn:
            opening = "; " if names else "Earlier: "
            kind = line((opening, "now"), (name, "strong"), f" ({remark})" if remark else "")
            names += kind
            with_routes += line(*kind, _format_route(contents))
    return with_routes if line_width(with_routes) <= columns else elide_line(names, columns)


def _format_route(arrows: Sequence[RowContent]) -> str:
    senders = naturally({pid for each in arrows for pid in each.senders})
    receivers = naturally({pid for each in arrows for pid in each.receivers})
    if len(senders) > 1 and len(receivers) > 1:  # it would suggest a message for every pair
        return ""
    return f" {node_list(senders)} → {node_list(receivers)}"


def _rank_rows(rows: Sequence[HistoryRow], words: frozenset[str]) -> list[HistoryRow]:
    """Sort rows by importance. The last comes first, because it has led to the cards' state."""
    arrows = [row.content for row in rows if _is_named(row.content, words)]
    arrows.sort(key=lambda each: not each.pattern.text)  # a message that was ignored says less
    newest = {(each.pattern.verb, _name_kind(each)): each.steps for each in arrows}

    def weigh(row: HistoryRow) -> tuple[int, ...]:
        steps = row.content.steps
        is_cited = row.violates or row.mark is not None
        # While a step is animated, only the rows of the moving wave are the latest.
        return row is rows[-1], is_cited, row.is_latest, steps in newest.values(), steps.start

    return sorted(rows, key=weigh, reverse=True)


def _is_named(content: RowContent, words: frozenset[str]) -> bool:
    return content.pattern.shape == "arrow" and mentions(words, _name_kind(content))


def _name_kind(arrow: RowContent) -> str:
    assert arrow.pattern.payload is not None
    return split_label(arrow.pattern.payload.message)[0]
