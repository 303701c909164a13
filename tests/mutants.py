"""Mutation testing of protocols: changes one thing at a time in a protocol file, and lists the
changes that its tests do not notice.

python -m tests.mutants PROTOCOL... [--sample 40] [--seed 0]

To see whether a change makes a difference, its scenarios and random runs are taken again with it.
If outputs and verdicts stay the same, it does not count; but look whether it would in other runs.
"""

import argparse
import ast
import io
import linecache
import os
import re
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures.process import BrokenProcessPool, ProcessPoolExecutor
from importlib.util import find_spec, module_from_spec
from itertools import pairwise
from multiprocessing import get_context
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

import pytest

from playground.catalog import scenarios
from playground.catalog.catalog import load
from playground.catalog.protocol_index import bundled_files
from playground.catalog.scenario import load as load_scenario
from playground.protocol.events import Emit
from playground.protocol.reason_lines import find_reason_lines
from playground.session.playback.save import script_lines
from playground.session.schedule import RandomSchedule
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.helpers import allowed_faults, with_workload

TESTS = Path(__file__).parent
OF_ALL = [
    TESTS / "scenarios/test_scenarios.py",
    TESTS / "checking/search/test_bugs.py",
    TESTS / "protocols/test_conformance.py",
]
"""They test every protocol."""

OPTIONS = [
    "--exitfirst", "--tb=no", "--assert=plain", "-ppytest_timeout", "-ppytest_cov",
    "-pno:cacheprovider", "-pno:unraisableexception", "-pno:threadexception",
]  # fmt: skip
"""The quickest way to the first test that fails."""

RUNS, STEPS = 60, 60

PATIENCE = 120
"""Processor seconds for the tests of one protocol; a change that makes them endless is noticed."""

BOUNDARIES = {ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt}


class Mutant(NamedTuple):
    """A protocol file in which one thing is changed."""

    line: int
    old: str
    new: str
    source: str


# ---- changes

Change = tuple[ast.AST, ast.AST, str]
"""From the beginning of this node to the end of that one there is now something else."""

DISPLAY = ("__pane__", "__waits__")


def mutants(source: str, *more: Callable[[Any], Iterator[Change]]) -> list[Mutant]:
    """Every change that the protocol itself may undergo, and none of its properties.  `more` are
    further operators like `changes`."""
    tree = ast.parse(source)
    classes = [top for top in tree.body if isinstance(top, ast.ClassDef)]
    for top in classes:  # display declarations cannot affect a run
        top.body = [part for part in top.body if getattr(part, "name", "") not in DISPLAY]
    used = {node.id for top in classes for node in ast.walk(top) if isinstance(node, ast.Name)}
    helpers = [top for top in tree.body if isinstance(top, ast.FunctionDef) and top.name in used]
    nodes = [node for top in classes + helpers for node in ast.walk(top)]
    reasons = find_reason_lines(tree)
    found = (change for node in nodes for operator in (changes, *more) for change in operator(node))
    return [changed(source.encode(), *each) for each in found if each[0].lineno not in reasons]


def changed(source: bytes, first: Any, last: Any, new: str) -> Mutant:
    lines = source.splitlines(keepends=True)
    start = sum(map(len, lines[: first.lineno - 1])) + first.col_offset
    end = sum(map(len, lines[: last.end_lineno - 1])) + last.end_col_offset
    text = source[:start] + new.encode() + source[end:]
    return Mutant(first.lineno, source[start:end].decode(), new, text.decode())


def changes(node: Any) -> Iterator[Change]:
    """Boundaries, conditions, quorums, and what is done and in which order."""
    match node:
        case ast.Compare(left=left, ops=[op], comparators=right) if type(op) in BOUNDARIES:
            yield node, node, ast.unparse(ast.Compare(left, [BOUNDARIES[type(op)]()], right))
        case ast.BoolOp(op=op, values=parts):
            for part in parts:
                rest = [each for each in parts if each is not part]
                yield node, node, f"({ast.unparse(ast.BoolOp(op, rest))})"
        case ast.comprehension(ifs=[condition]):
            yield condition, condition, "True"
        case ast.If(test=test, body=[first, *_]):
            yield test, test, str(not isinstance(first, ast.Return))
        case ast.Call(func=ast.Name("majority")):
            yield node, node, f"({ast.unparse(node)} - 1)"
        case ast.BinOp(left=left, right=ast.Constant(int())):
            yield node, node, f"({ast.unparse(left)})"
        case ast.Assign(targets=[ast.Tuple(elts=fields)]):
            yield from ((field, field, "_") for field in fields if isinstance(field, ast.Attribute))
    for body in (getattr(node, "body", None), getattr(node, "orelse", None)):
        if isinstance(body, list):
            yield from ((each, each, "pass") for each in body if acts(each))
            yield from (later(*pair) for pair in pairwise(body) if acts(pair[0]) and sends(pair[1]))


