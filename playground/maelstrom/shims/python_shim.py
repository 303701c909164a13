"""Runs a Python program with virtual time, seeded randomness and one thread at a time.

Usage: python -S python_shim.py PROGRAM.  It imports only the standard library, and its protocol is
described in playground/maelstrom/process.py.  `-S` puts off `site` until the library is patched: a
.pth file or a sitecustomize may import modules that keep the clock they find, as `queue`, `sched`
and `subprocess` do.

Whatever would block (a sleep, a lock, a read of stdin) is replaced by a wait in the `Scheduler`.
Exactly one thread runs at any time.  When it waits, the turn goes to the thread that has waited
longest among those that can go on.  When none can, the shim reports the earliest deadline to the
playground and blocks until that sends a new time or more input.  So the same inputs always give the
same run.  Times are in microseconds.  Each `patch_` function replaces a part of Python's library.
"""

import _thread
import functools
import io
import os
import select
import site
import sys
import time

CONTROL = int(os.environ.pop("PLAYGROUND_FD"))
VERSION = int(os.environ.pop("PLAYGROUND_SHIMS"))
SEED = int(os.environ.pop("PLAYGROUND_SEED"))
PID = int(os.environ.pop("PLAYGROUND_PID"))
EPOCH = int(os.environ.pop("PLAYGROUND_EPOCH")) * 10**6
UPTIME = int(os.environ.pop("PLAYGROUND_UPTIME")) * 10**6
STAGGER = int(os.environ.pop("PLAYGROUND_STAGGER"))

POLLS_AFTER_INPUT = 20
POLLS_AFTER_TIME = 4
"""A program that has polled this often in vain, since its last input or since time last passed, is
in a busy loop.  It is put to sleep, or virtual time would never advance."""

LEAST_IDLE_MICROS = 40_000
"""A busy loop sleeps for a quarter of its idle time, or of this if it is more: for 10 ms at first,
and for 250 ms after a second without input or output.  So a long wait takes few polls."""

FIRST_MILLISECOND = 1000
"""Until `init` arrives, the clock is ahead by STAGGER. That differs between nodes, so that programs
which seed a generator with the time get different values."""

FOREVER_SECONDS = 10**9
"""A timeout of this length stands for none, and sets no deadline."""

UNSEEN_EVENTS = {"os.fork", "os.posix_spawn", "subprocess.Popen", "socket.bind", "socket.connect"}
UNSEEN_EVENTS |= {"_posixsubprocess.fork_exec"}  # how multiprocessing spawns
UNSEEN_FUNCTIONS = {"alarm", "setitimer", "timerfd_create", "times", "start_new_thread"}
UNSEEN_FUNCTIONS |= {"start_joinable_thread", "poll", "epoll", "kqueue"}
"""After these audit events and calls, a program may wait for something in real time."""

real_select = select.select
real_read = os.read
real_start = _thread.start_new_thread


class Builtin:
    """Stands in for a function written in C, which a class does not bind as a method."""

    def __init__(self, real, function):
        functools.update_wrapper(self, real, updated=())
        self._function = function

    def __call__(self, /, *args, **options):
        return self._function(*args, **options)

    def __reduce__(self):
        return self.__name__


def replace(module, name, function):
    """Put a function in the place of a module's builtin one, under the same name."""
    builtin = Builtin(getattr(module, name), function)
    builtin.__module__ = module.__name__  # where pickle looks for it
    setattr(module, name, builtin)


def check_seconds(seconds):
    """Raise what Python raises for a duration that is negative, or no number that it can hold."""
    if seconds < 0 or seconds != seconds:  # only NaN differs from itself
        raise ValueError("the duration must be non-negative")
    if seconds > _thread.TIMEOUT_MAX + 1:
        raise OverflowError("the duration is too large")


