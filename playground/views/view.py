"""Plain rows that describe a state. The TUI and the CLI render these, not the world."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from operator import is_
from typing import Literal, NamedTuple, TypeVar

from playground.catalog.changes import list_applied
from playground.core import Crash, Envelope, World
from playground.core.assumptions import count_crashes, counted_nodes, tolerated_traitors
from playground.core.clocks import Time
from playground.protocol import Event as ProtocolEvent
from playground.protocol import Model, Pid, Role, Timer
from playground.protocol.crypto import unproved
from playground.protocol.detector import LETTERS
from playground.protocol.display import Pane, describe, pane_of
from playground.protocol.execution import one_of_many
from playground.protocol.replies import reply_rule
from playground.protocol.roles import kinds
from playground.session.events import StepRecord
from playground.session.history import History
from playground.session.schedule import why_not_deliverable
from playground.session.session import Session
from playground.session.state import InFlightMessage, Made, State
from playground.session.verbs import INJECTING_VERBS
from playground.session.verdicts import Blame, Status, blame
from playground.text.delta import change_label
from playground.text.notation import link_text, to_snake_case
from playground.text.property_names import caption, full_title, quote_title
from playground.text.signatures import format_compact
from playground.text.styled_text import Cell, Line, format_short, make_visible
from playground.values import Record, replace
from playground.views.node_rows import (
    VariableRow,
    constant_rows,
    field_rows,
    headline_rows,
    status_of,
)
from playground.views.partitions import partition_of
from playground.views.timers import TimerView, timer_views

T = TypeVar("T")
K = TypeVar("K", bound=Hashable)


class NodeView(Record):
    """A node as its pane shows it.

    role     its role in words, such as "acceptor"
    bug      "bug StalePromise", if it runs a known bug of that role
    drifts   whether its clock runs at a rate other than 1
    rows     the headline rows; `fields` has every variable
    refused  whether its last decision is declared a refusal
    since    its last output, if that came after its last decision
    status   "LEADER · term 7"; "" if the role declares none or the node is down
    leads    whether it is up and considers itself leader
    queued   the inputs that a client has yet to be given
    cut      how a partition affects it, such as "cut off"
    """

    pid: Pid
    role: str
    up: bool
    rows: tuple[VariableRow, ...]
    timers: tuple[TimerView, ...] = ()
    decision: str = ""
    refused: bool = False
    since: str = ""
    crash_after: int | None = None
    corrupt: bool = False
    clock: str = ""
    status: str = ""
    status_changed: bool = False
    leads: bool = False
    queued: str = ""
    cut: str = ""
    node: Role | None = None
    before: Role | None = None
    bug: str = ""
    drifts: bool = False

    @property
    def full_role(self) -> str:
        return f"{self.role}, {self.bug}" if self.bug else self.role

    @property
    def fields(self) -> list[VariableRow]:
        """Every variable in full.  Formatted on demand, because logs grow without bound."""
        queued = [VariableRow("then", self.queued, False)] if self.queued else []
        rows = field_rows(self.node, self.before) if self.node else self.rows
        if self.node and self.node.__hidden__ and not rows:
            rows = self.rows
        return [*rows, *queued]

    @property
    def constants(self) -> list[VariableRow]:
        return constant_rows(self.node) if self.node else []

    @property
    def has_timers(self) -> bool:
        """Whether the node has a clock or can set a timer."""
        events = (e for part in kinds(self.node) for e in part.handlers) if self.node else ()
        return bool(self.clock or self.timers) or any(issubclass(e, Timer) for e in events)

    @property
    def outcome(self) -> str:
        """The node's outputs, such as "★ Decided A" or "★ Acquired 1 · Lost 1"; or ""."""
        since = f" · {self.since}" if self.since else ""
        return f"★ {self.decision}{since}" if self.decision else ""

    @property
    def outcome_tag(self) -> str:
        return "bad" if self.refused else "good"


