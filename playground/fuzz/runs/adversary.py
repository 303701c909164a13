"""The moves that strategies are made of.  A move that the model forbids does nothing.

Partitions need no action of their own: a message that is not delivered stays in flight.  Where a
round or a delay bound forbids that, it is delivered or lost just before time passes.
"""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any, NamedTuple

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
from playground.fuzz.runs.inputs import AskTemplate
from playground.fuzz.runs.limits import Limits
from playground.fuzz.runs.policy import Policy
from playground.fuzz.runs.traitors import derive_forgery
from playground.model_checker.errors import Raised
from playground.model_checker.packed.behaviour import Body
from playground.model_checker.walks.runner import Run, Runner, node_of
from playground.model_checker.walks.safety import Checker
from playground.protocol import Input, Instant, Map, Pid
from playground.protocol.detector import Accuse, Appoint, Clear
from playground.protocol.membership import NewView

MAX_PROBES = 4
"""The number of candidates that a move tries in order to find one with an effect."""

MAX_REPETITIONS = 300
"""The limit on consecutive choices, and on batches of messages in one round."""


class Rates(NamedTuple):
    """The fault probabilities of one run.

    crash_point  that a step ends in a crash
    reboot       that a crashed node recovers at once
    loss         that a message which cannot be delayed any longer is lost
    improvise    that a forgery is derived from the run instead of taken from the prepared ones
    second       that the traitors echo what a correct node has just sent
    pause        that time skips some deadlines, if delays are unbounded
    stagger      that only one of the timers that are due fires, so that it can have its effect
    """

    duplicate: float = 0
    crash_point: float = 0
    reboot: float = 0
    loss: float = 0
    improvise: float = 0
    second: float = 0
    pause: float = 0
    stagger: float = 0

    @classmethod
    def draw(cls, random: Random) -> Rates:
        return cls(
            duplicate=random.choice((0, 0, 0, 0.3)),
            crash_point=random.choice((0, 0, 0, 0, 0, 0, 0.03, 0.2)),
            reboot=random.choice((1, 1, 0.5)),
            loss=random.choice((0.1, 0.5, 0.9)),
            improvise=random.choice((0, 0.3, 0.9)),
            pause=random.choice((0, 0.3, 0.8)),
            second=random.choice((0, 0.5, 1, 1)),
            stagger=random.choice((0, 0.5, 1)),
        )


