"""Messages are named by kind, link and fields, in commands, advice and saved runs."""

import pytest

from playground.catalog.catalog import load
from playground.notation.grammar import parse
from playground.session.playback.proof import find_proof_step
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.errors import BadInput

ASK = "ask p1 Propose value=A"
ELECTIONS = ("fire p1 ElectionTimeout", "fire p1 ElectionTimeout")


def play(protocol, *lines):
    session = Session(load(protocol))
    for line in lines:
        session.execute(line)
    return session


def forge_accepts(*contents):
    return [f"forge Accept p1>a1 {each}" for each in contents]


@pytest.mark.parametrize(
    ("line", "advised"),
    [
        *((f"{verb} RequestVote p1>p2", " term={}") for verb in ("deliver", "drop", "hold")),
        ("replay RequestVote p1>p2", " term={}"),
        ("edit RequestVote p1>p2 term=7", " where term={}"),
    ],
)
def test_each_advised_line_selects_its_message(line, advised):
    with pytest.raises(BadInput) as error:
        play("raft", *ELECTIONS, line)
    choices = error.value.sentence.partition(", write ")[2].split(" or ")
    assert choices == [line + advised.format(term) for term in (1, 2)]
    for choice, name in zip(choices, ("m1", "m3"), strict=True):
        assert play("raft", *ELECTIONS, choice).last().command.split()[1] == name


@pytest.mark.parametrize(
    ("lines", "saved"),
    [
        ([ASK, "edit m2 n=(9,p1)"], "edit Prepare p1>a2 n=(9, p1)"),
        ([ASK, "edit m2 n=(1,p1)"], "edit Prepare p1>a2 n=(1, p1)"),
        ([ASK, "deliver m1", "replay m1 to=a2"], "replay Prepare p1>a1 to=a2"),
        ([ASK, "replay m1", "replay m1"], "replay Prepare p1>a1"),
        ([ASK, "duplicate m1", "drop m1"], "drop Prepare p1>a1"),
        ([ASK, "duplicate m1", "drop m1'"], "drop m1'"),
        (
            [*forge_accepts("n=(1,p1) value=A", "n=(2,p1) value=B"), "edit m2 value=C"],
            "edit Accept p1>a1 value=C where n=(2, p1)",
        ),
        (
            [*forge_accepts("n=(1,p1) value=A", "n=(1,p1) value='B C'"), "drop m2"],
            'drop Accept p1>a1 value="B C"',
        ),
        (
            [*forge_accepts("n=(1,p1) value=A", "n=(1,p1) value=B", "n=(2,p1) value=A"), "drop m1"],
            "drop Accept p1>a1 n=(1, p1) value=A",
        ),
    ],
)
def test_a_saved_line_has_the_fewest_fields_that_select_its_message(lines, saved):
    session = play("paxos", *lines)
    assert script_lines(session)[-1] == saved
    assert play("paxos", *script_lines(session)).state == session.state


@pytest.mark.parametrize(("links", "count"), [("p1>a1,a3", 2), ("p1>*", 3)])
@pytest.mark.parametrize("line", ["edit Prepare {} n=(9,p1)", "replay Prepare {}"])
def test_edit_and_replay_take_several_links(line, links, count):
    assert len(play("paxos", ASK).execute(line.format(links))) == count


def test_a_message_that_a_crash_took_back_is_not_replayed():
    session = play("paxos", ASK, "crash p1 after=2")
    session.execute("replay Prepare p1>a1")
    with pytest.raises(BadInput, match="no Prepare p1>a3 has been in flight"):
        session.execute("replay Prepare p1>a3")


@pytest.mark.parametrize("line", ["edit Prepare p1>a2 n=(9,p1)", "replay Prepare p1>a1 to=a3"])
def test_an_edit_or_replay_by_kind_and_link_can_prove_an_answer(line):
    assert find_proof_step(play("paxos", ASK, line, "step"), line, 3) == 2


@pytest.mark.parametrize("line", ["edit Prepare p1>a1 m=1", "replay Prepare p1>a9"])
def test_the_names_in_an_edit_or_replay_are_checked_before_it_runs(line):
    with pytest.raises(BadInput, match="unknown"):
        play("paxos").resolver.check(parse(line))


@pytest.mark.parametrize(
    "line",
    [
        "deliver RequestVote p1>p1",
        "drop RequestVote p1>p1,p2",
        "hold * p1>p1",
        "edit RequestVote p1>p1 term=7",
        "replay RequestVote p1>p1",
    ],
)
def test_a_message_to_its_own_sender_is_explained(line):
    with pytest.raises(BadInput, match="arrive at once; remove the command, or p1 from its list"):
        play("raft", ELECTIONS[0], line)


@pytest.mark.parametrize("protocol", ["cbcast", "fbcast", "reliable_broadcast"])
def test_a_saved_delivery_keeps_its_payload_if_an_earlier_broadcast_is_added(protocol):
    session = play(protocol, "ask p1 Broadcast m=a", "ask p1 Broadcast m=b", "deliver m3")
    edited = play(protocol, "ask p1 Broadcast m=c", *script_lines(session))
    assert edited.last().envelope.message.m == "b"


def test_a_part_of_a_record_selects_a_message():
    lines = ["ask p1 Tell to=p2", "deliver m1", "ask p2 Tell to=p3", "ask p2 Tell to=p3"]
    saved = script_lines(play("logical_clocks", *lines, "deliver m3"))
    assert saved[-1] == "deliver News p2>p3 event.number=3"
    assert play("logical_clocks", "ask p1 Act", *saved).last().command == "deliver m3"
    with pytest.raises(BadInput, match="unknown field of event 'tme'; did you mean time"):
        play("logical_clocks", "deliver News * event.tme=1")
