"""What the steps before a campaign's start mean for its goals.

Only the state is read, because the screen's searches and the workers get no history.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from playground.core import Ask
from playground.core.past import list_excuses
from playground.protocol import Property
from playground.search.inputs import parse_inputs
from playground.session.session import Session
from playground.session.state import State


def is_excused_for_good(state: State, goal: Property) -> bool:
    """Check whether a fault so far excuses this goal in every run from here. A node that is down
    may still recover, so it is no permanent crash.
    """
    faults = state.faults | list_excuses((), began_down=(), down=(), corrupt=state.world.corrupt)
    return bool(faults & goal.excuses)


def lacks_requests(session: Session, coming: Iterable[Ask]) -> bool:
    """Check whether the inputs so far and to come leave out a part of the protocol's workload, for
    which a goal may rightly wait. Only the node and the kind of an input count.
    """
    made = session.state.list_asks()
    return not _count_kinds(parse_inputs(session)) <= _count_kinds([*made, *coming])


def departs_from_workload(session: Session, coming: Iterable[Ask]) -> bool:
    """Check whether those inputs differ from the workload at all. A surplus may call for yet more,
    as one arrival too many at a barrier does.
    """
    made = [*session.state.list_asks(), *coming]
    return _count_kinds(_split(parse_inputs(session))) != _count_kinds(_split(made))


def _split(asks: Iterable[Ask]) -> list[Ask]:
    return [Ask(ask.pid, each) for ask in asks for each in (ask.input, *ask.then)]


def _count_kinds(asks: Iterable[Ask]) -> Counter[tuple[str, type]]:
    return Counter((ask.pid, type(ask.input)) for ask in asks)
