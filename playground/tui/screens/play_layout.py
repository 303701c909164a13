"""Places the play screen's panes: the stage, the details, or one pane alone.

Unless a pane is alone, the story is at the top and the prompt at the bottom. The rows between them
hold either the stage with its picture, or the details: cards, the queue beside the code trace, and
the diagram or the log. The result is a plan, in which no two regions overlap; a pane without a
region is hidden. A negative cut in `split_horizontal` counts from the bottom.

The *story* is the script's narration, and the *prompt* its question or task. The code trace has the
id "effect".
"""

from collections.abc import Sequence

from textual.app import ComposeResult
from textual.geometry import Region, Size
from textual.screen import Screen

from playground.text.styled_text import Line
from playground.tui.widgets.bars import WIDE_COLUMNS, fit_terminal
from playground.tui.widgets.lines import FRAME_COLUMNS, Lines
from playground.tui.widgets.property_bar import PropertyBar
from playground.tui.widgets.prose import Log, NarrationPane, Prose
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.stage_plan import Plan, drop_empty
from playground.tui.widgets.tiles import Tiles

DETAIL_PANES = ("queue", "effect", "log")

BAR_ROWS = 2
"""The rows of the title and the keys."""

TABLE_ROWS = 7
"""The height that the queue's table and the code trace need to be useful."""

EDGE_ROWS = 2
"""The upper and the lower edge of a frame."""

MIN_CARD_ROWS = 3
MIN_DIAGRAM_ROWS = 6
"""The heights below which the details leave out the cards and the diagram."""


def _limit_prompt(rows: int) -> int:
    """Return how many of the rows below the story the prompt may take from the stage."""
    return rows * 2 // 3


