"""A few short runs of a protocol in this process, which supply the guards with states."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple

from playground.core import Envelope, World
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput

RUNS = 4
STEPS = 60


class Trial(NamedTuple):
    """The worlds that the runs passed through, from the first on, and the messages they sent."""

    worlds: list[World]
    sent: list[Envelope]


def make_trial(session: Session) -> Trial:
    trial = Trial([], [])
    for seed in range(RUNS):
        run = Session(session.protocol, session.setup, session.world.rules.model)
        for line in (*workload(run), f"seed {seed} random {STEPS}"):
            with suppress(BadInput):
                run.say(line)
        trial.worlds.extend(run.history.at(n).world for n in range(run.state.step + 1))
        trial.sent.extend(flight.envelope for step in run.past() for flight in step.sent)
    return trial