def node_view(pid: Pid, before: State | None, now: State) -> NodeView:
    """Return the view of a node, marking changes since `before`."""
    before = before or now
    before = before if pid in before.world.nodes else now  # the node has just joined
    node = now.world.nodes[pid]
    old = before.world.nodes[pid]
    pane = _pane(now.world, pid)
    unchanged = old is node and before.world.time is now.world.time
    old_pane = pane if unchanged else _pane(before.world, pid)
    decision = now.latest.get(pid)
    last = now.told.get(pid)
    program = now.world.programs.get(pid)
    role, bug = _name_role(node)
    up = pid not in now.world.down
    return NodeView(
        pid,
        role,
        up,
        tuple(headline_rows(pane, old_pane)),
        timers=timer_views(pid, before, now),
        decision=event_text(decision.output) if decision else "",
        refused=bool(decision and (rule := reply_rule(decision.output)) and rule.refusal),
        since=event_text(last.output) if decision and last and last.step > decision.step else "",
        crash_after=now.world.crash_points.get(pid),
        corrupt=pid in _traitors(now.world),
        clock=_format_clock(now.world.time, pid) if now.world.time else "",
        cut=partition_of(now.world).labels.get(pid, ""),
        # A crash resets the volatile fields, so the status would describe a node that is not there.
        status=status_of(pane, role) if up else "",
        status_changed=up and (pane.status, pane.leads) != (old_pane.status, old_pane.leads),
        leads=up and pane.leads,
        queued=" · ".join(map(event_text, program.inputs)) if program else "",
        node=node,
        before=old,
        bug=bug,
        drifts=now.world.time is not None and now.world.time.clocks[pid].rate != 1,
    )


def _pane(world: World, pid: Pid) -> Pane:
    return pane_of(world.nodes[pid], world.time.local(pid) if world.time else None)


def _format_clock(time: Time, pid: Pid) -> str:
    """Return the node's clock reading, with its rate if that is not 1."""
    reading = f"clock {format_short(time.local(pid))}"
    rate = time.clocks[pid].rate
    return reading if rate == 1 else f"{reading} ×{format_short(rate)}"


class NodeViews:
    """A cache of the views of a session's nodes. A view is rebuilt only when its inputs change."""

    def __init__(self) -> None:
        self._known: dict[Pid, tuple[tuple[object, ...], NodeView]] = {}

    def of(self, before: State, now: State) -> list[NodeView]:
        """Return every node's view, with changes since `before`."""
        old, new = before.world, now.world
        rest = (
            *(old.timers, new.timers, old.programs, new.programs),
            *(now.told, new.crash_points, new.corrupt, new.time, now.clock, new.cuts),
        )
        for pid in new.rules.pids:
            inputs = old.nodes.get(pid), new.nodes[pid], pid in new.down, *rest
            known = self._known.get(pid)
            if known is None or not all(map(is_, known[0], inputs)):
                self._known[pid] = inputs, node_view(pid, before, now)
        return [self._known[pid][1] for pid in new.rules.pids]


def _name_role(node: Role) -> tuple[str, str]:
    """Return the `role` and the `bug` of a node's view."""
    kind = type(node)
    bug = ""
    if changes := list_applied(kind):
        bug = f"change {'+'.join(each.__name__ for each in changes)}"
    elif "__breaks__" in vars(kind):
        kind, bug = kind.__mro__[1], f"bug {kind.__name__}"
    return to_snake_case(kind.__name__).replace("_", " "), bug


def event_text(event: ProtocolEvent) -> str:
    """Return the name and label of an event: "Vote term 7 · granted"."""
    return make_visible(describe(event))


def format_positional(event: ProtocolEvent) -> str:
    """Return an event's name and field values for machine-readable output: "Vote 7 true"."""
    return " ".join([type(event).__name__, *map(format_compact, event)])


def spell_event(event: ProtocolEvent) -> str:
    """Return an event in command syntax, with field names: "Accept n=(1,p1) value=A"."""
    pairs = (f"{name}={format_short(getattr(event, name))}" for name in event.names())
    return " ".join([type(event).__name__, *pairs])


def spell_envelope(envelope: Envelope) -> str:
    """Return a message and its link in command syntax: "Accept p1>a2 n=(1,p1) value=A"."""
    kind, _, fields = spell_event(envelope.message).partition(" ")
    return f"{kind} {link_text(envelope.src, envelope.dst)} {fields}".rstrip()


REFUSAL_WORDS = ("refused", "refuse", "rejected", "reject", "denied", "deny", "nack", "abort", "no")
"""The last words of message names that denote a negative reply."""


def is_refusal(event: ProtocolEvent) -> bool:
    """Return whether an event is a negative reply."""
    return to_snake_case(type(event).__name__).rpartition("_")[2] in REFUSAL_WORDS


def paper_label(event: ProtocolEvent | type[ProtocolEvent]) -> str:
    """Return an event's name in the paper, or "" if that only repeats its class name.

    Prepare gives "1a". Labels such as PREPARE, LEASE_REQ (for LeaseReq) and SORDER (for Order) give
    "".
    """
    kind = event if isinstance(event, type) else type(event)
    same = kind.__name__.lower() in kind.label.lower().replace("_", "").replace("-", "")
    return "" if same or kind.label == kind.__name__ else kind.label


# ---- messages in flight


class Flag(NamedTuple):
    """A remark on a message in flight. `subject` is the layer or the message that it names."""

    kind: Made | Literal["layer", "held", "bad tag"]
    text: str
    subject: str = ""


