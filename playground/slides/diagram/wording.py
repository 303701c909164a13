"""Chooses the few words that a diagram has room for: on its arrows, and beside its events.

A message's label has its kind, such as "Accept", and up to two parts, such as "value A". Its
`fields` are all its parts, and its `parts` those worth showing, the best first. A value is one that
the script proposes or writes: `hues` finds it in a text, and gives it a colour.

Widths are in pixels. They trade the detail of one label against the number of labels that fit.
"""

import re
from collections.abc import Collection, Iterable, Sequence
from typing import assert_never

from playground.protocol import Event as ProtocolEvent
from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.verbs import StepVerb
from playground.slides.diagram.cuts import describe_cuts
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.fields import FieldRanks
from playground.slides.diagram.step_looks import find_look
from playground.slides.diagram.summary import Beat
from playground.slides.label_text import (
    find_part_name,
    has_no_value,
)
from playground.slides.prose import abridge, measure, shorten
from playground.slides.slide import MIN_SIZE
from playground.text.styled_text import Line, line
from playground.values import format_time
from playground.views.event_text import split_label
from playground.views.grouping import group_by
from playground.views.hues import Hues
from playground.views.node_rows import VariableRow, fit_value, spell_none
from playground.views.node_view import NodeView, node_view

SIZE = MIN_SIZE
ROW_HEIGHT = 34
BASELINE = SIZE - 3
"""The font size of labels, the height of their rows, and the depth of a baseline in its row."""

PART_WIDTH = 320
JOINED_WIDTH = 200
NOTE_WIDTH = 460
"""The widest part of a message, the widest row that holds two parts, and the widest note."""

Rows = tuple[Line, ...]
"""The rows of a message's label."""

MAX_SPARSE_LABELS = 2
"""A figure with so few different labels has room for a second part in each."""

LABEL_PADDING = 14

VALUE_COLUMNS = range(32, 5, -2)
"""The widths in characters to which a field's value is shortened, until its row fits."""

MAX_LISTED_OUTPUTS = 2
"""Of more outputs in one event, a caption has the last, and counts the others."""

MAX_ABBREVIATION_WORDS = 3
"""An abbreviated output keeps its first part if that has at most so many words, with its kind."""

MAX_CUTS_WIDTH = 640

FILLERS = ("at", "by", "for", "from", "in", "of", "on", "to")
"""Parts may begin with these words, which any narration has without meaning the part."""


