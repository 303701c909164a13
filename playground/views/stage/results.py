"""The last row of a card: the request that its node works on, or its decision or reply."""

from playground.core.requests import ClientRequest
from playground.protocol import Output, Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import BrokenProperty
from playground.text.elision import elide, elide_or_clip, fit_event
from playground.text.styled_text import Line, line, width
from playground.views.event_text import event_text
from playground.views.node_view import NodeView
from playground.views.requests import NO_ANSWER, is_refused, request_outcome
from playground.views.stage.scene import Scene
from playground.views.violation import find_last_step, find_violation


def draw_result(scene: Scene, view: NodeView, columns: int) -> Line:
    """Draw a node's wrong result, the request that it works on, or its last decision or reply."""
    violation = find_violation(scene.state)
    if violation and (wrong := _find_wrong_result(scene, violation, view.pid)):
        return line((_shorten("✗", event_text(wrong), columns), "alarm"))
    request = scene.requests.get(view.pid)
    if request is not None and request.pending and view.up:
        outcome = request_outcome(request, scene.state, forgotten=scene.look.forgotten)
        asked = event_text(request.input)
        if outcome == NO_ANSWER:
            newest = scene.state.last_outputs.get(view.pid)
            if newest and newest.step > request.step:  # the node has moved on
                return _draw_last_result(view, request, violation, columns)
            name = fit_event(asked, columns - width(f": {outcome.text}"))
            text = f"{name}: {outcome.text}" if name else elide(outcome.text, columns)
            return line((text, outcome.tag))
        if outcome.fate in ("pending", "failed"):
            text = f"{outcome.sign} {asked} {'waits' if outcome.fate == 'pending' else 'is lost'}"
            if width(text) > columns:
                text = _shorten(outcome.sign, asked, columns)
            return line((text, outcome.tag))
    return _draw_last_result(view, request, violation, columns)


def _draw_last_result(
    view: NodeView, request: ClientRequest | None, violation: BrokenProperty | None, columns: int
) -> Line:
    # `since` is an output after the last decision: the node no longer holds, say, its lease.
    if view.since:
        sign, _ = _choose_mark(view.refused, violation)
        both = f"{sign} {view.decision}{SEPARATOR}{view.since}"
        return line((both if width(both) <= columns else elide(view.since, columns), "dim"))
    if view.decision:
        sign, tag = _choose_mark(view.refused, violation)
        tag = tag if view.up and not view.corrupt else "dim"
        return line((_shorten(sign, view.decision, columns), tag))
    if request is not None and view.pid in request.replies:  # not what only other nodes know
        reply = request.replies[view.pid].output
        sign, tag = _choose_mark(is_refused(reply), violation)
        return line((_shorten(sign, event_text(reply), columns), tag if view.up else "dim"))
    return ()


def _find_wrong_result(scene: Scene, violation: BrokenProperty, pid: Pid) -> Output | None:
    """Return a node's result that contradicts the property, unless the node has moved on."""
    own = [record for node, record in violation.results if node == pid]
    if not own:
        return None
    wrong = max(own, key=lambda record: record.step)
    step = find_last_step(violation)
    newest = scene.state.last_outputs[pid]  # its last output
    # In a dispute, several nodes claim the same thing at once.
    if violation.dispute and newest.step > step and newest.output != wrong.output:
        return None  # it has given up what was disputed, such as a lease
    request = scene.requests.get(pid)
    # A request that was ignored, or that an earlier decision had answered, changes nothing.
    # `ignored` is then the world in which it was ignored, or `decided` that decision.
    if request and request.step > step and request.ignored is None and request.decided is None:
        return None  # it has taken on a new request
    return wrong.output


def _choose_mark(refused: bool, violation: BrokenProperty | None) -> tuple[str, str]:
    """Return the sign and the tag of a result. After a violation, none is certified as good."""
    if refused:
        return "✗", "bad"
    return (" ", "") if violation else ("✓", "good")


def _shorten(sign: str, event: str, columns: int) -> str:
    """Shorten "✓ Delivered A · from p1". If name and value do not both fit, the value stays."""
    if text := fit_event(event, columns - width(f"{sign} ")):
        if text == "nothing" and columns >= width(f"{sign} got {text}"):  # or it seems no result
            return f"{sign} got {text}"
        return f"{sign} {text}"
    first = event.partition(SEPARATOR)[0]
    return elide_or_clip(f"{sign} {first}", columns, too_few=width(f"{sign} …"))
