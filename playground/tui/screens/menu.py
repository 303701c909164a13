"""The menu: families, their entries, and a preview of the highlighted entry. Typing filters."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property, partial
from typing import TYPE_CHECKING, ClassVar

from textual import events, on
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.containers import Container
from textual.message import Message
from textual.widgets import Input

from playground.catalog import not_included
from playground.catalog.entries import LOCAL_FAMILY, Entry
from playground.lazy import lazy_import
from playground.player.actions import MENU_ACTIONS
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, make_visible
from playground.text.terms import TERMS, explain_term, term_of
from playground.tui.screens.action_screen import ActionScreen, make_bindings
from playground.tui.screens.menu_entries import START_FAMILY, all_entries, list_older_runs, preview
from playground.tui.screens.menu_list import EntryList, is_head
from playground.tui.timers import TimerSlot
from playground.tui.widgets.bars import KeyBar, SplitBar, fit_terminal
from playground.tui.widgets.lines import CursorLines, Lines
from playground.tui.widgets.prose import Prose

if TYPE_CHECKING:
    from playground.catalog import entry_search
    from playground.catalog.slides import IndexedSlide
    from playground.player import open_session
    from playground.player.open_session import OpenSession
    from playground.tui.dialogs import consent_screen, setup_screen
    from playground.tui.screens import menu_preview
else:
    open_session = lazy_import("playground.player.open_session")
    consent_screen = lazy_import("playground.tui.dialogs.consent_screen")
    setup_screen = lazy_import("playground.tui.dialogs.setup_screen")
    menu_preview = lazy_import("playground.tui.screens.menu_preview")
    entry_search = lazy_import("playground.catalog.entry_search")

ALL_FAMILIES = "all"
NARROW_COLUMNS = 100

PREVIEW_DELAY = 0.02
FIRST_SCREEN_DELAY = 0.1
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


class Menu(ActionScreen):
    CSS_PATH = "menu.tcss"
    AUTO_FOCUS = ""  # `on_mount` focuses the filter
    ACTIONS = MENU_ACTIONS
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(ACTIONS, priority=True)]

    @dataclass
    class Opened(Message):
        """An entry was chosen. `start` is the step of the slide that led to it, or 0."""

        entry: Entry
        start: int = 0

    @dataclass
    class SetUp(Message):
        """A session was started from the set-up form."""

        # A dataclass looks up a dotted type, which would load a lazy module.
        opened: OpenSession

    class Left(Message):
        """The menu was closed without a choice."""

    def __init__(self, chosen: str = "", query: str = "") -> None:
        """`chosen` is the name of the entry to highlight initially, and `query` the filter."""
        super().__init__()
        self._entries = all_entries()
        self._chosen = chosen
        self._query = query
        self._slides: dict[Entry, IndexedSlide] = {}  # those that the filter found, by lesson
        self._shows_previews = False
        self._first_screen_timer = TimerSlot()
        families = dict.fromkeys(entry.family for entry in self._entries if entry.family)
        self._families = [ALL_FAMILIES, *families]

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield Input(
            self._query,
            placeholder="type to filter: paxos, livelock, quorum …",
            id="filter",
            compact=True,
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
            line((f"{len({entry.name for entry in self._entries})} entries ", "dim")),
        )
        self.query_one("#preview", Prose).can_focus = False
        self.query_one(Input).focus()
        self._filter()
        self.query_one(EntryList).highlight(self._chosen)
        self.set_timer(PREVIEW_DELAY, self._start_previews)

    def on_screen_resume(self, event: events.ScreenResume) -> None:
        """Skip the slow restyling on resume; theme changes already reach covered screens."""
        event.refresh_styles = False

    def on_resize(self) -> None:
        fit_terminal(self, self.app.size)
        self.set_class(self.app.size.width < NARROW_COLUMNS, "-narrow")

    @property
    def _typed(self) -> str:
        """The filter's text, without a slash that was typed out of habit from other screens."""
        return self.query_one(Input).value.removeprefix("/")

    @on(Input.Changed)
    @on(Lines.Moved, "#families")
    def _filter(self) -> None:
        words = self._typed
        family = self.query_one(Families).family
        self._slides = {}
        found = self._search(words) if words.strip() else self._entries
        shown = [entry for entry in found if family in (ALL_FAMILIES, entry.family)]
        self.query_one(EntryList).set_entries(shown, words.strip(), family == ALL_FAMILIES)
        self._update_preview()

    def _search(self, words: str) -> list[Entry]:
        """Return the matches, best first.

        The only entry that has this very name leads. The example of a glossary term and the weeks
        that the words name follow, and then the rest by rank.
        """
        entries = [entry for entry in self._entries if not _is_shortcut(entry)]
        matches = entry_search.search([*entries, *self._older_runs], words)
        self._slides = {match.entry: match.slide for match in matches if match.slide}
        named = [match.entry for match in matches if match.rank == entry_search.MatchRank.RESOLVED]
        found = named if len(named) == 1 else []
        if term := TERMS.get(term_of(words)):
            found += [entry for entry in entries if entry.name == term.scenario]
        found += self._find_weeks(words.strip().lower())
        found += [match.entry for match in matches]
        return [*dict.fromkeys(found)]

    @cached_property
    def _older_runs(self) -> list[Entry]:
        return list_older_runs()

    def _find_weeks(self, start: str) -> list[Entry]:
        if not start.startswith("week"):
            return []
        return [e for e in self._entries if e.is_week and e.title.lower().startswith(start)]

    @on(Lines.Moved, "#entries")
    def _update_preview(self) -> None:
        entry_list = self.query_one(EntryList)
        entry_list.set_title("choose", str(entry_list.total))
        if not self._shows_previews:
            return
        entry = entry_list.entry
        nothing = (*self._describe_lacking(), line(("No matches; esc clears the filter.", "dim")))
        self.query_one("#preview", Prose).set_paragraphs(
            self._describe_entry(entry) if entry else nothing
        )
        self._first_screen_timer.stop()
        if entry is not None and entry.kind == "scenario" and entry.family != LOCAL_FAMILY:
            # Previewing a file from an untrusted folder must not run its protocol.
            show = partial(self._show_first_screen, entry)
            self._first_screen_timer.set(self.set_timer(FIRST_SCREEN_DELAY, show))

    def _describe_entry(self, entry: Entry) -> tuple[Line, ...]:
        """Return an entry's preview, after the typed term's definition or the slide it found."""
        term = term_of(self._typed)
        lines = (explain_term(term), ()) if term else self._describe_lacking(entry)
        if slide := self._slides.get(entry):
            deck = make_visible(slide.place.file.course.deck)
            found = line(("Slide: ", "dim"), make_visible(slide.title), (f" ({deck})", "dim"))
            return (*lines, found, (), *preview(entry))
        return (*lines, *preview(entry))

    def _describe_lacking(self, entry: Entry | None = None) -> tuple[Line, ...]:
        """Return a warning if the filter names a protocol that is not included."""
        lacking = not_included.find(self._typed)
        if lacking is None or (entry and entry.protocol != lacking.nearest):
            return ()
        return line((lacking.describe(), "warn")), ()

    def _show_first_screen(self, entry: Entry) -> None:
        """Add the scenario's first screen below its description."""
        seen = menu_preview.first_screen(entry.name)
        if seen and self.query_one(EntryList).entry == entry:
            self.query_one("#preview", Prose).set_paragraphs(
                (*self._describe_entry(entry), (), *seen), top=False
            )

    def _start_previews(self) -> None:
        self._shows_previews = True
        self._update_preview()

    @on(Lines.Chosen, "#entries")
    def _handle_click(self, event: Lines.Chosen) -> None:
        if event.chain == 2:
            self.action_open()
        elif (entry := self.query_one(EntryList).entry) and is_head(entry):
            self.action_fold()

    def action_open(self) -> None:
        if entry := self.query_one(EntryList).entry:
            slide = self._slides.get(entry)
            self.post_message(self.Opened(entry, slide.place.part.start if slide else 0))

    def action_fold(self) -> None:
        self.query_one(EntryList).toggle()

    def action_setup(self) -> None:
        entry = self.query_one(EntryList).entry
        if entry is None or not entry.protocol:
            self.inform("highlight a protocol or a scenario to set it up")
            return

        def start(command: str) -> str | None:
            try:
                self.post_message(self.SetUp(open_session.OpenSession.set_up(protocol, command)))
            except BadInput as error:
                if not consent_screen.ask_if_refused(self.app, error, partial(start, command)):
                    return error.sentence
            return None

        try:
            protocol, setup = menu_preview.setup_of(entry)
            form = setup_screen.setup_screen(
                protocol, setup, start, "Starts a run without a script."
            )
        except BadInput as error:
            if not consent_screen.ask_if_refused(self.app, error, self.action_setup):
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
        entry = self.query_one(Input)
        families = self.query_one(Families)
        if not entry.value and not families.cursor:
            self.post_message(self.Left())
        entry.value = ""
        families.cursor = 0


def _is_shortcut(entry: Entry) -> bool:
    """Check whether an entry belongs to the first lessons or a week, which list lessons again.

    A week's deeper courses are listed nowhere else.
    """
    return not entry.is_deeper and (bool(entry.week) or entry.family == START_FAMILY)