class Wording:
    """Words the global steps, messages and events of a run.

    `expected` are the fields that the script checks, and `narrated` the words of its narration.
    Where a method takes `most`, that is the most rows for one text. A clock's reading and a second
    output each add a row.
    """

    def __init__(
        self,
        steps: Sequence[RunStep],
        lifelines: Sequence[Pid],
        hues: Hues,
        expected: Collection[str],
        narrated: Collection[str],
    ) -> None:
        self.hues = hues
        self._lifelines = lifelines
        ticks = [step for step in steps if step.verb is StepVerb.TICK]
        self._last_tick = ticks[-1] if ticks else None
        self._skewed = _find_skewed_nodes(steps)
        self._violating = {step.n for step in steps if step.violates}
        views = _list_views(steps)
        self.fields = FieldRanks(steps, views, hues, expected, narrated)
        # Each node's first role. A traitor that runs other code still plays it for the others.
        self.roles = {view.pid: view.role for view in reversed(views)}

    def name_global_step(self, step: RunStep) -> Line:
        """Return the label of a step that concerns all nodes."""
        world = step.state.world
        verb = step.global_step
        assert verb is not None
        match verb:
            case StepVerb.TICK:
                return line((self._name_round(step), "dim"))
            case StepVerb.ADVANCE:
                assert world.time  # or it could not have passed
                return line((f"time {format_time(world.time.now)}", "dim"))
            case StepVerb.CUT:
                return wrap_cuts(describe_cuts(world, self._lifelines) or "partition")
            case StepVerb.HEAL:
                cuts = describe_cuts(world, self._lifelines)
                remaining = wrap_cuts(f"; still {cuts}") if cuts else ()
                return line(("heal", "good"), *remaining)
            case _:
                assert_never(verb)

    def _name_round(self, tick: RunStep) -> str:
        """Name the round that a tick begins, as "round 3".

        A later tick that sends nothing is "end of round 2" if it is the last, or causes outputs.
        """
        number = tick.state.ticks
        is_final = tick is self._last_tick or any(event.outputs for event in tick.events.values())
        if number > 1 and is_final and not tick.sent:
            return f"end of round {number - 1}"
        return f"round {number}"

    # ---- messages

    def label_messages(self, messages: Sequence[Transfer], beat: Beat) -> dict[Transfer, Rows]:
        """Label the messages of one figure with their kinds, and with one or two parts.

        The first part is a message's best. A second is shown only for a reason, and `candidates`
        lists the parts that have one, the strongest reason first.
        """
        distinctive = _find_distinctive_parts(messages)
        grounds = _find_grounds(messages, beat)
        is_sparse = _count_different(messages) <= MAX_SPARSE_LABELS
        is_one_forgery = _count_different(m for m in messages if m.is_tampered) == 1
        labels = {}
        for message in messages:
            first = message.parts[:1]
            rest = message.parts[1:]
            has_room = is_sparse or (message.is_tampered and is_one_forgery)
            candidates = [
                *distinctive[message],  # it tells the message from a similar one
                *list_named_fields(message, beat),  # the narration has its name
                *_list_refused_fields(message, grounds),  # a refusal objects to it
                *(part for part in rest if self.hues.find(part) or _is_narrated_part(part, beat)),
                *(rest if has_room else ()),
            ]
            second = [part for part in candidates if part not in first][:1]
            labels[message] = self.stack(message, [*first, *second])
        return labels

    def find_named_values(self, texts: Iterable[str], beat: Beat) -> set[str]:
        """Return the proposed values in some texts that the narration has too."""
        words = (word for each in texts for word in re.findall(r"\w+", each))
        return {word for word in words if word in beat.words and self.hues.find(word)}

    def stack(self, message: Transfer, parts: Sequence[str]) -> Rows:
        """Return the rows of a message's label: its kind, and then these parts.

        A part joins the row before it if both are short. A sole part may wrap into two rows, and
        any other is shortened to one.
        """
        tag = "bad" if message.is_refusal else "strong"
        rows = [shorten(line((message.kind, tag)), SIZE, NOTE_WIDTH)]
        # A long value needs two rows, and is not worth cutting for the sake of another part.
        if long_value := next(filter(self._is_long_value, parts), None):
            parts = [long_value]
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

    def _is_long_value(self, part: str) -> bool:
        is_value = bool(self.hues.find(part))
        return is_value and measure(self.hues.paint(line(part)), SIZE) > PART_WIDTH

    # ---- events and fields

    def describe_cause(self, event: NodeEvent, most: int) -> list[Line]:
        """Return an event's input, timer or fault, below its clock's reading if that matters."""
        rows = self._wrap(event.cause, find_look(event.verb).tag, most) if event.verb else []
        if self._shows_clock(event):
            rows.insert(0, line((event.view.clock, "dim")))
        return rows

    def _shows_clock(self, event: NodeEvent) -> bool:
        """Check whether an event's caption has its node's clock.

        A clock that differs from real time is shown wherever time may matter. At a violation, the
        exact clocks are shown too, for comparison.
        """
        is_compared = bool(self._skewed) and event.n in self._violating
        if not event.view.clock or not (event.pid in self._skewed or is_compared):
            return False
        has_timed_cause = event.verb in (StepVerb.ASK, StepVerb.FIRE, StepVerb.CLOCK)
        return has_timed_cause or bool(event.outputs or event.status)

    def describe_outputs(self, event: NodeEvent, most: int) -> list[Line]:
        """Return the caption of an event's outputs. Of many, it has the last and a count."""
        outputs = [_omit_evident_sender(output, event) for output in event.outputs]
        if len(outputs) > MAX_LISTED_OUTPUTS:
            others = line((f"after {len(outputs) - 1} other outputs", "good"))
            return [*self.describe_output(outputs[-1], 1), others]
        most = 1 if len(outputs) > 1 else most
        return [row for output in outputs for row in self.describe_output(output, most)]

    def describe_output(self, output: str, most: int) -> list[Line]:
        return self._wrap(f"→ {output}", "good", most)

    def stack_stamp(self, output: ProtocolEvent) -> list[Line]:
        """Return an output such as a timestamp in two rows, the second with its last part."""
        _, parts = split_label(output)
        upper = self._wrap(SEPARATOR.join(parts[:-1]), "good", 1)
        return upper + self._wrap(parts[-1], "good", 1)

    def abbreviate_output(self, output: str) -> list[Line]:
        """Return an output's first part if that is short, and else its kind."""
        first = output.partition(SEPARATOR)[0]
        words = first.split()
        return self.describe_output(first if len(words) <= MAX_ABBREVIATION_WORDS else words[0], 1)

    def describe_status(self, event: NodeEvent) -> list[Line]:
        return self._wrap(event.status, "dim" if event.mishap == "ignored" else "now", 1)

    def _wrap(self, text: str, tag: str, most: int) -> list[Line]:
        """Fit a text into `most` rows, by whole parts if it has several. Later ones may be lost."""
        rows: list[Line] = []
        for part in filter(None, text.split(SEPARATOR)):
            cells = self.hues.paint(line((part, tag)))
            joined = line(*rows[-1], (SEPARATOR, tag), *cells) if rows else cells
            if measure(joined, SIZE) <= NOTE_WIDTH:
                rows = [*rows[:-1], joined]
            elif len(rows) < most:
                rows += [row.cells for row in abridge(cells, SIZE, most - len(rows), NOTE_WIDTH)]
            else:
                break
        return rows

    def format_row(self, row: VariableRow, tag: str, room: int = NOTE_WIDTH) -> Line:
        """Return a field's name and as much of its value as fits."""
        name = row.name.replace("_", " ")
        for columns in VALUE_COLUMNS:
            value = spell_none(fit_value(row, columns))
            cells = self.hues.paint(line((f"{name}: ", tag), value))
            if measure(cells, SIZE) <= room:
                return cells
        return shorten(cells, SIZE, room)


