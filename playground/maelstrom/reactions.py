"""A program as a function from its history of inputs to its next reaction.

Every reaction is remembered, so undo and redo need no process.  A new input goes to the process
that has had exactly the same history.  If there is none, a new process replays that history, and
its reactions must equal the remembered ones, or the program is reported as not deterministic.

The histories of a node form a tree of `InputPath` objects, with one child for each next input.  A
live process belongs to exactly one of them, and moves on to the child with each input.

A process has a directory of its own, whose files therefore follow from its history too.  If a node
crashes with files there, the tree of its next life hangs below the history before the crash.  A
process for that life takes over the directory of one that has had, or replays, that history.
"""

import atexit
import json
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property
from hashlib import blake2b
from itertools import count, zip_longest
from math import inf
from pathlib import Path
from typing import Any, NamedTuple

from playground import consent
from playground.maelstrom import runtimes, sources
from playground.maelstrom.directories import anchor_argument
from playground.maelstrom.errors import CannotRun, SlowStart, excerpt
from playground.maelstrom.identity import Origin, make_shim_variables
from playground.maelstrom.messages import JsonMessage, parse_line
from playground.maelstrom.process import (
    REAL_SETUP_LIMIT,
    THREADS,
    Process,
    Reaction,
    Stimulus,
    VirtualProcess,
    Wait,
)
from playground.maelstrom.real_time import RealTimeProcess
from playground.protocol import Pid
from playground.values import replace

MAX_PROCESSES = 40
"""Processes that are kept.  Beyond that, the least recently used one is stopped."""

SETUP_CLIENT = "c99"
"""The sender of `init` and `topology`."""

IDS_PER_LIFE = 1 << 24
ID_STRIDE = 32
"""A *life* lasts from one start of a node to its next crash.  Each has its own range of envelope
ids, in which a node takes every ID_STRIDE-th one.  So ids are unique, and follow from its past."""

OWN_THREADS = {"Python": 1, "JavaScript": inf}
"""By language, the most threads with which a busy loop is certainly the program's own bug.

With more, it may be waiting for a thread that the shim holds back, and real time may help. That is
ruled out for Python with one thread and for JavaScript with any number. Other languages count as 0.
"""

CONTEXT_LENGTH = 20
"""The characters that an error shows before the first difference between two lines."""

_processes: dict[
    InputPath, Process
] = {}  # by the history that each has had, least recently used first
_latest_programs: dict[tuple[Path, tuple[str, ...], str], Program] = {}


