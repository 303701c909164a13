"""Detects which assumptions of the model an action violates."""

from __future__ import annotations

from collections.abc import Iterable
from typing import assert_never

from playground.core.actions import (
    Action,
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Elapse,
    Fire,
    Forge,
    Heal,
    Recover,
    Replay,
    SetClock,
    Tick,
)
from playground.core.crash_bounds import counted_nodes as counted_nodes
from playground.core.crash_bounds import current_groups
from playground.core.network import Envelope
from playground.core.step import Step
from playground.core.world import FixedGroup, World
from playground.nouns import format_count
from playground.protocol import Pid
from playground.protocol.detector import Accuse
from playground.protocol.model import Assumption
from playground.values import Record, text


class Breach(Record):
    """A violated assumption with a description, such as "drop on a reliable link".

    noun    the description as a noun phrase, which fits into "the model excludes ..."
    excess  if the description is a running total, such as "3 crashes > 1", by how much it exceeds
            the bound; otherwise 0
    by_crashes  whether it is due to too many crashes, or to the recovery from one
    """

    assumption: Assumption
    what: str
    noun: str
    excess: int = 0
    by_crashes: bool = False

    @property
    def is_bound(self) -> bool:
        """Whether it is an exceeded bound on the number of faulty nodes."""
        return bool(self.excess) and self.assumption != "synchrony"


def merge_breaches(breaches: Iterable[Breach]) -> list[Breach]:
    """Return each breach once, in order, and only the worst of an assumption's running totals."""
    merged: dict[object, Breach] = {}
    for breach in breaches:
        key = breach.assumption if breach.excess else breach
        if key not in merged or merged[key].excess < breach.excess:
            merged[key] = breach
    return list(merged.values())


def describe_breaches(breaches: Iterable[Breach]) -> list[str]:
    """Return the sentences with which every report lists a run's broken assumptions."""
    return list(dict.fromkeys(breach.what for breach in merge_breaches(breaches)))


def name_breaches(breaches: Iterable[Breach]) -> tuple[str, ...]:
    """Return the noun phrases that correspond to `describe_breaches`."""
    return tuple(dict.fromkeys(breach.noun for breach in merge_breaches(breaches)))


def find_breaches(
    before: World, action: Action, after: Step, rebooted: frozenset[Pid] = frozenset()
) -> list[Breach]:
    """Return the assumptions that `action` violates; [] if it stays within the model.

    rebooted  the nodes that `crash_bounds.note_reboot` has collected in the run
    """
    model = before.rules.model
    if before.rules.memory and (how := _describe_memory_fault(before, action)):
        return [Breach("stable memory", *how)]
    found: list[Breach] = []
    if (lost := _describe_loss(before, action, after)) and "lossy" not in model.links:
        found.append(Breach("reliable links", lost, f"a {lost}"))
    match action:
        case Duplicate(envelope) | Replay(envelope):
            if "duplicating" not in model.links and envelope.src not in before.corrupt:
                what = f"{type(action).__name__.lower()} on a link that does not duplicate"
                found.append(Breach("no duplication", what, f"a {what}"))
        case Deliver(envelope):
            if not before.network.is_next(envelope):
                what = "reordering on a FIFO link"
                found.append(Breach("fifo", what, what))
        case Forge(Envelope(src, _, message)) | Edit(Envelope(src), message):
            if src not in before.corrupt and model.auth in ("none", "channel"):
                done = "forged" if isinstance(action, Forge) else "edited"
                what = f"{done} {type(message).__name__}"
                found.append(Breach("auth", what, f"{what} messages"))
        case Ask(_, Accuse(who)) if model.fail_stop and who not in before.down:
            what = f"false suspicion of {who}"
            found.append(Breach("operator", what, f"a {what}"))
        case Ask(pid, asked):
            up = [node for node in before.rules.pids if node not in before.down]
            if (left := asked.leaves_while(up)) is not None:
                what = f"{type(asked).__name__} at {pid}"
                found.append(Breach(left, what, f"the input {what}"))
        case Tick():
            if late := count_late(before):
                what = f"{format_count(late, 'message')} late for the round"
                noun = f"{format_count(late, 'late message')} in a round"
                found.append(Breach("synchrony", what, noun, late))
        case Elapse() | Fire() | SetClock():
            found += _timing_breaches(before, action, after.world)
        case Recover(pid, amnesia):
            if amnesia:
                found.append(Breach("stable memory", f"amnesia of {pid}", f"amnesia of {pid}"))
            if not model.recovery:
                what = f"recovery of {pid} in a crash-stop model"
                found.append(Breach("crash-stop", what, f"a {what}", by_crashes=True))
        case Drop() | Cut() | Heal() | Crash() | Corrupt():
            pass  # judged by their results: lost messages and faulty nodes
        case _:
            assert_never(action)
    return found + _check_fault_bounds(before, after.world, rebooted)


