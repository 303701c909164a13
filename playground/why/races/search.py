"""Finds a race that a failing schedule needs: a late message and its rival step (see `race`).

For each candidate from `ranking`, a replay delivers the message just before the rival, which is a
step's index. One message is often not enough, as when a quorum is needed, so extra messages may
arrive early with it, and are then removed as far as possible. A replay `with_follow_ups` also
delivers the messages that follow from the late one, such as the reply that a timeout has beaten.

A race is reported only if it is confirmed: its replay keeps the assumptions that the run keeps,
avoids the failure, and violates no other promise. The limits below trade finding a race against the
time that `why` takes, and cannot make it report a wrong one.

A race must also concern the facts that clash. Almost any failure is avoided if some message that
never arrives makes a node skip its work. Such a race is named only if that work is the harm itself,
and no other order does the same work without harm.

Only a message can be the late one, not a timer or a request.

For example, p1's timer fires while the reply that would cancel it is in flight. A replay delivers
the reply just before the timeout. If it then keeps the property, that is the race.
"""

from collections.abc import Iterator

from playground.core import Crash
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.why.deviation import Deviation, EarlyDelivery
from playground.why.races.causal_order import CausalOrder, find_node
from playground.why.races.other_order import Difference, Effect, OtherOrder, list_effects
from playground.why.races.race import Race, read_race
from playground.why.races.ranking import Candidate, Clues, could_precede, list_candidates
from playground.why.replay import Replayer
from playground.why.run import Lineage, add_deliveries

MAX_RIVALS = 200
"""The number of steps, at the end of a run, among which a rival is sought."""

MAX_RACE_STEPS = 4_000
"""The number of replayed steps after which no further candidate is tried."""

MAX_ADDED_DELIVERIES = 30
"""How far a blocked run is continued, since it may end before the late message is even sent."""

MAX_EXTRA_MESSAGES = 8
"""The most messages that arrive early along with one. Each costs a replay to see if it matters."""

MAX_LATE = 4
"""The most messages that a race may need. More are too many to name in one sentence."""

ATTACKS = frozenset({"forge", "edit", "replay", "corrupt"})
"""The faults of an attacker, who also chooses the order."""


def find_race(session: Session, replayer: Replayer, clues: Clues) -> Slices[Race | None]:
    """Return the best race that replays confirm, or None. Raises OutOfSteps."""
    if not replayer.run.steps or any(fault.kind in ATTACKS for fault in clues.needed):
        return None
    search = _RaceSearch(session, replayer, clues)
    candidates = search.list_candidates()
    if not candidates or not (yield from search.fails_unchanged()):
        return None
    # If so, no delay is to blame, at most a longer path.
    if (yield from search.fails_without_delays()):
        candidates = [each for each in candidates if search.is_triangle(each)]
    race = yield from _find_first(search, candidates)
    if race and race.is_missing and race.skips_work:
        harmful = [each for each in candidates if each.rank.harms and each.rank.under_way]
        late = yield from _find_first(search, harmful)
        return late if late and not late.skips_work else race
    return race


def _find_first(search: _RaceSearch, candidates: list[Candidate]) -> Slices[Race | None]:
    """Return the best race of the first group of candidates that has one.

    First come the messages that were overtaken by a causally later one, and then the others. Last,
    the candidates without follow-ups get a second try with them.
    """
    overtaken = [each for each in candidates if each.rank.overtaken]
    others = [each for each in candidates if not each.rank.overtaken]
    extended = [
        each._replace(with_follow_ups=True) for each in candidates if not each.with_follow_ups
    ]
    retried = [each for each in extended if not search.only_escapes_a_fault(each)]
    for group in overtaken, others, retried:
        if race := (yield from _find_best(search, group)):
            return race
    return None


def _find_best(search: _RaceSearch, candidates: list[Candidate]) -> Slices[Race | None]:
    """Return the first confirmed race that is clear (see `is_clear`), or else the first of all."""
    unclear = None
    for candidate in candidates:
        if other_order := (yield from search.confirm(candidate)):
            if search.is_clear(other_order) and (race := search.read(other_order)):
                return race
            unclear = unclear or search.read(other_order)
    return unclear


