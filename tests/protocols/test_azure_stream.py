"""Azure's stream layer: costs, sealing, and a planted mistake for each promise of its page."""

import pytest

from playground.protocol import Map, Pid, upon
from playground.protocol.pictures import LEADS
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.testing import Faults, fuzz, load
from playground.views.node_view import node_view
from playground.views.pictures import drawing_of
from protocols.replication import azure_stream
from protocols.replication.azure_stream import (
    AppendOk,
    Block,
    Client,
    Copy,
    ExtentNode,
    Fetch,
    Length,
    Read,
    ReadOk,
    ReadReq,
    Replica,
    SealReq,
    StreamManager,
    Sync,
    Timeout,
)
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/azure_stream"
LIVE = "run live 150"
APPEND_A = ["ask c1 Append value=A", "run fifo 6"]
PRIMARY_HAS_A = ["ask c1 Append value=A", "deliver AppendReq c1>en1"]
ASK_FOR_SEAL = ["fire c1 Timeout", "deliver SealReq c1>sm"]


def seal_with(*nodes):
    """Seal extent 1 with the lengths of one or two nodes. The other requests are lost."""
    reports = [f"deliver {m}" for pid in nodes for m in (f"GetLength sm>{pid}", f"Length {pid}>sm")]
    return [*ASK_FOR_SEAL, *reports, "drop GetLength sm>*", "fire sm LengthTimeout"]


def get_values(run, pid, number=1):
    return "".join(block.value for block in run.world.nodes[pid].get_replica(number).blocks)


def assert_correct(run):
    assert set(run.verdicts().values()) == {"holds", "reached"}
    assert run.outside() == []


@pytest.mark.parametrize("n", [3, 4, 7])
def test_an_append_takes_six_messages_and_a_read_two_and_neither_involves_the_manager(n):
    run = played(NAME, "crash sm", *APPEND_A, setup={"n": n})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (6, 4)
    run.execute("ask c1 Read")
    run.execute("run fifo 2")
    assert cost(run.state)["total"] == 8 and not run.state.flights
    assert run.state.last_outputs["c1"].output.value == "A"


def test_a_client_without_an_acknowledged_block_cannot_read():
    run = played(NAME, "ask c1 Read")
    assert type(run.state.last_outputs["c1"].output).__name__ == "NothingToRead"
    assert_correct(run)


def test_a_duplicate_request_is_not_appended_again_but_a_repeated_value_is():
    run = played(NAME, *APPEND_A, "replay m1", "deliver AppendReq c1>en1", *APPEND_A)
    assert [get_values(run, pid) for pid in ("en1", "en2", "en3")] == ["AA"] * 3
    assert_correct(run)


def test_the_primary_acknowledges_concurrent_appends_in_the_order_of_their_offsets():
    asks = ["ask c1 Append value=A", "ask c2 Append value=B", "deliver AppendReq *>en1"]
    late = ["deliver Replicate en1>*", "drop m7", "drop m8", "deliver Stored *>en1"]
    run = played(NAME, *asks, *late, setup={"clients": 2})
    sent = [(f.envelope.dst, f.envelope.message.offset) for f in run.state.in_flight()]
    assert sent == [("c1", 0), ("c2", 1)]


def test_a_secondary_ignores_a_block_that_overtakes_an_earlier_one():
    asks = ["ask c1 Append value=A", "ask c2 Append value=B", "deliver AppendReq *>en1"]
    run = played(NAME, *asks, "deliver m5", setup={"clients": 2})
    assert get_values(run, "en2") == ""
    run.execute(LIVE)
    assert_correct(run)


def test_an_unacknowledged_block_may_survive_the_seal_and_is_then_in_the_stream_twice():
    run = played(NAME, *PRIMARY_HAS_A, "drop Replicate en1>*", *seal_with("en1"), LIVE)
    assert [get_values(run, pid) for pid in ("en1", "en2", "en3")] == ["A"] * 3
    assert get_values(run, "en1", 2) == "A"
    assert_correct(run)


