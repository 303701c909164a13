"""Compares the inputs of a session and of a campaign from it with the protocol's workload."""

from collections import Counter
from collections.abc import Iterable

from playground.checking.inputs import parse_inputs
from playground.core import Ask
from playground.session.session import Session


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
