"""Describes how a replay differs from the recorded run. `replay` applies such a deviation.

A step of the recorded run is given by its index. A message is given by its `Lineage`, because its
id and contents may be different in the replay.

For example, to undo the loss of a message in step 7, a deviation omits step 7, and asks for an
extra delivery of the message from then on, since no step of the run delivers it.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from playground.core.monitor import Monitor
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.why.run import Lineage

StepFunction = Callable[[State, SessionAction, Monitor], Transition]
"""A replacement for `advance`."""


class ExtraDeliveries(NamedTuple):
    """Messages that arrive as soon as they can after step `since`. `includes` selects them.

    A message that a later step drops, duplicates or edits is left to that step. So is one that a
    later step delivers, unless it is to arrive `early`.
    """

    since: int
    includes: Callable[[Lineage], bool]
    early: bool = False


class EarlyDelivery(NamedTuple):
    """Messages that arrive just before a step, although in the run they arrive later or never.

    before           the index of that step
    causes           the later steps that they depend on, which are taken first
    with_follow_ups  whether the messages that follow from them arrive before that step too
    """

    before: int
    messages: tuple[Lineage, ...]
    causes: tuple[int, ...] = ()
    with_follow_ups: bool = False


@dataclass(frozen=True)
class Deviation:
    """How a replay differs from the run. Steps are given by index.

    omitted         steps that are left out
    step_functions  steps that are taken in another way
    deliveries      messages that a fault had kept from arriving
    overdue         messages that arrive just before a step, which had made them late
    first           another initial state
    at_end          alters the last state, before the fair continuation
    early_delivery  puts a race into its other order
    undelayed_from  from this step on, every message arrives at once unless a fault befalls it
    """

    omitted: frozenset[int] = frozenset()
    step_functions: Mapping[int, StepFunction] = field(default_factory=dict)
    deliveries: tuple[ExtraDeliveries, ...] = ()
    overdue: Mapping[int, frozenset[Lineage]] = field(default_factory=dict)
    first: State | None = None
    at_end: Callable[[State], State] | None = None
    early_delivery: EarlyDelivery | None = None
    undelayed_from: int | None = None

    @property
    def reorders(self) -> bool:
        return self.undelayed_from is not None or self.early_delivery is not None


def combine(deviations: Iterable[Deviation]) -> Deviation:
    """Merge deviations. Those of order, `early_delivery` and `undelayed_from`, are left out."""
    parts = list(deviations)
    return Deviation(
        omitted=frozenset(index for part in parts for index in part.omitted),
        step_functions={
            index: take for part in parts for index, take in part.step_functions.items()
        },
        deliveries=tuple(each for part in parts for each in part.deliveries),
        overdue={index: late for part in parts for index, late in part.overdue.items()},
        first=next((part.first for part in parts if part.first), None),
        at_end=next((part.at_end for part in parts if part.at_end), None),
    )
