"""Chandy-Lamport: a consistent global snapshot of a running system.

No observer can read all nodes at the same instant. Accounts that are read one after another may
count money twice, or miss it, because it moves in the meantime.

Promise  The recorded node states form a consistent cut, and the channel states hold the messages
         that cross it. The system could have been in exactly this state at some moment between the
         start and the end of the snapshot. No money is missing from it, and none is counted twice.
Model    Asynchronous. Links are reliable and FIFO, unless `carried` is set. No crashes or Byzantine
         faults.
Rules    1. Each node has a channel, a reliable one-way FIFO link, to every other.
         2. To start, any node records its state, and sends a Marker on every outgoing channel
            before any further message.
         3. On a Marker, a node that has not yet recorded its state does the same, and records that
            channel as empty.
         4. What a node receives after recording its state, but before a channel's Marker, it
            processes and also records, as that channel's state.
         5. The snapshot is complete when a Marker has arrived on every channel.
Why      Links are FIFO, so the marker separates the messages sent before the sender recorded its
         state from those sent afterwards. Every message recorded as received is therefore also
         recorded as sent.
Use      A snapshot detects stable properties, which stay true once they are true: deadlock,
         termination, garbage. Each node may initiate its own snapshot; concurrent snapshots do not
         interfere.
Links    With carried=true the messages travel over a reliable transport, so that the same protocol
         works on links that lose, duplicate and reorder messages.
Limits   A snapshot is named after its initiator, so each node can start only one. A second
         `Snapshot` at the same node is ignored; start the next one at another node. In the paper
         several initiators share one snapshot, and any strongly connected graph will do. Here the
         graph is complete, and a channel's state is the sum of its transfers. No node collects the
         parts.
Cost     n(n-1) markers, one for each channel; 2 delays.
Source   Chandy and Lamport, "Distributed Snapshots: Determining Global States of Distributed
         Systems" (1985).
Aliases  snapshot, distributed snapshot, global snapshot, consistent snapshot,
         Chandy-Lamport snapshot, consistent cut, global state, consistent global state,
         marker algorithm
"""

from collections.abc import Iterator
from itertools import pairwise, permutations
from math import inf

from playground.protocol import Ask, Clash, Decision, Event, Input, Layers, Map, Message, Model
from playground.protocol import Nodes, Pid, Record, Role, System, Verdict, always, eventually
from playground.protocol import between, from_setup, inputs, layer, outputs, pids, upon
from playground.protocol.demos import Demo
from playground.protocol.diaries import diary
from playground.protocol.display import Pane, as_list, label_as, layer_pane, phrase
from playground.protocol.model import TRUST
from playground.protocol.pictures import Bar, Cell, Timeline, periods, picture
from playground.protocol.replies import answers, no_reply
from playground.protocol.steps import keeps_design, reset_all

Sums = Map[Pid, int]


class Recording(Record):
    """A node's part of a snapshot; `open` holds the channels whose marker has not arrived."""

    balance: int
    paid: Sums
    got: Sums
    open: frozenset[Pid]
    channels: Sums = Map()


# fmt: off
@no_reply
class Pay(Input):                        to: Pid; amount: int
class Snapshot(Input):                   pass
class Transfer(Message):                 amount: int
class Marker(Message, label="MARKER"):   snapshot: Pid  # the initiator
@answers(Snapshot, text="recorded")
class Recorded(Decision):                snapshot: Pid; state: Recording
# fmt: on


