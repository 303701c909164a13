"""Properties fail when a promise is broken, and documented limits are not reported as bugs."""

import dataclasses
import re
import tomllib
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.catalog import load, names
from playground.core import World
from playground.core.effects import observe
from playground.notation.value_parser import parse_value
from playground.protocol import Event, Input, Output
from playground.protocol.consensus import Decided
from playground.protocol.events import Emit, Send
from playground.protocol.groups import Installed
from playground.protocol.logs import Committed, Confirmed
from playground.protocol.observations import NodeStep
from playground.protocol.services import Returned
from playground.protocol.typed_values import fields_of
from playground.session.session import Session
from playground.session.verdicts import bugs, is_guaranteed
from playground.values import replace
from protocols.byzantine.pbft import Executed
from protocols.timing._clock_reading import Synchronized
from tests.helpers import played
from tests.protocols.wrong_results import list_noticing

RUNS = tomllib.loads(Path(__file__).with_name("failing_runs.toml").read_text("utf-8"))["run"]

RAFT_VARIANTS = ("raft_joint", "raft_lease", "raft_snapshots")
TIMED_DETECTORS = ("eventually_perfect", "fixed_timeout", "heartbeat", "ping_ack")

LOST = "ask p1 Broadcast m=a; drop *"
WITHDRAW = "ask atm Withdraw amount=300"
SKIPPED_MEMBER = (
    "ask n5 Join; finish; ask n18 Lookup key=4; forge Found n0>n18 key=4 node=n18; deliver Found *"
)
ABORTED_READ = "ask t1 Read key=x; forge Abort db>t1 seq=1 reason=no; deliver Abort *"
ELECTED = "ask p1 Elect; finish"

SHORT_RUNS = [
    ("atm_bank", "no_free_cash", "violated", f"{WITHDRAW}; edit m1 amount=1; finish"),
    ("atm_bank", "settled_is_paid", "violated", f"{WITHDRAW}; edit m1 amount=900; finish"),
    ("atm_bank", "paid", "blocked", f"{WITHDRAW}; finish; crash bank; {WITHDRAW}"),
    ("chord", "lookups_correct", "violated", SKIPPED_MEMBER),
    ("snapshot_isolation", "readers_commit", "violated", ABORTED_READ),
    ("best_effort_broadcast", "validity", "blocked", LOST),
    ("fbcast", "validity", "blocked", LOST),
    ("cbcast", "validity", "blocked", LOST),
    ("bully", "elected", "blocked", f"{ELECTED}; forge Coordinator p1>p3; finish"),
    ("ring_lcr", "highest_wins", "violated", "forge Election p3>p1 number=1; finish"),
    (
        "ring_lcr",
        "elected",
        "blocked",
        "ask p1 Elect; forge Leader p3>p1 pid=p2; forge Leader p1>p2 pid=p1",
    ),
]

FAILURES = ("violated", "blocked", "livelock")


@pytest.mark.parametrize(("protocol", "name", "verdict", "script"), SHORT_RUNS)
def test_a_broken_promise_is_noticed(protocol, name, verdict, script):
    assert played(protocol, *script.split("; ")).verdicts()[name] == verdict


@pytest.mark.parametrize(
    ("protocol", "setup", "name", "script"),
    [
        (
            "c_from_bg",
            {"bg": "synchronous/sm", "m": 2},
            "unanimity",
            "crash p1; crash p2; ask p3 Propose value=ATTACK; ask p4 Propose value=ATTACK",
        ),
        (
            "bg_from_c",
            {"subordinates_only": True},
            "validity",
            "crash p4; ask p1 Command value=ATTACK",
        ),
        (
            "consensus_from_abcast",
            {"uniform": False},
            "agreement",
            "ask p1 Propose value=A; crash p1; ask p2 NewView members=(p2,p3); "
            "deliver Flush p2>p3; finish; ask p2 Propose value=B",
        ),
    ],
)
def test_a_documented_limit_is_not_a_bug(protocol, setup, name, script):
    run = played(protocol, *script.split("; "), "finish", setup=setup)
    assert (run.verdicts()[name], bugs(run.state, run.properties)) == ("violated", [])


@pytest.mark.parametrize(
    ("protocol", "goal", "script"),
    [
        ("rowaa", "unanimous", "ask c2 Write value=B; ask c1 Write value=A; deliver RWRITE c1>S2"),
        ("recovery_notice", "completeness", "crash p1"),
    ],
)
def test_a_goal_that_the_page_excludes_is_not_promised(protocol, goal, script):
    run = played(protocol, *script.split("; "), "finish")
    assert (run.verdicts()[goal], run.outside()) == ("blocked", [])
    assert not is_guaranteed(run.world.rules.model, load(protocol).property(goal))


