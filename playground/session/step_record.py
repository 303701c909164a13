"""The record of one step, for narration, diagrams and JSON."""

from collections.abc import Sequence
from typing import Any, Literal, assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Elapse,
    Envelope,
    Fire,
    Forge,
    Heal,
    Recover,
    Replay,
    SetClock,
    StartCrash,
    Tick,
    World,
)
from playground.notation import commands as c
from playground.protocol import Event, Message, Pid
from playground.protocol.crypto import unproved
from playground.protocol.model import Auth
from playground.protocol.role import variables
from playground.session import spelling
from playground.session.state import BrokenProperty, InFlightMessage, Outside, State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    SessionAction,
    Transition,
    list_outputs,
)
from playground.session.verbs import StepVerb, find_verb
from playground.text.delta import format_changes
from playground.values import Record, format_time, naturally, text

Mishap = Literal["rejected", "discarded", "ignored", "lost", "crashed"]
"""What went wrong in a step: its message failed authentication, its handler failed, no handler
ran for its message, other messages were lost, or a node crashed midway.
"""

MAX_LISTED = 5
"""The longest run of consecutive sent messages that is listed in full."""


class VariableChange(Record):
    """A change to a node's field. Only a long collection has `added` and `removed`."""

    pid: Pid
    field: str
    old: Any
    new: Any
    added: str = ""
    removed: str = ""

    @property
    def was(self) -> str:
        """The old value as text. It is formatted lazily, because long collections are not shown."""
        return text(self.old)

    @property
    def now(self) -> str:
        return text(self.new)

    @property
    def difference(self) -> str:
        """The difference, as in "gets {a2} and loses {a1}"; "" if full values are clearer."""
        parts = ("gets", self.added), ("loses", self.removed)
        return " and ".join(f"{verb} {entries}" for verb, entries in parts if entries)


class StepRecord(Record):
    """The record of one step.

    verb        the first word of `command`
    command     the line of the notation that performs `action`
    id          the id of the message concerned; for a duplicate or the like, the new one
    pid         the node that ran or was affected
    src         the sender of the message, or the start of the one link that is cut or healed
    dst         likewise its receiver
    event       the message, timer or input
    outputs     each with its node
    outside     the assumptions that the step violated
    broken      the properties that the step violated
    mishap      why its message was not handled, or that it lost messages or crashed a node midway
    detail      the particulars of the mishap, or other information
    corruption  for a step that corrupts a node, its strategy and receivers as the user names them
    is_inert    it is a delivery that changed no variable or timer, and sent and output nothing
    """

    number: int
    verb: StepVerb
    command: str
    action: SessionAction
    id: str | None = None
    pid: Pid | None = None
    src: Pid | None = None
    dst: Pid | None = None
    event: Event | None = None
    changes: tuple[VariableChange, ...] = ()
    sent: tuple[InFlightMessage, ...] = ()
    outputs: tuple[tuple[Pid, Event], ...] = ()
    outside: tuple[str, ...] = ()
    broken: tuple[BrokenProperty, ...] = ()
    mishap: Mishap | None = None
    detail: str = ""
    corruption: c.CorruptCommand | None = None
    is_inert: bool = False

    @property
    def alarms(self) -> list[BrokenProperty]:
        """The violations that are shown as failures."""
        return [each for each in self.broken if not each.waived]

    @property
    def note(self) -> str:
        """The detail, after the mishap if that says why the message had no effect."""
        return f"{self.mishap}: {self.detail}" if self.rejected or self.discarded else self.detail

    @property
    def rounded_command(self) -> str:
        """The command for a reader, in which a duration is a decimal."""
        if isinstance(self.action, Elapse):
            return f"advance {format_time(self.action.by)}"
        return self.command

    @property
    def plain_note(self) -> str:
        """The note for players, without the Python error of a handler that failed."""
        return "discarded: its handler fails" if self.discarded else self.note

    @property
    def envelope(self) -> Envelope | None:
        """The step's message with its sender and receiver, if there is one."""
        if self.src is None or self.dst is None or not isinstance(self.event, Message):
            return None
        return Envelope(self.src, self.dst, self.event)

    @property
    def kind(self) -> str | None:
        return type(self.event).__name__ if self.event else None

    @property
    def rejected(self) -> bool:
        """Whether the receiver rejected the message because it failed authentication."""
        return self.mishap == "rejected"

    @property
    def discarded(self) -> bool:
        """Whether a handler failed in a tampered run, so that its event had no effect."""
        return self.mishap == "discarded"

    @property
    def is_unhandled(self) -> bool:
        """Whether a message arrived but was not handled."""
        return self.mishap in ("rejected", "discarded", "ignored")

    @property
    def sends(self) -> str:
        """The sent messages, as in "sends m1 m2 m3". A long range is shortened to "m37…m156"."""
        ranges: list[list[InFlightMessage]] = []
        for flight in self.sent:
            if ranges and ranges[-1][-1].number + 1 == flight.number:
                ranges[-1].append(flight)
            else:
                ranges.append([flight])
        return f"sends {' '.join(map(_name_range, ranges))}"


