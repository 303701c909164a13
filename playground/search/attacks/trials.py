"""Tries a forgery on its receiver, in a copy of the state, and says what it would do."""

from __future__ import annotations

from functools import partial
from typing import Any, NamedTuple

from playground.core.errors import MissingKey
from playground.search.attacks.forger import Forger, to_tree
from playground.search.attacks.rows import RECEIVERS, Draft
from playground.search.attacks.samples import strip
from playground.session.transitions import advance
from playground.text.elision import elide_line
from playground.text.english import add_full_stop
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, make_visible, wrap
from playground.views.effect import TriedStep, describe_trial, try_delivery
from playground.views.trace import last_condition, trace_handlers

WRAPPING_SLACK = 16
"""The columns that wrapping a sentence may leave unused."""

Outcome = tuple[Any, ...]
"""The receiver's new state, messages and outputs after a delivery."""

NO_OUTCOME: Outcome = ()


class Attack(NamedTuple):
    """A forgery, and the trial of its delivery.

    trial      None if the attacker can't create the message
    obstacle   why the attack is impossible, or ""
    lacks_key  whether that is a key which the attacker does not hold
    """

    name: str
    draft: Draft
    trial: TriedStep | None = None
    obstacle: str = ""
    lacks_key: bool = False

    @property
    def outcome(self) -> Outcome:
        return find_outcome(self.trial) if self.trial else NO_OUTCOME

    @property
    def violates_property(self) -> bool:
        return bool(self.trial and self.trial.step and self.trial.step.broken)


def find_outcome(trial: TriedStep) -> Outcome:
    step = trial.step
    if step is None or not (step.changes or step.sent or step.told):
        return NO_OUTCOME
    sent = tuple(strip(flight.envelope) for flight in step.sent)
    return trial.after.world.nodes[trial.pid], sent, step.told


def try_attack(forger: Forger, name: str, draft: Draft) -> Attack:
    """Try a draft on its first receiver."""
    try:
        state, keys = forger.send(draft)
    except BadInput as error:
        if isinstance(cause := error.__cause__, MissingKey):
            return Attack(name, draft, None, add_full_stop(cause.reason), lacks_key=True)
        return Attack(name, draft, None, add_full_stop(error.sentence))
    if not keys:
        return Attack(name, draft, None, "The network would lose it.")
    trial = try_delivery(forger.session, state, keys[0])
    e = state.flights[keys[0]].envelope
    if trial.step and trial.step.rejected and not e.genuine:
        why = f"{e.dst} would reject it: you lack {e.src}'s key."
        return Attack(name, draft, trial, why, lacks_key=True)
    return Attack(name, draft, trial, trial.obstacle)


def describe_attack(forger: Forger, attack: Attack, columns: int) -> Line:
    """Say within `columns` what an attack would do, or why it is impossible."""
    if attack.obstacle or attack.trial is None:
        return elide_line(line((make_visible(attack.obstacle), "dim")), columns)
    return describe_trial(forger.session, attack.trial, columns)


def describe_draft(forger: Forger, draft: Draft, columns: int, rows: int) -> tuple[list[Line], str]:
    """Say within `rows` what a draft's receivers would do, and whether it breaks an assumption."""
    _, dsts = forger.endpoints(draft)
    tried = [try_attack(forger, "", draft.put(RECEIVERS, to_tree((dst,)))) for dst in dsts]
    tried.sort(key=lambda attack: attack.violates_property, reverse=True)
    first = tried[0]
    is_outside = first.trial and len(first.trial.before.outside) > len(forger.state.outside)
    remark = "forging breaks an assumption" if is_outside else ""
    if len(tried) > 1:
        return _describe_one_per_row(forger, tried, columns, rows), remark
    sentence = describe_attack(forger, first, columns * rows - WRAPPING_SLACK)
    if check := find_failed_check(forger, first):
        sentence += line((f" Its check: {make_visible(check)}", "dim"))
    return wrap(sentence, columns)[:rows], remark


def _describe_one_per_row(
    forger: Forger, attacks: list[Attack], columns: int, rows: int
) -> list[Line]:
    more = f" (+{len(attacks) - rows} more)" if len(attacks) > rows else ""
    *others, last = attacks[:rows]
    last_line = line(*describe_attack(forger, last, columns - len(more)), (more, "dim"))
    return [*(describe_attack(forger, attack, columns) for attack in others), last_line]


def find_failed_check(forger: Forger, attack: Attack) -> str:
    """Return the condition in the receiver's handler that makes it ignore a forgery, or ""."""
    if attack.outcome or attack.obstacle or not (attack.trial and attack.trial.step):
        return ""
    deliver = partial(advance, attack.trial.before, attack.trial.step.done, forger.session.monitor)
    _, calls = trace_handlers(deliver)
    return last_condition(calls[0]) if calls else ""