@pytest.mark.parametrize("run", RUNS, ids=lambda run: "-".join([run["protocol"], *run["verdicts"]]))
def test_a_property_fails_in_a_run_that_breaks_it(run):
    verdicts = played(run["protocol"], *run["do"], setup=run.get("setup", {})).verdicts()
    assert {name: verdicts[name] for name in run["verdicts"]} == run["verdicts"], (
        "the run ends with other verdicts; correct it in tests/protocols/failing_runs.toml"
    )


GAP = "p1 Committed(2, -)"
TWO_LEADERS = "; ".join(f"{p}.term=1; {p}.voted_for={p}; {p}.state=leader" for p in ("p1", "p2"))
FORKED_LOGS = "p1.log={1: (1, A)}; p2.log={1: (1, B)}"
TWO_COMMANDS = "p1 Committed(1, A); p2 Committed(1, B)"
STALE_READ = "p1 Committed(1, -); p2 Confirm(1); p2 Confirmed(1, 0)"
WRONG_RESULT = "c1 Call(read, -); c1 Returned(99)"
EXECUTED_TWICE = "r1 Executed(1, d, -); r1 Executed(2, d, -)"
TWO_CERTIFICATES = "r1 Commit(0, 1, d); r2 Commit(0, 1, e)"
EARLY_GRANT = "p2 Voted(yes); p2 Granted(T2)"
TWO_DECISIONS = "p1 Decided(A); p1 Decided(B)"
OUT_OF_ORDER = "Transaction(2, 1, A), Transaction(1, 1, B)"
SPLIT = "p2 Decided(ATTACK); p3 Decided(RETREAT)"
ALL_ATTACK = "; ".join(f"ask p{n} Propose value=ATTACK" for n in range(1, 5))

OUTPUTS = {c.__name__: c for c in (Committed, Confirmed, Decided, Executed, Installed, Returned)}
OUTPUTS["Synchronized"] = Synchronized

MISTAKES = [
    ("hotstuff_chained", "linearizable", WRONG_RESULT),
    ("pbft", "linearizable", WRONG_RESULT),
    ("pbft_mac", "linearizable", WRONG_RESULT),
    ("pbft_mac", "one_certificate", TWO_CERTIFICATES),
    ("pbft_mac", "exactly_once", EXECUTED_TWICE),
    ("pbft_tentative", "one_certificate", TWO_CERTIFICATES),
    ("pbft_tentative", "exactly_once", EXECUTED_TWICE),
    ("pbft_tentative", "one_order", "r1 Executed(1, d, -); r2 Executed(1, e, -)"),
    ("paxos_commit", "isolation", EARLY_GRANT),
    ("three_phase_commit", "isolation", EARLY_GRANT),
    ("tree_commit", "isolation", EARLY_GRANT),
    ("omega_consensus", "one_value_per_ballot", "p1 Impose(1, A); p1 Impose(1, B)"),
    ("eventually_perfect", "freshness", "p1.last={p2: (0, 2)}; p1.last={p2: (0, 1)}"),
    ("fixed_timeout", "freshness", "p1.last={p2: (0, 2)}; p1.last={p2: (0, 1)}"),
    ("ping_ack", "freshness", "p1.last={p2: (0, 2)}; p1.last={p2: (0, 1)}"),
    ("virtual_synchrony", "self_inclusion", "p1 Installed(2, (p2, p3))"),
    ("ben_or", "irrevocable", TWO_DECISIONS),
    ("ben_or", "unanimous_at_once", "p1.r=2"),
    ("atm_bank", "balanced", "bank.balance=1"),
    ("group_membership", "removed_for_cause", "p1 Installed(2, (p1, p2))"),
    ("virtual_synchrony", "removed_for_cause", "p1 Installed(2, (p1, p2))"),
    ("early_stopping", "irrevocable", TWO_DECISIONS),
    ("flood_set", "irrevocable", TWO_DECISIONS),
    *((name, "round_bound", "p1.W={A}; p1.r=9") for name in ("early_stopping", "flood_set")),
    *((name, "round_bound", "l1.r=9") for name in ("om", "sm")),
    ("lockstep_rounds", "heard_was_sent", "p1 Heard(2, {p2})"),
    ("cristian", "precise", "c1 Synchronized(0, 99)"),
    ("ntp", "precise", "c1.xmt=0; s Reply(0, 0, 0); c1 Synchronized(0, 99)"),
    ("master_lease", "no_gaps", GAP),
    ("primary_backup", "no_gaps", GAP),
    ("reconfiguration", "no_gaps", GAP),
    ("viewstamped_replication", "no_gaps", GAP),
    *((name, "no_gaps", GAP) for name in ("raft", *RAFT_VARIANTS)),
    *((name, "one_leader_per_term", TWO_LEADERS) for name in RAFT_VARIANTS),
    *((name, "log_matching", FORKED_LOGS) for name in RAFT_VARIANTS),
    ("raft_joint", "same_log", TWO_COMMANDS),
    ("raft_lease", "same_log", TWO_COMMANDS),
    ("raft_joint", "validity", "p1 Committed(1, A)"),
    ("raft_joint", "fresh", STALE_READ),
    ("raft_snapshots", "fresh", STALE_READ),
    ("zab", "global_order", f"p1.history=({OUT_OF_ORDER}); p1.delivered=2"),
    ("bg_from_c", "agreement", SPLIT),
    ("bg_from_ic", "agreement", SPLIT),
    ("c_from_ic", "agreement", SPLIT),
    ("c_from_bg", "unanimity", f"{ALL_ATTACK}; p1 Decided(RETREAT)"),
]
"""Properties that no short run of the correct code breaks, and what faulty code would have to do:
take an input, send a message, give an output, or set a field.
"""


