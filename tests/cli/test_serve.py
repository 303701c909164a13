"""Textual's own web server can show the screen, too.  `tests/web` tests `playground serve`."""

from __future__ import annotations

import pytest

from playground.cli.opening import has_terminal


def test_a_browser_can_show_the_screen(monkeypatch: pytest.MonkeyPatch) -> None:
    assert not has_terminal()
    monkeypatch.setenv("TEXTUAL_DRIVER", "textual.drivers.web_driver:WebDriver")
    assert has_terminal()
