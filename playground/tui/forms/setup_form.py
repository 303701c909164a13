"""The form for a protocol's sizes, options and known bugs."""

import inspect
import shlex
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from playground.catalog.arguments import as_notation, convert_argument
from playground.catalog.catalog import ProtocolFile
from playground.catalog.changes import Change
from playground.catalog.given_settings import has_names, spell_given, split_setup
from playground.catalog.idle_members import list_members
from playground.catalog.modules import report_errors
from playground.catalog.settings import create_nodes, read_setup
from playground.notation.property_names import short_titles
from playground.protocol import Layers
from playground.protocol.typed_values import parameters_of
from playground.text.english import join_words
from playground.text.errors import BadInput
from playground.text.layer_names import name_field
from playground.text.markdown import style_prose
from playground.text.styled_text import Line, line, make_visible
from playground.tui.forms.form import Form, FormField, Values, choice_field, text_field, typed_field
from playground.values import text

NO_BUG = "none"


def setup_form(protocol: ProtocolFile, current: Mapping[str, Any], values: Values) -> Form:
    """Build a form that starts at the `current` set-up and produces `setup NAME=VALUE ...`.

    The command names only non-default values. Raises BadInput if there is nothing to choose.
    """
    with report_errors(protocol.module, "setup"):
        kinds = parameters_of(protocol.module.setup)
    defaults = {name: _format_default(p.default) for name, p in protocol.parameters.items()}
    settings, given_state = split_setup(protocol, current)
    written = {k: v if isinstance(v, str) else as_notation(v) for k, v in settings.items()}
    written |= {name: spell_given(protocol, name, value) for name, value in given_state.items()}
    shown = {**defaults, **written, **values}
    fields = [_make_field(name, kinds[name], shown[name], defaults[name]) for name in defaults]
    if protocol.bugs:
        defaults["bug"] = NO_BUG
        fields.append(_make_bug_field(protocol, current, shown))
    for name in ["names", *given_state] if has_names(protocol, current) else given_state:
        defaults[name] = ""
        fields.append(text_field(name, name, shown[name], "given; clear it to leave it out"))
    if not fields:
        raise BadInput(f"{protocol.name} has no sizes, options or known bugs")

    def spell(filled: Values) -> str:
        chosen = {name: filled[name].strip() for name in defaults}
        return shlex.join(["setup", *(f"{k}={v}" for k, v in chosen.items() if v != defaults[k])])

    return Form(f"set up {protocol.name}", tuple(fields), spell)


def _make_bug_field(protocol: ProtocolFile, current: Mapping[str, Any], shown: Values) -> FormField:
    """Offer the known bugs, the file's own changes, and the combinations that are likely meant."""
    # A mask says why a bug or change cannot show, and `needs` has the settings that let it.
    suggested = protocol.find_mask({}).needs.get("bug", NO_BUG)
    present = [bug.name for bug in map(protocol.find_bug, (current, shown)) if bug]
    choices = {name: name_field(name) for name in (NO_BUG, *protocol.bugs, suggested, *present)}
    chosen = protocol.find_bug(shown)
    label = "bug or change" if protocol.changes else "known bug"
    return choice_field("bug", label, choices, {"bug": chosen.name if chosen else NO_BUG})


def _format_default(value: Any) -> str:
    return value.protocol if isinstance(value, Layers) else text(value)


def _make_field(name: str, kind: Any, value: str, default: str) -> FormField:
    def check(entered: str) -> None:
        if not entered.strip():
            raise BadInput(f"enter a value, such as {default}")
        if kind is not Layers and entered.strip() != default:
            convert_argument(entered, kind)

    if kind is Layers:
        return text_field(name, name, value, "a protocol", check)
    return replace(typed_field(name, name, kind, value, ()), check=check)


def _describe_change(change: Change) -> str:
    members = join_words(name for own in change.own for name in list_members(own))
    return f"{change.name} changes {members} of {change.bases[0].__name__}."


def setup_preview(protocol: ProtocolFile, form: Form, values: Values) -> list[Line]:
    """Describe the nodes, and the chosen bug or else the parameters.  Raises BadInput."""
    setup = read_setup(form.spell(values))
    roles = Counter(type(node).__name__ for node in create_nodes(protocol, setup))
    nodes = line(
        ("nodes ", "dim"), make_visible(", ".join(f"{n} {role}" for role, n in roles.items()))
    )
    about = inspect.getdoc(protocol.module.setup) or ""
    bug = protocol.find_bug(setup)
    if bug and bug.changes:
        about = " ".join(map(_describe_change, bug.changes))
    elif bug:
        broken = short_titles(map(protocol.property, bug.breaks))
        about = f"{bug.doc} Violates {', '.join(broken.values())}."
    masked = make_visible(protocol.find_mask(setup).describe("form"))
    warning = [line((masked, "warn"))] if masked else []
    return [*warning, nodes, style_prose(" ".join(about.split()))]
