"""The challenges of the semester need thought, state their rules, and have a known solution."""

from collections import Counter
from pathlib import Path

import pytest

from playground.catalog import course, courses, scenarios
from playground.catalog.scenario import Scenario, load, parse
from playground.player.first_lessons import read_semester
from playground.teaching.grading.challenge import Grade, Task
from playground.teaching.grading.jobs import check_answer
from playground.text.errors import BadInput
from tests.cli.challenges import grade

SOLUTIONS = {
    "alone_at_dawn": "deliver M A>B; deliver M B>A; fire A Deadline; fire B Deadline",
    "money_in_flight": "deliver Marker p1>p2; ask p3 Pay to=p2 amount=1; deliver Marker p1>p3; "
    "deliver Marker p2>p1",
    "short_memory": "deliver m1; crash g; recover g; deliver *; deliver *",
    "new_then_old": "deliver Store w1>S2; deliver Query r1>S1,S2; deliver Present *>r1; "
    "ask r1 Read; deliver Query r1>S1; deliver m12; deliver Present *>r1",
    "reply_before_post": "deliver UPD p1>p2; ask p2 Get key=post; ask p2 Put key=reply value=yes; "
    "deliver UPD p2>p3; ask p3 Get key=reply; ask p3 Get key=post",
    "out_of_patience": "deliver Prepare c>*; fire p1 DecisionTimeout; deliver Vote *>c",
    "one_crash_too_many": "tick; crash p2; drop Vals p2>p3; deliver * *>p1; deliver * *>p3; tick",
    "accepted_is_not_decided": "deliver Prepare p1>a1,a2; deliver Prepare p2>a1,a2; "
    "deliver Promise *>*; deliver Accept p2>a1; deliver Accept p1>a3",
    "short_log_wins": "deliver AppendEntries p1>p2; deliver Appended p2>p1; "
    "fire p3 ElectionTimeout; deliver RequestVote p3>p2; deliver Vote p2>p3",
    "later_but_earlier": "ask c1 Write key=x value=7; deliver *; deliver *; "
    "ask c1 Write key=y value=8; deliver *; deliver *",
    "silent_lieutenant": "corrupt l1 silent; tick; deliver *; tick; deliver *; tick",
    "split_the_backups": "deliver PrePrepare r0>r1 n=1; forge PrePrepare r0>r2 v=0 n=1 "
    "d=write_B.c2.1 m=Signed(Operation(write, B, 1), c2); "
    "deliver PrePrepare r0>r2 d=write_B.c2.1 n=1",
    "two_rounds_for_four": "tick; crash p2; drop Vals p2>p3; drop Vals p2>p4; deliver * *>p1; "
    "deliver * *>p3; deliver * *>p4; tick; crash p1; drop Vals p1>p4; deliver * *>p3; "
    "deliver * *>p4; tick",
    "start_of_the_interval": "ask c1 Write key=x value=1; deliver *; advance 1; "
    "fire s1 CommitWait; deliver *; ask c1 Write key=y value=2; deliver *; advance 1; "
    "fire s2 CommitWait; deliver *",
    "whose_report": "corrupt l1; tick; deliver *; tick; drop Order l1>l2; drop Order l1>l3; "
    "forge Order l1>l3 path=(c, l2) value=RETREAT; deliver Order l1>l3; deliver *; tick",
}

QUESTIONS = {
    path.stem: challenge
    for path in scenarios.challenges().values()
    if (challenge := load(path).scenario.challenge).asks_if_possible
}


def list_exercises(week: int) -> list[Scenario]:
    names = (place.part.play for place in read_semester().list_week(week))
    return [load(scenarios.find(name)).scenario for name in names if name in scenarios.challenges()]


def find_kinds(exercise: Scenario) -> set[str]:
    kinds = {
        "given state": any(isinstance(value, dict) for value in exercise.setup.values()),
        "changed rule": "bug" in exercise.setup,
        "is it possible": exercise.asks_if_possible,
    }
    return {kind for kind, applies in kinds.items() if applies}


def test_the_semester_sets_the_kinds_of_exercises_that_exams_do() -> None:
    weeks = [set().union(*map(find_kinds, list_exercises(week))) for week in range(1, 13)]
    counts = Counter(kind for kinds in weeks for kind in kinds)
    assert sum(map(bool, weeks)) >= 7
    assert counts["given state"] >= 2 and counts["changed rule"] >= 2
    assert counts["is it possible"] >= 5


