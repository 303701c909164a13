"""Explains a violated property or a blocked goal, or else what became of a run's faults.

`answer_why` decides which of these a run gets, for the screen and the command alike.

Every statement comes from a replay or from evaluating the property on an altered state. A statement
that something is needed holds for the given schedule only. Of several true ones about races, a
ranking chooses one.

The analyses are generators (`Slices`), so that the screen stays responsive while they run. They
yield the number of steps replayed so far, or 0 during other work, and return their result.

A schedule here is mostly the recorded order of the run's steps, which a replay keeps as far as it
can. These terms are used throughout, and the module on the right defines them:

    route        a message's sender, receiver and kind                          run
    fact         a part of the last state on which a violation rests            facts
    race         a late message and its rival, the step that it had to precede  races.race
    standstill   the state in which the continuation of a blocked run ends      waiting.standstill
    fate         what became of a fault                                         survival.findings
"""

# Python runs this file before any module of the package, such as `analysis`.
__lazy_modules__ = [
    "playground.why.answer",
    "playground.why.explanation",
    "playground.why.replay",
    "playground.why.story.report",
    "playground.why.wording",
]

from playground.why.analysis import explain, explain_in_slices
from playground.why.answer import Answer, answer_why
from playground.why.explanation import Explanation
from playground.why.replay import MAX_REPLAYED_STEPS
from playground.why.story.report import explain_survival
from playground.why.wording import describe_no_failure

__all__ = [
    "MAX_REPLAYED_STEPS",
    "Answer",
    "Explanation",
    "answer_why",
    "describe_no_failure",
    "explain",
    "explain_in_slices",
    "explain_survival",
]
