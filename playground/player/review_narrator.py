"""The narration of a scenario that a review has opened at a missed question."""

from playground.player.actions import key_of
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.player.review import Review
from playground.session.playback.playback import Playback


class ReviewNarrator(ScriptNarrator):
    _playback: Playback

    def __init__(self, opened: OpenSession, review: Review) -> None:
        super().__init__(opened)
        self._review = review

    @property
    def _is_at_question(self) -> bool:
        return self._playback.position == self._review.asked.position and self.question is not None

    @property
    def heading(self) -> str:
        return self._review.heading if self._is_at_question else super().heading

    @property
    def opens_midway(self) -> bool:
        return self._is_at_question and self._playback.position > 1

    @property
    def hint(self) -> str:
        if self.open or self.wave:
            return super().hint
        has_more = (self._opened.scripted or self.has_more) and not self.withheld
        return self._review.describe_keys(key_of("next"), has_more)
