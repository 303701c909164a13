"""The comparison screen, which runs one script on several protocols side by side."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePath
from typing import TYPE_CHECKING, ClassVar

from textual import events, on
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.containers import Container, Horizontal
from textual.message import Message

from playground.search.request import VERBS
from playground.session.long_run import LongTask
from playground.session.session import Session
from playground.teaching.compare.differences import describe_differences
from playground.teaching.compare.lane_command import Turn
from playground.teaching.compare.lanes import HISTORY_COMMANDS, SideBySide
from playground.teaching.compare.verdict_table import availability_lines
from playground.text.errors import BadInput
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible, plain_text
from playground.tui.dialogs.pages import help_page
from playground.tui.dialogs.pick_screen import HelpScreen
from playground.tui.keys.actions import COMPARE_ACTIONS, key_of, make_bindings
from playground.tui.lazy import lazy_import
from playground.tui.screens.command_screen import CommandScreen
from playground.tui.screens.quiz import QuizScreen
from playground.tui.session.comparison_narrator import ComparisonNarrator
from playground.tui.session.narrator import (
    answer_hint,
    brighten,
    failure_line,
    format_sources,
    next_part_hint,
    question_lines,
    recap,
)
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.bars import Buttons, KeyBar, SplitBar, Title
from playground.tui.widgets.lane import LaneState, LaneView
from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.tui.widgets.prose import NarrationPane, Prose
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.canvas import Lanes

if TYPE_CHECKING:
    from playground.catalog import course
    from playground.catalog.course import CoursePlace
    from playground.tui.dialogs import long_run_screen
    from playground.tui.forms import suggest
    from playground.tui.screens import compare_lecture
    from playground.tui.session import leading
else:
    suggest = lazy_import("playground.tui.forms.suggest")
    leading = lazy_import("playground.tui.session.leading")
    compare_lecture = lazy_import("playground.tui.screens.compare_lecture")
    course = lazy_import("playground.catalog.course")
    long_run_screen = lazy_import("playground.tui.dialogs.long_run_screen")

MIN_LANE_COLUMNS, MIN_SIDE_BY_SIDE_COLUMNS = 25, 68
"""The minimum width of a lane, and of a screen that shows lanes side by side. A narrower screen
shows only the selected lane.
"""

SINGLE_LANE_COMMANDS = frozenset({*HISTORY_COMMANDS, "until", "save", "changed", *VERBS})
"""Commands that work only in a single lane."""

MIN_SIZE = (60, 16)
BAR_ROWS, MIN_NARRATION_ROWS, MIN_LANE_ROWS = 2, 4, 6
"""The rows of the title and footer, and the minimum heights of the narration and of a lane."""

FRAME_ROWS = 2
"""The rows that a frame takes."""

TALL_ROWS, VERY_TALL_ROWS = 32, 50
"""The heights at which diagrams appear, and at which they get as much space as the nodes."""


class Compare(QuizScreen, CommandScreen):
    CSS_PATH: ClassVar[list[str | PurePath]] = ["play.tcss", "compare.tcss"]
    AUTO_FOCUS = ""
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(COMPARE_ACTIONS)]
    narrator: ComparisonNarrator

    class Opened(Message):
        """Asks the app to open a lane as a session of its own."""

        def __init__(self, title: str, session: Session, past: list[str]) -> None:
            """`past` holds the commands that the lane has executed."""
            super().__init__()
            self.title = title
            self.session = session
            self.past = past

    def __init__(self, side_by_side: SideBySide, place: CoursePlace | None = None) -> None:
        """`place` is the comparison's position in a course, if it was opened from one."""
        super().__init__()
        self.place = place
        self.side_by_side = side_by_side
        self.narrator = ComparisonNarrator(side_by_side)
        self.hues = self.narrator.hues
        self.chosen = 0
        self._lanes = [
            LaneView(number, name, session)
            for number, (name, session) in enumerate(side_by_side.sessions.items(), start=1)
        ]

    def compose(self) -> ComposeResult:
        yield Title()
        with Container(id="upper"):
            yield NarrationPane("story")
            yield Prose(id="differences", indent=2, title="differences")
        with Horizontal(id="lanes"):
            yield from self._lanes
        yield from self.command_rows()
        yield KeyBar(COMPARE_ACTIONS)
        yield Prose(id="too-small")

    def complete_command(self, start: str) -> Iterator[str]:
        return suggest.lane_lines(self.side_by_side, start, self._lanes[self.chosen].title)

    def on_mount(self) -> None:
        for pane in self.query("#diagram, #story, #differences"):
            pane.can_focus = False  # so that keys act on all lanes
        self.sync()

    def on_resize(self, event: events.Resize) -> None:
        columns, rows = event.size
        small = columns < MIN_SIZE[0] or rows < MIN_SIZE[1]
        self.set_class(small, "-small")
        self.set_class(
            columns < max(MIN_LANE_COLUMNS * len(self._lanes), MIN_SIDE_BY_SIDE_COLUMNS), "-alone"
        )
        self.set_class(rows >= TALL_ROWS and self._can_fit_diagrams(columns), "-tall")
        self.set_class(rows >= VERY_TALL_ROWS, "-taller")
        sentence = (
            f"{columns}x{rows} is too small; enlarge the terminal to {MIN_SIZE[0]}x{MIN_SIZE[1]}."
        )
        self.query_one("#too-small", Prose).set_paragraphs([line(sentence)])
        self.query_one("#differences", Prose).set_paragraphs(self._difference_lines())
        self.call_after_refresh(self._arrange)  # once the lines are wrapped

    def _can_fit_diagrams(self, columns: int) -> bool:
        """Return whether the diagrams show all their nodes; otherwise arrows would lead nowhere."""
        room = columns // len(self._lanes) - FRAME_COLUMNS
        drawn = (Lanes.fit(lane.session.world.rules.pids, room) for lane in self._lanes)
        return self.has_class("-alone") or all(each.left + each.columns <= room for each in drawn)

    def _arrange(self) -> None:
        """Size the narration first, leaving a minimum height for the lanes."""
        pane, apart = self.query_one("#story", Prose), self.query_one("#differences", Prose)
        if not pane.columns:
            return  # there was no layout yet
        rows, top = self.size.height - BAR_ROWS, self.query_one("#upper")
        lanes = 0 if self.has_class("-narration-only") else max(rows // 3, MIN_LANE_ROWS)
        narration_rows, differing = pane.count() + FRAME_ROWS, apart.count() + FRAME_ROWS
        if self.has_class("-alone"):  # one above the other
            verdicts = min(differing, len(self._lanes) + 1 + FRAME_ROWS, rows // 2)
            narration_rows = max(min(narration_rows, rows - verdicts), MIN_NARRATION_ROWS)
            if narration_rows + differing + lanes > rows:
                differing = verdicts
            if (
                rows - narration_rows - differing < MIN_NARRATION_ROWS
            ):  # too little is left for a lane
                differing = rows - narration_rows
            set_height(pane, narration_rows)
            set_height(top, narration_rows + differing if lanes else None)
        else:
            pane.styles.height = "100%"
            if not self.has_class("-tall"):  # the lanes repeat this, and need the space
                differing = min(differing, rows // 3)
            most = rows - max(rows * 2 // 5, MIN_LANE_ROWS)
            set_height(
                top,
                max(rows // 4, min(max(narration_rows, differing), most)) if lanes else None,
            )

    @property
    def following(self) -> CoursePlace | None:
        """The next part of the course, if any."""
        return course.find_next_part(self.side_by_side.path, self.place)

    # ---- showing the current state

    def sync(self) -> None:
        side_by_side = self.side_by_side
        turns = side_by_side.turns
        for index, lane in enumerate(self._lanes):
            lane.since = turns[-1].before[lane.title] if turns else 0
            lane.past = [
                row.views[lane.title].partition_status for row in self.side_by_side.rows[:-1]
            ]
            lane.set_class(index == self.chosen, "-chosen")
            lane.sync(index == self.chosen)
        where = f"{side_by_side.done} of {side_by_side.total}"
        title = make_visible(side_by_side.comparison.title)
        self.query_one("#title", SplitBar).set_content(
            line((f" {title}", "strong"), (" · side by side", "dim")),
            line((f"step {where} ", "")),
        )
        pane = self.query_one("#story", Prose)
        over = side_by_side.done == side_by_side.total
        hint = next_part_hint(self.following) if over else ""
        if self.narrator.open:
            hint = answer_hint(self.narrator, key_of("next", COMPARE_ACTIONS))
        pane.set_paragraphs(self._narration_lines(), about=hint)
        pane.set_title(f"narration · {where}", pane.more)
        self.query_one("#differences", Prose).set_paragraphs(self._difference_lines())
        self._arrange()
        if self.place is not None or self.narrator.lectured:
            leading.publish_lanes(self.place, side_by_side, self.narrator)

    def show_answer(self) -> None:
        self.sync()

    def _narration_lines(self) -> list[Line]:
        comparison = self.side_by_side.comparison
        if not self.side_by_side.rows:
            about = [
                line((make_visible(comparison.title), "strong")),
                *parse_paragraphs(comparison.lesson),
            ]
            about.append(line((f"{key_of('next', COMPARE_ACTIONS)} ", "key"), "starts the script."))
            return [*about, *format_sources(comparison.seeds)]
        row = self.side_by_side.rows[-1]
        if self.narrator.withheld:
            return self.narrator.current_text()
        lines = [
            *recap(comparison, row.number),
            *map(brighten, parse_paragraphs(row.say)),
            *question_lines(self.narrator),
        ]
        if self.side_by_side.done == self.side_by_side.total:
            lines += [line(("End of the script. ", "strong"), "Continue on your own.")]
        done = [each for each in comparison.step[row.number - 1].do if "$" not in each]
        return [*lines, line((make_visible(" · ".join(done)), "dim"))] if done else lines

    def _difference_lines(self) -> list[Line]:
        if not self.side_by_side.rows:
            return [line(("Nothing has happened yet.", "dim"))]
        row = self.side_by_side.rows[-1]
        failed = [
            (name, e) for name, e in row.expectations if not e.ok and self.narrator.left is None
        ]
        lines = [
            line((f"{make_visible(name)}: ", "strong"), *failure_line(e)) for name, e in failed
        ]
        if self.has_class("-alone"):  # the other lanes are hidden, with their verdicts
            lines += availability_lines(self.side_by_side, self.app.size.width - FRAME_COLUMNS)
        return [*lines, *describe_differences(row)]

    # ---- user actions

    def advance(self, line: str | None = None) -> str | None:
        """Run `line`, or the next step of the script, in all lanes. Return the error message, if
        any.
        """
        try:
            turning = self.side_by_side.begin(line)
            if not long_run_screen.run_briefly(turning):
                self.call_later(self._wait_for, turning)
                return None
            self._show(turning)
        except BadInput as error:
            return error.sentence
        return None

    def _wait_for(self, turning: LongTask[Turn]) -> None:
        """Show a progress dialog while a slow command runs in all lanes. Esc stops it there."""

        def over(_: str | None) -> None:
            try:
                self._show(turning)
            except BadInput as error:
                self.warn(error.sentence)
                return
            if self.side_by_side.turns[-1].cut_short:
                self.warn("stopped; all running lanes took the same number of steps")

        esc = long_run_screen.stop_hint(key_of("back", COMPARE_ACTIONS), "undoes the whole command")
        self.app.push_screen(long_run_screen.LongRunScreen(turning, esc), over)

    def _show(self, turning: LongTask[Turn]) -> None:
        """Finish running a command or script step in all lanes, and show its result."""
        row = self.side_by_side.finish(turning)
        if self.side_by_side.turns[-1].complete:
            self.narrator.reset_question(row.number)
        self.sync()
        if self.narrator.left is None and self.side_by_side.done == self.side_by_side.total:
            self._check_end()

    def _check_end(self) -> None:
        """Warn about each final expectation that a lane does not meet."""
        for name, e in (each for each in self.side_by_side.end() if not each[1].ok):
            self.warn(f"{name}: expected {e.what} = {e.expected}, but got {e.got}")

    def execute(self, typed: str) -> str | None:
        """Execute a typed command and return the error message, if any."""
        if typed.strip() == "undo":
            self.action_back()
            return None
        verbs = (each.split()[0] for each in typed.split("\n") if each.strip())
        if verb := next((each for each in verbs if each in SINGLE_LANE_COMMANDS), ""):
            key = key_of("open", COMPARE_ACTIONS)
            return f"{verb} works only in a single lane; {key} opens the selected lane"
        return self.advance(typed)

    def _act(self, line: str | None = None) -> None:
        if wrong := self.advance(line):
            self.warn(wrong)

    def _inform(self, sentence: str) -> None:
        self.notify(sentence, markup=False)

    def action_next(self) -> None:
        """Reveal the answer or take the next step. After the last step, continue the course."""
        side_by_side = self.side_by_side
        if self.narrator.reveal():
            self.sync()
        elif self.place is None or side_by_side.done < side_by_side.total:
            self._act()
        else:
            self.app.call_later(self.app.run_action, "following")

    def action_back(self) -> None:
        if self.side_by_side.back():
            self.sync()

    def action_return(self) -> None:
        """Undo all commands since the run diverged from the script."""
        if self.narrator.left is None:
            self._inform("this run already follows the script")
        while self.narrator.left is not None:
            self.side_by_side.back()
        self.sync()

    def action_step(self) -> None:
        self._act("step")

    def action_finish(self) -> None:
        self._act("finish")

    def action_choose(self, number: int) -> None:
        if number <= len(self._lanes):
            self.chosen = number - 1
            self.sync()

    def action_lane(self, by: int) -> None:
        self.chosen = (self.chosen + by) % len(self._lanes)
        self.sync()

    def action_scroll(self, by: int) -> None:
        """Scroll the selected lane, or the narration if it is maximised."""
        if self.has_class("-narration-only"):
            self.query_one("#story", Prose).action_move(by)
        else:
            self._lanes[self.chosen].query_one(LaneState).action_move(by)

    def action_narration(self) -> None:
        """Toggle between all panes and only the narration and differences."""
        self.toggle_class("-narration-only")
        self._arrange()

    def action_sideways(self, by: int) -> None:
        """Scroll the selected lane's diagram by one node."""
        self._lanes[self.chosen].query_one(SpaceTime).shift(by)

    def action_copy(self) -> None:
        """Copy the narration and the differences to the clipboard."""
        lines = [plain_text(each) for each in (*self._narration_lines(), *self._difference_lines())]
        self.app.copy_to_clipboard("\n".join(lines))
        self._inform("copied the narration and the differences")

    def action_open(self) -> None:
        """Open the selected lane as a session of its own."""
        name, lanes = self._lanes[self.chosen].title, self.side_by_side
        title = f"{lanes.comparison.title}: {name}"
        self.post_message(self.Opened(title, lanes.copy(name), lanes.lines(name)))

    def action_lecture(self) -> None:
        """Switch to lecture mode. Steps taken there remain when it is closed."""
        lecturing = compare_lecture.CompareLecture(self)
        self.app.push_screen(lecturing, lambda _: self.sync())

    def action_help(self) -> None:
        self.app.push_screen(HelpScreen(help_page(COMPARE_ACTIONS)), self._handle_pick)

    def action_menu(self) -> None:
        self.app.call_later(self.app.run_action, "menu")

    def action_quit(self) -> None:
        self.app.exit(0)

    def _handle_pick(self, action: str | None) -> None:
        if action:
            self.call_later(self.run_action, action)

    @on(LaneView.Picked)
    def _handle_click(self, event: LaneView.Picked) -> None:
        self.chosen = event.lane.number - 1
        self.sync()
        if event.twice:
            self.action_open()

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        await self.run_action(event.action)
