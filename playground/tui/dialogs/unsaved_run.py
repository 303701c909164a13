"""The dialog for a run whose journal can't be written."""

from __future__ import annotations

from collections.abc import Sequence

from playground.session.journal.last_session import LastSession
from playground.text.english import format_count
from playground.text.styled_text import line, make_visible
from playground.tui.dialogs.pick_screen import Item, PickScreen
from playground.tui.keys.actions import key_of


class UnsavedRun(PickScreen):
    """Returns "delete" for the `oldest` runs, or "leave" for what `leaving` names, such as "Quit".

    These have no shortcuts, because keys that were typed ahead must not lose anything.
    """

    def __init__(self, reason: str, oldest: Sequence[LastSession], leaving: str) -> None:
        items = [Item(line(make_visible(reason)), indent=0), Item(())]
        items.append(Item(line(f"Go back to the run; {key_of('save')} saves it as a file"), "stay"))
        if oldest:
            runs = format_count(len(oldest), "oldest run")
            choice = f"Delete {runs}, up to {oldest[-1].date}; runs of challenges stay"
            items.append(Item(line((choice, "warn")), "delete"))
        if leaving:
            items.append(Item(line((f"{leaving}, and lose this run", "bad")), "leave"))
        remote = dict.fromkeys(("space", "pagedown"), "stay")  # a lecturer may have no other keys
        super().__init__("this run is not saved", items, keys=remote, at="stay")
