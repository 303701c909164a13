"""The layout for many nodes: one line for each card, with its inbox to the right."""

from __future__ import annotations

from collections.abc import Sequence

from playground.session.state import InFlightMessage
from playground.text.elision import elide_line
from playground.text.styled_text import Line, line, line_width, width
from playground.views.selection import Target, is_blocked
from playground.views.stage.cards import (
    MIN_VALUE_COLUMNS,
    RESULT,
    TIMER,
    URGENT,
    draw_header,
    draw_value,
    list_extras,
    strip_bug,
)
from playground.views.stage.chips import ChipMaker, stack_messages
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.surface import Spot, StageDrawing, Surface
from playground.views.view import NodeView, group_by

MAX_HEADER_COLUMNS = 24
VALUE_COLUMNS = 18

CHIP_COLUMNS = 14
"""The width below which fewer chips share a line."""

PATH_COLUMNS = 4
"""The columns between a card and its inbox, in which the selected message's path runs."""


class InboxLayout:
    def __init__(self, scene: Scene, decks: Sequence[Deck], step: int, surface: Surface) -> None:
        """Each card has `step` rows for its inbox."""
        self._scene, self._decks, self._step, self._surface = scene, decks, step, surface
        self._drawing = StageDrawing(surface)
        self._maker = ChipMaker(scene)
        self._edge = surface.columns - 1 if scene.look.detailed else surface.columns * 5 // 9
        self._head = min(MAX_HEADER_COLUMNS, surface.columns // 4)

    def draw(self, rows: int) -> StageDrawing:
        """Draw as many cards as fit into `rows`, scrolled to the selection."""
        scene, decks, drawing = self._scene, self._decks, self._drawing
        home = {view.pid: n for n, deck in enumerate(decks) for view in deck}
        flights = (flight for send in scene.traffic.sends for flight in send)
        inboxes = group_by(lambda flight: home[flight.envelope.dst], flights)
        walls = len(scene.partition.sides) - 1
        fit = (rows - 1 - walls) // self._step
        meant = scene.node or (scene.current.envelope.dst if scene.current else None)
        first = max(home.get(meant or "", 0) - fit + 1, 0)
        y, last = 1, scene.side[decks[first][0].pid]
        for n, deck in enumerate(decks):
            inbox = sorted(inboxes.get(n, ()), key=lambda flight: is_blocked(scene.state, flight))
            folded = [key for view in deck for key in scene.traffic.folded.get(view.pid, ())]
            own: list[Target] = [view.pid for view in deck]
            own += [timer.fire for timer in deck[0].timers]
            own += [] if scene.look.detailed else scene.pick_stops(inbox)
            row = [(x if isinstance(each, int) else 0, each) for x, each in enumerate(own)]
            drawing.grid.append(row)
            drawing.doors |= {view.pid: (self._edge, min(y, rows - 1)) for view in deck}
            if not first <= n < first + fit:
                continue
            if scene.side[deck[0].pid] != last:
                last = scene.side[deck[0].pid]
                self._draw_wall(y, decks[n - 1], deck)
                y += 1
                drawing.doors |= {view.pid: (self._edge, y) for view in deck}
            self._draw_card(deck, y, idle=not (inbox or folded or scene.look.detailed))
            if not scene.look.detailed:
                self._draw_inbox(inbox, folded, y)
            y += self._step
        hidden = sum(map(len, decks)) - sum(map(len, decks[first : first + max(fit, 0)]))
        omitted = scene.traffic.omitted
        self._surface.put(1, 0, line(
            *scene.network_note,
            (f"↕ {hidden} more nodes " if hidden else "", "dim"),
            (f"↕ {omitted:,} other messages" if omitted and not scene.look.detailed else "", "dim"),
        ))  # fmt: skip
        if scene.traced and not scene.look.detailed:
            self._draw_path(scene.traced)
        return drawing

    def _draw_wall(self, y: int, above: Deck, below: Deck) -> None:
        names = (self._scene.name_side(deck[0].pid) for deck in (above, below))
        sides = "".join(f" {sign} {name} " for sign, name in zip("↑↓", names, strict=True) if name)
        self._surface.text(
            1, y, f"══ partition {sides}".ljust(self._surface.columns - 2, "═"), "bad"
        )

    def _draw_card(self, deck: Deck, y: int, idle: bool) -> None:
        """Draw the header, then the fields that fit, and at the end a timer or the last result.

        A result that has no room there takes that of an `idle` node's empty inbox.
        """
        scene, view, surface = self._scene, deck[0], self._surface
        header = draw_header(scene, deck, self._head - 2)
        left, room = 1 + self._head, self._edge - self._head - 3
        extras = list_extras(scene, view, room if scene.node == view.pid else room // 2)
        end = min(extras, key=lambda entry: entry.rank, default=None)
        if end and end.rank > (URGENT if room < 2 * VALUE_COLUMNS and view.rows else TIMER):
            end = None
            x = self._edge + (PATH_COLUMNS if scene.look.selecting else 1)
            for entry in list_extras(scene, view, surface.columns - x) if idle else ():
                if entry.rank == RESULT:
                    cells = line(" " * (x - self._edge), *entry.cells, " ")
                    surface.put(self._edge, y, cells, "card")  # so that it is no chip
        body = self._draw_fields(
            view, header.rest, room - (line_width(end.cells) + 1 if end else 0)
        )
        meant = scene.traced.envelope.dst if scene.traced else scene.node
        fill = "target" if any(each.pid == meant for each in deck) else "card"
        blank = " " * (self._head - 1 - line_width(header.cells))
        surface.put(1, y, line(" ", *header.cells, blank), header.fill)
        bar = "│" if scene.look.plain else " "
        surface.put(left, y, line(bar, *body, " " * (room + 1 - line_width(body))), fill)
        self._drawing.spots.append(Spot(range(1, self._edge), range(y, y + 1), view.pid))
        if end:
            x, picked = self._edge - 1 - line_width(end.cells), scene.timer
            surface.put(x, y, end.cells, "pick" if picked and end.timer == picked else fill)
            if end.timer:
                self._drawing.spots.append(Spot(range(x, self._edge), range(y, y + 1), end.timer))

    def _draw_fields(self, view: NodeView, status: str, columns: int) -> Line:
        """Draw the fields that fit, in their usual order. Changed ones get their space first."""
        status = strip_bug(view, status)
        shown = {-1: line((status, "strong"))} if status[-1:].isdigit() else {}
        share = max(VALUE_COLUMNS, columns // max(len(view.rows), 1))
        for index, row in sorted(enumerate(view.rows), key=lambda each: each[1].was is None):
            changed = row.was is not None and view.up
            name = f"{row.name.replace('_', ' ')}{'▸' if changed else ' '}"
            free = columns - sum(line_width(cells) + 2 for cells in shown.values()) - width(name)
            if (changed or row.now != "-") and free >= min(width(row.now), MIN_VALUE_COLUMNS):
                value = self._scene.hues.paint(draw_value(row, view.up, min(share, free)))
                shown[index] = line((name, "now" if changed else "dim"), *value)
        cells = (cell for index in sorted(shown) for cell in (*shown[index], ("  ", "")))
        return elide_line(line(*cells), columns)

    def _draw_inbox(self, inbox: list[InFlightMessage], folded: list[int], y: int) -> None:
        """Draw the chips that fit, scrolled to the selection, and count the others."""
        left, right = self._edge + PATH_COLUMNS, self._surface.columns - 1
        if inbox or folded:
            self._surface.text(left - 1, y, "◂", "wire")
        if folded:
            chip = self._maker.make_count(folded, f"⊘ {len(folded):,}{'' if inbox else ' blocked'}")
            right -= chip.columns
            self._drawing.add_chip(chip._replace(x=right, y=y))
            self._drawing.grid[-1].append((len(self._drawing.grid[-1]), chip.keys[0]))
        across = max((right - left) // (CHIP_COLUMNS + 1), 1)
        fit = across * self._step
        stack = stack_messages(inbox, fit)
        at = next((n for n, equal in enumerate(stack) if self._scene.current in equal), 0)
        shown = stack[max(at - fit + 1, 0) :][:fit]
        if more := len(inbox) - sum(map(len, shown)):
            right -= len(f"+{more}")
            self._surface.text(right, y, f"+{more}", "dim")
        across = -(-len(shown) // self._step) or 1
        each = (right - left + 1) // across
        for n, equal in enumerate(shown):
            chip = self._maker.make(equal, each - 1, sender=True)
            self._drawing.add_chip(chip._replace(x=left + n % across * each, y=y + n // across))

    def _draw_path(self, flight: InFlightMessage) -> None:
        surface, x = self._surface, self._edge
        (_, src), (_, dst) = (
            self._drawing.doors[p] for p in (flight.envelope.src, flight.envelope.dst)
        )
        surface.column(x + 2, range(min(src, dst), max(src, dst)), "┃", "focus")
        surface.text(x, src, "●━┓" if src < dst else "●━┛", "focus")
        head = "⊘" if flight.held or is_blocked(self._scene.state, flight) else "◀"
        surface.text(x, dst, f"{head}━{'━' if src == dst else '┻' if src < dst else '┳'}━", "focus")
