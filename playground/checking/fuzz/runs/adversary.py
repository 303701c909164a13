"""The tactics that strategies are made of. A tactic that the model forbids does nothing.

A *tactic* is a method such as `crash` or `suspect`, which draws its own details and takes any
number of actions. Most take a `side`: the nodes that are connected at present, to which it is
confined. Partitions need no action of their own, since a message that is not delivered stays in
flight. It is *fresh* until a strategy passes it over, and *delayed* from then on. Where a round or
a delay bound forbids further delay, it is delivered or lost just before time passes.

An *oracle* is a failure detector, a leader elector or a membership service, whose reports reach
nodes as inputs. `run.now` is None in a model without clocks.
"""

from collections.abc import Sequence
from random import Random
from typing import Any, NamedTuple

from playground.checking.fuzz.runs.inputs import AskTemplate
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.fuzz.runs.policy import Policy
from playground.checking.fuzz.runs.rates import Rates
from playground.checking.fuzz.runs.traitors import derive_forgery
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.random_runs.runner import Run, Runner, node_of
from playground.checking.model_checker.random_runs.safety import Checker
from playground.core import (
    Action,
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Elapse,
    Envelope,
    Forge,
    HandlerFailed,
    Recover,
    SetClock,
    Tick,
)
from playground.core.client_programs import owed_input
from playground.protocol import Input, Instant, Map, Pid
from playground.protocol.detector import Accuse, Appoint, Clear
from playground.protocol.membership import NewView

MAX_PROBES = 4
"""The number of candidates that a tactic tries in order to find one with an effect."""

MAX_REPETITIONS = 300
"""The limit on consecutive choices, and on batches of messages in one round."""

DELAYED_DUPLICATE_RATE = 0.7
"""How often a duplicate is delayed, so that its receiver has moved on when it arrives."""

MAX_FORGERY_DEPTH = 4
"""The reply to a forgery may be echoed by a forgery in turn. This limits how deep that goes."""

ROUND_END_RATE = 0.5
"""How often the round ends although a timer could fire instead."""

ROUND_CRASH_FACTOR = 3
"""Raises the rate of crashes at the end of a round, where only one of the nodes risks one."""

JOINT_TIMEOUT_RATE = 0.1
BYZANTINE_JOINT_TIMEOUT_RATE = 0.8
"""How often a timer expires at every node at once. A Byzantine view change needs a quorum of
timeouts, while an election needs only one."""

EARLY_STOP_RATE = 0.15
EARLY_STOPS = (Instant(1, 2), Instant(9, 10))
MAX_DENOMINATOR = 100
"""How often time stops short of the next deadline, so that events also happen between deadlines,
and which part of the way it goes. The limit keeps the fractions from growing ever longer."""

RECOVERY_RATE = 0.7
"""How often `crash` recovers a node instead. Nodes that stay down may prevent all progress."""

DISRUPTIVE_REPORT_RATE = 0.8
"""How often an oracle gives the most disruptive kind of report, instead of any kind."""

LONE_REPORT_RATE = 0.5
"""How often a report reaches a single node, so that the nodes disagree."""

SELF_APPOINTMENT_RATE = 0.8
"""How often that node is the leader whom the report names, since only the leader acts on it."""

NEW_REQUEST_RATE = 0.9
"""How often new requests compete with what is left of the workload."""


class Recovery(NamedTuple):
    """A node that sent messages as it recovered, and what the properties had observed by then."""

    pid: Pid
    observed: tuple[Any, ...]


