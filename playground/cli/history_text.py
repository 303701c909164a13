"""Prints the events of a script's step as the screen's history, and then what they have led to.

The events are drawn in batches, each with one arrangement of the lifelines and one set of labels. A
batch ends where the partition changes, because the nodes of a side stand together, and after
`MAX_SCANNED_STEPS` events, so that the time to tell its labels apart is bounded.
"""

import sys
from collections.abc import Iterator

from playground.cli.out import MAX_COLUMNS, terminal_width
from playground.cli.styled_out import StyledPrinter
from playground.cli.trace_text import pause
from playground.session.session import Session
from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.text.ascii import draw_in_ascii, spell_on_lifelines
from playground.text.styled_text import Line, line, line_width, plain_text, slice_line
from playground.views import aftermath
from playground.views.node_view import node_view
from playground.views.selection import Selection
from playground.views.stage.lifelines import Lifelines, draw_names, spread_lifelines
from playground.views.stage.past import MAX_SCANNED_STEPS, StagePast
from playground.views.stage.scene import Look, Scene
from playground.views.stage.whole_rows import draw_whole_row
from playground.views.step_log import DiagramStep, StepLog

DRAWING_STYLES = {
    "faint": "dim", "wire": "dim", "alarm": "bad",
    "hue2": "teal", "hue4": "olive", "hue6": "ochre", "warn": "rust",
}  # fmt: skip
"""The styles of the stage's own tags, and mid-tones for the colours that fade on a light ground."""

INDENT = 5
"""The column of the lines below a drawing, which is the first after the events' numbers."""


class HistoryPrinter:
    """Draws events at `speed` per second, or without pauses if that is None."""

    def __init__(self, session: Session, out: StyledPrinter, speed: float | None = None) -> None:
        self._session = session
        self._out = out
        self._speed = speed
        self._columns = terminal_width() or MAX_COLUMNS
        self._past = StagePast(StepLog(session))

    def fits(self) -> bool:
        """Check whether each of the present nodes has room for a lifeline with its whole name."""
        lifelines = self._spread(self._make_scene(self._session.state))
        are_whole = all(lifelines.fit_name(pid, x) == pid for pid, x in lifelines.places)
        return are_whole and not lifelines.crowded

    def print_steps(self, steps: range) -> None:
        """Print these events, with which the run so far ends."""
        if not steps:
            return
        headed = None  # the places of the lifelines whose names were printed last
        for batch in self._split(steps):
            scene = self._make_scene(self._find_arranging_state(batch))
            lifelines = self._spread(scene)
            if lifelines.places != headed:
                self._print_drawn(draw_names(scene, lifelines, is_now=False))
                headed = lifelines.places
            self._print_rows(batch, scene, lifelines)
        logged = [self._past.log[step] for step in steps]
        self._print_aftermath(logged, self._session.history.at(steps.start - 1))

    def _split(self, steps: range) -> Iterator[range]:
        """Yield the batches. A cut begins one, and a heal ends one."""
        first = steps.start
        for step in steps[1:]:
            is_cut = self._past.log[step].record.verb is StepVerb.CUT
            is_healed = self._past.log[step - 1].record.verb is StepVerb.HEAL
            if is_cut or is_healed or step - first == MAX_SCANNED_STEPS:
                yield range(first, step)
                first = step
        yield range(first, steps.stop)

    def _find_arranging_state(self, batch: range) -> State:
        """Return the state whose sides a batch shows: its last one, or that before its heal."""
        last = batch[-1]
        heals = len(batch) > 1 and self._past.log[last].record.verb is StepVerb.HEAL
        return self._session.history.at(last - 1 if heals else last)

    def _make_scene(self, state: State) -> Scene:
        views = [node_view(pid, None, state) for pid in state.world.rules.pids]
        return Scene(Selection(state), views, self._out.hues, Look(selecting=False), self._past)

    def _spread(self, scene: Scene) -> Lifelines:
        # The last column can only hold the space after a text, which is not printed.
        return spread_lifelines(scene, self._columns + 1)

    def _print_rows(self, batch: range, scene: Scene, lifelines: Lifelines) -> None:
        hues = self._out.hues
        rows = self._past.fold_steps(self._session.state, batch)
        labels = scene.with_past(rows).labels
        for row in rows:
            records = [self._past.log[step].record for step in row.content.steps]
            for record in records:
                if hues.learn(record.command):
                    hues.complete(self._session.protocol)
            violates = any(record.alarms for record in records)
            printed = row._replace(is_latest=False, violates=violates)
            for cells in draw_whole_row(printed, lifelines, labels, self._spell):
                self._print_drawn(hues.paint(cells))
            for _ in records:
                pause(self._speed)

    def _spell(self, text: str) -> str:
        """Return a text as it will be printed, so that the lifelines after it stay straight."""
        spelled = spell_on_lifelines(text) if self._out.in_ascii else text
        encoding = sys.stdout.encoding or "utf-8"
        return spelled.encode(encoding, "backslashreplace").decode(encoding)

    def _print_drawn(self, cells: Line) -> None:
        cells = slice_line(cells, 0, len(plain_text(cells).rstrip()))
        if self._out.in_ascii:
            cells = tuple((draw_in_ascii(text), tag) for text, tag in cells)
        self._out.print_row(cells)

    def _print_aftermath(self, logged: list[DiagramStep], before: State) -> None:
        now = self._session.state
        for heading, facts in (
            *aftermath.list_notes(logged),
            *aftermath.list_changes(before, now),
            *aftermath.list_traffic(now, before.step),
            *aftermath.list_violations(logged),
        ):
            margin = line(" " * INDENT, *heading)
            self._out.print_facts(margin, facts, min(line_width(margin), self._columns // 3))
