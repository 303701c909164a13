"""Ready-made attacks: what they are called, how they are ranked, and that they do what they say."""

import re
from pathlib import Path

import pytest

from playground.attacks.forger import Forger
from playground.attacks.order import LONG_RUN
from playground.attacks.ready import search_attacks
from playground.attacks.rows import Draft, label_part
from playground.attacks.trials import Attack, describe_attack
from playground.catalog.catalog import names
from playground.notation.syntax_trees import BracketedItems
from playground.protocol import Message, attack, name_fields
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.tui.forms.console import build_console
from playground.tui.keys.enter import spell_enter
from playground.views.selection import Selection
from tests.first_forgery import (
    classify_first,
    go_back,
    list_violated,
    open_protocol,
    press_enter_twice,
    press_f,
)
from tests.helpers import played
from tests.sweeps import sweep

CODE = re.compile(r"`|\b[A-Z]\w*\(|\b[a-z_]{2,}\.[a-z_]{2,}|\w_\w+\.\w+\.\d|[!=]=")
"""A backtick, a constructor, a dotted path, a raw digest or a comparison."""


def attacks_on(session: Session, kind: str = "", edit: bool = False) -> tuple[Forger, list[Attack]]:
    """Return the attacks after the user has selected the oldest message of a kind, or none."""
    flights = (f for f in session.state.in_flight() if type(f.envelope.message).__name__ == kind)
    flight = next(flights) if kind else None
    forger = Forger(session, flight if edit else None)
    like = flight.envelope if flight else None
    return forger, run_to_end(search_attacks(forger, like, is_chosen=True))


def check_attacks(forger: Forger, found: list[Attack]) -> int:
    """Carry out each attack and compare with its row, which shows no code. Return the number of
    attacks that have an effect.
    """
    session = forger.session
    assert session.state is forger.state
    for each in found:
        said = plain_text(describe_attack(forger, each, 200))
        parts = (row.tree for row in forger.list_rows(each.draft))
        values = [label_part(tree) for tree in parts if not isinstance(tree, BracketedItems)]
        assert not list(filter(CODE.search, [each.name, said, *values]))
        if each.trial is None:
            command = forger.spell(each.draft).splitlines()[-1]
            assert each.obstacle and session.refusal(command), each.name
        elif each.trial.record:
            check_prediction(forger, each, said)
        go_back(session, forger.state.step)
    return sum(bool(each.outcome) for each in found)


def check_prediction(forger: Forger, attack: Attack, said: str) -> None:
    session = forger.session
    key = press_enter_twice(forger, attack)
    assert (key in session.state.flights) == attack.waits == said.startswith("In its turn")
    violated_at_once = [each.caption for each in session.last().alarms if not attack.waits]
    assert (
        re.findall(r'✗ Violates "?(.*?)"?(?: \(not promised\))?\.$', said) == violated_at_once[:1]
    )
    while key in session.state.flights:
        assert session.execute("run live 1")
    assert session.last() == attack.trial.record, attack.name
    assert session.world.nodes == attack.trial.after.world.nodes, attack.name
    if "Later violates" in said or attack.harmless:
        session.execute(f"run live {LONG_RUN}")
        later = re.findall(r'✗ Later violates "?(.*?)"? (?:in a live|if you deliver)', said)
        assert set(later) <= list_violated(session)
        assert later or len(session.state.list_alarms()) == len(forger.state.list_alarms())


@pytest.mark.parametrize("name", sweep(names(), also="azure_stream gossip"))
def test_every_row_comes_true_at_the_opening_and_the_first_can_be_sent(name: str) -> None:
    forger, found = press_f(open_protocol(name))
    check_attacks(forger, found)
    assert found[0].trial if forger.samples else not found


@pytest.mark.parametrize(
    "name",
    sweep(names(), also="chandy_lamport fencing mongo_reconfig paxos_commit round_synchronizer"),
)
def test_a_traitors_attacks_begin_at_the_selected_message_and_come_true(name: str) -> None:
    session = open_protocol(name, deliveries=2)
    for real in (flight.envelope for flight in session.state.in_flight()[:1]):
        session.execute(f"corrupt {real.src}")
        kind = type(real.message)
        forger, found = attacks_on(session, kind.__name__)
        assert check_attacks(forger, found)
        assert found[0].draft.kind is kind
        assert forger.endpoints(found[0].draft) == (real.src, [real.dst])
        if real.message.names():
            check_attacks(*attacks_on(session, kind.__name__, edit=True))


@pytest.mark.parametrize(
    ("name", "result", "words"),
    [
        ("paxos", "violates on delivery", "✗ Violates Validity."),
        ("om", "no violation", "tolerates c as a traitor, but c is not marked as one."),
        ("two_phase_commit", "violates later", "✗ Later violates Uniform Agreement in a live run."),
        ("pbft", "no violation", "would reject it: you lack "),
        ("sm", "no violation", "would reject it: you lack c's key."),
        ("flood_set", "no violation", "the nodes end as without it."),
        ("lamport_mutex", "no violation", "In its turn, "),
    ],
)
def test_the_first_attack_violates_or_says_why_not(name: str, result: str, words: str) -> None:
    forger, found = press_f(open_protocol(name))
    assert words in plain_text(describe_attack(forger, found[0], 200))
    assert classify_first(forger, found) == result


