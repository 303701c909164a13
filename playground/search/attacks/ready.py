"""Ready-made attacks: variants of real messages, tried on their receivers and ranked by effect."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial
from itertools import chain, islice, tee
from typing import Any, NamedTuple

from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.core.errors import MissingKey
from playground.protocol import Pid
from playground.protocol.roles import stack
from playground.search.attacks.forger import INVENTED_VALUES, Forger, to_tree
from playground.search.attacks.rows import RECEIVERS, Draft
from playground.search.attacks.samples import strip
from playground.search.attacks.variants import (
    Variant,
    declare_variants,
    derive_variants,
    interleave,
    readdress,
)
from playground.session.long_run import Slices
from playground.session.transitions import advance
from playground.text.elision import elide_line
from playground.text.english import add_full_stop
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, make_visible, wrap
from playground.values import replace
from playground.views.effect import TriedStep, describe_trial, try_delivery
from playground.views.trace import last_condition, trace_handlers
from playground.views.view import event_text, is_refusal

MAX_TRIALS = 240
MIN_TRIALS = 30
"""The number of forgeries to try in a small run, and in the largest."""

MAX_LINKS = 6
"""The number of links on which to try each kind of message."""

MAX_ATTACKS = 12
MAX_PER_KIND = 2
MAX_IMPOSSIBLE = 3
"""The number of attacks to offer: in all, per kind other than the selected one, and as grey."""

WRAPPING_SLACK = 16
"""The columns that wrapping a sentence may leave unused."""


class Attack(NamedTuple):
    """A forgery, and the trial of its delivery.

    trial     None if the attacker can't create the message
    obstacle  why the attack is impossible, or ""
    lacks_key whether that is a key which the attacker does not hold
    """

    name: str
    draft: Draft
    trial: TriedStep | None = None
    obstacle: str = ""
    lacks_key: bool = False

    @property
    def outcome(self) -> tuple[Any, ...]:
        """The receiver's new state, messages and outputs; () if the forgery has no effect."""
        return _outcome(self.trial) if self.trial else ()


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
    trial = try_delivery(forger.session, state, keys[0])
    e = state.flights[keys[0]].envelope
    if trial.step and trial.step.rejected and not e.genuine:
        why = f"{e.dst} would reject it: you lack {e.src}'s key."
        return Attack(name, draft, trial, why, lacks_key=True)
    return Attack(name, draft, trial, trial.obstacle)


def describe_attack(forger: Forger, attack: Attack, columns: int) -> Line:
    """Say within `columns` what an attack would do, or why it is impossible."""
    if attack.obstacle or attack.trial is None:
        return elide_line(line((make_visible(attack.obstacle), "dim")), columns)
    return describe_trial(forger.session, attack.trial, columns)


def describe_draft(forger: Forger, draft: Draft, columns: int, rows: int) -> tuple[list[Line], str]:
    """Say within `rows` what a draft's receivers would do, and whether it breaks an assumption."""
    _, dsts = forger.endpoints(draft)
    tried = [try_attack(forger, "", draft.put(RECEIVERS, to_tree((dst,)))) for dst in dsts]
    tried.sort(key=lambda a: not (a.trial and a.trial.step and a.trial.step.broken))
    first = tried[0]
    is_outside = first.trial and len(first.trial.before.outside) > len(forger.state.outside)
    remark = "forging breaks an assumption" if is_outside else ""
    if len(tried) > 1:
        more = f" (+{len(tried) - rows} more)" if len(tried) > rows else ""
        *lines, last = tried[:rows]
        end = line(*describe_attack(forger, last, columns - len(more)), (more, "dim"))
        return [*(describe_attack(forger, attack, columns) for attack in lines), end], remark
    sentence = describe_attack(forger, first, columns * rows - WRAPPING_SLACK)
    if check := find_failed_check(forger, first):
        sentence += line((f" Its check: {make_visible(check)}", "dim"))
    return wrap(sentence, columns)[:rows], remark


