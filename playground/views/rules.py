"""The rules that a run follows, and how it departs from them.

A protocol's docstring may state numbered rules. Each role of a run belongs to one such protocol:
the run's own, or one that it extends or uses as a layer. That gives a *sheet* for each protocol,
and one more for a protocol whose rules these only amend. A run departs from them with code that
they do not describe: a subclass, a known bug or a user's change.
"""

import sys
from collections.abc import Iterable, Iterator, Sequence
from inspect import cleandoc
from types import FunctionType, ModuleType
from typing import NamedTuple

from playground.catalog.catalog import Bug, load
from playground.catalog.changes import find_unchanged
from playground.catalog.protocol_index import bundled_files, name_module
from playground.catalog.rules import StatedRules, read_rules
from playground.protocol import Role
from playground.protocol.role import kinds
from playground.protocol.typed_values import choices_of, parameters_of
from playground.protocol.written_types import read_annotations
from playground.session.session import Session
from playground.text.english import add_full_stop, join_words
from playground.text.markdown import style_prose
from playground.text.styled_text import Line, line, make_visible
from playground.values import text

MAX_NAMED_MEMBERS = 4
"""The members of a subclass that a sentence names before it counts the others."""


class RuleSheet(NamedTuple):
    """The rules of one protocol in a run.

    protocol    its name, as `name_module` gives it
    departures  sentences on how the run differs from the rules
    settings    sentences on the options that it sets, and that no rule names
    briefly     the departures for an audience, which does not need the name of a known bug
    """

    protocol: str
    title: str
    rules: StatedRules
    departures: tuple[str, ...] = ()
    settings: tuple[str, ...] = ()
    briefly: tuple[str, ...] = ()

    def draw(self) -> list[Line]:
        """Return lines for the heading, the departures and settings, the preamble and the rules."""
        heading = line((make_visible(f"Rules: {self.title}"), "kind"))
        preamble = [style_prose(self.rules.preamble)] if self.rules.preamble else []
        rules = [
            line((f" {number}.", "dim"), " ", *style_prose(rule))
            for number, rule in enumerate(self.rules.items, 1)
        ]
        remarks = (*self.departures, *self.settings)
        warnings = [line(("! ", "warn"), *style_prose(each)) for each in remarks]
        return [heading, *warnings, *preamble, *rules]


def collect_sheets(session: Session, discreet: bool, subject: str = "This run") -> list[RuleSheet]:
    """Return the rules of a run's protocol, or of those that it extends, and of its layers.

    A `discreet` sheet names a known bug without describing it, which might answer a question.
    """
    return [
        _make_sheet(session, module, roles, discreet, subject)
        for module, roles in _group_roles(session).items()
    ]


def _make_sheet(
    session: Session, module: ModuleType, roles: Sequence[type[Role]], discreet: bool, subject: str
) -> RuleSheet:
    rules = _read_module_rules(module)
    assert rules is not None, "roles are grouped by the modules that have rules"
    is_own = module is session.protocol.module

    def runs(variant: type) -> bool:
        return any(issubclass(role, variant) for role in roles)

    # A protocol's own roles are what its rules describe, so only borrowed rules can differ here.
    differences = [] if is_own else [*_describe_subclasses(roles, module, session.bug)]
    announcement = ""
    if session.bug and runs(session.bug.role):
        differences += _list_bug_departures(session.bug, discreet)
        announcement = _announce_bug(session.bug, discreet, subject)
    else:  # `session.bug` has the role of only the first of several changes
        differences += [_describe_overrides(c.own) for c in session.changes if runs(c.role)]
    opening = f"{subject} departs from these rules"
    departures = tuple(add_full_stop(f"{opening}: {each}") for each in differences)
    # The bug is the last departure, and the announcement takes its place.
    briefly = (*departures[:-1], announcement) if announcement else departures
    settings: tuple[str, ...] = ()
    if is_own and (options := _list_unstated_options(session, rules)):
        settings = (f"{subject} sets {join_words(options)}, which may vary these rules.",)
    title = _read_short_title(module)
    return RuleSheet(name_module(module), title, rules, departures, settings, briefly)


def collect_lane_sheets(sessions: dict[str, Session], discreet: bool) -> list[RuleSheet]:
    """Return each protocol's rules once, with the departures of all lanes that run it."""
    merged: dict[str, RuleSheet] = {}
    for name, session in sessions.items():
        for sheet in collect_sheets(session, discreet, f'The lane "{name}"'):
            earlier = merged.get(
                sheet.protocol, RuleSheet(sheet.protocol, sheet.title, sheet.rules)
            )
            merged[sheet.protocol] = sheet._replace(
                departures=(*earlier.departures, *sheet.departures),
                settings=(*earlier.settings, *sheet.settings),
                briefly=(*earlier.briefly, *sheet.briefly),
            )
    return [*merged.values()]


