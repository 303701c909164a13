"""Saved sessions keep the narration of their script."""

from itertools import islice
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.catalog import load as load_protocol
from playground.catalog.scenario import Assumptions, dump, load, parse
from playground.checking.findings.saved_scenario import expect_values
from playground.cli.scaffold import echo
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario, write
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from tests.helpers import playback


def duel(steps: int) -> Playback:
    """Return a partly played scenario of the duelling leaders."""
    playback = Playback(load(scenarios.find("px_duel")))
    list(playback.play(steps))
    return playback


def again(one: Playback) -> Playback:
    """Save a playback as a scenario, and play that."""
    saved = as_scenario(one.session, "Saved", "A lesson", one.executed)
    other = Playback(parse(dump(saved), Path("saved.toml")))
    assert [e for played in other.play() for e in played.expectations] == []
    assert [e for e in other.end() if not e.ok] == []
    assert other.session.world == one.session.world
    return other


def test_the_script_keeps_its_narration_and_its_questions() -> None:
    one = duel(4)
    other = again(one)
    assert [s.say for s in other.scenario.step] == [s.say for s in one.scenario.step[:4]]
    assert other.scenario.step[2].ask == one.scenario.step[2].ask is not None
    notes = [s.notes for s in one.scenario.step[:4]]
    assert any(notes) and [s.notes for s in other.scenario.step] == notes
    [first, *_] = one.scenario.step
    assert first.say in dump(other.scenario)  # in lines, to be changed by hand


def test_what_was_done_besides_the_script_comes_where_it_was_done() -> None:
    one = duel(2)
    one.session.execute("drop m7")
    list(one.play(4))
    one.session.execute("forge Accept p1>a1,a2 n=(9, p1) value=X")
    steps = again(one).scenario.step
    assert [bool(step.say) for step in steps] == [True, True, False, True, True, False]
    assert steps[2].do == ["drop Accept p1>a1"]
    assert [line.split()[0] for line in steps[5].do] == ["forge", "forge"]


ASK = "ask p1 Propose value=A"


@pytest.mark.parametrize(
    ("lines", "sizes"),
    [
        ([ASK, "step", "drop m2", "crash a3", "fire p1 Retry", "step"], [3, 3]),
        ([ASK, *["step"] * 11], [7, 5]),
        ([ASK, *["step"] * 7], [8]),
        ([ASK, "run fifo 11"], [12]),
        ([ASK, "step", "crash a1 after=1", "step"], [4]),
    ],
)
def test_a_step_ends_before_a_new_cause_or_when_it_is_full(lines, sizes) -> None:
    one = duel(0)
    for line in lines:
        one.session.execute(line)
    assert [len(step.do) for step in again(one).scenario.step] == sizes


def test_a_saved_run_has_only_the_changed_assumptions_and_the_known_verdicts() -> None:
    one = playback('title = "T"\nprotocol = "paxos"\nmodel = { auth = "mac" }')
    one.session.execute(ASK)
    saved = again(one).scenario
    assert saved.model == Assumptions(auth="mac")
    assert saved.end.pop("outside") == []
    assert set(saved.end.values()) == {"holds"}


@pytest.mark.parametrize("name", ["paxos", "raft", "pbft", "dynamo"])
def test_a_run_of_26_commands_is_saved_in_50_lines(name) -> None:
    session = Session(load_protocol(name))
    for line in workload(session):
        session.execute(line)
    while session.state.step < 26:
        try:
            session.execute("step")
        except BadInput:  # the workload is done
            session.execute(workload(session)[0])
    source = dump(as_scenario(session, "Saved"))
    assert len(source.splitlines()) <= 50
    assert "[model]" not in source


def test_a_saved_run_still_plays_after_a_line_is_inserted() -> None:
    session = Session(load_protocol("raft"))
    for line in (*["fire p1 ElectionTimeout"] * 2, "deliver m3", "edit m4 term=9", "replay m1"):
        session.execute(line)
    saved = as_scenario(session, "Saved")
    saved.step[0].do.insert(0, "fire p3 ElectionTimeout")
    edited = Playback(parse(dump(saved), Path("saved.toml")))
    list(edited.play())
    assert edited.session.world.nodes["p2"] == session.world.nodes["p2"]


def test_undone_steps_are_not_narrated() -> None:
    one = duel(4)
    one.session.execute("undo 3")
    steps = again(one).scenario.step
    assert [s.say for s in steps[:3]] == [s.say for s in one.scenario.step[:3]]
    assert steps[3].say == "" and len(steps) == 4


def test_a_lesson_and_the_protocol_file_beside_it_can_be_taken_elsewhere(tmp_path: Path) -> None:
    here, elsewhere = tmp_path / "here", tmp_path / "elsewhere"
    here.mkdir()
    (here / "my_echo.py").write_bytes(Path(echo.__file__).read_bytes())
    session = Session(load_protocol(str(here / "my_echo.py")))
    write(as_scenario(session, "Saved"), here / "saved.toml")
    here.rename(elsewhere)
    assert Playback(load(elsewhere / "saved.toml")).scenario.protocol == "my_echo.py"


