"""Ready-made attacks: variants of real messages, tried on their receivers and ranked by effect.

Most messages that an attacker could write are ignored by their receiver. So instead of reasoning
about the protocol, the search tries many and keeps those that work:

1. Make variants of the selected message, and of a sample of every kind of message (`variants`).
2. Deliver each in a copy of the state (`trials`). Its outcome is the receiver's new state,
   messages and outputs.
3. Order them by the harm that they do (`order`), and offer the first that differ from each other.
4. Add a few that show what the protocol defends against: those that their receiver ignores or
   rejects, and impossible ones, whose `obstacle` says why they cannot be sent.

Every attack on offer has been tried, so what the sheet says about it is what would happen. The
number of trials is bounded, and falls with their cost, so the list is not exhaustive.

A `Draft` is a forged message under construction, and a *variant* is a draft with a name. `like` is
the selected message, and `forger.flight` is set if that is edited instead of imitated. Declared
variants and listed messages come from the protocol's file; derived variants are computed. A
function that returns `Slices` is a generator that pauses for the screen.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain, islice, tee

from playground.attacks.forger import Forger
from playground.attacks.order import AttackOrder, Harm
from playground.attacks.rows import Draft
from playground.attacks.trials import Attack, Outcome, find_outcome, try_attack, try_in_turn
from playground.attacks.variants import (
    Variant,
    declare_variants,
    derive_variants,
    interleave,
    readdress,
)
from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.protocol import Pid
from playground.protocol.execution import stack
from playground.session.long_run import Slices
from playground.session.state import State
from playground.text.errors import BadInput
from playground.values import replace
from playground.views.event_text import event_text

MAX_TRIALS = 240
MIN_TRIALS = 30
"""The number of forgeries to try in a small run, and in the largest."""

SMALL_RUN_ROLES = 16
SMALL_RUN_LENGTH = 400
"""The nodes and layers, and the steps and messages in flight, that each add 1 to the estimated cost
of a trial (see `_count_trials`).
"""

SHORT_QUEUE = 16
"""The messages in flight on FIFO links that add 1 to that cost, since a forgery waits for them."""

EVENTS_PER_TRIAL = 5
"""The budget for running on after attacks. Like the trials, it falls as events get costly."""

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

MAX_DEFENDED = 3
"""The number of rejected and impossible attacks to offer."""


def search_attacks(
    forger: Forger, like: Envelope | None, is_chosen: bool = False
) -> Slices[list[Attack]]:
    """Find attacks, the most harmful first. The first is impossible only if all are.

    They are variants of the selected message `like` and, unless that is being edited, of a message
    of each kind. If `like` `is_chosen` by the user, the list begins with the most harmful one of
    its kind and on its link. A program gets none, since its deliveries can't be tried.
    """
    if is_program(forger.session.protocol.name):
        return []
    search = _AttackSearch(forger)
    if like is not None:
        yield from search.try_selected(like)
    yield from search.try_all_kinds()
    return (yield from search.choose_offers(like if is_chosen and not forger.flight else None))


class _AttackSearch:
    """Tries forgeries in one state, and then chooses those to offer."""

    def __init__(self, forger: Forger) -> None:
        self._forger = forger
        self._trials = _count_trials(forger.state)
        self._usual_outcomes = set[Outcome]()  # those that need no attack
        self._declared_names = set[str]()
        self._tried = list[Attack]()
        budget = EVENTS_PER_TRIAL * self._trials
        self._order = AttackOrder(forger, budget, self._usual_outcomes, self._declared_names)

    def try_selected(self, like: Envelope) -> Slices[None]:
        """Try the selected message with other contents and, unless it is edited, as it is and on
        other links.
        """
        forger = self._forger
        draft = Draft.of(like)
        keys = [key for key, flight in forger.state.flights.items() if flight.envelope == like]
        if keys:
            honest = try_in_turn(forger.session, forger.state, keys[0])
            self._usual_outcomes.add(find_outcome(honest))
        declared = dict(declare_variants(forger, draft))
        self._declared_names.update(declared)
        derived = islice(derive_variants(forger, draft), int(self._trials * SELECTED_SHARE))
        variants = chain(declared.items(), derived)
        changed = ((name, other) for name, other in variants if _differs(forger, other, like))
        copies = () if forger.flight else (*readdress(forger, draft), ("Send it again", draft))
        attacks = yield from _try_all(forger, chain(changed, copies))
        self._tried += [attack._replace(varies_selected=True) for attack in attacks]

    def try_all_kinds(self) -> Slices[None]:
        """Spend the remaining trials on samples of each kind. If a round is over and none takes
        effect, try the same in the next round.
        """
        forger = self._forger
        bases = () if forger.flight else _find_bases(forger)
        variants = interleave([self._vary(base) for base in bases])
        now, again = tee(islice(variants, max(self._trials - len(self._tried), 0)))
        self._tried += yield from _try_all(forger, now)
        is_round_over = forger.world.rules.model.timing == "rounds" and not forger.state.flights
        if is_round_over and all(self._order.classify(a) > Harm.TAKES_EFFECT for a in self._tried):
            later = ((f"Next round: {name}", replace(d, next_round=True)) for name, d in again)
            attacks = yield from _try_all(forger, later)
            self._tried += [attack for attack in attacks if attack.trial]

    def _vary(self, base: Envelope) -> Iterator[Variant]:
        """Yield the protocol's own attacks on a message, then the message and its variants."""
        forger = self._forger
        with suppress(BadInput):
            draft = Draft.of(base)
            for name, variant in declare_variants(forger, draft):
                self._declared_names.add(name)
                yield name, variant
            derived = derive_variants(forger, draft)
            yield from _name_by_content(forger, base, chain([("", draft)], derived))

    def choose_offers(self, chosen: Envelope | None) -> Slices[list[Attack]]:
        """Return the attacks to offer, in order, but first the best that resembles `chosen`."""
        ordered = yield from self._order.sort(self._tried)
        offers = self._pick_offers(ordered)
        similar = [attack for attack in ordered if chosen and self._resembles(attack, chosen)]
        if not similar or similar[0] is ordered[0]:
            return offers
        first, *_ = yield from self._order.sort(similar)
        return [first, *(attack for attack in offers if attack.draft != first.draft)]

    def _pick_offers(self, ordered: list[Attack]) -> list[Attack]:
        """Return some that take effect, some others if those are few, and some that are stopped."""
        classify = self._order.classify
        best = _pick_distinct(a for a in ordered if classify(a) <= Harm.TAKES_EFFECT)
        futile = _pick_distinct(a for a in ordered if classify(a) in (Harm.REPEATS, Harm.IGNORED))
        possible = [*best, *futile[: max(WANTED_POSSIBLE - len(best), 0)]]
        # The defences against other messages are of interest only if no attack takes effect.
        defended = _pick_defended((a for a in ordered if a.varies_selected or not best), possible)
        picked = {id(attack) for attack in (*ordered[:1], *possible, *defended)}
        return [attack for attack in ordered if id(attack) in picked]

    def _resembles(self, attack: Attack, real: Envelope) -> bool:
        """Check whether an attack can be sent, and has the kind and the link of a message."""
        is_on_link = self._forger.endpoints(attack.draft) == (real.src, [real.dst])
        return bool(attack.trial) and is_on_link and attack.draft.kind is type(real.message)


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
    if state.world.rules.model.fifo:
        cost += len(state.flights) / SHORT_QUEUE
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


