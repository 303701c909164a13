"""Redlock: a lock that expires, held on a majority of independent Redis masters.

Promise  At most one client holds the lock at a time, where holding ends with the lock's validity
         time on the client's own clock.  A client outputs `Acquired` exactly when it gets the lock,
         which it can while a majority is running.
Model    Messages may be lost, delayed, reordered and duplicated.  Masters and clients crash and
         recover.  Safety depends on clocks: their rates differ from 1 by at most rho, and they
         never jump.
Rules    1. A client notes the time, and sends Set with a new value and a time to live (TTL) to all
            masters.
         2. A master without an unexpired key stores the value for the TTL. It answers Ok if its key
            has this value, and otherwise Nil.
         3. With Ok for this value from a majority, the client holds the lock until the noted time
            plus the TTL, less an allowance for drift.
         4. If Nils rule out a majority, or half the TTL passes first, it unlocks and retries later.
         5. To unlock, it sends Unlock to all. A master deletes its key only if the value matches.
         6. A restarted master ignores Set for one TTL, unless its key is on disk (setting `fsync`).
Why      Two majorities share a master, which keeps the first client's key for its TTL.  The client
         counts that time from before its request, so it stops first.  A master that restarts has
         lost the key, so it must wait until that would have expired: the delayed restart of rule 6.
         With fsync=true it writes each key to disk before it replies, and needs no delay.
Limits   Redis expires keys by the wall clock, so setting a master's clock forward can break mutual
         exclusion.  A client that pauses after checking its lock may act when it has expired, and
         the random value of a lock cannot serve as a fencing token: see `fencing`.
Roles    r1, r2, .. are masters, and c1, c2, .. clients.  `Acquire` tries until it succeeds, and
         `Release` unlocks early.
Changes  A counter stands for the random value, and a different backoff for each client for the
         random delay between attempts.  Locks are not extended.
Cost     An uncontended lock takes 2n messages and 2 delays, and its release n messages.  With
         fsync=true each master also writes to disk.
Source   Sanfilippo, "Distributed Locks with Redis" (Redis documentation, since 2014), which also
         states these limits.
Aliases  Redis, Redis lock
"""

from fractions import Fraction
from typing import Annotated

from playground.protocol import Ask, Clash, Deadline, Decision, Input, Instant, Message, Model
from playground.protocol import Moment, Nodes, Pid, Record, Role, System, Timer, Verdict, always
from playground.protocol import between, eventually, inputs, majority, pids, projection, ranked
from playground.protocol import stable, upon
from playground.protocol.counters import require_incarnations
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, expiry_label, label_as, tally
from playground.protocol.model import TRUST, Link
from playground.protocol.offers import offer
from playground.protocol.pictures import Cell, Table, grid, on_the_clock, picture
from playground.protocol.replies import answers, no_reply
from playground.protocol.steps import NodeStep, Observation, StepCheck, keeps_design, list_outputs

Count = Annotated[int, ranked]


# fmt: off
class Value(Record):   client: Pid; incarnation: int; attempt: Count  # unique, like a random value

class Set(Message):    value: Value; ttl: Instant  # SET resource value NX PX ttl
class Ok(Message):     value: Value
class Nil(Message):    value: Value
class Unlock(Message): value: Value
class Timeout(Timer):  pass
class Retry(Timer):    pass
# fmt: on


class Acquire(Input):
    """Acquire the lock."""


@no_reply
class Release(Input):
    """Release the lock, or stop trying to acquire it."""


@answers(Acquire, text="acquired")
class Acquired(Decision):
    pass


class Master(Role):
    """A Redis master without persistence. It knows nothing of the other masters."""

    max_ttl: Instant
    key: Value | None = None
    expiry: Deadline | None = None
    unavailable: Deadline | None = None  # the end of a delayed restart

    def recover(self) -> None:
        """Delay the restart until every key that the crash may have erased has expired."""
        self.unavailable = self.local_time() + self.max_ttl

    def is_before(self, deadline: Instant | None) -> bool:
        return deadline is not None and self.local_time() < deadline

    @upon(Set)
    def set_if_absent(self, src: Pid, value: Value, ttl: Instant) -> None:
        """Set the key with its time to live, unless it exists."""
        if self.is_before(self.unavailable):
            return
        if not self.is_before(self.expiry):
            self.key, self.expiry = value, self.local_time() + ttl
        self.send(Ok(value) if self.key == value else Nil(value), to=src)

    @upon(Unlock)
    def delete_if_equal(self, src: Pid, value: Value) -> None:
        """Delete the key only if it has this value, since it may be another client's by now."""
        if self.key == value:
            self.key = self.expiry = None

    def __pane__(self) -> Pane:
        waits = self.is_before(self.unavailable)
        return Pane(
            f"waits {expiry_label(self.unavailable, self.local_time())}" if waits else "",
            key=self.key if self.is_before(self.expiry) else None,
            expiry=expiry_label(self.expiry, self.local_time()),
        )


class DurableMaster(Master):
    """A Redis master with fsync=always. Its key continues to expire while it is down."""

    key: Value | None = stable(None)
    expiry: Deadline | None = stable(None)

    def recover(self) -> None:
        """Serve clients at once, since the key has survived."""


