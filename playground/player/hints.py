"""The hints of a challenge: the steps without commands that follow its task."""

from playground.player import host
from playground.player.actions import key_of
from playground.player.open_session import OpenSession
from playground.text.english import format_count


class Hints:
    """Counts the hints of an open session. Any other script than a challenge has none."""

    def __init__(self, opened: OpenSession) -> None:
        self._opened = opened
        script = opened.playback
        self._challenge = script if script and script.scenario.challenge else None

    @property
    def have_begun(self) -> bool:
        """Whether a challenge has been set up, so that its script has nothing left but hints."""
        script = self._challenge
        return script is not None and script.position > 0 and not self._opened.has_commands

    @property
    def left(self) -> int:
        script = self._challenge
        if script is None or not self.have_begun:
            return 0
        return max(script.numbering.last - script.position, 0)

    @property
    def is_showing(self) -> bool:
        """Whether the current step is a hint."""
        script = self._challenge
        if script is None or script.position < 2:  # the first step is never a hint
            return False
        return not script.scenario.step[script.position - 1].do

    def describe(self) -> str:
        """Say how many hints are left, or return "" if none is left or on the screen."""
        if self.left:
            return f"{format_count(self.left, 'hint')} left"
        return "no hints left" if self.is_showing else ""

    def explain_lack(self, solved: bool) -> str:
        """Say why the key for hints does nothing, and which key leaves the exercise."""
        if solved:
            reason = "this challenge is solved"
        elif self.is_showing:
            reason = "there are no more hints"
        else:
            reason = "this challenge has no hints"
        if self._opened.following is None or "app.following" in host.current.hidden:
            return reason
        return f"{reason}; {key_of('app.following')} opens the next lesson"
