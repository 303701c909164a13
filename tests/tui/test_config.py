"""Key bindings and the theme from the user's config file."""

from pathlib import Path

import pytest
from textual.binding import Binding

from playground.config import Config, config_path, load
from playground.player.actions import (
    COMPARE_ACTIONS,
    COURSE_ACTIONS,
    LECTURE_ACTIONS,
    MENU_ACTIONS,
    PLAY_ACTIONS,
    REMAPPED_KEYS,
)
from playground.player.key_labels import format_key
from playground.player.open_session import OpenSession
from playground.text.errors import BadInput
from playground.tui.app import Playground
from playground.tui.keys.keymap import NAVIGATION_KEYS, keymap
from playground.tui.keys.keynames import needs_kitty_protocol, parse_key
from playground.tui.widgets.scrolling import InstantScrollView
from tests.tui.driver import DUEL, on_screen, starting


@pytest.fixture(autouse=True)
def apart(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(home))


def wish(text: str) -> Config:
    config_path().parent.mkdir(parents=True, exist_ok=True)
    config_path().write_text(text, encoding="utf-8")
    return load()


@on_screen
async def test_remapped_keys_appear_in_the_footer_and_the_help() -> None:
    config = wish('theme = "playground-light"\n[keys]\n"message.drop" = "delete,X"\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 0), config=config)) as d:
        assert d.app.theme == "playground-light"
        await d.press("space", "x")
        assert d.log()[-1] != "drop m7"
        await d.press("X")
        assert d.log()[-1] == "drop m7"
        assert "delete drop" in d.text().splitlines()[-1]
        await d.press("question_mark")
        assert "delete X" in d.text()
    REMAPPED_KEYS.clear()


@on_screen
async def test_ctrl_c_names_the_key_that_quits() -> None:
    async with starting(Playground(opened=OpenSession.open(DUEL, 0))) as d:
        await d.press("ctrl+c")
        assert "]q[" in d.notices()


@on_screen
async def test_hints_name_the_remapped_keys() -> None:
    config = wish('[keys]\n"script.next" = "N"\n"time.undo" = "E"\n"node.crash" = "J"\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 0), config=config)) as d:
        for words in (
            "N starts the script.",
            "script: press N",
            "J crash",
        ):
            assert words in d.text()
        await d.press("N", "N", "N")
        assert "N shows the answer" in d.text() and "E undo" in d.text()
    REMAPPED_KEYS.clear()


@on_screen
async def test_keys_work_in_other_layouts_and_terminal_encodings() -> None:
    """On a Cyrillic keyboard, `ч` is in the position of `x`. Ctrl+space often sends ctrl+@."""
    config = wish('[keys]\n"run.step" = "ctrl+space"\n"time.undo" = "ctrl+alt+left"\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 0), config=config)) as d:
        await d.press("space", "ч")
        assert d.log()[-1] == "drop m7"
        await d.press("ctrl+@")
        assert d.log()[-1] == "step"
        await d.press("alt+ctrl+left", "alt+ctrl+left")
        assert d.log()[-1] != "drop m7"
        await d.press("Ж", "ы")
        assert ":ы" in d.text()  # typed text is not translated
    REMAPPED_KEYS.clear()


@on_screen
async def test_the_actions_of_the_panes_that_the_stage_replaced_act_on_it() -> None:
    config = wish('[keys]\nview.cluster = "f6"\nview.nodes = "f7"\nview.queue = "f8"\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 1), config=config)) as d:
        await d.press("f8")
        assert d.focus == "queue" and "▸ m7" in d.text()
        await d.press("f6")
        assert d.focus == "stage" and "▸ m7" not in d.text() and "1 of 3 in flight" in d.text()
        await d.press("f7", "enter")
        assert "a1 at event 7" in d.text()
    REMAPPED_KEYS.clear()


@on_screen
async def test_a_config_that_uses_tab_keeps_it_and_the_details_stay_reachable() -> None:
    config = wish('[keys]\nmessage.drop = "tab"\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 1), config=config)) as d:
        await d.press("tab")
        assert d.log()[-1] == "drop m7" and not d.pane("queue") and "details" not in d.pane("keys")
        await d.press("2")
        assert "▸ m8" in d.pane("queue") and "what m8 would do" in d.text()
        await d.press("6")
        assert not d.pane("queue")
    REMAPPED_KEYS.clear()


def test_without_a_file_the_config_is_empty() -> None:
    assert load() == Config() and keymap(load()) == {}


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ('[keys]\n"message.dorp" = "X"\n', "did you mean message.drop?"),
        ('[keys]\n"message.drop" = "u"\n', "u is already bound to time.undo"),
        ('[keys]\nscript.next = "n"\n', "n is already bound to run.advance"),
        ('[keys]\n"run.step" = "s, k"\n', "k is reserved for moving through lists"),
        ('[keys]\nmessage.drop = "u"\n', "2:1: u is already bound to time.undo"),
        ('[keys]\n"message.drop" = "?"\n', "? is already bound to view.help"),
        ('[keys]\n"message.drop" = "delte"\n', "did you mean delete?"),
        ('[keys]\n"message.drop" = ""\n', "is not a key"),
        ('[keys]\n"message.drop" = []\n', "is not a key"),
        ("[keys]\nmessage.drop = 3\n", "2:1: the keys of message.drop must be a string"),
        ('colour = "red"\n', "colour"),
        ("[keys\n", "not valid TOML"),
    ],
)
def test_a_config_error_names_its_location(text: str, why: str) -> None:
    with pytest.raises(BadInput) as error:
        keymap(wish(text))
    assert why in str(error.value) and "config.toml:" in str(error.value)


def test_the_reserved_keys_match_the_list_bindings() -> None:
    bindings = [b for b in InstantScrollView.BINDINGS if isinstance(b, Binding)]
    assert {key for b in bindings for key in b.key.split(",")} == NAVIGATION_KEYS


@pytest.mark.parametrize(
    ("written", "name"),
    [
        ("?", "question_mark"),
        ("%", "percent_sign"),
        ("+", "plus"),
        ("^r", "ctrl+r"),
        ("ctrl+R", "ctrl+r"),
        ("shift+x", "X"),
        ("Delete", "delete"),
        ("esc", "escape"),
        ("pgdn", "pagedown"),
        ("←", "left"),
        ("é", "é"),
        ("full_stop", "full_stop"),
        ("alt+f5", "alt+f5"),
        ("delte", None),
        ("ctrl+", None),
        ("hyper+x", None),
        ("", None),
    ],
)
def test_a_key_may_be_written_as_it_is_printed(written: str, name: str | None) -> None:
    assert parse_key(written) == name


def test_every_key_that_is_printed_can_be_written_so() -> None:
    for action in (*PLAY_ACTIONS, *MENU_ACTIONS, *LECTURE_ACTIONS, *COMPARE_ACTIONS):
        for key in action.keys.split(","):
            assert parse_key(key) == parse_key(format_key(key)) == key


@on_screen
async def test_keys_of_actions_need_no_quotation_marks_and_may_be_characters() -> None:
    config = wish('[keys]\nmessage.drop = "%"\n"time.undo" = ["^u", "E"]\n')
    async with starting(Playground(opened=OpenSession.open(DUEL, 0), config=config)) as d:
        await d.press("space", "percent_sign")
        assert d.log()[-1].startswith("drop ") and "% drop" in d.text().splitlines()[-1]
        await d.press("ctrl+u", "E")
        assert d.log()[-2:] == ["undo", "undo"]
    REMAPPED_KEYS.clear()


def test_a_letter_means_the_same_on_every_screen() -> None:
    """The exception is b, which presenter remotes send to blank the screen."""
    alike = {"picture": "maximise", "narration": "maximise", "auto": "run", "back": "undo"}
    alike["leave"] = "lecture"
    meanings: dict[str, set[str]] = {}
    for action in (*PLAY_ACTIONS, *LECTURE_ACTIONS, *COMPARE_ACTIONS, *COURSE_ACTIONS):
        for key in action.keys.split(","):
            if len(key) == 1 and key.isalpha():
                name = action.id.removeprefix("app.")
                meanings.setdefault(key, set()).add(alike.get(name, name))
    assert [key for key, meant in meanings.items() if len(meant) > 1] == ["b"]


def test_an_action_falls_back_to_its_earlier_key_if_a_config_takes_its_own() -> None:
    assert keymap(wish('[keys]\n"view.blank" = "H"\n')) == {"view.blank": "H", "view.notes": "n"}
    with pytest.raises(BadInput, match=r"n is already bound to view\.notes"):
        keymap(wish('[keys]\n"view.blank" = "n,H"\n'))


@pytest.mark.parametrize(
    ("name", "key"),
    [
        ("script.forward", "tab"),
        ("script.back", "r"),
        ("script.back", "m"),
        ("view.next_lane", "M"),
        ("view.next_lane", "L"),
        ("view.lecture", "6"),
    ],
)
def test_a_key_that_was_free_in_an_earlier_version_may_be_chosen(name: str, key: str) -> None:
    assert keymap(Config(keys={name: key}))[name] == key


def test_an_action_of_courses_may_not_take_the_key_of_another() -> None:
    with pytest.raises(BadInput, match=r"m is already bound to session\.menu"):
        keymap(Config(keys={"script.go_on": "m"}))


def test_only_an_unusual_binding_turns_the_kitty_protocol_on():
    keys = ["x", "ctrl+r", "alt+x", "shift+left", "ctrl+enter", "ctrl+shift+a", "ctrl+i"]
    assert [*filter(needs_kitty_protocol, keys)] == ["ctrl+enter", "ctrl+shift+a", "ctrl+i"]
