"""Dynamo's messages, and what else its roles share with its properties and pictures."""

from hashlib import md5

from playground.protocol import Digest, Map, Message, Pid, Record, Role, Timer
from playground.protocol.display import as_list, as_pairs, describe, label_as
from playground.protocol.registers import Key, Value

Clock = Map[Pid, int]  # vector clock: the latest write of each client, or of each coordinator
Op = tuple[Pid, int]  # the client and its operation number
Part = tuple[int, int]  # a range of key positions

ALL: Part = (0, 4)
"""The root of a Merkle tree with four leaves; a real store has many more."""


# fmt: off
class Version(Record):     value: Value; clock: Clock
class Siblings(Record):    values: tuple[Value, ...]  # concurrent values
class PutKey(Message,   label="PUT"):     op: Op; key: Key; version: Version
class GetKey(Message,   label="GET"):     op: Op; key: Key
class Answer(Message,   label="RESULT"):  op: Op; versions: frozenset[Version]
class Replicate(Message,label="REPL"):    op: Op; key: Key; version: Version; owner: Pid
class Stored(Message,   label="RACK"):    op: Op; owner: Pid
class Fetch(Message,    label="RGET"):    op: Op; key: Key
class Fetched(Message,  label="RVER"):    op: Op; versions: frozenset[Version]
class Repair(Message,   label="REPAIR"):  key: Key; versions: frozenset[Version]
class Compare(Message,  label="MERKLE"):  part: Part; hash: Digest
class Exchange(Message, label="KEYS"):    part: Part; keys: Map[Key, frozenset[Version]]
class HandOff(Message,  label="HANDOFF"): key: Key; versions: frozenset[Version]
class Taken(Message,    label="TAKEN"):   key: Key; versions: frozenset[Version]
class Again(Timer):                       pass
class Failover(Timer, duration=25):       pass
class Return(Timer):                      owner: Pid
class AntiEntropy(Timer, periodic=True):  pass
# fmt: on


class BaseClient(Role):
    """Marks the clients, so that the properties also find those of a copy of `dynamo.py`."""


class BaseNode(Role):
    """Marks the storage nodes, for the same reason."""


def place(key: Key) -> int:
    """Hash a key to a number. Any hash function would do."""
    return sum(map(ord, key))


def locate(name: str) -> int:
    """Hash a key or a node to its position on the circle, in degrees (consistent hashing)."""
    hashed = int.from_bytes(md5(name.encode(), usedforsecurity=False).digest())
    return hashed * 360 // 2**128


def shown(versions: frozenset[Version]) -> Value | None:
    """Return the only value, or all concurrent values as siblings."""
    values = sorted((version.value for version in versions), key=str)
    return Siblings(tuple(values)) if len(values) > 1 else values[0] if values else None


def _values(versions: frozenset[Version]) -> str:
    return describe(shown(versions))


def _clocks(versions: frozenset[Version]) -> list[str]:
    """Show a version with its clock. A card has room only for the clocks of siblings, so those
    stand alone, in the order of `_values`.
    """
    return [*map(describe, versions)] if len(versions) == 1 else _bare_clocks(versions)


def _bare_values(versions: frozenset[Version]) -> str:
    """Show a single value without quotes, to save room on a card."""
    if len(versions) != 1:
        return _values(versions)
    return str(as_list(version.value for version in versions))


def _bare_clocks(versions: frozenset[Version]) -> list[str]:
    """Show only the clocks, in the order of the values."""
    ordered = sorted(versions, key=lambda version: str(version.value))
    return [describe(version.clock) for version in ordered]


def _operation(request: PutKey | GetKey) -> str:
    if isinstance(request, GetKey):
        return f"get {request.key}"
    return f"put {request.key}={describe(request.version.value)}"


label_as(Version, "{value} {clock}")
label_as(Siblings, lambda siblings: " | ".join(map(describe, siblings.values)))
label_as(PutKey, "{key}={version}")
label_as(GetKey, "{key}")
# An empty Answer acknowledges a write, or reports that a read found nothing.
label_as(Answer, lambda m: _values(m.versions) if m.versions else "")
label_as(Replicate, "{key}={version} · for {owner}")
label_as(Stored, "for {owner}")
label_as(Fetch, "{key}")
label_as(Fetched, lambda m: str(as_list(m.versions)))
label_as(Repair, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(HandOff, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(Taken, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(Compare, "range {part} · {hash}")
label_as(Exchange, lambda m: f"range {describe(m.part)} · {as_pairs(m.keys, _values, '=')}")
