"""Config files keep working when actions are relabelled or added."""

import tomllib
from pathlib import Path

import pytest
from textual.keys import KEY_NAME_REPLACEMENTS

from playground.catalog.catalog import load
from playground.config import Config
from playground.player import actions
from playground.player.key_labels import SHORT_NAMES
from playground.session.session import Session
from playground.tui.keys.keymap import FALLBACKS, REMOVED_NAMES, keymap
from playground.tui.keys.offers import Situation, offer_actions
from playground.views.selection import Selection

RELEASED = tomllib.loads(Path(__file__).with_name("released_keys.toml").read_text("utf-8"))


@pytest.mark.parametrize("screen", RELEASED)
def test_released_actions_keep_their_names_and_keys_and_later_ones_yield(screen):
    keys = {a.name: a.keys for a in getattr(actions, f"{screen}_ACTIONS") if not a.yields}
    kept = {name: key for name, key in RELEASED[screen].items() if name not in REMOVED_NAMES}
    assert keys.keys() == kept.keys()
    for name, released in kept.items():
        has_further_key = keys[name].endswith(f",{released}") and FALLBACKS.get(name) == released
        assert keys[name] == released or has_further_key


def test_a_config_may_name_a_removed_action_which_takes_no_key():
    config = Config(keys={"view.letters": "f7", "view.copy": "f7"})
    assert keymap(config) == {"view.letters": "", "view.copy": "f7"}


@pytest.mark.parametrize("name", ["menu.read_on", "menu.read_back", "menu.help", "menu.quit"])
@pytest.mark.parametrize("rival", ["menu.open", "menu.fold"])
def test_a_further_key_of_the_menu_gives_way_to_a_config(name, rival):
    *further, released = next(a.keys for a in actions.MENU_ACTIONS if a.name == name).split(",")
    for key in further:
        assert keymap(Config(keys={rival: key})) == {rival: key, name: released}


def test_the_menu_shows_no_key_that_vs_code_or_tmux_keeps():
    kept = {"^b", "^e", "^f", "^g", "^j", "^k", "^p", "^q", "f1", "f3", "f5", "^↑", "^↓"}
    assert not kept & {action.key for action in actions.MENU_ACTIONS}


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
        for name in released.keys() - REMOVED_NAMES:
            shared = [
                keys for other in RELEASED.values() if name in other for keys in other.values()
            ]
            for key in added - set(",".join(shared).split(",")):
                assert keymap(Config(keys={name: key}))[name] == key


def test_keys_have_the_names_that_textual_gives_them():
    assert SHORT_NAMES == KEY_NAME_REPLACEMENTS