class Program:
    """A program on disk, as it was when it was loaded.  Raises BadInput without consent.

    workload        selects among the binaries of a project
    kinds           the classes of the messages seen so far
    counts          of process starts, replayed inputs and new inputs
    is_patient      whether a step in real time waits for output
    sends_ids       whether the envelopes that its nodes read have the key "id"
    uncovered_wait  a way in which it has waited that virtual time does not cover, or ""
    has_threads     whether it has started a thread in virtual time, as Go always does
    has_started     whether a cluster has started, after which `sends_ids` must not change
    """

    def __init__(self, path: Path, arguments: tuple[str, ...] = (), workload: str = "") -> None:
        consent.require(path, arguments)
        self.path = path
        self.arguments = arguments
        self.workload = workload
        self.language = runtimes.language_of(path)
        self.fingerprint = sources.fingerprint(path)
        self.kinds: dict[type[JsonMessage], None] = {}
        self.counts = Counter[str]()
        self._roots: dict[tuple[Origin, bool], InputPath] = {}
        self._commands: dict[bool, list[str]] = {}  # by whether it runs with a shim
        self._spares: dict[Origin, Process] | None = None  # while processes are prefetched
        self.is_patient = True
        self.sends_ids = True
        self.uncovered_wait = ""
        self.has_threads = self.language == "Go"
        self.has_started = False
        _latest_programs[path, arguments, workload] = self

    def __repr__(self) -> str:
        return self.path.name

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle the name of the program, and what has been learned about how to start it.

        Unpickling reuses the program of that name if this process has one. An `InputPath` is
        compared by identity, so unpickled histories must join that program's trees to find its
        processes.
        """
        state = {
            "sends_ids": self.sends_ids,
            "uncovered_wait": self.uncovered_wait,
            "has_started": self.has_started,
        }
        return _unpickle_program, (self.path, self.arguments, self.workload), state

    def root(self, origin: Origin, previous: InputPath | None) -> InputPath:
        """Return the empty history of a life that starts with the files of a `previous` one."""
        if previous:  # as its child, the new life is forgotten with it
            empty = InputPath(self, origin, previous, None, "", Reaction())
            return previous.children.setdefault(origin, empty)
        key = origin, self.sends_ids
        if key not in self._roots:
            self._roots[key] = InputPath(self, origin, None, None, "", Reaction())
        return self._roots[key]

    @contextmanager
    def prefetch_processes(self) -> Iterator[None]:
        """Keep the next process of each node starting up on another core, for repeated runs."""
        spares: dict[Origin, Process] = {}
        self._spares = spares
        try:
            yield
        finally:
            self._spares = None
            for process in spares.values():
                process.close()

    @contextmanager
    def react_at_once(self) -> Iterator[None]:
        """Let steps in real time end without waiting for output, to keep up with its timers."""
        self.is_patient = False
        try:
            yield
        finally:
            self.is_patient = True

    def start(self, origin: Origin, directory: Path | None) -> Process:
        """Return a new process for one life of a node: a prefetched one, if there is one."""
        self.counts["starts"] += 1
        # Only a node's first life in virtual time is prefetched. A later life may never come again,
        # and in real time a spare's clock would run while it waits.
        if self._spares is None or origin.real_time or origin.life:
            return self._spawn(origin, directory)
        process = self._spares.pop(origin, None) or self._spawn(origin)
        self._spares[origin] = self._spawn(origin)
        return process

    def _spawn(self, origin: Origin, directory: Path | None = None) -> Process:
        shimmed = not origin.real_time
        if shimmed not in self._commands:
            command = runtimes.command_for(self.path, self.language, shimmed, self.workload)
            # A bare word, such as the `run` of `deno run`, is not meant as a path.
            command = [anchor_argument(word) if "/" in word else word for word in command]
            self._commands[shimmed] = [*command, *map(anchor_argument, self.arguments)]
        variables = make_shim_variables(origin, is_wasi=self.language in ("Go", "WebAssembly"))
        environment = runtimes.make_environment(variables)
        command = self._commands[shimmed]
        threads = OWN_THREADS.get(self.language, 0)
        process = (
            VirtualProcess(command, environment, self._notice, threads, directory)
            if shimmed
            else RealTimeProcess(command, environment, directory)
        )
        if self.sends_ids:
            process.ids = count(origin.life * IDS_PER_LIFE + origin.index, ID_STRIDE)
        return process

    def _notice(self, wait: str) -> None:
        """Remember the first way of waiting that virtual time has not covered, or a thread."""
        if wait == THREADS:
            self.has_threads = True
        elif self.language != "WebAssembly":  # it cannot run in real time
            self.uncovered_wait = self.uncovered_wait or wait
        elif wait == "files":  # the shim has stopped it, which is not its fault
            raise CannotRun(
                f"{self} uses files, which virtual time does not cover; "
                "name its source code or a native executable, which can run in real time"
            )

    def stop(self) -> None:
        """Stop the program's processes.  Its histories stay valid."""
        for past in [past for past in _processes if past.program is self]:
            _processes.pop(past).close()


def _unpickle_program(path: Path, arguments: tuple[str, ...], workload: str) -> Program:
    return _latest_programs.get((path, arguments, workload)) or Program(path, arguments, workload)


class ParsedOutput(NamedTuple):
    """The messages of a reaction with their receivers, and what was wrong with it, or ""."""

    messages: tuple[tuple[Pid, JsonMessage], ...]
    failure: str