class Adversary:
    """Drives one run.

    fresh     messages that the strategy has neither delivered nor delayed yet
    unasked   what is left of the workload
    requests  further inputs, of which `quota` may be drawn; `serial` counts those drawn
    side      the nodes that the last wave reached
    strayed   whether it has had an input that may rightly put a goal out of reach
    operation the only kind of input that the run gets, if it is an operator's
    recovery  the last node that sent messages as it recovered, and the observations until then
    twins     for each traitor that runs as twins, the state of the one that sleeps
    """

    def __init__(self, run: Run, limits: Limits, random: Random) -> None:
        self.run = run
        self.limits = limits
        self.random = random
        self.rates = Rates()
        self.fresh = list(run.network)
        self.unasked = list(limits.plan.inputs.workload)
        self.requests: Sequence[AskTemplate] = ()
        self.quota = self.serial = self._nesting = 0
        self.strayed = False
        self.operation: type[Input] | None = None
        self.recovery: tuple[Pid, tuple[Any, ...]] | None = None
        self.policy = Policy(random)
        self.side: Sequence[Pid] = run.pids
        self.twins: Map[Pid, Body] = Map()

    def fork(self) -> Adversary:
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
        allowed = self.limits.allows(self.run, action)
        if allowed:
            self.fresh += self.run.apply(action)
        return allowed

    def handle_event(self, action: Action) -> bool:
        """Let a node handle an event, and perhaps crash in the middle of it."""
        if not self.limits.allows(self.run, action):
            return False
        pid = node_of(action)
        crashes = self.random.random() < self.rates.crash_point and self._crash_mid_step(
            pid, action
        )
        sent = self.run.apply(action)
        self.fresh += sent
        if crashes:
            self._maybe_reboot(pid)
        self.choose(pid)
        if self.run.corrupt and self.random.random() < self.rates.second:
            self._echo_votes(sent)
        return True

    def _crash_mid_step(self, pid: Pid, action: Action) -> bool:
        effects = self.run.reaction(pid, action).effects
        if not effects:
            return False
        return self.attempt(
            Crash(pid, self.random.choice((effects, self.random.randint(1, effects))))
        )

    def choose(self, pid: Pid) -> None:
        for _ in range(MAX_REPETITIONS):
            options = self.run.agenda(pid).options
            if not (options and self.attempt(self.random.choice(options))):
                return

    # ---- messages

    def take_fresh(self) -> Envelope:
        return self.fresh.pop(self.random.randrange(len(self.fresh)))

    def deliver(self, envelope: Envelope) -> bool:
        """Deliver a message; on a FIFO link, after those ahead of it."""
        run = self.run
        while run.model.fifo and envelope in run.network and run.head(envelope) != envelope:
            if not self._deliver_or_lose(run.head(envelope)):
                return False
        duplicate = self.random.random() < self.rates.duplicate
        if duplicate and self.attempt(Duplicate(envelope)) and self.random.random() < 0.7:
            self.fresh.pop()
        return self.handle_event(Deliver(envelope))

    def deliver_stale(self, side: Sequence[Pid], kind: type | None = None) -> bool:
        """Deliver a delayed message, or an earlier one again.  Nodes ignore most of these, so a few
        are tried for one that changes its receiver; the others stay for later."""
        run = self.run
        old = dict.fromkeys(
            run.network + (run.delivered_envelopes() if self.limits.replays else [])
        )
        for envelope in self.fresh:
            old.pop(envelope, None)
        fitting = [e for e in old if e.dst in side and kind in (None, type(e.message))]
        for envelope in self.random.sample(fitting, min(len(fitting), MAX_PROBES)):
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
        """Give the delayed messages to these nodes another chance, as when a partition heals."""
        self.fresh = [e for e in self.run.network if e.dst in side]

    def _deliver_or_lose(self, envelope: Envelope) -> bool:
        lost = self.random.random() < self.rates.loss and self.attempt(Drop(envelope))
        return lost or self.handle_event(Deliver(envelope))

    def _flush(self, sent_by: Instant | None = None) -> None:
        """Deliver or lose the messages that were sent by this time, or all."""
        for _ in range(MAX_REPETITIONS):
            due = [
                e for e in self.run.network if sent_by is None or e.at is None or e.at <= sent_by
            ]
            self.random.shuffle(due)
            if not sum(map(self._deliver_or_lose, due[:MAX_REPETITIONS])):
                return

    def send_forgery(self, side: Sequence[Pid]) -> None:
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
        deaf = forgery.dst in run.down | run.corrupt or run.agenda(forgery.dst).options
        if deaf or self._nesting > MAX_PROBES or not self.limits.allows(run, forge):
            return
        if run.has_effect(Deliver(run.runner.forgery(forgery, run.corrupt).made), forge):
            self._nesting += 1  # the reply to a forgery may be echoed in turn
            self.deliver(*run.apply(forge))
            self._nesting -= 1

    # ---- time

    def trigger_timeout(self, side: Sequence[Pid]) -> None:
        """Fire a timer, end the round, or let time pass."""
        run = self.run
        if run.now is not None:
            self._pass_time(side)
            return
        timers = [fire for pid in side for fire in run.timers(pid)]
        if run.model.timing == "rounds" and (not timers or self.random.random() < 0.5):
            self._end_round()
        elif timers:
            self.handle_event(self.random.choice(timers))

    def suspect(self, side: Sequence[Pid]) -> None:
        """Prefer a timer that changes its node, such as an election timeout, to a retransmission.
        Sometimes it expires at every node, as a view change requires."""
        run = self.run
        timers = [fire for pid in side for fire in run.timers(pid)]
        self.random.shuffle(timers)
        fire = next(filter(run.changes_node, timers), None)
        fire = fire or next((t for t in timers if run.reaction(t.pid, t).sent), None)
        if fire is None or run.model.timing != "async":
            self.trigger_timeout(side)
            return
        everywhere = self.random.random() < (0.8 if self.limits.byzantine else 0.1)
        for each in [t for t in timers if t.timer == fire.timer] if everywhere else [fire]:
            self.handle_event(each)

    def _end_round(self) -> None:
        self._flush()
        if not self.run.is_enabled(Tick()):
            return
        pid = self.random.choice(self.run.pids)
        unlucky = pid not in self.run.down and self.random.random() < 3 * self.rates.crash_point
        crashes = unlucky and self._crash_mid_step(pid, Tick())
        self.fresh = list(self.run.apply(Tick()))
        self.run.check()  # the next deliveries often end a violation
        if crashes:
            self._maybe_reboot(pid)
        for pid in self.run.pids:
            self.choose(pid)

    def _pass_time(self, side: Sequence[Pid]) -> None:
        """Advance time. Without a delay bound, nodes outside `side` pause and fire timers late."""
        run = self.run
        delay = self.run.model.delay
        assert run.now is not None
        if delay is not None:
            side = run.pids
            self._flush(run.now - delay)
        if not any(map(run.timers, side)):
            due = run.until_due()
            by = Instant(1) if due is None else due
            if delay is None and self.random.random() < self.rates.pause:
                deadlines = [
                    when for pid in run.pids for when in run.agenda(pid).deadlines.values()
                ]
                by = max(by, self.random.choice(deadlines or [run.now]) - run.now)
            if self.random.random() < 0.15 and by.denominator < 100:
                by *= self.random.choice((Instant(1, 2), Instant(9, 10)))
            if by:
                run.check()  # a violation may expire with a lease
                self.attempt(Elapse(by))
        timers = [fire for pid in side for fire in run.timers(pid)]
        self.random.shuffle(timers)
        staggered = self.rates.stagger and self.random.random() < self.rates.stagger
        for fire in timers[:1] if staggered else timers:
            self.handle_event(fire)

    def drift(self, side: Sequence[Pid]) -> None:
        if self.run.now is not None and (drift := self.run.model.drift):
            rate = 1 + self.random.choice((-drift, drift))
            self.attempt(SetClock(self.random.choice(side), rate))

    # ---- nodes

    def crash(self, side: Sequence[Pid]) -> None:
        """Crash a node, or recover one."""
        if self.run.down and self.run.model.recovery and self.random.random() < 0.7:
            self.recover(self.random.choice(sorted(self.run.down)))
        elif self.attempt(Crash(pid := self.random.choice(side))):
            self._maybe_reboot(pid)

    def _maybe_reboot(self, pid: Pid) -> None:
        if self.random.random() < self.rates.reboot:
            self.recover(pid)

    def recover(self, pid: Pid) -> None:
        waiting = len(self.fresh)
        if self.attempt(Recover(pid)):
            if len(self.fresh) > waiting:
                self.recovery = pid, self.run.ghosts
            self.choose(pid)

    def report_oracle(self, side: Sequence[Pid], kinds: Sequence[type[Input]] = ()) -> None:
        """Report a leader, a suspicion or a new view to one node or to all of a side."""
        run = self.run
        random = self.random
        kinds = kinds or list(self.limits.takers)  # the first is the most disruptive
        kind = kinds[0] if random.random() < 0.8 else random.choice(kinds)
        takers = self.limits.takers[kind]
        informed = [pid for pid in takers if pid in side]
        if not informed:
            return
        subjects = informed
        if kind is Accuse:  # a detector also watches nodes that have none, as a master does
            processes = self.limits.processes
            subjects = [pid for pid in processes if pid in run.down or pid not in side] or processes
        elif kind is Clear:
            subjects = [pid for pid in self.limits.processes if pid in side]
        who = random.choice(subjects)
        reports = Appoint(who), Accuse(who), Clear(who), NewView(tuple(run.running_nodes()))
        report = next(each for each in reports if type(each) is kind)
        if kind is not NewView and random.random() < 0.5:
            informed = [
                who if kind is Appoint and random.random() < 0.8 else random.choice(informed)
            ]
        for pid in informed:
            self.handle_event(Ask(pid, report))

    # ---- inputs

    def ask(
        self,
        side: Sequence[Pid],
        candidates: int = 2,
        requests: Sequence[AskTemplate] | None = None,
    ) -> None:
        """Give a node its next input, one of the workload, or a new one from `requests`."""
        run, requests = self.run, self.requests if requests is None else requests
        idle = [pid for pid in side if run.body(pid).program is None]
        options: list[Ask | AskTemplate] = [ask for pid in side if (ask := run.next_input(pid))]
        options += [ask for ask in self.unasked if ask.pid in idle]
        if self.serial < self.quota and (not options or self.random.random() < 0.9):
            options += [request for request in requests if request.pid in idle]
        tried = self.random.sample(options, min(len(options), candidates))
        asks = {
            self._invent(each) if isinstance(each, AskTemplate) else each: each for each in tried
        }
        possible = [ask for ask in asks if ask and self.limits.allows(run, ask)]
        if possible:  # a leader sends more on a request than a node that only queues it
            ask = max(possible, key=lambda ask: len(run.reaction(ask.pid, ask).sent))
            self.strayed |= asks[ask] in self.limits.plan.inputs.others
            self._submit(ask)

    def _submit(self, ask: Ask) -> None:
        if ask in self.unasked:
            self.unasked.remove(ask)
        elif ask != self.run.next_input(ask.pid):
            self.serial += 1 + len(ask.then)
        self.handle_event(ask)

    def ask_workload(self) -> None:
        self.unasked = [ask for ask in self.unasked if not self.handle_event(ask)]

    def ask_unanimously(self) -> None:
        """Give the correct nodes one input in place of the workload, to test validity."""
        self.strayed = True
        for ask in self.limits.plan.inputs.draw_unanimous(self.random):
            if ask.pid not in self.run.corrupt and self.is_accepted(ask):
                self._submit(ask)
                self.unasked = [other for other in self.unasked if other.pid != ask.pid]

    def request(self, request: AskTemplate) -> None:
        if ask := self._invent(request):
            self._submit(ask)

    def _invent(self, request: AskTemplate) -> Ask | None:
        """Make up an input.  Its class or its handler may refuse it with a ValueError."""
        try:
            ask = request.draw(self.random, self.serial)
        except ValueError:
            return None
        return ask if self.is_accepted(ask) else None

    def is_accepted(self, ask: Ask) -> bool:
        try:
            return self.limits.allows(self.run, ask) and self.run.has_effect(ask)
        except Raised as raised:
            failed = raised.__cause__
            if isinstance(failed, HandlerFailed) and isinstance(failed.cause, ValueError):
                return False
            raise