class Scheduler:
    """Only the thread that holds the turn runs.  It passes the turn on when it has to wait."""

    def __init__(self):
        self.now = 0
        self.last_reading = 0  # of the clock, by the program
        self.last_activity = 0  # the time of the last input or output
        self.input_length = 0  # the bytes that the playground has written to stdin so far
        self.polls_left = POLLS_AFTER_INPUT
        self.is_threaded = False  # whether the program has started a thread
        self.waiting = []  # (is_ready, deadline, gate), oldest first

    def read_clock(self):
        """Return microseconds, never the same value twice."""
        lead = STAGGER if self.now <= FIRST_MILLISECOND else 0
        self.last_reading = max(self.last_reading + 1, self.now + lead)
        return self.last_reading

    def enqueue(self, is_ready, deadline=None):
        """Queue a thread, and return its gate: a real lock that opens when it gets the turn."""
        gate = _thread.allocate_lock()
        gate.acquire()
        self.waiting.append((is_ready, deadline, gate))
        return gate

    def wait(self, is_ready, seconds=None):
        """Block until `is_ready()` or the timeout, and return whether it is ready."""
        if is_ready():
            return True
        deadline = None
        if seconds is not None and seconds < FOREVER_SECONDS:
            # Readings may be ahead of `now`. Rounding up keeps the wait from seeming too short.
            deadline = max(self.now, self.last_reading) + int(float(seconds) * 1e6) + 1
        gate = self.enqueue(is_ready, deadline)
        self.pass_turn()
        gate.acquire()
        return is_ready()

    def pass_turn(self):
        """Open the gate of the first waiting thread that can go on, and rest until there is one."""
        while True:
            for index, (is_ready, deadline, gate) in enumerate(self.waiting):
                if (deadline is not None and deadline <= self.now) or is_ready():
                    del self.waiting[index]
                    gate.release()
                    return
            self.rest()

    def rest(self):
        """Report that every thread waits, and block until the playground lets time go on."""
        deadline = min((each for _, each, _ in self.waiting if each is not None), default=-1)
        # Without a deadline, the program has no timer that would flush its output later.
        was_unflushed = deadline < 0 and flush_stdout()
        # The report has -1 for no deadline. The reply is "NOW BYTES".
        os.write(CONTROL, b"%d %d %d\n" % (deadline, was_unflushed, self.is_threaded))
        reply = real_read(CONTROL, 64)
        if not reply:  # the playground has closed the socket
            os._exit(0)
        self.now, length = map(int, reply.split())
        self.polls_left = POLLS_AFTER_TIME
        if length > self.input_length:
            self.input_length = length
            self.last_activity = self.now
            self.polls_left = POLLS_AFTER_INPUT

    def poll_timeout(self):
        """Count a poll, and return the seconds for which it sleeps: none, unless in a busy loop."""
        self.polls_left -= 1
        if self.polls_left >= 0:
            return 0
        idle_micros = max(self.now - self.last_activity, LEAST_IDLE_MICROS)
        return idle_micros / 4 / 1e6


scheduler = Scheduler()


class Stdout(io.FileIO):
    written = 0

    def write(self, data):
        self.written += len(data)
        scheduler.last_activity = scheduler.now
        return super().write(data)


class Stdin(io.RawIOBase):
    name = "<stdin>"
    mode = "rb"

    def readable(self):
        return True

    def fileno(self):
        return 0

    def readinto(self, buffer):
        await_input()
        try:
            return os.readv(0, [buffer])
        except BlockingIOError:
            return None  # how a raw stream says that it has no data yet


raw_stdout = Stdout(1, "w", closefd=False)
raw_stdout.name = "<stdout>"
if sys.stdout.write_through:  # python -u
    stdout = io.TextIOWrapper(raw_stdout, "utf-8", sys.stdout.errors, write_through=True)
else:
    stdout = io.TextIOWrapper(io.BufferedWriter(raw_stdout), "utf-8", sys.stdout.errors)


def flush_stdout():
    """Flush stdout, and return whether that wrote anything."""
    before = raw_stdout.written
    try:
        stdout.flush()
    except ValueError:  # the program has closed or detached it
        return False
    return raw_stdout.written > before


def has_input():
    return bool(real_select([0], [], [], 0)[0])


def await_input():
    """Wait as a read of stdin does. One that must not block counts as a poll."""
    if os.get_blocking(0):
        scheduler.wait(has_input)
    else:
        virtual_select([0], [], [], 0)


def virtual_read(fd, count, /):
    if fd == 0 and count > 0:
        await_input()
    return real_read(fd, count)


def virtual_select(readers, writers, errors, timeout=None, busy=True):
    """Select in virtual time.  With `busy`, a call that finds nothing at once counts as a poll."""
    readers = list(readers)
    writers = list(writers)
    errors = list(errors)
    if timeout is not None:
        check_seconds(timeout)
    if writers:  # the playground empties a full pipe in real time, so allow that up to a second
        real_select(readers, writers, errors, 1)
    if timeout == 0 and busy and not any(real_select(readers, writers, errors, 0)):
        timeout = scheduler.poll_timeout()
    if timeout != 0:
        scheduler.wait(lambda: any(real_select(readers, writers, errors, 0)), timeout)
    return real_select(readers, writers, errors, 0)


