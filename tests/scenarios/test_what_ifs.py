"""What a lesson says about a run that its script does not play is true."""

import pytest

from playground.catalog import scenarios
from playground.catalog.scenario import load
from playground.session.playback.expectations import compare
from playground.session.playback.playback import Playback


def play_on(name, until, lines):
    playback = Playback(load(scenarios.find(name)))
    for _ in playback.play(until):
        pass
    for line in lines:
        playback.session.execute(line)
    return playback.session


@pytest.mark.parametrize(
    ("name", "until", "lines", "what", "expected"),
    [
        (
            "tt_read_waits",
            3,
            ["ask c1 Write key=y value=2", "deliver WriteReq c1>s2"],
            "s2.s_max",
            "20",
        ),
        ("of_abort", 6, ["ask p1 Propose value=v1"], "p1.output", "Decided(v2)"),
        ("sp_crash", 2, ["drop Accept p1>*", "finish"], "p2.output", "Decided(abort)"),
        ("sp_crash", 3, ["recover p1", "finish"], "p1.output", "Decided(commit)"),
    ],
)
def test_another_course_of_events_ends_as_the_lesson_says(name, until, lines, what, expected):
    [found] = compare(play_on(name, until, lines), until, what, expected)
    assert found.ok, found
