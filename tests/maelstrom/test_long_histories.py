"""Maelstrom's generators, and the checkers on the long histories that they lead to."""

from collections import Counter, defaultdict
from itertools import combinations, pairwise
from random import Random
from types import SimpleNamespace

import pytest

from playground.maelstrom.clients import Failed, Ok, Operation, pair_operations
from playground.maelstrom.workloads import WORKLOADS, counters, kafka, lin_kv, sets, transactions
from playground.maelstrom.workloads.base import Undecided
from playground.maelstrom.workloads.echo import Echo
from playground.maelstrom.workloads.transactions import Txn
from playground.protocol import Map
from playground.protocol.consistency import step_table

TXN = "txn-rw-register"


class Server:
    """Answers every workload correctly, except that `stale` of its register reads are old."""

    def __init__(self, random, stale=0.0):
        self.random, self.stale = random, stale
        self.logs, self.count = defaultdict(list), 0

    def read(self, key):
        versions = [None, *self.logs[key][-2:]]
        return versions[-2 if versions[1:] and self.random.random() < self.stale else -1]

    def execute(self, request):
        match request:
            case Echo():
                return Ok(request.echo)
            case sets.Insert():
                self.logs[None] += request
            case sets.Read():
                return Ok(tuple(self.logs[None]))
            case lin_kv.Read():
                return Ok(self.read(request.key))
            case lin_kv.Cas() if self.read(request.key) != request.from_:
                return Failed("precondition-failed")
            case lin_kv.Write() | lin_kv.Cas():
                self.logs[request.key].append([*request][-1])
            case kafka.Send():
                self.logs[request.key].append(request.msg)
                return Ok(len(self.logs[request.key]) - 1)
            case kafka.Poll():
                starts = request.offsets.items()
                return Ok(Map((k, (*enumerate(self.logs[k]),)[at:]) for k, at in starts))
            case kafka.ListCommittedOffsets():
                return Ok(Map())
            case Txn():
                return Ok(self.run_transaction(request.txn))
            case _:
                self.count += 1
                return Ok(self.count)
        return Ok(None)

    def run_transaction(self, steps):
        own, done = {}, []
        for f, key, value in steps:
            own[key] = value if f == "w" else own.get(key, self.read(key))
            done.append((f, key, own[key]))
        for key in {key for f, key, _ in steps if f == "w"}:
            self.logs[key].append(own[key])
        return tuple(done)


def simulate(name, length, seed=0, stale=0.0, clients=4, lost=0.02):
    """Return a history in which requests overlap, and some replies are lost."""
    random = Random(seed)
    generator, server = WORKLOADS[name].generator(random), Server(random, stale)
    told, requests, replies, previous = [], {}, {}, {}
    while length or requests:
        client = f"c{random.randrange(clients)}"
        if client in replies:
            request, reply = requests.pop(client), replies.pop(client)
            previous[client] = Operation(client, request, 0)
            if random.random() >= lost:
                told.append((client, reply))
                outcome = ("ok", reply.result) if isinstance(reply, Ok) else ("fail",)
                previous[client] = Operation(client, request, 0, 1, *outcome)
        elif client in requests:
            replies[client] = server.execute(requests[client])
        elif length:
            requests[client] = generator(client, previous.get(client))
            told.append((client, requests[client]))
            length -= 1
    return tuple(told)


def violated(name, told):
    system = SimpleNamespace(told=lambda _: told)
    verdicts = {each.name: each(system) for each in WORKLOADS[name].properties}
    return {name: str(verdict) for name, verdict in verdicts.items() if not verdict}


@pytest.mark.parametrize("name", WORKLOADS)
def test_a_long_history_of_a_correct_server_passes(name):
    told = simulate(name, 600)
    assert violated(name, told) == {}
    assert {type(op.request) for op in pair_operations(told)} == set(WORKLOADS[name].requests)


@pytest.mark.parametrize(
    ("name", "broken"),
    [
        ("lin-kv", "linearizable"),
        (TXN, "strict_serializable"),
        (f"{TXN}/serializable", "serializable"),
    ],
)
def test_stale_reads_in_a_long_history_are_found(name, broken):
    assert list(violated(name, simulate(name, 600, stale=0.3))) == [broken]


def test_stale_reads_are_read_committed():
    assert violated(f"{TXN}/read-committed", simulate(TXN, 600, stale=0.5)) == {}


@pytest.mark.parametrize("real_time", [False, True])
def test_the_dependency_graph_only_rejects_what_the_exact_search_rejects(real_time):
    name, verdicts = TXN if real_time else f"{TXN}/serializable", Counter()
    for seed in range(150):
        told = simulate(name, 7, seed, stale=0.3, lost=0.15)
        graph = transactions.check_dependencies(pair_operations(told), real_time)
        verdicts[bool(graph), not violated(name, told)] += 1
    assert not verdicts[False, True]
    assert verdicts[False, False] > verdicts[True, False]


def test_a_key_gets_each_value_once_and_at_most_16_values():
    ops = pair_operations(simulate(TXN, 600))
    writes = [(key, value) for op in ops for f, key, value in op.request.txn if f == "w"]
    assert len(set(writes)) == len(writes) and {value for _, value in writes} == set(range(1, 17))


def test_a_consumer_commits_what_it_polled_and_continues_after_it():
    ops = [op for op in pair_operations(simulate("kafka", 600, lost=0)) if op.client == "c0"]
    positions = {}
    for op, following in pairwise(ops):
        if isinstance(op.request, kafka.ListCommittedOffsets):
            positions = {key: positions.get(key, 0) for key in op.request.keys}
        elif isinstance(op.request, kafka.Poll):
            assert op.request.offsets == positions
            if polled := {key: log[-1][0] for key, log in op.result.items() if log}:
                assert following.request == kafka.CommitOffsets(Map(polled))
                positions |= {key: offset + 1 for key, offset in polled.items()}
    assert any(isinstance(op.request, kafka.CommitOffsets) for op in ops)


def test_a_counter_may_include_exactly_the_subsets_of_its_unanswered_adds():
    deltas = [-7, 2, 2, 3, 20, 10**18]
    adds = [Operation("c0", counters.Add(delta), at) for at, delta in enumerate(deltas)]
    sums = {sum(some) for size in range(7) for some in combinations(deltas, size)}
    for value in [*range(-10, 30), 10**18]:
        read = Operation("c1", counters.Read(), 10, 11, "ok", value)
        assert bool(counters.is_sum(read, adds)) == (value in sums)


def test_a_checker_that_gives_up_does_not_pass(monkeypatch):
    monkeypatch.setattr(step_table, "MAX_BYTES", 0)
    with pytest.raises(Undecided, match="linearizable could not be checked"):
        violated("lin-kv", simulate("lin-kv", 600))


def test_histories_that_differ_only_in_a_result_are_paired_separately():
    request = "c0", Echo(1)
    results = [pair_operations((request, ("c0", Ok(each))))[0].result for each in (1, True)]
    assert list(map(type, results)) == [int, bool]
