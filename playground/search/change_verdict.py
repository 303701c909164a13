"""The sentences about a change that a search and the fuzzer share.

A *change* is a user's variant of a protocol, which overrides some of its methods.
"""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from playground.model_checker.exhaustive.coverage import Line, LineTracer
from playground.protocol import Property
from playground.search.lemmas import list_promises
from playground.search.quorums import counts_majority, list_quorum_rules, list_sizes
from playground.search.sentences import MAX_UNEXECUTED_LINES, Sentence
from playground.search.syntax import Syntax
from playground.session.session import Session
from playground.text.english import join_words


def name_changes(session: Session) -> str:
    names = [change.name for change in session.changes]
    return f"the {'change' if len(names) == 1 else 'changes'} {join_words(names)}"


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


def describe_clean_change(session: Session, unrun: Sequence[Line]) -> Iterator[Sentence]:
    """Say how much it means that no violation was found. `unrun` are lines of the change."""
    clean = f"No violation found with {name_changes(session)}"
    if not unrun:
        yield Sentence(f"{clean}. That is no proof: it covers only the runs below.", "warn")
        if sizes := list_sizes(session):
            tried = join_words(f"{name}={value}" for name, value in sizes.items())
            yield Sentence(
                f"They all have {tried}. Some changes fail only with more nodes.", "warn"
            )
        return
    yield Sentence(f"Unknown. {clean}, but these of its lines were not tested:", "warn")
    yield from (Sentence(str(line), indent=2) for line in unrun[:MAX_UNEXECUTED_LINES])


def qualify_violation(session: Session, broken: Property, syntax: Syntax) -> Iterator[Sentence]:
    """Say why a violation may not show that a change is unsafe."""
    if broken.kind == "eventually" and (promises := list_promises(session)):
        advice = f"For that, search with {syntax.spell_auto_search(promises)}."
        yield Sentence(f"This is about progress, and leaves safety open. {advice}")
    # Suppose that a change elects with 4 of 5 acceptors and decides with 2. That is safe, but a
    # property that takes 3 votes for a quorum no longer describes the protocol.
    if counts_majority(broken.check) and (rules := list_quorum_rules(session)):
        shared = f"{broken.name} counts a majority, like the original {join_words(rules)}"
        doubt = "With other quorums, only nodes that decide differently show a bug"
        advice = f"{'--way' if syntax.is_shell else ':way'} can look for those"
        yield Sentence(f"But {shared}. {doubt}; {advice}.", "warn")
