"""Names a message by its kind, link and fields. Unlike an id, these survive an edit of a script."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import combinations

from playground.core import Envelope
from playground.protocol import Pid
from playground.session.state import InFlightMessage
from playground.text.commands import Selector
from playground.text.errors import BadInput
from playground.text.syntax_trees import read
from playground.values import text

MAX_FIELDS = 4
"""The most fields in a selector. It bounds the number of their combinations."""

MAX_VALUE_LENGTH = 40
"""The length above which a value is written only if it is needed to tell two messages apart."""


def find_route(envelope: Envelope) -> tuple[str, Pid, Pid]:
    """Return a message's kind and link. Messages that share them are *siblings*."""
    return type(envelope.message).__name__, envelope.src, envelope.dst


def propose_selectors(
    flight: InFlightMessage, among: Sequence[InFlightMessage]
) -> Iterator[Selector]:
    """Yield the selectors that tell a message from its siblings, with the fewest fields first.

    Short values are preferred, and then the first fields, which tend to be a term or a ballot.
    """
    envelope = flight.envelope
    kind, src, dst = find_route(envelope)
    siblings = [each.envelope for each in among if find_route(each.envelope) == (kind, src, dst)]
    older = among[: among.index(flight)]
    if any(each.envelope == envelope for each in older):  # a selector would take that copy
        return
    rivals = [sibling for sibling in siblings if sibling != envelope]
    layer: tuple[str, ...] = ()
    if envelope.path and any(rival.path != envelope.path for rival in rivals):
        layer = tuple(map(text, envelope.path))
        rivals = [rival for rival in rivals if rival.path == envelope.path]
    differences = {_find_differences(envelope, rival) for rival in rivals}
    telling = frozenset[str]().union(*differences)
    message = envelope.message
    values = {name: text(getattr(message, name)) for name in message.names() if name in telling}
    names = sorted(values, key=lambda name: len(values[name]) > MAX_VALUE_LENGTH)
    for count in range(MAX_FIELDS + 1):
        for chosen in combinations(names, count):
            if any(difference.isdisjoint(chosen) for difference in differences):
                continue
            with suppress(BadInput):  # the notation can't read every value back
                fields = tuple((name, read(values[name])) for name in chosen)
                yield Selector(kind=kind, src=src, dsts=(dst,), fields=fields, layer=layer)


def _find_differences(envelope: Envelope, rival: Envelope) -> frozenset[str]:
    """Return the fields whose values a rival lacks. One of another layer may lack a field."""
    own = envelope.message
    other = rival.message
    return frozenset(n for n in own.names() if getattr(other, n, None) != getattr(own, n))
