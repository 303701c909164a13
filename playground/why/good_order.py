"""Takes a step of a replay without making a message or a timer late, or overtaking a message.

Leaving out a fault may add obligations that the run did not have: a node that no longer crashes
keeps its timers, and a message that is no longer lost gets a reply. If the replay neglected them,
it would only have traded one fault for another.
"""

from collections.abc import Callable, Iterable

from playground.core import Elapse, Fire
from playground.core.monitor import Monitor
from playground.session.schedule import enabled_timers, why_not_deliverable
from playground.session.state import InFlightMessage, State
from playground.session.transitions import MessageAction, SessionAction, Transition, advance
from playground.values import replace

ORDER_ASSUMPTIONS = frozenset({"synchrony", "fifo"})
"""The assumptions that a schedule can violate by the order of ordinary steps alone."""


def step_in_order(
    spend: Callable[[], int], state: State, action: SessionAction, monitor: Monitor
) -> Transition:
    """Take a step, after those that the model requires to come first, as far as they are possible.

    Return the last transition, whose state includes all of these steps.

    `spend` counts each of these further steps against the budget of the replays.
    """
    while True:
        result = advance(state, action, monitor)
        breached = {each.breach.assumption for each in result.state.outside[len(state.outside) :]}
        if breached.isdisjoint(ORDER_ASSUMPTIONS):
            return result
        due = _find_due_step(state, action)
        if due is None:
            return result
        spend()
        state = advance(state, due, monitor).state
        if isinstance(action, Elapse) and isinstance(due, Elapse):
            action = Elapse(action.by - due.by)  # a part of the time has now passed


def _find_due_step(state: State, action: SessionAction) -> SessionAction | None:
    """Return a step that must come before a delivery or the passing of time, or None.

    Before a delivery come the older messages on its link. Before time passes come all messages,
    then the timers that are due, and then the time up to the next timer.
    """
    if isinstance(action, MessageAction):
        own = state.flights[action.key]
        link = own.envelope.src, own.envelope.dst
        ahead = (flight for flight in state.in_flight() if flight.order < own.order)
        return _deliver_first(state, (f for f in ahead if (f.envelope.src, f.envelope.dst) == link))
    # A traitor's message is never late, since it could have been sent later.
    honest = (f for f in state.in_flight() if f.envelope.src not in state.world.corrupt)
    if arrival := _deliver_first(state, honest):
        return arrival
    if not isinstance(action, Elapse):
        return None
    if timers := enabled_timers(state):
        return Fire(*timers[0])
    by = state.world.time.next() if state.world.time else None
    return Elapse(by) if by and by < action.by else None


def _deliver_first(state: State, flights: Iterable[InFlightMessage]) -> MessageAction | None:
    """Release or deliver the first of these messages that can arrive."""
    for flight in flights:
        if why_not_deliverable(state, replace(flight, held=False)) is None:
            return MessageAction("release" if flight.held else "deliver", flight.key)
    return None
