"""The space-time diagram as text: one lifeline per node, one row per step, with time going down.

A message's arrow is drawn on the row of its delivery. The row of the sending step lists it. The
symbols on the lifelines are those of the stage's history (see `stage.history`). But here no steps
are folded, and each has exactly one line, so its outputs and its whole message are in a note.

A `moment` is a step with its context, such as the nodes that were down, and its `event` is the
step's record. A row has the step's number, its picture on the lifelines, and a note in words.
"""

from collections.abc import Iterable, Iterator

from playground.session.causality import Order, Vector
from playground.session.step_record import StepRecord
from playground.session.verbs import INJECTING_VERBS, PARTITION_VERBS, StepVerb, inflect
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, clip_line, dim, line, line_width, width
from playground.text.verdict import note_given_up
from playground.views.diagram_grid import MIN_NOTE_COLUMNS, DiagramGrid
from playground.views.event_text import event_text, is_refusal
from playground.views.grouping import list_nodes_by_fact
from playground.views.message_labels import MIN_NAME_COLUMNS, Labels, Payload
from playground.views.stage.history import RowPainter
from playground.views.stage.line_buffer import FreeSpace, choose_space
from playground.views.stage.past import HistoryRow, make_row_content
from playground.views.step_log import DiagramStep


def list_payloads(moments: Iterable[DiagramStep]) -> Iterator[Payload]:
    """Yield the messages of these steps, and those that edits have replaced."""
    for moment in moments:
        if moment.payload:
            yield moment.payload
        if moment.tampering and moment.tampering.original:
            yield moment.tampering.original


ORDER_SYMBOLS: dict[Order, tuple[str, str]] = {
    "self": ("◆", "now"),
    "past": ("↑", "kind"),
    "future": ("↓", "good"),
    "concurrent": ("·", "dim"),
    "none": (" ", ""),
}
"""The symbol that shows a step's causal order relative to the selected step."""


NOW_MARKER: Cell = ("  ◀ now", "now")

MIN_CUT_NOTE_COLUMNS = MIN_NOTE_COLUMNS // 2
"""Without ids, the width below which a note is left out: its start only repeats the arrow."""


def diagram_line(
    grid: DiagramGrid,
    moment: DiagramStep,
    now: int,
    order: Order = "none",
    clock: Vector | None = None,
    columns: int = 1_000,
    mark: Cell | None = None,
    labels: Labels | None = None,
) -> Line:
    """Return the row of one step, truncated to `columns` unless that would hide its lifelines.

    `now` is the session's current step, and `order` is this step's causal order relative to the
    selected one. `clock` is shown if given, unless no process took part in the step. `mark` is the
    step's part in the explanation of a failure. `labels` are those of the rows in view.

    A row that is too long loses NOW_MARKER first, then the sent messages in its note, and then the
    end of its text. Without `grid.ids`, a row with too little room for a note keeps only its
    picture and warnings, and is clipped even if that cuts the lifelines.
    """
    record = moment.record
    is_now = record.number == now
    is_dimmed = record.number > now or order == "concurrent"
    drawn = _draw_step(grid, moment, is_now, labels)
    picture = line(
        _draw_number(record.number, grid.digits, is_now, mark),
        ORDER_SYMBOLS[order],
        _draw_gutter(moment),
        *(dim(drawn) if is_dimmed else drawn),
    )
    warnings = _list_warnings(record, mark)
    lateness = f"late, sent at event {moment.cause} · " if moment.late else ""
    head = line(*picture, " ", (_format_clock(clock), "code"), *warnings, (lateness, "warn"))
    room = columns - line_width(head)
    if not grid.ids and room < MIN_CUT_NOTE_COLUMNS:
        return clip_line(line(*picture, " ", *warnings) if warnings else picture, columns)
    note_tag = "refusal" if record.event is not None and is_refusal(record.event) else ""
    whole = line(*head, (_write_note(record, grid, room), "dim" if is_dimmed else note_tag))
    if is_now and line_width((*whole, NOW_MARKER)) <= columns:
        return *whole, NOW_MARKER
    if line_width(picture) + 1 >= columns:  # an ellipsis would cover the lifelines
        return whole
    return elide_line(whole, columns)


def _draw_number(step: int, digits: int, is_now: bool, mark: Cell | None) -> Cell:
    number = f"{step:>{digits}}"
    if is_now:
        return f"▸{number}", "now"
    if mark:
        _, tag = mark
        return f"»{number}", tag
    return f" {number}", "dim"


def _format_clock(clock: Vector | None) -> str:
    if clock is None or not any(clock):
        return ""
    return f"[{' '.join(map(str, clock))}] "


