"""Side by side: one script of faults on several protocols."""

from pathlib import Path

import pytest

from playground.catalog import catalog, comparisons
from playground.session.session import Session
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.partition_status import partition_status, phases
from playground.teaching.compare.verdict_table import format_verdicts
from playground.text.errors import BadInput
from tests import lessons
from tests.session.samples import FAILING
from tests.slides.checks import write_file

SCRIPT = """\
title = "Who survives"

[[lane]]
name = "2PC"
protocol = "commit/two_phase_commit"
words = { ask = "ask c Begin", boss = "c", help = "" }
end = { decided = "blocked" }

[[lane]]
name = "Paxos"
protocol = "consensus/paxos"
words = { ask = "ask p1 Propose value=A", boss = "p1", help = ["ask p2 Propose value=B", "step"] }

[[step]]
do = ["$ask", "crash $boss"]

[[step]]
do = ["$help", "ask $boss Propose value=C", "finish"]
expect = { Paxos = { decided = "reached" } }
"""


def opened(tmp_path: Path, source: str = SCRIPT, lanes: list[str] | None = None) -> SideBySide:
    path = tmp_path / "script.toml"
    path.write_text(source)
    return SideBySide(path, lanes)


@pytest.mark.parametrize("name", comparisons.names())
def test_every_bundled_comparison_meets_its_expectations(name: str) -> None:
    side_by_side = lessons.MeasuredComparison(comparisons.find(name))
    rows = list(side_by_side.play())
    compared = [e for row in rows for e in row.expectations] + side_by_side.end()
    assert compared and [e for e in compared if not e[1].ok] == []
    assert any(row.differs for row in rows)
    assert side_by_side.comparison.lesson
    assert [*lessons.find_faults(name, side_by_side.parts)] == []


def test_each_lane_has_its_own_words_and_may_have_none(tmp_path: Path) -> None:
    first, second = opened(tmp_path).play()
    assert not first.differs and second.differs
    assert dict(second.views["Paxos"].goals)["decided"] == "reached"
    assert dict(second.views["2PC"].goals)["decided"] == "blocked"


def test_a_refusal_in_one_lane_is_shown_and_stops_nothing(tmp_path: Path) -> None:
    _, second = opened(tmp_path).play()
    [why] = second.views["2PC"].refused
    assert why.startswith("unknown input 'Propose'")
    assert "refused: p1 is down" in str(second.views["Paxos"])


def test_lanes_are_chosen_by_name_or_protocol(tmp_path: Path) -> None:
    side_by_side = opened(tmp_path, lanes=["consensus/paxos", "2PC"])
    assert list(side_by_side.sessions) == ["Paxos", "2PC"]


def test_the_cap_tour_shows_which_clients_are_waiting() -> None:
    tour = list(SideBySide(comparisons.find("cap_tour")).play())
    served = [
        {name: view.partition_status.waiting for name, view in row.views.items()} for row in tour
    ]
    both = ("w1", "r1")
    expected = [*[()] * 4, *[("w1",)] * 4, *[both] * 3, *[()] * 4]
    assert [step["ABD (CP)"] for step in served] == expected
    others = ("Causal store (AP)", "Read one, write all (CA)")
    assert not any(step[name] for step in served for name in others)
    cut_off = tour[8].views
    assert "w1 waits; r1 waits" in str(cut_off["ABD (CP)"]) and not cut_off["ABD (CP)"].broken
    assert all("atomic" in cut_off[name].broken for name in others)


def test_the_cap_tour_shows_availability_and_consistency_in_each_phase() -> None:
    tour = list(SideBySide(comparisons.find("cap_tour")).play())
    told = {
        name: [
            (when, status.available, status.consistent)
            for when, status in phases(row.views[name].partition_status for row in tour)
        ]
        for name in tour[0].views
    }
    gives_up_consistency = [
        ("before", True, True),
        ("side 1", True, False),
        ("side 2", True, True),
        ("after", True, False),
    ]
    gives_up_availability = [
        ("before", True, True),
        ("side 1", False, True),
        ("side 2", True, True),
        ("after", True, True),
    ]
    assert told == {
        "ABD (CP)": gives_up_availability,
        "Causal store (AP)": gives_up_consistency,
        "Read one, write all (CA)": gives_up_consistency,
        "Paxos (CP)": gives_up_availability,
    }


