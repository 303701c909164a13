"""A pass in virtual time says that it has tried only one order of a node's threads."""

from pathlib import Path

import pytest

from playground.checking.search.assumed import list_fixed
from playground.checking.search.options import SearchOptions
from playground.checking.search.snapshot import SessionSnapshot
from playground.tui.search_job import Searcher, SearchTask
from tests.maelstrom.programs import echo_program, opened
from tests.maelstrom.runtimes import GO, RUBY

CLAUSE = "a node's threads run in one order (--set real_time=true tests races)"

THREAD = "import threading; threading.Thread(target=int).start()"

RUBY_NODE = """
require "json"
STDIN.each_line do |line|
  src, asked = JSON.parse(line).values_at("src", "body")
  ACTION
  body = { type: "#{asked["type"]}_ok", in_reply_to: asked["msg_id"], echo: asked["echo"] }
  puts JSON.generate(src: "n0", dest: src, body: body)
end
"""


def write_program(suffix: str, action: str) -> Path:
    if suffix == "py":
        return echo_program(action)
    path = Path("node.rb").resolve()
    path.write_text(RUBY_NODE.replace("ACTION", action))
    return path


def list_assumed(program: str | Path, workload: str = "echo", **setup: bool) -> list[str]:
    session = opened(program, workload, "finish", nodes=1, **setup)
    return list(list_fixed(session, SearchOptions(), has_goals=False))


@pytest.mark.parametrize(
    ("suffix", "action", "has_threads"),
    [
        ("py", THREAD, True),
        ("py", "import asyncio; asyncio.run(asyncio.sleep(0))", False),
        pytest.param("rb", "Thread.new {}.join", True, marks=RUBY),
        pytest.param("rb", "Thread.start {}.join", True, marks=RUBY),
        pytest.param("rb", "sleep 0.1", False, marks=RUBY),
    ],
)
def test_only_a_program_with_threads_assumes_it(
    suffix: str, action: str, has_threads: bool
) -> None:
    assert (CLAUSE in list_assumed(write_program(suffix, action))) == has_threads


@pytest.mark.parametrize("program", [pytest.param("broadcast.go", marks=GO)])
def test_go_always_assumes_it(program: str) -> None:
    assert CLAUSE in list_assumed(program, "broadcast")


def test_real_time_does_not_assume_it() -> None:
    assert CLAUSE not in list_assumed(echo_program(THREAD), real_time=True)


def test_the_screen_reports_a_thread_that_only_the_fuzzer_has_started() -> None:
    snapshot = SessionSnapshot.of(opened(echo_program(THREAD), nodes=1))
    report = Searcher().answer(SearchTask(snapshot, "fuzz time=1"), lambda _: None).what
    assert any(CLAUSE in sentence.text for sentence in report.grounds)