def make_mistake(run: Session, world: World, mistake: str) -> World:
    """Return the world after a step in which a node does this, whatever its handlers say."""
    pid, field, value = re.fullmatch(r"(\w+)(?:\.(\w+)=| )(.*)", mistake).groups()
    node, classes = world.nodes[pid], {**OUTPUTS, **run.protocol.classes}
    step = NodeStep(pid, None, node, node, ())
    if field:
        held = parse_value(value, fields_of(type(node))[field], classes)
        step = replace(step, after=dataclasses.replace(node, **{field: held}))
    elif isinstance(event := parse_value(value, Event, classes), Input):
        step = replace(step, event=event)
    else:
        effect = Emit(event) if isinstance(event, Output) else Send(pid, event)
        step = replace(step, effects=(effect,))
    return replace(world, nodes=world.nodes | {pid: step.after}, ghosts=observe(world, [step]))


@pytest.mark.parametrize(("protocol", "name", "mistakes"), MISTAKES)
def test_a_property_notices_a_mistake_of_the_code(protocol, name, mistakes):
    lines = mistakes.split("; ")
    run = played(protocol, *(line for line in lines if line.startswith("ask ")))
    p, worlds = run.protocol.property(name), [run.world] * 2
    systems = 2 if p.kind == "between" else 1
    assert p(*worlds[-systems:])
    for line in lines[run.state.step :]:
        worlds.append(make_mistake(run, worlds[-1], line))
    assert not p(*worlds[-systems:])


UNMET_GOALS = [
    *((name, "completeness", "crash p1") for name in TIMED_DETECTORS),
    ("ping_ack", "eventual_accuracy", "cut {p1} | {p2,p3}; run live 100"),
    ("ping_ack", "acquaintance", "crash p1; recover p1"),
    *((name, "synchronized", "crash s; ask c1 Sync; run fifo 9") for name in ("cristian", "ntp")),
    ("chord", "fingers_correct", "ask n5 Join; finish"),
    ("om", "decided", "ask c Command value=ATTACK; tick"),
    ("sm", "decided", "ask c Command value=ATTACK; tick"),
    ("bg_from_c", "decided", "ask p1 Command value=ATTACK; tick"),
    ("c_from_ic", "decided", f"{ALL_ATTACK}; tick"),
    ("ic_from_c", "learned", f"{ALL_ATTACK}; tick"),
]
"""Goals that no short run blocks, and a run in which they do not hold yet."""


@pytest.mark.parametrize(("protocol", "name", "script"), UNMET_GOALS)
def test_a_goal_is_not_reached_too_early(protocol, name, script):
    run = played(protocol, *script.split("; "))
    assert not run.protocol.property(name)(run.world)


DETECTORS = ["heartbeat", "ping_ack", "eventually_perfect", "fixed_timeout"]
DETECTORS += ["omega", "recovery_notice", "scripted"]

COUNTING_CLIENTS = ["abd_regular", "abd_atomic", "abd_mwmr", "weighted_voting", "rowaa", "fencing"]
COUNTING_CLIENTS += ["redlock", "lock_service", "megastore"]

