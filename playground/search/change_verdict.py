"""The sentences about a change that a search and the fuzzer share.

A *change* is a user's variant of a protocol, which overrides some of its methods.
"""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from playground.catalog.given_settings import split_setup
from playground.model_checker.exhaustive.coverage import Line, LineTracer
from playground.protocol import Property
from playground.search.lemmas import list_promises
from playground.search.sentences import MAX_UNEXECUTED_LINES, Sentence
from playground.search.syntax import Syntax
from playground.search.verdicts import doubt_change, name_changes
from playground.session.session import Session
from playground.text.english import join_words
from playground.text.errors import BadInput
from playground.text.verdict import Verdict


def name_subject(session: Session) -> str:
    """Name the protocol in a report's heading, which must not suggest that an unused change ran."""
    protocol = session.protocol
    if session.changes:
        return f"{protocol.name} with {join_words(change.name for change in session.changes)}"
    if unused := [protocol.changes[name].name for name in session.mask.unused]:
        return f"{protocol.name} WITHOUT {join_words(unused)}"
    return protocol.name


def select_unrun(session: Session, lines: Iterable[Line]) -> list[Line]:
    """Return those of the lines that belong to the changes, and did not run at the start either."""
    # `own` are the classes that hold a change's code, as opposed to the roles that it edits.
    classes = [own for change in session.changes for own in change.own]
    files = {Path(inspect.getfile(own)).name for own in classes}
    names = {name for own in classes for name in vars(own)}
    # A search traces only its steps, so start a session again to see which lines that runs.
    tracer = LineTracer(session.nodes)
    model = session.world.rules.model
    tracer.trace(lambda: Session(session.protocol, session.setup, model))
    unrun_at_start = {(each.file, each.number) for each in tracer.list_all_lines(tracer.unrun)}
    changed = (each for each in lines if each.file in files and each.function in names)
    return [each for each in changed if (each.file, each.number) in unrun_at_start]


def describe_clean_change(
    session: Session, unrun: Sequence[Line], breaks_lemma: bool = False
) -> Iterator[Sentence]:
    """Give the verdict on a change for which no run has broken a promise.

    `unrun` are lines of the change.
    """
    doubts = ["a lemma fails"] if breaks_lemma else []
    if unrun:
        doubts.append("the lines below never ran")
    if doubts:
        yield Sentence(doubt_change(session, ", and ".join(doubts)).format_sentence(), "warn")
    else:
        clean = Verdict("not found", scope=f"with {name_changes(session)}").format_sentence()
        yield Sentence(f"{clean} That is no proof: it covers only the runs below.", "warn")
    yield from (Sentence(str(line), indent=2) for line in unrun[:MAX_UNEXECUTED_LINES])
    if not unrun and (sizes := _list_sizes(session)):
        tried = join_words(f"{name}={value}" for name, value in sizes.items())
        yield Sentence(f"All runs have {tried}. Some changes fail only with more nodes.", "warn")


def describe_open_safety(session: Session, broken: Property, syntax: Syntax) -> Iterator[Sentence]:
    """Say that a missed goal does not show whether a change is safe."""
    if broken.kind == "eventually" and (promises := list_promises(session)):
        doubt = doubt_change(session, "this run is about progress").format_sentence()
        yield Sentence(f"{doubt} For safety, search with {syntax.spell_auto_search(promises)}.")


def _list_sizes(session: Session) -> dict[str, int]:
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
