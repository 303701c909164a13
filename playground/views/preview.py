"""What would happen if: the handler that would run, which of its lines, and what comes of it."""

from __future__ import annotations

import ast
import sys
import textwrap
from collections.abc import Callable, Sequence
from functools import lru_cache, partial
from types import CodeType, FrameType
from typing import Any, TypeVar

from playground.core import CannotStep, Envelope, Forge, NotEnabled
from playground.protocol import Event as ProtocolEvent
from playground.protocol import Pid, Role
from playground.protocol.events import dotted
from playground.protocol.roles import layer_at
from playground.session.events import StepRecord, tell
from playground.session.schedule import why_not
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, MessageAction, Transition, advance
from playground.text import commands as c
from playground.text.delta import change_label
from playground.text.elision import elide_line
from playground.text.errors import BadInput
from playground.text.styled_text import Line, length, line, wrap
from playground.values import Map, Record, replace
from playground.views.guards import Guard, GuardResult, guards
from playground.views.view import down_since, handler, happened, refuses, say

T = TypeVar("T")

INDENT = "    "

NOTHING = "nothing changes"

REFUSES = "refuses: "
"""Begins an effect that is an answer which says no."""

COLUMNS = 60
"""Of a pane, where nobody says how wide it is."""


class Preview(Record):
    """A delivery that is not done.

    title    "a1 · Acceptor.promise"
    rule     the handler's docstring, its first sentences
    code     the lines of the handler, each with: would it run?
    reasons  for each of these lines what its condition would come to, or ""
    effects  what would come of it, a text each
    alarms   what it would break, or why it can't be
    refused  the condition that it fails on, if nothing would come of it
    wants    fields that would have to say something else for that condition, each with its value
    """

    title: str
    rule: str = ""
    code: tuple[tuple[str, bool], ...] = ()
    reasons: tuple[str, ...] = ()
    effects: tuple[str, ...] = ()
    alarms: tuple[str, ...] = ()
    refused: str = ""
    wants: Map[str, Any] = Map()

    @property
    def idle(self) -> bool:
        """Would its receiver not hear of it, refuse it, or do nothing with it?"""
        ignored = self.effects in ((), ("ignored",), (NOTHING,))
        heard = not ignored and "rejected" not in self.effects[0]
        return bool(self.refused) or not heard


def preview(session: Session, flight: InFlightMessage) -> Preview:
    """What the delivery of a message in flight would do now; the session stays as it is."""
    return _deliver(session, session.state, flight.key)


def arrivals(session: Session, command: c.Command) -> list[tuple[Pid, Preview]]:
    """What each message would do that a forgery or an edit puts on its way, and what that leaves of
    the model.  Raises BadInput."""
    state = session.state
    if isinstance(command, c.ForgeCommand):
        deeds: Sequence[Forge | EditInFlight] = session.resolver.forge(command)
    elif isinstance(command, c.EditCommand):
        deeds = [session.resolver.edit(state, command)]
    else:
        return []
    return [arrival(session, state, deed) for deed in deeds]


def arrival(session: Session, state: State, deed: Forge | EditInFlight) -> tuple[Pid, Preview]:
    """What a message that is made up or changed in this state would do, and to whom.  Raises
    BadInput if nobody could make it."""
    try:
        after = advance(state, deed, session.monitor)
    except CannotStep as error:
        raise BadInput(str(error)) from error
    left = tuple(f"outside: {what}" for what in tell(state, deed, after).outside)
    newest = after.state.flights[after.state.keys - 1]
    told = _deliver(session, after.state, newest.key)
    return newest.envelope.dst, replace(told, alarms=(*left, *told.alarms))


def _deliver(session: Session, state: State, key: int) -> Preview:
    flight = state.flights[key]
    if flight.held:
        state = advance(state, MessageAction("release", key), session.monitor).state
        flight = state.flights[key]
    envelope = flight.envelope
    node = state.world.nodes[envelope.dst]
    role: Any = type(layer_at(node, envelope.path) or node)
    kind: Any = type(envelope.message)
    title = f"{dotted((envelope.dst, *envelope.path))} · {_called(role, kind)}"
    deed = MessageAction("deliver", key)
    why = why_not(state, flight)
    lines: dict[int, GuardResult] = {}
    result: Transition | None = None
    alarms: list[str] = []
    try:
        run = partial(advance, state, deed, session.monitor)
        result, lines = _traced(run, _code(role, kind), guards(role, kind))
    except NotEnabled:
        since = down_since(session.history, envelope.dst) if why == f"{envelope.dst} is down" else 0
        alarms.append(f"it can't arrive: {why}" + (f" since step {since}" if since else ""))
    except CannotStep as error:
        alarms.append(str(error))
    else:
        if why:
            alarms.append(f"out of order: {why}")
    event = tell(state, deed, result) if result else None
    runs = event is not None and not event.rejected
    effects, news = _outcome(event, result) if event and result else ((), ())
    source, rule, first = _source(role, kind, frozenset(lines), runs)
    came = lines if runs else {}
    reasons = tuple(came.get(first + n, GuardResult()).said for n in range(len(source)))
    returns = {first + n for n, (text, _) in enumerate(source) if text.strip() == "return"}
    stopped = (
        _stopped(came, guards(role, kind), returns) if effects == (NOTHING,) else GuardResult()
    )
    refused, wants = stopped
    fields = Map((name, value) for name, value in wants.items() if name in kind.names())
    return Preview(title, rule, source, reasons, effects, (*alarms, *news), refused, fields)


