"""A scenario for a protocol that has no script: its default workload, and a fair end."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.catalog.scenario import Scenario, ScenarioStep
from playground.session.session import Session
from playground.simulation.simulate import workload
from playground.text import commands as c
from playground.values import Map


def outline(protocol: ProtocolFile, setup: Mapping[str, Any] = Map()) -> Scenario:
    """What is usually asked, finish, and all that is true of the properties then."""
    session = Session(protocol, setup)
    lines = workload(session)
    for line in lines:
        session.say(line)
    session.do(c.FinishCommand())
    asked = [ScenarioStep(say="The nodes get their usual input.", do=lines)] if lines else []
    return Scenario(
        title=protocol.title.partition(":")[0],
        protocol=protocol.name,
        lesson=protocol.title,
        setup=session.setup,
        step=[
            *asked,
            ScenarioStep(say="Everything happens in a fair order, to the end.", do=["finish"]),
        ],
        end={**session.verdicts(), "outside": session.outside()},
    )