BESIDE = """
beside = "cap_tour"
[[lane]]
name = "two copies"
protocol = "available/rowaa"
setup = { servers = 2, clients = 2 }
[lane.words]
left = "S1,c1"
right = "S2,c2"
begin = "ask c1 Write value=A"
"""


def test_a_custom_lane_can_join_those_of_another_file(tmp_path: Path) -> None:
    """An error names its location: here, a `$word` that the lane does not define."""
    path = tmp_path / "mine.toml"
    others = ("write_left", "write_right", "read_left", "read_right", "again")
    lines = "".join(f'{word} = ""\n' for word in others)
    path.write_text(BESIDE + lines)
    with pytest.raises(BadInput, match='word of lane "two copies"') as caught:
        SideBySide(path)
    assert caught.value.place is not None and caught.value.place.file.endswith("cap_tour.toml")
    path.write_text(BESIDE + lines + 'patience = ""\n[lane.end]\nnothing = 1\n')
    with pytest.raises(BadInput, match="nothing") as caught:
        SideBySide(path)
    assert str(path) in str(caught.value.place)
    path.write_text(BESIDE + lines + 'patience = ""\n')
    assert [*SideBySide(path).sessions][-2:] == ["Paxos (CP)", "two copies"]


def test_a_side_without_requests_has_no_availability_verdict() -> None:
    session = Session(catalog.load("registers/abd_mwmr"))
    for line in ("ask w1 Write value=A", "finish", "cut {w1,S1,S2} | {r1,r2,w2,S3}"):
        session.execute(line)
    left, right = partition_status(session).totals
    assert (left.verdict, right.verdict) == ("available", "not asked")
    assert [name for name, _ in phases([partition_status(session)])] == ["side 1", "side 2"]


def test_a_phase_counts_only_the_requests_since_its_partition_began() -> None:
    session = Session(catalog.load("registers/abd_mwmr"))

    def judge(*lines):
        for line in lines:
            session.execute(line)
        return [status.verdict for _, status in phases([partition_status(session)])]

    judge("ask w1 Write value=A", "finish", "ask r1 Read", "finish")
    assert judge("cut {w1,r1,S1,S2} | {r2,w2,S3}") == ["not asked", "not asked"]
    assert judge("ask w1 Write value=B", "run fifo 40") == ["available", "not asked"]
    assert judge("cut {w1} | {r1}") == ["available", "not asked"]  # the sides stay the same
    assert judge("ask r1 Read", "ask r2 Read", "run fifo 40") == [
        "available, consistent",
        "not available",
    ]


CUT = "cut {S1,w1,r1} | {S2,S3,w2,r2}"


@pytest.mark.parametrize(
    ("steps", "verdict"),
    [
        (["ask r2 Read", "run fifo 30", "heal", CUT], "available, consistent"),
        (["ask r2 Read", "run fifo 30", "cut w1>r1", "heal w1>r1"], "available, consistent"),
        (["ask r2 Read", "crash r2"], "not asked"),
    ],
)
def test_a_side_keeps_the_verdict_that_its_replies_have_earned(tmp_path, steps, verdict) -> None:
    lanes = [{"name": name, "protocol": "registers/abd_mwmr"} for name in "XY"]
    script = [{"do": [line]} for line in ("ask w2 Write value=A", "finish", CUT, *steps)]
    path = write_file(tmp_path / "x.toml", {"title": "T", "lane": lanes, "step": script})
    found = dict(phases(row.views["X"].partition_status for row in SideBySide(path).play()))
    assert found["side 2"].verdict == verdict