def acts(statement: ast.stmt) -> bool:
    """Does it write a field, or call something?"""
    match statement:
        case ast.Assign(targets=[ast.Attribute()]) | ast.AugAssign(target=ast.Attribute()):
            return True
        case ast.Expr(ast.Call()):
            return True
    return False


def sends(statement: ast.stmt) -> bool:
    return ast.unparse(statement).startswith("self.send(")


def later(write: ast.stmt, send: ast.stmt) -> Change:
    """The message leaves before the field is written."""
    return write, send, f"{ast.unparse(send)}\n{' ' * write.col_offset}{ast.unparse(write)}"


# ---- what notices


class Own:
    """A plugin of pytest that runs what tests this protocol; `noticed` is the test that fails."""

    def __init__(self, protocol: str) -> None:
        self._names = {protocol, *shown(protocol)}
        files = (TESTS / "protocols").glob("test_*.py")
        self.files = [*OF_ALL, *(f for f in files if mentions(protocol, f.read_text("utf-8")))]
        self.noticed = ""

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [i for i in items if i.path not in OF_ALL or self._names & concerned(i)]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed:
            self.noticed = self.noticed or report.nodeid


def concerned(item: pytest.Item) -> set[str]:
    """The protocols and scenarios that a test has as parameters."""
    call = getattr(item, "callspec", None)
    given = call.params.values() if call else ()
    return {getattr(each, "protocol", each) for each in given}


def mentions(protocol: str, text: str) -> bool:
    """By family and name, which need not stand together."""
    return all(re.search(rf"\b{word}\b", text) for word in protocol.split("/"))


def shown(protocol: str) -> dict[str, Path]:
    """The scenarios that play it."""
    line = re.compile(rf'^protocol *= *"{protocol}"', re.MULTILINE)
    return {
        n: path for n, path in scenarios.files().items() if line.search(path.read_text("utf-8"))
    }


def list_modules(protocol: str) -> list[str]:
    """The module of a protocol, and the private modules that hold some of its roles."""
    homes = {role.__module__ for role in load(protocol).roles}
    return [load(protocol).module.__name__, *sorted(home for home in homes if "._" in home)]


def tested(protocol: str, module: str, source: str) -> str:
    """The first test that fails; "" if all pass."""
    own = Own(protocol)
    try:
        install(module, source)
    except Exception as error:  # noqa: BLE001  # as any test would notice
        return f"{type(error).__name__} in the file"
    status = pytest.main([*OPTIONS, *map(str, own.files)], plugins=[own])
    return own.noticed or ("" if status == pytest.ExitCode.OK else str(status))


def install(changed_module: str, source: str) -> None:
    """From now on this process takes that for what is in the file, and what else there is of its
    family builds on it."""
    package, _, name = changed_module.rpartition(".")
    for module in [m for m in sys.modules if f"{m}.".startswith(f"{package}.")]:
        del sys.modules[module]
    spec = find_spec(f"{package}.{name}")
    assert spec and spec.origin
    module = sys.modules[spec.name] = module_from_spec(spec)
    setattr(sys.modules[package], name, module)
    linecache.cache[spec.origin] = len(source), None, source.splitlines(True), spec.origin
    exec(compile(source, spec.origin, "exec"), vars(module))


# ---- what makes a difference

Run = tuple[dict[str, Any], list[str]]
"""The arguments of the set-up, and the lines of the notation."""


