"""Named variants of a message for an attacker to send, each with one part changed.

A receiver usually checks several fields, so a variant changes one part and leaves the rest valid.
A number is raised or lowered, a node becomes another of its role, a list gains or loses an item,
and any other value becomes an invented one or one from another message. Only the first variants
are tried, so the parts take turns, in the order of `_rank_part`.

A `Draft` is a message as the syntax tree (kind, sender, receivers, fields...). A `DraftRow`
describes one part of it, at any depth: its `tree` is the value, its `kind` the type, and `within`
names the enclosing part. Its `place` is the path of indexes from the root. In a message whose first
field is the ballot (1, p1), that ballot is at (FIRST_FIELD,) and p1 at (FIRST_FIELD, 1). Each list
has one more row, without a tree, for the item that could be added.

The `Forger` suggests values for a row. Its `change` replaces a part, or removes it if given no
value, and updates the signatures and digests that depend on it.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any

from playground.attacks.forger import (
    INVENTED_VALUES,
    Forger,
    is_invented,
    number_in,
    to_tree,
)
from playground.attacks.names import ITEM_NAME
from playground.attacks.rows import (
    CONTENT_NAME,
    FIRST_FIELD,
    KEY_NAME,
    RECEIVERS,
    SENDER,
    Draft,
    DraftRow,
    items_of,
)
from playground.core import Envelope
from playground.notation.syntax_trees import BracketedItems, Tree
from playground.protocol import Pid, Signed, ranked
from playground.protocol.attacks import NamedAttack
from playground.protocol.display import describe
from playground.protocol.execution import copy_in_handler, find_handling_layer, layer_at
from playground.protocol.typed_values import has_mark
from playground.text.english import add_article

Variant = tuple[str, Draft]
"""A title for the user, such as "Claim a later term", and the changed message."""

MAX_ALTERNATIVES = 2
"""The most other values to try for a part that is no number, and other nodes at each end."""

MAX_ROWS = 24
"""The number of parts to vary. Certificates have hundreds."""

_GENERIC_NAME = re.compile(rf"(number|node|{KEY_NAME}|{CONTENT_NAME})( \d+)?")
"""The names, of fields or of types, that need the enclosing part's name to be understood."""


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
            # An edit of a message in flight cannot change its kind.
            if forged and (forged.kind is draft.kind or not forger.flight):
                yield each.name, forged


def derive_variants(forger: Forger, draft: Draft) -> Iterator[Variant]:
    """Yield variants with one part changed: values before numbers, and each part in turn."""
    # Fields that are digests of others are not varied, since `change` recomputes them.
    digest_indexes = {FIRST_FIELD + draft.kind.names().index(n) for n in forger.digests(draft.kind)}
    rows = [row for row in forger.rows.of_fields(draft) if row.place[0] not in digest_indexes]
    rows = sorted(rows, key=lambda row: row.depth)[:MAX_ROWS]  # the outermost parts
    names = [row.name for row in rows]
    rows.sort(key=_rank_part)
    parts = [_vary_part(forger, draft, row, names.count(row.name) > 1) for row in rows]
    yield from interleave(parts)


def _rank_part(row: DraftRow) -> tuple[bool, bool, bool]:
    """Order the parts to vary: other values first, then keys, then nodes, and numbers last."""
    is_number = number_in(row.tree) is not None
    is_node = row.kind == Pid
    return is_number, is_node, row.is_key


def readdress(forger: Forger, draft: Draft) -> Iterator[Variant]:
    """Yield the same message from other senders, and to other receivers."""
    src, [dst, *_] = forger.endpoints(draft)
    for pid in [p for p in _peers(forger, src) if p != dst][:MAX_ALTERNATIVES]:
        yield f"Impersonate {pid}", draft.put(SENDER, to_tree(pid))
    others = [pid for pid in forger.receivers_of(draft.kind) if pid not in (src, dst)]
    for pid in others[:MAX_ALTERNATIVES]:
        yield f"Send it to {pid} too", draft.put(RECEIVERS, to_tree((pid,)))


def _vary_part(
    forger: Forger, draft: Draft, row: DraftRow, is_ambiguous: bool
) -> Iterator[Variant]:
    """Yield the variants of one part. If its name `is_ambiguous`, another part has it too."""
    needs_context = bool(row.within and (is_ambiguous or _GENERIC_NAME.fullmatch(row.name)))
    if row.tree is None:
        yield from _add_item(forger, draft, row)
    elif (number := number_in(row.tree)) is not None:
        for new in _list_other_numbers(forger, draft, row, number):
            title = _name_new_number(row, needs_context, number, new)
            yield title, forger.change(draft, row.place, to_tree(new))
    elif not row.is_signer:
        yield from _vary_value(forger, draft, row, _name_part(row, needs_context))


def _name_part(row: DraftRow, needs_context: bool) -> str:
    name = _with_article(row.name)
    return f"{name} of {_with_article(row.within)}" if needs_context else name


