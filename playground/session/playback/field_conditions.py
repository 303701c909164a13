"""Conditions on the fields of nodes: `p1.term >= 2`, `p1.log != p2.log`, `a1 in p1.accepts`.

`read_comparison` and `read_membership` parse the text into a `Condition`, a predicate that both a
scenario's `expect` and a search can evaluate. Most of the work is to keep a typo from
passing for an answer:

- A comparison that the types rule out is refused at once, as `p1.term == p2.state` is.
- A value's text may be ambiguous: `none` is no value or a string, and `LEADER` may be how a card
  shows `leader`. Each possible parse is a `Meaning`. A comparison keeps them all, the likeliest
  first, and holds if the field equals any of them.
- No type excludes a misspelt string, as in `a1.learned == Foo`. The condition then carries a
  `Doubt`, and `doubts.refuse_doubts` refuses an answer that may be due to the spelling.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from fractions import Fraction
from operator import ge, gt, le, lt
from types import NoneType
from typing import Any

from playground.catalog.role_code import list_quoted_words
from playground.notation.spellings import EMPTY_WORDS, read_value, split_values, strip_brackets
from playground.notation.value_types import can_be_equal, describe_type, list_alternatives
from playground.protocol import Instant, Map, Output, Pid, Role, System
from playground.protocol.execution import layer_at, reset_all
from playground.protocol.given import ShortForm
from playground.protocol.typed_values import arguments_of, choices_of, class_of, strip_optional
from playground.session.playback.comparisons import (
    FieldTest,
    compare_with,
    describe_text_row,
    list_meanings,
    list_plain_ballots,
    read_vector,
)
from playground.session.playback.doubts import (
    MIN_SIMILARITY,
    Doubt,
    Vocabulary,
    check_node_names,
    negate_doubts,
)
from playground.session.playback.fields import Field, find_field, names_field, normalise
from playground.session.playback.predicates import Condition, join, negate
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput, describe_unknown, nearest_name
from playground.text.styled_text import format_short

SIGNS = {
    "==": "is",
    "=": "is",
    "!=": "is not",
    "≠": "is not",
    "<=": "is at most",
    "≤": "is at most",
    ">=": "is at least",
    "≥": "is at least",
    "<": "is less than",
    ">": "is greater than",
}
"""Each sign with its words. A sign comes before those that are a prefix of it."""

Relation = Callable[[Any, Any], bool]

ORDERS: dict[str, Relation] = {"<=": le, "≤": le, ">=": ge, "≥": ge, "<": lt, ">": gt}

INEQUALITIES = ("!=", "≠")

NUMBER_TYPES = (int, float, Fraction)

NOT_A_FIELD_REASON = (
    "it sees neither a node's clock nor which output is its last; "
    "ask what it has output, as in p1 decided A"
)


def read_comparison(session: Session, left: str, sign: str, right: str) -> Condition:
    """Parse the comparison of a field with a value or with another field. Raises BadInput."""
    field = find_field(session, left)
    if names_field(session, right):
        found = _compare_fields(session, field, sign, find_field(session, right))
    elif sign in ORDERS:
        found = _order_field(session, field, sign, right)
    else:
        found = _equate_field(session, field, right)
    found = found._replace(ballots=tuple(list_plain_ballots(field, right)))
    plain = f"{left} {SIGNS[sign]} {right}"
    return negate(found, plain) if sign in INEQUALITIES else found._replace(plain=plain)


def read_membership(session: Session, member: str, whole: str) -> Condition | None:
    """Parse `member in whole`, or return None if neither is a field. Raises BadInput."""
    if names_field(session, whole):
        found = _find_member(session, member, find_field(session, whole))
    elif names_field(session, member):
        choices = split_values(strip_brackets(whole))
        if strip_brackets(whole) == whole or not choices:
            raise BadInput(f"{whole} is not a field or a set of values, as in {{A, B}}")
        found = join("", [read_comparison(session, member, "==", each) for each in choices], "or")
    else:
        return None
    return found._replace(plain=f"{member} is in {whole}")


def _equate_field(session: Session, field: Field, typed: str) -> Condition:
    comparison = compare_with(session, field, typed)
    if field.source == "output":
        _check_output_name(session, typed)
    for meaning in comparison.meanings[:1]:
        check_node_names(session, meaning.wanted, meaning.kind)
    locate = _make_locator(session, field, reads_card=bool(comparison.shown))

    def explain(state: State) -> str:
        return _describe_value(field, comparison.current_value(state))

    found = Condition(
        "", comparison.holds, lambda system: comparison.holds_in(*locate(system)), explain=explain
    )
    doubts = () if _is_shown_now(session, comparison) else _list_doubts(session, comparison)
    return _complete(session, found._replace(doubts=tuple(doubts)), field)


def _check_output_name(session: Session, typed: str) -> None:
    name = typed.partition("(")[0].strip()
    known = [n for n, event in session.protocol.events.items() if issubclass(event, Output)]
    if name.isidentifier() and name not in (*known, *EMPTY_WORDS) and nearest_name(name, known):
        raise BadInput(describe_unknown("output", name, known))


def _is_shown_now(session: Session, comparison: FieldTest) -> bool:
    """Return whether a node of the same role meets the comparison, which proves its spelling."""
    nodes = session.world.nodes
    role = type(nodes[comparison.field.pid])
    peers = (comparison.field._replace(pid=pid) for pid in nodes if type(nodes[pid]) is role)
    return any(comparison._replace(field=peer).holds(session.state) for peer in peers)


def _list_doubts(session: Session, comparison: FieldTest) -> Iterator[Doubt]:
    """Yield the possible misspellings in the likeliest parse of a comparison's value."""
    if not comparison.meanings:
        yield Doubt(comparison.mistake)
        return
    wanted, kind, _ = comparison.meanings[0]
    if kind is ShortForm:
        # The numbers in a short form are terms and rounds, and no strings.
        words = [w for w in wanted.split() if w.isidentifier() and w not in EMPTY_WORDS]
        yield from _doubt_value(session, comparison.field, tuple(words), Any)
    elif wanted is None and not can_be_equal(kind, NoneType):
        yield from _doubt_value(session, comparison.field, "none", kind)
    else:
        yield from _doubt_value(session, comparison.field, wanted, kind)


