"""Given logs are legible on the screen, and survive all that a session can go through."""

import re
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.settings import read_setup
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume
from playground.tui.forms.setup_form import setup_form
from tests.tui.driver import Driver, on_screen, playing
from tests.tui.saving import save

FIGURE_7 = {
    "p1": "1 1 1 4 4 5 5 6 6 6",
    "p2": "1 1 1 4 4 5 5 6 6",
    "p3": "1 1 1 4",
    "p4": "1 1 1 4 4 5 5 6 6 6 6",
    "p5": "1 1 1 4 4 5 5 6 6 6 7 7",
    "p6": "1 1 1 4 4 4 4",
    "p7": "1 1 1 2 2 2 3 3 3 3 3",
}


def read_logs(d: Driver) -> dict[str, str]:
    rows = re.findall(r"(p\d)(?: leads)? +(.*)", d.pane("picture").replace("▸", " "))
    return {pid: " ".join(log.split()) for pid, log in rows}


def write_without_script() -> str:
    Path("logs.toml").write_text(scenarios.find("rf_figure7").read_text().partition("[[step]]")[0])
    return "logs.toml"


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@on_screen
async def test_figure_7_is_whole_at_the_start_and_at_its_question(size):
    async with playing("rf_figure7", size) as d:
        assert read_logs(d) == FIGURE_7 and "Filled in: voted_for" in d.text()
        await d.press("space", "space")
        assert d.play.narrator.open and read_logs(d) == FIGURE_7
        await d.press("o")
        assert "voted_for = p1 at" in d.text()


@on_screen
async def test_a_given_leader_repairs_the_logs_in_a_live_run_and_they_still_fit():
    async with playing(write_without_script(), (80, 24)) as d:
        assert read_logs(d) == FIGURE_7
        for line in ("ask p1 Submit command=A", "ask p1 Submit command=B", "run live 250"):
            await d.command(line)
        repaired = " ".join(f"{each}✓" for each in [*FIGURE_7["p1"].split(), "A₈", "B₈"])
        assert read_logs(d) == dict.fromkeys(FIGURE_7, repaired)


def test_a_given_state_is_saved_and_resumed():
    opened = OpenSession.open(write_without_script())
    opened.session.execute("run live 20")
    reopened = OpenSession.open(save(opened, "mine"), 1)
    assert reopened.session.world == opened.session.world
    free = OpenSession.set_up(opened.session.protocol, "setup 'p1.log=1 2' p2.log=1")
    free.session.execute("step")
    free.close()
    resuming = begin_resume(free.journal.path)
    resuming.run_for(float("inf"))
    assert OpenSession.from_journal(resuming).session.world == free.session.world


@pytest.mark.parametrize(
    ("name", "setup"),
    [
        ("raft", {"p1": {"log": [1, 2], "term": 3}, "p2": {"log": ""}, "p3.log": 1}),
        ("paxos", {"a1": {"accepted": "7.1 X"}, "a2": {"promised": 8}}),
    ],
)
def test_the_set_up_form_keeps_given_states(name, setup):
    protocol = OpenSession.open(name).session.protocol
    form = setup_form(protocol, setup, {})
    again = read_setup(form.spell({field.key: field.value for field in form.fields}))
    assert protocol.setup(again) == protocol.setup(setup)
