"""Ready-made attacks: what they are called, how they are ranked, and that they do what they say."""

from __future__ import annotations

from pathlib import Path

import pytest

from playground.catalog.catalog import load, names
from playground.protocol import Message, attack, name_fields
from playground.search.attacks.forger import Forger
from playground.search.attacks.ready import MAX_TRIALS, search_attacks
from playground.search.attacks.rows import Draft
from playground.search.attacks.trials import Attack, describe_attack
from playground.session.long_run import LongTask
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.styled_text import plain_text
from playground.views.effect import describe_effect
from tests.helpers import played


def find_attacks(forger, like):
    return LongTask("attacks", MAX_TRIALS, search_attacks(forger, like)).finish()


def attacks_on(session: Session, kind: str = "", edit: bool = False) -> tuple[Forger, list[Attack]]:
    """Return the attacks with the oldest message of a kind selected, or none."""
    flights = (f for f in session.state.in_flight() if type(f.envelope.message).__name__ == kind)
    flight = next(flights) if kind else None
    forger = Forger(session, flight if edit else None)
    return forger, find_attacks(forger, flight.envelope if flight else None)


def check_attacks(session: Session, kind: str, edit: bool) -> int:
    """Execute each attack and compare with its trial. Return the number that have an effect."""
    start = session.state
    forger, found = attacks_on(session, kind, edit)
    assert session.state is start
    for each in found:
        said = describe_attack(forger, each, 200)
        lines = forger.spell(each.draft).splitlines()
        if each.trial is None:
            assert each.obstacle and session.refusal(lines[-1]), each.name
            continue
        for line in lines:
            session.say(line)
        forged = session.state.flights[session.state.keys - 1]
        assert each.obstacle or said == describe_effect(session, session.state, forged.key, 200)
        if each.trial.step and not each.trial.caveat:
            session.say(f"deliver {forged.name}")
            assert session.last() == each.trial.step, each.name
            assert session.world.nodes == each.trial.after.world.nodes, each.name
            broke = len(session.state.broken) > len(each.trial.before.broken)
            assert ("✗ Violates" in plain_text(said)) == broke
        session.say(f"undo {session.state.step - start.step}")
    return sum(bool(each.outcome) for each in found)


@pytest.mark.sampled
@pytest.mark.parametrize("name", names())
def test_every_stated_effect_is_what_happens(name: str) -> None:
    session = Session(load(name))
    for line in (*workload(session), "run fifo 3"):
        session.say(line)
    sent = [flight.envelope for flight in session.state.in_flight()]
    kind = type(sent[0].message).__name__ if sent else ""
    if sent:
        session.say(f"corrupt {sent[0].src}")
    effective = check_attacks(session, kind, edit=False)
    if sent and sent[0].message.names():
        check_attacks(session, kind, edit=True)
    assert effective or not sent


@pytest.mark.sampled
@pytest.mark.parametrize("name", names())
def test_the_first_attack_has_the_link_and_kind_of_the_selected_message(name: str) -> None:
    session = Session(load(name))
    for line in (*workload(session), "run live 4"):
        session.say(line)
    for flight in session.state.in_flight()[-1:]:
        forger, real = Forger(session), flight.envelope
        for first in find_attacks(forger, real)[:1]:
            assert first.draft.kind is type(real.message)
            assert forger.endpoints(first.draft) == (real.src, [real.dst])


def test_a_violation_by_another_kind_follows_the_selected_message() -> None:
    _, found = attacks_on(played("paxos", "ask p1 Propose value=A"), "Prepare")
    assert found[0].draft.kind.__name__ == "Prepare" and found[1].name == "Fake Decide X"
    _, found = attacks_on(played("two_phase_commit", "ask c Begin"), "Prepare")
    assert found[0].name == "Send it again"


def test_a_lie_that_violates_a_property_comes_first() -> None:
    session = played("replication/raft", "ask p1 Submit command=A", "finish")
    session.say("ask p1 Submit command=D")
    forger, [first, *rest] = attacks_on(session, "AppendEntries", edit=True)
    assert first.name == "Change the command to X"
    assert forger.spell(first.draft).endswith(" entries=((1, X),)")
    assert plain_text(describe_attack(forger, first, 200)).endswith("✗ Violates Log Matching.")
    assert {"Claim a later term", "Add an entry with X"} <= {each.name for each in rest}


def test_impossible_attacks_come_last_and_say_why() -> None:
    session = played("byzantine/pbft", "ask c1 Call f=write value=A", "deliver *")
    _, found = attacks_on(session, "PrePrepare", edit=True)
    assert found[0].obstacle == "r1 would reject it: you lack r0's key."
    session.say("corrupt r0")
    _, found = attacks_on(session, "PrePrepare", edit=True)
    assert found[0].name == "Propose the null request instead" and found[0].outcome
    assert found[-1].obstacle.startswith("c1 never signed Operation(")


def test_between_rounds_an_attack_starts_the_next_one() -> None:
    forger, [first, *_] = attacks_on(played("synchronous/om", "corrupt c"))
    assert forger.spell(first.draft) == "tick\nforge Order c>l1 path=(c,) value=ATTACK"


OWN_PROTOCOL = '''
"""Parcels."""
from playground.protocol import *

Weight = int
Label = tuple[Weight, str]

class Parcel(Message):
    labels: tuple[Label, ...]
    body: str
    check: Digest

class Post(Input):
    pass

class Office(Role):
    got: str = ""

    @upon(Post)
    def post(self):
        self.send(Parcel(((1, "red"),), "book", digest("book")), to="b")

    @upon(Parcel)
    def take(self, src, labels, body, check):
        if check == digest(body):
            self.got = body

def setup():
    return [Office("a"), Office("b")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("a", Post())]

@attack("Send a brick", Parcel)
def brick(parcel, receiver):
    receiver.got = "meddled"
    return Parcel((), "brick", digest("brick"))

@attack("Fail", Parcel)
def fail(parcel, receiver):
    raise ValueError
'''


def test_a_users_protocol_gets_names_digests_and_its_own_attacks(tmp_path: Path) -> None:
    (tmp_path / "parcels.py").write_text(OWN_PROTOCOL)
    session = played(str(tmp_path / "parcels.py"), "ask a Post")
    forger, found = attacks_on(session, "Parcel", edit=True)
    effects = {each.name: plain_text(describe_attack(forger, each, 80)) for each in found}
    assert list(effects.items())[:2] == [
        ("Send a brick", "b would set got to brick."),
        ("Change the body to X", "b would set got to X."),
    ]
    assert vars(session.world.nodes["b"])["got"] == ""
    rows = forger.list_rows(Draft.of(session.state.in_flight()[0].envelope))
    assert [row.name for row in rows[:4]] == ["labels", "label 1", "weight", "value"]
    assert check_attacks(played(str(tmp_path / "parcels.py")), "", edit=False) >= 2


def test_wrong_declarations_are_refused() -> None:
    class Ping(Message):
        n: int

    with pytest.raises(TypeError, match="takes a name and a message class"):
        attack(Ping, "Lie")  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="none of these classes has a field m"):
        name_fields(Ping, m="request")
