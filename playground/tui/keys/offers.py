"""Decides which keys the footer offers, from the state of the run and the selection.

A key is offered only if it would do something. Its priority says which keys a narrow footer keeps:
first the way forward, then the way back from a fault, then the selected message's faults.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import Ask, Elapse, Fire, Tick, why_undeliverable
from playground.core.enabled import next_inputs, why_link_full
from playground.protocol import Input
from playground.session.events import spell
from playground.session.schedule import enabled_timers, why_not_deliverable
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import is_choice
from playground.text.styled_text import format_short, make_visible
from playground.tui.keys.actions import COMPARE_ACTIONS, PLAY_ACTIONS, UserAction, key_of
from playground.values import replace
from playground.views.selection import Selection

FREE_PLAY_PRIORITIES = {
    "run": 92, "ask": 89, "crash": 88, "cut": 87, "undo": 84, "forge": 83, "details": 81,
}  # fmt: skip
"""The priorities that differ without a script, which otherwise brings the requests and faults."""

SITUATION_PRIORITIES = {
    "return": 108, "why": 107, "heal": 106, "recover": 105, "reload": 99, "again": 85,
    "faster": 47, "slower": 46,
}  # fmt: skip
"""The priorities of the keys that only an edit, a failure, a fault or a run brings up."""

SELECTED_MESSAGE_PRIORITIES = {"drop": 104, "forge": 103, "duplicate": 102}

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
    is_foul   whether those rules exclude what `enter` would do
    midway    whether the script has opened after its first steps
    upcoming  what the script shows next, such as "hint"; "" for a step or an answer
    skippable whether this is an exercise, from which only a key of its own leads on
    diverged  whether the run has left the script, so that its narration no longer applies
    has_rules whether there are rules to show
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
    is_foul: bool = False
    midway: bool = False
    upcoming: str = ""
    skippable: bool = False
    diverged: bool = False
    has_rules: bool = False

    @property
    def has_message(self) -> bool:
        """Whether a message is selected. In a live run it changes too fast to act on."""
        selection = self.selection
        is_elsewhere = self.running or selection.node or selection.action
        return selection.flight is not None and not is_elsewhere


def offer_lane_actions(midway: bool, upcoming: str, has_rules: bool) -> list[UserAction]:
    """Return the keys of a comparison. The arguments are those of `Situation`."""
    labels = _label_script_keys(midway, upcoming)
    return [
        replace(each, label=labels[each.id], footer=SITUATION_PRIORITIES.get(each.id, each.footer))
        if each.id in labels
        else each
        for each in COMPARE_ACTIONS
        if has_rules or each.id != "rules"
    ]


def _label_script_keys(midway: bool, upcoming: str) -> dict[str, str]:
    labels = {"again": "from start"} if midway else {}
    return labels | ({"next": upcoming} if upcoming else {})


def offer_during_waves(actions: Iterable[UserAction]) -> list[UserAction]:
    """Return the keys for a step that is being shown wave by wave."""
    labels = {"next": "finish step", "wave": "one wave", "help": "help"}
    return [replace(each, label=labels[each.id]) for each in actions if each.id in labels]


def offer_actions(situation: Situation) -> list[UserAction]:
    """Return the actions that make sense, with their labels and priorities for this situation."""
    priorities = _prioritize(situation)
    taught = situation.taught
    labels = {"corrupt": "traitor", "run": "pause" if situation.running else "run"}
    labels |= _label_script_keys(situation.midway, situation.upcoming)
    possible = _find_possible(situation)
    offers = []
    for action in PLAY_ACTIONS:
        if not possible.get(action.id, True) or (taught is not None and action.id not in taught):
            continue
        label = labels.get(action.id, action.label)
        id = action.id
        if id == "deliver":
            label, id = name_enter(situation.selection, situation.focus)
            if label and id == "deliver" and situation.is_foul:
                label = f"{label} (✗ would not count)"
        footer = priorities.get(action.id, action.footer)
        offers += [replace(action, id=id, label=label, footer=footer)] if label and footer else []
    return offers


def _prioritize(situation: Situation) -> dict[str, int]:
    """Return the priorities that differ from the actions' own."""
    free = situation.running or not (situation.script or situation.challenge)
    priorities = SITUATION_PRIORITIES | (FREE_PLAY_PRIORITIES if free else {})
    priorities["deliver"] = 110
    priorities["next"] = 97 if situation.diverged else 109
    if situation.midway:
        priorities["again"] = 97
    if situation.has_message:
        priorities |= SELECTED_MESSAGE_PRIORITIES
    if situation.challenge:
        priorities |= dict.fromkeys(("ask", "fire"), 86)
    if situation.skippable and not situation.script:
        priorities["app.following"] = 97
    if situation.selection.state.world.rules.model.byzantine:
        priorities["corrupt"] = 90 if free else 86
    # In free play, `enter` ends the round or advances time once nothing else can happen.
    priorities |= dict.fromkeys(("tick", "advance"), 60 if free else 87)
    for rank, id in enumerate(situation.taught or ()):
        priorities[id] = 100 - rank
    return priorities


def _find_possible(situation: Situation) -> dict[str, bool]:
    """Return whether each action would do something. Those that are not listed always do."""
    session = situation.session
    selection = situation.selection
    running = situation.running
    state = selection.state
    world = state.world
    timing = state.world.rules.model.timing
    up = [world.nodes[pid] for pid in world.rules.pids if pid not in world.down]
    moves = selection.due is not None or any(
        why_not_deliverable(state, state.flights[key]) is None for key in selection.passable
    )
    takes_inputs = any(issubclass(event, Input) for node in up for event in node.handlers)
    faulty = world.cuts or world.down
    is_report = isinstance(selection.due, Ask) and not next_inputs(world)
    return {
        **dict.fromkeys(MESSAGE_KEYS, situation.has_message),
        # The fair schedule, unlike the live one, leaves the failure detector to the user.
        **dict.fromkeys(("step", "until"), moves and not (running or is_report)),
        **dict.fromkeys(("faster", "slower"), running),
        "next": situation.script and not running,
        "wave": situation.script and not running and situation.upcoming != "hint",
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
        "return": situation.diverged,
        "reload": situation.edited,
        "rules": situation.has_rules,
        "undo": state.step > 0,
        "redo": session.history.branch.tip > state.step,
        "again": state.step > 0 and (situation.midway or not (moves or situation.script or faulty)),
        "picture": bool(session.protocol.pictures),
        "app.following": situation.taught is not None or situation.skippable,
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


def spell_enter(selection: Selection) -> str:
    """Return the command that `enter` would execute, or ""."""
    if selection.action is not None:
        return spell(selection.state, selection.action)
    return f"deliver {selection.flight.name}" if selection.flight else ""


def explain_refusal(selection: Selection) -> str:
    """Say why `enter` cannot deliver or fire what is selected, and which key helps; or ""."""
    world = selection.state.world
    action = selection.action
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
