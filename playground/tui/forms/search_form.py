"""The form for a search: its target and its bounds."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from playground.checking.search.option_table import EFFORT, SCREEN_OPTIONS
from playground.checking.search.request import (
    SearchRequest,
    Verb,
    default_limits,
    format_limit,
    goals,
    parse_limit,
    read,
    spell_auto,
)
from playground.notation.property_names import short_titles
from playground.protocol import Map
from playground.session.playback.conditions import example_conditions
from playground.session.playback.conditions import read as read_condition
from playground.session.session import Session
from playground.text.layer_names import name_field
from playground.text.markdown import style_prose
from playground.text.styled_text import Line
from playground.tui.forms.form import Form, FormField, Values, choice_field, text_field

ANY_PROPERTY = "any"
"""The choice that checks every property."""

# What a search can look for, as the form's first field offers it.
VIOLATION = "a violation"
DEAD_END = "a dead end"
GOAL = "a path to a goal"
CONDITION = "a path to a condition"
SHOWPIECE = "a showpiece"
FUZZING = "a bug, by fuzzing"
RISING = "a violation, raising the bounds"

KINDS: dict[str, Verb] = {
    VIOLATION: "search",
    DEAD_END: "search",
    GOAL: "reach",
    CONDITION: "way",
    SHOWPIECE: "show",
    FUZZING: "fuzz",
    RISING: "search",
}


def search_form(session: Session, values: Values) -> Form:
    """Build the search form. Its fields depend on the target, and its command names only the bounds
    that differ from the defaults.
    """
    offered = [kind for kind in KINDS if kind == CONDITION or _target_names(session, kind)]
    kind = choice_field("kind", "look for", offered, values, steers=True)
    verb = KINDS[kind.value]
    what = _target_field(session, kind.value, values)
    subject = what.value if kind.value in (GOAL, SHOWPIECE) else ""
    bounds = default_limits(session, SearchRequest(verb, subject))
    auto = spell_auto(session) if kind.value == RISING else ""
    if auto:  # the search raises the other bounds itself
        bounds = Map((option.name, bounds[option.name]) for option in EFFORT)
    limits = [
        _limit_field(name, _format_default(name, bounds[name]), values)
        for name in SCREEN_OPTIONS
        if name in bounds
    ]

    def spell(v: Values) -> str:
        target = v.get("what", what.value).strip()
        changed = _read_changed_limits(v, bounds)
        request = SearchRequest(verb, "" if target == ANY_PROPERTY else target, changed, auto=auto)
        return str(read(session, str(request)))  # reading it checks it

    return Form("search from here", (kind, what, *limits), spell)


def _read_changed_limits(values: Values, defaults: Mapping[str, Any]) -> Map[str, Any]:
    """Return the limits whose fields differ from their defaults. Raises BadInput."""
    changed = {}
    for name, default in defaults.items():
        usual = _format_default(name, default)
        typed = values.get(f"limit.{name}", usual).strip()
        if typed != usual:
            changed[name] = parse_limit(name, typed)
    return Map(changed)


def _format_default(name: str, default: int | None) -> str:
    """Leave the forgeries empty, since even a bound of 0 keeps traitors from lying."""
    return "" if name == "forgeries" else format_limit(default)


def search_preview(session: Session, _: Form, values: Values) -> list[Line]:
    """Describe the chosen property."""
    return [
        style_prose(p.doc)
        for p in session.properties
        if p.name == values.get("what") and values["kind"] not in (SHOWPIECE, CONDITION)
    ]


def _target_names(session: Session, kind: str) -> list[str]:
    if kind in (VIOLATION, RISING):
        return [ANY_PROPERTY, *(p.name for p in session.properties if p.kind != "eventually")]
    if kind == FUZZING:
        return [ANY_PROPERTY, *(p.name for p in session.properties)]
    if kind == SHOWPIECE:
        return list(session.protocol.showpieces)
    return goals(session)


def _target_field(session: Session, kind: str, values: Values) -> FormField:
    if kind != CONDITION:
        titles = {} if kind == SHOWPIECE else short_titles(session.properties)
        names = {name: titles.get(name, name_field(name)) for name in _target_names(session, kind)}
        return choice_field("what", "which", names, values, steers=kind == SHOWPIECE)
    example = f"{session.world.rules.pids[0]} down"
    value = values.get("what", example)
    if any(value in _target_names(session, other) for other in KINDS if other != CONDITION):
        value = example  # it was left over from another kind of search
    check = partial(read_condition, session)
    return text_field("what", "condition", value, example_conditions(session), check)


def _limit_field(name: str, usual: str, values: Values) -> FormField:
    def check(typed: str) -> None:
        if typed.strip() != usual:
            parse_limit(name, typed)

    value = values.get(f"limit.{name}", usual)
    return text_field(f"limit.{name}", name, value, SCREEN_OPTIONS[name].hint, check)
