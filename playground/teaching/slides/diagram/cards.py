"""The two ends of a lifeline: the node's name, and a card with what matters of its state.

A card has what the figure's steps have changed, what the narration mentions, and the fields that
the script chooses. Neighbours with equal cards share one.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from enum import IntEnum
from itertools import groupby
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.teaching.slides.diagram.record import Event, Step, find_operation
from playground.teaching.slides.diagram.summary import Focus, Page, list_words
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE, Wording
from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.node_rows import VariableRow
from playground.views.partitions import node_list
from playground.views.view import NodeView, event_text, node_view

MAX_ROW_WIDTH, CARD_PADDING = 420, 16

MAX_ROWS, USUAL_ROWS = 5, 2
"""The most rows on a card, and the most fields that are there only because they have changed."""

NAME_SIZE, MAX_NAME_WIDTH = 34, 230


class Need(IntEnum):
    """Why a card has a row. If there is no room for all, the first reasons win."""

    FAULT = 0
    NEWS = 1  # it has changed, and is mentioned or chosen
    ASKED = 2  # it is mentioned or chosen
    CHANGED = 3
    CONTEXT = 4


class Row(NamedTuple):
    """A row of a card. `field` is its name and whole value; that of a status has no name."""

    cells: Line
    need: Need
    is_new: bool = False
    field: tuple[str, str] | None = None


class Card(NamedTuple):
    pids: Sequence[Pid]
    rows: Sequence[Row]


# ---- names


def list_names(views: Sequence[NodeView], has_roles: bool) -> dict[Pid, list[Line]]:
    """Return each node's name, and below it the role, where that differs from the one above."""
    names = {}
    has_roles = has_roles and len({view.role for view in views}) > 1
    for role, group in groupby(views, lambda view: view.role):
        for n, view in enumerate(group):
            names[view.pid] = [_shorten_name(make_visible(view.pid))]
            if has_roles and not n and role != view.pid.rstrip("0123456789"):
                names[view.pid].append(shorten(line((role, "dim")), SIZE, MAX_NAME_WIDTH))
    return names


def _shorten_name(name: str) -> Line:
    end = line((name[-4:], "title"))  # which often tells the nodes apart
    room = MAX_NAME_WIDTH - measure(end, NAME_SIZE)
    return *shorten(line((name[:-4], "title")), NAME_SIZE, room), *end


def measure_names(names: Mapping[Pid, Sequence[Line]]) -> float:
    sized = (pair for rows in names.values() for pair in zip(rows, (NAME_SIZE, SIZE), strict=False))
    return max(measure(*pair) for pair in sized)


def draw_name(rows: Sequence[Line], x: int, y: int, gap: int) -> Iterator[Text]:
    name, *role = rows
    yield Text(x, y + (2 if role else 11), NAME_SIZE if gap > 40 else SIZE, name)
    yield from (Text(x, y + 38, SIZE, cells) for cells in role)


# ---- what cards say


