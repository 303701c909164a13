"""Chooses the few words that a diagram has room for: on its arrows, and beside its events."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from playground.protocol import Pid
from playground.protocol.execution import one_of_many
from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.teaching.slides.diagram.cuts import describe_cuts
from playground.teaching.slides.diagram.record import Event, Message, Step, find_operation
from playground.teaching.slides.prose import abridge, measure, shorten
from playground.teaching.slides.slide import MIN_SIZE
from playground.text.styled_text import Line, line
from playground.values import text
from playground.views.hues import Hues
from playground.views.node_rows import VariableRow, fit_value
from playground.views.view import REFUSAL_WORDS, NodeView, event_text, is_refusal, node_view

SIZE, ROW_HEIGHT = MIN_SIZE, 34

PART_WIDTH, JOINED_WIDTH, NOTE_WIDTH = 300, 170, 400
"""The widest part of a message, the widest row that holds two parts, and the widest note."""

MAX_CUTS_WIDTH = 640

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
        self._narrated = narrated
        self._ranks = self._rank_rows(steps, expected, narrated)
        self._least: dict[str, int] = defaultdict(int)  # the rank that a note needs, by role
        for (role, _), rank in self._ranks.items():
            self._least[role] = max(self._least[role], min(rank, 2))
        views = [node_view(pid, None, steps[0].state) for pid in steps[0].state.world.nodes]
        views += (event.view for step in steps for event in step.events.values())
        self._card_rows = {row.name for view in views for row in view.rows}
        times = [step.state.world.time for step in steps]
        self._skewed = any(t.local(pid) != t.now for t in times if t for pid in t.clocks)
        self._label_messages(steps, 2 if len(steps[-1].state.world.nodes) < 7 else 1)

    def is_narrated(self, *words: str) -> bool:
        return any(word in self._narrated for word in words)

    def name_moment(self, step: Step) -> Line:
        """Return the label of a step that concerns all nodes."""
        world = step.state.world
        if step.action == "tick":
            ticks = step.state.ticks  # the last tick of a protocol begins no round
            is_last = ticks > 1 and not step.sent
            return line((f"end of round {ticks - 1}" if is_last else f"round {ticks}", "dim"))
        if step.action == "advance":
            return line(
                (f"time {text(round(world.time.now, 2))}" if world.time else "later", "dim")
            )
        cuts = describe_cuts(world, self._lanes)
        if step.action == "cut":
            return wrap_cuts(cuts or "partition")
        return line(("heal", "good"), *(wrap_cuts(f"; still {cuts}") if cuts else ()))

    # ---- messages

    def _label_messages(self, steps: Sequence[Step], most: int) -> None:
        parts = {m: _split_message(m) for step in steps for m in step.sent}
        constant: dict[str, set[str]] = {}  # the parts that all messages of a kind share
        for message, own in parts.items():
            constant[message.kind] = constant.get(message.kind, {*own}) & {*own}
        inputs = (e for step in steps[::-1] for e in step.events.values() if e.action == "ask")
        # A node's timers have the colour of its latest value, or else of its first.
        proposed = {e.pid: hue for e in inputs if (hue := self.hues.find(e.cause))}
        for step in steps:
            for event in step.events.values():
                inherited = (m.hue for m in event.received if m.hue != "bad")
                if hue := self.hues.find(event.cause):
                    proposed[event.pid] = hue
                led = proposed.get(event.pid, "") if event.action not in ("", "ask") else ""
                event.hue = hue or next(inherited, "") or led
            for message in step.sent:
                echoed = {part for cause in message.source.received for part in parts[cause]}
                own, shared = parts[message], constant[message.kind]
                worth = {part: self._weigh(part, message, shared, echoed) for part in own}
                best = sorted((p for p in own if worth[p] > 0), key=lambda p: -worth[p])[:most]
                best = best or [part for part in own if worth[part] == 0][:1]
                message.label = self._stack(message, best)
                tampered = "bad" if message.is_tampered else ""
                message.hue = self.hues.find(" ".join(own)) or tampered or message.source.hue

    def _weigh(self, part: str, message: Message, constant: set[str], echoed: set[str]) -> int:
        """Prefer values and ballots, then what varies and does not just repeat the request."""
        if self.hues.find(part):
            return 3
        if re.fullmatch(r"\w+ \(\d+,\d+\)", part) or part.endswith((f" {message.link[0]}", " -")):
            return -1  # an operation's id, the sender's name, or nothing
        if part in constant or part in echoed:
            name, _, value = part.partition(" ")
            return 1 if value not in ("", "0", "none") and self.is_narrated(name) else 0
        return 1 if part.endswith((" 0", ",none)")) else 2

    def _stack(self, message: Message, parts: Sequence[str]) -> tuple[Line, ...]:
        event = message.envelope.message
        refused = is_refusal(event) or event_text(event).split()[-1] in REFUSAL_WORDS
        rows = [shorten(line((message.kind, "bad" if refused else "strong")), SIZE, NOTE_WIDTH)]
        for part in parts:
            cells = self.hues.paint(line(part))
            joined, wrapped = line(*rows[-1], " ", *cells), abridge(cells, SIZE, 2, PART_WIDTH)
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

    def is_told(
        self, view: NodeView, row: VariableRow, events: Sequence[Event], now: State
    ) -> bool:
        """Check whether a field only repeats what these events of its node say."""
        said = [*(event.cause for event in events), *(o for event in events for o in event.outputs)]
        if (operation := find_operation(view.pid, now)) is not None:
            said.append(event_text(operation))
        return _repeats(row, said)

    def list_changes(self, event: Event, fields: Sequence[str] | None) -> list[VariableRow]:
        """Return the fields of interest that an event changes, the most telling first."""
        view = event.view
        if not view.up:
            return []
        if fields is not None:
            return [row for row in self.choose_rows(view, fields) if row.was is not None]
        if event.action == "ask" and event.mode == "waits":
            return []  # a client's fields only repeat its request
        rows = [row for row in view.rows if row.was is not None]
        rows = [row for row in rows if self.rank(view, row) >= self._least[view.role]]
        rows = [row for row in rows if not _repeats(row, [event.cause, *event.outputs])]
        return sorted(rows, key=lambda row: -self.rank(view, row))

    def describe_cause(self, event: Event, most: int) -> list[Line]:
        """Return an event's input, timer or fault, below its clock's reading if clocks differ."""
        rows = self._wrap(event.cause, CAUSE_TAGS.get(event.action, "warn"), most)
        is_timely = event.action in ("ask", "fire", "clock") or event.outputs or event.status
        if self._skewed and event.view.clock and is_timely:
            rows.insert(0, line((event.view.clock, "dim")))
        return rows

    def describe_outputs(self, event: Event, most: int) -> list[Line]:
        texts = [f"→ {output}" for output in event.outputs]
        if len(texts) > 2:
            texts = [texts[-1], f"after {len(texts) - 1} other outputs"]
        return [row for each in texts for row in self._wrap(each, "good", 1 if texts[1:] else most)]

    def describe_status(self, event: Event) -> list[Line]:
        return self._wrap(event.status, "dim" if event.status == "ignored" else "now", 1)

    def _wrap(self, text: str, tag: str, most: int) -> list[Line]:
        """Break a text that is too long between its parts, or else between its words."""
        cells = self.hues.paint(line((text, tag)))
        if most > 1 and measure(cells, SIZE) > NOTE_WIDTH:
            if SEPARATOR in text:
                first, rest = text.split(SEPARATOR, 1)
                return self._wrap(first, tag, 1) + self._wrap(rest, tag, 1)
            return [row.cells for row in abridge(cells, SIZE, most, NOTE_WIDTH)]
        return [shorten(cells, SIZE, NOTE_WIDTH)] if text else []

    def format_row(self, row: VariableRow, tag: str, room: int = NOTE_WIDTH) -> Line:
        """Return a field's name and as much of its value as fits."""
        for columns in range(32, 5, -2):
            value = spell_none(fit_value(row, columns))
            value = _OMITTED_ENTRIES.sub("…", value) if row.listing else value
            cells = self.hues.paint(line((f"{row.name}: ", tag), value))
            if measure(cells, SIZE) <= room:
                return cells
        return shorten(cells, SIZE, room)

    def choose_rows(self, view: NodeView, names: Sequence[str]) -> list[VariableRow]:
        """Return a node's rows with these names. A name that no card has is that of a field."""
        rows = {row.name: row for row in view.rows}
        if not self._card_rows.issuperset(names):
            rows |= {row.name: row for row in view.fields if row.name not in self._card_rows}
        return [rows[name] for name in names if name in rows]


def _repeats(row: VariableRow, texts: Iterable[str]) -> bool:
    """Check whether some texts have every word of a field's value."""
    words = {*re.findall(r"\w+", row.now.lower())}
    return bool(words) and words <= {*re.findall(r"\w+", " ".join(texts).lower())}


def measure_label(rows: Iterable[Line]) -> float:
    return max((measure(row, SIZE) + 14 for row in rows), default=0)


def wrap_cuts(cuts: str) -> Line:
    return shorten(line((cuts, "bad")), SIZE, MAX_CUTS_WIDTH)


def spell_none(value: str) -> str:
    return "(none)" if value == "-" else value


def _split_message(message: Message) -> list[str]:
    parts = event_text(message.envelope.message).removeprefix(message.kind).strip()
    node = message.source.view.node
    layer = one_of_many(node, message.envelope.path) if node and message.envelope.path else ""
    return [part for part in (*parts.split(SEPARATOR), layer) if part]
