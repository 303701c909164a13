"""Finds a race that a failing schedule needs: a message that came late or never, and the step that
it had to precede.

The candidates are tried in the order of `race_ranking`. One is confirmed if the replay in the other
order is within the same assumptions as the run, avoids the failure, and causes no other.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from playground.core import Crash, Envelope
from playground.protocol import Property
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.why.causal_order import CausalOrder, find_node
from playground.why.faults import Fault
from playground.why.other_order import Difference, Script, compare_orders, write_script
from playground.why.race_ranking import (
    Candidate,
    could_precede,
    find_suspect,
    is_timeout,
    list_candidates,
)
from playground.why.replay import Change, Flip, Replayer, Rerun
from playground.why.run import Move, Origin, Taken, add_deliveries

MAX_RIVALS = 200
"""The number of moves, at the end of a run, among which a rival is sought."""

MAX_RACE_STEPS = 5_000
"""The number of replayed steps after which no further candidate is tried."""

MAX_ADDED_DELIVERIES = 30
"""How far a blocked run is continued, since it may end before the late message is even sent."""

LIES = frozenset({"forge", "edit", "replay", "corrupt"})
"""The faults of an attacker, who also chooses the order."""


class LateMessage(NamedTuple):
    """A message, with the steps at which the run sends, delivers and drops it, or None.

    Step 0 is the start.
    """

    envelope: Envelope
    sent: int | None
    arrives: int | None
    lost: int | None


class Race(NamedTuple):
    """The failure is avoided if the `late` messages arrive just before the `rival`.

    late        the message that is named, and any others that must arrive with it
    answers     those that follow from them and reach the rival's node, if the first is not for it
    overtaker   the delivery of a younger message on the same link
    meanwhile   a timeout, crash or suspicion between the sending and the rival that bears on them
    difference  what the node does differently in the other order
    script      the commands that play the other order
    """

    late: tuple[LateMessage, ...]
    rival: Move
    answers: tuple[Envelope, ...]
    overtaker: Move | None
    meanwhile: Move | None
    difference: Difference
    script: Script

    @property
    def steps(self) -> set[int]:
        first = self.late[0]
        moves = self.rival, self.overtaker, self.meanwhile
        steps = {first.sent, first.arrives, first.lost, *(move.step for move in moves if move)}
        return {step for step in steps if step}


class _Flipped(NamedTuple):
    flip: Flip
    outcome: Rerun

    @property
    def hastened(self) -> list[Taken]:
        """The steps that are taken ahead of the rival."""
        before = self.flip.before
        return [t for t in self.outcome.steps if t.move == before and t.repeats != before]


def find_race(
    session: Session, replayer: Replayer, needed: Sequence[Fault], fact_steps: Collection[int]
) -> Slices[Race | None]:
    """Return the most telling race that replays confirm, or None. Raises OutOfSteps."""
    if not replayer.run.moves or any(fault.kind in LIES for fault in needed):
        return None
    search = _RaceSearch(session, replayer)
    candidates = list_candidates(search.order, search.rivals, needed, fact_steps)
    if not candidates or not (yield from search.needs_a_delay()):
        return None
    stalling: tuple[Candidate, Race] | None = None
    for candidate in candidates:
        if search.is_spent or (stalling and stalling[0].rank.overtaken > candidate.rank.overtaken):
            break
        flipped = yield from search.confirm(candidate)
        completes = flipped is not None and search.completes(flipped)
        if flipped and (completes or not stalling) and (race := search.describe(flipped)):
            if completes:
                return race
            stalling = candidate, race  # an order that only stalls the protocol is the last resort
    return stalling[1] if stalling else None


class _RaceSearch:
    def __init__(self, session: Session, replayer: Replayer) -> None:
        run, failed, blocked = replayer.run, replayer.property, replayer.blocked
        self._session, self._last_step = session, run.last.step
        self.rivals = range(max(len(run.moves) - MAX_RIVALS, 0), len(run.moves))
        run = add_deliveries(run, MAX_ADDED_DELIVERIES) if blocked else run
        self._others: list[Property] = [p for p in session.properties if p.name != failed.name]
        self._replayer = Replayer(run, failed, blocked, self._others)
        self._replayer.spent, self._limit = replayer.spent, replayer.spent + MAX_RACE_STEPS
        self.order = CausalOrder(run, self.rivals.start)
        self._broken = {b.property for b in session.state.broken if b.step <= self._last_step}
        self._breached = {each.breach.assumption for each in run.last.outside}
        self._tried: dict[Flip, _Flipped | None] = {}

    @property
    def is_spent(self) -> bool:
        return self._replayer.spent > self._limit

    def needs_a_delay(self) -> Slices[bool]:
        """Check that the run fails as it is, but not if every message arrives at once."""
        if self._replayer.blocked and not (yield from self._replayer.replay(Change())).fails:
            return False
        prompt = yield from self._replayer.replay(Change(prompt=self.rivals.start))
        return not prompt.fails

    def confirm(self, candidate: Candidate) -> Slices[_Flipped | None]:
        """Flip a message alone or, failing that, with as few others as will do."""
        message = candidate.message
        for others in self._list_companions(candidate):
            if not (flipped := (yield from self._try(candidate, (message, *others)))):
                continue
            for other in others:
                fewer = tuple(each for each in flipped.flip.messages if each != other)
                flipped = (yield from self._try(candidate, fewer)) or flipped
            rest = flipped.flip.messages[1:]
            if rest and (yield from self._try(candidate, rest)):
                return None  # the others will do, and have their own turn
            return flipped if self._is_telling(candidate, flipped) else None
        return None

    def _list_companions(self, candidate: Candidate) -> Iterator[list[Origin]]:
        """Yield no message, then the copies of the same broadcast, then all of the same kind."""
        message, rival = candidate.message, candidate.rank.rival
        yield []
        alike = [
            other
            for other in self.order.sent
            if other != message
            and other.route.kind == message.route.kind
            and other.move <= max(rival - 1, message.move)
            and could_precede(self.order, other, rival)
        ]
        yield [other for other in alike if other.move == message.move]
        yield alike

    def _try(self, candidate: Candidate, messages: tuple[Origin, ...]) -> Slices[_Flipped | None]:
        order, rival = self.order, candidate.rank.rival
        causes = {index for m in messages for index in order.past(m.move) if index > rival}
        flip = Flip(rival, messages, tuple(sorted(causes)), not candidate.rank.direct)
        drops = frozenset(order.loss[m] for m in messages if m in order.loss)
        if flip not in self._tried:
            flipped = _Flipped(flip, (yield from self._replayer.replay(Change(drops, flip=flip))))
            self._tried[flip] = flipped if self._avoids_failure(flipped) else None
        return self._tried[flip]

    def _avoids_failure(self, flipped: _Flipped) -> bool:
        outcome = flipped.outcome
        if outcome.fails or outcome.error:
            return False
        arrived = [taken.delivered for taken in flipped.hastened]
        return (
            all(self._has_arrived(message, arrived) for message in flipped.flip.messages)
            and all(broken.property in self._broken for broken in outcome.last.broken)
            and all(each.breach.assumption in self._breached for each in outcome.last.outside)
        )

    def _has_arrived(self, message: Origin, arrived: list[Envelope | None]) -> bool:
        """Check that a message has arrived with the contents that it has in the run."""
        sent = self.order.sent[message]
        return any(
            e and (e.src, e.dst, e.message) == (sent.src, sent.dst, sent.message) for e in arrived
        )

    def _is_telling(self, candidate: Candidate, flipped: _Flipped) -> bool:
        """Reject an order that only has a message come too early to count, or saves a lost one."""
        message, rank = candidate.message, candidate.rank
        if self._replayer.blocked and message in self.order.loss:
            return False
        node = find_node(self.order.moves[rank.rival]) or message.route.dst
        steps = [t for t in flipped.hastened if t.delivered and t.delivered.dst == node]
        return rank.overtaken or any(
            taken.result.step.has_effect(taken.before.world, node) for taken in steps[-1:]
        )

    def completes(self, flipped: _Flipped) -> bool:
        goals = (p for p in self._others if p.kind == "eventually")
        return self._replayer.blocked or all(p.name in flipped.outcome.last.goals for p in goals)

    def describe(self, flipped: _Flipped) -> Race | None:
        """Return the race, or None if it makes no visible difference or no session can play it."""
        flip, order = flipped.flip, self.order
        message, rival = flip.messages[0], order.moves[flip.before]
        node = find_node(rival) or message.route.dst
        moves = order.moves[: self.rivals.stop]
        racing = flip.before, order.arrival.get(message) if not flip.relayed else None
        difference = compare_orders(moves, flipped.outcome.steps, node, *racing)
        script = write_script(self._session, flipped.outcome.steps)
        if difference is None or script is None:
            return None
        answers = (e for t in flipped.hastened if (e := t.delivered) and e.dst == node)
        overtaker = order.find_overtaker(message, flip.before)
        return Race(
            tuple(map(self._describe_late, flip.messages)),
            rival,
            tuple(answers) if flip.relayed else (),
            None if overtaker is None else order.moves[overtaker],
            self._find_meanwhile(message, flip.before),
            difference,
            script,
        )

    def _describe_late(self, message: Origin) -> LateMessage:
        order = self.order

        def number(index: int | None) -> int | None:
            if index is None or index >= self.rivals.stop:
                return None
            return order.moves[index].step if index >= 0 else 0

        moves = message.move, order.arrival.get(message), order.loss.get(message)
        return LateMessage(order.sent[message], *map(number, moves))

    def _find_meanwhile(self, message: Origin, rival: int) -> Move | None:
        """Return the first crash of either end, or timeout or suspicion that led to the rival."""
        past = self.order.past(rival)
        for index in range(max(message.move + 1, self.rivals.start), rival):
            move = self.order.moves[index]
            if isinstance(move.action, Crash) and move.action.pid in message.route[:2]:
                return move
            if index in past and (is_timeout(move) or find_suspect(move)):
                return move
        return None
