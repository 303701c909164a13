"""Tries a forgery on its receiver, in a copy of the state, and says what it would do."""

from typing import Any, Literal, NamedTuple

from playground.attacks.forger import Forger, to_tree
from playground.attacks.lookahead import find_turn
from playground.attacks.rows import RECEIVERS, Draft
from playground.attacks.samples import strip
from playground.core.errors import MissingKey
from playground.notation.property_names import quote_title
from playground.session.schedule import LASTING_OBSTACLES, why_not_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.text.elision import elide_line
from playground.text.english import add_full_stop, format_count
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, line_width, make_visible, wrap
from playground.values import replace
from playground.views.effect import TriedStep, describe_trial, try_delivery

WRAPPING_SLACK = 16
"""The columns that wrapping a sentence may leave unused."""

MIN_EFFECT_COLUMNS = 36
"""The fewest columns in which an attack's effect is worth stating beside what follows from it."""

MAX_COMPARED_FLIGHTS = 240
"""How many of the latest messages in flight a forgery is compared with, to notice a duplicate."""

Outcome = tuple[Any, ...]
"""The receiver's new state, messages and outputs after a delivery."""

NO_OUTCOME: Outcome = ()

WAYS_ON = {
    "": "in a live run",
    "enter": "if you go on with enter",
    "run": "if you deliver it, then run",
}


class Harmless(NamedTuple):
    """What a live run shows after an attack that takes effect, but leads to no violation.

    events       the length of that run, or None if it has settled
    missed       the label of a goal that only the run without the attack reaches, or ""
    is_absorbed  each node's last output is the same as in that run
    is_undone    all nodes end in the same state as in that run
    tolerated    the sender, if the model allows it to be Byzantine, or ""

    An attack whose delivery has an output is neither absorbed nor undone.
    """

    events: int | None
    missed: str = ""
    is_absorbed: bool = False
    is_undone: bool = False
    tolerated: str = ""


class Attack(NamedTuple):
    """A forgery, and the trial of its delivery.

    trial            None if the attacker can't send the message
    obstacle         why it can't be sent or can't arrive, or ""
    lacks_key        whether it is impossible, or rejected, because the attacker lacks a key
    waits            whether other events come before its delivery, as on a FIFO link
    is_duplicate     whether an equal message is in flight
    varies_selected  whether it was made from the selected message
    violates_later   the label of a property that is then violated, if one is known
    only_by          how the user must go on for that, if it matters
    """

    name: str
    draft: Draft
    trial: TriedStep | None = None
    obstacle: str = ""
    lacks_key: bool = False
    waits: bool = False
    is_duplicate: bool = False
    varies_selected: bool = False
    violates_later: str = ""
    only_by: Literal["", "enter", "run"] = ""
    harmless: Harmless | None = None

    @property
    def outcome(self) -> Outcome:
        return find_outcome(self.trial) if self.trial else NO_OUTCOME

    @property
    def violates_property(self) -> bool:
        return bool(self.trial and self.trial.record and self.trial.record.alarms)

    @property
    def defence(self) -> str:
        """Why the attack does not reach its receiver's handler, or ""."""
        if self.lacks_key and self.trial and self.trial.record:
            return f"{self.trial.pid} would reject it: you lack {self.trial.record.src}'s key."
        return self.obstacle


def find_outcome(trial: TriedStep) -> Outcome:
    record = trial.record
    if record is None or not (record.changes or record.sent or record.outputs):
        return NO_OUTCOME
    sent = tuple(strip(flight.envelope) for flight in record.sent)
    return trial.after.world.nodes[trial.pid], sent, record.outputs


def try_attack(forger: Forger, name: str, draft: Draft) -> Attack:
    """Try a draft on its first receiver."""
    try:
        state, keys = forger.send(draft)
    except BadInput as error:
        if isinstance(cause := error.__cause__, MissingKey):
            return Attack(name, draft, None, add_full_stop(cause.reason), lacks_key=True)
        return Attack(name, draft, None, add_full_stop(error.sentence))
    if not keys:
        return Attack(name, draft, None, "The network would lose it.")
    trial = try_in_turn(forger.session, state, keys[0])
    e = state.flights[keys[0]].envelope
    others = (f for f in state.in_flight()[-MAX_COMPARED_FLIGHTS:] if f.key != keys[0])
    return Attack(
        name,
        draft,
        trial,
        trial.obstacle,
        lacks_key=bool(trial.record and trial.record.rejected and not e.genuine),
        waits=trial.before is not state,
        is_duplicate=any(strip(flight.envelope) == strip(e) for flight in others),
    )


