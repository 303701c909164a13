"""The table in docs/grading.md of the commands that run Python files is what they really do."""

from docs.generate.python_files import LINES, PAGE, TABLE, generate_page, try_line
from playground.cli.table import COMMANDS


def test_the_table_is_up_to_date():
    page = PAGE.read_text(encoding="utf-8")
    assert TABLE.search(page) and page == generate_page(), "run make docs"


def test_every_command_is_tried():
    assert {line.split()[0] for line in LINES} == COMMANDS.keys() - {"open"} | {"s.toml"}


def test_no_command_is_listed_as_safe_because_it_failed_early():
    for line in LINES:
        if f"| `playground {line}` | no |" in PAGE.read_text(encoding="utf-8"):
            output = try_line(line)[1]
            assert not output.startswith("playground:") or "refusing to run" in output, output
