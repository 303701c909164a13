"""Facts about groups: all members see the same views, and the same messages in them."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol import Pid
from playground.protocol.broadcast import Broadcast
from playground.protocol.detector import Accuse
from playground.protocol.groups import settled
from playground.search import Faults
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from protocols.groups import group_membership, virtual_synchrony
from protocols.groups.virtual_synchrony import MC, Process
from tests.helpers import played
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

GROUP = "groups/group_membership"


@pytest.mark.parametrize(("agreement", "rounds"), [("majority", 5), ("coordinator", 3)])
@pytest.mark.parametrize("n", [3, 5])
def test_a_new_view_costs_as_many_messages_as_it_has_rounds(
    agreement: str, rounds: int, n: int
) -> None:
    out = ["crash p3", *(f"suspect p{i} p3" for i in range(1, n + 1) if i != 3), "finish"]
    setup = {"n": n, "first": n, "agreement": agreement}
    found = cost(played(GROUP, *out, setup=setup).state)
    assert (found["total"], found["delays"]) == (rounds * (n - 2) + 1, rounds)
    entered = cost(played(GROUP, f"ask p{n} Join", "finish", setup=setup | {"first": n - 1}).state)
    assert (entered["total"], entered["delays"]) == (
        (rounds + 1) * (n - 1) - (2 if rounds == 5 else 0),
        rounds + 1,
    )


OPINIONS: list[tuple[list[tuple[str, str]], Faults, int]] = [
    ([("p1", "p3"), ("p2", "p1")], Faults(timers=0), 108),
    ([("p1", "p2"), ("p2", "p1"), ("p3", "p1")], Faults(crashes=1, timers=1), 3_310),
]


@pytest.mark.parametrize(("opinions", "faults", "states"), OPINIONS)
def test_whoever_is_suspected_there_is_one_view_of_each_number(
    opinions: list[tuple[str, str]], faults: Faults, states: int
) -> None:
    asks = [(pid, Accuse(who)) for pid, who in opinions]
    found = search(group_membership, None, faults, setup={"n": 3}, asks=asks)
    found.check()
    assert found.states == states


@settings(max_examples=20)
@given(
    st.integers(0, 2**32),
    st.lists(st.tuples(st.integers(1, 5), st.integers(1, 5), st.integers(0, 6)), max_size=2),
)
def test_a_group_survives_any_opinions_and_a_crash(
    seed: int, opinions: list[tuple[int, int, int]]
) -> None:
    """Of five members two may be excluded by mistake; then two of three are still a majority."""
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    run = played(GROUP, "ask p6 Join", setup={"n": 6, "first": 5})
    for pid, who, steps in opinions:
        run.execute(f"suspect p{pid} p{who}")
        run.run(chance, steps)
    run.execute("crash p2")
    run.run(chance, 10)
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert settled(run.world), "in the end the detector tells the truth"


@pytest.mark.parametrize("steps", range(20))
def test_a_leader_that_leaves_and_crashes_as_it_says_so_leaves_no_member_behind(steps: int) -> None:
    """Whoever knows the new view has no reason to look for another one."""
    run = played(GROUP, "ask p1 Leave", setup={"n": 4, "first": 4})
    run.run(FairSchedule(0), steps)
    run.execute("crash p1 after=2")
    run.execute("finish")
    assert (run.outside(), settled(run.world)) == ([], True)


def test_a_member_leads_when_one_that_it_suspects_has_outbid_it_and_crashed() -> None:
    run = played(GROUP, "suspect p1 p4", "suspect p2 p1", setup={"n": 4, "first": 4})
    run.execute("deliver Propose p2>*")
    run.execute("deliver Propose p1>p2")
    run.execute("deliver Refused p2>p1")
    run.execute("fire p1 Retry")
    run.execute("deliver Propose p1>p2")
    run.execute("crash p1")
    run.execute("finish")
    assert (run.outside(), settled(run.world)) == ([], True)


# ---- messages

SYNCHRONY = "groups/virtual_synchrony"


@pytest.mark.parametrize("n", [2, 3, 5])
def test_a_message_costs_no_more_than_in_a_plain_broadcast(n: int) -> None:
    run = played(SYNCHRONY, "ask p1 Broadcast m=a", "finish", setup={"n": n, "first": n})
    found = cost(run.state)
    assert (found["total"], found["delays"]) == (n - 1, 1)


def test_no_message_gets_into_two_views_whoever_is_suspected() -> None:
    asks = [("p1", Broadcast("a")), ("p2", Accuse("p1")), ("p3", Broadcast("b"))]
    found = search(virtual_synchrony, None, Faults(timers=0), asks=asks)
    found.check()
    assert found.states == 467


def test_whatever_is_forgotten_nobody_lacks_it() -> None:
    asks = [("p1", Broadcast("a")), ("p2", Accuse("p1"))]
    found = search(virtual_synchrony, None, Faults(timers=2), asks=asks)
    found.check()
    assert found.states == 2416


def test_in_the_end_all_messages_are_stable_and_forgotten() -> None:
    run = played(SYNCHRONY, "ask p1 Broadcast m=a", "ask p3 Broadcast m=b")
    run.run(FairSchedule(), 30)
    assert {len(process.have) for process in run.world.all(Process)} == {2}
    assert {process.kept for process in run.world.all(Process)} == {frozenset()}


@settings(max_examples=20)
@given(
    st.integers(0, 2**32),
    st.lists(st.tuples(st.integers(1, 5), st.integers(1, 5), st.integers(0, 6)), max_size=2),
)
def test_those_that_go_on_have_the_same_messages(
    seed: int, opinions: list[tuple[int, int, int]]
) -> None:
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    run = played(SYNCHRONY, "ask p6 Join", setup={"n": 6, "first": 5})
    for pid, who, steps in opinions:
        for word in "ab":
            run.execute(f"ask p{pid} Broadcast m={word}{pid}{who}{steps}")
        run.execute(f"suspect p{pid} p{who}")
        run.run(chance, steps)
    run.execute(f"crash p2 after={seed % 5}")
    run.run(chance, 10)
    if "p2" not in run.world.down:
        run.execute("crash p2")
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert settled(run.world)
    members = [p for p in run.world.all(Process) if p.members and p.pid != "p2"]
    assert len({p.have for p in members}) == 1


def test_what_came_out_of_order_is_handed_over_as_well() -> None:
    """p2 has only the first message of p1, and p3 only the second one."""
    said = "ask p1 Broadcast m=a", "ask p1 Broadcast m=b"
    run = played(SYNCHRONY, *said, "deliver m1", "deliver m4", "drop m2", "drop m3", "crash p1")
    run.execute("finish")
    processes = [vars(run.world.nodes[pid]) for pid in ("p2", "p3")]
    assert [(len(p["have"]), len(p["kept"])) for p in processes] == [(2, 0), (2, 0)]


def test_a_new_member_also_gets_what_all_others_have_forgotten() -> None:
    run = played(SYNCHRONY, "ask p1 Broadcast m=a", setup={"n": 4})
    run.run(FairSchedule(), 30)
    run.execute("ask p4 Join")
    run.execute("finish")
    assert len(vars(run.world.nodes["p4"])["have"]) == 1


def test_an_old_word_on_what_somebody_has_takes_nothing_back() -> None:
    run = played(SYNCHRONY, "ask p1 Broadcast m=a", "deliver MC p1>p2", "fire p2 Tell",
                 "ask p1 Broadcast m=b", "deliver MC p1>*", "fire p2 Tell", "fire p3 Tell",
                 "fire p1 Tell", "deliver STAB p3>*", "deliver STAB p2>p1 have={p1: 2}",
                 "deliver STAB p2>p1")  # fmt: skip
    assert set(vars(run.world.nodes["p1"])["stable"].values()) == {2}


def test_a_member_that_wants_to_leave_helps_to_exclude_a_crashed_one() -> None:
    run = played(GROUP, "crash p3", "ask p1 Leave", "finish")
    assert run.verdicts()["settled"] == "reached"


def test_a_joiner_that_missed_its_first_view_learns_it_from_the_next_proposal() -> None:
    phases = [f"deliver {kind} *>*" for kind in ("Request", "Propose", "Pack", "Accept")]
    crash = "deliver Accepted p2>p1", "crash p1 after=3"
    run = played(GROUP, "ask p4 Join", *phases, *crash, "finish")
    assert run.verdicts()["settled"] == "reached"


def test_a_message_waits_for_its_view_at_the_sender_and_at_the_receiver() -> None:
    phases = [
        f"deliver {kind} *>*" for kind in ("Request", "Propose", "Pack", "Accept", "Accepted")
    ]
    early = "deliver Install p1>p4", "deliver MC p4>*"
    asks = "ask p4 Broadcast m=a", "ask p4 Join"
    run = played(SYNCHRONY, *asks, *phases, *early, "finish", setup={"n": 4})
    assert [len(process.have) for process in run.world.all(Process)] == [1] * 4


@pytest.mark.parametrize(
    "lead", [("deliver Request p4>*",), ("deliver Request p4>p2", "suspect p2 p1", "trust p2 p1")]
)
def test_the_group_goes_on_when_a_joiner_crashes(lead):
    lines = "ask p4 Join", *lead, "crash p4", "finish", "ask p3 Broadcast m=a", "finish"
    run = played("groups/virtual_synchrony", *lines, setup={"n": 4})
    assert all(run.world.nodes[pid].have for pid in ("p2", "p3"))


def test_a_leader_retries_when_its_rival_outbids_it_and_crashes():
    first = "suspect p1 p2", "deliver Propose p1>p3", "deliver Pack p3>p1"
    rival = "suspect p2 p1", "deliver Propose p2>p3", "crash p2"
    run = played("groups/group_membership", *first, *rival, "finish")
    assert run.world.nodes["p3"].members == ("p1", "p3")


def after_requests(*requests: str, n: int = 4) -> Session:
    lines = [line for request in requests for line in (f"ask {request}", "run live 100")]
    return played(GROUP, *lines, setup={"n": n})


def newest_view(run: Session) -> tuple[str, ...]:
    return max((m.vid, m.members) for m in run.world.up(group_membership.Member))[1]


def test_a_leader_that_missed_a_removal_does_not_readmit_the_process() -> None:
    """p5 receives p4's JOIN as a non-member, and leads long after p4 has left."""
    rotation = ["p1 Leave", "p1 Join", "p2 Leave", "p2 Join", "p3 Leave"]
    run = after_requests("p4 Join", "p4 Leave", "p5 Join", *rotation, n=5)
    assert newest_view(run) == ("p5", "p1", "p2") and cost(run.state)["messages"]["Decline"] == 1
    run.execute("ask p4 Join")
    run.execute("run live 100")
    assert newest_view(run) == ("p5", "p1", "p2", "p4")


