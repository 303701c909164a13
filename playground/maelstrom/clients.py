"""Clients, and the history of their operations that the checkers read."""

from collections.abc import Callable, Iterable
from operator import is_
from typing import Any, ClassVar, Literal, NamedTuple

from playground.maelstrom.errors import excerpt
from playground.maelstrom.messages import Body, JsonMessage, body_of, check_reply_keys, from_body
from playground.maelstrom.node import Misbehaved
from playground.protocol import Decision, Input, Map, Message, Output, Pid, Record, Role, stable
from playground.protocol.display import Pane, describe, label_as
from playground.protocol.observations import Told, trace
from playground.protocol.replies import answers, no_reply, one_at_a_time
from playground.values import replace

ERROR_NAMES = {
    0: "timeout",
    1: "node-not-found",
    10: "not-supported",
    11: "temporarily-unavailable",
    12: "malformed-request",
    13: "crash",
    14: "abort",
    20: "key-does-not-exist",
    21: "key-already-exists",
    22: "precondition-failed",
    30: "txn-conflict",
}

DEFINITE_ERRORS = frozenset(ERROR_NAMES) - {0, 13}
"""After these errors an operation never takes effect.  After any other, it may."""

MESSAGE_IDS_PER_LIFE = 10**6
"""More requests than a client makes between two of its crashes."""


@one_at_a_time
class Request(Input):
    """A request of a workload.  Its fields are the keys of its message, without a final `_`."""

    __type__: ClassVar[str]
    __reply__: ClassVar[tuple[str, ...]] = ()  # the keys of a successful reply

    def body(self) -> Body:
        fields = zip(self.names(), self, strict=True)
        return {"type": self.__type__, **{name.rstrip("_"): value for name, value in fields}}

    def result(self, reply: Body) -> Any:
        """Extract the result from a successful reply.  Raises ValueError if it is malformed."""
        return None


def read_field(
    reply: Body, key: str, what: str = "", valid: Callable[[Any], bool] | None = None
) -> Any:
    """Return a field of a reply.  Raises ValueError unless it is `what` it should be."""
    if key not in reply:
        raise ValueError(f'has no "{key}"')
    if valid is not None and not valid(reply[key]):
        raise ValueError(f'needs {what} as "{key}"')
    return reply[key]


def is_integer(value: Any) -> bool:
    return type(value) is int


def is_array(value: Any) -> bool:
    return isinstance(value, tuple)


@no_reply
class GiveUp(Input):
    """Declare that the cluster has had enough time, so the client's last request is its final one.

    `finish` does this when the answer is still missing or stale, or the messages never stop.
    """

    storm: bool = False


@answers(Request)
class Ok(Decision):
    result: Any


@answers(Request, refusal=True)
class Failed(Decision):
    error: str


class LateReply(Output):
    """The outcome of an abandoned request, which `later_requests` others have followed."""

    later_requests: int
    code: int | None
    result: Any


label_as(Ok, lambda ok: "" if ok.result is None else describe(ok.result))
label_as(Failed, lambda failed: failed.error)
label_as(GiveUp, lambda _: "")


class Client(Role):
    """Sends requests to one node.  A new request abandons the previous one, as a timeout would."""

    node: Pid
    life: int = stable(0)  # the number of its recoveries
    count: int = 0  # the `msg_id` of its latest request
    pending: Map[int, Request] = Map()  # the unanswered requests by `msg_id`, abandoned ones too

    __hidden__ = frozenset({"life", "count", "pending"})

    @property
    def waiting(self) -> bool:
        return self.count in self.pending

    def recover(self) -> None:
        """Skip the message ids of the previous life, whose replies may still arrive."""
        self.life += 1
        self.count = self.life * MESSAGE_IDS_PER_LIFE

    def submit(self, request: Request) -> None:
        self.count += 1
        self.pending |= {self.count: request}
        self.send(from_body({**request.body(), "msg_id": self.count}), to=self.node)

    def give_up(self, storm: bool) -> None:
        """The checkers see this in the history."""

    def __receive__(self, src: Pid, message: Message) -> None:
        if not isinstance(message, JsonMessage):
            return
        reply = body_of(message)
        number: Any = reply.get("in_reply_to")
        if not is_integer(number):
            self._complain(src, message, 'has no integer "in_reply_to"')
        elif number in self.pending:
            request = self.pending[number]
            self.pending = self.pending.without(number)
            try:
                self._complete(number, request, reply)
            except ValueError as error:
                self._complain(src, message, str(error))

    def _complete(self, number: int, request: Request, reply: Body) -> None:
        """Output the outcome of a request.  Raises ValueError if the reply is malformed."""
        code = None
        result = None
        expected = f"{request.__type__}_ok"
        if reply.get("type") == "error":
            code = read_field(reply, "code", "an integer", is_integer)
        elif reply.get("type") == expected:
            result = request.result(reply)
        else:
            raise ValueError(f"should be {expected} or error")
        if number != self.count:
            self.output(LateReply(self.count - number, code, result))
        elif code is None:
            self.output(Ok(result))
        else:
            self.output(Failed(error_name(code)))
        if code is None:  # last, because the other checkers can still use such a reply
            check_reply_keys(reply, request.__reply__)

    def _complain(self, src: Pid, message: JsonMessage, what: str) -> None:
        shown = excerpt(describe(message))
        self.output(Misbehaved(f"got `{shown}` from {src}, which {what}"))

    def __pane__(self) -> Pane:
        waits = describe(self.pending[self.count]) if self.waiting else ""
        return Pane(f"client of {self.node}", waits=waits)