class _RaceSearch:
    """Replays one run in other orders, each at most once.

    _blocked   the failure is a goal out of reach, rather than a violation
    _rivals    the steps that may be a rival
    _broken    the properties that the run violates, and that a replay may violate too
    _breached  likewise the assumptions of the model
    _order     the happened-before relation on the steps
    _tried     each replay so far, or None if it does not confirm a race
    """

    def __init__(self, session: Session, replayer: Replayer, clues: Clues) -> None:
        run = replayer.run
        failed = replayer.property
        blocked = replayer.blocked
        self._session = session
        self._clues = clues
        self._blocked = blocked
        self._rivals = range(max(len(run.steps) - MAX_RIVALS, 0), len(run.steps))
        self._broken = {b.property for b in session.state.broken if b.step <= run.last.step}
        self._breached = {each.breach.assumption for each in run.last.outside}
        self._other_properties = [p for p in session.properties if p.name != failed.name]
        if blocked:
            run = add_deliveries(run, MAX_ADDED_DELIVERIES)
        self._order = CausalOrder(run, self._rivals.start)
        self._replayer = Replayer(run, failed, blocked, self._other_properties)
        self._replayer.spent = replayer.spent
        self._limit = replayer.spent + MAX_RACE_STEPS
        self._tried: dict[EarlyDelivery, OtherOrder | None] = {}

    def list_candidates(self) -> list[Candidate]:
        candidates = list_candidates(self._order, self._rivals, self._clues)
        return [each for each in candidates if not self.only_escapes_a_fault(each)]

    def only_escapes_a_fault(self, candidate: Candidate) -> bool:
        """Check whether a replay would only show the obvious: that a goal is reached without a
        loss, or that all goes well if the nodes get further before a crash.
        """
        if isinstance(self._order.steps[candidate.rival].action, Crash):
            # Such a message, like a follow-up, needs further steps of the nodes before the crash.
            is_sent_after_crash = candidate.message.sent_at > candidate.rival
            return self._blocked or candidate.with_follow_ups or is_sent_after_crash
        return self._blocked and candidate.message in self._order.loss

    def fails_unchanged(self) -> Slices[bool]:
        """Check that the added deliveries have not reached a blocked goal."""
        return not self._blocked or (yield from self._replayer.replay(Deviation())).fails

    def fails_without_delays(self) -> Slices[bool]:
        """Check whether the run also fails if every message arrives at once, the oldest first."""
        # For a violation, the steps that drop a message are left out, so that it arrives too.
        drops = frozenset(() if self._blocked else self._order.loss.values())
        outcome = yield from self._replayer.replay(
            Deviation(omitted=drops, undelayed_from=self._rivals.start)
        )
        return outcome.fails

    def is_triangle(self, candidate: Candidate) -> bool:
        """Check whether two messages to one node follow from one step, by different paths.

        They race even if neither is delayed, since the one with the shorter path then wins. For
        example, p1 writes to p2 and to p3, and p2 reacts by writing to p3 as well.
        """
        late = candidate.message
        rival = self._order.steps[candidate.rival].message
        if rival is None or candidate.with_follow_ups or rival.sent_at == late.sent_at:
            return False
        return not {*self._order.trace_back(late)}.isdisjoint(self._order.trace_back(rival))

    def confirm(self, candidate: Candidate) -> Slices[OtherOrder | None]:
        """Deliver a message early: alone or, failing that, with as few others as will do."""
        if self._replayer.spent > self._limit:
            return None
        for extras in self._list_extra_messages(candidate):
            other_order = yield from self._try(candidate, (candidate.message, *extras))
            if other_order is None:
                continue
            other_order = yield from self._shrink(candidate, other_order)
            if len(other_order.early_delivery.messages) > MAX_LATE:
                return None
            needed = other_order.early_delivery.messages[1:]  # the remaining extra messages
            if needed and (yield from self._try(candidate, needed)):
                return None  # the extra ones will do alone, and are candidates themselves
            return other_order if self._has_effect(candidate, other_order) else None
        return None

    def _list_extra_messages(self, candidate: Candidate) -> Iterator[list[Lineage]]:
        """Yield the sets of messages to deliver early with the candidate's, in the order to try.

        They are: none, the rest of its broadcast, all of its kind, and, if it was overtaken, all
        for its receiver. A set of more than MAX_EXTRA_MESSAGES is skipped.
        """
        yield []
        message = candidate.message
        others = self._list_others_in_time(message, candidate.rival)
        same_kind = [other for other in others if other.route.kind == message.route.kind]
        same_broadcast = [other for other in same_kind if other.sent_at == message.sent_at]
        groups = [same_broadcast, same_kind]
        if candidate.rank.overtaken:
            groups.append([other for other in others if other.route.dst == message.route.dst])
        yield from (group for group in groups if len(group) <= MAX_EXTRA_MESSAGES)

    def _list_others_in_time(self, message: Lineage, rival: int) -> list[Lineage]:
        """Return the other messages that could precede the rival, and are sent before it or no
        later than this one.
        """
        latest = max(rival - 1, message.sent_at)
        return [
            other
            for other in self._order.sent
            if other.sent_at <= latest and other != message
            if could_precede(self._order, other, rival)
        ]

    def _shrink(self, candidate: Candidate, other_order: OtherOrder) -> Slices[OtherOrder]:
        """Leave out each extra message without which the replay still avoids the failure."""
        for extra in other_order.early_delivery.messages[1:]:
            fewer = tuple(each for each in other_order.early_delivery.messages if each != extra)
            other_order = (yield from self._try(candidate, fewer)) or other_order
        return other_order

    def _try(
        self, candidate: Candidate, messages: tuple[Lineage, ...]
    ) -> Slices[OtherOrder | None]:
        """Replay with these messages before the rival. Return None unless that confirms a race."""
        order = self._order
        rival = candidate.rival
        # The steps after the rival that lead to these messages, and must be taken first.
        causes = {index for m in messages for index in order.past(m.sent_at) if index > rival}
        delivery = EarlyDelivery(rival, messages, tuple(sorted(causes)), candidate.with_follow_ups)
        if delivery not in self._tried:
            drops = frozenset(order.loss[m] for m in messages if m in order.loss)
            outcome = yield from self._replayer.replay(Deviation(drops, early_delivery=delivery))
            other_order = OtherOrder(delivery, outcome, self._blocked)
            self._tried[delivery] = other_order if self._avoids_failure(other_order) else None
        return self._tried[delivery]

    def _avoids_failure(self, other: OtherOrder) -> bool:
        """Check that the messages came early, and avoid the failure without causing another."""
        outcome = other.outcome
        if outcome.fails or outcome.error:
            return False
        late = other.early_delivery.messages
        have_arrived = all(other.has_arrived(self._order.sent[m]) for m in late)
        has_new_bug = any(b.bug and b.property not in self._broken for b in outcome.last.broken)
        breached = {each.breach.assumption for each in outcome.last.outside}
        return have_arrived and not has_new_bug and breached <= self._breached

    def _has_effect(self, candidate: Candidate, other_order: OtherOrder) -> bool:
        """Check that the rival's node acts on the late message, which may now come so early that
        it is ignored.

        A stale message, which was overtaken or is older than the rival's, is exempt: to be ignored
        if it comes in time is just what avoids the failure.
        """
        node = find_node(self._order.steps[candidate.rival]) or candidate.message.route.dst
        # The deliveries to that node which now come ahead of the rival.
        steps = [t for t in other_order.earlier_steps if t.delivered and t.delivered.dst == node]
        if not steps:
            return False
        rank = candidate.rank
        is_stale = not candidate.with_follow_ups and (rank.overtaken or rank.older)
        return is_stale or steps[-1].result.step.has_effect(steps[-1].before.world, node)

    def is_clear(self, other: OtherOrder) -> bool:
        """Check that a race makes a convincing explanation: only one kind of message is late, and
        the other order reaches the goals, rather than being safe because nothing happens.
        """
        goals = (p for p in self._other_properties if p.kind == "eventually")
        completes = self._blocked or all(p.name in other.outcome.last.goals for p in goals)
        kinds = {message.route.kind for message in other.early_delivery.messages}
        return completes and len(kinds) == 1

    def read(self, other_order: OtherOrder) -> Race | None:
        """Return the race for the reader, or None if it is irrelevant or cannot be shown."""
        race = read_race(self._session, self._order, other_order, self._rivals.stop)
        if race and race.is_missing and race.skips_work and not self._avoids_harm(race.difference):
            return None
        return race

    def _avoids_harm(self, difference: Difference) -> bool:
        """Check whether the other order avoids a message or output of a step that establishes a
        clashing fact, or the message that such a step receives.
        """
        facts = [step for step in self._order.steps if step.number in self._clues.clashing]
        harm = {*list_effects(facts, difference.pid)}
        received = (step.delivered for step in facts if step.delivered)
        harm |= {Effect(each.message, each.dst) for each in received if each.src == difference.pid}
        return not harm.isdisjoint(difference.avoided)