def _describe_memory_fault(before: World, action: Action) -> tuple[str, str] | None:
    """Return the description and the noun of a fault on shared memory or an access, if any."""
    match action:
        case Crash(pid) | Corrupt(pid):
            if pid in before.rules.memory:
                noun = f"a failure of the shared memory {pid}"
                return f"{pid} is shared memory, which never fails", noun
        case Drop(e) | Duplicate(e) | Replay(e) | Forge(e) | Edit(e):
            if before.rules.accesses(e):
                verb = type(action).__name__.lower()
                noun = {Forge: "a forgery", Edit: "an edit"}.get(type(action), f"a {verb}")
                return f"{verb} of an access to memory", f"{noun} of an access to memory"
        case (
            Deliver() | Fire() | Ask() | Tick() | Elapse() | Recover() | Heal() | Cut() | SetClock()
        ):
            pass
        case _:
            assert_never(action)
    return None


def _check_fault_bounds(before: World, after: World, rebooted: frozenset[Pid]) -> list[Breach]:
    """Report a fault bound that the step has exceeded, or exceeded further."""
    regrouped = after.rules.grouped and after.down  # any step may change the membership
    if before.down is after.down and before.corrupt is after.corrupt and not regrouped:
        return []
    now = find_excess_faults(after, rebooted)
    earlier = find_excess_faults(before, rebooted) if now else None
    return [now] if now and (earlier is None or earlier.excess < now.excess) else []


def find_excess_faults(world: World, rebooted: frozenset[Pid] = frozenset()) -> Breach | None:
    """Return the fault bound that this world exceeds, if any. Each crash beyond the crash bound
    counts as a silent Byzantine node, and so does each node in `rebooted`.
    """
    traitors = world.corrupt | world.rules.traitors
    if not (traitors or world.down or rebooted):
        return None
    for group in world.rules.groups:
        if group.never_fails and (failed := len(group.members & (world.down | traitors))):
            if group.members & traitors:
                what = f"{format_count(failed, 'failure')} of {group.name}"
                return _report_bound("byzantine bound", what, 0, failed)
            return _report_crashes(failed, group)
    down, group = count_crashes(world, (world.down | rebooted) - traitors)
    if world.rules.model.byzantine:
        traitors = traitors.intersection(counted_nodes(world))
    byzantine = len(traitors)
    silent = max(0, down - group.crashes)
    bound = tolerated_traitors(world)
    if (excess := byzantine + silent - bound) <= 0:
        return None
    if not byzantine and not bound:
        return _report_crashes(down, group)
    counts = (byzantine, "traitor", "traitors"), (silent, "crash", "crashes")
    faults = " and ".join(format_count(number, one, many) for number, one, many in counts if number)
    return _report_bound("byzantine bound", faults, bound, excess, by_crashes=silent > 0)


def _report_bound(
    assumption: Assumption, faults: str, bound: int, excess: int, by_crashes: bool = False
) -> Breach:
    noun = f"{faults} (it allows {bound or 'none'} here)"
    return Breach(assumption, f"{faults} > {bound}", noun, excess, by_crashes)


def _report_crashes(down: int, group: FixedGroup) -> Breach:
    crashes = format_count(down, "crash", "crashes") + (group.name and f" of {group.name}")
    return _report_bound(
        "crash bound", crashes, group.crashes, down - group.crashes, by_crashes=True
    )


def count_crashes(world: World, down: frozenset[Pid]) -> tuple[int, FixedGroup]:
    """Return the group that is furthest over its crash bound, or closest to it, preceded by the
    number of its nodes in `down`.
    """
    counts = ((len(down & group.members), group) for group in current_groups(world))
    return max(counts, key=lambda count: (count[0] - count[1].crashes, count[0]))