def test_a_short_replica_waits_while_the_only_node_with_its_blocks_is_down():
    lines = [*PRIMARY_HAS_A, "drop Replicate en1>*", *seal_with("en1"), "crash en1", LIVE]
    run = played(NAME, *lines)
    assert run.world.nodes["en2"].replicas[1] == Replica((), "frozen")
    assert_correct(run)
    run.execute("recover en1")
    assert run.verdicts()["caught_up"] != "reached"
    run.execute(LIVE)
    assert get_values(run, "en2") == "A"
    assert_correct(run)


def test_a_primary_that_the_manager_did_not_reach_cannot_acknowledge_beyond_the_seal():
    late = ["deliver Replicate en1>*", "deliver Stored *>en1"]
    run = played(NAME, *PRIMARY_HAS_A, *seal_with("en2"), *late)
    assert not any(isinstance(f.envelope.message, AppendOk) for f in run.state.in_flight())


def test_a_client_with_a_stale_extent_gets_the_last_one_without_a_second_seal():
    lines = ["crash en3", "ask c1 Append value=A", LIVE, "ask c2 Append value=B then Read", LIVE]
    run = played(NAME, *lines, setup={"clients": 2})
    assert (run.world.nodes["sm"].sealed, get_values(run, "en4", 2)) == ({1: 1}, "AB")
    assert_correct(run)


@pytest.mark.parametrize("down", [("en1", "en2"), ("en1", "en4"), ("en3", "en5"), ("en2", "en3")])
def test_five_nodes_serve_reads_and_appends_with_two_down(down):
    crashes = [f"crash {pid}" for pid in down]
    run = played(NAME, *APPEND_A, *crashes, "ask c1 Read then Append value=B", LIVE, setup={"n": 5})
    assert_correct(run)


@pytest.mark.parametrize("steps", range(0, 24, 3))
def test_nothing_is_stuck_after_each_node_has_restarted_and_all_messages_were_lost(steps):
    run = played(NAME, "ask c1 Append value=A then Read", "fire c1 Timeout", f"run fifo {steps}")
    for pid in ("en1", "en2", "en3", "en4"):
        run.execute(f"crash {pid}")
        run.execute(f"recover {pid}")
    if run.state.flights:
        run.execute("drop * *>*")
    run.execute(LIVE)
    assert_correct(run)


def test_a_manager_that_restarts_keeps_the_extents_and_finishes_a_seal():
    lines = [*PRIMARY_HAS_A, *seal_with("en2"), "drop * *>*", "crash sm", "recover sm", LIVE]
    assert set(played(NAME, *lines).verdicts().values()) == {"holds", "reached"}


def list_in_flight(run, kind):
    return [f for f in run.state.in_flight() if type(f.envelope.message).__name__ == kind]


def test_three_lengths_seal_without_a_timeout_and_a_repeated_request_asks_for_none():
    run = played(NAME, *PRIMARY_HAS_A, *ASK_FOR_SEAL, *ASK_FOR_SEAL)
    assert len(list_in_flight(run, "GetLength")) == 3
    run.execute("deliver GetLength sm>*")
    run.execute("deliver Length *>sm")
    assert run.world.nodes["sm"].sealed == {1: 0}


def test_a_client_that_has_moved_on_ignores_an_old_acknowledgement_and_an_old_extent():
    stored = ["ask c1 Append value=A", "run fifo 5"]
    moved = [*seal_with("en2"), "duplicate NewExtent sm>c1", *["deliver NewExtent sm>c1"] * 2]
    run = played(NAME, *stored, *moved, "deliver AppendOk en1>c1")
    assert run.world.nodes["c1"].last is None
    assert len(list_in_flight(run, "AppendReq")) == 1


def test_a_late_confirmation_does_not_make_the_primary_acknowledge_again():
    run = played(NAME, *APPEND_A, *APPEND_A, "replay m4", "replay m10", "run fifo 2")
    assert not run.state.flights