PLANTED = [
    ("dynamo", "siblings_returned"),
    *(("megastore", name) for name in ("promises_kept", "ballots_prepared")),
    *(("megastore", name) for name in ("votes_counted", "valid_with_lock", "expiry_invalidates")),
    *(("megastore", name) for name in ("late_replies_ignored", "validations_current")),
    ("megastore", "numbers_kept"),
    *((name, "restarts_counted") for name in COUNTING_CLIENTS),
    ("bayou", "bookings_kept"),
    ("bayou", "served_at_once"),
    ("crdt", "served_at_once"),
    ("rowaa", "conflicts_marked"),
    ("mixture", "deposited_at_once"),
    ("bully", "never_stalls"),
    ("bully", "takes_over"),
    ("ring_lcr", "announcement_ends"),
    ("chandy_lamport", "records_current"),
    ("fixed_timeout", "misses_counted"),
    *((name, "outputs_faithful") for name in DETECTORS),
    *((name, "restarts_counted") for name in DETECTORS),
    ("eventually_perfect", "timeouts_grow"),
    ("omega", "timeouts_grow"),
    ("recovery_notice", "notices_spread"),
    ("lease_service", "acquired_is_held"),
    *((f"{name}_mutex", "outputs_faithful") for name in ("central", "lamport", "maekawa", "token")),
    *((name, "outputs_faithful") for name in ("ricart_agrawala", "lock_service", "redlock")),
    ("lamport_mutex", "in_causal_order"),
    ("lock_service", "tokens_grow"),
    ("lock_service", "sessions_follow_renewals"),
    ("redlock", "validity_bounded"),
    ("primary_backup", "lease_exclusive"),
    ("register_channel", "written_delivered"),
    *(("weighted_voting", name) for name in ("answered_once", "quorum_suffices")),
    *(("weighted_voting", name) for name in ("same_value", "written_is_stored")),
]
"""Properties that a wrong subclass violates in the protocol's own tests, or `test_counters.py`."""


def test_each_planted_property_is_named_in_a_test_of_its_protocol():
    others = {*Path(__file__).parent.glob("test_*.py")} - {Path(__file__)}
    tests = [path.read_text("utf-8") for path in others]
    for protocol, name in PLANTED:
        assert any(protocol in test and name in test for test in tests), (
            f"no test plants a mistake that {name} of {protocol} notices; write one with "
            f"`list_failures` in test_{protocol}.py"
        )


@cache
def failing_in_scripts() -> dict[str, set[str]]:
    """Return the properties that a scenario or a run above expects to fail, by protocol."""
    tables = [(run["protocol"], run["verdicts"]) for run in RUNS]
    tables += [(protocol, {name: verdict}) for protocol, name, verdict, _ in SHORT_RUNS]
    tables += [(protocol, {name: "violated"}) for protocol, name, _ in MISTAKES + UNMET_GOALS]
    tables += [(protocol, {name: "violated"}) for protocol, name in PLANTED]
    for path in scenarios.files().values():
        file = tomllib.loads(path.read_text("utf-8"))
        expected = [file.get("end", {}), *(step.get("expect", {}) for step in file.get("step", []))]
        tables += [(file["protocol"], table) for table in expected]
    found = defaultdict(set)
    for protocol, table in tables:
        found[protocol.split("/")[-1]] |= {k.lower() for k, v in table.items() if v in FAILURES}
    return found


RESULT_CHECKS = {"results_correct", "true_results", "lookups_valid", "calendars_valid"}
RESULT_CHECKS |= {"reads_valid", "results_valid"}


@pytest.mark.parametrize("name", names())
def test_every_property_fails_in_some_test(name):
    """A property that cannot fail promises nothing."""
    protocol = load(name)
    failing = {broken.lower() for bug in protocol.bugs.values() for broken in bug.breaks}
    failing |= failing_in_scripts()[name.split("/")[-1]]
    failing |= (
        list_noticing(name) if RESULT_CHECKS & {p.name for p in protocol.properties} else set()
    )
    known = {p.name: {*map(str.lower, (p.name, *p.ids))} for p in protocol.properties}
    unbroken = [p for p, aliases in known.items() if not aliases & failing]
    assert not unbroken, (
        f"no test makes {', '.join(unbroken)} fail; add a known bug, a run to "
        "tests/protocols/failing_runs.toml, or a test with a planted mistake and a row in PLANTED"
    )
