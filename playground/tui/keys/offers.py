"""Decides which keys the footer offers, from the state of the run and the selection.

A key is offered only if it would do something. Its priority says which keys a narrow footer keeps:
first the way forward, then the way back from a fault, then the selected message's faults. The
numbers are ranks on the same scale as the `footer` values in `actions.py`, which they override.
Only their order matters, and a higher one is kept longer.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Literal, NamedTuple

from playground.core import Ask
from playground.core.enabled import next_inputs
from playground.protocol import Input
from playground.session.schedule import enabled_timers, why_not_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.tui.action_ids import ActionId
from playground.tui.keys.actions import COMPARE_ACTIONS, PLAY_ACTIONS, UserAction
from playground.tui.keys.enter import name_enter
from playground.values import replace
from playground.views.selection import Selection

Priorities = dict[ActionId, int]
Possibilities = dict[ActionId, bool]
"""Whether each action would do something now."""

Upcoming = Literal["", "hint", "conclusion"]
"""What a script shows next, which is also the label of its key; "" for a step or an answer."""

FREE_PLAY_PRIORITIES: Priorities = {
    "run": 92, "ask": 89, "crash": 88, "cut": 87, "undo": 84, "forge": 83, "details": 81,
}  # fmt: skip
"""The priorities in free play, where no script submits the requests and injects the faults."""

SITUATION_PRIORITIES: Priorities = {
    "return": 108, "why": 107, "heal": 106, "recover": 105, "reload": 99, "again": 85,
    "faster": 47, "slower": 46,
}  # fmt: skip
"""The priorities of the keys that only an edit, a failure, a fault or a run brings up."""

SELECTED_MESSAGE_PRIORITIES: Priorities = {"drop": 104, "forge": 103, "duplicate": 102}

ENTER_PRIORITY = 110
SCRIPT_PRIORITY = 109

SIDE_PATH_PRIORITY = 97
"""For a key that continues, but is not the main way to. It ranks just below the help."""

TAUGHT_PRIORITY = 100
"""For a tutorial's most relevant key. Each further key has one less."""

WAVE_LABELS: dict[ActionId, str] = {"next": "finish step", "wave": "one wave", "help": "help"}


class Situation(NamedTuple):
    """What the footer depends on.

    focus     the id of the focused pane
    script    whether a script, a question, a course or a search result can be continued
    running   whether a live run is under way
    challenge whether the user is solving a challenge
    demo      whether the protocol's demo would add a step
    failed    whether there is a failure to explain
    solvers   whether searches are allowed
    taught    the only actions to offer, in a tutorial, most relevant first
    edited    whether the protocol or the scenario has changed on disk
    forbidden the verbs that a challenge's rules exclude; each is also the id of its action
    is_foul   whether those rules exclude what `enter` would do
    midway    whether the script has opened after its first steps
    upcoming  what the script shows next
    skippable whether this is a challenge with a lesson after it, which only `app.following` opens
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
    taught: tuple[ActionId, ...] | None = None
    edited: bool = False
    forbidden: frozenset[StepVerb] = frozenset()
    is_foul: bool = False
    midway: bool = False
    upcoming: Upcoming = ""
    skippable: bool = False
    diverged: bool = False
    has_rules: bool = False

    @property
    def has_message(self) -> bool:
        """Whether a message is selected. In a live run it changes too fast to act on."""
        selection = self.selection
        is_elsewhere = self.running or selection.node or selection.action
        return selection.flight is not None and not is_elsewhere


def offer_lane_actions(midway: bool, upcoming: Upcoming, has_rules: bool) -> list[UserAction]:
    """Return the keys of a comparison. The arguments are those of `Situation`."""
    labels = _label_script_keys(midway, upcoming)
    offers = []
    for action in COMPARE_ACTIONS:
        if action.id in labels:
            priority = SITUATION_PRIORITIES.get(action.id, action.footer)
            offers.append(replace(action, label=labels[action.id], footer=priority))
        elif has_rules or action.id != "rules":
            offers.append(action)
    return offers


def _label_script_keys(midway: bool, upcoming: Upcoming) -> dict[ActionId, str]:
    labels: dict[ActionId, str] = {}
    if midway:
        labels["again"] = "from start"
    if upcoming:
        labels["next"] = upcoming
    return labels


def offer_during_waves(actions: Iterable[UserAction]) -> list[UserAction]:
    """Return the keys for a step that is being shown wave by wave."""
    return [replace(each, label=WAVE_LABELS[each.id]) for each in actions if each.id in WAVE_LABELS]


def offer_actions(situation: Situation) -> list[UserAction]:
    """Return the actions that make sense, with their labels and priorities for this situation."""
    priorities = _prioritize(situation)
    labels = _label_script_keys(situation.midway, situation.upcoming)
    labels["corrupt"] = "traitor"
    labels["run"] = "pause" if situation.running else "run"
    offers = []
    for action in _list_possible(situation):
        if action.id == "deliver":
            label, id = _describe_enter(situation)
        else:
            label = labels.get(action.id, action.label)
            id = action.id
        priority = priorities.get(action.id, action.footer)
        if label and priority:  # `enter` has no label if it does nothing; priority 0 hides a key
            offers.append(replace(action, id=id, label=label, footer=priority))
    return offers


def _describe_enter(situation: Situation) -> tuple[str, ActionId]:
    """Return the label and the action of `enter`, with a warning if a challenge forbids it."""
    label, id = name_enter(situation.selection, situation.focus)
    if label and id == "deliver" and situation.is_foul:
        label = f"{label} (✗ would not count)"
    return label, id


def _prioritize(situation: Situation) -> Priorities:
    """Return the priorities that differ from the actions' own."""
    is_free_play = situation.running or not (situation.script or situation.challenge)
    priorities = dict(SITUATION_PRIORITIES)
    if is_free_play:
        priorities |= FREE_PLAY_PRIORITIES
    priorities["deliver"] = ENTER_PRIORITY
    priorities["next"] = SIDE_PATH_PRIORITY if situation.diverged else SCRIPT_PRIORITY
    if situation.midway:
        priorities["again"] = SIDE_PATH_PRIORITY
    if situation.skippable and not situation.script:
        priorities["app.following"] = SIDE_PATH_PRIORITY
    if situation.has_message:
        priorities |= SELECTED_MESSAGE_PRIORITIES
    priorities |= _prioritize_moves(situation, is_free_play)
    for rank, id in enumerate(situation.taught or ()):
        priorities[id] = TAUGHT_PRIORITY - rank
    return priorities


