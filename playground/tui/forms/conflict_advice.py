"""Advice in the request form where a conflict needs more nodes than the set-up has.

With a single proposer, for example, no two values can compete. The form then names the set-up that
has a second one.
"""

import shlex
from contextlib import suppress
from typing import Any

from playground.catalog.program_names import is_program
from playground.catalog.settings import create_nodes, format_settings
from playground.player.actions import key_of
from playground.protocol import Input, Nodes, Pid
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.markdown import style_prose
from playground.text.styled_text import Line, line, make_visible
from playground.views.hues import PAYLOAD_FIELDS


def advise_on_conflict(session: Session) -> list[Line]:
    """If only one node accepts values, and another set-up has more, say how to get there."""
    kind = None if is_program(session.protocol.name) else _find_value_request(session)
    if kind is None:
        return []
    takers = _list_takers(session.nodes, kind)
    setup = _find_larger_setup(session, kind) if len(takers) == 1 else None
    if setup is None:
        return []
    lack = f"Only {takers[0]} accepts {kind.__name__}. For conflicting requests from two nodes:"
    command = key_of("command") + shlex.join(["setup", *format_settings(setup)])
    steps = f"press `esc`, start a new run with `{command}`, and press `{key_of('ask')}`."
    return [line(make_visible(lack)), style_prose(steps)]


def _find_value_request(session: Session) -> type[Input] | None:
    """Return the kind of the workload's first request that carries a value."""
    for _, *inputs in session.protocol.workload(session.nodes):
        for request in inputs:
            if any(name in PAYLOAD_FIELDS for name in request.names()):
                return type(request)
    return None


def _list_takers(nodes: Nodes, kind: type[Input]) -> list[Pid]:
    return [node.pid for node in nodes if kind in node.handlers]


def _find_larger_setup(session: Session, kind: type[Input]) -> dict[str, Any] | None:
    """Return the set-up with one number raised by one, so that several nodes accept `kind`."""
    for name, parameter in session.protocol.parameters.items():
        value = session.setup.get(name, parameter.default)
        if type(value) is int:
            setup = {**session.setup, name: value + 1}
            with suppress(BadInput):
                if len(_list_takers(create_nodes(session.protocol, setup), kind)) > 1:
                    return setup
    return None
