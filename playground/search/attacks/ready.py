"""Ready-made attacks: variants of real messages, tried on their receivers and ranked by effect.

Most messages that an attacker could write are ignored by their receiver. So instead of reasoning
about the protocol, the search tries many and keeps those that work:

1. Make variants of the selected message, and of a sample of every kind of message (`variants`).
2. Deliver each in a copy of the state (`trials`). Its *outcome* is the receiver's new state,
   messages and outputs. It is *effective* if it has one, and not that of the selected message.
3. Rank the effective ones (`_Rank`), and offer the best that differ from each other.
4. Add a few that show what the protocol defends against: *ignored* ones, which can be sent but are
   not effective, and *impossible* ones, whose `obstacle` says why they cannot be sent.

Every attack on offer has been tried, so what the sheet says about it is what would happen. The
number of trials is bounded, and falls with their cost, so the list is not exhaustive.

A `Draft` is a forged message under construction, and a *variant* is a draft with a name. `like` is
the selected message, and `forger.flight` is set if that is edited instead of imitated. *Declared*
variants and *listed* messages come from the protocol's file; *derived* variants are computed. A
function that returns `Slices` is a generator that pauses for the screen.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain, islice, tee
from typing import NamedTuple

from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.protocol import Pid
from playground.protocol.roles import stack
from playground.search.attacks.forger import Forger, is_invented
from playground.search.attacks.rows import Draft
from playground.search.attacks.samples import strip
from playground.search.attacks.trials import (
    NO_OUTCOME,
    Attack,
    Outcome,
    find_outcome,
    try_attack,
)
from playground.search.attacks.variants import (
    Variant,
    declare_variants,
    derive_variants,
    interleave,
    readdress,
)
from playground.session.long_run import Slices
from playground.session.state import State
from playground.text.errors import BadInput
from playground.values import replace
from playground.views.effect import TriedStep, try_delivery
from playground.views.event_text import event_text, is_refusal

MAX_TRIALS = 240
MIN_TRIALS = 30
"""The number of forgeries to try in a small run, and in the largest."""

SMALL_RUN_ROLES = 16
SMALL_RUN_LENGTH = 400
"""The nodes and layers, and the steps and messages in flight, that each add 1 to the estimated cost
of a trial (see `_count_trials`).
"""

SELECTED_SHARE = 0.25
"""The part of the trials for derived variants of the selected message. Other kinds get the rest."""

MAX_LINKS = 6
"""The number of links on which to try each kind of message."""

MAX_ATTACKS = 12
MAX_OF_SELECTED_KIND = 8
MAX_PER_KIND = 2
"""The number of effective attacks to offer: in all, of the selected kind, and of any other."""

WANTED_POSSIBLE = 3
"""If fewer attacks than this are effective, ignored ones make up the difference."""

MAX_IMPOSSIBLE = 3
"""The number of impossible attacks to offer."""

MAX_COMPARED_FLIGHTS = 240
"""How many of the latest messages in flight a forgery is compared with, to notice a duplicate."""


class _Rank(NamedTuple):
    """How telling an effective attack is. Greater is better, and an earlier field decides.

    is_declared  the protocol itself defines and names this attack
    effects      how many of these it causes: a change of state, and a message
    """

    violates_property: bool
    is_from_traitor: bool
    has_no_caveat: bool
    varies_selected: bool
    is_declared: bool
    is_not_refused: bool
    causes_output: bool
    effects: int
    has_invented_value: bool


def search_attacks(forger: Forger, like: Envelope | None) -> Slices[list[Attack]]:
    """Find attacks, the most telling first, and after them some that are impossible.

    They are variants of the selected message `like` and, unless that is being edited, of a message
    of each kind. The list begins with one of the kind and on the link of `like`. A program gets
    none, since its deliveries can't be tried.
    """
    if is_program(forger.session.protocol.name):
        return []
    search = _AttackSearch(forger)
    if like is not None:
        yield from search.try_selected(like)
    yield from search.try_all_kinds()
    return search.choose_offers(like)


class _AttackSearch:
    """Tries forgeries in one state, and then chooses those to offer."""

    def __init__(self, forger: Forger) -> None:
        self._forger = forger
        self._trials = _count_trials(forger.state)
        self._usual_outcomes: set[Outcome] = {NO_OUTCOME}  # those that need no attack
        self._declared_names = set[str]()
        self._of_selected = list[Attack]()
        self._selected_drafts = set[Draft]()
        self._of_all_kinds = list[Attack]()

    @property
    def _tried(self) -> list[Attack]:
        return self._of_selected + self._of_all_kinds

    def _is_effective(self, attack: Attack) -> bool:
        return attack.outcome not in self._usual_outcomes

    def try_selected(self, like: Envelope) -> Slices[None]:
        """Try the selected message with other contents and, unless it is edited, on other links."""
        forger = self._forger
        draft = Draft.of(like)
        keys = [key for key, flight in forger.state.flights.items() if flight.envelope == like]
        if keys:
            honest = try_delivery(forger.session, forger.state, keys[0])
            self._usual_outcomes.add(find_outcome(honest))
        declared = dict(declare_variants(forger, draft))
        self._declared_names.update(declared)
        derived = islice(derive_variants(forger, draft), int(self._trials * SELECTED_SHARE))
        variants = chain(declared.items(), derived)
        changed = ((name, other) for name, other in variants if _differs(forger, other, like))
        readdressed = () if forger.flight else readdress(forger, draft)
        self._of_selected = yield from _try_all(forger, chain(changed, readdressed))
        self._selected_drafts = {attack.draft for attack in self._of_selected}

    def try_all_kinds(self) -> Slices[None]:
        """Spend the remaining trials on samples of each kind. If a round is over and none is
        effective, try the same in the next round.
        """
        forger = self._forger
        bases = () if forger.flight else _find_bases(forger)
        variants = interleave([self._vary(base) for base in bases])
        now, again = tee(islice(variants, self._trials - len(self._of_selected)))
        self._of_all_kinds = yield from _try_all(forger, now)
        is_round_over = forger.world.rules.model.timing == "rounds" and not forger.state.flights
        if is_round_over and not any(map(self._is_effective, self._tried)):
            later = ((f"Next round: {name}", replace(d, next_round=True)) for name, d in again)
            attacks = yield from _try_all(forger, later)
            self._of_all_kinds = [attack for attack in attacks if attack.trial]

    def _vary(self, base: Envelope) -> Iterator[Variant]:
        """Yield the protocol's own attacks on a message, then the message and its variants."""
        forger = self._forger
        with suppress(BadInput):
            draft = Draft.of(base)
            for name, variant in declare_variants(forger, draft):
                self._declared_names.add(name)
                yield name, variant
            derived = (variant for _, variant in derive_variants(forger, draft))
            yield from _name_by_content(forger, base, chain([draft], derived))

    def choose_offers(self, like: Envelope | None) -> list[Attack]:
        """Return the best effective attacks, then a few ignored and a few impossible ones."""
        effective = sorted(filter(self._is_effective, self._tried), key=self._rank, reverse=True)
        best = _pick_distinct(effective, self._selected_drafts)
        ignored = [a for a in self._of_selected if not (self._is_effective(a) or a.obstacle)]
        # The obstacles of other messages are of interest only if no attack is effective.
        impossible = _pick_impossible(self._of_selected if best else self._tried, best)
        room_for_ignored = max(WANTED_POSSIBLE - len(best), 0)
        offered = [*best, *ignored[:room_for_ignored], *impossible]
        if like is None or not offered:
            return offered
        first = _pick_on_selected_link(
            self._forger, like, chain(best, effective, ignored, self._of_selected)
        )
        return [first, *(attack for attack in offered if attack.draft != first.draft)]

    def _rank(self, attack: Attack) -> _Rank:
        assert attack.trial and attack.trial.step
        step = attack.trial.step
        rows = self._forger.rows.of_fields(attack.draft)
        return _Rank(
            violates_property=bool(step.broken),
            is_from_traitor=step.src in self._forger.world.corrupt,
            has_no_caveat=not attack.trial.caveat,
            varies_selected=attack.draft in self._selected_drafts,
            is_declared=attack.name in self._declared_names,
            is_not_refused=not any(is_refusal(flight.envelope.message) for flight in step.sent),
            causes_output=bool(step.told),
            effects=sum(1 for effect in (step.changes, step.sent) if effect),
            has_invented_value=any(is_invented(row.tree) and not row.is_key for row in rows),
        )