def _list_unstated_options(session: Session, rules: StatedRules) -> list[str]:
    """Return the switches of the set-up that differ from their defaults, and that no rule names."""
    stated = " ".join(rules.items)
    hints = parameters_of(session.protocol.module.setup)
    chosen = session.protocol.convert(session.setup)
    options = []
    for name, parameter in session.protocol.parameters.items():
        value = chosen.get(name, parameter.default)
        is_switch = hints[name] is bool or choices_of(hints[name])
        is_stated = f"`{name}" in stated or (isinstance(value, str) and f"`{value}`" in stated)
        if is_switch and value != parameter.default and not is_stated:
            options.append(f"`{name}={text(value)}`")
    return options


def _read_module_rules(module: ModuleType | None) -> StatedRules | None:
    is_protocol = module is not None and callable(getattr(module, "setup", None))
    return read_rules(cleandoc(module.__doc__ or "")) if module and is_protocol else None


def _read_short_title(module: ModuleType) -> str:
    first_line = cleandoc(module.__doc__ or "").partition("\n")[0]
    return first_line.partition(":")[0].removesuffix(".")


def _group_roles(session: Session) -> dict[ModuleType, list[type[Role]]]:
    """Group the roles that run by the protocol whose rules describe them, the run's own first."""
    own = session.protocol.module
    has_rules = _read_module_rules(own) is not None
    outermost = {type(node) for node in session.nodes}
    groups: dict[ModuleType, list[type[Role]]] = {own: []} if has_rules else {}
    for role in dict.fromkeys(type(part) for node in session.nodes for part in kinds(node)):
        home = _find_home(role, own)
        # The run's own rules cover its nodes' classes, and any layer without rules of its own.
        if has_rules and (home is None or role in outermost):
            home = own
        if home is not None:
            groups.setdefault(home, []).append(role)
    for module in list(groups):
        for extended in _load_extended(module):
            groups.setdefault(extended, [])
    return groups


def _load_extended(module: ModuleType) -> list[ModuleType]:
    """Return the included protocols to whose rules those of this one refer."""
    rules = _read_module_rules(module)
    named = rules.list_extended() if rules else []
    included = (name for name in bundled_files() if name in named or name.split("/")[1] in named)
    return [load(name).module for name in included]


def _find_home(role: type[Role], own: ModuleType) -> ModuleType | None:
    """Return the nearest protocol with rules that defines a role or one of its bases."""
    for base in find_unchanged(role).__mro__:
        module = own if base.__module__ == own.__name__ else sys.modules.get(base.__module__)
        if _read_module_rules(module) is not None:
            return module
    return None


def _describe_subclasses(
    roles: Iterable[type[Role]], home: ModuleType, bug: Bug | None
) -> Iterator[str]:
    """Describe what the roles add to those of the protocol that states the rules."""
    for role in dict.fromkeys(map(find_unchanged, roles)):
        lineage = role.__mro__
        original = next(base for base in lineage if base.__module__ == home.__name__)
        added = [base for base in lineage if base not in original.__mro__]
        if bug is not None:  # it is a departure of its own
            added = [base for base in added if base is not bug.role]
        if _list_members(added):
            yield _describe_overrides(added)


def _list_bug_departures(bug: Bug, discreet: bool) -> list[str]:
    """Return the departure of a known bug, by its name, or one for each of a user's changes."""
    if bug.changes:
        return [_describe_overrides(change.own) for change in bug.changes]
    named = f"its {_name_role(bug)} has the known bug `{bug.name}`"
    summary = _summarize_bug(bug)
    return [f"{named}. {summary}" if summary and not discreet else named]


def _announce_bug(bug: Bug, discreet: bool, subject: str) -> str:
    """Say that a run has a known bug, without its name. Return "" for a user's changes."""
    if bug.changes:
        return ""
    if not discreet and (summary := _summarize_bug(bug)):
        return f"{subject} has a bug. {add_full_stop(summary)}"
    return f"{subject} has a bug in its {_name_role(bug)}."


def _name_role(bug: Bug) -> str:
    """Return the name of the correct role, of which the bug is a direct subclass."""
    return bug.role.__mro__[1].__name__.lstrip("_")


def _summarize_bug(bug: Bug) -> str:
    return " ".join(bug.doc.split("\n\n")[0].split())


def _describe_overrides(classes: Sequence[type]) -> str:
    """Name a subclass, which comes first in `classes`, and what they define."""
    names = [f"`{name}`" for name in _list_members(classes)]
    if len(names) > MAX_NAMED_MEMBERS + 1:  # "1 more" would be no shorter than the name
        names[MAX_NAMED_MEMBERS:] = [f"{len(names) - MAX_NAMED_MEMBERS} more members"]
    members = join_words(names)
    subclass = f"it runs the subclass `{classes[0].__name__}`"
    return f"{subclass}, with its own {members}" if members else subclass


def _list_members(classes: Iterable[type]) -> list[str]:
    """Return the methods, properties and fields that classes define, except special methods."""
    names: list[str] = []
    for each in classes:
        code = vars(each).items()
        names += [name for name, value in code if isinstance(value, FunctionType | property)]
        names += read_annotations(each)
    return [name for name in dict.fromkeys(names) if not name.startswith("__")]
