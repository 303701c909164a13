"""Topics and protocols lead to introductions, and released names keep their targets."""

import tomllib
from collections import Counter
from pathlib import Path
from unittest.mock import Mock

import pytest

from playground.catalog import introductions, scenarios
from playground.catalog.entries import KINDS, list_installed, read_topics
from playground.catalog.introductions import find_introduced
from playground.catalog.resolver import find_candidates, find_exact_kind
from playground.catalog.spelling import make_keys
from tests.advice import describe_missing_normal_case

LISTED = list_installed()
PROTOCOLS = {entry.short_name: entry for entry in LISTED if entry.kind == "protocol"}

RELEASED = [
    row.split(" | ")
    for row in Path(__file__).with_name("released_names.txt").read_text("utf-8").splitlines()[1:]
]

FAULTS = {"crash", "drop", "duplicate", "cut", "corrupt", "forge", "edit", "replay", "suspect"}

TOLERATED = {
    "atm_bank": {"drop"},
    "heartbeat": {"crash"},
    "lease_service": {"crash"},
    "omega": {"crash"},
    "ping_ack": {"crash"},
    "primary_backup": {"crash", "suspect"},
    "recovery_notice": {"crash"},
    "redlock": {"crash", "drop"},
    "reliable_broadcast": {"crash"},
    "rowaa": {"crash"},
    "to_broadcast": {"crash"},
    "weighted_voting": {"crash", "drop"},
}
"""The protocols whose normal case includes the faults that they exist to handle."""

INTRODUCTIONS = {
    "remote_call": "RPC, remote procedure call, distributed systems, safety, liveness",
    "standard_assumptions": "system models, fault models, asynchrony",
    "links_normal": "message passing",
    "happens_before": "logical clocks, Lamport clocks, vector clocks, happens-before, causality",
    "cl_money": "snapshots, consistent cut",
    "cristian_happy": "clock synchronization, physical time",
    "fd_perfect": "failure detectors, heartbeats",
    "lease_basic": "leases",
    "bully_normal": "leader election, bully algorithm",
    "cm_normal": "mutual exclusion, critical section",
    "ra_normal": "Ricart-Agrawala",
    "beb_normal": "broadcast, multicast",
    "one_register": "linearizability, Linearisability, linearizable, strong consistency",
    "wv_majority": "quorums",
    "cap_intro": "CAP, CAP theorem, the cap theorem, Brewer's theorem, partition tolerance",
    "replicas_converge": "CRDTs, weak consistency",
    "dy_normal": "Dynamo, eventual consistency",
    "cs_lost_ring": "causal consistency",
    "pb_failover": "replication, primary-backup",
    "2pl_happy": "transactions, ACID, serializability, two-phase locking",
    "tpc_plain": "atomic commit",
    "tpc_happy": "2PC, distributed transactions",
    "flood_intro": "consensus, agreement, FloodSet",
    "flp_adversary": "FLP",
    "px_happy": "Paxos",
    "rf_happy": "Raft",
    "replicated_log": "state machine replication, log replication, replicated log",
    "chord_lookup": "consistent hashing, DHT, distributed hash tables, sharding",
    "loyal_generals": "Byzantine generals, Byzantine faults",
    "pbft_normal": "Byzantine fault tolerance",
    "nk_normal": "Bitcoin, blockchain, proof of work",
    "gossip_spread": "gossip",
}


def opened(name: str, *kinds: str) -> list[str]:
    return [entry.short_name for entry in find_candidates(name, LISTED, kinds or KINDS)]


@pytest.mark.parametrize("lesson", INTRODUCTIONS)
def test_a_topic_plays_its_introduction(lesson: str) -> None:
    for topic in INTRODUCTIONS[lesson].split(", "):
        assert opened(topic, "scenario") == [lesson], topic


def test_a_topic_that_is_no_name_or_alias_opens_its_introduction_on_the_screen() -> None:
    assert opened("linearizability") == ["one_register"] and opened("sharding") == ["chord_lookup"]
    assert opened("atomic commit") == ["commit"]  # the title of a course


def test_a_topic_does_not_choose_among_the_protocols_of_a_subject() -> None:
    assert len(opened("consensus", "protocol")) > 1


def test_each_topic_has_one_introduction_and_takes_no_alias_of_a_protocol_or_scenario() -> None:
    assert read_topics().keys() <= {entry.name for entry in LISTED if entry.kind == "scenario"}
    topics = Counter(key for each in read_topics().values() for t in each for key in make_keys(t))
    assert [key for key, count in topics.items() if count > 1] == []
    aliases = (a for e in LISTED if e.kind in ("protocol", "scenario") for a in e.aliases)
    assert [alias for alias in aliases if make_keys(alias) & topics.keys()] == [], (
        "these aliases are already topics in scenarios/topics.txt; choose others"
    )


def test_every_protocol_has_a_normal_case() -> None:
    wrong = {}
    for name in PROTOCOLS:
        lessons = find_candidates(name, LISTED, ["scenario"])
        assert len(lessons) == 1, describe_missing_normal_case(name)
        [lesson] = lessons
        script = tomllib.loads(lesson.source)
        verbs = {line.split()[0] for step in script["step"] for line in step.get("do", ())}
        faults = {*(verbs & FAULTS - TOLERATED.get(name, set())), *script["end"].get("outside", ())}
        faults |= {"violated", "blocked", "livelock"} & {*map(str, script["end"].values())}
        if faults or lesson.has_bug:
            wrong[name] = lesson.name, faults
    assert wrong == {}, (
        "these normal cases have a fault, a known bug or a failed property; move that to another "
        "lesson. Only a fault that the protocol exists to handle goes into TOLERATED"
    )


@pytest.mark.parametrize("name", PROTOCOLS)
def test_the_alias_of_a_protocol_plays_its_normal_case(name: str) -> None:
    normal = opened(name, "scenario")
    for alias in {*PROTOCOLS[name].aliases} - {"replicated log"}:  # also the name of a lesson
        assert opened(alias, "scenario") == normal, (
            f"the alias {alias!r} of {name} also names another entry; choose another in `Aliases`"
        )


def test_every_released_name_is_still_exact() -> None:
    kinds = {entry.name: entry.kind for entry in LISTED}
    assert [name for name, *_ in RELEASED if name not in kinds] == []
    assert all(find_exact_kind(name) == kinds[name] for name, *_ in RELEASED[::10])


@pytest.mark.parametrize("every", [12, pytest.param(1, marks=pytest.mark.slow)])
def test_a_released_alias_or_title_keeps_its_target(every: int) -> None:
    moved = {
        spelling: found
        for name, *spellings in RELEASED[::every]
        for spelling in spellings
        if (found := opened(spelling)) != [name.rpartition("/")[2]]
    }
    assert moved == {}


def test_an_edited_lesson_introduces_its_new_protocol(tmp_path) -> None:
    script = tmp_path / "lesson.toml"
    for protocol in ("one.py", "two.py"):
        (tmp_path / protocol).touch()
        script.write_text(f'title = "T"\nprotocol = "{protocol}"\n', "utf-8")
        assert find_introduced(script) == {str((tmp_path / protocol).resolve())}


def test_a_later_lesson_reads_only_a_few_of_its_neighbours(monkeypatch) -> None:
    described = Mock(wraps=introductions._describe)
    monkeypatch.setattr(introductions, "_describe", described)
    assert find_introduced(scenarios.find("px_duel")) == frozenset()
    assert 1 < described.call_count < 20