class CardWriter:
    """Chooses the rows of the cards after some steps. `before` is the state before them."""

    def __init__(
        self, steps: Sequence[Step], before: State, page: Page, focus: Focus, wording: Wording
    ) -> None:
        self._before = before
        self._state = steps[-1].state
        self._beat = page.beat
        self._focus = focus
        self._wording = wording
        self._is_still = page.is_still or not self._state.step
        self._has_violation = any(step.violates and step.n <= focus.judged for step in steps)
        self._named = page.beat.words.intersection(self._state.world.nodes)
        self._events: dict[Pid, list[Event]] = {pid: [] for pid in self._state.world.nodes}
        for event in (event for step in steps for event in step.events.values()):
            self._events.setdefault(event.pid, []).append(event)

    def list_cards(self, lanes: Sequence[Pid], gap: int) -> list[Card]:
        present = self._state.world.nodes
        rows = {pid: self._list_rows(pid) if pid in present else [] for pid in lanes}
        cards = []
        for _, group in groupby(lanes, lambda pid: [(r.cells, r.is_new) for r in rows[pid]]):
            pids = [*group]
            shared = rows[pids[0]]
            if (len(pids) - 1) * len(shared) > 1:  # so the row of their names is worth it
                names = shorten(line((node_list(pids), "title")), SIZE, MAX_ROW_WIDTH)
                kept = _keep_needed(shared, gap * len(pids) - ROW_HEIGHT)
                cards.append(Card(pids, [Row(names, Need.FAULT), *kept]))
            elif shared:
                cards += [Card([pid], _keep_needed(rows[pid], gap)) for pid in pids]
        return cards

    def _list_rows(self, pid: Pid) -> list[Row]:
        view = node_view(pid, self._before, self._state)
        fields = self._list_fields(view)
        if self._focus.view == "overview":  # in which outputs and faults have captions
            has_output = any(event.outputs for event in self._events[pid])
            rows = [] if has_output or not view.up else _keep_needed(fields, 3 * ROW_HEIGHT)
        else:
            rows = [*self._list_faults(view), *self._list_status(view), *self._list_calls(view)]
            rows += [*fields, *self._list_times(view)]
        paint = self._wording.hues.paint
        return [
            row._replace(
                cells=shorten(paint(row.cells), SIZE, MAX_ROW_WIDTH),
                is_new=row.is_new and self._focus.view == "step",
            )
            for row in rows
        ]

    def _is_addressed(self, view: NodeView) -> bool:
        """Check whether the narration is about a node: by name, by role, or as one of all."""
        is_general = not self._named or any(map(self._beat.mentions, ("all", "each", "every")))
        return is_general or view.pid in self._named or self._beat.mentions(view.role)

    def _has_done(self, pid: Pid, action: str) -> bool:
        return any(event.action == action for event in self._events[pid])

    def _list_faults(self, view: NodeView) -> Iterator[Row]:
        if not view.up and not self._has_done(view.pid, "crash"):
            yield Row(line(("✗ down", "bad")), Need.FAULT)
        if view.corrupt:
            yield Row(line(("☠ traitor", "bad")), Need.FAULT)

    def _list_status(self, view: NodeView) -> Iterator[Row]:
        known = "", view.role, *view.full_role.split(), f"round {self._state.ticks}"
        parts = [part for part in view.status.split(SEPARATOR) if part not in known]
        is_named = any(self._beat.mentions(part.split()[0]) for part in parts)
        is_asked = is_named and self._is_addressed(view)
        # After the role, a status has only the phase, which the messages show.
        is_phase = view.status.startswith(view.role + SEPARATOR) and not view.leads
        if is_phase and self._beat.fields is not None and not any(map(str.isdigit, view.status)):
            return
        if parts and (view.leads or view.status_changed or is_asked):
            need = Need.NEWS if view.status_changed and (is_asked or view.leads) else Need.CHANGED
            cells = line((SEPARATOR.join(parts), "strong"))
            yield Row(cells, need, view.status_changed, ("", view.status))

    def _list_calls(self, view: NodeView) -> Iterator[Row]:
        """Yield an open operation or the last output, unless it stands beside its event."""
        operation = find_operation(view.pid, self._state)
        output = view.since or view.decision
        if operation is not None:
            if not self._has_done(view.pid, "ask"):
                yield Row(line(("called: ", "dim"), event_text(operation)), Need.CONTEXT)
        elif output and not any(event.outputs for event in self._events[view.pid]):
            is_named = any(map(self._beat.mentions, output.split())) and self._is_addressed(view)
            if is_named or self._has_violation or view.pid in self._named:
                yield Row(line((f"→ {output}", "good")), Need.ASKED)

    def _list_times(self, view: NodeView) -> Iterator[Row]:
        if not self._is_addressed(view):
            return
        if view.clock and (self._beat.mentions("clock") or view.drifts):
            yield Row(line((view.clock, "dim")), Need.ASKED)
        for timer in view.timers:
            if not self._beat.words.isdisjoint((timer.text.split()[0], "timer")):
                yield Row(line(("timer: ", "dim"), timer.text), Need.CONTEXT)

    def _list_fields(self, view: NodeView) -> list[Row]:
        chosen = self._beat.fields
        candidates = view.rows if chosen is None else self._wording.choose_rows(view, chosen)
        recoveries = (event for event in self._events[view.pid] if event.action == "recover")
        lost = {row.name for event in recoveries for row in event.view.rows if row.was is not None}
        needs: dict[str, Need] = {}
        for row in sorted(candidates, key=lambda row: -self._wording.rank(view, row)):
            is_new = row.was is not None or row.name in lost
            need = self._find_need(view, row, is_new)
            if need is not None and (need <= Need.ASKED or len(needs) < USUAL_ROWS):
                needs[row.name] = need
        return [
            Row(
                self._wording.format_row(row, "dim", MAX_ROW_WIDTH),
                needs[row.name],
                row.was is not None or row.name in lost,
                (row.name, row.now),
            )
            for row in candidates
            if row.name in needs
        ]

    def _find_need(self, view: NodeView, row: VariableRow, is_new: bool) -> Need | None:
        """Return why a card has a field, or None. An empty one shows only as a loss."""
        is_asked = self._beat.fields is not None or self._is_mentioned(view, row)
        if row.is_empty:
            is_loss = is_new and (is_asked or self._has_done(view.pid, "recover"))
            return Need.NEWS if is_loss and self._focus.view == "step" else None
        if is_asked:
            return Need.NEWS if is_new else Need.ASKED
        if self._wording.is_told(view, row, self._events[view.pid], self._state):
            return None
        if is_new and view.up:
            return Need.CHANGED
        is_subject = view.pid in self._named or (self._is_still and self._is_addressed(view))
        return Need.CONTEXT if is_subject and self._wording.rank(view, row) >= 2 else None

    def _is_mentioned(self, view: NodeView, row: VariableRow) -> bool:
        if self._beat.mentions(row.name):
            return self._is_addressed(view)
        values = (word for word in list_words(row.now) if self._wording.hues.find(word))
        is_held = view.pid in self._named and not self._beat.words.isdisjoint(values)
        return is_held and not self._wording.is_told(view, row, self._events[view.pid], self._state)


