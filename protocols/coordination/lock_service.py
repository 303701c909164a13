"""Lock service: a lock that survives its servers, and its holders, as in Chubby.

Promise  At most one client holds the lock at any time, whoever crashes and whatever happens to the
         messages.  If its holder is silent for a whole term, the lock is free again.
Model    That of the log below, and clocks.  They need not agree on the time, but run at a rate of
         1, give or take `rho`.  Fewer than half of the servers are down, and any number of clients.
How      A client has a session, and keeps it alive: each KEEPALIVE also says whether it wants the
         lock.  All of them go through a replicated log, so that every server knows who holds the
         lock, and when it has last heard of whom.  Any server may propose to close a session that
         has been silent for a term.  The log decides: if another KEEPALIVE comes before that, the
         session goes on.  What is closed stays closed; the client opens a new session.
Why      The client counts its term from when it *sent* the KEEPALIVE, and a server from when the
         log told it, which is later.  So the client knows that its time is over before the lock can
         go to another one.  No server is special: when the leader of the log dies, sessions just go
         on.
Token    Each grant has a higher number.  A holder may sleep between a look at its clock and what it
         does then, so it has to show the token to whatever the lock protects: see `leases/fencing`.
Roles    p1, p2, .. are servers over `order`, any replicated log; c1, c2, .. want the lock.
Cost     2 messages and 2 delays more than the log, for each KEEPALIVE.  Chubby's leader answers
         them without the log, and needs a lease of its own for that.
Source   Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems" (2006); Gray and
         Cheriton, "Leases" (1989); Chase, "Distributed Systems, Failures, and Consensus" (lecture,
         Duke University).
"""

from fractions import Fraction
from typing import Annotated

from playground.protocol import Ask, Clash, Deadline, Decision, Input, Instant, Layers, Map, Message
from playground.protocol import Model, Moment, Nodes, Output, Pid, Record, Role, System, Timer
from playground.protocol import Verdict, always, eventually, layer, outputs, pids, ranked, stable
from playground.protocol import upon
from playground.protocol.detector import Appoint
from playground.protocol.display import Pane, as_list, expiry_label, label_as, layer_pane, phrase
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.model import TRUST
from playground.protocol.pictures import Cell, Table, of_nodes, on_the_clock, own_clocks, picture
from playground.protocol.replies import no_reply
from playground.protocol.roles import stack

Session = tuple[Pid, Annotated[int, ranked]]  # a client, and which of its sessions
Number = Annotated[int, ranked]  # of a KEEPALIVE in its session
Token = Annotated[int, ranked]  # of a grant; 0 is none


# fmt: off
class KeepAlive(Message, label="KEEPALIVE"): session: Session; number: Number; wants: bool
class Alive(Message,     label="ALIVE"):     session: Session; number: Number; token: Token
class Closed(Message,    label="CLOSED"):    session: Session
class Close(Record):                         session: Session; number: Number
class Silent(Timer):                         session: Session
class Again(Timer):                          pass
class Over(Timer):                           pass
class Lock(Input):                           pass
@no_reply
class Unlock(Input):                         pass
class Locked(Decision):                      token: Token
class Lost(Output):                          token: Token
# fmt: on


