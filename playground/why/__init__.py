"""Explains a violated property or a blocked goal, or else what became of a run's faults.

`answer_why` decides which of these a run gets, for the screen and the command alike.

Every statement comes from a replay or from evaluating the property on a changed state. A statement
that something is needed holds for the given schedule only. Of several true ones about races, a
ranking chooses one.

The analyses are generators (`Slices`), so that the screen stays responsive while they run. They
yield the number of steps replayed so far, or 0 during other work, and return their result.

These terms are used throughout. The module on the right has the details.

    step          a step of the recorded run, referred to by its index                run
    lineage       the identity of a message across replays                            run
    change        how a replay differs from the recorded run                          change
    schedule      the recorded order of steps, which a replay keeps as far as it can  replay
    continuation  what the fair schedule does after the last step                     continuation
    fact          a part of the last state without which the violation would differ   facts
    needed        a fault without which the schedule no longer fails                  faults
    decisive      a step at which the correct code avoids a known bug's failure       known_bug
    rival         the step that a late message had to precede                         races.search
    standstill    the state in which the continuation of a blocked run ends           stall
    repair        a run without the cause of a block                                  waiting
    fate          what became of a fault                                              survival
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
