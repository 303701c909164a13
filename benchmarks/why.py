"""How many of the bundled lessons' failures are explained, and how fast."""

from collections.abc import Iterator
from statistics import median
from time import process_time

from benchmarks.measure import Figure
from playground.catalog import scenario, scenarios
from playground.session.playback.playback import Playback
from playground.why import Explanation, explain

LONG_STEPS = 50
"""The length from which a run counts for the time per step."""


def _explain_lessons(scale: float) -> Iterator[tuple[Explanation, float, float]]:
    """Yield each explanation with its CPU time, and that of playing the lesson."""
    for name in scenarios.names()[:: max(1, round(1 / scale))]:
        began = process_time()
        playback = Playback(scenario.load(scenarios.find(name)))
        for _ in playback.play():
            pass
        played = process_time()
        if found := explain(playback.session):
            yield found, process_time() - played, played - began


def figures(scale: float) -> Iterator[Figure]:
    results = list(_explain_lessons(scale))
    every = [found for found, _, _ in results]
    shares = {
        "known bugs with a decisive step": (90, [bool(f.bug.steps) for f in every if f.bug]),
        "violations with facts": (100, [bool(f.facts) for f in every if f.verdict == "violated"]),
    }
    for what, (target, hits) in shares.items():
        share = 100 * sum(hits) / len(hits) if hits else 100
        yield Figure(what, f"{sum(hits)}", f"{len(hits)} lessons", share, target, "%", True)
    lines = [len(found.lines) for found in every] or [0]
    longest, lessons = f"at most {max(lines)}", f"{len(every)} lessons"
    yield Figure("lines, median", longest, lessons, median(lines), 12, "")
    long = [(100 * t / f.step, t / played) for f, t, played in results if f.step >= LONG_STEPS]
    if long:
        per_100, ratios = zip(*long, strict=True)
        slowest, ratio = f"at most {max(per_100):.1f} s", f"{median(ratios):.1f}x playing"
        yield Figure("why, per 100 steps, median", slowest, ratio, median(per_100), 1, "s")
