"""Runs a compiled WASI module, such as a Go program, with virtual time and seeded randomness.

Usage: python wasi_shim.py MODULE [ARGUMENT...].  Each system call of WASI preview 1 goes to the
method of `Wasi` with its name.  The protocol is described in playground/maelstrom/process.py.

A module has one thread, and can only wait in `poll_oneoff`.  There the shim reports its deadline to
the playground, and blocks until that sends a new time or more input.  A call gets offsets into the
module's memory, writes its results there in WASI's layouts, and returns an error number, with None
for success.  Calls that are not defined here fail with ENOSYS.

There is no disk: what a program writes to a file goes to its log.  A call that a real disk would
answer differently stops the program, which might otherwise go on to give a wrong answer.  So that
this holds after a restart too, each new file leaves an empty one in the node's directory.
"""

import ctypes
import os
import random
import struct
import sys
from contextlib import suppress
from functools import partial, partialmethod

import wasmtime

CONTROL = int(os.environ["PLAYGROUND_FD"])
SEED = int(os.environ["PLAYGROUND_SEED"])
EPOCH = int(os.environ["PLAYGROUND_EPOCH"]) * 10**6
PID = int(os.environ.pop("PLAYGROUND_PID"))
STAGGER = int(os.environ.pop("PLAYGROUND_STAGGER"))
VERSION = int(os.environ.pop("PLAYGROUND_SHIMS"))
del os.environ["PLAYGROUND_UPTIME"]  # saved runs did not have it

ARGUMENTS = [b"node", *map(os.fsencode, sys.argv[2:])]
# The number of the control socket varies, and nothing that a program sees may.
ENVIRONMENT = [b"=".join(each) for each in os.environb.items() if each[0] != b"PLAYGROUND_FD"]

EAGAIN = 6
EBADF = 8
ENOENT = 44
ENOSYS = 52
"""WASI's error numbers."""

CHARACTER_DEVICE = 2
DIRECTORY = 3
NONBLOCK = 4
CREATE = 1
EXCLUSIVE = 4
CLOCK_EVENT = 0
REALTIME = 0
"""WASI's codes for two file types, a file flag, two open flags, a kind of event, and a clock."""

SUBSCRIPTION = "<QB7xI4xQ"
SUBSCRIPTION_SIZE = 48
"""What a program waits for: its tag, the kind of event, a clock, and a timeout in nanoseconds."""

EVENT = "<QHB21x"
"""What has happened: the subscription's tag, an error number, and the kind of event."""

FILE_STATUS = "<BxH4xQQ"
"""The state of a file descriptor: its file's type, its flags, and two sets of rights."""

FILE_ATTRIBUTES = "<16xB47x"
"""A file's type, or 0 if that is unknown.  Its size and its times are left at 0."""

VECTOR = "<II"
VECTOR_SIZE = 8
"""One buffer of a read or a write: its offset and its length."""

NO_TIMER_NANOS = 1e15
"""Go's longest sleep, about 11 days, means that it has no timer."""

FIRST_MILLISECOND = 1000
"""Until `init` arrives, the clock is ahead by STAGGER.  That differs between nodes, so that
programs which seed a generator with the time get different values."""

ROOT = 3
"""The file descriptor of "/".  Those of the program's files follow it."""


def stop(what):
    """End a program that needs what WASI or this shim lacks."""
    if VERSION < 3:  # in such a saved run, the call has failed and the program has gone on
        return
    os.write(2, b"\nplayground: virtual time does not cover %s\n" % what)
    os.write(2, b"fatal error: virtual time does not cover %s; try --set real_time=true\n" % what)
    os._exit(1)


def fail(name, *args):
    """Answer a call that is not defined here.  On a real pipe, such as stdin, it fails too."""
    if name.startswith(("fd_", "path_")) and args[0] >= ROOT:
        stop(b"files")
    return ENOSYS


def leave_trace(path, create):
    """Create a real file or folder for the node's next life to find, but only in its directory."""
    if path.startswith(os.getcwdb() + b"/"):
        with suppress(OSError):  # it exists, or a real disk would have refused it
            create(path)


def find_deadline(start, nanos):
    """Return when a timeout ends, rounded up to a microsecond.  One of 0 is due at any time."""
    return start + (nanos + 999) // 1000 if nanos else 0


