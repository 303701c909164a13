"""The costs that a comparison shows: those that a step's expectations check in any lane."""

from collections.abc import Sequence

from playground.catalog.comparison import ComparisonStep
from playground.session.state import State, cost
from playground.text.english import format_count

COST_NOUNS = {"total": "message", "delays": "delay"}


def list_measures(step: ComparisonStep) -> list[str]:
    checked = {key for table in step.expect.values() for key in table}
    return [measure for measure in COST_NOUNS if measure in checked]


def format_cost(state: State, measures: Sequence[str]) -> str:
    """Return some measures of the whole run so far, as in "6 messages, 3 delays"."""
    costs = cost(state)
    return ", ".join(format_count(costs[each], COST_NOUNS[each]) for each in measures)
