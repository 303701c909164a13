"""Conditions: `p1.phase == done`, `agreement violated`, `a1 down and Promise in flight` ...

`until` runs until one holds, and `way` searches for a path to one. So each condition has two forms:
`holds` reads a session's `State`, and `in_search` reads the `System` of a search, which has only
the nodes and the observations. `words` is the text of a condition; "and" binds more tightly than
"or".
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from fractions import Fraction
from itertools import product
from operator import ge, gt, le, lt
from typing import Any, Literal, NamedTuple

from playground.catalog.given_settings import NO_VALUE
from playground.protocol import Decision, Message, Pid, Property, System, Verdict, outputs, sent
from playground.protocol.observations import NodeStep, Observation
from playground.protocol.roles import variables
from playground.session.playback.fields import (
    FieldCondition,
    check_node_names,
    check_output_name,
    locate_operand,
    names_field,
    parse_comparison,
    split_field_name,
)
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import quick_verdicts
from playground.text.errors import BadInput, describe_unknown
from playground.text.node_names import NAME_PATTERN, name_text, parse_name
from playground.text.property_names import caption, describe_unmet, find_property, quote_title
from playground.text.quotes import QUOTED_PATTERN
from playground.text.styled_text import format_short
from playground.text.syntax_trees import split_at_word

UNSEARCHABLE_REASON = "it sees when a message is sent, not how long it stays in flight"

NOT_A_FIELD_REASON = "it sees only the fields of nodes"

ORDERS: dict[str, Callable[[Any, Any], bool]] = {"<=": le, ">=": ge, "<": lt, ">": gt}

SIGNS = "|".join(["==?", "!=", *ORDERS])

COMPARISON_PATTERN = rf'((?:{QUOTED_PATTERN}|[^\s=!"])+?)\s*({SIGNS})\s*(\S.*)'
"""A field, whose node may be in quotes, a sign, and a value or another field."""

SIGN_WORDS = {
    "=": "is",
    "==": "is",
    "!=": "is not",
    "<=": "is at most",
    ">=": "is at least",
    "<": "is less than",
    ">": "is greater than",
}

NODE_WORDS = {
    "up": ("is up", "is down"),
    "down": ("is down", "is up"),
    "decided": ("has decided", "has not decided"),
}
"""What is said of a node that meets the condition, and of one that does not."""


class Condition(NamedTuple):
    """A parsed condition.

    words      the condition as the user typed it
    holds      evaluates it on a session's state
    in_search  evaluates it in a search from the current state; None if a search can't
    sees       the observations of past events that `in_search` reads
    why_not    why `in_search` is None
    plain      the condition as a sentence
    explain    says what is different in a state where it does not hold
    """

    words: str
    holds: Callable[[State], bool]
    in_search: Callable[[System], Verdict] | None
    sees: tuple[Observation[Any], ...] = ()
    why_not: str = ""
    plain: str = ""
    explain: Callable[[State], str] = lambda _: ""

    def goal(self) -> Property:
        """Return the condition as a property. Raises BadInput if a search can't evaluate it."""
        if self.in_search is None:
            raise BadInput(f"a search can't look for {self.words}: {self.why_not}")
        return Property(self.words, "always", self.in_search, sees=self.sees, doc=self.words)


@dataclass(frozen=True)
class FutureObservation(Observation[Any]):
    """Observes the same events as another observation, but only from the current state on."""

    of: Observation[Any]

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Any]]:
        return self.of.see(node_step)


def read(session: Session, words: str) -> Condition:
    """Parse a condition, or several joined by "and" and "or". Raises BadInput."""
    words = words.strip()
    parts = [_read_conjunction(session, each) for each in split_at_word(words, "or")]
    return _join(words, parts, "or")


def _read_conjunction(session: Session, words: str) -> Condition:
    parts = [_read_simple(session, each) for each in split_at_word(words, "and")]
    return _join(words, parts, "and")


def _read_simple(session: Session, words: str) -> Condition:
    """Parse a condition without "and" and "or"."""
    if match := re.fullmatch(COMPARISON_PATTERN, words):
        left, sign, right = match.groups()
        build = _two_fields_condition if names_field(session, right) else _field_condition
        plain = f"{left} {SIGN_WORDS[sign]} {right}"
        return build(session, words, left, sign, right)._replace(plain=plain)
    if match := re.fullmatch(r"(no\s+)?(\S+)\s+in\s+flight", words):
        negation, kind = match.groups()
        flying = f"some {kind} is in flight"
        gone = f"no {kind} is in flight"
        found = _in_flight_condition(session, words, kind, is_negated=bool(negation))
        return _add_wording(found, gone, flying) if negation else _add_wording(found, flying, gone)
    if match := re.fullmatch(rf"({NAME_PATTERN})\s+(up|down|decided)", words):
        node, status = match[1], match[2]
        met, unmet = NODE_WORDS[status]
        found = _node_condition(session, words, parse_name(node), status)
        return _add_wording(found, f"{node} {met}", f"{node} {unmet}")
    if match := re.fullmatch(r"(\S.*?)\s+(violated|reached)", words):
        return _read_property_condition(session, words, *match.groups())
    raise BadInput(f"{words!r} is not a valid condition; try {example_conditions(session)}")


