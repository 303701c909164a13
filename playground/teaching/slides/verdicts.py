"""The verdicts on a page. Only those that fail are shown: silence means that all is well."""

from __future__ import annotations

from collections.abc import Sequence

from playground.session.outlook import STUCK
from playground.teaching.slides.prose import space_out
from playground.teaching.slides.snapshots import Snapshot
from playground.text.property_names import quote_title
from playground.text.styled_text import Line, line
from playground.views.view import PropertyRow


def describe_alarms(run: Snapshot | None, unmet: Sequence[str]) -> list[Line]:
    """Return a line for unmet expectations, one for a new violation, and one for other failures.

    A violation is explained where it is new, and later only named. The loss of something that the
    protocol does not promise is named only where it is new.
    """
    alarms = []
    if unmet:
        alarms.append(line(("✗ This run contradicts its script: ", "bad"), "; ".join(unmet)))
    if run is None:
        return alarms
    explained = run.violation if run.violation not in run.known else None
    if explained:
        headline = f"✗ {quote_title(explained.caption)} is violated"
        alarms.append(line((headline, "bad"), f": {explained.why}"))
    failing = [row for row in run.verdicts if row.word in ("violated", *STUCK)]
    failing = [row for row in failing if _is_promised(row) or row not in run.known]
    failing.sort(key=lambda row: (row.verdict[1] != "bad", row.goal))
    others = [_name_failure(row) for row in failing if row is not explained]
    if run.outside and failing:
        others.append(line((f"! outside the model: {', '.join(run.outside)}", "warn")))
    if others:
        alarms.append(space_out(others, 5))
    return alarms


def _is_promised(row: PropertyRow) -> bool:
    return not (row.waived or row.optional)


def _name_failure(row: PropertyRow) -> Line:
    qualified, tag = row.verdict
    words = row.word if _is_promised(row) else qualified
    return line((f"{row.sign} {row.caption}: {words}", tag))
