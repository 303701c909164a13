"""Rewrites a counterexample so that more of it follows the fair schedule, and so can be folded.

A search delivers independent messages in an arbitrary order, and leaves out those that do not
matter. `run fifo N` delivers all of them, oldest first. `straighten` changes only the order, and
only where the world is the same afterwards, so a shortest run stays one. `pad` also delivers
messages that were left out, where that saves commands and the violation stays the same.

A fold replaces a stretch of deliveries in the fair schedule's order.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import groupby

from playground.checking.findings.counterexample import MESSAGE_VERBS
from playground.checking.model_checker.timekeeping import stop_if_overdue
from playground.checking.model_checker.traces.minimise import replay_to_violation
from playground.checking.model_checker.traces.replay import Actions
from playground.core import (
    Action,
    CannotStep,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    NotEnabled,
    Tick,
    World,
    step,
)
from playground.core.monitor import Monitor
from playground.protocol import Property
from playground.session.schedule import FairSchedule
from playground.session.state import State
from playground.session.transitions import MessageAction, advance

MIN_FOLDED_STEPS = 3
"""The shortest stretch to fold. Fewer steps are easier to read than their summary."""

MIN_SAVED_COMMANDS = 4
"""The fewest commands that padding must save in one place."""

MAX_PADDED_STEPS = 200
"""The most deliveries in one padded stretch."""

TRIES_PER_PLACE = 4
"""About how many lengths of a stretch are tried, so that the budget lasts for the whole run."""

PADDING_BUDGET = 20_000
"""The number of steps that `pad` may replay."""

_UNWATCHED = Monitor((), ())
"""A monitor that checks no properties."""


def straighten(state: State, actions: Actions) -> Actions:
    """Return the actions with their deliveries in fair order, wherever `_reorder` allows it. A
    reordered round has its faults and inputs before the deliveries. The last action stays last.
    """
    result: list[Action] = []
    in_rounds = state.world.rules.model.timing == "rounds"
    for part in _split(actions[:-1], in_rounds):
        if ordered := _reorder(state, part):
            result += ordered
            state = _take_all(state, ordered)
            continue
        # A round that can't be reordered as a whole may still have such runs of deliveries.
        for piece in _split(part, in_rounds=False):
            taken = _reorder(state, piece) or piece
            result += taken
            state = _take_all(state, taken)
    return (*result, *actions[-1:])


def _split(actions: Actions, in_rounds: bool) -> Iterator[Actions]:
    """Split a run into the parts within which steps may move: rounds, or consecutive deliveries.
    A crash in the middle of a step stays next to that step.
    """

    def is_movable(i: int) -> bool:
        this_and_previous = actions[max(i - 1, 0) : i + 1]
        if any(
            isinstance(action, Crash) and action.after is not None for action in this_and_previous
        ):
            return False
        return not isinstance(actions[i], Tick) if in_rounds else isinstance(actions[i], Deliver)

    for movable, places in groupby(range(len(actions)), is_movable):
        part = tuple(actions[i] for i in places)
        if movable:
            yield part
        else:
            yield from ((action,) for action in part)


def _reorder(state: State, part: Actions) -> Actions | None:
    """Return the part with its deliveries last and in fair order, or None if that has another
    result or gains nothing.

    The fair order ends at the first message that the part does not deliver. So with m1 to m7 in
    flight, m7 m3 m1 m5 m2 becomes m1 m2 m3, and then m7 m5 as before, because m4 is not among them.
    """
    if len(part) == 1:
        return part
    ordered: list[Action] = [action for action in part if not isinstance(action, Deliver)]
    left = [action for action in part if isinstance(action, Deliver)]
    with suppress(CannotStep):
        wanted = _take_all(state, part)
        state = _take_all(state, ordered)
        fair = FairSchedule()
        while (delivery := _next_delivery(fair, state)) in left:
            assert delivery is not None
            left.remove(delivery)
            ordered.append(delivery)
            state = _take_all(state, [delivery])
        followed = sum(1 for action in ordered if isinstance(action, Deliver))
        if followed < MIN_FOLDED_STEPS and left:
            return None  # nothing would fold, and the given order keeps effects next to causes
        state = _take_all(state, left)
        # The new order must also have as many breaches of assumptions, which `outside` lists.
        if state.world == wanted.world and len(state.outside) == len(wanted.outside):
            return (*ordered, *left)
    return None


def pad(state: State, actions: Actions, broken: Property) -> Actions:
    """Return a run with the same violation, in which fair stretches take the place of several
    deliveries each. It may have more steps.
    """
    padder = _Padder(state, actions, broken)
    done: list[Action] = []
    while actions:
        stretch, actions = padder.find_stretch(state, actions) or (actions[:1], actions[1:])
        done += stretch
        state = _take_all(state, stretch)
    return tuple(done)


class _Padder:
    """Finds the fair stretches that can replace deliveries, within one budget for a whole run."""

    def __init__(self, start: State, actions: Actions, broken: Property) -> None:
        self._broken = broken
        self._budget = PADDING_BUDGET
        # A padded run must fail with the same explanation, and break only the same assumptions.
        self._why = self._describe_violation(start.world, actions)
        self._allowed = {o.breach.assumption for o in _take_all(start, actions).outside}

    def find_stretch(self, state: State, actions: Actions) -> tuple[Actions, Actions] | None:
        """Return a long fair stretch from here that keeps the violation, and the actions that
        remain after it.
        """
        if state.world.crash_points or self._budget <= 0:
            return None
        stretches = [*self._list_stretches(state, actions)]
        stride = max(len(stretches) // TRIES_PER_PLACE, 1)  # of 12, try the 12th, 9th, 6th and 3rd
        for stretch, rest in stretches[::-stride]:  # the longest first
            if self._budget <= 0:
                break
            self._budget -= len(stretch) + len(rest)
            stop_if_overdue()
            run = replay_to_violation(state.world, stretch + rest, self._broken, self._allowed)
            if run is None:
                continue
            # Only deliveries may be skipped: the fuzzer has rules for inputs that the core lacks.
            # The run ends at the violation, so it may have only the first of the other actions.
            taken = _without_deliveries(run)
            skips_only_deliveries = taken == _without_deliveries(rest)[: len(taken)]
            if skips_only_deliveries and self._describe_violation(state.world, run) == self._why:
                return run[: len(stretch)], run[len(stretch) :]
        return None

    def _list_stretches(self, state: State, actions: Actions) -> Iterator[tuple[Actions, Actions]]:
        """Yield the fair stretches that end with one of these actions, with those that remain.

        They are prefixes of each other, the shortest first, and each saves enough commands.
        """
        fair = FairSchedule()
        stretch = list[Action]()
        rest = list(actions)
        with suppress(CannotStep):
            while len(stretch) < MAX_PADDED_STEPS and (delivery := _next_delivery(fair, state)):
                self._budget -= 1
                state = _take_all(state, [delivery])
                stretch.append(delivery)
                if delivery in rest:
                    rest.remove(delivery)
                    # The stretch is one command, in place of the actions that it has taken.
                    saved_commands = len(actions) - len(rest) - 1
                    if saved_commands >= MIN_SAVED_COMMANDS:
                        yield tuple(stretch), tuple(rest)

    def _describe_violation(self, world: World, actions: Sequence[Action]) -> str:
        before = world
        for action in actions:
            before = world
            world = step(world, action)
        broken = self._broken
        return broken.why(broken(before, world) if broken.kind == "between" else broken(world))


def _without_deliveries(actions: Actions) -> list[Action]:
    return [action for action in actions if not isinstance(action, Deliver)]


def _next_delivery(fair: FairSchedule, state: State) -> Deliver | None:
    action = fair.pending(state)
    if not isinstance(action, MessageAction):
        return None
    return Deliver(state.flights[action.key].envelope)


def _take_all(state: State, actions: Iterable[Action]) -> State:
    """Return the state after these actions, without checking properties. Raises CannotStep, and
    Stopped at the deadline.
    """
    for action in actions:
        stop_if_overdue()
        if isinstance(action, Deliver | Drop | Duplicate):
            keys = [key for key, f in state.flights.items() if f.envelope == action.envelope]
            if not keys:
                raise NotEnabled(f"{action.envelope} is not in flight")
            on_oldest = MessageAction(MESSAGE_VERBS[type(action)], min(keys))
            state = advance(state, on_oldest, _UNWATCHED).state
        else:
            state = advance(state, action, _UNWATCHED).state
    return state