def _count_trials(state: State) -> int:
    """Return the number of forgeries to try. Above a cost of 1, it falls so that the wait stays
    about the same.

        roles  length  cost  trials
        8      100     0.5   240
        16     400     2     120
        32     400     5     48
    """
    roles = sum(1 for node in state.world.nodes.values() for _ in stack(node))
    length = len(state.flights) + state.step
    cost = (roles / SMALL_RUN_ROLES) ** 2 + length / SMALL_RUN_LENGTH
    return max(int(MAX_TRIALS / max(cost, 1)), MIN_TRIALS)


# ---- what to try


def _find_bases(forger: Forger) -> Iterator[Envelope]:
    """Yield messages of each kind on several links, from the traitors if there are any."""
    world = forger.world
    traitors = [pid for pid in world.rules.pids if pid in world.corrupt]
    listed = [e for e in forger.listed if e.src in traitors or not traitors]
    by_kind = []
    for name, samples in forger.samples.items():
        real = samples or _make_examples(forger, name)
        listed_of_kind = [e for e in listed if type(e.message).__name__ == name][:MAX_LINKS]
        by_kind.append(iter(_pick_per_link(forger, real, listed_of_kind, traitors)))
    return interleave(by_kind)


def _make_examples(forger: Forger, name: str) -> list[Envelope]:
    """Return a message of a kind that no node has sent, to each node that handles it."""
    try:
        draft = forger.start(name)
        src, _ = forger.endpoints(draft)
        return [Envelope(src, dst, forger.build(draft)) for dst in forger.receivers_of(draft.kind)]
    except BadInput:
        return []


