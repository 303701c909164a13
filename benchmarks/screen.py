"""Key latency and time to the first screen, compared with bare Textual apps.

    python -m benchmarks.screen

Both apps run in 120x40 terminals and get their keys alternately, so that load affects both equally.
Latency lasts from sending a key to the last byte of the screen update, so motion is switched off.
The bare app is made of Textual's standard widgets, and a key updates one of its seven panes.
"""

from __future__ import annotations

import os
import pty
import select
import signal
import struct
import sys
import termios
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from fcntl import ioctl
from statistics import median, quantiles
from tempfile import TemporaryDirectory
from time import monotonic, perf_counter, sleep
from typing import TYPE_CHECKING, ClassVar

from benchmarks.installed import as_installed

if TYPE_CHECKING:
    from textual.binding import BindingType

ROWS, COLUMNS = 40, 120

KEYS = 60

QUIET = 0.1
"""Seconds without a byte after which a screen has settled."""

ASKED, ANSWER = b"\x1b[?2026$p", b"\x1b[?2026;2$y"
"""The query for synchronized output, and the reply of a terminal that supports it."""

NODES = 7
SIZES = ((10, 1_000), (10_000, 1_000), (10, 20_000))
"""(messages in flight, events so far)"""

WANTED, EVEN, BACK, FIRST = 2.5, 1.3, 2.0, 1.5
"""Target ratios: step p95 to the bare app's, any size to the smallest, undo to step, and first
screen to an empty app's.
"""

SHEET = 5.0
"""The target ratio of the time until the forging sheet is drawn to that of a step key."""

STARTS = 41
"""The number of start-ups to time."""

STOPPED = 0.5
"""The target in seconds for stopping a full-speed run with a key."""


class Terminal:
    """A program running in a pseudo-terminal."""

    def __init__(self, *command: str) -> None:
        self.began = perf_counter()
        self._folder = TemporaryDirectory()
        self._pid, self._screen = pty.fork()
        if not self._pid:
            folder = self._folder.name
            os.environ |= {"TERM": "xterm-256color", "COLORTERM": "truecolor"}
            os.environ |= {"XDG_STATE_HOME": folder, "XDG_DATA_HOME": folder}
            os.environ["TEXTUAL_ANIMATIONS"] = "none"
            os.execv(sys.executable, [sys.executable, *command])
        ioctl(self._screen, termios.TIOCSWINSZ, struct.pack("HHHH", ROWS, COLUMNS, 0, 0))
        self.took: list[float] = []

    def read(self, timeout: float) -> bytes:
        """Return the program's next output, or nothing after `timeout` seconds."""
        if not select.select([self._screen], [], [], timeout)[0]:
            return b""
        drawn = os.read(self._screen, 1 << 16)
        if ASKED in drawn:
            os.write(self._screen, ANSWER)
        return drawn

    def settle(self, quiet: float) -> float:
        """Wait for `quiet` seconds without output, and return the time of the last byte."""
        last = perf_counter()
        while self.read(quiet):
            last = perf_counter()
        return last

    def send(self, key: bytes) -> None:
        os.write(self._screen, key)

    def press(self, key: bytes) -> None:
        """Press a key and record its latency in milliseconds."""
        pressed = perf_counter()
        self.send(key)
        self.took.append(1000 * (self.settle(QUIET) - pressed))

    def shows(self, text: bytes, timeout: float = 60) -> float:
        """Return the seconds from start-up until `text` is drawn."""
        until, drawn = monotonic() + timeout, b""
        while text not in drawn:
            if monotonic() > until:
                raise SystemExit(f"the screen never showed {text!r}")
            drawn += self.read(0.5)
        return perf_counter() - self.began

    def end(self) -> None:
        os.kill(self._pid, signal.SIGKILL)
        os.waitpid(self._pid, 0)
        os.close(self._screen)
        self._folder.cleanup()


@contextmanager
def terminal(*command: str) -> Iterator[Terminal]:
    opened = Terminal(*command)
    try:
        yield opened
    finally:
        opened.end()


def itself(*arguments: object) -> tuple[str, ...]:
    """Return the Python arguments that run this module."""
    return "-m", __spec__.name, *map(str, arguments)


# ---- what runs in the terminals


def bare() -> None:
    """Run the baseline app: standard widgets, with one pane updated per key."""
    from textual.app import App, ComposeResult
    from textual.containers import Container, Horizontal
    from textual.widgets import Footer, Header, Static

    def rows(count: int, text: str) -> str:
        return "\n".join(f"{text} {i}" for i in range(count))

    class Bare(App[None]):
        CSS = """
        #nodes { layout: grid; grid-size: 7 1; height: 11; }
        #nodes Static { border: round gray; height: 11; }
        #middle { height: 14; }
        #middle Static { border: round gray; height: 14; width: 1fr; }
        #diagram { border: round gray; height: 1fr; }
        """
        BINDINGS: ClassVar[list[BindingType]] = [("s", "step", "step"), ("u", "step", "undo")]
        steps = 0

        def compose(self) -> ComposeResult:
            yield Header()
            with Container(id="nodes"):
                for i in range(NODES):
                    yield Static(rows(6, "field"), id=f"p{i}")
            with Horizontal(id="middle"):
                yield Static(rows(10, "m1  p1 > p2  Gossip"))
                yield Static(rows(10, "what it would do"))
            yield Static(rows(6, "| | | |"), id="diagram")
            yield Static("opened")
            yield Footer()

        def action_step(self) -> None:
            self.steps += 1
            pane = self.query_one(f"#p{self.steps % NODES}", Static)
            pane.update(rows(6, f"field {self.steps}"), layout=False)

    Bare().run()


