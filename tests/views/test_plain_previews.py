"""Stepping through a protocol shows what its deliveries do."""

from itertools import groupby

import pytest

from playground.catalog import catalog
from playground.session.demo import start_free_play
from playground.session.simulate import workload
from playground.session.spelling import spell
from playground.text.styled_text import plain_text
from playground.views.node_view import node_view
from playground.views.progress import judge_rows
from playground.views.selection import Selection
from playground.views.stage.captions import describe_selection
from tests.helpers import played, with_workload


def open_protocol(name):
    session = start_free_play(catalog.load(name), {})
    for line in workload(session):
        session.execute(line)
    return session


def press_enter(session):
    """Take the steps that `enter` would, and yield the preview of each."""
    selection = Selection(session.state)
    for _ in range(60):
        selection.follow(session.state)
        selection.find_due(session.properties)
        action = selection.action
        if not (action or selection.flight):
            return
        yield plain_text(describe_selection(session, selection, 78)[1])
        session.execute(
            spell(session.state, action) if action else f"deliver {selection.flight.name}"
        )


def list_previews(name):
    return [*press_enter(open_protocol(name))]


@pytest.mark.parametrize("name", catalog.names())
def test_enter_alone_raises_no_alarm(name):
    session = open_protocol(name)
    list(press_enter(session))
    alarms = [row.name for row in judge_rows(session) if row.has_failed and row.tag != "dim"]
    assert not alarms, (
        f"{', '.join(alarms)} fails in {name} under `enter` alone; correct the handlers or the "
        "property. Only if the model gives it up, name it in `Demo(waived=...)`"
    )
    assert not session.state.outside


@pytest.mark.parametrize("name", catalog.names())
def test_at_most_a_tenth_of_the_previews_say_nothing(name):
    previews = list_previews(name)
    assert sum("local state" in each for each in previews) <= len(previews) / 10, (
        f"too many previews of {name} say only 'change its local state'; show the fields that "
        "those steps change in the role's `__pane__`"
    )


@pytest.mark.parametrize(
    ("name", "preview"),
    [
        ("c_from_ic", "p3 would add R to entry p2."),
        ("ic_from_c", "p2 would have 1 of 12 orders."),
        ("flood_set", "Next, each of p1,p2,p3 decides A, the smallest of {A,B}, after f+1 rounds."),
        ("sm", "Next, each of l1,l2 decides ATTACK, its only valid order from c."),
        ("heartbeat", "p1 would send Heartbeat #2 to p2,p3."),
        ("bracha_broadcast", "p1 would deliver X and have 3 of 3 readies."),
        ("ofcons_registers", "R would send Stored to p1 and set registers to p1:ballot 1 · A₁."),
        ("viewstamped_replication", "p2 would send PrepareOK (#1) to p1 and add A to log."),
        (
            "state_machine",
            'p2 would execute #1 (request 1 of c1), set state to 1 and add "add 1" to log.',
        ),
        ("reconfiguration", "p2 would commit #1 A and add A to log."),
        ("mixture", "p1 would remove p2 from unacked."),
        ("megastore", "r1 would send Accept #1 A (0,r1) to r2,r3 and have 1 of 3 acks."),
        ("best_effort_broadcast", "p2 would deliver a (from p1)."),
        ("rowaa", "S1 would set vv to {S1:1,S2:1,S3:1}."),
        ("two_generals", "A would send M #3 to B and set received to message 2."),
    ],
)
def test_a_preview_has_the_point_of_its_step(name, preview):
    assert preview in list_previews(name)


@pytest.mark.parametrize(("name", "pid"), [("om", "c"), ("sm", "c"), ("bg_from_c", "p1")])
def test_a_crashed_commander_shows_no_order_that_it_never_gave(name, pid):
    session = with_workload(catalog.load(name))
    session.execute(f"crash {pid}")
    assert all(row.is_empty for row in node_view(pid, None, session.state).rows)


