"""Plays a run again in a fresh session, with changes, as a reader of docs/why.md would.

This is the reference against which `why` is tested, so it imports nothing from `playground.why`.
It is slow and plain: each reenactment starts from the beginning, and calls the property itself.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from itertools import takewhile
from typing import Any

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Elapse,
    Fire,
    Recover,
    Tick,
)
from playground.protocol.detector import Accuse, Appoint, Oracle
from playground.session.schedule import FairSchedule, why_not_deliverable
from playground.session.state import InFlightMessage
from playground.session.transitions import (
    EditInFlight,
    MessageAction,
)
from playground.values import replace
from tests.why.fresh_run import ADDED, Event, Hook, Name, Run


class Reenactment:
    """Follows the schedule of `script` in `run` as far as it can.

    without  the faults that are left out, by step; the messages that they held back arrive
    omitted  other steps that are left out
    hooks    the steps that are taken in another way
    keeps_leaders  whether a fault that is left out takes the changes of leader after it along
    keeps_pace  whether lost and cut-off messages stay behind the requests that come next
    """

    def __init__(
        self,
        script: Run,
        run: Run | None = None,
        without: Collection[int] = (),
        omitted: Collection[int] = (),
        hooks: Mapping[int, Hook] | None = None,
        keeps_leaders: bool = False,
        keeps_pace: bool = False,
    ) -> None:
        self.keeps_pace = keeps_pace
        self.keeps_leaders = keeps_leaders
        self.script, self.run = script, run or Run(script.session)
        self.without, self.omitted, self.hooks = without, {*omitted}, hooks or {}
        self.known = {*script.names.values()}
        self.owed: list[tuple[Callable[[Name], bool], bool]] = []
        self.faults = script.list_faults()
        effects = (e.step for e in script.events if script.find_partitions(e).intersection(without))
        self.without = {*without, *effects}  # a partition's effects are undone with it
        self.rest = [*script.events]

    def play(self) -> Run:
        while self.rest:
            event = self.rest[0]
            if isinstance(event.action, Tick) or self._has_deadline(event):
                self._deliver(lambda name: name not in self.known)
            if event.step in self.without:
                self._undo(event)
            elif event.step not in self.omitted:
                self._follow(event)
            self.rest.pop(0)
            for is_owed, is_urgent in self.owed:
                self._deliver(is_owed, is_urgent)
        return self.run

    def _has_deadline(self, event: Event) -> bool:
        return isinstance(event.action, Elapse) and event.before.world.rules.model.delay is not None

    def _undo(self, event: Event) -> None:
        names = self.script.names
        if self.keeps_leaders and isinstance(event.action, Crash | Cut):
            self._keep_leaders(event)
        match event.action:
            case MessageAction("drop", key):
                is_due = self._wait_for_pace(self.rest)
                self.owed.append((lambda name: is_due() and name == names[key], False))
            case MessageAction("deliver", key):
                flight = event.before.flights[key]
                ahead = {names[f.key] for f in event.before.in_flight() if f.order < flight.order}
                self._deliver(lambda name: name in ahead and name[1:3] == names[key][1:3], True)
                self._follow(event)
            case Tick() | Elapse():
                self._deliver({names[key] for key in event.before.flights}.__contains__, True)
                self._follow(event)
            case EditInFlight(key) if flight := self._find(names[key]):
                self.run.names[flight.key] = names[event.before.keys]
            case Recover(pid) if event.step not in self.omitted:
                self.run.take(event.step, Recover(pid))
            case Corrupt(pid):
                self.owed.append((lambda name: name.src == pid and name not in self.known, False))
            case Crash(pid) if self.faults[event.step] == "crash":
                self._undo_crash(pid)
            case Cut(links):
                self._undo_cut(links)

    def _undo_cut(self, links: Collection[tuple[str, str]]) -> None:
        healed = next((e.step for e in self.rest if e.after.world.cuts.isdisjoint(links)), None)
        is_due = self._wait_for_pace(takewhile(lambda event: event.step != healed, self.rest))
        self.owed.append(
            (lambda name: is_due() and name[1:3] in links and self._is_before(name, healed), True)
        )

    def _wait_for_pace(self, events: Iterable[Event]) -> Callable[[], bool]:
        """Return a test of whether the script has come to the first scheduled one of `events`.
        It is always true unless a request comes before the script's next scheduled event.
        """
        manual = (e.action for e in takewhile(lambda e: not _is_scheduled(e), self.rest))
        has_request = any(isinstance(a, Ask) and not isinstance(a.input, Oracle) for a in manual)
        if not (self.keeps_pace and has_request):
            return lambda: True
        first = next(filter(_is_scheduled, events), None)
        return lambda: first is not None and all(event is not first for event in self.rest[1:])

    def _keep_leaders(self, fault: Event) -> None:
        """Leave out the reports that replace the leaders whom a fault takes from a follower."""
        lost = set()
        for (pid, _), report in fault.before.reports.items():
            if not isinstance(report, Appoint):
                continue
            if isinstance(fault.action, Crash):
                lost |= {report.who} & {fault.action.pid}
            elif any({*link} == {pid, report.who} for link in fault.action.links):
                lost.add(report.who)
        for event in self.rest[1:] if lost else ():
            action = event.action
            if isinstance(action, Cut) or (isinstance(action, Crash) and action.pid in lost):
                return
            is_report = isinstance(action, Ask) and isinstance(action.input, Appoint)
            if is_report and action.input.who not in lost:
                self.omitted.add(event.step)

    def _undo_crash(self, pid: str) -> None:
        """Leave out the recovery and the reports of the crash too."""
        rest = iter(self.rest)
        down = next(e for e in rest if pid in e.after.world.down)
        up = None
        for event in rest:
            if isinstance(event.action, Ask) and _reports_crash(event, pid):
                self.omitted.add(event.step)
            if pid not in event.after.world.down:
                self.omitted.add(up := event.step)
                break

        def is_missed(name: Name) -> bool:
            is_unsent = (name.step, name.src) == (down.step, pid) and name not in self.known
            has_begun = all(event is not down for event in self.rest)
            return has_begun and (is_unsent or (name.dst == pid and self._is_before(name, up)))

        self.owed.append((is_missed, down.before.world.rules.model.timing != "async"))

    def _is_before(self, name: Name, step: int | None) -> bool:
        return name.step >= 0 and (step is None or name.step < step)

    def _follow(self, event: Event) -> None:
        action: Any = event.action
        if isinstance(action, MessageAction | EditInFlight):
            if not (flight := self._find(self.script.names[action.key])):
                return
            action = replace(action, key=flight.key)
            if isinstance(event.result.action, Deliver) and event.before.world.rules.model.fifo:
                self._make_way(flight)
        elif isinstance(action, Fire) and not (action := self._find_timer(event)):
            return
        is_kept_fault = event.step in self.faults and event.step not in self.without
        if self.without and not is_kept_fault:
            if isinstance(action, Tick | Elapse):
                action = self._meet_deadlines(action)
            elif isinstance(event.result.action, Deliver):
                self._clear_link(action.key)
        self.run.take(event.step, action, self.hooks.get(event.step))

    def _clear_link(self, key: int) -> None:
        """On a FIFO link, deliver whatever a message would overtake, even if it is held."""
        session, names = self.run.session, self.run.names
        own = session.state.flights[key]
        for flight in session.state.in_flight():
            if own.held or session.world.network.is_next(own.envelope):  # or an equal message is
                return
            if names[flight.key][1:3] == names[key][1:3] and flight.order < own.order:
                for verb in ["release", "deliver"] if flight.held else ["deliver"]:
                    self.run.take(ADDED, MessageAction(verb, flight.key))

    def _meet_deadlines(self, action: Tick | Elapse) -> Tick | Elapse:
        """Take fair steps until time can pass without a late step. Return what is left of it."""
        session = self.run.session
        while self._is_late(action):
            for flight in session.state.in_flight():
                if flight.held:
                    self.run.take(ADDED, MessageAction("release", flight.key))
            if (fair := FairSchedule().next(session.state)) is None or isinstance(fair, Tick):
                break
            if isinstance(fair, Elapse):
                if fair.by >= action.by:
                    break
                action = Elapse(action.by - fair.by)
            self.run.take(ADDED, fair)
        return action

    def _is_late(self, action: Tick | Elapse) -> bool:
        session = self.run.session
        if session.world.choosing or self.run.error:
            return False
        return (
            "synchrony" in Event(0, action, session.state, session.history.preview(action)).breaches
        )

    def _make_way(self, flight: InFlightMessage) -> None:
        """Deliver the new messages that are ahead of one on its FIFO link."""
        names = self.run.names
        ahead = {name for key, name in names.items() if key < flight.key} - self.known
        self._deliver(lambda name: name in ahead and name[1:3] == names[flight.key][1:3])

    def _find(self, name: Name) -> InFlightMessage | None:
        """Return the message with this name, or else a new one on its route, which takes it."""
        names = self.run.names
        flights = sorted(self.run.session.state.flights.values(), key=lambda flight: flight.key)
        same = [f for f in flights if names[f.key] == name]
        new = [f for f in flights if names[f.key] not in self.known]
        for flight in same or [f for f in new if names[f.key].route == name.route]:
            names[flight.key] = name
            return flight
        return None

    def _find_timer(self, event: Event) -> Fire | None:
        """Return the same timer, or one of its type. One that was due must be due."""
        pid, timer, world = event.action.pid, event.action.timer, self.run.session.world
        own = [t for owner, t in world.timers if owner == pid and t.path == timer.path]
        alike = sorted((t for t in own if type(t.bare) is type(timer.bare)), key=repr)
        if not alike:
            return None
        chosen = timer if timer in alike else alike[0]
        is_early = world.time and not world.time.is_due(pid, chosen)
        return None if is_early and "drift" not in event.breaches else Fire(pid, chosen)

    def _deliver(self, includes: Callable[[Name], bool], is_urgent: bool = False) -> None:
        """Deliver these messages, except those that a later step of the script deals with."""
        session = self.run.session
        for key in sorted(key for key in session.state.flights if includes(self.run.names[key])):
            flight = session.state.flights.get(key)
            is_free = flight and why_not_deliverable(session.state, flight) is None
            if is_free and not self._is_reserved(self.run.names[key], is_urgent):
                self.run.take(ADDED, MessageAction("deliver", key))

    def _is_reserved(self, name: Name, is_urgent: bool) -> bool:
        uses = (e for e in self.rest if isinstance(e.action, MessageAction | EditInFlight))
        later = [e.result.action for e in uses if self.script.names[e.action.key] == name]
        return any(not is_urgent or not isinstance(use, Deliver | None) for use in later)


def _is_scheduled(event: Event) -> bool:
    return isinstance(event.result.action, Deliver | Fire | Tick | Elapse)


def _reports_crash(event: Event, pid: str) -> bool:
    """Check whether an input is only right because this node is down."""
    asked, world = event.action.input, event.before.world
    if isinstance(asked, Accuse):
        return asked.who == pid
    return bool(asked.leaves_while([pid]) and not asked.leaves_while([])) and pid in world.down
