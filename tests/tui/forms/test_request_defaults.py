"""What the request form proposes."""

import pytest

from playground.session.requests import MAX_REQUESTS
from playground.tui.forms.message_forms import ask_form
from tests.helpers import played


def proposed(run, values=None):
    form = ask_form(run, values or {})
    return form.spell(form.values())


@pytest.mark.parametrize(
    ("protocol", "start", "values"),
    [
        ("multi_paxos", "ask p1 Submit command=", "ABC"),
        ("pbft", "ask c1 Call f=write value=", "ABC"),
        ("virtual_synchrony", "ask p1 Broadcast m=", "abc"),
        ("paxos", "ask p1 Propose value=", "AAA"),
    ],
)
def test_each_request_gets_a_new_value_unless_it_is_a_retry(protocol, start, values):
    run = played(protocol)
    for value in values:
        assert proposed(run) == start + value
        run.say(start + value)


def test_values_stay_distinct_beyond_the_alphabet_and_the_recent_requests():
    run, seen = played("best_effort_broadcast"), set()
    for _ in range(MAX_REQUESTS + 5):
        seen.add(command := proposed(run))
        run.say(command)
    assert len(seen) == MAX_REQUESTS + 5


def test_a_node_outside_the_workload_gets_a_request_and_a_typed_value_stays():
    run = played("raft", "ask p1 Submit command=A")
    assert proposed(run, {"pid": "p3"}) == "ask p3 Submit command=B"
    assert proposed(run, {"field.command": "A"}) == "ask p1 Submit command=A"


def test_the_holder_of_a_lock_is_asked_to_leave():
    assert proposed(played("ricart_agrawala", "ask p2 Enter", "run live 50")) == "ask p2 Leave"
