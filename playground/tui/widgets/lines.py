"""A widget that draws lines of cells and redraws only those that changed.

Four things keep a step to one short frame (see benchmarks/): nothing triggers a layout, equal lines
share a Strip, only changed lines are refreshed, and changes are detected once per step. The widget
therefore uses none of Textual's borders, padding or scrollbars. It draws its own frame, whose title
may change at each step.

Lines are the content, counted from the first one. Rows are places on the screen, each of which
holds a visible line, the header or an edge of the frame. A change only marks the rows as stale.
When the widget is idle they are built again, and a row that equals the old one keeps that object.
So comparing identities finds the rows to refresh.

Each cell of a `Line` has a text and a tag, which names a style, such as "dim". It may add a
background after a slash, and a prefix that makes it a link or a tint:

    dim/card   dim text on the background of a card
    link key   text in the style "key", underlined
    on bad     a background that is tinted with the colour of "bad"
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from rich.cells import cell_len
from rich.segment import Segment
from rich.style import Style
from textual import events
from textual.color import Color
from textual.geometry import Region, Size
from textual.strip import Strip
from textual.widget import Widget

from playground.text.elision import elide
from playground.text.styled_text import (
    FILL_SEPARATOR,
    FILLS,
    LINK_PREFIX,
    TAGS,
    Cell,
    Line,
    justify,
    line,
    make_visible,
    width,
    word_at,
)
from playground.tui.widgets.ascii_filter import AsciiFilter
from playground.tui.widgets.contrast import raise_contrast
from playground.tui.widgets.scrolling import InstantScrollView

if TYPE_CHECKING:
    from playground.views.hues import Hues

MAX_CACHED_STRIPS = 4096

FRAME_COLUMNS = 4
"""The columns that a frame and its padding take."""

BACKGROUND_PREFIX = "on "
"""A tag prefix that tints the background with the tag's colour."""

COLOURED_TINT = 0.25
PLAIN_TINT = 0.12
"""The opacity of such a tint, in a tag's own colour and in that of plain text."""

STYLE_CLASSES = {f"lines--{tag}" for tag in (*TAGS, *FILLS)}
"""The component classes. The app defines them, because defining them per widget is slow."""


@dataclass(slots=True, eq=False)
class _Row:
    """A row of the widget. An `edge` has no frame at its sides; `strip` caches its rendering."""

    cells: Line
    cursor: bool = False
    edge: bool = False
    strip: Strip | None = None

    def is_same(self, other: _Row) -> bool:
        same = self.cells is other.cells or self.cells == other.cells
        return same and self.cursor == other.cursor and self.edge == other.edge


def _text_width(text: str) -> int:
    """Return the width of a text as Textual measures it."""
    return len(text) if text.isascii() else cell_len(text)


