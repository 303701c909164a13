"""Builds a scenario for a protocol without a script: its default workload, then a fair run."""

from collections.abc import Mapping
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.catalog.scenario import Scenario, ScenarioStep
from playground.notation import commands as c
from playground.session.playback.outside import name_broken_assumptions
from playground.session.session import Session
from playground.session.simulate import workload
from playground.values import Map


def outline(protocol: ProtocolFile, setup: Mapping[str, Any] = Map()) -> Scenario:
    """Return a scenario that submits the workload, finishes, and expects the resulting verdicts."""
    session = Session(protocol, setup)
    lines = workload(session)
    for line in lines:
        session.execute(line)
    session.do(c.FinishCommand())
    asked = [ScenarioStep(say="The nodes receive the default workload.", do=lines)] if lines else []
    return Scenario(
        title=protocol.title.partition(":")[0],
        protocol=protocol.name,
        lesson=protocol.title,
        setup=session.setup,
        step=[*asked, ScenarioStep(say="The fair schedule runs to the end.", do=["finish"])],
        end={**session.verdicts(), "outside": name_broken_assumptions(session)},
    )