def test_a_replicated_register_service_is_checked_like_a_register() -> None:
    *_, split, elected, read = SideBySide(comparisons.find("cap_paxos")).play(5)
    sides = [
        [status.verdict for status in row.views["Multi-Paxos"].partition_status.totals]
        for row in (split, elected, read)
    ]
    left = "not available, consistent"
    assert sides == [
        [left, "not available"],
        [left, "available"],
        [left, "available, consistent"],
    ]


def test_a_crashed_client_is_not_waiting_and_other_objects_are_not_checked() -> None:
    protocol = catalog.load("replication/state_machine")
    session = Session(protocol, {"object": "register"})
    for line in ("ask c1 Call f=write value=1", "ask c2 Call f=read", "crash c1", "recover c1"):
        session.execute(line)
    assert [status.available for status in partition_status(session).clients] == [None, False]
    session.execute("ask c1 Call f=cas value=(1,2)")
    assert partition_status(session).clients == ()
    counter = Session(protocol)
    counter.execute("ask c1 Call f=read")
    assert partition_status(counter).clients == ()


BAD = [
    (SCRIPT.replace("$boss", "$bos"), ":15:", "did you mean boss?"),
    (SCRIPT.replace("crash $boss", "crsh $boss"), ":15:", "did you mean crash?"),
    (SCRIPT.replace("{ Paxos =", "{ Paxo ="), ":19:", "did you mean Paxos?"),
    (SCRIPT.replace('{ decided = "reached"', '{ decidd = "reached"'), ":19:", "decided"),
    (SCRIPT.replace('end = { decided', "end = { decidd"), ":7:", "decided"),
    (SCRIPT.replace("consensus/paxos", "consensus/paxso"), ":9:", "consensus/paxos"),
    (SCRIPT.replace("words = { ask = \"ask c", "wrds = { ask = \"ask c"), ":6:", "words"),
    (SCRIPT.split("[[lane]]\nname = \"Paxos\"")[0] + "[[step]]\n", "", "at least 2 items"),
]  # fmt: skip


@pytest.mark.parametrize(("source", "where", "sentence"), BAD, ids=[b[2] for b in BAD])
def test_an_error_names_its_location(
    tmp_path: Path, source: str, where: str, sentence: str
) -> None:
    with pytest.raises(BadInput) as error:
        list(opened(tmp_path, source).play())
    assert where in str(error.value) and sentence in str(error.value)


def test_unknown_duplicate_and_single_lanes_are_refused(tmp_path: Path) -> None:
    with pytest.raises(BadInput, match="did you mean Paxos"):
        opened(tmp_path, lanes=["2PC", "Paxoss"])
    with pytest.raises(BadInput, match='lane "Paxos" appears twice'):
        opened(tmp_path, SCRIPT.replace('name = "2PC"', 'name = "Paxos"'))
    with pytest.raises(BadInput, match="needs at least two lanes"):
        opened(tmp_path, lanes=["2PC"])


FAULTS = """\
# the same faults for both

ask p1 Propose value=A
crash p1
finish
"""


def test_a_script_without_lanes_is_for_the_protocols_that_are_named(tmp_path: Path) -> None:
    path = tmp_path / "faults.txt"
    path.write_text(FAULTS)
    rows = list(SideBySide(path, ["paxos", "consensus/synod_ofcons"]).play())
    assert [list(row.views) for row in rows] == [["paxos", "consensus/synod_ofcons"]] * 3
    assert [lane.protocol for lane in SideBySide(path, ["paxos", "om"]).lanes] == ["paxos", "om"]


def test_a_scenario_is_played_on_other_protocols_as_well() -> None:
    duel = comparisons.find("px_duel")
    [first, *_] = SideBySide(duel, ["consensus/paxos", "omega_consensus"]).play()
    assert first.views["consensus/paxos"].refused == ()
    assert "unknown message 'Prepare'" in first.views["omega_consensus"].refused[0]