def runs(protocol: str) -> list[Run]:
    """Its scenarios, and random runs with all faults that its model allows."""
    found: list[Run] = []
    for path in shown(protocol).values():
        scenario = load_scenario(path).scenario
        if "bug" not in scenario.setup:
            found.append((scenario.setup, [line for step in scenario.step for line in step.do]))
    for seed in range(RUNS):
        session = with_workload(load(protocol))
        session.run(RandomSchedule(seed, allowed_faults(session)), STEPS)
        found.append(({}, script_lines(session)))
    return found


def outcomes(protocol: str, module: str, source: str, runs: list[Run]) -> list[Counter[str]]:
    """What each run outputs, and how it is judged.  What can't be done is left out."""
    install(module, source)
    found = []
    for setup, lines in runs:
        session = Session(load(protocol), setup)
        seen = Counter[str]()
        for line in (*lines, "finish"):
            try:
                session.execute(line)
            except BadInput:
                continue
            except Exception as error:  # noqa: BLE001  # the protocol's
                seen[type(error).__name__] += 1
        seen.update(f"{name} {word}" for name, word in session.verdicts().items())
        for _, result in session.history.walk(1, session.state.step):
            for step in result.step.node_steps:
                seen.update(f"{step.pid} {e.output}" for e in step.effects if isinstance(e, Emit))
        found.append(seen)
    return found


# ---- the command


def apart[T](function: Callable[..., T], *arguments: Any) -> T:
    """In a process of its own, which may import changed protocols.  Raises BrokenProcessPool."""
    with ProcessPoolExecutor(1, get_context("fork"), confine) as pool:
        return pool.submit(function, *arguments).result()


def confine() -> None:
    """By the wall clock, a busy machine would seem to notice every change."""
    import resource  # not on Windows, where the rest of this file is tested too

    resource.setrlimit(resource.RLIMIT_CPU, (PATIENCE, PATIENCE))
    sys.stdout = sys.stderr = io.StringIO()


class Judge:
    """Knows what a protocol does, and so what a change does to it."""

    def __init__(self, protocol: str) -> None:
        self._protocol = protocol
        modules = apart(list_modules, protocol)
        self.sources = {m: (TESTS.parent / path_of(m)).read_text("utf-8") for m in modules}
        unchanged = modules[0], self.sources[modules[0]]
        if failed := apart(tested, protocol, *unchanged):
            sys.exit(f"{protocol}: {failed} fails before anything is changed")
        self._runs = apart(runs, protocol)
        self._right = apart(outcomes, protocol, *unchanged, self._runs)

    def missed(self, module: str, mutant: Mutant) -> str | None:
        """None if a test notices it; otherwise the first difference that it makes, or ""."""
        try:
            if apart(tested, self._protocol, module, mutant.source):
                return None
            seen = apart(outcomes, self._protocol, module, mutant.source, self._runs)
        except BrokenProcessPool:
            return None
        pairs = zip(self._right, seen, strict=True)
        return next(
            (f"{told(new - old)}, not {told(old - new)}" for old, new in pairs if old != new), ""
        )


def path_of(module: str) -> str:
    return module.replace(".", "/") + ".py"


def told(facts: Counter[str]) -> str:
    return " and ".join(facts) or "nothing"


def main() -> None:
    parser = argparse.ArgumentParser("python -m tests.mutants", description=__doc__)
    parser.add_argument("protocols", nargs="+", metavar="PROTOCOL", choices=bundled_files())
    parser.add_argument("--sample", type=int, default=40, help="changes to try, chosen at random")
    parser.add_argument("--seed", type=int, default=0)
    given = parser.parse_args()
    os.environ |= {"CI": "1", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    for protocol in given.protocols:
        judge = Judge(protocol)
        every = [(m, each) for m, source in judge.sources.items() for each in mutants(source)]
        noticed = relevant = 0
        for module, mutant in sorted(
            Random(given.seed).sample(every, min(given.sample, len(every)))
        ):
            missed = judge.missed(module, mutant)
            noticed += missed is None
            relevant += missed != ""
            if missed is not None:
                place = f"{path_of(module)}:{mutant.line}"
                print(f"{place}: {mutant.new} instead of {mutant.old}")
                print(f"    {missed or 'makes no difference here'}", flush=True)
        print(f"{protocol}: {noticed} of {relevant} changes noticed", flush=True)


if __name__ == "__main__":
    main()
