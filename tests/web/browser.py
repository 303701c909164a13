"""Drives a page in headless Chromium."""

import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache, partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

NAMES = ("chromium", "chromium-browser", "google-chrome")
FLAGS = ["--disable-gpu", "--disable-background-networking", "--disable-component-update"]
PATIENCE = 150_000
"""Milliseconds; the machine may be busy."""

SCREEN = """[...document.querySelectorAll(".xterm-rows > div")]
    .map((row) => row.textContent.replaceAll("\\u00a0", " ")).join("\\n")"""

LAST_COMMAND = """(Object.entries(localStorage)
    .find(([name]) => history.state?.journal && name.endsWith(history.state.journal))?.[1] ?? "")
    .split("\\n").filter((line) => line && line[0] != "#").at(-1) ?? ''"""
"""The last command in the tab's journal, which does not depend on how the screen shows it."""


@cache
def executable() -> str | None:
    """Return the path of a working Chromium. A command of its name may be only a stub."""
    for path in filter(None, map(shutil.which, NAMES)):
        if subprocess.run([path, "--version"], capture_output=True, check=False).returncode == 0:
            return path
    return None


@contextmanager
def chromium() -> Iterator[Any]:
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=executable(), args=FLAGS)
        yield browser
        browser.close()


class _Quiet(SimpleHTTPRequestHandler):
    def log_message(self, *_: Any) -> None:
        pass


class _Plain(_Quiet):
    """The least that a static host does: no compression, and few types."""

    def guess_type(self, path: Any) -> str:
        known = Path(path).suffix in (".html", ".js", ".css", ".svg")
        return super().guess_type(path) if known else "application/octet-stream"


@contextmanager
def hosting(folder: Path, typed: bool = False) -> Iterator[str]:
    """Serve a folder on this machine, and yield its address.  A `typed` host knows all types."""
    handler = partial(_Quiet if typed else _Plain, directory=str(folder))
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


class Tab:
    """A page of the static site."""

    def __init__(self, context: Any) -> None:
        self.page = context.new_page()
        self.page.set_default_timeout(PATIENCE)
        self.errors: list[str] = []
        self.page.on("pageerror", lambda error: self.errors.append(str(error)))

    def text(self) -> str:
        return str(self.page.evaluate(SCREEN))

    def sees(self, words: str, present: bool = True) -> None:
        """Wait until the screen shows these words, or until it no longer does."""
        ended = 'document.getElementById("ways-on")'
        wanted = f"([words, present]) => {ended} || ({SCREEN}).includes(words) == present"
        try:
            self.page.wait_for_function(wanted, arg=[words, present], polling=100)
        except Exception as error:
            raise AssertionError(f"waiting for {words!r}:\n{self.text()}") from error
        assert not self.page.evaluate(f"!!{ended}"), self.page.inner_text("#cover")

    def has_done(self, command: str) -> None:
        """Wait until the last command of the run begins with these words."""
        wanted = f"(command) => ({LAST_COMMAND}).startsWith(command)"
        self.page.wait_for_function(wanted, arg=command, polling=100)

    def open(self, address: str, words: str = "") -> None:
        self.page.goto(address)
        self.page.wait_for_selector("#cover", state="hidden")
        self.sees(words)

    def reload(self, words: str = "") -> None:
        self.page.reload()
        self.page.wait_for_selector("#cover", state="hidden")
        self.sees(words)

    def read_clipboard(self) -> str:
        """Paste into another page, as a user would."""
        other = self.page.context.new_page()
        other.set_content("<textarea></textarea>")
        other.press("textarea", "Control+v")
        pasted = other.input_value("textarea")
        other.close()
        return str(pasted)

    def select_all(self) -> None:
        """Drag the mouse over the terminal with shift held down, and then move it on."""
        box, mouse = self.page.locator(".xterm-screen").bounding_box(), self.page.mouse
        self.page.keyboard.down("Shift")
        mouse.move(box["x"] + 1, box["y"] + 1)
        mouse.down()
        mouse.move(box["x"] + box["width"] - 2, box["y"] + box["height"] - 2, steps=3)
        mouse.up()
        self.page.keyboard.up("Shift")
        mouse.move(box["x"] + 99, box["y"] + 99, steps=3)

    def press(self, *keys: str) -> None:
        for key in keys:
            self.page.keyboard.press(key)

    def command(self, line: str) -> None:
        self.page.keyboard.type(f":{line}\n")

    def button(self, label: str) -> None:
        self.page.get_by_role("button", name=label).click()

    def click(self, words: str, times: int = 1) -> None:
        """Click on the first character of these words."""
        self.sees(words)
        rows = self.text().split("\n")
        y, row = next((y, row) for y, row in enumerate(rows) if words in row)
        box = self.page.locator(".xterm-screen").bounding_box()
        x = (row.index(words) + 0.5) / max(map(len, rows))
        where = box["x"] + x * box["width"], box["y"] + (y + 0.5) / len(rows) * box["height"]
        self.page.mouse.click(*where, click_count=times)

    def link(self) -> str:
        self.button("Copy link")
        link = self.page.locator("dialog textarea").input_value()
        self.button("Close")
        return str(link)
