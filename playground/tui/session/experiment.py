"""What follows from a demo's experiment: the rules that its answer cites, and its commands."""

from __future__ import annotations

import re

from playground.catalog.protocol_file import ProtocolFile
from playground.catalog.rules import read_rules
from playground.session.demo import demo_of, start_free_play
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.text.grammar import parse
from playground.tui.keys.enter import spell_enter
from playground.views.selection import Selection

_CITATION = re.compile(r"\b[Rr]ules? (\d+(?:(?:,|,? and) \d+)*)")
"""As in "rule 4" or "rules 2, 3 and 5"."""


def list_cited_numbers(answer: str) -> list[int]:
    cited = " ".join(_CITATION.findall(answer))
    return sorted({int(number) for number in re.findall(r"\d+", cited)})


def find_cited_rules(protocol: ProtocolFile) -> dict[int, str]:
    """Return the rules of the protocol's docstring that its answer cites, by their numbers."""
    rules = read_rules(protocol.doc)
    cited = list_cited_numbers(demo_of(protocol).answer)
    return {n: rule for n, rule in enumerate(rules.items if rules else (), 1) if n in cited}


def spell_experiment(protocol: ProtocolFile) -> list[str]:
    """Return the commands from the start of a run to the experiment's end. Raises BadInput.

    The moves are rehearsed in a session of their own, since `enter` depends on the selection.
    """
    session = start_free_play(protocol, {})
    commands = workload(session)
    for command in commands:
        session.say(command)
    selection = Selection(session.state)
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
    session.say(command)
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
