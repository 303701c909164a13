"""What a shim replaces behaves like the original.

The folder `probes` has a program for each runtime, with a probe for each replaced function. A probe
observes types, ranges, errors and random bits. The probe `values` returns the values themselves.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import closing
from functools import cache
from math import inf
from pathlib import Path
from typing import Any

import pytest

from playground.maelstrom import runtimes
from playground.maelstrom.identity import SHIMS_VERSION, Origin, make_shim_variables
from playground.maelstrom.process import VirtualProcess, Wait
from playground.text.errors import BadInput
from tests.maelstrom.programs import echo_program, opened, violations
from tests.maelstrom.runtimes import GO, NODE, RUBY

PROBES = Path(__file__).parent / "probes"

MARKS = {"probes.py": [], "probes.cjs": NODE, "probes.rb": RUBY, "probes.go": GO}
FILES = [pytest.param(file, marks=marks) for file, marks in MARKS.items()]

INPUT = "a,b\nc\nd"
"""What a probe of stdin reads, once it has said that it is ready."""

IMPOSSIBLE_PID = {"PLAYGROUND_PID": str(2**22 + 1)}
"""No process has this id, so the probes of `kill` cannot reach another one."""


def list_probes() -> Iterator[Any]:
    for file, marks in MARKS.items():
        for name in re.findall(r"""probe\(["'](.+?)["']""", (PROBES / file).read_text()):
            if name != "values":
                yield pytest.param(file, name, marks=marks)


@cache
def build_command(file: str, shimmed: bool) -> list[str]:
    return runtimes.command_for(PROBES / file, runtimes.language_of(PROBES / file), shimmed, "")


def make_environment(file: str, node: str = "n0", life: int = 0, shims: int = SHIMS_VERSION) -> Any:
    origin = Origin(node, 0, life, False, shims)
    return runtimes.make_environment(make_shim_variables(origin, file.endswith(".go")))


def list_inputs(name: str) -> list[str]:
    return [name, INPUT] if name.endswith("stdin") else [name]


def observe_with_shim(file: str, name: str, environment: dict[str, str]) -> Any:
    with closing(VirtualProcess(build_command(file, True), environment, print, inf)) as process:
        for line in list_inputs(name):
            reaction = process.react(line)
            while not reaction.lines:
                assert reaction.deadline is not None, (reaction.failure, reaction.log)
                reaction = process.react(Wait.OUTPUT)
    return json.loads(reaction.lines[0])


def observe_without_shim(file: str, name: str) -> Any:
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(build_command(file, False), env=make_environment(file), **pipes) as child:
        for line in list_inputs(name):
            print(line, file=child.stdin, flush=True)
            answer = child.stdout.readline()
        child.kill()
    return json.loads(answer)


@pytest.mark.parametrize(("file", "name"), list(list_probes()))
def test_a_probe_observes_the_same_with_and_without_the_shim(file: str, name: str) -> None:
    if name.startswith("Queue#") and not has_timeouts_of_queues():
        pytest.skip("not installed: Ruby 3.2")
    shimmed = observe_with_shim(file, name, make_environment(file) | IMPOSSIBLE_PID)
    assert shimmed == observe_without_shim(file, name)


def has_timeouts_of_queues() -> bool:
    return subprocess.run(["ruby", "-e", "exit RUBY_VERSION >= '3.2'"], check=False).returncode == 0


@pytest.mark.parametrize("file", FILES)
def test_values_repeat_but_differ_between_nodes_and_restarts(file: str) -> None:
    lives = [("n0", 0), ("n1", 0), ("n0", 1), ("n0", 0)]
    *seen, again = (observe_with_shim(file, "values", make_environment(file, *e)) for e in lives)
    assert again == seen[0]
    for key in ("pid", "clock at the start", "clock in init"):
        assert len({each[key] for each in seen}) == len(seen), key
    drawn = [value for each in seen for value in each["random"]]
    assert len(set(drawn)) == len(drawn)


def test_no_two_processes_of_a_run_share_an_id() -> None:
    lives = [(f"n{index}", life) for index in range(25) for life in range(100)]
    assert len({make_environment("", *each)["PLAYGROUND_PID"] for each in lives}) == len(lives)


@pytest.mark.parametrize("file", FILES)
def test_version_1_gives_the_values_of_the_releases(file: str) -> None:
    released = json.loads((PROBES / "version_1.json").read_text())[file]
    seen = observe_with_shim(file, "values", make_environment(file, "n1", 1, shims=1))
    if (
        file == "probes.go"
    ):  # the others depend on what each version of its runtime does at the start
        seen = {"pid": seen["pid"]}
    assert seen == released


@pytest.mark.parametrize("file", [pytest.param("probes.cjs", marks=NODE)])
def test_math_random_has_the_same_leading_bits_in_every_version(file: str) -> None:
    environments = (make_environment(file, shims=shims) for shims in (1, SHIMS_VERSION))
    old, new = (observe_with_shim(file, "values", each)["random"][0] for each in environments)
    assert 0 < new - old < 2**-32


@pytest.mark.parametrize("ending", ["pass", "sys.exit()"])
def test_python_lives_on_in_its_other_threads(ending: str) -> None:
    program = echo_program()
    serve = f"threading.Thread(target=exec, args=[{program.read_text()!r}, {{}}]).start()"
    program.write_text(f"import sys, threading\n{serve}\n{ending}")
    assert violations(opened(program, "echo", "ask c0 echo echo=1", "finish", nodes=1)) == {}


@pytest.mark.parametrize("clock", ["process_time", "thread_time"])
def test_processor_time_is_virtual_in_python(clock: str) -> None:
    check = f"""
        assert 0 < time.{clock}() - time.monotonic() + 1e-5 < 1e-4
        assert 0 < time.{clock}_ns() - time.monotonic_ns() + 1e4 < 1e5
    """
    session = opened(echo_program(check), "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert violations(session) == {}


def test_a_thread_inherits_the_context_if_python_is_told_so(monkeypatch) -> None:
    monkeypatch.setenv("PYTHON_THREAD_INHERIT_CONTEXT", "1")
    seen = observe_with_shim("probes.py", "the context of a thread", make_environment("probes.py"))
    assert seen == ["given", "given"]


def test_the_workers_of_an_executor_end_with_the_main_thread() -> None:
    program = echo_program()
    program.write_text(
        "import concurrent.futures as f\npool = f.ThreadPoolExecutor()\npool.submit(int)"
    )
    with pytest.raises(BadInput, match="exited with status 0"):
        opened(program, nodes=1)


def test_a_child_of_multiprocessing_is_reported() -> None:
    program = echo_program("import multiprocessing as m; m.get_context('spawn').Lock()")
    session = opened(program, "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert "fork_exec" in session.protocol.module.program.uncovered_wait


def test_python_with_u_need_not_flush_bytes() -> None:
    program = echo_program()
    write = "def print(text, flush): sys.stdout.buffer.write(text.encode() + b'\\n')"
    program.write_text(f"#!/usr/bin/python3 -u\n{write}\n{program.read_text()}")
    assert violations(opened(program, "echo", "ask c0 echo echo=1", "finish", nodes=1)) == {}


def test_what_python_runs_at_its_start_changes_no_value(tmp_path):
    (tmp_path / "sitecustomize.py").write_text("import time, uuid\ntime.time(), uuid.uuid4()\n")
    plain = make_environment("probes.py")
    seen = observe_with_shim("probes.py", "values", plain | {"PYTHONPATH": str(tmp_path)})
    assert seen == observe_with_shim("probes.py", "values", plain)


def test_modules_that_python_imports_at_its_start_keep_to_virtual_time(tmp_path, monkeypatch):
    (tmp_path / "sitecustomize.py").write_text("import queue, sched, subprocess\n")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    check = """
        import queue, sched, subprocess, sys, time
        assert "sitecustomize" in sys.modules
        assert queue.time is sched.scheduler().timefunc is subprocess._time is time.monotonic
        assert queue.SimpleQueue is queue._PySimpleQueue
    """
    session = opened(echo_program(check), "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert violations(session) == {}


@pytest.mark.parametrize("safe_path", ["", "1"])
def test_python_has_its_usual_module_path(safe_path: str, tmp_path: Path) -> None:
    Path("sitecustomize.py").write_text("import sys\nsys.path.insert(0, 'first')\n")
    Path("real").mkdir()
    Path("real/node.py").write_text(
        "import json, sys\ninput()\nprint(json.dumps(sys.path), flush=True)\ninput()"
    )
    link = tmp_path / "link.py"
    link.symlink_to("real/node.py")
    variables = make_environment("") | {"PYTHONPATH": str(tmp_path), "PYTHONSAFEPATH": safe_path}
    plain, shimmed = (runtimes.command_for(link, "Python", each, "") for each in (False, True))
    usual = subprocess.check_output(plain, env=variables, input="\n\n", text=True)
    with closing(VirtualProcess(shimmed, variables, print, inf)) as process:
        assert process.react("").lines == (usual.strip(),)
