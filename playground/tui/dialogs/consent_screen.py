"""The question whether a Python file or a program may run."""

from collections.abc import Callable
from typing import Any

from textual.app import App

from playground import consent
from playground.text.errors import BadInput
from playground.text.styled_text import line, make_visible
from playground.tui.dialogs.pick_screen import Item, PickScreen


def ask_if_refused(app: App[Any], error: BadInput, retry: Callable[[], str | None]) -> bool:
    """Return whether an error is a lack of consent. If so, ask, and `retry` if the user agrees.

    `retry` may return an error message.
    """
    request = error.request if isinstance(error, consent.NotAllowed) else None
    if request is None:
        return False

    def answered(choice: str | None) -> None:
        if choice == "allow":
            consent.remember(request)
            app.call_later(go_on)

    def go_on() -> None:
        if wrong := retry():
            app.notify(make_visible(wrong), severity="error", markup=False)

    items = [
        Item(line(make_visible(f"This would {request.action}, with your permissions.")), indent=0),
        Item(()),
        Item(line(("n ", "key"), "do not run it"), "refuse"),
        Item(line(("y ", "key"), "allow it from now on"), "allow"),
    ]
    keys = {"n": "refuse", "y": "allow"}
    dialog = PickScreen("do you trust this code?", items, keys=keys, at="refuse")
    app.call_later(app.push_screen, dialog, answered)  # after a form has closed
    return True
