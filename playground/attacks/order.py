"""The order of ready-made attacks: the one that does the most harm comes first (`Harm`).

Each attack has been delivered in a trial. If none violates a property there, the run goes on after
one attack after another, until one leads to a violation or the budget is spent. If none does, the
first attack is followed to the end, to say what becomes of it.

A violation counts only if the same run without the forgery does not have it.
"""

from collections.abc import Collection, Iterator, Sequence
from enum import IntEnum, auto
from typing import Any

from playground.attacks.forger import Forger, is_invented
from playground.attacks.lookahead import Sequel, is_foreseeable, run_on
from playground.attacks.rows import Draft
from playground.attacks.trials import Attack, Harmless, Outcome
from playground.attacks.variants import interleave
from playground.core import CannotStep, Corrupt
from playground.notation.property_names import caption
from playground.protocol import Event, Pid
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import advance
from playground.views.event_text import is_refusal
from playground.views.grouping import group_by

SHORT_RUN = 60
"""The events within which a violation follows an attack "soon"."""

LONG_RUN = 200
"""The most events of the run without a forgery, and of that after a harmless first attack."""

TOLERATED_WEIGHT = 5
"""How much more an event counts against the budget if the model allows the attack. Only a bug
could then lead to a violation, so the wait for the list is rarely repaid.
"""


class Harm(IntEnum):
    """What an attack does, in the order of the list."""

    VIOLATES = auto()
    VIOLATES_LATER = auto()
    TAKES_EFFECT = auto()
    REJECTED = auto()
    REPEATS = auto()  # it does what a real message in flight does
    IGNORED = auto()
    CANNOT_ARRIVE = auto()
    CANNOT_BE_SENT = auto()


