"""Facts about Megastore: its costs, its stalls, and the rules that its promises depend on."""

import pytest

from playground.catalog.catalog import Bug, ProtocolFile
from playground.checking.model_checker.result import Bounds
from playground.protocol import Map, Role, upon
from playground.protocol.registers import Read, Returned, Write, Written
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.testing import Faults, fuzz, load, search
from protocols.replication import megastore
from protocols.replication.megastore import (
    Accept,
    Apply,
    CheckLock,
    Chubby,
    Coordinator,
    Extended,
    Highest,
    Invalidate,
    Invalidated,
    LockLost,
    Promise,
    Query,
    Replica,
    Status,
    Validate,
)
from tests.helpers import played
from tests.protocols.planting import list_mechanisms

NAME = "replication/megastore"


def ask(n: int, request: str) -> list[str]:
    """Return the lines that start a request at replica n, up to its coordinator's reply."""
    return [f"ask r{n} {request}", f"deliver Query r{n}>c{n}", f"deliver Status c{n}>r{n}"]


def choose_without_r3(value: str) -> list[str]:
    accept = ["deliver Accept r1>r2", "deliver Accepted r2>r1", "drop Accept r1>r3"]
    return [*ask(1, f"Write value={value}"), *accept]


def write_without_r3(value: str) -> list[str]:
    timeout = ["advance 4", "fire r1 Retry", "drop CheckLock r1>chubby"]
    invalidate = ["deliver Invalidate r1>c3", "deliver Invalidated c3>r1"]
    apply = ["deliver Apply r1>r2", "drop Apply r1>r3"]
    return [*choose_without_r3(value), *timeout, *invalidate, *apply]


def get_output(run: Session, pid: str) -> object:
    return run.state.latest[pid].output if pid in run.state.latest else None


def list_values(run: Session, pid: str) -> list[str | None]:
    log = run.world.nodes[pid].log
    return [log[position].value for position in sorted(log)]


# ---- costs


@pytest.mark.parametrize("n", [2, 3, 5])
def test_a_read_is_local_and_a_write_at_the_leader_takes_one_round_trip(n) -> None:
    for request, messages, delays in (
        ("r2 Read", 2, 2),
        ("r1 Write value=A", 2 + 3 * (n - 1), 2 + 2),
        ("r2 Write value=A", 2 + 3 * (n - 1), 2 + (4 if n > 2 else 2)),
    ):
        run = played(NAME, f"ask {request}", "finish", setup={"n": n})
        assert (cost(run.state)["total"], cost(run.state)["delays"]) == (messages, delays)


def test_the_last_writer_leads_the_next_position() -> None:
    run = played(NAME, "ask r2 Write value=A", "finish", *ask(3, "Write value=B"))
    [flight] = run.state.in_flight()
    assert (flight.envelope.dst, flight.envelope.message.n) == ("r2", (0, "r2"))


# ---- reads and writes


def test_two_writes_for_one_position_each_take_effect_once() -> None:
    run = played(NAME, "ask r2 Write value=A", "ask r3 Write value=B", "finish")
    assert (get_output(run, "r2"), get_output(run, "r3")) == (Written("A"), Written("B"))
    assert sorted(filter(None, list_values(run, "r1"))) == ["A", "B"]


def test_a_write_that_loses_its_position_to_an_equal_value_is_retried() -> None:
    run = played(NAME, "ask r2 Write value=A", "ask r3 Write value=A", "finish")
    assert [*filter(None, list_values(run, "r1"))] == ["A", "A"]


def test_a_read_completes_a_write_that_its_replica_has_accepted() -> None:
    abandoned = [*ask(1, "Write value=A"), "deliver Accept r1>r2", "crash r1", "drop *"]
    run = played(NAME, *abandoned, "ask r2 Read", "finish")
    assert get_output(run, "r2") == Returned("A")
    assert bugs(run.state, run.properties) == []


