"""The verdicts on a slide. Only those that fail are shown: silence means that all is well.

A line with such verdicts is an *alarm*. A safety property fails if it is "violated", and a goal if
it is stuck. The loss of a property that the protocol gives up is only remarked on, unless the
lesson may be about it. `run.known` are the verdicts that the previous slide has shown already.
"""

from collections.abc import Collection, Iterator, Sequence

from playground.notation.property_names import quote_title
from playground.slides.names import quote_values
from playground.slides.prose import space_out
from playground.slides.snapshots import Snapshot
from playground.text.english import join_words
from playground.text.styled_text import Line, line
from playground.text.verdict import STUCK
from playground.views.property_rows import PropertyRow, group_rows, merge_verdicts, merge_violations
from playground.why.summary import name_assumptions

VERDICT_SPACING = 5
"""The spaces between verdicts that share a line."""


def describe_alarms(run: Snapshot | None, unmet: Sequence[str]) -> list[Line]:
    """Return a line for unmet expectations, one for a new violation, and one for other failures.

    A violation is explained where it is new, and later only named. The loss of something that the
    protocol does not promise, and the assumptions behind a failure, are named only where it is new.
    """
    alarms = []
    if unmet:
        alarms.append(line(("✗ This run contradicts its script: ", "bad"), "; ".join(unmet)))
    if run is None:
        return alarms
    explained = None if run.violation in run.known else run.violation  # the new one, if any
    if explained:
        verdict = explained.verdict._replace(scope="")  # a slide does not number its events
        headline = f"{verdict.sign} {verdict.format_claim()}"
        account = quote_values(line(verdict.format_detail()), run.track.hues)
        alarms.append(line((headline, "bad"), *account))
    if others := _name_other_failures(run, explained):
        alarms.append(space_out(others, VERDICT_SPACING))
    return alarms


def has_failed(run: Snapshot) -> bool:
    """Check whether a run's alarms have more than the loss of something that is not promised."""
    has_new_violation = run.violation is not None and run.violation not in run.known
    return has_new_violation or any(map(_is_at_issue, _list_failing(run)))


def _list_failing(run: Snapshot) -> list[PropertyRow]:
    return [row for row in run.verdicts if row.has_failed]


def _name_other_failures(run: Snapshot, explained: PropertyRow | None) -> list[Line]:
    """Name the failures besides the `explained` one, and the assumptions behind new ones."""
    failing = _list_failing(run)
    new = [row for row in failing if row not in run.known]
    at_issue = [row for row in failing if _is_at_issue(row) and row is not explained]
    stuck = map(merge_verdicts, group_rows(row for row in at_issue if row.word in STUCK))
    named = [f"{each.sign} {each.format_list()}" for each in merge_violations(at_issue)]
    named += [f"{each.sign} {each.format_claim()}" for each in stuck]
    alarms = [line((text, "bad")) for text in named]
    return [*alarms, *_name_unpromised(new), *_name_broken_assumptions(new, run)]


def keep_news(run: Snapshot) -> Snapshot:
    """Return the run without the verdicts that would be false alarms.

    Those are the goals that only wait, and the properties that are not promised, unless the
    narration of this slide (its `beat`) names them.
    """
    waiting = _find_waiting_goals(run)
    beat = run.track.beats[run.beat]
    rows = [row for row in run.verdicts if _is_at_issue(row) or beat.mentions(row.caption)]
    return run._replace(verdicts=[row for row in rows if row.name not in waiting])


def _find_waiting_goals(run: Snapshot) -> Collection[str]:
    """Return the goals that are blocked for a harmless reason, in a run without faults.

    Either the run has not begun, or its failure detector has yet to report.
    """
    state = run.state
    blocked = [row for row in run.verdicts if row.word == "blocked"]
    if state.faults or state.outside or state.world.down or state.world.cuts:
        return ()
    has_begun = state.asks or state.numbers  # any input, or any message
    return [row.name for row in blocked if row.is_mild or not has_begun]


def _is_at_issue(row: PropertyRow) -> bool:
    return not (row.waived or row.optional)


def _name_unpromised(rows: Sequence[PropertyRow]) -> Iterator[Line]:
    if titles := [quote_title(row.caption) for row in rows if not _is_at_issue(row)]:
        verb = "do not hold, and are" if len(titles) > 1 else "does not hold, and is"
        yield line((f"{join_words(titles)} {verb} not promised", "dim"))


def _name_broken_assumptions(rows: Sequence[PropertyRow], run: Snapshot) -> Iterator[Line]:
    """Yield a line with the protocol's assumptions whose breach explains these failures.

    A violation records which breaches are to blame. For a stuck goal, any of them may be.
    """
    at_issue = [*filter(_is_at_issue, rows)]
    is_stuck = any(row.word in STUCK and not row.given_up for row in at_issue)
    blamed = {what for row in at_issue if row.blame.names_breach for what in row.blame.left}
    breaches = [each.breach for each in run.state.outside] if run.outside else []
    relevant = (breach for breach in breaches if is_stuck or breach.what in blamed)
    if broken := name_assumptions(breach.assumption for breach in relevant):
        yield line((f"The protocol assumes {broken}", "warn"))
