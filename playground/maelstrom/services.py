"""Maelstrom's services: lin-kv, seq-kv, lww-kv and lin-tso."""

from __future__ import annotations

from typing import Any

from playground.maelstrom.messages import Body, JsonMessage, body_of, encode, from_body, sender_of
from playground.protocol import Choice, Map, Message, Pid, Role, upon
from playground.protocol.display import Pane, as_pairs, describe, label_as

MAX_OLD_VERSIONS = 32
"""Versions of a store that a stale answer may come from, as in Maelstrom."""

Data = Map[str, Any]
"""Values by the JSON text of their key."""


class Answer(Choice):
    """Answer from the state that many updates ago."""

    stale: int


label_as(Answer, lambda answer: f"{answer.stale} behind" if answer.stale else "up to date")


def _error_body(code: int, text: str) -> Body:
    return {"type": "error", "code": code, "text": text}


def execute(data: Data, request: Body) -> tuple[Data, Body]:
    """Apply a read, write or cas.  As in Maelstrom, a missing field counts as null."""
    key, kind = encode(request.get("key")), request.get("type")
    if kind not in ("read", "write", "cas"):
        return data, _error_body(10, "only read, write and cas are supported")
    if kind == "write":
        return data | {key: request.get("value")}, {"type": "write_ok"}
    if key not in data and not (kind == "cas" and request.get("create_if_not_exists")):
        return data, _error_body(20, "key does not exist")
    if kind == "read":
        return data, {"type": "read_ok", "value": data[key]}
    expected = encode(request.get("from"))
    if key in data and encode(data[key]) != expected:
        return data, _error_body(22, f"current value {encode(data[key])} is not {expected}")
    return data | {key: request.get("to")}, {"type": "cas_ok"}


class Service(Role):
    peers: frozenset[Pid]  # the nodes and clients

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
            self.reply(client, request, _error_body(10, "only ts is supported"))
            return
        self.reply(client, request, {"type": "ts_ok", "ts": self.next_ts})
        self.next_ts += 1

    def __pane__(self) -> Pane:
        return Pane("service", next_ts=self.next_ts)


class LinKv(Service):
    """A linearizable key-value store."""

    data: Data = Map()

    def serve(self, client: Pid, request: JsonMessage) -> None:
        self.data, answer = execute(self.data, body_of(request))
        self.reply(client, request, answer)

    def __pane__(self) -> Pane:
        shown = Map((key.strip('"'), value) for key, value in self.data.items())
        return Pane("service", data=as_pairs(shown, describe))


class StaleKv(LinKv):
    """A store that may answer from an earlier version.  It offers a choice where that matters."""

    earlier: tuple[Data, ...] = ()  # newest first
    version: int = 0
    pending: tuple[Pid, JsonMessage] | None = None

    __hidden__ = frozenset({"earlier", "version", "pending", "seen"})

    def serve(self, client: Pid, request: JsonMessage) -> None:
        self.pending = client, request
        versions = (self.data, *self.earlier)[: self.max_staleness(client) + 1]
        # Of the versions that give the same answer, the oldest leaves most choices for later.
        oldest = {encode(self.outcome(data)[1]): stale for stale, data in enumerate(versions)}
        fresh, *stale = oldest.values()
        if stale:
            self.choose(Answer(0), *map(Answer, sorted(stale)))
        else:
            self.answer(fresh)

    @upon(Answer)
    def answer(self, stale: int) -> None:
        """Answer the pending request from the chosen version."""
        assert self.pending is not None
        client, request = self.pending
        data, answer = self.outcome((self.data, *self.earlier)[stale])
        if data is not None:
            self.earlier = (self.data, *self.earlier)[: MAX_OLD_VERSIONS - 1]
            self.data, self.version, stale = data, self.version + 1, 0
        self.observed(client, self.version - stale)
        self.reply(client, request, answer)
        self.pending = None

    def outcome(self, version: Data) -> tuple[Data | None, Body]:
        """Return the new data, if any, and the answer if the request meets this version."""
        raise NotImplementedError

    def max_staleness(self, client: Pid) -> int:
        return MAX_OLD_VERSIONS

    def observed(self, client: Pid, version: int) -> None:
        pass

    @property
    def request_body(self) -> Body:
        assert self.pending is not None
        return body_of(self.pending[1])


class SeqKv(StaleKv):
    """A sequentially consistent store: a client never goes back behind what it has seen."""

    seen: Map[Pid, int] = Map()

    def outcome(self, version: Data) -> tuple[Data | None, Body]:
        after, answer = execute(version, self.request_body)
        if after == version:  # it changes nothing, so it can be ordered in the past
            return None, answer
        return execute(self.data, self.request_body)

    def max_staleness(self, client: Pid) -> int:
        return self.version - self.seen.get(client, 0)

    def observed(self, client: Pid, version: int) -> None:
        self.seen |= {client: version}


class LwwKv(StaleKv):
    """A last-write-wins store: any request may meet a stale replica, so a cas can lose updates."""

    def outcome(self, version: Data) -> tuple[Data | None, Body]:
        request = self.request_body
        after, answer = execute(version, request)
        key = encode(request.get("key"))
        return (None if after is version else self.data | {key: after[key]}), answer


SERVICES: dict[str, type[Service]] = {
    "lin-kv": LinKv,
    "seq-kv": SeqKv,
    "lww-kv": LwwKv,
    "lin-tso": LinTso,
}
