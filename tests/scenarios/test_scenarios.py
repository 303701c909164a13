"""Every scenario that ships teaches something, and plays with the outcome that it states."""

from __future__ import annotations

import re
from pathlib import Path
from zlib import crc32

import pytest

from playground.catalog import scenarios
from playground.catalog.parts import Numbering
from playground.catalog.scenario import dump, parse
from playground.catalog.scenario import load as load_scenario
from playground.cli.play import print_playback
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario

NAMES = scenarios.names()

CORE_SCENARIOS = {
    "px_amnesia", "rf_figure8", "pbft_normal", "tpc_block", "dy_siblings", "om1_n4_lieutenant",
    "lease_drift",
}  # fmt: skip
"""One scenario of each core protocol."""

SIGNS = re.compile("[\x00-\x09\x0b-\x1f\u2190-\u21ff\u2500-\u27bf`]|\\*\\*")
"""They can't be read aloud."""


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_meets_its_expectations_and_prints_plain_text(
    name: str, capsys: pytest.CaptureFixture[str]
) -> None:
    one = Playback(load_scenario(scenarios.find(name)))
    assert one.scenario.lesson
    steps = one.scenario.step
    assert all(step.say or step.ask for step in steps[: Numbering(steps).last])

    status = print_playback(one, verbose=True)
    told = capsys.readouterr().out
    assert status == 0, told[-500:]
    assert re.search(r"\nAll \d+ expectations are met\.\n$", told), (
        "what expects nothing can't fail"
    )
    assert one.warnings() == []
    assert not SIGNS.search(told)


PREDICTION = re.compile(r"What does (\w+) (?:return|read|decide|get|deliver)\?")


def test_no_question_asks_for_the_output_that_its_own_step_shows() -> None:
    """The screen asks after the step's commands, so such a question answers itself."""
    checked, shown = 0, []
    for file in map(load_scenario, map(scenarios.find, NAMES)):
        for number, step in enumerate(file.scenario.step, 1):
            if step.ask and (asked := PREDICTION.search(step.ask.question)):
                playback = Playback(file, again=False)
                *_, (_, _, taken, _) = playback.play(number)
                output = playback.session.state.told.get(asked[1])
                checked += 1
                shown += [file.path.stem] * bool(output and output.step in taken)
    assert checked and shown == []


def is_saved_by_default(name: str) -> bool:
    """Choose an eighth of the scenarios by name, so that a new one displaces no other."""
    return name.rpartition("/")[2] in CORE_SCENARIOS or crc32(name.encode()) % 8 == 0


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=() if is_saved_by_default(n) else pytest.mark.slow) for n in NAMES],
)
def test_a_saved_copy_of_a_scenario_reaches_the_same_state(name: str) -> None:
    one = Playback(load_scenario(scenarios.find(name)))
    list(one.play())
    again = Playback(parse(dump(as_scenario(one.session, "Saved")), Path("saved.toml")))
    list(again.play())
    assert [e for e in again.end() if not e.ok] == []
    assert again.session.world == one.session.world