def tolerated_traitors(world: World) -> int:
    """Return how many Byzantine nodes the model tolerates at this cluster size."""
    model = world.rules.model
    if not model.resilience:
        return model.byzantine
    return min(model.byzantine, (len(counted_nodes(world)) - 1) // model.resilience)


def count_late(world: World) -> int:
    """Count the messages that would be late if the round ended now."""
    return sum(_is_late(world, envelope) for envelope in world.network)


def _is_late(world: World, envelope: Envelope) -> bool:
    """Return whether an envelope that is still in flight at its deadline violates synchrony.

    It does not if its receiver is down, if its sender is Byzantine and so could have sent it later,
    or if it waits at a partition that the model allows.
    """
    if world.rules.model.partitionable and (envelope.src, envelope.dst) in world.cuts:
        return False
    return envelope.dst not in world.down and envelope.src not in world.corrupt


def may_be_unsent(world: World, envelope: Envelope) -> bool:
    """Return whether the envelope's sender crashed during this round, in which case the message may
    or may not have been sent.
    """
    return world.rules.model.timing == "rounds" and envelope.src in world.down


def _timing_breaches(before: World, action: Elapse | Fire | SetClock, after: World) -> list[Breach]:
    """Return the violations of the model's bounds on message delay and clock drift."""
    match action:
        case Elapse():
            late = _find_late(before, after) if before.rules.model.delay is not None else []
            return late + _check_clocks(before, after)
        case SetClock() if before.rules.model.clock_error is not None:
            return _check_clocks(before, after)
        case Fire(pid, timer):
            if before.time is None or before.time.is_due(pid, timer):
                return []
            name = type(timer.bare).__name__
            noun = f"an early {name} timer at {pid}"
            return [Breach("drift", f"{name} of {pid} fired early", noun)]
        case SetClock(pid, rate):
            found = []
            if rate is not None and abs(rate - 1) > before.rules.model.drift:
                noun = f"a rate of {text(rate)} for {pid}'s clock"
                found.append(Breach("drift", f"clock of {pid} at rate {text(rate)}", noun))
            if jump := after.local_time(pid) - before.local_time(pid):
                noun = f"a jump of {text(jump)} in {pid}'s clock"
                found.append(Breach("drift", f"clock of {pid} set by {text(jump)}", noun))
            return found
        case _:
            assert_never(action)


def _check_clocks(before: World, after: World) -> list[Breach]:
    """Report the clocks that the step has taken beyond the model's bound on their error."""
    bound = before.rules.model.clock_error
    old = before.time
    new = after.time
    if bound is None or old is None or new is None:
        return []
    off = f"more than {text(bound)}"
    return [
        Breach(
            "drift", f"clock of {pid} {off} from real time", f"an error of {off} in {pid}'s clock"
        )
        for pid in new.clocks
        if abs(new.local(pid) - new.now) > max(bound, abs(old.local(pid) - old.now))
    ]


def _find_late(before: World, after: World) -> list[Breach]:
    """Report the messages and timers that became late as time passed. With bounded delays, a
    due timer must fire immediately.
    """
    delay = before.rules.model.delay
    now = before.time
    then = after.time
    assert delay is not None and now is not None and then is not None
    due_by = [e.at + delay for e in before.network if e.at is not None and _is_late(before, e)]
    late = []
    if any(now.now <= by < then.now for by in due_by):
        long = f"more than {text(delay)}"
        late.append(Breach("synchrony", f"a message takes {long}", f"a message delay of {long}"))
    for pid, timer in sorted(now.due, key=repr):
        due = now.when((pid, timer))
        if due is not None and now.now <= due < then.now:
            name = type(timer.bare).__name__
            noun = f"a late {name} timer at {pid}"
            late.append(Breach("synchrony", f"{name} of {pid} is late", noun))
    return late


def _describe_loss(before: World, action: Action, after: Step) -> str | None:
    """Describe a message loss, if any. Dropping a Byzantine node's message is not a loss."""
    if after.lost and not isinstance(action, Tick | Elapse):
        return "loss on reliable links across a partition"
    match action:
        case Drop(e) if not (
            e.dst in before.down or e.src in before.corrupt or may_be_unsent(before, e)
        ):
            return "drop on a reliable link"
    return None