def patch_io():
    import selectors

    def selector_select(readers, writers, errors, timeout=None):
        # asyncio polls whenever it has more work to do, which is not a busy loop.
        return virtual_select(readers, writers, errors, timeout, "asyncio" not in sys.modules)

    stdin = io.TextIOWrapper(io.BufferedReader(Stdin()), "utf-8", sys.stdin.errors)
    stdin.mode = "r"
    stdout.mode = "w"
    sys.stdin = sys.__stdin__ = stdin
    sys.stdout = sys.__stdout__ = stdout
    replace(os, "read", virtual_read)
    replace(select, "select", virtual_select)
    selectors.SelectSelector._select = staticmethod(selector_select)
    selectors.DefaultSelector = selectors.SelectSelector


def patch_clocks():
    real_gettime = time.clock_gettime_ns
    wall_clocks = {time.CLOCK_REALTIME}
    if sys.platform == "linux" and VERSION > 1:
        wall_clocks |= {5, 11}  # CLOCK_REALTIME_COARSE and CLOCK_TAI

    def sleep(seconds, /):
        check_seconds(seconds)
        scheduler.wait(lambda: False, seconds)

    def replace_clock(name, base):
        replace(time, name, lambda: (base + scheduler.read_clock()) / 1e6)
        replace(time, f"{name}_ns", lambda: (base + scheduler.read_clock()) * 1000)

    def clock_gettime_ns(clock, /):
        real_gettime(clock)  # raises for an unknown clock
        return ((EPOCH if clock in wall_clocks else UPTIME) + scheduler.read_clock()) * 1000

    replace_clock("time", EPOCH)
    for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
        replace_clock(name, UPTIME)
    replace(time, "clock_gettime_ns", clock_gettime_ns)
    replace(time, "clock_gettime", lambda clock, /: clock_gettime_ns(clock) / 1e9)
    replace(time, "sleep", sleep)


def patch_calendar():
    """Replace the functions that read the clock in C, without a call of `time.time`."""
    import datetime
    import gc

    read_time = time.time
    strftime = time.strftime
    asctime = time.asctime

    def default_to_now(real):
        return lambda at=None, /: real(read_time() if at is None else at)

    for name in ("gmtime", "localtime", "ctime"):
        replace(time, name, default_to_now(getattr(time, name)))
    replace(time, "strftime", lambda pattern, /, *at: strftime(pattern, *at or [time.localtime()]))
    replace(time, "asctime", lambda *at: asctime(*at or [time.localtime()]))

    def now(cls, tz=None):
        return cls.fromtimestamp(read_time(), tz)

    def utcnow(cls):
        return now(cls, datetime.UTC).replace(tzinfo=None)

    def today(cls):
        return cls.fromtimestamp(read_time())

    # The types are changed in place: a subclass would fail `isinstance`, pickle and C libraries.
    [members] = gc.get_referents(vars(datetime.datetime))  # the dict behind the read-only view
    members.update(now=classmethod(now), utcnow=classmethod(utcnow))
    [members] = gc.get_referents(vars(datetime.date))
    members.update(today=classmethod(today))
    clear_caches = getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache
    clear_caches()  # they may still hold the old methods
    # None makes the import of a C module fail, so that its pure Python fallback is used.
    sys.modules["_uuid"] = None  # it reads the real clock


def patch_process_id():
    real_getpid = os.getpid
    real_pid = os.getpid()

    def translate(real):
        """Keep a call with the program's own id from reaching an unrelated process."""
        return lambda pid, *args: real(real_pid if pid == PID else pid, *args)

    replace(os, "getpid", lambda: PID if real_getpid() == real_pid else real_getpid())
    replace(os, "kill", translate(os.kill))


def patch_randomness():
    import random

    source = random.Random(SEED + 1)
    seed_with = random.Random.seed

    def seed(self, a=None, version=2):
        seed_with(self, source.getrandbits(64) if a is None else a, version)

    random.Random.seed = seed
    random.seed = random._inst.seed
    random.seed(SEED)
    replace(os, "urandom", lambda size, /: source.randbytes(size))
    random._urandom = os.urandom


class Lock:
    # A threading.Lock that waits in the scheduler.  Conditions, events and queues build on it.

    def __init__(self):
        self._held = False

    def acquire(self, blocking=True, timeout=-1):
        if timeout != -1:
            if not blocking:
                raise ValueError("can't specify a timeout for a non-blocking call")
            check_seconds(timeout)
        if self._held:
            seconds = None if timeout < 0 else timeout
            if not (blocking and scheduler.wait(lambda: not self._held, seconds)):
                return False
        self._held = True
        return True

    def release(self):
        if not self._held:
            raise RuntimeError("release unlocked lock")
        self._held = False

    def locked(self):
        return self._held

    def __exit__(self, *_):
        self.release()

    __enter__ = acquire
    _at_fork_reinit = __init__