def test_a_read_fills_a_position_without_a_chosen_value_with_a_no_op() -> None:
    first = ["ask r1 Write value=A", "finish", *ask(1, "Write value=B"), "drop *"]
    unsure = ["ask r3 Read", "drop Query r3>c3", "advance 4", "fire r3 Retry"]
    found = ["deliver FindPosition r3>r1", "deliver Highest r1>r3", "crash r1"]
    run = played(NAME, *first, *unsure, *found, "finish")
    assert (list_values(run, "r3"), get_output(run, "r3")) == (["A", None], Returned("A"))


def test_a_replica_that_missed_writes_catches_up_and_then_reads_locally() -> None:
    run = played(NAME, *write_without_r3("A"), *write_without_r3("B"), "ask r3 Read", "finish")
    assert (list_values(run, "r3"), get_output(run, "r3")) == (["A", "B"], Returned("B"))
    for line in ask(3, "Read"):
        run.execute(line)
    assert run.world.nodes["r3"].phase == "idle"


def test_a_promise_that_is_left_over_from_a_catchup_is_no_miscounted_vote() -> None:
    found = [*ask(3, "Write value=B"), "deliver FindPosition r3>r2", "deliver Highest r2>r3"]
    fetched = ["deliver Prepare r3>r2", "deliver Apply r2>r3"]
    run = played(NAME, *write_without_r3("A"), *found, *fetched)
    assert run.world.nodes["r3"].promises and run.verdicts()["votes_counted"] == "holds"


def test_a_preempted_write_is_refused_and_starts_a_higher_ballot_after_its_timeout() -> None:
    rival = [*ask(2, "Write value=B"), "deliver Accept r2>r1", "deliver Refused r1>r2"]
    preempted = ["deliver Accept r1>r2", "deliver Refused r2>r1", "drop *"]
    run = played(NAME, *ask(1, "Write value=A"), *rival, *preempted, "advance 4", "fire r1 Retry")
    assert (run.world.nodes["r1"].phase, run.world.nodes["r1"].n) == ("prepare", (2, "r1"))


def test_a_late_status_does_not_make_a_later_read_local() -> None:
    abandoned = ["ask r3 Read", "deliver Query r3>c3"]
    again = ["ask r3 Read", "deliver Status c3>r3", "finish"]
    run = played(NAME, *abandoned, *write_without_r3("A"), *again)
    assert get_output(run, "r3") == Returned("A")


def test_an_invalidation_for_an_earlier_position_does_not_count() -> None:
    timeout = ["advance 4", "fire r1 Retry"]
    first = [*choose_without_r3("A"), *timeout, "deliver Invalidate r1>c3"]
    first += ["duplicate Invalidated c3>r1", "deliver Invalidated c3>r1"]
    run = played(NAME, *first, *choose_without_r3("B"), *timeout, "deliver Invalidated c3>r1")
    assert run.world.nodes["r1"].phase == "invalidate"


# ---- stalls


def test_a_crashed_replica_delays_a_write_by_one_timeout() -> None:
    run = played(NAME, "crash r3", "ask r1 Write value=A", "finish")
    assert (get_output(run, "r1"), run.world.local_time("r1")) == (Written("A"), 4)


def test_a_crashed_datacenter_delays_a_write_until_its_lease_expires() -> None:
    run = played(NAME, "crash r3", "crash c3", "ask r1 Write value=A", "finish")
    assert (get_output(run, "r1"), run.world.local_time("r1")) == (Written("A"), 20)
    assert run.outside() == []


def test_requests_complete_without_any_coordinator() -> None:
    crashes = ["crash c1", "crash c2", "crash c3"]
    run = played(NAME, *crashes, "ask r1 Write value=A", "finish", "ask r3 Read", "finish")
    assert (get_output(run, "r3"), run.outside()) == (Returned("A"), [])


def test_a_coordinator_that_reaches_only_chubby_stalls_writes_until_the_partition_heals() -> None:
    run = played(NAME, "cut r1>r3", "cut r1>c3", "ask r1 Write value=A", "run live 200")
    assert run.world.local_time("r1") > 40 and get_output(run, "r1") is None
    run.execute("finish")
    assert get_output(run, "r1") == Written("A")


