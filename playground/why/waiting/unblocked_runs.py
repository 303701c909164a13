"""Runs that supply the messages which the nodes of a blocked run may be waiting for.

A protocol does not say what a node waits for. But an *unblocked run*, one without the cause of the
block, shows it: there, the node receives messages that it lacks at the `Standstill`. There are two
kinds:

- One starts at the standstill, repairs the crashes and partitions, and continues fairly. Its
  messages carry the ballots that the nodes have reached by then.
- That cannot bring back a lost message or lost state. For those, the whole run is replayed without
  its faults, and without each needed one.

Each is a real run of the protocol. Its missing messages are only candidates: `probe` tests whether
they would let a node go on.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import CannotStep, Crash, Cut, Envelope, Heal, Recover, World
from playground.core.repairs import Release, list_fault_ends
from playground.session.budget import LOOKAHEAD_WORK
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, advance
from playground.why.continuation import continue_fairly
from playground.why.faults import Fault, undo_others
from playground.why.replay import Replayer
from playground.why.run import ReplayedStep, route_of
from playground.why.waiting.standstill import Standstill

REPAIR_WORK = LOOKAHEAD_WORK // 2
"""The budget of a run from the standstill, which only supplies messages and need not end."""

MAX_UNDONE_SINGLY = 4
"""The number of needed faults that are also undone one at a time, at a replay each."""


class UnblockedRun(NamedTuple):
    """The steps of an unblocked run from its first deviation on, and its last state.

    faults                the steps of the faults that it undoes or ends
    starts_at_standstill  whether it begins at the standstill
    """

    steps: list[ReplayedStep]
    last: State
    faults: tuple[int, ...] = ()
    starts_at_standstill: bool = False


def list_unblocked_runs(
    replayer: Replayer,
    standstill: State,
    faults: list[Fault],
    needed: list[Fault],
    release: Release | None,
) -> Slices[list[UnblockedRun]]:
    """Return unblocked runs, those that stay closest to the blocked one first. Raises OutOfSteps.

    `faults` are all faults of the run, and `needed` those without which it would not be blocked.
    `release` is the way out that the verdict names.
    """
    runs = []
    lasting = [fault for fault in faults if _lasts(fault, standstill)]
    for actions in _list_repair_sets(standstill.world, release):
        if run := (yield from continue_after(replayer, standstill, actions)):
            ended = tuple(fault.step.number for fault in lasting if not _lasts(fault, run.last))
            runs.append(run._replace(faults=ended))
    for kept in _list_kept_faults(needed):
        outcome = yield from replayer.replay(undo_others(faults, kept))
        undone = {fault.step.number for fault in needed} - {fault.step.number for fault in kept}
        runs.append(UnblockedRun(outcome.steps, outcome.last, tuple(sorted(undone))))
    return runs


def _list_kept_faults(needed: list[Fault]) -> Iterator[list[Fault]]:
    """Yield the faults that each replay keeps: none, and then all needed ones but one."""
    if needed:
        yield []
    if len(needed) > 1:
        for undone in needed[-MAX_UNDONE_SINGLY:]:
            yield [fault for fault in needed if fault is not undone]


def _list_repair_sets(world: World, release: Release | None) -> list[Sequence[SessionAction]]:
    """Return the actions that end all faults, and then those that end only one kind of them.

    If the release ends only one kind, that comes first. Otherwise a node would be said to wait for
    a crashed peer, under the verdict that it only takes the network to heal.
    """
    ends = list_fault_ends(world)
    by_kind = (tuple(each for each in ends if isinstance(each, kind)) for kind in (Heal, Recover))
    named = {type(each) for each in release.repairs} & {Heal, Recover} if release else set()
    return sorted(dict.fromkeys([ends, *by_kind]), key=lambda each: {*map(type, each)} != named)


def continue_after(
    replayer: Replayer, state: State, actions: Sequence[SessionAction]
) -> Slices[UnblockedRun | None]:
    """Take some actions and continue fairly. Return None if there are none, or one is refused."""
    index = len(replayer.run.steps)
    steps = []
    for action in actions:
        try:
            result = advance(state, action, replayer.monitor)
        except CannotStep:
            return None
        steps.append(ReplayedStep(index, state, action, result))
        state = result.state
    if not steps:
        return None
    end = yield from continue_fairly(state, replayer.property, index, replayer.spend, REPAIR_WORK)
    return UnblockedRun(steps + end.steps, end.last, starts_at_standstill=True)


def list_missing(unblocked: UnblockedRun, standstill: Standstill) -> list[Envelope]:
    """Return the messages that arrive in an unblocked run but not in the blocked one.

    A message is not missing if others of its kind still arrive on its link at the standstill.
    """
    if not unblocked.steps:
        return []
    last_shared = unblocked.steps[0].before.step
    received = [envelope for step, envelope in standstill.received.items() if step > last_shared]
    extra = _subtract([taken.delivered for taken in unblocked.steps if taken.delivered], received)
    return [e for e in extra if route_of(e) not in standstill.arriving]


def _subtract(messages: list[Envelope], others: list[Envelope]) -> list[Envelope]:
    """Remove one message for each of `others`: an equal one, or else the first on its route, which
    may differ only in a timestamp. Return the distinct ones that remain.
    """
    equal = Counter(messages) & Counter(others)
    similar = Counter(map(route_of, (Counter(others) - equal).elements()))
    rest = []
    for envelope in messages:
        if equal[envelope]:
            equal[envelope] -= 1
        elif similar[route_of(envelope)]:
            similar[route_of(envelope)] -= 1
        else:
            rest.append(envelope)
    return [*dict.fromkeys(rest)]


def _lasts(fault: Fault, state: State) -> bool:
    """Check whether a fault has crashed a node that is down, or cut a link that is cut."""
    match fault.step.action:
        case Crash(pid):
            return pid in state.world.down
        case Cut(links):
            return bool(links & state.world.cuts)
    return False
