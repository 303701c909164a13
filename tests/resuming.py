"""A plugin of pytest with which `make slow` can be finished in parts.

Each pass is appended to a record in pytest's cache as soon as it is known, so a run may be
interrupted in any way. `--resume` leaves out the recorded cases. Every run first withdraws the
cases that it is about to run, so that resuming it cannot count the results of an earlier one.

A pass counts even if files have changed since, or else each fix would start the whole run again.
The summary says how many such passes there are.
"""

import json
import time

import pytest

SOURCE_FOLDERS = ("playground", "protocols", "scenarios", "tests", "docs", "benchmarks")


def pytest_addoption(parser):
    parser.addoption("--resume", action="store_true", help="leave out what has already passed")


def pytest_configure(config):
    if hasattr(config, "workerinput"):
        omitted = config.workeroutput["omitted"] = []
        config.pluginmanager.register(Omission(config.workerinput["passed"], omitted))
    else:
        record = Record(config)
        config.pluginmanager.register(record)
        config.pluginmanager.register(Omission(record.earlier_passes, record.omitted))


class Omission:
    """Deselects the cases that have passed, and lists them in `omitted`.

    Each process that collects tests has one: with pytest-xdist, every worker.
    """

    def __init__(self, passed, omitted):
        self.passed = set(passed)
        self.omitted = omitted

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        deselected = [item for item in items if item.nodeid in self.passed]
        config.hook.pytest_deselected(items=deselected)
        self.omitted += [item.nodeid for item in deselected]
        items[:] = [item for item in items if item.nodeid not in self.passed]


class Record:
    """Writes the results down, in the process that receives all of them."""

    def __init__(self, config):
        self.root = config.rootpath
        self.path = config.cache.mkdir("resuming") / "results.jsonl"
        self.started = time.time()
        self.earlier_passes = read_passes(self.path) if config.option.resume else {}
        self.omitted = []
        self.awaiting_teardown = set()
        self.must_withdraw = not (config.option.collectonly or config.option.setuponly)

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node):
        # A worker that replaces a crashed one must collect the same cases, so none reads the file.
        node.workerinput["passed"] = list(self.earlier_passes)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        self.omitted = getattr(node, "workeroutput", {}).get("omitted", self.omitted)

    @pytest.hookimpl(optionalhook=True, tryfirst=True)
    def pytest_xdist_node_collection_finished(self, ids):
        self.withdraw(ids)

    def pytest_collection_finish(self, session):
        self.withdraw([item.nodeid for item in session.items])

    def withdraw(self, cases):
        """Rewrite the record without these cases. Only the first worker to report them counts."""
        if not self.must_withdraw:
            return
        self.must_withdraw = False
        passes = read_passes(self.path)
        kept = passes.keys() - set(cases)
        self.path.write_text("".join(format_pass(case, passes[case]) for case in kept), "utf-8")

    def pytest_runtest_logreport(self, report):
        case = report.nodeid
        if report.passed and report.when == "call":
            self.awaiting_teardown.add(case)
        elif report.passed and report.when == "teardown" and case in self.awaiting_teardown:
            with self.path.open("a", encoding="utf-8") as file:
                file.write(format_pass(case, self.started))

    def pytest_sessionfinish(self, session):
        if self.omitted and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK

    def pytest_terminal_summary(self, terminalreporter, exitstatus):
        if self.omitted:
            last_change = find_last_change(self.root)
            outdated = [case for case in self.omitted if self.earlier_passes[case] < last_change]
            terminalreporter.line(
                f"Passed in earlier parts: {len(self.omitted)}, "
                f"of which {len(outdated)} before the last change to a file."
            )
        if exitstatus in (pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.INTERRUPTED):
            terminalreporter.line("To run what has not passed yet, add --resume to ARGS.")


def format_pass(case, started):
    # The line break comes first, to end a line that a killed run left incomplete.
    return "\n" + json.dumps([case, started])


def read_passes(path):
    """Return the cases that have passed, each with the time at which its part began."""
    passes = {}
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    for line in lines:
        try:
            case, started = json.loads(line)
        except ValueError:
            continue  # an empty or incomplete line
        passes[case] = started
    return passes


def find_last_change(root):
    paths = [path for folder in SOURCE_FOLDERS for path in (root / folder).rglob("*")]
    files = [path for path in paths if path.is_file() and "__pycache__" not in path.parts]
    return max((file.stat().st_mtime for file in files), default=0)