class QueueRow(Record):
    """A message in flight.

    sent   the step that sent it
    flags  "for slots.3" (its layer, if there are many), "held", "copy of m3", "forged", "edited
           from m3", "replay of m3", "bad tag"
    why    why it cannot be delivered now, or ""
    brief  the same for a narrow pane
    """

    key: int
    id: str
    src: Pid
    dst: Pid
    label: str
    what: str
    sent: int
    flags: tuple[Flag, ...]
    why: str
    refusal: bool = False
    brief: str = ""


def queue_row(state: State, flight: InFlightMessage) -> QueueRow:
    envelope = flight.envelope
    layer = one_of_many(state.world.nodes[envelope.dst], envelope.path)
    flags = [Flag("layer", f"for {layer}", layer)] if layer else []
    flags += [Flag("held", "held")] if flight.held else []
    flags += [Flag(flight.made, flight.origin, flight.source)] if flight.made else []
    flags += [Flag("bad tag", "bad tag")] if has_bad_tag(state.world, envelope) else []
    why = None if flight.held else why_not_deliverable(state, flight)
    message = envelope.message
    return QueueRow(
        flight.key,
        flight.name,
        envelope.src,
        envelope.dst,
        paper_label(message),
        event_text(message),
        flight.step,
        tuple(flags),
        why.summary if why else "",  # a node's pane lists the options of its choice
        is_refusal(message),
        why.brief if why else "",
    )


def has_bad_tag(world: World, envelope: Envelope) -> bool:
    """Check whether the receiver will fail to authenticate a message or its signed content."""
    auth = world.rules.model.auth
    return not envelope.genuine or unproved(envelope.message, auth, envelope.dst) is not None


def describe_origin(flight: InFlightMessage) -> str:
    """Describe where a message comes from: "copy of m7 · sent at step 4"."""
    sent = f"sent at event {flight.step}" if flight.step else "sent at startup"
    return f"{flight.origin} · {sent}" if flight.origin else sent


# ---- properties


VERDICT_SYMBOLS: dict[Status, str] = {
    "holds": "✓",
    "reached": "✓",
    "violated": "✗",
    "blocked": "⊘",
    "livelock": "↻",
    "open": "…",
}


WAIVED_VERDICT = "not promised, and not kept"


class PropertyRow(Record):
    """A property with its verdict.

    step, why  the step that violated it, and the explanation
    blame      whether the violation is a bug
    qualified  for a goal, the verdict with whom it affects (`views.progress`)
    is_news    false for a stuck goal that only restates who is cut off
    waived     it is violated, but that is no failure (see `BrokenProperty`)
    optional   it is a goal that the protocol does not promise, and the lesson is not about it
    """

    name: str
    ids: tuple[str, ...]
    goal: bool
    word: Status
    doc: str
    step: int = 0
    why: str = ""
    blame: Blame = Blame(False)
    label: str = ""
    qualified: Cell | None = None
    is_news: bool = True
    waived: bool = False
    optional: bool = False

    @property
    def is_alarm(self) -> bool:
        return self.word == "violated" and not self.waived

    @property
    def verdict(self) -> Cell:
        if self.waived:
            return WAIVED_VERDICT, "dim"
        tags = {"holds": "good", "reached": "good", "open": "warn"}
        text, tag = self.qualified or (self.word, tags.get(self.word, "bad"))
        if self.optional and tag == "bad":
            return f"{text} (not promised)", "dim"
        return text, tag

    @property
    def sign(self) -> str:
        return "–" if self.waived else VERDICT_SYMBOLS[self.word]

    @property
    def caption(self) -> str:
        """The one name that the screen shows for the property, at every size."""
        return caption(self.name, self.label)

    @property
    def title(self) -> str:
        """The property's name in the literature, followed by the name that users type."""
        return full_title(self.name, self.label)


def property_rows(session: Session, words: Mapping[str, Status]) -> list[PropertyRow]:
    """Return a row for every property, in the protocol's order."""
    state = session.state
    broken = {b.property: b for b in state.broken}
    found = []
    for p in session.properties:
        goal = p.kind == "eventually"
        optional = goal and p.name in session.monitor.waived
        row = PropertyRow(
            p.name, p.ids, goal, words[p.name], p.doc, label=p.label, optional=optional
        )
        if (b := broken.get(p.name)) is not None:
            row = replace(row, step=b.step, why=b.why, blame=blame(state, p, b), waived=b.waived)
        found.append(row)
    return found


