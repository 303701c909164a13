"""Lists the rows that a node's card could have after some steps, each with the reason for it.

In a slide's diagram, a card stands at the right end of a node's lifeline, and shows a little of the
node's state, in rows such as "✗ down", "LEADER · term 2" or "accepted: A". A row is worth having if
the steps have changed it, if the narration mentions it, or if the script chooses it with its key
`fields`. It is left out if a caption in the figure already says the same. `cards` then drops rows
by their `Need`, until the rest fit.

`fields` ranks the fields by how much they matter in this run.
"""

from collections.abc import Collection, Iterator, Sequence
from enum import IntEnum
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.slides.diagram.events import NodeEvent, RunStep, find_operation
from playground.slides.diagram.fields import VALUE_POINTS, repeats_events
from playground.slides.diagram.summary import DiagramPage, Focus
from playground.slides.diagram.wording import SIZE, Wording
from playground.slides.label_text import is_blank, repeats
from playground.slides.prose import shorten
from playground.text.styled_text import Line, line
from playground.views.event_text import event_text
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView, node_view

MAX_ROW_WIDTH = 460

USUAL_FIELDS = 2
"""A card that has so many fields gets further ones only if they are mentioned or chosen."""

STATUS_RANK = VALUE_POINTS + 1
"""A status ranks above a field that only holds a proposed value, below one that a script checks."""

STEM_LETTERS = 4
"""A field and an output with so many equal first letters mean the same: "decision", "Decided"."""


class Need(IntEnum):
    """Why a card has a row. If there is no room for all, the first reasons win.

    The comments give the rule for a field. Other rows get the need that matches their importance:
    a leader's status, for example, counts as asked for even if nothing mentions it.
    """

    FAULT = 0  # the node is down, or a traitor
    NEWS = 1  # it has changed, and is mentioned or chosen; or a crash has lost its value
    ASKED = 2  # it is mentioned or chosen
    CHANGED = 3  # it has changed
    CONTEXT = 4  # it only helps to follow the narration
    PEER = 5  # a caption says it already; it stays only if another node's card has the row too


class CardLine(NamedTuple):
    """A row of a card.

    topic   rows with one topic stay or go together on all cards, so that these can be compared
    is_new  it is marked as just changed
    field   the field that it shows, if any, with its `rank`
    status  the whole status of which it shows a part, if any
    """

    topic: str
    cells: Line
    need: Need
    is_new: bool = False
    field: VariableRow | None = None
    rank: int = 0
    status: str | None = None


