"""Sizes, options and known bugs, chosen on the screen or with --set."""

import pytest

from playground.catalog import catalog, scenario, scenarios
from playground.catalog.given_settings import flatten_setup
from playground.catalog.settings import read_setup
from playground.cli.opening import open_screen
from playground.folders import data_folder
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume_latest
from playground.text.errors import BadInput
from playground.tui.app import Playground
from playground.tui.forms.setup_form import setup_form
from tests.tui.driver import on_screen, playing, starting


def test_the_form_preserves_the_set_up_of_every_protocol_and_scenario():
    cases = [(name, {}) for name in catalog.names()]
    lessons = [scenario.load(path).scenario for path in scenarios.files().values()]
    for name, setup in [*cases, *((s.protocol, s.setup) for s in lessons if s.setup)]:
        protocol = catalog.load(name)
        if protocol.parameters or protocol.bugs:
            form = setup_form(protocol, setup, {})
            assert not form.problems(form.values()), name
            chosen = read_setup(form.spell(form.values()))
            assert chosen.keys() <= flatten_setup(protocol, setup).keys(), name
            assert protocol.setup(chosen) == protocol.setup(setup), name


@pytest.mark.parametrize(
    ("name", "setup", "why"),
    [
        ("pbft", {"f": 1000}, "more than 50 nodes"),
        ("raft", {"n": 0}, "n must be at least 1"),
        ("raft", {"n": "9" * 30}, "too large"),
        ("raft", {"bug": "forget_vot"}, "did you mean forget_vote"),
        ("px_duel", {"acceptors": 5}, "use --set with consensus/paxos"),
        ("cap_tour", {"n": 5}, "needs a protocol"),
    ],
)
def test_bad_settings_are_refused(name, setup, why):
    with pytest.raises(BadInput, match=why):
        open_screen(name, setup=setup)


def test_settings_apply_without_a_terminal(capsys):
    assert open_screen("paxos", setup={"acceptors": 5}) == 0
    assert "a5" in capsys.readouterr().out


def test_a_set_up_survives_saving_and_resuming(tmp_path):
    opened = OpenSession.open("raft", setup={"n": 5, "bug": "forget_vote", "noop": False})
    opened.session.execute("run fifo 10")
    path = opened.begin_save(str(tmp_path / "five")).finish()
    opened.close()
    assert begin_resume_latest().finish().session.world.nodes == opened.session.world.nodes
    assert scenario.load(path).scenario.setup == opened.session.setup


@on_screen
async def test_a_replaced_run_can_be_continued_from_the_menu():
    async with playing("raft", (80, 24)) as d:
        await d.command("crash p2")
        await d.press("O", "9", "9", "enter")
        assert "more than 50 nodes" in d.text()
        await d.type("4")
        await d.press("enter")
        assert len(d.session.nodes) == 4 and "earlier runs" in d.notices()
        await d.command("setup n=5")  # replaces a run that is not worth keeping
        assert "(n=5)" in d.text()
        await d.press("m")
        await d.type("earlier")
        await d.press("enter")
        assert d.session.world.down == {"p2"}
    assert begin_resume_latest().finish().session.world.down == {"p2"}


@on_screen
async def test_a_run_without_a_journal_is_not_replaced_unannounced():
    data_folder().mkdir(parents=True, exist_ok=True)
    (data_folder() / "journals").write_text("no folder")
    async with playing("raft") as d:
        await d.press("s")
        await d.command("setup n=5")
        assert "would be lost" in d.notices() and len(d.session.nodes) == 3


@on_screen
async def test_the_menu_sets_up_the_highlighted_protocol():
    async with starting(Playground()) as d:
        await d.type("raft")
        await d.press("ctrl+o", "5", "shift+tab", "f", "enter")
        assert d.session.setup == {"n": 5, "bug": "forget_vote"}


@on_screen
async def test_the_screen_names_the_settings_that_a_masked_bug_needs():
    async with playing("raft", (80, 24)) as d:
        await d.press("O", "shift+tab", "right")
        assert "with noop=true; use noop=false." in d.text()
        await d.press("enter")
        fix = ":setup bug=count_old_terms noop=false"
        await d.until(lambda: fix in d.notices())
        await d.command("search states=20")
        await d.until(lambda: "Tried:" in d.text())
        assert f"Completeness with noop=true; use {fix}." in d.text()
        await d.press("escape")
        await d.command(fix[1:])
        await d.press("O")
        assert "cannot violate" not in d.text() + d.notices()