def test_a_join_that_overtakes_a_decline_is_served() -> None:
    rotation = ["p1 Leave", "p1 Join", "p2 Leave", "p2 Join"]
    run = after_requests("p4 Join", "p4 Leave", "p5 Join", *rotation, n=5)
    run.execute("ask p3 Leave")
    while "Decline" not in run.state.sent:
        run.execute("run fifo 1")
    for line in ("ask p4 Join", "deliver JOIN p4>p5", "run live 100"):
        run.execute(line)
    assert newest_view(run) == ("p5", "p1", "p2", "p4")


def test_scripts_name_a_second_join_and_leave_like_the_first() -> None:
    run = after_requests("p3 Leave")
    for line in ("ask p3 Join", "deliver Request p3>p1", "run live 100"):
        run.execute(line)
    assert newest_view(run) == ("p1", "p2", "p3")
    for line in ("ask p3 Leave", "deliver LEAVE p3>p1", "run live 100"):
        run.execute(line)
    assert newest_view(run) == ("p1", "p2")


# ---- planted mistakes, and limits


class MakesRoom(group_membership.Member):
    def wanted(self) -> tuple[Pid, ...]:
        wanted = super().wanted()
        return tuple(pid for pid in wanted if pid != "p3" or "p4" not in wanted)


class TransfersNoState(Process):
    def fill(self) -> frozenset[MC]:
        return frozenset()


