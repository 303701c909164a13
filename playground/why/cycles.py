"""Finds the cycle of a livelock, and who preempts whom in it.

An attempt is a timeout or an input, with all messages that follow from it. A node preempts another
if the other's attempt gets further in a replay without the node's attempt than with it: it reaches
the goal, or a kind of message that the cycle lacks. Both replays leave out all later attempts.
"""

from __future__ import annotations

from itertools import takewhile
from typing import NamedTuple

from playground.core import Ask, Envelope, Fire
from playground.core.cycles import CycleDetector
from playground.protocol import Message, Pid
from playground.session.long_run import Slices
from playground.session.verdicts import is_progress
from playground.why.replay import Change, Replayer
from playground.why.run import Move, Taken, trace_causes

GOAL = "reaches the goal"

MAX_ATTEMPTS = 6
"""The number of attempts that are tried as preemptions, from the end of the cycle backwards."""


class Preemption(NamedTuple):
    """A move without which the attempt of `victim` has a `gain`, such as reaching the goal.

    turned  the deliveries of the victim's first message that are answered differently after it
    """

    move: Move
    pid: Pid
    victim: Pid
    gain: str
    turned: list[Move]


def find_cycle(moves: list[Move]) -> Slices[list[Move]]:
    """Return the last moves that change a node and lead back to their first state, or []."""
    cycles = CycleDetector()
    cycle = slice(0)
    changed = 0
    for index, move in enumerate(moves):
        yield 0
        world = move.after.world
        changed = index if world.nodes != move.before.world.nodes else changed
        if not is_progress(move.action):
            cycles.clear()
        since = cycles.visit(index, world).since
        if since is not None and since < changed:
            cycle = slice(since + 1, index + 1)
    return moves[cycle]


def find_preemptions(replayer: Replayer, cycle: list[Move]) -> Slices[list[Preemption]]:
    """Return the latest preemption of each pair of nodes in the cycle."""
    moves = replayer.run.moves
    found = dict[tuple[Pid, Pid], Preemption]()
    attempts = {i: m.action.pid for i, m in enumerate(moves) if isinstance(m.action, Fire | Ask)}
    usual = {type(e.message) for move in cycle for e in move.result.step.sent}
    tried = [index for index in attempts if cycle[0].step <= moves[index].step <= cycle[-1].step]
    for index in reversed(tried[-MAX_ATTEMPTS:]):
        later = frozenset(other for other in attempts if other > index)
        gains, steps = yield from _find_gains(replayer, later | {index}, usual)
        anyway = (yield from _find_gains(replayer, later, usual))[0] if gains else {}
        for victim in (pid for pid, gain in gains.items() if anyway.get(pid) not in (gain, GOAL)):
            pair = (attempts[index], victim)
            turned = _list_turned(moves[index:], victim, steps)
            found.setdefault(pair, Preemption(moves[index], *pair, gains[victim], turned))
    return sorted(found.values(), key=lambda each: each.move.step)


def _find_gains(
    replayer: Replayer, omitted: frozenset[int], usual: set[type[Message]]
) -> Slices[tuple[dict[Pid, str], list[Taken]]]:
    """Replay up to the next timeout. Return what each node's attempt gains, and the steps."""
    outcome = yield from replayer.replay(Change(omitted))
    steps = [*takewhile(lambda taken: not isinstance(taken.action, Fire | Ask), outcome.steps)]
    whole: list[Move | Taken] = [*replayer.run.moves[: min(omitted, default=None)], *steps]
    gains: dict[Pid, str] = {}
    for taken, cause in zip(steps, trace_causes(whole)[len(whole) - len(steps) :], strict=True):
        if isinstance(began := whole[cause].action, Fire | Ask):
            if replayer.property.name in taken.result.state.goals:
                return {began.pid: GOAL}, steps
            for e in taken.result.step.sent:
                if e.src == began.pid and type(e.message) not in usual:
                    gains.setdefault(e.src, f"goes on to send {type(e.message).__name__}")
    return gains, steps


def _list_turned(moves: list[Move], victim: Pid, steps: list[Taken]) -> list[Move]:
    def answer(step: Move | Taken) -> list[Envelope]:
        return [e for e in step.result.step.sent if e.dst == victim]

    other = {t.delivered: answer(t) for t in reversed(steps) if t.delivered}
    turned = [
        move
        for move in moves
        if (e := move.delivered) and e.src == victim and other.get(e, answer(move)) != answer(move)
    ]
    kinds = [(type(m.delivered and m.delivered.message), len(answer(m))) for m in turned]
    return [move for move, kind in zip(turned, kinds, strict=True) if kind == kinds[0]]
