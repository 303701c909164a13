"""Bayou: servers that take bookings on their own, and agree later who moves.

Promise  Always available: a server takes a booking alone, whoever is dead or cut off.  What it
         tells is *tentative*: it may change when earlier bookings of others become known.  It is
         final as soon as the primary has committed it.  When nobody books any more, all servers
         come to hold the same calendar.
Model    Asynchronous.  Links lose, delay, reorder and duplicate.  Servers crash, any number of
         them, and come back with what they wrote to disk.  Nobody lies.
How      Each booking names the hours that it could take, in the order of its wishes.  A server
         keeps a log of bookings, and its calendar is what comes of it: each takes the first hour
         that is still free.  Now and then two servers meet, and one tells the other what it has
         missed.  That one puts it where it belongs, and works out its calendar anew.
Why      All order the same bookings alike: first those that are committed, in the order of the
         primary, then the others by their time.  What comes of a log depends on nothing but the
         log.
Roles    s1, s2, .. take `Book`; s1 is the primary.  If it is away, everything goes on, but stays
         tentative.  c1, c2, .. are clients that may move (`Move`) from one server to another.
Session  A client tells what it has seen, and a server that knows less does not serve it: it asks
         again later, or elsewhere.  So it finds its own bookings again.  With session=false every
         server serves it, and may show it less than the last one.
Cost     No message for a booking, or 2 for a client that may move; 2 messages for a meeting,
         however much there is to tell.
Source   Terry et al., "Managing update conflicts in Bayou" (1995), whose example this is; Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from collections.abc import Iterable

from playground.protocol import Ask, Clash, Decision, Input, Map, Message, Model, Nodes, Pid, Record
from playground.protocol import Role, System, Timer, Verdict, always, at_most_one_per, between
from playground.protocol import eventually, pids, showpiece, stable, upon
from playground.protocol.display import OnDisk, Pane, as_log, as_pairs, describe, label_as
from playground.protocol.pictures import Table, grid, picture
from playground.protocol.replies import answers, no_reply

Hour = int
Stamp = tuple[int, Pid]


class Booking(Record, order=True):
    """What somebody wants, best first; ordered by its time."""

    stamp: Stamp
    who: str
    hours: tuple[Hour, ...]


Log = tuple[Booking, ...]
Known = Map[Pid, int]  # the last booking of each server, and so all before it
Calendar = Map[Hour, str]


# fmt: off
class Book(Input):                 who: str; hours: tuple[Hour, ...]
@answers(Book, text="booked for hour {hour}")
class Booked(Decision):            who: str; hour: Hour | None; final: bool
class Look(Input):                 pass
@no_reply
class Move(Input):                 to: Pid
@answers(Look)
class Shown(Decision):             calendar: Calendar
class Request(Message):            number: int; who: str; hours: tuple[Hour, ...]; seen: Known
class Reply(Message):              number: int; calendar: Calendar; known: Known
class Retry(Timer):                pass
class Pull(Message):               committed: int; known: Known
class Push(Message):               start: int; committed: Log; tentative: Log
class Meet(Timer):                 other: Pid
# fmt: on


class Client(Role):
    """Works with one server after the other."""

    session: bool
    home: Pid = stable("s1")
    number: int = stable(0)
    seen: Known = stable(Map())  # from any server
    shown: Known = stable(Map())  # what the last one knew
    pending: Request | None = None

    @upon(Book)
    def book(self, who: str, hours: tuple[Hour, ...]) -> None:
        self.number += 1
        self.pending = Request(self.number, who, hours, self.seen if self.session else Map())
        self.ask()

    @upon(Look)
    def look(self) -> None:
        """To book nothing is to look."""
        self.book("", ())

    @upon(Retry)
    def ask(self) -> None:
        if self.pending is not None:
            self.send(self.pending, to=self.home)
            self.set_timer(Retry())

    @upon(Reply)
    def hear(self, src: Pid, number: int, calendar: Calendar, known: Known) -> None:
        if self.pending is not None and number == self.pending.number:
            self.pending = None
            self.cancel_timer(Retry())
            self.shown = known
            self.seen |= {pid: n for pid, n in known.items() if n > self.seen.get(pid, 0)}
            self.output(Shown(calendar))

    @upon(Move)
    def move(self, to: Pid) -> None:
        """It gives up what has not been answered: nobody knows whether that took effect."""
        self.home, self.pending = to, None
        self.cancel_timer(Retry())

    def __pane__(self) -> Pane:
        return Pane(
            pending=self.pending and _operation(self.pending),
            home=self.home,
            seen=as_pairs(self.seen),
        )


def covers(known: Known, seen: Known) -> bool:
    return all(known.get(pid, 0) >= n for pid, n in seen.items())


class Server(Role):
    others: tuple[Pid, ...]
    primary: bool
    clock: int = stable(0)
    committed: Log = stable(())
    tentative: Log = stable(())
    replies: Map[Pid, Reply] = stable(Map())  # the last one to each client
    calendar: Calendar = Map()

    def start(self) -> None:
        for other in self.others:
            self.set_timer(Meet(other))

    def recover(self) -> None:
        self.calendar = self.replayed()
        self.start()

    @upon(Book)
    def book(self, who: str, hours: tuple[Hour, ...]) -> None:
        """Take it, and tell what it looks like from here."""
        before = self.calendar
        self.add(who, hours)
        hour = next((hour for hour in hours if self.calendar.get(hour) != before.get(hour)), None)
        self.output(Booked(who, hour, self.primary))

    def add(self, who: str, hours: tuple[Hour, ...]) -> None:
        self.clock += 1
        self.learn((), [Booking((self.clock, self.pid), who, hours)])

    @upon(Request)
    def serve(self, src: Pid, number: int, who: str, hours: tuple[Hour, ...], seen: Known) -> None:
        """Serve each request once, and nobody who has seen more than is known here."""
        last = self.replies.get(src)
        if covers(self.known(), seen) and (last is None or last.number < number):
            if hours:
                self.add(who, hours)
            last = Reply(number, self.calendar, self.known())
            self.replies |= {src: last}
        if last is not None and last.number == number:
            self.send(last, to=src)

    def learn(self, committed: Iterable[Booking], tentative: Iterable[Booking]) -> None:
        """Put everything where it belongs; the primary commits what it hears of."""
        final = (*self.committed, *committed)
        rest = tuple(sorted({*self.tentative, *tentative} - {*final}))
        if self.primary:
            final, rest = final + rest, ()
        self.committed, self.tentative = final, rest
        self.clock = max([self.clock, *(booking.stamp[0] for booking in final + rest)])
        self.calendar = self.replayed()

    def replayed(self) -> Calendar:
        """Each takes the first hour that is still free when its turn comes."""
        taken: dict[Hour, str] = {}
        for booking in self.log():
            free = [hour for hour in booking.hours if hour not in taken]
            taken |= dict.fromkeys(free[:1], booking.who)
        return Map(taken)

    @upon(Meet)
    def meet(self, other: Pid) -> None:
        """Ask another one what is new."""
        self.send(Pull(len(self.committed), self.known()), to=other)
        self.set_timer(Meet(other))

    def log(self) -> Log:
        return self.committed + self.tentative

    def known(self) -> Known:
        return Map(sorted(booking.stamp[::-1] for booking in self.log()))

    @upon(Pull)
    def tell(self, src: Pid, committed: int, known: Known) -> None:
        """All at once: if a part got lost, nobody would miss it."""
        new = tuple(b for b in self.tentative if b.stamp[0] > known.get(b.stamp[1], 0))
        if new or committed < len(self.committed):
            self.send(Push(committed, self.committed[committed:], new), to=src)

    @upon(Push)
    def hear(self, src: Pid, start: int, committed: Log, tentative: Log) -> None:
        """What comes twice, or late, adds nothing."""
        self.learn(committed[len(self.committed) - start :], tentative)

    def __pane__(self) -> Pane:
        return Pane(
            "primary" if self.primary else "",
            leads=self.primary,
            room=as_pairs(self.calendar),
            final=OnDisk(as_log(self.committed)),
            tentative=as_log(self.tentative),
            clock=self.clock,
        )


def _operation(request: Request) -> str:
    return f"book {request.who}" if request.hours else "look"


label_as(Booking, "{who}")
label_as(Book, "{who} at {hours}")
label_as(Booked, lambda b: f"{b.who} {describe(b.hour)} · {'final' if b.final else 'tentative'}")
label_as(Shown, lambda shown: str(as_pairs(shown.calendar)))
label_as(Request, lambda m: f"#{m.number} {_operation(m)} · seen {as_pairs(m.seen)}")
label_as(Reply, "#{number} {calendar} · known {known}")
label_as(Push, lambda m: f"committed {as_log(m.committed)} · tentative {as_log(m.tentative)}")


def setup(servers: int = 2, clients: int = 0, session: bool = True) -> Nodes:
    """Servers s1.., of which s1 is the primary, and clients c1.., that begin there and may move."""
    if servers < 1 or clients < 0:
        raise ValueError("at least one server is needed, and clients is not negative")
    s = pids("s", servers)
    nodes = [Server(pid, tuple(other for other in s if other != pid), pid == s[0]) for pid in s]
    return [*nodes, *(Client(pid, session) for pid in pids("c", clients))]


def model(nodes: Nodes) -> Model:
    """Without a session nobody promises a client that it finds again what it has seen."""
    free = any(isinstance(node, Client) and not node.session for node in nodes)
    return Model(
        links=("lossy", "duplicating", "reordering"),
        crashes=len(nodes),
        gives_up=("nothing_forgotten",) if free else (),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """Everybody wants ten o'clock."""
    servers = [node.pid for node in nodes if isinstance(node, Server)]
    return [(pid, Book(f"guest{i}", (10, 11, 12))) for i, pid in enumerate(servers, start=1)]


