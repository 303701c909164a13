"""Tells the violation of a lemma from that of a promise.

A *promise* is a safety property that users rely on, such as agreement. A change must keep it,
whereas it may violate a lemma and still be correct.
"""

from playground.checking.findings.syntax import Syntax
from playground.notation.property_names import name_in_sentence
from playground.protocol import Property
from playground.session.blame import is_guaranteed
from playground.session.session import Session


def is_only_lemma(ended: Session, broken: Property) -> bool:
    """Check whether the run that a session has ended violates lemmas, and nothing else."""
    violated = {each.property for each in ended.state.broken}
    return broken.lemma and violated.isdisjoint(list_promises(ended))


def describe_lemma(session: Session, lemma: Property, syntax: Syntax) -> str:
    """Say that a run has broken no promise yet, and how to look for one that does."""
    title = name_in_sentence(lemma, short=True)
    fact = f"The {title} is a lemma: the proof relies on it, but this run breaks no promise yet."
    if promises := list_promises(session):
        return f"{fact} To look for a broken promise, use {syntax.spell_auto_search(promises)}."
    return fact


def list_promises(session: Session) -> list[str]:
    """Return the names of the safety properties that the protocol guarantees to its users."""
    model = session.world.rules.model
    safety = (p for p in session.properties if p.kind != "eventually")
    return [p.name for p in safety if not p.lemma and is_guaranteed(model, p)]
