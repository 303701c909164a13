"""Writes a run as lines that name each message by its kind, link and content.

An id such as m7 shifts as soon as the protocol sends one more message, and so does the end of a
fold such as `run fifo 7`. These lines mean the same events after such an edit.
"""

from collections.abc import Iterable, Iterator

from playground.checking.findings.folding import ScriptLine
from playground.core import Envelope
from playground.notation.commands import MessageCommand
from playground.notation.grammar import parse
from playground.notation.node_names import link_text
from playground.session.selectors import MAX_VALUE_LENGTH, find_kind_and_link
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction
from playground.text.errors import BadInput
from playground.values import text


def list_lines(
    session: Session, folds: Iterable[ScriptLine] = (), only_exact: bool = False
) -> Iterator[ScriptLine]:
    """Yield a line for each step of the session, except for the steps of `folds`.

    Of several messages that fit a line, it means the oldest. With `only_exact`, a younger one is
    therefore named by its id.
    """
    fold_at = {step: fold for fold in folds for step in fold.steps}
    history = session.history
    before = history.at(0)
    for step, result in history.walk(1, history.step):
        if step not in fold_at:
            command = _spell_action(session, before, history.action(step), only_exact)
            yield ScriptLine(command, range(step, step + 1))
        elif step == fold_at[step].steps.start:
            yield fold_at[step]
        before = result.state


def _spell_action(session: Session, before: State, action: SessionAction, only_exact: bool) -> str:
    if not isinstance(action, MessageAction):
        return spell(before, action)
    envelope = before.flights[action.key].envelope
    route = find_kind_and_link(envelope)
    siblings = [
        flight for flight in before.in_flight() if find_kind_and_link(flight.envelope) == route
    ]
    line = _describe_message(session, action.verb, envelope, [each.envelope for each in siblings])
    if line is None:
        return spell(before, action)
    if only_exact:
        oldest = next(each for each in siblings if _is_meant(session, line, each.envelope))
        return line if oldest.key == action.key else spell(before, action)
    return line


def _describe_message(
    session: Session, verb: str, envelope: Envelope, siblings: list[Envelope]
) -> str | None:
    """Return the line for a message, or None if the notation cannot read its kind back. A field
    whose value it cannot read back is left out.
    """
    message = envelope.message
    layer = envelope.path if any(each.path != envelope.path for each in siblings) else ()
    kind = ".".join([*map(text, layer), type(message).__name__])
    line = f"{verb} {kind} {link_text(envelope.src, envelope.dst)}"
    if not _is_meant(session, line, envelope):
        return None
    for name in message.names():
        value = getattr(message, name)
        is_distinctive = any(getattr(each.message, name, None) != value for each in siblings)
        is_wanted = is_distinctive or len(text(value)) <= MAX_VALUE_LENGTH
        longer = f"{line} {name}={text(value)}"
        if is_wanted and _is_meant(session, longer, envelope):
            line = longer
    return line


def _is_meant(session: Session, line: str, envelope: Envelope) -> bool:
    try:
        command = parse(line)
        assert isinstance(command, MessageCommand)
        return session.resolver.means(command.which, envelope)
    except BadInput:
        return False
