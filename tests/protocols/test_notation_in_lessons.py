"""The screen and the narration of a lesson use the same notation and terms."""

import re

import pytest

from playground.catalog import scenario
from playground.session.playback.playback import Playback
from tests import lessons
from tests.readability import card, make_scene, scenarios_by_protocol, states, visible_lines

VECTOR_ROWS = {
    "available/bayou": "seen",
    "available/causal_store": "vt",
    "available/dynamo": "context",
    "available/rowaa": "vv",
    "broadcast/cbcast": "vt",
    "coordination/logical_clocks": "vector",
}
"""The row in which each protocol's cards show a vector clock."""

VECTOR = re.compile(r"\{\w+:\d+(,\w+:\d+)*\}")
OTHER_NOTATION = re.compile(r"\(\d+(, ?\d+){2,}\)|\[\w+\d:\d|\{\w+\d: \d")


def read_narration(path):
    script = lessons.script_of(path.stem)
    asks = [step.ask for step in script.step if step.ask]
    told = [text for step in script.step for text in (step.say, step.notes)]
    asked = [text for ask in asks for text in (ask.question, ask.why, *ask.choices)]
    return " ".join([script.lesson, *told, *asked])


def play(path):
    playback = Playback(scenario.load(path))
    while playback.position < playback.total:
        playback.skip()
    return playback.session


@pytest.mark.parametrize(("protocol", "row"), VECTOR_ROWS.items())
def test_cards_messages_and_narration_write_vectors_in_one_way(protocol, row):
    on_cards = []
    for path in scenarios_by_protocol()[protocol]:
        session = play(path)
        shown = " ".join(visible_lines(session, session.state))
        assert not OTHER_NOTATION.search(f"{read_narration(path)} {shown}"), path.stem
        scene = make_scene(session.state)
        lines = [line for view in scene.views for line in card(scene, view, 200)]
        on_cards += [line for line in lines if re.match(rf"\W*{row} .*:\d", line)]
    assert on_cards
    assert [line for line in on_cards if not VECTOR.search(line)] == []


@pytest.mark.parametrize(
    "name", ["remote_call", "rpc_at_least_once", "rpc_at_most_once", "fd_live_not_accurate"]
)
def test_a_run_without_a_restart_shows_no_incarnation(name):
    session = play(lessons.files()[name])
    lines = [line for state in states(session) for line in visible_lines(session, state)]
    assert [line for line in lines if "incarnation" in line] == []


def test_a_restart_shows_the_incarnation_that_the_narration_defines():
    path = lessons.files()["rpc_restart"]
    session = play(path)
    assert "**incarnations**" in read_narration(path)
    assert "server · incarnation 3" in " ".join(visible_lines(session, session.state))
