"""Snapshots of the screen at three sizes, and in the light theme.

After an intended change, update the snapshots and check them in a browser:

    make test ARGS="-n 0 --snapshot-update tests/tui/test_pictures.py"

If a snapshot differs, snapshot_report.html overlays both versions.
"""

from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

import pytest
from textual.pilot import Pilot
from textual.widgets import Input

from playground.catalog import comparisons
from playground.children import frame_message
from playground.config import Config
from playground.player.open_session import OpenSession
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from playground.tui.background import idle_verdicts
from playground.tui.screens import menu
from playground.tui.search_job import SearchTask, SearchUpdate
from playground.tui.worker import ChildWorker
from tests.tui.driver import DUEL, Driver

FOLDER = Path(__file__).with_name("__snapshots__")
LIMIT = 4_000_000
"""The limit in bytes for all snapshots, which every clone downloads."""

SIZES = ((80, 24), (120, 40), (200, 60))
DARK, LIGHT = "playground", "playground-light"


class Scene(NamedTuple):
    """A screen to capture. A key that starts with ":" is a typed command.

    `keys` are pressed first, then the test waits for the text `shows`, which may come from another
    process, and then presses the keys `last`.
    """

    opens: str
    keys: tuple[str, ...]
    shows: str = ""
    last: tuple[str, ...] = ()
    sizes: tuple[tuple[int, int], ...] = SIZES

    def app(self, theme: str) -> Playground:
        config = Config(theme=theme)
        if not self.opens:
            return Playground(config=config)
        if comparisons.exists(self.opens):
            return Playground(config=config, lanes=SideBySide(comparisons.find(self.opens)))
        return Playground(config=config, opened=OpenSession.open(self.opens, until=0))

    async def play(self, d: Driver) -> None:
        await self._press(d, self.keys)
        await d.until(lambda: self.shows in d.text())
        await self._press(d, self.last)
        await d.pass_time(1)  # the verdicts that are computed when idle
        for field in d.app.screen.query(Input):
            field.cursor_blink = False

    async def _press(self, d: Driver, keys: Iterable[str]) -> None:
        for key in keys:
            await (d.command(key[1:]) if key.startswith(":") else d.press(key))


STARTED = ("space", "space", "enter")
BROKEN = (
    *("space",) * 5,
    ":deliver Accept p2>a1,a2",
    ":forge Accept p1>a1,a2 n=(9,p1) value=A",
    ":deliver Accept p1>a1,a2 n=(9,p1)",
)
BRANCHED = (
    *STARTED,
    *(":bookmark both_lead", "enter", "enter", ":goto both_lead"),
    *(":drop m8", "enter", ":bookmark lost", ":goto both_lead", ":crash a2"),
)
SMALL, MIDDLE = SIZES[:1], SIZES[1:2]

SCENES = {
    "menu": Scene("", tuple("duel"), "The first screen:", sizes=SIZES[1:]),
    "shelf": Scene("", tuple("duel"), "↓ more", sizes=SMALL),
    "duel": Scene(DUEL, STARTED),
    "node": Scene(DUEL, STARTED, last=("1",), sizes=SMALL),
    "details": Scene(DUEL, (*STARTED, "tab"), "valent", sizes=(*SMALL, *MIDDLE)),
    "partition": Scene(
        "raft", (":run live 20", ":cut {p1} | {p2,p3}", ":run live 30"), sizes=MIDDLE
    ),
    "inboxes": Scene("dynamo", (":run live 4",), sizes=SMALL),
    "diagram": Scene(DUEL, STARTED, last=("3",), sizes=SMALL),
    "forge": Scene(DUEL, (*STARTED, "f"), "Attacks", sizes=MIDDLE),
    "console": Scene("synchronous/om", ("C", "right"), "would", sizes=(*SMALL, *MIDDLE)),
    "lecture": Scene(DUEL, STARTED[:2], last=("L", "space")),
    "broken": Scene(DUEL, BROKEN, "is violated", sizes=(*SMALL, *MIDDLE)),
    "causes": Scene(DUEL, BROKEN, "is violated", last=("3", "M", *("up",) * 8), sizes=MIDDLE),
    "history": Scene(DUEL, BRANCHED, last=("T", "down"), sizes=MIDDLE),
    "traitor": Scene("synchronous/om1_n4_commander", ("space",) * 7, sizes=MIDDLE),
    "lanes": Scene("compare/cap_tour", ("space",) * 12, "unavailable", sizes=MIDDLE),
}
PICTURES = [
    pytest.param(
        scene,
        size,
        theme,
        id=f"{name}-{size[0]}x{size[1]}-{theme}",
    )
    for name, scene in SCENES.items()
    for size in scene.sizes
    for theme in (DARK, LIGHT)
    if theme == DARK or (name in ("duel", "broken", "menu") and size in MIDDLE)
]


@pytest.fixture(autouse=True)
def plain_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    """Ignore the terminal settings of the environment."""
    for name in ("NO_COLOR", "TEXTUAL_THEME"):
        monkeypatch.delenv(name, raising=False)


@pytest.fixture(autouse=True)
def whole_verdicts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Compute the verdicts in one slice, since the number of slices depends on the machine."""
    monkeypatch.setattr(idle_verdicts, "SLICE_SECONDS", 3600)


IN_THE_MENU = {
    "commit/two_phase_commit", "commit/tpc_block", "consensus/paxos", "consensus/px_duel",
    "consensus/px_duel_ends", "consensus/omega_consensus", "consensus/omega_stabilises",
    "consensus/synod_duel", "compare/cap_tour", "compare/paxos_duel_vs_omega",
}  # fmt: skip


@pytest.fixture(autouse=True)
def the_same_menu(monkeypatch: pytest.MonkeyPatch) -> None:
    """Restrict the menu to fixed entries, so that new protocols do not change the snapshots."""
    known = menu.all_entries
    monkeypatch.setattr(menu, "all_entries", lambda: [b for b in known() if b.name in IN_THE_MENU])


_answers: dict[bytes, SearchUpdate] = {}


@pytest.fixture(autouse=True)
def found_out_once(valence: None, monkeypatch: pytest.MonkeyPatch) -> None:
    """Cache the valence, which is the same at every size and in every theme."""
    ask = ChildWorker.ask

    async def remembered(worker: ChildWorker, request: SearchTask) -> SearchUpdate:
        question = frame_message(request)
        if question not in _answers:
            _answers[question] = await ask(worker, request)
        return _answers[question]

    monkeypatch.setattr(ChildWorker, "ask", remembered)


@pytest.mark.parametrize(("scene", "size", "theme"), PICTURES)
def test_looks_as_it_did(
    scene: Scene, size: tuple[int, int], theme: str, snap_compare: Callable[..., bool]
) -> None:
    app = scene.app(theme)
    app.animation_level = "none"

    async def play(pilot: Pilot[int]) -> None:
        await pilot.pause()
        await scene.play(Driver(app, pilot))

    try:
        assert snap_compare(app, terminal_size=size, run_before=play), "see snapshot_report.html"
    finally:
        if app.opened is not None:
            app.opened.close()


def test_each_picture_is_of_a_scene_and_all_are_small(pytestconfig: pytest.Config) -> None:
    if pytestconfig.getoption("update_snapshots"):
        pytest.skip("they are written after the last test")
    kept = list(FOLDER.glob("*/*"))
    assert {path.name for path in kept} == {
        f"test_looks_as_it_did[{picture.id}].svg" for picture in PICTURES
    }
    assert sum(path.stat().st_size for path in kept) < LIMIT
