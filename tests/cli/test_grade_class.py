"""Grading a class: submissions are untrusted, and no student is missing."""

import csv
import io
import os
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.catalog.scenario import load
from playground.teaching.grading.grader import warnings
from playground.teaching.grading.rows import GradeRow, as_csv
from playground.teaching.grading.students import find_student, find_students
from playground.teaching.grading.submissions import collect
from playground.teaching.grading.worker import JobLimits, Worker
from playground.text.errors import BadInput
from tests.cli.challenges import BEGIN, GOOD, TASK, WIN, solution, write
from tests.systems import posix_only

MARKING = "open('ran', 'w').close()\nfrom protocols.coordination.ricart_agrawala import *\n"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write({"task.toml": TASK})


def rows(cli, *arguments):
    results = cli("grade", "--json", *arguments).json["results"]
    return {Path(row["file"]).as_posix(): row for row in results}


@pytest.mark.parametrize(
    ("name", "kind"), [("semester", "course"), ("mine.toml", "course"), ("cap_tour", "comparison")]
)
def test_a_course_or_comparison_is_refused_as_a_challenge(cli, name, kind):
    write({"s.toml": GOOD, "mine.toml": 'title = "Mine"\n[[part]]\nplay = "task.toml"\n'})
    ran = cli("grade", "--challenge", name, "s.toml")
    assert ran.status == 2 and f"{name} is a {kind};" in ran.err


def test_a_challenge_that_is_only_found_never_judges(cli):
    write({"in/task.toml": TASK, "in/s.toml": GOOD})
    for argument in ("in", "in/*.toml", "in/s.toml"):
        for row in rows(cli, argument).values():
            assert not row["solved"] and "--challenge" in row["why"]


def test_a_challenge_among_the_arguments_judges_the_solutions_that_name_it(cli):
    write({"in/task.toml": TASK.replace("forgeries=1", "forgeries=0")})
    write({"in/s.toml": GOOD.replace('"task.toml"', r"'C:\lab\task.toml'")})
    found = rows(cli, "in", "task.toml")
    assert found["task.toml"]["kind"] == "challenge" and found["task.toml"]["solved"]
    assert found["in/s.toml"]["solved"] and found["in/s.toml"]["judged_by"] == "task.toml"
    ambiguous = rows(cli, "in/task.toml", "task.toml", "in/s.toml")["in/s.toml"]
    assert ambiguous["why"].startswith("different challenges are called task.toml")


def test_a_challenge_matched_by_the_shell_never_judges_silently(cli):
    moodle = "Student_1_assignsubmission_file"
    files = {
        "in/one_forged_yes.toml": TASK.replace("forgeries=1", "forgeries=2"),
        "in/installed.toml": solution(*BEGIN, "forge Reply p2>p1 time=1", *WIN),
        "in/own.toml": GOOD.replace("task.toml", "one_forged_yes.toml"),
        f"{moodle}/task.toml": TASK,
        f"{moodle}/s.toml": GOOD,
    }
    write(files)
    ran = cli("grade", "--json", *files)
    _, installed, _, handed_in = ran.json["results"]
    assert "the limit is 1" in installed["why"]
    assert not handed_in["solved"] and "--challenge" in handed_in["why"]
    left_out, warning = ran.json["warnings"]
    assert "--challenge" in left_out
    assert warning.startswith("in/one_forged_yes.toml set the goal for 1 solution")
    assert warning in ran.err


def test_a_challenge_whose_own_search_has_failed_does_not_judge_silently():
    task = GradeRow("task.toml", kind="unreadable", judged_by="task.toml")
    [warning] = warnings([task, GradeRow("s.toml", kind="solution", judged_by="task.toml")])
    assert warning.startswith("task.toml set the goal for 1 solution")


@posix_only
@pytest.mark.parametrize("argument", ["in", "in/*", "in/*/*.toml", "in/**/*.toml", "./in/**"])
def test_a_link_to_a_classmates_folder_is_reported_and_not_followed(argument):
    write({"in/a/s.toml": GOOD})
    Path("in/b").symlink_to("a")
    found, _ = collect([argument], lambda _: False)
    assert [each.file for each in found] == ["in/a/s.toml", "in/b"]


@posix_only
@pytest.mark.parametrize("link", ["lab", "lab [week 1]"])
def test_a_link_that_the_pattern_spells_out_is_followed(link):
    write({"in/a/s.toml": GOOD})
    Path(link).symlink_to("in")
    found, _ = collect([f"{link}/*/*.toml"], lambda _: False)
    assert [each.file for each in found] == [f"{link}/a/s.toml"]


