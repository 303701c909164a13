"""Maelstrom's services: lin-kv, seq-kv, lww-kv and lin-tso.

The weak stores may answer from an earlier version. seq-kv keeps the current data and a log of what
each update replaced, from which it rebuilds the earlier values of a key. lww-kv has two values for
each key. Where these would give different answers, the store offers a choice, so a stale answer is
a step like any other.

The choice need not list every version. Of those that give the same answer and change nothing, the
oldest allows all that the others do, because it leaves the most versions for later requests.
If all versions give the same answer, there is no choice, and the oldest is used. A write may still
change a later version and not the oldest, or the other way round; `CatchUp` reaches those runs.
"""

from typing import Any
from zlib import crc32

from playground.maelstrom.messages import Body, JsonMessage, body_of, encode, from_body, sender_of
from playground.protocol import Choice, Input, Map, Message, Pid, Role, upon
from playground.protocol.display import Pane, as_pairs, describe, label_as
from playground.protocol.replies import no_reply

MAX_OLD_VERSIONS = 32
"""Versions of seq-kv that a stale answer may come from, as in Maelstrom."""

MAX_SHOWN_KEYS = 64
FAN_OUT = 32
"""A Map is copied on every update, so further keys go to a tree of Maps with this fan-out."""

Data = Map[str, Any]
"""Values by the JSON text of their key."""

Tree = Map[int, Map[int, Data]]
"""Many values, by branch and leaf."""

Cell = tuple[Any, ...]
"""The value of a key as a tuple of one item, or the empty tuple if the key does not exist."""


class Answer(Choice):
    """Answer from the state that many updates ago."""

    stale: int


label_as(Answer, lambda answer: f"{answer.stale} behind" if answer.stale else "up to date")


@no_reply
class Lag(Input):
    """In `finish`, give this many answers in a row from the oldest allowed state."""

    answers: int


label_as(Lag, lambda lag: f"for {lag.answers} answers in finish")


@no_reply
class CatchUp(Input):
    """Stop answering a node from states that are more than `stale` updates old."""

    node: Pid
    stale: int = 0


label_as(CatchUp, lambda limit: f"{limit.node} to at most {limit.stale} behind")


NOT_SUPPORTED = 10
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
"""Maelstrom's codes for the errors of a service."""


def _error_body(code: int, text: str) -> Body:
    return {"type": "error", "code": code, "text": text}


def execute(cell: Cell, request: Body) -> tuple[Cell | None, Body]:
    """Return what a read, write or cas stores, if anything, and its answer.  As in Maelstrom, a
    missing field counts as null."""
    kind = request.get("type")
    if kind not in ("read", "write", "cas"):
        return None, _error_body(NOT_SUPPORTED, "only read, write and cas are supported")
    if kind == "write":
        return (request.get("value"),), {"type": "write_ok"}
    if not cell and not (kind == "cas" and request.get("create_if_not_exists")):
        return None, _error_body(KEY_DOES_NOT_EXIST, "key does not exist")
    if kind == "read":
        return None, {"type": "read_ok", "value": cell[0]}
    expected = encode(request.get("from"))
    if cell and (current := encode(cell[0])) != expected:
        return None, _error_body(PRECONDITION_FAILED, f"current value {current} is not {expected}")
    return (request.get("to"),), {"type": "cas_ok"}


def _key_of(request: Body) -> str:
    return encode(request.get("key"))


def _path_to(key: str) -> tuple[int, int]:
    """Return the branch and the leaf that hold a key in a tree."""
    return divmod(crc32(key.encode()) % FAN_OUT**2, FAN_OUT)


def _find_leaf(tree: Tree, key: str) -> Data:
    branch, leaf = _path_to(key)
    return tree.get(branch, Map()).get(leaf, Map())


def _insert(tree: Tree, key: str, value: Any) -> Tree:
    branch, leaf = _path_to(key)
    data = _find_leaf(tree, key) | {key: value}
    return tree | {branch: tree.get(branch, Map()) | {leaf: data}}


class Service(Role):
    peers: frozenset[Pid]  # the nodes and clients; requests of any other sender are ignored

    def __receive__(self, src: Pid, message: Message) -> None:
        if isinstance(message, JsonMessage) and sender_of(message, src) in self.peers:
            self.serve(sender_of(message, src), message)

    def serve(self, client: Pid, request: JsonMessage) -> None:
        raise NotImplementedError

    def reply(self, client: Pid, request: JsonMessage, body: Body) -> None:
        self.send(from_body({**body, "in_reply_to": body_of(request).get("msg_id")}), to=client)


