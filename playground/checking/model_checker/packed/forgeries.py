"""Precomputes the forgeries that the adversary can make."""

from typing import NamedTuple

from playground.core import Envelope, World
from playground.core.adversary import as_forged
from playground.core.faults import require_known
from playground.protocol import Signed
from playground.protocol.crypto import needed, seal
from playground.values import replace


class Forgery(NamedTuple):
    """A requested envelope, the one that arrives, and the signatures that must have been sent."""

    wanted: Envelope
    made: Envelope
    needs: frozenset[Signed]


def prepare_forgery(start: World, wanted: Envelope) -> Forgery:
    """Return a forgery as it arrives once the signatures that it needs have been sent. A signed
    kind of message in a correct node's name also needs that node's signature on the whole.
    """
    auth = start.rules.model.auth
    needs = needed(wanted.message, auth, start.corrupt)
    if wanted.src not in start.corrupt:
        needs |= seal(wanted.message, wanted.src, auth)
    return Forgery(wanted, forge_envelope(replace(start, spoken=needs), wanted), needs)


def forge_envelope(world: World, wanted: Envelope) -> Envelope:
    """Return the envelope as the adversary can forge it. Raises NotEnabled."""
    require_known(world, wanted.src)
    require_known(world, wanted.dst)
    return as_forged(world, wanted)
