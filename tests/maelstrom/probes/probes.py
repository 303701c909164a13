"""Reads the name of a probe, and prints what it observes. See test_shims.py."""

# ruff: noqa: T201

import _thread
import asyncio
import contextvars
import copy
import datetime as dt
import json
import logging
import os
import pickle
import queue
import random
import secrets
import select
import selectors
import signal
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from fractions import Fraction

PROBES = {}


def probe(name):
    return lambda function: PROBES.setdefault(name, function)


def attempt(function, *args, **options):
    try:
        return function(*args, **options)
    except Exception as error:  # noqa: BLE001 - its class is the observation
        return type(error).__name__


def attempt_each(function, *arguments):
    return [attempt(function, *each) for each in arguments]


def describe_builtin(function, *args):
    """A function in C has a name, can be copied and pickled, and does not become a method."""
    holder = type("Holder", (), {"call": function})()
    copies = copy.deepcopy(function), pickle.loads(pickle.dumps(function))
    return [function.__name__, type(holder.call(*args)).__name__, copies == (function, function)]


def describe_clock(clock, per_second, *args):
    before = clock(*args)
    time.sleep(0.01)
    passed = (clock(*args) - before) / per_second
    is_wall = before / per_second > 1.6e9
    return [describe_builtin(clock, *args), passed >= 0.0099, is_wall, attempt(clock, *args, 1)]


def describe_clocks(clock, per_second):
    known = time.CLOCK_REALTIME, time.CLOCK_MONOTONIC, time.CLOCK_MONOTONIC_RAW
    known += (time.CLOCK_TAI,) if sys.platform == "linux" else ()
    errors = attempt_each(clock, [9999], ["x"], [])
    return [errors, [describe_clock(clock, per_second, each) for each in known]]


def describe_conversion(convert):
    forms = attempt_each(convert, [0], [1.9], ["x"], [float("nan")], [0, 0])
    return [describe_builtin(convert, 0), forms, len(convert()), len(convert(None))]


def count_bits(draw):
    """Return how many bits of an integer take both values."""
    ones = zeros = 0
    for _ in range(200):
        value = draw()
        ones, zeros = ones | value, zeros | ~value
    return (ones & zeros).bit_count()


def start(target, *args):
    thread = threading.Thread(target=target, args=args)
    thread.start()
    return thread


probe("time.time")(lambda: describe_clock(time.time, 1))
probe("time.time_ns")(lambda: describe_clock(time.time_ns, 1e9))
probe("time.monotonic")(lambda: describe_clock(time.monotonic, 1))
probe("time.monotonic_ns")(lambda: describe_clock(time.monotonic_ns, 1e9))
probe("time.perf_counter")(lambda: describe_clock(time.perf_counter, 1))
probe("time.perf_counter_ns")(lambda: describe_clock(time.perf_counter_ns, 1e9))
probe("time.clock_gettime")(lambda: describe_clocks(time.clock_gettime, 1))
probe("time.clock_gettime_ns")(lambda: describe_clocks(time.clock_gettime_ns, 1e9))
probe("time.gmtime")(lambda: describe_conversion(time.gmtime))
probe("time.ctime")(lambda: describe_conversion(time.ctime))


@probe("time.localtime")
def _():
    logged = logging.Formatter("%(asctime)s").format(logging.makeLogRecord({}))
    return [describe_conversion(time.localtime), len(logged)]


@probe("time.strftime")
def _():
    forms = attempt_each(time.strftime, ["%Y", time.gmtime(0)], ["%Y", ()], ["%Y", None], [1], [])
    is_now = int(time.strftime("%s")) >= int(time.time()) - 600
    return [describe_builtin(time.strftime, "%Y"), forms, is_now]


@probe("time.asctime")
def _():
    forms = attempt_each(time.asctime, [time.gmtime(0)], [()], [None])
    return [describe_builtin(time.asctime), forms, len(time.asctime())]


@probe("time.sleep")
def _():
    forms = [0], [0.001], [True], [-1], ["1"], [None], [float("nan")], [float("inf")], []
    return [describe_builtin(time.sleep, 0), attempt_each(time.sleep, *forms)]


@probe("datetime.now")
def _():
    now, child = dt.datetime.now(), type("Child", (dt.datetime,), {})
    return [
        [repr(now).split("(")[0], pickle.loads(pickle.dumps(now)) == now, str(now.tzinfo)],
        [isinstance(dt.datetime.min, dt.datetime), type(child.now()).__name__],
        [str(dt.datetime.now(tz=dt.UTC).tzinfo), attempt(dt.datetime.now, 1)],
        [abs(each.timestamp() - time.time()) < 600 for each in (now, dt.datetime.today())],
    ]


