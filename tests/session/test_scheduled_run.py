"""A history records the steps that a schedule takes."""

import pytest

from playground.core import HandlerFailed, begin
from playground.core.monitor import Monitor
from playground.protocol import (
    Message,
    Pid,
    Role,
    System,
    Verdict,
    always,
    eventually,
    upon,
)
from playground.session.history import History
from playground.session.schedule import FairSchedule
from playground.session.state import State
from playground.session.transitions import start


class Word(Message):
    left: int


class Talker(Role):
    peer: Pid
    heard: int = 0

    def start(self) -> None:
        self.send(Word(20), to=self.peer)

    @upon(Word)
    def hear(self, src: Pid, left: int) -> None:
        """Talks to itself every fifth time, and fails in the end."""
        self.heard += 1
        if not left:
            raise ValueError("no more words")
        self.send(Word(left - 1), to=self.pid if left % 5 == 0 else self.peer)


@always()
def few(system: System) -> Verdict:
    """Nobody hears more than nine words."""
    return all(node.heard < 10 for node in system.all(Talker))


@eventually()
def some(system: System) -> Verdict:
    """Everybody hears five words."""
    return all(node.heard >= 5 for node in system.all(Talker))


def talk() -> History:
    monitor = Monitor([few, some], ())
    return History(start(begin([Talker("p", "q"), Talker("q", "p")]), monitor), monitor)


def test_a_handler_that_fails_ends_a_run_at_the_step_before() -> None:
    one = talk()
    with pytest.raises(HandlerFailed, match="no more words") as error:
        one.run(FairSchedule(), 1000)
    assert error.value.pid in ("p", "q")
    assert one.state.step == one.step == one.branch.tip > 20


def test_verdicts_of_a_scheduled_run_report_the_step() -> None:
    line = talk()
    line.run(FairSchedule(), 30)
    [broken] = line.state.broken
    first = next(i for i in range(30) if any(n.heard > 9 for n in nodes(line.at(i))))
    assert (broken.property, broken.step) == ("few", first)
    reached = next(i for i in range(30) if all(n.heard >= 5 for n in nodes(line.at(i))))
    assert line.state.goals["some"] == reached


def nodes(state: State) -> list[Talker]:
    return [node for node in state.world.nodes.values() if isinstance(node, Talker)]
