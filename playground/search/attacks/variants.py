"""Named variants of a message, each with one lie in it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any, TypeVar, get_args

from playground.core import Envelope
from playground.protocol import Pid, Signed, ranked
from playground.protocol.attacks import NamedAttack
from playground.protocol.display import describe
from playground.protocol.execution import copy_in_handler, find_handling_layer, layer_at
from playground.search.attacks.forger import INVENTED_VALUES, Forger, number_in, to_tree
from playground.search.attacks.rows import FIRST_FIELD, RECEIVERS, SENDER, Draft, Row, items_of
from playground.text.english import add_article
from playground.text.notation import BracketedItems, Tree

T = TypeVar("T")

Variant = tuple[str, Draft]

MAX_ALTERNATIVES = 2
"""The number of other values to try for one part, and of other nodes to try at each end."""

MAX_ROWS = 24
"""The number of parts to vary. Certificates have hundreds."""


def declare_variants(forger: Forger, draft: Draft) -> Iterator[Variant]:
    """Yield the results of the protocol's own attacks on a message."""
    for each in vars(forger.session.protocol.module).values():
        if isinstance(each, NamedAttack) and issubclass(draft.kind, each.kind):
            src, [dst, *_] = forger.endpoints(draft)
            try:
                message = each.forge(forger.build(draft), copy_in_handler(_receiver(forger, draft)))
                forged = message and Draft.of(Envelope(src, dst, message, path=draft.layer))
            except Exception:  # noqa: BLE001 - it may meet states that its author did not foresee
                continue
            if forged and (forged.kind is draft.kind or not forger.flight):
                yield each.name, forged


def derive_variants(forger: Forger, draft: Draft) -> Iterator[Variant]:
    """Yield variants with one part changed: values before numbers, and each part in turn."""
    digests = {FIRST_FIELD + draft.kind.names().index(n) for n in forger.digests(draft.kind)}
    rows = [row for row in forger.rows.of_fields(draft) if row.place[0] not in digests]
    rows = sorted(rows, key=lambda row: row.depth)[:MAX_ROWS]
    names = [row.name for row in rows]
    rows.sort(key=lambda row: (number_in(row.tree) is not None, row.kind == Pid, row.name == "key"))
    parts = [_vary_part(forger, draft, row, names.count(row.name) > 1) for row in rows]
    yield from interleave(parts)


def readdress(forger: Forger, draft: Draft) -> Iterator[Variant]:
    """Yield the same message from other senders, and to other receivers."""
    src, [dst, *_] = forger.endpoints(draft)
    for pid in [p for p in _peers(forger, src) if p != dst][:MAX_ALTERNATIVES]:
        yield f"Impersonate {pid}", draft.put(SENDER, to_tree(pid))
    others = [pid for pid in forger.receivers_of(draft.kind) if pid not in (src, dst)]
    for pid in others[:MAX_ALTERNATIVES]:
        yield f"Send it to {pid} too", draft.put(RECEIVERS, to_tree((pid,)))


def _vary_part(forger: Forger, draft: Draft, row: Row, ambiguous: bool) -> Iterator[Variant]:
    plain = re.fullmatch(r"(number|node|key|content)( \d+)?", row.name)
    vague = row.within and (ambiguous or plain)
    what = _with_article(row.name) + (f" of {_with_article(row.within)}" if vague else "")
    if row.tree is None:
        yield from _add_item(forger, draft, row)
    elif (number := number_in(row.tree)) is not None:
        field = draft.kind.names()[row.place[0] - FIRST_FIELD]
        own = getattr(_receiver(forger, draft), field, None)  # such as its current term
        known = own if type(own) is int and len(row.place) == 1 else number
        for new in dict.fromkeys([max(number, known) + 1, known, max(number - 1, 0)]):
            verb = "Raise" if new > number else "Lower"
            title = f"{verb} {what} to {new}"
            if ranked in get_args(row.kind) and not vague:
                title = f"Claim {'a later' if new > number else 'an earlier'} {row.name}"
            if new != number:
                yield title, forger.change(draft, row.place, to_tree(new))
    elif row.name != "signed by":
        if row.place == row.item and draft.get((*row.place[:-1], row.place[-1] + 1)) is None:
            yield f"Leave out {what}", forger.change(draft, row.place)
        for tree in _alternatives(forger, row):
            value = forger.rows.convert(tree, row.kind)
            words = describe(value.body if isinstance(value, Signed) else value)
            title = f"Leave out {what}" if value is None else f"Change {what} to {words}"
            if isinstance(value, bool):
                title = f"Set {row.name} to {tree}"
            yield title, forger.change(draft, row.place, tree)


def _alternatives(forger: Forger, row: Row) -> list[Tree]:
    """Return other values for a whole part. Of a compound one, only the parts are varied, unless
    it is optional or signed.
    """
    if row.kind == Pid and row.tree:
        return [to_tree(pid) for pid in _peers(forger, forger.rows.convert(row.tree, Pid))[:1]]
    found = [tree for tree in forger.suggest(row) if tree != row.tree]
    if isinstance(row.tree, BracketedItems):
        spoken = forger.world.spoken
        values = ((tree, forger.rows.convert(tree, row.kind)) for tree in found)
        found = [t for t, v in values if v is None or (isinstance(v, Signed) and v in spoken)]
    elif invented := [tree for tree in found if str(tree) in INVENTED_VALUES]:
        real = [tree for tree in found if tree in forger.seen_in(row) or str(tree) == "-"]
        found = list(dict.fromkeys([invented[0], *real]))
    return found[:MAX_ALTERNATIVES]


def _add_item(forger: Forger, draft: Draft, row: Row) -> Iterator[Variant]:
    """Yield the message with one more item in a list, holding an invented value if it can."""
    grown = forger.grow(draft, row)
    title = f"Add {add_article(row.name)}"
    invented = to_tree(INVENTED_VALUES[0])
    depth = len(row.place)
    parts = [part for part in forger.rows.of_fields(grown) if part.place[:depth] == row.place]
    for part in (p for p in parts if p.tree and not items_of(p.tree) and p.name != "key"):
        if invented in forger.suggest(part):
            yield f"{title} with {invented}", forger.change(grown, part.place, invented)
            break
    yield f"{title} to {_with_article(row.within)}" if row.name == "item" else title, grown


def _receiver(forger: Forger, draft: Draft) -> Any:
    """Return the receiver of a draft, or its layer that would handle the message."""
    node = forger.world.nodes[forger.endpoints(draft)[1][0]]
    with suppress(Exception):  # a protocol may raise anything for a layer that does not exist
        return layer_at(node, draft.layer or find_handling_layer(node, draft.kind) or ()) or node
    return node


def _peers(forger: Forger, pid: Pid) -> list[Pid]:
    """Return the other nodes that have the same role."""
    roles = {node.pid: type(node) for node in forger.session.nodes}
    return [other for other, role in roles.items() if role is roles.get(pid) and other != pid]


def _with_article(name: str) -> str:
    is_noun = len(name) > 2 and not re.search(r"(\d|ed|seen)$", name)
    return f"the {name}" if is_noun else name


def interleave(sources: Sequence[Iterator[T]]) -> Iterator[T]:
    """Yield the first of each source, then the second of each, and so on."""
    sources = list(sources)
    while sources:
        source = sources.pop(0)
        for each in source:
            yield each
            sources.append(source)
            break
