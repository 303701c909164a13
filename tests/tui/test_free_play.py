"""Seeded random keys in free play of every protocol: the screen follows the situation.

The footer, the selection and the verdicts are functions of the state, so no app has to run.
"""

import re
from random import Random

import pytest

from playground.catalog import catalog, scenarios
from playground.protocol.labels import SEPARATOR
from playground.protocol.pictures import DOWN, LEADS, Table
from playground.session.live import LiveSchedule
from playground.session.outlook import compute_outlook_from
from playground.session.schedule import enabled_timers
from playground.session.spelling import spell
from playground.session.verdicts import run_to_end
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.tui.forms import fault_forms, message_forms
from playground.tui.keys.enter import explain_refusal, name_enter
from playground.tui.keys.footer import select_footer_actions
from playground.tui.keys.offers import Situation, offer_actions
from playground.views.event_text import split_label
from playground.views.hues import Hues
from playground.views.message_labels import Labels, Payload
from playground.views.node_view import node_view
from playground.views.pictures import drawing_of
from playground.views.progress import describe_service, list_cut_off, list_notes, list_unanswerable
from playground.views.requests import request_outcome
from playground.views.selection import Selection
from playground.views.stage.cards import list_extras
from playground.views.stage.scene import Look, Scene
from tests.helpers import playback, with_workload
from tests.sweeps import sweep

FORMS = {
    "ask": message_forms.ask_form,
    "fire": fault_forms.fire_form,
    "crash": fault_forms.crash_form,
    "recover": fault_forms.recover_form,
    "cut": fault_forms.partition_form,
    "heal": fault_forms.heal_form,
}
COMMANDS = {"run": "run live 8", "undo": "undo"}
WEIGHTS = {"deliver": 8, "run": 4, "ask": 3, "cut": 3, "crash": 2}


def command_for(key, session, selection, pid):
    """Return what a key and then `enter` execute, or None for a key that only shows something."""
    if key == "deliver" and selection.action:
        return spell(session.state, selection.action)
    if key in ("deliver", "drop", "duplicate", "hold"):
        verb = "release" if key == "hold" and selection.flight.held else key
        return f"{verb} {selection.flight.name}"
    if key in FORMS:
        form = FORMS[key](session, {"pid": pid})
        assert not form.problems(form.values())
        return form.spell(form.values())
    return COMMANDS.get(key)


def check_footer(session, selection, offers):
    world = session.world
    narrow = {action.id for action in select_footer_actions(offers, 80)}
    assert ("heal" in narrow) == bool(world.cuts) and ("recover" in narrow) == bool(world.down)
    if Situation(selection).has_message:
        assert {"drop", "duplicate", "forge", "help"} <= narrow
        assert "deliver" in narrow or explain_refusal(selection)
    if not session.state.flights:
        assert not {"drop", "duplicate"} & {action.id for action in offers}
    assert ("undo" in narrow) == (session.state.step > 0)
    could_advance = LiveSchedule(session.properties).next(session.state) is not None
    assert name_enter(selection)[0] or not could_advance
    assert any(action.id == "run" for action in offers) == could_advance
    assert ("run" in narrow) == could_advance or "duplicate" in narrow


def check_panes_agree(session, scene):
    state, views = session.state, {view.pid: view for view in scene.views}
    for picture in session.protocol.pictures:
        table = drawing_of(picture, state.world)
        names = [str(row[0]) for row in table.rows if row] if isinstance(table, Table) else []
        marks_leaders = any(name.endswith(LEADS) for name in names)
        for name in names:
            if view := views.get(name.split(" ")[0]):
                assert not marks_leaders or view.leads == name.endswith(LEADS), (picture.name, name)
                assert not (name.endswith(DOWN) and view.up), (picture.name, name)
    for pid, request in scene.requests.items():
        outcome = request_outcome(request, state)
        sign, text = outcome.sign, outcome.text
        card = [plain_text(entry.cells) for entry in list_extras(scene, views[pid], 500)]
        assert sign == "…" or not any(row.endswith(" waits") for row in card), (text, card)
        for named in re.findall(r"(\w+) is (cut off|down)", text):
            assert views[named[0]].cut == named[1] or not views[named[0]].up, text
    if "cut off" in describe_service(state):
        assert all(scene.name_side(pid) == "cut off" for pid in list_cut_off(state))


def check_labels(scene):
    """A number stays in its whole part."""
    for message in {flight.envelope.message for flight in scene.state.flights.values()}:
        whole = split_label(message)[1]
        for columns in (13, 20, 28):
            content = Labels([])[Payload(message)].fit(columns)[1]
            for part in content.removesuffix("…").split(SEPARATOR):
                bare = re.search(r"(^| )[\d./]+( |$)", part)
                assert not bare or any(each.startswith(part) for each in whole), (content, whole)


def check_outlook(session):
    """A request that is called unanswerable is still unanswered after a live run."""
    state = session.state
    outlook = run_to_end(compute_outlook_from(state, session.properties))
    if doomed := [(each.pid, each.input) for each in list_unanswerable(state, outlook)]:
        session.execute("run live 200")
        waiting = [(each.pid, each.input) for each in session.state.requests if each.pending]
        assert all(each in waiting for each in doomed)


def play_at_random(name, seed, presses):
    random, session = Random(f"{name} {seed}"), with_workload(catalog.load(name))
    selection = Selection(session.state)
    for _ in range(presses):
        selection.follow(session.state)
        selection.find_due(session.properties)
        offers = [a for a in offer_actions(Situation(selection)) if a.footer]
        check_footer(session, selection, offers)
        views = [node_view(pid, None, session.state) for pid in session.world.rules.pids]
        scene = Scene(selection, views, Hues(), Look())
        check_panes_agree(session, scene)
        check_labels(scene)
        keys = [a.id for a in offers if a.id in {*FORMS, *COMMANDS, "deliver", "drop", "duplicate"}]
        keys += ["hold"] if "drop" in keys else []
        keys += ["fire"] if enabled_timers(session.state) else []
        [key] = random.choices(keys, [WEIGHTS.get(key, 1) for key in keys])
        before = session.state
        try:
            session.execute(command_for(key, session, selection, random.choice(views).pid))
        except BadInput as error:  # the form says why, and another choice in it may work
            if key == "ask" and str(error).endswith("is full"):
                continue
            raise
        assert session.state is not before, key
    return session


@pytest.mark.parametrize("name", sweep(catalog.names(), also="group_membership"))
def test_every_offered_key_works_and_the_panes_agree(name):
    play_at_random(name, 0, 25)


@pytest.mark.slow
@pytest.mark.parametrize("name", catalog.names())
def test_longer_free_play_and_its_outlook(name):
    for seed in range(1, 5):
        check_outlook(play_at_random(name, seed, 15 * seed))


def test_a_side_that_can_no_longer_answer_is_not_said_to_answer():
    """The cut-off replica has answered a read, and then lost its lease."""
    lesson = playback(scenarios.find("megastore_cut_off").read_text("utf-8"))
    while not lesson.over:
        lesson.next()
    state, properties = lesson.session.state, lesson.session.properties
    outlook = run_to_end(compute_outlook_from(state, properties))
    notes = [text for text, _ in list_notes(state, outlook)]
    assert notes == ["r3 and c3 are cut off; the majority answers requests"]
    lease_is_over = lesson.session.history.at(state.step - 3)
    assert describe_service(lease_is_over) == "both sides answered requests"
