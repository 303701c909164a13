"""What the audience of a lecture sees: the stage, the protocol's picture, and the narration.

The narration is laid out first, and the panes get the rows above it. It uses large letters only in
rows that the panes do not need. The stage chooses its cards from the size of the screen and not
from those rows, so that the cards stay in place while the narration varies. The fractions in this
file trade the size of the letters against room for the stage.

The narrator's state decides what is shown:

    sheet     a page of rules that replaces the narration, if any
    walked    the number of steps taken along a search's trace, or None if the run is not on one
    passed    the user has taken steps that follow neither the script nor such a trace
    withheld  a line that replaces the narration, if the run has diverged from the script
"""

from __future__ import annotations

from textual.app import ComposeResult
from textual.geometry import Region

from playground.text.styled_text import Line, line, line_width, make_visible
from playground.tui.screens.presenter import Presenter
from playground.tui.session.idle_verdicts import IdleVerdicts
from playground.tui.session.narrator import ScriptNarrator
from playground.tui.session.open_session import OpenSession
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.large_pictures import LargePicture
from playground.tui.widgets.lines import FRAME_COLUMNS, Lines
from playground.tui.widgets.narration import Heading, Narration
from playground.tui.widgets.narration_layout import NarrationText
from playground.tui.widgets.property_bar import PropertyBar
from playground.tui.widgets.prose import Prose
from playground.tui.widgets.stage import CAPTION_ROWS
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.stage_plan import Plan
from playground.tui.widgets.tiles import Tiles
from playground.views.selection import Selection
from playground.views.stage.captions import draw_headline