class Account(Role):
    """An account that transfers money to others and takes part in snapshots."""

    others: tuple[Pid, ...]
    balance: int = from_setup()
    paid: Sums = Map()  # the total sent to each other account
    got: Sums = Map()
    recordings: Map[Pid, Recording] = Map()

    @upon(Pay)
    def pay(self, to: Pid, amount: int) -> None:
        if to in self.others and 0 < amount <= self.balance:
            self.balance -= amount
            self.paid |= {to: self.paid.get(to, 0) + amount}
            self.send(Transfer(amount), to=to)

    @upon(Snapshot)
    def begin(self) -> None:
        if self.pid not in self.recordings:
            self.record(self.pid)

    @upon(Marker)
    def mark(self, src: Pid, snapshot: Pid) -> None:
        """Record the local state on the first marker, and stop recording the sender's channel
        (marker-receiving rule).
        """
        if snapshot not in self.recordings:
            self.record(snapshot)
        self.close(snapshot, frozenset({src}))

    @upon(Transfer)
    def receive(self, src: Pid, amount: int) -> None:
        """Credit the amount, and add it to each snapshot that is still recording the channel."""
        self.balance += amount
        self.got |= {src: self.got.get(src, 0) + amount}
        for snapshot, state in self.recordings.items():
            if src in state.open:
                channels = state.channels | {src: state.channels.get(src, 0) + amount}
                self.keep(snapshot, state.open, channels)

    def record(self, snapshot: Pid) -> None:
        """Record the local state, and send a marker on every channel (marker-sending rule)."""
        state = Recording(self.balance, self.paid, self.got, frozenset(self.others))
        self.recordings |= {snapshot: state}
        self.send(Marker(snapshot), to=self.others)

    def close(self, snapshot: Pid, marked: frozenset[Pid]) -> None:
        state = self.recordings[snapshot]
        self.keep(snapshot, state.open - marked, state.channels)
        if state.open and state.open <= marked:
            self.output(Recorded(snapshot, self.recordings[snapshot]))

    def keep(self, snapshot: Pid, open: frozenset[Pid], channels: Sums) -> None:
        old = self.recordings[snapshot]
        new = Recording(old.balance, old.paid, old.got, open, channels)
        self.recordings |= {snapshot: new}

    def __pane__(self) -> Pane:
        recordings = self.recordings.values()
        awaited = {pid for recording in recordings for pid in recording.open}
        in_flight = (f"{n} from {pid}" for r in recordings for pid, n in r.channels.items())
        return Pane(
            phrase("account", bool(awaited) and "recording"),
            balance=self.balance,
            recorded=as_list(recording.balance for recording in recordings),
            channels=as_list(in_flight),
            awaits=as_list(awaited),
        )


class Carried(Role):
    """An account whose messages travel over a reliable transport."""

    net: Role = layer()
    account: Role = layer(over="net")

    def __pane__(self) -> Pane:
        return layer_pane(self, "account")


label_as(
    Recording,
    lambda r: phrase(
        str(r.balance), *(f"channel from {pid}: {n}" for pid, n in r.channels.items())
    ),
)
label_as(Pay, "{amount} to {to}")
label_as(Transfer, "{amount}")
label_as(Marker, "started by {snapshot}")
label_as(Recorded, "{state} · for {snapshot}'s snapshot")


def setup(
    n: int = 3,
    money: int = 100,
    carried: bool = False,
    net: Layers = Layers("substrate/reliable_transport"),
) -> Nodes:
    """Accounts p1.. pn, each with an initial balance of `money`."""
    if n < 2 or money < 0:
        raise ValueError("n must be at least 2, and money must not be negative")
    names = pids("p", n)
    accounts = [Account(pid, tuple(p for p in names if p != pid), money) for pid in names]
    return [Carried(a.pid, net[a.pid], a) for a in accounts] if carried else accounts


def model(nodes: Nodes) -> Model:
    if isinstance(nodes[0], Carried):
        return Model(links=("lossy", "duplicating", "reordering"))
    return Model(links=("fifo",))


def workload(nodes: Nodes) -> list[Ask]:
    """Transfers are in flight when the snapshot starts."""
    return [("p1", Pay("p2", 10)), ("p2", Pay("p1", 5)), ("p1", Snapshot())]


demo = Demo(
    experiment="deliver the Marker to p2 before Transfer 10. Is the snapshot still 300?",
    answer="No, the 10 are missing: p1 records its balance after sending them, and p2 before "
    "receiving them. On the Marker, p2 also records the channel as empty (rule 3), which is right "
    "only on a FIFO link (rule 1).",
    moves=["deliver Marker p1>p2", 7],
    lesson="cl_non_fifo",
)