def _doubt_value(session: Session, field: Field, value: Any, kind: Any) -> Iterator[Doubt]:
    """Yield the doubts about the words in a value. Raises BadInput for a misspelt state."""
    vocabulary = Vocabulary(session)
    states = _list_states(session, field)
    for doubt in vocabulary.list_doubts(field.what, value, kind):
        similar = nearest_name(doubt.word, states, MIN_SIMILARITY)
        may_be_composed = any(state in doubt.word for state in states)  # as by f"{verb}ed"
        if similar and not may_be_composed:
            raise BadInput(f"{field.what} is never {doubt.word}; did you mean {similar}?")
        if states:
            yield doubt._replace(fix=f"its role has the words {', '.join(states)}")
        else:
            # Whether a value Z that nobody proposes can be chosen is a fair question. So an unknown
            # letter counts as misspelt only if the run has it in the other case, as z.
            is_letter = len(doubt.word) == 1 and doubt.word.isalpha()
            is_other_case_known = doubt.word.swapcase() in vocabulary.words
            yield doubt._replace(needs_other_case=is_letter and not is_other_case_known)


def _list_states(session: Session, field: Field) -> list[str]:
    """Return the words of a field's role, if the field is a string that starts as one of them."""
    layer = layer_at(session.world.nodes[field.pid], field.path)
    if layer is None or field.source != "field" or field.kind is not str:
        return []
    first = getattr(reset_all(layer), field.name)
    is_state = isinstance(first, str) and first and first == getattr(type(layer), field.name, None)
    return sorted({first, *list_quoted_words(type(layer))}) if is_state else []


