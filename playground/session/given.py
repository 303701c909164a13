"""The start of a run from a given state: its implied past, and what was filled in.

A set-up may state variables, such as the logs in an exam question, instead of starting from new
nodes. The protocol's `GivenStates` (`declared` here) fills in the variables that these imply, and
names a `past`: the events and earlier states that would have led to them. Properties that read past
events are shown that past, so that they judge the state as if a run had reached it.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.catalog.given_settings import list_stated, report_refusals
from playground.core import World
from playground.core.effects import observe
from playground.notation.property_names import name_in_sentence
from playground.protocol import Event, Input, Message, Nodes, Output, Pid, Property, Role, Timer
from playground.protocol.events import Emit, Send, SetTimer
from playground.protocol.execution import reset_all
from playground.protocol.given import GivenStates, Unreachable
from playground.protocol.observations import NodeStep
from playground.session.blame import is_guaranteed
from playground.session.state import State
from playground.values import Record, replace, text

NO_OLD_MESSAGES = (
    "This assumes that no old messages are in flight in the given state, and that no node is in "
    "the middle of a ballot or an election. An old message can change the answer; to have one, "
    "script the run that sends it."
)
"""The caveat of every claim that something can't follow a given state."""

MAYBE_UNREACHABLE = "Either the protocol is at fault, or the given state is unreachable."


class GivenValue(Record):
    """A variable of a node, with its value as the user would state it."""

    pid: Pid
    variable: str
    value: str

    @property
    def name(self) -> str:
        return f"{self.pid}.{self.variable}"


class GivenState(Record):
    """The state from which a session starts, if its set-up states any variables.

    stated     the variables of the set-up
    filled     the variables that they imply
    earlier    overwritten values through which a run can reach the state
    untouched  the nodes of which nothing was stated
    is_proved  some run is known to reach the state
    past       the events and earlier states that the state implies
    """

    stated: tuple[GivenValue, ...]
    filled: tuple[GivenValue, ...]
    earlier: tuple[GivenValue, ...]
    untouched: tuple[Pid, ...]
    is_proved: bool
    past: tuple[tuple[Pid, Event | Role], ...]

    def describe(self) -> list[str]:
        """Return one sentence for each of: the stated values, those filled in, and the rest."""
        groups = {"Given": self.stated, "Filled in": self.filled, "Assumed earlier": self.earlier}
        sentences = [f"{head}: {_join_values(each)}." for head, each in groups.items() if each]
        nobody = f" Nothing was given for {', '.join(self.untouched)}." if self.untouched else ""
        rest = "All other variables are as in a new node, and no message is in flight."
        return [*sentences, rest + nobody]

    def describe_reachability(self) -> str:
        if self.is_proved:
            return "The given state can occur: some run reaches it."
        return "No check excludes the given state. That does not prove that a run reaches it."


def report_given(given: GivenState | None) -> dict[str, Any]:
    """Return the JSON key `given`, or no key for a run from the initial state."""
    if given is None:
        return {}
    report = {
        "stated": {each.name: each.value for each in given.stated},
        "filled": {each.name: each.value for each in given.filled},
        "earlier": [{each.name: each.value} for each in given.earlier],
        "proved_reachable": given.is_proved,
        "assumption": NO_OLD_MESSAGES,
    }
    return {"given": report}


def _join_values(values: Iterable[GivenValue]) -> str:
    """List values, with the nodes that share one together, as in "term = 8 at p2, p3"."""
    holders: dict[tuple[str, str], list[Pid]] = {}
    for each in values:
        holders.setdefault((each.variable, each.value), []).append(each.pid)
    return "; ".join(
        f"{pids[0]}.{name} = {value}"
        if len(pids) == 1
        else f"{name} = {value} at {', '.join(pids)}"
        for (name, value), pids in holders.items()
    )


