"""Each protocol shows its point within ten seconds of `r`, and the additions are commands."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load, names
from playground.notation.grammar import parse
from playground.protocol.demos import Demo
from playground.session.session import Session
from tests.helpers import ROOT, with_workload
from tests.tui.clock import clock, run_ready_tasks
from tests.tui.driver import Driver, on_screen, playing


async def wait(d: Driver, seconds: int) -> None:
    for _ in range(20 * seconds):
        clock.now += 0.05
        await run_ready_tasks()
    await d.pilot.pause()


def commands(d: Driver) -> list[str]:
    return [str(entry.command) for entry in d.session.transcript]


@pytest.mark.parametrize(
    ("name", "size", "expected"),
    [
        ("chord", (80, 24), ["n0 41-0 ─", "n40 22-40 ◀"]),
        ("cristian", (80, 24), ["105 ± 2", "+1"]),
        ("nakamoto", (120, 40), ["A1 A2 A3 B4 B5"]),
        ("tendermint", (120, 40), ["v1 ★ PROPOSER", "r0 proposer"]),
        ("omega", (120, 40), ["p2 ★ LEADER", "{p1}"]),
    ],
)
@on_screen
async def test_the_point_is_shown_and_the_run_replays(
    name: str, size: tuple[int, int], expected: list[str]
) -> None:
    async with playing(name, size) as d:
        await d.press("r")
        await wait(d, 10)
        assert [text for text in expected if text not in d.text()] == [], d.text()
        again = Session(load(name))
        for line in commands(d):
            again.execute(line)
        assert again.world == d.session.world


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
@on_screen
async def test_ten_seconds_reach_the_goals_and_every_cue(name: str) -> None:
    demo = getattr(load(name).module, "demo", Demo())
    async with playing(name) as d:
        await d.press("r")
        await wait(d, 10)
        assert {str(parse(cue)) for cue in demo.cues.values()} <= {*commands(d)}
        assert not d.session.outside()
        states = map(d.session.history.at, range(max(demo.cues, default=-1) + 1, d.step + 1))
        # A run pauses when it violates a property that its protocol gives up.
        assert any(map(d.session.reached, states)) or d.session.world.rules.model.gives_up


def test_run_live_ignores_the_demo() -> None:
    cristian, nakamoto = with_workload(load("cristian")), with_workload(load("nakamoto"))
    assert (len(cristian.execute("run live 99")), len(nakamoto.execute("run live 99"))) == (2, 14)


@pytest.mark.parametrize(("first", "crashes"), [((), True), (("enter",), False)])
@on_screen
async def test_a_cue_is_announced_unless_the_user_has_intervened(
    first: tuple[str, ...], crashes: bool
) -> None:
    async with playing("heartbeat") as d:
        await d.press(*first, "r")
        await wait(d, 2)
        assert d.step > 7 and bool(d.session.world.down) == crashes
        assert ("the demo adds “crash p3”" in d.notices()) == crashes


@on_screen
async def test_a_cue_that_does_not_apply_is_skipped() -> None:
    source = (ROOT / "protocols/detectors/heartbeat.py").read_text()
    Path("mine.py").write_text(source.replace('"crash p3"', '"crash p9"'))
    async with playing("mine.py") as d:
        await d.press("r")
        await wait(d, 2)
        assert d.step > 7 and "the demo skips “crash p9”" in d.notices()


@on_screen
async def test_both_sides_of_a_partition_keep_mining() -> None:
    async with playing("nakamoto") as d:
        await d.command("run live 20")
        await d.command("cut {a,shop} | {b,c}")
        await d.press("plus", "r")
        await wait(d, 3)
        a, b = (d.session.world.nodes[pid].chain for pid in "ab")
        assert min(len(a), len(b)) > 2 and a[2] != b[2]


@pytest.mark.parametrize(
    ("name", "before", "proposed"),
    [
        ("nakamoto", ["ask b Mine"] * 2, "ask a Pay coin=y payee=shop"),
        (
            "nakamoto",
            ["ask b Mine", "ask b Mine", "ask a Pay coin=y payee=shop"],
            "ask a Pay coin=z payee=shop",
        ),
        ("to_broadcast", [], "ask p3 Broadcast m=c"),
        ("raft_joint", ["run live 90"], "ask p4 Submit command=B"),
        ("raft", ["run live 30", "cut {p1} | {p2,p3}"], "ask p3 Submit command=C"),
    ],
)
@on_screen
async def test_the_request_form_proposes_something_new_that_can_succeed(
    name: str, before: list[str], proposed: str
) -> None:
    async with playing(name) as d:
        for line in before:
            await d.command(line)
        await d.press("a", "enter")
        assert commands(d)[-1] == proposed
