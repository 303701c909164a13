"""Real programs as nodes.  CPU time includes that of their processes."""

import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import partial
from statistics import median
from time import process_time

import psutil

from benchmarks.measure import ROOT, Figure, flood, start_session
from playground.catalog.program_file import ProgramFile
from playground.maelstrom.reactions import stop_all
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.transitions import MessageAction
from playground.testing import fuzz, load

EXAMPLES = ROOT / "playground" / "maelstrom" / "examples"

REQUEST = b'{"src":"c0","dest":"n0","body":{"type":"echo","echo":"hello","msg_id":1}}\n'


def figures(scale: float) -> Iterator[Figure]:
    yield _delivery(max(int(1_500 * scale), 500))
    yield _undo()
    yield from _bug_hunt()


def _seconds(work: Callable[[], object]) -> float:
    began = process_time()
    work()
    return process_time() - began


def _child_seconds() -> dict[int, float]:
    return {child.pid: sum(child.cpu_times()[:2]) for child in psutil.Process().children()}


def _delivery_seconds(session: Session) -> float:
    """Time the delivery of the oldest message."""
    action = MessageAction("deliver", min(session.state.flights))
    return _seconds(partial(session.history.do, action))


def _delivery(count: int) -> Figure:
    """The baseline is the same program without a shim, plus a delivery in Raft."""
    program = Session(load(f"node:echo:{EXAMPLES / 'echo.py'}"))
    model = start_session("raft")
    flood(model, count)
    command, pipe = [sys.executable, str(EXAMPLES / "echo.py")], subprocess.PIPE
    ours, pipes, steps = [], [], []
    with subprocess.Popen(command, stdin=pipe, stdout=pipe) as bare:

        def round_trip() -> None:
            assert bare.stdin and bare.stdout
            bare.stdin.write(REQUEST)
            bare.stdin.flush()
            bare.stdout.readline()

        program.execute("ask c0 echo echo=hello")
        round_trip()
        before = _child_seconds()
        for _ in range(count):
            program.execute("duplicate *")  # a new input each time, as the node's history has grown
            ours.append(_delivery_seconds(program))
            pipes.append(_seconds(round_trip))
            steps.append(_delivery_seconds(model))
            program.execute("drop echo_ok *")
        # The clocks of other processes are too coarse for a median.
        means = {pid: (now - before[pid]) / count for pid, now in _child_seconds().items()}
    trip = 1e6 * (median(pipes) + means.pop(bare.pid))
    measured, step = 1e6 * (median(ours) + sum(means.values())), 1e6 * median(steps)
    baseline = f"{trip:.0f} + {step:.0f} us"
    return Figure(
        "delivery to a program", f"{measured:.0f} us", baseline, measured / (trip + step), 3
    )


def _undo() -> Figure:
    protocol = load(f"node:broadcast:{EXAMPLES / 'broadcast.py'}")
    assert isinstance(protocol, ProgramFile)
    session, counts = Session(protocol), protocol.module.program.counts
    for number in range(30):
        session.execute(f"ask c0 broadcast message={number}")
        session.run(FairSchedule(), 6)
    before, steps = counts["starts"], session.state.step
    for line in ["undo"] * steps + ["redo"] * steps:
        session.execute(line)
    started = counts["starts"] - before
    return Figure(f"processes for {steps} undos and redos", str(started), "", started, 0, "")


def _bug_hunt() -> Iterator[Figure]:
    """The worst of several seeds."""
    times, lengths = [], []
    for seed in range(5):
        stop_all()
        began = sum(os.times()[:4])
        protocol = load(f"node:broadcast:{EXAMPLES / 'broadcast_no_retry.py'}")
        found = fuzz(protocol, seconds=60, seed=seed).violation
        assert found is not None, "the fuzzer missed the bug"
        stop_all()  # a child's time counts once it has ended
        times.append(sum(os.times()[:4]) - began)
        lengths.append(found.session.state.step)
    yield Figure("lost broadcast, found and shrunk", f"{max(times):.1f} s", "", max(times), 10, "s")
    yield Figure("steps of its counterexample", str(max(lengths)), "", max(lengths), 15, "")
