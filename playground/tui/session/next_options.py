"""Lists the actions, with their keys, that are possible when no message can be delivered."""

from __future__ import annotations

from playground.text.styled_text import Line, line, line_width, make_visible
from playground.tui.keys.actions import key_of
from playground.tui.session.open_session import OpenSession
from playground.views.stage.captions import NOTHING_IN_FLIGHT
from playground.views.timers import timer_views


def describe_next_options(opened: OpenSession, columns: int) -> list[Line]:
    """Return two lines for a stage without messages: that fact, and the options that fit."""
    options: Line = ()
    for option in list_next_options(opened):
        brief = line(option[0], option[1][0].partition(": ")[0], "   ")
        options += brief if line_width(options + brief) <= columns + 3 else ()
    return [NOTHING_IN_FLIGHT, options[:-1]]


def list_next_options(opened: OpenSession) -> list[Line]:
    state = opened.session.state
    timing = state.world.rules.model.timing
    timers = [f"{p} {t}" for p in state.world.rules.pids for t in timer_views(p, state, state)]
    fires = "makes a choice" if state.world.choosing else "fires a timer"
    possible = [
        ("next", "continues the script", opened.scripted),
        ("run", "runs or pauses the protocol", bool(timers) and not opened.scripted),
        ("tick", "ends the round", timing == "rounds"),
        ("advance", "advances time", timing == "timed"),
        ("fire", f"{fires}: {', '.join(timers)}", bool(timers)),
        ("ask", "submits a request", True),
    ]
    return [
        line((f"{key_of(id)} ", "key"), make_visible(text)) for id, text, can in possible if can
    ]
