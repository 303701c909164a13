"""Tests of the web pages have their own data folder, as those of the screen do."""

from collections.abc import Iterator
from typing import Any

import pytest

from tests.tui.conftest import home, no_valence, quick_apps  # noqa: F401
from tests.web import browser


@pytest.fixture(scope="module")  # Playwright runs an event loop, which other tests must not find
def chromium() -> Iterator[Any]:
    pytest.importorskip("playwright")
    if browser.executable() is None:
        pytest.skip("not installed: a working Chromium")
    with browser.chromium() as launched:
        yield launched
