"""The verb of a step, and the one table of its wording.

Whatever treats steps by their kind matches on `StepVerb` or on the action, and ends in
`assert_never`. So after a new kind of action is added, mypy first lists `find_verb`, and once the
action has a verb, every place that must word, draw or grade it. The table is a `match` for the same
reason: mypy cannot tell that a dictionary lacks a key.
"""

from enum import StrEnum
from typing import NamedTuple, assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Fire,
    Forge,
    Heal,
    Recover,
    SetClock,
    Tick,
)
from playground.protocol import Input
from playground.protocol.detector import Accuse, Appoint, Clear, Oracle
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
    is_choice,
)


class StepVerb(StrEnum):
    """The first word of the command that performs a step. JSON has it under the key `action`.

    The overview of a long run lists its counts in this order.
    """

    DELIVER = "deliver"
    DROP = "drop"
    DUPLICATE = "duplicate"
    HOLD = "hold"
    RELEASE = "release"
    EDIT = "edit"
    FORGE = "forge"
    REPLAY = "replay"
    ASK = "ask"
    SUSPECT = "suspect"
    TRUST = "trust"
    LEADER = "leader"
    FIRE = "fire"
    CHOOSE = "choose"
    CRASH = "crash"
    RECOVER = "recover"
    CORRUPT = "corrupt"
    CUT = "cut"
    HEAL = "heal"
    TICK = "tick"
    ADVANCE = "advance"
    CLOCK = "clock"

    def __repr__(self) -> str:
        return repr(self.value)  # users' programs print and compare it as a plain string


INJECTING_VERBS = frozenset({StepVerb.DUPLICATE, StepVerb.EDIT, StepVerb.REPLAY, StepVerb.FORGE})
"""The steps that put a message in flight without a node sending it."""

PARTITION_VERBS = frozenset({StepVerb.CUT, StepVerb.HEAL})

ORACLE_VERBS: dict[type[Oracle], StepVerb] = {
    Accuse: StepVerb.SUSPECT,
    Clear: StepVerb.TRUST,
    Appoint: StepVerb.LEADER,
}
"""The inputs that have a command of their own.

Such a command finds its input by label. So it also serves a protocol's own report that repeats one
of these labels, whereas any other subclass is an ordinary input.
"""


def find_verb(action: SessionAction) -> StepVerb:
    match action:
        case MessageAction(verb):
            return StepVerb(verb)
        case EditInFlight():
            return StepVerb.EDIT
        case ReplayMessage():
            return StepVerb.REPLAY
        case Forge():
            return StepVerb.FORGE
        case Fire():
            return StepVerb.CHOOSE if is_choice(action) else StepVerb.FIRE
        case Ask(_, first):
            return _find_input_verb(first)
        case Crash() | CrashInStep():
            return StepVerb.CRASH
        case Recover():
            return StepVerb.RECOVER
        case Corrupt():
            return StepVerb.CORRUPT
        case Cut():
            return StepVerb.CUT
        case Heal():
            return StepVerb.HEAL
        case Tick():
            return StepVerb.TICK
        case Elapse():
            return StepVerb.ADVANCE
        case SetClock():
            return StepVerb.CLOCK
        case _:
            assert_never(action)


def _find_input_verb(asked: Input) -> StepVerb:
    if isinstance(asked, Oracle):
        for kind, verb in ORACLE_VERBS.items():
            if asked.label == kind.label:
                return verb
    return StepVerb.ASK


class VerbForms(NamedTuple):
    """How a step is put into words.

    The subject is the node that acts, or else what is acted on: a message, the network, the round,
    the time or a clock.

    present  for narration and explanations, as in "p1 crashes"
    past     for the caption of a step that was just taken, as in "p1 crashed"
    label    for a mark or a count, as in "3 lost". Verbs that are counted together share it.
    """

    present: str
    past: str
    label: str


def inflect(verb: StepVerb) -> VerbForms:
    match verb:
        case StepVerb.DELIVER:
            return VerbForms("receives", "received", "delivered")
        case StepVerb.DROP:
            return _make_passive("lost")
        case StepVerb.DUPLICATE:
            return _make_passive("duplicated")
        case StepVerb.HOLD:
            return _make_passive("held")
        case StepVerb.RELEASE:
            return _make_passive("released")
        case StepVerb.EDIT:
            return VerbForms("is the edited message", "is the edited message", "edited")
        case StepVerb.REPLAY:
            return _make_passive("replayed")
        case StepVerb.FORGE:
            return _make_passive("forged")
        case StepVerb.FIRE:
            return VerbForms("fires the timer", "fired the timer", "fired")
        case StepVerb.CHOOSE:
            return VerbForms("chooses", "chose", "fired")
        case StepVerb.ASK:
            return VerbForms("gets the request", "got the request", "asked")
        case StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER:
            order = "follow" if verb is StepVerb.LEADER else verb.value
            told = f"told by the failure detector to {order}"
            return VerbForms(f"is {told}", f"was {told}", "asked")
        case StepVerb.CRASH:
            return VerbForms("crashes", "crashed", "crashed")
        case StepVerb.RECOVER:
            return VerbForms("recovers", "recovered", "recovered")
        case StepVerb.CORRUPT:
            return VerbForms("turns traitor", "turned traitor", "corrupted")
        case StepVerb.CUT:
            return VerbForms("is partitioned", "was partitioned", "cut")
        case StepVerb.HEAL:
            return _make_passive("healed")
        case StepVerb.TICK:
            return VerbForms("ends", "ended", "ticked")
        case StepVerb.ADVANCE:
            return VerbForms("passes", "passed", "advanced")
        case StepVerb.CLOCK:
            return VerbForms("is set", "was set", "set clocks")
        case _:
            assert_never(verb)


def _make_passive(participle: str) -> VerbForms:
    return VerbForms(f"is {participle}", f"was {participle}", participle)