class RowChooser:
    """Chooses the rows of the cards after some steps. `before` is the state before them.

    A `view` is a node after the steps, as its pane on the screen shows it. It `leads` if it
    considers itself leader. A rank of VALUE_POINTS is that of a field that holds a proposed value.
    """

    def __init__(
        self,
        steps: Sequence[RunStep],
        before: State,
        page: DiagramPage,
        focus: Focus,
        wording: Wording,
    ) -> None:
        self._before = before
        self._state = steps[-1].state
        self._beat = page.beat
        self._focus = focus
        self._wording = wording
        self._fields = wording.fields
        # The slide takes no step: its narration is about earlier ones, or about the start.
        self._only_comments = page.is_still or not self._state.step
        self._has_violation = any(step.n in focus.violations for step in steps)
        self._named_nodes = page.beat.words.intersection(self._state.world.nodes)
        self._events: dict[Pid, list[NodeEvent]] = {pid: [] for pid in self._state.world.nodes}
        for step in steps:
            for event in step.events.values():
                self._events.setdefault(event.pid, []).append(event)

    def list_rows(self, pid: Pid) -> list[CardLine]:
        if pid not in self._state.world.nodes:  # it joins later
            return []
        view = node_view(pid, self._before, self._state)
        is_overview = self._focus.view == "overview"
        rows = self._list_overview_rows(view) if is_overview else self._list_step_rows(view)
        marks_changes = self._focus.view == "step" and not self._only_comments
        return [
            row._replace(
                cells=shorten(self._wording.hues.paint(row.cells), SIZE, MAX_ROW_WIDTH),
                is_new=row.is_new and marks_changes,
            )
            for row in rows
        ]

    def _list_step_rows(self, view: NodeView) -> list[CardLine]:
        fields = self._list_fields(view)
        rows = [
            *self._list_faults(view),
            *self._list_status(view),
            *self._list_request_or_output(view, fields),
            *fields,
        ]
        if self._beat.fields is None:
            rows += self._list_clock_and_timers(view)
        return rows

    def _list_overview_rows(self, view: NodeView) -> list[CardLine]:
        """Return only fields, all optional, since outputs and faults have captions in an overview.

        Unless the script chooses them, only those of high rank count. A role whose last news is an
        output gets none, because that output already tells its result.
        """
        if not view.up:
            return []
        fields = self._list_fields(view)
        if self._beat.fields is None:
            if self._ends_with_output(view.role):
                return []
            fields = [row for row in fields if row.rank >= VALUE_POINTS]
        # A greater need is a weaker reason, so none of these rows is stronger than CHANGED.
        return [row._replace(need=max(row.need, Need.CHANGED)) for row in fields]

    def _ends_with_output(self, role: str) -> bool:
        """Check whether some node of a role has had an output since its last change of interest."""
        for events in self._events.values():
            news = [e for e in events if e.outputs or self._fields.list_changes(e, chosen=None)]
            if news and news[-1].outputs and news[-1].view.role == role:
                return True
        return False

    def _is_narration_about(self, view: NodeView) -> bool:
        """Check whether the narration is about a node: by name, by role, or as one of all."""
        quantifiers = "all", "each", "every"
        is_general = not self._named_nodes or any(map(self._beat.mentions, quantifiers))
        return is_general or view.pid in self._named_nodes or self._beat.mentions(view.role)

    def _figure_has_step(self, pid: Pid, verb: StepVerb) -> bool:
        return any(event.verb is verb for event in self._events[pid])

    def _figure_has_output(self, pid: Pid) -> bool:
        return any(event.outputs for event in self._events[pid])

    def _list_faults(self, view: NodeView) -> Iterator[CardLine]:
        """Yield a row for a traitor, and for a node whose crash is earlier than the figure."""
        if not view.up and not self._figure_has_step(view.pid, StepVerb.CRASH):
            yield CardLine("down", line(("✗ down", "bad")), Need.FAULT)
        if view.corrupt:
            yield CardLine("traitor", line(("☠ traitor", "bad")), Need.FAULT)

    def _list_status(self, view: NodeView) -> Iterator[CardLine]:
        """Yield the row for a status such as "LEADER · term 2", if there is a need for it."""
        parts = self._list_status_parts(view)
        first_words = (part.split()[0] for part in parts)  # such as "LEADER" and "term"
        is_named = any(map(self._beat.mentions, first_words))
        is_asked = is_named and self._is_narration_about(view)
        if _is_phase(view):  # the arrows show a phase too, so it needs the narration's mention
            parts = [view.status] if is_asked and self._beat.fields is None else []
        need = _find_status_need(view, is_asked)
        if parts and need is not None:
            cells = line((SEPARATOR.join(parts), "strong"))
            is_new = view.status_changed
            yield CardLine("status", cells, need, is_new, rank=STATUS_RANK, status=view.status)

    def _list_status_parts(self, view: NodeView) -> list[str]:
        """Return the parts of a status, without the role and the round, which the figure shows.

        A leader keeps all parts if other nodes have its class, since its title then sets it apart.
        """
        parts = view.status.split(SEPARATOR)
        if view.leads and self._shares_class(view):
            return parts
        evident = "", view.role, *view.full_role.split(), f"round {self._state.ticks}"
        return [part for part in parts if part.lower() not in evident]

    def _shares_class(self, view: NodeView) -> bool:
        others = (node for pid, node in self._state.world.nodes.items() if pid != view.pid)
        return any(type(node) is type(view.node) for node in others)

    def _list_request_or_output(
        self, view: NodeView, fields: Sequence[CardLine]
    ) -> Iterator[CardLine]:
        """Yield a client's open request, or else a node's last output.

        Neither is needed if the figure has its event, whose caption shows it. Nor is "Decided A" if
        one of the `fields` is `decision`.
        """
        operation = find_operation(view.pid, self._state)
        if operation is not None:
            if not self._figure_has_step(view.pid, StepVerb.ASK):
                yield CardLine(
                    "called", line(("called: ", "dim"), event_text(operation)), Need.CONTEXT
                )
            return
        output = view.since or view.decision  # `since` is an output after the last decision
        wants_no_state = self._beat.fields == []  # the script has chosen to show no field
        if not output or wants_no_state or self._figure_has_output(view.pid):
            return
        if not any(row.field and _has_same_stem(output, row.field.name) for row in fields):
            yield from self._recall_output(view, output)

    def _recall_output(self, view: NodeView, output: str) -> Iterator[CardLine]:
        """Yield a row for an output from before the figure, such as "Decided A".

        It may no longer be true of its node, so it shows only at a violation, or if the narration
        says both "decided" and "A". On a slide that takes no step, "A" alone makes it context.
        """
        kind, *values = output.split()
        [cells] = self._wording.describe_output(output, 1)
        names_value = any(map(self._beat.mentions, values))
        names_output = self._beat.mentions(kind) and (names_value or not values)
        is_correct = view.up and not view.corrupt
        is_subject = self._is_narration_about(view) and is_correct
        if self._has_violation or (is_subject and names_output):
            yield CardLine("output", cells, Need.ASKED)
        elif is_subject and self._only_comments and names_value:
            yield CardLine("output", cells, Need.CONTEXT)

    def _list_clock_and_timers(self, view: NodeView) -> Iterator[CardLine]:
        """Yield a narrated node's clock if it drifts or is mentioned, and its mentioned timers."""
        if not self._is_narration_about(view):
            return
        if view.clock and (self._beat.mentions("clock") or view.drifts):
            yield CardLine("clock", line((view.clock, "dim")), Need.ASKED)
        for timer in view.timers:
            kind = type(timer.fire.timer.bare).__name__
            if kind in self._beat.words or "timer" in self._beat.words:
                yield CardLine("timer", line(("timer: ", "dim"), timer.text), Need.CONTEXT)

    def _list_fields(self, view: NodeView) -> list[CardLine]:
        """Return the fields that have a need, in the order of the node's pane or of the script."""
        chosen = self._beat.fields
        candidates = view.rows if chosen is None else self._fields.choose_rows(view, chosen)
        changed = self._find_changed(view, candidates)
        needs = self._choose_fields(view, candidates, changed)
        return [
            CardLine(
                topic=f"field {row.name}",
                cells=self._wording.format_row(row, "dim", MAX_ROW_WIDTH),
                need=needs[row.name],
                is_new=row.name in changed,
                field=row,
                rank=self._fields.rank(view, row),
            )
            for row in candidates
            if row.name in needs
        ]

    def _find_changed(self, view: NodeView, candidates: Sequence[VariableRow]) -> set[str]:
        """Return the fields that the steps have changed, or that a recovery shows to be lost."""
        rows = [*candidates]
        for event in self._events[view.pid]:
            if event.verb is StepVerb.RECOVER:
                rows += event.view.rows
        return {row.name for row in rows if row.was is not None}  # `was` is the replaced value

    def _choose_fields(
        self, view: NodeView, candidates: Sequence[VariableRow], changed: Collection[str]
    ) -> dict[str, Need]:
        """Return the need of each field to show, by name.

        Fields are taken by rank. Beyond `USUAL_FIELDS`, only those with the need NEWS or ASKED are.
        A PEER row does not count towards that limit, since it may not stay.
        """
        needs: dict[str, Need] = {}
        for row in sorted(candidates, key=lambda row: -self._fields.rank(view, row)):
            need = self._find_field_need(view, row, is_new=row.name in changed)
            taken = sum(1 for each in needs.values() if each != Need.PEER)
            if need is not None and (need <= Need.ASKED or taken < USUAL_FIELDS):
                needs[row.name] = need
        return needs

    def _find_field_need(self, view: NodeView, row: VariableRow, is_new: bool) -> Need | None:
        """Return why a card has a field, or None."""
        if is_blank(row):
            return Need.NEWS if is_new and self._is_notably_emptied(view, row) else None
        is_chosen = self._beat.fields is not None
        is_round = row.name == "round" and self._state.ticks  # the figure labels each round
        if self._repeats_output(view, row) or (is_round and not is_chosen):
            return None
        if is_chosen or self._is_field_mentioned(view, row):
            return Need.NEWS if is_new else Need.ASKED
        if repeats_events(view, row, self._events[view.pid], self._state):
            return Need.PEER
        return self._find_unasked_field_need(view, row, is_new)

    def _find_unasked_field_need(
        self, view: NodeView, row: VariableRow, is_new: bool
    ) -> Need | None:
        """Return why a card has a field that is neither chosen nor mentioned for its node."""
        if self._beat.mentions(row.name):  # for another node, so the reader may compare the two
            return Need.CHANGED if is_new else Need.CONTEXT
        if not self._fields.is_notable(view, row):  # it ranks too low among its role's fields
            return None
        if is_new and view.up:
            return Need.CHANGED
        # An unchanged field is context only if it ranks high, and its node is talked about. Words
        # about a role or about all nodes count only on a slide that has no steps to show.
        is_named = view.pid in self._named_nodes
        is_subject = is_named or (self._only_comments and self._is_narration_about(view))
        return Need.CONTEXT if is_subject and self._fields.rank(view, row) >= VALUE_POINTS else None

    def _is_notably_emptied(self, view: NodeView, row: VariableRow) -> bool:
        """Check whether it is news that a field has become blank.

        Only the figure of one step says so. It is news if a recovery has lost the value. It also is
        if the script chooses or names the field and that is now empty, not just at a value such as
        the lowest ballot, unless an output shows that the node has simply finished.
        """
        if self._focus.view != "step":
            return False
        if self._figure_has_step(view.pid, StepVerb.RECOVER):
            return True
        is_named = self._beat.fields is not None or row.name in self._beat.words
        return is_named and row.is_empty and not self._figure_has_output(view.pid)

    def _repeats_output(self, view: NodeView, row: VariableRow) -> bool:
        """Check whether a field is an output in other words, as "decision: A" is "Decided A"."""
        outputs = (output for event in self._events[view.pid] for output in event.outputs)
        return repeats(row, (output for output in outputs if _has_same_stem(output, row.name)))

    def _is_field_mentioned(self, view: NodeView, row: VariableRow) -> bool:
        return self._beat.mentions(row.name) and self._is_narration_about(view)


def _is_phase(view: NodeView) -> bool:
    """Check whether a status has only the role and a phase, as "acceptor · waiting" does."""
    has_number = any(map(str.isdigit, view.status))
    return view.status.startswith(view.role + SEPARATOR) and not view.leads and not has_number


def _find_status_need(view: NodeView, is_asked: bool) -> Need | None:
    """Return why a card has a status, or None. It `is_asked` if the narration mentions it.

    status       a leader's  asked    neither
    changed      NEWS        NEWS     CHANGED
    unchanged    ASKED       CONTEXT  None
    """
    if view.status_changed:
        return Need.NEWS if is_asked or view.leads else Need.CHANGED
    if view.leads:
        return Need.ASKED
    return Need.CONTEXT if is_asked else None


def _has_same_stem(output: str, field: str) -> bool:
    return output.lower()[:STEM_LETTERS] == field[:STEM_LETTERS]