@always("BY.S1")
def no_gaps(system: System) -> Verdict:
    """Whoever knows a booking knows all that the same server had taken before."""
    every = {booking for server in system.all(Server) for booking in server.log()}
    for server in system.all(Server):
        known = server.known()
        for time, pid, who in sorted((*b.stamp, b.who) for b in every - {*server.log()}):
            if time < known.get(pid, 0):
                return Clash(f"{server.pid} has missed what {pid} had taken from {who}")
    return True


@always("BY.S2")
def one_order(system: System) -> Verdict:
    """Of two servers, one has committed all that the other has, in the same order."""
    longest = max((server.committed for server in system.all(Server)), key=len)
    for server in system.all(Server):
        if server.committed != longest[: len(server.committed)]:
            return Clash(f"{server.pid} has committed in an order of its own")
    return True


@between("BY.S2b")
def final_is_final(before: System, after: System) -> Verdict:
    """What is committed never moves."""
    for old, new in zip(before.all(Server), after.all(Server), strict=True):
        if new.committed[: len(old.committed)] != old.committed:
            return Clash(f"{new.pid} has changed what was final")
    return True


@always("BY.S4")
def own_order(system: System) -> Verdict:
    """What one server has taken stays in that order, everywhere."""
    for server in system.all(Server):
        last: dict[Pid, int] = {}
        for booking in server.log():
            time, pid = booking.stamp
            if time < last.get(pid, 0):
                return Clash(f"{server.pid} puts {booking.who} behind a later booking of {pid}")
            last[pid] = time
    return True


