"""The advice for a missing extra works in any folder, and in any kind of environment."""

import shlex
import sys
import tomllib

import pytest

from playground import extras, shell
from playground.extras import REQUIREMENTS, describe_missing_extra
from playground.shell import Shell
from tests.cli.running import ROOT

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
DECLARED = PROJECT["optional-dependencies"]
PYTHON = "/my tools/bin/python"


@pytest.fixture
def advise(monkeypatch):
    """Return the advised command, in an environment that has only the named tools."""

    def advise(extra, tools, kind=Shell.POSIX):
        monkeypatch.setattr(sys, "executable", PYTHON)
        monkeypatch.setattr(extras, "find_spec", lambda name: name in tools)
        monkeypatch.setattr(extras.shutil, "which", lambda name: name in tools)
        monkeypatch.setattr(shell, "detect_shell", lambda: kind)
        return describe_missing_extra(extra, "this").partition("install it with: ")[2]

    return advise


def test_every_extra_that_a_command_may_need_has_advice():
    assert REQUIREMENTS.keys() == DECLARED.keys() - {"dev", "docs"}


@pytest.mark.parametrize("extra", REQUIREMENTS)
def test_the_advice_installs_the_declared_requirements_for_this_interpreter(advise, extra):
    with_pip = [PYTHON, "-P", "-m", "pip", "install", *DECLARED[extra]]
    with_uv = ["uv", "pip", "install", "--python", PYTHON, *DECLARED[extra]]
    assert shlex.split(advise(extra, {"pip", "uv"})) == with_pip
    assert shlex.split(advise(extra, {"uv"})) == with_uv
    assert shlex.split(advise(extra, set())) == [PYTHON, "-I", "-m", "ensurepip", "&&", *with_pip]


def test_an_extra_is_missing_until_all_its_modules_are_installed(advise):
    assert "textual-serve" in advise("web", {"aiohttp"})
    assert advise("web", {"aiohttp", "textual_serve"}) == ""


def test_powershell_gets_the_operator_that_runs_a_quoted_path(advise):
    python = f'& "{PYTHON}"'
    expected = f'{python} -I -m ensurepip; {python} -P -m pip install "wasmtime>=51"'
    assert advise("go", set(), Shell.WINDOWS_POWERSHELL) == expected


def test_no_other_module_advises_on_pip():
    sources = (ROOT / "playground").rglob("*.py")
    advising = [path for path in sources if "pip install" in path.read_text("utf-8")]
    assert advising == []
