"""Cached verdicts and a shared limit on lines hide no violation from a random run."""

from itertools import count

import pytest

from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker, Violated
from playground.core import Corrupt, begin
from playground.protocol import Message, Model, Role, always, containment, upon


class Ping(Message):
    pass


class Node(Role):
    @upon(Ping)
    def on_ping(self, src):
        pass


class Liar(Node):
    pass


class Usurper(Node):
    pass


@always()
def fine(system):
    return True


@always()
def no_usurper(system):
    return not system.all(Usurper)


@always()
def endless(system):
    return all(n >= 0 for n in count())


@always()
def calls_endless(system):
    return endless(system)


@always()
def ignores_endless(system):
    endless(system)
    return all(n >= 0 for n in count())


@always()
def endlessly_calls(system):
    return all(fine(system) for _ in count())


def start_run(*properties):
    behaviour = Behaviour(begin([Node("a"), Node("b")], Model(byzantine=1)))
    return Run(Runner(behaviour), Checker(behaviour, properties))


def test_a_role_that_only_a_traitor_takes_is_noticed():
    first = start_run(no_usurper)
    second = first.fork()
    first.apply(Corrupt("a", Liar))
    with pytest.raises(Violated, match="no_usurper"):
        second.apply(Corrupt("a", Usurper))


@pytest.mark.parametrize("broken", [endless, calls_endless, ignores_endless, endlessly_calls])
def test_an_endless_check_fails_after_tampering(broken, monkeypatch):
    monkeypatch.setattr(containment, "MAX_LINES", 1_000)
    with pytest.raises(Violated) as raised:
        start_run(fine, broken).apply(Corrupt("a", Liar))
    assert raised.value.property is broken
