"""However a correct program waits, it is not accused: it gets virtual time, or else real time."""

from pathlib import Path

import psutil
import pytest

from playground.maelstrom.process import LIMITS
from playground.protocol.display import pane_of
from playground.testing import fuzz, load
from tests.cli.running import Cli
from tests.maelstrom.programs import echo_program, opened, violations
from tests.maelstrom.runtimes import NODE, RUBY

# Each program waits before it answers an echo.
TEMPLATES = {
    "js": """
const { once } = require('events'), promises = require('timers/promises');
const until = async (done) => { while (!done()) await promises.setTimeout(50); };
require('readline').createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, body: { type, msg_id, echo } } = JSON.parse(line);
  if (type === 'echo') await new Promise(async (done) => { WAIT });
  const body = { type: `${type}_ok`, in_reply_to: msg_id, echo };
  console.log(JSON.stringify({ src: 'n0', dest: src, body }));
});
""",
    "rb": """
require "json"; require "monitor"; require "timeout"
STDOUT.sync = true
STDIN.each_line do |line|
  src, asked = JSON.parse(line).values_at("src", "body")
  (WAIT) if asked["type"] == "echo"
  body = { type: "#{asked["type"]}_ok", in_reply_to: asked["msg_id"], echo: asked["echo"] }
  puts JSON.generate(src: "n0", dest: src, body: body)
end
""",
}

IMPORTS = "import asyncio, os, queue, sched, select, signal, subprocess, threading, _thread\n"

POLLS = """e = threading.Event(); threading.Timer(0.1, e.set).start()
while not e.is_set(): select.poll().poll(20)"""

NONBLOCKING = "os.set_blocking(0, False)\nwhile time.monotonic() < 2: {}\nos.set_blocking(0, True)"

VIRTUAL = [
    ("js", "AbortSignal.timeout(2000).onabort = done"),
    ("js", "await promises.scheduler.wait(2000); done()"),
    ("js", "promises.setTimeout(9e6, 0, { signal: AbortSignal.timeout(2000) }).catch(done)"),
    ("js", "setTimeout(() => setTimeout(done, Infinity), 2000)"),
    ("js", "const t = setTimeout(process.exit, 9); clearTimeout(t); t.refresh();"
           "setTimeout(done, 2000)"),
    ("js", "until(() => performance.timeOrigin + performance.now() > 1700000002e3).then(done)"),
    ("py", "while time.clock_gettime(time.CLOCK_MONOTONIC) < 2: time.sleep(0.1)"),
    ("py", "s = sched.scheduler(); s.enter(2, 0, int); s.run()"),
    ("py", "while time.gmtime() < time.gmtime(1_700_000_002): time.sleep(0.1)"),
    ("py", "while time.strftime('%S') != '22' or ':22 ' not in time.ctime(): time.sleep(0.1)"),
    ("py", NONBLOCKING.format("sys.stdin.buffer.read(); time.sleep(0.1)")),
    ("py", NONBLOCKING.format("sys.stdin.readline(); time.sleep(0.1)")),
    ("py", "asyncio.run(asyncio.sleep(2))"),
    ("py", "threading.Semaphore(0).acquire(timeout=2)"),
    ("rb", "Queue.new.pop(timeout: 2)"),
    ("rb", "q = SizedQueue.new(1); Thread.new { sleep 2; q << 1 }; q.pop(timeout: 9000) or exit"),
    ("rb", "Thread.new { sleep }.join(2)"),
    ("rb", "Kernel.sleep 2"),
    ("rb", "m = Monitor.new; m.synchronize { m.new_cond.wait(2) }"),
    ("rb", "Timeout.timeout(2) { Queue.new.pop } rescue nil"),
    ("rb", "sleep 0.1 until Time.new.to_i >= 1_700_000_002"),
]  # fmt: skip

REAL = [
    ("js", "new (require('worker_threads').Worker)('', { eval: true }).on('exit', done)"),
    ("js", "require('child_process').exec('sleep 0.1', done)"),
    ("js", "new (require('net').Socket)().setTimeout(100, done)"),
    ("js", "const cell = new Int32Array(new SharedArrayBuffer(4));"
           "Atomics.waitAsync(cell, 0, 0, 100).value.then(done)"),
    ("js", "let due; setTimeout(() => due = 1, 9);"
           "while (!due) await promises.setImmediate(); done()"),
    ("py", "e = threading.Event(); signal.signal(14, lambda *_: e.set())\n"
           "signal.alarm(1); e.wait()"),
    ("py", "select.select([subprocess.Popen(['sleep', '0.5'], stdout=-1).stdout], [], [])"),
    ("py", "e = threading.Event(); threading.Timer(0.1, e.set).start()\n"
           "while not e.is_set(): pass"),
    ("py", POLLS),
    ("py", "e = threading.Event()\n"
           "_thread.start_new_thread(lambda: (select.poll().poll(500), e.set()), ()); e.wait()"),
    ("rb", "IO.select(nil, nil, nil, 0.5)"),
    ("rb", "m = Mutex.new; m.synchronize { m.sleep(0.5) }"),
    ("rb", "t = Thread.new { sleep 0.1 }; nil while t.alive?"),
]  # fmt: skip


