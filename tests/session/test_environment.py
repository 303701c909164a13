"""A goal that only waits for its users is open, not blocked."""

import pytest

from playground.catalog import catalog, scenario, scenarios
from playground.session.playback.playback import Playback
from playground.session.session import Session


@pytest.mark.parametrize(
    ("name", "step", "goal"),
    [
        ("one_forged_yes", 1, "served"),
        ("tok_mutex", 2, "served"),
        ("lc_false_order", 1, "caused"),
        ("pp_switch", 1, "committed"),
        ("ml_reboot_wait", 1, "committed"),
    ],
)
def test_a_goal_that_waits_for_an_input_is_open(name, step, goal):
    playback = Playback(scenario.load(scenarios.find(name)))
    list(playback.play(step))
    assert playback.session.verdicts()[goal] == "open"


def test_waiting_is_blocked_only_once_the_holder_can_no_longer_leave():
    session = Session(catalog.load("ricart_agrawala"), {"n": 3})
    for line in ("ask p1 Enter", "ask p2 Enter", "ask p3 Enter", "finish"):
        session.execute(line)
    assert session.verdicts()["served"] == "open"
    session.execute("crash p1")
    assert session.verdicts()["served"] == "blocked"