UNDISTURBED = TRUST | {"fifo", "reliable links", "no duplication", "crash bound"}

recorded = outputs(Recorded)
begun = inputs(Snapshot)


def complete(system: System) -> dict[Pid, dict[Pid, Recording]]:
    """Return the snapshots that every node has finished recording."""
    found: dict[Pid, dict[Pid, Recording]] = {}
    for pid, (snapshot, state) in sorted(system.seen(recorded), key=repr):
        found.setdefault(snapshot, {})[pid] = state
    everybody = len(system.all(Account))
    return {s: states for s, states in sorted(found.items()) if len(states) == everybody}


@always("CL.S1", sees=[recorded], needs=UNDISTURBED, label="Valid global state")
def consistent(system: System) -> Verdict:
    """In a snapshot, the money sent on each channel equals the money received plus the money
    recorded in the channel.
    """
    for snapshot, states in complete(system).items():
        for dst, state in sorted(states.items()):
            for src, other in sorted(states.items()):
                sent, got = other.paid.get(dst, 0), state.got.get(src, 0)
                if src != dst and sent != got + state.channels.get(src, 0):
                    there = state.channels.get(src, 0)
                    said = f"{src} has sent {sent} to {dst}, which has received {got}, and {there}"
                    return Clash(f"in the snapshot of {snapshot}, {said} is in the channel")
    return True


@always("CL.S2", sees=[recorded], needs=UNDISTURBED, label="Conservation of money")
def conserved(system: System) -> Verdict:
    """The total in a snapshot equals the initial total of all accounts."""
    for snapshot, states in complete(system).items():
        total = sum(reset_all(account).balance for account in system.all(Account))
        found = sum(s.balance + sum(s.channels.values()) for s in states.values())
        if found != total:
            return Clash(f"the snapshot of {snapshot} shows {found}, but the total is {total}")
    return True


def _is_current(state: Recording, old: Account, new: Account) -> bool:
    """Return whether the account had this state during a step. A transport may deliver transfers
    and markers in one step, so the state may lie between those before and after it.
    """
    for pid in new.others:
        paid = [each.paid.get(pid, 0) for each in (old, state, new)]
        got = [each.got.get(pid, 0) for each in (old, state, new)]
        if paid[1] != sorted(paid)[1] or got[1] != sorted(got)[1]:
            return False
    return _undo_transfers(state) in (_undo_transfers(old), _undo_transfers(new))


def _undo_transfers(state: Account | Recording) -> int:
    return state.balance + sum(state.paid.values()) - sum(state.got.values())


def _is_same_state(one: Recording, other: Recording) -> bool:
    return (one.balance, one.paid, one.got) == (other.balance, other.paid, other.got)


@between(sees=[recorded], needs=UNDISTURBED, label="Current state")
def records_current(before: System, after: System) -> Verdict:
    """A node records the state that it has at that moment, and outputs what it has recorded. If it
    keeps the role's design, it does not start again while its recording is unfinished.
    """
    given = after.seen(recorded) - before.seen(recorded)
    for old, new in zip(before.all(Account), after.all(Account), strict=True):
        states = [*new.recordings.items(), *(tuple(out) for pid, out in given if pid == new.pid)]
        for snapshot, state in states:
            known = old.recordings.get(snapshot)
            if not (known and _is_same_state(known, state)) and not _is_current(state, old, new):
                return Clash(f"{new.pid} records {state.balance}, which is not its current state")
            if known and known.open and not state.open <= known.open and keeps_design(new, Account):
                return Clash(f"{new.pid} records its state again for the snapshot of {snapshot}")
    return True


@eventually(sees=[recorded, begun], lasting=False, label="Termination")
def finished(system: System) -> Verdict:
    """Every snapshot that was started is complete."""
    started = {pid for pid, _ in system.seen(begun)}
    return bool(started) and started <= complete(system).keys()