class DeliversOneViewLate(Process):
    def deliver(self, messages: frozenset[MC]) -> None:
        if self.vid > 1:
            super().deliver(messages)

    def begin(self) -> None:
        self.deliver(self.early)
        super().begin()


def test_a_removal_without_cause_is_noticed() -> None:
    assert list_failures(GROUP, MakesRoom, "ask p4 Join; finish") == {"removed_for_cause"}


@pytest.mark.parametrize(
    ("role", "broken"),
    [(TransfersNoState, "state_transferred"), (DeliversOneViewLate, "same_view")],
)
def test_a_message_must_stay_in_its_view_and_reach_the_state_of_a_joiner(role, broken) -> None:
    lines = "ask p1 Broadcast m=a", "deliver MC *", "ask p4 Join", "finish"
    assert broken in list_failures(SYNCHRONY, role, "; ".join(lines), n=4)


def test_two_views_with_one_number_excuse_different_messages() -> None:
    first = "suspect p1 p3", "deliver Propose p1>p2", "deliver Pack p2>p1", "hold * p1>*"
    second = "ask p3 Broadcast m=a", "suspect p2 p1", "run fifo 20"
    run = played(SYNCHRONY, *first, *second, setup={"agreement": "coordinator"})
    assert (run.verdicts()["same_messages"], run.outside()) == ("violated", [])
    assert bugs(run.state, run.properties) == []


def test_a_process_that_missed_its_exclusion_does_not_rejoin() -> None:
    phases = [f"deliver {kind} *>*" for kind in ("Propose", "Pack", "Accept")]
    crash = "deliver Accepted p2>p1", "deliver Accepted p3>p1", "crash p1 after=2", "finish"
    lines = "suspect p1 p5", *phases, *crash, "ask p5 Join", "finish"
    run = played(GROUP, *lines, setup={"n": 5, "first": 5})
    assert (newest_view(run), run.outside()) == (("p2", "p3", "p4"), [])
    assert run.world.nodes["p5"].vid == 1
