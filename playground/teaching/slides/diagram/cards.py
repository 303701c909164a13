"""Chooses what the card at the end of each lifeline says about its node's state.

A card has what the figure's steps have changed, what the narration mentions, and the fields that
the script chooses. Neighbours with equal cards share one.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from enum import IntEnum
from itertools import groupby
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.teaching.slides.diagram.record import Event, Step, find_operation
from playground.teaching.slides.diagram.summary import Focus, Page
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE, Wording, repeats
from playground.teaching.slides.prose import shorten
from playground.text.styled_text import Line, line, plain_text
from playground.views.node_rows import VariableRow
from playground.views.partitions import node_list
from playground.views.view import NodeView, event_text, node_view

MAX_ROW_WIDTH = 460

MAX_ROWS = 5
USUAL_ROWS = 2
"""The most rows on a card, and the most fields that are there only because they have changed."""

_BLANK = re.compile(r"none|\(0,none\)|\{\}|\(\)|0/\d+")
"""Values that say as little as an empty one, such as the ballot before any other, or no votes."""

VALUE_RANK = 2
STATUS_RANK = 3
"""A status matters more than a field with a value, and less than one that the script checks."""

WORD_LIMIT = 11
"""Rows that the narration does not need are left out, until the cards have this many words."""


class Need(IntEnum):
    """Why a card has a row. If there is no room for all, the first reasons win."""

    FAULT = 0
    NEWS = 1  # it has changed, and is mentioned or chosen
    ASKED = 2  # it is mentioned or chosen
    CHANGED = 3
    CONTEXT = 4
    PEER = 5  # an event has said it, but without it the node would seem to differ from another


class Row(NamedTuple):
    """A row of a card.

    topic  rows with the same stay or go together, so that cards can be compared
    field  the name and whole value of a field; a status has no name
    rank   that of its field
    """

    topic: str
    cells: Line
    need: Need
    is_new: bool = False
    field: tuple[str, str] | None = None
    rank: int = 0


class Card(NamedTuple):
    pids: Sequence[Pid]
    rows: Sequence[Row]

    @property
    def all_rows(self) -> list[Row]:
        """Its rows, below the names of its nodes if they are several."""
        names = shorten(line((node_list(self.pids), "title")), SIZE, MAX_ROW_WIDTH)
        return [Row("names", names, Need.FAULT), *self.rows] if self.pids[1:] else [*self.rows]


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
        self._has_violation = any(step.n in focus.violations for step in steps)
        self._named = page.beat.words.intersection(self._state.world.nodes)
        self._events: dict[Pid, list[Event]] = {pid: [] for pid in self._state.world.nodes}
        for event in (event for step in steps for event in step.events.values()):
            self._events.setdefault(event.pid, []).append(event)

    def list_cards(self, lanes: Sequence[Pid], gap: int) -> list[Card]:
        present = self._state.world.nodes
        rows = {pid: self._list_rows(pid) if pid in present else [] for pid in lanes}
        topics = {row.topic for own in rows.values() for row in own if row.need != Need.PEER}
        rows = {pid: [row for row in own if row.topic in topics] for pid, own in rows.items()}
        cards = _group(rows, gap)
        has_outputs = any(event.outputs for own in self._events.values() for event in own)
        if self._focus.view == "overview" and has_outputs and _count_words(cards) > WORD_LIMIT:
            return []  # the outputs tell the outcome, and half of a state might contradict them
        for topic in _list_optional(rows):
            if _count_words(cards) <= WORD_LIMIT:
                break
            for pid, own in rows.items():
                rows[pid] = [row for row in own if row.topic != topic or row.need <= Need.ASKED]
            cards = _group(rows, gap)
        return cards

    def _list_rows(self, pid: Pid) -> list[Row]:
        view = node_view(pid, self._before, self._state)
        fields = self._list_fields(view)
        if self._focus.view == "overview":  # in which outputs and faults have captions
            has_output = self._ends_with_output(view.role)
            if self._beat.fields is None:
                fields = [row for row in fields if row.rank >= VALUE_RANK and not has_output]
            rows = [row._replace(need=max(row.need, Need.CHANGED)) for row in fields if view.up]
        else:
            rows = [
                *self._list_faults(view),
                *self._list_status(view),
                *self._list_calls(view, fields),
            ]
            rows += fields
            rows += self._list_times(view) if self._beat.fields is None else ()
        paint = self._wording.hues.paint
        return [
            row._replace(
                cells=shorten(paint(row.cells), SIZE, MAX_ROW_WIDTH),
                is_new=row.is_new and self._focus.view == "step" and not self._is_still,
            )
            for row in rows
        ]

    def _ends_with_output(self, role: str) -> bool:
        """Check whether a node of a role has had an output since its last change of interest."""
        for events in self._events.values():
            telling = [e for e in events if e.outputs or self._wording.list_changes(e, None)]
            if telling and telling[-1].outputs and telling[-1].view.role == role:
                return True
        return False

    def _is_addressed(self, view: NodeView) -> bool:
        """Check whether the narration is about a node: by name, by role, or as one of all."""
        is_general = not self._named or any(map(self._beat.mentions, ("all", "each", "every")))
        return is_general or view.pid in self._named or self._beat.mentions(view.role)

    def _has_done(self, pid: Pid, action: str) -> bool:
        return any(event.action == action for event in self._events[pid])

    def _list_faults(self, view: NodeView) -> Iterator[Row]:
        if not view.up and not self._has_done(view.pid, "crash"):
            yield Row("down", line(("✗ down", "bad")), Need.FAULT)
        if view.corrupt:
            yield Row("traitor", line(("☠ traitor", "bad")), Need.FAULT)

    def _list_status(self, view: NodeView) -> Iterator[Row]:
        known = "", view.role, *view.full_role.split(), f"round {self._state.ticks}"
        parts = [part for part in view.status.split(SEPARATOR) if part.lower() not in known]
        if view.leads and not self._has_one_of_role(view):
            parts = view.status.split(SEPARATOR)
        is_named = any(self._beat.mentions(part.split()[0]) for part in parts)
        is_asked = is_named and self._is_addressed(view)
        # After the role, a status may have only the phase, which the messages show.
        is_phase = view.status.startswith(view.role + SEPARATOR) and not view.leads
        if is_phase and not any(map(str.isdigit, view.status)):
            parts = [view.status] if is_asked and self._beat.fields is None else []
        if view.status_changed:
            need = Need.NEWS if is_asked or view.leads else Need.CHANGED
        elif view.leads or is_asked:
            need = Need.ASKED if view.leads else Need.CONTEXT
        else:
            return
        if parts:
            cells = line((SEPARATOR.join(parts), "strong"))
            yield Row("status", cells, need, view.status_changed, ("", view.status), STATUS_RANK)

    def _has_one_of_role(self, view: NodeView) -> bool:
        return sum(type(node) is type(view.node) for node in self._state.world.nodes.values()) == 1

    def _list_calls(self, view: NodeView, fields: Sequence[Row]) -> Iterator[Row]:
        """Yield an open operation or the last output, unless it stands beside its event."""
        operation = find_operation(view.pid, self._state)
        output = view.since or view.decision
        if operation is not None:
            if not self._has_done(view.pid, "ask"):
                yield Row("called", line(("called: ", "dim"), event_text(operation)), Need.CONTEXT)
        elif (
            output
            and self._beat.fields != []
            and not any(event.outputs for event in self._events[view.pid])
        ):
            is_field = any(row.field and _is_akin(output, row.field[0]) for row in fields)
            yield from () if is_field else self._recall_output(view, output)

    def _recall_output(self, view: NodeView, output: str) -> Iterator[Row]:
        """An old output may no longer be true of its node, so it needs a good reason to show."""
        kind, *values = output.split()
        [cells] = self._wording.describe_output(output, 1)
        has_value = not values or any(map(self._beat.mentions, values))
        is_addressed = self._is_addressed(view) and view.up and not view.corrupt
        if self._has_violation or (is_addressed and has_value and self._beat.mentions(kind)):
            yield Row("output", cells, Need.ASKED)
        elif is_addressed and self._is_still and values and has_value:
            yield Row("output", cells, Need.CONTEXT)

    def _list_times(self, view: NodeView) -> Iterator[Row]:
        if not self._is_addressed(view):
            return
        if view.clock and (self._beat.mentions("clock") or view.drifts):
            yield Row("clock", line((view.clock, "dim")), Need.ASKED)
        for timer in view.timers:
            if not self._beat.words.isdisjoint((timer.text.split()[0], "timer")):
                yield Row("timer", line(("timer: ", "dim"), timer.text), Need.CONTEXT)

    def _list_fields(self, view: NodeView) -> list[Row]:
        chosen = self._beat.fields
        candidates = view.rows if chosen is None else self._wording.choose_rows(view, chosen)
        recoveries = (event for event in self._events[view.pid] if event.action == "recover")
        lost = {row.name for event in recoveries for row in event.view.rows if row.was is not None}
        needs: dict[str, Need] = {}
        for row in sorted(candidates, key=lambda row: -self._wording.rank(view, row)):
            is_new = row.was is not None or row.name in lost
            need = self._find_need(view, row, is_new)
            if need is None:
                continue
            count = sum(each != Need.PEER for each in needs.values())
            if need <= Need.ASKED or count < USUAL_ROWS:
                needs[row.name] = need
        return [
            Row(
                f"field {row.name}",
                self._wording.format_row(row, "dim", MAX_ROW_WIDTH),
                needs[row.name],
                row.was is not None or row.name in lost,
                (row.name, row.now),
                self._wording.rank(view, row),
            )
            for row in candidates
            if row.name in needs
        ]

    def _find_need(self, view: NodeView, row: VariableRow, is_new: bool) -> Need | None:
        """Return why a card has a field, or None."""
        is_asked = self._beat.fields is not None or self._is_mentioned(view, row)
        if row.is_empty or _BLANK.fullmatch(row.now):
            is_named = self._beat.fields is not None or row.name in self._beat.words
            return Need.NEWS if is_new and self._is_loss(view, is_named and row.is_empty) else None
        is_round = row.name == "round" and self._state.ticks  # which a vertical line names
        if self._is_output(view, row) or (is_round and self._beat.fields is None):
            return None
        if is_asked:
            return Need.NEWS if is_new else Need.ASKED
        if self._wording.is_told(view, row, self._events[view.pid], self._state):
            return Need.PEER
        return self._find_optional_need(view, row, is_new)

    def _find_optional_need(self, view: NodeView, row: VariableRow, is_new: bool) -> Need | None:
        if self._beat.mentions(row.name):  # of another node, with which it may be compared
            return Need.CHANGED if is_new else Need.CONTEXT
        if not self._wording.is_telling(view, row):
            return None
        if is_new and view.up:
            return Need.CHANGED
        is_subject = view.pid in self._named or (self._is_still and self._is_addressed(view))
        return Need.CONTEXT if is_subject and self._wording.rank(view, row) >= VALUE_RANK else None

    def _is_loss(self, view: NodeView, is_asked: bool) -> bool:
        """Check whether it is news that a field has been emptied. After an output, it is not."""
        has_output = any(event.outputs for event in self._events[view.pid])
        is_loss = self._has_done(view.pid, "recover") or (is_asked and not has_output)
        return is_loss and self._focus.view == "step"

    def _is_output(self, view: NodeView, row: VariableRow) -> bool:
        """Check whether a field is an output in other words, as "decision: A" is "Decided A"."""
        outputs = (output for event in self._events[view.pid] for output in event.outputs)
        return repeats(row, (output for output in outputs if _is_akin(output, row.name)))

    def _is_mentioned(self, view: NodeView, row: VariableRow) -> bool:
        return self._beat.mentions(row.name) and self._is_addressed(view)


def _is_akin(output: str, field: str) -> bool:
    return output.lower()[:4] == field[:4]


def _group(rows: Mapping[Pid, Sequence[Row]], gap: int) -> list[Card]:
    """Give neighbours with equal rows one card, where that is worth a row for their names."""
    cards = []
    for _, group in groupby(rows, lambda pid: [(row.cells, row.is_new) for row in rows[pid]]):
        pids = [*group]
        shared = rows[pids[0]]
        if (len(pids) - 1) * sum(map(_count_row_words, shared)) > 3:
            kept = _keep_needed(shared, gap * len(pids) - ROW_HEIGHT)
            cards.append(Card(pids, kept))
        elif shared:
            cards += [Card([pid], _keep_needed(rows[pid], gap)) for pid in pids]
    return cards


def _list_optional(rows: Mapping[Pid, Sequence[Row]]) -> list[str]:
    """Return the topics that may go, the least needed first. The best change always stays."""
    every = [row for own in rows.values() for row in own]
    optional = sorted((r for r in every if r.need > Need.ASKED), key=lambda r: (r.need, -r.rank))
    topics = [*dict.fromkeys(row.topic for row in optional)]
    has_news = any(row.need == Need.NEWS and row.topic != "status" for row in every)
    return topics[::-1] if has_news else topics[:0:-1]


def _count_row_words(row: Row) -> int:
    return len(plain_text(row.cells).split())


def _count_words(cards: Sequence[Card]) -> int:
    return sum(_count_row_words(row) for card in cards for row in card.all_rows)


def _keep_needed(rows: Sequence[Row], height: int) -> list[Row]:
    """Return the rows that are needed most and fit into a height, in their order."""
    most = min(max((height - 8) // ROW_HEIGHT, 1), MAX_ROWS)
    kept = sorted(rows, key=lambda row: (row.need, -row.rank))[:most]
    return [row for row in rows if row in kept]
