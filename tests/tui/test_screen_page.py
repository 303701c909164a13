"""The steps of the README and of the pages about the screen lead to what they describe."""

import pytest

from docs.generate.pictures import REFUSAL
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
            ("enter enter enter enter", "c aborts on its timeout: it has no vote from p2"),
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
        [
            ("C down down right", "RETREAT"),
            ("enter F", "decides ATTACK as c's order, by a majority of 2 to 1"),
        ],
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


def read_page(path: str) -> str:
    """Return the words of a page as one line."""
    return " ".join((ROOT / path).read_text(encoding="utf-8").split())


@pytest.mark.parametrize("task", TASKS)
@on_screen
async def test_the_steps_of_a_task_show_what_the_page_says(task: str) -> None:
    await follow_steps("docs/screen.md", *TASKS[task])


@on_screen
async def test_the_readme_quotes_the_reasons_of_the_duel_and_of_the_experiment() -> None:
    await follow_steps("README.md", "consensus/px_duel", [("enter", f"{REFUSAL}.")])
    keys = "enter " * 5 + "x c enter" + " enter" * 3
    denial = "p3 denies p2 its vote: p2 reports a log behind its own"
    await follow_steps("README.md", "replication/raft", [(keys, denial)])


@on_screen
async def test_the_stages_page_quotes_the_reason_of_a_round() -> None:
    shared = "Each of l1,l2,l3 decides ATTACK as c's order, by a majority of 2 to 1."
    await follow_steps("docs/stage.md", "synchronous/om", [("C down down right enter F", shared)])


@on_screen
async def test_the_sample_lecture_shows_a_reason_and_survives_a_crash() -> None:
    preview = f"If it arrives, {REFUSAL}."
    assert preview in read_page("docs/teaching.md") and preview in read_page("docs/stage.md")
    async with playing("consensus/px_duel", (100, 30), until=None) as driver:
        await driver.press("L")
        script = driver.text()
        await driver.press("down")
        assert preview in driver.text()
        await driver.click("a1")
        await driver.press("c", "space")
        assert {*driver.session.world.down} == {"a1"}
        await driver.until(lambda: 'Reached: "Value chosen"' in driver.text())
        await driver.press("pageup")
        assert driver.text() == script


async def follow_steps(path: str, name: str, steps: list[Step]) -> None:
    """Play a page's steps in a scenario or protocol, and check what each of them shows."""
    page = read_page(path)
    async with playing(name, (80, 24), until=None) as driver:
        for keys, shown in steps:
            if keys.startswith(":"):
                assert keys.removeprefix(":") in page
                await driver.command(keys.removeprefix(":"))
            else:
                await driver.press(*keys.split())
            await driver.until(lambda shown=shown: shown in driver.text())
            assert shown in page
