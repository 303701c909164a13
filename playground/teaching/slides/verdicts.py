"""The verdicts on a slide: a violation above the narration, and a row of others above that."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.teaching.slides.prose import Row, abridge, measure, shorten, space_out
from playground.teaching.slides.slide import MARGIN, TEXT_WIDTH, Text
from playground.teaching.slides.snapshots import Snapshot
from playground.text.property_names import quote_title
from playground.text.styled_text import Line, line

SIZE, REMARK_SIZE, ALARM_SIZE = 26, 22, 26

FOOTER_HEIGHT = 38


def describe_alarms(run: Snapshot | None, unmet: Sequence[str]) -> list[Row]:
    """Return the expectations that are not met, and the run's most important violation."""
    alarms = []
    if unmet:
        alarms.append(line(("✗ This run contradicts its script: ", "bad"), "; ".join(unmet)))
    if run and (first := run.violation):
        verdict = "was violated earlier" if first in run.known else "is violated"
        headline = f"✗ {quote_title(first.caption)} {verdict}"
        alarms.append(line((headline, "bad"), f": {first.why}"))
    return [row._replace(gap=0) for alarm in alarms for row in abridge(alarm, ALARM_SIZE, 2)]


def list_verdicts(run: Snapshot) -> list[Line]:
    """List the other verdicts, worst first."""
    facts = (
        [line((f"! outside the model: {', '.join(run.outside)}", "warn"))] if run.outside else []
    )
    rows = sorted(run.verdicts, key=lambda row: (row.verdict[1] != "bad", row.goal))
    others = (row for row in rows if row is not run.violation)
    return facts + [line((f"{r.sign} {r.caption}: {r.word}", r.verdict[1])) for r in others]


def draw_footer(verdicts: Sequence[Line], remarks: Sequence[str], top: int) -> Iterator[Text]:
    """Draw the verdicts that fit, and at the right what the figure leaves out."""
    room = TEXT_WIDTH * 5 // 8 if verdicts else TEXT_WIDTH
    right = shorten(line((" · ".join(remarks), "dim")), REMARK_SIZE, room)
    length = round(measure(right, REMARK_SIZE)) + 1
    room, shown = TEXT_WIDTH - length - 30, [*verdicts]
    while shown[1:] and measure(space_out(shown, 5), SIZE) > room:
        shown.pop()
    if shown:
        yield Text(MARGIN, top + 28, SIZE, shorten(space_out(shown, 5), SIZE, room))
    if remarks:
        yield Text(MARGIN + TEXT_WIDTH - length, top + 28, REMARK_SIZE, right)
