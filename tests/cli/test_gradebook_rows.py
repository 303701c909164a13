"""The gradebook has at most one row per student and challenge, and names the files left out."""

from pathlib import Path

import pytest

from playground.teaching.grading.gradebook import choose_rows
from playground.teaching.grading.rows import GradeRow
from playground.teaching.grading.students import Student
from tests.cli.challenges import BEGIN, GOOD, TASK, solution, write

pytestmark = pytest.mark.usefixtures("grading_here")

UNFINISHED = solution(*BEGIN).replace("challenges/one_forged_yes", "task.toml")
PDF = "%PDF-1.7"
HTML = "<p>See my file.</p>"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write({"task.toml": TASK})


def grade_class(cli, counted, left_out, *options):
    """Check that exactly the `counted` files have rows, and that the others are named on stderr."""
    write({f"in/{name}": text for name, text in (counted | left_out).items()})
    ran = cli("grade", "--json", "--challenge", "task.toml", *options, "in")
    assert {Path(row["file"]) for row in ran.json["results"]} == {Path("in", n) for n in counted}
    assert sum(each.startswith("left out") for each in ran.json["warnings"]) == len(left_out)
    for name in left_out:
        assert f"left out {Path('in', name)} (" in ran.err
    return ran


def test_an_attachment_adds_no_row_and_fails_no_class(cli):
    solutions = [
        "A_1_assignsubmission_file/s.toml",
        "B_2_assignsubmission_file_s.toml",
        "Default group_assignsubmission_file/s.txt",
        "c_3_2026_s.toml",
        "anon_x7Kq2_501_s.toml",
        "d4_question_8_502_s.toml",
    ]
    others = {
        "A_1_assignsubmission_onlinetext/onlinetext.html": HTML,
        "A_1_assignsubmission_file/task.toml": TASK,
        "B_2_assignsubmission_file_report.pdf": PDF,
        "Default group_assignsubmission_file/s.toml": "not TOML",
        "c_3_2027_report.pdf": PDF,
        "c_3_text.html": HTML,
        "anon_x7Kq2_503_report.pdf": PDF,
        "d4_question_9_504_report.pdf": PDF,
    }
    ran = grade_class(cli, dict.fromkeys(solutions, GOOD), others)
    assert (ran.status, ran.json["verdict"]) == (0, "pass")


def test_a_student_without_a_readable_file_has_one_row(cli):
    counted = {"a_1_501_s.toml": "not TOML", "b_2_text.html": HTML}
    ran = grade_class(cli, counted, {"a_1_502_report.pdf": PDF})
    assert [row["kind"] for row in ran.json["results"]] == ["unreadable"] * 2
    assert ran.status == 2


def test_the_best_of_several_attempts_counts(cli):
    counted = {
        "a_1_501_s.toml": GOOD,
        "b_LATE_2_504_s-1.toml": GOOD,
        "Lab_c_attempt_2026-03-01-10-00-00_s.toml": GOOD,
        "1-9 - D - Mar 1, 2026 1000 AM - s.toml": GOOD,
    }
    others = [
        "a_1_502_s-1.toml",
        "a_1_505_s_2.toml",
        "a_1_506_s (1).toml",
        "b_2_503_s.toml",
        "Lab_c_attempt_2026-03-02-10-00-00_s.toml",
        "1-9 - D - Mar 2, 2026 1000 AM - s.toml",
    ]
    ran = grade_class(cli, counted, dict.fromkeys(others, UNFINISHED))
    assert ran.status == 0 and len(ran.json["warnings"]) == len(others)


@pytest.mark.parametrize("prefix", ["lab_1", "cs_425"])
@pytest.mark.parametrize("endings", [("ann", "bob"), ("team-1", "team-2")])
@pytest.mark.parametrize("other", [UNFINISHED, "not TOML"], ids=["unfinished", "damaged"])
def test_answers_whose_names_end_differently_have_a_row_each(cli, prefix, endings, other):
    first, second = (f"{prefix}_{1001 + n}_{each}.toml" for n, each in enumerate(endings))
    ran = grade_class(cli, {first: GOOD, second: other, "doe_77_900_s.toml": GOOD}, {})
    name = prefix.partition("_")[0]
    assert [row["student"] for row in ran.json["results"]].count(name) == 2
    [warning] = ran.json["warnings"]
    assert all(word in warning for word in (first, second, "Canvas", repr(name)))


def test_a_student_has_a_row_for_each_challenge(cli):
    write({"other.toml": TASK})
    counted = {"a_1_501_s.toml": GOOD, "a_1_502_s.toml": UNFINISHED.replace("task.", "other.")}
    counted["b_2_505_s.toml"] = GOOD
    others = {"a_1_503_report.pdf": PDF, "a_1_504_s.toml": solution(*BEGIN)}
    assert grade_class(cli, counted, others, "--challenge", "other.toml").status == 1


def test_different_students_and_files_without_one_keep_their_rows(cli):
    names = [
        *("doesam_1_501_s.toml", "doesam_2_502_s.toml"),
        *("anon_11111_503_s.toml", "anon_22222_504_s.toml"),
        *("1-9 - Sam - 1 March - s.toml", "2-9 - Sam - 1 March - s.toml"),
        *(f"Lab_{user}_attempt_2026-03-01-10-00-00_s.toml" for user in ("a_doe", "b_doe")),
        *("plain/a.toml", "plain/b.toml"),
    ]
    assert grade_class(cli, dict.fromkeys(names, GOOD), {}).status == 0


