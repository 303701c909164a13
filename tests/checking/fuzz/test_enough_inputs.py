"""A hang with other inputs than the workload fails only with evidence that they are enough."""

import pytest

from playground.checking.fuzz.planning import Scope, make_plan
from playground.session.session import Session
from playground.testing import fuzz, load, replay
from tests.checking.fuzz.permit import PERMIT

MUTEX = """
from playground.protocol import *
from playground.protocol import exclusion
from playground.protocol.exclusion import Enter, Entered, Leave, Left
from playground.protocol.replies import no_reply

@no_reply
class Start(Input): pass
class Want(Message): pass
class Token(Message): pass

class Process(exclusion.Competitor):
    other: Pid
    has_token: bool = from_setup()
    phase: exclusion.Phase = "out"
    is_wanted: bool = False
    is_awake: bool = False

    @upon(Enter)
    def enter(self):
        if self.phase == "out":
            self.phase = "waiting"
            self.take(self.pid) if self.has_token else self.send(Want(), to=self.other)

    @upon(Token)
    def take(self, src):
        self.has_token = self.is_awake = True
        self.phase = "inside"
        self.output(Entered())

    @upon(Want)
    def want(self, src):
        self.is_wanted = True
        self.hand_over()

    @upon(Leave)
    def leave(self):
        if self.phase == "inside":
            self.phase = "out"
            self.output(Left())
            self.hand_over()

    def hand_over(self):  # an idle holder sleeps until it has been inside once
        if self.has_token and self.is_wanted and self.is_awake and self.phase == "out":
            self.has_token = self.is_wanted = False
            self.send(Token(), to=self.other)

def setup(): return [Process("p1", "p2", True), Process("p2", "p1", False)]
def model(nodes): return Model()
def workload(nodes): return [(node.pid, Enter(), Leave()) for node in nodes]
"""
LIBRARY_GOAL = "served = exclusion.served\n"
OWN_GOAL = """
@eventually(lasting=False)
def served(system): return all(each.phase != "waiting" for each in system.all(Process))
"""
WITH_START = """
class Started(Process):
    @upon(Start)
    def wake(self):
        self.is_awake = True
        self.hand_over()

def setup(): return [Started("p1", "p2", True), Started("p2", "p1", False)]
def workload(nodes): return [("p1", Start()), *((n.pid, Enter(), Leave()) for n in nodes)]
"""

SERVER = """
from playground.protocol import *

class Job(Input): pass
class Open(Input): pass
class Close(Input): pass
class Do(Message): operation: str
class Flush(Timer): pass
class Ok(Message): pass
class Done(Decision): pass

class Client(Role):
    waiting: int = 0

    def submit(self, operation):
        self.waiting += 1
        self.send(Do(operation), to="s")

    @upon(Job)
    def job(self): self.submit("job")

    @upon(Open)
    def open(self): self.submit("open")

    @upon(Close)
    def close(self): self.submit("close")

    @upon(Ok)
    def ok(self, src):
        self.waiting -= 1
        self.output(Done())

class Server(Role):
    queue: tuple[Pid, ...] = ()
    is_busy: bool = False
    items: int = 0

    def serve(self, count):
        for client in self.queue[:count]:
            self.send(Ok(), to=client)
        self.queue = self.queue[count:]

    @upon(Flush)
    def flush(self):
        self.is_busy = False
        self.items += 2  # a third job of the first batch stays behind
        self.serve(self.items)

    @upon(Do)
    def do(self, src, operation):
{handler}

def setup(): return [Server("s"), Client("c1"), Client("c2"), Client("c3")]
def model(nodes): return Model()
def workload(nodes): return [{workload}]

@eventually(lasting=False)
def served(system): return not any(client.waiting for client in system.all(Client))
"""
JOBS = '("c1", Job()), ("c2", Job())'
BATCHES = """
        self.queue += (src,)
        if not self.is_busy:
            self.is_busy = True
            self.set_timer(Flush())
"""
BARRIER = """
        self.queue += (src,)
        if len(set(self.queue)) == 2:
            self.serve(len(self.queue))
"""
GATE = """
        if operation == "job":
            self.queue += (src,)
        else:
            self.is_busy = operation == "close"
            self.send(Ok(), to=src)
        if not self.is_busy:
            self.serve(len(self.queue))
"""
QUEUE = """
        if operation == "job":
            self.queue += (src,)
        else:
            self.items += 1
            self.send(Ok(), to=src)
        if self.items and self.queue:
            self.items -= 1
            self.serve(1)
"""
OWED = "Client.__owes__ = lambda self: None\n"


def load_source(folder, source):
    (folder / "mine.py").write_text(source, "utf-8")
    return load(str(folder / "mine.py"))


