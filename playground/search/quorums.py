"""Finds where the verdict on a change depends on the sizes of its quorums and of its cluster.

A *change* is a user's variant of a protocol, which overrides some of its methods. If it uses other
quorums, a property that counts a majority may fail although the change is safe.
"""

from __future__ import annotations

import ast
from contextlib import suppress
from inspect import getsource, isfunction
from itertools import product
from textwrap import dedent
from typing import Any

from playground.catalog.given_settings import split_setup
from playground.catalog.idle_members import list_members, list_names
from playground.protocol import Property
from playground.session.session import Session
from playground.text.errors import BadInput

MAJORITY_NAMES = frozenset({"majority", "is_majority"})


def counts_majority(function: object) -> bool:
    """Check whether a function counts a majority, itself or through the functions that it calls."""
    pending = [function]
    for each in pending:  # it grows in the loop
        if isfunction(each):
            names = {name for name in list_names(each.__code__) if isinstance(name, str)}
            if names & MAJORITY_NAMES:
                return True
            called = filter(isfunction, map(each.__globals__.get, names))
            pending += [other for other in called if other not in pending]
    return False


def list_quorum_rules(session: Session) -> list[str]:
    """Return the methods whose originals count a majority, and whose overrides may not."""
    rules: list[str] = []
    for change in session.changes:
        overrides = {name: vars(own).get(name) for own in change.own for name in list_members(own)}
        for base, (name, override) in product(change.bases, overrides.items()):
            original = getattr(base, name, None)
            if counts_majority(original) and not _keeps_quorum(original, override):
                rules.append(name)
    return rules


def _keeps_quorum(original: object, override: object) -> bool:
    """Check whether an edited copy of a method still counts its majority in the same words."""
    counts = _read_counts(original)
    return bool(counts) and counts == _read_counts(override)


def _read_counts(function: Any) -> set[str]:
    """Return the comparisons and calls in a function's source that name a majority."""
    try:
        tree = ast.parse(dedent(getsource(function)))
    except (OSError, TypeError, SyntaxError):
        return set()
    texts = (
        ast.unparse(node) for node in ast.walk(tree) if isinstance(node, ast.Compare | ast.Call)
    )
    return {text for text in texts if any(f"{name}(" in text for name in MAJORITY_NAMES)}


def list_rules_in_doubt(session: Session, broken: Property) -> list[str]:
    """Return the changed rules because of which a violated property may not describe the protocol.

    Suppose that a change elects with 4 of 5 acceptors and decides with 2. That is safe, but it
    violates a property that takes 3 votes for a quorum.
    """
    is_safety = broken.kind != "eventually"
    return list_quorum_rules(session) if is_safety and counts_majority(broken.check) else []


def list_sizes(session: Session) -> dict[str, int]:
    """Return the settings that add nodes if they are raised, with their present values."""
    protocol = session.protocol
    settings, _ = split_setup(protocol, session.setup)
    defaults = {name: each.default for name, each in protocol.parameters.items()}
    sizes = {}
    for name, value in (defaults | protocol.convert(settings)).items():
        with suppress(BadInput):
            if type(value) is int and value > 0:
                larger = protocol.setup({**settings, name: value + 1})
                if len(larger) > len(session.nodes):
                    sizes[name] = value
    return sizes
