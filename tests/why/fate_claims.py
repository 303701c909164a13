"""Checks what `why` says became of each fault, against the run played again in a fresh session.

Only the classes of the findings come from `playground.why`. Each check scans the whole run.
`replay_claims` checks what is said of replays.
"""

from playground.core import Ask, Crash, Cut, Deliver, Heal, Recover
from playground.protocol.detector import Clear
from playground.protocol.events import Emit
from playground.session.transitions import MessageAction
from playground.values import replace
from playground.why.survival import findings as f
from tests.why.fresh_run import record


def list_false_findings(session, fates):
    """Return the findings that do not come true, each with the step of its fault."""
    run = record(session, session.state.step)
    checks = (_Check(run, fate) for fate in fates)
    return [
        (check.fault.step, type(finding).__name__)
        for check in checks
        for finding in check.fate.findings
        if not check.holds(finding)
    ]


def _list_outputs(result):
    steps = result.node_steps
    return [(s.pid, e.output) for s in steps for e in s.effects if isinstance(e, Emit)]


def _read_flight(event):
    return event.before.flights[event.action.key]


def _read_delivery(event):
    action = event.result.action
    return action.envelope if isinstance(action, Deliver) else None


def _strip(envelope):
    return replace(envelope, at=None)


class _Check:
    def __init__(self, run, fate):
        self.run = run
        self.fate = fate
        self.kind = fate.fault.kind
        self.events = run.events
        self.state = run.session.state
        self.places = {event.step: place for place, event in enumerate(run.events)}
        self.fault = self.look_up(fate.fault.step)
        self.lost = _read_flight(self.fault) if self.kind == "drop" else None

    def look_up(self, recorded):
        """Return the fresh run's event with this step's number, which must be the same event."""
        event = self.events[self.places[recorded.number]]
        assert event.result.action == recorded.result.action
        assert event.result.step.sent == recorded.result.step.sent
        assert _list_outputs(event.result.step) == _list_outputs(recorded.result.step)
        return event

    def place(self, event):
        return -1 if event is None else self.places[event.step]

    def find_sender(self, flight):
        """Return the event that gave a message its number, or None for the start."""
        numbering = (e for e in self.events if e.before.numbers < flight.number <= e.after.numbers)
        return next(numbering, None)

    def list_arrivals(self, number):
        return [e for e in self.events if _read_delivery(e) and _read_flight(e).number == number]

    def is_genuine(self, arrival):
        sender = self.find_sender(_read_flight(arrival))
        is_sent = sender is None or bool(sender.result.step.node_steps)
        return is_sent and not arrival.result.step.rejected

    def holds(self, finding):
        checks = {
            f.Received: self.check_received,
            f.SentAgain: self.check_sent_again,
            f.Relayed: self.check_relayed,
            f.OthersAnswered: self.check_others_answered,
            f.OthersSent: self.check_others_sent,
            f.NotReceived: self.check_not_received,
            f.NodeReaction: self.check_reaction,
            f.Rejected: self.check_rejected,
            f.InFlight: self.check_in_flight,
            f.Vanished: self.check_vanished,
            f.Repaired: self.check_repaired,
            f.LostAtCut: self.check_lost_at_cut,
            f.StillActive: self.check_still_active,
            f.NeverTriggered: self.check_never_triggered,
        }
        return checks[type(finding)](finding)

    # ---- lost messages

    def check_received(self, finding):
        arrival = self.look_up(finding.arrival)
        return _strip(_read_delivery(arrival)) == _strip(self.lost.envelope)

    def check_sent_again(self, finding):
        arrival = self.look_up(finding.arrival)
        sending = self.look_up(finding.sending)
        new = _strip(_read_delivery(arrival))
        old = _strip(self.lost.envelope)
        return (
            self.is_genuine(arrival)
            and self.find_sender(_read_flight(arrival)) is sending
            and self.place(sending) > self.place(self.find_sender(self.lost))
            and type(new.message) is type(old.message)
            and replace(new, message=old.message) == old
            and (new == old) == finding.is_equal
        )

    def check_relayed(self, finding):
        arrival = self.look_up(finding.arrival)
        new = _read_delivery(arrival)
        old = self.lost.envelope
        received = _read_delivery(self.find_sender(_read_flight(arrival)))
        is_passed_on = (received.dst, received.message) == (new.src, new.message)
        return (
            is_passed_on and new.src != old.src and (new.dst, new.message) == (old.dst, old.message)
        )

    def has_gone_on(self, arrivals):
        """Check that all arrive at one node, which acts on the last."""
        last = arrivals[-1].result.step
        receivers = {_read_delivery(each).dst for each in arrivals}
        return len(receivers) == 1 and bool(last.sent or _list_outputs(last))

    def is_all_heard(self, heard, since, absent):
        """Check that these are all arrivals of their kinds from one place on, and that `absent`
        has no part in them, not even by an equal message that came earlier.
        """
        envelopes = [*map(_read_delivery, heard)]
        kinds = {(each.dst, type(each.message), each.path) for each in envelopes}
        arrivals = [
            event
            for event in self.events[: self.place(heard[-1]) + 1]
            if (each := _read_delivery(event))
            and (each.dst, type(each.message), each.path) in kinds
            and not (event.result.step.rejected or event.result.step.discarded)
        ]
        own = [each.message for each in map(_read_delivery, arrivals) if each.src == absent]
        is_complete = [e.step for e in arrivals if self.place(e) > since] == [e.step for e in heard]
        return is_complete and not any(each.message in own for each in envelopes)

    def check_others_answered(self, finding):
        answers = [*map(self.look_up, finding.answers)]
        requests = [_read_flight(self.find_sender(_read_flight(each))) for each in answers]
        [broadcast] = {self.place(self.find_sender(each)) for each in requests}
        kind = type(requests[0].envelope.message)
        asker = _read_delivery(answers[0]).dst
        if broadcast < 0:
            batch = [*self.run.first.flights.values()]
        else:
            event = self.events[broadcast]
            batch = [each for each in event.after.in_flight() if each.key >= event.before.keys]
        absent = finding.absent
        is_hit = absent == self.lost.envelope.dst if self.lost else self.holds_up(asker, absent)
        missed = [
            each for each in batch if (each.envelope.src, each.envelope.dst) == (asker, absent)
        ]
        end = self.place(answers[-1])
        unheard = [
            m for m in missed if all(self.place(e) > end for e in self.list_arrivals(m.number))
        ]
        return (
            self.has_gone_on(answers)
            and finding.received[-1].number == answers[-1].step
            and self.is_all_heard([*map(self.look_up, finding.received)], broadcast, absent)
            and is_hit
            and all(each.envelope.src == asker and each.envelope.dst != absent for each in requests)
            and any(type(each.envelope.message) is kind for each in unheard)
            and (self.lost is None or self.lost.number in {each.number for each in unheard})
        )

    def check_others_sent(self, finding):
        heard = [*map(self.look_up, finding.received)]
        lost = self.lost.envelope
        sender = self.find_sender(self.lost)
        root = sender and self.run.trace_chains()[self.place(sender)]
        kinds = {(each.dst, type(each.message)) for each in map(_read_delivery, heard)}
        return (
            self.has_gone_on(heard)
            and kinds == {(lost.dst, type(lost.message))}
            and self.is_all_heard(heard, self.place(root), lost.src)
        )

    def check_not_received(self, finding):
        lost = self.lost.envelope
        handled = (
            e for e in self.events if not (e.result.step.rejected or e.result.step.discarded)
        )
        arrivals = filter(None, map(_read_delivery, handled))
        kind = lost.dst, type(lost.message), lost.path
        alike = [each for each in arrivals if (each.dst, type(each.message), each.path) == kind]
        return finding.envelope == lost and _strip(lost) not in map(_strip, alike)

    # ---- messages that arrive

    def list_subjects(self):
        """Return the number of the fault's message, and its arrivals from the fault's own on."""
        if self.kind != "duplicate":
            number = self.fault.after.numbers
            return number, self.list_arrivals(number)
        number = _read_flight(self.fault).number
        made = (e for e in self.events[: self.place(self.fault) + 1] if _is_duplication(e))
        count = sum(_read_flight(each).number == number for each in made)
        return number, self.list_arrivals(number)[count:]

    def find_subject(self):
        """Return the event in which a node meets the fault."""
        return self.fault if self.kind in ("reorder", "detector") else self.list_subjects()[1][0]

    def is_missing(self, in_flight):
        number, arrivals = self.list_subjects()
        numbers = {each.number for each in self.state.in_flight()}
        return not arrivals and (number in numbers) == in_flight

    def check_vanished(self, finding):
        return self.is_missing(in_flight=False)

    def check_in_flight(self, finding):
        is_down = finding.envelope.dst in self.state.world.down
        return self.is_missing(in_flight=True) and finding.is_down == is_down

    def check_reaction(self, finding):
        event = self.look_up(finding.recorded)
        old, new = event.before.world.nodes[finding.pid], event.after.world.nodes[finding.pid]
        keeps_timers = event.before.world.timers == event.after.world.timers
        has_crashed = finding.pid in event.after.world.down
        return (
            event is self.find_subject()
            and finding.is_changed in (None, old != new)
            and (finding.has_set_timers or keeps_timers or has_crashed)
        )

    def check_rejected(self, finding):
        event = self.look_up(finding.arrival)
        step = event.result.step
        return event is self.find_subject() and (step.rejected or step.discarded)

    # ---- outages

    def holds_up(self, src, dst):
        action = self.fault.action
        return (src, dst) in action.links if isinstance(action, Cut) else dst == action.pid

    def has_waited(self, arrival, repair):
        """Check that a message was in flight, and held up by the fault, until its repair."""
        flight = _read_flight(arrival)
        return (
            self.place(arrival) > self.place(repair)
            and flight.number in {each.number for each in repair.before.in_flight()}
            and self.holds_up(flight.envelope.src, flight.envelope.dst)
        )

    def is_out(self, event):
        """Check whether the fault's node is down, or one of its links cut, after an event."""
        action = self.fault.action
        world = event.after.world
        return (
            bool(action.links & world.cuts) if isinstance(action, Cut) else action.pid in world.down
        )

    def list_outage(self, end):
        """Return the events from the one at which a crash or partition takes effect to `end`."""
        later = self.events[self.place(self.fault) : end]
        return later[[*map(self.is_out, later)].index(True) :]

    def check_lost_at_cut(self, finding):
        later = self.events[self.place(self.fault) :]
        lost = [each for event in later for each in event.result.step.lost]
        first = self.events[self.places[finding.step]].result.step.lost
        are_lost = all(e in lost and self.holds_up(e.src, e.dst) for e in finding.envelopes)
        return are_lost and finding.envelopes[0] in first

    def check_still_active(self, finding):
        in_flight = [each.envelope for each in self.state.in_flight()]
        world = self.state.world
        return all(map(self.is_out, self.list_outage(len(self.events)))) and all(
            each in in_flight and (each.dst in world.down or (each.src, each.dst) in world.cuts)
            for each in finding.blocked
        )

    def check_repaired(self, finding):
        event = self.look_up(finding.recorded)
        action = self.fault.action
        if not all(self.has_waited(self.look_up(each), event) for each in finding.released):
            return False
        if isinstance(action, Ask):
            is_later = self.place(event) > self.place(self.fault)
            return is_later and event.action == Ask(action.pid, Clear(action.input.who))
        has_lasted = all(map(self.is_out, self.list_outage(self.place(event))))
        if isinstance(action, Cut):
            return has_lasted and isinstance(event.action, Heal) and not self.is_out(event)
        return has_lasted and isinstance(event.action, Recover) and event.action.pid == action.pid

    def check_never_triggered(self, finding):
        if isinstance(self.fault.action, Crash):
            return self.run.list_faults()[self.fault.step] == "crash point"
        later = self.events[self.place(self.fault) :]
        role = type(self.fault.before.world.nodes[finding.pid])
        return all(type(each.after.world.nodes[finding.pid]) is role for each in later)


def _is_duplication(event):
    return isinstance(event.action, MessageAction) and event.action.verb == "duplicate"
