"""The gradebook has the number by which Moodle or Canvas knows a student."""

import csv
import io
from pathlib import Path

import pytest

from playground.teaching.grading.rows import Row, as_csv
from playground.teaching.grading.submissions import find_student_id
from tests.cli.challenges import GOOD, TASK, write

RELEASED_COLUMNS = ["file", "student", "challenge", "verdict", "solved", "moves", "par", "why"]


def read_csv(*rows):
    return [*csv.reader(io.StringIO(as_csv(rows).decode("utf-8-sig")))]


@pytest.mark.parametrize(
    ("path", "number"),
    [
        ("in/Sam Doe_7024_assignsubmission_file/s.toml", "7024"),
        ("in/Sam Doe_7024_assignsubmission_file_/s.toml", "7024"),
        ("in/Sam Doe_7024_assignsubmission_file_lab_101_202_s.toml", "7024"),
        ("in/Group 12-Sam Doe_7024_assignsubmission_file/s.toml", "7024"),
        ("in/Participant_0042_assignsubmission_file/s.toml", "0042"),
        ("in/doesam_12345_67890_name-1.toml", "12345"),
        ("in/doesam_LATE_12345_67890_name-1.toml", "12345"),
        ("in/doesam_12345_67890_111_222_s.toml", "12345"),
        # A file that is named like a classmate's never gets that number.
        ("in/Sam_7024_assignsubmission_file_Al_7025_assignsubmission_file_s.toml", "7024"),
        ("in/doesam_12345_67890_Al_7025_assignsubmission_file_s.toml", ""),
        ("in/doesam12345_question_555_67890_s.toml", ""),
        ("in/anon_83921_67890_s.toml", ""),
        ("in/LATE_anon_83921_67890_s.toml", ""),
        ("in/Default group_assignsubmission_file/s.toml", ""),
        ("in/Lab 1_sdoe_attempt_2026-03-01-10-00-00_s.toml", ""),
        ("in/1234-5678 - Sam Doe - 1 March - s.toml", ""),
        ("cs_451_2026_fall/sam_7024.toml", ""),
    ],
)
def test_the_number_is_read_only_from_the_paths_of_moodle_and_canvas(path, number):
    assert find_student_id(path) == number


def test_the_released_columns_keep_their_places():
    assert read_csv(Row("s.toml"))[0] == [*RELEASED_COLUMNS, "student_id"]
    heads, cells = read_csv(Row("doesam_12345_67890_s.toml", claim="impossible"))
    assert heads == [*RELEASED_COLUMNS, "claim", "student_id"]
    assert cells[-2:] == ["impossible", "12345"]


@pytest.mark.parametrize("number", ["0042", "170000000012345"])
def test_a_number_that_a_spreadsheet_would_change_is_marked_as_text(number):
    _, cells = read_csv(Row(f"Sam_{number}_assignsubmission_file/s.toml"))
    assert cells[-1] == f"'{number}"


def test_two_students_of_one_name_are_two_students(cli, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("task.toml").write_text(TASK, encoding="utf-8")
    write({"in/Sam Doe_07024_assignsubmission_file_s.toml": GOOD})
    write({"in/Sam Doe_7025_assignsubmission_file_s.txt": "no solution"})
    results = cli("grade", "--json", "--challenge", "task.toml", "in").json["results"]
    found = [(row["student"], row["student_id"], row["solved"]) for row in results]
    assert found == [("Sam Doe", "07024", True), ("Sam Doe", "7025", False)]
