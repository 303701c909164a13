"""A condition means what its author would expect, or is refused."""

from collections.abc import Iterator
from itertools import permutations

import pytest

from playground.checking.portfolio.report import answer_request
from playground.checking.search import request as search_request
from playground.checking.search.find import find_path
from playground.checking.search.options import SearchOptions
from playground.session.playback.conditions import read
from playground.session.playback.expectations import compare
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import MessageAction, advance
from playground.text.errors import BadInput
from tests.helpers import find_run_until, played

RUNS = {
    "cbcast": ["ask p1 Broadcast m=X", "deliver CB p1>p2", "ask p2 Broadcast m=Y"],
    "raft": ["fire p1 ElectionTimeout", "run fifo 8", "ask p1 Submit command=A"],
    "paxos": ["ask p1 Propose value=A", "run fifo 20"],
}

TRUE = {
    "cbcast": [
        "p2.vt == {p1: 1, p2: 1, p3: 0}", "p2.vt == [1,1,0]", "p2.vt == <1, 1, 0>",
        "p2.vt == p2:1 p1:1", "p3.vt == (0,0,0)", "p2.vt != [1,0,0]", "p3.vt[p1] == 0",
        "p3.vt[p1] < 1", "p3.vt[p1] == none", "p2.vt[p3] == p1.vt[p2]", "p1.vt < p2.vt",
        "not p2.vt <= p1.vt", "p2.vt >= [1,1,0]", "p2.held == -", "p2.held == ∅",
        "p2 delivered X before Y", "not p2 delivered Y before X", "p2 Delivered(Y, *)",
        "p1 has delivered X and p1 has not delivered Y", "p2 delivered sender=p1",
        "p2 delivered X · from p1", "p1 delivered X before p2 delivered X",
        "not p2 delivered X before p1 delivered X", "not p2 delivered X before X",
    ],
    "raft": [
        "p1.state == LEADER", "p1.state == 'leader'", "p1.log == no-op₁ A₁", "p1.log == [1,1]",
        "p1.log == (1, 1)", "p1.log == no-op_1 A_1", "p1.log == no-op1 A1", "p1.log[2] == A₁",
        "p1.log != 1 7 9", "p1.log[2] != 7", "p1.log != no-op₁", "p1.log != empty",
        "p1.commit == 1 of 2", "p1.term ≥ 1",
        "p1.voted_for != null", "p1.state in {leader, candidate}", "p2.state not in {leader}",
        "2 in p1.log", "3 not in p1.log", "A₁ in p1.log", "p2.next_index[p1] != 0",
    ],
    "paxos": [
        "a1.accepted == (1,p1) A", "a1.accepted != ⊥", "a1.promised > (0,none)",
        "a1.promised >= 1.1", "a1.promised <= a2.promised", "p1.ballot == (1,p1)",
        "a1 in p1.accepts", "p1.accepts == 2/2", "p1.accepts == a2 a1", "a1 decided A",
        "p1 decided A before a1 decided", "a1.learned != None",
    ],
}  # fmt: skip

REFUSED = {
    "cbcast": {
        "p2.vt == [1,1]": "not clear whose entries",
        "p2.vt == 2": "2 is not a map",
        "p2.vt[0] == 0": "unknown node '0'",
        "p2.vt != {p1: 1, p9: 0}": "unknown node 'p9'",
        "p2 delivers X": "did you mean Delivered",
        "p2 delivered x": "did you mean X",
        "not p2 delivered b": "'b' is in no input",
        "p2 delivered X, Y": "unknown node 'Y'",
        "p2 delivered Y after X": "takes m=... sender=...",
        "p2 delivered m=X origin=p3": "unknown field 'origin'; choose from m, sender",
        "p9 delivered X": "unknown node 'p9'",
    },
    "raft": {
        "p1.state != leeder": "did you mean leader",
        "p1.voted_for != bob": "unknown node 'bob'",
        "p1.votes == 2": "2 is not a set",
        "p1.term == p2.state": "can't be compared",
        "p1.state != p1.leader": "can't be compared",
        "p1.log > p2.log": "compares only numbers",
        "p1.log == noop₁ A₁": "'noop' is in no input",
        "p1.log != A": "is not a term",
        "p1.commit >= 1": "did you mean commit_index",
        "p2 in p1.term": "no set, list or map",
        "p1 committed 1": "write slot=1 or command=1",
        "Beat in flight": "unknown message 'Beat'",
    },
    "paxos": {
        "a1.learned == a": "did you mean A",
        "a1.learned == true": "'true' is in no input",
        "a1.learned == a9.learned": "is in no input",
        "a1.learned != a1.accepted": "can't be compared",
        "p1.accepts != 2/5": "unknown node '2/5'",
        "p1 decided 1": "'1' is in no input",
    },
}