def ledger(account: Account, event: Event | None) -> tuple[Sums, Sums, frozenset[Pid]]:
    return account.paid, account.got, frozenset(account.recordings)


ledgers = diary(Account, ledger)


@picture(sees=[ledgers, recorded])
def the_cut(system: System) -> Timeline:
    """The cut of the newest snapshot. Each account's bar ends at the moment when it recorded its
    balance. The bars below show each transfer, from sending to arrival.
    """
    cuts: dict[Pid, dict[Pid, int]] = {}
    for at, (pid, (_, _, snapshots)) in enumerate(system.told(ledgers)):
        for snapshot in sorted(snapshots):
            cuts.setdefault(snapshot, {}).setdefault(pid, at)
    newest, accounts = next(reversed(cuts), ""), system.all(Account)
    cut = cuts.get(newest, {})
    lanes = []
    for a in accounts:
        if state := a.recordings.get(newest):
            lanes.append((a.pid, [Bar(0, cut.get(a.pid), f"records {state.balance}", "strong")]))
        else:
            lanes.append((a.pid, [Bar(0, None, f"has {a.balance}", "dim")]))
    for src, dst in permutations([a.pid for a in accounts], 2):
        if bars := [*transfers(system, src, dst, newest, cut)]:
            lanes.append((f"{src}→{dst}", bars))
    totals = "; ".join(total(system, snapshot) for snapshot in cuts)
    return Timeline(lanes, Cell(totals, "strong" if conserved(system) else "bad"))


def transfers(
    system: System, src: Pid, dst: Pid, snapshot: Pid, cut: dict[Pid, int]
) -> Iterator[Bar]:
    """Yield a timeline bar for each transfer from `src` to `dst`. Highlight a transfer that was in
    flight at the snapshot, and mark as an error one that was received before the cut but sent after
    it.
    """
    [state] = [a.recordings.get(snapshot) for a in system.all(Account) if a.pid == dst]
    paid = 0
    for start, end, amount in payments(system, src, dst):
        paid += amount
        sent, received = start < cut.get(src, inf), (end or inf) < cut.get(dst, inf)
        if state and end == cut.get(dst):  # a transport may deliver transfers and markers at once
            received = paid <= state.got.get(src, 0)
        if sent and not received and dst in cut:
            yield Bar(start, end, f"{amount} crosses the cut", "warn")
        elif received and not sent:
            yield Bar(start, end, f"{amount} crosses it backwards", "bad")
        else:
            yield Bar(start, end, str(amount))


def payments(system: System, src: Pid, dst: Pid) -> Iterator[tuple[int, int | None, int]]:
    """Yield each transfer's send time, arrival time and amount. Transfers may be reordered, or
    arrive together.
    """
    told = system.told(ledgers)
    came = rises([(at, got.get(src, 0)) for at, _, (_, got, _) in periods(told, dst)])
    went = rises([(at, paid.get(dst, 0)) for at, _, (paid, _, _) in periods(told, src)])
    for start, amount in went.items():
        possible = [at for at in came if at > start and came[at] >= amount]
        exact = [at for at in possible if came[at] == amount]
        later = [more for at, more in went.items() if at > start]
        end = min(exact + [at for at in possible if came[at] not in later], default=None)
        if end is not None:
            came[end] -= amount
        yield start, end, amount


def rises(sums: list[tuple[int, int]]) -> dict[int, int]:
    """Return the times at which a running total increased, with the increases."""
    return {at: new - old for (_, old), (at, new) in pairwise([(0, 0), *sums]) if new > old}


def total(system: System, snapshot: Pid) -> str:
    states = [a.recordings[snapshot] for a in system.all(Account) if snapshot in a.recordings]
    held, moving = sum(s.balance for s in states), sum(sum(s.channels.values()) for s in states)
    whole = len(states) == len(system.all(Account)) and not any(s.open for s in states)
    found = f"{held} + {moving} in channels = {held + moving}"
    return f"{snapshot}'s snapshot{'' if whole else ' so far'}: {found}"
