"""Properties fail when a promise is broken, and documented limits are not reported as bugs."""

import tomllib
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.catalog import load, names
from playground.session.verdicts import bugs, is_guaranteed
from tests.helpers import played

RUNS = tomllib.loads(Path(__file__).with_name("failing_runs.toml").read_text("utf-8"))["run"]

LOST = "ask p1 Broadcast m=a; drop *"
WITHDRAW = "ask atm Withdraw amount=300"
ELECTED = "ask p1 Elect; finish"

SHORT_RUNS = [
    ("atm_bank", "no_free_cash", "violated", f"{WITHDRAW}; edit m1 amount=1; finish"),
    ("atm_bank", "settled_is_paid", "violated", f"{WITHDRAW}; edit m1 amount=900; finish"),
    ("atm_bank", "paid", "blocked", f"{WITHDRAW}; finish; crash bank; {WITHDRAW}"),
    ("best_effort_broadcast", "validity", "blocked", LOST),
    ("fbcast", "validity", "blocked", LOST),
    ("cbcast", "validity", "blocked", LOST),
    ("bully", "elected", "blocked", f"{ELECTED}; forge Coordinator p1>p3; finish"),
    ("ring_lcr", "highest_wins", "violated", "forge Election p3>p1 number=1; finish"),
    ("ring_lcr", "elected", "blocked", "forge Leader p3>p1 pid=p2; forge Leader p1>p2 pid=p1"),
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
    verdicts = played(run["protocol"], *run["do"]).verdicts()
    assert {name: verdicts[name] for name in run["verdicts"]} == run["verdicts"]


@cache
def failing_in_scripts() -> dict[str, set[str]]:
    """Return the properties that a scenario or a run above expects to fail, by protocol."""
    tables = [(run["protocol"], run["verdicts"]) for run in RUNS]
    tables += [(protocol, {name: verdict}) for protocol, name, verdict, _ in SHORT_RUNS]
    for path in scenarios.files().values():
        file = tomllib.loads(path.read_text("utf-8"))
        expected = [file.get("end", {}), *(step.get("expect", {}) for step in file.get("step", []))]
        tables += [(file["protocol"], table) for table in expected]
    found = defaultdict(set)
    for protocol, table in tables:
        found[protocol.split("/")[-1]] |= {k.lower() for k, v in table.items() if v in FAILURES}
    return found


@pytest.mark.parametrize("name", names())
def test_every_property_fails_in_some_test(name):
    """A property that cannot fail promises nothing. Add a known bug, or a run to RUNS."""
    protocol = load(name)
    failing = {broken.lower() for bug in protocol.bugs.values() for broken in bug.breaks}
    failing |= failing_in_scripts()[name.split("/")[-1]]
    known = {p.name: {*map(str.lower, (p.name, *p.ids))} for p in protocol.properties}
    assert [p for p, aliases in known.items() if not aliases & failing] == []
