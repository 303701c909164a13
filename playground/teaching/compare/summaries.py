"""How each lane of a comparison stands after a turn, and whether the lanes differ."""

from collections.abc import Callable, Collection, Hashable, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial

from playground.notation.property_names import caption, quote_full_title
from playground.protocol import Event, Pid
from playground.protocol.replies import expects_reply
from playground.protocol.services import Executed
from playground.session.outlook import compute_outlook_from
from playground.session.playback.expectations import Expectation
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import Status, quick_verdicts, run_to_end
from playground.teaching.compare.partition_status import (
    PartitionStatus,
    partition_status,
    read_register_events,
)
from playground.values import Map, text
from playground.views.event_text import event_text
from playground.views.open_question import hide_goals
from playground.views.partitions import partition_of
from playground.views.progress import defer_to_script, list_rows
from playground.views.property_rows import PropertyRow, property_rows
from playground.views.violation import lead_with_violation


@dataclass(frozen=True)
class LaneSummary:
    """A summary of one lane.

    goals    the status of each goal
    outputs  the last output of each node, in the notation; `output_labels` has them for people,
             without the replies that a newer request has outdated
    broken   the violated properties; those in `waived` are not shown as failures
    refused  why commands of the last step were refused
    labels   the label of each property, by name
    judge    returns the `rows`; `violations` are those that are shown as failures

    For a register, `partition_status` has the availability and consistency that its clients see.
    """

    goals: tuple[tuple[str, Status], ...]
    outputs: tuple[tuple[str, str], ...]
    broken: tuple[str, ...]
    refused: tuple[str, ...]
    partition_status: PartitionStatus
    labels: Map[str, str] = Map()
    output_labels: tuple[tuple[str, str], ...] = ()
    waived: tuple[str, ...] = ()
    violations: tuple[PropertyRow, ...] = ()
    judge: Callable[[], Sequence[PropertyRow]] = field(default=tuple, compare=False)

    @cached_property
    def rows(self) -> Sequence[PropertyRow]:
        """The verdicts of all properties for people, with the causes of stuck goals."""
        return self.judge()

    def short_title(self, name: str) -> str:
        return caption(name, self.labels.get(name, ""))

    @property
    def goal_rows(self) -> list[PropertyRow]:
        return [row for row in self.rows if row.goal and row.word != "violated"]

    def conceal(self, asking: bool) -> LaneSummary:
        """Return the summary for the screen, which has no goals while `asking` a question."""
        return replace(self, judge=lambda: [*hide_goals(self.rows)]) if asking else self

    def defer(self, expected: Collection[str]) -> LaneSummary:
        """Return the summary for the screen in mid-lesson; see `defer_to_script`."""
        return replace(self, judge=lambda: defer_to_script(self.rows, expected))

    def __str__(self) -> str:
        parts = [
            row.make_verdict([quote_full_title(row.name, row.label)]).format_claim()
            for row in self.rows
            if row.goal or row.has_failed
        ]
        parts.append(", ".join(f"{pid} {what}" for pid, what in self.output_labels))
        parts += [f"{pid} waits" for pid in self.partition_status.waiting]
        parts += [f"refused: {line}" for line in self.refused]
        return "; ".join(p for p in parts if p) or "nothing yet"


@dataclass(frozen=True)
class ComparisonRow:
    """One step of the script in all lanes, with the results of its expectations.

    `costs` has each lane's cost in words, if the step checks any.
    """

    number: int
    say: str
    views: dict[str, LaneSummary]
    expectations: list[tuple[str, Expectation]]
    costs: dict[str, str] = field(default_factory=dict)

    @property
    def differs(self) -> bool:
        """Whether the lanes differ in a shared goal's verdict, in their outputs (from any node), in
        violations or refusals, or in availability and consistency.
        """
        lanes = self.views.values()
        shared_goals = set.intersection(*({goal for goal, _ in lane.goals} for lane in lanes))
        are_registers = all(lane.partition_status.totals for lane in lanes)
        return len({_project(lane, shared_goals, are_registers) for lane in lanes}) > 1


def _project(lane: LaneSummary, goals: Collection[str], is_register: bool) -> Hashable:
    """Return what can be compared between lanes whose nodes and properties have other names."""
    verdicts = frozenset((goal, word) for goal, word in lane.goals if goal in goals)
    outputs = frozenset(output for _, output in lane.outputs)
    sides = lane.partition_status.totals if is_register else ()
    service = tuple((side.available, side.consistent) for side in sides)
    return verdicts, outputs, bool(lane.broken), bool(lane.refused), service


def summarize(
    session: Session, refused: tuple[str, ...] = (), last: LaneSummary | None = None
) -> LaneSummary:
    """Summarize the current state of a session. `last` is the summary before, if any."""
    state = session.state
    words = session.verdicts()
    goals = [p.name for p in session.properties if p.kind == "eventually"]
    outputs = _find_last_outputs(session)
    current = {pid: each for pid, each in outputs.items() if not is_outdated(pid, state)}
    quick = property_rows(session, quick_verdicts(state, session.properties))
    summary = LaneSummary(
        goals=tuple((name, words[name]) for name in goals if words[name] != "violated"),
        outputs=tuple((pid, text(each).removesuffix("()")) for pid, each in outputs.items()),
        output_labels=tuple((pid, event_text(each)) for pid, each in current.items()),
        broken=tuple(name for name, word in words.items() if word == "violated"),
        waived=tuple(each.property for each in state.broken if each.waived),
        refused=refused,
        partition_status=partition_status(session, last.partition_status if last else None),
        labels=Map((p.name, p.label) for p in session.properties),
        violations=tuple(row for row in lead_with_violation(quick, state) if row.is_alarm),
        judge=partial(_judge, session, state),
    )
    if is_divided_register(session):
        return summary
    rows = summary.rows
    return replace(summary, judge=lambda: rows)


def is_divided_register(session: Session) -> bool:
    """Check for a register in a partition, whose sides say more than the causes of its stuck goals.

    Those take several trial runs, so they are found only for a reader who asks.
    """
    world = session.world
    return partition_of(world).split and read_register_events(session, world) is not None


def _judge(session: Session, state: State) -> list[PropertyRow]:
    """Return the verdicts on a state of a session, which may since have moved."""
    work = (
        session.compute_outlook()
        if session.state is state
        else compute_outlook_from(state, session.properties)
    )
    return lead_with_violation(list_rows(session, state, run_to_end(work)), state)


def _find_last_outputs(session: Session) -> dict[Pid, Event]:
    """Return each node's last output. A replica's `Executed` is left to the client's reply."""
    told = session.state.last_outputs
    outputs = {pid: told[pid].output for pid in session.world.rules.pids if pid in told}
    return {pid: output for pid, output in outputs.items() if not isinstance(output, Executed)}


def is_outdated(pid: Pid, state: State) -> bool:
    """Check whether a node's last output answered one request, and a later one has no reply."""
    last = state.last_outputs[pid]
    own = [request for request in state.requests if request.pid == pid]
    if not any(last.output in (request.reply, request.sequel) for request in own):
        return False
    later = (request for request in own if request.step >= last.step and request.decided is None)
    unanswered = (request for request in later if request.reply is None and request.sequel is None)
    return any(expects_reply(request.input) for request in unanswered)
