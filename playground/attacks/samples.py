"""Real messages to start a forgery from, and the digests that can be learned from them.

A message may carry a digest of its other fields, which an edit would invalidate. The protocol does
not declare this, so it is guessed: each hash function is tried on each other field, and on all of
them together, until one gives the value that a real message has.
"""

import inspect
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from itertools import product
from typing import Any
from weakref import WeakKeyDictionary

from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.protocol import Message, Signed, digest
from playground.protocol.written_types import read_annotations
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from playground.values import text

MAX_RECENT = 100
"""The number of messages in flight, and of past steps, to take samples from."""

REHEARSAL_STEPS = 80
"""The length of the honest run that supplies the messages that the session has not sent yet."""

_rehearsals: WeakKeyDictionary[Session, list[Envelope]] = WeakKeyDictionary()


def recent_messages(session: Session) -> list[Envelope]:
    """Return the messages in flight, then those of the last steps, each newest first."""
    step = session.state.step
    past = session.past(range(max(1, step - MAX_RECENT + 1), step + 1))
    sent = [flight for record in past for flight in record.sent]
    flights = [*sent[-MAX_RECENT:], *session.state.in_flight()[-MAX_RECENT:]]
    return list(dict.fromkeys(strip(flight.envelope) for flight in reversed(flights)))


def rehearsed_messages(session: Session) -> list[Envelope]:
    """Return the messages of a short run of the workload without failures."""
    if session not in _rehearsals and not is_program(session.protocol.name):
        run = Session(session.protocol, session.setup, session.world.rules.model)
        with suppress(BadInput):  # what was sent until then is still of use
            for line in (*workload(run), f"run fifo {REHEARSAL_STEPS}"):
                run.execute(line)
        sent = [*run.history.at(0).in_flight(), *(f for record in run.past() for f in record.sent)]
        _rehearsals[session] = list(dict.fromkeys(strip(flight.envelope) for flight in sent))
    return _rehearsals.get(session, [])


def strip(e: Envelope) -> Envelope:
    """Return an envelope without its tag and its time, which a forger does not choose."""
    return Envelope(e.src, e.dst, e.message, path=e.path)


Formula = Callable[[Message], Any]


def learn_digests(samples: Iterable[Message]) -> dict[str, Formula]:
    """Return the fields that are digests of other fields in messages of one kind, with formulas.

    The hash function is `digest`, or a function of the protocol that returns a `Digest`.

    For example, if a sample has `d == digest(request)`, the result maps "d" to a function that
    computes `digest(message.request)`.
    """
    found: dict[str, Formula] = {}
    for message in samples:
        for name, value in zip(message.names(), message, strict=True):
            for formula in _formulas(message, name) if isinstance(value, str) else ():
                with suppress(Exception):  # most functions do not take this argument
                    if name not in found and formula(message) == value:
                        found[name] = formula
    return found


def _formulas(message: Message, name: str) -> Iterator[Formula]:
    """Yield the ways in which the field `name` might be computed from the others."""
    # If the message's module is not loaded, `sys` stands in as one without hash functions.
    module = sys.modules.get(type(message).__module__, sys)
    functions: list[Any] = [f for f in vars(module).values() if inspect.isfunction(f)]
    # `Digest` is an alias of str. So `-> Digest` is stored as str, or as text if the module
    # postpones its annotations.
    hashes = [f for f in functions if read_annotations(f).get("return") in (str, "Digest")]
    others = [other for other in message.names() if other != name]
    value = text(getattr(message, name))
    # A field with the same value would make any function that returns its argument a hash.
    inputs = [[other] for other in others if text(getattr(message, other)) != value]
    if len(others) > 1:
        inputs.append(others)
    for hash_of, names, unsign in product([digest, *hashes], inputs, (False, True)):
        yield partial(_hash_fields, hash_of, names, unsign)


def _hash_fields(hash_of: Callable[[Any], Any], names: list[str], unsign: bool, m: Message) -> Any:
    """Hash one field of a message, or a tuple of several. `unsign` removes their signatures."""
    values = [getattr(m, name) for name in names]
    values = [v.body if unsign and isinstance(v, Signed) else v for v in values]
    return hash_of(values[0] if len(values) == 1 else tuple(values))
