"""The questions that the rules for all kinds of fault ask of a run.

*Progress* is a request that gets its answer, a node's output, or a goal that is reached. It shows
that the run went on after a fault, and not that the fault was without effect.
"""

from __future__ import annotations

from collections.abc import Callable

from playground.core import Fire, Tick, World
from playground.core.requests import ClientRequest
from playground.protocol import Decision, Pid
from playground.session.events import has_changed_timers
from playground.session.live import LiveSchedule
from playground.session.schedule import why_not_deliverable
from playground.session.session import Session
from playground.session.transitions import is_choice
from playground.why.faults import Fault
from playground.why.run import START, Move
from playground.why.survival.findings import (
    Answered,
    AnyFinding,
    Fate,
    GoalReached,
    NodeReaction,
    Produced,
    TooEarly,
    Unnoticed,
)
from playground.why.survival.ledger import Ledger, list_after, list_outputs, list_until


def _find_answerer(move: Move, request: ClientRequest) -> Pid:
    """Return the node whose output in a move answered a request, preferably the request's own."""
    pids = [pid for pid, output in list_outputs(move) if output == request.reply]
    return request.pid if request.pid in pids else pids[0]


class Evidence:
    """A session's run with its ledger. Moves are given by index, and `end` follows the last."""

    def __init__(self, session: Session, ledger: Ledger) -> None:
        self.ledger = ledger
        self.moves = ledger.moves
        self.end = len(ledger.moves)
        self.state = session.state
        self.numbers_in_flight = {flight.number for flight in self.state.flights.values()}
        self._protocol = session.protocol
        self._goals = [p for p in session.properties if p.kind == "eventually"]
        ready = (f.key for f in self.state.in_flight() if not why_not_deliverable(self.state, f))
        self._is_report_due = LiveSchedule(session.properties).report(self.state) is not None
        self._oldest_ready = min(ready, default=None)

    @property
    def world(self) -> World:
        return self.state.world

    def is_program(self, pid: Pid) -> bool:
        return self._protocol.hosts_program(self.world, pid)

    def read_reaction(self, move: Move, pid: Pid) -> NodeReaction:
        old = move.before.world.nodes[pid]
        new = move.after.world.nodes[pid]
        return NodeReaction(
            move.step,
            move,
            pid,
            is_changed=None if self.is_program(pid) else old != new,
            has_set_timers=has_changed_timers(move.before, move.after),
            outputs=tuple(output for _, output in list_outputs(move)),
        )

    def find_progress(self, since: int, until: int) -> Answered | GoalReached | None:
        """Return an answer between two moves, or else a goal.

        Requests of nodes that no crash has interrupted are preferred, and of those an earlier one.
        """
        made_by = self.moves[since].after.step
        return (
            self.find_answer(since, until, lambda each: not each.crashed and each.step <= made_by)
            or self.find_answer(since, until, lambda each: not each.crashed)
            or self.find_answer(since, until, lambda _: True)
            or self.find_goal(since, until)
        )

    def find_decision(self, since: int, pid: Pid) -> Produced | None:
        """Return a node's first decision after the move `since`."""
        for index in list_after(self.ledger.outputs[pid], since):
            move = self.moves[index]
            for node, output in list_outputs(move):
                if node == pid and isinstance(output, Decision):
                    timeout = self._find_timeout(since, index)
                    return Produced(
                        move.step, pid, output, move, timeout, self._list_heard(index, pid)
                    )
        return None

    def _list_heard(self, index: int, pid: Pid) -> tuple[Move, ...]:
        """Return the arrivals at a node in the round that the move `index` ends, if it ends one."""
        tick = self.moves[index]
        if not isinstance(tick.action, Tick):
            return ()
        arrivals = (self.moves[i] for i in list_until(self.ledger.inboxes[pid], index))
        return tuple(each for each in arrivals if each.before.ticks == tick.before.ticks)

    def find_answer(
        self, since: int, until: int, is_wanted: Callable[[ClientRequest], bool]
    ) -> Answered | None:
        """Return the first answer to such a request between two moves."""
        for index in list_after(self.ledger.answers, since):
            for request in self.ledger.answered[index]:
                if index < until and is_wanted(request):
                    timeout = self._find_timeout(since, index)
                    move = self.moves[index]
                    return Answered(
                        move.step, _find_answerer(move, request), request, move, timeout
                    )
        return None

    def find_goal(self, since: int, until: int) -> GoalReached | None:
        """Return the last goal that was reached between two moves, and has held since."""
        # These count moves, as goals do, whereas a crash point's own number is out of order.
        last = self.moves[until - 1].after.step
        between = range(self.moves[since].after.step + 1, last + 1)
        steps = self.state.goals
        reached = [
            GoalReached(steps[p.name], p.name, p.label) for p in self._goals if p.name in steps
        ]
        timely = (each for each in reached if each.step in between)
        return max(timely, key=lambda each: each.step or 0, default=None)

    def _find_timeout(self, since: int, index: int) -> Move | None:
        """Return the root of the move `index`, if that is a timeout after the move `since`."""
        root = self.ledger.find_root(index)
        if root == START or root <= since:
            return None
        action = self.moves[root].action
        return self.moves[root] if isinstance(action, Fire) and not is_choice(action) else None

    def conclude(self, fault: Fault, *known: AnyFinding) -> Fate:
        """Return the fate of a fault that no progress has followed, with what is `known` of it."""
        if unnoticed := self._find_completion(fault):
            return Fate(fault, "unnoticed", (*known, unnoticed))
        return Fate(fault, "too early", (*known, TooEarly(None)))

    def _find_completion(self, fault: Fault) -> Unnoticed | None:
        """Check whether the run has no more to show about a fault.

        A run whose timers never stop counts as complete once its goals hold, no request is open,
        and the messages from the time of the fault have arrived.
        """
        oldest = self._oldest_ready
        has_rounds = self.world.rules.model.timing == "rounds"
        if oldest is None and not (self.world.timers or has_rounds or self._is_report_due):
            return Unnoticed(None, is_at_rest=True)
        has_moved_on = fault.position < self.end - 1
        is_drained = oldest is None or oldest >= fault.move.after.keys
        if has_moved_on and is_drained and self._is_complete():
            return Unnoticed(None, is_at_rest=False)
        return None

    def _is_complete(self) -> bool:
        are_reached = all(p.name in self.state.goals for p in self._goals)
        is_open = any(request.pending for request in self.state.requests)
        return bool(self._goals) and are_reached and not is_open