def _name_range(flights: list[InFlightMessage]) -> str:
    if len(flights) > MAX_LISTED:
        return f"{flights[0].name}…{flights[-1].name}"
    return " ".join(flight.name for flight in flights)


def make_step_record(before: State, action: SessionAction, result: Transition) -> StepRecord:
    """Build the record of the step that an action took from the state `before`."""
    after = result.state
    # Keys are given out in order, so this range has the messages that the step has added.
    new = [after.flights[k] for k in range(before.keys, after.keys) if k in after.flights]
    # A crash in a step repeats that step, whose record already has the outputs.
    node_steps = () if isinstance(action, CrashInStep) else result.step.node_steps
    outputs = list_outputs(node_steps)
    command = spelling.spell(before, action)
    mishap, detail = _find_mishap(before, action, result)
    corruption = None
    if isinstance(action, Corrupt):
        corruption = spelling.make_corrupt_command(before, action)
    return StepRecord(
        number=after.step,
        verb=find_verb(action),
        command=command,
        action=action,
        changes=tuple(_variable_changes(before, after)),
        sent=tuple(new),
        outputs=tuple(outputs),
        outside=tuple(o.breach.what for o in _last_entries(after.outside, after.step)),
        broken=tuple(_last_entries(after.broken, after.step)),
        mishap=mishap,
        detail=detail,
        corruption=corruption,
        is_inert=_is_inert(before, result),
        **_action_fields(before, action, result),
    )


def _is_inert(before: State, result: Transition) -> bool:
    if not isinstance(result.action, Deliver):
        return False
    has_effect = result.step.has_effect(before.world, result.action.envelope.dst)
    return not (has_effect or has_changed_timers(before, result.state))


def has_changed_timers(before: State, after: State) -> bool:
    """Check whether a node's step has set, cancelled or restarted a timer."""
    # Setting a timer that is already set may restart it, which only the clocks show.
    has_restarted = before.clock.started != after.clock.started
    is_put_off = before.world.time != after.world.time
    return has_restarted or is_put_off or before.world.timers != after.world.timers


def _last_entries[Noted: (Outside, BrokenProperty)](
    noted: Sequence[Noted], step: int
) -> Sequence[Noted]:
    """Return the entries of the latest step, without scanning the earlier ones."""
    first = len(noted)
    while first and noted[first - 1].step == step:
        first -= 1
    return noted[first:]


def _action_fields(before: State, action: SessionAction, result: Transition) -> dict[str, Any]:
    """Return the fields `id`, `pid`, `src`, `dst` and `event` of a record, as far as they apply."""
    if isinstance(action, CrashInStep):
        return {"pid": action.pid}
    about: dict[str, Any] = {}
    flight: InFlightMessage | None = None
    if isinstance(action, MessageAction | EditInFlight):
        flight = before.flights.get(action.key)
    match result.action:
        case Edit(envelope, message):
            about |= {"src": envelope.src, "dst": envelope.dst, "event": message}
        case Deliver(e) | Drop(e) | Duplicate(e) | Replay(e) | Forge(e):
            about |= {"src": e.src, "dst": e.dst, "event": e.message}
        case Fire(pid, timer):
            about |= {"pid": pid, "event": timer.bare}
        case Ask(pid, asked):
            about |= {"pid": pid, "event": asked}
        case Crash(pid) | Recover(pid) | Corrupt(pid) | SetClock(pid):
            about |= {"pid": pid}
        case Cut(links) | Heal(links) if links and len(links) == 1:
            [(src, dst)] = links
            about |= {"src": src, "dst": dst}
        case None if flight:  # holding and releasing have no core action
            e = flight.envelope
            about |= {"src": e.src, "dst": e.dst, "event": e.message}
        case Cut() | Heal() | Tick() | Elapse() | None:
            pass
        case _:
            assert_never(result.action)
    if flight:
        about["id"] = flight.name
    if isinstance(result.action, Deliver):
        about["pid"] = about["dst"]
    elif isinstance(result.action, Forge | Edit | Replay | Duplicate):
        # These put a new message in flight, and the record is about that one.
        newest = result.state.flights.get(result.state.keys - 1)
        about["id"] = newest.name if newest else about.get("id")
    return about


