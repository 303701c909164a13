"""The screen survives any keys, dialogs and resizes, and its state always matches its history."""

from collections.abc import Iterable
from itertools import groupby
from random import Random

import pytest

from playground.catalog.protocol_index import names
from playground.player.actions import LECTURE_ACTIONS, PLAY_ACTIONS
from tests.sweeps import is_core, pick_core
from tests.tui.driver import DUEL, Driver, on_screen, playing

like_a_terminal = pytest.mark.usefixtures("valence", "every_frame")

LEAVING = {"q", "ctrl+q", "m", "N", "ctrl+s", "w", "ctrl+p"}
"""Keys that end the session, write files, or open Textual's palette."""

MORE = ("up", "down", "left", "right", "tab", "shift+tab", "home", "end", "escape", "enter", "A",
        "1", "5", "comma", "equals_sign", "left_curly_bracket")  # fmt: skip

KEYS = sorted(
    {k for a in (*PLAY_ACTIONS, *LECTURE_ACTIONS) for k in a.keys.split(",")} - LEAVING | set(MORE)
)

SIZES = ((120, 40), (80, 24), (200, 60), (40, 12))

Gesture = str | tuple[int, int]
"""A key, or a new terminal size."""

GESTURES: tuple[Gesture, ...] = (*KEYS, *SIZES)


async def survives(d: Driver, gestures: list[Gesture]) -> None:
    for _, alike in groupby(gestures, key=type):
        together = list(alike)
        await d.pilot.press(*(key for key in together if isinstance(key, str)))
        for size in together:
            if isinstance(size, tuple):
                await d.pilot.resize_terminal(*size)
    await d.pilot.pause()
    assert_sound(d, gestures)


def assert_sound(d: Driver, gestures: object) -> None:
    assert d.app.is_running and not d.app.report.count, gestures
    state, history = d.session.state, d.session.history
    assert history.at(state.step) == state
    assert 0 <= state.step <= history.branch.tip


async def survives_random_keys(name: str, count: int) -> None:
    random = Random(f"{name} {count}")
    async with playing(name, random.choice(SIZES)) as d:
        await survives(d, random.choices(GESTURES, k=count))


@pytest.mark.parametrize("name", pick_core(names()))
@like_a_terminal
@on_screen
async def test_random_keys_do_not_crash_the_screen(name: str) -> None:
    await survives_random_keys(name, 10)


@pytest.mark.slow
@pytest.mark.parametrize("name", [DUEL, *names()])
@like_a_terminal
@on_screen
async def test_many_random_keys_do_not_crash_the_screen_of_any_protocol(name: str) -> None:
    await survives_random_keys(name, 200 if is_core(name) else 50)


# ---- every dialog, after messages were tampered with

DIALOGS = ("C", "e", "f", "y", "a", "t", "c", "v", "p", "P", "R", "n", "K", "z", "g", "b", "T", "D",
           "o", "X", "exclamation_mark", "question_mark", "ctrl+o", "w", "equals_sign")  # fmt: skip
"""The keys of the dialogs that act on the session itself."""

LAST_DIALOGS = ("S", "I", "O")
"""The keys of the dialogs that start a process, or replace the session."""

MOVES = ("right", "right", "left", "down", "down", "up", "tab", "space")
"""The keys that change what a dialog would do."""

MAX_IDLE_STEPS = 12
"""The steps within which a protocol with messages sends one."""


class Tamperer:
    """A user who tampers with messages and tries dialogs. A failure shows the `keys` so far."""

    def __init__(self, d: Driver, seed: str) -> None:
        self.d = d
        self.random = Random(seed)
        self.keys: list[str] = []

    async def press(self, *keys: str) -> None:
        self.keys += keys
        await self.d.pilot.press(*keys)
        if self.d.where == "Menu":  # the help offers it
            await self.d.press("escape")
        assert_sound(self.d, " ".join(self.keys))

    async def confirm(self, key: str, moves: int) -> bool:
        """Open a dialog, make some moves in it and confirm it. Return whether it opened."""
        await self.press(key)
        opened = self.d.app.screen.is_modal
        if opened:
            await self.press(*self.random.choices(MOVES, k=moves))
            self.d.text()  # draws it
            await self.press("enter")
        await self.return_to_session()
        return opened

    async def return_to_session(self) -> None:
        """Close a dialog that has refused its values, and whatever its choice has opened."""
        while len(self.d.app.screen_stack) > 1:
            await self.press("m" if self.d.where == "Play" else "escape")
        await self.press("escape")
        self.d.text()

    async def find_message(self) -> None:
        """Take steps, or submit requests if the nodes are idle, until a message is selected."""
        for _ in range(MAX_IDLE_STEPS):
            if self.d.play.selection.flight is not None:
                return
            step = self.d.step
            await self.press("s")
            if self.d.step == step:
                await self.confirm("a", moves=3)

    async def tamper(self, moves: int) -> None:
        """Edit, forge and duplicate a message, and deliver each."""
        for key in ("e", "f", "d"):
            await self.find_message()
            await self.confirm(key, moves)
            await self.press("enter")
            await self.return_to_session()

    async def try_dialogs(self, keys: Iterable[str], moves: int) -> set[str]:
        """Confirm each dialog in the current state, and return the keys that opened one."""
        opened, step = set(), self.d.step
        for key in keys:
            if await self.confirm(key, moves):
                opened.add(key)
            if self.d.step > step:  # or a run to the end would leave no message to the others
                await self.press("U")
        return opened


@pytest.mark.usefixtures("few_attacks")
@pytest.mark.parametrize("name", pick_core(names(), also="bayou paxos_commit token_mutex"))
@on_screen
async def test_dialogs_can_be_confirmed_after_tampering(name: str) -> None:
    """Try every dialog in Paxos; elsewhere, to save time, the traitor console and one other."""
    async with playing(name) as d:
        user = Tamperer(d, name)
        await user.tamper(moves=0)
        keys = DIALOGS if name == "consensus/paxos" else ("C", user.random.choice(DIALOGS[1:]))
        assert "C" in await user.try_dialogs(keys, moves=1)


@pytest.mark.usefixtures("few_attacks")
@pytest.mark.slow
@pytest.mark.parametrize("name", names())
@on_screen
async def test_the_dialogs_of_any_protocol_can_be_confirmed_after_tampering(name: str) -> None:
    """Try every dialog in a core protocol, and a quarter of them in each other one."""
    async with playing(name, Random(name).choice(SIZES[:2])) as d:
        user = Tamperer(d, name)
        await user.tamper(moves=0)
        done = {event.verb for event in d.session.past(range(1, d.step + 1))}
        assert "duplicate" in done or name == "detectors/scripted"  # which has no messages
        await user.press(*["s"] * user.random.randrange(8))
        if is_core(name):
            await user.tamper(moves=3)
        for view in ("tab", "L"):  # the details, and a lecture
            await user.press(view)
            d.text()
            await user.press(view)
        keys = [
            key
            for key in (*DIALOGS, *LAST_DIALOGS)
            if is_core(name) or key in ("C", "O") or user.random.random() < 1 / 4
        ]
        assert {"C", "O"} <= await user.try_dialogs(keys, moves=2)


@on_screen
async def test_no_other_key_opens_a_dialog() -> None:
    keys = {action.keys.split(",")[0] for action in PLAY_ACTIONS}
    async with playing("paxos") as d:
        user = Tamperer(d, "")
        for key in sorted(keys - LEAVING - {*DIALOGS, *LAST_DIALOGS}):
            await user.press(key)
            assert not d.app.screen.is_modal, key
            await user.return_to_session()