def _list_warnings(record: StepRecord, mark: Cell | None) -> list[Cell]:
    """Return the mark, and the properties and assumptions that a step violates, with separators."""
    cells: list[Cell] = [mark, (" · ", "dim")] if mark else []
    alarms = [f"✗ {each.caption}{note_given_up(each.given_up)}" for each in record.alarms]
    alarms += [f"outside the model: {what}" for what in record.outside]
    if alarms:
        cells += [(" · ".join(alarms), "bad"), (" · ", "dim")]
    return cells


def _draw_step(grid: DiagramGrid, moment: DiagramStep, is_now: bool, labels: Labels | None) -> Line:
    labels = labels or Labels(list_payloads([moment]))
    label = labels[moment.payload] if moment.payload else None
    row = HistoryRow(make_row_content(moment), is_now, violates=False, mark=None)
    lifelines = grid.place_lifelines(grid.end + 1 if grid.tight else grid.columns)
    [cells] = _OneLinePainter(row, lifelines, label).draw()
    # Faint lifelines would be darker than those of the dimmed rows.
    return tuple((text, "dim" if tag == "faint" else tag) for text, tag in cells)


class _OneLinePainter(RowPainter):
    """Draws a step on a single line, without its number and its outputs."""

    def draw(self) -> tuple[Line, ...]:
        self._draw_steps([])
        return (self._buffer.finish(),)

    def _write_text(self, spaces: list[FreeSpace]) -> None:
        """Shorten the text to fit. If not even a message's name does, say only what happened."""
        before, after = self._affixes
        shortest = min(line_width(before + after) + MIN_NAME_COLUMNS + 1, self._measure_text())
        space = choose_space(spaces, shortest)
        words = self._pattern.text
        if space.columns >= shortest:
            self._fit_text(self._buffer, spaces)
        elif words and space.columns >= width(f" {words} "):
            self._buffer.fill(space, line((f" {words} ", self._tag)))


def _draw_gutter(moment: DiagramStep) -> Cell:
    """Return a row's piece of the vertical line in the margin that shows a partition's duration."""
    verb = moment.record.verb
    if moment.cuts:
        return "╠" if verb in PARTITION_VERBS else "║", "warn"
    return ("╚", "warn") if verb is StepVerb.HEAL else (" ", "")


def _write_note(record: StepRecord, grid: DiagramGrid, columns: int) -> str:
    """Return the note beside a step's row, including any text that does not fit on the lifelines.

    The sent messages come last, and are left out if the note would exceed `columns`.
    """
    prefix = f"{record.id} " if record.src and record.id and grid.ids else ""
    event = record.event
    message = event_text(event) if event is not None and record.src is not None else ""
    # A failed handler matters more than its message, so a narrow row must still show it.
    details = [record.note, message] if record.discarded else [message, record.note]
    parts = [*filter(None, [_name_action(record, grid), *details]), *_describe_outputs(record)]
    if record.sent and record.verb not in INJECTING_VERBS:
        sends = _describe_sends(record, grid.ids)
        if not parts or width(prefix + " · ".join([*parts, sends])) <= columns:
            parts.append(sends)
    return prefix + " · ".join(parts)


def _name_action(record: StepRecord, grid: DiagramGrid) -> str:
    """Return the command or the verb of a step, or "" if the rest of its row shows it."""
    verb = record.verb
    if verb in (StepVerb.DELIVER, StepVerb.DROP):
        return ""
    if verb is StepVerb.FORGE:  # a broken assumption already says that it is forged
        return "" if record.outside else inflect(verb).label
    is_local = verb in (StepVerb.ASK, StepVerb.FIRE, StepVerb.CHOOSE)
    if is_local and record.event is not None and grid.can_fit(event_text(record.event)):
        return ""
    return verb if record.id and not grid.ids else record.rounded_command  # which names the id


def _describe_outputs(record: StepRecord) -> Iterator[str]:
    outputs = ((pid, event_text(output)) for pid, output in record.outputs)
    for text, pids in list_nodes_by_fact(outputs).items():
        if pids == [record.pid]:  # the lifeline identifies the node
            yield f"★ {text}"
        else:
            yield f"{','.join(pids)} {'outputs' if len(pids) == 1 else 'output'} {text}"


def _describe_sends(record: StepRecord, by_id: bool) -> str:
    if by_id:
        return record.sends
    kinds = dict.fromkeys(type(flight.envelope.message).__name__ for flight in record.sent)
    return f"sends {', '.join(kinds)}"
