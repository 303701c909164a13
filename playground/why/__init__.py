"""Explains a violated property or a blocked goal.

Every statement comes from a replay or from evaluating the property on a changed state; nothing is
ranked by suspicion. A statement that something is needed holds for the given schedule only.
"""

from playground.why.analysis import explain, explain_in_slices
from playground.why.explanation import Explanation
from playground.why.replay import MAX_REPLAYED_STEPS
from playground.why.unanswered import explain_unanswered
from playground.why.wording import describe_no_failure

__all__ = [
    "MAX_REPLAYED_STEPS",
    "Explanation",
    "describe_no_failure",
    "explain",
    "explain_in_slices",
    "explain_unanswered",
]
