"""Which fault budget each step of a solution counts against, and whether a run stays within them.

A budget is a bound of the challenge's search command, such as `crashes=1`.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from typing import Literal, assert_never, get_args

from playground.checking.search.request import Limits
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.transitions import ReplayMessage, SessionAction
from playground.session.verbs import StepVerb, find_verb
from playground.teaching.grading.counting import find_free_treason, find_report
from playground.teaching.grading.strategy_forgeries import count_forgeries

Budget = Literal[
    "crashes", "recoveries", "timers", "drops", "copies", "traitors", "forgeries", "drifts"
]

Cost = Budget | Literal["free", "forbidden"]
"""What a step counts against: a budget, nothing, or a rule that no challenge can lift."""

LIMIT_NOUNS = {"copies": "duplicates", "horizon": "time units"}
"""What a student reads for the bounds whose names only a search uses."""


def find_cost(verb: StepVerb) -> Cost:
    match verb:
        case StepVerb.DELIVER | StepVerb.HOLD | StepVerb.RELEASE | StepVerb.HEAL:
            return "free"
        case StepVerb.TICK | StepVerb.ADVANCE | StepVerb.CHOOSE | StepVerb.ASK:
            return "free"
        case StepVerb.CUT | StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER:
            return "forbidden"
        case StepVerb.CRASH:
            return "crashes"
        case StepVerb.RECOVER:
            return "recoveries"
        case StepVerb.FIRE:
            return "timers"
        case StepVerb.DROP:
            return "drops"
        case StepVerb.DUPLICATE | StepVerb.REPLAY:
            return "copies"
        case StepVerb.CORRUPT:
            return "traitors"
        case StepVerb.FORGE | StepVerb.EDIT:
            return "forgeries"
        case StepVerb.CLOCK:
            return "drifts"
        case _:
            assert_never(verb)


def find_unfunded_verbs(limits: Limits) -> set[StepVerb]:
    """Return the verbs that count against a budget, and whose budget is zero."""
    budgeted = (verb for verb in StepVerb if find_cost(verb) not in ("free", "forbidden"))
    return {verb for verb in budgeted if limits.get(find_cost(verb), 0) == 0}


def check_budgets(
    session: Session, limits: Limits, first: int, last: int, unsent: Collection[int]
) -> Iterator[str]:
    """Yield a reason for each fault after step `first` that is not allowed or exceeds its limit.

    The `unsent` steps drop messages as part of a crash, and cost nothing. A budget of None is
    unlimited, except for the messages of strategies.
    """
    history = session.history
    costs = _list_costs(session, first, last, unsent)
    forged = count_forgeries(history, first, last)
    used = Counter(costs.values())
    used["forgeries"] += forged
    for step, cost in costs.items():
        if cost == "free":
            continue
        limit = 0 if cost == "forbidden" else limits.get(cost, 0)
        noun = _name_faults(cost, history.action(step))
        if limit == 0:
            yield f"not allowed: {spell_step(session, step)}; this challenge allows no {noun}"
        elif limit is not None and used[cost] > limit:
            yield f"it uses {used[cost]} {noun}, and the limit is {limit}"
    most_forged = limits["forgeries"] or 0
    if forged > most_forged:
        yield f"its strategies forge {forged} of their messages, and the limit is {most_forged}"


def list_unspent(session: Session, limits: Limits, first: int) -> list[Budget]:
    """Return the budgets that the steps after `first` have not used up."""
    last = session.state.step
    used = Counter(_list_costs(session, first, last, ()).values())
    used["forgeries"] += count_forgeries(session.history, first, last)
    amounts = {budget: limits.get(budget, 0) for budget in get_args(Budget)}
    return [budget for budget, limit in amounts.items() if limit is None or used[budget] < limit]


def _list_costs(
    session: Session, first: int, last: int, unsent: Collection[int]
) -> dict[int, Cost]:
    # A traitor may withhold its messages and change its strategy at no further cost.
    excused = {*unsent, *find_free_treason(session, first, last)}
    counted = (step for step in range(first + 1, last + 1) if step not in excused)
    return {step: _find_action_cost(session.history.action(step)) for step in counted}


def spell_step(session: Session, step: int) -> str:
    """Return a step's line in the saved solution, for a reason that quotes it."""
    return script_lines(session)[step - 1]


def _find_action_cost(action: SessionAction) -> Cost:
    if isinstance(action, ReplayMessage) and action.to is not None:
        return "forgeries"  # its sender never sent it to this receiver
    if find_report(action) is not None:
        return "forbidden"
    return find_cost(find_verb(action))


def _name_faults(cost: Cost, action: SessionAction) -> str:
    """Return the words that complete "this challenge allows no"."""
    if cost != "forbidden":
        return LIMIT_NOUNS.get(cost, cost)
    if (report := find_report(action)) is not None:
        return f"`{report.label}`"
    verb = find_verb(action)
    return "partitions" if verb is StepVerb.CUT else f"`{verb}`"
