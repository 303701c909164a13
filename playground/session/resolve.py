"""Resolves commands to actions, by looking up the messages, timers, nodes and fields they name.

A `Selector` names messages in flight by id, as in `m3`, or by kind, link and fields, as in `Prepare
p1>*`. Layers may define events of the same name, so a name resolves to several classes. A subclass
of an event that repeats its label counts as a variant of it, and is also selected by the name of
that original.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import permutations, product
from typing import Any, assert_never

from playground.catalog.catalog import ProtocolFile
from playground.catalog.silence import make_silent_to
from playground.core import Ask as AskNode
from playground.core import Corrupt, Envelope, Fire, Forge, Heal, SetClock, World
from playground.core import Cut as CutLinks
from playground.core.enabled import enabled_actions
from playground.core.network import Link
from playground.core.perfect_detector import detector_inputs
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.notation.node_names import ANY_NODE, link_text
from playground.notation.spellings import read_value
from playground.notation.value_parser import TypeMismatch, parse_value
from playground.notation.value_types import describe_type
from playground.protocol import Choice, Event, Input, Message, Pid, Role, Timer
from playground.protocol.detector import Oracle
from playground.protocol.events import Path, dotted
from playground.protocol.execution import layer_at, place_of
from playground.protocol.typed_values import fields_of
from playground.session.selectors import get_field, propose_selectors
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight
from playground.text.errors import BadInput, describe_unknown
from playground.values import naturally, replace, text

EventPatterns = dict[type[Event], dict[str, Any]]
"""Kinds of events, each with the values that some of its fields must have."""

MAX_LISTED = 8
"""The maximum number of messages to list in an error."""


class NothingMatches(BadInput):
    """A valid command whose timer or cut link does not exist in the current state."""


class Resolver:
    """Resolves names against one protocol and its nodes."""

    def __init__(self, protocol: ProtocolFile, start: World) -> None:
        self._protocol = protocol
        self.pids = start.rules.pids
        self._initial_nodes = start.nodes

    def node(self, name: str) -> Pid:
        if name not in self.pids:
            raise BadInput(describe_unknown("node", name, self.pids))
        return name

    def _restore_hyphen(self, name: str) -> str:
        """Return the sender of a link. `n->a` is parsed as from "n", but may mean a node "n-"."""
        return f"{name}-" if name not in self.pids and f"{name}-" in self.pids else name

    def _pair_up(self, srcs: Iterable[str], dsts: Iterable[str]) -> list[Link]:
        return [
            (self.node(self._restore_hyphen(src)), self.node(dst)) for src in srcs for dst in dsts
        ]

    def _list_cuttable_links(self, named: c.Links) -> list[Link]:
        """Return each link once, except those from a node to itself, which can't be cut."""
        links = self._pair_up(*named)
        if between := [(src, dst) for src, dst in dict.fromkeys(links) if src != dst]:
            return between
        link = link_text(*links[0])
        raise BadInput(f"{link} is not a link: a node's messages to itself always arrive")

    def check(self, command: c.Command) -> None:
        """Raise BadInput for an error that does not depend on the state: an unknown node, event or
        field, or a value of the wrong type.
        """
        if isinstance(command, c.ScheduleCommand | c.NavigationCommand | c.BookmarkCommand):
            return
        match command:
            case c.MessageCommand(_, which):
                self._selected_kinds(which)
            case c.EditCommand(which, fields):
                if self._selected_kinds(which):
                    self.event_patterns(Message, which.kind, fields)
            case c.ReplayCommand(which):
                self._selected_kinds(which)
            case c.ForgeCommand():
                self.forge(command)
            case c.AskCommand():
                self.ask(command)
            case c.FireCommand(pid, timer, fields):
                self.event_patterns(_event_base(command), timer.split(".")[-1], fields)
                self._check_nodes(pid)
            case c.CutCommand():
                self.cut(command)
            case c.HealCommand(links):
                if links:
                    self._pair_up(*links)
            case c.CrashCommand(pid) | c.RecoverCommand(pid) | c.ClockCommand(pid):
                self._check_nodes(pid)
            case c.CorruptCommand(pid, to=to):
                self._check_nodes(pid, *to)
            case c.OracleCommand():
                pass  # it is checked when it runs
            case c.TickCommand() | c.AdvanceCommand():
                pass
            case _:
                assert_never(command)

    def _check_nodes(self, *names: str) -> None:
        for name in names:
            if name != ANY_NODE:
                self.node(name)

    def _selected_kinds(self, selector: c.Selector) -> EventPatterns | None:
        """Return the message kinds that a selector names, or None for all."""
        if selector.id:
            return None
        any_kind = selector.kind == "*"
        wanted = None if any_kind else self.event_patterns(Message, selector.kind, selector.fields)
        self._check_nodes(*map(self._restore_hyphen, selector.srcs), *selector.dsts)
        if selector.fields and any_kind:
            raise BadInput("selecting by fields needs one kind of message, not *")
        return wanted

    def event_patterns(self, base: type[Event], name: str, fields: c.Fields) -> EventPatterns:
        """Return the event classes with this name and these fields. Each layer may have its own.

        Raises BadInput only if the values fit none of them, with the error of the first.
        """
        found: EventPatterns = {}
        wrong: list[BadInput] = []
        for kind in self._protocol.namesakes(base, name, [f.split(".")[0] for f, _ in fields]):
            try:
                found[kind] = self._parse_fields(kind, fields)
            except BadInput as error:
                wrong.append(error)
        if not found:
            raise wrong[0]
        return found

    def flights(self, state: State, command: c.SelectingCommand) -> list[InFlightMessage]:
        """Return the messages in flight that a command selects. Raises BadInput if none."""
        selector = command.which
        if selector.id:
            flight = state.flight(selector.id)
            if flight is None:
                raise BadInput(f"{selector.id} is not in flight; {_list_flights(state)}")
            return [flight]
        if found := self.select(command, state.in_flight()):
            return found
        if selector == c.Selector() and not state.flights:
            raise BadInput(_list_flights(state))
        raise BadInput(f"no {selector} is in flight; {_list_flights(state)}")

    def select(
        self, command: c.SelectingCommand, among: Sequence[InFlightMessage]
    ) -> list[InFlightMessage]:
        """Return the messages that a command selects by their kind and link, oldest first.

        Without a wildcard, that is at most one: the oldest of identical copies. Raises BadInput if
        different messages match.
        """
        selector = command.which
        found = self._list_matches(selector, among)
        if not found and selector.src != ANY_NODE and selector.dsts == selector.srcs[:1]:
            raise BadInput(
                f"{selector} selects nothing, because a node's messages to itself arrive at once; "
                f"remove the command, or {selector.src} from its list of nodes"
            )
        if len(found) > 1 and not selector.wild:
            by_id = (replace(command, which=c.Selector(id=f.name)) for f in found[:MAX_LISTED])
            choices = " or ".join(str(self.describe(each, among)) for each in by_id)
            raise BadInput(
                f"{selector} matches {len(found)} messages; for this link, write {choices}"
            )
        return found

    def _list_matches(
        self, selector: c.Selector, among: Sequence[InFlightMessage]
    ) -> list[InFlightMessage]:
        """Return the messages that match a selector. Only a wildcard takes later copies too."""
        wanted = self._selected_kinds(selector)
        found = [each for each in among if self._matches(each.envelope, selector, wanted)]
        if selector.wild:
            return found
        oldest: dict[object, InFlightMessage] = {}
        for flight in found:
            oldest.setdefault(_identify_up_to_copies(flight.envelope, wanted), flight)
        return list(oldest.values())

    def describe[S: c.SelectingCommand](self, command: S, among: Sequence[InFlightMessage]) -> S:
        """Replace a command's id by the shortest selector of the same message, if there is one.

        There is none for the later of two identical copies.
        """
        flight = next((each for each in among if each.name == command.which.id), None)
        if flight is None:
            return command
        for selector in propose_selectors(flight, among):
            described = replace(command, which=selector)
            with suppress(BadInput):  # the notation can't read every kind and value back
                is_readable = parse(str(described)) == described
                if is_readable and self._list_matches(selector, among) == [flight]:
                    return described
        return command

    def means(self, selector: c.Selector, envelope: Envelope) -> bool:
        """Check whether an envelope matches a selector that has no id."""
        return self._matches(envelope, selector, self._selected_kinds(selector))

    def _matches(
        self, envelope: Envelope, selector: c.Selector, wanted: EventPatterns | None
    ) -> bool:
        return (
            (selector.src == ANY_NODE or envelope.src in map(self._restore_hyphen, selector.srcs))
            and (ANY_NODE in selector.dsts or envelope.dst in selector.dsts)
            and (wanted is None or _matches_fields(envelope.message, wanted))
            and (not selector.layer or envelope.path == self.parse_path(selector.layer))
        )

    def parse_path(self, layer: Sequence[str]) -> Path:
        return tuple(parse_value(step, Any, self._protocol.classes) for step in layer)

    def edit(self, state: State, command: c.EditCommand) -> list[EditInFlight]:
        edits = []
        for part in c.split_by_link(command):
            for flight in self.flights(state, part):
                message = flight.envelope.message
                changed = self._parse_fields(type(message), command.fields)
                edits.append(EditInFlight(flight.key, replace(message, **changed)))
        return edits

    def forge(self, command: c.ForgeCommand) -> list[Forge]:
        """Return one forgery for each link."""
        message = self.build(Message, command.kind, command.fields)
        links = self._pair_up(command.srcs, command.dsts)
        path = self.parse_path(command.layer)
        for dst in command.dsts:
            _require_layer(self._initial_nodes[self.node(dst)], path)
        return [Forge(Envelope(src, dst, message, path=path)) for src, dst in links]

    def ask(self, command: c.AskCommand) -> AskNode:
        pid = self.node(command.pid)
        then = (self.build(Input, name, fields) for name, fields in command.then)
        ask = AskNode(pid, self.build(Input, command.input, command.fields), tuple(then))
        for asked in (ask.input, *ask.then):
            if isinstance(asked, Oracle) and asked.who:  # a wrong name would fail much later
                self.node(asked.who)
        return ask

    def oracle(self, state: State, command: c.OracleCommand) -> list[AskNode]:
        """Return the detector inputs for the named process, or for all running processes."""
        who = self.node(command.who)
        world = state.world
        up = [pid for pid in self.pids if pid not in world.down]
        pids = up if command.pid == ANY_NODE else [self.node(command.pid)]
        found = []
        for pid in pids:
            accepted = detector_inputs(world.nodes[pid])
            if command.verb in accepted:
                found.append(AskNode(pid, accepted[command.verb](who)))
        if not found:
            raise BadInput(
                f"{command} has no effect: no node here takes this failure detector input"
            )
        return found

    def fire(self, state: State, command: c.FireCommand) -> list[Fire]:
        """Return the matching timers of one node or all. `omega.Beat` selects a layer's timer."""
        path, _, name = command.timer.rpartition(".")
        wanted = self.event_patterns(_event_base(command), name, command.fields)
        self._check_nodes(command.pid)
        found = [
            Fire(pid, timer)
            for pid, timer in sorted(state.world.timers, key=repr)
            if command.pid in (ANY_NODE, pid)
            and _matches_fields(timer.bare, wanted)
            and _ends_with_layers(timer.path, path)
        ]
        if not found:
            timers = [f"{p} {t}" for p, t in naturally(state.world.timers)]
            there = f"pending timers: {', '.join(timers)}" if timers else "no timer is set"
            raise NothingMatches(f"{command.pid} has not set {command.timer}; {there}")
        if command.pid != ANY_NODE and len(found) > 1:
            names = " or ".join(str(f.timer) for f in found)
            raise BadInput(f"{command} matches {names}; add its layer or its fields")
        return found

    def cut(self, command: c.CutCommand) -> list[CutLinks]:
        """Return one action for a partition, or one for each link that the command names."""
        if command.links:
            return [
                CutLinks(frozenset({link})) for link in self._list_cuttable_links(command.links)
            ]
        members = [self.node(name) for group in command.groups for name in group]
        twice = sorted({name for name in members if members.count(name) > 1})
        if twice:
            raise BadInput(f"{twice[0]} can't be on both sides of a partition")
        sides = permutations(command.groups, 2)
        return [CutLinks(frozenset(link for pair in sides for link in product(*pair)))]

    def heal(self, state: State, command: c.HealCommand) -> list[Heal]:
        if command.links is None:
            return [Heal()]
        links = self._list_cuttable_links(command.links)
        for link in links:
            if link not in state.world.cuts:
                raise NothingMatches(f"the link {link_text(*link)} is not cut")
        return [Heal(frozenset({link})) for link in links]

    def clock(self, command: c.ClockCommand) -> list[SetClock]:
        """Return one action for each clock that the command names."""
        pids = self.pids if command.pid == ANY_NODE else [self.node(command.pid)]
        return [SetClock(pid, command.rate, command.offset, command.strobe) for pid in pids]

    def corrupt(self, state: State, command: c.CorruptCommand) -> list[Corrupt]:
        if command.alike is None:
            return [self._corrupt_node(state, self.node(command.pid), command.strategy, command.to)]
        name, value = command.alike  # it names all nodes whose attribute `name` prints as `value`
        values = {pid: text(getattr(node, name, None)) for pid, node in state.world.nodes.items()}
        found = [pid for pid in self.pids if values[pid] == value]
        if not found:
            known = set(values.values()) - {text(None)}
            raise BadInput(describe_unknown(name, value, sorted(known)))
        return [self._corrupt_node(state, pid, command.strategy) for pid in found]

    def _corrupt_node(
        self, state: State, pid: Pid, strategy: str, to: Sequence[Pid] = ()
    ) -> Corrupt:
        """Give a node a strategy. It stays silent towards the nodes that it already ignores."""
        if not strategy:
            return Corrupt(pid)
        role: Any = type(state.world.nodes[pid])
        if to:
            return Corrupt(pid, make_silent_to(role, frozenset(map(self.node, to))))
        known = self._protocol.strategies(role)
        if strategy not in known:
            raise BadInput(describe_unknown(f"strategy for {pid}", strategy, known))
        chosen: Any = known[strategy]
        return Corrupt(pid, make_silent_to(chosen, role._ignores) if role._ignores else chosen)

    def build[E: Event](self, base: type[E], name: str, fields: c.Fields) -> E:
        """Build an event from its name and fields. Raises BadInput if a field is missing."""
        kind: Any
        kind, values = next(iter(self.event_patterns(base, name, fields).items()))
        optional = len(kind.__struct_defaults__)  # the fields with defaults come last
        required = kind.names()[: len(kind.names()) - optional]
        if missing := [f for f in required if f not in values]:
            wanted = describe_type(fields_of(kind)[missing[0]])
            raise BadInput(f"{kind.__name__} needs {missing[0]}, which is {wanted}")
        event: E = kind(**values)
        return event

    def _parse_fields(self, kind: type[Event], fields: c.Fields) -> dict[str, Any]:
        values: dict[str, Any] = {}
        for name, tree in fields:
            try:
                values[name] = read_value(str(tree), _find_type(kind, name), self._protocol.classes)
            except TypeMismatch as mismatch:
                raise BadInput(f"{kind.__name__}.{name}: {mismatch.sentence}") from None
        return values


