"""Config files keep working when actions are relabelled or added."""

import tomllib
from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.config import Config
from playground.session.session import Session
from playground.tui.keys import actions
from playground.tui.keys.keymap import keymap
from playground.tui.keys.offers import Situation, offer_actions
from playground.views.selection import Selection

RELEASED = tomllib.loads(Path(__file__).with_name("released_keys.toml").read_text("utf-8"))


@pytest.mark.parametrize("screen", RELEASED)
def test_released_actions_keep_their_names_and_keys_and_later_ones_yield(screen):
    assert {
        a.name: a.keys for a in getattr(actions, f"{screen}_ACTIONS") if not a.yields
    } == RELEASED[screen]


def test_a_relabelled_action_keeps_the_users_key(monkeypatch):
    monkeypatch.setitem(actions.REMAPPED_KEYS, "node.corrupt", "f7")
    session = Session(load("om"), {})
    relabelled = offer_actions(Situation(Selection(session.state)))
    assert [a.key for a in relabelled if a.label == "traitor"] == ["f7"]


def test_a_config_may_use_any_key_that_was_free_at_the_release():
    for screen, released in RELEASED.items():
        added = {
            key
            for a in getattr(actions, f"{screen}_ACTIONS")
            if a.yields
            for key in a.keys.split(",")
        }
        for name in released:
            shared = [
                keys for other in RELEASED.values() if name in other for keys in other.values()
            ]
            for key in added - set(",".join(shared).split(",")):
                assert keymap(Config(keys={name: key}))[name] == key