@pytest.mark.parametrize("prefix", ["cs_451_2026", "lab_1_2"])
def test_a_naming_convention_is_not_a_student(cli, prefix):
    files = {f"{prefix}_a.toml": GOOD, f"{prefix}_b.toml": GOOD, f"{prefix}_c.pdf": PDF}
    results = grade_class(cli, files, {}).json["results"]
    assert {(row["student"], row["student_id"]) for row in results} == {("", "")}


@pytest.mark.parametrize(
    "names",
    [
        ["hw_1_1001_s.toml", "hw_1_1002_s.toml", "HW_1_1003_s.toml"],
        ["cs_425_101_a.toml", "cs_425_101_b.toml", "cs_425_101_c.toml"],
        ["a/lab_1_2026_s.toml", "b/lab_1_2026_s.toml", "c/lab_1_2026_s.toml"],
        ["a/run_2026_10_05.toml", "b/run_2026_10_06.toml", "c/run_2026_11_01.toml"],
    ],
)
def test_a_prescribed_name_costs_nobody_a_row(cli, names):
    grade_class(cli, dict(zip(names, (GOOD, UNFINISHED, "not TOML"), strict=True)), {})


def test_the_only_student_keeps_a_short_id(cli):
    counted = {"doesam_42_501_a.toml": GOOD, "doesam_42_502_b.toml": GOOD}
    results = grade_class(cli, counted, {"doesam_42_503_c.pdf": PDF}).json["results"]
    assert {(row["student"], row["student_id"]) for row in results} == {("doesam", "42")}


def test_a_challenge_may_have_everyday_numbers_in_its_name(cli):
    write({"cs_451_2026_task.toml": TASK})
    [row] = cli("grade", "--json", "cs_451_2026_task.toml").json["results"]
    assert (row["kind"], row["solved"], row["student"]) == ("challenge", True, "")


def test_files_that_the_shell_has_listed_share_a_row_too(cli):
    files = {"a_1_501_s.toml": GOOD, "a_1_502_report.pdf": PDF}
    write(files)
    for form in ([], ["--csv"]):
        ran = cli("grade", "--challenge", "task.toml", *files, *form)
        assert ran.status == 0 and len(ran.out.splitlines()) == 2


def make_row(file, **fields):
    return GradeRow(file, **{"judged_by": "task.toml", "student": Student("a"), **fields})


def test_files_rank_by_verdict_and_then_by_moves():
    ranking = [
        make_row("short", solved=True, moves=3),
        make_row("long", solved=True, moves=4),
        make_row("undecided", kind="ungraded", claim="impossible"),
        make_row("wrong"),
        make_row("unmatched", judged_by=""),
        make_row("broken.toml", kind="unreadable"),
        make_row("report.pdf", kind="unreadable"),
    ]
    for place, best in enumerate(ranking):
        rows = ranking[place:]
        assert choose_rows(rows, {})[0] == choose_rows(rows[::-1], {})[0] == [best]


def test_an_interrupt_gives_no_zero_for_an_attachment():
    waiting = make_row("s.toml", kind="ungraded", judged_by="")
    assert choose_rows([make_row("report.pdf", kind="unreadable"), waiting], {})[0] == [waiting]


def test_the_warning_names_the_challenge_that_a_student_lacks(cli):
    write({"other.toml": TASK})
    empty = {"A_1_assignsubmission_file/t.toml": ""}
    counted = {
        "A_1_assignsubmission_file/s.toml": GOOD.replace("challenges/one_forged_yes", "task.toml")
    }
    ran = grade_class(cli, counted, empty, "--challenge", "other.toml")
    assert ran.json["warnings"][0].endswith(", but none for the challenge other.toml")
    assert "none for" not in grade_class(cli, counted, empty).err


OLD_TASK = TASK.replace("search mutual_exclusion crashes=0", "way p2 down crashes=1")
OLD_GOOD = solution(*BEGIN, "crash p2").replace("challenges/one_forged_yes", "task.toml")


@pytest.mark.parametrize(
    ("first", "second", "solved"),
    [
        (GOOD, OLD_GOOD, True),
        (UNFINISHED, OLD_GOOD, True),
        (GOOD, UNFINISHED, True),
        (UNFINISHED, UNFINISHED, False),
    ],
    ids=["both", "old", "new", "neither"],
)
def test_versions_of_a_challenge_share_one_row(cli, first, second, solved):
    write({"old/task.toml": OLD_TASK})
    write({"in/A_1_assignsubmission_file/a.toml": first})
    write({"in/A_1_assignsubmission_file/b.toml": second})
    ran = cli("grade", "--json", "--challenge", "task.toml", "--challenge", "old/task.toml", "in")
    [row] = ran.json["results"]
    assert (row["challenge"], row["solved"]) == ("task", solved)
    assert "none for the challenge" not in ran.err


def test_namesakes_with_different_titles_are_two_challenges(cli):
    write({"week2/task.toml": OLD_TASK.replace('"', '"Week 2: ', 1)})
    counted = {"a_1_501_s.toml": GOOD, "a_1_502_s.toml": OLD_GOOD}
    assert grade_class(cli, counted, {}, "--challenge", "week2/task.toml").status == 0
