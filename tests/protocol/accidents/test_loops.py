"""A loop that does not end is stopped and named, wherever it is; a slow one is left alone."""

import importlib.util
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from itertools import count

import pytest

from playground.protocol.accidents import watchdog
from playground.protocol.execution import run_handler
from playground.session.session import Session
from playground.testing import load, search
from playground.views.pictures import drawing_of
from tests.protocol.accidents.relay import locate, write_relay

SPIN = "while True: pass"

LOOPS = {
    "one line": SPIN,
    "waits for a field": "while self.seen < 2: pass",
    "counts away from its end": "k = 1\nwhile k != 0:\n    k += 1",
    "sends": "while True:\n    self.send(Note(2), to='a')",
    "grows": "while True:\n    self.log += (1,)",
    "catches": "while True:\n    try: double(n)\n    except Exception: pass",
    "catches all": "while True:\n    try: double(n)\n    except: pass",
    "is caught": "try:\n    while True: pass\nexcept Exception: pass",
    "sleeps": "from time import sleep\nwhile not self.seen: sleep(0.01)",
    "holds a finite loop": "while True:\n    for k in range(1000): double(k)",
    "extends its list": "todo = [1]\nfor k in todo: todo.append(k)",
    "counts": "import itertools\nfor k in itertools.count(): pass",
    "comprehension": "from itertools import count\nany(k < 0 for k in count())",
    "alias": "import itertools as it\nfor k in it.count(): pass",
    "zips": "from itertools import count as c, cycle\nfor k in zip(c(), cycle('ab')): pass",
    "helper": "from itertools import count\ndef ks(): return count(1)\nfor k in ks(): pass",
    "sleeps in a helper": "import time\ndef wait(): time.sleep(0.01)\nwhile not self.seen: wait()",
    "swallows": "while True:\n    try: sum(map(double, range(999)))\n    except: pass",
    "huge range": "for k in range(10**15): pass",
    "generator": "def ones():\n    while True: yield 1\nsum(ones())",
}


@pytest.fixture(params=["usual looks", "own looks"])
def looks(request, monkeypatch):
    """Also watch as on a free-threaded Python, where no thread may read another one's frames."""
    if request.param == "own looks":
        monkeypatch.setattr(watchdog, "IS_FREE_THREADED", True)
        monkeypatch.delattr(sys, "_current_frames")


@pytest.mark.usefixtures("looks")
@pytest.mark.parametrize("kind", LOOPS)
def test_every_kind_of_endless_loop_is_named(cli, tmp_path, kind):
    file = write_relay(tmp_path, handler=LOOPS[kind])
    ran = cli("play", tmp_path / "run.toml")
    head = next(line for line in LOOPS[kind].splitlines() if "while" in line or "for " in line)
    assert ran.status == 2 and "EndlessLoop" in ran.err and locate(file, head) in ran.err
    assert sys.gettrace() is not watchdog._trace_nothing


@pytest.mark.parametrize(
    ("place", "command"),
    [
        *((place, "search") for place in ("top", "setup", "model", "workload", "initially")),
        *((place, "fuzz") for place in ("start", "helper", "property", "goal")),
        ("recover", "search --crashes 1 --recoveries 1"),
        ("recover", "search"),
        ("recover", "fuzz --property small"),
        ("property", "search"),
        ("goal", "search --property arrives"),
        ("measure", "simulate"),
    ],
)
def test_a_loop_in_any_function_is_named(cli, tmp_path, place, command):
    file = write_relay(tmp_path, **{place: SPIN})
    verb, *options = command.split()
    ran = cli(verb, file, *options)
    assert ran.status == 2 and locate(file, SPIN) in ran.err


@pytest.mark.parametrize("place", ["pane", "label"])
def test_a_display_that_loops_is_switched_off(cli, tmp_path, place):
    file = write_relay(tmp_path, **{place: SPIN})
    with pytest.warns(UserWarning, match=f"{locate(file, SPIN)}.* switched off"):
        assert (
            cli("export", tmp_path / "run.toml", "--to", "slides", "-o", tmp_path / "out").status
            == 0
        )


def test_a_picture_that_loops_is_replaced_by_a_note(tmp_path):
    file = write_relay(tmp_path, picture=SPIN)
    session = Session(load(str(file)))
    with pytest.warns(UserWarning, match=locate(file, SPIN)):
        drawing = drawing_of(session.protocol.pictures[0], session.world)
    assert "board cannot be drawn" in repr(drawing.note)


