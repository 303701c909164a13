"""The one violation that the screen is about: in the banner, on the cards and in `!`."""

from __future__ import annotations

from playground.session.state import BrokenProperty, State

Violation = BrokenProperty


def find_violation(state: State) -> Violation | None:
    """Choose among the violations so far: a bug if there is one, and then the most important."""
    return min(state.broken, key=lambda broken: (not broken.bug, broken.position), default=None)