def _order_field(session: Session, field: Field, sign: str, typed: str) -> Condition:
    _require_order(session, sign, field)
    try:
        if field.is_vector:
            limit = read_vector(session, field, typed)
        else:
            form = None if field.key else field.form
            limit = read_value(typed, field.kind, session.protocol.classes, form)
    except BadInput as error:
        raise BadInput(f"{field.what}: {error.sentence}") from None
    if not isinstance(limit, (*NUMBER_TYPES, tuple, Map)):
        raise BadInput(f"{sign} can't compare with {typed}; use == or != for {field.what}")
    check_node_names(session, limit, field.kind)
    return _test_fields(session, lambda value: _is_ordered(value, ORDERS[sign], limit), field)


def _require_order(session: Session, sign: str, field: Field) -> None:
    if field.is_text:
        raise BadInput(describe_text_row(session, field))
    if not (field.is_vector or any(map(_has_order, list_alternatives(field.kind)))):
        raise BadInput(
            f"{sign} compares only numbers, ballots and vectors; use == or != for {field.what}"
        )


def _has_order(kind: Any) -> bool:
    """Return whether a type may be a number, or is a tuple that begins with one: a ballot."""
    args = arguments_of(kind)
    if class_of(kind) is tuple:
        return bool(args) and Ellipsis not in args and _has_order(list_alternatives(args[0])[0])
    if hasattr(class_of(kind), "_fields"):  # a NamedTuple
        return True
    return kind is Any or (kind is not bool and can_be_equal(kind, int))


def _is_ordered(one: Any, order: Relation, other: Any) -> bool:
    """Evaluate an order such as `<`. It is false if a side has no value."""
    pairs = [(one, other)]
    if isinstance(one, Map) and isinstance(other, Map):  # vectors: the entries that differ decide
        entries = ((one.get(key, 0), other.get(key, 0)) for key in {*one, *other})
        pairs = [(mine, theirs) for mine, theirs in entries if mine != theirs] or [(0, 0)]
    try:
        return all(isinstance(a, (*NUMBER_TYPES, tuple)) and order(a, b) for a, b in pairs)
    except TypeError:
        return False


def _compare_fields(session: Session, left: Field, sign: str, right: Field) -> Condition:
    """Build the comparison of two fields. For `!=`, it is that they are equal."""
    if sign in ORDERS:
        _require_order(session, sign, left)
        _require_order(session, sign, right)
    _require_comparable(session, left, left.kind, right)
    if sign in ORDERS:
        return _test_fields(session, lambda a, b: _is_ordered(a, ORDERS[sign], b), left, right)
    pids = frozenset(session.world.rules.pids)

    def are_equal(one: Any, other: Any) -> bool:
        as_left = left._replace(is_vector=left.is_vector or right.is_vector)
        return bool(as_left.normalise(one, pids) == as_left.normalise(other, pids))

    return _test_fields(session, are_equal, left, right)


def _require_comparable(session: Session, field: Field, kind: Any, other: Field) -> None:
    """Raise BadInput unless a field, or its members of type `kind`, can equal another field."""
    texts = [each for each in (field, other) if each.is_text]
    if texts and field.name != other.name:
        raise BadInput(describe_text_row(session, texts[0]))
    if not can_be_equal(kind, other.kind) or _is_state_and_node(session, kind, other.kind):
        raise BadInput(
            f"{field.what} and {other.what} can't be compared: one is {describe_type(kind)}, "
            f"and the other {describe_type(other.kind)}"
        )


def _is_state_and_node(session: Session, *kinds: Any) -> bool:
    """Return whether one of two types is a node, and the other a choice of words that are none."""
    choices = [a for kind in kinds for a in list_alternatives(kind) if choices_of(a)]
    is_node = any(strip_optional(kind) == Pid for kind in kinds)
    pids = session.world.nodes.keys()
    return is_node and bool(choices) and pids.isdisjoint(choices_of(choices[0]))