@pytest.mark.parametrize("value", ["ATTACK", "RETREAT"])
@pytest.mark.parametrize(("name", "pid"), [("om", "c"), ("sm", "c"), ("bg_from_c", "p1")])
def test_a_commander_shows_its_order_even_if_that_equals_the_default(name, pid, value):
    session = played(name, f"ask {pid} Command value={value}")
    assert node_view(pid, None, session.state).rows[0].now == value


@pytest.mark.parametrize("value", ["ATTACK", "RETREAT"])
def test_an_entry_shows_an_order_once_it_arrives_and_the_default_once_it_is_too_late(value):
    def list_entries():
        return [node_view(pid, None, session.state).rows[0].now for pid in ("p2", "p3")]

    session = played("ic_from_c", f"ask p1 Propose value={value}", "tick")
    assert list_entries() == ["-", "-"]
    session.execute("deliver Order p1>p2")
    assert list_entries() == [value[0], "-"]
    session.execute("drop Order p1>p3")
    session.execute("tick")
    assert list_entries() == [value[0], "R"]


def test_only_a_replica_that_would_act_is_marked_as_the_primary():
    session = start_free_play(catalog.load("primary_backup"), {"n": 2, "lease": 20})
    session.execute("run live 4")
    session.execute("cut {p1} | {p2}")
    marked = [
        [pid for pid in ("p1", "p2") if node_view(pid, None, session.state).leads]
        for _ in press_enter(session)
    ]
    assert [pids for pids, _ in groupby(marked)] == [["p1"], [], ["p2"]]


def test_a_lost_message_raises_no_alarm_about_logical_clocks():
    session = open_protocol("logical_clocks")
    session.execute("drop News p1>p2")
    assert [row.tag for row in judge_rows(session) if row.has_failed] == ["dim"]


def test_a_report_does_not_give_an_excluded_member_its_view_back():
    session = open_protocol("group_membership")
    for line in ("run live 40", "ask p2 Leave", "run live 40", "crash p1", "run live 40"):
        session.execute(line)
    assert node_view("p2", None, session.state).since


def test_a_suspicion_does_not_displace_a_decision():
    session = with_workload(catalog.load("omega_consensus"))
    for line in ("finish", "crash p1", "run live 60"):
        session.execute(line)
    assert type(session.state.last_outputs["p2"].output).__name__ != "Decided"
    assert node_view("p2", None, session.state).outcome == "★ Decided v1"


def test_a_suspicion_does_not_displace_a_commit():
    session = open_protocol("multi_paxos")
    for line in ("finish", "crash p1", "suspect p2 p1"):
        session.execute(line)
    assert not node_view("p2", None, session.state).since


@pytest.mark.parametrize(
    ("name", "script", "pid", "row", "value"),
    [
        ("buffers", "deliver m1; deliver m2", "sw", "queue", "b"),
        ("ping_ack", "deliver Ping p1>p2; deliver Pong p2>p1", "p1", "acked", "p2:#1"),
        ("azure_stream", "step", "en1", "extent", "E1"),
    ],
)
def test_a_row_says_what_its_value_is(name, script, pid, row, value):
    session = open_protocol(name)
    for line in script.split("; "):
        session.execute(line)
    rows = {each.name: each.now for each in node_view(pid, None, session.state).rows}
    assert rows[row] == value


@pytest.mark.parametrize(
    ("name", "forgery", "why"),
    [
        ("buffers", "Packet s1>r2 sender=s1 to=r1 body=a", "from s1, which sent nothing to r2"),
        ("topology", 'Packet p1>p2 sender=p1 to=p2 hops=1 body="to p3"', 'received "to p3" from'),
    ],
)
def test_a_violation_names_the_receiver_and_quotes_the_body(name, forgery, why):
    session = open_protocol(name)
    session.execute(f"forge {forgery}")
    session.execute(f"deliver m{len(session.state.flights)}")
    assert why in session.state.broken[0].why