def _stopped(
    came: dict[int, GuardResult], conditions: dict[int, Guard], returns: set[int]
) -> GuardResult:
    """The condition after which a handler did nothing more."""
    ran = [line for line in came if line not in returns]
    at = next((n for n, line in reversed([*enumerate(ran)]) if came[line].said), None)
    if at is None or any(line >= ran[at] + conditions[ran[at]].rows for line in ran[at + 1 :]):
        return GuardResult()
    return came[ran[at]]


def _outcome(event: StepRecord, result: Transition) -> tuple[tuple[str, ...], tuple[str, ...]]:
    effects = [f"{c.field}: {change_label(c.old, c.new)}" for c in event.changes]
    effects += [_sends(f.envelope) for f in event.sent]
    effects += [f"outputs {say(output)}" for _, output in event.told]
    effects += [event.note] if event.note else []
    if not effects:
        effects = [NOTHING]
    alarms = [f"outside: {what}" for what in event.outside]
    alarms += [f"it would break {name}: {why}" for name, why in event.broken]
    return tuple(effects), tuple(alarms)


def _sends(envelope: Envelope) -> str:
    told = f"sends {say(envelope.message)} to {envelope.dst}"
    return f"{REFUSES}{told}" if refuses(envelope.message) else told


def _called(role: type[Role], kind: type[ProtocolEvent]) -> str:
    name = role.handlers.get(kind)
    return f"{role.__name__}.{name}" if name else f"{role.__name__} ignores {kind.__name__}"


# ---- which lines would run


def _code(role: type[Role], kind: type[ProtocolEvent]) -> CodeType | None:
    name = role.handlers.get(kind)
    return getattr(role, name).__code__ if name else None


def _traced(
    run: Callable[[], T], code: CodeType | None, conditions: dict[int, Guard]
) -> tuple[T, dict[int, GuardResult]]:
    """What `run` returns, and the lines of `code` that it ran, with what conditions came to."""
    lines: dict[int, GuardResult] = {}

    def local(frame: FrameType, event: str, _: Any) -> Any:
        if event == "line":
            guard = conditions.get(frame.f_lineno)
            lines[frame.f_lineno] = guard.look(frame) if guard else GuardResult()
        return local

    def begin(frame: FrameType, _event: str, _: Any) -> Any:
        return local if frame.f_code is code else None

    other = sys.gettrace()
    sys.settrace(begin)
    try:
        return run(), lines
    finally:
        sys.settrace(other)


@lru_cache(maxsize=256)
def _source(
    role: type[Role], kind: type[ProtocolEvent], ran: frozenset[int], runs: bool
) -> tuple[tuple[tuple[str, bool], ...], str, int]:
    """The lines of the handler below its docstring, the docstring, and the number of the first."""
    lines, first = handler(role, kind)
    if not lines:
        return (), "", 0
    code = textwrap.dedent("".join(lines))
    function = ast.parse(code).body[0]
    assert isinstance(function, ast.FunctionDef)
    body = function.body
    rule = ast.get_docstring(function) or ""
    if rule:
        body = body[1:]
    text = code.splitlines()
    if not body:
        return (), rule, 0
    shown: list[tuple[str, bool]] = []
    spans = _spans(body)
    for number in range(body[0].lineno, len(text) + 1):
        start, end = spans.get(number, (number, number))
        does = runs and any(first + n - 1 in ran for n in range(start, end + 1))
        shown.append((text[number - 1].removeprefix(INDENT), does))
    return tuple(shown), " ".join(rule.split()), first + body[0].lineno - 1


def _spans(body: list[ast.stmt]) -> dict[int, tuple[int, int]]:
    """For each line the first and the last one of its statement, or of its statement's head."""
    spans: dict[int, tuple[int, int]] = {}
    for statement in body:
        for node in ast.walk(statement):
            if isinstance(node, ast.stmt):
                inner = getattr(node, "body", None)
                end = inner[0].lineno - 1 if inner else node.end_lineno or node.lineno
                for number in range(node.lineno, end + 1):
                    spans[number] = node.lineno, end
    return spans


# ---- as lines


def preview_lines(found: Preview, columns: int = COLUMNS, whole: str = "") -> list[Line]:
    """The effects first, as they are what one wants to know; then the `whole` message, if it can't
    be read elsewhere, and the code that says why.  What a condition comes to stands beside it, if
    there is room in so many columns."""
    lines = [line(("! ", "bad"), (alarm, "bad")) for alarm in found.alarms]
    for effect in found.effects:
        refusal = effect.startswith(REFUSES)
        lines.append(line(("→ ", "now"), (effect, "refusal" if refusal else "")))
    lines += [line(("= ", "dim"), (whole, "strong"))] if whole else []
    lines = [part for cells in lines for part in wrap(cells, columns, indent=2)]
    for (code, runs), why in zip(found.code, found.reasons, strict=True):
        mark = ("▸ ", "now") if runs else ("  ", "")
        told: Line = (mark, (code, "code" if runs else "dim"))
        reason = (f"   {why}" if why else "", "old")
        beside = length((*told, reason)) <= columns
        lines.append(line(*told, reason) if beside else line(*told))
        if why and not beside:
            margin = " " * (len(code) - len(code.lstrip()) + 6)
            lines += wrap(line(margin, (why, "old")), columns, indent=len(margin))
    if found.rule:
        lines += wrap(line((found.rule, "dim")), columns)
    return [elide_line(cells, columns) for cells in lines]


def told_lines(event: StepRecord) -> list[Line]:
    """A step of the past: its command, and what came of it."""
    return [line((event.command, "code")), line(happened(event))]
