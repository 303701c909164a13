"""Importing protocol files and their sibling modules."""

import sys
from pathlib import Path

import pytest

from playground.catalog.modules import import_file
from playground.text.errors import BadInput


def written(folder: Path, **sources: str) -> Path:
    folder.mkdir(exist_ok=True)
    for name, source in sources.items():
        (folder / f"{name}.py").write_text(source)
    return folder


def test_a_file_may_import_the_one_beside_it_which_is_loaded_once(tmp_path: Path) -> None:
    written(tmp_path, upper="import lower", lower="class Node: pass")
    upper = import_file(tmp_path / "upper.py")
    assert import_file(tmp_path / "lower.py", again=False) is upper.lower
    assert import_file(tmp_path / "upper.py").lower is upper.lower


def test_who_changes_a_file_gets_it_anew_with_all_that_import_it(tmp_path: Path) -> None:
    written(tmp_path, upper="import lower", lower="number = 1")
    assert import_file(tmp_path / "upper.py").lower.number == 1
    written(tmp_path, lower="number = 2")
    assert import_file(tmp_path / "upper.py").lower.number == 2


def test_a_namesake_in_another_folder_is_another_file(tmp_path: Path) -> None:
    for number in (1, 2):
        written(tmp_path / f"{number}", upper="import lower", lower=f"number = {number}")
    found = [import_file(tmp_path / f"{n}" / "upper.py").lower.number for n in (1, 2, 1)]
    assert found == [1, 2, 1]


def test_a_mistake_in_the_file_beside_is_reported_with_its_place(tmp_path: Path) -> None:
    written(tmp_path, upper="import lower", lower="\nnumber = = 2")
    with pytest.raises(BadInput, match=r"lower\.py:2:.*not valid Python"):
        import_file(tmp_path / "upper.py")
    assert "upper" not in sys.modules


def test_no_bytecode_is_left_beside_it(tmp_path: Path) -> None:
    import_file(written(tmp_path, alone="number = 1") / "alone.py")
    assert [file.name for file in tmp_path.iterdir()] == ["alone.py"]