@pytest.mark.parametrize("goal", [LIBRARY_GOAL, OWN_GOAL], ids=["problem", "owed"])
def test_a_mutex_that_starves_a_lone_request_fails(tmp_path, goal):
    found = fuzz(load_source(tmp_path, MUTEX + goal), 2_000).violation
    assert found.kind == "dead_end" and found.blame.bug
    assert [line for line in found.trace if "ask" in line] == ["ask p2 Enter then Leave"]


TURNS = """
from playground.protocol import *

class Want(Input): pass
class Done(Input): pass
class Turn(Message): pass
class Go(Decision): pass

class Player(Role):
    other: Pid
    may_move: bool = from_setup()
    phase: str = "idle"

    def __owes__(self): return Done() if self.phase == "moving" else None

    def move(self):
        if self.may_move and self.phase == "waiting":
            self.phase = "moving"
            self.output(Go())

    @upon(Want)
    def want(self):
        if self.phase == "idle":
            self.phase = "waiting"
            self.move()

    @upon(Turn)
    def take_turn(self, src):
        self.may_move = True
        self.move()

    @upon(Done)
    def finish(self):
        if self.phase == "moving":
            self.phase, self.may_move = "idle", False
            self.send(Turn(), to=self.other)

def setup(): return [Player("a", "b", True), Player("b", "a", {may_b_begin})]
def model(nodes): return Model()
def workload(nodes): return [("a", Want()), ("b", Want())]

@eventually(lasting=False)
def served(system): return all(each.phase != "waiting" for each in system.all(Player))
"""


@pytest.mark.parametrize("asks", [None, ["a Want", "b Want"]])
@pytest.mark.parametrize("may_b_begin", [False, True])
def test_clients_that_take_turns_pass(tmp_path, may_b_begin, asks):
    fuzz(load_source(tmp_path, TURNS.format(may_b_begin=may_b_begin)), 1_500, asks=asks).check()


def test_a_goal_is_per_request_if_each_client_is_served_alone_and_again(tmp_path):
    prompt = TURNS.format(may_b_begin=True).replace('"idle", False', '"idle", True')
    session = Session(load_source(tmp_path, prompt))
    assert make_plan(session, Scope()).per_request_goals == {"served"}


def test_an_input_that_a_user_owes_is_not_beyond_the_workload(tmp_path):
    result = fuzz(load_source(tmp_path, PERMIT.format(is_freed=False) + NEVER_IDLE), 20_000)
    assert any("Give" in line for line in result.violation.trace)
    assert "--ask" not in str(result)


def test_a_hang_that_only_overlapping_requests_cause_fails(tmp_path):
    protocol = load_source(tmp_path, SERVER.format(handler=BATCHES, workload=JOBS))
    found = fuzz(protocol, 6_000).violation
    assert found.kind == "dead_end" and sum("ask" in line for line in found.trace) == 3


@pytest.mark.parametrize(
    "source",
    [
        MUTEX + LIBRARY_GOAL + WITH_START,
        MUTEX + OWN_GOAL + WITH_START,
        SERVER.format(handler=BARRIER, workload=JOBS),
        SERVER.format(handler=BARRIER, workload=JOBS) + OWED,
        SERVER.format(handler=QUEUE, workload='("c1", Open()), ("c2", Job())'),
    ],
    ids=["start", "start and owed", "barrier", "barrier and owed", "queue"],
)
def test_a_protocol_that_may_wait_for_an_input_passes_and_is_not_called_correct(tmp_path, source):
    protocol = load_source(tmp_path, source)
    (note,) = fuzz(protocol, 3_000).check().goal_notes
    assert note.reason == "other_inputs"
    assert "Unknown whether that is a bug" in note.describe() and "--ask" in note.describe()
    assert replay(protocol, [*note.run.trace, *note.sequel]).verdicts["served"] == "reached"


def test_a_client_need_not_expect_a_request_while_it_waits(tmp_path):
    """The answer to a job would be taken for that to Close, and Open could overtake it."""
    gate = SERVER.format(handler=GATE, workload='("c1", Close(), Open()), ("c2", Job())')
    fuzz(load_source(tmp_path, gate), 3_000).check()


def test_the_requests_of_a_note_fail_once_the_user_says_that_they_are_enough(tmp_path):
    protocol = load_source(tmp_path, SERVER.format(handler=BARRIER, workload=JOBS))
    (note,) = fuzz(protocol, 1_000).goal_notes
    asks = [line.removeprefix("ask ") for line in note.run.trace if "ask" in line]
    assert len(asks) == 1 and fuzz(protocol, 1_000, asks=asks).violation.kind == "dead_end"


NEVER_IDLE = """
del served

@always()
def kept(system):
    return system.all(Server)[0].is_free or {c.phase for c in system.all(Client)} != {"idle"}
"""


@pytest.mark.parametrize("is_freed", [True, False])
def test_a_refusal_in_every_round_fails_only_if_asking_again_does_not_help(tmp_path, is_freed):
    result = fuzz(load_source(tmp_path, PERMIT.format(is_freed=is_freed)), 1_000)
    assert (result.violation is None) == is_freed