def _name_by_content(
    forger: Forger, base: Envelope, variants: Iterable[Variant]
) -> Iterator[Variant]:
    """Name each variant by its message's label, unless that hides how it differs from `base`."""
    for change, draft in variants:
        with suppress(BadInput):
            message = forger.build(draft)
            label = event_text(message)
            verb = "Replay" if replace(base, message=message) in forger.recent else "Fake"
            is_hidden = message != base.message and label == event_text(base.message)
            yield change if change and is_hidden else f"{verb} {label}", draft


def _differs(forger: Forger, draft: Draft, original: Envelope) -> bool:
    """Check whether a draft is valid and another message. A repeated member changes no set."""
    try:
        return forger.build(draft) != original.message
    except BadInput:
        return False


def _try_all(forger: Forger, variants: Iterable[Variant]) -> Slices[list[Attack]]:
    """Try each variant once."""
    tried: dict[Draft, Attack] = {}
    for name, draft in variants:
        if draft not in tried:
            tried[draft] = try_attack(forger, name, draft)
            yield len(tried)
    return list(tried.values())


# ---- what to offer


def _pick_distinct(attacks: Iterable[Attack]) -> list[Attack]:
    """Return the first attacks that differ in name and outcome, and few of each kind."""
    found: list[Attack] = []
    for attack in attacks:
        same_kind = [each for each in found if each.draft.kind is attack.draft.kind]
        if len(found) < MAX_ATTACKS and _adds_variety(attack, same_kind):
            found.append(attack)
    return found


def _adds_variety(attack: Attack, same_kind: list[Attack]) -> bool:
    """Check whether an attack is worth offering beside the chosen ones of its kind."""
    if any(each.name == attack.name or each.outcome == attack.outcome for each in same_kind):
        return False
    if attack.varies_selected:
        return len(same_kind) < MAX_OF_SELECTED_KIND
    unselected = [each for each in same_kind if not each.varies_selected]
    has_new_fields = all(each.draft.fields != attack.draft.fields for each in same_kind)
    return has_new_fields and len(unselected) < MAX_PER_KIND


def _pick_defended(attacks: Iterable[Attack], possible: Iterable[Attack]) -> list[Attack]:
    """Return the first attack that each defence stops, unless another has the same name."""
    taken_names = {attack.name for attack in possible}
    by_defence: dict[str, Attack] = {}
    for attack in attacks:
        if attack.defence and attack.name not in taken_names:
            # One rejection stands for all: they differ only in the names of the nodes.
            by_defence.setdefault(attack.obstacle, attack)
    return list(by_defence.values())[:MAX_DEFENDED]