class Client(Role):
    """A client, which acquires the lock by setting its key on a majority of the masters."""

    masters: tuple[Pid, ...]
    ttl: Instant
    rho: Fraction
    backoff: Instant
    incarnation: int = stable(0)
    attempts: Count = 0
    wanted: bool = False
    value: Value | None = None  # of the current attempt, or of the lock
    started: Moment | None = None  # when the current attempt began
    granted: frozenset[Pid] = frozenset()
    refused: frozenset[Pid] = frozenset()
    validity: Deadline | None = None  # the end of the lock's validity time

    def recover(self) -> None:
        self.incarnation += 1

    def holds_at(self, now: Instant) -> bool:
        return self.validity is not None and now < self.validity

    @upon(Acquire)
    @upon(Retry)
    def acquire(self) -> None:
        """Note the time, and set the key to a new value on all masters (steps 1 and 2)."""
        self.release()
        self.wanted, self.attempts, self.started = True, self.attempts + 1, self.local_time()
        self.value = Value(self.pid, self.incarnation, self.attempts)
        self.send(Set(self.value, self.ttl), to=self.masters)
        self.set_timer(Timeout(), after=self.ttl / 2)

    @upon(Ok)
    def count_grant(self, src: Pid, value: Value) -> None:
        """Hold the lock once a majority has set the key, for what remains of the TTL after the
        elapsed time and an allowance for clock drift (steps 3 and 4).
        """
        if value != self.value or self.started is None:
            return
        self.granted |= {src}
        validity = self.started + self.ttl * (1 - self.rho) / (1 + self.rho)
        if len(self.granted) >= majority(self.masters) and self.local_time() < validity:
            self.wanted, self.started, self.validity = False, None, validity
            self.cancel_timer(Timeout())
            self.output(Acquired())

    @upon(Nil)
    def count_refusal(self, src: Pid, value: Value) -> None:
        """Abandon the attempt once too many masters have refused it."""
        if value == self.value and self.started is not None:
            self.refused |= {src}
            if len(self.masters) - len(self.refused) < majority(self.masters):
                self.back_off()

    @upon(Timeout)
    def back_off(self) -> None:
        """Unlock all masters after a failed attempt, and try again later (step 5)."""
        self.release()
        self.wanted = True
        self.set_timer(Retry(), after=self.backoff)

    @upon(Release)
    def release(self) -> None:
        """Give up the lock, and unlock all masters, even those that have not granted it."""
        value, self.value, self.started, self.validity = self.value, None, None, None
        self.wanted, self.granted, self.refused = False, frozenset(), frozenset()
        self.cancel_timer(Timeout())
        self.cancel_timer(Retry())
        if value is not None:
            self.send(Unlock(value), to=self.masters)

    def __pane__(self) -> Pane:
        holds = self.holds_at(self.local_time())
        return Pane(
            "holder" if holds else "acquiring" if self.wanted else "",
            leads=holds,
            lock=expiry_label(self.validity, self.local_time()),
            granted=tally(self.granted, majority(self.masters)) if self.value else "",
            refused=as_list(sorted(self.refused)),
        )


label_as(Value, lambda v: f"{v.client}#{f'{v.incarnation}.' if v.incarnation else ''}{v.attempt}")
label_as(Set, "{value} · ttl {ttl}")
label_as(Ok, "{value}")
label_as(Nil, "{value}")
label_as(Unlock, "{value}")


def setup(
    n: int = 3,
    clients: int = 2,
    ttl: Instant = Instant(10),
    rho: Fraction = Fraction(0),
    fsync: bool = False,
) -> Nodes:
    """The masters r1.. rn and the clients c1.."""
    if min(n, clients) < 1 or ttl <= 0 or not 0 <= rho < 1:
        raise ValueError("n and clients must be at least 1, ttl positive, and 0 <= rho < 1")
    masters = pids("r", n)
    role = DurableMaster if fsync else Master
    return [
        *(role(pid, ttl) for pid in masters),
        *(Client(c, masters, ttl, rho, i * ttl / 2) for i, c in enumerate(pids("c", clients), 1)),
    ]


def model(nodes: Nodes) -> Model:
    """A minority of the masters may be down at once.  Safety holds for any number of crashes."""
    client = next(node for node in nodes if isinstance(node, Client))
    links: tuple[Link, ...] = ("lossy", "duplicating", "reordering")
    minority = (len(client.masters) - 1) // 2
    return Model(timing="timed", links=links, crashes=minority, among=Master, drift=client.rho)


def workload(nodes: Nodes) -> list[Ask]:
    """Every client acquires the lock once."""
    return [(node.pid, Acquire()) for node in nodes if isinstance(node, Client)]


demo = Demo(
    experiment="deliver c1's first Set and drop its other two. Who gets the lock first?",
    answer=(
        "c2, once r2 and r3 have answered its Set. The lock needs Ok from a majority of the "
        "masters (rule 3), and c1 has only r1. After half the time to live, c1 unlocks and later "
        "tries again (rule 4)."
    ),
    moves=[1, "drop Set c1>r2", "drop Set c1>r3", 7],
    lesson="redlock_restart",
)


