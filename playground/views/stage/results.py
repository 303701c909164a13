"""The last row of a card: the request that its node works on, or its decision or reply."""

from __future__ import annotations

from playground.protocol.labels import SEPARATOR
from playground.text.elision import elide
from playground.text.styled_text import Line, clip, line, width
from playground.views.requests import request_outcome
from playground.views.stage.scene import Scene
from playground.views.view import NodeView, event_text


def draw_result(scene: Scene, view: NodeView, columns: int) -> Line:
    """Draw the request that a node is working on, or else its last decision or reply."""
    request = scene.requests.get(view.pid)
    if request is not None and request.pending and view.up:
        sign, _, tag, _ = request_outcome(request, scene.state)  # as in the list of requests
        asked, fate = event_text(request.input), {"…": "waits", "✗": "is lost"}.get(sign)
        if fate:
            whole = f"{sign} {asked} {fate}"
            return line((whole if width(whole) <= columns else _shorten(sign, asked, columns), tag))
    sign = "✗" if view.refused else "✓"
    if view.since:  # it no longer holds what it decided, such as a lease
        both = f"{sign} {view.decision}{SEPARATOR}{view.since}"
        return line((both if width(both) <= columns else elide(view.since, columns), "dim"))
    if view.decision:
        tag = view.outcome_tag if view.up and not view.corrupt else "dim"
        return line((_shorten(sign, view.decision, columns), tag))
    if request is not None and view.pid in request.replies:  # not what only other nodes know
        sign, _, tag, _ = request_outcome(request, scene.state)
        reply = event_text(request.replies[view.pid])
        return line((_shorten(sign, reply, columns), tag if view.up else "dim"))
    return ()


def _shorten(sign: str, event: str, columns: int) -> str:
    """Shorten "✓ Delivered A · from p1". If name and value do not both fit, the value stays."""
    first = event.partition(SEPARATOR)[0]
    for text in (event, first, first.partition(" ")[2]):
        if text and width(text) + 2 <= columns:
            return f"{sign} {text}"
    whole_words = elide(f"{sign} {first}", columns)
    return whole_words if whole_words.strip(f"{sign} …") else clip(f"{sign} {first}", columns)
