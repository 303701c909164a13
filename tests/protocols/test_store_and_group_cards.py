"""The cards and labels of the available stores, broadcasts and groups are true and readable."""

import re

import pytest

from playground.protocol.display import describe
from playground.values import replace
from tests.helpers import played
from tests.readability import visible_lines
from tests.tui.driver import on_screen, playing

PUT = "ask w1 Put value=A key=x"
WRITE = "ask c1 Write value=A"
BROADCAST = "ask p1 Broadcast m=a"
BOOK = "ask s2 Book who=ann hours=(10,11)"
PUSH = "ask p1 Call f=push value="
TELL = "fire p1 Tell; fire p2 Tell; fire p3 Tell"


def assert_line_ends_with(session, pattern):
    lines = [*visible_lines(session, session.state)]
    assert any(re.search(f"{pattern} *$", line) for line in lines), lines


@pytest.mark.parametrize(
    ("name", "script", "pattern"),
    [
        ("dynamo", f"{PUT}; deliver *; deliver *", "Stored for n2"),
        ("dynamo", "ask r1 Get key=x; deliver *; deliver *; deliver *", "Answer"),
        ("dynamo", f"{PUT}; finish", "acks +2/2 ✓"),
        ("rowaa", WRITE, "WriteAll A"),
        ("rowaa", f"{WRITE}; finish", "replies +3/3 ✓"),
        ("gossip", "ask p1 Learn", "knows +yes"),
        ("bayou", f"{BOOK}; fire s1 Meet; deliver *", "Push tentative ann"),
        ("mixture", "ask p1 PayIn amount=1", "unacked +p2 p3"),
        ("active_replication_ca", f"{PUSH}A; {PUSH}B; deliver m4", "held +push B₂"),
        ("abcast_skeen", f"{BROADCAST}; finish", "proposals +3/3 ✓ for a"),
        ("consensus_from_abcast", "ask p1 Propose value=A", "acks +1/3 for #1"),
        ("uniform_reliable_broadcast", f"{BROADCAST}; finish", "relays +3 ✓"),
        ("token_ring_order", BROADCAST, "next +#2"),
        ("group_membership", "ask p4 Join; deliver *", "asking +p4"),
        ("group_membership", "ask p4 Join; deliver *; deliver *", r"attempt +\(1,p1\)"),
        ("virtual_synchrony", f"{BROADCAST}; fire p1 Tell", "acks +1/3 for a"),
        ("virtual_synchrony", f"{BROADCAST}; deliver *; {TELL}; deliver *", "acks +3/3 ✓ for all"),
        ("virtual_synchrony", "suspect p1 p3; deliver *", "p2 flushing · view 1"),
    ],
)
def test_a_line_ends_with(name, script, pattern):
    assert_line_ends_with(played(name, *script.split("; ")), pattern)


def test_a_quorum_write_shows_its_timestamp_with_the_tie_breaker():
    assert_line_ends_with(
        played("rowaa", WRITE, setup={"quorum": True}), r"WriteAll A · t \(1,c1\)"
    )


@pytest.mark.parametrize(
    ("kind", "verbs", "title", "label"),
    [
        ("g_counter", ["increment"], "G-Counter", "counts p1:1"),
        ("pn_counter", ["increment", "decrement"], "PN-Counter", "state after"),
        ("two_phase_set", ["add", "remove", "add"], "2P-Set", "state after"),
        ("or_set", ["add", "remove", "add"], "OR-Set", "{tea} · removed p1.1"),
        ("compact_or_set", ["add"], "OR-Set", "state after"),
        ("lww_register", ["assign"], "LWW-Register", "state after"),
        ("mv_register", ["assign"], "MV-Register", "state after"),
    ],
)
def test_a_crdt_shows_its_type_and_sends_its_state(kind, verbs, title, label):
    updates = [f"ask p1 Update verb={verb} value=tea" for verb in verbs]
    session = played("crdt", *updates, "fire p1 Gossip", setup={"type": kind})
    assert_line_ends_with(session, f"p1 {title}")
    assert_line_ends_with(session, re.escape(f"Merge {label}") + ".*")


@pytest.mark.parametrize("entry", [7, ("tea", 3), ("tea", (3, "p1"))])
def test_the_state_of_a_users_set_is_not_read_as_an_or_set(entry):
    session = played("crdt", "ask p1 Update verb=add value=tea", "fire p1 Gossip")
    [flight] = session.state.in_flight()
    merge = replace(flight.envelope.message, state=(frozenset({entry}), frozenset()))
    assert describe(merge) == "Merge state after add tea"


def test_a_crash_does_not_change_when_a_process_got_the_news():
    session = played("gossip", "ask p1 Learn", "run live 30")
    [spread] = session.protocol.pictures
    before = spread.draw(session.world)
    session.execute("crash p2")
    assert spread.draw(session.world) == before


@pytest.mark.parametrize(
    ("name", "presses", "shown"),
    [
        ("dynamo", 8, "store x=A  acks 2/2 ✓"),
        ("rowaa", 9, "S1:1,S2:1,S3:1"),
        ("to_broadcast", 2, "Prepare (1,p1) (instance 1)"),
    ],
)
@on_screen
async def test_a_small_screen_shows_the_whole_text(name, presses, shown):
    async with playing(name, (80, 24)) as d:
        await d.press(*["enter"] * presses)
        assert shown in d.text()