class InputPath:
    """The inputs that a node has had, and its reactions: a path in a tree of histories.

    previous  the end of the node's previous life, if that has left any files
    """

    def __init__(
        self,
        program: Program,
        origin: Origin,
        previous: InputPath | None,
        parent: InputPath | None,
        stimulus: Stimulus,
        reaction: Reaction,
    ) -> None:
        self.program = program
        self.origin = origin
        self.previous = previous
        self.parent = parent
        self.stimulus = stimulus
        self.reaction = reaction
        self.length: int = parent.length + 1 if parent else 0
        self.children: dict[Stimulus | Origin, InputPath] = {}  # by next input, or next life
        name = f"{parent.digest} {stimulus}" if parent else f"{origin!r}{previous or ''}"
        self.digest: str = blake2b(name.encode(), digest_size=8).hexdigest()

    def __repr__(self) -> str:
        return f"history_{self.digest}"

    def __reduce__(self) -> tuple[Any, ...]:
        steps = [(past.stimulus, past.reaction) for past in self.path()]
        return _unpickle_past, (self.program, self.origin, self.previous, steps)

    def path(self) -> list[InputPath]:
        """Return the history after each input, oldest first."""
        return list(self.walk_back())[::-1]

    @property
    def is_only_setup(self) -> bool:
        """Whether the node has received nothing but `init` and `topology`."""
        return all(_is_setup(past.stimulus) for past in self.walk_back())

    def walk_back(self) -> Iterator[InputPath]:
        past = self
        while past.parent is not None:
            yield past
            past = past.parent

    @cached_property
    def output(self) -> ParsedOutput:
        """The output of the last reaction. The program learns the kinds of its messages."""
        messages, failure = parse_output(self.reaction, self.origin.pid)
        self.program.kinds.update(
            (type(message), None) for dst, message in messages if dst != SETUP_CLIENT
        )
        return ParsedOutput(tuple(messages), failure)

    def after(self, stimulus: Stimulus) -> InputPath:
        """Return the history with one more input.  Raises CannotRun."""
        if stimulus in self.children:
            return self.children[stimulus]
        process = _processes.pop(self, None) or self._replay()
        if isinstance(process, RealTimeProcess):
            process.is_patient = self.program.is_patient
        with _close_on_error(process):
            reaction = process.react(stimulus)
            if any(process.directory.glob("*")):
                reaction = replace(reaction, has_files=True)
            child = self._add_child(stimulus, reaction)
        self.program.counts["inputs"] += 1
        _processes[child] = process  # even if it has ended, since a restart needs its files
        if len(_processes) > MAX_PROCESSES:
            _processes.pop(next(iter(_processes))).close()
        return child

    def has_news(self) -> bool:
        """Return whether a step may find output that the node has printed since its last one.

        Only a live process in real time can be asked. For any other node the answer is True.
        """
        process = _processes.get(self)
        return not isinstance(process, RealTimeProcess) or process.has_news()

    def measure_holdup(self) -> float:
        """Return for how many seconds the machine has now kept a node in real time from running."""
        process = _processes.get(self)
        return process.usage.update().holdup if isinstance(process, RealTimeProcess) else 0

    def verify(self) -> None:
        """Raise CannotRun unless a new process reacts in the same way."""
        if self.origin.real_time:
            return
        # A fatal reaction may have run into a time limit, which would be slow to repeat.
        survived = self.parent if self.parent and self.reaction.fatal else self
        survived._replay().close()

    def _add_child(self, stimulus: Stimulus, reaction: Reaction) -> InputPath:
        if stimulus not in self.children:
            child = InputPath(self.program, self.origin, self.previous, self, stimulus, reaction)
            self.children[stimulus] = child
        return self.children[stimulus]

    def _replay(self) -> Process:
        """Return a new process that has had this history. Raises CannotRun."""
        path = self.path()
        if self.origin.real_time and not self.is_only_setup:
            raise CannotRun(
                f"{self.program} runs in real time, so {self.origin.pid} cannot branch off from "
                "an earlier state; redo to the end of the run, or start again"
            )
        directory = self.previous._take_directory() if self.previous else None
        process = self.program.start(self.origin, directory)
        with _close_on_error(process):
            if self.origin.real_time:
                _repeat_setup(process, path)
                return process
            for past in path:
                self.program.counts["replayed"] += 1
                past._compare(process.react(past.stimulus))
        return process

    def _take_directory(self) -> Path:
        """Kill a process that has had this history, and return what it leaves. Raises CannotRun."""
        process = _processes.pop(self, None) or self._replay()
        process.kill()
        return process.directory

    def _compare(self, again: Reaction) -> None:
        """Raise CannotRun if a replay has reacted differently to the last input."""
        first = self.reaction
        if (again.lines, again.deadline, again.fatal) == (first.lines, first.deadline, first.fatal):
            return
        pid = self.origin.pid
        program = self.program
        if sources.fingerprint(program.path) != program.fingerprint:
            raise CannotRun(f"{program} has been edited since it was opened; reload it")
        raise CannotRun(
            f"{program} is not deterministic: when {pid} replayed its input {self.length} "
            f"({_describe(self.stimulus)}), it {_describe_difference(first, again)}; "
            "--set real_time=true runs it without replays"
        )


