"""What `enter` would do with the selection, or why it can do nothing."""

from playground.core import Ask, Elapse, Fire, Tick, World, why_undeliverable
from playground.core.enabled import why_link_full
from playground.player.action_ids import ActionId
from playground.player.actions import key_of
from playground.session.spelling import spell
from playground.session.state import InFlightMessage, State
from playground.session.transitions import is_choice
from playground.text.styled_text import make_visible
from playground.values import format_time
from playground.views.selection import Selection


def name_enter(selection: Selection, focus: str = "") -> tuple[str, ActionId]:
    """Return the label and the action of `enter`. The label is "" if the key would do nothing."""
    action = selection.action
    if focus == "diagram":
        return "go there", "focused.travel"
    if selection.node and action is None:
        return "inspect", "focused.use"
    if explain_refusal(selection):
        return "", "deliver"
    match action:
        case None:
            label = "deliver" if selection.flight else ""
        case Fire():
            label = "choose" if is_choice(action) else "fire"
        case Ask():
            label = "submit"
        case Elapse():
            label = "advance"
        case Tick():
            label = "next round"
        case _:  # true of any kind of action that may become due
            label = "step"
    return label, "deliver"


def spell_enter(selection: Selection) -> str:
    """Return the command that `enter` would execute, or ""."""
    if selection.action is not None:
        return spell(selection.state, selection.action)
    return f"deliver {selection.flight.name}" if selection.flight else ""


def explain_refusal(selection: Selection) -> str:
    """Say why `enter` cannot deliver or fire what is selected, and which key helps; or ""."""
    action = selection.action
    if isinstance(action, Fire) and not is_choice(action):
        return _explain_stuck_timer(selection.state.world, action)
    if action is not None:
        return ""
    obstacles = [explain_obstacle(selection.state, flight) for flight in selection.marked()]
    return obstacles[0] if obstacles and all(obstacles) else ""


def _explain_stuck_timer(world: World, fire: Fire) -> str:
    name = f"{type(fire.timer.bare).__name__} at {fire.pid}"
    if world.time is not None and not world.time.is_due(fire.pid, fire.timer):
        due = format_time(world.time.due[fire.pid, fire.timer])
        return f"{name} is not due until {due}. {key_of('advance')} advances time."
    if world.rules.model.capacity and (why := why_link_full(world, fire)):
        return make_visible(f"{name} cannot fire: {why}.")
    return ""


def explain_obstacle(state: State, flight: InFlightMessage) -> str:
    """Say why a message cannot be delivered, and which key helps; or ""."""
    world = state.world
    src, dst = flight.envelope.src, flight.envelope.dst
    subject = f"{type(flight.envelope.message).__name__} from {src} cannot reach {dst}"
    if flight.held:
        return f"{subject}: it is held. {key_of('hold')} releases it."
    if dst in world.down:
        return f"{subject}, which is down. {key_of('recover')} recovers it."
    if (src, dst) in world.cuts:
        return f"{subject} across the partition. {key_of('heal')} heals it."
    why = why_undeliverable(world, flight.envelope)
    return make_visible(f"{subject}: {why}.") if why else ""
