"""A challenge's goal in words, and what an attempt still lacks of it."""

from playground.checking.search.request import SearchRequest
from playground.notation.property_names import add_meaning, caption, describe_unmet, quote_title
from playground.protocol import Property
from playground.session.playback.conditions import read as read_condition
from playground.session.session import Session


def describe_goal(session: Session, request: SearchRequest) -> str:
    """Return the goal as a task, such as "violate Agreement", so that it reads as no verdict."""
    if request.verb == "way":
        return f"reach a state where {read_condition(session, request.what).plain}"
    if request.verb == "show":
        return f"show {request.what}"
    named = _find_named(session, request)
    if request.verb == "reach":
        return f"reach {' and '.join(map(_title, named))}"
    return " or ".join(map(_describe_failure, named)) or "violate a safety property"


def describe_missing(session: Session, request: SearchRequest) -> str:
    """Say which parts of the goal do not hold in the session's state, and never how to get them."""
    if request.verb == "way":
        return read_condition(session, request.what).explain(session.state)
    named = _find_named(session, request)
    if request.verb == "reach":
        unmet = (p for p in named if p.name not in session.state.goals)
        return "; ".join(describe_unmet(p, "reached") for p in unmet)
    return "; ".join(map(_describe_survival, named)) or "every safety property still holds"


def _find_named(session: Session, request: SearchRequest) -> list[Property]:
    return [session.protocol.property(name) for name in request.what.split()]


def _title(p: Property) -> str:
    return quote_title(caption(p.name, p.label))


def _describe_failure(p: Property) -> str:
    return f"make {_title(p)} unreachable" if p.kind == "eventually" else f"violate {_title(p)}"


def _describe_survival(p: Property) -> str:
    if p.kind == "eventually":
        return add_meaning(f"{_title(p)} has not been shown to be out of reach", p)
    return describe_unmet(p, "violated")
