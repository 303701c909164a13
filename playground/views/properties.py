"""Property names for display: the label from the literature, and the fixed name that users type."""

from __future__ import annotations

from collections.abc import Iterable

from playground.protocol.properties import Property


def full_title(name: str, label: str) -> str:
    """Return "Leader Completeness (leaders_have_it_all)", or the name if the label adds nothing."""
    same = label.lower().replace(" ", "_").replace("-", "_") in ("", name)
    return name if same else f"{label} ({name})"


def full_titles(properties: Iterable[Property]) -> dict[str, str]:
    """Return the `full_title` of each property by name."""
    return {p.name: full_title(p.name, p.label) for p in properties}


def short_titles(properties: Iterable[Property]) -> dict[str, str]:
    """Return the label of each property, or else its name, for places too narrow for both."""
    return {p.name: p.label or p.name for p in properties}