@pytest.mark.parametrize(
    ("source", "lanes", "sentence"),
    [
        (FAULTS, ["paxos"], "name two protocols to compare"),
        (FAULTS, ["paxos", "paxso"], "did you mean paxos?"),
        (FAULTS, ["paxos", "paxos"], 'lane "paxos" appears twice'),
        ("# nothing\n", ["paxos", "om"], "has no commands"),
        (f"{FAULTS}crahs p1\n", ["paxos", "om"], "faults.txt:6: unknown command 'crahs'"),
    ],
)
def test_a_bad_script_without_lanes_is_refused_with_a_reason(
    tmp_path: Path, source: str, lanes: list[str], sentence: str
) -> None:
    path = tmp_path / "faults.txt"
    path.write_text(source)
    with pytest.raises(BadInput, match=sentence.replace("?", r"\?")):
        SideBySide(path, lanes)


TWO = """\
title = "Two seeds"

[[lane]]
name = "7"
protocol = "detectors/heartbeat"
words = { seed = "7" }

[[lane]]
name = "8"
protocol = "detectors/heartbeat"
words = { seed = "8" }

[[step]]
do = ["step", "seed $seed random 600", "step"]
"""


def test_a_stopped_turn_ends_at_the_same_step_in_all_lanes(tmp_path: Path) -> None:
    two = opened(tmp_path, TWO)
    turning = two.begin()
    while turning.done < 500:
        turning.run_for(0.0001)
    turning.stop()
    row = two.finish(turning)
    [steps] = {session.state.step for session in two.sessions.values()}
    assert 200 < steps < 601 and two.position == 0
    assert (
        two.lines("8") == ["step", f"seed 8 random {steps - 1}"] and row.say == two.lines("8")[-1]
    )
    again = Session(catalog.load("detectors/heartbeat"))
    for line in two.lines("8"):
        again.execute(line)
    assert again.state == two.sessions["8"].state
    assert two.back() and two.sessions["7"].state.step == 0


def test_a_turn_in_slices_equals_a_turn_at_once(tmp_path: Path) -> None:
    parts, whole = opened(tmp_path, TWO), opened(tmp_path, TWO)
    turning = parts.begin()
    while not turning.over:
        turning.run_for(0.001)
    assert turning.done == turning.total == 2 * 602
    assert parts.finish(turning) == whole.next() and parts.position == whole.position == 1
    for name, session in parts.sessions.items():
        assert session.state == whole.sessions[name].state
        own = parts.copy(name)
        assert own.state == session.state and own.ends() == session.ends() == [1, 601, 602]


def test_a_run_that_fails_in_one_lane_leaves_that_lane_unchanged(tmp_path: Path) -> None:
    (tmp_path / "failing.py").write_text(FAILING, encoding="utf-8")
    source = TWO.replace("detectors/heartbeat", "./failing.py", 1).replace('"step", ', '"$ask", ')
    source = source.replace('"7" }', '"7", ask = "ask a Start" }')
    two = opened(tmp_path, source.replace('"8" }', '"8", ask = "step" }').replace(', "step"', ""))
    row = two.next()
    assert "ZeroDivisionError" in row.views["7"].refused[0]
    assert two.sessions["7"].state.step == 1 and two.lines("7") == ["ask a Start"]
    assert two.sessions["8"].state.step == 601


def test_only_the_stale_read_is_marked_and_not_its_clients_later_reads() -> None:
    tour = list(SideBySide(comparisons.find("cap_tour")).play())
    marked = [
        [c.who for view in row.views.values() for c in view.partition_status.clients if c.stale]
        for row in tour
    ]
    assert marked == [*[[]] * 8, *[["p2", "c2"]] * 5, [], []]


def test_the_table_of_verdicts_says_whom_a_partition_blocks(tmp_path: Path) -> None:
    script = {
        "title": "A cut-off acceptor",
        "lane": [{"name": name, "protocol": "paxos"} for name in ("one", "two")],
        "step": [{"do": ["cut {a3} | {p1,p2,a1,a2}", "ask p1 Propose value=A", "run live 30"]}],
    }
    lanes = SideBySide(write_file(tmp_path / "script.toml", script))
    for _ in lanes.play():
        pass
    assert "blocked only where a3 is cut off" in format_verdicts(lanes)
