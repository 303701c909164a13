"""What the request form proposes."""

import re

import pytest

from playground.catalog import catalog
from playground.catalog.settings import read_setup
from playground.core.requests import MAX_REQUESTS
from playground.session.session import Session
from playground.text.styled_text import plain_text
from playground.tui.forms.conflict_advice import advise_on_conflict
from playground.tui.forms.message_forms import ask_form
from tests.helpers import played
from tests.sweeps import sweep
from tests.tui.driver import on_screen, playing


def proposed(run, values=None):
    form = ask_form(run, values or {})
    return form.spell(form.values())


@pytest.mark.parametrize(
    ("protocol", "pattern", "requests"),
    [
        ("multi_paxos", "ask {} Submit command={}", "p1 A, p2 B, p3 C, p1 D"),
        ("pbft", "ask {} Call f=write value={}", "c1 A, c1 B, c1 C"),
        ("reliable_broadcast", "ask {} Broadcast m={}", "p1 a, p2 b, p3 c, p1 d"),
        ("paxos", "ask {} Propose value={}", "p1 A, p2 B, p1 A, p2 B"),
        ("synod_ofcons", "ask {} Propose value={}", "p1 v1, p2 v2, p3 v3"),
        ("links", "ask {} Transmit to=p2 body={}", "p1 a, p1 b"),
    ],
)
def test_nodes_take_turns_with_new_values_and_a_retry_keeps_its_value(protocol, pattern, requests):
    run = played(protocol)
    for request in requests.split(", "):
        command = pattern.format(*request.split())
        assert proposed(run) == command
        run.execute(command)


def test_a_second_proposer_is_offered_after_the_decision_too():
    run = played("paxos", "ask p1 Propose value=A", "finish")
    assert proposed(run) == "ask p2 Propose value=B"


def test_a_node_that_would_ignore_its_request_is_passed_over():
    run = played("kafka", "ask b1 Produce value=A")
    assert proposed(run) == "ask b1 Produce value=B"


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_the_advised_set_up_leads_to_a_second_node_with_a_value(name):
    protocol = catalog.load(name)
    advice = " ".join(map(plain_text, advise_on_conflict(Session(protocol))))
    assert advice or name != "available/dynamo"
    if named := re.search(r"Only (\w+) accepts (\w+)\..* :(setup .*), and", advice):
        first, kind, command = named.groups()
        run = Session(protocol, read_setup(command))
        assert not advise_on_conflict(run)
        for _ in run.nodes:
            run.execute(proposed(run))
        asked = {each.pid for each in run.state.requests if type(each.input).__name__ == kind}
        assert asked > {first}


def test_the_advice_keeps_the_other_settings():
    run = Session(catalog.load("dynamo"), {"sloppy": False})
    assert ":setup sloppy=false writers=2," in plain_text(advise_on_conflict(run)[-1])


@on_screen
async def test_the_request_form_leads_to_siblings_in_dynamo():
    async with playing("available/dynamo", (80, 24)) as d:
        await d.press("a")
        assert ":setup writers=2" in d.text()
        await d.press("escape")
        await d.command("setup writers=2")
        await d.press("a", "enter", "F")
        assert {version.value for version in d.session.world.nodes["n1"].store["x"]} == {"A", "B"}


def test_values_stay_distinct_beyond_the_alphabet_and_the_recent_requests():
    run, seen = played("best_effort_broadcast"), set()
    for _ in range(MAX_REQUESTS + 5):
        seen.add(command := proposed(run))
        run.execute(command)
    assert len(seen) == MAX_REQUESTS + 5


def test_a_node_outside_the_workload_gets_a_request_and_a_typed_value_stays():
    run = played("raft", "ask p1 Submit command=A")
    assert proposed(run, {"pid": "p3"}) == "ask p3 Submit command=B"
    assert proposed(run, {"field.command": "A"}) == "ask p2 Submit command=A"


def test_the_holder_of_a_lock_is_asked_to_leave():
    assert proposed(played("ricart_agrawala", "ask p2 Enter", "run live 50")) == "ask p2 Leave"
