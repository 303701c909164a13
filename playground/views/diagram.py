"""The space-time diagram as text: one lane per node, one row per step, with time going down.

A message's arrow is drawn on the row of its delivery. The row of the sending step lists it.

    ╌  a message that others have overtaken
    ●  the node that ran       ×  a lost message       ┊  a node that is down
    ✖  a crash                 ▲  a recovery           ═  a partition, across the lanes
    ✂  a crash that is due in the middle of the next step
    ‶  a duplicate             !  a forgery            ~  an edit
    ☠  a node turns Byzantine; a message that was forged or edited
    ◌  a failure detector's output, or a clock change
    ║  some link is cut        »  a step that the explanation of a failure cites
    ┄  a round has ended, or time has passed
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from playground.session.causality import Order, Vector
from playground.session.events import StepRecord
from playground.session.verbs import INJECTING_VERBS, StepVerb
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, clip_line, line, line_width, width
from playground.views.canvas import MIN_NOTE_COLUMNS, ArrowLabel, Canvas, Lanes
from playground.views.message_labels import Labels, Payload
from playground.views.step_log import DiagramStep
from playground.views.view import event_text, group_by_fact, is_refusal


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


def diagram_line(
    lanes: Lanes,
    moment: DiagramStep,
    now: int,
    order: Order = "none",
    clock: Vector | None = None,
    columns: int = 1_000,
    mark: Cell | None = None,
    labels: Labels | None = None,
) -> Line:
    """Return the row of one step, truncated to `columns` with an ellipsis.

    `now` is the session's current step, and `order` is this step's causal order relative to the
    selected one. `clock` is shown if given, unless no process took part in the step. `mark` is the
    step's part in the explanation of a failure. `labels` are those of the rows in view.
    """
    event = moment.event
    here = event.n == now
    future = event.n > now
    sign = "▸" if here else "»" if mark else " "
    number = line(
        (f"{sign}{event.n:>{lanes.digits}}", "now" if here else mark[1] if mark else "dim"),
        ORDER_SYMBOLS[order],
        _gutter(moment),
    )
    future = future or order == "concurrent"
    refusal = event.what is not None and is_refusal(event.what)
    tag = "now" if here else "refusal" if refusal else "arrow"
    canvas = _draw_step(lanes, moment, "dim" if future else tag, labels)
    late: Cell = (f"late, sent at event {moment.cause} · " if moment.late else "", "warn")
    alarms = [
        *(f"✗ {n}" for n, _ in event.alarms),
        *(f"outside the model: {w}" for w in event.outside),
    ]
    alarm: list[Cell] = [(" · ".join(alarms), "bad"), (" · ", "dim")] if alarms else []
    alarm = [mark, (" · ", "dim"), *alarm] if mark else alarm
    shown = clock is not None and any(clock)
    vector: Cell = (f"[{' '.join(map(str, clock or ()))}] " if shown else "", "code")
    drawn = canvas.cells(future, canvas.drawn if lanes.tight else lanes.columns)
    head = line(*number, *drawn, " ", vector, *alarm, late)
    if not lanes.ids and columns - line_width(head) < MIN_NOTE_COLUMNS // 2:
        # The start of a note would only repeat what the arrow shows.
        return clip_line(line(*number, *drawn, *([(" ", ""), *alarm] if alarm else ())), columns)
    note = _write_note(event, lanes, columns - line_width(head))
    whole = line(*head, (note, "dim" if future else "refusal" if refusal else ""))
    if here and line_width((*whole, NOW_MARKER)) <= columns:
        return *whole, NOW_MARKER
    return elide_line(whole, columns) if line_width((*number, *drawn)) + 1 < columns else whole


def _draw_step(lanes: Lanes, moment: DiagramStep, tag: str, labels: Labels | None) -> Canvas:
    """Draw a step on the lanes. A forged or edited message is red, whatever the `tag`."""
    labels = labels or Labels(list_payloads([moment]))
    is_tampered = moment.tampering is not None
    label = ArrowLabel(labels[moment.payload], is_tampered) if moment.payload else None
    canvas = Canvas(lanes, moment.down)
    canvas.draw(moment.event, "bad" if is_tampered else tag, "╌" if moment.late else "─", label)
    return canvas


def _gutter(moment: DiagramStep) -> Cell:
    """Return a row's piece of the vertical line in the margin that shows a partition's duration."""
    action = moment.event.action
    if moment.cut:
        return "╠" if action in ("cut", "heal") else "║", "warn"
    return ("╚", "warn") if action == "heal" else (" ", "")


def _write_note(event: StepRecord, lanes: Lanes, columns: int) -> str:
    """Return the note beside a step's row, including any text that does not fit on the lanes.

    The sent messages come last, and are left out if the note would exceed `columns`.
    """
    prefix = f"{event.id} " if event.src and event.id and lanes.ids else ""
    parts = [event.note] if event.note else []
    if event.what is not None and event.src is not None:
        parts.insert(1 if event.discarded else 0, event_text(event.what))
    if event.action is StepVerb.FORGE:
        parts[:0] = [] if event.outside else ["forged"]  # else the broken assumption shows it
    elif event.action in (StepVerb.ASK, StepVerb.FIRE, StepVerb.CHOOSE):
        missing = event.what is not None and not lanes.can_fit(event_text(event.what))
        parts = [event.command, *parts] if missing else parts
    elif event.action not in (StepVerb.DELIVER, StepVerb.DROP):
        parts.insert(0, event.action if event.id and not lanes.ids else event.command)
    for who, output_text in group_by_fact((pid, event_text(output)) for pid, output in event.told):
        own = who == event.pid  # the lane identifies the node
        verb = "output" if "," in who else "outputs"
        parts.append(f"★ {output_text}" if own else f"{who} {verb} {output_text}")
    if event.sent and event.action not in INJECTING_VERBS:
        kinds = dict.fromkeys(type(flight.envelope.message).__name__ for flight in event.sent)
        sends = event.sends if lanes.ids else f"sends {', '.join(kinds)}"
        if not parts or width(prefix + " · ".join([*parts, sends])) <= columns:
            parts.append(sends)
    return prefix + " · ".join(parts)
