"""Facts about PBFT: what a request costs, and what a liar can do to it."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.result import Bounds, Result
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Envelope, Forge, NotEnabled
from playground.protocol import Instant, Map, Signed
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import cost
from playground.text.errors import BadInput
from playground.text.signatures import format_compact
from protocols.byzantine.pbft import (
    BaseReplica,
    Operation,
    Prepare,
    PrePrepare,
    Replica,
    Timeout,
    forgeries,
    request_digest,
)
from tests.helpers import playback, played, session

NAME = "byzantine/pbft"
PBFT = load(NAME)
WRITE = "ask c1 Call f=write value=A"


@pytest.mark.parametrize(("f", "messages"), [(1, 29), (2, 92), (3, 191)])
def test_a_request_costs_2_n_squared_less_n_plus_1_messages_and_5_delays(
    f: int, messages: int
) -> None:
    run = played(NAME, WRITE, "finish", setup={"f": f})
    n = 3 * f + 1
    assert messages == 2 * n * n - n + 1
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (messages, 5)
    assert {replica.state for replica in run.world.all(Replica)} == {"A"}


def test_a_view_change_costs_n_less_1_messages_for_each_replica_and_a_new_view() -> None:
    run = played(NAME, WRITE, "deliver Request c1>r0")
    run.execute("deliver PrePrepare *>*")
    for i in range(4):
        run.execute(f"fire r{i} Timeout")
    run.execute("deliver ViewChange *>*")
    messages = cost(run.state)["messages"]
    assert (messages["ViewChange"], messages["NewView"]) == (12, 3)


def test_signed_messages_are_short_on_the_screen() -> None:
    run = played(NAME, WRITE, "deliver Request c1>r0", "deliver PrePrepare r0>r1")
    said = [format_compact(signed) for signed in run.world.all(Replica)[1].log]
    assert sorted(said) == [
        "PRE-PREPARE 0.1 write_A.c1.1, signed r0",
        "PREPARE 0.1 write_A.c1.1, signed r1",
    ]


# ---- one liar


def searched(properties: list[str], lies: int, liar: str, **setup: int) -> Result:
    run = session(NAME, setup)
    quarry = SearchOptions(
        properties=properties,
        asks=parse_inputs(run),
        corrupt=(liar,),
        forgeries=lies,
        timers=0,
        bounds=Bounds(states=100_000),
    )
    return find_violation(run, quarry).result


def test_no_two_lies_of_the_primary_make_replicas_disagree() -> None:
    result = searched(["BF.S1"], 2, "r0", clients=2)
    assert (result.complete, result.violation, result.states) == (True, None, 3441)


@pytest.mark.slow
@pytest.mark.parametrize(("liar", "lies"), [("r0", 4), ("r3", 2)])
def test_no_lies_of_one_replica_make_others_disagree(liar: str, lies: int) -> None:
    result = searched(["BF.S1", "BF.S2"], lies, liar, clients=2)
    assert result.violation is None and result.states >= 100_000


@pytest.mark.slow
@pytest.mark.timeout(900)
@pytest.mark.parametrize(
    ("liar", "lies", "timers"), [("r0", 2, 2), *((f"r{i}", None, 0) for i in range(4))]
)
def test_no_traitor_breaks_a_property(liar: str, lies: int | None, timers: int) -> None:
    """After two timeouts the other honest replica follows into the next view."""
    run = session(NAME)
    options = SearchOptions(asks=parse_inputs(run), corrupt=(liar,), forgeries=lies, timers=timers)
    result = find_violation(run, options).result
    assert (result.complete, result.violation) == (True, None)


def lie(data: st.DataObject, run: Session, liar: str) -> None:
    said = [(dst, m) for src, dst, m in forgeries(run.nodes) if src == liar]
    dst, message = data.draw(st.sampled_from(said))
    try:
        run.history.do(Forge(Envelope(liar, dst, message)))
    except NotEnabled:  # it shows a request that nobody has signed yet
        return


@settings(max_examples=6)
@given(st.data())
def test_nothing_that_one_replica_says_breaks_a_property(data: st.DataObject) -> None:
    run = session(NAME, {"clients": 2})
    liar = data.draw(st.sampled_from(["r0", "r1", "r3"]))
    strategies = ["", *PBFT.strategies(Replica)]
    run.execute(f"corrupt {liar} {data.draw(st.sampled_from(strategies))}")
    run.execute(WRITE)
    run.execute("ask c2 Call f=write value=B")
    for _ in range(data.draw(st.integers(0, 5))):
        lie(data, run, liar)
        run.run(RandomSchedule(data.draw(st.integers(0, 99)), Odds(loss=0.1, duplicate=0.1)), 12)
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())
    assert run.verdicts()["answered"] == "reached"


# ---- rules


def test_a_certificate_can_not_be_made_up() -> None:
    run = played(NAME, "corrupt r3", WRITE)
    said = "ViewChange r3>r1 v=1 C={} P={Signed(Prepare(0, 1, null), r2)}"
    why = "refused: r2 never signed Prepare view 0 · #1 null, and you do not hold its key"
    assert run.refusal(f"forge {said}") == why


def test_the_log_has_room_for_two_checkpoints() -> None:
    """The primary gives no higher number before a checkpoint is stable."""
    clients = [f"ask c{i} Call f=write value={i}" for i in range(1, 5)]
    run = played(NAME, *clients, "deliver Request *>r0", setup={"clients": 4, "period": 1})
    assert {p.n for p in run.world.all(Replica)[0].proposals()} == {1, 2}
    run.execute("finish")
    assert {(r.executed, r.h) for r in run.world.all(Replica)} == {(4, 4)}


@pytest.mark.parametrize("sizes", [{"f": 0}, {"clients": 0}, {"period": 0}])
def test_impossible_sizes_are_refused(sizes: dict[str, int]) -> None:
    with pytest.raises(BadInput, match="must be at least 1"):
        session(NAME, sizes)


def test_quorums_grow_with_the_replicas() -> None:
    """Two sets of 2f+1 among five replicas may share only the lying primary."""
    asked = "corrupt r0", WRITE, "ask c2 Call f=write value=B", "drop Request *>*"
    run = played(NAME, *asked, setup={"n": 5, "clients": 2})
    for backups, value, client in (("r1,r2", "A", "c1"), ("r3,r4", "B", "c2")):
        m = f"Signed(Operation(write, {value}, 1), {client})"
        run.execute(f"forge PrePrepare r0>{backups} v=0 n=1 d=write_{value}.{client}.1 m={m}")
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())


def test_a_certificate_proves_only_the_request_of_its_digest() -> None:
    """PREPAREs sign the digest alone, so an old primary can put another request beside them."""
    replica = session(NAME).world.all(Replica)[1]
    a, b = (Signed(Operation("write", value, 1), "c1") for value in "AB")
    votes = [Signed(Prepare(0, 1, request_digest(a)), pid) for pid in ("r1", "r2")]
    assert replica.prepared([Signed(PrePrepare(0, 1, request_digest(a), a), "r0"), *votes])
    assert not replica.prepared([Signed(PrePrepare(0, 1, request_digest(a), b), "r0"), *votes])


def test_a_fetch_before_the_first_checkpoint_is_ignored() -> None:
    run = played(NAME, "corrupt r3", "forge Fetch r3>r1 n=0", "deliver Fetch r3>r1")
    assert not run.state.flights


def test_a_checkpoint_that_only_liars_signed_is_a_violation() -> None:
    run = session(NAME)
    for liar in ("r1", "r2", "r3"):
        for line in (f"corrupt {liar}", f"forge Checkpoint {liar}>r0 n=2 d=x", "deliver *"):
            run.execute(line)
    assert run.verdicts()["state_survives"] == "violated"


def test_no_backup_waits_for_a_request_that_its_client_has_replaced() -> None:
    lost = WRITE, "fire c1 Retry", "deliver Request c1>r1", "drop Request *>*"
    run = played(NAME, *lost, "ask c1 Call f=write value=B", "finish")
    assert not run.world.timers


def test_a_backup_refuses_a_number_above_the_high_water_mark() -> None:
    run = played(NAME, "corrupt r0", "forge PrePrepare r0>r1 v=0 n=5 d=null m=-", "deliver *")
    assert not run.state.flights


def test_different_requests_have_different_digests():
    values = [None, "", "None", 1, "1", '"1"', False, "False", (1, 2), ("1", 2), "(1, 2)"]
    values += [Map({1: 2}), Map({"1": 2}), Map(), frozenset(), frozenset({1}), frozenset({"1"})]
    requests = [Signed(Operation(f, v, 1), "c1") for f in ("write", "write_1") for v in values]
    assert len({*map(request_digest, requests)}) == len(requests)


@pytest.mark.parametrize("name", ["pbft", "pbft_mac", "pbft_tentative"])
def test_lost_checkpoints_are_resent_when_the_log_is_full(name):
    write = "ask c1 Call f=write value=A"
    lossy = write, *["deliver *"] * 4, "drop Checkpoint *>*"
    run = played(f"byzantine/{name}", *lossy, *lossy, write, "finish", setup={"period": 1})
    assert run.verdicts()["answered"] == "reached"


# ---- a traitor cannot postpone a view change

each_variant = pytest.mark.parametrize("name", ["pbft", "pbft_mac", "pbft_tentative"])

# From time 10, the backups wait for c1's request, which the primary never receives.
IGNORED = "corrupt r0", WRITE, "advance 10", "fire c1 Retry", "deliver Request c1>r1,r2,r3"
IGNORED_FOR_6 = *IGNORED, "drop Request *>r0", "advance 6"
PHASES = "deliver PrePrepare *>*", "deliver Prepare *>*", "deliver Commit *>*"
SERVE_C2 = "ask c2 Call f=write value=A", "deliver Request c2>r0", *PHASES


def play_timed(name: str, *lines: str, period: int = 2) -> Session:
    head = f'title = "Timed"\nprotocol = "byzantine/{name}"\nmodel.timing = "timed"'
    script = playback(f"{head}\nsetup = {{ clients = 3, period = {period} }}\n[[step]]\ndo = []")
    for line in lines:
        script.session.execute(line)
    return script.session


def find_deadline(run: Session, pid: str) -> Instant | None:
    assert run.world.time is not None
    return run.world.time.when((pid, Timeout()))


@each_variant
def test_executing_the_request_of_another_client_does_not_restart_the_timer(name: str) -> None:
    run = play_timed(name, *IGNORED_FOR_6, *SERVE_C2)
    assert (run.world.all(BaseReplica)[1].executed, find_deadline(run, "r1")) == (1, 20)


@each_variant
def test_executing_the_null_request_does_not_restart_the_timer(name: str) -> None:
    null = "forge PrePrepare r0>r1,r2,r3 v=0 n=1 d=null m=-"
    run = play_timed(name, *IGNORED_FOR_6, null, *PHASES)
    assert (run.world.all(BaseReplica)[1].executed, find_deadline(run, "r1")) == (1, 20)


@each_variant
def test_a_state_transfer_without_the_oldest_request_does_not_restart_the_timer(name: str) -> None:
    without_r1 = *SERVE_C2[:2], "drop PrePrepare r0>r1", *PHASES
    transfer = "deliver Checkpoint *>*", "deliver Fetch r1>*", "deliver State *>r1"
    run = play_timed(name, *IGNORED_FOR_6, *without_r1, *transfer, period=1)
    assert (run.world.all(BaseReplica)[1].executed, find_deadline(run, "r1")) == (1, 20)


@each_variant
def test_the_timer_passes_to_the_oldest_request_that_is_left(name: str) -> None:
    """c3's request reaches r1 before c2's, but has the higher digest."""
    others = "ask c3 Call f=write value=C", "ask c2 Call f=write value=B"
    sent = "fire c3 Retry", "deliver Request c3>r1", "fire c2 Retry", "deliver Request c2>r1"
    run = play_timed(name, WRITE, "deliver Request c1>r0", PHASES[0], *others, *sent, "advance 3")
    for line in PHASES[1:]:
        run.execute(line)
    assert find_deadline(run, "r1") == 13
    for line in ("advance 3", "deliver Request c2>r0", *PHASES):
        run.execute(line)
    assert (run.world.all(BaseReplica)[1].executed, find_deadline(run, "r1")) == (2, 13)


@pytest.mark.parametrize(("name", "claims"), [("pbft", "C={}"), ("pbft_mac", "C={(0,null)} Q={}")])
def test_asking_for_ever_higher_views_does_not_restart_the_timer(name: str, claims: str) -> None:
    waiting = "corrupt r1", WRITE, "advance 10", "fire c1 Retry", "deliver Request c1>*"
    timeouts = "advance 10", "fire r0 Timeout", "fire r2 Timeout", "fire r3 Timeout"
    higher = "advance 15", f"forge ViewChange r1>r2 v=7 P={{}} {claims}", "deliver ViewChange r1>r2"
    run = play_timed(name, *waiting, *timeouts, "deliver ViewChange *>r2", *higher)
    assert (run.world.all(BaseReplica)[2].views["r1"], find_deadline(run, "r2")) == (7, 40)


@pytest.mark.parametrize(
    ("second", "cells"),
    [("B", ["write A ?", "write B ?"]), ("A", ["write A by c1 ?", "write A by c2 ?"])],
)
def test_the_picture_names_the_clients_only_of_equal_operations(second, cells):
    run = session("byzantine/pbft", {"clients": 2})
    run.execute("ask c1 Call f=write value=A")
    run.execute(f"ask c2 Call f=write value={second}")
    run.execute("deliver Request *>r0")
    assert [*run.protocol.pictures[0].draw(run.world).rows[0][1:]] == cells
