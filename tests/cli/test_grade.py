"""Challenges: their pars are verified, and solutions are graded by replay."""

from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.scenario import load, parse
from playground.teaching.grading.challenge import Grade, Task
from playground.text.errors import BadInput
from tests.cli.challenges import BEGIN, WIN, solution
from tests.cli.running import Cli


@pytest.mark.slow
def test_a_search_solves_each_challenge_in_as_many_moves_as_its_par(cli: Cli) -> None:
    ran = cli("grade", *scenarios.challenges(), "--json")
    assert ran.status == 0
    with_par = [r for r in ran.json["results"] if not r["claim"]]
    assert with_par and [r["moves"] for r in with_par] == [r["par"] for r in with_par]
    assert len(ran.json["results"]) >= 12


@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ([*BEGIN, *WIN], ""),
        ([*BEGIN, "deliver Request p2>p1", *WIN, "finish"], ""),
        (
            BEGIN,
            "the goal is not reached: Mutual Exclusion still holds (no two processes are in the "
            "critical section at the same time)",
        ),
        (WIN, "it can't be replayed: no Request p1>p2 is in flight; nothing is in flight"),
        ([*BEGIN[::-1], *WIN], "it does not start from the challenge's initial state"),
        ([*BEGIN, "forge Reply p2>p1 time=1", *WIN], "it uses 2 forgeries, and the limit is 1"),
        ([*BEGIN, "edit m2 time=1", *WIN], "it uses 2 forgeries, and the limit is 1"),
        (
            [*BEGIN, "crash p2", "recover p2", *WIN],
            "not allowed: crash p2; this challenge allows no crashes",
        ),
        (
            [*BEGIN, "ask p2 Leave", *WIN],
            "additional inputs are not allowed: ask p2 Leave; this challenge allows no inputs",
        ),
        (
            [*BEGIN, "cut p1>p2", "heal", *WIN],
            "not allowed: cut p1>p2; this challenge allows no partitions",
        ),
    ],
)
def test_a_solution_is_replayed_and_must_keep_to_the_rules(lines, why):
    assert Task(load(scenarios.find("one_forged_yes"))).grade(lines).wrong == why


OWN_REPORT = '''"""A node that takes a report of its own kind."""

from playground.protocol import Model, Pid, Role, upon
from playground.protocol.detector import Accuse


class Doubt(Accuse):
    pass


class Node(Role):
    doubts: bool = False

    @upon(Doubt)
    def doubt(self, who: Pid) -> None:
        self.doubts = True


def model(nodes: list[Role]) -> Model:
    return Model()


def workload(nodes: list[Role]) -> list[tuple[Pid, Doubt]]:
    return []


def setup() -> list[Role]:
    return [Node("p1"), Node("p2")]
'''


def test_a_report_of_a_protocols_own_kind_is_neither_allowed_nor_a_move(tmp_path: Path) -> None:
    (tmp_path / "own.py").write_text(OWN_REPORT)
    (tmp_path / "task.toml").write_text(
        'title = "Doubt"\nprotocol = "own.py"\n[challenge]\n'
        'goal = "way p1.doubts == true"\ninputs = ["p1 Doubt"]\npar = 1\n'
    )
    grade = Task(load(tmp_path / "task.toml")).grade(["ask p1 Doubt who=p2"])
    assert grade.wrong == "not allowed: ask p1 Doubt who=p2; this challenge allows no `Doubt`"
    assert grade.moves == 0


def test_what_was_saved_in_no_challenge_needs_its_name(cli: Cli, tmp_path: Path) -> None:
    (tmp_path / "mine.toml").write_text(solution(*BEGIN, *WIN).replace("solves", "lesson"))
    assert "does not name a challenge; give one" in cli("grade", tmp_path / "mine.toml").err
    assert cli("grade", tmp_path / "mine.toml", "--challenge", "one_forged_yes").status == 0


def graded(challenge: str, lines: str) -> Grade:
    file = load(scenarios.find(challenge))
    return Task(file).grade([*file.scenario.step[0].do, *lines.split("; ")])


@pytest.mark.parametrize(
    ("challenge", "lines", "why"),
    [
        ("silent_lieutenant", "tick; tick; tick", "2 messages late for the round"),
        ("silent_lieutenant", "tick; edit m1 value=RETREAT; finish", "edited Order"),
        ("missing_money", "deliver Marker p1>p2; finish", "reordering on a FIFO link"),
        (
            "short_memory",
            "deliver m1; crash g; recover g amnesia; deliver *; deliver *",
            "amnesia of g",
        ),
    ],
)
def test_a_solution_may_not_leave_the_model_in_other_ways_than_the_search(
    challenge: str, lines: str, why: str
) -> None:
    grade = graded(challenge, lines)
    assert grade.reached and grade.wrong.endswith(f"is outside the model: {why}")


