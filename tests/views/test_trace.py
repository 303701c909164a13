"""The code trace follows helpers, and is available for past steps."""

import ast
import inspect

import pytest

from playground.catalog.catalog import load
from playground.protocol import Record
from playground.protocol.display import label_as
from playground.session.history import MAX_CACHED_STATES
from playground.session.session import Session
from playground.text.styled_text import plain_text
from playground.views.guards import find_guards
from playground.views.preview import past_lines, preview, preview_lines
from playground.views.step_log import StepLog


class Brief(Record):
    name: str
    number: int


label_as(Brief, "{name}")

PROTOCOL = """
"A counter."
from playground.protocol import Input, Message, Model, Role, upon

class Add(Message): n: int
class Drain(Message): pass
class Down(Message): n: int
class Reset(Input): pass

def positive(n):
    return n > 0

class Base(Role):
    total: int = 0

    @upon(Add)
    def add(self, src, n):
        if positive(n):
            self.store(n)
        else:
            self.total = -1

    def store(self, n):
        self.total = n

class Counter(Base):
    @upon(Add)
    def add(self, src, n):
        super().add(src, n)

    @upon(Reset)
    def reset(self):
        self.store(0)

    @upon(Drain)
    def drain(self, src):
        stack, numbers = [1, 2], iter([3, 4])
        if stack.pop() and next(numbers):
            self.total = stack.pop() + next(numbers)

    @upon(Down)
    def down(self, src, n):
        if n:
            self.down(src, n - 1)

def setup(): return [Counter("a"), Counter("b")]
def model(nodes): return Model()
def workload(nodes): return []
"""

ADD = [
    "▸ super().add(src, n)",
    "  ╭ Base.add",
    "▸ │ if positive(n):   positive(n) is true",
    "  │ ╭ positive",
    "▸ │ │ return n > 0   2 > 0 is true",
    "▸ │     self.store(n)",
    "  │ ╭ Base.store",
    "▸ │ │ self.total = n",
]


@pytest.fixture
def session(tmp_path):
    (tmp_path / "counter.py").write_text(PROTOCOL)
    return Session(load(str(tmp_path / "counter.py")))


def previewed(session, message):
    session.execute(f"forge {message}")
    return [*map(plain_text, preview_lines(preview(session, session.state.in_flight()[0])))]


def past(session, step):
    log = StepLog(session)
    lines = past_lines(log[step].record, log.state(step - 1), 80)
    return [*map(plain_text, lines[2:])]


def test_the_trace_follows_super_methods_and_functions(session):
    assert previewed(session, "Add a>b n=2")[1:] == ADD


@pytest.mark.parametrize(
    ("condition", "value", "explanation"),
    [
        ("x is None", "B", "x is B"),
        ("x is not None", None, "x is none"),
        ("not x", frozenset(), "x is empty"),
        ("x and x != 'A'", "A", "A != A is false"),
        ("x is None or x == 'A'", "B", "x is B; B == A is false"),
        ("not x.isupper()", "B", "x.isupper() is true"),
        ("x[0] == x[1]", (Brief("a", 1), Brief("a", 2)), "x[0] == x[1] is false"),
    ],
)
def test_a_condition_is_explained_by_the_facts_that_decide_it(condition, value, explanation):
    [guard] = find_guards(ast.parse(f"def f(x):\n    if {condition}: pass").body[0]).values()
    assert (lambda x: guard.evaluate(inspect.currentframe()))(value) == explanation


def test_past_deliveries_and_inputs_are_traced(session):
    for command in ("forge Add a>b n=2", "step", "ask b Reset"):
        session.execute(command)
    assert past(session, 1) == []
    assert past(session, 2) == ["  b · Counter.add", *ADD]
    assert past(session, 3)[:3] == ["  b · Counter.reset", "▸ self.store(0)", "  ╭ Base.store"]


def test_a_step_far_back_in_a_long_run_is_traced_as_it_was_then():
    raft = Session(load("raft"))
    raft.execute("run fifo 5")
    then = past(raft, 5)
    raft.execute(f"run live {MAX_CACHED_STATES}")  # so that the early states leave the cache
    assert raft.history.find_cached(4) is None and past(raft, 5) == then != []


def test_explaining_a_condition_does_not_change_the_step(session):
    assert previewed(session, "Drain a>b")[0] == "→ total: 0 → 5"


def test_deep_recursion_is_cut_off(session):
    lines = previewed(session, "Down a>b n=200")
    assert len(lines) < 30 and "further calls are not traced" in lines[-1]