def _find_type(kind: type[Event], path: str) -> Any:
    """Return the type of a field, or of a part of one, such as event.time. Raises BadInput."""
    outer, _, name = path.rpartition(".")
    types = fields_of(_find_type(kind, outer) if outer else kind)
    if name not in types:
        raise BadInput(describe_unknown(f"field of {outer or kind.__name__}", name, types))
    return types[name]


def _find_original(kind: type[Event]) -> type[Event]:
    """Return the base class if `kind` repeats its label, and so is a variant of it; else `kind`."""
    base = kind.__bases__[0]
    return base if kind.label == getattr(base, "label", None) else kind


def _identify_up_to_copies(envelope: Envelope, wanted: EventPatterns | None) -> object:
    """Return what tells an envelope from the other matches of a selector. A variant that is
    selected by the name of its original counts as a copy of that message.
    """
    message = envelope.message
    original = _find_original(type(message))
    if wanted is None or original not in wanted:
        return envelope
    values = tuple(getattr(message, name) for name in original.names())
    # The envelope with a blank message stands for the link, the layer and the tag.
    return replace(envelope, message=Message()), original, values


def _matches_fields(event: Event, wanted: EventPatterns) -> bool:
    """Check an event against patterns. A variant matches the pattern of its original too."""
    fields = wanted.get(type(event), wanted.get(_find_original(type(event))))
    return fields is not None and all(get_field(event, n) == value for n, value in fields.items())


