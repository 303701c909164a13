"""Properties judge what nodes output: in a recorded run, outputs are falsified, omitted or doubled,
and the nodes' own records stay as they are."""

import pytest

from playground.session.verdicts import is_guaranteed
from tests.helpers import played
from tests.protocols.sequences import start
from tests.protocols.sweeps import PROTOCOLS
from tests.protocols.wrong_results import falsify_results, list_unnoticed

ECHOES = {"Written.value", "Stored.value", "Aborted.reason"}
"""Fields that only repeat the request, or describe a refusal in words."""

EXPLAINED = {
    "Acquired.epoch": "no property can call an epoch too high",
    "Confirmed.slot": "No property can call an index too high",
    "Compacted.slot": "which no property needs to check",
}
"""Fields that no property judges, and the words in which the protocol's page says why."""


@pytest.mark.parametrize("name", PROTOCOLS)
def test_a_property_notices_each_wrong_result_or_the_page_says_why_none_can(name: str) -> None:
    protocol = PROTOCOLS[name]
    page = " ".join(" ".join([protocol.doc, *(p.doc for p in protocol.properties)]).split())
    explained = {field for field, words in EXPLAINED.items() if words in page}
    model = protocol.model(start(name).nodes)
    promised = {p.name for p in protocol.properties if is_guaranteed(model, p)}
    unnoticed = {field for field, failed in falsify_results(name) if not failed & promised}
    assert unnoticed - ECHOES - explained == set(), (
        "no property notices a wrong value in these fields of a result; add one with "
        "`sees=[outputs(...)]`. Only if none can, say why on the page, and quote that in EXPLAINED"
    )


REPEATABLE = {
    "a fact, which is as true the second time": """
        Accepted Committed Compacted Decided Elected Excluded Executed Granted Happened Heard Joined
        Leader Learned Left Lost MembersChanged Recorded Suspect Voted""",
    "a second reply, which finds no pending request": """
        Aborted Acquired Answer Balance Booked Confirmed Loaded Located Locked PaidIn Result
        Returned Shown Snapshot Stored Synchronized Written""",
}
"""The outputs that may come twice, by what they are. Others, such as a delivery, are actions."""

FORWARDERS = "lock_service master_lease mixture multi_paxos omega_consensus reconfiguration zab"
COMMITS = "consensus_commit paxos_commit spanner_style three_phase_commit tree_commit"
BFT = "hotstuff hotstuff_chained pbft pbft_mac pbft_tentative"

UNJUDGED = {
    "It is a detector's output that the role above does not use.": [
        (f"{FORWARDERS} state_machine", "no Suspect, Suspect.who"),
    ],
    "Only the replay hides it: a property tries the correct handlers, and expects it later.": [
        ("eventually_perfect fixed_timeout heartbeat", "no Suspect"),
    ],
    "Only this run hides it: the client's next request is answered.": [
        ("chain_replication", "no Written"),
    ],
    "A process may leave the critical section without saying so.": [
        ("central_mutex lamport_mutex maekawa_mutex ricart_agrawala token_mutex", "no Left"),
    ],
    "A client need not report a lock that it gives back, which is all that this run has.": [
        ("lock_service", "no Lost"),
    ],
    "It shows a replica's work, which is judged by the results that clients receive.": [
        (BFT, "Executed.n, Executed.result"),
        ("state_machine universal_construction", "no Executed, Executed.number"),
    ],
    "It is a notice, about which the page promises nothing.": [
        ("chord", "no Joined"),
        ("group_membership virtual_synchrony", "no Excluded, no Leader, Leader.who"),
        ("lease_service", "no Lost, Lost.epoch"),
        ("mongo_reconfig", "no Elected, Elected.term"),
        ("raft_joint", "no MembersChanged"),
        ("raft_snapshots", "no Compacted"),
    ],
    "Properties say when it is wrong, but no goal waits for it.": [
        (f"{COMMITS} two_phase_commit", "no Granted"),
        ("bayou", "no Shown"),
        ("mixture", "no Balance"),
        ("nakamoto", "no Accepted"),
        ("raft raft_snapshots", "no Confirmed"),
    ],
    "A crash may come between the write to disk and the output, which is then never made.": [
        ("gossip", "no Heard"),
    ],
    "The model gives up the goal that requests are answered.": [
        ("pbft_tentative", "no Executed, no Returned"),
    ],
    "The broadcast has one value, so a second delivery repeats a decision.": [
        ("bracha_broadcast", "two Delivered"),
    ],
}
"""The protocols and mistakes that no property notices, by reason."""


def list_excused(name: str) -> set[str]:
    short = name.partition("/")[2]
    rows = (row for each in UNJUDGED.values() for row in each)
    own = {m for names, mistakes in rows if short in names.split() for m in mistakes.split(", ")}
    return own | {f"two {kind}" for kinds in REPEATABLE.values() for kind in kinds.split()}


@pytest.mark.parametrize("name", PROTOCOLS)
def test_a_property_notices_each_omitted_doubled_or_altered_output(name: str) -> None:
    assert list_unnoticed(name) - list_excused(name) == set(), (
        "no property notices these wrong outputs; add one with `sees=[outputs(...)]`. Only if none "
        "should, list the output in REPEATABLE if it may come twice, or else in UNJUDGED, which "
        "may have the reason already for a similar protocol"
    )


def transact(client: str, *operations: str) -> list[str]:
    return [line for each in operations for line in (f"ask {client} {each}", "run fifo 2")]


def read_as_50(client: str, reply: str) -> list[str]:
    return [f"ask {client} Read key=x", "run fifo 1", f"edit {reply} value=50", "run fifo 1"]


DEPOSIT = transact("t1", "Write key=x value=60", "Commit")


@pytest.mark.parametrize("name", [name for name in PROTOCOLS if name.startswith("transactions/")])
@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ([*DEPOSIT, *read_as_50("t2", "m6"), *transact("t2", "Commit")], "version of x is 60"),
        ([*DEPOSIT[:2], *read_as_50("t1", "m4")], "after writing x=60"),
        ([*DEPOSIT[:2], "ask t2 Read key=x", "forge ReadOk db>t2 seq=1 key=x value=60",
          "deliver ReadOk *"], "which no transaction has committed"),
        ([*DEPOSIT[:3], "forge CommitOk db>t1 seq=2", "deliver CommitOk *"], "not those"),
        ([DEPOSIT[0], "edit m1 value=6", *DEPOSIT[1:]], "not those in the log"),
        ([*DEPOSIT[:3], "forge Abort db>t1 seq=2 reason=no", "deliver Abort *", "finish"],
         "did not commit"),
    ],
    ids=["stale", "own write", "dirty", "lost commit", "lost write", "false abort"],
)  # fmt: skip
def test_a_transaction_with_a_plausible_but_wrong_result_is_noticed(name, lines, why) -> None:
    broken = {b.property: b.why for b in played(name, *lines).state.broken}
    assert why in broken["results_correct"]
