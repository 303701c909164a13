"""Reads a scenario or a comparison alike, and checks the figures that its steps ask for."""

# `check` needs these only for a comparison, and for a script that chooses fields.
__lazy_modules__ = ["playground.teaching.compare.lanes", "playground.slides.snapshots"]

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from playground.catalog.scenario import FigureName, Scenario
from playground.files.migration import FORMER_ROWS, list_origins
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.slides.snapshots import Recorder, ScriptStep
from playground.teaching.compare.lanes import SideBySide
from playground.text.errors import BadInput, describe_unknown
from playground.views.hues import Hues


def follow(script: Playback | SideBySide) -> list[Recorder]:
    """Return a recorder for the run of a scenario, or for each lane of a comparison."""
    if isinstance(script, Playback):
        commands = (command for step in script.scenario.step for command in step.do)
        hues = Hues(commands, script.session.world.nodes)
        return [Recorder(script.session, hues, list_expectations(script.scenario))]
    hues = Hues(script.list_commands(), script.list_nodes())
    return [
        Recorder(
            script.sessions[lane.name],
            hues,
            script.list_expectations(lane),
            lane.name,
            lane.heading,
        )
        for lane in script.lanes
    ]


def list_steps(script: Playback | SideBySide) -> Sequence[ScriptStep]:
    return script.scenario.step if isinstance(script, Playback) else script.comparison.step


def list_figures(step: ScriptStep) -> Sequence[FigureName]:
    """Return the figures of single runs that a step chooses."""
    names = [step.figure] if isinstance(step.figure, str) else step.figure or []
    # The overview of a comparison shows all its lanes, so it is no figure of a single run.
    return [name for name in dict.fromkeys(names) if name != "overview"]


def list_expectations(script: Scenario) -> list[Mapping[str, Any]]:
    """Return the tables of expectations: each step's, and the final one."""
    return [*(step.expect for step in script.step), script.end]


def _list_former_rows(session: Session) -> Iterator[str]:
    for origin in list_origins(session.protocol.name, session.nodes):
        yield from FORMER_ROWS.get(origin, ())


def check_figures(script: Playback | SideBySide) -> None:
    """Refuse a picture that no run has, and a field that none ever has. Raises BadInput."""
    steps = list_steps(script)
    sessions = [script.session] if isinstance(script, Playback) else [*script.sessions.values()]
    chosen = {name for step in steps for name in step.fields or ()}
    known = _find_fields(script, chosen) if chosen else []
    former = {row for session in sessions for row in _list_former_rows(session)}
    has_picture = any(session.protocol.pictures for session in sessions)
    for number, step in enumerate(steps):
        for name in step.fields or ():
            if name not in known and name not in former:
                where = script.file.place("step", number, "fields")
                raise BadInput(describe_unknown("field", name, known), where)
        if "picture" in list_figures(step) and not has_picture:
            where = script.file.place("step", number, "figure")
            raise BadInput('the protocol has no picture; choose "diagram" or "stage"', where)


def _find_fields(script: Playback | SideBySide, wanted: set[str]) -> list[str]:
    """Return the names of the fields that the nodes have at some time of the run.

    A node's card may have a row only for a while. So if a `wanted` name is unknown at the start, a
    copy of the script is played until all have appeared.
    """
    known = _collect_fields(follow(script))
    if not wanted <= known.keys():
        copy = Playback(script.file) if isinstance(script, Playback) else SideBySide(script.path)
        recorders = follow(copy)
        for _ in copy.play():
            known |= _collect_fields(recorders)
            if wanted <= known.keys():
                break
    return [*known]


def _collect_fields(recorders: Sequence[Recorder]) -> dict[str, None]:
    return dict.fromkeys(name for each in recorders for name in each.collect_fields())