@pytest.mark.usefixtures("looks")
@pytest.mark.parametrize(
    "code",
    [
        "for k in range(5_000_000): pass",
        "k = 0\nwhile k < 3 * 10**6: k += 1",
        "todo = [0] * 3_000_000\nwhile todo: todo.pop()",
        "for row in range(3000):\n    it = iter(range(1, 1000))\n    while next(it, 0): pass",
        "while True:\n    list(k for k in range(3_000_000) if k < 0)\n    break",  # one long call
    ],
)
def test_a_slow_handler_that_is_sure_to_end_is_not_stopped(cli, tmp_path, monkeypatch, code):
    monkeypatch.setattr(watchdog, "UNSUSPECTED_FACTOR", 1000)
    write_relay(tmp_path, handler=code)
    assert cli("play", tmp_path / "run.toml").status == 0


def test_a_call_that_consumes_an_endless_iterator_is_named(cli, tmp_path):
    code = "next(filter(lambda k: k < 0, count()))"
    file = write_relay(tmp_path, top="from itertools import count", handler=code)
    assert locate(file, code) in cli("play", tmp_path / "run.toml").err


def test_a_loop_that_only_a_tracer_makes_slow_is_not_stopped(tmp_path, monkeypatch):
    monkeypatch.setenv(watchdog.LIMIT_VARIABLE, "0.2")
    file = write_relay(tmp_path, handler="it = iter(range(1, 300))\nwhile next(it, 0): pass")
    node = load(str(file)).module.Node("b")

    def crawl(frame, event, _):
        sum(range(30_000))
        return crawl

    before = sys.gettrace()
    sys.settrace(crawl)
    try:
        after, _ = run_handler(node, "note", ("a", 1))
        assert sys.gettrace() is crawl
    finally:
        sys.settrace(before)
    assert after.seen == 2


@pytest.mark.skipif(sys.platform == "win32", reason="Windows does not report the process's size")
def test_a_loop_that_fills_the_memory_is_stopped_early(cli, tmp_path, monkeypatch):
    monkeypatch.setenv(watchdog.LIMIT_VARIABLE, "100")
    monkeypatch.setattr(watchdog, "measure_peak_memory", count(step=10**8).__next__)
    write_relay(tmp_path, handler=SPIN)
    assert "MB of memory without ending" in cli("play", tmp_path / "run.toml").err


@pytest.mark.usefixtures("looks")
def test_the_time_limit_ends_a_slow_handler_and_names_it(cli, tmp_path):
    file = write_relay(
        tmp_path, top="def wide(n): return n and wide(n - 1) + wide(n - 1)", handler="wide(99)"
    )
    with pytest.warns(UserWarning, match=rf"wide .*{locate(file, 'def wide')}.* not returned"):
        assert cli("search", file, "--time", "0.1", "--json").json["stopped"] == "seconds"


@pytest.mark.usefixtures("looks")
def test_a_module_that_python_imported_is_watched_in_any_thread(tmp_path, monkeypatch):
    file = write_relay(tmp_path, handler=SPIN)
    spec = importlib.util.spec_from_file_location("imported_relay", file)
    module = importlib.util.module_from_spec(spec)
    monkeypatch.setitem(sys.modules, spec.name, module)
    spec.loader.exec_module(module)
    with ThreadPoolExecutor(1) as pool:
        error = pool.submit(search, module).exception()
    assert locate(file, SPIN) in str(error)


def test_without_threads_the_watchdog_stays_off(monkeypatch):
    def refuse(_):
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(threading.Thread, "start", refuse)
    threads = threading.active_count()
    type(watchdog.watchdog)().start()
    assert threading.active_count() == threads


def test_layers_that_answer_each_other_forever_are_stopped(cli, tmp_path):
    top = "class Ping(Input): pass\nclass Pong(Output): pass\nclass Low(Role):\n"
    top += "    @upon(Ping)\n    def ping(self): self.output(Pong())"
    fields = "low: Map[int, Role] = layers(lambda self, key: Low(self.pid))\n"
    fields += "@upon(Pong)\ndef pong(self): self.request('low', 1, Ping())"
    write_relay(tmp_path, top=top, fields=fields, handler="self.pong()")
    assert "layers answered each other" in cli("play", tmp_path / "run.toml").err
