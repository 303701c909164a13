"""How properties are named: by a label from the literature, a fixed name, and optional ids.

    label  Leader Completeness  may be missing
    name   leaders_have_it_all  usually that of its function
    ids    IC1, PX.S4           a paper's number for it, or a code of this project

Text leads with the label. All three are accepted as input.
"""

import re
from collections.abc import Collection, Iterable

from playground.files.migration import FORMER_LABELS
from playground.protocol.properties import Property
from playground.text.errors import BadInput

CODE_PATTERN = re.compile(r"\b[A-Z0-9]{2,3}\.[SL]\d+[a-z]?\b")
"""Matches an id such as PX.S4, which no paper uses, unlike IC1 or P2c."""


def find_property(properties: Collection[Property], typed: str) -> Property | None:
    """Return the property with this name or id, or else with this label, ignoring case.

    Labels also ignore spaces and punctuation, so that `leader-completeness` needs no quotes. Raises
    BadInput if several properties have the label.
    """
    for p in properties:
        if typed.lower() in map(str.lower, (p.name, *p.ids)):
            return p
    key = _normalize_label(typed)
    found = [p for p in properties if key and key == _normalize_label(p.label)]
    if not found and key in FORMER_LABELS:
        return find_property(properties, FORMER_LABELS[key])
    if len(found) > 1:
        names = ", ".join(p.name for p in found)
        raise BadInput(f"several properties have the label {typed!r}; choose from {names}")
    return found[0] if found else None


def _normalize_label(label: str) -> str:
    return "".join(filter(str.isalnum, label.lower()))


def literature_ids(label: str, ids: Iterable[str]) -> list[str]:
    """Return the ids worth showing, such as IC1: not codes, and not those that the label has."""
    new = (each for each in ids if each not in label and each != label.lower())
    return [each for each in new if not CODE_PATTERN.fullmatch(each)]


def distinct_label(name: str, label: str) -> str:
    """Return the label, or "" if it only repeats the name."""
    return "" if label.lower().replace(" ", "_").replace("-", "_") == name else label


def quote_title(title: str) -> str:
    """Quote a title that a sentence cannot treat as a name, unlike "Leader Completeness".

    A title may be a clause, a plural or a negation. Without quotes, "Promises are kept is violated"
    is no sentence, and "No deadlock is violated" reads as good news.
    """
    is_title_case = not any(word[0].islower() for word in title.split()[1:])
    may_be_negation = title.lower().startswith("no")
    return title if is_title_case and not may_be_negation else f'"{title}"'


def quote_full_title(name: str, label: str) -> str:
    """Return '"Value chosen" (chosen)', or the name if the label adds nothing."""
    return full_title(name, quote_title(distinct_label(name, label)))


def name_in_sentence(p: Property, *, short: bool = False) -> str:
    """Return 'goal "Value chosen" (chosen)', to follow "the". If `short`, a label stands alone.

    The noun makes a subject even of a function's name, such as `elected`.
    """
    noun = "goal" if p.kind == "eventually" else "property"
    if short:
        return f"{noun} {quote_title(caption(p.name, p.label))}"
    return f"{noun} {quote_full_title(p.name, p.label)}"


def title_counterexample(p: Property, protocol: str) -> str:
    """Return the title of a saved run in which a property fails."""
    verb = "misses" if p.kind == "eventually" else "violates"
    return f"How {protocol} {verb} the {name_in_sentence(p, short=True)}"


def describe_unmet(p: Property, wanted: str) -> str:
    """Say that a property is not yet `wanted` ("reached" or "violated"), and what it means."""
    title = quote_title(caption(p.name, p.label))
    is_safe = wanted == "violated" and p.kind != "eventually"
    return add_meaning(f"{title} still holds" if is_safe else f"{title} is not {wanted}", p)


def add_meaning(sentence: str, p: Property) -> str:
    """Append the first sentence of a property's docstring, which defines it, in parentheses."""
    sentences = re.split(r"(?<=\.) (?=[A-Z])", " ".join(p.doc.split()))
    meaning = sentences[0].removesuffix(".")
    if re.match(r"[A-Z][a-z]*\b", meaning):  # unlike a name such as S1
        meaning = meaning[0].lower() + meaning[1:]
    return f"{sentence} ({meaning})" if meaning else sentence


def caption(name: str, label: str) -> str:
    """Return the name on the screen: the label, or else the name."""
    return label or name


def full_title(name: str, label: str) -> str:
    """Return "Leader Completeness (leaders_have_it_all)", or the name if the label adds nothing."""
    return f"{label} ({name})" if distinct_label(name, label) else name


def full_titles(properties: Iterable[Property]) -> dict[str, str]:
    return {p.name: full_title(p.name, p.label) for p in properties}


def short_titles(properties: Iterable[Property]) -> dict[str, str]:
    """Return the label of each property, or else its name, for places too narrow for both."""
    return {p.name: caption(p.name, p.label) for p in properties}
