"""Finds the properties whose violation is beside the point of a lesson.

A protocol also checks properties that it gives up, such as linearizability in a causal store. If a
lesson is about such a violation, it expects it. Otherwise the violation is only noted. A property
that merely needs an assumption which the model lacks is not waived in a lesson: the protocol is
built to keep it, so its violation is news. So is whatever a bug breaks, except for a lemma that the
script itself gives up.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from playground.catalog.scenario import Scenario
from playground.notation.property_names import find_property
from playground.protocol import Model, Property

if TYPE_CHECKING:
    from playground.catalog.comparison import Lane

_FAILING_WORDS = ("violated", "blocked", "livelock")

_GOAL_WORD = re.compile(r""""([^"]*)"|'([^']*)'|([^\s=,]+)""")
"""A word of a challenge's goal, in either kind of quotes or bare. One of the groups matches."""


def list_expected_violations(
    properties: Sequence[Property], tables: Iterable[Mapping[str, Any]]
) -> set[str]:
    """Return the names of the properties that tables of expectations want violated."""
    keys = {key for table in tables for key, word in table.items() if word == "violated"}
    return _find_names(properties, keys)


def list_expected_failures(
    properties: Sequence[Property], tables: Iterable[Mapping[str, Any]]
) -> set[str]:
    """Return the names of the properties that tables of expectations want violated or stuck."""
    keys = {key for table in tables for key, word in table.items() if word in _FAILING_WORDS}
    return _find_names(properties, keys)


def list_checked_properties(properties: Sequence[Property], scenario: Scenario) -> set[str]:
    """Return the names of the properties about which a scenario has any expectation."""
    tables = [scenario.end, *(step.expect for step in scenario.step)]
    return _find_names(properties, {key for table in tables for key in table})


def find_waived(
    properties: Sequence[Property],
    model: Model,
    script: Scenario | Lane,
    tables: Sequence[Mapping[str, Any]],
) -> frozenset[str]:
    """Return the waived properties of a script with these expectations.

    A script without any has not said what it is about. Like one with a bug, it waives only the
    lemmas that it lists. It may also expect those to be violated, as a saved run does.
    """
    given_up = frozenset(model.gives_up)
    # A change's model gives up every lemma, unless the script replaces that list with its own.
    lemmas = {p.name for p in properties if p.lemma and script.model.gives_up}
    if not any(tables) or script.setup.get("bug"):
        return given_up & lemmas
    return given_up - (list_expected_failures(properties, tables) - lemmas)


def find_waived_in_scenario(
    properties: Sequence[Property], model: Model, scenario: Scenario
) -> frozenset[str]:
    """Return the waived properties of a scenario. A challenge is about those in its goal."""
    if scenario.challenge is None:
        tables = [scenario.end, *(step.expect for step in scenario.step)]
        return find_waived(properties, model, scenario, tables)
    words = ("".join(parts) for parts in _GOAL_WORD.findall(scenario.challenge.goal))
    wanted = _find_names(properties, words)
    return find_waived(properties, model, scenario, [dict.fromkeys(wanted, "violated")]) - wanted


def _find_names(properties: Sequence[Property], words: Iterable[str]) -> set[str]:
    return {p.name for word in words if (p := find_property(properties, word))}