def _add_wording(condition: Condition, plain: str, otherwise: str) -> Condition:
    """Add the sentences for a state in which the condition holds, and for any other."""
    return condition._replace(plain=plain, explain=lambda _: otherwise)


def example_conditions(session: Session) -> str:
    """Return example conditions for this session: "p1.phase == idle, Prepare in flight, ..."."""
    nodes = session.world.nodes
    events = session.protocol.events
    fields = (
        f"{name_text(p)}.{n} == {format_short(v)}" for p in nodes for n, v, _ in variables(nodes[p])
    )
    kinds = (f"{name} in flight" for name, event in events.items() if issubclass(event, Message))
    safe = (f"{p.name} violated" for p in session.properties if p.kind != "eventually")
    decided = (f"{name_text(pid)} decided" for pid in session.state.decisions)
    down = (f"{name_text(pid)} down" for pid in nodes)
    found = [next(each, "") for each in (fields, kinds, down, decided, safe)]
    return ", ".join(each for each in found if each)


def _join(words: str, parts: list[Condition], conjunction: Literal["and", "or"]) -> Condition:
    """Combine conditions with "and" or "or". `words` is the text of the whole."""
    if len(parts) == 1:
        return parts[0]
    combine = all if conjunction == "and" else any
    checks = [part.in_search for part in parts if part.in_search is not None]

    def in_search(system: System) -> Verdict:
        return combine(check(system) for check in checks)

    def explain(state: State) -> str:
        unmet = (part.explain(state) for part in parts if not part.holds(state))
        return "; ".join(dict.fromkeys(unmet))

    sees = tuple(dict.fromkeys(observation for part in parts for observation in part.sees))
    why_not = _find_search_obstacle(parts, sees)
    return Condition(
        words,
        holds=lambda state: combine(part.holds(state) for part in parts),
        in_search=in_search if why_not is None else None,
        sees=sees,
        why_not=why_not or "",
        plain=f" {conjunction} ".join(part.plain for part in parts),
        explain=explain,
    )


def _find_search_obstacle(parts: list[Condition], sees: Iterable[Observation[Any]]) -> str | None:
    """Return why a search can't evaluate a combination of conditions, or None if it can."""
    for part in parts:
        if part.in_search is None:
            return part.why_not
    # A message that was sent may have arrived by the time that the other parts hold.
    if any(isinstance(observation, FutureObservation) for observation in sees):
        return UNSEARCHABLE_REASON
    return None


def _field_condition(session: Session, words: str, what: str, sign: str, value: str) -> Condition:
    """Build the comparison of a field with a value, as in `p1.phase == done`."""
    pid, field = split_field_name(session, what) or (what.partition(".")[0], "")
    kind = type(session.world.nodes[session.resolver.node(pid)])
    comparison = parse_comparison(session, pid, field, value)
    check_node_names(session, comparison)
    check_output_name(session, comparison)
    if sign in ORDERS and not _are_numbers(comparison.wanted):
        raise BadInput(f"{sign} compares only numbers; use == or != for {what}")

    def holds(state: State) -> bool:
        if sign in ORDERS:
            return _compare(comparison.current_value(state), sign, comparison.wanted)
        is_equal = comparison.holds(state)  # unlike `==`, it accepts an output's canonical form
        return not is_equal if sign == "!=" else is_equal

    def explain(state: State) -> str:
        return _describe_value(what, comparison, state)

    if not comparison.of_node:  # it is the node's last output or its clock
        return Condition(words, holds, None, why_not=NOT_A_FIELD_REASON, explain=explain)

    def in_search(system: System) -> Verdict:
        nodes = (node for node in system.all(kind) if node.pid == pid)
        return any(_compare(comparison.of(node), sign, comparison.wanted) for node in nodes)

    return Condition(words, holds, in_search, explain=explain)


def _describe_value(what: str, field: FieldCondition, state: State) -> str:
    value = field.current_value(state)
    if value is None:
        return f"{what} is {NO_VALUE}"
    # A short form or an output is text already, and needs no quotes.
    return f"{what} is {value if value and isinstance(value, str) else format_short(value)}"


