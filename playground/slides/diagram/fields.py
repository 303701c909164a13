"""Finds the fields of each role that matter in a run, so that a figure can leave out the others.

A field is a row of a node's card. If it ever changes, it gets points for each sign that the lesson
is about it, and their sum is its rank. It is notable if its rank is at least `VALUE_POINTS`, or if
no field of its role ranks higher. So a role whose fields change always has a notable one.

A card's rows may show a role's variables under other names, so a script that checks the variable
`n` may be about the row "ballot". That row then gets points as its proxy.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Sequence

from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.slides.diagram.events import NodeEvent, RunStep, find_operation
from playground.slides.label_text import is_zero_tally, repeats
from playground.views.event_text import event_text
from playground.views.hues import Hues
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView

EXPECTED_POINTS = 4  # the script checks the field
VALUE_POINTS = 2  # it holds a proposed value, or lists the vector clocks of such values
PROXY_POINTS = 2  # it stands for a variable that the script checks, as "ballot" may for `n`
NARRATED_POINTS = 1  # its name is in the narration, which may be by chance

MIN_PROXY_SHARE = 0.25
"""A row stands for a variable if it changes only with it, and in over this share of its changes."""

VECTOR_CLOCK = re.compile(r"\{(\w+:\d+,?)+\}")

Field = tuple[str, str]
"""A role, and the name of a row or a variable."""


class FieldRanks:
    """The rank of each field in a run.

    `views` are all views of its nodes, `expected` the names that its script checks, and `narrated`
    the words of its narration. A row whose `was` is not None has just changed.
    """

    def __init__(
        self,
        steps: Sequence[RunStep],
        views: Sequence[NodeView],
        hues: Hues,
        expected: Collection[str],
        narrated: Collection[str],
    ) -> None:
        self._ranks = _rank_fields(steps, hues, expected, narrated)
        self._notable_ranks: dict[str, int] = defaultdict(int)  # the least, by role
        for (role, _), rank in self._ranks.items():
            self._notable_ranks[role] = max(self._notable_ranks[role], min(rank, VALUE_POINTS))
        self._card_rows = {row.name for view in views for row in view.rows}

    def rank(self, view: NodeView, row: VariableRow) -> int:
        return self._ranks.get((view.role, row.name), 0)

    def is_notable(self, view: NodeView, row: VariableRow) -> bool:
        return self.rank(view, row) >= self._notable_ranks[view.role]

    def list_changes(self, event: NodeEvent, chosen: Sequence[str] | None) -> list[VariableRow]:
        """Return the `chosen` fields that an event changes, or else the notable ones by rank."""
        view = event.view
        if not view.up:
            return []
        if chosen is not None:
            changed = _keep_changed(self.choose_rows(view, chosen))
            return [row for row in changed if not is_zero_tally(row)]
        if event.verb is StepVerb.ASK and event.mode == "waits":
            return []  # a client's fields only repeat its request
        captions = [event.cause, *event.outputs]
        notable = [row for row in _keep_changed(view.rows) if self.is_notable(view, row)]
        news = [row for row in notable if not repeats(row, captions)]
        return sorted(news, key=lambda row: -self.rank(view, row))

    def choose_rows(self, view: NodeView, names: Sequence[str]) -> list[VariableRow]:
        """Return a node's rows with these names. A name that no card has is that of a variable."""
        rows = {row.name: row for row in view.rows}
        if not self._card_rows.issuperset(names):
            rows |= {row.name: row for row in view.extra_rows if row.name not in self._card_rows}
        return [rows[name] for name in names if name in rows]


def repeats_events(
    view: NodeView, row: VariableRow, events: Sequence[NodeEvent], now: State
) -> bool:
    """Check whether a field only repeats the captions of its node's events, or its open request."""
    captions = [text for event in events for text in (event.cause, *event.outputs)]
    if (operation := find_operation(view.pid, now)) is not None:
        captions.append(event_text(operation))
    return repeats(row, captions)


def _keep_changed(rows: Sequence[VariableRow]) -> list[VariableRow]:
    return [row for row in rows if row.was is not None]


def _rank_fields(
    steps: Sequence[RunStep], hues: Hues, expected: Collection[str], narrated: Collection[str]
) -> dict[Field, int]:
    changes, with_values = _find_row_changes(steps, hues)
    variable_changes = _find_variable_changes(steps, expected)
    without_row = [events for field, events in variable_changes.items() if field not in changes]
    ranks = dict.fromkeys(changes, 0)
    for field, events in changes.items():
        _, name = field
        if name in expected:
            ranks[field] += EXPECTED_POINTS
        if field in with_values:
            ranks[field] += VALUE_POINTS
        if name in narrated:
            ranks[field] += NARRATED_POINTS
        if any(_is_proxy(events, of_variable) for of_variable in without_row):
            ranks[field] += PROXY_POINTS
    return ranks


def _is_proxy(of_row: set[NodeEvent], of_variable: set[NodeEvent]) -> bool:
    """Check whether a row stands for a variable, given the events that change each."""
    return of_row <= of_variable and len(of_row) > MIN_PROXY_SHARE * len(of_variable)


def _find_row_changes(
    steps: Sequence[RunStep], hues: Hues
) -> tuple[dict[Field, set[NodeEvent]], set[Field]]:
    """Return the events that change each row, and the rows that come to hold a proposed value."""
    changes: dict[Field, set[NodeEvent]] = defaultdict(set)
    with_values: set[Field] = set()
    for step in steps:
        for event in step.events.values():
            for row in _keep_changed(event.view.rows):
                field = event.view.role, row.name
                changes[field].add(event)
                items = row.listing.items if row.listing else ()
                has_clock = any(map(VECTOR_CLOCK.fullmatch, items))
                if has_clock or hues.find(row.now):  # a value or a ballot that the run colours
                    with_values.add(field)
    return changes, with_values


def _find_variable_changes(
    steps: Sequence[RunStep], names: Collection[str]
) -> dict[Field, set[NodeEvent]]:
    """Return the events that change each of some variables, unless a new status shows that."""
    changes: dict[Field, set[NodeEvent]] = defaultdict(set)
    for step in steps:
        for change in step.record.changes if step.record else ():
            event = step.events[change.pid]
            if change.field in names and not event.status:
                changes[event.view.role, change.field].add(event)
    return changes