def _variable_changes(before: State, after: State) -> list[VariableChange]:
    changes = []
    for pid in before.world.rules.pids:
        old, new = before.world.nodes[pid], after.world.nodes[pid]
        if old is new:
            continue
        earlier = {name: value for name, value, _ in variables(old)}
        for name, now, _ in variables(new):
            if (was := earlier.get(name)) != now:
                changes.append(VariableChange(pid, name, was, now, *format_changes(was, now)))
    return changes


def _describe_interruption(before: State, after: State, event: str = "") -> str:
    """Describe what a crash in the middle of the previous step removed from that step."""
    unsent = len(before.flights) - len(after.flights)
    were = "was" if unsent == 1 else "were"
    undone = [f"{unsent} of its messages {were} never sent"] if unsent > 0 else []
    # An output that did happen is recorded again, with the step of the crash.
    kept = {pid: last.output for pid, last in after.last_outputs.items()}
    if any(kept.get(pid) != last.output for pid, last in before.last_outputs.items()):
        undone.append("an output never happened")
    detail = f": {', and '.join(undone)}" if undone else ""
    return f"{event or f'event {before.step}'} was cut short{detail}"


def _find_mishap(
    before: State, action: SessionAction, result: Transition
) -> tuple[Mishap | None, str]:
    """Return the `mishap` and the `detail` of a step's record."""
    step = result.step
    if isinstance(action, CrashInStep):
        return None, _describe_interruption(before, result.state)
    if isinstance(action, StartCrash):
        return None, _describe_interruption(before, result.state, "its start")
    if step.rejected:
        return "rejected", describe_rejection(step.rejected, before.world.rules.model.auth)
    if step.discarded:
        return "discarded", "; ".join(map(str, step.discarded))
    if step.lost:
        return "lost", _describe_losses(before.world, result)
    if isinstance(result.action, Deliver) and not step.node_steps:
        return "ignored", "ignored"
    went_down = naturally(result.state.world.down - before.world.down)
    if went_down and not isinstance(result.action, Crash):
        return "crashed", f"{', '.join(went_down)} crashed in the middle of this event"
    return None, _describe_hidden_effect(result)


def describe_rejection(envelope: Envelope, auth: Auth) -> str:
    """Say why a message fails authentication."""
    author = unproved(envelope.message, auth, envelope.dst)
    if envelope.genuine and author is not None:
        return f"{envelope.dst} can't verify that {author} sent its content"
    if auth == "channel":
        return f"it did not come over {envelope.src}'s channel"
    return f"it lacks {envelope.src}'s {'signature' if auth == 'sig' else 'MAC'}"


def _describe_losses(before: World, result: Transition) -> str:
    """Count the messages that a step has lost, by their cause, after the time if that moved."""
    lost = result.step.lost
    # Messages to crashed nodes stay in flight until a round ends or their deadline passes. The
    # messages of the next round are new, so only a partition drops them.
    time_passes = isinstance(result.action, Tick | Elapse)
    waiting = set(before.network) if time_passes else set()
    waited = sum(envelope in waiting for envelope in lost)
    down = "its receiver is down" if waited == 1 else "their receivers are down"
    causes = {down: waited, "across the partition": len(lost) - waited}
    clauses = [f"{count} lost: {cause}" for cause, count in causes.items() if count]
    if isinstance(result.action, Elapse):
        clauses.insert(0, _describe_hidden_effect(result))
    return "; ".join(clauses)


def _describe_hidden_effect(result: Transition) -> str:
    """Describe what a step changes besides the visible fields: the time, a clock, or hidden state.

    A role describes a change of its hidden state in its method `__note__`.
    """
    node_steps = result.step.node_steps
    time = result.state.world.time
    if node_steps and hasattr(node_steps[0].after, "__note__"):
        last: Any = node_steps[-1].after
        return str(last.__note__(node_steps[0].before))
    if time is not None and isinstance(result.action, Elapse):
        return f"the time is now {format_time(time.now)}"
    if time is not None and isinstance(result.action, SetClock):
        return f"the clock reads {format_time(time.local(result.action.pid))}"
    return ""
