"""Every command warns of an invalid config file."""

import pytest

from playground import config
from playground.cli.table import COMMANDS

INVALID = ["theme = ", "motion = 3", "colour = 1", 'theme = "nope"', '[keys]\n"no.such" = "x"']


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    monkeypatch.setenv("WIN_PD_OVERRIDE_LOCAL_APPDATA", str(tmp_path))  # the same on Windows
    monkeypatch.setenv("PLAYGROUND_DATA", str(tmp_path))
    config.config_path().parent.mkdir(parents=True)
    return config.config_path()


@pytest.mark.parametrize("command", sorted({*COMMANDS} - {"open"}))
def test_every_command_warns_once(cli, file, command):
    file.write_text("motion = 3")
    assert cli(command, "--help").err.count(f"warning: {file}:1") == 1


@pytest.mark.parametrize("content", INVALID)
def test_the_warning_changes_neither_the_output_nor_the_status(cli, file, content):
    lines = [("list", "paxos", "--json"), ("play", "px_happy"), ("play", "no_such_lesson")]
    before = [cli(*line) for line in lines]
    file.write_text(content)
    for line, expected in zip(lines, before, strict=True):
        ran = cli(*line)
        assert (ran.status, ran.out) == (expected.status, expected.out)
        assert ran.err.count(f"warning: {file}:") == 1


def test_a_valid_file_is_checked_again_after_an_edit(cli, file):
    file.write_text('theme = "nord"\n[keys]\n"message.drop" = "delete"')
    assert cli("--version").err == cli("--version").err == ""
    file.write_text('theme = "nord"\n[keys]\n"message.drop" = "no key"')
    assert "is not a key" in cli("--version").err


def test_an_invalid_theme_file_gets_a_warning(cli, file):
    config.themes_path().mkdir()
    (theme := config.themes_path() / "mine.toml").write_text("primary = 3")
    assert cli("--version").err.count(f"warning: {theme}:1") == 1
