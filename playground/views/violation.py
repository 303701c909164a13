"""The one violation that the screen is about: in the banner, on the cards and in `!`."""

from collections.abc import Sequence

from playground.session.state import BrokenProperty, State
from playground.text.verdict import STUCK
from playground.values import replace
from playground.views.property_rows import PropertyRow


def find_violation(state: State) -> BrokenProperty | None:
    """Return the violation that the banner names, if there is any."""
    return min(state.list_alarms(), key=_rank, default=None)


def _rank(violation: BrokenProperty) -> tuple[bool, bool, int]:
    """Put bugs first and unpromised properties last. The protocol's order is by importance."""
    return not violation.bug, violation.given_up, violation.position


def lead_with_violation(rows: Sequence[PropertyRow], state: State) -> list[PropertyRow]:
    """Put the row of the chosen violation first, with the reason that the cards illustrate."""
    violation = find_violation(state)
    if violation is None:
        return [*rows]
    chosen = (
        replace(row, why=violation.explain()) for row in rows if row.name == violation.property
    )
    return [*chosen, *(row for row in rows if row.name != violation.property)]


def find_leading_goal(rows: Sequence[PropertyRow]) -> PropertyRow | None:
    """Return a stuck goal that precedes the violations, because only it is promised. One that is a
    mere warning does not, such as convergence during a partition.
    """
    alarms = [row for row in rows if row.is_alarm]
    if not alarms or not all(row.given_up for row in alarms):
        return None
    stuck = (row for row in rows if row.word in STUCK)
    return next((row for row in stuck if not (row.given_up or row.is_mild)), None)


def find_headline_step(state: State, since: int) -> int:
    """Return the step that sums up those after `since`: the violating one, or else the last."""
    violation = find_violation(state)
    if violation is None or find_last_step(violation) <= since:
        return state.step
    return find_last_step(violation)


def find_last_step(violation: BrokenProperty) -> int:
    """Return the step of a violation, or that of a wrong result that has come to light since."""
    return max([violation.step, *(record.step for _, record in violation.results)])