def read_given(protocol: ProtocolFile, nodes: Nodes, setup: Mapping[str, Any]) -> GivenState | None:
    """Describe the given state that these nodes are in, or return None. Raises BadInput."""
    stated = list_stated(protocol, setup)
    declared = protocol.given_states
    if not stated or declared is None:
        return None
    with report_refusals(protocol, setup):
        past = tuple(declared.past(nodes))
    by_pid = {node.pid: node for node in nodes}
    changed = [value for node in nodes for value in _diff_values(declared, reset_all(node), node)]
    earlier: list[GivenValue] = []
    for pid, happened in past:
        if isinstance(happened, Role):
            earlier += _diff_values(declared, by_pid[pid], happened)
    stated_pids = {pid for pid, _ in stated}
    return GivenState(
        stated=tuple(_list_stated_values(declared, nodes, stated)),
        filled=tuple(value for value in changed if (value.pid, value.variable) not in stated),
        earlier=tuple(earlier),
        untouched=tuple(pid for pid in by_pid if pid not in stated_pids),
        is_proved=declared.is_exact is not None and declared.is_exact(nodes),
        past=past,
    )


def _list_stated_values(
    declared: GivenStates, nodes: Nodes, stated: Collection[tuple[Pid, str]]
) -> Iterator[GivenValue]:
    for node in nodes:
        for name in node.variables():
            if (node.pid, name) in stated:
                yield _spell(declared, node, name)


def _diff_values(declared: GivenStates, old: Role, new: Role) -> Iterator[GivenValue]:
    """Yield the values of `new` that differ from those of `old`."""
    for name in new.variables():
        if getattr(old, name) != getattr(new, name):
            yield _spell(declared, new, name)


def _spell(declared: GivenStates, node: Role, name: str) -> GivenValue:
    form = declared.short_forms.get(name)
    write = form.write if form else text
    return GivenValue(node.pid, name, write(getattr(node, name)))


def spell_initial(protocol: ProtocolFile, nodes: Nodes, value: GivenValue) -> str:
    """Return what a given variable is in a new node, as `--set` takes it."""
    assert protocol.given_states is not None
    new = next(reset_all(node) for node in nodes if node.pid == value.pid)
    if getattr(new, value.variable) is None:
        return "none"
    return _spell(protocol.given_states, new, value.variable).value


def add_past(world: World, nodes: Nodes, given: GivenState | None) -> World:
    """Return an initial world whose observations have seen the past of its given state.

    Without that past, Validity fails for a value that nobody has proposed, and Agreement holds
    because it sees no votes. So each event becomes a step that the observations see, although no
    handler runs.
    """
    if given is None:
        return world
    latest = {node.pid: reset_all(node) for node in nodes}
    node_steps = []
    present = [(node.pid, node) for node in nodes]
    for pid, each in (*given.past, *present):
        node_steps.append(_make_step(latest[pid], each))
        latest[pid] = node_steps[-1].after
        if isinstance(each, Timer):
            time = world.time and world.time.set(pid, SetTimer(each))
            world = replace(world, timers=world.timers | {(pid, each)}, time=time)
    rules = replace(world.rules, given=True)
    return replace(world, rules=rules, ghosts=observe(world, node_steps))


def list_timer_steps(nodes: Nodes, given: GivenState | None) -> Iterator[NodeStep]:
    """Yield a step that sets each timer of the past, so that the live schedule counts it down."""
    if given is None:
        return
    by_pid = {node.pid: node for node in nodes}
    for pid, each in given.past:
        if isinstance(each, Timer):
            yield NodeStep(pid, None, by_pid[pid], by_pid[pid], (SetTimer(each),))


def _make_step(node: Role, happened: Event | Role) -> NodeStep:
    """Return a step in which a node takes on a state, or gets, sends or outputs an event."""
    match happened:
        case Role():
            return NodeStep(node.pid, None, node, happened, ())
        case Input():
            return NodeStep(node.pid, happened, node, node, ())
        case Message():
            return NodeStep(node.pid, None, node, node, (Send(node.pid, happened),))
        case Output():
            return NodeStep(node.pid, None, node, node, (Emit(happened),))
    return NodeStep(node.pid, None, node, node, ())


def refuse_violations(
    protocol: ProtocolFile, setup: Mapping[str, Any], first: State, properties: Iterable[Property]
) -> None:
    """Raise BadInput if a given state violates a guaranteed property, as then no run reaches it."""
    guaranteed = {p.name: p for p in properties if is_guaranteed(first.world.rules.model, p)}
    for broken in first.broken:
        if violated := guaranteed.get(broken.property):
            with report_refusals(protocol, setup):
                name = name_in_sentence(violated, short=True)
                raise Unreachable(f"it violates the {name}: {broken.why}")
