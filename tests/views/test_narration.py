"""Steps are described in sentences, for any model and any node names."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.protocol import Model
from playground.session.session import Session
from playground.views.narration import narrate
from tests.helpers import played, session
from tests.readability import caption
from tests.why.first_faults import play_first_fault

TOWNS = '''"""Towns: nodes with blanks and signs in their names."""
from playground.protocol import Ask, Input, Message, Model, Nodes, Role, upon

class Start(Input): pass
class Greeting(Message): pass

class Town(Role):
    @upon(Start)
    def greet(self) -> None:
        self.send(Greeting(), to="New York")

def setup() -> Nodes: return [Town("New York"), Town("Aix > after=1"), Town("{Rome}")]
def model(nodes: Nodes) -> Model: return Model()
def workload(nodes: Nodes) -> list[Ask]: return [("{Rome}", Start())]
'''


def told(session: Session, line: str) -> str:
    session.execute(line)
    last = session.last()
    assert last is not None
    return narrate(last)


@pytest.mark.parametrize(
    ("timing", "line", "sentence"),
    [
        ("rounds", "tick", "The round ends and the next one begins."),
        ("timed", "advance 2.5", "Time advances by 2.5."),
        ("timed", "clock p1 rate=2", "The clock of p1 runs at a rate of 2 from now on."),
        (
            "timed",
            "clock p1 rate=1 strobe",
            "The clock of p1 runs at a rate of 1 from now on and is set to the real time.",
        ),
        ("timed", "clock p1 offset=-1", "The clock of p1 is shifted by -1."),
        ("async", "corrupt a1", "a1 turns traitor."),
        ("async", "corrupt a1 silent", "a1 turns traitor, with the strategy silent."),
        ("async", "recover a1 amnesia", "a1 recovers with an empty disk."),
        ("async", "heal", "The network is healed."),
        ("async", "cut {p1} | {a1} | {a2,a3}", "The network is partitioned: a1; a2 and a3; p1."),
    ],
)
def test_the_actions_of_all_models_are_described(timing: str, line: str, sentence: str) -> None:
    one = Session(load("consensus/paxos"), {"proposers": 1}, Model(timing=timing))
    if line.startswith("recover"):
        one.execute("crash a1")
    assert told(one, line).startswith(sentence)


@pytest.mark.parametrize(
    ("line", "sentence"),
    [
        ("suspect p1 p2", "p1 is told by the failure detector to suspect p2."),
        ("leader p1 p2", "p1 is told by the failure detector to follow p2."),
    ],
)
def test_detector_overrides_are_described(line: str, sentence: str) -> None:
    assert told(session("detectors/scripted"), line).startswith(sentence)


def test_nodes_may_have_any_names(tmp_path: Path) -> None:
    path = tmp_path / "towns.py"
    path.write_text(TOWNS, encoding="utf-8")
    towns = Session(load(str(path)))
    assert [
        told(towns, line)
        for line in (
            'ask "{Rome}" Start',
            'deliver Greeting "{Rome}">"New York"',
            'cut {"New York"} | {"Aix > after=1","{Rome}"}',
            'heal "New York">"{Rome}"',
            'crash "Aix > after=1"',
        )
    ] == [
        "{Rome} gets the request Start. {Rome} sends m1 to New York: Greeting.",
        "New York receives m1 from {Rome}: Greeting. It is ignored.",
        "The network is partitioned: Aix > after=1 and {Rome} are cut off from New York.",
        "The network is healed: New York reaches {Rome}.",
        "Aix > after=1 crashes. This is outside the model: 1 crash > 0.",
    ]


def test_the_narration_and_the_caption_say_when_a_delivery_changes_nothing():
    lines = "ask p1 Propose value=A", "deliver m1", "duplicate m4", "deliver m4"
    run = played("paxos", *lines)
    assert "nothing" not in caption(run)
    run.execute("deliver m4'")
    assert narrate(run.last()).endswith(". Nothing changes.")
    assert caption(run).endswith("from a1 and changed nothing.")


def test_a_delivery_that_sets_a_timer_is_not_said_to_change_nothing():
    run = play_first_fault("ntp", "duplicate", "deliver m1")
    run.execute("advance 1")
    run.execute("deliver m1'")
    step = run.last()
    assert not (step.changes or step.sent or step.outputs)
    assert "Nothing changes" not in narrate(step)