@probe("date.today")
def _():
    child = type("Child", (dt.date,), {})
    days = [each.today() - dt.datetime.now().date() for each in (dt.date, child)]
    kinds = [type(each.today()).__name__ for each in (dt.date, child, dt.datetime)]
    return [[abs(each.days) <= 1 for each in days], kinds, attempt(dt.date.today, 1)]


@probe("durations that are no floats")
def _():
    if sys.version_info < (3, 15):  # it refuses them, and the shim is lenient
        return []
    lock = threading.Lock()
    lock.acquire()
    return [
        [time.sleep(each), lock.acquire(timeout=each), select.select([], [], [], each)]
        for each in (Decimal("0.001"), Fraction(1, 1000))
    ]


@probe("datetime.utcnow")
def _():
    os.environ["TZ"] = "EAST-5"
    time.tzset()
    hours = (dt.datetime.now() - dt.datetime.utcnow()) / dt.timedelta(hours=1)
    os.environ["TZ"] = "UTC"
    time.tzset()
    return [round(hours), dt.datetime.utcnow().tzinfo, attempt(dt.datetime.utcnow, dt.UTC)]


@probe("random.Random.seed")
def _():
    seeded = [random.Random(each).random() for each in (0, 1.5, "a", b"a")]
    unseeded = {random.Random().getrandbits(64) for _ in range(1000)}
    return [seeded, len(unseeded), attempt(random.Random, [])]


@probe("random.seed")
def _():
    def draw(*args, **options):
        random.seed(*args, **options)
        return random.random()

    return [draw(1), draw(a="a", version=1), draw() != draw(None), attempt(draw, [])]


@probe("os.urandom")
def _():
    forms = attempt_each(lambda size: len(os.urandom(size)), [0], [70_000], [-1], [1.5], ["1"])
    bits = count_bits(lambda: int.from_bytes(os.urandom(32)))
    return [describe_builtin(os.urandom, 1), forms, bits]


@probe("random._urandom")
def _():
    system = random.SystemRandom()
    return [count_bits(lambda: int(system.random() * 2**53)), len(secrets.token_hex())]


@probe("_uuid")
def _():
    return [count_bits(lambda: uuid.uuid4().int), len({uuid.uuid1(node=1) for _ in range(1000)})]


@probe("os.getpid")
def _():
    parent = os.getpid()
    if not (child := os.fork()):
        os._exit(os.getpid() == parent)
    return [describe_builtin(os.getpid), parent == os.getpid(), os.waitpid(child, 0)[1]]


probe("os.kill")(lambda: attempt_each(os.kill, [os.getpid(), 0], ["x", 0], [os.getpid()]))


@probe("os.read of stdin")
def _():
    errors = attempt_each(os.read, [0, -1], [999, 1], [0])
    return [errors, [repr(os.read(0, count)) for count in (0, 2, 100, 0)]]


@probe("sys.stdin")
def _():
    stream = sys.stdin
    read = [stream.readline(2), stream.read(2), input(), next(stream)]
    about = [stream.name, stream.mode, stream.fileno(), stream.isatty(), stream.seekable()]
    return [read, about, stream.errors, stream.buffer.name, attempt(stream.write, "x")]


@probe("sys.stdout")
def _():
    stream = sys.stdout
    about = [stream.name, stream.mode, stream.fileno(), stream.isatty(), stream.errors]
    written = [stream.write(" "), stream.buffer.write(b" "), attempt(stream.write, b"")]
    return [about, written, stream.line_buffering, stream.write_through]


@probe("select.select")
def _():
    source, sink = os.pipe()
    forms = [[], [], [], 0.001], [[], [], [], -1], [[], [], [], "x"], [[999], [], [], 0], [[]]
    idle = select.select([source], [], [], 0.001), select.select([source], [], [], 0)
    start(os.write, sink, b"x")
    ready = select.select(iter([source]), (), ())[0], select.select([], {sink}, [])[1]
    return [attempt_each(select.select, *forms), idle, ready == ([source], [sink])]


