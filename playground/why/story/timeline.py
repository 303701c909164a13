"""The faults of a run and their repairs, with the reasons that nodes state from the first on.

A reason is always quoted if a fault points to its step: where a node went on without the missing
message, met the faulty one, recovered, or gave up the last copy of a request.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from operator import itemgetter

from playground.core import Crash, Cut, Heal, Recover
from playground.protocol.role import variables
from playground.session.long_run import Slices
from playground.session.reasons import Reason, find_wait
from playground.session.session import Session
from playground.text.english import join_words
from playground.text.layer_names import name_field
from playground.why.phrases import describe_faults, describe_move, name_nodes
from playground.why.rows import Row, cite, make_heading
from playground.why.run import Move, RecordedRun
from playground.why.story.losses import Loss
from playground.why.story.outlook import (
    describe_waits,
    list_final_waits,
    list_lasting_waits,
    look_ahead,
)
from playground.why.story.quotes import Quote, choose_quotes
from playground.why.story.requests import name_request
from playground.why.survival import findings as f
from playground.why.survival.run_index import read_envelope
from playground.why.survival.wording import MESSAGE_NOUNS, describe_findings, describe_response

MAX_QUOTES = 7
"""With a fault, its repair and two requests, an answer then has about a dozen lines."""

MAX_FIELDS = 4

BEFORE, EVENT, REASON, RESULT = range(4)
"""The order of the rows about one step."""


class StoryTimeline:
    def __init__(self, session: Session, run: RecordedRun, quotes: Sequence[Quote]) -> None:
        self._session = session
        self._run = run
        self._quotes = quotes
        self._explained = {each.step for each in quotes}
        self._entries: list[tuple[tuple[int, int], Row]] = []
        self._openings: dict[int, str] = {}  # by step, the words before a required reason
        self._waits: set[Reason] = set()  # those that have been quoted

    def tell(self, fates: Sequence[f.Fate], losses: Sequence[Loss]) -> Slices[list[Row]]:
        for fate in fates:
            if not isinstance(fate.fault.move.action, Recover):  # its row is that of a repair
                self._add_fault(fate)
        for move in self._run.moves:
            if isinstance(move.action, Heal | Recover):
                yield from self._add_repair(move, fates)
        for loss in losses:
            self._add_loss(loss)
        self._add_reasons(min(fate.fault.move.step for fate in fates))
        rows = [row for _, row in sorted(self._entries, key=itemgetter(0))]
        return [make_heading("What happened, and why:"), *rows]

    def _add(self, move: Move, place: int, *rows: Row) -> None:
        self._entries += [((move.step, place), row) for row in rows]

    def _add_fault(self, fate: f.Fate) -> None:
        """Add a fault and what became of it, unless a reason says that."""
        move = fate.fault.move
        fault = (describe_faults([fate.fault]), "warn")
        self._add(move, EVENT, cite(move.step, fault, _describe_circumstances(fate)))
        step, opening = _find_reaction(fate)
        if step in self._explained:
            self._openings.setdefault(step, opening)
        elif sentence := describe_findings(fate._replace(findings=(*_list_untold(fate),))):
            self._add(move, EVENT, cite(None, sentence))
        if response := fate.response:
            steps = {each.step for each in (response.timeout, response.takeover) if each}
            if steps.isdisjoint(self._explained):
                self._add(move, EVENT, cite(None, describe_response(response, "this fault")))

    def _add_repair(self, move: Move, fates: Sequence[f.Fate]) -> Slices[None]:
        """Add a repair, and before it the waits that would not have ended without it."""
        forecast = yield from look_ahead(self._session, self._session.history.at(move.step - 1))
        final = {(each.pid, each.kind): each for each in list_final_waits(forecast)}
        present = list_lasting_waits(forecast)
        # A tally that would still grow says less than the one at which the node would be stuck.
        stuck = [final.get((each.pid, each.kind), each) for each in present]
        waits = [each for each in stuck if each not in self._waits]
        self._waits.update(waits)
        opening = "meanwhile, " if set(waits) <= set(present) else "without a repair, "
        for row in describe_waits(waits, opening):  # it leads to the state before the repair
            self._add(move, BEFORE, row._replace(step=move.step - 1))
        details = _describe_memory(move) + _describe_release(move, fates)
        tag = "warn" if isinstance(move.action, Recover) and move.action.amnesia else "good"
        self._add(move, EVENT, cite(move.step, (describe_move(move), tag), details))
        self._openings.setdefault(move.step, "")

    def _add_loss(self, loss: Loss) -> None:
        for move in filter(None, (loss.given_up, loss.end)):
            self._openings.setdefault(move.step, "")
        if loss.end:
            text = f"{name_request(loss.request)} is lost: {loss.describe_end()}"
            self._add(loss.end, RESULT, cite(loss.end.step, (text, "bad")))

    def _add_reasons(self, first_fault: int) -> None:
        """The last reason before the faults says how far the protocol had come."""
        earlier = [each for each in self._quotes if each.step < first_fault]
        later = self._quotes[len(earlier) :]
        chosen = choose_quotes(later, self._openings, MAX_QUOTES)
        if len(chosen) < MAX_QUOTES:
            chosen += islice((each for each in reversed(earlier) if each.is_decisive), 1)
        for move, reason in chosen:
            opening = (self._openings.pop(move.step, ""), "dim")
            self._add(move, REASON, cite(move.step, opening, str(reason)))


def _describe_circumstances(fate: f.Fate) -> str:
    """Say what a crash interrupts, that an outage interrupts nothing, or that a loss lasts."""
    if fate.findings and isinstance(lost := fate.findings[0], f.NotReceived):
        return f", and no other copy has reached {lost.envelope.dst}"
    move = fate.fault.move
    world = move.before.world
    if not isinstance(move.action, Crash | Cut) or fate.fault.kind == "crash point":
        return ""
    if isinstance(move.action, Crash) and (wait := find_wait(world, move.action.pid)):
        return f" while it {wait.text}"
    requests = move.before.requests
    is_idle = not any(find_wait(world, pid) for pid in world.rules.pids)
    if is_idle and requests and all(each.reply is not None for each in requests):
        return ", when every request so far has its answer"
    return ""


def _find_reaction(fate: f.Fate) -> tuple[int, str]:
    """Return the step that shows what became of a fault, or 0, with the words that say so."""
    match fate.findings:
        case (f.OthersAnswered(absent=absent, heard=heard), *_):
            return heard[-1].step, f"without {absent}, "
        case (f.OthersSent(heard=heard), *_):
            return heard[-1].step, "without the lost message, "
        case (f.NodeReaction(move=move), *_):
            return move.step, f"on {MESSAGE_NOUNS[fate.fault.kind]}, "
    return 0, ""


def _list_untold(fate: f.Fate) -> Iterator[f.AnyFinding]:
    """Yield the findings that need a sentence. Other rows have a repair and a lasting loss."""
    for finding in fate.findings:
        is_idle = isinstance(finding, f.StillActive) and not finding.blocked
        if not (is_idle or isinstance(finding, f.Repaired | f.NotReceived)):
            yield finding


def _describe_memory(move: Move) -> str:
    if not isinstance(move.action, Recover) or move.action.amnesia:
        return ""
    fields = variables(move.after.world.nodes[move.action.pid], hidden=True)
    stable = [*dict.fromkeys(name_field(name) for name, _, is_stable in fields if is_stable)]
    if not stable:
        return " in its initial state: it keeps nothing on disk"
    listed = f" ({', '.join(stable)})" if len(stable) <= MAX_FIELDS else ""
    return f" with only its disk{listed}"


def _describe_release(move: Move, fates: Sequence[f.Fate]) -> str:
    """Name the messages that had waited for a repair, and that have changed a node since."""
    ends = (each for fate in fates for each in fate.findings if isinstance(each, f.Repaired))
    arrivals = [arrival for end in ends if end.move is move for arrival in end.released]
    envelopes = [*map(read_envelope, arrivals)]
    if not envelopes:
        return ""
    kinds = [*dict.fromkeys(type(each.message).__name__ for each in envelopes)]
    verb = "reach" if kinds[1:] else "reaches"
    return f"; the delayed {join_words(kinds)} then {verb} {name_nodes(e.dst for e in envelopes)}"
