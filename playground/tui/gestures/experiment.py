"""Turns the moves of a demo's experiment into commands."""

from playground.catalog.protocol_file import ProtocolFile
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.session.demo import demo_of, start_free_play
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from playground.tui.keys.enter import spell_enter
from playground.views.selection import Selection


def spell_experiment(protocol: ProtocolFile) -> list[str]:
    """Return the commands from the workload to the experiment's end. Raises BadInput.

    The moves are rehearsed in a session of their own, since `enter` depends on the selection.
    """
    session = start_free_play(protocol, {})
    for command in workload(session):
        session.execute(command)
    selection = Selection(session.state)
    commands = []
    for move in demo_of(protocol).moves:
        if isinstance(move, str):
            _execute(session, selection, parse(move))
            commands.append(move)
        else:
            commands += [_press_enter(session, selection) for _ in range(move)]
    return commands


def _press_enter(session: Session, selection: Selection) -> str:
    selection.find_due(session.properties, session.seed)
    command = spell_enter(selection)
    if not command:
        raise BadInput(f"`enter` has nothing to do after event {session.state.step}")
    session.execute(command)
    selection.follow(session.state)
    return command


def _execute(session: Session, selection: Selection, command: c.Command) -> None:
    """Execute a command, and leave the selection where the keys for that command would."""
    before = session.state
    if isinstance(command, c.MessageCommand | c.EditCommand):
        selection.select(session.resolver.flights(before, command)[-1].key)
    session.do(command)
    selection.follow(session.state)
    if isinstance(command, c.EditCommand | c.ForgeCommand | c.ReplayCommand):
        selection.select_in_turn(before.keys)
