"""What finds room on the play screen, and how much of it."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from textual.screen import Screen

from playground.protocol import Pid
from playground.text.styled_text import line
from playground.tui.session.story import ScriptStory
from playground.tui.widgets.bars import TABBED, Tabs
from playground.tui.widgets.ground import take
from playground.tui.widgets.lines import FRAME
from playground.tui.widgets.nodes import LEAST, Nodes
from playground.tui.widgets.picture import PicturePane
from playground.tui.widgets.prose import Prose
from playground.views.canvas import GOOD_PITCH, Lanes

SMALL = (60, 16)
TAB_OF = {**{name: name for name in Tabs.NAMES}, "effect": "queue", "log": "diagram"}
"""Where each pane is on a small screen."""

PANES = ("story", "picture", "nodes", "queue", "effect", "diagram", "log")

OTHER_PLACES = Path(__file__).with_name("play_layout.tcss")
"""Where panes are on a screen of another size, or if one is alone."""

LEAST_STORY = 48
"""Columns that the narration keeps when the picture needs more than half of them."""

MANY = 12
"""So many nodes need more room than others, as they stand in more than two rows."""

EDGES = 2
"""Lines of a frame."""

BARS = 4
"""Lines around the panes, without the tabs."""

WIDE = 160
"""Columns from which the log is shown as well as the diagram."""

MESSAGES, LEAST_MESSAGES = 45, 54
"""Percent of the columns that the messages have beside the diagram, and how many they need."""


class PlayLayout:
    """Panes have their places by the size of the screen.  The narration gets the room that it
    needs, then the nodes; the others share the rest."""

    def __init__(self, screen: Screen[None], story: ScriptStory, pids: Sequence[Pid]) -> None:
        self._screen = screen
        self._story = story
        self._pids = pids
        self._keys_at = ""  # the pane with the keys, also while the screen is too small
        self.alone = ""
        """The pane that is all that is shown, if it is one."""

    # ---- which panes are shown

    def lay_out(self, columns: int, rows: int) -> None:
        """Show what finds room on a screen of this size."""
        screen = self._screen
        small = columns < SMALL[0] or rows < SMALL[1]
        tabbed = not small and (columns < TABBED[0] or rows < TABBED[1])
        began_small, began_tabbed = screen.has_class("-small"), screen.has_class("-tabbed")
        if not began_small and screen.focused is not None:  # else what has the keys is hidden
            self._keys_at = screen.focused.id or ""
        wide = not small and not tabbed and columns >= WIDE
        if tabbed or wide or self.alone:
            self._read_other_places()
        fits = {"-small": small, "-tabbed": tabbed, "-wide": wide, "-alone": bool(self.alone)}
        fits["-columns"] = not (tabbed or self.alone) and self.diagram_fits_beside(columns)
        screen.update_classes(fits | {f"-alone-{name}": name == self.alone for name in PANES})
        sentence = f"{columns}x{rows} is too small to play in; {SMALL[0]}x{SMALL[1]} is enough."
        screen.query_one("#too-small", Prose).say([line(sentence)])
        if tabbed and not began_tabbed:
            self.go_to("story" if self._story.begins else TAB_OF.get(self._keys_at, "queue"))
        elif began_small and not small and self._keys_at in TAB_OF:
            screen.call_after_refresh(screen.query_one(f"#{self._keys_at}").focus)
        self.share()

    def diagram_fits_beside(self, columns: int) -> bool:
        messages = columns * MESSAGES // 100
        lanes = Lanes.fit(self._pids, columns - messages - FRAME)
        return messages >= LEAST_MESSAGES and lanes.pitch >= GOOD_PITCH

    def _read_other_places(self) -> None:
        """That takes time, which most screens can do without."""
        sheet = self._screen.app.stylesheet
        if not sheet.has_source(str(OTHER_PLACES)):
            sheet.read(OTHER_PLACES)
            sheet.parse()

    def go_to(self, name: str) -> None:
        """The keys go to this pane; on a small screen its tab is shown."""
        if name in Tabs.NAMES:
            self._screen.query_one(Tabs).choose(name)
            tabs = {f"-tab-{other}": other == name for other in Tabs.NAMES}
            self._screen.update_classes(tabs)
        if name == "diagram":
            self._screen.remove_class("-log")  # which stands in its place
        if self.alone:
            self.show_alone(name)
        else:
            self.share()
        self._screen.query_one(f"#{name}").focus()

    def show_alone(self, name: str) -> None:
        """This pane, or with "" all of them again."""
        self.alone = name
        self.lay_out(*self._screen.size)

    # ---- how much room they have

    def share(self) -> None:
        """Call this also after the session has moved."""
        screen = self._screen
        columns, rows = screen.size
        if screen.has_class("-small") or not columns:
            return
        tabbed = screen.has_class("-tabbed")
        tab = screen.query_one(Tabs).chosen if tabbed else ""
        room = rows - BARS - tabbed
        told = self._rows_of_story(columns, room, tabbed)
        whole = self.alone == "story" or "picture" in (self.alone, tab)
        take(screen.query_one("#top"), None if whole else told)
        self._fit_nodes(columns, room, None if "nodes" in (self.alone, tab) else room - told)

    def _rows_of_story(self, columns: int, room: int, tabbed: bool) -> int:
        """The same at each step of a script, unless one needs more."""
        story = self._screen.query_one("#story", Prose)
        picture = self._screen.query_one(PicturePane)
        beside = picture.display and not tabbed
        narrow = beside and picture.cramped and columns * 2 // 5 >= LEAST_STORY
        picture.set_class(narrow and not self.alone, "-broad")
        columns = (columns * 2 // 5 if narrow else columns // 2 if beside else columns) - FRAME
        usual = max(self._story.longest(columns), len(picture.whole) if beside else 0, room // 8)
        needed = story.takes(self._story.needed(), columns)
        return min(max(min(usual, room * 3 // 10), needed) + EDGES, room // 2)

    def _fit_nodes(self, columns: int, room: int, rest: int | None) -> None:
        """They may have a part of the `rest`, or the whole room if there is nothing else."""
        nodes = self._screen.query_one(Nodes)
        nodes.alone = self.alone == "nodes"
        if rest is None:
            nodes.fit(columns, room, growth=room)
            take(nodes, None)
            return
        if len(nodes.panes) > MANY:  # if they have to scroll, then by whole panes
            most = limit = rest // 2 // LEAST * LEAST
        else:
            most, limit = rest * 36 // 100, rest * 3 // 5
        take(nodes, min(nodes.fit(columns, max(most, LEAST)), limit))