def _list_other_numbers(forger: Forger, draft: Draft, row: DraftRow, number: int) -> list[int]:
    """Return a higher number, the receiver's own, and a lower one. The receiver's is the value of
    its field with the same name, such as its current term.

    For term 2 and a receiver in term 5, the result is [6, 5, 1].
    """
    field = draft.kind.names()[row.place[0] - FIRST_FIELD]
    own = getattr(_receiver(forger, draft), field, None)
    is_whole_field = len(row.place) == 1
    known = own if type(own) is int and is_whole_field else number
    candidates = dict.fromkeys([max(number, known) + 1, known, max(number - 1, 0)])
    return [new for new in candidates if new != number]


def _name_new_number(row: DraftRow, needs_context: bool, old: int, new: int) -> str:
    # The protocol marks such numbers as terms and ballots as `Annotated[int, ranked]`.
    if has_mark(row.kind, ranked) and not needs_context:
        return f"Claim {'a later' if new > old else 'an earlier'} {row.name}"
    return f"{'Raise' if new > old else 'Lower'} {_name_part(row, needs_context)} to {new}"


def _vary_value(forger: Forger, draft: Draft, row: DraftRow, part_name: str) -> Iterator[Variant]:
    """Yield the message without this part if it is a list's last item, and with other values."""
    # `row.item` is the place of the innermost list item that is or contains this part.
    next_place = (*row.place[:-1], row.place[-1] + 1)
    is_last_item = row.place == row.item and draft.get(next_place) is None
    if is_last_item:
        yield f"Leave out {part_name}", forger.change(draft, row.place)
    is_member = row.kind == Pid and row.place == row.item
    members = items_of(draft.get(row.place[:-1])) if is_member else ()
    for tree in _alternatives(forger, row):
        if tree in members:  # a list that names a node twice is no plausible lie
            continue
        value = forger.rows.convert(tree, row.kind)
        if value is None:
            title = f"Leave out {part_name}"
        elif isinstance(value, bool):
            title = f"Set {row.name} to {tree}"
        else:
            shown = value.body if isinstance(value, Signed) else value
            title = f"Change {part_name} to {describe(shown)}"
        yield title, forger.change(draft, row.place, tree)


def _alternatives(forger: Forger, row: DraftRow) -> list[Tree]:
    """Return other values for a whole part. Of a compound one, only the parts are varied, unless
    it is optional or signed: then it may become None, or a signed value that has been sent.

    A simple value gets one invented value, if its type allows any, and then real ones: those seen
    in messages, and None.
    """
    if row.kind == Pid and row.tree:
        peers = _peers(forger, forger.rows.convert(row.tree, Pid))
        return [to_tree(pid) for pid in peers[:1]]
    found = [tree for tree in forger.suggest(row) if tree != row.tree]
    if isinstance(row.tree, BracketedItems):
        found = [tree for tree in found if _is_none_or_sent_signature(forger, row, tree)]
    elif invented := list(filter(is_invented, found)):
        real = [tree for tree in found if tree in forger.seen_in(row) or tree == to_tree(None)]
        found = list(dict.fromkeys([invented[0], *real]))
    return found[:MAX_ALTERNATIVES]


def _is_none_or_sent_signature(forger: Forger, row: DraftRow, tree: Tree) -> bool:
    value = forger.rows.convert(tree, row.kind)
    return value is None or (isinstance(value, Signed) and value in forger.world.spoken)


def _add_item(forger: Forger, draft: Draft, row: DraftRow) -> Iterator[Variant]:
    """Yield the message with one more item in a list, holding an invented value if it can."""
    grown = forger.grow(draft, row)
    title = f"Add {add_article(row.name)}"
    invented = to_tree(INVENTED_VALUES[0])
    depth = len(row.place)
    parts = [part for part in forger.rows.of_fields(grown) if part.place[:depth] == row.place]
    for part in parts:  # the first part of the new item that can take the invented value gets it
        is_leaf = part.tree and not items_of(part.tree)
        if is_leaf and not part.is_key and invented in forger.suggest(part):
            yield f"{title} with {invented}", forger.change(grown, part.place, invented)
            break
    if row.name == ITEM_NAME:  # the items have no name of their own, so name the list
        title += f" to {_with_article(row.within)}"
    yield title, grown


def _receiver(forger: Forger, draft: Draft) -> Any:
    """Return the receiver of a draft, or its layer that would handle the message."""
    _, dsts = forger.endpoints(draft)
    node = forger.world.nodes[dsts[0]]
    with suppress(Exception):  # a protocol may raise anything for a layer that does not exist
        path = draft.layer or find_handling_layer(node, draft.kind) or ()
        return layer_at(node, path) or node
    return node


def _peers(forger: Forger, pid: Pid) -> list[Pid]:
    """Return the other nodes that have the same role."""
    roles = {node.pid: type(node) for node in forger.session.nodes}
    return [other for other, role in roles.items() if role is roles.get(pid) and other != pid]


def _with_article(name: str) -> str:
    """Return "the ballot", but leave a name such as "id", "item 2" or "accepted" as it is."""
    is_noun = len(name) > 2 and not re.search(r"(\d|ed|seen)$", name)
    return f"the {name}" if is_noun else name


def interleave[T](sources: Sequence[Iterator[T]]) -> Iterator[T]:
    """Yield the first of each source, then the second of each, and so on."""
    sources = list(sources)
    while sources:
        source = sources.pop(0)
        for each in source:  # at most one, and a source that has none is dropped
            yield each
            sources.append(source)
            break
