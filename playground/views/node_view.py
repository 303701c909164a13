"""What is shown of one node, as plain data. The screen and the slides draw this, not the world."""

from collections.abc import Sequence
from operator import is_

from playground.catalog.changes import list_applied
from playground.core import World
from playground.core.clocks import Time
from playground.notation.value_parser import to_snake_case
from playground.protocol import Pid, Role, Timer
from playground.protocol.detector import Leader, Suspect, Trust
from playground.protocol.display import OnDisk, Pane, pane_of
from playground.protocol.replies import reply_rule
from playground.protocol.role import kinds, variables
from playground.session.history import History
from playground.session.state import State
from playground.text.styled_text import format_short
from playground.values import Record, format_time, replace
from playground.views.event_text import event_text
from playground.views.node_rows import (
    VariableRow,
    constant_rows,
    field_rows,
    headline_rows,
    label_layer_rows,
    status_of,
)
from playground.views.partitions import partition_of
from playground.views.timers import TimerView, timer_views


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
    cut_off  whether its side of a partition has fewer servers than another
    former   the rows that its card once had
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
    cut_off: bool = False
    former: tuple[VariableRow, ...] = ()

    @property
    def full_role(self) -> str:
        return f"{self.role}, {self.bug}" if self.bug else self.role

    @property
    def fields(self) -> list[VariableRow]:
        """Every variable in full.  Formatted on demand, because logs grow without bound."""
        queued = [VariableRow("then", self.queued, False)] if self.queued else []
        if not self.node:
            return [*self.rows, *queued]
        rows = field_rows(self.node, self.before)
        if self.node.__hidden__ and not rows:  # its pane is all that it shows of its state
            return [*self.rows, *queued]
        return [*rows, *queued]

    @property
    def extra_rows(self) -> list[VariableRow]:
        """What a script's `fields` can name besides the headline rows."""
        return [*self.fields, *self.former]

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
    if before is None or pid not in before.world.nodes:  # it may just have joined
        before = now
    world = now.world
    node = world.nodes[pid]
    old_node = before.world.nodes[pid]
    pane = find_pane(world, pid)
    is_unchanged = old_node is node and before.world.time is world.time
    old_pane = pane if is_unchanged else find_pane(before.world, pid)
    decision, refused, since = _describe_decision(pid, now)
    program = world.programs.get(pid)
    partition = partition_of(world)
    role, bug = _name_role(node)
    up = pid not in world.down
    return NodeView(
        pid,
        role,
        up,
        tuple(label_layer_rows(headline_rows(pane, old_pane), node)),
        timers=timer_views(pid, before, now),
        decision=decision,
        refused=refused,
        since=since,
        crash_after=world.crash_points.get(pid),
        corrupt=pid in world.corrupt,
        clock=_format_clock(world.time, pid) if world.time else "",
        cut=partition.labels.get(pid, ""),
        cut_off=pid in partition.cut_off,
        # A crash resets the volatile fields, so the status would describe a node that is not there.
        status=status_of(pane, role) if up else "",
        status_changed=up and (pane.status, pane.leads) != (old_pane.status, old_pane.leads),
        leads=up and pane.leads,
        queued=" · ".join(map(event_text, program.inputs)) if program else "",
        node=node,
        before=old_node,
        bug=bug,
        drifts=world.time is not None and world.time.clocks[pid].rate != 1,
        former=tuple(headline_rows(Pane().plus(**pane.former), Pane().plus(**old_pane.former))),
    )


def add_variables(views: Sequence[NodeView], names: frozenset[str]) -> Sequence[NodeView]:
    """Add a row for each of these variables or former rows that no card has."""
    missing = names - {row.name for view in views for row in view.rows}

    def make_pane(node: Role) -> Pane:
        found = (each for each in variables(node) if each[0] in missing)
        return Pane().plus(**{name: OnDisk(now) if disk else now for name, now, disk in found})

    def extend(view: NodeView) -> NodeView:
        assert view.node is not None and view.before is not None
        rows = headline_rows(make_pane(view.node), make_pane(view.before))
        added = {row.name: row for row in (*rows, *view.former) if row.name in missing}
        return replace(view, rows=(*view.rows, *label_layer_rows([*added.values()], view.node)))

    return [*map(extend, views)] if missing else views


def _describe_decision(pid: Pid, state: State) -> tuple[str, bool, str]:
    """Return the `decision`, `refused` and `since` of a node's view."""
    decision = state.latest.get(pid)
    if decision is None:
        return "", False, ""
    rule = reply_rule(decision.output)
    last = state.last_outputs.get(pid)
    since = event_text(last.output) if last and last.step > decision.step else ""
    is_lasting = rule and (rule.final or rule.anywhere)
    if is_lasting and last and isinstance(last.output, Suspect | Trust | Leader):
        since = ""  # a detector's report takes no such decision back
    return event_text(decision.output), bool(rule and rule.refusal), since


def find_pane(world: World, pid: Pid) -> Pane:
    return pane_of(world.nodes[pid], world.time.local(pid) if world.time else None)


def _format_clock(time: Time, pid: Pid) -> str:
    """Return the node's clock reading, with its rate if that is not 1."""
    reading = f"clock {format_time(time.local(pid))}"
    rate = time.clocks[pid].rate
    return reading if rate == 1 else f"{reading} ×{format_short(rate)}"


def _name_role(node: Role) -> tuple[str, str]:
    """Return the `role` and the `bug` of a node's view."""
    kind = type(node)
    bug = ""
    if changes := list_applied(kind):
        bug = f"change {'+'.join(each.__name__ for each in changes)}"
    elif "__breaks__" in vars(kind):
        bug = f"bug {kind.__name__}"
        kind = kind.__mro__[1]  # a known bug is a subclass of its role
    return to_snake_case(kind.__name__).replace("_", " "), bug


class NodeViews:
    """A cache of the views of a session's nodes. A view is rebuilt only when its inputs change."""

    def __init__(self) -> None:
        self._known: dict[Pid, tuple[tuple[object, ...], NodeView]] = {}

    def of(self, before: State, now: State) -> list[NodeView]:
        """Return every node's view, with changes since `before`."""
        old, new = before.world, now.world
        # A step keeps the objects that it leaves unchanged, so comparing identities is enough.
        shared_inputs = (
            old.timers, new.timers, old.programs, new.programs,
            now.last_outputs, new.crash_points, new.corrupt, new.time, now.clock, new.cuts,
        )  # fmt: skip
        for pid in new.rules.pids:
            inputs = old.nodes.get(pid), new.nodes[pid], pid in new.down, *shared_inputs
            known = self._known.get(pid)
            if known is None or not all(map(is_, known[0], inputs)):
                self._known[pid] = inputs, node_view(pid, before, now)
        return [self._known[pid][1] for pid in new.rules.pids]


def crash_step(history: History, pid: Pid) -> int | None:
    """Return the step at which a node crashed, or None if it has been down from the start."""
    since: int | None = None
    for step, down in history.branch.downs_until(history.step):
        if pid not in down:
            break
        since = step
    return since
