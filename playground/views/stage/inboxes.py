"""The layout for many nodes: one line for each card, with its inbox to the right.

    p1 ★ LEADER   term 2  log A₁ B₂     ◂ p3: Ack 2    p2: Ack 2
    p2 follower   term 2  log A₁        ◂ p1: Append B₂

Every line has three parts: the header, the entries (see `line_cards`), and the chips of the
messages to that node. So a message's line shows its receiver, and its chip names its sender. The
cards start with a fixed share of the width, and take more only if the inboxes do not need it, or
for the fields that a lesson's step has chosen.

Cards and chips that do not fit are counted, and both scroll so that the selection is in view.

Equal messages share a chip, and blocked ones may be folded into a count. `scene` says which nodes
share a card.
"""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from math import ceil, floor

from playground.protocol import Pid
from playground.session.state import InFlightMessage
from playground.text.styled_text import line, line_width
from playground.views.grouping import group_by
from playground.views.node_view import NodeView
from playground.views.selection import Target, is_blocked
from playground.views.stage.card_row import NARROW_SCREEN_COLUMNS
from playground.views.stage.cards import Header, draw_header
from playground.views.stage.chips import ChipMaker, scroll_stack, stack_messages
from playground.views.stage.line_cards import MIN_EXTRA_COLUMNS, EntryPlace, LineCard, PeerTable
from playground.views.stage.peers import OTHER, RESULT, list_field_names
from playground.views.stage.scene import Deck, Scene, identify_pile, index_decks
from playground.views.stage.surface import Spot, StageDrawing, Surface

CARD_SHARE = Fraction(4, 7)
"""The cards' share of the width. Just over half: state needs more room than a chip or two."""

HEADER_SHARE = Fraction(1, 4)
MAX_HEADER_COLUMNS = 24
"""The headers' share of the width, and their limit, which holds a name with a usual status."""

STILL_HEADER_SHARE = Fraction(1, 5)
"""Their share on cards of two lines, where the rest of a status can stand below them."""

CHIP_COLUMNS = 14
"""The width below which fewer chips share a line."""

ROOMY_CHIP_COLUMNS = 32
"""The width that each chip keeps when the cards take columns that the inboxes do not need."""

COUNT_COLUMNS = len(" ⊘ 1,000 blocked ")
"""The width of the chip that counts blocked messages."""

PATH_COLUMNS = 4
"""The columns between a card and its inbox, in which the selected message's path runs."""

MARGIN_COLUMNS = 3
"""The three single columns that are neither a card's header nor its entries. From the left:

    margin, header, divider, entries, margin | path, chips
                                             ^ `_cards_end`
"""


