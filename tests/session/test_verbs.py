"""A step's verb is the first word of its command, and that command repeats the step."""

import pytest

from playground.catalog import catalog
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.verbs import StepVerb, find_verb

PROTOCOL = """
from playground.protocol import Ask, Choice, Input, Message, Model, Nodes, Role, Timer, upon
from playground.protocol.detector import Accuse, Appoint, Clear

class Start(Input): pass
class Toss(Input): pass
class Ping(Message): number: int
class Retry(Timer): pass
class Coin(Choice): side: int
class Doubt(Accuse): pass
class Charge(Accuse, label="suspect"): pass

class Peer(Role):
    reports: int = 0

    @upon(Start)
    def send_ping(self) -> None:
        self.send(Ping(1), to="b")
        self.set_timer(Retry(), after=5)

    @upon(Toss)
    def toss(self) -> None:
        self.choose(Coin(0), Coin(1))

    @upon(Ping)
    def on_ping(self, src: str, number: int) -> None: pass

    @upon(Retry)
    def on_retry(self) -> None: pass

    @upon(Coin)
    def on_coin(self, side: int) -> None: pass

    @upon(Clear)
    def on_clear(self, who: str) -> None: pass

    @upon(Appoint)
    def on_appoint(self, who: str) -> None: pass

    @upon({report})
    def on_report(self, who: str) -> None:
        self.reports += 1

def setup() -> Nodes: return [Peer("a"), Peer("b")]
def model(nodes: Nodes) -> Model: return Model(timing="{timing}")
def workload(nodes: Nodes) -> list[Ask]: return []
"""

COMMANDS = {
    StepVerb.DELIVER: ["deliver m1"],
    StepVerb.DROP: ["drop m1"],
    StepVerb.DUPLICATE: ["duplicate m1"],
    StepVerb.HOLD: ["hold m1"],
    StepVerb.RELEASE: ["hold m1", "release m1"],
    StepVerb.EDIT: ["edit m1 number=2"],
    StepVerb.FORGE: ["forge Ping a>b number=3"],
    StepVerb.REPLAY: ["deliver m1", "replay m1"],
    StepVerb.ASK: ["ask b Toss"],
    StepVerb.SUSPECT: ["suspect a b"],
    StepVerb.TRUST: ["trust a b"],
    StepVerb.LEADER: ["leader a b"],
    StepVerb.FIRE: ["fire a Retry"],
    StepVerb.CHOOSE: ["ask b Toss", "choose b Coin side=1"],
    StepVerb.CRASH: ["crash a"],
    StepVerb.RECOVER: ["crash a", "recover a"],
    StepVerb.CORRUPT: ["corrupt a"],
    StepVerb.CUT: ["cut a>b"],
    StepVerb.HEAL: ["cut a>b", "heal"],
    StepVerb.TICK: ["tick"],
    StepVerb.ADVANCE: ["advance 1"],
    StepVerb.CLOCK: ["clock a rate=2"],
}
"""For each verb, commands that follow `ask a Start`. The last one takes a step with that verb."""

TIMINGS = {StepVerb.TICK: "rounds", StepVerb.ADVANCE: "timed", StepVerb.CLOCK: "timed"}


def play(folder, lines, report="Accuse", timing="async"):
    file = folder / "peers.py"
    file.write_text(PROTOCOL.format(report=report, timing=timing), encoding="utf-8")
    session = Session(catalog.load(str(file)))
    for line in ("ask a Start", *lines):
        session.execute(line)
    return session


def repeat_last_step(session):
    """Undo the last step, and repeat it by its command. Return its verb and that command."""
    action = session.history.action(session.state.step)
    session.execute("undo")
    command = spell(session.state, action)
    session.execute(command)
    assert session.history.action(session.state.step) == action
    return find_verb(action), command


@pytest.mark.parametrize("verb", StepVerb)
def test_the_verb_is_the_first_word_of_the_command(tmp_path, verb):
    session = play(tmp_path, COMMANDS[verb], timing=TIMINGS.get(verb, "async"))
    found, command = repeat_last_step(session)
    assert found is verb
    assert command.split()[0] == verb.value


def test_a_crash_within_a_step_has_the_verb_of_any_crash(tmp_path):
    session = play(tmp_path, ["crash a after=0"])
    assert repeat_last_step(session) == (StepVerb.CRASH, "crash a after=0")


def test_a_subclass_of_a_report_is_spelt_as_an_input(tmp_path):
    session = play(tmp_path, ["ask a Doubt who=b"], report="Doubt")
    assert repeat_last_step(session) == (StepVerb.ASK, "ask a Doubt who=b")
    assert session.world.nodes["a"].reports == 1


def test_a_subclass_that_repeats_the_label_of_a_report_keeps_its_command(tmp_path):
    session = play(tmp_path, ["suspect a b"], report="Charge")
    assert repeat_last_step(session) == (StepVerb.SUSPECT, "suspect a b")
    assert session.world.nodes["a"].reports == 1
