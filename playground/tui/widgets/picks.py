"""Single-choice and multiple-choice inputs, with the choices side by side."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import ClassVar

from rich.style import Style
from rich.text import Text
from textual import events
from textual.binding import Binding, BindingType
from textual.geometry import Size
from textual.message import Message
from textual.widget import Widget

from playground.text.styled_text import HUES, make_visible, width
from playground.tui.widgets.contrast import raise_contrast
from playground.views.hues import Hues

CHOICE_GAP = "  "


class Picks(Widget, can_focus=True):
    """A row of choices. Arrows move and a letter jumps; if `many`, space toggles one and * all."""

    COMPONENT_CLASSES: ClassVar[set[str]] = {"picks--chosen", "picks--here", "picks--aside"}
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("left", "move(-1)", "left", show=False),
        Binding("right", "move(1)", "right", show=False),
        Binding("space", "take", "choose", show=False),
        Binding("asterisk", "take_all", "all or none", show=False),
    ]

    @dataclass
    class Changed(Message):
        picks: Picks

        @property
        def control(self) -> Picks:
            return self.picks

    def __init__(
        self, choices: Sequence[str], chosen: Sequence[str], many: bool, labels: Mapping[str, str]
    ) -> None:
        super().__init__()
        self.choices = list(choices)
        self.labels = [make_visible(labels.get(choice, choice)) for choice in choices]
        self.chosen = [c for c in choices if c in chosen]
        self.many = many
        self.here = self.choices.index(self.chosen[0]) if self.chosen else 0

    @property
    def value(self) -> str:
        return ",".join(self.chosen)

    def get_content_height(self, container: Size, viewport: Size, width: int) -> int:
        return max((y for _, _, y in self._option_positions(width)), default=0) + 1

    def render(self) -> Text:
        text = Text(no_wrap=True)
        row = 0
        for index, _, y in self._option_positions(self.size.width):
            if y > row:
                text.append("\n")
                row = y
            text.append(self._option_text(index), self._option_style(index))
            text.append(CHOICE_GAP)
        return text

    def action_move(self, by: int) -> None:
        self._move_to(max(0, min(len(self.choices) - 1, self.here + by)))

    def action_take(self) -> None:
        self._select(self.here)

    def action_take_all(self) -> None:
        """Select all choices, or none if all are already selected."""
        if self.many:
            self._set_chosen([] if self.chosen == self.choices else [*self.choices])

    def on_key(self, event: events.Key) -> None:
        """Move to the next choice that begins with the typed letter, around the end."""
        if event.character and event.character.isalnum():
            order = [*range(self.here + 1, len(self.choices)), *range(self.here + 1)]
            for index in order:
                if self.labels[index].lower().startswith(event.character.lower()):
                    event.stop()
                    self._move_to(index)
                    return

    def on_click(self, event: events.Click) -> None:
        for index, x, y in self._option_positions(self.size.width):
            if event.y == y and x <= event.x < x + width(self._option_text(index)):
                self._move_to(index)
                if self.many:
                    self._select(index)

    def on_focus(self) -> None:
        self.refresh()

    def on_blur(self) -> None:
        self.refresh()

    def _move_to(self, index: int) -> None:
        self.here = index
        if not self.many:
            self._select(index)
        self.refresh()

    def _select(self, index: int) -> None:
        choice = self.choices[index]
        if not self.many:
            chosen = [choice]
        else:
            toggled = set(self.chosen).symmetric_difference([choice])
            chosen = [each for each in self.choices if each in toggled]
        self._set_chosen(chosen)

    def _set_chosen(self, chosen: list[str]) -> None:
        if chosen != self.chosen:
            self.chosen = chosen
            self.post_message(self.Changed(self))
        self.refresh()

    def _option_text(self, index: int) -> str:
        """Return a choice with a symbol that shows without colour whether it is selected."""
        choice = self.choices[index]
        on, off = ("[x]", "[ ]") if self.many else ("(•)", "( )")
        return f"{on if choice in self.chosen else off} {self.labels[index]}"

    def _option_style(self, index: int) -> Style:
        if self.has_focus and index == self.here:
            return self.get_component_rich_style("picks--here")
        if self.choices[index] in self.chosen:
            return self.get_component_rich_style("picks--chosen")
        return Style.null()

    def _option_positions(self, columns: int) -> Iterator[tuple[int, int, int]]:
        """Yield the index, x and y of each choice."""
        x = y = 0
        for index in range(len(self.choices)):
            size = width(self._option_text(index))
            if x and x + size > columns:
                x, y = 0, y + 1
            yield index, x, y
            x += size + len(CHOICE_GAP)


class Dial(Picks):
    """A single-choice input that rotates its choices, so that the selected one is always first."""

    COMPONENT_CLASSES: ClassVar[set[str]] = {f"lines--{hue}" for hue in HUES}

    def action_move(self, by: int) -> None:
        self._move_to((self.here + by) % len(self.choices))

    def _option_text(self, index: int) -> str:
        name = self.labels[index]
        if index != self.here:
            return name
        pointer = "▸ " if self.has_focus else "  "
        longest = max(map(len, self.labels))  # so that the others stay in place as it turns
        return pointer + name.ljust(longest + 1)

    def _option_style(self, index: int) -> Style:
        """Give the selected choice the colour that its first value has on the screen, if any."""
        if index != self.here:
            return self.get_component_rich_style("picks--aside")
        hues: Hues | None = getattr(self.screen, "hues", None)
        cells = hues.paint(((self.choices[index], "strong"),)) if hues else ()
        hue_classes = [f"lines--{tag}" for _, tag in cells if tag in HUES]
        colour = self.get_component_rich_style(*hue_classes[:1], partial=True)
        return raise_contrast(super()._option_style(index) + colour, self.app)

    def _option_positions(self, columns: int) -> Iterator[tuple[int, int, int]]:
        """Yield the positions of the selected choice, and of as many others as fit beside it."""
        x = 0
        for index in (*range(self.here, len(self.choices)), *range(self.here)):
            size = width(self._option_text(index))
            if x and columns > 0 and x + size > columns:  # before its layout it has no width
                return
            yield index, x, 0
            x += size + len(CHOICE_GAP)
