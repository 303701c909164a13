"""The cards and labels of the coordination, substrate and timing protocols."""

import re

import pytest

from tests.helpers import played
from tests.readability import caption, visible_lines

ENTER = "ask p1 Enter"
RUN = "run live 30"
VISIT = [ENTER, RUN, "ask p1 Leave"]
TRANSMIT = "ask p1 Transmit to=p2 body=a"
ADDRESSED = 'ask p1 Transmit to=p3 body="to p3"'
DRAWS = [f"choose p{number} Draw number=1" for number in (1, 2, 3)]
LOCKS = ["ask p1 Appoint who=p1", "ask c1 Lock", "ask c2 Lock"]


@pytest.mark.parametrize(
    ("name", "commands", "pattern"),
    [
        ("anonymous_ring", [], "^id -$"),
        ("anonymous_ring", [*DRAWS, "tick", "deliver *"], r"^forwards id 1 \(tie\)$"),
        ("lock_service", [*LOCKS, "run fifo 14"], "^Alive no lock · c2.1 #1$"),
        ("maekawa_mutex", [], "^voters p1 p2$"),
        ("maekawa_mutex", [ENTER, RUN], "^votes 2/2 ✓$"),
        ("maekawa_mutex", VISIT, "p1 process\nphase out\nvotes -$"),
        ("maekawa_mutex", [ENTER, "forge Vote p3>p1 time=1", RUN], "waiting\nvotes p1 p2 p3$"),
        ("ricart_agrawala", [ENTER, RUN], "^phase inside\nrequest time 1\nreplies 1/1 ✓$"),
        ("ricart_agrawala", VISIT, "p1 process\nphase out\nrequest -\nreplies -$"),
        ("buffers", ["ask s1 Transmit to=r1 body=a", RUN], "^overtaken -$"),
        ("chord", ["ask n5 Join", "run fifo 3"], "^List n40 n0$"),
        ("reliable_transport", [TRANSMIT], "^Data #0 a$"),
        ("reliable_transport", ["crash p1", "recover p1"], "endpoint · incarnation 1"),
        ("reliable_transport", ["crash p1", "recover p1", TRANSMIT], "a · incarnation 1>0$"),
        ("routing", [ADDRESSED], "^Packet p1→p3$"),
        ("routing", [TRANSMIT], "^Packet a · p1→p2$"),
        ("topology", [ADDRESSED], "^Packet p1→p3 · hop 1$"),
        ("topology", ["ask p2 Unplug near=p3"], "(?s)^broken p2-p3$.*^Broken p2-p3$"),
        ("round_synchronizer", ["ask p1 Propose value=A"], "^Parcel round 1 · Vals · {A}$"),
    ],
)
def test_the_screen_shows_the_state(name, commands, pattern):
    session = played(name, *commands)
    text = "\n".join(" ".join(line.split()) for line in visible_lines(session, session.state))
    assert re.search(pattern, text, re.MULTILINE), text


@pytest.mark.parametrize(
    ("name", "command", "fact"),
    [
        ("chandy_lamport", "ask p1 Snapshot", "100 to recorded"),
        ("rpc", "ask c1 Deposit amount=10", "sent Call"),
    ],
)
def test_a_caption_states_the_action_instead_of_the_status(name, command, fact):
    text = caption(played(name, command), columns=120)
    assert fact in text
    assert "status" not in text
