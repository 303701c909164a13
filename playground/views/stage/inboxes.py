"""The layout for many nodes: one line for each card, with its inbox to the right."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import ceil

from playground.protocol import Pid
from playground.session.state import InFlightMessage
from playground.text.styled_text import line, line_width
from playground.views.selection import Target, is_blocked
from playground.views.stage.cards import Header, draw_header
from playground.views.stage.chips import ChipMaker, stack_messages
from playground.views.stage.line_cards import MIN_EXTRA_COLUMNS, LineCard, PeerTable
from playground.views.stage.peers import RESULT, list_field_names
from playground.views.stage.scene import Deck, Scene, identify_pile
from playground.views.stage.surface import Spot, StageDrawing, Surface
from playground.views.view import NodeView, group_by

MAX_HEADER_COLUMNS = 24

CHIP_COLUMNS = 14
"""The width below which fewer chips share a line."""

ROOMY_CHIP_COLUMNS = 32
"""The width that each chip keeps when the cards take columns that the inboxes do not need."""

COUNT_COLUMNS = len(" ⊘ 1,000 blocked ")
"""The width of the chip that counts blocked messages."""

PATH_COLUMNS = 4
"""The columns between a card and its inbox, in which the selected message's path runs."""

MARGIN_COLUMNS = 3
"""The columns of a line that are neither its card's header nor its entries."""


class InboxLayout:
    def __init__(self, scene: Scene, decks: Sequence[Deck], step: int, surface: Surface) -> None:
        """Each card has `step` rows for its inbox."""
        self._scene = scene
        self._decks = decks
        self._step = step
        self._surface = surface
        self._drawing = StageDrawing(surface)
        self._maker = ChipMaker(scene)
        self._edge = surface.columns - 1 if scene.look.detailed else surface.columns * 5 // 9
        self._head = min(MAX_HEADER_COLUMNS, surface.columns // 4)
        self._headers: dict[Pid, Header] = {}
        self._tables: dict[Pid, PeerTable] = {}

    def draw(self, rows: int) -> StageDrawing:
        """Draw as many cards as fit into `rows`, scrolled to the selection."""
        scene = self._scene
        decks = self._decks
        drawing = self._drawing
        home = {view.pid: n for n, deck in enumerate(decks) for view in deck}
        flights = (flight for send in scene.traffic.sends for flight in send)
        inboxes = group_by(lambda flight: home[flight.envelope.dst], flights)
        walls = len(scene.partition.sides) - 1
        fit = (rows - 1 - walls) // self._step
        meant = scene.node or (scene.current.envelope.dst if scene.current else None)
        first = max(home.get(meant or "", 0) - fit + 1, 0)
        self._arrange_tables(decks[first : first + max(fit, 0)])
        self._widen_cards(inboxes.values())
        y = 1
        last = scene.side[decks[first][0].pid]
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

    def _arrange_tables(self, decks: Sequence[Deck]) -> None:
        """Draw the headers of the visible cards, and give each group of peers its table."""
        scene = self._scene
        self._headers = {deck[0].pid: draw_header(scene, deck, self._head - 2) for deck in decks}
        rests = {pid: header.rest for pid, header in self._headers.items()}
        for peers in group_by(list_field_names, (deck[0] for deck in decks)).values():
            table = PeerTable(scene, peers, rests)
            self._tables |= {peer.pid: table for peer in peers}

    def _widen_cards(self, inboxes: Iterable[list[InFlightMessage]]) -> None:
        """Give entries that do not fit the columns that the inboxes and the headers leave free."""
        needed = max((table.whole_width for table in self._tables.values()), default=0)
        widest = self._surface.columns - self._measure_inboxes(inboxes) - 1
        self._edge = max(self._edge, min(self._head + needed + MARGIN_COLUMNS, widest))
        headers = max((line_width(header.cells) for header in self._headers.values()), default=0)
        self._head = max(headers + 2, min(self._head, self._edge - needed - MARGIN_COLUMNS))

    def _measure_inboxes(self, inboxes: Iterable[list[InFlightMessage]]) -> int:
        """Return the columns in which the fullest inbox shows its messages comfortably."""
        piles = max((len(set(map(identify_pile, inbox))) for inbox in inboxes), default=0)
        columns = ceil(piles / self._step) * ROOMY_CHIP_COLUMNS
        if self._scene.traffic.folded:
            columns += COUNT_COLUMNS
        return PATH_COLUMNS + columns if columns else 0

    def _draw_card(self, deck: Deck, y: int, idle: bool) -> None:
        """Draw the header, the entries that fit, and a mark that counts the others."""
        scene = self._scene
        view = deck[0]
        surface = self._surface
        header = self._headers[view.pid]
        blank = " " * (self._head - 1 - line_width(header.cells))
        surface.put(1, y, line(" ", *header.cells, blank), header.fill)
        room = self._edge - self._head - MARGIN_COLUMNS
        card = self._tables[view.pid].draw(view, room, self._step)
        if idle:
            self._move_result_to_inbox(view, card, y)
        meant = scene.traced.envelope.dst if scene.traced else scene.node
        fill = "target" if any(each.pid == meant for each in deck) else "card"
        rows = range(y, y + card.rows)
        background = line("│" if scene.look.plain else " ", " " * (room + 1))
        for row in rows:
            surface.put(1 + self._head, row, background, fill)
        self._drawing.spots.append(Spot(range(1, self._edge), rows, view.pid))
        self._draw_entries(card, y, fill)
        mark = card.draw_mark(view)
        surface.put(self._edge - 1 - line_width(mark), rows[-1], mark, fill)

    def _draw_entries(self, card: LineCard, top: int, fill: str) -> None:
        for place, entry in card.shown:
            x = self._head + 2 + place.x
            y = top + place.y
            is_picked = entry.timer is not None and entry.timer == self._scene.timer
            self._surface.put(x, y, entry.cells, "pick" if is_picked else fill)
            if entry.timer is not None:
                across = range(x, x + line_width(entry.cells))
                self._drawing.spots.append(Spot(across, range(y, y + 1), entry.timer))

    def _move_result_to_inbox(self, view: NodeView, card: LineCard, y: int) -> None:
        """Show a result that has no room on its card in the node's empty inbox."""
        result = next((entry for entry in card.hidden_extras if entry.rank == RESULT), None)
        indent = PATH_COLUMNS if self._scene.look.selecting else 1
        room = self._surface.columns - self._edge - indent
        if result is None or room < MIN_EXTRA_COLUMNS:
            return
        card.hidden_extras.remove(result)
        cells = self._tables[view.pid].fit_extra(view, result, room).cells
        # The card's background tells it from a chip.
        self._surface.put(self._edge, y, line(" " * indent, *cells, " "), "card")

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
        surface = self._surface
        x = self._edge
        (_, src), (_, dst) = (
            self._drawing.doors[p] for p in (flight.envelope.src, flight.envelope.dst)
        )
        surface.column(x + 2, range(min(src, dst), max(src, dst)), "┃", "focus")
        surface.text(x, src, "●━┓" if src < dst else "●━┛", "focus")
        head = "⊘" if flight.held or is_blocked(self._scene.state, flight) else "◀"
        surface.text(x, dst, f"{head}━{'━' if src == dst else '┻' if src < dst else '┳'}━", "focus")
