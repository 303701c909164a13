"""Says in a few words which goals a stuck run misses."""

from __future__ import annotations

from collections.abc import Sequence

from playground.session.verdicts import Status
from playground.text.english import capitalise, join_words
from playground.text.property_names import quote_title


def describe_stuck(verdict: Status, titles: Sequence[str]) -> str:
    """Return "Blocked: no Termination". A title such as "Value chosen" needs a sentence."""
    if not titles:
        return capitalise(verdict)
    if all(map(is_noun, titles)):
        return f"{capitalise(verdict)}: no {join_words(titles, 'or')}"
    misses = "never reaches" if verdict == "livelock" else "cannot reach"
    return f"{capitalise(verdict)}: the run {misses} {join_words(map(quote_title, titles), 'or')}"


def is_noun(title: str) -> bool:
    """Check whether a title is a term of the literature, unlike a clause or a function's name."""
    is_participle = title.endswith(("ed", "en"))
    return title[:1].isupper() and quote_title(title) == title and not is_participle
