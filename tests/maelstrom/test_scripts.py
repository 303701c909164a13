"""A script runs with the interpreter that its #! line names, and TypeScript with one installed."""

import sys
import venv
from pathlib import Path

import pytest

from playground.maelstrom.scripts import Shebang, read_shebang
from playground.text.errors import BadInput
from tests.maelstrom.programs import echo_program, opened, violations


def write_executable(name: str, text: str) -> Path:
    path = Path(name).resolve()
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)
    return path


def install(monkeypatch: pytest.MonkeyPatch, *names: str) -> None:
    """Replace the PATH with commands that record their command line and then serve echoes."""
    monkeypatch.setenv("PATH", str(Path("bin").resolve()))
    record = f"echo \"${{0##*/}} $*\" >'{Path.cwd()}/ran'"
    script = f"#!/bin/sh\n{record}\nexec '{sys.executable}' '{echo_program()}'\n"
    for name in names:
        write_executable(name if "/" in name else f"bin/{name}", script)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("#!/usr/bin/python3 -u\r", Shebang((), "/usr/bin/python3", ("-u",))),
        ("#! /usr/bin/env -S A=1 uv run", Shebang(("A=1",), "uv", ("run",))),
        ("#!/usr/bin/env -Sdeno run '-A'", Shebang((), "deno", ("run", "-A"))),
        ("#!/usr/bin/env -S -u HOME node", Shebang((), "node", ())),
        ("#![allow(unused)]", Shebang()),
        ("#!/usr/bin/env", Shebang()),
        ("#! ", Shebang()),
    ],
)
def test_a_shebang_is_read_through_env(line: str, expected: Shebang) -> None:
    assert read_shebang(write_executable("script", f"{line}\n")) == expected


@pytest.mark.parametrize(
    ("name", "command"),
    [("a.ts", "ts-node"), ("a.js", "deno run"), ("a.py", "uv run --script"), ("a.py", "pypy3")],
)
def test_a_shebang_takes_precedence_over_the_suffix(
    name: str, command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    script = write_executable(name, f"#!/usr/bin/env -S {command}\n")
    install(monkeypatch)
    with pytest.raises(BadInput, match=f"{name} needs `{command.split()[0]}` according to its #!"):
        opened(script)
    install(monkeypatch, command.split()[0])
    assert opened(script, nodes=1).world.nodes["n0"].real_time
    assert Path("ran").read_text() == f"{command} {script}\n"


def test_a_virtual_environment_provides_its_packages_in_virtual_time() -> None:
    venv.create("env", symlinks=True)
    next(Path("env").glob("lib/*/site-packages")).joinpath("only_here.py").touch()
    source = f"#!{Path.cwd()}/env/bin/python\nimport only_here\n{echo_program().read_text()}"
    assert not opened(write_executable("a.py", source), nodes=1).world.nodes["n0"].real_time


def test_a_python_from_another_machine_is_replaced() -> None:
    source = f"#!/home/author/env/bin/python\n{echo_program().read_text()}"
    assert not opened(write_executable("a.py", source), nodes=1).world.nodes["n0"].real_time


def test_a_launcher_needs_no_shebang() -> None:
    launcher = write_executable("run", f"exec '{sys.executable}' '{echo_program()}'\n")
    assert violations(opened(launcher, nodes=1)) == {}


@pytest.mark.parametrize(
    ("installed", "library", "chosen"),
    [
        (("deno", "node_modules/.bin/ts-node"), "", "ts-node"),
        (("deno", "tsx"), "const input = Deno.stdin;", "deno"),
        (("bun", "tsx"), "// unlike Bun.stdin", "tsx"),
    ],
)
def test_typescript_gets_a_runner_that_suits_it(
    installed: tuple[str, ...], library: str, chosen: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    install(monkeypatch, *installed)
    Path("a.ts").write_text('import {\n  input,\n} from "./library";\n')
    Path("library.ts").write_text(library)
    opened(Path("a.ts").resolve(), nodes=1)
    assert Path("ran").read_text().split()[0] == chosen


def test_tsx_is_given_the_configuration_of_the_project(monkeypatch: pytest.MonkeyPatch) -> None:
    install(monkeypatch, "tsx")
    Path("a.ts").touch()
    Path("tsconfig.json").touch()
    opened(Path("a.ts").resolve(), nodes=1)
    assert f"--tsconfig={Path.cwd()}/tsconfig.json" in Path("ran").read_text()


@pytest.mark.parametrize(
    ("source", "message"), [("", "needs tsx, .* or Node.js 22.7"), ("Bun.stdin", "needs Bun")]
)
def test_typescript_without_a_runner_says_what_to_install(
    source: str, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    install(monkeypatch)
    Path("a.ts").write_text(source)
    with pytest.raises(BadInput, match=message):
        opened(Path("a.ts").resolve())


def install_old_python(monkeypatch: pytest.MonkeyPatch) -> Path:
    """Activate a virtual environment whose Python claims to be 3.9, and return its packages."""
    venv.create("env", symlinks=True)
    monkeypatch.setenv("PATH", f"{Path.cwd()}/env/bin:/usr/bin:/bin")
    packages = next(Path("env").glob("lib/*/site-packages"))
    (packages / "old.pth").write_text("import sys; sys.version_info = (3, 9)\n")
    return packages


@pytest.mark.parametrize(("package", "real_time"), [("json", False), ("only_here", True)])
def test_an_old_python_only_runs_a_script_that_needs_its_packages(
    package: str, real_time: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    (install_old_python(monkeypatch) / "only_here.py").touch()
    source = f"#!/usr/bin/env python3\nimport os, {package} as p\n{echo_program().read_text()}"
    assert (
        opened(write_executable("a.py", source), nodes=1).world.nodes["n0"].real_time == real_time
    )


def test_a_script_keeps_the_packages_of_the_playground() -> None:
    venv.create("env", symlinks=True)
    source = (
        f"#!{Path.cwd()}/env/bin/python\nfrom platformdirs import *\n{echo_program().read_text()}"
    )
    assert violations(opened(write_executable("a.py", source), nodes=1)) == {}