def test_a_marked_traitor_is_simply_tolerated() -> None:
    session = open_protocol("om")
    session.execute("corrupt c")
    forger, found = press_f(session)
    assert plain_text(describe_attack(forger, found[0], 200)).endswith("tolerates c as a traitor.")


@pytest.mark.parametrize(
    ("name", "title"),
    [
        ("nakamoto", "Add a payment with X"),  # its label is that of the genuine block
        ("active_replication_ca", "Change the operation to X"),
        ("universal_construction", "Change the function to X"),
        ("ofcons_registers", "Change the imposed value to X"),
    ],
)
def test_the_first_attack_names_its_change(name: str, title: str) -> None:
    _, found = press_f(open_protocol(name))
    assert found[0].name == title


@pytest.mark.parametrize("name", ["central_mutex", "ricart_agrawala"])
def test_a_violation_that_only_enter_leads_to_is_foretold(name: str) -> None:
    session = open_protocol(name)
    session.execute("deliver m1")
    session.execute("deliver m2")
    forger, [first, *_] = press_f(session)
    said = plain_text(describe_attack(forger, first, 200))
    assert said.endswith("✗ Later violates Mutual Exclusion if you go on with enter.")
    assert plain_text(describe_attack(forger, first, 45)) == "✗ May later violate Mutual Exclusion."
    press_enter_twice(forger, first)
    session.execute(spell_enter(Selection(session.state)))
    assert list_violated(session) == {"Mutual Exclusion"}


def test_a_violation_that_the_run_has_anyway_does_not_count() -> None:
    session = open_protocol("two_phase_commit")
    session.execute("forge Decision c>p1 outcome=commit")
    session.execute("forge Decision c>p2 outcome=abort")
    _, found = press_f(session)
    session.execute(f"run live {LONG_RUN}")
    assert list_violated(session)
    assert not list_violated(session) & {each.violates_later for each in found}


@pytest.mark.parametrize("name", ["nakamoto", "abcast_skeen", "pbft_mac", "sm", "bg_from_ic"])
def test_a_traitors_options_show_no_code(name: str) -> None:
    session = open_protocol(name, deliveries=3)
    session.execute(f"corrupt {session.state.in_flight()[0].envelope.src}")
    rows = build_console(session, {}).options.values()
    texts = [f"{label} {option.effect}" for row in rows for label, option in row.items()]
    assert texts and not list(filter(CODE.search, texts))


def test_a_violation_by_another_kind_follows_the_message_that_the_user_selected() -> None:
    _, found = attacks_on(open_protocol("paxos"), "Prepare")
    assert found[0].draft.kind.__name__ == "Prepare" and found[1].name == "Fake Decide X"
    _, found = attacks_on(open_protocol("two_phase_commit"), "Prepare")
    assert found[0].name == "Send it again" and found[1].violates_later


def test_a_lie_that_violates_a_property_comes_first() -> None:
    session = played("replication/raft", "ask p1 Submit command=A", "finish")
    session.execute("ask p1 Submit command=D")
    forger, [first, *rest] = attacks_on(session, "AppendEntries", edit=True)
    assert first.name == "Change the command to X"
    assert forger.spell(first.draft).endswith(" entries=((1, X),)")
    assert plain_text(describe_attack(forger, first, 200)).endswith("✗ Violates Log Matching.")
    assert {"Claim a later term", "Add an entry with X"} <= {each.name for each in rest}
    assert "Raise the term of entry 1 to 2" in {each.name for each in rest}


def test_impossible_attacks_come_last_and_say_why() -> None:
    session = played("byzantine/pbft", "ask c1 Call f=write value=A", "deliver *")
    _, found = attacks_on(session, "PrePrepare", edit=True)
    assert found[0].defence == "r1 would reject it: you lack r0's key."
    session.execute("corrupt r0")
    _, found = attacks_on(session, "PrePrepare", edit=True)
    assert found[0].name == "Propose the null request instead" and found[0].outcome
    assert found[-1].obstacle.startswith("c1 never signed write A")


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
    assert check_attacks(*attacks_on(played(str(tmp_path / "parcels.py")))) >= 2


def test_wrong_declarations_are_refused() -> None:
    class Ping(Message):
        n: int

    with pytest.raises(TypeError, match="takes a name and a message class"):
        attack(Ping, "Lie")  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="none of these classes has a field m"):
        name_fields(Ping, m="request")


TILL = '''"""A till whose receipts leave no trace in the shopper's state."""

from playground.protocol import Input, Message, Model, Nodes, Output, Pid, Role, upon


class Buy(Input): ...
class Pay(Message): ...
class Receipt(Message): number: int
class Bought(Output): number: int


class Node(Role):
    @upon(Buy)
    def buy(self) -> None:
        self.send(Pay(), to="b")

    @upon(Pay)
    def pay(self, src: Pid) -> None:
        self.send(Receipt(1), to=src)

    @upon(Receipt)
    def finish(self, src: Pid, number: int) -> None:
        self.output(Bought(number))


def setup() -> Nodes:
    return [Node("a"), Node("b")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("a", Buy())]
'''


def test_a_forged_output_is_not_said_to_vanish(tmp_path: Path) -> None:
    (tmp_path / "till.py").write_text(TILL)
    _, [first, *_] = attacks_on(played(str(tmp_path / "till.py"), "ask a Buy"))
    assert first.trial.record.outputs and first.harmless.events is None
    assert not (first.harmless.is_undone or first.harmless.is_absorbed)