def _find_member(session: Session, member: str, whole: Field) -> Condition:
    """Build the condition that a collection has a member: a key of a map, or else a value."""
    kind = list_alternatives(whole.kind)[0]
    args = arguments_of(kind)
    if class_of(kind) is Map:
        with suppress(BadInput):
            return _find_among(session, member, whole, args[0], iter)
        try:
            return _find_among(session, member, whole, args[1], Map.values)
        except BadInput as error:
            key = describe_type(args[0])
            raise BadInput(f"{error.sentence}, and a key of it is {key}") from None
    if class_of(kind) is frozenset or Ellipsis in args:
        return _find_among(session, member, whole, args[0], iter)
    raise BadInput(f"{whole.what} is no set, list or map; compare it with ==")


def _find_among(
    session: Session, member: str, whole: Field, kind: Any, list_members: Callable[[Any], Any]
) -> Condition:
    """Build the condition that a value or a field is among some members, which have a type."""
    pids = frozenset(session.world.rules.pids)

    def has(collection: Any, *wanted: Any) -> bool:
        members = tuple(list_members(collection)) if collection else ()
        return not set(normalise(wanted, pids)).isdisjoint(normalise(members, pids))

    if names_field(session, member):
        other = find_field(session, member)
        _require_comparable(session, whole, kind, other)
        return _test_fields(session, has, whole, other)
    try:
        meanings = list_meanings(session, member, kind)
    except BadInput as error:
        raise BadInput(f"{whole.what}: {error.sentence}") from None
    check_node_names(session, meanings[0], kind)
    found = _test_fields(session, lambda collection: has(collection, *meanings), whole)
    doubts = _doubt_value(session, whole, meanings[0], kind)
    return found._replace(doubts=(*found.doubts, *doubts))


def _test_fields(session: Session, test: Callable[..., bool], *fields: Field) -> Condition:
    """Build the condition that the values of some fields pass a test."""
    locators = [_make_locator(session, field, reads_card=False) for field in fields]

    def in_search(system: System) -> bool:
        pairs = zip(fields, locators, strict=True)
        return test(*(field.read_node(*locate(system)) for field, locate in pairs))

    def holds(state: State) -> bool:
        return test(*(field.read(state) for field in fields))

    def explain(state: State) -> str:
        return " and ".join(_describe_value(field, field.read(state)) for field in fields)

    return _complete(session, Condition("", holds, in_search, explain=explain), *fields)


def _complete(session: Session, condition: Condition, *fields: Field) -> Condition:
    """Add what depends only on the fields: doubts about keys, and whether a search sees them."""
    keyed = [(field, field.key) for field in fields if field.key]
    doubts = (d for field, key in keyed for d in _doubt_value(session, field, key.value, key.kind))
    # A misspelt key names a missing entry, which may just as well make a condition true.
    condition = condition._replace(doubts=(*condition.doubts, *negate_doubts(doubts)))
    if all(field.is_in_node for field in fields):
        return condition
    return condition._replace(in_search=None, why_not=NOT_A_FIELD_REASON)


def _make_locator(
    session: Session, field: Field, reads_card: bool
) -> Callable[[System], tuple[Role, Instant | None]]:
    """Return a function that finds a field's node in a search, with the clock for its card."""
    role = type(session.world.nodes[field.pid])
    has_clock = session.world.time is not None and (reads_card or field.source == "row")

    def locate(system: System) -> tuple[Role, Instant | None]:
        # A traitor's strategy may have replaced the role.
        nodes = (node for kind in (role, Role) for node in system.all(kind))
        node = next(node for node in nodes if node.pid == field.pid)
        return node, system.local_time(field.pid) if has_clock else None

    return locate


def _describe_value(field: Field, value: Any) -> str:
    if value is None:
        return f"{field.what} is none"
    # A short form is text already, and needs no quotes.
    return f"{field.what} is {value if value and isinstance(value, str) else format_short(value)}"
