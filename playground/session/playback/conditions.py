"""Parses conditions: `p1.phase == done`, `a1 down and Promise in flight`, `p3 delivered b` ...

"not" binds more tightly than "and", and that more tightly than "or".
"""

import re

from playground.notation.node_names import NAME_PATTERN, name_text, parse_name
from playground.notation.property_names import caption, describe_unmet, find_property, quote_title
from playground.notation.quotes import QUOTED_PATTERN
from playground.notation.syntax_trees import split_at_word
from playground.protocol import Message, Pid, Property, System, Verdict, sent
from playground.protocol.role import variables
from playground.session.playback.field_conditions import SIGNS, read_comparison, read_membership
from playground.session.playback.output_conditions import read_outputs
from playground.session.playback.predicates import (
    UNSEARCHABLE_REASON,
    Condition,
    FutureObservation,
    join,
    negate,
)
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import quick_verdicts
from playground.text.errors import BadInput, describe_unknown
from playground.text.styled_text import format_short

COMPARISON_PATTERN = rf'((?:{QUOTED_PATTERN}|[^\s=!"])+?)\s*({"|".join(SIGNS)})\s*(\S.*)'
"""A field, whose node may be in quotes, a sign, and a value or another field."""

LASTING_VIOLATION_REASON = "a violation counts for the rest of a run, and it sees only one state"


def read(session: Session, words: str) -> Condition:
    """Parse a condition, or several joined by "and" and "or". Raises BadInput."""
    words = words.strip()
    parts = [_read_conjunction(session, each) for each in split_at_word(words, "or")]
    return join(words, parts, "or")


def _read_conjunction(session: Session, words: str) -> Condition:
    parts = [_read_negation(session, each) for each in split_at_word(words, "and")]
    return join(words, parts, "and")


def _read_negation(session: Session, words: str) -> Condition:
    """Parse a condition without "and" and "or", which may begin with "not"."""
    match = re.fullmatch(r"not\s+(\S.*)", words)
    if match is None or "not" in session.world.nodes:
        return _read_simple(session, words)._replace(words=words)
    found = negate(_read_simple(session, match[1]))._replace(words=words)
    if words.split()[-1] == "violated":
        return found._replace(in_search=None, why_not=LASTING_VIOLATION_REASON)
    return found


def _read_simple(session: Session, words: str) -> Condition:
    if match := re.fullmatch(COMPARISON_PATTERN, words):
        return read_comparison(session, *match.groups())
    if match := re.fullmatch(r"(no\s+)?(\S+)\s+in\s+flight", words):
        negation, kind = match.groups()
        flying = f"some {kind} is in flight"
        gone = f"no {kind} is in flight"
        found = _in_flight_condition(session, words, kind, is_negated=bool(negation))
        return _add_wording(found, gone, flying) if negation else _add_wording(found, flying, gone)
    if match := re.fullmatch(rf"({NAME_PATTERN})\s+(up|down)", words):
        node, status = match[1], match[2]
        opposite = "down" if status == "up" else "up"
        found = _node_condition(session, words, parse_name(node), status)
        return _add_wording(found, f"{node} is {status}", f"{node} is {opposite}")
    if match := re.fullmatch(r"(\S.*?)\s+(violated|reached)", words):
        return _read_property_condition(session, words, *match.groups())
    if match := re.fullmatch(r"(\S.*?)\s+(not\s+)?in\s+(\S.*)", words):
        member, negation, whole = match.groups()
        if membership := read_membership(session, member, whole):
            return negate(membership, f"{member} is not in {whole}") if negation else membership
    if outputs := read_outputs(session, words):
        return outputs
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


def _in_flight_condition(session: Session, words: str, kind: str, is_negated: bool) -> Condition:
    """Build an "in flight" condition. A search treats a message as in flight once it is sent."""
    known = {name.lower(): event for name, event in session.protocol.events.items()}
    known |= {event.label.lower(): event for event in session.protocol.events.values()}
    event = known.get(kind.lower())
    if event is None or not issubclass(event, Message):
        names = [
            name for name, each in session.protocol.events.items() if issubclass(each, Message)
        ]
        raise BadInput(describe_unknown("message", kind, names))

    def holds(state: State) -> bool:
        is_in_flight = any(type(f.envelope.message) is event for f in state.flights.values())
        return not is_in_flight if is_negated else is_in_flight

    if is_negated:
        return Condition(words, holds, None, why_not=UNSEARCHABLE_REASON)
    # A search sees only what is sent from now on, so `already` covers what is in flight at its
    # start.
    sends = FutureObservation(event, sent(event))
    already = holds(session.state)

    def in_search(system: System) -> Verdict:
        return already or bool(system.seen(sends))

    return Condition(words, holds, in_search, (sends,))


def _node_condition(session: Session, words: str, pid: Pid, status: str) -> Condition:
    """Build the condition that a node is "up" or "down"."""
    kind = type(session.world.nodes[session.resolver.node(pid)])
    wants_up = status == "up"

    def holds(state: State) -> bool:
        is_up = pid not in state.world.down
        return is_up == wants_up

    def in_search(system: System) -> Verdict:
        is_up = pid in {node.pid for node in system.up(kind)}
        return is_up == wants_up

    if wants_up:
        return Condition(words, holds, in_search, up=frozenset({pid}))
    return Condition(words, holds, in_search, down=frozenset({pid}))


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
