"""How the cost of one event of `playground play` grows with the requests and with the nodes.

    python -m benchmarks.growth [PROTOCOL...]

Each included protocol plays its workload, and then 10 or 100 more requests with `finish` after
each. It also plays the workload alone with 5 and with 25 nodes, if one setting decides that. The
small run is the baseline of the large one. Run as a module, this prints a row for each protocol.
"""

import re
import signal
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import redirect_stdout, suppress
from io import StringIO
from itertools import count, cycle, islice
from pathlib import Path
from tempfile import TemporaryDirectory
from time import thread_time
from typing import NamedTuple

import tomli_w

from benchmarks.measure import Figure, start_session
from playground.catalog.catalog import load, names
from playground.cli.play import open_playback
from playground.cli.play_text import PlaybackPrinter
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput

FEW_REQUESTS = 10
SIZES = {"n": (5, 25), "servers": (5, 25), "participants": (5, 25), "voters": (5, 25), "f": (1, 8)}

MAX_SECONDS = 4.0
"""A play is stopped after this much CPU time, and its events so far count."""

ENOUGH_SECONDS = 0.2
"""A play that is shorter is too noisy, and is the best of three."""

MIN_EVENTS = 20
"""A large run with fewer events measures little more than its start."""

MAX_DOUBLED = 10
MAX_GROWTH = 4
"""The targets: the protocols whose events may cost over twice as much, and the highest factor."""

ALL_PAIRS = "coordination/logical_clocks"
"""Its properties compare all pairs of events by definition, so it is exempt from MAX_GROWTH."""

_PAYLOAD = re.compile(r"\b(?:(?:value|command|m|body|coin)=[A-Za-z]\w*|who=guest\d)")
_serials = count(1_000)


class Play(NamedTuple):
    seconds: float
    events: int


class Growth(NamedTuple):
    """The microseconds of an event in the small and in the large run of a protocol."""

    protocol: str
    small: float
    large: float

    @property
    def factor(self) -> float:
        return self.large / self.small


def renew_payload(request: str) -> str:
    """Make a payload unique, so that the request is no retry and no cache has seen it."""
    return _PAYLOAD.sub(lambda payload: f"{payload[0]}{next(_serials)}", request)


def list_repeatable(protocol: str) -> list[str]:
    """Return the workload's requests that have an effect a second and a third time too."""
    session = start_session(protocol)
    session.execute("finish")
    requests = [each for each in dict.fromkeys(workload(session)) if " Appoint " not in each]
    spent = {each for each in requests * 2 if not _has_effect(session, each)}
    return [each for each in requests if each not in spent]


def _has_effect(session: Session, request: str) -> bool:
    before = session.state
    try:
        session.execute(renew_payload(request))
        session.execute("finish")
    except BadInput:
        return False
    return session.state.step > before.step + 1 or session.world.nodes != before.world.nodes


def play(protocol: str, setup: Mapping[str, int], steps: Sequence[Sequence[str]]) -> Play:
    """Play a narrated scenario into a buffer, for at most MAX_SECONDS."""
    tables = [{"say": "Next.", "do": commands} for commands in steps]
    scenario = {"title": "Growth", "protocol": protocol, "setup": setup, "step": tables}
    with TemporaryDirectory() as folder:
        path = Path(folder, "growth.toml")
        path.write_text(tomli_w.dumps(scenario), encoding="utf-8")
        playback = open_playback(str(path))
        handler = signal.signal(signal.SIGPROF, signal.default_int_handler)
        began = thread_time()  # `process_time` is coarse while the timer runs
        signal.setitimer(signal.ITIMER_PROF, MAX_SECONDS)
        try:
            with suppress(KeyboardInterrupt), redirect_stdout(StringIO()):
                PlaybackPrinter(playback).play()
        finally:
            signal.setitimer(signal.ITIMER_PROF, 0)
            signal.signal(signal.SIGPROF, handler)
        return Play(thread_time() - began, playback.session.state.step)


def time_events(protocol: str, setup: Mapping[str, int], more: Sequence[str] = ()) -> Play:
    """Play the workload and `more` requests. The time is without that of an empty script."""
    opening = [*workload(Session(load(protocol), setup)), "finish"]

    def play_once() -> Play:
        return play(protocol, setup, [opening, *([renew_payload(r), "finish"] for r in more)])

    empty = min(play(protocol, setup, [[]]) for _ in range(2))
    best = play_once()
    if best.seconds < ENOUGH_SECONDS:
        best = min(best, play_once(), play_once())
    # Where the start takes nearly all the time, the difference alone would be noise.
    return best._replace(seconds=max(best.seconds - empty.seconds, best.seconds / 10))


def vary_requests(protocol: str, few: int = FEW_REQUESTS) -> list[Play]:
    requests = list_repeatable(protocol)
    counts = (few, 10 * few) if requests else ()
    return [time_events(protocol, {}, [*islice(cycle(requests), n)]) for n in counts]


def vary_nodes(protocol: str) -> list[Play]:
    setting = next((key for key in SIZES if key in load(protocol).parameters), None)
    with suppress(BadInput):  # some protocols allow only certain sizes
        if setting:
            return [time_events(protocol, {setting: size}) for size in SIZES[setting]]
    return []


def rank(plays: Mapping[str, Sequence[Play]]) -> list[Growth]:
    """Return the growth of each protocol that has a small and a large play, the worst first."""
    found = [
        Growth(protocol, *(1e6 * each.seconds / max(each.events, 1) for each in pair))
        for protocol, pair in plays.items()
        if pair and pair[-1].events >= MIN_EVENTS
    ]
    return sorted(found, key=lambda growth: -growth.factor)


def survey(protocols: Sequence[str], few: int = FEW_REQUESTS) -> Iterator[tuple[str, list[Growth]]]:
    yield "10x the requests", rank({name: vary_requests(name, few) for name in protocols})
    yield "5x the nodes", rank({name: vary_nodes(name) for name in protocols})


def figures(scale: float) -> Iterator[Figure]:
    for change, ranked in survey(names(), max(1, round(FEW_REQUESTS * scale))):
        doubled = sum(1 for growth in ranked if growth.factor > 2)
        what = f"{change}: cost doubles"
        yield Figure(what, "protocols", f"of {len(ranked)}", doubled, MAX_DOUBLED, unit="")
        worst = next(growth for growth in ranked if growth.protocol != ALL_PAIRS)
        what = f"{change}: {Path(worst.protocol).name}"
        large, small = f"{worst.large:.0f} us", f"{worst.small:.0f} us"
        yield Figure(what, large, small, worst.factor, MAX_GROWTH)


def main() -> None:
    for change, ranked in survey(sys.argv[1:] or names()):
        print(f"\nMicroseconds per event, without and with {change}:")
        for each in ranked:
            print(f"{each.protocol:<44} {each.small:>7.0f} {each.large:>7.0f} {each.factor:>5.1f}x")


if __name__ == "__main__":
    main()
