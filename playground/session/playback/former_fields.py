"""Passes over the expectations of a stored file that a later change of its protocol has outdated.

An expectation does not affect the run, so the file still plays to its end. In a scenario that a
person has written, the same expectation is an error, because it is more likely to be a typo.
"""

from functools import partial
from typing import Any

from playground.catalog.scenario import Scenario
from playground.session.playback.expectations import SUMMARY_KEYS, compare
from playground.session.playback.fields import split_field_name
from playground.session.session import Session
from playground.text.errors import BadInput


def has_saved_fields(session: Session, end: dict[str, Any]) -> bool:
    """Check for the `[end]` that versions 0.1 to 0.5 saved. It has every variable, and is told by
    the keys that came with them: `outside`, and whether each node is up.
    """
    return end.keys() >= {"outside", *session.world.nodes}


def find_outdated_fields(session: Session, end: dict[str, Any]) -> dict[str, str]:
    """Return a warning for each saved value that its variable can no longer hold."""
    if not has_saved_fields(session, end):
        return {}
    found = {}
    for what in filter(partial(split_field_name, session), end):
        try:
            compare(session, 0, what, end[what])
        except BadInput as error:
            found[what] = f"a saved value is outdated, and not checked: {error.sentence}"
    return found


def omit_fields(table: dict[str, Any]) -> dict[str, Any]:
    """Return the expectations that name no variable or row, in a quoted key or a nested table."""
    return {
        what: expected
        for what, expected in table.items()
        if what in SUMMARY_KEYS or not ("." in what or isinstance(expected, dict))
    }


def drop_field_expectations(scenario: Scenario) -> None:
    scenario.end = omit_fields(scenario.end)
    for step in scenario.step:
        step.expect = omit_fields(step.expect)
