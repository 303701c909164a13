"""Edits drafts: suggests values, fills in what can be computed, and spells the command."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin

from playground.core import CannotStep, Envelope, Forge, Tick
from playground.protocol import Message, Pid, Signed
from playground.protocol.crypto import needed
from playground.protocol.execution import can_handle, find_handling_layer
from playground.search.attacks.rows import (
    FIRST_FIELD,
    KIND,
    RECEIVERS,
    SENDER,
    Draft,
    Pair,
    Place,
    Row,
    Rows,
    items_of,
)
from playground.search.attacks.samples import (
    Formula,
    learn_digests,
    recent_messages,
    rehearsed_messages,
)
from playground.search.traitors import list_forgeries
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, advance
from playground.text.commands import EditCommand, ForgeCommand
from playground.text.errors import BadInput, describe_unknown
from playground.text.examples import example_value, list_choices
from playground.text.grammar import parse
from playground.text.notation import BareWord, BracketedItems, Tree, fields_of, link_text, read
from playground.values import naturally, text

INVENTED_VALUES = "X", "Y"
"""Values that stand out as forged."""

MAX_SCANNED = 8
"""The number of messages of each kind, and of signatures, in which to look for values."""


class Forger:
    """Makes drafts in `state`, by default the session's. With `flight`, they edit that message."""

    def __init__(
        self, session: Session, flight: InFlightMessage | None = None, state: State | None = None
    ) -> None:
        self.session = session
        self.flight = flight
        self.state = state or session.state
        self.world = self.state.world
        self.rows = Rows(session.protocol.classes)
        self._digests: dict[type[Message], dict[str, Formula]] = {}
        self._suggested: dict[Any, list[Tree]] = {}
        if flight and not flight.envelope.message.names():
            raise BadInput(f"{type(flight.envelope.message).__name__} has no fields to edit")

    # ---- what to start from

    @cached_property
    def recent(self) -> list[Envelope]:
        return recent_messages(self.session)

    @cached_property
    def samples(self) -> dict[str, list[Envelope]]:
        """Real messages by the name of their kind, those of this run first."""
        events = self.session.protocol.events.items()
        found: dict[str, list[Envelope]] = {n: [] for n, e in events if issubclass(e, Message)}
        for e in dict.fromkeys([*self.recent, *rehearsed_messages(self.session)]):
            with suppress(BadInput):  # the notation cannot express every value
                to_tree(e.message)
                found.setdefault(type(e.message).__name__, []).append(e)
        return dict(sorted(found.items()))

    @cached_property
    def listed(self) -> Sequence[Envelope]:
        """What the protocol's `forgeries` lists; nothing if it has none, or if that fails."""
        with suppress(BadInput):
            return list_forgeries(self.session)
        return ()

    def receivers_of(self, kind: type[Message]) -> list[Pid]:
        """Return the nodes that handle this kind of message, directly or in a layer."""
        return [p for p in self.world.rules.pids if can_handle(self.world.nodes[p], kind)]

    def start(self, name: str = "", link: Draft | None = None) -> Draft:
        """Return a draft of the kind with this name, or of any kind. Raises BadInput.

        It keeps the sender and the receivers of `link` if one of those handles this kind.
        """
        if not self.samples:
            raise BadInput(f"{self.session.protocol.name} has no messages")
        name = name or next((n for n, seen in self.samples.items() if seen), min(self.samples))
        if name not in self.samples:
            raise BadInput(describe_unknown("message", name, self.samples))
        seen = self.samples[name]
        pids = self.world.rules.pids
        kind: Any = type(seen[0].message) if seen else self.session.protocol.events[name]
        able = self.receivers_of(kind) or list(pids)
        if seen:
            draft = Draft.of(seen[0])
            src = seen[0].src
            dst = seen[0].dst
        else:
            examples = (example_value(part, pids) for part in fields_of(kind).values())
            draft = Draft(kind, read(f"({text(name)}, -, (), {', '.join(examples)})"))
            src = next((p for p in pids if {*able} - {p}), pids[0])
            dst = able[-1]
        if src not in self.world.corrupt:
            src = next((p for p in pids if p in self.world.corrupt and {*able} - {p}), src)
        dsts = [next((p for p in (dst, *able) if p != src), dst)]
        if link and {*(ends := self.endpoints(link))[1]} & {*able}:
            src, dsts = ends
        return draft.put(SENDER, to_tree(src)).put(RECEIVERS, to_tree(tuple(dsts)))

    def endpoints(self, draft: Draft) -> tuple[Pid, list[Pid]]:
        """Return the sender and the receivers. Raises BadInput."""
        trees = items_of(draft.tree)[SENDER[0]], *items_of(draft.get(RECEIVERS))
        src, *dsts = (self.session.resolver.node(self.rows.convert(t, Pid)) for t in trees)
        return src, list(dict.fromkeys(dsts))

    # ---- editing

    def list_rows(self, draft: Draft) -> list[Row]:
        return [*(() if self.flight else self.rows.of_envelope(draft)), *self.rows.of_fields(draft)]

    def suggest(self, row: Row) -> list[Tree]:
        """Return valid values for a row, in an order that does not depend on its value."""
        if row.place == KIND:
            return [to_tree(name) for name in self.samples]
        if (pool := _pool_of(row.kind, row.name)) not in self._suggested:
            found = dict.fromkeys(self._candidates(row.kind, row.name))
            self._suggested[pool] = [tree for tree in found if self._is_valid(tree, row.kind)]
        return self._suggested[pool]

    def _candidates(self, kind: Any, name: str) -> Iterator[Tree]:
        pids = self.world.rules.pids
        if kind == Pid:
            yield from map(to_tree, pids)
        elif choices := list_choices(kind, pids):
            yield from map(to_tree, [False, True] if kind is bool else choices)
        elif isinstance(kind, Pair):
            values = [*self._candidates(kind.value, "value")][:1]
            keys = self._candidates(kind.key, "key")
            yield from (BracketedItems(":", (key, value)) for key in keys for value in values)
        else:
            arms = get_args(kind) if get_origin(kind) in (Union, UnionType) else [kind]
            yield from self._seen.get(_pool_of(kind, name), ())
            if any(Signed in (arm, get_origin(arm)) for arm in arms):
                yield from map(to_tree, naturally(self.world.spoken)[-10 * MAX_SCANNED :])
            yield from map(to_tree, INVENTED_VALUES)
            for arm in arms:
                for each in list_choices(arm, pids) or [example_value(arm, pids)]:
                    yield to_tree(None) if arm is NoneType else read(each)

    def seen_in(self, row: Row) -> Collection[Tree]:
        """Return the values that a row has had in real messages."""
        return self._seen.get(_pool_of(row.kind, row.name), ())

    @cached_property
    def _seen(self) -> dict[Any, dict[Tree, None]]:
        """The values that parts of messages have had."""
        found: dict[Any, dict[Tree, None]] = {}
        for seen in self.samples.values():
            for e in [*{e.message: e for e in seen}.values()][:MAX_SCANNED]:
                for row in self.rows.of_fields(Draft.of(e)):
                    if row.tree:
                        found.setdefault(_pool_of(row.kind, row.name), {})[row.tree] = None
        return found

    def _is_valid(self, tree: Tree, kind: Any) -> bool:
        try:
            self.rows.convert(tree, kind)
        except BadInput:
            return False
        return True

    def turn(self, draft: Draft, row: Row, by: int) -> Draft:
        """Change a number by one, or another part to its next or previous suggestion."""
        if (number := number_in(row.tree)) is not None and not list_choices(row.kind, ["p"]):
            return self.change(draft, row.place, to_tree(number + by))
        values = self.suggest(row)
        if row.tree is None or not values:
            return draft
        at = values.index(row.tree) + by if row.tree in values else min(by, 0)
        return self.change(draft, row.place, values[at % len(values)])

    def type_in(self, draft: Draft, row: Row, typed: str) -> Draft:
        """Replace a part with typed text. Raises BadInput if that is not of the part's type.

        The start of a kind's name is enough, and receivers may be a list, or * for all.
        """
        if row.place == KIND:
            known = sorted(self.samples, key=len)
            name = next((n for n in known if n.lower().startswith(typed.lower())), typed)
            return self.start(name, draft)
        if row.place[:1] == RECEIVERS and typed == "*":
            return draft.put(RECEIVERS, BracketedItems("(", self._audience(draft)))
        listed = row.place[:1] == RECEIVERS or isinstance(row.kind, Pair)
        trees = (listed and items_of(read(f"{{{typed}}}"))) or (read(typed),)
        for tree in trees:
            value = self.rows.convert(tree, row.kind)
            if row.place[:1] in (SENDER, RECEIVERS):
                self.session.resolver.node(value)
        return self.change(draft, row.place, *trees)

    def _audience(self, draft: Draft) -> tuple[Tree, ...]:
        """Return the nodes other than the sender that handle a draft's kind, or else all nodes."""
        src, _ = self.endpoints(draft)
        others = [pid for pid in self.receivers_of(draft.kind) if pid != src]
        return tuple(map(to_tree, others or self.world.rules.pids))

    def grow(self, draft: Draft, row: Row) -> Draft:
        """Add an item to a list: one that it lacks, if there is such a suggestion."""
        held = {_key_of(item) for item in items_of(draft.get(row.place[:-1]))}
        preferred = self._audience(draft) if row.place[:1] == RECEIVERS else ()
        values = [*preferred, *self.suggest(row)]
        new = [tree for tree in values if _key_of(tree) not in held] + values
        return self.change(draft, row.place, new[0]) if new else draft

    def change(self, draft: Draft, place: Place, *new: Tree) -> Draft:
        """Replace or remove a part, and update the signatures and digests that depend on it."""
        if place == KIND:
            return self.start(self.rows.convert(new[0], str), draft)
        draft = draft.put(place, *new)
        for depth in range(len(place) - 1, 0, -1):
            if place[depth] == 0 and place[0] >= FIRST_FIELD:  # in the body of a signature
                draft = self._sign(draft, place[:depth])
        for name, formula in self.digests(draft.kind).items():
            at = (FIRST_FIELD + draft.kind.names().index(name),)
            if place != at and place[0] >= FIRST_FIELD:
                with suppress(Exception):  # the protocol's hash function may reject the value
                    draft = draft.put(at, to_tree(formula(self.build(draft))))
        return draft

    def _sign(self, draft: Draft, place: Place) -> Draft:
        """Replace a signature that the attacker can't create with one that it can copy."""
        tree = draft.get(place)
        if isinstance(tree, BracketedItems) and tree.kind in ("Signed", "Tagged"):
            with suppress(BadInput):
                proof = self.rows.convert(tree, Any)
                world = self.world
                if needed(proof, world.rules.model.auth, world.corrupt) - world.spoken:
                    same = [s for s in world.spoken if (type(s), s.body) == (Signed, proof.body)]
                    return draft.put(place, to_tree(naturally(same)[0])) if same else draft
        return draft

    def digests(self, kind: type[Message]) -> dict[str, Formula]:
        """Return the formulas of the fields that are digests of other fields."""
        if kind not in self._digests:
            seen = (e.message for e in self.samples.get(kind.__name__, ()))
            messages = [message for message in dict.fromkeys(seen) if type(message) is kind]
            self._digests[kind] = learn_digests(messages[:MAX_SCANNED] + messages[-1:])
        return self._digests[kind]

    # ---- the result

    def build(self, draft: Draft) -> Message:
        """Return a draft's message. Raises BadInput."""
        kinds = fields_of(draft.kind)
        values = {name: self.rows.convert(t, kinds[name]) for name, t in draft.fields.items()}
        try:
            return draft.kind(**values)
        except (TypeError, ValueError) as error:  # the message validates its own fields
            raise BadInput(f"{draft.kind.__name__} is invalid: {error}") from None

    def spell(self, draft: Draft) -> str:
        """Return a draft's `forge` or `edit` command, after any `tick`. Raises BadInput."""
        message = self.build(draft)
        old = self.flight and self.flight.envelope.message
        changed = [n for n in message.names() if not old or getattr(old, n) != getattr(message, n)]
        fields = "".join(f" {name}={text(getattr(message, name))}" for name in changed)
        if self.flight and not changed:
            raise BadInput("change at least one field")
        if self.flight:
            return f"edit {self.flight.name}{fields}"
        src, dsts = self.endpoints(draft)
        usual = all(
            find_handling_layer(self.world.nodes[dst], draft.kind) == draft.layer for dst in dsts
        )
        kind = ".".join([*map(text, () if usual else draft.layer), draft.kind.__name__])
        tick = "tick\n" if draft.next_round else ""
        return f"{tick}forge {kind} {link_text(src, *dsts)}{fields}"

    @cached_property
    def _next_round(self) -> State:
        return advance(self.state, Tick(), self.session.monitor).state

    def send(self, draft: Draft) -> tuple[State, Sequence[int]]:
        """Return the state after a draft's command, and the keys of the messages that it puts in
        flight. Raises BadInput if the attacker can't create them.
        """
        state = self.state
        resolver = self.session.resolver
        command = parse(self.spell(draft).splitlines()[-1])  # so the trial is what will happen
        assert isinstance(command, ForgeCommand | EditCommand)
        actions: Sequence[Forge | EditInFlight] = (
            resolver.forge(command)
            if isinstance(command, ForgeCommand)
            else [resolver.edit(state, command)]
        )
        try:
            state = self._next_round if draft.next_round else state
            first = state.keys
            for action in actions:
                state = advance(state, action, self.session.monitor).state
        except CannotStep as error:
            raise BadInput(str(error)) from error
        return state, [key for key in range(first, state.keys) if key in state.flights]


def to_tree(value: Any) -> Tree:
    return read(text(value))


def number_in(tree: Tree | None) -> int | None:
    """Return the integer that a part consists of, or None."""
    is_number = isinstance(tree, BareWord) and re.fullmatch(r"-?\d{1,18}", tree.word)
    return int(str(tree)) if is_number else None


def _pool_of(kind: Any, name: str) -> Any:
    """Return the key under which parts share values. Plain types say too little on their own."""
    return (kind, name.rstrip(" 0123456789")) if kind in (Any, str, int) else kind


def _key_of(item: Tree) -> Tree:
    return item.items[0] if isinstance(item, BracketedItems) and item.bracket == ":" else item
