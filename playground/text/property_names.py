"""Property names for display: the label from the literature, and the fixed name that users type."""

from __future__ import annotations

from collections.abc import Iterable

from playground.protocol.properties import Property


def distinct_label(name: str, label: str) -> str:
    """Return the label, or "" if it only repeats the name."""
    return "" if label.lower().replace(" ", "_").replace("-", "_") == name else label


def verdict_phrase(p: Property, verdict: str) -> str:
    """Return "leaders_have_it_all is violated (Leader Completeness)".

    The verdict follows the name directly, because users' scripts match "NAME is violated".
    """
    label = distinct_label(p.name, p.label)
    return f"{p.name} {verdict} ({label})" if label else f"{p.name} {verdict}"


def caption(name: str, label: str) -> str:
    """Return the name on the screen: the label, or else the name."""
    return label or name


def full_title(name: str, label: str) -> str:
    """Return "Leader Completeness (leaders_have_it_all)", or the name if the label adds nothing."""
    return f"{label} ({name})" if distinct_label(name, label) else name


def full_titles(properties: Iterable[Property]) -> dict[str, str]:
    """Return the `full_title` of each property by name."""
    return {p.name: full_title(p.name, p.label) for p in properties}


def short_titles(properties: Iterable[Property]) -> dict[str, str]:
    """Return the label of each property, or else its name, for places too narrow for both."""
    return {p.name: caption(p.name, p.label) for p in properties}