def test_time_may_pass_up_to_the_horizon() -> None:
    lines = "advance 1; deliver m1; crash g; recover g; deliver *; deliver *"
    assert graded("short_memory", lines) == Grade(6, 6, reached=True)


@pytest.mark.parametrize("crash", ["deliver m1; crash g after=2", "crash g after=2; deliver m1"])
def test_a_crash_that_cuts_nothing_off_is_a_move_and_does_not_beat_the_par(crash: str) -> None:
    assert graded("short_memory", f"{crash}; recover g; deliver *; deliver *")[:3] == (6, 6, "")


def test_what_is_played_after_a_condition_was_met_does_not_count() -> None:
    lines = "deliver *; deliver *; crash p1; deliver *; recover p1"
    assert graded("nobody_left_to_tell", lines) == Grade(9, 6, reached=True)


def test_a_damaged_file_and_an_unsolved_challenge_stand_out_in_the_table_of_a_class(
    cli: Cli, tmp_path: Path
) -> None:
    (tmp_path / "damaged.toml").write_text(solution(*BEGIN, *WIN)[:-9])
    (tmp_path / "utf16.toml").write_text(solution(*BEGIN, *WIN), encoding="utf-16", newline="\r\n")
    (tmp_path / "copy.toml").write_bytes(scenarios.find("one_forged_yes").read_bytes())
    ran = cli("grade", *sorted(tmp_path.glob("*.toml")))
    assert ran.status == 2
    assert [ran.out.count(f" {word} ") for word in ("unreadable", "solved", "par found")] == [
        1,
        1,
        1,
    ]


@pytest.mark.parametrize("line", ["nonsense", "deliver m99", "undo 3", "run fifo 100000000"])
def test_lines_after_the_goal_are_not_executed(line):
    assert graded("one_forged_yes", "; ".join([*WIN, line])) == Grade(3, 3, reached=True)


def task(challenge, goal):
    file = load(scenarios.find(challenge))
    return Task(parse(file.source.replace(file.scenario.challenge.goal, goal), file.path))


def test_a_goal_that_repeats_a_bound_keeps_the_first_value():
    assert task("one_forged_yes", "search forgeries=1 forgeries=2").limits["forgeries"] == 1


@pytest.mark.parametrize(
    ("budget", "strategy", "why"),
    [
        (0, "turncoat", "its strategies forge 1 of their messages, and the limit is 0"),
        (1, "turncoat", ""),
        (0, "silent", ""),
    ],
)
def test_messages_that_a_strategy_alters_count_as_forgeries(budget, strategy, why):
    generals = task("silent_lieutenant", f"search IC2 traitors=1 forgeries={budget}")
    lines = ["ask c Command value=ATTACK", f"corrupt l1 {strategy}", "finish"]
    assert generals.grade(lines).wrong == why


def test_the_true_messages_of_a_strategy_are_free():
    generals = task("silent_lieutenant", "way l1 decided traitors=1 forgeries=1")
    assert not generals.grade(["ask c Command value=ATTACK", "corrupt c two_faced", "finish"]).wrong


def test_a_goal_that_holds_from_the_start_solves_nothing():
    grade = task("one_forged_yes", "way p1 up").grade(BEGIN)
    assert grade.wrong == "the goal already holds before the first move"


def test_a_goal_may_be_any_violation():
    assert not task("one_forged_yes", "search forgeries=1").grade([*BEGIN, *WIN]).wrong


def test_a_long_run_counts_up_to_the_goal():
    chosen = task("nobody_left_to_tell", "reach chosen")
    opening = chosen.file.scenario.step[0].do
    grade = chosen.grade([*opening, "run fifo 100000000"])
    assert not grade.wrong
    assert chosen.grade([*opening, "run fifo 100000000"], max_steps=grade.moves) == grade
    with pytest.raises(BadInput, match="over the limit"):
        chosen.grade([*opening, "run fifo 100000000"], max_steps=grade.moves - 1)


def test_lines_after_a_liveness_goal_do_not_count():
    blocked = task("the_only_witness", "search decided crashes=1 recoveries=0")
    lines = ["ask c Begin", "deliver *", "crash c"]
    grade = blocked.grade(lines)
    assert not grade.wrong
    assert blocked.grade([*lines, "recover c", "finish"]) == grade
