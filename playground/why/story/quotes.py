"""Collects the reasons that nodes state in some steps, and chooses those that a story quotes."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from playground.session.long_run import Slices
from playground.session.reasons import Reason, list_reasons
from playground.views.grouping import group_by
from playground.why.run import Move


class Quote(NamedTuple):
    step: int
    reason: Reason


def list_quotes(moves: Iterable[Move]) -> Slices[list[Quote]]:
    quotes = []
    for move in moves:
        yield 0
        if move.result.step.node_steps:
            quotes += [Quote(move.step, each) for each in list_reasons(move.before, move.action)]
    return quotes


def choose_quotes(quotes: Sequence[Quote], required: Collection[int], most: int) -> list[Quote]:
    """Return those of the `required` steps, and up to `most` in all, each sentence only once.

    The first of each kind shows how the protocol responds, and the last how it ends.
    """
    chosen = [each for each in quotes if each.step in required]
    kinds = group_by(lambda each: each.reason.kind, quotes).values()
    firsts = [alike[0] for alike in kinds]
    lasts = sorted((alike[-1] for alike in kinds), key=lambda each: -each.step)
    for quote in (*firsts, *lasts):
        if len(chosen) < most and all(quote.reason.text != each.reason.text for each in chosen):
            chosen.append(quote)
    return [each for each in quotes if each in chosen]
