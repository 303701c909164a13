"""The role of a node that runs a program.

Its state is `past`, the inputs that the program has had. A handler adds one input, and sends the
messages that the program prints in response. A node begins with its set-up: Maelstrom's `init`, and
for some workloads `topology`. Requests of clients wait until both have been answered.

`past.after(stimulus)` gives the program a line or lets its clock run, and `past.reaction` is what
it did last. Times are in microseconds. Methods such as `__receive__` and `__pane__` are hooks that
the core and the screen look for in any role.
"""

from itertools import islice, takewhile

from playground.maelstrom.errors import CannotRun, SlowStart, excerpt
from playground.maelstrom.identity import Origin
from playground.maelstrom.logs import join_log, log_entries, quote_error, quote_last_entry
from playground.maelstrom.messages import (
    Body,
    JsonMessage,
    body_of,
    check_reply_keys,
    from_body,
    line_of,
    sender_of,
)
from playground.maelstrom.process import REAL_SETUP_LIMIT, SECOND, WAKE_LIMIT, Stimulus, Wait
from playground.maelstrom.reactions import SETUP_CLIENT, InputPath, Program
from playground.maelstrom.services import SERVICES
from playground.protocol import Instant, Map, Message, Model, Output, Pid, Role, Timer, stable, upon
from playground.protocol.display import Pane, describe, label_as
from playground.shell import quote

TIME_UNIT = SECOND // 10
"""One unit of the live schedule's nominal time."""

NO_TIMEOUT = 10**9
"""The nominal duration of Wake, which keeps the live schedule from firing it."""

MAX_LOG_ENTRIES = 500

INIT_ID = 1
TOPOLOGY_ID = 2
"""The `msg_id` of each set-up message."""


class Alarm(Timer):
    """Run the node's clock to its next deadline."""


class Wake(Timer):
    """Run the node's clock until it sends a message."""


class Misbehaved(Output):
    """A node broke Maelstrom's protocol, or stopped running."""

    how: str


label_as(Misbehaved, lambda output: output.how)


def format_seconds(micros: int) -> str:
    return f"{micros / SECOND:.3f} s"


def describe_bad_source(src: Pid, message: JsonMessage) -> str:
    return f'sent {type(message).__name__} with "src": "{excerpt(src)}", which is not a node'


def describe_bad_destination(dst: Pid, message: JsonMessage) -> str:
    if dst in SERVICES:
        return f"sent to {dst}, which is not running; add --set {quote(f'services={dst}')}"
    return f"sent {type(message).__name__} to `{excerpt(dst)}`, which is not a node"


