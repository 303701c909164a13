"""Which keys the footer and the help offer, and where the detector's classes are shown."""

from itertools import product

import pytest

from playground.catalog import catalog
from playground.player.actions import PLAY_ACTIONS
from playground.player.open_session import OpenSession
from playground.session.session import Session
from playground.text.styled_text import plain_text, width
from playground.tui.dialogs.help_pages import help_page
from playground.tui.keys import keymap
from playground.tui.keys.footer import select_dozen, select_footer_actions
from playground.tui.keys.offers import Situation, offer_actions, offer_lane_actions
from playground.tui.widgets.bars import MIN_COLUMNS
from playground.views.selection import Selection
from tests.helpers import played
from tests.sweeps import sweep
from tests.tui.driver import DUEL, on_screen, playing

MESSAGE_KEYS = {"deliver", "drop", "duplicate", "forge"}
FAULTS = [
    ("drop m1",),
    ("duplicate m1",),
    ("forge Decide p1>a1 value=X",),
    ("cut p2>a3",),
    ("crash p2",),
    ("cut p2>a3", "crash p2"),
]
RIVALS = [
    {"next", "wave", "step"},
    {"run", "until", "finish", "random"},
    {"undo", "undo_all", "again"},
    {"details", "whole_queue"},
]
"""Keys that do the same thing in a newcomer's eyes."""

ENTER_RIVALS = {"submit": "ask", "fire": "fire", "next round": "tick", "advance": "advance"}
FLAGS = ("script", "challenge", "running", "failed", "edited", "diverged", "ran", "covered")
WIDTHS = (40, MIN_COLUMNS, 70, 80, 100, 120, 160, 250)


def list_situations(session):
    selection = Selection(session.state)
    selection.find_due(session.properties)
    for values in product([False, True], repeat=len(FLAGS)):
        yield Situation(selection, has_rules=True, **dict(zip(FLAGS, values, strict=True)))


def list_shown(offers, columns):
    """Return the ids in a footer of this width, after checking the rules for every footer."""
    shown = select_footer_actions(offers, columns + 1)
    ids = {action.id for action in shown}
    assert len(ids - {"details"}) <= 12
    assert width("  ".join(f"{action.key} {action.label}" for action in shown)) <= columns
    assert all(len(ids & rivals) <= 1 for rivals in RIVALS), ids
    assert not ids & {ENTER_RIVALS.get(action.label) for action in shown if action.id == "deliver"}
    return ids


def check_help(actions, offers):
    """The help begins with the other screens, and then with all keys of the footer."""
    dozen = select_dozen(offers)
    heading, *rows = (plain_text(item.text).split() for item in help_page(actions, offers)[:17])
    wanted = {a.key for a in offers if a in dozen or (a.id in ("cut", "details") and a.footer)}
    wanted |= {a.key for a in actions if a.id in ("lecture", "menu")}
    first_keys = {row[0] for row in rows[: len(wanted)]}
    assert heading[0] == "Main" and len(dozen) <= 12
    assert first_keys == wanted
    assert first_keys >= {action.key for action in select_footer_actions(offers, 250)}


@pytest.mark.parametrize("fault", FAULTS)
def test_after_a_fault_every_footer_offers_undo_why_and_the_way_out_of_the_details(fault):
    session = played("paxos", "ask p1 Propose value=A", *fault)
    for situation in list_situations(session):
        offers = offer_actions(situation)
        wanted = {"why": situation.failed, "whole_queue": situation.covered}
        for columns in WIDTHS:
            shown = list_shown(offers, columns)
            if situation.has_message and not situation.follows_script and columns < 80:
                assert "help" in shown  # the message's keys come first
                continue
            assert shown >= {"help", *filter(wanted.get, wanted)} and shown & {"undo", "undo_all"}


@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("diverged", [False, True])
def test_80_columns_hold_the_main_keys_and_every_remedy(fault, diverged):
    session = played("paxos", "ask p1 Propose value=A", *fault)
    selection = Selection(session.state)
    situation = Situation(selection, failed=True, off_script=diverged, diverged=diverged)
    remedies = {"heal": session.world.cuts, "recover": session.world.down}
    shown = list_shown(offer_actions(situation), 80)
    # There is room for two of these: the way back to the script, the remedies, and then `run`.
    others = ["return"] if diverged else []
    others += [*filter(remedies.get, remedies), "run"]
    assert shown >= {*MESSAGE_KEYS, "why", "undo", *others[:2]}