@always("BY.S5")
def nothing_forgotten(system: System) -> Verdict:
    """No client is shown less than it has seen before, be it its own booking or another one's."""
    for client in system.all(Client):
        if not covers(client.shown, client.seen):
            return Clash(f"{client.pid} does not find again what it has seen")
    return True


@always("BY.S3")
def same_log_same_calendar(system: System) -> Verdict:
    """Servers that know the same bookings in the same order hold the same calendar."""
    calendars = ((server.log(), server.pid, server.calendar) for server in system.up(Server))
    return at_most_one_per("log", "makes", calendars)


@eventually("BY.L1", lasting=False)
def agreed(system: System) -> Verdict:
    """All servers that are up hold the same bookings, and all of them are final."""
    logs = {server.committed for server in system.up(Server)}
    return len(logs) == 1 and not any(server.tentative for server in system.up(Server))


@picture()
def calendars(system: System) -> Table:
    """Who has which hour, as each server sees it; a question mark stands for tentative."""
    cells = {}
    for server in system.all(Server):
        open_ = {booking.who for booking in server.tentative}
        for hour, who in server.calendar.items():
            cells[hour, server.pid] = who + "?" * (who in open_)
    hours = sorted({hour for hour, _ in cells})
    return grid("hour", hours, [server.pid for server in system.all(Server)], cells)


@showpiece()
def both_have_it(system: System) -> Verdict:
    """Two servers have promised the same hour to different guests."""
    given = [server.calendar for server in system.up(Server)]
    return any(a.get(hour, who) != who for a in given for b in given for hour, who in b.items())
