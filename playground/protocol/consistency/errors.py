"""Errors for histories that cannot be checked, and for searches that reach a limit."""

from collections.abc import Iterable


class BadHistory(ValueError):
    """A history that cannot be checked. The message explains why in one sentence."""


class TooLarge(BadHistory):
    """The search would exceed its memory limit."""


class OutOfTime(Exception):
    """The search reached its deadline without a verdict."""


class GaveUp(Exception):
    """The search reached its effort limit without a verdict."""


def unknown(what: str, name: str, known: Iterable[str]) -> str:
    """Format an error such as "unknown model 'x'; choose from register, queue"."""
    return f"unknown {what} {name!r}; choose from {', '.join(known)}"
