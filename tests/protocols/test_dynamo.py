"""Facts about Dynamo."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.protocol import Map, upon
from playground.protocol.registers import Get, Put
from playground.session.schedule import Odds
from playground.session.simulate import Plan, run, simulate
from protocols.available import dynamo
from protocols.available.dynamo import Answer, Node, Version, newest
from tests.helpers import played
from tests.protocols.planting import play_planted
from tests.protocols.searches import search

NAME = "available/dynamo"
FILE = load(NAME)
SMALL = {"n": 3, "N": 2, "R": 1, "W": 1}


def test_only_versions_that_were_seen_are_replaced() -> None:
    a, b = Version("a", Map({"w1": 1})), Version("b", Map({"w2": 1}))
    both = Version("c", Map({"w1": 2, "w2": 1}))
    assert newest([a, b]) == {a, b} and newest([a, b, both]) == {both}


def test_what_was_replaced_takes_no_room() -> None:
    run = played(NAME, "ask w1 Put value=A key=x", "finish", "ask w1 Put value=B key=x", "finish")
    node = run.world.nodes["n1"]
    assert isinstance(node, Node) and [v.value for v in node.store["x"]] == ["B"]


@pytest.mark.parametrize("sloppy", [True, False])
def test_no_acknowledged_write_is_lost_whoever_crashes(sloppy: bool) -> None:
    setup = {**SMALL, "sloppy": sloppy, "writers": 2, "readers": 0}
    asks = [("w1", Put("A", "x")), ("w2", Put("B", "x"))]
    lost = [FILE.property("nothing_lost"), FILE.property("on_w_nodes")]
    found = search(FILE.module, lost, Faults(crashes=1, timers=1), setup=setup, asks=asks)
    found.check()


@pytest.mark.parametrize(("n", "faults"), [(3, Faults(timers=3, crashes=1)), (4, Faults(timers=3))])
def test_an_owner_and_its_substitute_do_not_count_as_two(n: int, faults: Faults) -> None:
    """They are one copy as soon as the one has handed over to the other."""
    setup = {"n": n, "N": 2, "R": 1, "W": 2, "readers": 0}
    asks = [("w1", Put("A", "y"))]  # w1 works with n1, which is no owner
    kept = [FILE.property("on_w_nodes")]
    search(FILE.module, kept, faults, setup=setup, asks=asks).check()


def test_w_nodes_are_enough_even_if_one_stood_in_for_the_other() -> None:
    """n1 stands in for n2, which answers after all; so n1 has to stand in for n3 as well."""
    setup = {"n": 3, "N": 2, "R": 1, "W": 2, "readers": 0}
    early = ["ask w1 Put value=A key=y", "deliver PUT w1>n1", "fire n1 Again"]
    run = played(NAME, "crash n3", *early, setup=setup)
    assert list(run.world.nodes["n1"].hints) == ["n2"]
    run.execute("finish")
    assert run.verdicts()["answered"] == "reached" and run.verdicts()["on_w_nodes"] == "holds"


def test_a_strict_quorum_is_regular_and_a_sloppy_one_or_a_small_one_is_not() -> None:
    asks = [("w1", Put("A", "x")), ("r1", Get("x"))]
    regular = [FILE.property("regular")]
    for given, right in (({"R": 2, "W": 2}, True), ({"R": 1, "W": 2}, False)):
        setup = {"n": 3, "N": 3, "sloppy": False, **given}
        found = search(FILE.module, regular, Faults(timers=0), setup=setup, asks=asks)
        assert (found.violation is None) == right
        assert FILE.model(FILE.setup(setup)).gives_up == (() if right else ("regular",))


def test_in_the_end_all_owners_store_the_same() -> None:
    asks = ["w1 Put value=A key=x", "w2 Put value=B key=x", "r1 Get key=x"]
    odds = Odds(duplicate=0.2, crashes=3)
    runs = simulate(Plan(FILE, {"writers": 2}, asks, "random", odds), runs=15)
    assert runs.verdicts()["nothing_lost"] == {"holds": 15}
    assert runs.verdicts()["converged"] == {"reached": 15}


@pytest.mark.parametrize("n", [2, 3, 4])
def test_a_write_costs_2n_messages_and_4_delays(n: int) -> None:
    """If the node that is asked is one of the N."""
    asks = ["w1 Put value=A key=x"]
    cost = run(Plan(FILE, {"n": 5, "N": n, "R": n, "W": n}, asks)).cost
    assert (cost["total"], cost["delays"]) == (2 * n, 4)


def test_who_has_seen_one_key_has_not_seen_the_others() -> None:
    """w2 reads y, which w1 wrote after x.  What w2 then writes to x does not replace A."""
    run = played(NAME, setup={"writers": 2})
    for line in (
        "ask w1 Put value=A key=x",
        "ask w1 Put value=B key=y",
        "ask w2 Get key=y",
        "ask w2 Put value=C key=x",
        "ask r1 Get key=x",
    ):
        run.execute(line)
        run.execute("finish")
    assert str(run.state.last_outputs["r1"].output) == "Returned(Siblings((A, C)))"


def test_the_answer_to_an_older_question_is_none_to_this_one() -> None:
    run = played(NAME, "ask r1 Get key=x")
    while not any(isinstance(f.envelope.message, Answer) for f in run.state.in_flight()):
        run.execute("step")
    run.execute("ask r1 Get key=y")
    run.execute("deliver RESULT *>r1")
    assert "r1" not in run.state.last_outputs


def test_a_retry_reaches_owners_that_crashed_before_they_answered() -> None:
    run = played("available/dynamo", "ask w1 Put value=A key=x", "step", setup={"n": 3})
    for pid in ("n2", "n3"):
        for line in (f"deliver Replicate n1>{pid}", f"crash {pid} after=1", f"recover {pid}"):
            run.execute(line)
    run.execute("finish")
    assert (run.outside(), run.verdicts()["answered"]) == ([], "reached")


@pytest.mark.parametrize(
    "faults",
    [["crash n1", "crash n2", "crash n3"], ["cut {n1, n2} | {n3, n4, n5, w1, r1}"]],
)
def test_clients_fail_over_to_any_coordinator_that_replies(faults: list[str]) -> None:
    run = played(NAME, *faults, "ask w1 Put value=A key=x", "run live 200")
    run.execute("ask r1 Get key=x")
    run.execute("run live 200")
    assert [str(request.reply) for request in run.state.requests] == ["Written(A)", "Returned(A)"]
    assert not [timer for pid, timer in run.world.timers if pid in ("w1", "r1")]


def test_a_client_that_has_tried_every_coordinator_waits_for_one_to_recover() -> None:
    crashes = [f"crash n{i}" for i in (1, 2, 3)]
    run = played(NAME, *crashes, "ask w1 Put value=A key=x", "run live 50", setup=SMALL)
    assert run.verdicts()["answered"] == "blocked"
    run.execute("recover n3")
    run.execute("finish")
    assert run.verdicts()["answered"] == "reached"


def test_two_coordinators_of_one_request_keep_a_strict_quorum_regular() -> None:
    setup = {"n": 2, "N": 2, "R": 1, "W": 2, "sloppy": False}
    asks = [("w1", Put("A", "x")), ("r1", Get("x"))]
    search(FILE.module, None, Faults(timers=1), setup=setup, asks=asks).check()


# ---- the promises of the page

SIBLINGS = ["ask w1 Put value=A key=x", "ask w2 Put value=B key=x", "finish", "ask r1 Get key=x"]


def keep_one(versions):
    return frozenset(sorted(versions, key=repr)[:1])


class RepliesWithOne(Node):
    @upon(dynamo.Fetch)
    def fetch(self, src, op, key):
        self.send(dynamo.Fetched(op, keep_one(self.store.get(key, ()))), to=src)


class CountsOne(Node):
    @upon(dynamo.Fetched)
    def fetched(self, src, op, versions):
        super().fetched(src, op, keep_one(versions))


class AnswersWithOne(Node):
    def send(self, message, to):
        if isinstance(message, Answer):
            message = Answer(message.op, keep_one(message.versions))
        super().send(message, to)


class ReturnsOne(dynamo.Client):
    @upon(Answer)
    def hear(self, src, op, versions):
        super().hear(src, op, keep_one(versions))


@pytest.mark.parametrize("wrong", [RepliesWithOne, CountsOne, AnswersWithOne, ReturnsOne])
def test_a_hidden_sibling_is_noticed_wherever_it_is_dropped(wrong) -> None:
    run = play_planted(NAME, wrong, "; ".join([*SIBLINGS, "finish"]), writers=2)
    assert run.verdicts()["siblings_returned"] == "violated"


def test_a_write_over_a_version_that_its_client_never_saw_is_noticed() -> None:
    class ClaimsTooMuch(dynamo.Writer):
        @upon(Put)
        def put(self, value, key):
            self.seen |= {key: Map({"w1": 1})}
            super().put(value, key)

    lines = "ask w1 Put value=A key=x", "finish", "ask w2 Put value=B key=x", "finish"
    verdicts = play_planted(NAME, ClaimsTooMuch, "; ".join(lines), writers=2).verdicts()
    assert (verdicts["on_w_nodes"], verdicts["nothing_lost"]) == ("holds", "violated")


@pytest.mark.parametrize("effects", range(4))
def test_a_client_that_crashes_as_its_read_returns_may_overwrite_what_it_read(effects) -> None:
    read = "ask w2 Get key=x", "deliver GET w2>n2", "deliver RGET n2>n1", "deliver RVER n1>n2"
    crash = f"crash w2 after={effects}", "deliver RESULT n2>w2"
    run = played(NAME, "ask w1 Put value=A key=x", "finish", *read, *crash, setup={"writers": 2})
    if "w2" in run.world.down:
        run.execute("recover w2")
    run.execute("ask w2 Put value=B key=x")
    run.execute("finish")
    assert run.verdicts()["nothing_lost"] == "holds"


def test_a_coordinator_that_asks_no_substitute_is_not_always_writable() -> None:
    class AsksOnlyOwners(Node):
        def substitutes(self, task):
            return Map()

    lines = "crash n2", "crash n3", "ask w1 Put value=A key=x", "finish"
    assert played(NAME, *lines).verdicts()["answered"] == "reached"
    assert play_planted(NAME, AsksOnlyOwners, "; ".join(lines)).verdicts()["answered"] != "reached"


# ---- anti-entropy

HALF_SENT = ["ask w1 Put value=A key=y", "crash n1 after=1", "deliver PUT w1>n1", "crash w1"]


@pytest.mark.parametrize("late", [[], ["deliver MERKLE n1>*"]], ids=["early", "late"])
def test_a_half_sent_write_reaches_all_owners_after_the_coordinator_recovers(late) -> None:
    run = played(NAME, *HALF_SENT, "recover n1", *late, "finish")
    assert [pid for pid in dynamo.pids("n", 5) if run.world.nodes[pid].store] == ["n2", "n3", "n4"]
    assert not [timer for _, timer in run.world.timers if isinstance(timer, dynamo.AntiEntropy)]


def test_the_owners_of_a_half_sent_write_differ_until_some_node_recovers() -> None:
    run = played(NAME, *HALF_SENT, "finish")
    assert run.verdicts()["converged"] == "blocked"
    for line in ("crash n5", "recover n5", "finish"):
        run.execute(line)
    assert run.verdicts()["converged"] == "reached"


def test_an_owner_that_recovers_before_the_others_store_a_write_still_gets_it() -> None:
    lost = "ask w1 Put value=A key=y", "deliver PUT w1>n1", "crash n4", "drop REPL n1>n4"
    run = played(NAME, *lost, "recover n4", "deliver MERKLE n4>*", "finish")
    assert (run.verdicts()["converged"], run.outside()) == ("reached", [])


# ---- the paper's ring and clocks


def list_first_owners(n: int, placement: str) -> list[str]:
    node = dynamo.setup(n, placement=placement)[0]
    return [node.owners(f"key{i}")[0] for i in range(200)]


@pytest.mark.parametrize("n", range(3, 9))
@pytest.mark.parametrize("placement", ["ring", "modulo"])
def test_only_on_the_ring_does_a_further_node_take_keys_only_for_itself(n, placement) -> None:
    pairs = zip(list_first_owners(n, placement), list_first_owners(n + 1, placement), strict=True)
    receivers = {new for old, new in pairs if new != old}
    assert (receivers == {f"n{n + 1}"}) == (placement == "ring")


def test_a_key_beyond_the_last_node_belongs_to_the_first() -> None:
    node = dynamo.setup(placement="ring")[0]
    assert [dynamo.locate(name) for name in ("n4", "z", "n3")] == [333, 353, 95]
    assert node.owners("z") == ("n3", "n5", "n2", "n1", "n4")


COORDINATORS = {"n": 2, "N": 2, "R": 1, "W": 1, "readers": 0, "clocks": "coordinators"}


def test_clocks_of_coordinators_lose_no_write_of_a_single_writer() -> None:
    asks = [("w1", Put("A", "x"), Put("B", "x"))]
    kept = [FILE.property("nothing_lost"), FILE.property("on_w_nodes")]
    search(FILE.module, kept, Faults(timers=1, duplicates=1), setup=COORDINATORS, asks=asks).check()


def test_an_old_request_gets_no_new_clock_after_its_coordinator_has_crashed() -> None:
    first = "ask w1 Put value=A key=x", "duplicate PUT w1>n1", "deliver m1", "deliver RESULT n1>w1"
    second = "ask w1 Put value=B key=x", "deliver PUT w1>n1 op=(w1,2)", "deliver RESULT n1>w1"
    run = played(NAME, *first, *second, "crash n1", "recover n1", "finish", setup=COORDINATORS)
    assert run.world.nodes["n1"].store["x"] == {Version("B", Map({"n1": 2}))}


@pytest.mark.parametrize(
    ("clocks", "values", "verdict"),
    [("clients", {"A", "B"}, "holds"), ("coordinators", {"B"}, "violated")],
)
def test_only_clocks_of_clients_keep_concurrent_writes_through_one_coordinator(
    clocks, values, verdict
) -> None:
    setup = {"n": 1, "N": 1, "R": 1, "W": 1, "writers": 2, "clocks": clocks}
    run = played(NAME, *SIBLINGS[:3], setup=setup)
    assert {version.value for version in run.world.nodes["n1"].store["x"]} == values
    assert run.verdicts()["nothing_lost"] == verdict
    assert ("nothing_lost" in run.world.rules.model.gives_up) == (verdict == "violated")
