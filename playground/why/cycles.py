"""Finds the cycle of a livelock, and who preempts whom in it.

An *attempt* is a timeout or an input, with all messages that follow from it. It makes progress if
it reaches the goal, or gets its node to send a kind of message that the cycle lacks.

A node *preempts* another if the other's attempt makes progress in a replay without the node's
attempt, but not in a replay with it. Both replays leave out all later attempts, so they differ in
that one attempt alone. For example, with two duelling Paxos proposers, p1 goes on to send Accept if
p2's timeout is left out, so p2 preempts p1.
"""

from itertools import takewhile
from typing import NamedTuple

from playground.core import Ask, Envelope, Fire
from playground.core.cycles import CycleDetector
from playground.protocol import Message, Pid
from playground.session.long_run import Slices
from playground.session.verdicts import is_progress
from playground.why.deviation import Deviation
from playground.why.replay import Replayer
from playground.why.run import RecordedStep, ReplayedStep, trace_causes

MAX_ATTEMPTS = 6
"""The number of attempts that are tried as preemptions, from the end of the cycle backwards.
Each costs up to two replays.
"""


class AttemptProgress(NamedTuple):
    """How far an attempt gets: to send a message of this `kind`, or to the goal if it is None."""

    kind: str | None


GOAL = AttemptProgress(None)


class Preemption(NamedTuple):
    """A step of `pid` without which the attempt of `victim` makes this `progress`.

    altered  the deliveries of the victim's first message whose answers it alters
    """

    step: RecordedStep
    pid: Pid
    victim: Pid
    progress: AttemptProgress
    altered: list[RecordedStep]


def find_cycle(steps: list[RecordedStep]) -> Slices[list[RecordedStep]]:
    """Return the last steps that change a node and lead back to their first state, or []."""
    detector = CycleDetector()
    cycle = slice(0)
    last_changed_at = 0
    for index, step in enumerate(steps):
        yield 0  # a pause, in which the screen can respond
        world = step.after.world
        if world.nodes != step.before.world.nodes:
            last_changed_at = index
        if not is_progress(step.action):  # a fault or a random choice need not recur
            detector.clear()
        since = detector.visit(index, world).since  # the earlier step that led to this state too
        if since is not None and since < last_changed_at:  # some node has changed in between
            cycle = slice(since + 1, index + 1)
    return steps[cycle]


def find_preemptions(replayer: Replayer, cycle: list[RecordedStep]) -> Slices[list[Preemption]]:
    """Return the latest preemption of each pair of nodes in the cycle."""
    steps = replayer.run.steps
    # The node of each step that begins an attempt.
    attempts = {i: m.action.pid for i, m in enumerate(steps) if isinstance(m.action, Fire | Ask)}
    in_cycle = [i for i in attempts if cycle[0].number <= steps[i].number <= cycle[-1].number]
    cycle_kinds = {type(e.message) for step in cycle for e in step.result.step.sent}
    found: dict[tuple[Pid, Pid], Preemption] = {}
    for index in reversed(in_cycle[-MAX_ATTEMPTS:]):
        pid = attempts[index]
        later = frozenset(other for other in attempts if other > index)
        if_omitted, replayed = yield from _find_progress(replayer, later | {index}, cycle_kinds)
        if not if_omitted:
            continue
        if_kept, _ = yield from _find_progress(replayer, later, cycle_kinds)
        for victim, progress in if_omitted.items():
            if if_kept.get(victim) not in (progress, GOAL):
                altered = _list_altered(steps[index:], victim, replayed)
                preemption = Preemption(steps[index], pid, victim, progress, altered)
                found.setdefault((pid, victim), preemption)
    return sorted(found.values(), key=lambda each: each.step.number)


def _find_progress(
    replayer: Replayer, omitted: frozenset[int], cycle_kinds: set[type[Message]]
) -> Slices[tuple[dict[Pid, AttemptProgress], list[ReplayedStep]]]:
    """Replay without the `omitted` steps, up to the next attempt.

    Return the progress of each node's attempt, and the replayed steps.
    """
    outcome = yield from replayer.replay(Deviation(omitted))
    steps = [*takewhile(lambda taken: not isinstance(taken.action, Fire | Ask), outcome.steps)]
    # The replay begins at the first omitted step, but a chain of messages may begin earlier.
    shared = replayer.run.steps[: min(omitted, default=None)]
    whole: list[RecordedStep | ReplayedStep] = [*shared, *steps]
    causes = trace_causes(whole)[len(shared) :]  # for each step, where its chain of messages began
    progress_by_node: dict[Pid, AttemptProgress] = {}
    for taken, cause in zip(steps, causes, strict=True):
        attempt = whole[cause].action
        if not isinstance(attempt, Fire | Ask):
            continue
        if replayer.property.name in taken.result.state.goals:
            return {attempt.pid: GOAL}, steps
        for envelope in taken.result.step.sent:
            kind = type(envelope.message)
            if envelope.src == attempt.pid and kind not in cycle_kinds:
                progress_by_node.setdefault(attempt.pid, AttemptProgress(kind.__name__))
    return progress_by_node, steps


def _list_altered(
    steps: list[RecordedStep], victim: Pid, replayed: list[ReplayedStep]
) -> list[RecordedStep]:
    """Return the steps that answer a message of the victim otherwise than the replay does.

    One sentence describes them, so keep those that are like the first: the same kind of message,
    and as many answers.
    """

    def list_answers(step: RecordedStep | ReplayedStep) -> list[Envelope]:
        return [e for e in step.result.step.sent if e.dst == victim]

    # Reversed, so that the first delivery of equal messages counts.
    replayed_answers = {t.delivered: list_answers(t) for t in reversed(replayed) if t.delivered}
    groups: dict[tuple[type[Message], int], list[RecordedStep]] = {}
    for recorded in steps:
        envelope = recorded.delivered
        if envelope and envelope.src == victim and envelope in replayed_answers:
            answers = list_answers(recorded)
            if answers != replayed_answers[envelope]:
                groups.setdefault((type(envelope.message), len(answers)), []).append(recorded)
    return next(iter(groups.values()), [])
