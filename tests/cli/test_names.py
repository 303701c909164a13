"""Every command that takes a name resolves it, and says what it took."""

from pathlib import Path

import pytest

from playground.catalog import scenarios
from tests.cli.running import Cli
from tests.not_included import PAXOS_VARIANT


@pytest.mark.parametrize(
    ("line", "name"),
    [
        ("2pc", "commit/two_phase_commit"),
        ("two phase commit --set participants=2", "commit/two_phase_commit"),
        ("play dueling-leaders --until 1", "consensus/px_duel"),
        ("play two phase commit --until 1", "commit/tpc_happy"),
        ("play paxos --until 1", "consensus/px_happy"),
        ("explain ZooKeeper", "replication/zab"),
        ("simulate 2PC --runs 1", "commit/two_phase_commit"),
        ("search beb --timers 0", "broadcast/best_effort_broadcast"),
        ("fuzz 2pc --steps 20 --jobs 1", "commit/two_phase_commit"),
        ("compare 2pc vs paxos", "compare/coordinator_dies"),
        ("export Dueling_Leaders --to text --until 1", "consensus/px_duel"),
        ("why 2pc blocking", "commit/tpc_block"),
        ("check CAP", "courses/cap"),
    ],
)
def test_a_command_says_what_an_inexact_name_means(cli: Cli, line: str, name: str) -> None:
    ran = cli(*line.split())
    assert ran.status == 0 and ran.out
    assert ran.err.startswith("playground: taking ") and ran.err.endswith(f" {name}\n")


def test_compare_resolves_the_protocols_of_a_script(cli: Cli, tmp_path: Path) -> None:
    (script := tmp_path / "script").write_text("crash p1\n")
    ran = cli("compare", "2pc", "3pc", "--script", script)
    assert ran.status == 0 and "commit/two_phase_commit, commit/three_phase_commit" in ran.out


def test_several_names_stay_apart_and_json_has_the_exact_ones(cli: Cli) -> None:
    results = cli("play", "2pc", "3pc", "--json", "--until", "1").json["results"]
    assert [each["scenario"] for each in results] == ["commit/tpc_happy", "commit/3pc_happy"]


@pytest.mark.parametrize("line", ["ring", "explain ring", "play ring"])
def test_an_ambiguous_name_lists_its_candidates(cli: Cli, line: str) -> None:
    ran = cli(*line.split())
    assert (ran.status, ran.out) == (2, "")
    assert "'ring' fits" in ran.err and "\n  coordination/" in ran.err


def test_names_stay_exact_in_files_and_for_grade(cli: Cli, tmp_path: Path) -> None:
    (lesson := tmp_path / "a.toml").write_text('title = "A"\nprotocol = "2pc"\n')
    assert "unknown protocol '2pc'" in cli("play", lesson).err
    ran = cli("grade", "--challenge", "ONE-FORGED-YES", lesson)
    assert ran.status == 2 and "unknown scenario" in ran.err


def test_a_new_scenario_records_the_exact_name(cli: Cli, tmp_path: Path) -> None:
    cli("new", "scenario", tmp_path / "mine", "--of", "2pc")
    assert 'protocol = "commit/two_phase_commit"' in (tmp_path / "mine.toml").read_text()


def test_list_counts_lessons_unless_asked_for_all(cli: Cli) -> None:
    folded, whole = cli("list").out, cli("list", "--all").out
    assert "px_duel" not in folded and " lessons)" in folded
    assert len(folded.splitlines()) < len(whole.splitlines()) / 3
    assert {*scenarios.names()} <= {*whole.split()}


def test_a_filter_lists_a_protocol_above_its_normal_case_and_challenges(cli: Cli) -> None:
    names = [row.split()[0] for row in cli("list", "two", "phase", "commit").out.splitlines()]
    assert names[:2] == ["commit/two_phase_commit", "commit/tpc_happy"]
    assert "challenges/out_of_patience" in names and "replication/raft" not in names


def test_a_filter_keeps_the_keys_of_the_json(cli: Cli) -> None:
    found = cli("list", "zookeeper", "--json").json
    assert found.keys() == cli("list", "--json").json.keys()
    assert [row["name"] for row in found["protocols"]] == ["replication/zab"]


def test_a_filter_without_matches_suggests_a_name(cli: Cli) -> None:
    ran = cli("list", "zookeper")
    assert ran.status == 2 and "did you mean ZooKeeper?" in ran.err


@pytest.mark.parametrize("command", ["list", "play", "explain", "search", "fuzz", "why", "compare"])
def test_every_command_says_that_a_protocol_is_not_included(cli: Cli, command: str) -> None:
    ran = cli(command, PAXOS_VARIANT)
    assert ran.status == 2 and not ran.out and f"{PAXOS_VARIANT} is not included" in ran.err


def test_the_first_word_of_a_name_without_quotes_does_not_stand_for_all_of_it(cli: Cli) -> None:
    assert f"{PAXOS_VARIANT} is not included" in cli("play", *PAXOS_VARIANT.split()).err
    assert "unknown protocol 'Weighted Paxos'" in cli("explain", "Weighted", "Paxos").err


def test_a_list_says_if_its_matches_are_not_what_was_named(cli: Cli) -> None:
    assert "DynamoDB is not included" in cli("list", "DynamoDB").err
    assert "nothing is called 'paxos disk'" in cli("list", "paxos", "disk").err
    assert not cli("list", "two", "phase", "commit").err


def test_the_short_name_of_a_course_is_exact_where_only_a_course_fits(cli: Cli) -> None:
    ran = cli("course", "cap", "--text")
    assert ran.out and (ran.status, ran.err) == (0, "")


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("2pc", "commit/two_phase_commit"),
        ("Two Phase Commit", "commit/two_phase_commit"),
        ("Paxos", "consensus/paxos"),
        ("byzantine generals", "synchronous/om"),
    ],
)
def test_an_alias_in_a_file_leads_to_its_protocol(
    cli: Cli, tmp_path: Path, name: str, meant: str
) -> None:
    (lesson := tmp_path / "a.toml").write_text(f'title = "A"\nprotocol = "{name}"\n')
    assert f"unknown protocol {name!r}; did you mean {meant}?" in cli("check", lesson).err
