"""Explains a violated property or a blocked goal.

Every statement comes from a replay or from evaluating the property on a changed state. A statement
that something is needed holds for the given schedule only. Of several true ones about races, a
ranking chooses one.

The analyses are generators (`Slices`), so that the screen stays responsive while they run. They
yield the number of steps replayed so far, or 0 during other work, and return their result.
"""

from playground.why.analysis import explain, explain_in_slices
from playground.why.explanation import Explanation
from playground.why.replay import MAX_REPLAYED_STEPS
from playground.why.rows import EVENT_STYLE
from playground.why.unanswered import explain_unanswered
from playground.why.wording import describe_no_failure

__all__ = [
    "EVENT_STYLE",
    "MAX_REPLAYED_STEPS",
    "Explanation",
    "describe_no_failure",
    "explain",
    "explain_in_slices",
    "explain_unanswered",
]
