"""The dialogs for a run whose journal can't be written."""

from collections.abc import Callable, Sequence

from playground.player.actions import key_of
from playground.session.journal.last_session import LastSession
from playground.text.english import format_count
from playground.text.styled_text import line, make_visible
from playground.tui.dialogs.form_screen import FormScreen
from playground.tui.dialogs.pick_screen import Item, PickScreen
from playground.tui.forms.form import Form, text_field


class UnsavedRun(PickScreen):
    """Returns "delete" for the `oldest` runs, or "leave" for `leaving`, such as "Quit"."""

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


def confirm_deletion(runs: int, delete: Callable[[], None]) -> FormScreen:
    """Ask for a word. The offer interrupts play, whose arrows and enter would otherwise take it."""

    def submit(typed: str) -> str | None:
        if typed.strip().lower() != "delete":
            return "type the word delete, or press esc to keep the runs"
        delete()
        return None

    field = text_field("word", "confirm", "", "type delete")
    form = Form(f"delete {format_count(runs, 'run')} for good", (field,), lambda v: v["word"])
    return FormScreen(lambda _: form, submit, {})
