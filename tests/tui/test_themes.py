"""The user's own themes, from files."""

import re
from pathlib import Path

import pytest
from rich.color import Color, ColorSystem

from docs.generate.reference import CONFIG
from playground.config import Config, config_path, load, themes_path
from playground.player.open_session import OpenSession
from playground.text.errors import BadInput
from playground.tui.app import Playground
from playground.tui.keys.keymap import keymap
from playground.tui.textual_internals import render_rows
from playground.tui.themes import remember_theme, themes, wanted
from playground.tui.widgets import contrast
from tests.tui.driver import DUEL, on_screen, starting


@pytest.fixture(autouse=True)
def apart(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(home))


def theme(text: str, name: str = "dusk") -> Path:
    themes_path().mkdir(parents=True, exist_ok=True)
    path = themes_path() / f"{name}.toml"
    path.write_text(text, encoding="utf-8")
    return path


@on_screen
async def test_a_theme_is_named_after_its_file_and_can_be_configured() -> None:
    theme('primary = "#445566"\naccent = "orange"\ndark = false\nbackground = "rgb(250,240,230)"')
    app = Playground(opened=OpenSession.open(DUEL), config=Config(theme="dusk"))
    async with starting(app) as d:
        assert d.app.theme == "dusk" and not d.app.current_theme.dark
        assert d.app.screen.styles.background.rgb == (250, 240, 230)
        assert "playground-light" in d.app.available_themes


def test_omitted_colours_come_from_the_built_in_themes() -> None:
    theme('primary = "#ff00aa"\ndark = false\nbackground = "#ffffee"')
    dusk, light = themes()[-1], themes()[1]
    assert (dusk.accent, dusk.error, dusk.success) == (light.accent, light.error, light.success)
    assert dusk.panel is None  # follows from the background
    theme('primary = "#ff00aa"')
    assert themes()[-1].background == themes()[0].background


def test_without_a_folder_only_the_built_in_themes_exist() -> None:
    assert [found.name for found in themes()] == ["playground", "playground-light"]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (
            'primary = "#12345"\n',
            "1:1: primary: '#12345' is not a colour; use one such as '#7aa2d8'",
        ),
        ('accent = "red"\n', "the key 'primary' is missing"),
        ('primary = "red"\nacent = "red"\n', "2:1: unknown key 'acent'; did you mean accent?"),
        ('primary = "red"\ndark = "yes"\n', "2:1: dark should be true or false"),
        ("primary = \n", "not valid TOML"),
    ],
)
def test_a_theme_error_names_its_location(text: str, why: str) -> None:
    path = theme(text)
    with pytest.raises(BadInput) as error:
        themes()
    assert why in str(error.value) and str(error.value).startswith(f"{path}:")


def test_an_unknown_theme_is_reported_with_its_location() -> None:
    config_path().parent.mkdir(parents=True)
    config_path().write_text('theme = "dask"\n', encoding="utf-8")
    with pytest.raises(BadInput) as error:
        wanted(load(), ["dusk", "playground"])
    assert "config.toml:1:1: unknown theme 'dask'; did you mean dusk?" in str(error.value)


def test_the_examples_of_the_reference_are_right() -> None:
    config, own = re.findall(r"```toml title=\S+\n(.*?)```", CONFIG, re.DOTALL)
    config_path().parent.mkdir(parents=True, exist_ok=True)
    config_path().write_text(config, encoding="utf-8")
    assert keymap(load()) == {"message.drop": "x,delete"}
    theme(own)
    assert themes()[-1].name == "dusk"


@on_screen
async def test_a_chosen_theme_is_remembered_unless_one_is_configured() -> None:
    async with starting(Playground()) as d:
        d.app.theme = "playground-light"
    async with starting(Playground(config=Config(theme="nord"))) as d:
        assert d.app.theme == "nord"
    assert Playground().theme == "playground-light"
    remember_theme("deleted")
    assert Playground().theme == "playground"


def measure_light(colour: Color) -> float:
    shown = colour.downgrade(ColorSystem.EIGHT_BIT).get_truecolor().normalized
    red, green, blue = (((part + 0.055) / 1.055) ** 2.4 for part in shown)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05


@pytest.mark.parametrize("name", ["playground", "playground-light"])
@on_screen
async def test_the_selection_is_readable_with_256_colours(
    name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = Playground(opened=OpenSession.open("paxos"), config=Config(theme=name))
    monkeypatch.setattr(contrast, "rounds_colours", lambda _: True)
    async with starting(app) as d:
        for keys, text in [
            ("", "1 of 3 in flight"),
            ("c", "(•)"),
            ("escape 2", "m1  p1 > a1"),
            ("m ctrl+e", "lessons  single"),
        ]:
            await d.press(*keys.split())
            x, y = d.find(text)
            for _, style, _ in render_rows(app.screen)[y].crop(x, x + len(text)):
                darker, lighter = sorted(map(measure_light, (style.color, style.bgcolor)))
                assert lighter / darker >= 4.5, text
