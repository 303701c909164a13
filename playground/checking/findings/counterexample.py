"""Replays a search's trace in a session, so that it can be undone, narrated and saved."""

from collections.abc import Iterable, Iterator

from playground.core import (
    Action,
    Ask,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Envelope,
    Replay,
)
from playground.core import step as core_step
from playground.notation.node_names import name_text
from playground.protocol import Pid
from playground.session.session import Session
from playground.session.spelling import spell, spell_event
from playground.session.state import InFlightMessage
from playground.session.transitions import CrashInStep, Verb
from playground.text.errors import BadInput
from playground.values import text
from playground.views.narration import narrate

MESSAGE_VERBS: dict[type, Verb] = {Deliver: "deliver", Drop: "drop", Duplicate: "duplicate"}
"""The verb of the session action for each core action on a message in flight."""


def replay_actions(session: Session, actions: Iterable[Action]) -> range:
    """Execute these actions from the current state, forking a branch if necessary.

    Return the numbers of the steps taken.
    """
    first = session.state.step + 1
    for line in _spell_actions(session, actions):
        session.execute(line)
    return range(first, session.state.step + 1)


def list_actions(session: Session, steps: range) -> tuple[Action, ...]:
    """Return these steps as core actions. A crash point precedes the step that it cuts."""
    history = session.history
    actions = list[Action]()
    for number, result in history.walk_ignoring_goals(steps[0], steps[-1]) if steps else ():
        if isinstance(done := history.action(number), CrashInStep):
            # A session records the crash after that step, but the core sets it up beforehand.
            actions.insert(len(actions) - 1, Crash(done.pid, done.after))
        elif result.action is not None:
            actions.append(result.action)
    return tuple(actions)


def narrate_steps(session: Session, steps: range) -> list[str]:
    """Return one sentence of narration for each of these steps."""
    return [narrate(record, before, is_brief=True) for before, record, _ in session.retrace(steps)]


def _spell_actions(session: Session, actions: Iterable[Action]) -> Iterator[str]:
    """Yield the commands for these actions; each must be executed before the next is requested. A
    crash in the middle of an event is written after that event.

    The actions have it before: `Crash(p1, after=1)` sets a crash point, and p1's next event then
    stops after one effect. The commands are that event, and then `crash p1 after=1`.
    """
    world = session.world
    unwritten: dict[Pid, int] = {}  # crash points that are set, and have no command yet
    for action in actions:
        armed = set(world.crash_points)
        world = core_step(world, action)
        if isinstance(action, Crash) and action.after is not None:
            unwritten[action.pid] = action.after
            continue
        if isinstance(action, Deliver | Drop | Duplicate):
            flight = _find_flight(session, action.envelope)
            if flight.held:
                yield f"release {flight.name}"
        # The nodes whose crash points this action has used up.
        crashing = [pid for pid in unwritten if pid in armed and pid not in world.crash_points]
        # Only one node can interrupt a step retroactively. In a tick, the others are armed first.
        crashing.sort(key=session.just_ran)
        for pid in crashing[:-1]:
            if session.just_ran(pid):
                yield _no_op_command(session)
            yield f"crash {pid} after={unwritten.pop(pid)}"
        yield spell_action(session, action)
        for pid in crashing[-1:]:
            yield f"crash {pid} after={unwritten.pop(pid)}"


def _no_op_command(session: Session) -> str:
    """Return a command that changes nothing, to separate a crash from the preceding step.

    Without it, a mid-step crash would interrupt that step instead of the node's next one.
    """
    cuts = session.world.cuts
    return spell(session.state, Cut(frozenset({min(cuts)}))) if cuts else "heal"


def spell_action(session: Session, action: Action) -> str:
    """Format an action that is enabled now as a line of the notation."""
    match action:
        case Deliver(e) | Drop(e) | Duplicate(e):
            return f"{MESSAGE_VERBS[type(action)]} {_find_flight(session, e).name}"
        case Replay() | Edit():
            raise BadInput(f"a session can't replay {text(action)}")
    return spell(session.state, action)  # mypy checks that the other kinds are session actions


def spell_input(ask: Ask) -> str:
    """Format an input as `--ask` takes it, as in "p1 Propose value=A". That option does not know
    the commands for an oracle's reports, such as `leader`, so these are written as inputs too.
    """
    inputs = " then ".join(map(spell_event, (ask.input, *ask.then)))
    return f"{name_text(ask.pid)} {inputs}"


def _find_flight(session: Session, envelope: Envelope) -> InFlightMessage:
    """Return the oldest copy of a message in flight, preferring one that is not held."""
    copies = [flight for flight in session.state.in_flight() if flight.envelope == envelope]
    if not copies:
        raise BadInput(f"{envelope} is not in flight")
    return min(copies, key=lambda flight: flight.held)
