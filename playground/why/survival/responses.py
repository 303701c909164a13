"""Finds the first timeout and the new leader that follow a fault in the run, but not in its replay.

A report of the failure detector counts as a timeout, since it stands for one.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from functools import cache
from typing import NamedTuple

from playground.core import Ask, Fire, World
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.transitions import is_choice
from playground.views.node_view import find_pane
from playground.why.run import Move
from playground.why.survival.run_index import list_outputs
from playground.why.survival.settling import Step


class Response(NamedTuple):
    """Moves of the run. In its `takeover`, the node `leader` begins to lead."""

    timeout: Move | None
    takeover: Move | None = None
    leader: Pid = ""

    @property
    def step(self) -> int:
        return min(move.step for move in (self.timeout, self.takeover) if move)


def find_response(start: World, moves: Sequence[Move], replayed: Sequence[Step]) -> Response | None:
    """Compare the moves after a fault in the world `start` with its replays' steps from there."""
    usual = {None, *map(_classify_timeout, replayed)}
    effective = filter(_has_effect, moves)
    timeout = next((move for move in effective if _classify_timeout(move) not in usual), None)

    @cache
    def is_usual_leader(pid: Pid) -> bool:
        own = [step for step in replayed if pid in _list_actors(step)]
        return find_pane(start, pid).leads or any(takes_over(step, pid) for step in own)

    acts = ((move, pid) for move in moves for pid in _list_actors(move))
    for move, pid in acts:
        if takes_over(move, pid) and not is_usual_leader(pid):
            # A later timeout would only be the new leader's routine.
            return Response(timeout if timeout and timeout.step <= move.step else None, move, pid)
    return Response(timeout) if timeout else None


def _classify_timeout(step: Step) -> Hashable:
    """Return what identifies a timeout across runs, or None for any other step."""
    match step.action:
        case Fire(pid, timer) if not is_choice(step.action):
            return pid, type(timer.bare), _list_effects(step)  # a periodic one fires in any run
        case Ask(pid, Oracle() as report):
            return pid, report
    return None


def _has_effect(move: Move) -> bool:
    """A detector's layer outputs each of its reports, so for those only messages count."""
    return bool(move.result.step.sent if isinstance(move.action, Ask) else _list_effects(move))


def _list_effects(step: Step) -> frozenset[type]:
    """Return the kinds of a step's messages and outputs."""
    messages = [each.message for each in step.result.step.sent]
    outputs = [output for _, output in list_outputs(step)]
    return frozenset(map(type, [*messages, *outputs]))


def _list_actors(step: Step) -> list[Pid]:
    return [each.pid for each in step.result.step.node_steps]


def takes_over(step: Step, pid: Pid) -> bool:
    """Check whether a node's card begins to mark it as leader."""
    before, after = step.before.world, step.result.state.world
    is_up = pid not in before.down | after.down  # a recovering node only resumes its role
    return is_up and find_pane(after, pid).leads and not find_pane(before, pid).leads