def test_a_recovered_coordinator_is_invalid_until_a_read_validates_it() -> None:
    run = played(NAME, "crash c3", "recover c3", "deliver KeepAlive *", "deliver Extended *")
    assert not run.world.nodes["c3"].valid
    run.execute("ask r3 Read")
    run.execute("finish")
    assert run.world.nodes["c3"].is_valid_at(run.world.local_time("c3"))


def test_a_slow_clock_allows_a_stale_read_outside_the_model() -> None:
    lines = ["clock c3 rate=0.5", *SKIP_C3, *ask(3, "Read")]
    run = played(NAME, *lines)
    assert (run.verdicts()["atomic"], bugs(run.state, run.properties)) == ("violated", [])


# ---- each rule is needed, and a property notices its absence


class ZeroForEveryWriter(Replica):
    @upon(Accept)
    def accept(self, src, position, n, entry):
        self.accepted = self.accepted.without(position)
        super().accept(src, position, n, entry)


class IgnoreAcceptedValues(Replica):
    @upon(Promise)
    def count_promise(self, src, position, n, accepted):
        super().count_promise(src, position, n, None)


class AcceptInMemory(Replica):
    accepted: Map[int, megastore.Proposal] = Map()


class ReadAppliedOnly(Replica):
    def find_highest(self):
        return max(self.log, default=0)


class ValidateAnyPosition(Coordinator):
    @upon(Validate)
    def validate(self, src, position, epoch):
        super().validate(src, self.invalidated, epoch)


class ValidateAnyEpoch(Coordinator):
    @upon(Validate)
    def validate(self, src, position, epoch):
        super().validate(src, position, self.epoch)


class ServeWithoutLock(Coordinator):
    @upon(Query)
    def report_status(self, src, number):
        self.send(Status(number, self.valid, self.epoch), to=src)


class StayValidAfterExpiry(Coordinator):
    @upon(Extended)
    def extend(self, src, asked):
        self.expiry = asked + self.lease


class LeaseFromReceipt(Coordinator):
    @upon(Extended)
    def extend(self, src, asked):
        super().extend(src, self.local_time())


class ReportEveryLockLost(Chubby):
    @upon(CheckLock)
    def check_lock(self, src, position, coordinator):
        self.send(LockLost(position, coordinator), to=src)


class PromiseInMemory(Replica):
    promised: Map[int, megastore.Ballot] = Map()


class OnePromiseSuffices(Replica):
    @upon(Promise)
    def count_promise(self, src, position, n, accepted):
        for pid in self.replicas:
            super().count_promise(pid, position, n, accepted)


class KeepEarlierAccepts(Replica):
    def prepare(self, position, entry):
        earlier = self.accepts
        super().prepare(position, entry)
        self.accepts = earlier


class AcknowledgeLostWrite(Replica):
    @upon(Apply)
    def apply(self, src, position, entry):
        if isinstance(self.pending, Write) and position == self.position > self.target:
            self.complete(Written(self.pending.value))
        super().apply(src, position, entry)


class NumberInMemory(Replica):
    number: int = 0


class EpochInMemory(Coordinator):
    epoch: int = 0


class ReadOnAnyStatus(Replica):
    @upon(Status)
    def find_position(self, src, number, valid, epoch):
        super().find_position(src, self.number, valid, epoch)


class CountAnyHighest(Replica):
    @upon(Highest)
    def count_report(self, src, number, position):
        super().count_report(src, self.number, position)


class CountAnyInvalidation(Replica):
    @upon(Invalidated)
    def count_invalidated(self, src, position):
        super().count_invalidated(src, self.position)


class ValidateTooHigh(Replica):
    def catch_up(self):
        if self.epoch is not None and self.find_hole() > self.target:
            self.send(Validate(self.find_hole(), self.epoch), to=self.coordinators[self.pid])
        super().catch_up()