class InboxLayout:
    def __init__(
        self, scene: Scene, decks: Sequence[Deck], inbox_rows: int, surface: Surface
    ) -> None:
        """Each card has `inbox_rows` rows, for its entries and for its inbox."""
        self._scene = scene
        self._decks = decks
        self._inbox_rows = inbox_rows
        self._surface = surface
        self._drawing = StageDrawing(surface)
        self._maker = ChipMaker(scene)
        self._has_inboxes = not scene.look.detailed  # else a table lists the messages
        columns = surface.columns
        self._cards_end = floor(columns * CARD_SHARE) if self._has_inboxes else columns - 1
        """The first column after the cards."""
        self._is_still = inbox_rows > 1 and columns >= NARROW_SCREEN_COLUMNS
        """Whether the cards have enough room without taking columns from the other parts."""
        share = STILL_HEADER_SHARE if self._is_still else HEADER_SHARE
        self._header_width = min(MAX_HEADER_COLUMNS, floor(columns * share))
        """The width of the headers."""
        self._headers: dict[Pid, Header] = {}
        self._tables: dict[Pid, PeerTable] = {}

    def draw(self, rows: int) -> StageDrawing:
        """Draw as many cards as fit into `rows`, scrolled to the selection."""
        scene = self._scene
        decks = self._decks
        deck_of = index_decks(decks)
        flights = (flight for send in scene.traffic.sends for flight in send)
        inboxes = group_by(lambda flight: deck_of[flight.envelope.dst], flights)
        visible = self._scroll(rows, deck_of)
        self._arrange_tables([decks[n] for n in visible])
        if not self._is_still:
            self._widen_cards(inboxes.values())
        y = 1
        for n, deck in enumerate(decks):
            inbox = sorted(inboxes.get(n, ()), key=lambda flight: is_blocked(scene.state, flight))
            if n in visible[1:] and scene.side[deck[0].pid] != scene.side[decks[n - 1][0].pid]:
                self._draw_wall(y, decks[n - 1], deck)
                y += 1
            # A card that is scrolled away can still be selected. `y` does not advance for it, so
            # its port is at the upper or the lower border, where a path to it then ends.
            self._add_stops(deck, [] if n in visible else inbox)
            self._drawing.ports |= {view.pid: (self._cards_end, min(y, rows - 1)) for view in deck}
            if n in visible:
                self._draw_line(deck, inbox, y)
                y += self._inbox_rows
        self._draw_top_row(visible)
        if scene.traced and self._has_inboxes:
            self._draw_path(scene.traced)
        return self._drawing

    def _scroll(self, rows: int, deck_of: dict[Pid, int]) -> range:
        """Return the indices of the first cards that fit, or of those that end at the selection."""
        scene = self._scene
        walls = len(scene.partition.sides) - 1
        count = (rows - 1 - walls) // self._inbox_rows  # less the top row, and a row for each wall
        selected = scene.node or (scene.current.envelope.dst if scene.current else "")
        first = max(deck_of.get(selected, 0) - count + 1, 0)
        return range(first, min(first + count, len(self._decks)))

    def _add_stops(self, deck: Deck, undrawn: list[InFlightMessage]) -> None:
        """Begin a row of targets for the arrow keys. Those on the card share the first column."""
        row: list[tuple[int, Target]] = [(0, view.pid) for view in deck]
        row += [(0, timer.fire) for timer in deck[0].timers]
        if self._has_inboxes:
            row += [(self._cards_end, key) for key in self._scene.pick_stops(undrawn)]
        self._drawing.grid.append(row)

    def _draw_line(self, deck: Deck, inbox: list[InFlightMessage], y: int) -> None:
        if not self._has_inboxes:
            self._draw_card(deck, y, idle=False)
            return
        folded = [key for view in deck for key in self._scene.traffic.folded.get(view.pid, ())]
        self._draw_card(deck, y, idle=not (inbox or folded))
        self._draw_inbox(inbox, folded, y)

    def _draw_top_row(self, visible: range) -> None:
        """List the cuts that have no wall, and count the nodes and messages that are not drawn."""
        cells = self._scene.network_note
        if hidden := sum(len(deck) for n, deck in enumerate(self._decks) if n not in visible):
            cells += line((f"↕ {hidden} more nodes ", "dim"))
        omitted = self._scene.traffic.omitted
        if omitted and self._has_inboxes:
            cells += line((f"↕ {omitted:,} other messages", "dim"))
        self._surface.put(1, 0, cells)

    def _draw_wall(self, y: int, above: Deck, below: Deck) -> None:
        names = (self._scene.name_side(deck[0].pid) for deck in (above, below))
        sides = "".join(f" {sign} {name} " for sign, name in zip("↑↓", names, strict=True) if name)
        self._surface.text(
            1, y, f"══ partition {sides}".ljust(self._surface.columns - 2, "═"), "bad"
        )

    def _arrange_tables(self, decks: Sequence[Deck]) -> None:
        """Draw the headers of the visible cards, and give each group of peers its table."""
        scene = self._scene
        self._headers = {
            deck[0].pid: draw_header(scene, deck, self._header_width - 2) for deck in decks
        }
        rests = {pid: header.rest for pid, header in self._headers.items()}
        for peers in group_by(list_field_names, (deck[0] for deck in decks)).values():
            table = PeerTable(scene, peers, rests)
            self._tables |= {peer.pid: table for peer in peers}

    def _widen_cards(self, inboxes: Iterable[list[InFlightMessage]]) -> None:
        """Give the entries more room if they need it: first what the inboxes can spare, and then
        the blanks after the longest header.

        On 90 columns, the cards end at 51 and the headers take 22, which leaves 26 for entries.
        Say that these need 40, the inboxes 36, and the longest header 10 and its two blanks. Then
        the cards end at 53 and the headers take 12, so the entries get 38.
        """
        entries = max((table.whole_width for table in self._tables.values()), default=0)
        wanted_end = self._header_width + entries + MARGIN_COLUMNS
        latest_end = self._surface.columns - self._measure_inboxes(inboxes) - 1
        longest = max((line_width(header.cells) for header in self._headers.values()), default=0)
        chosen_end = self._find_chosen_end(header_width=longest + 2)
        self._cards_end = max(self._cards_end, min(wanted_end, latest_end), chosen_end)
        left_by_entries = self._cards_end - entries - MARGIN_COLUMNS
        self._header_width = max(longest + 2, min(self._header_width, left_by_entries))

    def _find_chosen_end(self, header_width: int) -> int:
        """Return where cards end that show a step's chosen fields, but leave room for one chip."""
        entries = max((table.chosen_width for table in self._tables.values()), default=0)
        inbox = PATH_COLUMNS + CHIP_COLUMNS + len("▾10")
        if self._scene.traffic.folded:
            inbox += len(" ⊘ 10 ")
        return min(header_width + entries + MARGIN_COLUMNS, self._surface.columns - inbox)

    def _measure_inboxes(self, inboxes: Iterable[list[InFlightMessage]]) -> int:
        """Return the columns in which the fullest inbox shows its messages comfortably.

        The chips are spread over the inbox's rows, so five of them in two rows need the width of
        three chips.
        """
        piles = max((len(set(map(identify_pile, inbox))) for inbox in inboxes), default=0)
        columns = ceil(piles / self._inbox_rows) * ROOMY_CHIP_COLUMNS
        if self._scene.traffic.folded:
            columns += COUNT_COLUMNS
        return PATH_COLUMNS + columns if columns else 0

    def _draw_card(self, deck: Deck, y: int, idle: bool) -> None:
        """Draw the header, the entries that fit, and a mark that counts the others.

        An `idle` card has an empty inbox, which it may use.
        """
        scene = self._scene
        view = deck[0]
        surface = self._surface
        header = self._headers[view.pid]
        blank = " " * (self._header_width - 1 - line_width(header.cells))
        surface.put(1, y, line(" ", *header.cells, blank), header.fill)
        room = self._cards_end - self._header_width - MARGIN_COLUMNS
        card = self._tables[view.pid].draw(view, room, self._inbox_rows)
        if self._inbox_rows > 1:
            self._move_extra_below_header(view, card)
        borrowed = self._move_result_to_inbox(view, card, y) if idle else 0
        fill = scene.choose_fill(deck)
        rows = range(y, y + self._inbox_rows)
        background = line("│" if scene.look.plain else " ", " " * (room + 1))
        for row in rows:
            surface.put(1 + self._header_width, row, background, fill)
        self._drawing.spots.append(Spot(range(1, self._cards_end + borrowed), rows, view.pid))
        self._draw_entries(card, y, fill)
        mark = card.draw_mark(view)
        surface.put(self._cards_end - 1 - line_width(mark), rows[-1], mark, fill)

    def _draw_entries(self, card: LineCard, top: int, fill: str) -> None:
        for place, entry in card.shown:
            x = self._header_width + 2 + place.x
            y = top + place.y
            is_picked = entry.timer is not None and entry.timer == self._scene.timer
            self._surface.put(x, y, entry.cells, "pick" if is_picked else fill)
            if entry.timer is not None:
                across = range(x, x + line_width(entry.cells))
                self._drawing.spots.append(Spot(across, range(y, y + 1), entry.timer))

    def _move_extra_below_header(self, view: NodeView, card: LineCard) -> None:
        """Show the best entry that has no room among the fields below the header."""
        # A label must stand on all equal cards or on none, so it never takes this place.
        if card.hidden_extras and card.hidden_extras[0].rank < OTHER:
            place = EntryPlace(-self._header_width, 1, self._header_width - 2)
            entry = self._tables[view.pid].fit_extra(view, card.hidden_extras.pop(0), place.columns)
            card.shown.append((place, entry))

    def _move_result_to_inbox(self, view: NodeView, card: LineCard, y: int) -> int:
        """Show a result that has no room on its card in the empty inbox, and return its width."""
        result = next((entry for entry in card.hidden_extras if entry.rank == RESULT), None)
        indent = PATH_COLUMNS if self._scene.look.selecting else 1
        room = self._surface.columns - self._cards_end - indent
        if result is None or room < MIN_EXTRA_COLUMNS:
            return 0
        card.hidden_extras.remove(result)
        entry = self._tables[view.pid].fit_extra(view, result, room)
        # The card's background tells it from a chip.
        padded = line(" " * indent, *entry.cells, " ")
        self._surface.put(self._cards_end, y, padded, "card")
        return line_width(padded)

    def _draw_inbox(self, inbox: list[InFlightMessage], folded: list[int], y: int) -> None:
        """Draw the chips that fit, scrolled to the selection, and count the others."""
        left, right = self._cards_end + PATH_COLUMNS, self._surface.columns
        grid = self._drawing.grid
        first_stops = grid[-1]  # the row that `_add_stops` began
        count_stops = []
        if inbox or folded:
            self._surface.text(left - 1, y, "◂", "wire")
        if folded:
            chip = self._maker.make_count(folded, f"⊘ {len(folded):,}{'' if inbox else ' blocked'}")
            right -= chip.columns
            self._drawing.add_chip(chip._replace(x=right, y=y))
            count_stops.append((right, chip.keys[0]))
        capacity = max((right - left) // (CHIP_COLUMNS + 1), 1) * self._inbox_rows
        stack = stack_messages(inbox, capacity)
        in_view = self._scene.current
        if self._scene.look.chosen and inbox and in_view not in inbox:
            # Chosen fields leave room for few chips, and a step speaks of what it has just sent.
            in_view = max(inbox, key=lambda flight: flight.step)
        shown = scroll_stack(stack, in_view, capacity)
        if more := len(inbox) - sum(map(len, shown)):
            count = f"▾{more}"  # "+2" would read as a part of the last chip's value
            right -= len(count)
            self._surface.text(right, y, count, "dim")
        per_row = max(ceil(len(shown) / self._inbox_rows), 1)
        # From one chip to the next: its width and a blank, which the last chip does not need.
        pitch = (right - left + 1) // per_row
        for n, equal in enumerate(shown):
            row, place = divmod(n, per_row)
            chip = self._maker.make(equal, pitch - 1, sender=True)
            self._drawing.add_chip(chip._replace(x=left + place * pitch, y=y + row))
        # Chips that are scrolled away continue a single row sideways, and several rows vertically.
        first = stack.index(shown[0]) if shown else 0
        for n, equal in enumerate(stack):
            place = (n - first) % per_row if self._inbox_rows > 1 else n
            if n and not place:
                grid.append([])
            grid[-1] += [(left + place * pitch, key) for key in self._scene.pick_stops(equal)]
        first_stops += count_stops

    def _draw_path(self, flight: InFlightMessage) -> None:
        """Draw the selected message's way from its sender's line to its receiver's."""
        surface = self._surface
        x = self._cards_end
        _, start = self._drawing.ports[flight.envelope.src]
        _, end = self._drawing.ports[flight.envelope.dst]
        head = "⊘" if flight.held or is_blocked(self._scene.state, flight) else "◀"
        if start == end:
            surface.text(x, end, f"{head}━━━", "focus")
            return
        corner, junction = ("┓", "┻") if start < end else ("┛", "┳")
        surface.column(x + 2, range(min(start, end), max(start, end)), "┃", "focus")
        surface.text(x, start, f"●━{corner}", "focus")
        surface.text(x, end, f"{head}━{junction}━", "focus")