@probe("selectors.DefaultSelector")
def _():
    source, sink = os.pipe()
    with selectors.DefaultSelector() as selector:
        selector.register(source, selectors.EVENT_READ, "data")
        idle = [selector.select(timeout) for timeout in (-1, 0, 0.001)]
        start(os.write, sink, b"x")
        ready = [(key.data, events) for key, events in selector.select()]
    return [idle, ready, asyncio.run(asyncio.sleep(0.001, "slept"))]


def describe_lock(lock):
    def contend():
        seen.extend([lock.acquire(False), lock.acquire(timeout=0.001), attempt(lock.release)])

    forms = [False, 1], [True, -2], [True, "1"], [True, 1e100]
    seen = [attempt(lock.release), attempt_each(lock.acquire, *forms)]
    seen += [lock.acquire(), lock.acquire(blocking=False), lock.acquire(timeout=0)]
    start(contend).join()
    return seen


probe("threading.Lock")(lambda: [describe_lock(lock := threading.Lock()), lock.locked()])


@probe("threading.RLock")
def _():
    lock, seen = threading.RLock(), []
    with lock as entered, lock:
        start(lambda: seen.append(attempt(lock.release))).join()
    condition = threading.Condition(lock)
    with condition:
        return [entered, seen, condition.wait(0.001), condition.wait_for(bool, 0.001)]


@probe("Thread.start")
def _():
    gate, hooked = threading.Event(), []
    thread = start(gate.wait)
    known = [type(thread.ident).__name__, thread.native_id > 0, thread in threading.enumerate()]
    gate.set()
    threading.excepthook = lambda args: hooked.append(args.exc_type.__name__)
    start(int, "x").join()
    threading.excepthook = threading.__excepthook__
    start(sys.exit).join()
    return [known, hooked, attempt(thread.start)]


@probe("the context of a thread")
def _():
    variable, seen = contextvars.ContextVar("variable", default="unset"), []
    variable.set("given")
    for context in (contextvars.copy_context(), None):
        thread = threading.Thread(target=lambda: seen.append(variable.get()), context=context)
        thread.start()
        thread.join()
    return seen


@probe("the hooks of a thread")
def _():
    traced, profiled = set(), set()
    threading.settrace(lambda frame, *_: traced.add(frame.f_code.co_name))
    threading.setprofile(lambda frame, *_: profiled.add(frame.f_code.co_name))
    start(attempt, int).join()
    return ["attempt" in traced, "attempt" in profiled]


@probe("ThreadPoolExecutor")
def _():
    with ThreadPoolExecutor(2) as pool:
        late = attempt(pool.submit(time.sleep, 0.5).result, 0.001)
        slept = list(pool.map(time.sleep, [0.001] * 3, buffersize=1))
    return [late, slept, asyncio.run(asyncio.to_thread(int, "1"))]


@probe("Thread.join")
def _():
    gate = threading.Event()
    thread = start(gate.wait)
    early = attempt_each(thread.join, [0], [0.001], [-1], ["x"])
    gate.set()
    refused = attempt(threading.Thread().join), attempt(threading.current_thread().join)
    return [early, thread.join(), thread.join(timeout=1), refused]


@probe("Thread.is_alive")
def _():
    gate = threading.Event()
    thread = start(gate.wait)
    seen = [threading.Thread().is_alive(), thread.is_alive(), threading.main_thread().is_alive()]
    gate.set()
    thread.join()
    return [seen, thread.is_alive(), thread in threading.enumerate()]


@probe("queue.SimpleQueue")
def _():
    items = queue.SimpleQueue()
    empty = attempt_each(items.get, [False], [True, 0.001], [True, -1])
    start(items.put, 1)
    return [empty, items.get(), items.qsize(), items.empty()]


@probe("functions that are only reported")
def _():
    timers = signal.alarm(0), signal.setitimer(signal.ITIMER_REAL, 0), attempt(signal.alarm, "x")
    started = type(_thread.start_new_thread(int, ())).__name__
    return [timers, len(os.times()), select.poll().poll(0), started]


@probe("__main__")
def _():
    return [__name__, __spec__, sys.argv == [__file__], __file__.startswith(sys.path[0])]


@probe("values")
def _():
    return {
        **identity,
        "random": [random.random(), random.Random().random(), str(uuid.uuid4())],
        "clock in init": time.time_ns(),
        "monotonic": time.monotonic_ns(),
    }


identity = {"pid": os.getpid(), "clock at the start": time.time_ns()}
while name := sys.stdin.readline().strip():
    if name.endswith("stdin"):
        print('"ready"', flush=True)
    print(json.dumps(PROBES[name]()), flush=True)