class ForgetInvalidation(Coordinator):
    @upon(Invalidate)
    def invalidate(self, src, position):
        super().invalidate(src, position)
        self.invalidated = 0


CHECK_LOCK = ["fire r1 Retry", "drop Invalidate r1>c3", "deliver CheckLock r1>chubby"]
SKIP = [*CHECK_LOCK, "deliver LockLost chubby>r1", "drop Apply r1>*"]
SKIP_C3 = [*choose_without_r3("A"), "advance 20", *SKIP]
RENEW = ["fire c3 Renew", "deliver KeepAlive c3>chubby"]
EXTEND = "deliver Extended chubby>c3"
RESTART = ["crash c3", "recover c3", "deliver KeepAlive c3>chubby", EXTEND]
CATCH_UP = [
    *ask(3, "Read"), "deliver FindPosition r3>r2", "deliver Highest r2>r3",
    "deliver Prepare r3>r2", "deliver Apply r2>r3", "drop * r3>r1",
]  # fmt: skip
LATE_VALIDATE = [*write_without_r3("A"), *CATCH_UP, *write_without_r3("B")]
VALIDATE = "deliver Validate r3>c3"
UNAPPLIED = [*ask(1, "Write value=A"), "deliver Accept r1>*", "deliver Accepted *>r1", "drop *"]
RIVAL = [*ask(3, "Write value=B"), "deliver Accept r3>r1"]
PREPARING = [*ask(1, "Write value=A"), *RIVAL, "deliver Refused r1>r3"]
PREEMPTED = [*PREPARING, "deliver Accept r1>r3", "deliver Refused r3>r1", "drop *"]

LATE_STATUS = ["ask r3 Read", "deliver Query r3>c3", *write_without_r3("A"), "ask r3 Read"]
FINDING = [*RESTART, *ask(3, "Read"), "deliver FindPosition r3>r2"]
INVALIDATING = ["advance 4", "fire r1 Retry", "deliver Invalidate r1>c3"]
LATE_INVALIDATED = [
    *choose_without_r3("A"), *INVALIDATING, "duplicate Invalidated c3>r1",
    "deliver Invalidated c3>r1", *choose_without_r3("B"), "advance 4", "fire r1 Retry",
    "deliver Invalidated c3>r1",
]  # fmt: skip

MISTAKES = [
    (NumberInMemory, "numbers_kept", ["ask r3 Read", "crash r3", "recover r3"]),
    (EpochInMemory, "restarts_counted", [*RESTART, *RESTART]),
    (ReadOnAnyStatus, "late_replies_ignored", [*LATE_STATUS, "deliver Status c3>r3"]),
    (ReadOnAnyStatus, "atomic", [*LATE_STATUS, "deliver Status c3>r3"]),
    (CountAnyHighest, "late_replies_ignored", [*FINDING, *ask(3, "Read"), "deliver Highest r2>r3"]),
    (CountAnyInvalidation, "late_replies_ignored", LATE_INVALIDATED),
    (ValidateTooHigh, "validations_current", [*FINDING, "deliver Highest r2>r3"]),
    (ForgetInvalidation, "validations_current", write_without_r3("A")),
    (ValidateAnyPosition, "validations_current", [*LATE_VALIDATE, VALIDATE]),
    (ValidateAnyEpoch, "validations_current", [*LATE_VALIDATE, *RESTART, VALIDATE]),
    (PromiseInMemory, "promises_kept", [*PREPARING, "crash r3", "recover r3"]),
    (OnePromiseSuffices, "ballots_prepared", PREPARING),
    (KeepEarlierAccepts, "votes_counted", [*PREEMPTED, "advance 4", "fire r1 Retry"]),
    (AcknowledgeLostWrite, "durable", ["ask r2 Write value=A", "ask r3 Write value=B"]),
    (LeaseFromReceipt, "valid_with_lock", ["advance 10", *RENEW, "advance 5", EXTEND]),
    (StayValidAfterExpiry, "expiry_invalidates", ["advance 20", *RENEW, EXTEND]),
    (ZeroForEveryWriter, "durable", [*ask(2, "Write value=A"), "deliver Accept r2>r1", *RIVAL]),
    (IgnoreAcceptedValues, "agreement", [*UNAPPLIED, "crash r1", "ask r3 Read"]),
    (AcceptInMemory, "durable", [*write_without_r3("A"), "crash r2", "recover r2"]),
    (ReadAppliedOnly, "atomic", [*UNAPPLIED, "ask r3 Read"]),
    (ValidateAnyPosition, "atomic", [*LATE_VALIDATE, VALIDATE, "ask r3 Read"]),
    (ValidateAnyEpoch, "atomic", [*LATE_VALIDATE, *RESTART, VALIDATE, "ask r3 Read"]),
    (ServeWithoutLock, "atomic", [*SKIP_C3, "ask r3 Read"]),
    (StayValidAfterExpiry, "atomic", [*SKIP_C3, *RENEW, EXTEND, "ask r3 Read"]),
    (
        LeaseFromReceipt,
        "atomic",
        ["advance 10", *RENEW, *choose_without_r3("A"), "advance 5", EXTEND, "advance 15", *SKIP,
         "ask r3 Read"],
    ),
    (
        ReportEveryLockLost,
        "accepted_or_invalidated",
        [*choose_without_r3("A"), "advance 4", *CHECK_LOCK],
    ),
]  # fmt: skip


