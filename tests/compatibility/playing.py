"""Plays the stored scenarios of earlier versions."""

from pathlib import Path

from playground.catalog.scenario import load as load_scenario
from playground.session.playback.playback import Playback


def played(path: Path) -> Playback:
    playback = Playback(load_scenario(path))
    compared = [e for played in playback.play() for e in played.expectations] + playback.end()
    assert [e for e in compared if not e.ok] == []
    return playback
