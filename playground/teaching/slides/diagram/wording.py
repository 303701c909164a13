"""Chooses the few words that a diagram has room for: on its arrows, and beside its events."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.teaching.slides.diagram.cuts import describe_cuts
from playground.teaching.slides.diagram.parts import colour, rank_parts
from playground.teaching.slides.diagram.record import Event, Message, Step, find_operation
from playground.teaching.slides.diagram.summary import Beat
from playground.teaching.slides.prose import abridge, measure, shorten
from playground.teaching.slides.slide import MIN_SIZE
from playground.text.styled_text import Line, line
from playground.values import text
from playground.views.hues import Hues
from playground.views.node_rows import VariableRow, fit_value
from playground.views.view import NodeView, event_text, node_view

SIZE = MIN_SIZE
ROW_HEIGHT = 34

PART_WIDTH = 320
JOINED_WIDTH = 200
NOTE_WIDTH = 460
"""The widest part of a message, the widest row that holds two parts, and the widest note."""

Rows = tuple[Line, ...]

MAX_SPARSE_LABELS = 2

MAX_CUTS_WIDTH = 640

FILLERS = ("at", "by", "for", "from", "in", "of", "on", "to")
"""Parts may begin with these words, which any narration has without meaning the part."""

_OMITTED_ENTRIES = re.compile(r"(?<![^ ])\+\d+(?=,? |$)")
"""The count of a listing's other entries, which an audience would read as a sum."""

CAUSE_TAGS = {"ask": "strong", "fire": "dim", "choose": "dim", "crash": "bad", "corrupt": "bad"}


