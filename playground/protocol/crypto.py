"""Symbolic cryptography: a signature is a value that only the holder of the key can create.

The receiver of a `Signed` value may read, store and forward it. With auth "sig" the playground
refuses to forge another node's signature, so a protocol only needs to check who signed what. With
any other auth a signature is an unverified claim that a Byzantine node can fabricate.

A `Tagged` value carries an authenticator instead: one message authentication code (MAC) per
receiver, computed with the key that the receiver shares with the author. With auth "mac" or "sig"
no other node can create it. Each receiver can verify only its own MAC, so a node that forwards the
value cannot know whether others will accept it.
"""

from collections import OrderedDict
from collections.abc import Iterator, Set
from functools import lru_cache
from hashlib import sha256
from typing import Any

from playground.protocol.events import Event, Pid
from playground.protocol.model import Auth
from playground.values import Map, parts_of, text

Digest = str
"""The hash of a value."""

MAX_PREIMAGES = 4096
"""The number of digests whose values are kept. It bounds the memory that a search takes."""

PREIMAGES: OrderedDict[Digest, Any] = OrderedDict()
"""The values of the latest digests. Only labels read them, so they cannot affect a run."""


def digest(value: Any) -> Digest:
    """Return a short hash of a value, such as `h3fa9c1e`, which is assumed to be collision-free."""
    hashed = f"h{sha256(text(value).encode()).hexdigest()[:7]}"
    if type(value) not in (list, set, dict):  # these may change after they are hashed
        PREIMAGES.pop(hashed, None)  # so that it is the newest again
        PREIMAGES[hashed] = value
        if len(PREIMAGES) > MAX_PREIMAGES:
            PREIMAGES.popitem(last=False)
    return hashed


class Signed[B = Any](Event):
    """A `body` signed by the node `by`. A signed body forms a signature chain.

    The type parameter is the type of the body, as in `proofs: frozenset[Signed[Prepare]]`.
    """

    body: B
    by: Pid


class Tagged(Signed[Any]):
    """A `body` with an authenticator from `by`, whose MACs are valid for the nodes in `good`."""

    good: frozenset[Pid]


def needed(value: Any, auth: Auth, keys: Set[Pid]) -> frozenset[Signed]:
    """Return the signatures and MACs in `value` that cannot be created with the keys of the nodes
    in `keys`. A forger must have seen them in earlier messages.

    Each MAC is listed separately, and both its author and its receiver can create it.
    """
    found: set[Signed] = set()
    for proof in signatures(value):
        if proof.by in keys:
            continue
        if isinstance(proof, Tagged):
            if auth in ("mac", "sig"):
                readers = proof.good - keys
                found |= {Tagged(proof.body, proof.by, frozenset({pid})) for pid in readers}
        elif auth == "sig":
            found.add(proof)
    return frozenset(found)


def seal(message: Event, by: Pid, auth: Auth) -> frozenset[Signed]:
    """Return the sender's signature on a whole message, which lets any node forward it."""
    return frozenset({Signed(message, by)} if auth == "sig" and type(message).signed else ())


@lru_cache(maxsize=4096)  # a search delivers the same certificates again and again
def unproved(value: Any, auth: Auth, reader: Pid) -> Pid | None:
    """Return the author of an authenticator with no valid MAC for `reader`, or None."""
    if auth not in ("mac", "sig"):
        return None
    tags = (proof for proof in signatures(value) if isinstance(proof, Tagged))
    return next((tag.by for tag in tags if reader not in {*tag.good, tag.by}), None)


def signatures(value: Any) -> Iterator[Signed]:
    """Yield every signature in a value, outermost first."""
    if isinstance(value, Signed):
        yield value
    match value:
        case str() | int() | None:  # most values
            pass
        case tuple() | frozenset():
            for part in value:
                yield from signatures(part)
        case Map():
            for key, held in value.items():
                yield from signatures(key)
                yield from signatures(held)
        case _:
            for part in (parts_of(value) or {}).values():
                yield from signatures(part)
