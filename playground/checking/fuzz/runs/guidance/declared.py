"""Evaluates the projections that a protocol declares with `@projection`."""

from collections.abc import Hashable, Iterable, Iterator
from typing import Any

from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.random_runs.runner import Run
from playground.core import Envelope
from playground.core.network import sort_envelopes
from playground.core.system import SystemView
from playground.protocol import Instant, Pid, Role
from playground.protocol.containment import describe_exception
from playground.protocol.observations import InFlight, Observation, granted
from playground.protocol.projections import Projection


def project_state(projection: Projection, run: Run) -> Hashable:
    """Return the projection's value in the run's state. Raises SearchError if it has none."""
    named = f"the projection {projection.name}"
    try:
        value = projection.view(_RunView(run, projection))
    except Exception as error:  # a user's function may raise anything
        if run.corrupt:
            return None  # forged data need not have the types that the author expects
        has_advice = type(error) is LookupError  # about `sees`
        advice = "" if has_advice else "; it needs a value in every state"
        raise SearchError(f"{named} raised {describe_exception(error, advice)}") from error
    try:
        hash(value)
    except TypeError as error:
        advice = "use tuple, frozenset and Map instead of list, set and dict"
        raise SearchError(f"{named} returned an unhashable value ({error}); {advice}") from None
    if _has_iterator(value):
        raise SearchError(f"{named} returned a generator or iterator; wrap it in tuple(...)")
    return value


def _has_iterator(value: object) -> bool:
    """An iterator is hashable, but equals no other, so every state would look new."""
    if isinstance(value, tuple | frozenset):
        return any(map(_has_iterator, value))
    return not isinstance(value, int | str) and isinstance(value, Iterator)


class _RunView(SystemView):
    """A run's present state as the `System` that a projection takes."""

    def __init__(self, run: Run, projection: Projection) -> None:
        self._run = run
        self._sees = projection.sees
        self.tampered = run.tampered

    def members[R: Role](self, role: type[R]) -> list[R]:
        parts = self._run.runner.behaviour.parts
        bodies = enumerate(self._run.bodies)
        return [node for i, body in bodies for node, _ in parts(i, body, role)]

    def crashed(self, role: type[Role]) -> frozenset[Pid]:
        return self._run.down

    def traitors(self) -> frozenset[Pid]:
        return self._run.corrupt

    def local_time(self, pid: Pid) -> Instant:
        return self._run.body(pid).local_time(self._run.now)

    def recorded(self, observation: Observation[Any]) -> Any:
        granted(observation, self._sees)
        return self._run.ghosts[self._run.runner.start.rules.observed.index(observation)]

    def envelopes(self, messages: InFlight[Any]) -> Iterable[Envelope]:
        granted(messages, self._sees)
        return sort_envelopes(self._run.network, self._run.model.fifo)