class Wording:
    """Labels the messages of a run, and ranks the fields of its nodes.

    `expected` are the fields that the script checks, and `narrated` the words of its narration.
    """

    def __init__(
        self,
        steps: Sequence[Step],
        lanes: Sequence[Pid],
        hues: Hues,
        expected: Collection[str],
        narrated: Collection[str],
    ) -> None:
        self.hues = hues
        self._lanes = lanes
        self._last_tick = next((step for step in reversed(steps) if step.action == "tick"), None)
        self._ranks = self._rank_rows(steps, expected, narrated)
        self._least: dict[str, int] = defaultdict(int)  # the rank that a note needs, by role
        for (role, _), rank in self._ranks.items():
            self._least[role] = max(self._least[role], min(rank, 2))
        views = [node_view(pid, None, steps[0].state) for pid in steps[0].state.world.nodes]
        views += (event.view for step in steps for event in step.events.values())
        self._card_rows = {row.name for view in views for row in view.rows}
        times = [step.state.world.time for step in steps]
        self._skewed = {pid for t in times if t for pid in t.clocks if t.local(pid) != t.now}
        self._violating = {step.n for step in steps if step.violates}
        # A traitor that runs other code keeps the role that it plays for the others.
        self.roles = {view.pid: view.role for view in reversed(views)}
        colour(steps, hues)
        rank_parts(steps, hues, narrated)

    def name_moment(self, step: Step) -> Line:
        """Return the label of a step that concerns all nodes."""
        world = step.state.world
        if step.action == "tick":
            ticks = step.state.ticks  # the last tick of a protocol begins no round
            is_final = step is self._last_tick or any(e.outputs for e in step.events.values())
            is_last = ticks > 1 and is_final and not step.sent
            return line((f"end of round {ticks - 1}" if is_last else f"round {ticks}", "dim"))
        if step.action == "advance":
            assert world.time  # or it could not have passed
            return line((f"time {text(round(world.time.now, 2))}", "dim"))
        cuts = describe_cuts(world, self._lanes)
        if step.action == "cut":
            return wrap_cuts(cuts or "partition")
        return line(("heal", "good"), *(wrap_cuts(f"; still {cuts}") if cuts else ()))

    # ---- messages

    def label_messages(self, messages: Sequence[Message], beat: Beat) -> dict[Message, Rows]:
        """Label the messages of one figure with their kinds, and with one or two parts.

        Unless the figure is sparse, the second must be a value, be narrated or forged, tell the
        message from another on its link, or be the reason why one of its kind is refused.
        """
        others: dict[object, set[tuple[str, ...]]] = defaultdict(set)
        for message in messages:
            others[message.kind, message.parts[:1], message.link].add(message.parts[1:])
        is_sparse = len({(m.kind, m.parts) for m in messages}) <= MAX_SPARSE_LABELS
        is_one_forgery = len({(m.kind, m.parts) for m in messages if m.is_tampered}) == 1
        grounds = _find_grounds(messages, beat)
        labels = {}
        for message in messages:
            first = message.parts[:1]
            rest = message.parts[1:]
            alike = others[message.kind, first, message.link]
            needed = [part for part in rest if not all(part in parts for parts in alike)]
            needed += list_named_fields(message, beat)
            needed += [p for p in message.fields if (message.kind, _name_part(p)) in grounds]
            needed += [part for part in rest if self.hues.find(part) or _is_named(part, beat)]
            needed += rest if is_sparse or (message.is_tampered and is_one_forgery) else ()
            needed = [part for part in needed if part not in first]
            labels[message] = self.stack(message, [*first, *needed[:1]])
        return labels

    def find_named_values(self, texts: Iterable[str], beat: Beat) -> set[str]:
        """Return the values in some texts that the words name."""
        words = (word for each in texts for word in re.findall(r"\w+", each))
        return {word for word in words if word in beat.words and self.hues.find(word)}

    def stack(self, message: Message, parts: Sequence[str]) -> Rows:
        """Return the rows of a message's label: its kind, and then these parts."""
        tag = "bad" if message.is_refusal else "strong"
        rows = [shorten(line((message.kind, tag)), SIZE, NOTE_WIDTH)]
        # A long value needs two rows, and is not worth cutting for the sake of another part.
        values = filter(self.hues.find, parts)
        long = [part for part in values if measure(self.hues.paint(line(part)), SIZE) > PART_WIDTH]
        parts = long[:1] or parts
        for part in parts:
            cells = self.hues.paint(line(part))
            joined = line(*rows[-1], " ", *cells)
            wrapped = abridge(cells, SIZE, 2, PART_WIDTH)
            if measure(joined, SIZE) < JOINED_WIDTH:
                rows[-1] = joined
            elif len(parts) == 1 and len(wrapped) > 1:
                rows += [row.cells for row in wrapped]
            else:
                rows.append(shorten(cells, SIZE, PART_WIDTH))
        return tuple(rows)

    # ---- nodes

    def _rank_rows(
        self, steps: Sequence[Step], expected: Collection[str], narrated: Collection[str]
    ) -> dict[tuple[str, str], int]:
        """A row matters if the script names it, if it holds a value, or if it changes whenever an
        expected field does, as a row "ballot" may for the field `n`.
        """
        rows: dict[tuple[str, str], set[Event]] = defaultdict(set)
        fields: dict[tuple[str, str], set[Event]] = defaultdict(set)
        valued = set()
        for step in steps:
            for change in step.record.changes if step.record else ():
                event = step.events[change.pid]
                if change.field in expected and not event.status:
                    fields[event.view.role, change.field].add(event)
            for event in step.events.values():
                for row in (row for row in event.view.rows if row.was is not None):
                    rows[key := (event.view.role, row.name)].add(event)
                    valued |= {key} if self.hues.find(row.now) else set()
        unnamed = [events for key, events in fields.items() if key not in rows]
        return {
            key: (4 if key[1] in expected else 0)
            + (2 if key in valued else 0)
            + (1 if key[1] in narrated else 0)
            + (2 if any(events <= at and 4 * len(events) > len(at) for at in unnamed) else 0)
            for key, events in rows.items()
        }

    def rank(self, view: NodeView, row: VariableRow) -> int:
        return self._ranks.get((view.role, row.name), 0)

    def is_telling(self, view: NodeView, row: VariableRow) -> bool:
        """Check whether a field is among those of its role that matter most."""
        return self.rank(view, row) >= self._least[view.role]

    def is_told(
        self, view: NodeView, row: VariableRow, events: Sequence[Event], now: State
    ) -> bool:
        """Check whether a field only repeats what these events of its node say."""
        said = [*(event.cause for event in events), *(o for event in events for o in event.outputs)]
        if (operation := find_operation(view.pid, now)) is not None:
            said.append(event_text(operation))
        return repeats(row, said)

    def list_changes(self, event: Event, fields: Sequence[str] | None) -> list[VariableRow]:
        """Return the fields of interest that an event changes, the most telling first."""
        view = event.view
        if not view.up:
            return []
        if fields is not None:
            changed = (row for row in self.choose_rows(view, fields) if row.was is not None)
            return [row for row in changed if not re.fullmatch(r"0/\d+", row.now)]
        if event.action == "ask" and event.mode == "waits":
            return []  # a client's fields only repeat its request
        rows = [row for row in view.rows if row.was is not None]
        rows = [row for row in rows if self.is_telling(view, row)]
        rows = [row for row in rows if not repeats(row, [event.cause, *event.outputs])]
        return sorted(rows, key=lambda row: -self.rank(view, row))

    def describe_cause(self, event: Event, most: int) -> list[Line]:
        """Return an event's input, timer or fault, below its clock's reading if that is off."""
        rows = self._wrap(event.cause, CAUSE_TAGS.get(event.action, "warn"), most)
        is_timely = event.action in ("ask", "fire", "clock") or event.outputs or event.status
        is_compared = self._skewed and event.n in self._violating  # with a clock that is off
        if (event.pid in self._skewed or is_compared) and event.view.clock and is_timely:
            rows.insert(0, line((event.view.clock, "dim")))
        return rows

    def describe_outputs(self, event: Event, most: int) -> list[Line]:
        outputs = [_omit_evident_sender(output, event) for output in event.outputs]
        if len(outputs) > 2:
            others = line((f"after {len(outputs) - 1} other outputs", "good"))
            return [*self.describe_output(outputs[-1], 1), others]
        most = 1 if outputs[1:] else most
        return [row for output in outputs for row in self.describe_output(output, most)]

    def describe_output(self, output: str, most: int) -> list[Line]:
        return self._wrap(f"→ {output}", "good", most)

    def stack_stamp(self, output: str) -> list[Line]:
        """Return one of many outputs of a kind, such as timestamps, as narrow rows of its parts."""
        parts = output.partition(" ")[2].split(SEPARATOR)
        rows = SEPARATOR.join(parts[:-1]), parts[-1]
        return [cells for row in rows for cells in self._wrap(row, "good", 1)]

    def abbreviate_output(self, output: str) -> list[Line]:
        """Return an output's first part if that is short, and else its kind."""
        first = output.partition(SEPARATOR)[0]
        words = first.split()
        return self.describe_output(first if len(words) <= 3 else words[0], 1)

    def describe_status(self, event: Event) -> list[Line]:
        return self._wrap(event.status, "dim" if event.status == "ignored" else "now", 1)

    def _wrap(self, text: str, tag: str, most: int) -> list[Line]:
        """Fit a text into `most` rows, by whole parts if it has several. Later ones may be lost."""
        rows: list[Line] = []
        for part in filter(None, text.split(SEPARATOR)):
            cells = self.hues.paint(line((part, tag)))
            joined = line(*rows[-1], (SEPARATOR, tag), *cells) if rows else cells
            if measure(joined, SIZE) <= NOTE_WIDTH:
                rows[-1:] = [joined]
            elif len(rows) < most:
                rows += [row.cells for row in abridge(cells, SIZE, most - len(rows), NOTE_WIDTH)]
            else:
                break
        return rows

    def format_row(self, row: VariableRow, tag: str, room: int = NOTE_WIDTH) -> Line:
        """Return a field's name and as much of its value as fits."""
        name = row.name.replace("_", " ")
        for columns in range(32, 5, -2):
            value = spell_none(fit_value(row, columns))
            value = _OMITTED_ENTRIES.sub("…", value) if row.listing else value
            cells = self.hues.paint(line((f"{name}: ", tag), value))
            if measure(cells, SIZE) <= room:
                return cells
        return shorten(cells, SIZE, room)

    def choose_rows(self, view: NodeView, names: Sequence[str]) -> list[VariableRow]:
        """Return a node's rows with these names. A name that no card has is that of a field."""
        rows = {row.name: row for row in view.rows}
        if not self._card_rows.issuperset(names):
            rows |= {row.name: row for row in view.fields if row.name not in self._card_rows}
        return [rows[name] for name in names if name in rows]