def detector_badges(possible: Sequence[str]) -> Line:
    """Show which failure detector classes are consistent with the outputs so far: "✓P ✗S"."""
    cells: list[Cell] = [("detector so far ", "dim")]
    for name, letter in LETTERS.items():
        sign, tag = ("✓", "good") if name in possible else ("✗", "dim")
        cells.append((f"{sign}{letter} ", tag))
    return tuple(cells)


# ---- the model, and descriptions of steps


def describe_assumptions(world: World, rebooted: frozenset[Pid] = frozenset()) -> str:
    """Summarize the model and the faults used so far: "async · lossy dup reorder · crashes 0/1"."""
    model = world.rules.model
    brief = {"duplicating": "dup", "reordering": "reorder"}
    links = " ".join(brief.get(link, link) for link in model.links) or "reliable links"
    failed = world.down | rebooted
    down, group = count_crashes(world, failed)
    allowed = group.crashes
    crashes = f"crashes {down}/{allowed}"
    if groups := world.rules.groups:
        counts = (f"{g.name or 'others'} {len(g.members & failed)}/{g.crashes}" for g in groups)
        crashes = f"crashes {', '.join(counts)}"
    if model.byzantine and down > allowed and not group.never_fails:  # they count as Byzantine
        faulty = len((failed | _traitors(world)).intersection(counted_nodes(world)))
        crashes = f"faulty {faulty}/{allowed + tolerated_traitors(world)}"
    parts = [model.timing, links, crashes, *status_texts(world)]
    if model.auth != "channel":
        parts.append(f"auth {model.auth}")
    if model.partitions != "hold":
        parts.append("cuts drop")
    return " · ".join(parts)


def _traitors(world: World) -> frozenset[Pid]:
    """Return the nodes that were corrupted, and those whose variant models a traitor."""
    return world.corrupt | world.rules.traitors


def status_texts(world: World) -> list[str]:
    """Return status texts for the Byzantine nodes ("byzantine 1/1") and the elapsed time."""
    model = world.rules.model
    traitors = len(_traitors(world).intersection(counted_nodes(world)))
    parts = []
    if model.byzantine or traitors:
        bound = _describe_resilience(model, world, traitors)
        parts.append(f"byzantine {traitors}/{tolerated_traitors(world)}{bound}")
    if world.time is not None:
        parts.append(f"time {format_short(world.time.now)}")
    return parts


def _describe_resilience(model: Model, world: World, traitors: int) -> str:
    """Compare the node count with the resilience bound: ", n=4 > 3f"."""
    if not model.resilience:
        return ""
    n = len(counted_nodes(world))
    sign = ">" if n > model.resilience * max(traitors, model.byzantine) else "≤"
    return f", n={n} {sign} {model.resilience}f"


def summarize_step(event: StepRecord) -> str:
    """Summarize the effects of a step in one line."""
    parts = [event.note] if event.discarded else []  # first, so that a narrow line shows it
    if event.what is not None and event.src:
        parts.append(f"{event_text(event.what)} {event.src}>{event.dst}")
    changes = ((c.pid, f"{c.field} {change_label(c.old, c.new)}") for c in event.changes)
    parts += [f"{who}.{change}" for who, change in group_by_fact(changes)]
    if event.sent and event.action not in INJECTING_VERBS:
        parts.append(event.sends)
    elif event.sent:
        parts.append(f"{' '.join(f.name for f in event.sent)} is now in flight")
    outputs = ((pid, event_text(output)) for pid, output in event.told)
    parts += [f"{who}: {text}" for who, text in group_by_fact(outputs)]
    parts += [event.note] if event.note and not event.discarded else []
    if isinstance(event.done, Crash) and event.done.after is not None:
        parts.append(f"{event.pid} will crash during its next step")
    parts += [f"outside the model: {what}" for what in event.outside]
    parts += [f"violates {quote_title(name)}: {why}" for name, why in event.alarms]
    return " · ".join(parts)


def group_by(key: Callable[[T], K], items: Iterable[T]) -> dict[K, list[T]]:
    """Group items by a key, in order of appearance."""
    groups: dict[K, list[T]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups


def group_by_fact(facts: Iterable[tuple[Pid, str]]) -> list[tuple[str, str]]:
    """Group the nodes that share a fact: ("l1,l2", "r 1 → 2")."""
    nodes: dict[str, list[Pid]] = {}
    for pid, fact in facts:
        nodes.setdefault(fact, []).append(pid)
    return [(",".join(pids), fact) for fact, pids in nodes.items()]


def crash_step(history: History, pid: Pid) -> int | None:
    """Return the step at which a node crashed, or None if it has been down from the start."""
    since: int | None = None
    for step, down in history.branch.downs_until(history.step):
        if pid not in down:
            break
        since = step
    return since
