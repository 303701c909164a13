"""How a diagram shows each kind of step. mypy lists `find_look` if a kind is missing there."""

from functools import cache
from typing import Literal, NamedTuple, assert_never

from playground.session.verbs import StepVerb

Outcome = Literal["in flight", "delivered", "lost", "withdrawn"]

GlobalVerb = Literal[StepVerb.TICK, StepVerb.ADVANCE, StepVerb.CUT, StepVerb.HEAL]
"""A global step is drawn as a vertical line."""


class StepLook(NamedTuple):
    """A step acts on a message, on one node, or on all nodes. Each has its fields here.

    outcome           what becomes of its message
    tag               the colour of the caption at its node
    is_turning_point  it is always captioned at its node, and keeps its order with all other events
    global_step       its verb, if it concerns all nodes
    """

    outcome: Outcome = "in flight"
    tag: str = "warn"
    is_turning_point: bool = False
    global_step: GlobalVerb | None = None


@cache
def find_look(verb: StepVerb) -> StepLook:
    match verb:
        case StepVerb.DELIVER:
            return StepLook(outcome="delivered")
        case StepVerb.DROP:
            return StepLook(outcome="lost")
        case StepVerb.EDIT:  # the edited message gets an arrow of its own
            return StepLook(outcome="withdrawn")
        case StepVerb.DUPLICATE | StepVerb.REPLAY | StepVerb.FORGE:  # these add an arrow
            return StepLook(outcome="in flight")
        case StepVerb.HOLD | StepVerb.RELEASE:  # these only delay one
            return StepLook(outcome="in flight")
        case StepVerb.ASK:
            return StepLook(tag="strong")
        case StepVerb.FIRE | StepVerb.CHOOSE:
            return StepLook(tag="dim")
        case StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER | StepVerb.CLOCK:
            return StepLook(tag="warn")
        case StepVerb.CRASH | StepVerb.CORRUPT:
            return StepLook(tag="bad", is_turning_point=True)
        case StepVerb.RECOVER:
            return StepLook(tag="warn", is_turning_point=True)
        case StepVerb.TICK | StepVerb.ADVANCE | StepVerb.CUT | StepVerb.HEAL:
            return StepLook(global_step=verb)
        case _:
            assert_never(verb)
