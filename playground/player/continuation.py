"""Decides what the action `next` does, for the screen and the line mode alike."""

from typing import Literal

from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession

Continuation = Literal["trace", "event", "exercise", "more", "no hint", "step", "course", "end"]
"""
trace     follow the trace that a search has found
event     run one event of the live schedule
exercise  nothing, because a tutorial waits for the user to act
more      show an answer, a page of rules or the conclusion
no hint   nothing, because a challenge's hints are used up or not needed
step      play the script's next step
course    open the next part of the course
end       nothing, because the script is over
"""


def choose_continuation(opened: OpenSession, narrator: ScriptNarrator) -> Continuation:
    if narrator.found_more:
        return "trace"
    if opened.playback is None or not opened.playback.total:
        return "event"
    if narrator.exercise:
        return "exercise"
    if narrator.has_more:
        return "more"
    if narrator.hints.have_begun and not narrator.has_hint:
        return "no hint"
    if opened.scripted:
        return "step"
    if opened.place is not None and not narrator.is_past_step:
        return "course"
    # The user may play on beyond the script, whose narration then no longer applies.
    return "event" if narrator.is_past_step and narrator.withheld else "end"
