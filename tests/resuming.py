"""A plugin of pytest with which `make slow` can be finished in parts.

Each result is appended to a record in pytest's cache as soon as it is known, so a run may be
interrupted in any way. `--resume` leaves out the cases whose last result there is a pass. Without
it, a run of all tests starts a new record, and a run of some tests adds to the present one.

A pass counts even if files have changed since, or else each fix would start the hour again. The
summary says how many such passes there are.
"""

import json
import time

import pytest

SOURCE_FOLDERS = ("playground", "protocols", "scenarios", "tests", "docs", "benchmarks")


def pytest_addoption(parser):
    parser.addoption("--resume", action="store_true", help="leave out what has already passed")


def pytest_configure(config):
    if hasattr(config, "workerinput"):
        passed = config.workerinput["passed"]
    else:
        record = Record(config)
        config.pluginmanager.register(record)
        passed = record.earlier_passes
    config.pluginmanager.register(Omission(set(passed)))


class Omission:
    """Deselects the cases that have passed, in each process that collects tests."""

    def __init__(self, passed):
        self.passed = passed

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        config.hook.pytest_deselected(items=[item for item in items if item.nodeid in self.passed])
        items[:] = [item for item in items if item.nodeid not in self.passed]


class Record:
    """Writes the results down, in the process that receives all of them."""

    def __init__(self, config):
        self.root = config.rootpath
        self.path = config.cache.mkdir("resuming") / "results.jsonl"
        self.started = time.time()
        self.not_passed = set()
        self.earlier_passes = {}
        has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
        if config.option.resume:
            self.earlier_passes = read_passes(self.path)
        elif not (has_paths or config.option.keyword or config.option.collectonly):
            self.path.unlink(missing_ok=True)

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node):
        # A worker that replaces a crashed one must collect the same cases, so none reads the file.
        node.workerinput["passed"] = list(self.earlier_passes)

    def pytest_runtest_logreport(self, report):
        if not report.passed:
            self.not_passed.add(report.nodeid)
            self.append(report.nodeid, passed=False)
        elif report.when == "teardown" and report.nodeid not in self.not_passed:
            self.append(report.nodeid, passed=True)

    def append(self, case, passed):
        # The line break comes first, to end a line that a killed run left incomplete.
        with self.path.open("a", encoding="utf-8") as file:
            file.write("\n" + json.dumps([case, passed, self.started]))

    def pytest_sessionfinish(self, session):
        if self.earlier_passes and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK

    def pytest_terminal_summary(self, terminalreporter, exitstatus):
        if self.earlier_passes:
            last_change = find_last_change(self.root)
            outdated = [start for start in self.earlier_passes.values() if start < last_change]
            terminalreporter.line(
                f"Passed in earlier parts: {len(self.earlier_passes)}, "
                f"of which {len(outdated)} before the last change to a file."
            )
        if exitstatus not in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED):
            terminalreporter.line("To run what has not passed yet, add --resume to ARGS.")


def read_passes(path):
    """Return the cases whose last result is a pass, each with the time at which its part began."""
    passes = {}
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    for line in lines:
        try:
            case, passed, started = json.loads(line)
        except ValueError:
            continue  # an empty or incomplete line
        if passed:
            passes[case] = started
        else:
            passes.pop(case, None)
    return passes


def find_last_change(root):
    paths = [path for folder in SOURCE_FOLDERS for path in (root / folder).rglob("*")]
    files = [path for path in paths if path.is_file() and "__pycache__" not in path.parts]
    return max((file.stat().st_mtime for file in files), default=0)