@offer
def early_releases(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Acquire(), Release()) for node in nodes if isinstance(node, Client)]


@always(needs={*TRUST, "drift"}, label="Mutual exclusion")
def one_holder(system: System) -> Verdict:
    """At any moment, at most one client holds a lock that is valid by its own clock."""
    holders = [c.pid for c in system.up(Client) if c.holds_at(system.local_time(c.pid))]
    return len(holders) <= 1 or Clash(f"{' and '.join(holders)} hold the lock").between(holders)


class _Misreports(StepCheck):
    """Finds a step of a client whose outputs mislead its user."""

    def find_fault(self, step: NodeStep) -> str:
        old, new = step.before, step.after
        if step.interrupted or not isinstance(old, Client) or not isinstance(new, Client):
            return ""
        if isinstance(step.event, Release) and new.validity is not None:
            return "keeps the lock after Release"
        reports = sum(isinstance(output, Acquired) for output in list_outputs(step))
        is_granted = old.validity is None and new.validity is not None
        if reports and new.validity is None:
            return "output Acquired without the lock"
        if reports > 1 or (reports and isinstance(step.event, Ok) and old.validity == new.validity):
            return "output Acquired twice for one lock"
        return "got the lock, but did not output Acquired" if is_granted and not reports else ""


class _Surrenders(Observation[Value | None]):
    """The locks that clients have given up without a request or an output, valid or not."""

    def see(self, node_step: NodeStep) -> list[tuple[Pid, Value | None]]:
        old, new = node_step.before, node_step.after
        if node_step.interrupted or not isinstance(old, Client) or not isinstance(new, Client):
            return []
        is_silent = isinstance(node_step.event, self.kind) and not list_outputs(node_step)
        is_given_up = old.validity is not None and new.validity is None
        return [(old.pid, old.value)] if is_silent and is_given_up else []


_misreports = _Misreports((Acquire, Release, Ok, Nil, Timeout, Retry))
_surrenders = _Surrenders((Ok, Nil, Timeout, Retry))
_requests = inputs(Acquire)


@between(sees=[_requests, _misreports, _surrenders], label="Faithful outputs")
def outputs_faithful(before: System, after: System) -> Verdict:
    """A client outputs Acquired once for each lock, and keeps the lock while it is valid."""
    for old, new in zip(before.all(Client), after.all(Client), strict=True):
        is_granted = old.validity is None and new.validity is not None
        if is_granted and not new.holds_at(after.local_time(new.pid)):
            return Clash(f"{new.pid} acquired a lock that had already expired")
        is_given_up = (old.pid, old.value) in after.seen(_surrenders)
        if is_given_up and old.holds_at(after.local_time(old.pid)):
            return Clash(f"{old.pid} gave up a valid lock without being asked to")
    return _misreports.judge(after)


@between(each=Client, label="Validity within the TTL", lemma=True)
def validity_bounded(before: Client, after: Client) -> Verdict:
    """A new lock is valid for at most one TTL from the start of its attempt.

    It checks only the nodes that keep the role's design.
    """
    is_same_attempt = before.validity is None and after.value == before.value
    if before.started is None or not is_same_attempt or not keeps_design(after, Client):
        return True
    if after.started is not None and after.started > before.started:
        return Clash(f"{after.pid} moves the start of its attempt")
    is_bounded = after.validity is None or after.validity <= before.started + before.ttl
    return is_bounded or Clash(f"{after.pid}'s lock may outlast its keys")


restarts_counted = require_incarnations(Client).as_lemma()


@eventually(lasting=False, label="Deadlock freedom")
def served(system: System) -> Verdict:
    """No running client is waiting for the lock."""
    return not any(client.wanted for client in system.up(Client))


@picture()
def keys_by_master(system: System) -> Table:
    """Which masters have each client's key, and whether the client believes it holds the lock."""
    cells: dict[tuple[Pid, str], object] = {}
    for master in system.up(Master):
        if master.key and master.expiry and system.local_time(master.pid) < master.expiry:
            cells[master.key.client, master.pid] = f"until {on_the_clock(master.expiry)}"
    holders = [c.pid for c in system.up(Client) if c.holds_at(system.local_time(c.pid))]
    held = Cell("holds", "good") if len(holders) == 1 else Cell("holds ✗", "bad")
    cells |= {(pid, "lock"): held for pid in holders}
    clients, masters = ([node.pid for node in system.all(role)] for role in (Client, Master))
    return grid("key of", clients, [*masters, "lock"], cells)


@projection()
def grants_and_keys(system: System) -> tuple[tuple[bool, int, int], ...]:
    """For the fuzzer: whether each client holds the lock, its grants, and its remaining keys."""
    keys: list[Value | None] = [master.key for master in system.all(Master) if master.key]
    clients = system.all(Client)
    holders = [c for c in clients if c.holds_at(system.local_time(c.pid))]
    return tuple(sorted((c in holders, len(c.granted), keys.count(c.value)) for c in clients))