def _keep_needed(rows: Sequence[Row], height: int) -> list[Row]:
    """Return the rows that are needed most and fit into a height, in their order."""
    most = min(max((height - 8) // ROW_HEIGHT, 1), MAX_ROWS)
    kept = sorted(rows, key=lambda row: row.need)[:most]
    return [row for row in rows if row in kept]


# ---- drawing cards


def measure_cards(cards: Sequence[Card]) -> int:
    widths = [measure(row.cells, SIZE) for card in cards for row in card.rows]
    return round(max(widths)) + 2 * CARD_PADDING if widths else 0


def draw_cards(
    cards: Sequence[Card], ys: Mapping[Pid, int], x: int, top: int, bottom: int
) -> Iterator[Element]:
    """Draw each card at the end of its lifelines, or higher if it would reach beyond `bottom`."""
    width = measure_cards(cards)
    for card in reversed(cards):
        first = ys[card.pids[0]]
        last = ys[card.pids[-1]]
        text_height = ROW_HEIGHT * len(card.rows)
        height = max(text_height, last - first + ROW_HEIGHT)
        y = max(min((first + last - height) // 2, bottom - height - 2), top + 2)
        bottom = y + 2
        yield Shape("card", trace_box(x, y - 1, width, height + 2), fill="card")
        y += (height - text_height) // 2
        for row in card.rows:
            if row.is_new:
                yield Shape("changed", trace_box(x, y + 3, 7, ROW_HEIGHT - 6, 0), fill="now")
            yield Text(x + CARD_PADDING, y + SIZE - 3, SIZE, row.cells)
            y += ROW_HEIGHT