class LinTso(Service):
    """A linearizable timestamp oracle."""

    next_ts: int = 0

    def serve(self, client: Pid, request: JsonMessage) -> None:
        if body_of(request).get("type") != "ts":
            self.reply(client, request, _error_body(NOT_SUPPORTED, "only ts is supported"))
            return
        self.reply(client, request, {"type": "ts_ok", "ts": self.next_ts})
        self.next_ts += 1

    def __pane__(self) -> Pane:
        return Pane("service", next_ts=self.next_ts)


class LinKv(Service):
    """A linearizable key-value store."""

    data: Data = Map()  # the first MAX_SHOWN_KEYS keys
    overflow: Tree = Map()  # the others

    __hidden__ = frozenset({"overflow"})

    def serve(self, client: Pid, request: JsonMessage) -> None:
        body = body_of(request)
        stored, answer = execute(self.load(_key_of(body)), body)
        if stored:
            self.store(_key_of(body), *stored)
        self.reply(client, request, answer)

    def load(self, key: str) -> Cell:
        data = self.data if key in self.data else _find_leaf(self.overflow, key)
        return (data[key],) if key in data else ()

    def store(self, key: str, value: Any) -> None:
        if key in self.data or len(self.data) < MAX_SHOWN_KEYS:
            self.data |= {key: value}
        else:
            self.overflow = _insert(self.overflow, key, value)

    def __pane__(self) -> Pane:
        shown = Map((key.strip('"'), value) for key, value in self.data.items())
        more = sum(len(leaf) for leaves in self.overflow.values() for leaf in leaves.values())
        status = f"service, {more} more keys" if more else "service"
        return Pane(status, data=as_pairs(shown, describe))


class StaleKv(LinKv):
    """A store that may answer from an earlier version.  It offers a choice where that matters."""

    earlier: tuple[tuple[str, Cell], ...] = ()  # what each update replaced, newest first
    version: int = 0  # the number of updates so far
    pending: tuple[Pid, JsonMessage] | None = None  # the request that it is answering
    _lag: int = 0  # see `Lag`

    __hidden__ = frozenset({"overflow", "earlier", "version", "pending", "seen", "other", "_lag"})

    @upon(Lag)
    def _set_lag(self, answers: int) -> None:
        """Remember it for `finish`."""
        self._lag = answers

    def is_lagging(self, answers: float) -> bool:
        """Return whether `finish` gets an old answer after this many."""
        return answers < self._lag

    def serve(self, client: Pid, request: JsonMessage) -> None:
        self.pending = client, request
        if stale := self._list_options():
            self.choose(Answer(0), *map(Answer, sorted(stale)))
        else:
            self.answer(max(self._try_versions()))

    def _list_options(self) -> list[int]:
        """Return the options besides the current version, or none if all give the same answer."""
        return self.list_stale_answers()

    def list_stale_answers(self) -> list[int]:
        """Return the oldest allowed version for each answer that differs from the current one."""
        oldest = {encode(answer): stale for stale, (_, answer) in self._try_versions().items()}
        _current, *different = oldest.values()
        return different

    def _try_versions(self) -> dict[int, tuple[Cell | None, Body]]:
        """Return the pending request's outcome in the allowed versions, from new to old.

        Versions in which the key did not change share one cell, so only the oldest is tried.
        """
        assert self.pending is not None
        client, _ = self.pending
        versions = self.versions()[: self.max_staleness(client) + 1]
        oldest_by_cell = {id(cell): stale for stale, cell in enumerate(versions)}
        return {stale: self.outcome(versions[stale]) for stale in oldest_by_cell.values()}

    @upon(Answer)
    def answer(self, stale: int) -> None:
        """Answer the pending request from the chosen version."""
        assert self.pending is not None
        client, request = self.pending
        key = _key_of(self.request_body)
        stored, answer = self.outcome(self.versions()[stale])
        if stored is not None:
            self.keep_old_version(key, stale)
            self.version += 1
            stale = 0  # an update brings its client up to date
        if stored:
            self.store(key, *stored)
        self.observed(client, self.version - stale)
        self.reply(client, request, answer)
        self.pending = None

    def keep_old_version(self, key: str, stale: int) -> None:
        """Keep what stale answers will need, before an update of the chosen version."""
        self.earlier = ((key, self.load(key)), *self.earlier)[: MAX_OLD_VERSIONS - 1]

    def versions(self) -> list[Cell]:
        """Return what the key of the pending request held 0, 1, 2, ... updates ago."""
        key = _key_of(self.request_body)
        cells = [self.load(key)]
        for updated, replaced in self.earlier:
            cells.append(replaced if updated == key else cells[-1])
        return cells

    def outcome(self, version: Cell) -> tuple[Cell | None, Body]:
        """Apply the request to this version; return the update, if any, and the reply.

        None means no update. The empty cell is an update that stores nothing, as in `SeqKv`.
        """
        raise NotImplementedError

    def max_staleness(self, client: Pid) -> int:
        """Return by how many updates an answer to this client may be out of date."""
        return MAX_OLD_VERSIONS

    def observed(self, client: Pid, version: int) -> None:
        """Take note that a client has been answered from this version."""

    @property
    def request_body(self) -> Body:
        assert self.pending is not None
        return body_of(self.pending[1])