def test_the_semester_has_both_answers_equally_often_and_tells_the_student() -> None:
    asked = [each for week in range(1, 13) for each in list_exercises(week)]
    asked = [each for each in asked if each.asks_if_possible]
    answers = Counter(each.challenge.stated_answer for each in asked)
    assert abs(answers["possible"] - answers["impossible"]) <= 1
    assert {each.challenge.impossible for each in asked if "bug" in each.setup} == {True, False}
    assert all(each.challenge.feedback and each.lesson for each in asked)


def test_a_course_leads_to_each_exercise() -> None:
    parts = (part for path in courses.files().values() for part in course.load(path).course.part)
    assert {f"challenges/{name}" for name in SOLUTIONS} <= {part.play for part in parts}


@pytest.mark.parametrize("name", QUESTIONS)
def test_a_search_confirms_the_answer_that_the_screen_gives(name: str) -> None:
    result = check_answer(Task(load(scenarios.find(name))))
    assert (result.why, result.claim) == ("", QUESTIONS[name].stated_answer)


@pytest.mark.parametrize("name", [*SOLUTIONS, *QUESTIONS])
def test_neither_waiting_nor_finish_solves_a_challenge(name: str) -> None:
    for lines in ("", "finish", "run fifo 60"):
        assert not grade(name, lines).reached


@pytest.mark.parametrize("name", SOLUTIONS)
def test_a_solution_makes_par(name: str) -> None:
    found = grade(name, SOLUTIONS[name])
    assert (found.wrong, found.moves) == ("", found.par)


def test_a_crash_in_a_round_counts_the_same_however_it_is_written() -> None:
    rest = "deliver * *>p1; deliver * *>p3; tick"
    assert grade("one_crash_too_many", f"crash p2 after=1; tick; {rest}") == Grade(5, 5, "", True)
    lossy = grade("one_crash_too_many", f"tick; drop Vals p2>p3; {rest}")
    assert lossy.wrong.endswith("this challenge allows no drops")


@pytest.mark.parametrize(
    "line",
    ["ask p3 Put key=reply value=A", "ask p2 Get key=x", "ask p2 Get key=post then Get key=reply"],
)
def test_an_input_that_is_not_listed_is_refused_with_the_list(line: str) -> None:
    found = grade("reply_before_post", f"{line}; {SOLUTIONS['reply_before_post']}")
    assert found.breaks_rule and found.wrong.endswith(
        "allows inputs p2 Get key=post, p2 Put key=reply, p3 Get key=reply, p3 Get key=post"
    )


def test_a_listed_input_may_be_repeated() -> None:
    found = grade("reply_before_post", f"ask p3 Get key=post; {SOLUTIONS['reply_before_post']}")
    assert found == Grade(7, 6, reached=True)


@pytest.mark.parametrize(
    ("name", "means"),
    [
        ("new_then_old", "deliveries; inputs r1 Read (in turn)"),
        ("money_in_flight", "FIFO deliveries; inputs * Pay"),
        ("one_crash_too_many", "deliveries, ticks, crashes 1; no inputs"),
        ("later_but_earlier", "deliveries, due timers, time units 4; inputs c1 Write"),
    ],
)
def test_the_rules_name_moves_faults_and_inputs(name: str, means: str) -> None:
    assert Task(load(scenarios.find(name))).means == means


@pytest.mark.parametrize(
    ("entry", "error"),
    [
        ("c9 Write", "unknown node 'c9'"),
        ("c1 Wirte", "did you mean Write"),
        ("s1 Write", "s1 does not take the input Write"),
        ("c1 Write key=z", "Write.key"),
        ("c1 Write then Read", "write an entry for each"),
        ("", "expected a node and an event"),
    ],
)
def test_a_wrong_entry_of_inputs_is_reported_at_its_line(entry: str, error: str) -> None:
    source = load(scenarios.find("later_but_earlier")).source.replace('"c1 Write"', f'"{entry}"')
    with pytest.raises(BadInput, match=error) as caught:
        Task(parse(source, Path("task.toml")))
    assert "task.toml:" in str(caught.value)
