"""Every case is in one group, and the quick group covers the whole project."""

import re
import shutil
import subprocess
from collections import Counter

import pytest

from tests import sampling
from tests.durations import select_costly
from tests.helpers import ROOT
from tests.systems import posix_only

TEST = "tests/test_x.py::test_y"


class Case:
    """What the rules use of pytest's items."""

    def __init__(self, parameter, *marks):
        self.name = f"test_y[{parameter}]"
        self.nodeid = f"{TEST}[{parameter}]"
        self.marks = set(marks)

    def get_closest_marker(self, mark):
        return mark in self.marks

    def add_marker(self, mark):
        self.marks.add(mark)

    @property
    def group(self):
        [group] = self.marks & {"slow", "thorough"} or {"quick"}
        return group


@pytest.fixture
def assign(tmp_path, monkeypatch):
    """Return the groups of a test's cases."""
    monkeypatch.setattr(sampling, "COSTLY", tmp_path / "costly.txt")

    def assign(*cases, is_costly=True):
        sampling.COSTLY.write_text(TEST if is_costly else "")
        sampling.assign_groups(cases)
        return [case.group for case in cases]

    return assign


def test_only_a_listed_test_is_thorough(assign):
    assert assign(Case("zab"), Case("raft", "slow"), is_costly=False) == ["quick", "slow"]
    assert assign(Case("zab"), Case("raft", "slow")) == ["thorough", "slow"]


def test_a_flagship_test_keeps_its_flagship_cases_or_else_all(assign):
    sweep = [Case(name, "flagship") for name in ("raft", "raft_joint", "consensus/px_duel")]
    assert assign(*sweep) == ["quick", "thorough", "quick"]
    assert assign(Case("a", "flagship"), Case("b", "flagship")) == ["quick", "quick"]


def test_a_sample_keeps_the_core_and_about_a_third(assign):
    groups = assign(*(Case(name, "sampled") for name in ("paxos", *range(300))))
    assert groups[0] == "thorough"
    assert 80 < groups.count("thorough") < 120
    assert "quick" not in groups


def test_the_cheapest_tests_stay_quick():
    assert select_costly({"c": 92, "a": 3, "d": 1, "b": 4}) == ["b", "c"]


def test_every_package_has_quick_tests():
    costly = set(sampling.COSTLY.read_text(encoding="utf-8").splitlines())
    quick = Counter()
    for file in (ROOT / "tests").glob("*/**/test_*.py"):
        path = file.relative_to(ROOT)
        names = re.findall(r"^(?:async )?def (test_\w+)", file.read_text("utf-8"), re.MULTILINE)
        quick[path.parts[1]] += len({f"{path.as_posix()}::{name}" for name in names} - costly)
    packages = {file.parent.name for file in (ROOT / "playground").glob("*/__init__.py")}
    assert [name for name in [*packages, "protocols", "scenarios"] if not quick[name]] == []


def list_selections(*arguments):
    """Return the `-m` of each call of pytest that make would execute."""
    command = ["make", "--dry-run", *arguments]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    return re.findall(r'-m pytest -n auto +(?:-m "?([a-z ]*[a-z]))?', done.stdout)


@posix_only
@pytest.mark.skipif(not shutil.which("make"), reason="needs make")
def test_make_check_runs_each_group_once_and_a_path_selects_both(monkeypatch):
    for inherited in ("MAKEFLAGS", "ARGS"):
        monkeypatch.delenv(inherited, raising=False)
    assert list_selections("check") == ["not slow and not thorough", "thorough"]
    assert list_selections("test", "ARGS=-x") == ["not slow and not thorough"]
    assert list_selections("test", "ARGS=--ignore=tests/web") == ["not slow and not thorough"]
    assert list_selections("check", "ARGS=tests/core") == [""]
