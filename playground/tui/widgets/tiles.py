"""A container that puts each child in a given region."""

from collections.abc import Mapping

from textual.geometry import NULL_OFFSET, NULL_SPACING, Region, Size
from textual.layout import ArrangeResult, Layout, WidgetPlacement
from textual.widget import Widget

from playground.tui.textual_internals import forget_arrangement
from playground.tui.widgets.backdrop import Backdrop


class _FixedLayout(Layout):
    name = "fixed"

    def __init__(self) -> None:
        self.regions: Mapping[str, Region] = {}

    def arrange(
        self, parent: Widget, children: list[Widget], size: Size, greedy: bool = True
    ) -> ArrangeResult:
        """Place each child in its region. If the container shrinks, crop instead of moving."""
        return [
            WidgetPlacement(region.intersection(size.region), NULL_OFFSET, NULL_SPACING, child)
            for child in children
            if (region := self.regions.get(child.id or ""))
        ]


class Tiles(Backdrop):
    """Places its children by a plan that the screen computes, instead of by Textual's layouts."""

    def __init__(self) -> None:
        super().__init__()
        self._fixed = _FixedLayout()

    @property
    def layout(self) -> Layout:
        return self._fixed

    def place(self, regions: Mapping[str, Region]) -> None:
        """Give each child the region under its id, and hide those that have none."""
        if regions == self._fixed.regions:
            return
        self._fixed.regions = regions
        for child in self.children:
            child.display = child.id in regions
        forget_arrangement(self)
        self.refresh(layout=True)