def answer(session: Session, words: str) -> bool:
    condition = read(session, words)
    is_met = condition.holds(session.state)
    condition.check_answer(is_met)
    return is_met


@pytest.mark.parametrize("protocol", RUNS)
def test_every_spelling_of_a_value_matches_it(protocol: str) -> None:
    session = played(protocol, *RUNS[protocol])
    for words in TRUE[protocol]:
        assert answer(session, words), words


@pytest.mark.parametrize(
    ("protocol", "words"), [(name, words) for name, table in REFUSED.items() for words in table]
)
def test_no_answer_rests_on_a_wrong_type_or_spelling(protocol: str, words: str) -> None:
    session = played(protocol, *RUNS[protocol])
    with pytest.raises(BadInput, match=REFUSED[protocol][words]):
        answer(session, words)


def test_the_screen_refuses_what_the_shell_does() -> None:
    session = played("cbcast", *RUNS["cbcast"])
    with pytest.raises(BadInput, match="did you mean Y"):
        answer_request(session, search_request.read(session, "way p3 delivered y time=any"))
    with pytest.raises(BadInput, match="did you mean Y"):
        find_run_until(session, "p3 delivered y")


def list_final_states(session: Session, state: State) -> Iterator[State]:
    """Yield the end of every order of deliveries, without merging any states."""
    if not state.flights:
        yield state
    for key in state.flights:
        after = advance(state, MessageAction("deliver", key), session.monitor).state
        yield from list_final_states(session, after)


@pytest.mark.parametrize(
    ("protocol", "can_overtake"), [("best_effort_broadcast", True), ("cbcast", False)]
)
def test_a_search_finds_exactly_the_orders_of_outputs_that_runs_have(protocol, can_overtake):
    script = ["ask p1 Broadcast m=a", "deliver * p1>p2", "ask p2 Broadcast m=b"]
    session = played(protocol, *script, "ask p3 Broadcast m=c")
    ends = list(list_final_states(session, session.state))
    questions = [f"p3 delivered {x} before {y}" for x, y in permutations("abc", 2)]
    questions += [f"p1 delivered {' before '.join(order)}" for order in permutations("abc")]
    questions += [
        "p1 delivered b before c and p2 delivered c before b",
        "p1 delivered c before b and p3 delivered a before b",
        "p3 delivered b before p1 delivered b before p3 delivered a",
    ]
    answers = {}
    for words in questions:
        condition = read(session, words)
        result = find_path(session, condition.goal(), SearchOptions()).result
        answers[words] = result.violation is not None
        assert answers[words] == any(map(condition.holds, ends)), words
    assert answers["p3 delivered b before a"] == can_overtake


def test_until_and_expectations_ask_about_outputs_too() -> None:
    session = played("cbcast", *RUNS["cbcast"])
    session.do(find_run_until(session, "p3 delivered X before Y"))
    expected = {
        "p3 delivered X before Y": True,
        "p3 delivered Y before X": False,
        "p3.vt[p3] < 1": True,
        "p3.vt": "[1, 1, 0]",
    }
    assert all(compare(session, 0, *each)[0].ok for each in expected.items())
    [failed] = compare(session, 0, "p3 delivered Y before X", True)
    assert not failed.ok and "Delivered X · from p1, Delivered Y · from p2" in failed.got
    with pytest.raises(BadInput, match="did you mean X"):
        compare(session, 0, "p3 delivered x", False)
    session.execute("goto 3")
    assert compare(session, 0, "p3 delivered X", False)[0].ok


def test_given_states_and_commands_take_the_same_spellings() -> None:
    setup = {"p1.log": "(1, 2)", "p1.state": "LEADER", "p3.voted_for": "null"}
    assert read(given := played("raft", setup=setup), "p1.log == 1 2").holds(given.state)
    forged = played("raft", "forge Vote p2>p1 term=1 granted=True")
    assert forged.state.in_flight()[-1].envelope.message.granted is True