def parse_output(reaction: Reaction, pid: Pid) -> tuple[list[tuple[Pid, JsonMessage]], str]:
    """Return a node's messages with their receivers, and what was wrong with its reaction."""
    messages = []
    failure = reaction.failure
    for line in filter(str.strip, reaction.lines):
        try:
            messages.append(parse_line(line, pid))
        except ValueError as error:
            failure = failure or f"printed `{excerpt(line)}` to stdout, which {error}"
    return messages, failure


def _describe(stimulus: Stimulus) -> str:
    if isinstance(stimulus, Wait):
        return "a timeout"
    return type(parse_line(stimulus, "")[1]).__name__


def _describe_difference(first: Reaction, again: Reaction) -> str:
    if again.fatal:
        return again.failure
    for old, new in zip_longest(first.lines, again.lines, fillvalue=""):
        if old != new:
            common = next(i for i, (a, b) in enumerate(zip_longest(old, new)) if a != b)
            start = max(common - CONTEXT_LENGTH, 0)
            return f"sent {_quote_from(new, start)} instead of {_quote_from(old, start)}"
    return "set a different timer"


def _quote_from(line: str, start: int) -> str:
    if not line:
        return "nothing"
    ellipsis = "…" if start else ""
    return f"`{ellipsis}{excerpt(line[start:])}`"


def _is_setup(stimulus: Stimulus) -> bool:
    """Check for `init` or `topology`. A wait counts too, since it delivers no other message."""
    return isinstance(stimulus, Wait) or json.loads(stimulus)["src"] == SETUP_CLIENT


def _repeat_setup(process: Process, path: list[InputPath]) -> None:
    """Initialize a real-time process again, waiting for each answer."""
    for past in path:
        if not isinstance(past.stimulus, Wait):
            reaction = process.react(past.stimulus)
            end = reaction.clock + REAL_SETUP_LIMIT
            while not (reaction.lines or reaction.fatal):
                if reaction.clock > end:
                    raise SlowStart(f"{past.origin.pid} did not start again; is this machine busy?")
                reaction = process.react(Wait.OUTPUT)
            if reaction.fatal:
                raise CannotRun(f"{past.origin.pid} {reaction.failure}")


@contextmanager
def _close_on_error(process: Process) -> Iterator[None]:
    """After an interrupt, nobody knows how much of its input a process has had."""
    try:
        yield
    except BaseException:
        process.close()
        raise


def _unpickle_past(
    program: Program,
    origin: Origin,
    previous: InputPath | None,
    steps: list[tuple[Stimulus, Reaction]],
) -> InputPath:
    past = program.root(origin, previous)
    for stimulus, reaction in steps:
        past = past._add_child(stimulus, reaction)
    return past


@atexit.register
def stop_all() -> None:
    while _processes:
        _processes.popitem()[1].close()