BACK = """
title = "Back and forth"
protocol = "consensus/paxos"
setup = { proposers = 1, acceptors = 1 }
[[step]]
do = ["ask p1 Propose value=A"]
[[step]]
do = ["deliver Prepare p1>a1", "deliver Promise a1>p1"]
[[step]]
do = ["undo 2"]
expect = { "p1.phase" = "prepare" }
[[step]]
do = ["drop Prepare p1>a1"]
[[step]]
do = ["goto 0"]
[[step]]
do = ["goto b1.3"]
[end]
"p1.phase" = "accept"
"""


def test_a_script_that_undoes_an_earlier_step_comes_to_its_end() -> None:
    play = playback(BACK)
    done = [
        (played.number, play.position, play.diverged_after) for played in islice(play.play(), 20)
    ]
    assert done == [(n, n, None) for n in range(1, 7)]
    assert all(e.ok for e in play.end())


def test_after_an_undo_by_hand_the_script_goes_on_from_there() -> None:
    play = playback(BACK)
    list(play.play(3))
    play.session.execute("undo")
    assert play.position == 0
    numbers = [played.number for played in islice(play.play(), 20)]
    assert numbers == [1, 2, 3, 4, 5, 6]


def test_what_a_traitor_remembers_is_saved_and_played_again(tmp_path: Path) -> None:
    source = Path(str(echo.__file__)).read_text(encoding="utf-8")
    (tmp_path / "my_faith.py").write_text(source, encoding="utf-8")
    (tmp_path / "my_faith_traitor.py").write_text(
        '"""A server that counts its lies."""\nfrom my_faith import Server\n\n\n'
        "class Counting(Server):\n    lies: int = 0\n",
        encoding="utf-8",
    )
    session = Session(load_protocol(str(tmp_path / "my_faith.py")))
    session.execute("corrupt s counting")
    write(as_scenario(session, "Saved"), tmp_path / "saved.toml")
    again = Playback(load(tmp_path / "saved.toml"))
    assert [*again.play()] and again.session.world.nodes["s"].lies == 0
    assert [e for e in again.end() if not e.ok] == []


@pytest.mark.parametrize("steps", range(1, 7))
def test_a_script_that_goes_back_in_time_is_saved_as_the_run_that_remains(steps):
    play = playback(BACK)
    list(play.play(steps))
    again(play)


SUBCLASSES = """
"A node that stores a value."
from enum import Enum, Flag, IntEnum, StrEnum
from typing import NewType
from playground.protocol import Input, Map, Model, Role, upon

class Name(str): pass
class Count(int): pass
class Ratio(float): pass
class Pair(tuple): pass
class Odd(int):
    def __repr__(self): return "<odd>"
class Word(StrEnum): ON = "on"
class Mixed(str, Enum): ON = "on"
class Level(IntEnum): HIGH = 2
class Mode(Flag): R = 1; W = 2
Term = NewType("Term", int)

class Put(Input): value: KIND

class Store(Role):
    value: KIND = VALUE

    @upon(Put)
    def put(self, value): self.value = value

def setup(): return [Store("s")]
def model(nodes): return Model()
def workload(nodes): return []
"""


@pytest.mark.parametrize(
    ("kind", "value", "written"),
    [
        ("Name", "Name('a')", "a"),
        ("str", "Name('a')", "a"),
        ("Count", "Count(3)", "3"),
        ("Ratio", "Ratio(0.5)", "0.5"),
        ("Word", "Word.ON", "on"),
        ("Map[Name, Mixed]", "Map({Name('a'): Mixed.ON})", "{a: on}"),
        ("Level", "Level.HIGH", "HIGH"),
        ("Mode", "Mode.R | Mode.W", '"R|W"'),
        ("Mode", "Mode(0)", "0"),
        ("Term", "Term(4)", "4"),
        ("Odd", "Odd(1)", "1"),
        ("int", "Level.HIGH", None),
        ("Pair", "Pair((1, 2))", None),
    ],
)
def test_subclasses_of_builtin_types_are_saved_and_replayed(tmp_path, kind, value, written):
    source = tmp_path / "store.py"
    source.write_text(SUBCLASSES.replace("KIND", kind).replace("VALUE", value))
    session = Session(load_protocol(str(source)))
    if written:
        session.execute(f"ask s Put value={written}")
    saved = as_scenario(session, "Saved")
    saved.end |= expect_values(session, "s", [("value", session.world.nodes["s"].value)])
    write(saved, tmp_path / "saved.toml")
    replay = Playback(load(tmp_path / "saved.toml"))
    list(replay.play())
    assert replay.scenario.end.get("s.value") == written
    assert all(each.ok for each in replay.end())