@pytest.mark.parametrize(
    "names",
    [
        ["a_111_222_s.toml", "a_112_223_s.pdf"],
        ["a_1_assignsubmission_file/s.toml", "a_2_assignsubmission_file/s.pdf"],
        ["a/s.toml", "b/s.pdf"],
        ["a.toml", "b.toml", "c.txt"],
    ],
)
def test_nobody_is_missing_from_a_nested_download(names):
    write({f"in/lab/{name}": "?" for name in names})
    empty = "z_3_assignsubmission_file"
    Path("in/lab", empty).mkdir()
    found, _ = collect(["in"], ignore=lambda _: False)
    assert [Path(each.file) for each in found] == [Path("in/lab", n) for n in [*names, empty]]


@pytest.mark.parametrize(
    "course",
    [
        "cs_451_2026_fall",
        "2026-27 - Systems - Lab 1",
        "15-440 - Systems - Fall 2026",
        "15-440 - Systems - Fall 2026-Lab 1-4711",
        "15-440 - Systems - Fall 2026 - Lab 1",
        "15-440 - Lab 1 - Mar 1, 2026",
        "15-440 - Lab 1 - 2026-03-01",
        "15-440 - Systems - Lab 1 Download Mar 12, 2026 1000 AM",
    ],
)
def test_a_course_folder_is_not_a_student(course):
    assert find_student(Path(course, "student1_111_222_s.toml")).name == "student1"
    assert find_student(Path(course, "task.toml")) is None


def test_a_course_folder_with_a_deadline_is_not_a_student():
    course = Path("15-440 - Lab 1 - Mar 1, 2026 1159 PM")
    files = [course / "A_1_assignsubmission_file/s.toml", course / "b_111_222_s.toml"]
    assert [student.name for student in find_students(files)] == ["A", "b"]


@pytest.mark.parametrize("file", ["/s.toml", " - s.toml"])
@pytest.mark.parametrize(
    "date",
    [
        "1 mars 2026 10 h 00",
        "1.3.2026 1000",
        "Sunday, March 1, 2026 at 930 AM",
        "2026年3月1日 1000",
    ],
)
def test_brightspace_may_write_the_date_in_other_ways(date, file):
    assert find_student(Path(f"12-34 - Sam Doe - {date}{file}")).name == "Sam Doe"


def test_the_time_limit_must_be_a_number(cli):
    assert "--time should be at least" in cli("grade", "task.toml", "--time", "nan").err


def test_only_the_challenge_option_runs_python(cli):
    layered = 'title="t"\nprotocol="omega_consensus"\nsetup={omega="mine.py"}\n'
    write({"mine.py": MARKING, "pickle.py": MARKING, "psutil.py": MARKING, "s.toml": GOOD})
    write({"task.toml": TASK.replace("coordination/ricart_agrawala", "mine.py")})
    write({"layered.toml": layered + 'challenge={goal="search",par=1}'})
    for row in rows(cli, "task.toml", "layered.toml", "s.toml").values():
        assert "refusing to run the Python file mine.py" in row["why"]
    assert not Path("ran").exists()
    assert "par found" in cli("grade", "--challenge", "task.toml").out
    assert Path("ran").exists()


def test_students_are_found_in_the_downloads_of_learning_platforms(cli):
    students = {
        "Étudiant 1": "Étudiant 1_1234_assignsubmission_file_/solution (1).TOML",
        "student2": "student2_LATE_1234_5678_solution-1.toml.txt",
        "'003": "Lab 1_003_attempt_2026-03-01-10-00-00_solution.toml",
        "Student 4": "12-34 - Student 4 - Mar 1, 2026 1000 AM - solution",
    }
    clutter = [".DS_Store", "__MACOSX/._s.toml", "Lab 1_003_attempt_2026-03-01-10-00-00.txt"]
    clutter += ["Étudiant 1_1234_assignsubmission_file_/notes.md"]
    write({f"lab [1]/{name}": GOOD for name in students.values()})
    write({f"lab [1]/{name}": "?" for name in clutter})
    for argument in ("lab [1]", "lab [1]/*"):
        ran = cli("grade", "--challenge", "task.toml", argument, "--csv")
        assert ran.status == 0 and ran.out.startswith("\ufeff") and "notes.md" in ran.err
        book = csv.DictReader(io.StringIO(ran.out))
        assert {row["student"]: row["solved"] for row in book} == dict.fromkeys(students, "1")


def test_every_file_gets_a_row_with_its_reason(cli):
    reasons = {
        "": "empty",
        "%PDF-1.7": "PDF",
        "<p>See my file.</p>": "HTML",
        "#" * 4_000_001: "size limit",
        "a = " + "[" * 5000: "nested",
        TASK: "copy of the challenge",
        solution(*BEGIN, *["duplicate *"] * 40): "100 events",
        solution("x" * 9000): "can't be replayed",
    }
    write({f"in/{n}.toml": text for n, text in enumerate([*reasons, GOOD])})
    *bad, good = rows(cli, "--challenge", "task.toml", "in", "--steps", "100").values()
    assert good["solved"]
    for row, reason in zip(bad, reasons.values(), strict=True):
        assert not row["solved"] and reason in row["why"] and len(row["why"]) < 500