running = []  # the threads that are alive, the main one first


def patch_threads():
    import threading

    def launch(bootstrap, *_, **__):
        """Stand in for the call with which `Thread.start` creates the system's thread."""
        thread = bootstrap.__self__
        thread._started.set()  # or `start` would wait for that, and lose its turn
        running.append(thread)
        scheduler.is_threaded = True
        # The new thread registers its id at once, but then waits for its turn.
        registered = _thread.allocate_lock()
        registered.acquire()
        real_start(run, (thread, registered, scheduler.enqueue(lambda: True)))
        registered.acquire()

    def run(thread, registered, gate):
        thread._ident = _thread.get_ident()
        thread._native_id = _thread.get_native_id()
        registered.release()
        gate.acquire()
        try:
            thread._bootstrap()  # Python's own, which applies the thread's context and the hooks
        finally:
            running.remove(thread)
            scheduler.pass_turn()

    def join(thread, timeout=None):
        if not thread._started.is_set():
            raise RuntimeError("cannot join thread before it is started")
        if thread is threading.current_thread():
            raise RuntimeError("cannot join current thread")
        scheduler.wait(lambda: thread not in running, timeout)

    running.append(threading.main_thread())
    threading.Lock = threading._allocate_lock = Lock
    threading.RLock = threading._PyRLock
    threading._time = time.monotonic
    threading._start_joinable_thread = launch
    threading._start_new_thread = launch  # its name before Python 3.13
    threading.Thread.join = join
    threading.Thread.is_alive = lambda thread: thread in running
    sys.modules["_queue"] = None  # its SimpleQueue blocks on a real lock


def report_unseen_waits():
    """Log each kind of call after which the program may wait in real time, once."""
    import signal

    @functools.cache
    def report(name):
        os.write(2, f"playground: virtual time does not cover {name}\n".encode())

    def wrap(name, function):
        def report_and_call(*args, **options):
            report(name)
            return function(*args, **options)

        return report_and_call

    def audit(event, _):
        if event in UNSEEN_EVENTS:
            report(event)

    sys.addaudithook(audit)
    for module in (signal, os, select, _thread):
        for name in vars(module).keys() & UNSEEN_FUNCTIONS:
            replace(module, name, wrap(f"{module.__name__}.{name}", getattr(module, name)))


def run_program(path):
    """Run a file as `python FILE` would, and return its exit status."""
    module = sys.modules["__main__"] = type(sys)("__main__")
    module.__file__ = path
    sys.argv = sys.argv[1:]
    if not sys.flags.safe_path:
        sys.path.insert(0, os.path.dirname(os.path.realpath(path)))
    try:
        with open(path, "rb") as file:
            code = compile(file.read(), path, "exec")
        exec(code, vars(module))
    except SystemExit as exit:
        if exit.code not in (None, 0):
            return report_exit(exit)
    except BaseException as error:  # noqa: BLE001 - printed without this file's frame
        error.__traceback__ = error.__traceback__.tb_next
        sys.excepthook(type(error), error, error.__traceback__)
        return 1
    shut_down()
    return 0


def report_exit(exit):
    """Print the message of a failing `sys.exit`, and return its status."""
    if isinstance(exit.code, int):
        return exit.code
    print(exit.code, file=sys.stderr)
    return 1


def shut_down():
    """Wait for the other threads, as Python does when the main thread has ended."""
    import atexit
    import threading

    threading._SHUTTING_DOWN = True
    for end_workers in reversed(threading._threading_atexits):  # of concurrent.futures
        end_workers()
    del running[0]
    scheduler.wait(lambda: all(thread.daemon for thread in running))
    atexit._run_exitfuncs()


if __name__ == "__main__":
    this_module = sys.modules["__main__"]  # keeps these globals alive
    patch_clocks()
    patch_calendar()
    patch_process_id()
    patch_io()
    patch_threads()
    if not sys.flags.safe_path:
        del sys.path[0]  # the shim's folder; Python adds a script's only after `site`
    site.main()
    # A run must not depend on how often `site` has read the clock, or drawn random numbers.
    scheduler.last_reading = 0
    patch_randomness()
    report_unseen_waits()
    status = run_program(sys.argv[1])
    flush_stdout()  # `os._exit` flushes nothing
    sys.stderr.flush()
    os._exit(status)
