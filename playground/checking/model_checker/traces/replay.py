"""Replays an edited trace, and repairs what the edit has broken.

Removing a step makes later ones impossible, or changes the messages that they name. A replay skips
impossible steps, and goes as far beyond that as its `Tolerance` says:

exact     Nothing else changes.
redirect  A step whose message is gone takes the latest one of its kind on the same link. Removing
          an election changes the term in all later messages, which would otherwise be skipped.
repair    Steps are added that a run with fewer faults needs. A message that is no longer lost
          arrives before its deadline or before those behind it on a FIFO link, a node that is no
          longer forged for is led to send the message itself, and at the end the messages in flight
          arrive.

In a model with rounds, every message arrives before the round ends, even in an exact replay.

These are guesses. They are safe because the attempt refuses every action outside the model, and
only a replay that fails like the original is used.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Literal, NamedTuple, Protocol, Self

from playground.core import Action, Deliver, Drop, Duplicate, Elapse, Envelope, Fire, Tick
from playground.protocol import Model, Pid

Actions = tuple[Action, ...]
Tolerance = Literal["exact", "redirect", "repair"]

MAX_ADDED_STEPS = 40
"""The most steps that one repair adds, apart from the deliveries of a round."""

MAX_ROUND_DELIVERIES = 10_000
"""The most deliveries in one round, in case its messages cause new ones for ever."""


class AttemptEnded(Exception):
    """An attempt has failed: like the original after `actions`, or in another way if None."""

    def __init__(self, actions: Actions | None) -> None:
        super().__init__()
        self.actions = actions


class ShrinkAttempt(Protocol):
    """A run that stays inside the model."""

    @property
    def model(self) -> Model: ...

    def take(self, action: Action) -> bool:
        """Take an action if the model allows it now, and return whether so. Raises AttemptEnded."""

    def in_flight(self) -> Sequence[Envelope]:
        """Return the messages in flight, oldest first."""

    def timers(self, pid: Pid) -> Sequence[Fire]: ...

    def fork(self) -> Self: ...

    def conclude(self) -> Actions | None:
        """Return the actions taken, if the run fails although no step did."""


def route_of(envelope: Envelope) -> tuple[object, ...]:
    """Return what stays the same about a message when its contents change."""
    return envelope.src, envelope.dst, type(envelope.message), envelope.path


class ReplayResult(NamedTuple):
    """The actions taken up to the failure, or None without one.

    exact  an exact replay would have taken the same steps
    """

    failing: Actions | None
    exact: bool


def replay(
    attempt: ShrinkAttempt,
    actions: Iterable[Action],
    tolerance: Tolerance = "exact",
    forged_for: Collection[Pid] = (),
) -> ReplayResult:
    """Replay a trace. `forged_for` are the nodes in whose name its original forged messages."""
    exact = tolerance != "repair"
    try:
        for action in actions:
            if isinstance(action, Tick):
                _deliver_all(attempt, MAX_ROUND_DELIVERIES)
            if attempt.take(action) or tolerance == "exact":
                continue
            if tolerance == "repair":
                attempt = _prepare(attempt, action, forged_for)
                if attempt.take(action):
                    continue
            if other := _redirect(attempt, action):
                exact = False
                attempt.take(other)
        found = attempt.conclude()
        if found is None and tolerance == "repair":
            _deliver_all(attempt, MAX_ADDED_STEPS)
    except AttemptEnded as ended:
        found = ended.actions
    return ReplayResult(found, exact)


def _redirect(attempt: ShrinkAttempt, action: Action) -> Action | None:
    if not isinstance(action, Deliver | Drop | Duplicate):
        return None
    if isinstance(action, Deliver) and attempt.model.timing == "rounds":
        return None  # it arrives anyway, and must not get ahead of a later step that drops it
    route = route_of(action.envelope)
    latest = next((e for e in reversed(attempt.in_flight()) if route_of(e) == route), None)
    return None if latest is None else type(action)(latest)


def _deliver_all(attempt: ShrinkAttempt, limit: int) -> None:
    for _ in range(limit):
        if not any(attempt.take(Deliver(e)) for e in attempt.in_flight()):
            return


def _prepare(attempt: ShrinkAttempt, action: Action, forged_for: Collection[Pid]) -> ShrinkAttempt:
    """Return the attempt after steps that may make an impossible action possible."""
    if isinstance(action, Elapse) and attempt.model.delay is not None:
        _deliver_all(attempt, MAX_ADDED_STEPS)
    if not isinstance(action, Deliver) or attempt.model.timing == "rounds":
        return attempt
    wanted = action.envelope
    if wanted.src in forged_for and wanted not in attempt.in_flight():
        attempt = _elicit(attempt, wanted)
    if attempt.model.fifo and wanted in (flying := attempt.in_flight()):
        for ahead in flying[: flying.index(wanted)]:
            if (ahead.src, ahead.dst) == (wanted.src, wanted.dst):
                attempt.take(Deliver(ahead))
    return attempt


def _elicit(attempt: ShrinkAttempt, wanted: Envelope) -> ShrinkAttempt:
    """Lead a node to send a message, or else one of its kind, by handing it what it has not yet
    received and by firing its timers. Return the attempt as it was if neither works.
    """
    route = route_of(wanted)
    similar = attempt if route in map(route_of, attempt.in_flight()) else None
    for order in (_oldest_first, _newest_first, _timers_first, _all_nodes):
        trial = attempt.fork()
        fired = set[Action]()
        for _ in range(MAX_ADDED_STEPS):
            candidates = (each for each in order(trial, wanted.src) if each not in fired)
            taken = next(filter(trial.take, candidates), None)
            if taken is None:
                break
            if isinstance(taken, Fire):
                fired.add(taken)
            sent = [e.message for e in trial.in_flight() if route_of(e) == route]
            if wanted.message in sent:
                return trial
            if sent and similar is None:
                similar = trial.fork()
    return similar or attempt


def _arrivals(attempt: ShrinkAttempt, pid: Pid) -> list[Action]:
    return [Deliver(e) for e in attempt.in_flight() if e.dst == pid]


def _oldest_first(attempt: ShrinkAttempt, pid: Pid) -> Iterable[Action]:
    return *_arrivals(attempt, pid), *attempt.timers(pid)


def _newest_first(attempt: ShrinkAttempt, pid: Pid) -> Iterable[Action]:
    return *reversed(_arrivals(attempt, pid)), *attempt.timers(pid)


def _timers_first(attempt: ShrinkAttempt, pid: Pid) -> Iterable[Action]:
    return *attempt.timers(pid), *_arrivals(attempt, pid)


def _all_nodes(attempt: ShrinkAttempt, pid: Pid) -> Iterator[Action]:
    """Let the other nodes run too: the sender may need messages that they have yet to send."""
    yield from _arrivals(attempt, pid)
    yield from (Deliver(e) for e in reversed(attempt.in_flight()) if e.src != pid)
