"""The form for a search: its target and its bounds."""

from __future__ import annotations

from functools import partial

from playground.protocol import Map
from playground.search.option_table import EFFORT, SCREEN_OPTIONS
from playground.search.request import (
    SearchRequest,
    Verb,
    default_limits,
    format_limit,
    goals,
    parse_limit,
    read,
    spell_auto,
)
from playground.session.playback.conditions import example_conditions
from playground.session.playback.conditions import read as read_condition
from playground.session.session import Session
from playground.text.property_names import full_title
from playground.text.styled_text import Line, line, make_visible, style_prose
from playground.tui.forms.form import Form, FormField, Values, choice_field, text_field

ANY_PROPERTY = "any"
"""The choice that checks every property."""

RISING = "a violation, raising the bounds"

KINDS: dict[str, Verb] = {
    "a violation": "search",
    "a dead end": "search",
    "a path to a goal": "reach",
    "a path to a condition": "way",
    "a showpiece": "show",
    "a bug, by fuzzing": "fuzz",
    RISING: "search",
}


def search_form(session: Session, values: Values) -> Form:
    """Build the search form. Its fields depend on the target, and its command names only the bounds
    that differ from the defaults.
    """
    offered = [
        kind for kind in KINDS if kind == "a path to a condition" or _target_names(session, kind)
    ]
    kind = choice_field("kind", "look for", offered, values, steers=True)
    verb = KINDS[kind.value]
    what = _target_field(session, kind.value, values)
    shown = what.value if verb in ("reach", "show") else ""
    bounds = default_limits(session, SearchRequest(verb, shown))
    auto = spell_auto(session) if kind.value == RISING else ""
    if auto:
        bounds = Map((option.name, bounds[option.name]) for option in EFFORT)
    limits = [
        _limit_field(name, format_limit(bounds[name]), values)
        for name in SCREEN_OPTIONS
        if name in bounds
    ]

    def spell(v: Values) -> str:
        target = v.get("what", what.value).strip()
        limits = {
            n: parse_limit(n, v.get(f"limit.{n}", format_limit(b))) for n, b in bounds.items()
        }
        given = Map((n, b) for n, b in limits.items() if b != bounds[n])
        aim = SearchRequest(verb, "" if target == ANY_PROPERTY else target, given, auto=auto)
        return str(read(session, str(aim)))

    return Form("search from here", (kind, what, *limits), spell)


def search_preview(session: Session, _: Form, values: Values) -> list[Line]:
    """Describe the chosen property, since its fixed name may not be the one in the literature."""
    return [
        line((f"{make_visible(full_title(p.name, p.label))}  ", "strong"), *style_prose(p.doc))
        for p in session.properties
        if p.name == values.get("what") and KINDS[values["kind"]] not in ("show", "way")
    ]


def _target_names(session: Session, kind: str) -> list[str]:
    match "a violation" if kind == RISING else kind:
        case "a violation":
            return [ANY_PROPERTY, *(p.name for p in session.properties if p.kind != "eventually")]
        case "a bug, by fuzzing":
            return [ANY_PROPERTY, *(p.name for p in session.properties)]
        case "a showpiece":
            return list(session.protocol.showpieces)
    return goals(session)


def _target_field(session: Session, kind: str, values: Values) -> FormField:
    if kind == "a path to a condition":
        first = f"{session.world.rules.pids[0]} down"
        value = values.get("what", first)
        known = [n for k in KINDS if k != kind for n in _target_names(session, k)]
        return text_field("what", "condition", first if value in known else value,
                    example_conditions(session), partial(read_condition, session))  # fmt: skip
    return choice_field(
        "what", "which", _target_names(session, kind), values, steers=kind == "a showpiece"
    )


def _limit_field(name: str, usual: str, values: Values) -> FormField:
    value = values.get(f"limit.{name}", usual)
    return text_field(
        f"limit.{name}", name, value, SCREEN_OPTIONS[name].hint, partial(parse_limit, name)
    )