class Adversary:
    """Drives one run.

    rates      the probabilities of faults, which each strategy sets
    policy     the random settings that the run passes on to those that continue it
    fresh      messages that the strategy has neither delivered nor delayed yet
    unasked    what is left of the workload
    requests   further inputs, drawn while `serial`, the count of new inputs, is below `quota`
    side       the nodes that the last of the `cascades` left connected
    strayed    whether it has had an input that may rightly put a goal out of reach
    operation  the only kind of input that the run gets, such as removing a server, if it has one
    recovery   the last recovery in which a node sent messages
    twins      for each traitor that runs as two honest copies, the state of the one that sleeps
    """

    def __init__(self, run: Run, limits: Limits, random: Random) -> None:
        self.run = run
        self.limits = limits
        self.random = random
        self.rates = Rates()
        self.fresh = list(run.network)
        self.unasked = list(limits.plan.inputs.workload)
        self.requests: Sequence[AskTemplate] = ()
        self.quota = 0
        self.serial = 0
        self._forgery_depth = 0
        self.strayed = False
        self.operation: type[Input] | None = None
        self.recovery: Recovery | None = None
        self.policy = Policy(random)
        self.side: Sequence[Pid] = run.pids
        self.twins: Map[Pid, Body] = Map()

    @property
    def owes_goals(self) -> bool:
        """Whether missing a goal would count against the protocol. Twins are outside the model."""
        return not (self.strayed or self.twins)

    def fork(self) -> Adversary:
        """Return a copy with a run of its own. It shares `random` and `policy` with this one."""
        other = object.__new__(Adversary)
        other.__dict__.update(self.__dict__)
        other.run = self.run.fork()
        other.fresh = self.fresh[:]
        other.unasked = self.unasked[:]
        return other

    def move_to(self, runner: Runner, checker: Checker) -> None:
        """Continue with another runner, which numbers the states of nodes differently."""
        run = self.run
        number = runner.behaviour.body_id
        run.bodies = [number(i, run.body(pid)) for i, pid in enumerate(run.pids)]
        run.runner = runner
        run.checker = checker

    def attempt(self, action: Action) -> bool:
        """Take an action if it is possible and inside the model, and return whether it was."""
        allowed = self.limits.allows(self.run, action)
        if allowed:
            self.fresh += self.run.apply(action)
        return allowed

    def handle_event(self, action: Action) -> bool:
        """Let a node handle an event, and perhaps crash in the middle of it."""
        if not self.limits.allows(self.run, action):
            return False
        pid = node_of(action)
        is_unlucky = self.random.random() < self.rates.crash_point
        crashes = is_unlucky and self._crash_mid_step(pid, action)
        sent = self.run.apply(action)
        self.fresh += sent
        if crashes:
            self._maybe_reboot(pid)
        self.choose(pid)
        if pid in self.limits.plan.restarted:
            self._maybe_restart(pid)
        if self.run.corrupt and self.random.random() < self.rates.echo:
            self._echo_votes(sent)
        return True

    def _crash_mid_step(self, pid: Pid, action: Action) -> bool:
        """Arrange that a node crashes in this step: after its last effect, or after any."""
        effects = self.run.reaction(pid, action).effects
        if not effects:
            return False
        crash_point = self.random.choice((effects, self.random.randint(1, effects)))
        return self.attempt(Crash(pid, crash_point))

    def choose(self, pid: Pid) -> None:
        """Make a node's pending choices, such as coin flips, at random."""
        for _ in range(MAX_REPETITIONS):
            options = self.run.agenda(pid).options
            if not (options and self.attempt(self.random.choice(options))):
                return

    # ---- messages
    #
    # deliver          delivers a given message
    # deliver_stale    picks one that is not fresh, perhaps a replay, and changes its receiver
    # deliver_delayed  picks any in flight, whatever its effect
    # release          delivers none, but makes them fresh, so that the strategy decides anew

    def take_fresh(self) -> Envelope:
        """Remove any fresh message and return it. It is delayed unless the caller delivers it."""
        return self.fresh.pop(self.random.randrange(len(self.fresh)))

    def deliver(self, envelope: Envelope) -> bool:
        """Deliver a message; on a FIFO link, after those ahead of it."""
        run = self.run
        while run.model.fifo and envelope in run.network and run.head(envelope) != envelope:
            if not self._deliver_or_lose(run.head(envelope)):
                return False
        wants_duplicate = self.random.random() < self.rates.duplicate
        is_duplicated = wants_duplicate and self.attempt(Duplicate(envelope))
        if is_duplicated and self.random.random() < DELAYED_DUPLICATE_RATE:
            self.fresh.pop()  # the duplicate, which was added last
        return self.handle_event(Deliver(envelope))

    def deliver_stale(self, side: Sequence[Pid], kind: type | None = None) -> bool:
        """Deliver a delayed message, or an earlier one again.  Nodes ignore most of these, so a few
        are tried for one that changes its receiver; the others stay for later."""
        run = self.run
        repeatable = run.delivered_envelopes() if self.limits.replays else []
        old = dict.fromkeys(run.network + repeatable)
        for envelope in self.fresh:
            old.pop(envelope, None)
        fitting = [e for e in old if e.dst in side and (kind is None or type(e.message) is kind)]
        for envelope in self.random.sample(fitting, min(len(fitting), MAX_PROBES)):
            # On a FIFO link those ahead of it arrive first, so its effect can't be probed.
            if run.model.fifo or run.would_change_receiver(envelope):
                if envelope not in run.network:
                    run.duplicate_earlier(envelope)
                return self.deliver(envelope)
        return False

    def deliver_delayed(self, side: Sequence[Pid]) -> None:
        """Deliver any message in flight, even one that only causes a reply."""
        if delayed := [e for e in self.run.network if e.dst in side]:
            self.deliver(self.random.choice(delayed))

    def release(self, side: Sequence[Pid]) -> None:
        """Make exactly the messages to these nodes fresh, as when a partition heals."""
        self.fresh = [e for e in self.run.network if e.dst in side]

    def _deliver_or_lose(self, envelope: Envelope) -> bool:
        """Get a message out of the network, and return whether that was possible."""
        lost = self.random.random() < self.rates.loss and self.attempt(Drop(envelope))
        return lost or self.handle_event(Deliver(envelope))

    def _flush(self, sent_by: Instant | None = None) -> None:
        """Deliver or lose the messages that were sent by this time, or all."""
        for _ in range(MAX_REPETITIONS):
            due = [
                e for e in self.run.network if sent_by is None or e.at is None or e.at <= sent_by
            ]
            self.random.shuffle(due)
            handled = [e for e in due[:MAX_REPETITIONS] if self._deliver_or_lose(e)]
            if not handled:
                return

    def send_forgery(self, side: Sequence[Pid]) -> None:
        """Let a traitor send a prepared forgery, or one that is derived from the run's messages."""
        run = self.run
        random = self.random
        if not run.corrupt:
            return
        prepared = self.limits.plan.forgeries(run.corrupt)
        improvise = not prepared or random.random() < self.rates.improvise
        forgery = derive_forgery(run, side, random) if improvise else random.choice(prepared)
        if forgery and forgery.dst in side:
            self._forge(forgery)

    def _echo_votes(self, sent: Sequence[Envelope]) -> None:
        """Let the traitors send a node its own messages: they vote for whatever it votes for."""
        for pid, message, path in dict.fromkeys((e.src, e.message, e.path) for e in sent):
            for traitor in sorted(self.run.corrupt):
                self._forge(Envelope(traitor, pid, message, path=path))

    def _forge(self, forgery: Envelope) -> None:
        """Forge and deliver a message, unless its receiver would ignore it."""
        run = self.run
        forge = Forge(forgery)
        if forgery.dst in run.down | run.corrupt:
            return
        if run.agenda(forgery.dst).options:  # the receiver has to make a choice first
            return
        if self._forgery_depth > MAX_FORGERY_DEPTH or not self.limits.allows(run, forge):
            return
        forged = run.runner.forgery(forgery, run.corrupt).made  # as it will be in flight
        if run.has_effect(Deliver(forged), forge) and (written := self.limits.plan.reread(forgery)):
            self._forgery_depth += 1
            (sent,) = run.apply(Forge(written))
            self.deliver(sent)
            self._forgery_depth -= 1

    # ---- time

    def trigger_timeout(self, side: Sequence[Pid]) -> None:
        """Fire a timer, end the round, or let time pass."""
        run = self.run
        if run.now is not None:
            self._pass_time(side)
            return
        timers = [fire for pid in side for fire in run.timers(pid)]
        if run.model.timing == "rounds" and (not timers or self.random.random() < ROUND_END_RATE):
            self._end_round()
        elif timers:
            self.handle_event(self.random.choice(timers))

    def suspect(self, side: Sequence[Pid]) -> None:
        """Fire a timer that may depose a leader. One that changes its node, such as an election
        timeout, is preferred to one that only sends, such as a retransmission."""
        run = self.run
        timers = [fire for pid in side for fire in run.timers(pid)]
        self.random.shuffle(timers)
        fire = next(filter(run.changes_node, timers), None)
        fire = fire or next((t for t in timers if run.reaction(t.pid, t).sent), None)
        if fire is None or run.model.timing != "async":
            self.trigger_timeout(side)
            return
        joint_rate = BYZANTINE_JOINT_TIMEOUT_RATE if self.limits.byzantine else JOINT_TIMEOUT_RATE
        if self.random.random() < joint_rate:
            for each in timers:
                if each.timer == fire.timer:
                    self.handle_event(each)
        else:
            self.handle_event(fire)

    def _end_round(self) -> None:
        """Deliver or lose the round's messages, and start the next, in which a node may crash."""
        self._flush()
        if not self.run.is_enabled(Tick()):
            return
        pid = self.random.choice(self.run.pids)
        crash_rate = ROUND_CRASH_FACTOR * self.rates.crash_point
        is_unlucky = pid not in self.run.down and self.random.random() < crash_rate
        crashes = is_unlucky and self._crash_mid_step(pid, Tick())
        self.fresh = list(self.run.apply(Tick()))
        self.run.check()  # the next deliveries often end a violation
        if crashes:
            self._maybe_reboot(pid)
        for pid in self.run.pids:
            self.choose(pid)

    def _pass_time(self, side: Sequence[Pid]) -> None:
        """Advance time unless a timer is due, and fire those that are. Without a delay bound, nodes
        outside `side` pause and fire their timers late."""
        run = self.run
        delay = run.model.delay
        assert run.now is not None
        if delay is not None:
            side = run.pids
            self._flush(run.now - delay)  # these have used up the bound, and would stop time
        if not any(map(run.timers, side)) and (duration := self._draw_duration()):
            run.check()  # a violation may expire with a lease
            self.attempt(Elapse(duration))
        timers = [fire for pid in side for fire in run.timers(pid)]
        self.random.shuffle(timers)
        # If staggered, only one timer fires, and its messages may arrive before the others do.
        is_staggered = self.rates.stagger and self.random.random() < self.rates.stagger
        for fire in timers[:1] if is_staggered else timers:
            self.handle_event(fire)

    def _draw_duration(self) -> Instant:
        """Return how far time advances: mostly to the next deadline, or by 1 if there is none.

        In a pause, it goes on to any deadline, so that the timers before it fire late. Either way,
        time sometimes goes only a part of the distance.
        """
        run = self.run
        random = self.random
        assert run.now is not None
        until_due = run.until_due()
        duration = Instant(1) if until_due is None else until_due
        if run.model.delay is None and random.random() < self.rates.pause:
            deadlines = [when for pid in run.pids for when in run.agenda(pid).deadlines.values()]
            duration = max(duration, random.choice(deadlines or [run.now]) - run.now)
        if random.random() < EARLY_STOP_RATE and duration.denominator < MAX_DENOMINATOR:
            duration *= random.choice(EARLY_STOPS)
        return duration

    def drift(self, side: Sequence[Pid]) -> None:
        """Make a node's clock as fast or as slow as the model allows, or as far ahead or behind."""
        model = self.run.model
        if model.clock_error is not None:
            error = self.random.choice((-model.clock_error, model.clock_error))
            self._shift_clock(self.random.choice(side), error)
        elif self.run.now is not None and model.drift:
            rate = 1 + self.random.choice((-model.drift, model.drift))
            self.attempt(SetClock(self.random.choice(side), rate))

    def _shift_clock(self, pid: Pid, error: Instant) -> None:
        """Give a clock this error, and fire the timers that it passes on the way."""
        run = self.run
        assert run.now is not None
        for _ in range(MAX_REPETITIONS):
            if jump := run.body(pid).jump_towards(run.now + error, run.now):
                self.attempt(jump)
            has_arrived = run.body(pid).local_time(run.now) == run.now + error
            if has_arrived or not any(map(self.handle_event, run.timers(pid))):
                return

    # ---- nodes

    def crash(self, side: Sequence[Pid]) -> None:
        """Crash a node, or recover one."""
        run = self.run
        if run.down and run.model.recovery and self.random.random() < RECOVERY_RATE:
            self.recover(self.random.choice(sorted(run.down)))
            return
        pid = self.random.choice(side)
        if self.attempt(Crash(pid)):
            self._maybe_reboot(pid)

    def _maybe_restart(self, pid: Pid) -> None:
        rate = self.policy.get("restart", self.limits.plan.restart_rates)
        if self.random.random() < rate and self.attempt(Crash(pid)):
            self.recover(pid)

    def _maybe_reboot(self, pid: Pid) -> None:
        if self.random.random() < self.rates.reboot:
            self.recover(pid)

    def recover(self, pid: Pid) -> None:
        """Recover a node, and remember the recovery if the node sends messages in it."""
        waiting = len(self.fresh)
        if self.attempt(Recover(pid)):
            if len(self.fresh) > waiting:
                self.recovery = Recovery(pid, self.run.ghosts)
            self.choose(pid)

    def report_oracle(self, side: Sequence[Pid], kinds: Sequence[type[Input]] = ()) -> None:
        """Report a leader, a suspicion or a new view to one node or to all of a side."""
        random = self.random
        kinds = kinds or list(self.limits.oracle_users)  # the first is the most disruptive
        kind = kinds[0] if random.random() < DISRUPTIVE_REPORT_RATE else random.choice(kinds)
        informed = [pid for pid in self.limits.oracle_users[kind] if pid in side]
        if not informed:
            return
        subject = random.choice(self._list_subjects(kind, side, informed))
        report = self._make_report(kind, subject)
        if kind is not NewView and random.random() < LONE_REPORT_RATE:
            appoints_itself = kind is Appoint and random.random() < SELF_APPOINTMENT_RATE
            informed = [subject if appoints_itself else random.choice(informed)]
        for pid in informed:
            self.handle_event(Ask(pid, report))

    def _list_subjects(
        self, kind: type[Input], side: Sequence[Pid], informed: list[Pid]
    ) -> list[Pid]:
        """Return the nodes that a report may name. A suspicion may also concern a node that gets no
        reports itself, as when a master watches its workers."""
        processes = self.limits.processes
        if kind is Accuse:
            unreachable = [pid for pid in processes if pid in self.run.down or pid not in side]
            return unreachable or processes
        if kind is Clear:
            return [pid for pid in processes if pid in side]
        return informed

    def _make_report(self, kind: type[Input], subject: Pid) -> Input:
        if kind is Appoint:
            return Appoint(subject)
        if kind is Accuse:
            return Accuse(subject)
        if kind is Clear:
            return Clear(subject)
        return NewView(tuple(self.run.running_nodes()))

    # ---- inputs
    #
    # An `Ask` is an input for a node, and an `AskTemplate` draws such inputs with new values. `ask`
    # chooses among all sources, `request` uses one template, and both end in `_submit`.

    def ask(
        self,
        side: Sequence[Pid],
        candidates: int = 2,
        requests: Sequence[AskTemplate] | None = None,
    ) -> None:
        """Try some candidates for an input, and submit the one that causes the most messages: a
        leader sends more on a request than a node that only queues it."""
        run = self.run
        options = self._list_inputs(side, self.requests if requests is None else requests)
        # Each candidate, with the input or the template that it is from.
        origins: dict[Ask, Ask | AskTemplate] = {}
        for option in self.random.sample(options, min(len(options), candidates)):
            drawn = self._draw_accepted(option) if isinstance(option, AskTemplate) else option
            if drawn:
                origins[drawn] = option
        possible = [ask for ask in origins if self.limits.allows(run, ask)]
        if possible:
            ask = max(possible, key=lambda ask: len(run.reaction(ask.pid, ask).sent))
            # `others` go beyond what the workload suggests, so the goals need not follow.
            if origins[ask] in self.limits.plan.inputs.others:
                self.strayed = True
            self._submit(ask)

    def _list_inputs(
        self, side: Sequence[Pid], requests: Sequence[AskTemplate]
    ) -> list[Ask | AskTemplate]:
        """Return the next inputs of busy clients, and for idle ones the workload and `requests`."""
        run = self.run
        # A client is busy while its `program` has inputs left, such as an unlock after a lock.
        idle = [pid for pid in side if run.body(pid).program is None]
        options: list[Ask | AskTemplate] = [ask for pid in side if (ask := run.next_input(pid))]
        options += [ask for ask in self.unasked if ask.pid in idle]
        if self.limits.plan.per_request_goals:  # only these are judged after such further inputs
            options += self.list_owed_inputs(idle)
        if self.serial < self.quota and (not options or self.random.random() < NEW_REQUEST_RATE):
            options += [request for request in requests if request.pid in idle]
        return options

    def list_owed_inputs(self, side: Sequence[Pid]) -> list[Ask]:
        """Return the inputs that the users of idle clients owe."""
        asks = []
        for pid in self.limits.owing_nodes:
            body = self.run.body(pid)
            is_idle = pid in side and not (body.down or body.program or pid in self.run.corrupt)
            if is_idle and (owed := owed_input(body.role)) is not None:
                asks.append(Ask(pid, owed))
        return asks

    def _submit(self, ask: Ask) -> None:
        """Give a node an input. Only a new request counts against the quota."""
        if ask in self.unasked:
            self.unasked.remove(ask)
        elif ask not in (self.run.next_input(ask.pid), *self.list_owed_inputs([ask.pid])):
            self.serial += 1 + len(ask.then)  # with the inputs that its client submits after it
        self.handle_event(ask)

    def ask_workload(self) -> None:
        """Submit what is left of the workload, and keep what no node can take yet."""
        self.unasked = [ask for ask in self.unasked if not self.handle_event(ask)]

    def ask_unanimously(self) -> None:
        """Give the correct nodes one input in place of the workload, to test validity."""
        self.strayed = True
        for ask in self.limits.plan.inputs.draw_unanimous(self.random):
            if ask.pid not in self.run.corrupt and self.is_accepted(ask):
                self._submit(ask)
                self.unasked = [other for other in self.unasked if other.pid != ask.pid]

    def request(self, request: AskTemplate) -> bool:
        """Draw an input from this template, and submit it if accepted. Return whether it was."""
        if ask := self._draw_accepted(request):
            self._submit(ask)
        return ask is not None

    def _draw_accepted(self, request: AskTemplate) -> Ask | None:
        """Make up an input.  Its class or its handler may refuse it with a ValueError."""
        try:
            ask = request.draw(self.random, self.serial)
        except ValueError:
            return None
        return ask if self.is_accepted(ask) else None

    def is_accepted(self, ask: Ask) -> bool:
        """Return whether an input would have an effect, and its handler would not refuse it."""
        try:
            return self.limits.allows(self.run, ask) and self.run.has_effect(ask)
        except Raised as raised:
            failed = raised.__cause__
            if isinstance(failed, HandlerFailed) and isinstance(failed.cause, ValueError):
                return False
            raise