class Node(Role):
    """Passes messages and timeouts to a program, and sends what it prints."""

    program: Program
    node_ids: tuple[Pid, ...]
    others: frozenset[Pid]  # clients and services
    topology: Map[Pid, tuple[Pid, ...]] | None
    seed: int
    shims: int  # the version of the simulated values that the program sees; see `Origin`
    real_time: bool
    model: Model
    standby: Map[Pid, Role]  # the services that start when a node first sends to them

    life: int = stable(0)  # the number of its recoveries
    disk: InputPath | None = stable(None)  # its latest past, if that has left any files
    past: InputPath | None = None  # None before it starts, and while it is down
    awaited: str = ""  # the set-up message that it has yet to acknowledge
    backlog: tuple[str, ...] = ()  # requests of clients that wait for the end of the set-up
    answer: JsonMessage | None = None  # its last message to a client
    failure: str = ""

    _is_program = True
    _why_named = "a program's workload and services know them by their names"

    @property
    def stopped(self) -> bool:
        return self.past is None or self.past.reaction.fatal

    @property
    def clock(self) -> int:
        return self.past.reaction.clock if self.past else 0

    @property
    def deadline(self) -> int | None:
        return self.past.reaction.deadline if self.past else None

    def start(self) -> None:
        self._boot()
        if self.failure:
            raise CannotRun(self.failure)

    def recover(self) -> None:
        self.life += 1
        self._boot()

    def __receive__(self, src: Pid, message: Message) -> None:
        if not isinstance(message, JsonMessage) or self.stopped:
            return
        line = line_of(src, self.pid, message)
        if self.awaited and self._is_client(src):
            self.backlog += (line,)
        else:
            self._run(line)

    @upon(Alarm)
    def alarm(self) -> None:
        """Run the clock to the next deadline."""
        self._run(Wait.DEADLINE)

    @upon(Wake)
    def wake(self) -> None:
        """Run the clock until the program sends a message."""
        self._run(Wait.OUTPUT)

    def _boot(self) -> None:
        self.past = self.program.root(self.make_origin(self.life), self.disk)
        self._set_up("init")

    def make_origin(self, life: int) -> Origin:
        return Origin(self.pid, self.seed, life, self.real_time, self.shims)

    def make_setup_line(self, kind: str) -> str:
        """Return the message `init` or `topology`."""
        fields: Body = {"msg_id": TOPOLOGY_ID, "topology": self.topology}
        if kind == "init":
            fields = {"msg_id": INIT_ID, "node_id": self.pid, "node_ids": self.node_ids}
        return line_of(SETUP_CLIENT, self.pid, from_body({"type": kind, **fields}))

    def check_setup_reply(self, kind: str, message: JsonMessage) -> str:
        """Return the kind of the next set-up message, if any. Raises ValueError with a phrase."""
        body = body_of(message)
        if body.get("type") != f"{kind}_ok":
            raise ValueError(f"answered {kind} with {excerpt(describe(message), 120)}")
        if body.get("in_reply_to") != (INIT_ID if kind == "init" else TOPOLOGY_ID):
            raise ValueError(f"sent {kind}_ok without the request's msg_id as in_reply_to")
        if kind == "topology":  # Maelstrom has no schema for init_ok
            try:
                check_reply_keys(body)
            except ValueError as error:
                raise ValueError(f"sent a topology_ok that {error}") from None
        return "topology" if kind == "init" and self.topology is not None else ""

    def _set_up(self, kind: str) -> None:
        """Send a set-up message, and wait for the answer unless the program asks another node.

        Waiting means running the program's clock. It ends in failure if the program has no deadline
        left that could make it answer, or if the clock passes the limit for real or virtual time.
        """
        self.awaited = kind
        began = self.clock
        asked_others = self._run(self.make_setup_line(kind))
        end = self.clock + REAL_SETUP_LIMIT if self.real_time else began + WAKE_LIMIT
        while self.awaited == kind and not (asked_others or self.failure):
            if self.deadline is None or self.clock > end:
                self._report_missing_answer(kind)
            else:
                asked_others = self._run(Wait.OUTPUT)

    def _report_missing_answer(self, kind: str) -> None:
        # Unflushed output is only detected in a program that has no deadline.
        may_be_unflushed = self.real_time or self.deadline is not None
        hint = "; is stdout flushed after each message?" if may_be_unflushed else ""
        log = self._read_log()
        cause = quote_error(log) or hint + quote_last_entry(log)
        how = f"did not answer {kind} with {kind}_ok{cause}"
        if self.real_time:
            raise SlowStart(f"{self.pid} {how}")
        self._fail(how)

    def _is_client(self, pid: Pid) -> bool:
        return pid in self.others and pid not in SERVICES

    def _read_log(self) -> str:
        return join_log(self.past) if self.past else ""

    def _run(self, stimulus: Stimulus) -> bool:
        """Give the program an input, send its output, and return whether any went to others."""
        assert self.past is not None
        had_timers = self.deadline is not None
        self.past = self.past.after(stimulus)
        self.disk = self.past if self.past.reaction.has_files else None
        messages, failure = self.past.output
        if failure:
            self._fail(failure)
        if had_timers or self.deadline is not None:
            self._set_timers()
        # Replies to the set-up come last, because they make the program run again.
        sent = [self._route(dst, message) for dst, message in messages if dst != SETUP_CLIENT]
        for dst, message in messages:
            if dst == SETUP_CLIENT and self.awaited and not self.stopped:
                self._take_setup_reply(message)
        return any(sent)

    def _route(self, dst: Pid, message: JsonMessage) -> bool:
        """Send a message that the program has printed, and return whether its receiver exists."""
        src = sender_of(message, self.pid)
        if not (src in self.node_ids or src in self.others or src in (*SERVICES, SETUP_CLIENT)):
            self._fail(describe_bad_source(src, message))
        if dst in self.node_ids or dst in self.others:
            self.send(message, to=dst)
            if self._is_client(dst):
                self.answer = message
            return True
        self._fail(describe_bad_destination(dst, message))
        return False

    def _take_setup_reply(self, message: JsonMessage) -> None:
        try:
            following = self.check_setup_reply(self.awaited, message)
        except ValueError as error:
            self._fail(f"{error}{quote_error(self._read_log())}")
            return
        if following:
            self._set_up(following)
        else:
            self.awaited = ""
            backlog = self.backlog
            self.backlog = ()
            for line in backlog:
                if not self.stopped:
                    self._run(line)

    def _set_timers(self) -> None:
        if self.deadline is None:
            self.cancel_timer(Alarm())
            self.cancel_timer(Wake())
        else:
            left = max(self.deadline - self.clock, TIME_UNIT)
            self.set_timer(Alarm(), after=Instant(left, TIME_UNIT))
            self.set_timer(Wake(), after=NO_TIMEOUT)

    def _fail(self, how: str) -> None:
        """Report the node's first misbehaviour, and any that stops it."""
        if not self.failure or self.stopped:
            self.failure = f"{self.pid} {how}"
            self.output(Misbehaved(how))

    def __standby__(self, pid: Pid) -> Role | None:
        return self.standby.get(pid)

    def __log__(self) -> list[str]:
        return list(islice(log_entries(self.past), MAX_LOG_ENTRIES))

    def __note__(self, before: Node) -> str:
        """Return a remark on the step from `before` to this state, or ""."""
        if before.stopped:
            return "" if before.past is None else "the program has stopped, and ignores it"
        if self.past is before.past:
            return f"it waits until {self.pid} has answered {self.awaited}"
        assert self.past is not None
        if isinstance(self.past.stimulus, Wait):
            return f"its clock runs to {format_seconds(self.clock)}"
        # A step has several reactions if the node sends to itself, or ends its set-up.
        reactions = takewhile(lambda past: past is not before.past, self.past.walk_back())
        has_output = any(past.output.messages or past.output.failure for past in reactions)
        return "" if has_output else "it sends nothing"

    def _describe_status(self) -> str:
        if self.past is not None and self.stopped:
            return "STOPPED"
        if self.awaited:
            return f"in {self.awaited}"
        return "real time, forward only" if self.real_time else str(self.program)

    def __pane__(self) -> Pane:
        deadline = "" if self.deadline is None else format_seconds(self.deadline)
        return Pane(
            self._describe_status(),
            log=next(log_entries(self.past), ""),
            clock=format_seconds(self.clock) if self.past else "",
            deadline="unknown" if self.real_time else deadline,
            answer=describe(self.answer) if self.answer else "",
        )


Node.__hidden__ = frozenset(Node.__annotations__)  # the pane and the log say more
