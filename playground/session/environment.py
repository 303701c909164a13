"""Inputs that a goal may still be waiting for, so that it is open rather than blocked."""

from collections.abc import Generator, Sequence

from playground import protocol
from playground.core import Ask, RepairAction
from playground.core.perfect_detector import oracle_corrections
from playground.protocol.detector import Oracle
from playground.session.history import History
from playground.session.transitions import is_fault


def list_requests(workload: Sequence[protocol.Ask]) -> list[Ask]:
    """Return a workload's inputs without the failure detector's reports."""
    asks = [Ask(pid, first, tuple(then)) for pid, first, *then in workload]
    return [ask for ask in asks if not isinstance(ask.input, Oracle)]


def unsubmitted_requests(
    history: History, workload: Sequence[protocol.Ask]
) -> Generator[None, None, list[Ask]]:
    """Return the requests of the default workload whose kind has not been submitted in this run.

    Return [] if the run contains a fault or a repair, because further requests could hide the
    fault's effect.

    This yields after each step of the history, so that the screen can respond.
    """
    asks = list_requests(workload)
    for action in history.actions():
        yield
        if isinstance(action, Ask):
            asks = [ask for ask in asks if type(ask.input) is not type(action.input)]
        if not asks or is_fault(action) or isinstance(action, RepairAction):
            return []
    return [*oracle_corrections(history.state.world), *asks]  # a request may need a leader
