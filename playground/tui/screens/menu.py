"""The menu: families, their entries, and a preview of the highlighted entry. Typing filters."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, ClassVar

from textual import on
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.containers import Container
from textual.message import Message
from textual.screen import Screen
from textual.timer import Timer
from textual.widgets import Input

from playground.text.errors import BadInput
from playground.text.styled_text import Line, clip_line, line, make_visible, pad
from playground.text.terms import TERMS, explain_term, term_of
from playground.tui.keys.actions import MENU_ACTIONS, make_bindings
from playground.tui.lazy import lazy_import
from playground.tui.screens.menu_entries import LOCAL_FAMILY, MenuEntry, all_entries, preview
from playground.tui.widgets.bars import Buttons, KeyBar, SplitBar
from playground.tui.widgets.lines import CursorLines, Lines
from playground.tui.widgets.prose import Prose

if TYPE_CHECKING:
    from playground.tui.dialogs import pages, pick_screen, setup_screen
    from playground.tui.screens import menu_preview, menu_search
    from playground.tui.session import open_session
else:
    open_session = lazy_import("playground.tui.session.open_session")
    setup_screen = lazy_import("playground.tui.dialogs.setup_screen")
    menu_preview = lazy_import("playground.tui.screens.menu_preview")
    menu_search = lazy_import("playground.tui.screens.menu_search")
    pages = lazy_import("playground.tui.dialogs.pages")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")

ALL_FAMILIES = "all"
NARROW_COLUMNS = 100

PREVIEW_DELAY, FIRST_SCREEN_DELAY = 0.02, 0.1
"""The delays in seconds before the first preview loads a protocol, and before a highlighted
scenario is played to preview its first screen.
"""


class Families(CursorLines, can_focus=False):
    """The list of families, which restricts the menu to one of them."""

    def __init__(self, families: list[str]) -> None:
        super().__init__(id="families", title="families")
        self.families = families

    @property
    def family(self) -> str:
        return self.families[self.cursor]

    def count(self) -> int:
        return len(self.families)

    def line(self, index: int) -> Line:
        here = index == self.cursor
        return line(
            ("▸ " if here else "  ", "now"), (self.families[index], "strong" if here else "")
        )


class EntryList(CursorLines, can_focus=False):
    """The matching entries, under the names of their families."""

    def __init__(self) -> None:
        super().__init__(id="entries", title="choose")
        self._rows: list[MenuEntry | str] = []
        self._words = ""

    def set_entries(self, found: list[MenuEntry], words: str = "") -> None:
        """Show these entries. The highlight stays on its entry unless `words` have changed."""
        here = self.entry if words == self._words else None
        self._words = words
        self._rows = []
        family = ""
        for entry in found:
            if entry.family != family:
                family = entry.family
                self._rows.append(family)
            self._rows.append(entry)
        places = [i for i, row in enumerate(self._rows) if isinstance(row, MenuEntry)]
        if here in self._rows:
            self.cursor = self._rows.index(here)
        elif places:
            self.cursor = places[0]
        self.sync()
        self.reveal(self.cursor)

    @property
    def entry(self) -> MenuEntry | None:
        row = self._rows[self.cursor] if self.cursor < len(self._rows) else None
        return row if isinstance(row, MenuEntry) else None

    def move(self, by: int) -> None:
        """Move the highlight by `by` entries, skipping family names."""
        step = 1 if by > 0 else -1
        places = [i for i, row in enumerate(self._rows) if isinstance(row, MenuEntry)]
        beyond = [i for i in places if (i - self.cursor) * step > 0][::step]
        if beyond:
            self.cursor = beyond[min(abs(by), len(beyond)) - 1]

    def count(self) -> int:
        return len(self._rows)

    def line(self, index: int) -> Line:
        row = self._rows[index]
        if isinstance(row, str):
            return line((row, "kind"))
        return clip_line(self._entry_line(row, index == self.cursor), self.columns)

    def _entry_line(self, row: MenuEntry, here: bool) -> Line:
        mark = ("▸ " if here else "  ", "now")
        if row.kind == "course":
            return line(mark, (make_visible(row.title), "strong"), (f"  {row.more}", "dim"))
        if row.kind in ("scenario", "comparison"):
            file = f"  {make_visible(row.name)}" if row.family == LOCAL_FAMILY else ""
            sign, done = ("✓ ", "  done") if row.done else ("  ", "")
            return line(mark, (sign, "good"), make_visible(row.title), (file + done, "dim"))
        if row.kind == "continue":
            return line(mark, (make_visible(row.title), "now"), (f"  {row.about}", "dim"))
        about = make_visible(row.about)
        return line(mark, (pad(row.title, 20), "strong"), " ", (about, "dim"))


class Menu(Screen[None]):
    CSS_PATH = "menu.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(MENU_ACTIONS, priority=True)]

    class Opened(Message):
        """An entry was chosen."""

        def __init__(self, entry: MenuEntry) -> None:
            super().__init__()
            self.entry = entry

    class SetUp(Message):
        """A session was started from the set-up form."""

        def __init__(self, opened: open_session.OpenSession) -> None:
            super().__init__()
            self.opened = opened

    class Left(Message):
        """The menu was closed without a choice."""

    def __init__(self, chosen: str = "") -> None:
        """`chosen` is the name of the entry to highlight initially."""
        super().__init__()
        self._entries = all_entries()
        self._chosen = chosen
        self._looking = False
        self._resting: Timer | None = None
        self._families = [ALL_FAMILIES, *dict.fromkeys(b.family for b in self._entries if b.family)]

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield Input(
            placeholder="type to filter: paxos, livelock, quorum …", id="filter", compact=True
        )
        with Container(id="library"):
            yield Families(self._families)
            yield EntryList()
            yield Prose(id="preview", title="about")
        yield KeyBar(MENU_ACTIONS)
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        self.query_one("#title", SplitBar).set_content(
            line((" Protocol Playground", "strong"), (" · take a protocol apart", "dim")),
            line((f"{len({b.name for b in self._entries})} entries ", "dim")),
        )
        self.query_one("#preview", Prose).can_focus = False
        self.query_one(Input).focus()
        self._filter()
        entry_list = self.query_one(EntryList)
        for index, row in enumerate(entry_list._rows):
            if isinstance(row, MenuEntry) and row.name == self._chosen:
                entry_list.cursor = index
                break
        self.set_timer(PREVIEW_DELAY, self._start_previews)

    def on_resize(self) -> None:
        columns, rows = self.app.size
        self.set_class(columns < 60 or rows < 16, "-small")
        self.set_class(columns < NARROW_COLUMNS, "-narrow")
        self.query_one("#too-small", Prose).set_paragraphs(
            [line(f"{columns}x{rows} is too small; enlarge the terminal to 60x16.")]
        )

    @on(Input.Changed)
    def _filter(self) -> None:
        words = self.query_one(Input).value.removeprefix("/")  # a habit from other screens
        family = self.query_one(Families).family
        found = menu_search.search(self._entries, words) if words else self._entries
        shown = [b for b in found if family in (ALL_FAMILIES, b.family or ALL_FAMILIES)]
        term = TERMS.get(term_of(words))
        if term is not None and family == ALL_FAMILIES:
            example = [b for b in self._entries if b.name == term.scenario][-1:]
            shown = [*example, *(b for b in shown if b not in example)]
        self.query_one(EntryList).set_entries(shown, words)
        self._update_preview()

    @on(Lines.Moved, "#families")
    def _handle_family_change(self) -> None:
        self._filter()

    @on(Lines.Moved, "#entries")
    def _update_preview(self) -> None:
        entry_list = self.query_one(EntryList)
        count = len({row.name for row in entry_list._rows if isinstance(row, MenuEntry)})
        entry_list.set_title("choose", str(count))
        if not self._looking:
            return
        entry = entry_list.entry
        nothing = (line(("No matches; esc clears the filter.", "dim")),)
        self.query_one("#preview", Prose).set_paragraphs(
            self._describe_entry(entry) if entry else nothing
        )
        if self._resting is not None:
            self._resting.stop()
        if entry is not None and entry.kind == "scenario" and entry.family != LOCAL_FAMILY:
            # Previewing a file from an untrusted folder must not run its protocol.
            self._resting = self.set_timer(
                FIRST_SCREEN_DELAY, partial(self._show_first_screen, entry)
            )

    def _describe_entry(self, entry: MenuEntry) -> tuple[Line, ...]:
        """Return an entry's preview, preceded by the definition of the typed term, if any."""
        term = term_of(self.query_one(Input).value.removeprefix("/"))
        return (explain_term(term), (), *preview(entry)) if term else preview(entry)

    def _show_first_screen(self, entry: MenuEntry) -> None:
        """Add the scenario's first screen below its description."""
        seen = menu_preview.first_screen(entry.name)
        if seen and self.query_one(EntryList).entry == entry:
            self.query_one("#preview", Prose).set_paragraphs(
                (*self._describe_entry(entry), (), *seen), top=False
            )

    def _start_previews(self) -> None:
        self._looking = True
        self._update_preview()

    @on(Lines.Chosen, "#entries")
    def _handle_click(self, event: Lines.Chosen) -> None:
        if event.chain == 2:
            self.action_open()

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        await self.run_action(event.action)

    def action_open(self) -> None:
        if entry := self.query_one(EntryList).entry:
            self.post_message(self.Opened(entry))

    def action_setup(self) -> None:
        entry = self.query_one(EntryList).entry
        if entry is None or not entry.protocol:
            self.notify("highlight a protocol or a scenario to set it up", markup=False)
            return

        def start(command: str) -> None:
            self.post_message(self.SetUp(open_session.OpenSession.set_up(protocol, command)))

        try:
            protocol, setup = menu_preview.setup_of(entry)
            form = setup_screen.setup_screen(
                protocol, setup, start, "Starts a run without a script."
            )
        except BadInput as error:
            self.notify(make_visible(error.brief), severity="warning", markup=False)
        else:
            self.app.push_screen(form)

    def action_move(self, by: int) -> None:
        self.query_one(EntryList).move(by)

    def action_family(self, by: int) -> None:
        families = self.query_one(Families)
        families.cursor = (families.cursor + by) % len(self._families)

    def action_read(self, by: int) -> None:
        self.query_one("#preview", Prose).action_page(by)

    def action_clear(self) -> None:
        """Clear the filter or, if it is already clear, leave the menu."""
        entry, families = self.query_one(Input), self.query_one(Families)
        if not entry.value and not families.cursor:
            self.post_message(self.Left())
        entry.value = ""
        families.cursor = 0

    def action_help(self) -> None:
        help = pick_screen.HelpScreen(pages.help_page(MENU_ACTIONS))
        self.app.push_screen(help, self._handle_pick)

    def _handle_pick(self, action: str | None) -> None:
        if action:
            self.call_later(self.run_action, action)

    def action_quit(self) -> None:
        self.app.exit(0)
