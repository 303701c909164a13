"""Finds the cycle of a livelock, and who preempts whom in it.

An *attempt* is a timeout or an input, with all messages that follow from it. An attempt has a
*gain* if it reaches the goal, or gets its node to send a kind of message that the cycle lacks.

A node *preempts* another if the other's attempt has a gain in a replay without the node's attempt,
but not in a replay with it. Both replays leave out all later attempts, so they differ in that one
attempt alone. For example, with two duelling Paxos proposers, p1 goes on to send Accept if p2's
timeout is left out, so p2 preempts p1.

A *move* is a step of the recorded run (see `run`), and `omitted` holds the indices of moves.
"""

from itertools import takewhile
from typing import NamedTuple

from playground.core import Ask, Envelope, Fire
from playground.core.cycles import CycleDetector
from playground.protocol import Message, Pid
from playground.session.long_run import Slices
from playground.session.verdicts import is_progress
from playground.why.change import ReplayChange
from playground.why.replay import Replayer
from playground.why.run import Move, ReplayedStep, trace_causes

MAX_ATTEMPTS = 6
"""The number of attempts that are tried as preemptions, from the end of the cycle backwards.
Each costs up to two replays.
"""


class Gain(NamedTuple):
    """How far an attempt gets: to send a message of this `kind`, or to the goal if it is None."""

    kind: str | None


GOAL = Gain(None)


class Preemption(NamedTuple):
    """A move of `pid` without which the attempt of `victim` has a `gain`.

    turned  the deliveries of the victim's first message that are answered differently after it
    """

    move: Move
    pid: Pid
    victim: Pid
    gain: Gain
    turned: list[Move]


def find_cycle(moves: list[Move]) -> Slices[list[Move]]:
    """Return the last moves that change a node and lead back to their first state, or []."""
    detector = CycleDetector()
    cycle = slice(0)
    last_change = 0
    for index, move in enumerate(moves):
        yield 0  # a pause, in which the screen can respond
        world = move.after.world
        if world.nodes != move.before.world.nodes:
            last_change = index
        if not is_progress(move.action):  # a fault or a random choice need not recur
            detector.clear()
        since = detector.visit(index, world).since  # the earlier move that led to this state too
        if since is not None and since < last_change:  # some node has changed in between
            cycle = slice(since + 1, index + 1)
    return moves[cycle]


def find_preemptions(replayer: Replayer, cycle: list[Move]) -> Slices[list[Preemption]]:
    """Return the latest preemption of each pair of nodes in the cycle."""
    moves = replayer.run.moves
    # The node of each move that begins an attempt.
    attempts = {i: m.action.pid for i, m in enumerate(moves) if isinstance(m.action, Fire | Ask)}
    in_cycle = [i for i in attempts if cycle[0].step <= moves[i].step <= cycle[-1].step]
    cycle_kinds = {type(e.message) for move in cycle for e in move.result.step.sent}
    found: dict[tuple[Pid, Pid], Preemption] = {}
    for index in reversed(in_cycle[-MAX_ATTEMPTS:]):
        pid = attempts[index]
        later = frozenset(other for other in attempts if other > index)
        gains_without, steps = yield from _find_gains(replayer, later | {index}, cycle_kinds)
        if not gains_without:
            continue
        gains_with, _ = yield from _find_gains(replayer, later, cycle_kinds)
        for victim, gain in gains_without.items():
            if gains_with.get(victim) not in (gain, GOAL):
                turned = _list_turned(moves[index:], victim, steps)
                found.setdefault((pid, victim), Preemption(moves[index], pid, victim, gain, turned))
    return sorted(found.values(), key=lambda each: each.move.step)


def _find_gains(
    replayer: Replayer, omitted: frozenset[int], cycle_kinds: set[type[Message]]
) -> Slices[tuple[dict[Pid, Gain], list[ReplayedStep]]]:
    """Replay without the `omitted` moves, up to the next attempt.

    Return what each node's attempt gains, and the replayed steps.
    """
    outcome = yield from replayer.replay(ReplayChange(omitted))
    steps = [*takewhile(lambda taken: not isinstance(taken.action, Fire | Ask), outcome.steps)]
    # The replay begins at the first omitted move, but a chain of messages may begin earlier.
    shared = replayer.run.moves[: min(omitted, default=None)]
    whole: list[Move | ReplayedStep] = [*shared, *steps]
    causes = trace_causes(whole)[len(shared) :]  # for each step, where its chain of messages began
    gains: dict[Pid, Gain] = {}
    for taken, cause in zip(steps, causes, strict=True):
        attempt = whole[cause].action
        if not isinstance(attempt, Fire | Ask):
            continue
        if replayer.property.name in taken.result.state.goals:
            return {attempt.pid: GOAL}, steps
        for envelope in taken.result.step.sent:
            kind = type(envelope.message)
            if envelope.src == attempt.pid and kind not in cycle_kinds:
                gains.setdefault(attempt.pid, Gain(kind.__name__))
    return gains, steps


def _list_turned(moves: list[Move], victim: Pid, replayed: list[ReplayedStep]) -> list[Move]:
    """Return the moves that answer a message of the victim otherwise than the replay does.

    One sentence describes them, so keep those that are like the first: the same kind of message,
    and as many answers.
    """

    def list_answers(step: Move | ReplayedStep) -> list[Envelope]:
        return [e for e in step.result.step.sent if e.dst == victim]

    # Reversed, so that the first delivery of equal messages counts.
    replayed_answers = {t.delivered: list_answers(t) for t in reversed(replayed) if t.delivered}
    groups: dict[tuple[type[Message], int], list[Move]] = {}
    for move in moves:
        envelope = move.delivered
        if envelope and envelope.src == victim and envelope in replayed_answers:
            answers = list_answers(move)
            if answers != replayed_answers[envelope]:
                groups.setdefault((type(envelope.message), len(answers)), []).append(move)
    return next(iter(groups.values()), [])