def try_in_turn(session: Session, state: State, key: int) -> TriedStep:
    """Try to deliver a message: at once if it can arrive, or else when a live run gets to it."""
    flight = state.flights[key]
    why = why_not_deliverable(state, flight)
    if why is None or why.kind in LASTING_OBSTACLES:
        return try_delivery(session, state, key)
    if session.protocol.no_preview(state.world, flight.envelope):  # nor may a program run on
        return try_delivery(session, state, key)
    if turn := find_turn(session, state, key):
        return try_delivery(session, turn, key)
    obstacle = "It would wait long for its turn, so its effect is not known."
    return TriedStep(flight.envelope.dst, state, state, obstacle=obstacle)


def describe_attack(forger: Forger, attack: Attack, columns: int) -> Line:
    """Say within `columns` what an attack would do, or why it is impossible."""
    trial = attack.trial
    if attack.defence or trial is None or trial.record is None:
        tag = "dim" if attack.obstacle else "refusal"
        return elide_line(line((make_visible(attack.defence), tag)), columns)
    caption = attack.violates_later
    if attack.waits:
        caption = caption or next((each.caption for each in trial.record.alarms), "")
    if caption:
        trial = replace(trial, record=replace(trial.record, broken=()))
    sequel = (
        _describe_violation(caption, attack, columns)
        if caption
        else _describe_harmless(forger, attack)
    )
    room = columns - line_width(sequel) - 1
    if sequel and room >= MIN_EFFECT_COLUMNS:
        return line(*_describe_delivery(forger, trial, attack.waits, room), " ", *sequel)
    return sequel if caption else _describe_delivery(forger, trial, attack.waits, columns)


def _describe_delivery(forger: Forger, trial: TriedStep, waits: bool, columns: int) -> Line:
    opening = line(("In its turn, ", "dim")) if waits else ()
    return opening + describe_trial(trial, columns - line_width(opening), is_introduced=waits)


def _describe_violation(caption: str, attack: Attack, columns: int) -> Line:
    title = make_visible(quote_title(caption))
    full = line((f"✗ Later violates {title} {WAYS_ON[attack.only_by]}.", "bad"))
    brief = f"✗ May later violate {title}." if attack.only_by else f"✗ Later violates {title}."
    return full if line_width(full) <= columns else elide_line(line((brief, "bad")), columns)


def _describe_harmless(forger: Forger, attack: Attack) -> Line:
    """Say why an attack that takes effect does no harm, as far as a live run has shown that."""
    harmless = attack.harmless
    if harmless is None:
        return ()
    tolerance = f"the protocol tolerates {harmless.tolerated} as a traitor"
    if harmless.tolerated not in forger.world.corrupt:
        tolerance += f", but {harmless.tolerated} is not marked as one"
    if harmless.events is not None:
        sentence = f"A live run violates nothing within {format_count(harmless.events, 'event')}."
    elif harmless.missed:
        sentence = f"A live run then settles without reaching {quote_title(harmless.missed)}."
    elif harmless.is_absorbed and harmless.tolerated:
        sentence = f"It is absorbed: {tolerance}."
    elif harmless.tolerated:
        sentence = f"No violation follows: {tolerance}."
    elif harmless.is_undone:
        sentence = "That does not last: in a live run, the nodes end as without it."
    elif harmless.is_absorbed:
        sentence = "A live run absorbs it: the final outputs stay the same."
    else:
        sentence = "A live run then settles without a violation."
    return line((make_visible(sentence), "dim"))


def describe_draft(
    forger: Forger, draft: Draft, columns: int, rows: int, known: Attack | None = None
) -> tuple[list[Line], str]:
    """Say within `rows` what a draft's receivers would do, and whether it breaks an assumption.

    If it is the draft of the `known` attack, also say what follows from it.
    """
    _, dsts = forger.endpoints(draft)
    if known and known.draft == draft and len(dsts) == 1:
        tried = [known]
    else:
        tried = [try_attack(forger, "", draft.put(RECEIVERS, to_tree((dst,)))) for dst in dsts]
    tried.sort(key=lambda attack: attack.violates_property, reverse=True)
    first = tried[0]
    is_outside = first.trial and len(first.trial.before.outside) > len(forger.state.outside)
    remark = "forging breaks an assumption" if is_outside else ""
    if len(tried) > 1:
        return _describe_one_per_row(forger, tried, columns, rows), remark
    sentence = describe_attack(forger, first, columns * rows - WRAPPING_SLACK)
    return wrap(sentence, columns)[:rows], remark


def _describe_one_per_row(
    forger: Forger, attacks: list[Attack], columns: int, rows: int
) -> list[Line]:
    more = f" (+{len(attacks) - rows} more)" if len(attacks) > rows else ""
    *others, last = attacks[:rows]
    last_line = line(*describe_attack(forger, last, columns - len(more)), (more, "dim"))
    return [*(describe_attack(forger, attack, columns) for attack in others), last_line]
