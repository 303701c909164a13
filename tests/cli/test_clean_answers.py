"""A clean answer has four parts, and its details follow on request."""

import shlex

import pytest

from tests.cli.running import Cli, Ran

COMMIT = "two_phase_commit --set participants=1"
GOAL = f"search {COMMIT} --property decided --crashes 1"
SPLIT = "--way 'p1 decided commit and p2 decided abort'"


@pytest.fixture
def terminal(cli: Cli, monkeypatch: pytest.MonkeyPatch) -> Cli:
    for name, value in {"COLUMNS": "80", "NO_COLOR": "1", "TERM": "xterm"}.items():
        monkeypatch.setenv(name, value)

    def run(*arguments: str) -> Ran:
        monkeypatch.setattr("sys.stdout.isatty", lambda: True)
        return cli(*arguments)

    return run


@pytest.mark.parametrize(
    ("command", "following", "status"),
    [
        (GOAL, f"{GOAL} --recoveries 0", 1),
        ("search raft --states 20", "search raft --states 100", 0),
        ("fuzz paxos --steps 100 --seed 3", "fuzz paxos --seed 3 --steps 500", 0),
        (
            f"search three_phase_commit {SPLIT} --drops 1",
            f"search three_phase_commit {SPLIT} --drops 1 --crashes 1",
            1,
        ),
    ],
)
def test_a_terminal_gets_four_parts_and_the_last_works(terminal, command, following, status):
    short = terminal(*shlex.split(command)).out
    _, tried, assumed, last = (row for row in short.splitlines() if not row.startswith(" "))
    assert tried.startswith("Tried: ") and assumed.startswith("Assumed: ")
    assert last.replace(" --time 150", "") == f"Next: playground {following}"  # `cli` adds it
    assert short.count("\n") < 10
    assert terminal(*shlex.split(following)).status == status
    parts, details = terminal(*shlex.split(command), "--details").out.split("\n\n")
    assert parts.replace(" --details", "") == short.strip() and details


@pytest.mark.parametrize(
    ("command", "assumed"),
    [
        (GOAL, "2 nodes; no traitors; crashed nodes recover; --crashes 1"),
        (f"search {COMMIT} --timers 0", "2 nodes; no traitors; --timers 0"),
        (
            f"search {COMMIT} --crashes 1 --recoveries 0",
            "2 nodes; no traitors; crashed nodes stay down; --crashes 1 --recoveries 0",
        ),
        (
            "search sm --set n=3 --corrupt 1",
            "3 nodes; messages arrive on time; no losses or duplicates; --corrupt 1",
        ),
        ("fuzz paxos --set acceptors=2 --property agreement --steps 50", "4 nodes; no traitors"),
        ("search paxos", "5 nodes; no traitors; in random runs, a crashed p1 or p2 recovers"),
    ],
)
def test_it_assumes_only_what_was_held_fixed(cli: Cli, command: str, assumed: str) -> None:
    assert cli(*command.split()).out.splitlines()[2] == f"Assumed: {assumed}."


@pytest.mark.parametrize(
    ("crashes", "is_limited"), [("1", False), ("2", True), ("replica=2", False)]
)
def test_it_says_if_the_models_groups_have_limited_the_crashes(cli, crashes, is_limited):
    report = cli("search", "megastore", "--crashes", crashes, "--states", "20").out
    assert ("no more nodes down at once than the model allows" in report) == is_limited


def test_play_names_what_has_failed_and_counts_what_holds(terminal: Cli) -> None:
    closing = "Termination (decided) not reached.\n  Holds: 6 safety properties.\n"
    assert closing in terminal("play", "tpc_block", "--until", "4").out


def test_an_incomplete_search_names_the_inputs_that_its_later_traitors_allowed(cli):
    ran = cli("search", "pbft", "--corrupt", "1", "--states", "50")
    assert "incomplete search" in ran.out
    assert "with one Call input" in ran.out


def test_maekawa_without_yielding_has_enough_requests_to_deadlock(cli):
    command = ("search", "maekawa_mutex", "--property", "served")
    assert "no violation with two Enter inputs" in cli(*command).out
    assert cli(*command, "--set", "yields=false").status == 1


@pytest.mark.parametrize(
    ("target", "unpromised"),
    [
        ("two_generals", "agreement, which needs reliable links and synchrony"),
        ("maekawa_mutex --set yields=false", "Starvation Freedom (served)"),
    ],
)
def test_it_names_what_is_not_promised_and_the_next_command_shows_it(terminal, target, unpromised):
    *_, named, last = terminal("search", *target.split()).out.splitlines()
    assert named == f"Not promised: {unpromised}."
    assert named in terminal("fuzz", *target.split(), "--steps", "50").out
    shown = terminal(*shlex.split(last.removeprefix("Next: playground")))
    assert shown.status == 1 and "Not a bug" in shown.out


def test_a_search_for_another_property_keeps_to_it(cli):
    ran = cli("search", "two_generals", "--property", "validity", "--timers", "1")
    assert ran.status == 0 and "agreement" not in ran.out


def test_clocks_that_may_err_were_held_fixed(cli):
    ran = cli("search", "truetime", "--states", "20")
    assert "no clock jumps" in ran.out and "clocks change only by jumps after start()" in ran.out


def test_a_failure_owns_up_to_inputs_beyond_the_workload(cli, full_budgets):
    hint = "inputs beyond the workload"
    assert hint in cli("search", "snapshot_isolation", "--property", "serializable").out
    assert hint not in cli("search", "two_generals", "--property", "agreement").out