def test_a_pattern_without_matches_is_an_error(cli):
    assert "no submissions in none/*.toml" in cli("grade", "none/*.toml").err


def test_the_worker_survives_jobs_that_exceed_their_limits():
    jobs = [
        (partial(sum, range(10**15)), JobLimits(0.1, 1, 1e9), "time limit"),
        (partial(sorted, range(10**7)), JobLimits(60, 1, 1e8), "memory limit"),
        (partial(os._exit, 1), JobLimits(60, 1, 1e9), "ended unexpectedly"),
        (partial(int, "x"), JobLimits(60, 1, 1e9), "ValueError"),
    ]
    with closing(Worker()) as worker:
        for job, limits, reason in jobs:
            with pytest.raises(BadInput, match=reason):
                worker.run(job, limits)
        assert worker.run(partial(abs, -1), limits) == 1


@pytest.mark.parametrize(
    "name", ["=1+1.toml", "+a", "-a", "@a", " =a", "007", "1e5", "MAR1", "1-2"]
)
def test_names_stay_text_in_a_spreadsheet(name):
    assert as_csv([GradeRow(name)]).decode().splitlines()[1].startswith(f"'{name},")


def test_a_solution_names_its_challenge_without_folders():
    write({"old.toml": GOOD.replace("task.toml", "/home/student/task.toml")})
    assert load(Path("task.toml")).solves == load(Path("old.toml")).solves == "task.toml"
    assert load(scenarios.find("one_forged_yes")).solves == "challenges/one_forged_yes"


def test_each_solution_is_graded_against_its_own_of_several_challenges(cli):
    strict = TASK.replace("forgeries=1", "forgeries=0")
    write({"strict.toml": strict, "week2/task.toml": strict})
    names = {"own": "task.toml", "other": "strict.toml", "renamed": "task (1).toml"}
    write({f"in/{file}.toml": GOOD.replace("task.toml", name) for file, name in names.items()})
    write({"in/lost.toml": solution(*BEGIN).replace("challenges/one_forged_yes", "")})
    chosen = ["strict.toml", "week2/task.toml", "task.toml", "./task.toml"]
    found = rows(cli, *(word for name in chosen for word in ("--challenge", name)), "in")
    assert {Path(file).stem: (row["judged_by"], row["solved"]) for file, row in found.items()} == {
        "own": ("task.toml", True),
        "other": ("strict.toml", False),
        "renamed": ("task.toml", True),
        "lost": ("", False),
    }
    assert "none of the challenges (strict.toml: the goal is" in found["in/lost.toml"]["why"]


def test_the_par_of_every_given_challenge_is_verified(cli):
    found = rows(cli, "--challenge", "task.toml", "--challenge", "one_forged_yes")
    assert [(row["kind"], row["solved"]) for row in found.values()] == [("challenge", True)] * 2


@pytest.mark.parametrize(
    ("text", "keys"),
    [
        (f'Name = "Ann"\nid = 7701\ndate = 2027-01-09\n{GOOD}', "'Name', 'id' and 'date'"),
        (f'{GOOD}[student]\ntitle = "Ms"\n', "'student'"),
        (f'[student]\nname = "Ann"\n{GOOD}', "'student'"),
    ],
    ids=["keys", "last table", "first table"],
)
def test_keys_that_students_add_are_ignored_and_named_once(cli, text, keys):
    write({"in/a.toml": text, "in/b.toml": text})
    ran = cli("grade", "--json", "--challenge", "task.toml", "in")
    [warning] = ran.json["warnings"]
    assert ran.status == 0 and "a.toml and 1 other file" in warning and warning.endswith(keys)


@pytest.mark.parametrize(("key", "slip"), [("solves", "solve"), ("title", "titel")])
def test_a_misspelt_key_is_named_in_an_unreadable_file(cli, key, slip):
    write({"a.toml": GOOD.replace(key, slip)})
    ran = cli("grade", "a.toml")
    assert ran.status == 2 and f"ignored 1 unknown key, {slip!r}" in ran.err


def test_an_unknown_key_is_an_error_in_a_challenge_and_for_other_commands(cli):
    write({"odd.toml": f"student = 1\n{TASK}", "a.toml": f"student = 1\n{GOOD}"})
    for command in ("grade --challenge odd.toml a.toml", "grade odd.toml", "play a.toml"):
        ran = cli(*command.split())
        assert ran.status == 2 and "unknown key 'student'" in ran.err