def _two_fields_condition(
    session: Session, words: str, first: str, sign: str, second: str
) -> Condition:
    """Build the comparison of two fields, as in `a1.learned != a2.learned`."""
    left = locate_operand(session, first)
    right = locate_operand(session, second)
    now = left.current_value(session.state), right.current_value(session.state)
    if sign in ORDERS and not _are_numbers(*now):
        raise BadInput(f"{sign} compares only numbers; use == or != for {first} and {second}")

    def holds(state: State) -> bool:
        return _compare(left.current_value(state), sign, right.current_value(state))

    def explain(state: State) -> str:
        return f"{_describe_value(first, left, state)} and {_describe_value(second, right, state)}"

    if not (left.of_node and right.of_node):
        return Condition(words, holds, None, why_not=NOT_A_FIELD_REASON, explain=explain)
    kinds = {pid: type(node) for pid, node in session.world.nodes.items()}

    def list_values(system: System, operand: FieldCondition) -> list[Any]:
        """Return the field's value. It is in a list because a `System` lists nodes by role."""
        nodes = system.all(kinds[operand.pid])
        return [operand.of(node) for node in nodes if node.pid == operand.pid]

    def in_search(system: System) -> Verdict:
        pairs = product(list_values(system, left), list_values(system, right))
        return any(_compare(one, sign, other) for one, other in pairs)

    return Condition(words, holds, in_search, explain=explain)


def _compare(one: Any, sign: str, other: Any) -> bool:
    """Evaluate `one sign other`. An order such as `<` is false unless both are numbers."""
    if sign in ORDERS:
        return _are_numbers(one, other) and ORDERS[sign](one, other)
    is_equal = bool(one == other)
    return not is_equal if sign == "!=" else is_equal


def _are_numbers(*values: Any) -> bool:
    return all(isinstance(value, int | Fraction) for value in values)


def _in_flight_condition(session: Session, words: str, kind: str, is_negated: bool) -> Condition:
    """Build an "in flight" condition. A search treats a message as in flight once it is sent."""
    known = {name.lower(): event for name, event in session.protocol.events.items()}
    known |= {event.label.lower(): event for event in session.protocol.events.values()}
    event = known.get(kind.lower())
    if event is None:
        raise BadInput(describe_unknown("message", kind, list(session.protocol.events)))

    def holds(state: State) -> bool:
        is_in_flight = any(type(f.envelope.message) is event for f in state.flights.values())
        return not is_in_flight if is_negated else is_in_flight

    if is_negated or not issubclass(event, Message):
        return Condition(words, holds, None, why_not=UNSEARCHABLE_REASON)
    # A search sees only what is sent from now on, so `already` covers what is in flight at its
    # start.
    sends = FutureObservation(event, sent(event))
    already = holds(session.state)

    def in_search(system: System) -> Verdict:
        return already or bool(system.seen(sends))

    return Condition(words, holds, in_search, (sends,))


def _node_condition(session: Session, words: str, pid: Pid, status: str) -> Condition:
    """Build the condition that a node is "up", is "down" or has "decided"."""
    kind = type(session.world.nodes[session.resolver.node(pid)])
    if status == "decided":
        return _decision_condition(session, words, pid)
    wants_up = status == "up"

    def holds(state: State) -> bool:
        is_up = pid not in state.world.down
        return is_up == wants_up

    def in_search(system: System) -> Verdict:
        is_up = pid in {node.pid for node in system.up(kind)}
        return is_up == wants_up

    return Condition(words, holds, in_search)


def _decision_condition(session: Session, words: str, pid: Pid) -> Condition:
    """Build the condition that a node has decided.

    A search may see only new decisions, so `already` covers one that was made before its start.
    """
    events = session.protocol.events.values()
    decisions = tuple(outputs(event) for event in events if issubclass(event, Decision))
    already = pid in session.state.decisions

    def in_search(system: System) -> Verdict:
        return already or any(pid == who for each in decisions for who, _ in system.seen(each))

    return Condition(words, lambda state: pid in state.decisions, in_search, decisions)


def _read_property_condition(session: Session, words: str, name: str, status: str) -> Condition:
    """Find the property that a condition names, and build the condition with its sentences."""
    prop = find_property(session.properties, name)
    if prop is None:
        raise BadInput(describe_unknown("property", name, [p.name for p in session.properties]))
    plain = f"{quote_title(caption(prop.name, prop.label))} is {status}"
    otherwise = describe_unmet(prop, status)
    return _add_wording(_property_condition(words, prop, status), plain, otherwise)


def _property_condition(words: str, prop: Property, status: str) -> Condition:
    """Build the condition that a property is "violated" or "reached"."""

    def holds(state: State) -> bool:
        return quick_verdicts(state, [prop])[prop.name] == status

    is_goal = prop.kind == "eventually"
    searchable_status = "reached" if is_goal else "violated"
    if status != searchable_status:
        return Condition(words, holds, None, why_not=f"{prop.name} is never {status}")
    if prop.kind == "between":  # it compares two states, and `in_search` gets only one
        return Condition(words, holds, None, why_not=f"use search {prop.name} instead")
    if is_goal:
        return Condition(words, holds, prop, prop.sees)
    return Condition(words, holds, lambda system: not prop(system), prop.sees)
