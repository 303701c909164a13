"""Decides which keys the footer offers, from the state of the run and the selection.

A key is offered only if it would do something. Its priority says which keys a narrow footer keeps:
first the way forward, then the way back from a fault, then the faults.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import Ask, Elapse, Fire, Tick, why_undeliverable
from playground.core.enabled import next_inputs, why_link_full
from playground.protocol import Input
from playground.session.schedule import enabled_timers, why_not_deliverable
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import is_choice
from playground.text.styled_text import format_short, make_visible
from playground.tui.keys.actions import COMPARE_ACTIONS, PLAY_ACTIONS, UserAction, key_of
from playground.values import replace
from playground.views.selection import Selection

FREE_PLAY_PRIORITIES = {
    "run": 92, "drop": 89, "crash": 88, "cut": 87, "ask": 86, "undo": 84, "forge": 83,
    "duplicate": 82, "details": 81,
}  # fmt: skip
"""The priorities that differ without a script, which otherwise brings the requests and faults."""

SITUATION_PRIORITIES = {
    "reload": 97, "why": 96, "heal": 95, "recover": 94, "again": 85, "faster": 47, "slower": 46,
}  # fmt: skip
"""The priorities of the keys that only an edit, a failure, a fault or a run brings up."""

MESSAGE_KEYS = ("drop", "duplicate", "hold", "edit")


class Situation(NamedTuple):
    """What the footer depends on.

    focus     the id of the focused pane
    script    whether a script, a question, a course or a search result can be continued
    challenge whether the user is solving a challenge
    demo      whether the protocol's demo would add a step
    failed    whether there is a failure to explain
    solvers   whether searches are allowed
    taught    the only actions to offer, in a tutorial, most relevant first
    edited    whether the protocol or the scenario has changed on disk
    forbidden the actions that a challenge's rules exclude
    midway    whether the script has opened after its first steps
    concluding whether the lesson's conclusion comes next
    """

    session: Session
    selection: Selection
    focus: str = ""
    script: bool = False
    challenge: bool = False
    running: bool = False
    demo: bool = False
    failed: bool = False
    solvers: bool = True
    taught: tuple[str, ...] | None = None
    edited: bool = False
    forbidden: frozenset[str] = frozenset()
    midway: bool = False
    concluding: bool = False


def offer_lane_actions(midway: bool, concluding: bool) -> list[UserAction]:
    """Return the keys of a comparison. The arguments are those of `Situation`."""
    labels = _label_script_keys(midway, concluding)
    return [
        replace(each, label=labels[each.id], footer=SITUATION_PRIORITIES.get(each.id, each.footer))
        if each.id in labels
        else each
        for each in COMPARE_ACTIONS
    ]


def _label_script_keys(midway: bool, concluding: bool) -> dict[str, str]:
    labels = {"again": "from the start"} if midway else {}
    return labels | ({"next": "conclusion"} if concluding else {})


def offer_during_waves(actions: Iterable[UserAction]) -> list[UserAction]:
    """Return the keys for a step that is being shown wave by wave."""
    labels = {"next": "finish step", "wave": "one wave", "help": "help"}
    return [replace(each, label=labels[each.id]) for each in actions if each.id in labels]


def offer_actions(situation: Situation) -> list[UserAction]:
    """Return the actions that make sense, with their labels and priorities for this situation."""
    model, taught = situation.selection.state.world.rules.model, situation.taught
    free = situation.running or not (situation.script or situation.challenge)
    priorities = SITUATION_PRIORITIES | (FREE_PLAY_PRIORITIES if free else {})
    if situation.challenge:
        priorities |= dict.fromkeys(("ask", "fire"), FREE_PLAY_PRIORITIES["ask"])
    if model.byzantine:
        priorities["corrupt"] = 85 if free else 86
    # In free play, `enter` ends the round or advances time once nothing else can happen.
    priorities |= dict.fromkeys(("tick", "advance"), 60 if free else 87)
    if taught is not None:
        priorities |= {id: 100 - taught.index(id) for id in taught}
    labels = {"corrupt": "traitor", "run": "pause" if situation.running else "run"}
    labels |= _label_script_keys(situation.midway, situation.concluding)
    possible, offers = _find_possible(situation), []
    for action in PLAY_ACTIONS:
        if not possible.get(action.id, True) or (taught is not None and action.id not in taught):
            continue
        label, id = labels.get(action.id, action.label), action.id
        if id == "deliver":
            label, id = name_enter(situation.selection, situation.focus)
        footer = priorities.get(action.id, action.footer)
        offers += [replace(action, id=id, label=label, footer=footer)] if label and footer else []
    return offers


def _find_possible(situation: Situation) -> dict[str, bool]:
    """Return whether each action would do something. Those that are not listed always do."""
    session, selection, running = situation.session, situation.selection, situation.running
    state, flight = selection.state, selection.flight
    world, timing = state.world, state.world.rules.model.timing
    up = [world.nodes[pid] for pid in world.rules.pids if pid not in world.down]
    # In a live run the selected message changes too fast to act on.
    message = flight is not None and not (running or selection.node or selection.action)
    moves = selection.due is not None or any(
        why_not_deliverable(state, state.flights[key]) is None for key in selection.passable
    )
    takes_inputs = any(issubclass(event, Input) for node in up for event in node.handlers)
    faulty = world.cuts or world.down
    is_report = isinstance(selection.due, Ask) and not next_inputs(world)
    return {
        **dict.fromkeys(MESSAGE_KEYS, message),
        # The fair schedule, unlike the live one, leaves the failure detector to the user.
        **dict.fromkeys(("step", "until"), moves and not (running or is_report)),
        **dict.fromkeys(("faster", "slower"), running),
        **dict.fromkeys(("next", "wave"), situation.script and not running),
        "deliver": not running or selection.node is not None,
        "filter": bool(state.flights),
        "replay": state.numbers > 0,
        "ask": takes_inputs and not world.choosing,
        "fire": bool(world.choosing or enabled_timers(state)),
        "crash": bool(up),
        "recover": bool(world.down),
        "cut": len(world.nodes) > 1 and not world.cuts,
        "heal": bool(world.cuts),
        "run": moves or running or situation.demo,
        "finish": moves or bool(world.cuts),
        "tick": timing == "rounds" and not (running or world.choosing),
        "advance": timing == "timed" and not (running or world.choosing),
        "search": situation.solvers,
        "show": situation.solvers and bool(session.protocol.showpieces),
        "why": situation.failed,
        "reload": situation.edited,
        "undo": state.step > 0,
        "redo": session.history.branch.tip > state.step,
        "again": state.step > 0 and (situation.midway or not (moves or situation.script or faulty)),
        "picture": bool(session.protocol.pictures),
        "app.following": situation.taught is not None,
        **dict.fromkeys(situation.forbidden, False),
    }


def name_enter(selection: Selection, focus: str = "") -> tuple[str, str]:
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


def explain_refusal(selection: Selection) -> str:
    """Say why `enter` cannot deliver or fire what is selected, and which key helps; or ""."""
    world, action = selection.state.world, selection.action
    if isinstance(action, Fire) and not is_choice(action):
        name = f"{type(action.timer.bare).__name__} at {action.pid}"
        if world.time is not None and not world.time.is_due(action.pid, action.timer):
            due = format_short(world.time.due[action.pid, action.timer])
            return f"{name} is not due until {due}. {key_of('advance')} advances time."
        full = world.rules.model.capacity and why_link_full(world, action)
        return make_visible(f"{name} cannot fire: {full}.") if full else ""
    refusals = [explain_obstacle(selection.state, flight) for flight in selection.marked()]
    return refusals[0] if action is None and refusals and all(refusals) else ""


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
