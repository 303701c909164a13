"""Known bugs of state machine replication: the replicas stop behaving like a single object."""

from playground.protocol import Pid, breaks, services, upon
from playground.protocol.logs import Command, Committed, Slot
from playground.protocol.services import Value, applied
from protocols.replication.state_machine import Replica, Reply, Request

ADD = "--set clients=1 --ask 'p1 Appoint who=p1' --ask 'c1 Call f=add value=1' "


@breaks("exactly_once", "linearizable", search=ADD + "--set n=1 --duplicates 1 --timers 0")
class NoSessions(Replica):
    """A replica keeps no client sessions, so a retried request takes effect again."""

    def is_done(self, client: Pid, number: int) -> bool:
        return False


@breaks("same_state", "exactly_once", search=ADD + "--ask 'p2 Appoint who=p1' --set n=2 --timers 1")
class OwnSessions(Replica):
    """A replica keeps sessions only for the clients that it served, instead of replicating them.
    One replica then skips a duplicate that another applies.
    """

    @upon(Committed)
    def execute(self, slot: Slot, command: Command) -> None:
        remembered, mine = self.last, command in self.waiting
        super().execute(slot, command)
        if not mine:
            self.last = remembered


@breaks(
    "linearizable",
    search="--set n=2 --ask 'p1 Appoint who=p1' --ask 'c1 Call f=add value=1' "
    "--ask 'c2 Call f=read value=-' --timers 1",
)
class LocalReads(Replica):
    """A replica answers reads from its local state, which may be missing committed commands: a
    stale read.
    """

    @upon(Request)
    def serve(self, src: Pid, client: Pid, number: int, f: str, value: Value) -> None:
        if services.reads(self.object, f, value):
            _, result = applied(self.object, self.state, f, value)
            self.send(Reply(number, result), to=client)
        else:
            super().serve(src, client, number, f, value)


@breaks(
    "linearizable",
    search="--set n=1 --ask 'c1 Call f=add value=1' --ask 'c2 Call f=add value=2' --timers 0",
)
class AnswerFirst(Replica):
    """A replica replies at once from its current state, although other requests may precede this
    one in the log.
    """

    @upon(Request)
    def serve(self, src: Pid, client: Pid, number: int, f: str, value: Value) -> None:
        _, result = applied(self.object, self.state, f, value)
        self.send(Reply(number, result), to=client)
        super().serve(src, client, number, f, value)
