"""A challenge without `par` behaves like one that states it."""

from pathlib import Path

import pytest

from playground.catalog import scenario, scenarios
from playground.session.playback.playback import Playback
from playground.slides.frames import record_scenario
from playground.teaching.grading import par
from playground.teaching.grading.challenge import Task
from playground.text.errors import BadInput
from tests.cli.challenges import GOOD, IMPOSSIBLE, TASK, remove_par, write

pytestmark = pytest.mark.usefixtures("grading_here")


def load_task(source):
    return Task(scenario.parse(source, Path("task.toml")))


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write(
        {"in/a.toml": GOOD, "in/b.toml": GOOD.replace("forge ", "bookmark x # "), "in/c.toml": TASK}
    )


@pytest.mark.slow
def test_the_computed_par_of_each_included_challenge_is_the_written_one():
    files = [scenario.load(path) for path in scenarios.find("one_forged_yes").parent.glob("*.toml")]
    tasks = [Task(file) for file in files if not file.scenario.asks_if_possible]
    assert tasks
    assert [*map(par.compute_par, tasks)] == [task.challenge.par for task in tasks]


@pytest.mark.parametrize("arguments", ["in --csv", "in --json", ""])
def test_grading_prints_the_same_without_the_par(cli, arguments):
    printed = []
    for source in (TASK, remove_par(TASK)):
        write({"task.toml": source})
        printed.append(cli("grade", "--challenge", "task.toml", *arguments.split()).out)
    assert printed[0] == printed[1] and "3" in printed[0]


@pytest.mark.parametrize(
    ("rules", "verdict"),
    [
        ('crashes=0"', "par proven"),
        ('crashes=0"\ninputs = ["p2 Begin"]', "par found"),  # a student may repeat it
        ('crashes=1"', "par found"),  # a student may interrupt the script's last event
    ],
)
def test_a_par_is_proven_only_if_the_search_tries_every_move(cli, rules, verdict):
    task = (
        'title = "Vote"\nprotocol = "two_phase_commit"\n[[step]]\ndo = ["ask p1 Begin"]\n'
        f'[challenge]\ngoal = "way p2.state == prepared timers=0 {rules}\n'
    )
    write({"task.toml": task})
    ran = cli("grade", "--challenge", "task.toml")
    assert ran.status == 0 and verdict in ran.out
    [row] = cli("grade", "--challenge", "task.toml", "--json").json["results"]
    assert row["proven"] == (verdict == "par proven")


def test_a_time_limit_does_not_change_the_par():
    assert par.compute_par(load_task(TASK.replace("forgeries=1", "forgeries=1 time=0"))) == 3


def test_the_search_stops_at_its_limit_on_states(monkeypatch):
    monkeypatch.setattr(par, "MAX_PAR_STATES", 100)
    task = load_task(remove_par(scenarios.find("accepted_is_not_decided").read_text("utf-8")))
    with pytest.raises(BadInput, match="limit on states; write par"):
        par.compute_par(task)


def test_solutions_are_graded_if_the_par_is_unknown(cli):
    write({"task.toml": remove_par(TASK).replace("forgeries=1", "forgeries=1 states=1")})
    report = cli("grade", "--json", "--challenge", "task.toml", "in").json
    first = report["results"][0]
    assert (first["solved"], first["moves"], first["par"]) == (True, 3, None)
    [warning] = report["warnings"]
    assert warning.startswith("task.toml: the par is unknown: the search reached its limit")


def narrate_slide(source):
    playback = Playback(scenario.parse(source, Path("task.toml")))
    return [frame.narration for frame in record_scenario(playback, 1)]


def test_a_slide_has_the_computed_par_or_none(cli):
    assert narrate_slide(remove_par(TASK)) == narrate_slide(TASK)
    assert "can be done in" in str(narrate_slide(TASK))
    unsolvable = remove_par(TASK).replace("forgeries=1", IMPOSSIBLE)
    assert "can be done in" not in str(narrate_slide(unsolvable))
    write({"task.toml": unsolvable})
    ran = cli("export", "task.toml", "--to", "slides", "-o", "deck")
    assert ran.status == 0 and "warning: " in ran.err and "finds no solution" in ran.err


@pytest.mark.parametrize("answer", ["false", '"?"'])
def test_no_par_tells_whether_a_goal_is_possible(answer):
    source = remove_par(scenarios.find("accepted_is_not_decided").read_text("utf-8"))
    task = load_task(source.replace("[challenge]", f"[challenge]\nimpossible = {answer}"))
    assert par.find_par(task) is None


def test_check_refuses_a_challenge_whose_par_cannot_be_computed(cli):
    write({"task.toml": remove_par(TASK)})
    assert cli("check", "--json", "task.toml").json["verdict"] == "pass"
    write({"task.toml": remove_par(TASK).replace("forgeries=1", IMPOSSIBLE)})
    [result] = cli("check", "--json", "task.toml").json["results"]
    assert "the search finds no solution" in result["why"]


@pytest.mark.parametrize(
    ("bounds", "why"),
    [
        ("forgeries=1 states=1", "the search reached its limit on states; allow fewer"),
        ("forgeries=0 traitors=0", "the search finds no solution; allow more"),
    ],
)
def test_a_search_that_does_not_confirm_a_written_par_says_how_it_ended(cli, bounds, why):
    write({"task.toml": TASK.replace("forgeries=1", bounds)})
    [result] = cli("grade", "--json", "--challenge", "task.toml").json["results"]
    assert result["why"].startswith(why)