def error_name(code: int) -> str:
    return ERROR_NAMES.get(code, f"error {code}")


def make_client_role(requests: Iterable[type[Request]]) -> type[Client]:
    """Return a client role that takes these requests.

    `handlers` maps each event to the name of its method. For `Read`, the role gets a method
    `send_read`, which is called with the request's fields, as a handler with `@upon` would be.
    """
    role: type[Client] = type("Client", (Client,), {"__doc__": Client.__doc__})
    role.handlers = {}
    for kind in requests:
        role.handlers[kind] = f"send_{kind.__type__}"
        setattr(role, role.handlers[kind], _make_sender(kind))
    role.handlers[GiveUp] = "give_up"
    return role


def _make_sender(kind: type[Request]) -> Callable[..., None]:
    def send(self: Client, *fields: Any) -> None:
        """Send the request to the client's node."""
        self.submit(kind(*fields))

    return send


class Operation(Record):
    """A request and its outcome, in Jepsen's terms: after "info" it may or may not take effect.

    error               the name of the error that it was answered with
    invoked, responded  positions in the history
    final               the client gave up after it
    """

    client: Pid
    request: Any
    invoked: int
    responded: int | None = None
    outcome: Literal["ok", "fail", "info"] = "info"
    result: Any = None
    error: str = ""
    final: bool = False

    def precedes(self, other: Operation) -> bool:
        return self.responded is not None and self.responded < other.invoked


history = trace(Request, Ok, Failed, LateReply, GiveUp)

_DEFINITE_NAMES = frozenset(map(error_name, DEFINITE_ERRORS))


class _Pairing(NamedTuple):
    """A history, and the operations that its events make up."""

    told: Told
    operations: tuple[Operation, ...]
    indices: dict[Pid, list[int]]  # of each client's operations


_latest = [_Pairing((), (), {})]
"""A history mostly extends the one that was paired last, and then only its end needs work."""


def pair_operations(told: Told) -> tuple[Operation, ...]:
    """Pair the requests of a history with their outcomes."""
    known = _latest[0]
    if told is known.told:
        return known.operations
    # Identity, because equality confuses the results 1, 1.0 and true.
    if len(told) < len(known.told) or not all(map(is_, told, known.told)):
        known = _Pairing((), (), {})
    found = list(known.operations)
    indices = {pid: own.copy() for pid, own in known.indices.items()}
    for position, (pid, event) in enumerate(told[len(known.told) :], len(known.told)):
        own = indices.setdefault(pid, [])
        if isinstance(event, Request):
            own.append(len(found))
            found.append(Operation(pid, event, position))
        elif isinstance(event, GiveUp):
            if own and not event.storm:
                found[own[-1]] = replace(found[own[-1]], final=True)
        elif own:
            later_requests = event.later_requests if isinstance(event, LateReply) else 0
            index = own[-1 - later_requests]  # count back from the client's latest request
            found[index] = _record_outcome(found[index], event, position)
    paired = _Pairing(told, tuple(found), indices)
    _latest[0] = paired
    return paired.operations


def _record_outcome(op: Operation, event: Ok | Failed | LateReply, position: int) -> Operation:
    if isinstance(event, Ok) or (isinstance(event, LateReply) and event.code is None):
        return replace(op, responded=position, outcome="ok", result=event.result)
    error = event.error if isinstance(event, Failed) else error_name(event.code or 0)
    if error in _DEFINITE_NAMES:
        return replace(op, responded=position, outcome="fail", error=error)
    return replace(op, error=error)
