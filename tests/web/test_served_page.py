"""The page of `playground serve` in headless Chromium.  Its terminal is a canvas, so what it shows
is tested through the WebSocket, in `test_server.py`."""

import socket
import subprocess
import sys
from collections.abc import Iterator
from typing import Any
from urllib.parse import parse_qs

import pytest

from tests.web.browser import Tab

pytestmark = pytest.mark.timeout(600)


@pytest.fixture
def address() -> Iterator[str]:
    pytest.importorskip("textual_serve")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    url = f"http://127.0.0.1:{port}/ds/playground"
    options = ["--host=127.0.0.1", f"--port={port}", f"--public-url={url}", "--viewers=1"]
    command = [sys.executable, "-m", "playground", "serve", "px_duel", *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        assert url in server.stdout.readline()
        yield url
        server.terminate()
    assert server.returncode == 0


def test_a_key_press_in_the_browser_reaches_the_saved_run(chromium: Any, address: str) -> None:
    context, requests = chromium.new_context(viewport={"width": 800, "height": 500}), []
    context.on("request", lambda request: requests.append(request.url))
    tab = Tab(context)
    tab.page.goto(f"{address}/")
    tab.page.wait_for_selector("#cover", state="hidden")  # the first frame has arrived
    with tab.page.expect_download() as started:
        tab.press("x")
        tab.command("save a")
    assert "drop Accept p1>a1" in started.value.path().read_text(encoding="utf-8")
    context.close()
    assert not tab.errors and all(url.startswith(f"{address}/") for url in requests)


@pytest.mark.slow
def test_below_a_path_a_visitor_reloads_and_downloads_and_another_is_refused(
    chromium: Any, address: str
) -> None:
    context, requests = chromium.new_context(), []
    context.on("request", lambda request: requests.append(request.url))
    tab = Tab(context)
    tab.page.goto(f"{address}?do=drop+m7")  # without the last slash
    tab.page.wait_for_selector("#cover", state="hidden")
    tab.press("d")
    while "duplicate" not in tab.link():  # the key may still be on its way
        pass
    requests.clear()
    tab.page.reload()
    tab.page.wait_for_selector("#cover", state="hidden")
    with tab.page.expect_download() as started:
        tab.command("save mine")
    saved = started.value.path().read_text(encoding="utf-8")
    assert "drop Accept p1>a1" in saved and "duplicate Accept p1>a2" in saved
    assert started.value.url.startswith(f"{address}/download/")

    late = Tab(context)
    late.page.goto(f"{address}/")
    late.page.get_by_text("This server is full").wait_for()
    context.close()
    assert not tab.errors and all(url.startswith(f"{address}/") for url in requests)


@pytest.mark.slow
def test_a_link_and_selected_text_are_copied_without_the_clipboard_api(
    chromium: Any, address: str
) -> None:
    with chromium.new_context() as context:
        tab = Tab(context)
        tab.page.add_init_script("Object.defineProperty(navigator, 'clipboard', {})")
        tab.open(f"{address}/?delay=1&ping=1&token=abc")
        tab.button("Copy link")
        tab.page.wait_for_selector("dialog textarea")
        tab.press("Control+c", "Escape")
        tab.page.wait_for_selector("dialog", state="detached")
        assert "open=consensus/px_duel" in tab.read_clipboard()
        tab.select_all()
        tab.press("Control+c")
        assert "p1" in tab.read_clipboard() and not tab.errors


@pytest.mark.slow
def test_the_browsers_zoom_enlarges_the_letters(chromium: Any, address: str) -> None:
    def count_columns(zoom: float) -> int:
        size = {"width": round(1366 / zoom), "height": round(657 / zoom)}
        with chromium.new_context(viewport=size, device_scale_factor=zoom) as context:
            page = context.new_page()
            with page.expect_websocket() as opened:
                page.goto(f"{address}/")
            return int(parse_qs(opened.value.url.partition("?")[2])["width"][0])

    assert count_columns(1.5) < 0.75 * count_columns(1)


@pytest.mark.slow
def test_on_a_phone_the_offered_keys_are_buttons_of_finger_size(
    chromium: Any, address: str
) -> None:
    phone = {"width": 390, "height": 750}
    context = chromium.new_context(viewport=phone, has_touch=True, is_mobile=True)
    tab = Tab(context)
    tab.page.goto(f"{address}/")
    for label in ("partition", "apply", "heal"):
        tab.page.locator("#keys button", has_text=label).tap()
    tab.page.locator("#keys button", has_text="cancel").tap()
    tab.page.locator("#keys button", has_text="heal").wait_for()
    boxes = [button.bounding_box() for button in tab.page.locator("#keys button").all()]
    assert all(min(box["width"], box["height"]) >= 44 for box in boxes)
    assert all(box["y"] + box["height"] <= phone["height"] for box in boxes)
    context.close()
    assert not tab.errors
