"""Finds the faults that a schedule needs, by replaying it without the others.

Leaving a fault out is not enough, because a message that is never delivered is as good as lost. So
the messages that a loss, crash or partition kept from arriving are delivered as well.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Literal, NamedTuple, assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Fire,
    Forge,
    Heal,
    OrdinaryAction,
    Recover,
    RepairAction,
    SetClock,
    Tick,
)
from playground.protocol import Input
from playground.protocol.detector import Accuse
from playground.protocol.membership import NewView
from playground.session.long_run import Slices
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    advance,
)
from playground.why.replay import Change, Owed, Replayer, combine
from playground.why.run import Move, Origin, RecordedRun
from playground.why.subsets import shrink

Kind = Literal[
    "drop",
    "duplicate",
    "replay",
    "forge",
    "edit",
    "crash",
    "amnesia",
    "corrupt",
    "partition",
    "clock",
    "reorder",
    "timing",
    "detector",
]

ORDER_ASSUMPTIONS = frozenset({"synchrony", "fifo"})
"""The assumptions that a schedule can violate by the order of ordinary steps alone."""


class Fault(NamedTuple):
    """A faulty move with its position in the run, and the change that undoes it."""

    kind: Kind
    position: int
    move: Move
    undo: Change


def list_faults(run: RecordedRun) -> list[Fault]:
    """Return the faults of a run. Timeouts are not among them, because nearly every run needs its
    timeouts.
    """
    return [
        Fault(kind, index, move, undo)
        for index, move in enumerate(run.moves)
        for kind, undo in _classify(run, index, move)
    ]


def find_needed(replayer: Replayer, faults: list[Fault]) -> Slices[list[Fault]]:
    """Return faults with which alone the schedule still fails, but not without any one of them."""
    tolerated = {each.breach.assumption for each in replayer.run.last.outside} - ORDER_ASSUMPTIONS

    def suffices(indices: list[int]) -> Slices[bool]:
        kept = [faults[index] for index in indices]
        outcome = yield from replayer.replay(undo_others(faults, kept))
        # A replay must not trade one fault for another: a message that is late instead of lost, or
        # a forgery whose sender is no longer a traitor.
        allowed = tolerated | {breach.assumption for f in kept for breach in f.move.breaches}
        return outcome.fails and all(each.breach.assumption in allowed for each in outcome.outside)

    return [faults[index] for index in (yield from shrink(len(faults), suffices))]


def undo_others(faults: list[Fault], kept: list[Fault]) -> Change:
    indices = {fault.position for fault in kept}
    return combine(fault.undo for fault in faults if fault.position not in indices)


def undo_for(fault: Fault, pids: tuple[str, ...]) -> Change:
    """Undo a fault. Of a partition, restore only the links of these nodes."""
    if not isinstance(cut := fault.move.action, Cut):
        return fault.undo
    rest = Cut(frozenset(link for link in cut.links if {*link}.isdisjoint(pids)))
    smaller = {fault.position: lambda state, _, monitor: advance(state, rest, monitor)}
    return Change(steppers=smaller, owed=fault.undo.owed)


def _classify(run: RecordedRun, index: int, move: Move) -> Iterator[tuple[Kind, Change]]:
    omit = Change(frozenset({index}))
    mistimed = any(breach.assumption in ORDER_ASSUMPTIONS for breach in move.breaches)
    match move.action:
        case MessageAction("drop"):
            yield "drop", Change(omit.omitted, owed=(Owed(index, lambda o: o == move.message),))
        case MessageAction("duplicate"):
            yield "duplicate", omit
        case ReplayMessage():
            yield "replay", omit
        case Forge():
            yield "forge", omit
        case EditInFlight():
            yield "edit", omit
        case Crash(pid):
            yield from _undo_crash(run, index, pid)
        case Recover(pid, amnesia=True):
            keep_disk = {index: lambda state, _, monitor: advance(state, Recover(pid), monitor)}
            yield "amnesia", Change(steppers=keep_disk)
        case Corrupt(pid):
            withheld = _is_new(run, lambda origin: origin.route.src == pid)
            yield "corrupt", Change(omit.omitted, owed=(Owed(index, withheld),))
        case Cut(links) if links - move.before.world.cuts:
            yield "partition", _undo_cut(run, index, links - move.before.world.cuts)
        case SetClock():
            yield "clock", omit
        case Ask(_, asked) if move.breaches or _is_false_suspicion(asked, move):
            yield "detector", omit
        case Tick() | Elapse() if mistimed:
            late = frozenset(run.origins[key] for key in move.before.flights)
            yield "timing", Change(overdue={index: late})
        case Fire() if any(breach.assumption == "drift" for breach in move.breaches):
            yield "timing", omit
        case MessageAction("deliver") if mistimed:
            yield "reorder", Change(overdue={index: _list_overtaken(run, move)})
        case MessageAction() | Cut() | CrashInStep():
            pass  # nothing is lost or newly cut; a run holds a `CrashInStep` as a `Crash`
        case other if not isinstance(other, OrdinaryAction | RepairAction):
            assert_never(other)  # every `FaultAction` needs a way to undo it


def _is_false_suspicion(asked: Input, move: Move) -> bool:
    return isinstance(asked, Accuse) and asked.who not in move.before.world.down


def _list_overtaken(run: RecordedRun, move: Move) -> frozenset[Origin]:
    """Return the messages that were ahead of a delivered one on its link."""
    assert move.flight is not None and move.message is not None
    ahead = (run.origins[f.key] for f in move.before.in_flight() if f.order < move.flight.order)
    return frozenset(origin for origin in ahead if origin.route[:2] == move.message.route[:2])


def _undo_crash(run: RecordedRun, index: int, pid: str) -> Iterator[tuple[Kind, Change]]:
    down = _find_move(run, index, lambda move: pid in move.after.world.down)
    if down == len(run.moves):  # a crash point that was never reached
        return
    up = _find_move(run, down, lambda move: pid not in move.after.world.down)
    unsent = _is_new(run, lambda origin: origin.route.src == pid and origin.move == down)

    def is_missed(origin: Origin) -> bool:
        return unsent(origin) or (origin.route.dst == pid and origin.move < up)

    early = run.first.world.rules.model.timing != "async"  # else any delay is allowed
    reports = (i for i in range(down, up) if _is_report_about(pid, run.moves[i]))
    omitted = frozenset({index, up, *reports}.intersection(range(len(run.moves))))
    yield "crash", Change(omitted, owed=(Owed(down, is_missed, early),))


def _is_report_about(pid: str, move: Move) -> bool:
    """Check whether a move reports this node's crash, and would be a mistake without the crash."""
    match move.action:
        case Ask(_, Accuse(who=who)):
            return who == pid
        case Ask(_, NewView(members=members)):
            return pid not in members
    return False


def _undo_cut(run: RecordedRun, index: int, links: frozenset[tuple[str, str]]) -> Change:
    healed = _find_move(
        run, index, lambda move: isinstance(move.action, Heal) and not links & move.after.world.cuts
    )

    def is_missed(origin: Origin) -> bool:
        return origin.route[:2] in links and origin.move < healed

    return Change(frozenset({index}), owed=(Owed(index, is_missed, early=True),))


def _is_new(run: RecordedRun, includes: Callable[[Origin], bool]) -> Callable[[Origin], bool]:
    """Restrict a condition to the messages that the original run did not send."""
    known = frozenset(run.origins.values())
    return lambda origin: includes(origin) and origin not in known


def _find_move(run: RecordedRun, first: int, wanted: Callable[[Move], bool]) -> int:
    """Return the index of the first such move from `first` on, or the length of the run."""
    moves = run.moves
    return next((i for i in range(first, len(moves)) if wanted(moves[i])), len(moves))