def _omit_evident_sender(output: str, event: Event) -> str:
    """Leave out a part such as "from p1", if that is the node itself or the start of its arrow."""
    senders = [event.pid, *(message.envelope.src for message in event.received)]
    evident = {f"from {pid}" for pid in senders} if len(event.outputs) == 1 else set()
    return SEPARATOR.join(part for part in output.split(SEPARATOR) if part not in evident)


def _name_part(part: str) -> str:
    """Return "term" for "term 2", and "" for a part that is no name with a short value."""
    words = part.split()
    return words[0] if len(words) == 2 and words[0].isalpha() else ""


def list_named_fields(message: Message, beat: Beat) -> list[str]:
    """Return the parts of a message whose names are narrated, if its kind is too."""
    if not beat.mentions(message.kind):
        return []
    named = (part for part in message.fields if beat.mentions(_name_part(part)))
    telling = (part for part in named if not part.endswith((" -", " 0", " none")))
    return [part for part in telling if _name_part(part) not in FILLERS]


def _find_grounds(messages: Sequence[Message], beat: Beat) -> set[tuple[str, str]]:
    """Return each kind that is refused, with the name of the part that the refusal objects to."""
    return {
        (request.kind, name)
        for refusal in messages
        if refusal.parts and refusal.is_refusal and refusal.n <= beat.last
        if (name := _name_part(refusal.parts[0]))
        for request in refusal.source.received
    }


def _is_named(part: str, beat: Beat) -> bool:
    """Check whether the narration has a part such as "term 2", or the name of a collection."""
    name, _, value = part.partition(" ")
    return beat.mentions(part) or (not value.isdigit() and beat.mentions(name))


def repeats(row: VariableRow, texts: Iterable[str]) -> bool:
    """Check whether some texts have every word of a field's value."""
    words = {*re.findall(r"\w+", row.now.lower())}
    return bool(words) and words <= {*re.findall(r"\w+", " ".join(texts).lower())}


def measure_label(rows: Iterable[Line]) -> float:
    return max((measure(row, SIZE) + 14 for row in rows), default=0)


def wrap_cuts(cuts: str) -> Line:
    return shorten(line((cuts, "bad")), SIZE, MAX_CUTS_WIDTH)


def spell_none(value: str) -> str:
    return "(none)" if value == "-" else value