def _list_views(steps: Sequence[RunStep]) -> list[NodeView]:
    """Return each node at the start, and then after each of its events."""
    start = steps[0].state
    views = [node_view(pid, None, start) for pid in start.world.nodes]
    return views + [event.view for step in steps for event in step.events.values()]


def _find_skewed_nodes(steps: Sequence[RunStep]) -> set[Pid]:
    """Return the nodes whose clocks ever differ from real time."""
    skewed: set[Pid] = set()
    for step in steps:
        if time := step.state.world.time:
            skewed.update(pid for pid in time.clocks if time.local(pid) != time.now)
    return skewed


def _count_different(messages: Iterable[Transfer]) -> int:
    return len({(message.kind, message.parts) for message in messages})


def _find_distinctive_parts(messages: Sequence[Transfer]) -> dict[Transfer, list[str]]:
    """Return the later parts that tell each message from one on its link that begins alike."""
    lookalikes = group_by(lambda m: (m.kind, m.parts[:1], m.link), messages)
    distinctive = {}
    for group in lookalikes.values():
        shared = set.intersection(*({*message.parts[1:]} for message in group))
        for message in group:
            distinctive[message] = [part for part in message.parts[1:] if part not in shared]
    return distinctive


def _omit_evident_sender(output: str, event: NodeEvent) -> str:
    """Leave out "from p1" of an event's only output, if p1 is its node or sent it a message."""
    senders = [event.pid, *(message.envelope.src for message in event.received)]
    evident = {f"from {pid}" for pid in senders} if len(event.outputs) == 1 else set()
    return SEPARATOR.join(part for part in output.split(SEPARATOR) if part not in evident)


def list_named_fields(message: Transfer, beat: Beat) -> list[str]:
    """Return the parts of a message whose names are narrated, if its kind is too."""
    if not beat.mentions(message.kind):
        return []
    named = (part for part in message.fields if beat.mentions(find_part_name(part)))
    notable = (part for part in named if not has_no_value(part))
    return [part for part in notable if find_part_name(part) not in FILLERS]


def _find_grounds(messages: Sequence[Transfer], beat: Beat) -> set[tuple[str, str]]:
    """Return each kind that is refused, with the name of the part that the refusal objects to.

    That is the refusal's own best part: "Nack term 3" objects to the term of its request.
    """
    grounds: set[tuple[str, str]] = set()
    for reply in messages:
        is_shown_refusal = reply.parts and reply.is_refusal and reply.n <= beat.last
        if is_shown_refusal and (name := find_part_name(reply.parts[0])):
            grounds.update((request.kind, name) for request in reply.source.received)
    return grounds


def _list_refused_fields(message: Transfer, grounds: Collection[tuple[str, str]]) -> list[str]:
    return [part for part in message.fields if (message.kind, find_part_name(part)) in grounds]


def _is_narrated_part(part: str, beat: Beat) -> bool:
    """Check whether the narration has a part. "term 2" needs both words, but if the value is no
    number, as in "log [A, B]", the name is enough.
    """
    name, _, value = part.partition(" ")
    return beat.mentions(part) or (not value.isdigit() and beat.mentions(name))


def measure_label(rows: Iterable[Line]) -> float:
    return max((measure(row, SIZE) + LABEL_PADDING for row in rows), default=0)


def wrap_cuts(cuts: str) -> Line:
    """Return the description of a partition as one row, shortened if it is too wide."""
    return shorten(line((cuts, "bad")), SIZE, MAX_CUTS_WIDTH)