def _prioritize_moves(situation: Situation, is_free_play: bool) -> Priorities:
    """Rank the moves that a challenge or the model calls for.

    From 86 to 90 they compete with the keys for common faults, such as `drop` and `crash`.
    """
    # Free play hardly needs the keys for time: `enter` does that once nothing else can happen.
    time_priority = 60 if is_free_play else 87
    priorities: Priorities = {"tick": time_priority, "advance": time_priority}
    if situation.challenge:
        priorities["ask"] = priorities["fire"] = 86
    if situation.selection.state.world.rules.model.byzantine:
        priorities["corrupt"] = 90 if is_free_play else 86
    return priorities


def _list_possible(situation: Situation) -> list[UserAction]:
    """Return the actions that would do something, and that a challenge or a tutorial permits."""
    can_move = _can_move(situation.selection)
    possible = {  # an action that none of these mentions is always possible
        **_check_message_actions(situation),
        **_check_node_actions(situation.selection.state),
        **_check_run_actions(situation, can_move),
        **_check_script_actions(situation),
        **_check_session_actions(situation, can_move),
    }
    forbidden = {verb.value for verb in situation.forbidden}
    taught = situation.taught
    return [
        action
        for action in PLAY_ACTIONS
        if possible.get(action.id, True)
        and action.id not in forbidden
        and (taught is None or action.id in taught)
    ]


def _can_move(selection: Selection) -> bool:
    """Check whether a step is due, or a message can be delivered."""
    state = selection.state
    return selection.due is not None or any(
        why_not_deliverable(state, state.flights[key]) is None for key in selection.passable
    )


def _check_message_actions(situation: Situation) -> Possibilities:
    selection = situation.selection
    has_message = situation.has_message
    return {
        "deliver": not situation.running or selection.node is not None,
        "drop": has_message,
        "duplicate": has_message,
        "hold": has_message,
        "edit": has_message,
        "filter": bool(selection.state.flights),
        "replay": selection.state.numbers > 0,
    }


def _check_node_actions(state: State) -> Possibilities:
    world = state.world
    up = [world.nodes[pid] for pid in world.rules.pids if pid not in world.down]
    takes_inputs = any(issubclass(event, Input) for node in up for event in node.handlers)
    return {
        "ask": takes_inputs and not world.choosing,
        "fire": bool(world.choosing or enabled_timers(state)),
        "crash": bool(up),
        "recover": bool(world.down),
        "cut": len(world.nodes) > 1 and not world.cuts,
        "heal": bool(world.cuts),
    }


def _check_run_actions(situation: Situation, can_move: bool) -> Possibilities:
    running = situation.running
    world = situation.selection.state.world
    timing = world.rules.model.timing
    # The fair schedule, unlike the live one, leaves the failure detector to the user.
    is_detector_due = isinstance(situation.selection.due, Ask) and not next_inputs(world)
    can_step = can_move and not running and not is_detector_due
    can_pass_time = not running and not world.choosing
    return {
        "step": can_step,
        "until": can_step,
        "run": can_move or running or situation.demo,
        "faster": running,
        "slower": running,
        "finish": can_move or bool(world.cuts),
        "tick": timing == "rounds" and can_pass_time,
        "advance": timing == "timed" and can_pass_time,
    }


def _check_script_actions(situation: Situation) -> Possibilities:
    can_continue = situation.script and not situation.running
    return {
        "next": can_continue,
        "wave": can_continue and situation.upcoming != "hint",
        "return": situation.diverged,
        "rules": situation.has_rules,
        "app.following": situation.taught is not None or situation.skippable,
    }


def _check_session_actions(situation: Situation, can_move: bool) -> Possibilities:
    session = situation.session
    state = situation.selection.state
    is_over = not (can_move or situation.script or state.world.cuts or state.world.down)
    return {
        "search": situation.solvers,
        "show": situation.solvers and bool(session.protocol.showpieces),
        "why": situation.failed,
        "reload": situation.edited,
        "undo": state.step > 0,
        "redo": session.history.branch.tip > state.step,
        "again": state.step > 0 and (situation.midway or is_over),
        "picture": bool(session.protocol.pictures),
    }
