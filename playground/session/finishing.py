"""Ends a run under friendly conditions: the command `finish`, and settling in free play."""

from __future__ import annotations

from collections.abc import Generator
from typing import TYPE_CHECKING

from playground.core import Action, Ask, CannotStep, Deliver, Fire, Heal, perform
from playground.core.perfect_detector import oracle_corrections, oracle_reports
from playground.protocol.detector import Accuse
from playground.session.live import SettlingSchedule
from playground.session.schedule import FairSchedule
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction, advance
from playground.session.verdicts import FAIR_STEPS, LIVE_STEPS, FairRun
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.session.session import Session


def finish(session: Session) -> None:
    """Heal, release held messages, correct the oracles, and run the fair schedule until every goal
    is reached or the run repeats itself.

    If the fair run only holds one election after another, use the live schedule instead.
    """
    history = session.history
    if session.world.cuts:
        history.do(Heal())
    for flight in session.state.in_flight():
        if flight.held:
            history.do(MessageAction("release", flight.key))
    if finish_program(session):
        return
    _correct_oracles(session)
    mark = history.mark()
    fair = FairRun(session.reached, session.seed)
    session.run(fair, FAIR_STEPS)
    if fair.storm:
        history.roll_back(mark)
        session.settle()


def spell_settling(session: Session) -> Generator[int, None, list[str]]:
    """Return the commands that heal, release held messages and run live until the run settles.

    They are found on a copy of the state, yielding the number of steps. Raises BadInput.
    """
    state = session.state
    repairs: dict[str, SessionAction] = {"heal": Heal()} if state.world.cuts else {}
    for flight in state.in_flight():
        if flight.held:
            repairs[f"release {flight.name}"] = MessageAction("release", flight.key)
    live = SettlingSchedule(session.properties, session.reached, session.seed)
    steps = 0
    try:
        for repair in repairs.values():
            state = advance(state, repair, session.monitor).state
        while steps < LIVE_STEPS and (action := live.next(state)):
            state = advance(state, action, session.monitor).state
            steps += 1
            yield steps
    except CannotStep as error:
        raise BadInput(str(error)) from error
    if steps == LIVE_STEPS:
        return ["finish"]  # which notices a run that repeats itself while terms or clocks grow
    return [*repairs, f"run live {steps}"] if steps else [*repairs]


def finish_program(session: Session) -> bool:
    """Run the protocol's custom finish procedure, and return whether it has one."""
    actions = session.protocol.finish(session.world)
    if actions is None:
        return False
    for action in actions:
        session.history.do(_to_session_action(session.state, action))
    return True


def _to_session_action(state: State, action: Action) -> SessionAction:
    """Convert a core action to a session action, choosing the oldest of equal messages."""
    if isinstance(action, Ask | Fire):
        return action
    assert isinstance(action, Deliver)
    keys = (key for key, flight in state.flights.items() if flight.envelope == action.envelope)
    return MessageAction("deliver", min(keys))


def _correct_oracles(session: Session) -> None:
    """Correct the oracles' reports, and repeat if a node crashes while handling one."""
    down = None
    while down != session.world.down:
        down = session.world.down
        _resolve_choices(session)
        for report in _list_due_reports(session.state):
            if report.pid not in session.world.down:
                session.history.do(report)
                _resolve_choices(session)


def _list_due_reports(state: State) -> list[Ask]:
    corrections = set(oracle_corrections(state.world))
    reports = oracle_reports(state.world)
    return [each for each in reports if each in corrections or _is_awaited_suspicion(state, each)]


def _is_awaited_suspicion(state: State, report: Ask) -> bool:
    """Check for a crash that a node has not been told of, and would react to.

    A handler may only send or output. No field then shows whether it has had the report.
    """
    if not isinstance(report.input, Accuse):
        return False
    is_new = state.reports.get((report.pid, report.input.who)) != report.input
    return is_new and perform(state.world, report).has_effect(state.world, report.pid)


def _resolve_choices(session: Session) -> None:
    """Resolve pending choices, because a node with one handles no other event."""
    for _ in range(FAIR_STEPS):
        if not session.world.choosing:
            return
        session.run(FairSchedule(session.seed), 1)
