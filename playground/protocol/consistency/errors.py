"""Errors for histories that are malformed or use operations that the object does not have."""

from __future__ import annotations

from collections.abc import Iterable


class BadHistory(ValueError):
    """A history that cannot be checked. The message explains why in one sentence."""


def unknown(what: str, name: str, known: Iterable[str]) -> str:
    """Format an error such as "unknown model 'x'; choose from register, queue"."""
    return f"unknown {what} {name!r}; choose from {', '.join(known)}"
