"""Names the input for want of which a user's protocol hangs, such as the Release of a lock."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from playground.catalog.modules import is_users_module
from playground.checking.inputs import is_request, parse_inputs
from playground.checking.model_checker.liveness.judge import is_reached_with
from playground.core import Ask, World
from playground.protocol import Input, Property
from playground.protocol.role import variables
from playground.session.blame import Blame
from playground.session.session import Session


def blame_missing_input(cause: Blame, end: Session, goal: Property) -> Blame:
    """Qualify the blame for a hang without faults, if an input that the workload lacks ends it."""
    if not cause.bug or end.state.summarise_past().faults:
        return cause
    name = name_missing_input(end.world, goal, [*parse_inputs(end), *end.state.list_asks()])
    if not name:
        return cause
    return cause._replace(
        ruling=f"a bug only if it must not wait for {name}, which the workload never gives; "
        f"otherwise let the role's __owes__(self) return the {name} when it is due"
    )


def name_missing_input(world: World, goal: Property, given: Sequence[Ask]) -> str:
    """Return a kind of input that was not given, and with which a run reaches the goal, or ""."""
    used = {type(each) for ask in given for each in (ask.input, *ask.then)}
    nodes = (node for node in world.nodes.values() if is_users_module(type(node).__module__))
    for kind in dict.fromkeys(kind for node in nodes for kind in node.handlers):
        if issubclass(kind, Input) and is_request(kind) and kind not in used:
            asks = [*_make_inputs(world, kind, given)]
            if is_reached_with(world, goal, asks) and not is_reached_with(world, goal, ()):
                return kind.__name__
    return ""


def _make_inputs(world: World, kind: type[Input], given: Sequence[Ask]) -> Iterator[Ask]:
    """Yield the input for each node that takes it, with values from its requests and variables."""
    for pid, node in world.nodes.items():
        values = {name: value for name, value, _ in variables(node)}
        for request in (ask.input for ask in given if ask.pid == pid):
            values |= {name: getattr(request, name) for name in request.names()}
        if kind in node.handlers:
            with suppress(TypeError, ValueError):  # a value is missing, or the class refuses it
                yield Ask(pid, kind(**{n: values[n] for n in kind.names() if n in values}))
