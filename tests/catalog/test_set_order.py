"""Sets that a protocol file builds itself have the same order in every process."""

from pathlib import Path
from string import ascii_lowercase

import pytest

from playground.catalog.modules import import_file


@pytest.mark.parametrize(
    "code",
    [
        "found = []\nfor name in NAMES - {'me'}: found.append(name)",
        "class Node:\n def names(self): return [n for n in set(NAMES)]\nfound = Node().names()",
        "found = [*NAMES]",
        "*found, = NAMES",
        "found = list(NAMES)",
        "found = sorted(NAMES, key=len)",
        "found = [name for _, name in enumerate(NAMES)]",
    ],
)
def test_a_set_is_iterated_in_the_order_of_its_members(code: str, tmp_path: Path) -> None:
    file = tmp_path / "letters.py"
    file.write_text(f"NAMES = frozenset({ascii_lowercase!r})\n{code}")
    assert "".join(import_file(file).found) == ascii_lowercase


def test_other_values_and_sets_that_are_only_passed_on_stay_as_they_are(tmp_path: Path) -> None:
    file = tmp_path / "others.py"
    file.write_text("big = {1, 2}\nmax(big, {1}, key=len).add(3)\nrows = [*zip(*['ba', 'dc'])]")
    module = import_file(file)
    assert module.big == {1, 2, 3} and module.rows == [("b", "d"), ("a", "c")]