def play_raft(flights: int, events: int) -> None:
    """Run the play screen on Raft with `flights` messages in flight, after `events` steps."""
    from benchmarks.measure import flood, start_session
    from playground.player.open_session import OpenSession
    from playground.session.journal.journal import Journal
    from playground.tui.app import Playground

    session = start_session("raft", n=NODES)
    session.execute(f"run live {events}")
    flood(session, flights)
    Playground(opened=OpenSession(session, None, Journal.begin(session, None))).run()


# ---- measuring


def percentiles(took: Sequence[float]) -> tuple[float, float]:
    """Return the median and the 95th percentile."""
    cuts = quantiles(took, n=20)
    return cuts[9], cuts[18]


def measured(flights: int, events: int) -> tuple[float, float, float]:
    """Return the p95 latency of the bare app, of a step and of an undo."""
    with ExitStack() as stack:
        baseline = stack.enter_context(terminal(*itself("bare")))
        screen = stack.enter_context(terminal(*itself("raft", flights, events)))
        for each, word in ((baseline, b"opened"), (screen, b"in flight")):
            each.shows(word)
            each.settle(1.5)
        found = {}
        for name, key in (("step", b"s"), ("undo", b"u")):
            for _ in range(5):  # both begin warm
                baseline.press(key)
                screen.press(key)
            baseline.took.clear()
            screen.took.clear()
            for _ in range(KEYS):
                baseline.press(key)
                screen.press(key)
            found[name] = percentiles(screen.took)
            found[f"bare {name}"] = percentiles(baseline.took)
    base, step, undo = found["bare step"][1], found["step"][1], found["undo"][1]
    told = "  ".join(f"{name} {p50:.1f}/{p95:.1f} ms" for name, (p50, p95) in found.items())
    print(f"{flights:>6,} in flight, {events:>7,} events: {told}")
    print(
        f"    step {step / base:.2f} of bare, {WANTED:.1f} wanted; "
        f"undo {undo / step:.2f} of a step, {BACK:.1f} wanted (p50/p95)",
        flush=True,
    )
    return base, step, undo


def keys() -> None:
    first = 0.0
    for flights, events in SIZES:
        base, step, _ = measured(flights, events)
        first = first or step / base
        print(f"    {step / base / first:.2f} of the smallest, {EVEN:.1f} wanted")


def opened(word: bytes, *command: str) -> float:
    """Return the seconds until a program shows `word`."""
    with terminal(*command) as program:
        return program.shows(word)


def starts() -> None:
    """Print the time to the first screen of a scenario and of the menu."""
    for what, word, *named in (("scenario", b"in flight", "px_duel"), ("menu", b"quit")):
        ours, baseline, ratio = started(word, *named)
        print(
            f"first screen of a {what} {1000 * ours:.0f} ms, "
            f"an empty app {1000 * baseline:.0f} ms: {ratio:.2f}, {FIRST:.1f} wanted"
        )


def started(word: bytes, *named: str) -> tuple[float, float, float]:
    """Return the time to the first screen, that of an empty app, and their ratio."""
    pairs = []
    with as_installed():
        for _ in range(STARTS + 1):
            ours = opened(word, "-m", "playground", *named)
            pairs.append((ours, opened(b"opened", "-m", "benchmarks.empty")))
    del pairs[0]  # which compiled them
    ours, baseline = (median(times) for times in zip(*pairs, strict=True))
    return ours, baseline, median(a / b for a, b in pairs)


def autoplay() -> None:
    """Measure how quickly a full-speed run stops, which shows whether frames queue up."""
    with terminal(*itself("raft", 1_000, 1_000)) as screen:
        screen.shows(b"in flight")
        screen.settle(1.5)
        screen.send(b"+" * 8)
        screen.settle(QUIET)
        screen.send(b"r")
        until = monotonic() + 5
        while monotonic() < until:
            screen.read(0.1)
        screen.send(b"r")
        paused = perf_counter()
        sleep(0.01)
        took = screen.settle(2 * QUIET) - paused
    print(f"auto-play at 200 steps a second: quiet {1000 * took:.0f} ms after the key, "
          f"{1000 * STOPPED:.0f} wanted")  # fmt: skip


def forging() -> None:
    """Compare the time until Raft's forging sheet is drawn, and is filled in, with a step key."""
    took: dict[str, list[float]] = {"first": [], "drawn": [], "filled": [], "step": []}
    for _ in range(5):
        with terminal("-m", "playground", "raft") as screen:
            screen.shows(b"help")
            screen.settle(1.5)
            for n in range(8):
                pressed = perf_counter() - screen.began
                screen.send(b"f")
                took["drawn" if n else "first"].append(1000 * (screen.shows(b"Fields") - pressed))
                took["filled"].append(1000 * (screen.settle(1) - screen.began - pressed))
                screen.send(b"\x1b")
                screen.settle(0.5)
                screen.press(b"s")
            took["step"] += screen.took
    step = median(took.pop("step"))
    told = ", ".join(f"{k} {median(v):.0f} ms ({median(v) / step:.1f})" for k, v in took.items())
    print(f"forging sheet: {told}; a step key {step:.0f} ms; {SHEET:.0f} steps wanted until drawn")


def main() -> None:
    starts()
    autoplay()
    forging()
    keys()


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["bare"]:
            bare()
        case ["forging"]:
            forging()
        case ["raft", flights, events]:
            play_raft(int(flights), int(events))
        case _:
            main()