class PlayLayout:
    def __init__(self, screen: Screen[None], panes: StagePanes) -> None:
        self._screen = screen
        self._panes = panes
        self.story = NarrationPane("story")
        self.prompt = NarrationPane("prompt")
        self.queue = Queue(panes.selection)
        self.log = Log()
        self.effect = Prose(id="effect", indent=2, title="preview")
        self.verdicts = PropertyBar()
        self._tiles = Tiles()
        self.plan: Plan = {}
        self.size = Size()
        self.details = False
        self.alone = ""
        """The pane that fills the screen, if any."""
        self._shows_log = False

    def compose(self) -> ComposeResult:
        with self._tiles:
            yield self.story
            yield from self._panes.compose()
            yield from (self.queue, self.effect, self.log, self.prompt)
        yield self.verdicts

    @property
    def home(self) -> str:
        """The pane in which messages are selected."""
        return "queue" if self.details else "stage"

    def resize(self, size: Size) -> None:
        self.size = size
        fit_terminal(self._screen, size)
        self.verdicts.redraw()  # their rows depend on the screen's height

    def request(self, name: str) -> None:
        """Choose a layout that has this pane. It is maximised later if there is no room."""
        has_history = self._panes.stage.look.history  # which takes the place of the diagram
        if name in DETAIL_PANES or (name == "diagram" and has_history):
            self.details = True
        if name in ("log", "diagram"):  # they share a region
            self._shows_log = name == "log"
        # If a pane is maximised, the requested one takes its place; the home pane restores all.
        self.alone = name if self.alone and name != self.home else ""

    def count_rows(self, paragraphs: Sequence[Line]) -> int:
        """Return the rows that narration takes."""
        return self.story.count_lines(paragraphs, self.size.width - FRAME_COLUMNS)

    def has_room_for_prompt(self, story_rows: int, prompt_rows: int) -> bool:
        rows = self.size.height - BAR_ROWS - self.verdicts.count() - story_rows
        return prompt_rows <= _limit_prompt(rows)

    def place_panes(self, story_rows: int, prompt_rows: int, requests: bool, bare: bool) -> None:
        """Position the panes around a story and a prompt of these heights.

        A story as high as the screen hides all other panes. With `requests`, the clients' requests
        are listed below the stage. A `bare` stage has no panes below it.
        """
        if self._screen.has_class("-small") or not self.size:
            return
        area = Region(0, 0, self.size.width, self.size.height - BAR_ROWS - self.verdicts.count())
        if self.alone:
            plan = self._plan_alone(area)
        elif story_rows >= self.size.height:
            plan = {"story": area}
        else:
            story, below = area.split_horizontal(min(story_rows, area.height // 2))
            prompt_rows = min(prompt_rows, _limit_prompt(below.height))
            middle, prompt = below.split_horizontal(below.height - prompt_rows)
            plan = {"story": story, "prompt": prompt}
            plan |= self._plan_middle(middle, story_rows, requests, bare)
        self._apply(drop_empty(plan))

    def _plan_middle(self, area: Region, story_rows: int, requests: bool, bare: bool) -> Plan:
        """Fill the rows between the story and the prompt."""
        if self.details:
            return self._plan_details(area)
        # The cards are chosen as if there were no prompt and no verdicts, so that they stay put.
        limit = self.size.height - BAR_ROWS - story_rows
        if bare:
            self._panes.measure_stage(area.width, limit, self.size.height)
            return {"stage": area}
        return self._panes.make_plan(area, limit, self.size.height, requests)

    def _apply(self, plan: Plan) -> None:
        """Move the panes, and the focus if its pane has been hidden."""
        if plan == self.plan:
            return
        self.plan = plan
        self._tiles.place(plan)
        focused = self._screen.focused
        if focused is None or (isinstance(focused, Lines) and focused.id not in plan):
            self.focus(self.alone or self.home)

    def focus(self, name: str) -> None:
        if name in self.plan:
            self._screen.set_focus(self._screen.query_one(f"#{name}"), scroll_visible=False)

    def _plan_alone(self, area: Region) -> Plan:
        """Give one pane the area. A tall diagram leaves a third to its selected step's trace."""
        if self.alone == "stage":
            self._panes.measure_stage(area.width, area.height, self.size.height)
        if self.alone != "diagram" or area.height < 2 * MIN_DIAGRAM_ROWS:
            return {self.alone: area}
        diagram, effect = area.split_horizontal(-area.height // 3)
        return {"diagram": diagram, "effect": effect}

    def _plan_details(self, area: Region) -> Plan:
        """Place the cards, the queue's table with the code trace, and the diagram or the log.

        The table and the trace come first: side by side on a wide screen, and otherwise stacked.
        The cards take at most 2/5 of the rows, and the diagram 2/5 of the rest if enough remain.
        Of 40 rows on a wide screen, the cards may take 16. If they need 10, the diagram gets 12,
        and the table and the trace 18.
        """
        is_wide = area.width >= WIDE_COLUMNS
        # The rows for the table and the trace: at least, and before a diagram may be added.
        if is_wide:
            least_rows = TABLE_ROWS
            roomy_rows = TABLE_ROWS + EDGE_ROWS
        else:
            least_rows = 2 * TABLE_ROWS - EDGE_ROWS
            roomy_rows = 2 * (TABLE_ROWS + EDGE_ROWS)
        max_card_rows = min(area.height - least_rows, area.height * 2 // 5)
        needed_card_rows = self._panes.stage.measure_rows(area.width, max_card_rows)
        card_rows = min(needed_card_rows, max_card_rows) if max_card_rows >= MIN_CARD_ROWS else 0
        plan: Plan = {}
        plan["stage"], area = area.split_horizontal(card_rows)
        if area.height >= roomy_rows + MIN_DIAGRAM_ROWS:
            history = "log" if self._shows_log else "diagram"
            area, plan[history] = area.split_horizontal(-(area.height * 2 // 5))
        if is_wide:
            plan["queue"], plan["effect"] = area.split_vertical(area.width * 3 // 5)
        else:
            plan["queue"], plan["effect"] = area.split_horizontal((area.height + 1) // 2)
        return plan
