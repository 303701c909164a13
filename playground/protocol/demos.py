"""Demos: what the screen adds in free play, so that a protocol soon shows what it is for.

A protocol file may define `demo = Demo(...)`. Only the screen follows it, and records what it adds
as ordinary commands. Simulations, searches, scenarios and `run live` are not affected.
"""

from collections.abc import Callable, Mapping, Sequence

from playground.protocol.nodes import Ask
from playground.protocol.properties import System
from playground.values import Map, Record


class Demo(Record):
    """The additions to a protocol's live run on the screen.

    speed      the initial speed in steps per second, rounded up to one that the screen offers
    delays     in a model with clocks, how long the messages take, in turn; by default no time
    recurring  returns the inputs of which one is drawn whenever the nodes are idle
    cues       commands of one step each, to execute after these steps, such as {12: "crash p3"}, if
               the set-up is the default and the user has only let the protocol run
    requests   what the request form proposes, each once, in the default set-up
    waived     goals, or properties that are not promised, whose failure is noted without an alarm
    experiment what to try in the default set-up, and a question; 73 characters fit in 80 columns
    answer     the experiment's answer and its reason. State it of the protocol, since the user's
               run may be any. A "rule 4" in it is quoted from the docstring
    moves      what carries out the experiment: commands, and numbers of presses of `enter`. The
               forms propose its crashes and requests
    lesson     the name of the scenario that goes on from the experiment
    """

    speed: int = 5
    delays: Sequence[int] = ()
    recurring: Callable[[System], Sequence[Ask]] | None = None
    cues: Mapping[int, str] = Map()
    requests: Sequence[Ask] = ()
    waived: Sequence[str] = ()
    experiment: str = ""
    answer: str = ""
    moves: Sequence[str | int] = ()
    lesson: str = ""
