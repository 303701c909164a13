"""The faults of a run and their repairs, with the reasons that nodes state from the first on.

A reason is always quoted if a fault points to its step: where a node went on without the missing
message, met the faulty one, recovered, or gave up the last copy of a request.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from operator import itemgetter

from playground.core import Crash, Cut, Envelope, Heal, Recover
from playground.protocol.role import variables
from playground.session.long_run import Slices
from playground.session.reasons import Reason, find_wait
from playground.session.session import Session
from playground.text.layer_names import name_field
from playground.text.styled_text import plain_text
from playground.why.phrases import describe_faults, describe_step, name_nodes
from playground.why.rows import Row, cite, make_heading
from playground.why.run import RecordedRun, RecordedStep
from playground.why.story import turning_points
from playground.why.story.aftermath import count_kinds, describe_aftermath, name_kinds
from playground.why.story.forecast import (
    describe_waits,
    list_final_waits,
    list_lasting_waits,
    look_ahead,
)
from playground.why.story.losses import Loss
from playground.why.story.quotes import Quote, choose_quotes
from playground.why.story.requests import name_request
from playground.why.survival import findings as f
from playground.why.survival.run_index import read_envelope

MAX_QUOTES = 7
"""With a fault, its repair and two requests, an answer then has about a dozen lines."""

EDGE_FAULTS = 4
"""Of many faults, this number of the first and of the last are shown."""

MAX_FIELDS = 4

BEFORE, EVENT, AFTERMATH, REASON, RESULT = range(5)
"""The order of the rows about one step."""


class StoryTimeline:
    def __init__(
        self,
        session: Session,
        run: RecordedRun,
        quotes: Sequence[Quote],
        fates: Sequence[f.Fate],
        final_waits: Sequence[Reason],
    ) -> None:
        self._session = session
        self._run = run
        self._quotes = quotes
        self._fates = fates
        self._final_waits = final_waits
        self._first_quotes = {each.step: each for each in reversed(quotes)}
        self._released = defaultdict[int, list[Envelope]](list)  # by the step of their repair
        for end in (each for fate in fates for each in _list_repairs(fate)):
            self._released[end.recorded.number] += map(read_envelope, end.released)
        self._entries: dict[tuple[int, int], list[Row]] = {}
        self._required: set[int] = set()  # the steps whose reasons are quoted in any case
        self.quoted: set[Reason] = set()  # the waits and the reasons that have a row

    def list_rows(self, losses: Sequence[Loss], needed: Collection[int] = ()) -> Slices[list[Row]]:
        """Return the rows, in the order of the run. If a failure has `needed` faults, given by
        their steps, all of them are shown, and only they are followed up.
        """
        fates, gap = self._choose_fates(needed)
        followed = [fate for fate in fates if fate.fault.step.number in needed or not needed]
        for fate in fates:
            self._add_fault(fate)
        for fate in followed:
            self._add_aftermath(fate)
        for fate in followed:
            self._add_result(fate)
        ends = {each.step for fate in fates for each in _list_repairs(fate)}
        for step in self._run.steps:
            is_repair = isinstance(step.action, Heal | Recover) and step.number not in gap
            if is_repair or step.number in ends:
                yield from self._add_repair(step)
        for loss in losses:
            self._add_loss(loss)
        first_fault = min((fate.fault.step.number for fate in self._fates), default=0)
        self._add_reasons(first_fault)
        if self._fates:
            yield from self._add_turning_points(first_fault)
        rows = [row for _, rows in sorted(self._entries.items(), key=itemgetter(0)) for row in rows]
        heading = "What happened, and why:" if self._quotes else "What happened:"
        return [make_heading(heading), *rows] if rows else []

    def sum_up(self, fate: f.Fate) -> str:
        """Return the first line that follows from a fault, or else that of the fault itself."""
        repairs = [self._describe_repair(each.recorded) for each in _list_repairs(fate)]
        rows = [*self._list_aftermath(fate), *repairs, self._describe_fault(fate)]
        return plain_text(rows[0].text[1:])  # without the margin

    def _add(self, step: int, place: int, *rows: Row) -> None:
        """Several faults may lead to the same row."""
        entries = self._entries.setdefault((step, place), [])
        entries += [row for row in rows if row not in entries]

    def _choose_fates(self, needed: Collection[int]) -> tuple[Sequence[f.Fate], range]:
        """Return the faults to show, and the steps over which a row only counts the others."""
        inner = (fate.fault.step.number for fate in self._fates[EDGE_FAULTS:-EDGE_FAULTS])
        omitted = {step for step in inner if step not in needed}
        if len(omitted) < 2:  # the count would take the place of a single fault
            return self._fates, range(0)
        text = f"… {len(omitted):,} more faults, up to event {max(omitted)}"
        self._add(min(omitted), EVENT, cite(min(omitted), (text, "dim")))
        shown = [fate for fate in self._fates if fate.fault.step.number not in omitted]
        return shown, range(min(omitted), self._fates[-EDGE_FAULTS].fault.step.number)

    def _add_fault(self, fate: f.Fate) -> None:
        """A crash in the middle of an event is placed at that event, whenever it was ordered."""
        step = turning_points.find_onset(self._run, fate.fault).number
        self._add(step, EVENT, self._describe_fault(fate))

    def _add_aftermath(self, fate: f.Fate) -> None:
        step = turning_points.find_onset(self._run, fate.fault).number
        is_whole = self._run.last.step == self._session.state.step
        for row in self._list_aftermath(fate):
            if row.step or is_whole:  # else "still down" may no longer be true
                self._add(row.step or step, AFTERMATH, row)
        for finding in fate.findings:
            after = describe_aftermath(fate, finding)
            if after and after.opening and after.step in self._first_quotes:
                self.quoted.add(self._first_quotes[after.step].reason)
                self._required.add(after.step)

    def _add_result(self, fate: f.Fate) -> None:
        """Say how the node that a fault has hit comes to its result, if possible in its words."""
        if not (found := turning_points.find_result(self._run, fate.fault)):
            return
        pid, (step, text, _) = found
        assert step is not None
        own = (each.reason for each in self._quotes if (each.step, each.reason.pid) == (step, pid))
        reason = next(own, None)
        if reason and reason not in self.quoted:
            self.quoted.add(reason)
            self._add(step, REASON, cite(step, str(reason)))
        elif not reason and (step, AFTERMATH) not in self._entries:
            self._add(step, REASON, cite(step, text))

    def _describe_fault(self, fate: f.Fate) -> Row:
        step = fate.fault.step
        if isinstance(step.action, Recover):
            return self._describe_repair(step)
        if (onset := turning_points.find_onset(self._run, fate.fault)).number > step.number:
            text = describe_step(step), "warn"
            return cite(onset.number, text, f", as set at event {step.number}")._replace(
                also=(step.number,)
            )
        setting = _describe_setting(fate)
        if not setting and fate is self._fates[0] and self._is_finished_before(step):
            setting = ", when every request so far has its answer"
        return cite(step.number, (describe_faults([fate.fault]), "warn"), setting)

    def _is_finished_before(self, step: RecordedStep) -> bool:
        """Check whether a crash or a partition comes after all answers and all goals."""
        if not (isinstance(step.action, Crash | Cut) and step.before.requests):
            return False
        state = self._session.history.at(step.number - 1)  # a recorded step's states check no goals
        is_answered = all(each.reply is not None for each in state.requests)
        return is_answered and self._session.reached(state)

    def _list_aftermath(self, fate: f.Fate) -> Iterator[Row]:
        for finding in fate.findings:
            if after := describe_aftermath(fate, finding):
                quote = self._first_quotes.get(after.step or 0) if after.opening else None
                text = str(quote.reason) if quote else after.text
                yield cite(after.step, (after.opening, "dim"), text)

    def _add_repair(self, step: RecordedStep) -> Slices[None]:
        """Add a repair, and before it the waits that end with it, but not without it."""
        self._add(step.number, EVENT, self._describe_repair(step))
        self._required.add(step.number)
        before = step.before.world
        if not any(find_wait(before, pid) for pid in before.rules.pids):
            return
        forecast = yield from look_ahead(self._session, self._session.history.at(step.number - 1))
        final = {(each.pid, each.kind): each for each in list_final_waits(forecast)}
        present = list_lasting_waits(forecast)
        # A tally that would still grow says less than the one at which the node would stop.
        final_tallies = [final.get((each.pid, each.kind), each) for each in present]
        unended = {(each.pid, each.kind) for each in self._final_waits}
        ended = (each for each in final_tallies if (each.pid, each.kind) not in unended)
        waits = [each for each in ended if each not in self.quoted]
        self.quoted.update(waits)
        opening = "meanwhile, " if set(waits) <= set(present) else "had this lasted, in the end "
        for row in describe_waits(waits, opening):  # it leads to the state before the repair
            self._add(step.number, BEFORE, row._replace(step=step.number - 1))

    def _describe_repair(self, step: RecordedStep) -> Row:
        details = _describe_memory(step) + _describe_release(step, self._released[step.number])
        tag = "warn" if isinstance(step.action, Recover) and step.action.amnesia else "good"
        return cite(step.number, (describe_step(step), tag), details)

    def _add_loss(self, loss: Loss) -> None:
        self._required.update(step.number for step in (loss.given_up, loss.end) if step)
        if loss.end:
            text = f"{name_request(loss.request)} is lost: {loss.describe_end()}"
            self._add(loss.end.number, RESULT, cite(loss.end.number, (text, "bad")))

    def _add_reasons(self, first_fault: int) -> None:
        """The last reason before the faults says how far the protocol had come."""
        earlier = [each for each in self._quotes if each.step < first_fault]
        later = self._quotes[len(earlier) :]
        chosen = choose_quotes(later, self._required, MAX_QUOTES)
        last = next((each for each in reversed(earlier) if each.is_significant), None)
        if last and len(chosen) < MAX_QUOTES:
            chosen.append(next(each for each in earlier if each.step == last.step))
        for step, reason in chosen:
            if reason not in self.quoted:
                self.quoted.add(reason)
                self._add(step.number, REASON, cite(step.number, str(reason)))

    def _add_turning_points(self, first_fault: int) -> Slices[None]:
        steps = self._run.steps
        timeouts = turning_points.list_timeouts(
            steps, first_fault, {each.reason.pid for each in self._quotes}
        )
        shown = {step for step, _ in self._entries}
        for step, text, _ in timeouts:
            if step and step not in shown:
                self._add(step, REASON, cite(step, text))
        for step, text, _ in (yield from turning_points.find_new_leader(steps, first_fault)):
            if step and step not in self._first_quotes:
                self._add(step, RESULT, cite(step, text))


def _list_repairs(fate: f.Fate) -> list[f.Repaired]:
    return [each for each in fate.findings if isinstance(each, f.Repaired)]


def _describe_setting(fate: f.Fate) -> str:
    """Say what a crash interrupts, or that a loss lasts."""
    if fate.findings and isinstance(lost := fate.findings[0], f.NotReceived):
        return f", and no equal {name_kinds([lost.envelope])} has reached {lost.envelope.dst}"
    step = fate.fault.step
    if isinstance(step.action, Crash) and fate.fault.kind != "crash point":
        wait = find_wait(step.before.world, step.action.pid)
        return f" while it {wait.text}" if wait else ""
    return ""


def _describe_memory(step: RecordedStep) -> str:
    if not isinstance(step.action, Recover) or step.action.amnesia:
        return ""
    node = step.after.world.nodes[step.action.pid]
    if node._is_program:
        return ""
    fields = [*variables(node, hidden=True)]
    stable = [*dict.fromkeys(name_field(name) for name, _, is_stable in fields if is_stable)]
    if not stable:
        return " in its initial state: it keeps nothing on disk"
    if all(is_stable for _, _, is_stable in fields):
        return " with all its state, which is on disk"
    listed = f" ({', '.join(stable)})" if len(stable) <= MAX_FIELDS else ""
    return f" with only its disk{listed}"


def _describe_release(step: RecordedStep, envelopes: Sequence[Envelope]) -> str:
    """Name the messages that had waited for a repair, and that have changed a node since."""
    links = {(each.envelope.src, each.envelope.dst) for each in step.before.flights.values()}
    if isinstance(step.action, Heal) and links.isdisjoint(step.before.world.cuts):
        return "; no message was waiting for that"
    if not envelopes:
        return ""
    verb = "reach" if count_kinds(envelopes) > 1 else "reaches"
    receivers = name_nodes(each.dst for each in envelopes)
    return f"; the delayed {name_kinds(envelopes)} then {verb} {receivers}"
