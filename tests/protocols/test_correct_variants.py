"""A property that judges clients' requests and results does not accuse a correct subclass."""

from playground.protocol import Map, upon
from playground.protocol.registers import Put
from protocols.available import bayou, crdt, dynamo
from protocols.substrate import rpc
from tests.protocols.planting import list_failed, play_planted


class ReadsBeforeWriting(dynamo.Writer):
    todo: str | None = None

    @upon(Put)
    def put(self, value, key):
        dynamo.Client.get(self, key)
        self.todo = value

    @upon(dynamo.Answer)
    def hear(self, src, op, versions):
        if self.todo is None or op != self.pending.op:
            super().hear(src, op, versions)
            return
        key, value, self.todo = self.pending.key, self.todo, None
        clocks = [self.seen.get(key, Map()), *(version.clock for version in versions)]
        self.seen |= {key: dynamo.joined(clocks)}
        super().put(value, key)


def test_a_dynamo_writer_may_overwrite_what_it_has_read_internally():
    script = "ask w1 Put value=A key=x; finish; ask w2 Put value=B key=x; finish"
    run = play_planted("dynamo", ReadsBeforeWriting, script, writers=2)
    assert [version.value for version in run.world.nodes["n1"].store["x"]] == ["B"]
    assert run.verdicts()["nothing_lost"] == "holds"


class SkipsAbsentElements(crdt.OrSet):
    @upon(crdt.Update)
    def update(self, verb, value):
        if verb == "remove" and value not in self.value():
            self.output(crdt.Answer(self.value()))
        else:
            super().update(verb, value)


def test_a_set_need_not_log_the_removal_of_an_absent_element():
    script = "ask p1 Update verb=remove value=C"
    run = play_planted("crdt", SkipsAbsentElements, script, type="or_set")
    assert run.verdicts()["served_at_once"] == "holds"


class QueuesBookings(bayou.Client):
    todo: tuple[bayou.Book, ...] = ()

    @upon(bayou.Book)
    def book(self, who, hours):
        if self.pending:
            self.todo += (bayou.Book(who, hours),)
        else:
            super().book(who, hours)

    @upon(bayou.Reply)
    def hear(self, src, number, calendar, known):
        super().hear(src, number, calendar, known)
        if self.pending is None and self.todo:
            booking, self.todo = self.todo[0], self.todo[1:]
            super().book(*booking)


def test_a_bayou_client_may_queue_its_bookings():
    script = "ask c1 Book who=ann hours=(10,); ask c1 Book who=bob hours=(11,); finish"
    assert not list_failed(play_planted("bayou", QueuesBookings, script, clients=1))


class QueuesCalls(rpc.Client):
    todo: tuple[int, ...] = ()

    @upon(rpc.Deposit)
    def call(self, amount):
        if self.pending:
            self.todo += (amount,)
        else:
            super().call(amount)

    def finish(self, outcome):
        super().finish(outcome)
        if self.todo:
            amount, self.todo = self.todo[0], self.todo[1:]
            super().call(amount)


def test_an_rpc_client_may_queue_its_calls():
    script = "ask c1 Deposit amount=1; ask c1 Deposit amount=2; finish"
    assert not list_failed(play_planted("rpc", QueuesCalls, script))
