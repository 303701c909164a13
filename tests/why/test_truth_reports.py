"""What `why` says about the counterexamples that `search` and `fuzz` print is true of the run that
they save, and its numbers are those of the printed trace and of `play`.
"""

import json
import re
import shlex

import pytest

from playground.catalog import scenario
from playground.catalog.catalog import load, names
from playground.cli.run import run
from playground.session.playback.playback import Playback
from playground.why import explain
from tests.checking.search.known_bugs import ROWS
from tests.why.claims import list_false_claims

BUGS = [(name, bug) for name in names() for bug in load(name).bugs]

OUT_OF_REACH = {
    "available/causal_store": "applies_on_receipt",
    "blockchain/tendermint": "no_validation",
    "byzantine/hotstuff": "vote_twice no_or",
    "byzantine/pbft": "no_certificates hasty",
    "byzantine/pbft_tentative": "few_answers reads_at_once",
    "commit/three_phase_commit": "skips_phase commits_on_return never_away restarts_timeout",
    "commit/two_phase_commit": "reader_testifies",
    "consensus/paxos": "no_log_round pick_frequent second_command",
    "consensus/synod_ofcons": "literal",
    "leases/fencing": "no_gate",
    "leases/lease_service": "same_life",
    "leases/redlock": "immediate_restart",
    "registers/abd_atomic": "forgets_time",
    "registers/abd_mwmr": "forgets_time no_write_back",
    "registers/abd_regular": "takes_any_answer forgets_time",
    "replication/master_lease": "term_from_receipt",
    "replication/megastore": "skip_invalidation",
    "replication/multi_paxos": "forgotten_votes",
    "replication/raft": "forget_vote obeys_old_leader",
    "replication/reconfiguration": "wide_window",
    "replication/viewstamped_replication": "diskless",
}
"""The bugs of each protocol that neither the sweep's search nor its fuzzer finds. For the searches
that do, see docs/bugs.md.
"""

UNREACHED = {(name, bug) for name, bugs in OUT_OF_REACH.items() for bug in bugs.split()}

SWEEP_STATES = 3000


@pytest.fixture
def call(capfd):
    def call_command(*words):
        status = run([str(word) for word in words])
        printed = capfd.readouterr()
        assert status in (0, 1), printed.err
        return printed.out

    return call_command


def check_report(call, path, *command):
    """Check the counterexample of a command. Return whether there is one to explain."""
    printed = call(*command, "--save", path)
    if not path.exists():
        return False
    playback = Playback(scenario.load(path))
    for _ in playback.play():
        pass
    session = playback.session
    name = command[command.index("--property") + 1]
    if not (found := explain(session, name)):
        assert "This schedule" not in printed and "no faults" not in printed
        return False
    assert list_false_claims(session, found) == []
    saved = json.loads(call("why", path, "--property", name, "--json"))["why"]
    assert saved | {"lines": []} == json.loads(json.dumps(found.to_json() | {"lines": []}))
    causes = found.lines[len(found.rows()) - len(found.rows(verdict=False)) :]
    assert squeeze("".join(causes)) in squeeze(printed)
    events = json.loads(call("play", path, "--json"))["events"]
    for step in found.steps:
        assert_same_event(printed, events[step - 1], next(session.past(range(step, step + 1))))
    return True


def squeeze(text):
    """Remove the white space, since lines are wrapped for the terminal."""
    return "".join(text.split())


def read_trace(printed):
    """Return the rows of a printed trace by their numbers. A stuck start has none."""
    numbered = (re.match(r"[ !✗✓]([ \d]{3}) (.*)", line) for line in printed.splitlines())
    return {int(each[1]): each[2] for each in numbered if each and each[1].strip()}


def assert_same_event(printed, played, record):
    """Assert that `play` and the printed trace give a step the number that it has in a session."""
    assert (played["n"], played["action"], played["id"]) == (record.number, record.verb, record.id)
    rows = read_trace(printed)
    if rows and record.number >= min(rows):  # else the search began after it
        assert {record.id, record.pid} - {None} <= {*re.findall(r"[\w']+", rows[record.number])}


def spell_search(name, bug):
    protocol = load(name)
    known = protocol.bugs[bug]
    return shlex.split(known.command(name, protocol.property(known.breaks[0]).name))[1:]


def spell_fuzz(name, bug):
    protocol = load(name)
    settings = shlex.split(f"--set bug={bug} {protocol.find_mask({'bug': bug}).spell()}")
    broken = protocol.property(protocol.bugs[bug].breaks[0]).name
    budget = "--steps", "3000", "--time", "150", "--seed", "1", "--jobs", "1"
    return ["fuzz", name, *settings, "--property", broken, *budget]


def test_the_rows_of_a_trace_are_recognised(call):
    """Otherwise `assert_same_event` would compare nothing with the trace."""
    assert read_trace(call(*spell_search("registers/abd_regular", "memory_only")))


@pytest.mark.parametrize(
    ("name", "bug"),
    [
        ("consensus/paxos", "reply_before_log"),  # a crash in the middle of a step
        ("consensus/synod_ofcons", "forgotten_ballot"),  # lost state
        ("registers/abd_regular", "memory_only"),  # replies
        ("synchronous/sm", "counts_again"),  # forgeries, in rounds
        ("timing/cristian", "ignores_drift"),  # clocks
        ("replication/chain_replication", "no_resend"),  # FIFO links
    ],
)
def test_search_explains_its_counterexample_truthfully(call, tmp_path, name, bug):
    assert check_report(call, tmp_path / "run.toml", *spell_search(name, bug), "--time", "150")


@pytest.mark.parametrize(
    ("name", "bug"), [("consensus/paxos", "count_twice"), ("broadcast/cbcast", "takes_newer")]
)
def test_fuzz_explains_its_counterexample_truthfully(call, tmp_path, name, bug):
    assert check_report(call, tmp_path / "run.toml", *spell_fuzz(name, bug))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "bug"), BUGS)
def test_each_known_bug_is_explained_truthfully_wherever_it_is_found(call, tmp_path, name, bug):
    search = *spell_search(name, bug), "--states", SWEEP_STATES, "--time", "150"
    found = [
        check_report(call, tmp_path / "search.toml", *search),
        check_report(call, tmp_path / "fuzz.toml", *spell_fuzz(name, bug)),
    ]
    if not any(found):
        assert (name, bug) in UNREACHED, "neither finds and explains the bug any longer"
        pytest.skip("the bug is known to be out of this budget's reach")


def test_no_bug_is_excused_that_the_search_finds_within_its_budget():
    assert UNREACHED.issubset(BUGS)
    for row in (row for row in ROWS if (row.protocol, row.bug) in UNREACHED):
        protocol = load(row.protocol)
        if row.property == protocol.property(protocol.bugs[row.bug].breaks[0]).name:
            assert row.states > SWEEP_STATES, row
