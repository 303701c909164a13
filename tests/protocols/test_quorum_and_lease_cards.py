"""The cards, labels and pictures of the registers, the leases and obstruction-free consensus."""

import re

import pytest

from tests.helpers import played
from tests.readability import visible_lines

READ = "ask r1 Read"
WRITE = "ask w1 Write value=A"
PROPOSE = "ask p1 Propose value=A"
STORE = "ask c1 Store value=A"
RUN = "run live 60"
HANDOVER = ["advance 12", "ask c2 Read", "deliver LeaseReq c2>g", "deliver LeaseGrant g>c2"]
REFUSAL = ["ask c2 Acquire", "deliver Set c1,c2>r1", "deliver Nil r1>c2"]


def show(name, commands, **setup):
    session = played(name, *commands, setup=setup)
    return "\n".join(" ".join(line.split()) for line in visible_lines(session, session.state))


@pytest.mark.parametrize(
    ("name", "commands", "pattern"),
    [
        ("abd_regular", [READ, RUN], "replies 2/2 ✓"),
        ("abd_atomic", [READ, RUN], "replies 2/2 ✓"),
        ("abd_atomic", [WRITE, RUN, READ, RUN, READ], "asking\nacks .*\nreplies 0/2\nnewest -"),
        ("abd_mwmr", [WRITE, RUN], "quorum 2/2 ✓"),
        ("abd_mwmr", [READ, "step"], "^Present none · t 0$"),
        ("weighted_voting", [WRITE, RUN], "read votes done\nwrite votes 2 ✓"),
        ("register_channel", ["ask p1 Transmit to=p2 body=a"], "writing a$"),
        ("synod_ofcons", [], "p2 .*\nballot -$"),
        ("synod_ofcons", [PROPOSE, RUN], "quorum 2/2 ✓"),
        ("universal_construction", ["ask p1 Call f=read", "step"], "^Announced$"),
        ("fencing", [STORE], "^LeaseReq$"),
        ("fencing", ["ask c2 Read", RUN], "^client c2"),
        ("fencing", [STORE, RUN, *HANDOVER], "^c1 .*├ expired"),
        ("fencing", [STORE, "step", "step", *HANDOVER], "^c1 .*├ has not noticed"),
        ("lease_service", ["ask h1 Acquire"], "^LeaseReq term 10 · request 1$"),
        ("lease_service", ["crash h1", "recover h1", "ask h1 Acquire"], "1 after restart 1$"),
        ("redlock", ["ask c1 Acquire", *REFUSAL], "refused r1"),
    ],
)
def test_the_screen_shows_the_state(name, commands, pattern):
    text = show(name, commands)
    assert re.search(pattern, text, re.MULTILINE), text


@pytest.mark.parametrize("name", ["abd_regular", "abd_atomic", "abd_mwmr"])
def test_only_later_operations_are_numbered(name):
    lines = show(name, [READ, READ, "crash r1", "recover r1", READ]).splitlines()
    assert {"Query", "Query op 2", "Query op 1 after restart 1"} <= {*lines}


@pytest.mark.parametrize("memory", ["registers/shared_registers", "registers/abd_regular"])
def test_the_picture_keeps_the_register_of_a_crashed_process(memory):
    assert "p1 1 1 A A" in show("ofcons_registers", [PROPOSE, RUN, "crash p1"], memory=memory)
