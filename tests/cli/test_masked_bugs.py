"""A set-up that masks its known bug says so, with the settings that the bug needs."""

import re
import shlex
import tomllib
import warnings
from pathlib import Path
from typing import Any

import pytest

from playground import testing
from playground.catalog import catalog
from playground.catalog.settings import parse_settings
from playground.text.errors import BadInput
from tests.cli.running import ROOT, Cli
from tests.cli.samples import COMPARISON

MASKED = {
    "causal_store no_session_vt": "clients=1",
    "crdt add_merge": "type=g_counter",
    "crdt no_name": "type=lww_register",
    "dynamo last_writer_wins": "writers=2",
    "rowaa stores_what_comes": "quorum=true",
    "abcast_sequencer one_ack_is_enough": "uniform=true",
    "token_ring_order trusts_itself": "uniform=true",
    "bracha_broadcast majorities": "n=5",
    "three_phase_commit restarts_timeout": "participants=4",
    "two_phase_commit coop_guess": "cooperative=true",
    "two_phase_commit eager_prepare": "presume=commit",
    "two_phase_commit reader_testifies": "cooperative=true",
    "two_phase_commit collects_unlogged": "presume=commit",
    "synod_ofcons ids_from_zero": "skip_first_read=true",
    "synod_ofcons forgotten_ballot": "skip_first_read=true",
    "anonymous_ring named": "coins=false",
    "fencing no_gate": "policy=kill",
    "lease_service full_term": "rho=0.5",
    "register_channel forgetful": "kind=regular",
    "shared_registers hasty": "kind=regular",
    "primary_backup any_epoch": "detector=detectors/scripted",
    "primary_backup go_on_alone": "n=2 lease=20",
    "raft count_old_terms": "noop=false",
    "raft change_before_commit": "n=4",
    "raft_lease full_timeout": "rho=0.5",
    "chord published_join": "joining=(7,9)",
    "early_stopping nothing_new": "rule=nonuniform",
    "early_stopping falls_silent": "rule=nonuniform",
    "flood_set first_two": "opt=true",
    "om tie_own": "n=5",
    "cristian ignores_drift": "rho=0.1",
    "lockstep_rounds equal_rounds": "rho=0.2",
}
"""The bugs that the default set-up masks, and what they need."""

FIGURE_8 = (
    "The bug count_old_terms cannot violate State Machine Safety or Leader Completeness with "
    "noop=true"
)
REPORT = {"why": FIGURE_8, "needs": {"noop": False}}


def list_bugs() -> list[tuple[catalog.ProtocolFile, catalog.Bug]]:
    return [(p, bug) for p in map(catalog.load, catalog.names()) for bug in p.bugs.values()]


def test_exactly_these_bugs_are_masked_and_all_others_can_be_set_up() -> None:
    found = {}
    for protocol, bug in list_bugs():
        mask = protocol.find_mask({"bug": bug.name})
        if mask.why:
            found[f"{protocol.name.split('/')[1]} {bug.name}"] = mask.spell("form")
        fixed = {"bug": bug.name, **mask.needs}
        assert protocol.setup(fixed) and not protocol.find_mask(fixed).why
    assert found == MASKED


def test_no_set_up_that_is_known_to_show_a_bug_is_called_masked() -> None:
    for protocol, bug in list_bugs():
        if bug.search.startswith("-") or not bug.search:
            setup = parse_settings(re.findall(r"--set (\S+)", bug.search))
            assert not protocol.find_mask({"bug": bug.name, **setup}).why
    for path in (ROOT / "scenarios").rglob("*.toml"):
        if "bug" in (source := path.read_text(encoding="utf-8")):
            file = tomllib.loads(source)
            for run in (each for each in (file, *file.get("lane", ())) if "setup" in each):
                assert not catalog.load(run["protocol"]).find_mask(run["setup"]).why, path


@pytest.mark.parametrize("case", MASKED)
def test_the_settings_that_a_command_names_can_be_typed(cli: Cli, case: str) -> None:
    protocol, bug = case.split()
    command = ["search", protocol, "--set", f"bug={bug}", "--states", "1"]
    sets = [word for pair in MASKED[case].split() for word in ("--set", pair)]
    ran = cli(*command)
    assert shlex.join(sets) in ran.out + ran.err
    fixed = cli(*command, *sets, "--json")
    assert fixed.status != 2 and "masked_bug" not in fixed.json


@pytest.mark.parametrize(
    ("protocol", "settings", "needs"),
    [
        ("raft", "bug=change_before_commit n=7", ""),
        ("raft", "bug=change_before_commit spare=1", ""),
        ("raft", "bug=any_log_wins", ""),  # noop=false only shortens its search
        ("paxos", "bug=pick_frequent", ""),
        ("three_phase_commit", "bug=restarts_timeout participants=5", ""),
        ("cristian", "bug=ignores_drift rho=1/100", ""),
        ("synod_ofcons", "bug=ids_from_zero idempotent_read=true", ""),
        ("om", "bug=tie_own n=7", ""),
        ("om", "bug=tie_own n=6", "n=5"),
        ("two_phase_commit", "bug=coop_guess participants=1", "cooperative=true participants=2"),
        ("dynamo", "bug=forgets_hints sloppy=false", "sloppy=true"),
    ],
)
def test_only_unmet_needs_are_named(protocol: str, settings: str, needs: str) -> None:
    assert catalog.load(protocol).find_mask(parse_settings(settings.split())).spell("form") == needs


def test_a_setting_that_removes_the_role_of_a_bug_is_named(cli: Cli) -> None:
    ran = cli("simulate", "raft", "--set=n=5", "--set=prevote=true", "--set=bug=forget_vote")
    assert ran.status == 2 and "leave out the setting prevote" in ran.err


