"""A challenge names its hints, and their key never leaves it."""

from pathlib import Path

import pytest

from tests.tui.driver import contents, on_screen, starting

CHALLENGE = """
title = "Again"
protocol = "consensus/paxos"
[[step]]
say = "Make p1 start a second round."
do = ["ask p1 Propose value=A", "ask p2 Propose value=B"]
[[step]]
say = "Hint: first."
[[step]]
say = "Hint: second."
[challenge]
goal = "way p1.round == 2 crashes=0 timers=1"
par = 4
"""


def write_course(folder: Path, challenge: str) -> Path:
    (folder / "again.toml").write_text(challenge)
    parts = "".join(f'[[part]]\nminutes = 1\nplay = "{n}"\n' for n in ("again.toml", "px_happy"))
    (folder / "course.toml").write_text(f'title = "C"\n{parts}')
    return folder / "course.toml"


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_the_key_counts_the_hints_down_and_stays(home: Path, keys: tuple[str, ...]) -> None:
    async with starting(contents(write_course(home, CHALLENGE)), (80, 24)) as d:
        await d.press("enter", *keys)
        assert "2 hints left" in d.text() and "space hint" in d.text()
        await d.press("space")
        assert "Hint: first." in d.text() and "1 hint left" in d.text()
        await d.press("space")
        assert "no hints left" in d.text() and "space hint" not in d.text()
        step = d.step
        await d.press("space", "space")
        assert "Again" in d.text() and d.step == step
        assert "there are no more hints; N opens the next lesson" in d.notices()
        await d.press("N")
        assert "Paxos: the normal case" in d.text()


@on_screen
async def test_hints_outlast_the_players_moves_and_par_is_explained(home: Path) -> None:
    async with starting(contents(write_course(home, CHALLENGE))) as d:
        await d.press("enter", "enter", "space")
        assert "Hint: first." in d.text() and "1 hint left" in d.text()
        assert "par 4 (fewest known)" in d.text()


@on_screen
async def test_a_challenge_without_hints_offers_none(home: Path) -> None:
    bare = "\n".join(CHALLENGE.replace('[[step]]\nsay = "Hint', '# "').splitlines())
    async with starting(contents(write_course(home, bare))) as d:
        await d.press("enter")
        assert "hint" not in d.text()
        await d.press("space")
        assert "Again" in d.text() and "this challenge has no hints" in d.notices()
