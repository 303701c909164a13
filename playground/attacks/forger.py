"""Edits drafts: suggests values, fills in what can be computed, and spells the command.

A *draft* is a forged message under construction: a syntax tree, with a `DraftRow` for each of its
parts. A part's `place` is the indexes that lead to it. For a Vote from p1 to p2 and p3 with one
field:

    (Vote, p1, (p2, p3), Signed(A, p1))

    (0,)  KIND       Vote           (2, 1)  the second receiver    p3
    (1,)  SENDER     p1             (3,)    the first field        Signed(A, p1)
    (2,)  RECEIVERS  (p2, p3)       (3, 0)  its signature's body   A

So `place[:1] == RECEIVERS` holds for any receiver. The `kind` of a draft is its message class, but
that of a row is its part's type. `world.spoken` has the signatures that have been sent, which an
attacker can copy.

A draft starts as a real message, so that it is plausible before anything is changed. A part's
suggestions are the values that such parts had in real messages, then invented ones, and then
examples of its type. After each edit, the digests and signatures that depend on the part are
updated as far as an attacker could, so that the receiver does not reject it for a trivial reason.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from types import NoneType
from typing import Any

from playground.attacks.listed import list_forgeries
from playground.attacks.rows import (
    FIRST_FIELD,
    KIND,
    RECEIVERS,
    SENDER,
    Draft,
    DraftRow,
    Pair,
    Place,
    Rows,
    items_of,
)
from playground.attacks.samples import (
    Formula,
    learn_digests,
    recent_messages,
    rehearsed_messages,
)
from playground.core import CannotStep, Envelope, Forge, Tick
from playground.notation.commands import EditCommand, ForgeCommand
from playground.notation.examples import example_value, list_choices
from playground.notation.grammar import parse
from playground.notation.node_names import link_text
from playground.notation.spellings import quote_plain_text
from playground.notation.syntax_trees import BareWord, BracketedItems, Tree, read
from playground.protocol import Message, Pid, Signed
from playground.protocol.crypto import needed
from playground.protocol.execution import can_handle, find_handling_layer
from playground.protocol.typed_values import class_of, fields_of, list_members
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, advance
from playground.text.errors import BadInput, describe_unknown
from playground.values import naturally, text

INVENTED_VALUES = "X", "Y"
"""Values that stand out as forged."""

MAX_SCANNED = 8
"""The number of messages of each kind in which to look for values."""

MAX_SIGNATURES = 80
"""The number of signatures that have been sent to suggest for one part."""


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
        self._suggested: dict[Any, list[Tree]] = {}  # by `_pool_of`
        if flight and not flight.envelope.message.names():
            raise BadInput(f"{type(flight.envelope.message).__name__} has no fields to edit")

    # ---- what to start from

    @cached_property
    def recent(self) -> list[Envelope]:
        return recent_messages(self.session)

    @cached_property
    def samples(self) -> dict[str, list[Envelope]]:
        """Real messages by the name of their kind, those of this run first.

        Every kind of the protocol has an entry, even if that is empty.
        """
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

        `link` is the draft that it replaces. It keeps the sender and the receivers of that, if one
        of those receivers handles this kind.
        """
        name = self._choose_kind(name)
        samples = self.samples[name]
        draft = Draft.of(samples[0]) if samples else self._make_example(name)
        handlers = self.receivers_of(draft.kind) or list(self.world.rules.pids)
        src, dst = self._choose_link(samples[0] if samples else None, handlers)
        dsts = [dst]
        if link:
            old_src, old_dsts = self.endpoints(link)
            if any(pid in handlers for pid in old_dsts):
                src, dsts = old_src, old_dsts
        return draft.put(SENDER, to_tree(src)).put(RECEIVERS, to_tree(tuple(dsts)))

    def _choose_kind(self, name: str) -> str:
        """Return a valid name of a kind: this one, or else the first that has a real message."""
        if not self.samples:
            raise BadInput(f"{self.session.protocol.name} has no messages")
        if not name:
            return next((kind for kind, real in self.samples.items() if real), min(self.samples))
        if name not in self.samples:
            raise BadInput(describe_unknown("message", name, self.samples))
        return name

    def _make_example(self, name: str) -> Draft:
        """Return a draft, without sender and receivers, of a kind that no node has sent."""
        kind: Any = self.session.protocol.events[name]
        examples = (example_value(part, self.world.rules.pids) for part in fields_of(kind).values())
        return Draft(kind, read(f"({text(name)}, -, (), {', '.join(examples)})"))

    def _choose_link(self, sample: Envelope | None, handlers: list[Pid]) -> tuple[Pid, Pid]:
        """Return a sender, which is a traitor if possible, and another node that handles the
        message. Where that leaves a choice, they are those of the sample.
        """
        pids = self.world.rules.pids
        senders = [pid for pid in pids if set(handlers) - {pid}]  # those with another to send to
        traitors = [pid for pid in senders if pid in self.world.corrupt]
        if sample:
            src, dst = sample.src, sample.dst
        else:
            src, dst = (senders or pids)[0], handlers[-1]
        if traitors and src not in self.world.corrupt:
            src = traitors[0]
        return src, next((pid for pid in (dst, *handlers) if pid != src), dst)

    def endpoints(self, draft: Draft) -> tuple[Pid, list[Pid]]:
        """Return the sender and the receivers. Raises BadInput."""
        trees = items_of(draft.tree)[SENDER[0]], *items_of(draft.get(RECEIVERS))
        src, *dsts = (self.session.resolver.node(self.rows.convert(t, Pid)) for t in trees)
        return src, list(dict.fromkeys(dsts))

    # ---- editing

    def list_rows(self, draft: Draft) -> list[DraftRow]:
        envelope_rows = [] if self.flight else self.rows.of_envelope(draft)  # an edit keeps them
        return envelope_rows + self.rows.of_fields(draft)

    def suggest(self, row: DraftRow) -> list[Tree]:
        """Return valid values for a row, in an order that does not depend on its value."""
        if row.place == KIND:
            return [to_tree(name) for name in self.samples]
        if (pool := _pool_of(row.kind, row.name)) not in self._suggested:
            found = dict.fromkeys(self._candidates(row.kind, row.name))
            self._suggested[pool] = [tree for tree in found if self._is_valid(tree, row.kind)]
        return self._suggested[pool]

    def _candidates(self, kind: Any, name: str) -> Iterator[Tree]:
        """Yield values for a part with this type and name. Some may not be valid."""
        pids = self.world.rules.pids
        if kind == Pid:
            yield from map(to_tree, pids)
        elif choices := list_choices(kind, pids):
            yield from map(to_tree, [False, True] if kind is bool else choices)
        elif isinstance(kind, Pair):  # a map's entry: every key, each with the first value
            values = [*self._candidates(kind.value, "value")][:1]
            keys = self._candidates(kind.key, "key")
            yield from (BracketedItems(":", (key, value)) for key in keys for value in values)
        else:
            yield from self._seen.get(_pool_of(kind, name), ())
            yield from self._candidates_by_type(kind)

    def _candidates_by_type(self, kind: Any) -> Iterator[Tree]:
        """Yield signatures that can be copied, invented values, and examples of a type."""
        pids = self.world.rules.pids
        # The arms of `int | None` are int and NoneType. Any other type is its own only arm.
        arms = list_members(kind)
        if Signed in map(class_of, arms):
            yield from map(to_tree, naturally(self.world.spoken)[-MAX_SIGNATURES:])
        yield from map(to_tree, INVENTED_VALUES)
        for arm in arms:
            for each in list_choices(arm, pids) or [example_value(arm, pids)]:
                yield to_tree(None) if arm is NoneType else read(each)

    def seen_in(self, row: DraftRow) -> Collection[Tree]:
        """Return the values that a row has had in real messages."""
        return self._seen.get(_pool_of(row.kind, row.name), ())

    @cached_property
    def _seen(self) -> dict[Any, dict[Tree, None]]:
        """The values that parts of real messages have had, as an ordered set for each pool."""
        found: dict[Any, dict[Tree, None]] = {}
        for samples in self.samples.values():
            distinct = list({e.message: e for e in samples}.values())
            for e in distinct[:MAX_SCANNED]:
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

    def turn(self, draft: Draft, row: DraftRow, by: int) -> Draft:
        """Add `by`, which is 1 or -1, to a number. Give another part its next or previous
        suggestion.
        """
        number = number_in(row.tree)
        # A number of a type such as Literal[0, 1] goes through its choices instead. Only their
        # existence matters, so a dummy stands for the names of the nodes.
        if number is not None and not list_choices(row.kind, ["p"]):
            return self.change(draft, row.place, to_tree(number + by))
        values = self.suggest(row)
        if row.tree is None or not values:
            return draft
        # From a value that is no suggestion, go to the first one, or back to the last.
        at = values.index(row.tree) + by if row.tree in values else min(by, 0)
        return self.change(draft, row.place, values[at % len(values)])

    def type_in(self, draft: Draft, row: DraftRow, typed: str) -> Draft:
        """Replace a part with typed text. Raises BadInput if that is not of the part's type.

        The start of a kind's name is enough, and receivers may be a list, or * for all.
        """
        if row.place == KIND:
            shortest_first = sorted(self.samples, key=len)  # "Accept" must not become "Accepted"
            name = next((n for n in shortest_first if n.lower().startswith(typed.lower())), typed)
            return self.start(name, draft)
        if row.place[:1] == RECEIVERS and typed == "*":
            return draft.put(RECEIVERS, BracketedItems("(", self._list_audience(draft)))
        may_be_several = row.place[:1] == RECEIVERS or isinstance(row.kind, Pair)
        # In braces, "p1, p2" is read as several items, and "a: 1" as a map's entry.
        items = items_of(read("{" + typed + "}")) if may_be_several else ()
        trees = items or (read(quote_plain_text(typed, row.kind)),)
        for tree in trees:  # only validates: both calls raise BadInput
            value = self.rows.convert(tree, row.kind)
            if row.place[:1] in (SENDER, RECEIVERS):
                self.session.resolver.node(value)
        return self.change(draft, row.place, *trees)

    def _list_audience(self, draft: Draft) -> tuple[Tree, ...]:
        """Return the nodes other than the sender that handle a draft's kind, or else all nodes."""
        src, _ = self.endpoints(draft)
        others = [pid for pid in self.receivers_of(draft.kind) if pid != src]
        return tuple(map(to_tree, others or self.world.rules.pids))

    def grow(self, draft: Draft, row: DraftRow) -> Draft:
        """Add an item to a list: one that it lacks, if there is such a suggestion.

        `row` is the list's last, empty row, so its place without the last index is the list's.
        """
        held = {_key_of(item) for item in items_of(draft.get(row.place[:-1]))}
        preferred = self._list_audience(draft) if row.place[:1] == RECEIVERS else ()
        values = [*preferred, *self.suggest(row)]
        if not values:
            return draft
        new = next((tree for tree in values if _key_of(tree) not in held), values[0])
        return self.change(draft, row.place, new)

    def change(self, draft: Draft, place: Place, *new: Tree) -> Draft:
        """Replace a part with the `new` ones, or remove it if there are none. Then update the
        signatures and digests that depend on it.
        """
        if place == KIND:
            return self.start(self.rows.convert(new[0], str), draft)
        draft = draft.put(place, *new)
        if place[0] < FIRST_FIELD:  # nothing depends on the sender or the receivers
            return draft
        # The parts that enclose the place (3, 0, 1) are visited in the order (3, 0), (3,).
        for depth in range(len(place) - 1, 0, -1):
            if place[depth] == 0:  # the edit is in the first item, which is a signature's body
                draft = self._repair_signature(draft, place[:depth])
        for name, formula in self.digests(draft.kind).items():
            digest_place = (FIRST_FIELD + draft.kind.names().index(name),)
            if place != digest_place:  # the user may set a wrong digest on purpose
                with suppress(Exception):  # the protocol's hash function may reject the value
                    draft = draft.put(digest_place, to_tree(formula(self.build(draft))))
        return draft

    def _repair_signature(self, draft: Draft, place: Place) -> Draft:
        """Replace a signature that the attacker can't create with one that it can copy: another
        signer's on the same body. Change nothing if there is none, or if the part is no signature.
        """
        tree = draft.get(place)
        if not (isinstance(tree, BracketedItems) and tree.kind in ("Signed", "Tagged")):
            return draft
        world = self.world
        with suppress(BadInput):
            proof = self.rows.convert(tree, Any)
            missing = needed(proof, world.rules.model.auth, world.corrupt) - world.spoken
            if missing:
                same_body = [s for s in world.spoken if type(s) is Signed and s.body == proof.body]
                if same_body:
                    return draft.put(place, to_tree(naturally(same_body)[0]))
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
        command = self._spell_command(draft)
        return f"tick\n{command}" if draft.next_round and not self.flight else command

    def _spell_command(self, draft: Draft) -> str:
        message = self.build(draft)
        if self.flight:
            old = self.flight.envelope.message
            changed = [n for n in message.names() if getattr(old, n) != getattr(message, n)]
            if not changed:
                raise BadInput("change at least one field")
            return f"edit {self.flight.name}{_spell_fields(message, changed)}"
        src, dsts = self.endpoints(draft)
        layers = (find_handling_layer(self.world.nodes[dst], draft.kind) for dst in dsts)
        is_layer_implied = all(layer == draft.layer for layer in layers)
        path = () if is_layer_implied else draft.layer
        kind = ".".join([*map(text, path), draft.kind.__name__])
        return f"forge {kind} {link_text(src, *dsts)}{_spell_fields(message, message.names())}"

    @cached_property
    def _next_round(self) -> State:
        return advance(self.state, Tick(), self.session.monitor).state

    def send(self, draft: Draft) -> tuple[State, Sequence[int]]:
        """Return the state after a draft's command, and the keys of the messages that it puts in
        flight. Raises BadInput if the attacker can't create them.
        """
        state = self.state
        resolver = self.session.resolver
        command = parse(self._spell_command(draft))  # so the trial is what will happen
        assert isinstance(command, ForgeCommand | EditCommand)
        actions: Sequence[Forge | EditInFlight]
        if isinstance(command, ForgeCommand):
            actions = resolver.forge(command)
        else:
            actions = resolver.edit(state, command)
        try:
            state = self._next_round if draft.next_round else state
            first = state.keys  # the key that the next message will get
            for action in actions:
                state = advance(state, action, self.session.monitor).state
        except CannotStep as error:
            raise BadInput(str(error)) from error
        return state, [key for key in range(first, state.keys) if key in state.flights]


def to_tree(value: Any) -> Tree:
    return read(text(value))


def is_invented(tree: Tree | None) -> bool:
    return isinstance(tree, BareWord) and tree.word in INVENTED_VALUES


def number_in(tree: Tree | None) -> int | None:
    """Return the integer that a part consists of, or None."""
    is_number = isinstance(tree, BareWord) and re.fullmatch(r"-?\d{1,18}", tree.word)
    return int(str(tree)) if is_number else None


def _spell_fields(message: Message, names: Iterable[str]) -> str:
    return "".join(f" {name}={text(getattr(message, name))}" for name in names)


def _pool_of(kind: Any, name: str) -> Any:
    """Return the key under which parts share their suggestions: their type. A plain type says too
    little, so the part's name is added, without the number of a list's item.
    """
    return (kind, name.rstrip(" 0123456789")) if kind in (Any, str, int) else kind


def _key_of(item: Tree) -> Tree:
    """Return what makes an item unique: the key of a map's entry, or else the item itself."""
    return item.items[0] if isinstance(item, BracketedItems) and item.bracket == ":" else item
