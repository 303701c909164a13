"""`make slow` can be finished in parts, and never counts a case that has not passed."""

import os
import subprocess
import sys

import pytest

from tests.helpers import ROOT

CASES = """
import os
import pytest

@pytest.fixture
def name(request):
    name = request.node.name.removeprefix("test_")
    with open("ran", "a") as file:
        print(name, file=file)
    yield name
    assert os.environ.get("BAD_TEARDOWN") != name

def play(name):
    if os.environ.get("KILL") == name:
        os._exit(9)
    if os.environ.get("SKIP") == name:
        pytest.skip()
    assert os.environ.get("FAIL") != name

def test_a(name): play(name)
def test_b(name): play(name)
def test_c(name): play(name)
"""


@pytest.fixture
def run(tmp_path):
    """Run the three cases. Return the exit status, the cases that began, and the output."""
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/test_cases.py").write_text(CASES)
    (tmp_path / "pytest.ini").touch()

    def run(*options, **troubles):
        (tmp_path / "ran").write_text("")
        plain = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTHONPATH": str(ROOT / "tests")}
        done = subprocess.run(
            [sys.executable, "-m", "pytest", "-p", "resuming", *options],
            cwd=tmp_path,
            env=os.environ | plain | troubles,
            capture_output=True,
            text=True,
        )
        return done.returncode, sorted((tmp_path / "ran").read_text().split()), done.stdout

    return run


def test_a_killed_run_resumes_with_the_case_that_it_was_in(run):
    assert run(KILL="b")[:2] == (9, ["a", "b"])
    status, ran, output = run("-p", "xdist.plugin", "-n", "1", "--resume")
    assert (status, ran) == (0, ["b", "c"])
    assert "Passed in earlier parts: 1, of which 0 before the last change" in output
    assert run("--resume")[:2] == (0, [])
    assert run("--resume", "-k", "misspelt")[0] == pytest.ExitCode.NO_TESTS_COLLECTED


def test_a_failure_a_skip_and_an_error_in_teardown_are_run_again(run):
    assert run(FAIL="a", SKIP="b", BAD_TEARDOWN="c")[0] == 1
    assert run("--resume")[:2] == (0, ["a", "b", "c"])


def test_a_run_withdraws_the_earlier_passes_of_just_the_cases_that_it_selects(run, tmp_path):
    run()
    run("tests/test_cases.py::test_b", FAIL="b")
    (tmp_path / "tests/changed.py").touch()
    _, ran, output = run("--resume")
    assert ran == ["b"]
    assert "Passed in earlier parts: 2, of which 2 before the last change" in output
    run("-k", "test_a or test_b", KILL="a")
    assert run("--resume")[1] == ["a", "b"]


def test_a_case_whose_body_has_not_run_has_not_passed(run):
    run("--setup-only")
    assert run("--resume")[1] == ["a", "b", "c"]