@pytest.mark.parametrize(
    "command",
    [
        "search --states 9",
        "search --walks 1 --depth 3",
        "search --auto --states 9 --timers 0",
        "fuzz --steps 9 --jobs 1",
        "simulate",
    ],
)
def test_a_command_with_settings_names_the_needs(cli: Cli, command: str) -> None:
    name, *options = command.split()
    words = [name, "raft", "--set", "bug=count_old_terms", *options]
    ran = cli(*words)
    assert (ran.out + ran.err).count(f"{FIGURE_8}; use --set noop=false.") == 1
    assert cli(*words, "--json").json["masked_bug"] == REPORT


def test_opening_varying_and_explaining_name_the_needs(cli: Cli) -> None:
    assert "use --set noop=false" in cli("raft", "--set", "bug=count_old_terms").err
    varied = cli("simulate", "raft", "--set", "bug=count_old_terms", "--vary", "noop", "--json")
    masks = {name: each.get("masked_bug") for name, each in varied.json["setups"].items()}
    assert masks == {"noop=false": None, "noop=true": REPORT}
    assert "masks it; use `--set noop=false`" in cli("explain", "raft").out
    needs = {bug["name"]: bug["needs"] for bug in cli("explain", "raft", "--json").json["bugs"]}
    assert (needs["count_old_terms"], needs["forget_vote"]) == ("--set noop=false", "")


SCENARIO = """title = "Masked"
protocol = "replication/raft"
setup = { bug = "count_old_terms" }
[[step]]
do = ["fire p1 ElectionTimeout"]
"""


@pytest.mark.parametrize(
    ("source", "command"),
    [
        *((SCENARIO, c) for c in ("play", "why", "search --states 9", "fuzz --steps 9 --jobs 1")),
        *((SCENARIO, f"export --to {to}") for to in ("json", "text", "svg", "cast")),
        *((COMPARISON, c) for c in ("compare", "export --to json", "export --to text")),
        *((source, "check") for source in (SCENARIO, COMPARISON)),
    ],
    ids=lambda given: {SCENARIO: "scenario", COMPARISON: "comparison"}.get(given, given),
)
def test_a_command_with_a_file_names_the_needs(
    cli: Cli, tmp_path: Path, source: str, command: str
) -> None:
    (path := tmp_path / "masked.toml").write_text(source, encoding="utf-8")
    name, *options = command.split()
    ran = cli(name, path, *options)
    assert ran.status == 0
    assert (ran.out + ran.err).count(f"{FIGURE_8}; use noop = false in the file's setup.") == 1
    if name not in ("export", "check"):
        report = cli(name, path, *options, "--json").json
        assert (report["lanes"]["wrong"] if name == "compare" else report)["masked_bug"] == REPORT


def test_the_library_warns_at_its_caller() -> None:
    raft, setup = testing.load("raft"), {"bug": "count_old_terms"}
    with warnings.catch_warnings(record=True, action="always") as caught:
        testing.fuzz(raft, 9, setup=setup)
        testing.simulate(raft, setup=setup)
        testing.replay(raft, [], setup)
        testing.search(raft, bounds=testing.Bounds(states=9), setup=setup)
    advice = f"{FIGURE_8}; use setup={{'bug': 'count_old_terms', 'noop': False}}."
    assert [(str(w.message), w.filename) for w in caught] == [(advice, __file__)] * 4


def declare(folder: Path, needs: str) -> catalog.ProtocolFile:
    """Load a user's protocol with the bug `idle`, which has these needs."""
    protocol = "from protocols.replication.primary_backup import *\n"
    wrong = "from mine import Replica\nfrom playground.protocol import breaks\n"
    wrong += f"@breaks('PB.S3', needs={needs})\nclass Idle(Replica): pass\n"
    (folder / "mine.py").write_text(protocol, encoding="utf-8")
    (folder / "mine_wrong.py").write_text(wrong, encoding="utf-8")
    return catalog.load("mine.py", folder)


@pytest.mark.parametrize(
    ("needs", "setup", "unmet"),
    [
        ("'n>=4 lease=0'", {}, {"n": 4}),
        ("'n>=4'", {"n": "5"}, {}),
        ("'lease>=0.5'", {"lease": "1/4"}, {"lease": "0.5"}),
        ("'detector=detectors/scripted'", {"detector": "scripted"}, {}),
        ("lambda n: f'n={n + 1}' if n % 2 else ''", {"n": 5}, {"n": 6}),
    ],
)
def test_a_user_declares_needs(
    tmp_path: Path, needs: str, setup: dict[str, Any], unmet: dict[str, Any]
) -> None:
    assert declare(tmp_path, needs).find_mask({"bug": "idle", **setup}).needs == unmet


@pytest.mark.parametrize(
    ("needs", "why"),
    [
        ("'leese=1'", "did you mean lease"),
        ("lambda leese: ''", "did you mean lease"),
        ("'n=many'", "setup argument n"),
        ("'--set n=4'", "needs should be settings such as"),
        ("'n>4'", "needs should be settings such as"),
        ("'n=4, lease=1'", "setup argument n"),
        ("{'n': 4}", "needs should be settings such as"),
        ("lambda n: n > 3", "needs should be settings such as"),
        ("lambda n: n / 0", r"mine_wrong.py:3: needs\(\) raised ZeroDivisionError"),
        ("lambda n: n / 0 if n > 3 else ''", r"mine_wrong.py:3: needs\(\) raised ZeroDivision"),
    ],
)
def test_a_wrong_declaration_is_refused(tmp_path: Path, needs: str, why: str) -> None:
    with pytest.raises(BadInput, match=f"bug idle: .*{why}"):
        declare(tmp_path, needs).find_mask({"bug": "idle", "n": 4})
