"""Facts about mutual exclusion: five ways in, what they cost, and what a search says of them."""

from collections.abc import Sequence
from itertools import combinations

import pytest

from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.session.state import cost
from protocols.coordination import lamport_mutex
from protocols.coordination.maekawa_mutex import LINES
from tests.helpers import played, session
from tests.protocols.planting import list_failures, list_mechanisms

LAMPORT, RICART = "coordination/lamport_mutex", "coordination/ricart_agrawala"
CENTRAL, TOKEN = "coordination/central_mutex", "coordination/token_mutex"
MAEKAWA = "coordination/maekawa_mutex"
VISIT = "Enter then Leave"


def spent(protocol: str, who: str, **setup: int) -> tuple[int, int]:
    """Messages and delays of one visit, when nobody else wants to enter."""
    run = played(protocol, f"ask {who} Enter", "finish", f"ask {who} Leave", "finish", setup=setup)
    assert run.verdicts()["served"] == "reached"
    return cost(run.state)["total"], cost(run.state)["first_decision"]


@pytest.mark.parametrize("n", [2, 3, 6, 11])
def test_a_visit_costs_what_the_pages_say(n: int) -> None:
    assert spent(LAMPORT, "p1", n=n) == (3 * (n - 1), 2)
    assert spent(RICART, "p1", n=n) == (2 * (n - 1), 2)
    assert spent(CENTRAL, "c1", clients=n) == (3, 2)


@pytest.mark.parametrize("n", [3, 5])
def test_a_round_of_the_token_costs_n_messages_and_a_new_ring_two_for_each_other(n: int) -> None:
    rounds = [f"fire p{i} Pass" if step else f"deliver TOKEN *>p{i}"
              for i in range(2, n + 1) for step in (0, 1)]  # fmt: skip
    run = played(TOKEN, "fire p1 Pass", *rounds, "deliver TOKEN *>p1", setup={"n": n})
    assert cost(run.state)["messages"] == {"Token": n}
    left = ", ".join(f"p{i}" for i in range(1, n))
    for line in (f"crash p{n}", f"ask p1 NewView members=({left})", "deliver *", "deliver *"):
        run.execute(line)
    assert cost(run.state)["messages"] == {"Token": n, "View": n - 2, "Had": n - 2}


@pytest.mark.parametrize("n", LINES)
def test_any_two_committees_share_a_member(n: int) -> None:
    nodes = session(MAEKAWA, {"n": n}).world.nodes.values()
    committees = [{*vars(node)["committee"]} for node in nodes]
    assert all(len(one & other) == 1 for one, other in combinations(committees, 2))


@pytest.mark.parametrize("n", LINES)
def test_a_committee_has_about_the_root_of_n_members(n: int) -> None:
    k = len(LINES[n])
    assert n == k * (k - 1) + 1
    assert spent(MAEKAWA, "p1", n=n) == (3 * (k - 1), 2)


@pytest.mark.parametrize(
    ("protocol", "who", "setup", "states"),
    [
        (LAMPORT, ("p1", "p2"), {"n": 2}, 79),
        (RICART, ("p1", "p2", "p3"), {"n": 3}, 6518),
        (CENTRAL, ("c1", "c2", "c3"), {"clients": 3}, 180),
        (TOKEN, ("p1", "p2", "p3"), {"n": 3}, 434),
        (MAEKAWA, ("p1", "p2", "p3"), {"n": 3}, 436),
    ],
)
def test_whatever_happens_one_after_the_other_enters(
    protocol: str, who: Sequence[str], setup: dict[str, int], states: int
) -> None:
    run = session(protocol, setup)
    options = SearchOptions(asks=parse_inputs(run, [f"{pid} {VISIT}" for pid in who]), timers=3)
    result = find_violation(run, options).result
    assert (result.complete, result.violation) == (True, None)
    assert result.states == states


@pytest.mark.parametrize("protocol", [LAMPORT, RICART, CENTRAL, TOKEN, MAEKAWA])
def test_who_waits_already_need_not_ask_again(protocol: str) -> None:
    who = "c2" if protocol == CENTRAL else "p2"
    run = played(protocol, f"ask {who} Enter")
    waiting = run.world.nodes[who]
    run.execute(f"ask {who} Enter")
    assert run.world.nodes[who] == waiting


def test_a_new_ring_has_one_token_whether_the_old_one_is_lost_or_not() -> None:
    """p4 crashes while the token is under way, p3 is inside, or nobody knows."""
    run = played(TOKEN, "ask p2 Enter", "fire p1 Pass", "crash p4", setup={"n": 4})
    said = ["p2 NewView members=(p1, p2, p3)", "p2 Leave", f"p3 {VISIT}", f"p1 {VISIT}"]
    result = find_violation(run, SearchOptions(asks=parse_inputs(run, said), timers=1)).result
    assert (result.complete, result.violation) == (True, None)


class ResetsItsClock(lamport_mutex.Process):
    def want(self):
        self.clock = 0
        super().want()


def test_a_request_may_not_be_older_than_one_that_happened_before_it() -> None:
    script = "ask p1 Enter; deliver REQ p1>p2; ask p2 Enter"
    assert list_failures(LAMPORT, ResetsItsClock, script) == {"in_causal_order"}


def test_the_checks_of_the_mechanism_spare_another_design():
    script = "ask p1 Enter; deliver REQ p1>p2; ask p2 Enter"
    assert "in_causal_order" in list_mechanisms("lamport_mutex", ResetsItsClock, script)
