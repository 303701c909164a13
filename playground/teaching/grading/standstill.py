"""Tells when an attempt at a challenge stands still: no allowed move is left, except faults."""

from playground.core import CannotStep, Fire, Tick, World
from playground.core.enabled import enabled_actions
from playground.core.step import perform
from playground.session.session import Session
from playground.teaching.grading.budgets import LIMIT_NOUNS, list_unspent
from playground.teaching.grading.challenge import Task
from playground.text.english import join_words


def describe_standstill(task: Task, session: Session) -> str:
    """Say what is left to an attempt that has not reached its goal, or return "" if it goes on."""
    world = session.world
    unspent = list_unspent(session, task.limits, task.start.step)
    # With clocks, the mere passing of time may reach the goal.
    if task.input_rules or world.time is not None or _has_move(world, may_fire="timers" in unspent):
        return ""
    # There is nothing to drop or to fire, and perhaps no node to recover.
    useless = {"drops", "timers"} if world.down else {"drops", "timers", "recoveries"}
    faults = [LIMIT_NOUNS.get(budget, budget) for budget in unspent if budget not in useless]
    if faults:
        return f"The goal is not reached, and only {join_words(faults, 'or')} can change this run."
    return "The goal is not reached, and nothing more can happen within the rules."


def _has_move(world: World, may_fire: bool) -> bool:
    if world.choosing or any(envelope.dst not in world.down for envelope in world.network):
        return True  # a partition may be healed
    for action in enabled_actions(world):
        match action:
            case Fire():
                is_move = may_fire
            case Tick():
                is_move = _does_round_matter(world)
            case _:
                is_move = True
        if is_move:
            return True
    return False


def _does_round_matter(world: World) -> bool:
    """Check whether ending the round has an effect. If not, ending later ones has none either."""
    try:
        after = perform(world, Tick())
    except CannotStep:  # ending the round will report it
        return True
    return bool(after.sent) or after.world.nodes != world.nodes
