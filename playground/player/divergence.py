"""Whether a script's narration still describes the run.

Prose cannot be checked, so it counts as true only in the state that the script itself reaches, and
only if the step's expectations hold there. A user who has left the script, by taking steps of their
own, may still arrive in that state. The narration is then shown again.
"""

from playground.core import World
from playground.player.actions import key_of
from playground.session.branch import Branch
from playground.session.playback.expectations import Expectation, compare, flatten
from playground.session.playback.playback import Playback, PlayedStep
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line
from playground.values import replace

MAX_COMPARED_STEPS = 500
"""The maximum length of a run that is compared with the script; longer replays are too slow."""

CONTRADICTION_LINE = line(("This run contradicts the script, so its narration is hidden.", "warn"))


def divergence_line() -> Line:
    """Return the line that replaces the narration after the user has changed the run."""
    return line(
        "This run has diverged from the script. ", (key_of("return"), "key"), " returns to it."
    )


class Divergence:
    """Compares a playback with what its script alone would have done."""

    def __init__(self, playback: Playback) -> None:
        self._playback = playback
        self._failed: dict[tuple[Branch, int, int], list[Expectation]] = {}  # by `_position`
        self._replay: Playback | None = None  # a second playback, without the user's steps
        self._replayed: list[World] = []  # after each step of the script

    @property
    def reason(self) -> Line:
        """Why the current step's narration may be false; empty if it holds."""
        playback = self._playback
        if not playback.total or playback.scenario.challenge is not None:
            return ()  # a challenge narrates its task, which the user's moves do not change
        if playback.diverged_after is not None:
            is_as_scripted = self._matches(playback.diverged_after) and not self.failed
            return () if is_as_scripted else divergence_line()
        # The run has not left the script, so any later events are those of the script's next step.
        if playback.is_past_step:
            label = playback.numbering.label(playback.position + 1)
            partly = f"Step {label} of the script is partly undone. "
            return line(partly, (key_of("next"), "key"), " completes it.")
        return CONTRADICTION_LINE if self.failed else ()

    def record(self, played: PlayedStep) -> None:
        """Keep the results of the step just played, so that they are not computed twice."""
        self._failed[self._position] = [e for e in played.expectations if not e.ok]

    @property
    def failed(self) -> list[Expectation]:
        """The expectations of the current step that the run does not meet."""
        if self._position not in self._failed:
            self._failed[self._position] = self._check()
        return self._failed[self._position]

    @property
    def _position(self) -> tuple[Branch, int, int]:
        """The branch that stores the current step, that step, and the position in the script."""
        history = self._playback.session.history
        return history.branch.owner(history.step), history.step, self._playback.position

    def _check(self) -> list[Expectation]:
        """Evaluate the current step's expectations, and return those that are not met."""
        session = self._playback.session
        position = self._playback.position
        table = self._playback.scenario.step[position - 1].expect if position else {}
        results = []
        for what, expected in flatten(session, table):
            try:
                results += compare(session, position, what, expected)
            except BadInput as error:  # such as a field of a traitor's strategy
                results.append(Expectation(position, what, str(expected), error.sentence, False))
        return [e for e in results if not e.ok]

    def _matches(self, diverged_after: int) -> bool:
        """Check whether the current world equals the one that the script alone would produce.

        Duplicates of messages in flight are ignored.
        """
        playback = self._playback
        session = playback.session
        if session.state.step > MAX_COMPARED_STEPS:
            return False
        try:
            if playback.began_after > diverged_after:  # the script has continued since then
                scripted = self._replay_script()
            else:  # the run itself has been in the script's world
                scripted = session.history.at(diverged_after).world
        except BadInput:
            return False
        world = session.world
        # Compare all but the rules and the network, and then the network as a set.
        is_rest_equal = replace(scripted, rules=world.rules, network=world.network) == world
        return is_rest_equal and set(scripted.network) == set(world.network)

    def _replay_script(self) -> World:
        """Replay the script alone up to the current step."""
        if self._replay is None:
            self._replay = Playback(self._playback.file, again=False)
        while len(self._replayed) < self._playback.position:
            self._replay.skip()
            self._replayed.append(self._replay.session.world)
        return self._replayed[self._playback.position - 1]
