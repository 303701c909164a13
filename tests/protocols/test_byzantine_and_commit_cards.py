"""The cards, labels and pictures of the Byzantine and commit protocols are true and readable."""

import re

import pytest

from tests.helpers import played
from tests.readability import card, make_scene, visible_lines

WRITE = "ask c1 Call f=write value=A"
BROADCAST = "ask s Broadcast value=X"
COMPUTE = "ask c Compute x=3"
NARROW = 15  # a card's width with five nodes at 80x24


@pytest.mark.parametrize(
    ("name", "script", "pattern"),
    [
        ("bft_vote", COMPUTE, "Request 3²"),
        ("bft_vote", f"corrupt p1; {COMPUTE}; finish", "p1 .*A +9"),
        ("bft_vote", f"{COMPUTE}; forge Answer p1>c x=3 y=8; deliver Answer p1>c", "8 wrong"),
        ("bracha_broadcast", BROADCAST, "echoes +1/3 for X"),
        ("bracha_broadcast", f"{BROADCAST}; finish", "readies +3/3 ✓"),
        (
            "bracha_broadcast",
            f"{BROADCAST}; forge Echo p1>s value=Y; deliver Echo p1>s",
            "echoes +1 X, 1 Y",
        ),
        ("hotstuff", f"{WRITE}; run live 24", "votes +2/3"),
        ("hotstuff_chained", f"{WRITE}; step; fire r1 Timeout", "1/3 NewViews"),
        ("pbft", f"{WRITE}; run live 20", "Reply view 0 · ok"),
        ("pbft_mac", f"{WRITE}; step; fire r0 Timeout; deliver ViewChange r0>r1", "acks +r0:1/2"),
        ("pbft_tentative", "ask c2 Call f=read", "Read by c2"),
        ("two_phase_commit", "ask c Begin; finish", "votes +-"),
        ("three_phase_commit", "ask p3 Refuse; ask c Begin; finish", "yes votes +-"),
        ("three_phase_commit", "ask c Begin; run live 3; crash c; finish", "seen +waiting"),
        ("three_phase_commit", "ask c Begin; run live 3; crash c; run live 6", "replies +p2 p3"),
        ("paxos_commit", "ask p1 Begin; deliver Accept p1>a1", "p1 +buffered +in doubt"),
    ],
)
def test_a_line_ends_with(name, script, pattern):
    session = played(name, *script.split("; "))
    lines = [*visible_lines(session, session.state)]
    assert any(re.search(f"{pattern} *$", line) for line in lines), lines


@pytest.mark.parametrize(
    ("name", "script", "pid"),
    [
        ("hotstuff", f"{WRITE}; run live 11", "r1"),
        ("hotstuff_chained", f"{WRITE}; run live 5", "r2"),
        ("hotstuff_chained", f"{WRITE}; step; fire r1 Timeout", "r1"),
        ("pbft", f"{WRITE}; finish", "r1"),
        ("pbft", f"{WRITE}; step; fire r0 Timeout", "r0"),
        ("three_phase_commit", "ask c Begin; run live 7", "p1"),
    ],
)
def test_a_narrow_card_is_whole(name, script, pid):
    scene = make_scene(played(name, *script.split("; ")).state)
    [view] = [view for view in scene.views if view.pid == pid]
    lines = card(scene, view, NARROW)
    assert not any(re.search("…|entry|^ ", line) for line in lines), lines
