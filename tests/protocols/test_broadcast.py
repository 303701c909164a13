"""Facts about broadcasts: what each promises, at what cost."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs.inputs import AskTemplate, Template
from playground.core import Ask
from playground.protocol.broadcast import Broadcast, Delivered
from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from protocols.broadcast._total_order import Member
from tests.checking.model_checker.plain import Faults
from tests.helpers import played
from tests.protocols.planting import notice
from tests.protocols.searches import verify

ASK = "ask p1 Broadcast m=a"


def costs(protocol: str, n: int, sender: str = "p1", **options: Any) -> tuple[int, int]:
    """The messages and delays of one broadcast without failures."""
    asked = f"ask {sender} Broadcast m=a"
    found = cost(played(f"broadcast/{protocol}", asked, "finish", setup={"n": n, **options}).state)
    return found["total"], found["delays"]


@pytest.mark.parametrize("n", [2, 3, 5])
def test_one_broadcast_costs_what_the_papers_say(n: int) -> None:
    for simple in ("best_effort_broadcast", "fbcast", "cbcast"):
        assert costs(simple, n) == (n - 1, 1)
    assert costs("reliable_broadcast", n) == (n * (n - 1), 1)
    assert costs("reliable_broadcast", n, relay_first=True) == (n * (n - 1), 1)
    assert costs("uniform_reliable_broadcast", n) == (n * (n - 1), 2)


SEARCHES: list[tuple[str, dict[str, Any], str, Faults, int]] = [
    ("best_effort_broadcast", {}, "p1", Faults(duplicates=1, crashes=1, crash_points=3), 226),
    ("reliable_broadcast", {}, "p1", Faults(crashes=1, crash_points=3), 522),
    ("reliable_broadcast", {"relay_first": True}, "p1", Faults(duplicates=1), 190),
    ("uniform_reliable_broadcast", {}, "p1", Faults(crashes=1, crash_points=3), 557),
    ("fbcast", {}, "p1 p1", Faults(duplicates=1), 221),
    ("cbcast", {}, "p1 p2", Faults(duplicates=1), 246),
    ("abcast_skeen", {"n": 2}, "p1 p2 p2", Faults(), 2589),
    ("abcast_sequencer", {}, "p1 p2", Faults(), 56),
    ("abcast_sequencer", {"direct": True}, "p1 p2", Faults(), 355),
    ("abcast_sequencer", {"uniform": True}, "p1 p2", Faults(), 400),
    ("token_ring_order", {}, "p1 p2", Faults(timers=3), 413),
    ("token_ring_order", {"on_request": True}, "p2 p3", Faults(timers=0), 401),
    ("to_broadcast", {"n": 2}, "p1 p1", Faults(timers=0), 609),
    pytest.param("to_broadcast", {"n": 2}, "p1 p2", Faults(timers=0), 3259, marks=pytest.mark.slow),
    ("token_ring_order", {"uniform": True}, "p1 p2", Faults(timers=3), 324),
]


@pytest.mark.parametrize(("name", "setup", "senders", "faults", "worlds"), SEARCHES)
def test_no_run_breaks_what_is_promised(
    name: str, setup: dict[str, Any], senders: str, faults: Faults, worlds: int
) -> None:
    """The messages may be broadcast at any time."""
    protocol = load(f"broadcast/{name}")
    given_up = protocol.model(protocol.setup(setup)).gives_up
    promised = [p for p in protocol.properties if p.name not in given_up]
    asks = tuple(Ask(pid, Broadcast(f"m{i}")) for i, pid in enumerate(senders.split(), start=1))
    start = played(f"broadcast/{name}", setup=setup).world
    verify(start, promised, Faults(**{**vars(faults), "extra": asks}), worlds)


# ---- total order


@pytest.mark.parametrize("n", [2, 3, 5])
def test_a_total_order_costs_more_rounds(n: int) -> None:
    assert costs("abcast_skeen", n) == (3 * (n - 1), 3)
    sequencer = "abcast_sequencer"
    assert costs(sequencer, n) == (n - 1, 1)
    assert costs(sequencer, n, sender="p2") == (n, 2)
    assert costs(sequencer, n, sender="p2", direct=True) == (2 * (n - 1), 2)
    assert costs(sequencer, n, sender="p2", uniform=True) == (3 * n - 2, 4)
    assert costs("token_ring_order", n) == (n - 1, 1)
    assert costs("token_ring_order", n, sender=f"p{n}") == (n - 1 + n - 1, n)
    assert costs("token_ring_order", n, on_request=True) == (n - 1, 1)
    assert costs("token_ring_order", n, sender="p2", on_request=True) == (2 * n - 1, 3)


@pytest.mark.parametrize("n", [2, 3, 5])
def test_a_place_for_each_message_costs_one_consensus(n: int) -> None:
    assert costs("to_broadcast", n) == ((n - 1) * (n + 5), 5)


LAYERS = ["consensus/paxos", "consensus/omega_consensus", "impossibility/ben_or"]


@pytest.mark.parametrize("inside", LAYERS)
@settings(max_examples=8, deadline=None)
@given(seed=st.integers(0, 2**32))
def test_any_consensus_makes_an_order_that_survives_a_crash(inside: str, seed: int) -> None:
    run = played(
        "broadcast/to_broadcast", "ask p1 Broadcast m=a", "ask p2 Broadcast m=b",
        setup={"consensus": inside},
    )  # fmt: skip
    if "omega" in inside:
        run.execute("leader * p1")
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    for line in ("crash p3", "ask p1 Broadcast m=c"):
        run.run(chance, 20)
        while run.world.choosing:  # a coin that is in the air falls first
            run.run(chance, 1)
        run.execute(line)
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    verdicts = run.verdicts()
    assert (verdicts["uniform_agreement"], verdicts["validity"]) == ("reached", "reached")


@pytest.mark.parametrize("n", [2, 3, 5])
def test_consensus_costs_a_message_in_total_order(n: int) -> None:
    lines = ["ask p2 Propose value=v", "finish"]
    found = cost(played("broadcast/consensus_from_abcast", *lines, setup={"n": n}).state)
    assert (found["total"], found["delays"]) == (3 * n - 2, 4)


ORDERED: list[tuple[str, dict[str, Any]]] = [
    ("abcast_skeen", {}),
    ("abcast_sequencer", {}),
    ("abcast_sequencer", {"direct": True}),
    ("abcast_sequencer", {"uniform": True}),
    ("token_ring_order", {}),
    ("token_ring_order", {"uniform": True}),
    ("token_ring_order", {"on_request": True}),
]


@pytest.mark.parametrize(("name", "setup"), ORDERED)
@settings(max_examples=13)
@given(st.integers(0, 2**32), st.integers(0, 30), st.integers(0, 5), st.integers(0, 8))
def test_wherever_a_process_crashes_a_new_view_goes_on_in_one_order(
    name: str, setup: dict[str, Any], seed: int, early: int, effects: int, late: int
) -> None:
    """p1 crashes after some effects of a step; the others may go on for a while before they are
    told."""
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    run = played(f"broadcast/{name}", ASK, "ask p2 Broadcast m=b", setup=setup)
    run.run(chance, early)
    run.execute(f"crash p1 after={effects}")
    run.run(chance, late)
    if "p1" not in run.world.down:
        run.execute("crash p1")
    run.execute("ask p3 Broadcast m=c")
    run.execute("ask p2 NewView members=(p2, p3)")
    run.run(chance, late)
    run.execute("ask p2 Broadcast m=d")
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    verdicts = run.verdicts()
    assert (verdicts["agreement"], verdicts["validity"]) == ("reached", "reached")
    logs = {node.log for node in run.world.all(Member) if node.pid != "p1"}
    assert len(logs) == 1 and {"b", "c", "d"} <= {item.m for item in logs.pop()}


@pytest.mark.parametrize("name", ["abcast_sequencer", "token_ring_order"])
@settings(max_examples=13)
@given(st.integers(0, 2**32), st.integers(0, 20), st.integers(0, 20), st.integers(0, 6))
def test_a_uniform_order_survives_the_crash_of_whoever_leads_to_a_new_view(
    name: str, seed: int, early: int, late: int, effects: int
) -> None:
    """p2 may have ended the old view before the others hear how it ends."""
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    setup = {"n": 4, "uniform": True}
    run = played(f"broadcast/{name}", ASK, "ask p2 Broadcast m=b", setup=setup)
    run.run(chance, early)
    run.execute("crash p1")
    run.execute("ask p2 NewView members=(p2, p3, p4)")
    run.run(chance, late)
    run.execute(f"crash p2 after={effects}")
    run.run(chance, 3)
    if "p2" not in run.world.down:
        run.execute("crash p2")
    run.execute("ask p4 Broadcast m=c")
    run.execute("ask p3 NewView members=(p3, p4)")
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    verdicts = run.verdicts()
    assert (verdicts["uniform_agreement"], verdicts["validity"]) == ("reached", "reached")


def test_a_liar_may_give_one_place_to_messages_that_can_t_be_compared() -> None:
    """One of them is delivered there."""
    lies = [f"forge Order p1>p3 view=1 item=Item(p2,2,{m}) place=(2,p1)" for m in ("a", "5")]
    run = played("broadcast/abcast_sequencer", *lies, "deliver *", "ask p2 Broadcast m=b", "finish")
    assert vars(run.world.nodes["p3"])["delivered"] == 2


def test_a_view_that_is_announced_twice_is_installed() -> None:
    view = "ask p1 NewView members=(p1, p3)"
    run = played("broadcast/abcast_skeen", "ask p1 Broadcast m=a", "crash p2", view, view, "finish")
    assert run.verdicts()["validity"] == "reached"


def test_a_duplicate_gets_no_second_proposal() -> None:
    lines = "ask p1 Broadcast m=a", "duplicate m1", "finish"
    assert cost(played("broadcast/abcast_skeen", *lines).state)["messages"]["Prop"] == 2


def test_a_token_of_an_old_view_is_refused() -> None:
    run = played(
        "broadcast/token_ring_order", "fire p1 Pass", "hold m1", "crash p3",
        "ask p1 NewView members=(p1, p2)", *["deliver *"] * 5, "release m1", "deliver m1",
    )  # fmt: skip
    assert run.state.broken == ()


def test_skeen_counts_a_copy_of_a_proposal_once():
    lines = "deliver Data p1>p2", "duplicate Prop p2>p1", "deliver Prop *>p1"
    run = played("broadcast/abcast_skeen", "ask p1 Broadcast m=a", *lines)
    assert [type(e.message).__name__ for e in run.world.network] == ["Data"]


def test_skeen_delivers_in_the_next_view_what_a_crashed_sender_had_begun():
    lines = "deliver Data p1>p2", "crash p1", "ask p2 NewView members=(p2, p3)", "finish"
    run = played("broadcast/abcast_skeen", "ask p1 Broadcast m=a", *lines)
    while any(e.dst != "p1" for e in run.world.network):
        run.execute("step")
    assert [item.m for item in run.world.nodes["p3"].log] == ["a"]


def test_skeen_delivers_a_message_that_overtakes_resume():
    change = "crash p4", "ask p1 NewView members=(p1,p2,p3)", *["deliver *"] * 4
    early = "ask p1 Broadcast m=a", "hold Data p1>p3", "deliver Data p1>p2", "run fifo 20"
    run = played("broadcast/abcast_skeen", *change, *early, "finish", setup={"n": 4})
    assert [run.world.nodes[pid].delivered for pid in ("p1", "p2", "p3")] == [1, 1, 1]


# ---- planted mistakes

BROADCASTS = [
    "abcast_sequencer", "abcast_skeen", "best_effort_broadcast", "cbcast", "fbcast",
    "reliable_broadcast", "to_broadcast", "token_ring_order", "uniform_reliable_broadcast",
]  # fmt: skip

# What a process outputs in place of a delivery, given the earlier ones, and the promise it breaks.
WRONG_OUTPUTS = {
    "merges equal payloads": (lambda new, earlier: [] if new in earlier else [new], "validity"),
    "delivers twice": (lambda new, earlier: [new, new], "integrity"),
    "names another sender": (lambda new, earlier: [Delivered(new.m, "p2")], "integrity"),
    "changes the payload": (lambda new, earlier: [Delivered("z", new.sender)], "integrity"),
}


def plant_outputs(name, replace_delivery):
    class Planted(load(name).module.Process):
        _earlier: tuple[Delivered, ...] = ()

        def output(self, event):
            for each in replace_delivery(event, self._earlier):
                super().output(each)
            self._earlier += (event,)

    return Planted


@pytest.mark.parametrize("mistake", WRONG_OUTPUTS)
@pytest.mark.parametrize("name", BROADCASTS)
def test_a_wrong_delivery_breaks_a_promise(name, mistake):
    replace_delivery, promise = WRONG_OUTPUTS[mistake]
    wrong = plant_outputs(f"broadcast/{name}", replace_delivery)
    assert promise in notice(f"broadcast/{name}", wrong, f"{ASK}; {ASK}; finish", n=2)


@pytest.mark.parametrize("name", BROADCASTS)
def test_the_fuzzer_broadcasts_equal_payloads_and_owes_each_its_delivery(name):
    plan = make_plan(played(f"broadcast/{name}"), Scope())
    assert "validity" in plan.per_request_goals
    for pid in ("p1", "p2", "p3"):
        assert AskTemplate(pid, (Template(Broadcast, {"m": ["a"]}),)) in plan.inputs.repeats


def test_equal_payloads_in_different_orders_are_named_by_their_senders():
    run = played("broadcast/best_effort_broadcast", ASK, "ask p2 Broadcast m=a", "deliver *")
    verdict = run.protocol.property("total_order")(run.world)
    assert str(verdict).startswith("p1 delivered p1's a before p2's a, but p2 delivered p2's a")