class LectureView(Presenter):
    """A read-only lecture view of a session."""

    narrator: ScriptNarrator

    def __init__(
        self,
        opened: OpenSession,
        narrator: ScriptNarrator,
        since: int,
        selection: Selection | None = None,
    ) -> None:
        """Initially, changes after step `since` are marked."""
        super().__init__(opened.place)
        self.opened = opened
        self.hues = opened.hues
        self.narrator = narrator
        self.since = since
        self.verdicts = IdleVerdicts(self, opened, self.show_verdicts)
        self.stage_panes = StagePanes(opened.session, opened.hues, selection)
        self._picture = LargePicture(self.stage_panes.picture)
        self.alone = ""
        """The pane that fills the screen above the narration: "cluster", "picture" or "diagram"."""
        self.selecting = False
        """Whether the lecturer has asked to select a message."""
        self.plan: Plan = {}

    def compose(self) -> ComposeResult:
        yield Heading()
        with Tiles():
            yield from self.stage_panes.compose()
            yield self._picture
        yield Narration()
        yield Prose(id="notes-pane", title="notes")
        yield PropertyBar()
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        for pane in self.query(Lines):
            pane.can_focus = False  # so that the lecture receives all keys
        self.sync(self.since)

    @property
    def has_script(self) -> bool:
        return self.opened.playback is not None and self.opened.playback.total > 0

    @property
    def unnarrated(self) -> bool:
        """Whether neither a script nor a search result describes the current state."""
        return self.narrator.walked is None and (
            not self.has_script or bool(self.narrator.withheld)
        )

    @property
    def shows_selection(self) -> bool:
        return self.selecting or self.typing or self.narrator.passed or self.unnarrated

    def sync(self, since: int) -> None:
        """Show the current state or the narrator's wave, and mark changes after `since`."""
        self.since = since
        panes = self.stage_panes
        panes.show_state(since, self.narrator.wave)
        panes.diagram.follow(panes.selection.state.step)  # without the steps that were undone
        self.verdicts.follow(panes.selection.state, self.moving)
        self.show_verdicts()

    @property
    def moving(self) -> bool:
        """Whether a live run is taking steps."""
        return bool(self.running)

    def show_verdicts(self) -> None:
        rows = self.verdicts.list_rows()
        notes = self.verdicts.list_notes()
        outside = self.opened.session.spell_outside(self.stage_panes.selection.state)
        self.query_one(PropertyBar).set_content(rows, outside, complete=True, notes=notes)
        self.redraw()  # a violation takes more rows

    def redraw(self) -> None:
        """Show the heading, the narration and the notes, and lay out the panes."""
        script = self.opened.playback
        state = self.opened.session.state
        noted = script.joining.collect_notes(script.done) if script else ""
        place = self.narrator.add_wave(self.narrator.place) or f"event {state.step}"
        if self.narrator.hints.have_begun:
            place = self.narrator.heading
        # The rows that remain for the panes and the narration.
        rest = self.show_heading(self.opened.title, place, noted)
        rest -= self.query_one(PropertyBar).count()
        if self.has_class("-small"):  # the screen shows only that the terminal is too small
            return
        stage = self.stage_panes.stage
        columns, rows = self.app.size
        stage.show_selection(stage.look._replace(selecting=self.shows_selection))
        # The stage chooses its cards for this many rows, less those of the caption that describes
        # the selection. Without a caption the limit is lower by as much, so the cards stay put.
        stage_limit = rows * 3 // 4
        if not self.shows_selection:
            stage_limit -= CAPTION_ROWS
        pane_rows = self.stage_panes.count_needed_rows(columns, stage_limit, rows)
        height = self._narrate(rest, pane_rows)
        set_height(self.query_one(Narration), height)
        self._place_panes(Region(0, 0, columns, rest - height), stage_limit)
        self.stage_panes.redraw()
        if (proof := self.narrator.proof) is not None:
            self.stage_panes.mark_proof(proof)

    def _narrate(self, rest: int, pane_rows: int) -> int:
        """Show the narration and return its height. It shares `rest` rows with the panes, which
        need `pane_rows`.

        Of 40 rows, with panes that need 28, large letters may take the 12 that are spare, and never
        more than 16 (18 below a lone picture or diagram). The text is cut at 26 rows, or at 20 if
        the stage shows a selection.
        """
        narration = self.query_one(Narration)
        size = self.app.size
        if self.unnarrated:
            narration.show_status([self._describe_last_step(), self.narrator.withheld], size.width)
            return narration.count()
        if self.alone in ("picture", "diagram"):  # these adapt to any height
            large_rows = rest * 9 // 20
        else:
            large_rows = min(rest * 2 // 5, rest - pane_rows)
        height = narration.set_content(self.current_text(), size, large_rows, self._large)
        # A long text in normal letters may take more, and a page of rules everything.
        if self.narrator.sheet:
            return min(height, rest)
        return min(height, rest // 2 if self.shows_selection else rest * 2 // 3)

    def _place_panes(self, area: Region, stage_limit: int) -> None:
        panes = self.stage_panes
        if self.alone == "cluster":
            plan = {"stage": area}
        elif self.alone == "picture":
            plan = {"large-picture": area}
            self._picture.fit_to_size()
        elif self.alone == "diagram":
            plan = {"diagram": area}
        else:
            plan = panes.make_plan(
                area, stage_limit, self.app.size.height, requests=self.unnarrated
            )
        self.plan = plan
        self.query_one(Tiles).place(plan)

    def current_text(self) -> NarrationText:
        """Return the narration, with the question and the votes so far."""
        playback = self.opened.playback
        if playback is None or self.narrator.walked is not None:
            return NarrationText([each for each in self.narrator.lines() if each])
        if playback.total and not playback.done and not self.narrator.sheet:
            return self.title_page(playback.scenario.title)
        lines = self.narrator.current_text()
        if not lines and not self.narrator.question:
            lines = [self._describe_last_step()]
        return self.add_question(lines)

    def _describe_last_step(self) -> Line:
        state = self.opened.session.state
        if not state.step:
            return line(make_visible(self.opened.session.protocol.title))
        prefix = f"{make_visible(self.last_command)} · " if self.last_command else ""
        command = line((prefix, "now"))
        log = self.stage_panes.diagram.step_log
        room = max(self.app.size.width - FRAME_COLUMNS - line_width(command), 0)
        return command + draw_headline(log, state, self.since, room)

    @property
    def last_command(self) -> str:
        """The lecturer's last command if it took several steps, or else "".

        This view takes no commands; a subclass that does overrides this.
        """
        return ""
