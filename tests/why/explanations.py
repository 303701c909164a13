"""Explains lessons, and reads the parts of an explanation."""

from __future__ import annotations

from playground.catalog import scenario, scenarios
from playground.session.playback.playback import Playback
from playground.why import explain


def lesson(name):
    playback = Playback(scenario.load(scenarios.find(name)))
    for _ in playback.play():
        pass
    return playback.session


def text(name):
    return "\n".join(explain(lesson(name)).lines)


def facts(found):
    return [(f.step, f.pid, f.name, f.value) for f in found.facts]


def needed(found):
    return [(fault.move.step, fault.kind) for fault in found.needed]
