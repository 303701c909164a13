"""What the nodes would do if a run went on without a repair, and what they would still wait for."""

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import World
from playground.session.live import SettlingSchedule
from playground.session.long_run import Slices
from playground.session.reasons import Reason, find_wait
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.session.verdicts import run_schedule
from playground.views.grouping import group_by
from playground.why.analysis import has_program
from playground.why.phrases import name_nodes
from playground.why.rows import MAX_NODES, Row, cite, limit_rows, make_heading
from playground.why.run import RecordedStep
from playground.why.story.quotes import choose_quotes, list_quotes
from playground.why.survival.run_index import list_outputs
from playground.why.survival.settling import SETTLING_STEPS

MAX_FORECAST_QUOTES = 4
"""How many reasons of steps that are yet to come are quoted."""


class Forecast(NamedTuple):
    """The steps that the live schedule takes from the state `first`.

    is_final  the nodes have settled, so further steps would change nothing
    """

    first: State
    steps: list[RecordedStep]
    is_final: bool = False

    @property
    def last(self) -> State:
        return self.steps[-1].after if self.steps else self.first


def state_premise(world: World) -> str:
    """Begin a forecast. Unlike `F` on the screen, the live schedule heals no partition."""
    return "If the run goes on live" + (" without healing" if world.cuts else "")


def look_ahead(session: Session, state: State) -> Slices[Forecast]:
    """Go on until the nodes settle, unless that would release a held message, or run a program."""
    steps: list[RecordedStep] = []

    def record(before: State, action: SessionAction, result: Transition) -> None:
        steps.append(RecordedStep(result.state.step, action, None, before, result))

    if has_program(session) or any(each.held for each in state.flights.values()):
        return Forecast(state, steps)
    live = SettlingSchedule(session.properties, lambda _: False, session.seed)
    yield from (0 for _ in run_schedule(live, state, session.monitor, SETTLING_STEPS, record))
    return Forecast(state, steps, is_final=len(steps) < SETTLING_STEPS)


def list_lasting_waits(forecast: Forecast) -> list[Reason]:
    """Return the first waits of the nodes that never stop waiting, those with a request first."""
    state = forecast.first
    asked = {each.pid for each in state.requests if each.pending}
    pids = sorted(state.world.rules.pids, key=lambda pid: pid not in asked)
    waits = {pid: wait for pid in pids if (wait := find_wait(state.world, pid))}
    for step in forecast.steps:
        for pid in waits.keys() & {each.pid for each in step.result.step.node_steps}:
            if find_wait(step.after.world, pid) is None:
                del waits[pid]
    return [*waits.values()]


def describe_waits(waits: Iterable[Reason], opening: str = "") -> list[Row]:
    """Nodes share a row only if they say the same words in the same state."""
    rows = []
    for text, alike in group_by(lambda each: each.text, waits).items():
        nodes = name_nodes(each.pid for each in alike)
        subject = f"each of {nodes}" if alike[1:] else nodes
        rows.append(cite(None, (opening, "dim"), f"{subject} {text}"))
    return limit_rows(rows, MAX_NODES)


def list_final_waits(forecast: Forecast) -> list[Reason]:
    """Return the waits in which a forecast settles, or else those that never end in it."""
    return list_lasting_waits(Forecast(forecast.last, []) if forecast.is_final else forecast)


def describe_final_waits(forecast: Forecast) -> list[Row]:
    """List the waits that remain, under a heading that says if they are yet to come."""
    waits = list_final_waits(forecast)
    heading = "Who waits for what:"
    if waits != list_lasting_waits(forecast):
        heading = f"Who waits for what, {state_premise(forecast.first.world).lower()}:"
    return [make_heading(heading), *describe_waits(waits)] if waits else []


def describe_forecast(forecast: Forecast, quoted: Iterable[Reason]) -> Slices[list[Row]]:
    """Quote the new kinds of reasons that are yet to come, and the waits that remain.

    Without a pending request, only significant reasons are quoted, and in a forecast that does not
    settle only those for outputs.
    """
    is_open = any(each.pending for each in forecast.first.requests)
    steps = forecast.steps if is_open or forecast.is_final else filter(list_outputs, forecast.steps)
    quotes = yield from list_quotes(steps)
    known = {each.kind for each in quoted}
    quotes = [each for each in quotes if is_open or each.is_significant]
    news = [each for each in quotes if each.reason.kind not in known or each.is_answer]
    if not news:
        return describe_final_waits(forecast)
    return [
        make_heading(f"{state_premise(forecast.first.world)}:"),
        *(cite(None, str(each.reason)) for each in choose_quotes(news, (), MAX_FORECAST_QUOTES)),
        *describe_waits(list_final_waits(forecast), "in the end, "),
    ]