class Lines(InstantScrollView):
    """Draws the lines given to `show`, or the visible ones of a subclass's `count` and `line`."""

    ALLOW_SELECT = False
    HEADED: ClassVar[bool] = False
    """Whether there is a header line that does not scroll."""
    PROSE: ClassVar[bool] = False
    """Whether the text is English, in which "A" may be an article."""
    RULED: ClassVar[bool] = True
    """Whether the frame has border lines; otherwise it is only padding."""
    EDGED: ClassVar[bool] = True
    """Whether the frame has an upper and a lower edge; otherwise it has only sides."""

    def __init__(self, *, id: str, title: str | None = None) -> None:
        """A widget with a `title` has a frame."""
        super().__init__(id=id)
        self.framed = title is not None
        self._title = title or ""
        self._remark = ""
        self._lines: Sequence[Line] = ()
        self._strips: dict[object, Strip] = {}  # rendered rows, by their content and the viewport
        self._tag_styles: dict[tuple[str, bool], Style] = {}  # by tag, and whether under the cursor
        self._untagged: tuple[Style, Color] | None = None  # text without a tag, and its background
        self._known: dict[int, Line] = {}  # lines computed since the last change
        self._built_rows: list[_Row] = []  # the rows to show, unless stale
        self._viewport: object = ()  # scroll_x, size and focus; a change invalidates all rows
        self._built_size = Size()  # the size for which the rows were built
        self._painted: tuple[object, list[_Row]] = ((), [])  # the viewport and rows on screen
        self._stale = True
        self.hidden = True  # until a layout gives it a place; updates are skipped meanwhile

    # ---- what to draw

    def count(self) -> int:
        return len(self._lines)

    def line(self, index: int) -> Line:
        return self._lines[index]

    def word_under(self, mouse: events.MouseEvent) -> str:
        """Return the word under the mouse, or "" on the frame or between words."""
        x, y = mouse.offset - self.corner
        cells = self._cached_line(y + self.scroll_offset.y) if 0 <= y < self.rows else ()
        return word_at(cells, x + self.scroll_offset.x)

    def explain(self, term: str) -> None:
        self.app.call_later(self.app.run_action, f"explain({term!r})")

    def head(self) -> Line:
        """Return the header line, if HEADED."""
        return ()

    def measure(self) -> int:
        """Return the width of the widest line that scrolling can reach."""
        return self.columns

    def show(self, lines: Sequence[Line]) -> None:
        self._lines = lines
        self.sync()

    def set_title(self, title: str, remark: str = "") -> None:
        """Set the texts in the upper and the lower edge of the frame."""
        if (title, remark) != (self._title, self._remark):
            self._title = title
            self._remark = remark
            self.mark_stale()

    @property
    def columns(self) -> int:
        """The width available to a line."""
        return max(self.outer_size.width - (FRAME_COLUMNS if self.framed else 0), 0)

    @property
    def rows(self) -> int:
        return max(self.outer_size.height - self._above - self._edge_rows, 0)

    @property
    def still(self) -> int:
        """The number of columns on the left that do not scroll horizontally."""
        return 0

    @property
    def _edge_rows(self) -> int:
        """The height of the upper edge, and of the lower one."""
        return 1 if self.framed and self.EDGED else 0

    @property
    def _above(self) -> int:
        """The number of rows above the first line."""
        return self._edge_rows + 1 if self.HEADED else self._edge_rows

    @property
    def corner(self) -> tuple[int, int]:
        """The column and row within the widget at which the first visible line begins."""
        left = FRAME_COLUMNS // 2 if self.framed else 0
        return left, self._above

    def handle_highlight(self) -> None:
        self._known.clear()  # a line may say that it is highlighted
        self.mark_stale()

    def handle_scroll(self) -> None:
        self.mark_stale()

    def sync(self) -> None:
        """Redraw the visible lines that differ. Call this after the lines have changed."""
        self._known.clear()
        if self.hidden:
            return
        count = self.count()
        fixed_rows = self.outer_size.height - self.rows  # the frame's edges and the header
        size = Size(self.measure(), count + self.below + fixed_rows)
        if size != self.virtual_size:
            self.set_reactive(Widget.virtual_size, size)  # without asking for layout
        if self.cursor >= count:
            self.set_reactive(InstantScrollView.cursor, max(count - 1, 0))
        if self.scroll_offset.y > self.max_scroll_y:
            self.jump(self.max_scroll_y)
        self.mark_stale()

    def mark_stale(self) -> None:
        self._stale = True
        if not self.hidden:  # else a refresh would make the compositor look for it
            self.check_idle()

    def on_idle(self) -> None:
        """Refresh the rows that differ, once all pending updates have been applied."""
        if self.hidden or not self.is_attached:
            return
        rows = self._current_rows()
        old_viewport, old_rows = self._painted
        self._painted = self._viewport, rows
        if self._viewport != old_viewport:
            self.refresh()
        elif rows is not old_rows:
            pairs = enumerate(zip(old_rows, rows, strict=True))
            if differ := [y for y, (was, now) in pairs if was is not now]:
                self.repaint(*(Region(0, y, self.outer_size.width, 1) for y in differ))

    def _current_rows(self) -> list[_Row]:
        """Return the rows to show. Unchanged rows keep their identity."""
        if not self._stale and self._built_size == self.outer_size:
            return self._built_rows
        self._built_size = self.outer_size
        self._stale = False
        view = self.scroll_x, self._built_size, self.has_focus
        if view != self._viewport:
            self._built_rows = list(self._build_rows())
            self._viewport = view
        else:
            pairs = zip(self._built_rows, self._build_rows(), strict=True)
            self._built_rows = [was if was.is_same(now) else now for was, now in pairs]
        return self._built_rows

    def _build_rows(self) -> Iterator[_Row]:
        if self._edge_rows:
            yield _Row(self.edge(upper=True), edge=True)
        if self.HEADED:
            yield _Row(self.head())
        top = self.scroll_offset.y
        for index in range(top, top + self.rows):
            yield _Row(self._cached_line(index), self.is_highlighted(index))
        if self._edge_rows:
            yield _Row(self.edge(upper=False), edge=True)

    def _cached_line(self, index: int) -> Line:
        known = self._known.get(index)
        if known is None:
            known = self.line(index) if 0 <= index < self.count() else ()
            self._known[index] = known
        return known

    def edge(self, upper: bool) -> Line:
        """Return the frame's upper edge with the title, or its lower edge with the remark."""
        if not self.RULED:
            return self._draw_blank_edge(upper)
        room = self.columns
        text = self._title if upper else self._remark
        tag = "focus" if self.has_focus else "frame"
        text = f" {elide(text, room - 2)} " if text and room > 2 else ""
        rule = "─" * (room - width(text))
        if upper:
            return line(("╭─", tag), (text, "title"), (f"{rule}─╮", tag))
        return line((f"╰─{rule}", tag), (text, "dim"), ("─╯", tag))

    def _draw_blank_edge(self, upper: bool) -> Line:
        if upper:
            title = line((self._title, "focus" if self.has_focus else "dim"))
            cells = justify(title, (), self.columns)
        else:
            cells = justify((), line((self._remark, "dim")), self.columns)
        return line(self._side, " ", *cells, "  ")

    @property
    def _side(self) -> Cell:
        """The left side of the frame."""
        tag = "focus" if self.has_focus else "frame"
        if self.RULED:
            return "│", tag
        return ("▎" if self.has_focus else " "), tag

    def laid_out(self, resized: bool) -> None:
        """Detect a resize or reappearance."""
        if self.is_mounted and (self.hidden or resized):
            self._appear()
            # Left to `on_idle`, the new size would cost a second frame.
            rows = self._current_rows()
            self._painted = self._viewport, rows
            self.repaint_with_layout()

    def on_show(self) -> None:
        if self.hidden:  # it was not mounted yet when it got its place
            self._appear()

    def _appear(self) -> None:
        self.hidden = False
        self.fit_to_size()

    def on_hide(self) -> None:
        """Count as hidden only if the widget or one of its containers is switched off."""
        widgets = [node for node in self.ancestors_with_self if isinstance(node, Widget)]
        self.hidden = not all(widget.display and widget.visible for widget in widgets)

    def fit_to_size(self) -> None:
        """Adapt to a new size, or to becoming visible again."""
        self.sync()
        if self.CURSOR:
            self.reveal(self.cursor)

    def on_focus(self) -> None:
        self.mark_stale()

    def on_blur(self) -> None:
        self.mark_stale()

    # ---- drawing

    def notify_style_update(self) -> None:
        self._strips.clear()
        self._tag_styles.clear()
        self._untagged = None
        self._viewport = ()  # equal to no real one, so no row keeps its old rendering
        self._stale = True
        super().notify_style_update()

    def render_line(self, y: int) -> Strip:
        return self.render_lines(Region(0, y, self.outer_size.width, 1))[0]

    def render_lines(self, crop: Region) -> list[Strip]:
        """Render the rows directly, since Textual's cache creates new Strips for equal lines."""
        rows = self._current_rows()
        # A widget that is about to shrink may be asked for more rows than it has.
        rows = rows + [_Row(())] * (crop.bottom - len(rows))
        strips = [rows[y].strip or self._cached_strip(rows[y]) for y in crop.line_range]
        if crop.column_span != (0, self.outer_size.width):
            strips = [strip.crop(*crop.column_span) for strip in strips]
        return strips

    def _cached_strip(self, row: _Row) -> Strip:
        key = row.cells, row.cursor, row.edge, self._viewport
        strip = self._strips.get(key)
        if strip is None:
            if len(self._strips) >= MAX_CACHED_STRIPS:
                self._strips.clear()
            strip = self._draw(row)
            for line_filter in self.get_line_filters():
                if isinstance(line_filter, AsciiFilter):
                    strip = strip.apply_filter(line_filter, self.background_colors[1])
            self._strips[key] = strip
        row.strip = strip
        return strip

    @property
    def hues(self) -> Hues | None:
        """The colours that values have on this screen."""
        return getattr(self.screen, "hues", None)

    def _draw(self, row: _Row) -> Strip:
        """Style a row, pad or crop it to the viewport, and add the sides of the frame."""
        hues = self.hues
        cells = hues.paint(row.cells, self.PROSE) if hues else row.cells
        segments = [Segment(make_visible(t), self._tag_style(tag, row.cursor)) for t, tag in cells]
        strip = Strip(segments, sum([_text_width(segment.text) for segment in segments]))
        if row.edge:
            return strip
        background = self._tag_style("", row.cursor)
        room = self.columns
        left = self.scroll_offset.x
        free = room - strip.cell_length
        if free >= 0 and not left:
            inner = Strip([*segments, Segment(" " * free, background)], room)
        else:  # it is too long, or scrolled sideways behind the columns that stand still
            still = min(self.still, room) if left and self.framed else 0
            rest = strip.crop_extend(left + still, left + room, background)
            inner = Strip.join([strip.crop_extend(0, still, background), rest]) if still else rest
        if not self.framed:
            return inner
        sign, tag = self._side
        side = self._tag_style(tag, False)
        right = sign if self.RULED else " "
        return Strip(
            [Segment(f"{sign} ", side), *inner, Segment(f" {right}", side)], room + FRAME_COLUMNS
        )

    def _tag_style(self, tag: str, cursor: bool) -> Style:
        """Return the style of a tag on this terminal, on or off the cursor line."""
        if tag.startswith(LINK_PREFIX):
            return self._tag_style(tag.removeprefix(LINK_PREFIX), cursor) + Style(underline=True)
        look = self._tag_styles.get((tag, cursor))
        if look is None:
            self._untagged = self._untagged or (self.rich_style, self.background_colors[1])
            look, background = self._untagged
            # The background's style is applied first, since the text's colour blends with it.
            ink, _, fill = tag.partition(FILL_SEPARATOR)
            for part in filter(None, (fill, ink)):
                look, background = self._apply_tag(part, look, background)
            if cursor:
                over = self.get_component_rich_style("lines--cursor")
                look += Style(bgcolor=over.bgcolor)
            for line_filter in self.get_line_filters():  # NO_COLOR, ANSI colours
                [segment] = line_filter.apply([Segment(" ", look)], self._untagged[1])
                look = segment.style or look
            if cursor or fill in ("pick", "target"):
                look = raise_contrast(look, self.app)
            self._tag_styles[tag, cursor] = look
        return look

    def _apply_tag(self, tag: str, look: Style, background: Color) -> tuple[Style, Color]:
        """Add a tag's style, blending its colours with the background so far."""
        styles = self.app.get_component_styles(f"lines--{tag.removeprefix(BACKGROUND_PREFIX)}")
        coloured = styles.has_rule("color")
        if tag.startswith(BACKGROUND_PREFIX):
            tint = styles.color if coloured else self.styles.color
            background += tint.multiply_alpha(COLOURED_TINT if coloured else PLAIN_TINT)
        elif styles.has_rule("background"):
            background += styles.background
        if coloured:
            look += Style.from_color((background + styles.color).rich_color)
        look += Style.from_color(bgcolor=background.rich_color)
        return look + styles.text_style, background


class CursorLines(Lines):
    """Lines with a cursor. Only this class has the cursor style, which is slow to apply."""

    CURSOR: ClassVar[bool] = True
    COMPONENT_CLASSES: ClassVar[set[str]] = {"lines--cursor"}