def mark(cases: list[tuple[str, str]], slow: bool) -> list[object]:
    marks = {"js": NODE, "rb": RUBY, "py": []}
    return [pytest.param(*c, marks=marks[c[0]] + [pytest.mark.slow] * slow) for c in cases]


def write_program(suffix: str, wait: str) -> Path:
    if suffix == "py":
        return echo_program(IMPORTS + wait)
    Path(f"node.{suffix}").write_text(TEMPLATES[suffix].replace("WAIT", wait))
    return Path(f"node.{suffix}").resolve()


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(LIMITS, "blocked_seconds", 0.5)
    monkeypatch.setattr(LIMITS, "cpu_seconds", 0.5)


@pytest.mark.parametrize(("suffix", "wait"), mark(VIRTUAL, slow=False))
def test_a_timer_runs_in_virtual_time(suffix: str, wait: str) -> None:
    lines = "ask c0 echo echo=1", "deliver *", "fire n0 Wake", "deliver *"
    session = opened(write_program(suffix, wait), "echo", *lines, nodes=1)
    assert session.state.requests[-1].reply.result == 1 and violations(session) == {}
    assert 2 <= session.world.nodes["n0"].clock / 1e6 < 2.2
    assert session.protocol.module.program.uncovered_wait == ""


@pytest.mark.parametrize(("suffix", "wait"), mark(REAL, slow=True))
def test_any_other_wait_is_fuzzed_in_real_time(suffix: str, wait: str, impatient: None) -> None:
    program = load(f"node:echo:{write_program(suffix, wait)}")
    result = fuzz(program, steps=12, asks=["c0 echo echo=1"], setup={"nodes": 1}).check()
    assert "available" in result.checked and "It ran in real time" in result.notes[0]


@pytest.mark.parametrize(
    ("suffix", "wait"),
    mark([("py", "select.poll()"), ("js", "performance.mark('a'); done()"),
          ("js", "done(new Event('a').timeStamp)")], slow=False),
)  # fmt: skip
def test_a_real_clock_is_noticed_without_blocking(suffix: str, wait: str) -> None:
    lines = "ask c0 echo echo=1", "deliver *", "deliver *"
    session = opened(write_program(suffix, wait), "echo", *lines, nodes=1)
    assert session.state.requests[-1].reply.result == 1
    unseen = session.protocol.module.program.uncovered_wait
    assert unseen and unseen in wait.replace("('a').", ".")


@pytest.mark.slow
def test_a_wrong_program_is_still_caught_in_real_time(cli: Cli, impatient: None) -> None:
    write_program("py", POLLS + "\nbody['echo'] = 'wrong'")
    ran = cli("fuzz", "node.py", "-wecho", "--nodes=1", "--jobs=1", "--json")
    assert (ran.status, ran.json["violation"]["property"]) == (1, "echoed")
    assert "real time" in ran.json["notes"][0]
    assert "real_time = true" in Path("node_failure.toml").read_text()


def test_a_loop_that_polls_stdin_without_sleeping_rests(impatient: None) -> None:
    program = write_program("py", NONBLOCKING.format("sys.stdin.readline()"))
    lines = "ask c0 echo echo=1", "deliver *", "fire n0 Wake"
    session = opened(program, "echo", *lines, nodes=1)
    assert violations(session) == {} and session.world.nodes["n0"].clock >= 2e6


def test_an_endless_loop_without_other_threads_is_no_wait(impatient: None) -> None:
    session = opened(echo_program("while True: pass"), "echo", "ask c0 echo echo=1", nodes=1)
    session.execute("deliver *")
    assert "endless loop" in violations(session)["well_behaved"]
    assert session.protocol.module.program.uncovered_wait == ""


@pytest.mark.parametrize("status", [psutil.STATUS_SLEEPING, psutil.STATUS_RUNNING])
def test_a_program_that_blocks_at_its_start_opens_in_real_time(
    status: str, impatient: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    """On macOS, every process has the status "running"."""
    monkeypatch.setattr(psutil.Process, "status", lambda _: status)
    program = echo_program()
    program.write_text(program.read_text().replace("in sys.stdin", "in open(0)"))
    session = opened(program, "echo", "ask c0 echo echo=1", "finish", nodes=1)
    assert violations(session) == {}
    assert pane_of(session.world.nodes["n0"]).status == "real time, forward only"