class Client(Role):
    """Keeps its session alive as long as it wants the lock."""

    servers: tuple[Pid, ...]
    term: Instant
    rho: Fraction
    patience: Instant
    session: Annotated[int, ranked] = stable(1)
    number: Number = 0
    at: int = 0  # which server it asks
    wanted: bool = False
    t0: Moment | None = None  # when it sent the last KEEPALIVE
    token: Token = 0
    expiry: Deadline | None = None

    def recover(self) -> None:
        """The old session is silent from now on."""
        self.session += 1

    @upon(Lock)
    def lock(self) -> None:
        self.wanted = True
        self.keep_alive()

    @upon(Unlock)
    def unlock(self) -> None:
        """First stop being the holder, and only then say so."""
        self.wanted = False
        self.lose()
        self.keep_alive()

    def keep_alive(self) -> None:
        self.number += 1
        self.t0 = self.local_time()
        message = KeepAlive((self.pid, self.session), self.number, self.wanted)
        self.send(message, to=self.servers[self.at])
        self.set_timer(Again(), after=self.patience)

    @upon(Again)
    def ask_again(self) -> None:
        """There was no answer, or it is time for the next one.  Another server may be quicker."""
        self.at = (self.at + 1) % len(self.servers)
        self.keep_alive()

    @upon(Alive)
    def hear(self, src: Pid, session: Session, number: Number, token: Token) -> None:
        """The session goes on for a term, counted from when it was asked for."""
        if (session, number) != ((self.pid, self.session), self.number) or self.t0 is None:
            return
        expiry = self.t0 + self.term * (1 - self.rho) / (1 + self.rho)
        self.t0 = None
        if not self.wanted:
            self.cancel_timer(Again())
        elif token and expiry > self.local_time():
            self.have(token, expiry)

    def have(self, token: Token, expiry: Instant) -> None:
        if token != self.token:
            self.output(Locked(token))
        self.token, self.expiry = token, expiry
        self.set_timer(Over(), after=expiry - self.local_time())

    @upon(Closed)
    def begin_anew(self, src: Pid, session: Session) -> None:
        """The servers have given you up."""
        if session == (self.pid, self.session):
            self.session += 1
            self.number = 0
            self.lose()
            self.keep_alive()

    @upon(Over)
    def lose(self) -> None:
        """This timer is only a reminder: the clock has said so already."""
        if self.token:
            self.output(Lost(self.token))
        self.token, self.expiry = 0, None
        self.cancel_timer(Over())

    def __pane__(self) -> Pane:
        return Pane(
            lock=f"token {self.token}" if self.token else "wanted" if self.wanted else "",
            lease=expiry_label(self.expiry, self.local_time()),
            session=self.session,
            server=self.servers[self.at % len(self.servers)],
        )


class Server(Role):
    """Carries out what the log says; so all servers know the same."""

    term: Instant
    order: Role = layer()
    open: Map[Session, Number] = Map()  # with the last KEEPALIVE of each
    closed: frozenset[Session] = frozenset()
    holder: Session | None = None
    token: Token = 0  # of the last grant
    waiting: frozenset[KeepAlive] = frozenset()  # to be answered by this server

    @upon(KeepAlive)
    def submit(self, src: Pid, session: Session, number: Number, wants: bool) -> None:
        self.waiting |= {KeepAlive(session, number, wants)}
        self.request("order", Submit(KeepAlive(session, number, wants)))

    @upon(Silent)
    def give_up(self, session: Session) -> None:
        """Nothing was heard of it for a term, as far as you know.  Let the log decide."""
        if session in self.open:
            self.request("order", Submit(Close(session, self.open[session])))
            self.set_timer(Silent(session), after=self.term)

    @upon(Committed)
    def execute(self, slot: Slot, command: Command) -> None:
        match command:
            case Close(session, number) if self.open.get(session) == number:
                self.open = self.open.without(session)
                self.closed |= {session}
                self.free(session)
            case KeepAlive(session, number, wants):
                if session not in self.closed and number > self.open.get(session, 0):
                    self.extend(session, number, wants)
                if command in self.waiting:
                    self.answer(session, number)
                self.waiting -= {command}

    def extend(self, session: Session, number: Number, wants: bool) -> None:
        """The term begins again; and the lock goes to whoever asks first when it is free."""
        self.open |= {session: number}
        self.set_timer(Silent(session), after=self.term)
        if not wants:
            self.free(session)
        elif self.holder is None:
            self.holder, self.token = session, self.token + 1

    def free(self, session: Session) -> None:
        if self.holder == session:
            self.holder = None

    def answer(self, session: Session, number: Number) -> None:
        if session in self.closed:
            self.send(Closed(session), to=session[0])
        else:
            token = self.token if self.holder == session else 0
            self.send(Alive(session, number, token), to=session[0])

    def __pane__(self) -> Pane:
        leads = layer_pane(self, "order").leads
        return Pane(
            "master" if leads else "",
            leads=leads,
            holder=self.holder and _session(self.holder),
            token=self.token,
            sessions=as_list(self.open, _session),
            pending=as_list({request.session[0] for request in self.waiting}),
        )