def test_a_sealed_replica_ignores_a_second_copy():
    fetch = ["deliver Seal sm>*", "deliver Fetch en2>en1", "duplicate Copy en1>en2"]
    lines = [*PRIMARY_HAS_A, "drop Replicate en1>*", *seal_with("en1"), *fetch]
    run = played(NAME, *lines, *["deliver Copy en1>en2"] * 2)
    assert [f.envelope.src for f in list_in_flight(run, "SealOk")] == ["en1", "en2"]


def test_a_client_sends_one_request_at_a_time_and_leaves_no_timer():
    run = played(NAME, "ask c1 Append value=A", "ask c1 Append value=B")
    assert len(run.state.flights) == 1
    run.execute("run fifo 12")
    assert get_values(run, "en3") == "AB" and not run.world.timers


def test_a_read_of_the_third_replica_also_exposes_two_acks():
    lines = [*PRIMARY_HAS_A, "drop Replicate en1>en3", "run fifo 3", "ask c1 Read", "run fifo 2"]
    assert (
        played(NAME, *lines, setup={"bug": "two_acks"}).verdicts()["results_correct"] == "violated"
    )


@pytest.mark.slow
def test_no_order_of_an_append_and_a_seal_with_any_lengths_breaks_a_promise():
    run = played(NAME, "ask c1 Append value=A", *ASK_FOR_SEAL)
    safety = [p for p in load(NAME).properties if p.kind != "eventually"]
    result = search(run.world, safety, Faults(timers=1))
    assert result.complete and result.violation is None


# ---- planted mistakes


class KeepsAppending(ExtentNode):
    def freeze(self, number: int) -> None:
        pass


class ForgetsItsBlocks(ExtentNode):
    def recover(self) -> None:
        self.replicas = Map()


class ReadsTheFirstBlock(ExtentNode):
    @upon(ReadReq)
    def serve_read(self, src: Pid, number: int, offset: int, seq: int) -> None:
        super().serve_read(src, number, 0, seq)


class ServesOnlyAsPrimary(ExtentNode):
    @upon(ReadReq)
    def serve_read(self, src: Pid, number: int, offset: int, seq: int) -> None:
        if self.get_replica(number).secondaries:
            super().serve_read(src, number, offset, seq)
        else:
            self.send(ReadOk(seq, None), to=src)


class NeverTruncates(ExtentNode):
    def seal_replica(self, number: int, blocks: tuple[Block, ...]) -> None:
        super().seal_replica(number, self.get_replica(number).blocks)


class PadsInsteadOfCopying(ExtentNode):
    @upon(Copy)
    def install_copy(self, src: Pid, number: int, blocks: tuple[Block, ...]) -> None:
        super().install_copy(src, number, (Block("c1", 0, "padding"),) * len(blocks))


class ReopensAfterRestart(ExtentNode):
    def recover(self) -> None:
        self.replicas = Map((n, Replica(replica.blocks)) for n, replica in self.replicas.items())


class ServesNoCopy(ExtentNode):
    @upon(Fetch)
    def serve_copy(self, src: Pid, number: int) -> None:
        pass


class SealsTooShort(StreamManager):
    def choose_length(self) -> int:
        return super().choose_length() - 1


class RevisesTheLength(StreamManager):
    @upon(Length)
    def collect_length(self, src: Pid, number: int, length: int) -> None:
        if number in self.sealed:
            self.sealed |= {number: min(length, self.sealed[number])}
        super().collect_length(src, number, length)


class SyncsOnlyOnce(StreamManager):
    @upon(Sync)
    def sync_replicas(self) -> None:
        super().sync_replicas()
        self.cancel_timer(Sync())


class IgnoresSealRequests(StreamManager):
    @upon(SealReq)
    def begin_seal(self, src: Pid, number: int) -> None:
        pass


class TakesAnyAcknowledgement(Client):
    @upon(AppendOk)
    def finish_append(self, src: Pid, number: int, offset: int, seq: int) -> None:
        super().finish_append(src, number, offset, self.seq)


class RefusesEarlyReads(Client):
    @upon(Read)
    def read(self) -> None:
        if self.last:
            super().read()
        else:
            self.output(azure_stream.NothingToRead())


