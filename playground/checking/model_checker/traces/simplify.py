"""The order in which traces count as simpler, and edits that may make a trace simpler."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from playground.checking.model_checker.traces.replay import Actions
from playground.core import (
    Action,
    Corrupt,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Elapse,
    Envelope,
    FaultAction,
    Forge,
    Recover,
    SetClock,
    Tick,
)
from playground.protocol import Pid


class Complexity(NamedTuple):
    """What a reader has to understand about a trace. An earlier field outweighs all later ones.

    refinements  Byzantine strategies, and crashes in the middle of a step
    """

    traitors: int
    forgeries: int
    faults: int
    refinements: int
    steps: int


def cost_of(actions: Sequence[Action]) -> Complexity:
    faults = [action for action in actions if isinstance(action, FaultAction)]
    return Complexity(
        traitors=sum(1 for fault in faults if isinstance(fault, Corrupt)),
        forgeries=sum(1 for fault in faults if isinstance(fault, Forge)),
        faults=len(faults),
        refinements=sum(1 for fault in faults if _is_refined(fault)),
        steps=len(actions),
    )


def _is_refined(fault: Action) -> bool:
    if isinstance(fault, Corrupt):
        return fault.strategy is not None
    return isinstance(fault, Crash) and fault.after is not None


def remove_fault_groups(actions: Actions) -> Iterator[Actions]:
    """Yield the trace without a group of its faults: all of them, those of one traitor, or all its
    forgeries, crashes, drops, duplicates or clock changes. Last, yield it with each traitor running
    the honest code, in case that traitor has to stay.
    """

    def without(unwanted: Callable[[Action], bool]) -> Actions:
        return tuple(a for a in actions if not (isinstance(a, FaultAction) and unwanted(a)))

    yield without(lambda _: True)
    traitors = [a.pid for a in actions if isinstance(a, Corrupt)]
    for pid in traitors:
        yield without(lambda a: _is_treason(a, pid))  # noqa: B023 - called at once
    for kind in (Forge, Crash, Drop, Duplicate, SetClock):
        yield without(lambda a: isinstance(a, kind))  # noqa: B023 - called at once
    for pid in traitors:
        yield tuple(Corrupt(pid) if isinstance(a, Corrupt) and a.pid == pid else a for a in actions)


def _is_treason(action: Action, traitor: Pid) -> bool:
    if isinstance(action, Forge | Drop | Duplicate):
        return action.envelope.src == traitor
    return isinstance(action, Corrupt) and action.pid == traitor


def undo_single_faults(actions: Actions) -> Iterator[Actions]:
    """Yield the trace with one fault undone, together with the action that belongs to it.

    a drop                          becomes a delivery
    a drop and a forgery like it    are both removed, so the real message stays in flight
    a duplicate and its delivery    are both removed
    """
    for i, action in enumerate(actions):
        if isinstance(action, Drop):
            yield (*actions[:i], Deliver(action.envelope), *actions[i + 1 :])
            for j, other in enumerate(actions):
                if isinstance(other, Forge) and _may_replace(other.envelope, action.envelope):
                    yield tuple(a for n, a in enumerate(actions) if n not in (i, j))
        elif isinstance(action, Duplicate) and Deliver(action.envelope) in actions[i:]:
            first = actions.index(Deliver(action.envelope), i)
            yield tuple(a for n, a in enumerate(actions) if n not in (i, first))


def _may_replace(forged: Envelope, lost: Envelope) -> bool:
    is_same_link = (forged.src, forged.dst) == (lost.src, lost.dst)
    return is_same_link and type(forged.message) is type(lost.message)


def make_crashes_plain(actions: Actions) -> Iterator[Actions]:
    """Yield the trace with a crash in the middle of a step moved after that step, or before it."""
    for i, crash in enumerate(actions):
        if not isinstance(crash, Crash) or crash.after is None:
            continue
        rest = (*actions[:i], *actions[i + 1 :])
        plain = Crash(crash.pid)
        # The crash strikes in the node's next step. An event without a handler is no step, so that
        # may be any of its events before it recovers.
        for j in range(i, len(rest)):
            event = rest[j]
            if _may_run(event, crash.pid):
                yield (*rest[:j], event, plain, *rest[j + 1 :])
                # A crashed node misses its event, but the others still take a tick.
                kept = (event,) if isinstance(event, Tick) else ()
                yield (*rest[:j], plain, *kept, *rest[j + 1 :])
            if isinstance(event, Recover) and event.pid == crash.pid:
                break


def _may_run(action: Action, pid: Pid) -> bool:
    if isinstance(action, Deliver):
        return action.envelope.dst == pid
    return isinstance(action, Tick) or getattr(action, "pid", None) == pid


def crash_at_start_of_round(actions: Actions) -> Iterator[Actions]:
    """Yield the trace with a node crashing before it receives the messages of that round."""
    start = None
    for i, action in enumerate(actions):
        if isinstance(action, Tick):
            start = i + 1
        elif isinstance(action, Crash) and action.after is None and start is not None:
            yield (*actions[:start], action, *actions[start:i], *actions[i + 1 :])


def merge_waits(actions: Actions) -> Iterator[Actions]:
    """Yield the trace with two consecutive advances of time as one."""
    for i, action in enumerate(actions[:-1]):
        if isinstance(action, Elapse) and isinstance(following := actions[i + 1], Elapse):
            yield (*actions[:i], Elapse(action.by + following.by), *actions[i + 2 :])