def _session(session: Session) -> str:
    return f"{session[0]}.{session[1]}"


label_as(
    KeepAlive, lambda m: phrase(f"{_session(m.session)} #{m.number}", m.wants and "wants lock")
)
label_as(
    Alive, lambda m: phrase(f"{_session(m.session)} #{m.number}", m.token and f"token {m.token}")
)
label_as(Closed, lambda event: _session(event.session))
label_as(Silent, lambda event: _session(event.session))
label_as(Close, lambda close: f"close {_session(close.session)}")


def setup(
    n: int = 3,
    clients: int = 2,
    term: Instant = Instant(20),
    rho: Fraction = Fraction(0),
    patience: Instant = Instant(8),
    order: Layers = Layers("replication/multi_paxos"),
) -> Nodes:
    """Clients c1.., and servers over a log that they share.  A client sends a KEEPALIVE every
    `patience`."""
    if clients < 1 or not 0 < patience < term or not 0 <= rho < 1:
        raise ValueError("a lock needs a client, which is heard of more than once in a term")
    if not all(Submit in log.handlers for log in order.values()):
        raise ValueError(f"{order.protocol} is not a log")
    c = [Client(pid, tuple(order), term, rho, patience) for pid in pids("c", clients)]
    return [*c, *(Server(pid, term, log) for pid, log in order.items())]


def model(nodes: Nodes) -> Model:
    """Clocks drift no more than the clients allow for."""
    rho = next(node.rho for node in nodes if isinstance(node, Client))
    servers = [node for node in nodes if isinstance(node, Server)]
    return Model(
        timing="timed",
        links=("lossy", "duplicating", "reordering"),
        crashes=(len(servers) - 1) // 2,
        among=Server,
        drift=rho,
    )


def workload(nodes: Nodes) -> list[Ask]:
    """If the log has to be told who leads, it is the first server."""
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    clients = [node.pid for node in nodes if isinstance(node, Client)]
    return [*((pid, Appoint(told[0])) for pid in told), *((pid, Lock()) for pid in clients)]


grants = outputs(Locked)


@always("LK.S1", needs=TRUST | {"drift"})
def one_holder(system: System) -> Verdict:
    """At any moment, at most one client believes that it holds the lock."""
    now = holders(system)
    return len(now) <= 1 or Clash(f"{' and '.join(now)} hold the lock")


@always("LK.S2", sees=[grants], needs=TRUST)
def own_token(system: System) -> Verdict:
    """No two clients ever have the same token."""
    owner: dict[Token, Pid] = {}
    for pid, (token,) in sorted(system.seen(grants), key=repr):
        if owner.setdefault(token, pid) != pid:
            return Clash(f"{owner[token]} and {pid} both have token {token}")
    return True


@eventually("LK.L1", lasting=False)
def served(system: System) -> Verdict:
    """As long as somebody wants the lock, somebody who is up holds it."""
    return bool(holders(system)) or not any(client.wanted for client in system.up(Client))


@picture()
def views(system: System) -> Table:
    """Who holds the lock, as each node sees it."""
    now = holders(system)
    rows: list[tuple[Pid, object]] = []
    for client in system.all(Client):
        held = f"itself until {on_the_clock(client.expiry or Instant(0))}, token {client.token}"
        shared = Cell(f"{held} ✗", "bad") if len(now) > 1 else Cell(held, "good")
        rows.append((client.pid, shared if client.pid in now else Cell("not itself", "dim")))
    nobody = Cell("nobody", "dim")
    rows += [(s.pid, s.holder[0] if s.holder else nobody) for s in system.all(Server)]
    clocks = own_clocks(system, [client.pid for client in system.all(Client)])
    return of_nodes(system, Table(("node", "who holds the lock"), rows, clocks))


def holders(system: System) -> list[Pid]:
    """Those that believe that they hold the lock: they look at their clock before they act."""
    return [
        client.pid
        for client in system.up(Client)
        if client.expiry is not None and system.local_time(client.pid) < client.expiry
    ]