class GivesUpSilently(Client):
    @upon(Timeout)
    def time_out(self) -> None:
        self.queue = ()


ONLY_PRIMARY_HAS_A = [*PRIMARY_HAS_A, "drop Replicate en1>*"]
RESTARTS = [f"{verb} {pid}" for pid in ("en1", "en2", "en3") for verb in ("crash", "recover")]
LATE_LENGTH = [
    *ASK_FOR_SEAL, "deliver GetLength sm>*", "deliver Length en1>sm", "fire sm LengthTimeout",
    "deliver Length en2>sm",
]  # fmt: skip
LATE_APPEND = ["drop Seal sm>*", "drop NewExtent sm>c1", "run fifo 5"]

MISTAKES = [
    (KeepsAppending, "durable", [*PRIMARY_HAS_A, *seal_with("en2"), *LATE_APPEND]),
    (ForgetsItsBlocks, "durable", [*APPEND_A, *RESTARTS]),
    (SealsTooShort, "durable", [*APPEND_A, "crash en1", "ask c1 Append value=B"]),
    (ReadsTheFirstBlock, "results_correct", [*APPEND_A, "ask c1 Append value=B then Read"]),
    (ServesOnlyAsPrimary, "results_correct", [*APPEND_A, "ask c1 Read"]),
    (TakesAnyAcknowledgement, "results_correct", [*APPEND_A, "replay m6", "ask c1 Append value=A"]),
    (NeverTruncates, "seals_match", [*ONLY_PRIMARY_HAS_A, *seal_with("en2")]),
    (PadsInsteadOfCopying, "seals_match", [*ONLY_PRIMARY_HAS_A, *seal_with("en1")]),
    (ReopensAfterRestart, "seals_final", [*ONLY_PRIMARY_HAS_A, LIVE, *RESTARTS]),
    (RevisesTheLength, "seals_final", [*ONLY_PRIMARY_HAS_A, *LATE_LENGTH]),
    (IgnoresSealRequests, "answered", ["crash en3", "ask c1 Append value=A"]),
    (GivesUpSilently, "answered", ONLY_PRIMARY_HAS_A),
    (ServesNoCopy, "caught_up", [*ONLY_PRIMARY_HAS_A, *seal_with("en1")]),
    (SyncsOnlyOnce, "caught_up", [*ONLY_PRIMARY_HAS_A, *seal_with("en2"), "drop Seal sm>en1"]),
]


@pytest.mark.parametrize(("role", "name", "lines"), MISTAKES, ids=[m[0].__name__ for m in MISTAKES])
def test_a_property_fails_under_a_planted_mistake_and_not_without_it(
    role, name, lines, monkeypatch
):
    correct = played(NAME, *lines, "finish")
    assert_correct(correct)
    assert bugs(correct.state, correct.properties) == []

    monkeypatch.setattr(azure_stream, role.__base__.__name__, role)
    wrong = played(NAME, *lines, "finish")
    assert wrong.verdicts()[name] in ("violated", "blocked", "livelock")
    assert wrong.outside() == []


def test_the_fuzzer_reads_while_the_first_append_is_pending(monkeypatch):
    monkeypatch.setattr(azure_stream, "Client", RefusesEarlyReads)
    assert fuzz(load(NAME), 3000).violation.property.name == "results_correct"


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([], ["en1"]),
        ([*PRIMARY_HAS_A, *seal_with("en2", "en3")], ["en1"]),  # it has not heard of the seal
        ([*PRIMARY_HAS_A, *seal_with("en1", "en2")], []),  # E2 has no replica yet
    ],
)
def test_the_table_marks_the_same_primaries_as_the_cards(lines, expected):
    run = played(NAME, *lines)
    names = [row[0] for row in drawing_of(azure_stream.stream, run.world).rows]
    assert [name.removesuffix(LEADS) for name in names if name.endswith(LEADS)] == expected
    assert [pid for pid in run.world.nodes if node_view(pid, None, run.state).leads] == expected