def _pick_per_link(
    forger: Forger, real: list[Envelope], listed: list[Envelope], traitors: Sequence[Pid]
) -> list[Envelope]:
    """Return one real and one listed message for each link on which it can reach a correct node,
    up to MAX_LINKS in all. If there are traitors, the first takes the place of any other sender.
    """
    world = forger.world
    traitors_first = sorted(real, key=lambda e: e.src not in traitors)
    picked: dict[tuple[Pid, Pid, bool], Envelope] = {}  # by link, and by whether it is listed
    for e in traitors_first + listed:
        if traitors and e.src not in traitors:
            e = replace(e, src=traitors[0])
        is_link_open = (e.src, e.dst) not in world.cuts and not world.rules.accesses(e)
        if is_link_open and e.dst not in (e.src, *world.down, *traitors):
            picked.setdefault((e.src, e.dst, e in listed), e)
    return list(picked.values())[:MAX_LINKS]


def _name_by_content(forger: Forger, base: Envelope, drafts: Iterable[Draft]) -> Iterator[Variant]:
    for variant in drafts:
        with suppress(BadInput):
            message = forger.build(variant)
            verb = "Replay" if replace(base, message=message) in forger.recent else "Fake"
            yield f"{verb} {event_text(message)}", variant


def _differs(forger: Forger, draft: Draft, original: Envelope) -> bool:
    """Check whether a draft is valid and another message. A repeated member changes no set."""
    try:
        return forger.build(draft) != original.message
    except BadInput:
        return False


def _try_all(forger: Forger, variants: Iterable[Variant]) -> Slices[list[Attack]]:
    """Try each variant once, and leave out those that only duplicate a message in flight."""
    tried: dict[Draft, Attack] = {}
    for name, draft in variants:
        if draft not in tried:
            tried[draft] = try_attack(forger, name, draft)
            yield len(tried)
    return [each for each in tried.values() if not (each.trial and _is_duplicate(each.trial))]


def _is_duplicate(trial: TriedStep) -> bool:
    *earlier, forged = trial.before.in_flight()[-MAX_COMPARED_FLIGHTS:]
    return any(strip(flight.envelope) == strip(forged.envelope) for flight in earlier)


# ---- what to offer


def _pick_distinct(attacks: Iterable[Attack], selected: set[Draft]) -> list[Attack]:
    """Return the first attacks that differ in name and outcome, and few of each kind."""
    found: list[Attack] = []
    for attack in attacks:
        same_kind = [each for each in found if each.draft.kind is attack.draft.kind]
        if len(found) < MAX_ATTACKS and _adds_variety(attack, same_kind, selected):
            found.append(attack)
    return found


def _adds_variety(attack: Attack, same_kind: list[Attack], selected: set[Draft]) -> bool:
    """Check whether an attack is worth offering beside the chosen ones of its kind."""
    if any(each.name == attack.name or each.outcome == attack.outcome for each in same_kind):
        return False
    if attack.draft in selected:
        return len(same_kind) < MAX_OF_SELECTED_KIND
    unselected = [each for each in same_kind if each.draft not in selected]
    has_new_fields = all(each.draft.fields != attack.draft.fields for each in same_kind)
    return has_new_fields and len(unselected) < MAX_PER_KIND


def _pick_impossible(attacks: Iterable[Attack], possible: Iterable[Attack]) -> list[Attack]:
    """Return the first attack for each obstacle, unless a possible one has the same name."""
    taken_names = {attack.name for attack in possible}
    by_obstacle: dict[str, Attack] = {}
    for attack in attacks:
        if attack.obstacle and attack.name not in taken_names:
            by_obstacle.setdefault(attack.obstacle, attack)
    return list(by_obstacle.values())[:MAX_IMPOSSIBLE]


def _pick_on_selected_link(forger: Forger, like: Envelope, attacks: Iterable[Attack]) -> Attack:
    """Return the first attack of the kind and on the link of `like`, or else a copy of `like`."""
    real = Draft.of(like)
    for attack in attacks:
        is_on_link = forger.endpoints(attack.draft) == (like.src, [like.dst])
        if is_on_link and attack.draft.kind is real.kind:
            return attack
    return try_attack(forger, "Send it again", real)