class Wasi:
    def __init__(self, store):
        self.store = store
        self.memory = None
        self.now = 0  # in microseconds
        self.last_reading = 0  # of the clock, which never shows the same time twice
        self.input_length = 0  # the bytes that the playground has written to stdin
        self.taken = 0  # those that the program has read
        self.paths = {}  # of the files that it has created, by descriptor
        self.folders = set()  # the paths of the folders that it has created
        self.written = set()  # the paths of those files that may not be empty
        self.random = random.Random(SEED)

    def address(self, offset, length):
        """Return where a range of the module's memory is in this process."""
        if offset < 0 or length < 0 or offset + length > self.memory.data_len(self.store):
            raise IndexError("memory access out of bounds")
        return ctypes.addressof(self.memory.data_ptr(self.store).contents) + offset

    def read(self, offset, length):
        return ctypes.string_at(self.address(offset, length), length)

    def write(self, offset, data):
        ctypes.memmove(self.address(offset, len(data)), data, len(data))

    def unpack(self, layout, offset):
        return struct.unpack(layout, self.read(offset, struct.calcsize(layout)))

    def pack(self, layout, offset, *values):
        self.write(offset, struct.pack(layout, *values))

    def clock_time_get(self, clock, _precision, result):
        """Store the time in nanoseconds.  The shim counts microseconds, as does EPOCH."""
        lead = STAGGER if self.now <= FIRST_MILLISECOND else 0
        self.last_reading = max(self.last_reading + 1, self.now + lead)
        base = EPOCH if clock == REALTIME else 10**6  # Go rejects a monotonic time of 0
        self.pack("<Q", result, (base + self.last_reading) * 1000)

    def getpid(self):
        """Answer the call that the build adds to Go's package syscall, since WASI has none."""
        return PID

    def refuse(self):
        """Answer the call that the build adds where Go's library would fail by itself."""
        stop(b"sockets, pipes or child processes")

    def random_get(self, buffer, length):
        self.write(buffer, self.random.randbytes(length))

    def measure_strings(self, strings, count, size):
        """Store the number of strings at `count`, and the bytes that they need at `size`."""
        self.pack("<I", count, len(strings))
        self.pack("<I", size, sum(len(string) + 1 for string in strings))

    def write_strings(self, strings, pointers, buffer):
        """Store the strings at `buffer`, each ended by a zero, and their offsets at `pointers`."""
        for index, string in enumerate(strings):
            self.pack("<I", pointers + 4 * index, buffer)
            self.write(buffer, string + b"\0")
            buffer += len(string) + 1

    args_sizes_get = partialmethod(measure_strings, ARGUMENTS)
    args_get = partialmethod(write_strings, ARGUMENTS)
    environ_sizes_get = partialmethod(measure_strings, ENVIRONMENT)
    environ_get = partialmethod(write_strings, ENVIRONMENT)

    def fd_fdstat_get(self, fd, result):
        # With a non-blocking stdin, Go waits in poll_oneoff, which reveals its next deadline.
        self.pack(FILE_STATUS, result, CHARACTER_DEVICE, NONBLOCK if fd == 0 else 0, 0, 0)

    def fd_filestat_get(self, fd, result):
        if fd >= ROOT:
            return fail("fd_filestat_get", fd)
        return self.pack(FILE_ATTRIBUTES, result, 0)  # WASI has no type for pipes

    def fd_prestat_get(self, fd, result):
        """Describe the directories that are open from the start.  The only one is "/"."""
        if fd != ROOT:
            return EBADF
        return self.pack("<II", result, 0, len(b"/"))

    def fd_prestat_dir_name(self, _fd, buffer, _length):
        self.write(buffer, b"/")

    def read_path(self, offset, length):
        return os.path.normpath(b"/" + self.read(offset, length))

    def require_missing(self, path):
        """Stop the program if a real disk would have this file."""
        if b"zoneinfo" in path:  # most programs do without, so only a failure needs real time
            os.write(2, b"playground: virtual time does not cover time zones\n")
        elif path in self.paths.values() or path in self.folders or os.path.exists(path):
            stop(b"files")

    def path_filestat_get(self, _fd, _lookup, name, length, result):
        path = self.read_path(name, length)
        if path in self.folders or os.path.isdir(path):  # creating a log may look for its folder
            return self.pack(FILE_ATTRIBUTES, result, DIRECTORY)
        self.require_missing(path)
        return ENOENT

    def path_open(self, _fd, _lookup, name, length, flags, _rights, _inherited, _modes, result):
        path = self.read_path(name, length)
        if flags & EXCLUSIVE or not flags & CREATE:
            self.require_missing(path)
        if not flags & CREATE:
            return ENOENT
        if path not in self.paths.values() and os.path.exists(path):
            self.written.add(path)
        leave_trace(path, lambda file: open(file, "x").close())
        fd = ROOT + 1 + len(self.paths)
        self.paths[fd] = path
        return self.pack("<I", result, fd)

    def path_create_directory(self, _fd, name, length):
        path = self.read_path(name, length)
        self.folders.add(path)
        leave_trace(path, os.mkdir)

    def succeed(self, *_):
        pass

    fd_close = fd_fdstat_set_flags = fd_sync = sched_yield = path_unlink_file = succeed

    def proc_exit(self, status):
        os._exit(status)

    def fd_write(self, fd, vectors, count, result):
        spans = (self.unpack(VECTOR, vectors + VECTOR_SIZE * index) for index in range(count))
        data = b"".join(self.read(*span) for span in spans)
        if fd in self.paths:
            self.written.add(self.paths[fd])
        self.pack("<I", result, os.write(1 if fd == 1 else 2, data))

    def fd_read(self, fd, vectors, _count, result):
        """Read stdin into the first buffer, without blocking.  A new file is empty."""
        if self.paths.get(fd) in self.written:
            stop(b"files")
        if fd == 0 and self.taken == self.input_length:
            return EAGAIN
        buffer, length = self.unpack(VECTOR, vectors)
        data = os.read(0, length) if fd == 0 else b""
        self.taken += len(data)
        self.write(buffer, data)
        return self.pack("<I", result, len(data))

    def poll_oneoff(self, subscriptions, events, count, result):
        """Wait until a timeout is due or there is input, and report the subscriptions for that."""
        offsets = [subscriptions + SUBSCRIPTION_SIZE * i for i in range(count)]
        wanted = [self.unpack(SUBSCRIPTION, offset) for offset in offsets]
        start = max(self.now, self.last_reading)
        timeouts = [nanos for _, kind, _, nanos in wanted if kind == CLOCK_EVENT]
        deadlines = [find_deadline(start, nanos) for nanos in timeouts if nanos < NO_TIMER_NANOS]
        deadline = min(deadlines, default=-1)  # -1 tells the playground that there is none
        while True:
            is_due = 0 <= deadline <= self.now
            has_input = self.taken < self.input_length
            ready = [
                struct.pack(EVENT, tag, 0, kind)
                for tag, kind, _, _ in wanted
                if (is_due if kind == CLOCK_EVENT else has_input)
            ]
            if ready:
                self.write(events, b"".join(ready))
                return self.pack("<I", result, len(ready))
            self.rest(deadline)

    def rest(self, deadline):
        """Report the deadline, and block until the playground sends a new time or more input."""
        # No output is stuck in a buffer, and goroutines cannot be seen from here.
        os.write(CONTROL, b"%d 0 0\n" % deadline)
        reply = os.read(CONTROL, 64)
        if not reply:
            os._exit(0)
        self.now, self.input_length = map(int, reply.split())

    def function(self, imported):
        """Return the host function for one of the module's imports."""
        call = getattr(self, imported.name, partial(fail, imported.name))
        return wasmtime.Func(self.store, imported.type, lambda *args: call(*args) or 0)


def main(path):
    engine = wasmtime.Engine()
    module = wasmtime.Module.deserialize_file(engine, path)
    store = wasmtime.Store(engine)
    wasi = Wasi(store)
    imports = [wasi.function(imported) for imported in module.imports]
    exports = wasmtime.Instance(store, module, imports).exports(store)
    wasi.memory = exports["memory"]
    exports["_start"](store)


if __name__ == "__main__":
    main(sys.argv[1])
