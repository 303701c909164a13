"""What the totally ordered broadcasts of this family share: places, a log, and a change of view.

Every message gets a place, and all processes deliver by places.  The protocols differ in who gives
the places, and in how a process knows that nothing can come before the next one.

When a process crashes, the others wait for it.  A membership service then tells the first of those
that are left to lead them to a new view (`NewView`).  They stop, hand over what they have (FLUSH,
FLUSHED), and get the same rest of the old view (INSTALL).  Once all have it they deliver it and go
on (INSTALLED, RESUME).  Here you are that service, and must exclude only crashed processes.
`groups/group_membership` is a real one.
"""

from playground.protocol import Map, Message, Pid, Record, initially, upon
from playground.protocol.broadcast import Broadcast, Broadcaster, Delivered, Payload
from playground.protocol.display import Pane, as_list, as_log, describe, label_as, subscript
from playground.protocol.membership import NewView

Place = tuple[int, Pid]  # a number, and who gave it


class Item(Record):
    """A message, as its sender numbered it."""

    sender: Pid
    seq: int
    m: Payload

    def __lt__(self, other: "Item") -> bool:
        """If a liar uses a number twice, the messages need not be of one type."""
        return (self.sender, self.seq, repr(self.m)) < (other.sender, other.seq, repr(other.m))


Items = frozenset[Item]
Log = tuple[Item, ...]  # in the order of delivery
Places = Map[Item, Place]


# fmt: off
class Flush(Message,     label="FLUSH"):     view: int; members: tuple[Pid, ...]
class Flushed(Message,   label="FLUSHED"):   view: int; log: Log; placed: Places; open: Items
class Install(Message,   label="INSTALL"):   view: int; members: tuple[Pid, ...]; log: Log
class Installed(Message, label="INSTALLED"): view: int
class Resume(Message,    label="RESUME"):    view: int
# fmt: on


label_as(Item, "{m}")
label_as(Flush, "view {view} · {members}")
label_as(Flushed, lambda m: f"view {m.view} · log {as_log(m.log)} · open {as_list(m.open)}")
label_as(Install, lambda m: f"view {m.view} · {describe(m.members)} · log {as_log(m.log)}")


class Member(Broadcaster):
    """Delivers messages by their places."""

    all: tuple[Pid, ...]
    members: tuple[Pid, ...] = initially(lambda self: self.all)
    view: int = 1
    paused: bool = False  # between two views
    seq: int = 0  # numbers its own messages
    open: Items = frozenset()  # messages without a place
    placed: Places = Map()  # those with a place, until it is their turn
    log: Log = ()  # those that have had their turn
    delivered: int = 0  # how many of them it has delivered: all, except between two views
    reports: Map[Pid, Flushed] = Map()  # for the leader of a change of view
    installed: frozenset[Pid] = frozenset()

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Number the message, and ask for a place; between two views that has to wait."""
        self.seq += 1
        item = Item(self.pid, self.seq, m)
        self.open |= {item}
        if not self.paused:
            self.submit(item)

    def submit(self, item: Item) -> None:
        """Ask for a place."""
        raise NotImplementedError

    def is_new(self, view: int, item: Item) -> bool:
        """Is it a message of this view that has no place yet?"""
        return view == self.view and item not in self.placed and item not in self.log

    def settle(self, item: Item, place: Place) -> None:
        """The message has its place.  Deliver whatever is next now."""
        self.open -= {item}
        self.placed |= {item: place}
        self.deliver()

    def deliver(self) -> None:
        while self.placed:
            place, item = min((place, item) for item, place in self.placed.items())
            if not self.is_next(place):
                break
            self.placed = self.placed.without(item)
            self.log += (item,)
        if not self.paused:
            for item in self.log[self.delivered :]:
                self.output(Delivered(item.m, item.sender))
            self.delivered = len(self.log)

    def is_next(self, place: Place) -> bool:
        """Can nothing come before this place any more?"""
        return place[0] == len(self.log) + 1

    @upon(NewView)
    def lead(self, members: tuple[Pid, ...]) -> None:
        """Number the view by how many have gone, since you may have missed the one before."""
        view = 1 + len(self.all) - len(members)
        if view > self.view:
            self.reports, self.installed = Map(), frozenset()
            self.send(Flush(view, members), to=members)

    @upon(Flush)
    def flush(self, src: Pid, view: int, members: tuple[Pid, ...]) -> None:
        """Leave the old view, and hand over all that you have of it."""
        if view > self.view:
            self.view, self.members, self.paused = view, members, True
            self.begin()
            self.send(Flushed(view, self.log, self.placed, self.open), to=src)

    @upon(Flushed)
    def collect(self, src: Pid, view: int, log: Log, placed: Places, open: Items) -> None:
        """When all have answered, the old view ends in the same way for all."""
        if view == self.view and src not in self.reports:
            self.reports |= {src: Flushed(view, log, placed, open)}
            if len(self.reports) == len(self.members):
                self.send(Install(view, self.members, self.union()), to=self.members)

    def union(self) -> Log:
        """The longest log, then what has a place, then the rest in any fixed order."""
        reports = self.reports.values()
        log = max((report.log for report in reports), key=len)
        places = {item: place for report in reports for item, place in report.placed.items()}
        rest = {item for report in reports for item in report.open}
        return (*dict.fromkeys((*log, *sorted(places, key=places.__getitem__), *sorted(rest))),)

    @upon(Install)
    def install(self, src: Pid, view: int, members: tuple[Pid, ...], log: Log) -> None:
        """Take over the rest of the old view, but do not deliver it yet: if you and the leader
        crashed now, the others might end the old view in another way."""
        if view == self.view and self.paused:
            self.log += log[len(self.log) :]
            self.open, self.placed = self.open - {*log}, self.placed.without(*log)
            self.send(Installed(view), to=src)

    @upon(Installed)
    def count(self, src: Pid, view: int) -> None:
        """Nobody goes on before all are there: else its messages would come too early."""
        if view == self.view:
            self.installed |= {src}
            if len(self.installed) == len(self.members):
                self.send(Resume(view), to=self.members)

    @upon(Resume)
    def resume(self, src: Pid, view: int) -> None:
        """Deliver the rest of the old view, and ask again for places where you have none."""
        if view == self.view and self.paused:
            self.paused = False
            self.deliver()
            self.go_on()

    def begin(self) -> None:
        """Forget what belonged to the old view."""

    def go_on(self) -> None:
        for item in sorted(self.open):
            self.submit(item)

    def __pane__(self) -> Pane:
        ordered = sorted(self.placed, key=self.placed.__getitem__)
        return Pane(
            f"{'flushing' if self.paused else 'member'} · view {self.view}",
            delivered=as_log(self.log[: self.delivered]),
            ordered=as_list(ordered, lambda item: describe(item) + subscript(self.placed[item][0])),
            unordered=as_list(self.open),
            members=as_list(self.members),
        )
