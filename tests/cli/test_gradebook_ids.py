"""The gradebook has the name and the number by which a learning platform knows a student."""

import csv
import io
from pathlib import Path

import pytest

from playground.teaching.grading.rows import GradeRow, as_csv
from playground.teaching.grading.students import Student, find_student
from tests.cli.challenges import GOOD, TASK, write

RELEASED_COLUMNS = ["file", "student", "challenge", "verdict", "solved", "moves", "par", "why"]


def read_csv(*rows):
    return [*csv.reader(io.StringIO(as_csv(rows).decode("utf-8-sig")))]


@pytest.mark.parametrize(
    ("path", "name", "number"),
    [
        ("Sam Doe_7024_assignsubmission_file/s.toml", "Sam Doe", "7024"),
        ("Sam Doe_7024_assignsubmission_file_/s.toml", "Sam Doe", "7024"),
        ("Sam_Doe_7024_assignsubmission_file/s.toml", "Sam_Doe", "7024"),
        ("Sam Doe_7_assignsubmission_onlinetext_onlinetext.html", "Sam Doe", "7"),
        ("Sam Doe_7024_assignsubmission_file_lab_101_202_s.toml", "Sam Doe", "7024"),
        ("Group 12-Sam Doe_7024_assignsubmission_file/s.toml", "Group 12-Sam Doe", "7024"),
        ("Group 12_3_assignsubmission_file/s.toml", "Group 12", "3"),
        ("Default group_assignsubmission_file/s.toml", "Default group", ""),
        ("Standardgruppe_assignsubmission_file_lab_101_202_s.toml", "Standardgruppe", ""),
        ("Participant_0042_assignsubmission_file/s.toml", "Participant", "0042"),
        ("doesam_12345_67890_name-1.toml", "doesam", "12345"),
        ("doesam_LATE_12345_67890_name-1.toml", "doesam", "12345"),
        ("doe--sam_late_12345_67890_s.toml", "doe--sam", "12345"),
        ("doesam_7_67890_s.toml", "doesam", "7"),
        ("doesam_LATE_99_5_s.toml", "doesam", "99"),
        ("doesam_12345_2026_s.toml", "doesam", "12345"),
        ("doesam_12345_text.html", "doesam", "12345"),
        ("doesam_LATE_7_link.html", "doesam", "7"),
        ("team1_12345_67890_s.toml", "team1", "12345"),
        ("doe_sam12345_question_555_67890_s.toml", "doe_sam12345", ""),
        ("anon_83921_67890_s.toml", "anon_83921", ""),
        ("LATE_anon_x7Kq2_67890_111_222_s.toml", "anon_x7Kq2", ""),
        ("anon_x7Kq2_text.html", "anon_x7Kq2", ""),
        ("Lab_1_2_sdoe_attempt_2026-03-01-10-00-00_s.toml", "sdoe", ""),
        ("1234-5678 - Sam Doe- 17 February 2026 1523/s.toml", "Sam Doe", ""),
        ("1234-5678 - Sam Doe - 2026-02-17 15_23/s.toml", "Sam Doe", ""),
        ("1234-5678 - Sam Doe - 1 March - s.toml", "Sam Doe", ""),
        ("1234-5678 - Sam Doe - Mar 1, 2026 1000 AM/s.toml", "Sam Doe", ""),
        # What a student calls a file does not change whose it is.
        ("doesam_7_67890_111_222_s.toml", "doesam", "7"),
        ("doesam_7_67890_question_1_2_s.toml", "doesam", "7"),
        ("doesam_7_67890_text.html", "doesam", "7"),
        ("doesam_12345_67890_Al_7025_assignsubmission_file_s.toml", "doesam", "12345"),
        ("Sam_7024_assignsubmission_file_Al_7025_assignsubmission_file_s.toml", "Sam", "7024"),
        ("L_sdoe_attempt_2026-03-01-10-00-00_al_attempt_2026-03-01-10-00-00.toml", "sdoe", ""),
    ],
)
def test_a_path_gives_the_name_and_the_number(path, name, number):
    student = find_student(Path("in", path))
    assert (student.name, student.id) == (name, number)


@pytest.mark.parametrize(
    "path", ["cs_451_2026_fall/sam_7024.toml", "lab_1_text.toml", "s_1_2.toml"]
)
def test_other_paths_name_no_student(path):
    assert find_student(Path(path)) is None


def test_the_released_columns_keep_their_places():
    assert read_csv(GradeRow("s.toml"))[0] == [*RELEASED_COLUMNS, "student_id"]
    heads, cells = read_csv(GradeRow("s.toml", claim="impossible", student=Student("sam", "12345")))
    assert heads == [*RELEASED_COLUMNS, "claim", "student_id"]
    assert cells[-2:] == ["impossible", "12345"]


@pytest.mark.parametrize("number", ["0042", "170000000012345"])
def test_a_number_that_a_spreadsheet_would_change_is_marked_as_text(number):
    _, cells = read_csv(GradeRow("s.toml", student=Student("Sam", number)))
    assert cells[-1] == f"'{number}"


def test_two_students_of_one_name_are_two_students(cli, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("task.toml").write_text(TASK, encoding="utf-8")
    write({"in/Sam Doe_07024_assignsubmission_file_s.toml": GOOD})
    write({"in/Sam Doe_7025_assignsubmission_file_s.txt": "no solution"})
    results = cli("grade", "--json", "--challenge", "task.toml", "in").json["results"]
    found = [(row["student"], row["student_id"], row["solved"]) for row in results]
    assert found == [("Sam Doe", "07024", True), ("Sam Doe", "7025", False)]