@pytest.mark.parametrize("faults", [(), ("crash r3",), ("crash r3", "cut r1>r2")])
def test_free_play_always_offers_the_keys_for_the_selected_message(faults):
    session = OpenSession.open("pbft").session
    for fault in faults:
        session.execute(fault)
    for situation in list_situations(session):
        if not (situation.running or situation.follows_script or situation.challenge):
            for columns in (MIN_COLUMNS, 80):
                assert list_shown(offer_actions(situation), columns) >= MESSAGE_KEYS


@pytest.mark.parametrize("name", ["raft", "om", "lease_service", "pbft"])
def test_no_model_gets_more_than_a_dozen_keys_or_two_for_one_thing(name):
    session = Session(catalog.load(name))
    for situation in list_situations(session):
        assert "help" in list_shown(offer_actions(situation), 250)
    for situation in list(list_situations(session))[::19]:
        check_help(PLAY_ACTIONS, offer_actions(situation))


def test_the_help_begins_with_the_main_keys_even_while_they_can_do_nothing():
    session = Session(catalog.load("raft"))
    dozen = select_dozen(offer_actions(Situation(Selection(session.state))))
    assert {action.id for action in dozen} >= {*MESSAGE_KEYS, "run", "why", "undo"}


def test_the_other_screens_keep_the_same_rules():
    _, menu, _, comparison, course = keymap.SCREENS
    screens = [(menu, menu), (course, course)]
    for continues, midway, diverged in product([False, True], repeat=3):
        screens.append((comparison, offer_lane_actions(continues, midway, diverged, "", True)))
    for actions, offers in screens:
        check_help(actions, offers)
        assert all(list_shown(offers, columns) for columns in WIDTHS)
        assert "help" in list_shown(offers, 80)


@on_screen
async def test_off_the_script_the_footer_offers_undo_and_the_way_back() -> None:
    async with playing(DUEL, (80, 24), until=None) as d:
        assert "J from start" in d.pane("keys") and "undo" not in d.pane("keys")
        await d.press("x")
        assert "B returns to it" in d.pane("story")
        assert all(key in d.pane("keys") for key in ("B back", "x drop", "r run", "u undo"))
        await d.press("L")
        assert all(key in d.pane("keys") for key in ("B ", "r run", "u undo"))
        await d.press("escape", "B", "space")
        assert "space next  enter deliver  x drop  d dup  f forge" in d.pane("keys")
        assert "= rules" in d.pane("keys")


@pytest.mark.parametrize("name", [DUEL, "om1_n4_commander", "paxos"])
@on_screen
async def test_a_footer_with_room_offers_the_details(name) -> None:
    async with playing(name, until=None) as d:
        assert "  tab " in d.pane("keys")


@on_screen
async def test_the_footer_alone_leads_through_a_loss_a_run_and_back() -> None:
    async with playing("paxos", (80, 24)) as d:
        await d.click("x drop")
        await d.click("r run")
        await d.until(lambda: d.step > 5)
        await d.click("r pause")
        await d.click("U undo all")
        assert d.session.last().command.startswith("drop")
        await d.click("u undo")
        assert len(d.session.state.flights) == 3


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_free_play_classifies_only_a_detector_that_runs_by_itself(name):
    opened = OpenSession(Session(catalog.load(name)), None, None)
    has_no_class = name == "detectors/recovery_notice"  # it gives up completeness
    assert opened.is_about_detectors == (name.startswith("detectors/") and not has_no_class)


@pytest.mark.parametrize(("name", "key"), [("paxos", "c crash"), ("om", "C traitor")])
@on_screen
async def test_free_play_offers_undo_and_the_fault_of_its_model(name: str, key: str) -> None:
    async with playing(name, (80, 24)) as d:
        await d.press("enter")
        assert "c crash" in d.pane("keys")
        for pressed in ("enter", "x"):
            await d.press(pressed)
            assert key in d.pane("keys") and "u undo" in d.pane("keys")
