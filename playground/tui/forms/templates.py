"""Command templates for verbs such as `forge`, which have too many forms to list."""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import islice

from playground.attacks.forger import Forger
from playground.attacks.rows import RECEIVERS, SENDER
from playground.core.perfect_detector import detector_inputs
from playground.notation.commands import CorruptCommand, CrashCommand, RecoverCommand
from playground.notation.node_names import groups_text, link_text, name_text
from playground.notation.syntax_trees import read
from playground.protocol import Message
from playground.protocol.role import variables
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui.forms import fault_forms as faults
from playground.tui.forms.form import Form
from playground.tui.forms.message_forms import event_kinds
from playground.values import naturally, text
from playground.views.event_text import spell_envelope

MAX_MESSAGES = 50
"""The maximum number of messages in flight to use as examples."""


def templates(session: Session, start: str) -> Iterator[str]:
    """Yield complete commands for the verb in `start`, with sample values to edit."""
    verb = start.split()[0]
    if verb in TEMPLATES:
        yield from TEMPLATES[verb](session, start)


def _suggest_forge(session: Session, start: str) -> Iterator[str]:
    """Yield a forgery like each message in flight, then one of every kind.

    If `start` already names a kind and a link, yield only that forgery.
    """
    forger = Forger(session)
    if named := re.match(r"forge (\w+) (\w+)>([\w,]+) ", start):
        name, src, dsts = named.groups()
        with suppress(BadInput):
            draft = forger.start(name).put(SENDER, read(src)).put(RECEIVERS, read(f"({dsts})"))
            yield forger.spell(draft)
        return
    for flight in islice(session.state.in_flight(), MAX_MESSAGES):
        yield f"forge {spell_envelope(flight.envelope)}"
    for kind in forger.samples:
        with suppress(BadInput):
            yield forger.spell(forger.start(kind))


def _suggest_edit(session: Session, _: str) -> Iterator[str]:
    for flight in islice(session.state.in_flight(), MAX_MESSAGES):
        message = flight.envelope.message
        for name in message.__struct_fields__:
            yield f"edit {flight.name} {name}={text(getattr(message, name))}"


def _suggest_cut(session: Session, _: str) -> Iterator[str]:
    """Yield commands that isolate each node, then commands that cut one direction."""
    pids = session.world.rules.pids
    for pid in pids:
        if others := [p for p in pids if p != pid]:
            yield f"cut {groups_text([pid], others)}"
    yield from (f"cut {link_text(src, dst)}" for src in pids for dst in pids if src != dst)


def _suggest_corrupt(session: Session, _: str) -> Iterator[str]:
    world = session.world
    for pid in world.rules.pids:
        yield f"corrupt {name_text(pid)}"
        for strategy in session.protocol.strategies(type(world.nodes[pid])):
            yield f"corrupt {name_text(pid)} {strategy}"
        yield from (
            str(CorruptCommand(pid, "silent", to=(dst,))) for dst in world.rules.pids if dst != pid
        )


def _suggest_until(session: Session, _: str) -> Iterator[str]:
    """Yield conditions. Those on variables compare them with their current values."""
    for pid, node in session.world.nodes.items():
        yield f"until {pid} decided"
        yield from (f"until {pid}.{name} == {text(now)}" for name, now, _ in variables(node))
    for kind in event_kinds(session, Message):
        yield f"until {kind} in flight"
        yield f"until no {kind} in flight"


def _suggest_crash(session: Session, _: str) -> Iterator[str]:
    """Yield crashes in the middle of a step."""
    world = session.world
    yield from (str(CrashCommand(p, after=1)) for p in world.rules.pids if p not in world.down)


def _suggest_recover(session: Session, _: str) -> Iterator[str]:
    """Yield recoveries with an empty disk."""
    world = session.world
    yield from (str(RecoverCommand(p, amnesia=True)) for p in world.rules.pids if p in world.down)


def _suggest_heal(session: Session, _: str) -> Iterator[str]:
    yield from (f"heal {link_text(src, dst)}" for src, dst in naturally(session.world.cuts))


def _suggest_replay(session: Session, _: str) -> Iterator[str]:
    """Yield replays, newest message first."""
    sent = session.state.numbers
    yield from (f"replay m{number}" for number in range(sent, max(sent - MAX_MESSAGES, 0), -1))


def _suggest_advance(session: Session, _: str) -> Iterator[str]:
    with suppress(BadInput):  # the model is untimed
        yield _default_command(faults.advance_form(session, {}))


def _suggest_clock(session: Session, _: str) -> Iterator[str]:
    """Yield a rate change and an offset change for each node's clock."""
    if session.world.time is None:
        return
    for pid in session.world.rules.pids:
        yield f"clock {name_text(pid)} rate=0.5"
        yield f"clock {name_text(pid)} offset=1"


def _suggest_oracle(session: Session, start: str) -> Iterator[str]:
    """Yield commands that override a node's failure detector."""
    verb = start.split()[0]
    world = session.world
    for pid in world.rules.pids:
        if pid not in world.down and verb in detector_inputs(world.nodes[pid]):
            yield from (f"{verb} {name_text(pid)} {name_text(who)}" for who in world.rules.pids)


def _default_command(form: Form) -> str:
    return form.spell(form.values())


TEMPLATES: dict[str, Callable[[Session, str], Iterator[str]]] = {
    "forge": _suggest_forge,
    "edit": _suggest_edit,
    "cut": _suggest_cut,
    "heal": _suggest_heal,
    "corrupt": _suggest_corrupt,
    "crash": _suggest_crash,
    "recover": _suggest_recover,
    "replay": _suggest_replay,
    "advance": _suggest_advance,
    "clock": _suggest_clock,
    "suspect": _suggest_oracle,
    "trust": _suggest_oracle,
    "leader": _suggest_oracle,
    "run": lambda *_: iter(["run fifo 20", "run live 100"]),
    "seed": lambda session, _: iter([_default_command(faults.random_form(session, {}))]),
    "until": _suggest_until,
}
