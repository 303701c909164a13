"""Every case runs either in `make check`, once, or in `make slow`."""

import subprocess

import pytest

from playground.catalog import catalog, comparisons, scenarios
from tests.helpers import ROOT
from tests.sweeps import CORE_LESSONS, CORE_PROTOCOLS, pick_core, sweep
from tests.systems import needs, posix_only


def test_a_sweep_has_every_case_and_all_but_the_core_and_the_named_ones_are_slow():
    names = ["a/raft", "a/raft_joint", "b/zab", "px_duel"]
    cases = sweep(iter(names), also="zab")
    assert [case.values[0] for case in cases] == names
    assert [[mark.name for mark in case.marks] for case in cases] == [[], ["slow"], [], []]


def test_a_sweep_cannot_lose_its_cases_unnoticed():
    with pytest.raises(ValueError, match="no case zap"):
        sweep(["raft", "zab"], also="zap")
    with pytest.raises(ValueError, match="no core case"):
        sweep(["zab"])


def test_each_core_name_exists():
    assert len(pick_core(catalog.names())) == len(CORE_PROTOCOLS)
    assert len(pick_core([*scenarios.names(), *comparisons.names()])) == len(CORE_LESSONS)


def list_selections(*arguments):
    """Return the paths in each call of pytest that make would execute."""
    command = ["make", "--dry-run", *arguments]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    calls = [line.partition("-m pytest")[2].split() for line in done.stdout.splitlines()]
    return [[word for word in call if "tests/" in word] for call in calls if call]


@posix_only
@needs("make")
def test_make_check_runs_each_file_once_and_a_path_selects_only_itself(monkeypatch):
    for inherited in ("MAKEFLAGS", "ARGS"):
        monkeypatch.delenv(inherited, raising=False)
    quick, thorough = list_selections("check")
    assert quick and thorough == [f"--ignore={path}" for path in quick]
    assert list_selections("test", "ARGS=-x") == [quick]
    assert list_selections("check", "ARGS=tests/web") == [["tests/web"]]
