"""An app that shows one word: the baseline for the time to the first screen.

It has a module of its own so that it imports nothing else.
"""

from textual.app import App, ComposeResult
from textual.widgets import Static


class Empty(App[None]):
    def compose(self) -> ComposeResult:
        yield Static("opened")


if __name__ == "__main__":
    Empty().run()
