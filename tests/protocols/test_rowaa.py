"""Facts about read one, write all available: what it costs, and when it holds."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.core import Ask
from playground.protocol import Input, upon
from playground.protocol.registers import Read, Returned, Write, Written
from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from protocols.available import rowaa
from tests.checking.model_checker.plain import Faults, explore
from tests.helpers import played, session
from tests.protocols.planting import play_planted
from tests.protocols.searches import verify

NAME = "available/rowaa"
ROWAA = load(NAME)
PATIENT = Faults(timers=0)
WRITE, READ = "ask c1 Write value=A", "ask c2 Read"


@pytest.mark.parametrize("n", range(1, 8))
def test_a_write_costs_2n_messages_and_n_more_that_tell_who_took_part(n: int) -> None:
    costs = cost(played(NAME, WRITE, "finish", setup={"servers": n}).state)
    assert costs["messages"] == {"WriteAll": n, "Stored": n, "TookPart": n}
    assert (costs["delays"], costs["stable_writes"]) == (2, 2 * n if n > 1 else 2)


@pytest.mark.parametrize("n", range(1, 8))
def test_a_read_costs_two_messages(n: int) -> None:
    costs = cost(played(NAME, READ, "finish", setup={"servers": n}).state)
    assert (costs["total"], costs["delays"], costs["stable_writes"]) == (2, 2, 0)


SEARCHES: list[Any] = [
    pytest.param(2, [WRITE, READ], PATIENT, 64, id="write and read"),
    pytest.param(
        2, [WRITE], replace(PATIENT, duplicates=1, extra=(Ask("c2", Read()),)), 785, id="a copy"
    ),
    pytest.param(
        2,
        [WRITE, "ask c2 Write value=B"],
        replace(PATIENT, extra=(Ask("c1", Read()),)),
        4_059,
        id="two writes, and a read",
        marks=pytest.mark.slow,
    ),
]


@pytest.mark.parametrize(("servers", "lines", "faults", "worlds"), SEARCHES)
def test_as_long_as_nobody_loses_patience_it_is_regular(
    servers: int, lines: list[str], faults: Faults, worlds: int
) -> None:
    start = played(NAME, *lines, setup={"servers": servers}).world
    verify(start, [ROWAA.property("regular")], faults, worlds)


def test_impatience_alone_makes_a_read_miss_a_write() -> None:
    """No message is lost, nobody crashes: a search finds it, and it is no bug of the protocol."""
    start = played(NAME, WRITE, setup={"servers": 2}).world
    impatient = Faults(timers=1, extra=(Ask("c2", Read()),))
    report = explore(start, [ROWAA.property("regular")], impatient)
    assert report.violation is not None
    assert len(report.violation.trace) == 6


@pytest.mark.slow
def test_with_a_quorum_it_takes_more_than_impatience() -> None:
    start = played(NAME, WRITE, setup={"servers": 2, "quorum": True}).world
    impatient = Faults(timers=1, extra=(Ask("c2", Read()),))
    verify(start, [ROWAA.property("regular")], impatient, 5_300)


LATE_WRITE = [
    *(WRITE, "deliver RWRITE c1>S2,S3", "deliver RACK *>c1", "fire c1 Silence"),
    *("ask c2 Write value=B", "deliver RWRITE c2>*", "deliver RACK *>c2", "deliver RWRITE c1>S1"),
    *("ask c2 Read", "deliver RREAD c2>*", "deliver RVAL *>c2"),
]


def test_with_a_quorum_a_late_write_does_not_replace_a_newer_one() -> None:
    run = played(NAME, *LATE_WRITE, setup={"quorum": True})
    assert run.state.last_outputs["c2"].output == Returned("B")
    assert vars(run.world.nodes["S1"])["value"] == "B"


def test_with_a_quorum_a_writer_that_guessed_too_low_goes_beyond_what_is_done() -> None:
    """c1 has never heard of the three writes of c2."""
    before = [line for v in "ABC" for line in (f"ask c2 Write value={v}", "finish")]
    run = played(NAME, *before, "ask c1 Write value=D", setup={"quorum": True})
    run.execute("deliver RWRITE c1>*")
    run.execute("deliver RACK *>c1")
    assert run.state.last_outputs.get("c1") is None
    run.execute("finish")
    assert {vars(run.world.nodes[s])["value"] for s in ("S1", "S2", "S3")} == {"D"}
    assert (run.state.last_outputs["c1"].output, run.state.broken) == (Written("D"), ())


QUORUM: list[Any] = [
    pytest.param(
        1,
        [WRITE, "ask c2 Write value=B"],
        (Read(), Read()),
        4_447,
        id="two write",
        marks=pytest.mark.slow,
    ),
    pytest.param(2, [WRITE], (Write("B"),), 3_647, id="one writes twice"),
]


@pytest.mark.parametrize(("servers", "lines", "asked", "worlds"), QUORUM)
def test_with_a_quorum_no_order_and_no_copy_makes_it_irregular(
    servers: int, lines: list[str], asked: tuple[Input, ...], worlds: int
) -> None:
    start = played(NAME, *lines, setup={"servers": servers, "quorum": True}).world
    extra = tuple(Ask("c1", each) for each in asked)
    report = explore(
        start, [ROWAA.property("regular")], replace(PATIENT, duplicates=1, extra=extra)
    )
    assert report.complete and report.violation is None
    assert report.worlds == worlds


@settings(max_examples=8)
@given(st.integers(0, 2**32))
def test_with_a_quorum_no_storm_makes_it_irregular(seed: int) -> None:
    storm = session(NAME, {"quorum": True, "clients": 3})
    for i in range(6):
        for client in ("c1", "c2", "c3"):
            if client not in storm.world.down:
                asked = Read() if (seed >> i) % 3 else Write(f"{client}.{i}")
                storm.history.do(Ask(client, asked))
        storm.run(RandomSchedule(seed + i, Odds(loss=0.1, duplicate=0.1, crashes=1)), 25)
    assert storm.verdicts()["regular"] == "holds"


@pytest.mark.parametrize("n", range(1, 8))
def test_with_a_quorum_a_read_costs_2_messages_for_each_of_a_majority(n: int) -> None:
    setup = {"servers": n, "quorum": True}
    costs = cost(played(NAME, READ, "finish", setup=setup).state)
    assert (costs["total"], costs["delays"]) == (2 * (n // 2 + 1), 2)
    assert cost(played(NAME, WRITE, "finish", setup=setup).state)["total"] == 3 * n


@pytest.mark.parametrize(("down", "word"), [(("S1",), "reached"), (("S1", "S3"), "livelock")])
def test_with_a_quorum_a_minority_of_the_servers_may_be_down(
    down: tuple[str, ...], word: str
) -> None:
    setup = {"servers": 3, "quorum": True}
    run = played(NAME, WRITE, "finish", *(f"crash {s}" for s in down), READ, "finish", setup=setup)
    assert run.verdicts()["answered"] == word
    assert run.outside() == ([] if word == "reached" else ["2 crashes > 1"])


def test_of_versions_that_a_majority_tells_the_newest_is_read() -> None:
    apart = ["deliver RWRITE c1>S2,S3 value=B", "deliver RACK *>c1", "fire c1 Silence"]
    lines = [WRITE, "finish", "ask c1 Write value=B", *apart, READ, "deliver RREAD c2>S1,S2"]
    for answers in (["S1>c2", "S2>c2"], ["S2>c2", "S1>c2"]):
        told = [f"deliver RVAL {link}" for link in answers]
        run = played(NAME, *lines, *told, setup={"servers": 3, "quorum": True})
        assert str(run.state.last_outputs["c2"].output) == "Returned(B)"


def test_an_empty_text_is_written_like_any_other_whoever_is_silent() -> None:
    acts = ("deliver RWRITE c1>S1", "deliver RACK S1>c1", "fire c1 Silence")
    run = played(NAME, 'ask c1 Write value=""', *acts, setup={"servers": 3})
    assert vars(run.world.nodes["c1"])["missing"] == {"S2", "S3"}
    assert run.state.last_outputs["c1"].output == Written("")


SPLIT = [
    *(WRITE, "finish", "cut {S1,c1} | {S2,S3,c2}"),
    *("ask c1 Write value=B", "run fifo 20", "ask c2 Write value=C", "run fifo 20"),
]


def test_in_a_partition_all_are_served_and_the_conflict_is_found_afterwards() -> None:
    run = played(NAME, *SPLIT, "ask c1 Read", "run fifo 20")
    assert run.verdicts()["answered"] == "reached"
    assert run.verdicts()["regular"] == "violated"
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    run.execute("finish")
    servers = [vars(run.world.nodes[s]) for s in ("S1", "S2", "S3")]
    assert {(s["value"], s["conflict"]) for s in servers} == {("C", True)}


def test_who_wrote_alone_only_brings_the_others_up_to_date() -> None:
    run = played(NAME, *SPLIT[:4], "finish", "run fifo 30")
    servers = [vars(run.world.nodes[s]) for s in ("S1", "S2", "S3")]
    assert {(s["value"], s["conflict"]) for s in servers} == {("B", False)}
    assert vars(run.world.nodes["c1"])["missing"] == frozenset()


BACK = [
    *(WRITE, "finish", "crash S1", "ask c1 Write value=B", "drop RWRITE c1>S1"),
    *("deliver RWRITE *>*", "deliver RACK *>*", "fire c1 Silence", "recover S1"),
    *(READ, "deliver RREAD c2>S1"),
]


def test_a_server_that_is_back_serves_nobody_before_it_was_compared() -> None:
    run = played(NAME, *BACK)
    assert run.verdicts()["regular"] == "holds"
    assert vars(run.world.nodes["S1"])["stale"]
    run.execute("finish")
    assert run.verdicts()["regular"] == "holds"
    assert not vars(run.world.nodes["S1"])["stale"]


def test_else_it_serves_what_is_old() -> None:
    assert set(ROWAA.bugs) == {"no_validate", "stores_what_comes"}
    run = played(NAME, *BACK, "deliver RVAL S1>c2", setup={"bug": "no_validate"})
    assert ROWAA.bugs["no_validate"].breaks == ("regular",)
    assert run.verdicts()["regular"] == "violated"
    assert run.outside() == []


def test_a_conflict_that_is_not_marked_is_noticed() -> None:
    class MarksNothing(rowaa.Server):
        @upon(rowaa.Resolve)
        def resolve(self, src, version, t=rowaa.ZERO):
            super().resolve(src, version, t)
            self.conflict = False

    lines = *SPLIT, "finish"
    assert played(NAME, *lines).verdicts()["conflicts_marked"] == "holds"
    assert (
        play_planted(NAME, MarksNothing, "; ".join(lines)).verdicts()["conflicts_marked"]
        == "violated"
    )


@pytest.mark.parametrize("schedule", ["finish", "run live 100"])
@pytest.mark.parametrize("n", [2, 3, 4])
def test_a_read_is_answered_after_each_server_has_restarted_once(n: int, schedule: str) -> None:
    restarts = [f"{verb} S{i + 1}" for i in range(n) for verb in ("crash", "recover")]
    run = played(NAME, WRITE, "finish", *restarts, READ, schedule, setup={"servers": n})
    assert (run.state.last_outputs["c2"].output, run.outside()) == (Returned("A"), [])


def test_two_servers_that_missed_the_same_write_validate_each_other() -> None:
    write = "ask c1 Write value=B", "drop RWRITE c1>S1,S2", "run fifo 2", "fire c1 Silence"
    down = WRITE, "finish", "crash S1", "crash S2", *write, "recover S1", "recover S2"
    probe = "fire c2 Silence", "fire c2 Probe", "deliver PROBE c2>S1,S2", "deliver HERE *>c2"
    read = "deliver RESOLVE c2>S1", "deliver RREAD c2>S1", "deliver RVAL S1>c2"
    run = played(NAME, *down, READ, *probe, *read)
    assert (run.state.last_outputs["c2"].output, run.verdicts()["regular"]) == (
        Returned("A"),
        "violated",
    )


def test_with_a_quorum_a_read_can_starve_while_a_server_is_down() -> None:
    lost = "drop RREAD c2>S1", "deliver RREAD c2>S2", "deliver RVAL S2>c2", "fire c2 Silence"
    run = played(NAME, "crash S3", READ, *lost, "finish", setup={"quorum": True})
    assert (run.verdicts()["answered"], run.outside()) == ("blocked", [])
    run.execute("recover S3")
    run.execute("finish")
    assert run.verdicts()["answered"] == "reached"
