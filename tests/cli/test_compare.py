"""Facts about `playground compare`: a script on several protocols, as text and as JSON."""

import re
from pathlib import Path

import pytest

from playground.catalog import comparisons
from tests.cli.running import Cli
from tests.sweeps import sweep

TOUR = ("compare", "cap_tour")


@pytest.mark.parametrize("name", sweep(comparisons.names(), also="links_tour pbft_vs_paxos"))
def test_every_comparison_reads_well(cli: Cli, name: str) -> None:
    ran = cli("compare", "--script", name)
    assert (ran.status, ran.err) == (0, "")
    assert "$" not in ran.out and "()" not in ran.out and ".." not in ran.out


def test_the_cap_tour_ends_with_a_table_of_availability_and_consistency(cli: Cli) -> None:
    said = cli(*TOUR).out
    assert "side 1 (w1 S1 S2 r1): not available, consistent\n" in said
    assert "side 1 (p1 p2): available, not consistent (p2)\n" in said
    table = said[said.index("Available, consistent?") :].split("\n\n")[0]
    assert [line.split("  ")[0] for line in table.splitlines()[1:]] == [
        "ABD (CP)",
        "Causal store (AP)",
        "Read one, write all (CA)",
        "Paxos (CP)",
    ]
    cells = ["yes, yes", "no, yes", "yes, yes", "yes, yes", "yes"]
    assert re.split(r"  +", table.splitlines()[1])[1:] == cells


def test_sides_of_lanes_that_are_alike_are_reported_without_names(cli: Cli) -> None:
    second = cli(*TOUR, "abd_mwmr", "causal_store", "rowaa", "--verbose").out.split("\n\n")[4]
    assert "All protocols" in second and "    side 2: not asked." in second


def test_for_programs_each_side_and_each_client_is_reported(cli: Cli) -> None:
    told = cli(*TOUR, "--json").json
    assert told["verdict"] == "pass" and set(told["lanes"]) == set(told["steps"][0]["lanes"])
    ends = [lane["agreed"] for lane in told["steps"][-1]["lanes"].values()]
    assert ends == [True] * 4
    lane = told["steps"][4]["lanes"]["Read one, write all (CA)"]
    assert [(s["available"], s["consistent"]) for s in lane["served"]] == [
        (True, False),
        (True, True),
    ]
    [c2] = [seat for seat in lane["clients"] if seat["who"] == "c2"]
    assert c2 == {
        "who": "c2",
        "side": 0,
        "asked": "Read",
        "answer": "B",
        "available": True,
        "consistent": False,
        "stale": True,
    }


def test_without_a_cut_there_is_no_table(cli: Cli) -> None:
    ran = cli("compare", "--script", "coordinator_dies")
    assert ran.status == 0 and "Available, consistent?" not in ran.out


def test_two_protocols_are_compared_by_lines_of_a_file(cli: Cli, tmp_path: Path) -> None:
    script = tmp_path / "faults.txt"
    script.write_text("ask w1 Write value=A\nfinish\nask r1 Read\nfinish\n")
    ran = cli("compare", "abd_regular", "abd_atomic", "--script", script)
    assert ran.status == 0 and "Step 4 of 4. finish." in ran.out


def test_a_step_reports_the_refusals_of_all_its_parts(cli: Cli, tmp_path: Path) -> None:
    lanes = "".join(f'[[lane]]\nname = "{name}"\nprotocol = "paxos"\n' for name in "ab")
    first = '[[step]]\nsay = "x"\ndo = ["recover a1"]\n'
    second = '[[step]]\ncontinues = true\nsay = "y"\ndo = ["crash a2"]\n'
    (tmp_path / "c.toml").write_text(f'title = "t"\n{lanes}{first}{second}')
    [step] = cli("compare", tmp_path / "c.toml", "--json").json["steps"]
    [refusal] = step["lanes"]["a"]["refused"]
    assert "a1 is not down" in refusal


HASTY = """
title = "Deciding too early"

[[lane]]
name = "right"
protocol = "consensus/paxos"

[[lane]]
name = "hasty"
protocol = "consensus/paxos"
setup = { bug = "decide_on_accept" }

[[step]]
do = ["ask p1 Propose value=A", "deliver Prepare p1>*", "deliver Promise *>p1"]

[[step]]
do = ["deliver Accept p1>a1"]

[[step]]
do = ["finish"]
"""


@pytest.mark.parametrize("form", [(), ("--json",)])
@pytest.mark.parametrize(("until", "status"), [(1, 0), (2, 1)])
def test_an_unexpected_bug_fails_a_script_that_is_cut_short(cli, tmp_path, until, status, form):
    script = tmp_path / "hasty.toml"
    script.write_text(HASTY)
    assert cli("compare", script, f"--until={until}", *form).status == status


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [
        (("--script", "cap_tuor"), "did you mean cap_tour?"),
        (("--script", "px_duel"), "name two protocols to compare"),
        (("paxos", "paxso", "--script", "px_duel"), "did you mean paxos?"),
        (("cap_tuor",), "did you mean cap_tour?"),
        (("paxos", "om"), "needs a script (--script FILE); playground list compare"),
        ((), "missing comparison name; try playground compare cap_tour"),
    ],
)
def test_bad_input_is_one_sentence_and_status_2(
    cli: Cli, arguments: tuple[str, ...], sentence: str
) -> None:
    ran = cli("compare", *arguments)
    assert ran.status == 2 and ran.out == "" and sentence in ran.err
    assert ran.err.count("\n") == 1


@pytest.mark.parametrize(
    "options", [(), ("--json",), ("--verbose",), ("--until", "2"), ("--speed", "1000")]
)
def test_play_prints_a_comparison_as_compare_does(cli: Cli, options: tuple[str, ...]) -> None:
    played = cli("play", "three_generals", *options)
    assert played.status == 0
    assert played == cli("compare", "three_generals", *options)


def test_play_takes_comparisons_among_scenarios(cli: Cli, tmp_path: Path) -> None:
    wrong = tmp_path / "wrong.toml"
    lanes = [f'[[lane]]\nname = "{name}"\nprotocol = "paxos"\n' for name in "ab"]
    step = '[[step]]\ndo = ["crash a1"]\nexpect.b.agreement = "violated"\n'
    wrong.write_text("".join(['title = "Wrong"\n', *lanes, step]))
    names = "three_generals", wrong, "px_happy"
    ran = cli("play", *names)
    assert ran.status == 1
    assert ran.out.endswith(f"✗ {wrong}: 1 of 1 expectations are not met: see step 1.\n")
    assert "2 of 3 scenarios passed, 1 failed:" in ran.out
    results = cli("play", *names, "--json").json["results"]
    assert [each["verdict"] for each in results] == ["pass", "fail", "pass"]


@pytest.mark.parametrize("others", [(), ("px_happy",), ("--json",)])
def test_play_refuses_a_seed_for_a_comparison(cli: Cli, others: tuple[str, ...]) -> None:
    ran = cli("play", *others, "cap_tour", "--seed", "1")
    assert (ran.status, ran.out) == (2, "")
    assert "--seed applies only to scenarios, and cap_tour is a comparison" in ran.err


@pytest.mark.parametrize("flags", [[], ["--verbose"]])
def test_the_costs_that_a_step_checks_are_printed(cli: Cli, flags) -> None:
    assert cli("compare", "elections", *flags).out.count("27 messages, 2 delays") == 1