class SeqKv(StaleKv):
    """A sequentially consistent store: a client never goes back behind what it has seen."""

    seen: Map[Pid, int] = Map()  # the version from which each client was last answered

    @upon(CatchUp)
    def _catch_up(self, node: Pid, stale: int = 0) -> None:
        """Move the node's view forward, which decides how a request without a choice is ordered."""
        if 0 <= stale < self.max_staleness(node):
            self.observed(node, self.version - stale)

    def outcome(self, version: Cell) -> tuple[Cell | None, Body]:
        request = self.request_body
        stored, answer = execute(version, request)
        # The texts tell 1, 1.0 and true apart, which are equal in Python.
        if stored is None or (stored == version and encode(stored) == encode(version)):
            return None, answer  # it changes nothing, so it can be ordered in the past
        current = self.load(_key_of(request))  # an update must apply to the latest version
        stored, answer = execute(current, request)
        # If it fails there, it still counts as an update, of the cell to itself. So its client,
        # which has seen the latest version, is brought up to date.
        return stored or current, answer

    def _list_options(self) -> list[int]:
        """Also offer to give the current answer without bringing the client up to date."""
        different = self.list_stale_answers()
        if not different:
            return []
        outcomes = self._try_versions()
        _, current = outcomes[min(outcomes)]
        alike = [
            stale
            for stale, (stored, answer) in outcomes.items()
            if stale and stored is None and encode(answer) == encode(current)
        ]
        return different + alike[-1:]

    def max_staleness(self, client: Pid) -> int:
        return self.version - self.seen.get(client, 0)

    def observed(self, client: Pid, version: int) -> None:
        self.seen |= {client: version}


class BoundedLwwKv(StaleKv):
    """The lww-kv of runs that were saved with shims 1 or 2: any request may meet an old version."""

    def outcome(self, version: Cell) -> tuple[Cell | None, Body]:
        """Maelstrom's lww-kv ignores create_if_not_exists."""
        return execute(version, self.request_body | {"create_if_not_exists": False})


class LwwKv(BoundedLwwKv):
    """Two replicas, either of which serves a request. So a cas can lose updates, and a write can
    stay invisible for ever.

    Maelstrom computes a merge of its replicas, but discards it. Version 0 of a key is the replica
    that has its last update, and version 1 the other.
    """

    other: Tree = Map()  # the cell of each key's version 1

    def versions(self) -> list[Cell]:
        key = _key_of(self.request_body)
        return [self.load(key), _find_leaf(self.other, key).get(key, ())]

    def keep_old_version(self, key: str, stale: int) -> None:
        if stale:
            self.other = _insert(self.other, key, self.load(key))

    def list_stale_answers(self) -> list[int]:
        """Offer the other replica even to a write, because that decides which value survives."""
        latest, other = self.versions()
        return [] if encode(latest) == encode(other) else [1]


SERVICES: dict[str, type[Service]] = {
    "lin-kv": LinKv,
    "seq-kv": SeqKv,
    "lww-kv": LwwKv,
    "lin-tso": LinTso,
}
