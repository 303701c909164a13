"""Editing a message row by row."""

import pytest

from playground.attacks.forger import Forger
from playground.attacks.rows import Draft, DraftRow
from playground.attacks.trials import describe_draft
from playground.catalog.catalog import load, names
from playground.notation.grammar import parse
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.helpers import played
from tests.sweeps import sweep


def row_of(forger: Forger, draft: Draft, name: str) -> DraftRow:
    return [row for row in forger.list_rows(draft) if row.name == name][-1]


def typed(forger: Forger, draft: Draft, **texts: str) -> Draft:
    for name, text in texts.items():
        draft = forger.type_in(draft, row_of(forger, draft, name), text)
    return draft


@pytest.mark.parametrize("name", sweep(names(), also="chain_replication to_broadcast tree_commit"))
def test_every_change_to_every_row_gives_a_valid_command(name: str) -> None:
    session = Session(load(name))
    forger = Forger(session)
    for kind in forger.samples:
        draft = forger.start(kind)
        changed = [draft]
        for row in forger.list_rows(draft)[1:16]:
            changed.append(forger.turn(draft, row, 1) if row.tree else forger.grow(draft, row))
            changed += [forger.change(draft, row.item)] if row.item == row.place else []
        for each in changed:
            session.resolver.check(parse(forger.spell(each)))
            assert describe_draft(forger, each, 78, 2)[0]


def test_a_row_for_text_needs_no_quotes() -> None:
    forger = Forger(Session(load("consensus/paxos")))
    draft = typed(forger, forger.start("Accept"), value="SET 5")
    assert 'value="SET 5"' in forger.spell(draft)


def test_a_list_grows_and_shrinks() -> None:
    forger = Forger(Session(load("replication/raft")))
    draft = typed(forger, forger.start("AppendEntries"), entries="()")
    draft = typed(forger, forger.grow(draft, row_of(forger, draft, "entry")), term="7", command="Q")
    rows = [(row.depth, row.name) for row in forger.rows.of_fields(draft)]
    assert rows[3:8] == [(0, "entries"), (1, "entry 1"), (2, "term"), (2, "command"), (1, "entry")]
    assert " entries=((7, Q),) " in forger.spell(draft)
    draft = forger.change(draft, row_of(forger, draft, "command").item)
    assert " entries=() " in forger.spell(draft)


def test_a_map_grows_by_a_key_that_it_lacks() -> None:
    forger = Forger(Session(load("available/dynamo")))
    draft = forger.start("PutKey")
    draft = forger.grow(draft, row_of(forger, draft, "entry"))
    assert len(forger.build(draft).version.clock) == 2  # type: ignore[attr-defined]


def test_the_digest_and_the_signature_follow_the_request() -> None:
    lines = "ask c1 Call f=write value=A", "ask c2 Call f=write value=B", "deliver m1", "corrupt r0"
    session = played("byzantine/pbft", *lines, setup={"clients": 2})
    flight = session.state.in_flight()[-1]
    forger = Forger(session, flight)
    draft = Draft.of(flight.envelope)
    assert [row.name for row in forger.list_rows(draft)] == [
        "view", "number", "digest", "request", "operation", "value", "timestamp", "signed by",
    ]  # fmt: skip
    expected = "edit m5 d=write_B.c2.1 m=Signed(Operation(write, B, 1), c2)"
    assert forger.spell(typed(forger, draft, value="B")) == expected
    assert forger.spell(typed(forger, draft, request="-")) == "edit m5 d=null m=-"
    assert forger.spell(typed(forger, draft, digest="wrong")) == "edit m5 d=wrong"
    with pytest.raises(BadInput, match="change at least one field"):
        forger.spell(draft)


def test_kind_sender_and_receivers_can_be_chosen() -> None:
    forger = Forger(Session(load("consensus/paxos"), {"proposers": 2}))
    draft = typed(forger, forger.start("Prepare"), message="accept", to="a1,a3", **{"from": "p2"})
    assert forger.spell(draft) == "forge Accept p2>a1,a3 n=(1, p1) value=A"
    assert " p2>a1,a2,a3 " in forger.spell(typed(forger, draft, to="*"))
    assert forger.endpoints(typed(forger, draft, message="Promise")) == ("a1", ["p1"])
    for name, text, why in [
        ("to", "a9", "unknown node 'a9'"),
        ("message", "Zap", "unknown message 'Zap'"),
        ("round", "nine", "nine is not an integer"),
        ("ballot", "(9,p", "ends too early"),
    ]:
        with pytest.raises(BadInput, match=why):
            typed(forger, draft, **{name: text})


def test_a_forgery_comes_from_a_traitor_if_there_is_one() -> None:
    forger = Forger(played("synchronous/sm", "corrupt l2"))
    assert forger.endpoints(forger.start())[0] == "l2"
