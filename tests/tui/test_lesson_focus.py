"""The screen shows what a step is about: its lanes, and no alarm about anything else."""

from pathlib import Path

import pytest

from playground.catalog import catalog, comparisons, scenario, scenarios
from playground.player.first_lessons import read_semester
from playground.session.demo import start_free_play
from playground.session.playback.playback import Playback
from playground.session.playback.waivers import list_expected_violations
from playground.teaching.compare.lane_table import fit_title
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.compare import Compare
from playground.views.pictures import draw_state, drawings, stack_pictures
from tests.sweeps import slow_unless
from tests.tui.driver import on_screen, playing, starting

SMALL = (80, 24)

SEMESTER_COMPARISONS = [
    part.play for part in read_semester().course.part if comparisons.exists(part.play)
]


@pytest.mark.parametrize(
    "name", [slow_unless("cap_tour" not in name, name) for name in SEMESTER_COMPARISONS]
)
@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_each_step_shows_its_main_lane(name: str, keys: tuple[str, ...]) -> None:
    lanes = open_comparison(name, 0)
    names = list(lanes.sessions)
    async with starting(Playground(lanes=lanes), SMALL) as d:
        await d.press(*keys)
        seen = 0
        while not lanes.over:
            await d.press("space")
            if lanes.position > seen:
                seen = lanes.position
                for main in lanes.comparison.step[seen - 1].list_subjects(names)[:1]:
                    index = names.index(main)
                    title = fit_title(lanes.lanes[index], SMALL[0])
                    assert f"▶ {index + 1} {title}" in d.text(), seen


@on_screen
async def test_a_lane_that_the_user_selects_stays_until_the_next_step() -> None:
    async with starting(Playground(lanes=open_comparison("cap_tour", 2)), SMALL) as d:
        screen = d.app.screen
        assert isinstance(screen, Compare)
        before = screen.board.chosen
        await d.press("tab", "L", "escape")
        assert screen.board.chosen == before + 1


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_causal_store_is_not_blamed_for_a_stale_read(keys: tuple[str, ...]) -> None:
    async with playing("cs_lost_ring", (120, 40), until=4) as d:
        await d.press(*keys)
        assert d.session.verdicts()["regular"] == "violated"
        assert "not promised, and not kept: Regular Register" in d.text()
        assert "✗" not in d.text() and "✓ Regular" not in d.text()


@on_screen
async def test_a_lesson_about_an_unpromised_property_keeps_its_banner() -> None:
    async with playing("abd_inversion", SMALL, until=99) as d:
        assert "✗ Linearizability is violated" in d.text()


@pytest.mark.parametrize("name", [n for n in scenarios.files() if n.startswith("available/")])
def test_only_expected_or_promised_properties_raise_an_alarm(name: str) -> None:
    playback = Playback(scenario.load(scenarios.find(name)))
    list(playback.play())
    script, session = playback.scenario, playback.session
    tables = [script.end, *(step.expect for step in script.step)]
    expected = list_expected_violations(session.properties, tables)
    model = session.world.rules.model
    promised = {p.name for p in session.properties if session.bug or p.name not in model.gives_up}
    broken = {each.property for each in session.state.broken}
    assert {each.property for each in session.state.list_alarms()} == broken & (expected | promised)
    if broken and not session.state.list_alarms():
        picture = stack_pictures(drawings(session, session.state, session.state), 200)
        assert not any("✗" in plain_text(row) for row in picture)


@on_screen
async def test_a_goal_that_is_given_up_is_not_drawn_as_a_failure() -> None:
    async with playing("gossip_rumor", until=99) as d:
        await d.until(lambda: "(not promised)" in d.text())
        assert all(row.tag != "bad" for row in d.play.verdicts.list_rows())


def test_a_property_that_only_lacks_an_assumption_raises_an_alarm() -> None:
    playback = Playback(scenario.load(scenarios.find("pb_failover")))
    playback.session.execute("suspect p2 p1")
    assert [each.property for each in playback.session.state.list_alarms()] == ["one_primary"]


def test_nothing_is_waived_in_a_run_with_a_bug() -> None:
    for path in scenarios.files().values():
        file = scenario.load(path)
        if "bug" in file.scenario.setup and path.parent.name in ("available", "registers"):
            assert not Playback(file).session.monitor.waived


HASTY_PAXOS = """
from protocols.consensus.paxos import *

class Hasty(BasicProposer):
    def lead(self) -> None:
        self.round += 1
        self.n, self.phase, self.accepts = (self.round, self.pid), "accept", frozenset()
        self.send(Accept(self.n, self.value), to=self.acceptors)
"""

HASTY_LESSON = """
title = "Paxos without phase 1"
protocol = "hasty.py"
setup = { bug = "hasty" }
[[step]]
do = ["ask p1 Propose value=A", "deliver Accept p1>a1,a2", "ask p2 Propose value=B", "finish"]
"""

LISTED = '[model]\ngives_up = ["safe_to_command", "agreement"]\n'


@pytest.mark.parametrize(
    ("tables", "waived"),
    [
        (f'{LISTED}[end]\nvalidity = "holds"', ["safe_to_command"]),
        (LISTED, ["safe_to_command"]),
        (f'{LISTED}[end]\nsafe_to_command = "violated"', ["safe_to_command"]),
        ('[end]\nvalidity = "holds"', []),
    ],
)
def test_a_lesson_with_a_bug_waives_only_the_lemmas_that_it_lists(
    home: Path, tables: str, waived: list[str]
) -> None:
    (home / "hasty.py").write_text(HASTY_PAXOS)
    (home / "lesson.toml").write_text(HASTY_LESSON + tables)
    playback = Playback(scenario.load(home / "lesson.toml"))
    playback.skip()
    state = playback.session.state
    assert [each.property for each in state.broken if each.waived] == waived
    alarms = {each.property for each in state.list_alarms()}
    assert alarms >= {"agreement", "dynamic_uniformity"}


def test_a_demo_waives_a_property_whose_assumption_the_model_lacks() -> None:
    session = start_free_play(catalog.load("eventually_perfect"), {})
    for line in ("advance 10", "fire * Beat", "advance 2", "fire p2 Check of=p1"):
        session.execute(line)
    assert [each.property for each in session.state.broken] == ["accuracy"]
    assert session.state.list_alarms() == []


def test_a_later_alarm_does_not_mark_an_anomaly_that_was_waived() -> None:
    session = start_free_play(catalog.load("causal_store"), {})
    for line in ("ask p1 Put key=x value=A", "ask p2 Get key=x"):
        session.execute(line)
    session.execute("forge Update p1>p2 key=x value=X vt={p1: 1} stamp=(1, p1)")
    session.execute("deliver Update p1>p2 value=X")
    timeline = draw_state(session.protocol.pictures[0], session.state)
    assert session.state.list_alarms()
    assert {bar.mark for _, bars in timeline.lanes for bar in bars} == {"warn"}


def test_a_demo_does_not_waive_what_a_forgery_violates() -> None:
    session = start_free_play(catalog.load("eventually_perfect"), {})
    session.execute("forge Heartbeat p1>p2 incarnation=1 seq=1")
    session.execute("deliver Heartbeat p1>p2 incarnation=1")
    assert [each.property for each in session.state.list_alarms()] == ["accuracy"]


@on_screen
async def test_on_a_low_screen_an_empty_table_leaves_its_rows_to_the_events_of_many_nodes() -> None:
    async with playing("hs_stuck", SMALL, until=2) as d:
        assert "◀ NewView" in d.text() and "slot  1" not in d.text()