class AttackOrder:
    """Orders the attacks of one state.

    budget    the events for all runs after the attacks of one list
    usual     the outcomes that need no attack
    declared  the names of the attacks that the protocol itself defines
    """

    def __init__(
        self, forger: Forger, budget: int, usual: Collection[Outcome], declared: Collection[str]
    ) -> None:
        self._forger = forger
        self._budget = budget
        self._usual = usual
        self._declared = declared
        self._honest: Sequel | None = None
        self._sequels: dict[tuple[Draft, int, bool], Sequel] = {}  # by attack, length and order
        self._known = _name_alarms(forger.state)  # violated without a forgery

    def classify(self, attack: Attack) -> Harm:
        if attack.trial is None:
            return Harm.CANNOT_BE_SENT
        if attack.trial.record is None:
            return Harm.CANNOT_ARRIVE
        if attack.violates_later:
            return Harm.VIOLATES_LATER
        if attack.violates_property and _name_alarms(attack.trial.after) - self._known:
            return Harm.VIOLATES_LATER if attack.waits else Harm.VIOLATES
        if attack.trial.record.rejected:
            return Harm.REJECTED
        if not attack.outcome:
            return Harm.IGNORED
        repeats = attack.is_duplicate or attack.outcome in self._usual
        return Harm.REPEATS if repeats else Harm.TAKES_EFFECT

    def sort(self, attacks: Sequence[Attack]) -> Slices[list[Attack]]:
        """Return the attacks in order. The first says what follows from it, if that is known."""
        if not any(attack.outcome or attack.violates_property for attack in attacks):
            return sorted(attacks, key=self._rank)
        yield from self._run_without_forgery()
        ordered = sorted(attacks, key=self._rank)
        is_violated = self.classify(ordered[0]) <= Harm.VIOLATES_LATER
        if is_violated or not is_foreseeable(self._forger.session):
            return ordered
        first = yield from self._find_later_violation(ordered)
        if first is None:
            first = yield from self._follow_to_end(ordered[0])
        return [first, *(attack for attack in ordered if attack.draft != first.draft)]

    def _rank(self, attack: Attack) -> tuple[Any, ...]:
        """Order attacks by their harm, and those of equal harm by how much they show."""
        record = attack.trial.record if attack.trial else None
        if record is None or not attack.outcome:
            return self.classify(attack), attack.is_duplicate
        rows = self._forger.rows.of_fields(attack.draft)
        is_from_traitor = record.src in self._forger.world.corrupt
        is_refused = any(is_refusal(flight.envelope.message) for flight in record.sent)
        effects = sum(1 for effect in (record.changes, record.sent) if effect)
        has_invented_value = any(is_invented(row.tree) and not row.is_key for row in rows)
        return (
            self.classify(attack),
            not is_from_traitor,
            attack.waits,
            not attack.varies_selected,
            attack.name not in self._declared,
            is_refused,
            not record.outputs,
            -effects,
            not has_invented_value,
        )

    def _run_without_forgery(self) -> Slices[None]:
        if self._honest is None:
            session = self._forger.session
            every = frozenset(each.name for each in session.properties)
            self._honest = yield from run_on(session, self._forger.state, LONG_RUN, every)
            self._known = _name_alarms(self._honest.end)

    def _find_later_violation(self, attacks: Sequence[Attack]) -> Slices[Attack | None]:
        """Return the first attack after which a live run soon violates a property."""
        left = self._budget
        for attack in _take_kinds_in_turn(attacks):
            assert attack.trial
            start = attack.trial.after
            sequel = yield from self._run_after(attack.draft, start, SHORT_RUN)
            if self._find_new_alarm(sequel):
                return (yield from self._foretell_violation(attack, SHORT_RUN))
            weight = TOLERATED_WEIGHT if self._is_tolerated(attack) else 1
            left -= weight * (sequel.end.step - start.step)
            if left <= 0:
                break
        return None

    def _run_after(
        self, draft: Draft, start: State, limit: int, by_enter: bool = False
    ) -> Slices[Sequel]:
        """Run on after an attack, but only once, since a part of the list may be sorted again."""
        run = draft, limit, by_enter
        if run not in self._sequels:
            session = self._forger.session
            self._sequels[run] = yield from run_on(session, start, limit, self._known, by_enter)
        return self._sequels[run]

    def _foretell_violation(self, attack: Attack, limit: int) -> Slices[Attack]:
        """Return the attack with any violation that a live run or `enter` alone leads to."""
        assert attack.trial
        start = attack.trial.after
        live = yield from self._run_after(attack.draft, start, limit)
        by_enter = live
        if live.departs:
            by_enter = yield from self._run_after(attack.draft, start, limit, by_enter=True)
        live_alarm = self._find_new_alarm(live)
        enter_alarm = self._find_new_alarm(by_enter)
        if live_alarm == enter_alarm:
            return attack._replace(violates_later=live_alarm)
        if enter_alarm:
            return attack._replace(violates_later=enter_alarm, only_by="enter")
        return attack._replace(violates_later=live_alarm, only_by="run")

    def _find_new_alarm(self, sequel: Sequel) -> str:
        alarms = sequel.end.list_alarms()
        return next((each.caption for each in alarms if each.property not in self._known), "")

    def _follow_to_end(self, attack: Attack) -> Slices[Attack]:
        """Return the attack with what becomes of it in a long run, if it has any effect."""
        if not (attack.trial and attack.outcome and self._honest):
            return attack
        foretold = yield from self._foretell_violation(attack, LONG_RUN)
        if foretold.violates_later:
            return foretold
        start = attack.trial.after
        sequel = yield from self._run_after(attack.draft, start, LONG_RUN)
        if _name_alarms(sequel.end) != _name_alarms(self._forger.state):
            return attack  # the run fails with and without it
        if not (sequel.has_settled and self._honest.has_settled):
            return attack._replace(harmless=Harmless(events=sequel.end.step - start.step))
        return attack._replace(harmless=self._compare_ends(attack, sequel.end, self._honest.end))

    def _compare_ends(self, attack: Attack, end: State, honest: State) -> Harmless:
        src, _ = self._forger.endpoints(attack.draft)
        goals = (p for p in self._forger.session.properties if p.name in honest.goals)
        missed = (caption(p.name, p.label) for p in goals if p.name not in end.goals)
        outputs = _list_last_outputs(end)
        # An output cannot be taken back, even if the nodes later return to their usual states.
        is_traceless = not (attack.trial and attack.trial.record and attack.trial.record.outputs)
        return Harmless(
            events=None,
            missed=next(missed, ""),
            is_absorbed=is_traceless and bool(outputs) and outputs == _list_last_outputs(honest),
            is_undone=is_traceless and end.world.nodes == honest.world.nodes,
            tolerated=src if self._is_tolerated(attack) else "",
        )

    def _is_tolerated(self, attack: Attack) -> bool:
        """Check whether the run would be inside the model if the sender were Byzantine."""
        pid, _ = self._forger.endpoints(attack.draft)
        state = self._forger.state
        try:
            if pid not in state.world.corrupt:
                state = advance(state, Corrupt(pid), self._forger.session.monitor).state
        except CannotStep:
            return False
        return not state.outside


def _take_kinds_in_turn(attacks: Sequence[Attack]) -> Iterator[Attack]:
    """Yield one attack for each outcome. The kinds alternate, so that none uses up the budget."""
    by_outcome: dict[Outcome, Attack] = {}
    for attack in attacks:
        if attack.outcome:
            by_outcome.setdefault(attack.outcome, attack)
    by_kind = group_by(lambda attack: attack.draft.kind, by_outcome.values())
    return interleave([iter(same_kind) for same_kind in by_kind.values()])


def _name_alarms(state: State) -> frozenset[str]:
    return frozenset(each.property for each in state.list_alarms())


def _list_last_outputs(state: State) -> dict[Pid, Event]:
    return {pid: last.output for pid, last in state.last_outputs.items()}
