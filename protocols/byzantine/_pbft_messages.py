"""PBFT's messages and digests.

The letters are the paper's: v is a view, n a sequence number, m a request, d its digest and t its
timestamp. FETCH and STATE stand for the state transfer that the paper only describes.
"""

from collections.abc import Iterable
from typing import Annotated

from playground.protocol import Digest, Map, Message, Output, Pid, Record, Signed, Timer, ranked
from playground.protocol.services import Value

View = Annotated[int, ranked]
Replies = Map[Pid, tuple[int, Value]]  # the last reply to each client, with its timestamp
Snapshot = tuple[Value, Replies]
NULL: Digest = "null"  # the digest of the no-op request that fills a gap


# fmt: off
class Operation(Record):                                     f: str; value: Value; t: int
Order = Signed[Operation] | None
class Request(Message,    label="REQUEST"):                  m: Signed[Operation]
class PrePrepare(Message, label="PRE-PREPARE", signed=True): v: View; n: int; d: Digest; m: Order
class Prepare(Message,    label="PREPARE",     signed=True): v: View; n: int; d: Digest
class Commit(Message,     label="COMMIT",      signed=True): v: View; n: int; d: Digest
class Reply(Message,      label="REPLY"):                    v: View; t: int; result: Value
class Checkpoint(Message, label="CHECKPOINT",  signed=True): n: int; d: Digest
Stable = frozenset[Signed[Checkpoint]]  # a certificate of 2f+1 replicas
Prepared = frozenset[Signed[PrePrepare | Prepare]]  # certificates of a primary and 2f backups
class ViewChange(Message, label="VIEW-CHANGE", signed=True): v: View; C: Stable; P: Prepared
Changes = frozenset[Signed[ViewChange]]
Proposals = frozenset[Signed[PrePrepare]]
class NewView(Message,    label="NEW-VIEW"):                 v: View; V: Changes; O: Proposals
class Fetch(Message,      label="FETCH"):                    n: int
class State(Message,      label="STATE"):                    C: Stable; snapshot: Snapshot
class Retry(Timer):                                          pass
class Timeout(Timer):                                        pass
class Executed(Output):                                      n: int; d: Digest; result: Value
# fmt: on


def latest(proposals: Iterable[PrePrepare]) -> dict[int, PrePrepare]:
    """Return the proposal with the highest view for each sequence number."""
    # Only a broken replica or too many faults cause a tie, which all must still break alike.
    return {p.n: p for p in sorted(proposals, key=lambda p: (p.v, p.d))}


def request_digest(m: Order) -> Digest:
    """Return the digest of a request, which in this model is human-readable."""
    if m is None:
        return NULL
    f, value, t = m.body
    call = f if f.isalnum() else repr(f)
    return f"{call}{'' if value is None else f'_{_unambiguous(value)}'}.{m.by}.{t}"


def _unambiguous(value: Value) -> str:
    """Quote a string that could be read as another value: 1 and "1" need different digests."""
    if not isinstance(value, str):
        return str(value)
    plain = value[:1].isalpha() and "(" not in value and value not in ("True", "False")
    return value if plain else f'"{value}"'