def find_failed_check(forger: Forger, attack: Attack) -> str:
    """Return the condition in the receiver's handler that makes it ignore a forgery, or ""."""
    if attack.outcome or attack.obstacle or not (attack.trial and attack.trial.step):
        return ""
    deliver = partial(advance, attack.trial.before, attack.trial.step.done, forger.session.monitor)
    _, calls = trace_handlers(deliver)
    return last_condition(calls[0]) if calls else ""


def search_attacks(forger: Forger, like: Envelope | None) -> Slices[list[Attack]]:
    """Find attacks, the most telling first, and after them some that are impossible.

    They are variants of the selected message `like` and, unless that is being edited, of a message
    of each kind. The list begins with one of the kind and on the link of `like`. A program gets
    none, since its deliveries can't be tried.
    """
    if is_program(forger.session.protocol.name):
        return []
    state = forger.state
    own = list[Attack]()
    named = set[str]()
    roles = sum(1 for node in state.world.nodes.values() for _ in stack(node))
    size = (roles / 16) ** 2 + (len(state.flights) + state.step) / 400  # the cost of a trial
    trials = max(int(MAX_TRIALS / max(size, 1)), MIN_TRIALS)
    usual: set[tuple[Any, ...]] = {()}
    if like is not None:
        draft = Draft.of(like)
        same = (key for key, flight in state.flights.items() if flight.envelope == like)
        usual.update(_outcome(try_delivery(forger.session, state, k)) for k in islice(same, 1))
        declared = dict(declare_variants(forger, draft))
        named.update(declared)
        derived = islice(derive_variants(forger, draft), trials // 4)
        moved = () if forger.flight else readdress(forger, draft)
        changed = (v for v in chain(declared.items(), derived) if _differs(forger, v[1], like))
        own = yield from _try_all(forger, chain(changed, moved))
    bases = () if forger.flight else _find_bases(forger)
    variants = interleave([_fake(forger, e, named) for e in bases])
    fakes, again = tee(islice(variants, trials - len(own)))
    tried = own + (yield from _try_all(forger, fakes))
    is_over = state.world.rules.model.timing == "rounds" and not state.flights
    if is_over and all(attack.outcome in usual for attack in tried):
        later = ((f"Next round: {name}", replace(d, next_round=True)) for name, d in again)
        tried = own + [attack for attack in (yield from _try_all(forger, later)) if attack.trial]
    selected = {attack.draft for attack in own}
    effective = [attack for attack in tried if attack.outcome not in usual]
    effective.sort(key=lambda attack: _rank(forger, attack, selected, named), reverse=True)
    found = _pick_distinct(effective, selected)
    idle = [attack for attack in own if attack.outcome in usual and not attack.obstacle]
    grey: dict[str, Attack] = {}
    for attack in own if found else tried:
        if attack.obstacle and attack.name not in {each.name for each in found}:
            grey.setdefault(attack.obstacle, attack)
    spare = max(MAX_IMPOSSIBLE - len(found), 0)
    offered = [*found, *idle[:spare], *islice(grey.values(), MAX_IMPOSSIBLE)]
    if like is None or not offered:
        return offered
    first = _pick_first(forger, like, chain(found, effective, idle, own))
    return [first, *(attack for attack in offered if attack.draft != first.draft)]


def _pick_first(forger: Forger, like: Envelope, attacks: Iterable[Attack]) -> Attack:
    """Return the first attack of the kind and on the link of `like`, or else a copy of `like`."""
    real = Draft.of(like)
    for attack in attacks:
        is_on_link = forger.endpoints(attack.draft) == (like.src, [like.dst])
        if is_on_link and attack.draft.kind is real.kind:
            return attack
    return try_attack(forger, "Send it again", real)


def _try_all(forger: Forger, variants: Iterable[Variant]) -> Slices[list[Attack]]:
    """Try each variant once, and leave out those that only duplicate a message in flight."""
    tried: dict[Draft, Attack] = {}
    for name, draft in variants:
        if draft not in tried:
            tried[draft] = try_attack(forger, name, draft)
            yield len(tried)
    return [each for each in tried.values() if not (each.trial and _is_duplicate(each.trial))]


def _differs(forger: Forger, draft: Draft, original: Envelope) -> bool:
    """Check whether a draft is valid and another message. A repeated member changes no set."""
    try:
        return forger.build(draft) != original.message
    except BadInput:
        return False


def _is_duplicate(trial: TriedStep) -> bool:
    *_, forged = flights = trial.before.in_flight()[-MAX_TRIALS:]
    return sum(strip(flight.envelope) == strip(forged.envelope) for flight in flights) > 1


def _rank(forger: Forger, attack: Attack, selected: set[Draft], named: set[str]) -> tuple[int, ...]:
    """Return a key that is the greater, the more telling an effective attack is."""
    assert attack.trial and attack.trial.step
    step = attack.trial.step
    rows = forger.rows.of_fields(attack.draft)
    return (
        bool(step.broken),
        step.src in forger.world.corrupt,
        not attack.trial.caveat,
        attack.draft in selected,
        attack.name in named,
        not any(is_refusal(flight.envelope.message) for flight in step.sent),
        bool(step.told),
        bool(step.changes) + bool(step.sent),
        any(str(row.tree) in INVENTED_VALUES and row.name != "key" for row in rows),
    )


def _pick_distinct(attacks: Iterable[Attack], selected: set[Draft]) -> list[Attack]:
    """Return the first attacks that differ in name and outcome, and few of each kind."""
    found: list[Attack] = []
    for attack in attacks:
        alike = [each for each in found if each.draft.kind is attack.draft.kind]
        is_new = all(e.name != attack.name and e.outcome != attack.outcome for e in alike)
        if attack.draft in selected:
            has_room = len(alike) < MAX_ATTACKS * 2 // 3
        else:
            has_room = sum(each.draft not in selected for each in alike) < MAX_PER_KIND
            is_new &= all(each.draft.fields != attack.draft.fields for each in alike)
        if is_new and has_room and len(found) < MAX_ATTACKS:
            found.append(attack)
    return found


def _outcome(trial: TriedStep) -> tuple[Any, ...]:
    step = trial.step
    if step is None or not (step.changes or step.sent or step.told):
        return ()
    sent = tuple(strip(flight.envelope) for flight in step.sent)
    return trial.after.world.nodes[trial.pid], sent, step.told


def _find_bases(forger: Forger) -> Iterator[Envelope]:
    """Yield messages of each kind on several links, from the traitors if there are any."""
    world = forger.world
    traitors = [pid for pid in world.rules.pids if pid in world.corrupt]
    listed = [e for e in forger.listed if e.src in traitors or not traitors]
    by_kind = []
    for name, seen in forger.samples.items():
        if not seen:
            with suppress(BadInput):
                draft = forger.start(name)
                src, _ = forger.endpoints(draft)
                receivers = forger.receivers_of(draft.kind)
                seen = [Envelope(src, dst, forger.build(draft)) for dst in receivers]
        offered = [e for e in listed if type(e.message).__name__ == name][:MAX_LINKS]
        links: dict[tuple[Pid, Pid, bool], Envelope] = {}
        for e in sorted(seen, key=lambda e: e.src not in traitors) + offered:
            e = replace(e, src=traitors[0]) if traitors and e.src not in traitors else e
            is_open = (e.src, e.dst) not in world.cuts and not world.rules.accesses(e)
            if is_open and e.dst not in (e.src, *world.down, *traitors):
                links.setdefault((e.src, e.dst, e in offered), e)
        by_kind.append(islice(links.values(), MAX_LINKS))
    return interleave(by_kind)


def _fake(forger: Forger, base: Envelope, named: set[str]) -> Iterator[Variant]:
    """Yield a message and its variants, named after their content. Add to the `named` attacks."""
    with suppress(BadInput):
        draft = Draft.of(base)
        for name, variant in declare_variants(forger, draft):
            named.add(name)
            yield name, variant
        variants = chain([draft], (variant for _, variant in derive_variants(forger, draft)))
        yield from _name_by_content(forger, base, variants)


def _name_by_content(forger: Forger, base: Envelope, drafts: Iterable[Draft]) -> Iterator[Variant]:
    for variant in drafts:
        with suppress(BadInput):
            message = forger.build(variant)
            verb = "Replay" if replace(base, message=message) in forger.recent else "Fake"
            yield f"{verb} {event_text(message)}", variant
