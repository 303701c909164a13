"""Shrinks a failing run of a program in virtual time by leaving out steps.

Each pass tries three kinds of cut: whole groups of related steps, such as all deliveries to one
node; ever smaller chunks, by delta debugging; and single requests with their delivery. It repeats
until a pass removes nothing. A replay skips the steps that have become impossible, and delivers the
most similar message where the original is gone. It adapts a request that rests on an earlier
answer. Only a shorter run that violates the same property is kept, so the result is a real failure
whatever those guesses were.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress

from playground.checking.fuzz.programs.fuzzer import ProgramFailure, describe_failure
from playground.checking.model_checker.random_runs.campaign import Poll
from playground.checking.model_checker.traces.minimise import delta_debug
from playground.checking.model_checker.traces.replay import Actions
from playground.core import Action, Ask, Deliver, Drop, Duplicate, Envelope, Fire, NotEnabled, World
from playground.maelstrom.clients import Request
from playground.maelstrom.errors import CannotRun
from playground.maelstrom.finishing import finish
from playground.maelstrom.messages import ID_KEYS
from playground.maelstrom.node import Wake
from playground.maelstrom.run import ProgramViolated, SteppedRun
from playground.maelstrom.settling import Abandoned
from playground.maelstrom.workloads.base import Workload

ID_WEIGHT = 0.1
"""What an equal id adds to the similarity of messages. It only breaks ties, as ids shift easily."""


def shrink_steps(
    start: World, workload: Workload, failure: ProgramFailure, poll: Poll
) -> Iterator[ProgramFailure]:
    """Yield ever shorter failures of the same property."""
    best = failure
    tried: set[Actions] = set()

    def failing(actions: Sequence[Action]) -> Actions | None:
        """Replay a candidate. If it fails and is shorter, keep it and return its steps."""
        nonlocal best
        if tuple(actions) in tried:
            return None
        tried.add(tuple(actions))
        found = _replay(
            SteppedRun(start, [failure.property], poll), workload, actions, failure.finish
        )
        if found is None or len(found.actions) >= len(best.actions):
            return None
        best = found
        return found.actions

    while True:
        length = len(best.actions)
        for group in _rank_groups(best.actions):
            rest = [action for action in best.actions if group not in _list_groups(action)]
            if len(rest) < len(best.actions) and failing(rest) is not None:
                yield best
        for _ in delta_debug(best.actions, failing):
            yield best
        if any(failing(rest) is not None for rest in _without_one_request(best.actions)):
            yield best
        if len(best.actions) == length:
            return


def _replay(
    run: SteppedRun, workload: Workload, actions: Sequence[Action], finishes: bool
) -> ProgramFailure | None:
    """Take those of the actions that are possible, and then `finish` if the failure needs that."""
    down = run.world.down
    length = None  # of the run before `finish`
    try:
        for action in actions:
            if not (isinstance(action, Fire) and _overtakes_service(run, action)):
                apply_if_possible(run, workload, action)
        if finishes and run.world.down <= down:  # a node that lost its recovery would fail anyway
            length = len(run.actions)
            with suppress(Abandoned):
                finish(run, workload)
    except ProgramViolated as violated:
        return describe_failure(run, violated, length)
    return None


def _overtakes_service(run: SteppedRun, action: Fire) -> bool:
    """Return whether a timer would fire during a call of a service. A call that times out may
    violate the same property sooner, but for another reason."""
    return action.timer == Wake() and run.is_calling_service(action.pid)


def _list_groups(action: Action) -> list[object]:
    """Return the keys of the groups of related actions to which an action belongs."""
    if isinstance(action, Deliver | Drop | Duplicate):
        src = action.envelope.src
        dst = action.envelope.dst
        kind = type(action.envelope.message)
        return [type(action), dst, (src, dst), (src, dst, kind), (dst, kind)]
    if isinstance(action, Ask):
        return [(action.pid, type(action.input))]
    return [action]


def _rank_groups(actions: Actions) -> list[object]:
    """Return the groups with several actions, the largest first.  Every attempt starts processes,
    so it pays to remove much at once."""
    sizes = Counter(group for action in actions for group in _list_groups(action))
    return [group for group, size in sizes.most_common() if size > 1]


def _without_one_request(actions: Actions) -> Iterator[Actions]:
    """Yield the run without a request and its delivery, which need not be adjacent."""
    for index, action in enumerate(actions):
        if isinstance(action, Ask):
            rest = list(actions[index + 1 :])
            sent = (a for a in rest if isinstance(a, Deliver) and a.envelope.src == action.pid)
            if (delivery := next(sent, None)) is not None:
                rest.remove(delivery)
                yield (*actions[:index], *rest)


def adapt_ask(run: SteppedRun, workload: Workload, ask: Ask) -> Ask | None:
    """Return the most similar request that a client could send now, if there is one."""
    if not (workload.adapter and isinstance(ask.input, Request)):
        return ask
    request = workload.adapter()(ask.input, run.operations)
    return None if request is None else Ask(ask.pid, request)


def apply_if_possible(run: SteppedRun, workload: Workload, action: Action) -> None:
    """Take an action, with the most similar request or message, or skip it. Raises CannotRun."""
    if isinstance(action, Ask):
        if (ask := adapt_ask(run, workload, action)) is None:
            return
        action = ask
    if isinstance(action, Deliver | Drop | Duplicate):
        envelope = find_most_similar(run, action.envelope)
        if envelope is None:
            return
        action = type(action)(envelope)
    try:
        run.apply(action)
    except CannotRun:
        raise
    except NotEnabled:
        return


def find_most_similar(run: SteppedRun, wanted: Envelope) -> Envelope | None:
    """Return the message of the same kind and link with the most equal fields, the newest among
    equals. Removing a step changes the ids and terms in later messages, so few match exactly."""
    like = wanted.src, wanted.dst, type(wanted.message)
    candidates = [e for e in run.in_flight if (e.src, e.dst, type(e.message)) == like]

    def similarity(envelope: Envelope) -> float:
        fields = zip(wanted.message.names(), wanted.message, envelope.message, strict=True)
        return sum(ID_WEIGHT if name in ID_KEYS else 1 for name, old, new in fields if old == new)

    return max(reversed(candidates), key=similarity, default=None)
