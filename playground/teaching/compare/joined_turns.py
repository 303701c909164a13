"""Lets one press of a key play, or undo, several steps of a comparison.

A step without narration is joined to the next narrated one, and they are shown together.
"""

from playground.catalog.joining import Joining, NarratedStep
from playground.teaching.compare.lanes import SideBySide


class JoinedTurns:
    """Finds which turns belong together. Steps are joined only while no command has been typed."""

    def __init__(self, lanes: SideBySide) -> None:
        self._lanes = lanes
        self.joining = Joining(lanes.comparison)

    @property
    def _follows_script(self) -> bool:
        """Whether every turn so far has been a whole step of the script."""
        return self._lanes.position == len(self._lanes.turns)

    @property
    def continues(self) -> bool:
        """Whether the next step follows at once. A refusal or a failed expectation must be seen."""
        lanes = self._lanes
        if not (self._follows_script and self.joining.is_joined(lanes.position)):
            return False
        is_refused = any(lanes.turns[-1].refused.values())
        return not is_refused and all(each.ok for _, each in lanes.rows[-1].expectations)

    def find_start(self, lane: str) -> int:
        """Return a lane's event number before the last command, or before the last joined steps."""
        turns = self._lanes.turns
        if not turns:
            return 0
        first = self.joining.find_previous(len(turns)) if self._follows_script else len(turns) - 1
        return turns[first].before[lane]

    def find_narrated(self, lane: str) -> NarratedStep | None:
        """Return a lane's latest step with events, as long as the lanes follow the script."""
        if not self._follows_script:
            return None
        turns = self._lanes.turns
        ends = [*(turn.before[lane] for turn in turns), self._lanes.sessions[lane].state.step]
        return self.joining.find_narrated(len(turns), ends.__getitem__)

    def back(self) -> bool:
        """Undo the last command, or the last step and those joined to it. False at the start."""
        was_scripted = self._follows_script
        if not self._lanes.back():
            return False
        while was_scripted and self.continues:
            self._lanes.back()
        return True
