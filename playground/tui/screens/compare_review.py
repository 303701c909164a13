"""A comparison that a review has opened at a missed question."""

from playground.player.actions import COMPARE_ACTIONS, key_of
from playground.player.narrator import StoryPage
from playground.player.review import Review
from playground.teaching.compare.lanes import SideBySide
from playground.text.styled_text import line, make_visible
from playground.tui.screens.compare import Compare
from playground.tui.widgets.bars import Title


class CompareReview(Compare):
    def __init__(self, side_by_side: SideBySide, review: Review) -> None:
        super().__init__(side_by_side)
        self.review = review

    @property
    def following(self) -> None:
        """Nothing: the review decides what follows."""
        return None

    def sync(self) -> None:
        super().sync()
        lanes = self.side_by_side
        if lanes.position == self.review.asked.position and self.narrator.question is not None:
            title = line((f" {make_visible(lanes.comparison.title)}", "strong"))
            self.query_one(Title).set_content(title, line(f"{self.review.heading} "))

    def _make_page(self) -> StoryPage:
        page = super()._make_page()
        lanes = self.side_by_side
        narrator = self.narrator
        if narrator.open or narrator.wave:
            return page
        has_more = (narrator.has_more or not lanes.over) and not narrator.withheld
        keys = self.review.describe_keys(key_of("next", COMPARE_ACTIONS), has_more)
        return page._replace(prompt=[*page.prompt, line((keys, "dim"))])