def plant(role: type[Role]) -> Session:
    """Return a session in which `role` replaces its base class, as a known bug would."""
    protocol = ProtocolFile(NAME, megastore)
    vars(protocol)["bugs"] = Map({"planted": Bug("planted", role, ())})
    return Session(protocol, {"bug": "planted"})


@pytest.mark.parametrize(
    ("role", "broken", "lines"), MISTAKES, ids=[f"{m[0].__name__}-{m[1]}" for m in MISTAKES]
)
def test_a_planted_mistake_fails_a_run_that_the_protocol_passes(role, broken, lines) -> None:
    correct, wrong = played(NAME, *lines, "finish"), plant(role)
    assert {*correct.verdicts().values()} == {"holds", "reached"}
    for line in (*lines, "finish"):
        wrong.execute(line)
    assert broken in [bug.property for bug in bugs(wrong.state, wrong.properties)]


# ---- searches and random runs


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "asks", "faults"),
    [
        ([], [("r1", Write("A"))], Faults(crashes=1, until=4)),
        ([], [("r1", Write("A")), ("r2", Write("B"))], Faults(until=1)),
        (choose_without_r3("A"), [("r3", Read())], Faults(until=4)),
    ],
    ids=["an invalidation and a crash", "two writers", "a read during an invalidation"],
)
def test_no_order_of_events_violates_a_property(lines, asks, faults) -> None:
    run = played(NAME, *lines)
    safety = [p for p in run.properties if p.kind == "always"]
    result = search(run.world, safety, faults, Bounds(seconds=None), asks=asks)
    result.check()
    assert result.complete


@pytest.mark.slow
@pytest.mark.parametrize("setup", [{"n": 2}, {"lease": 2, "timeout": 1}, {"n": 5, "lease": 6}])
def test_random_runs_break_nothing_while_leases_expire(setup) -> None:
    fuzz(load(NAME), 10_000, setup=setup).check()


def test_the_checks_of_the_mechanism_spare_another_design():
    for role, name, lines in MISTAKES:
        if name not in ("durable", "agreement", "atomic", "accepted_or_invalidated"):
            assert name in list_mechanisms("megastore", role, "; ".join(lines))


def test_the_refusal_of_another_ballot_is_ignored():
    run = played("megastore", "ask r1 Write value=A")
    before = run.world.nodes["r1"]
    run.execute("forge Refused r2>r1 position=1 n=(7,r1) seen=(8,r2)")
    run.execute("deliver Refused r2>r1")
    assert run.world.nodes["r1"] == before and not run.last().mishap