def _list_flights(state: State) -> str:
    if not (flights := state.in_flight()):
        due = (each for each in enabled_actions(state.world) if isinstance(each, Fire))
        way_on = ", but a timer is due; step takes the next event" if any(due) else ""
        return f"nothing is in flight{way_on}"
    more = f" and {len(flights) - MAX_LISTED} more" if len(flights) > MAX_LISTED else ""
    listed = ", ".join(f"{flight.name} {flight.envelope}" for flight in flights[:MAX_LISTED])
    return f"there {'is' if len(flights) == 1 else 'are'} {listed}{more}"


def _ends_with_layers(path: Path, typed: str) -> bool:
    """Check whether a typed name ends a path: "omega" and "" end "log.omega"; "mega" does not."""
    return not typed or f".{dotted(path)}".endswith(f".{typed}")


def _event_base(command: c.FireCommand) -> type[Timer]:
    """Return the base class of the events that this command accepts."""
    return Choice if isinstance(command, c.ChooseCommand) else Timer


def _require_layer(node: Role, path: Path) -> None:
    """Raise BadInput if the path can't lead to a layer. A key need not exist yet."""
    while path:
        if path[0] not in node.layers:
            raise BadInput(describe_unknown(f"layer of {node.pid}", str(path[0]), node.layers))
        place, path = place_of(node, path)  # the next layer, and the rest of the path below it
        if len(place) == 1 and place[0] in node._makers:  # a map of layers, made on demand
            raise BadInput(f"{node.pid} has many layers {place[0]}; add a key: {place[0]}.KEY.")
        try:
            below = layer_at(node, place)
        except Exception as error:  # a protocol may raise anything for an unexpected key
            raise BadInput(f"{node.pid} has no layer {dotted(place)}") from error
        if below is None:
            if path:
                raise BadInput(f"{node.pid} has no layer {dotted(place)}")
            return
        node = below
