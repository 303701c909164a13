"""The numbered steps of docs/screen.md lead to the screens that it describes."""

import pytest

from tests.helpers import ROOT
from tests.tui.driver import on_screen, playing

Step = tuple[str, str]
"""Keys, or a command after a colon, and a text that both the screen and the page then have."""

TASKS: dict[str, tuple[str, list[Step]]] = {
    "follow the script": (
        "commit/tpc_happy",
        [
            ("", "0 of 7"),
            ("space space space space", "When is the transaction committed?"),
            ("2 x", "off script"),
            ("B", "When is the transaction committed?"),
        ],
    ),
    "undo and branch": (
        "consensus/paxos",
        [("enter x", "event 3"), ("u", "event 2 of 3"), ("enter T", "branch")],
    ),
    "choose sizes": ("consensus/paxos", [("O tab 5 enter", "Paxos (acceptors=5)")]),
    "break a protocol": (
        "consensus/px_duel",
        [
            (":deliver Accept p2>a1,a2", "chosen"),
            ("f", "Fake Decide X"),
            ("enter enter", "Agreement is violated"),
            ("", "Not a bug"),
        ],
    ),
    "play a traitor": (
        "synchronous/om",
        [("C down down right", "RETREAT"), ("enter F", "Decided ATTACK")],
    ),
    "solve a challenge": (
        "challenges/one_forged_yes",
        [
            (":deliver Request p1>p2", "par"),
            (":deliver Reply p2>p1", "par"),
            (":forge Reply p1>p2 time=1", "par"),
            ("enter", "Solved in 3 moves"),
        ],
    ),
}


@pytest.mark.parametrize("task", TASKS)
@on_screen
async def test_the_steps_of_a_task_show_what_the_page_says(task: str) -> None:
    page = " ".join((ROOT / "docs/screen.md").read_text(encoding="utf-8").split())
    name, steps = TASKS[task]
    async with playing(name, (80, 24), until=None) as driver:
        for keys, shown in steps:
            if keys.startswith(":"):
                assert keys.removeprefix(":") in page
                await driver.command(keys.removeprefix(":"))
            else:
                await driver.press(*keys.split())
            await driver.until(lambda shown=shown: shown in driver.text())
            assert shown in page
