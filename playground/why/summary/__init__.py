"""An explanation as single sentences for a class, which sees them under a diagram of the run.

Each sentence is true without the others, so a slide takes as many as it has room for. They name
events instead of numbering them, and messages by their kinds.
"""

from playground.why.summary.assumptions import name_assumptions
from playground.why.summary.causes import list_causes, state_failure
from playground.why.summary.point import Point

__all__ = ["Point", "list_causes", "name_assumptions", "state_failure"]
