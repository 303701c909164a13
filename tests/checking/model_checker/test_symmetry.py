"""Tests that symmetry reduction removes states but no violations."""

import pytest

from playground.checking.model_checker.engine import run
from playground.core import begin
from playground.protocol import Message, Pid, Role, System, Verdict, always, between, upon
from playground.protocol.detector import Appoint
from playground.protocol.logs import Submit
from playground.protocol.registers import Read, Write
from playground.search import Bounds, Faults, SearchError, search
from protocols.registers import abd_regular
from protocols.replication import multi_paxos
from tests.checking.model_checker.models import agreement, consistent, paxos, two_phase


@pytest.mark.parametrize(
    ("exact", "all_", "classes"), [(True, 101_408, 18_202), (False, 31_329, 5_489)]
)
def test_paxos_has_a_sixth_of_its_states(exact: bool, all_: int, classes: int) -> None:
    assert run(paxos(), [agreement], exact=exact).states == all_
    result = run(paxos(), [agreement], exact=exact, symmetry="Acceptor")
    assert result.complete and result.states == classes


@pytest.mark.slow
def test_paxos_with_4_acceptors_has_a_twentieth_of_its_states() -> None:
    assert run(paxos(acceptors=4), [agreement], symmetry="acceptor").states == 25_403


def test_the_proof_does_not_wait_for_as_many_states_as_without_symmetry() -> None:
    result = search("pbft", faults=Faults(timers=0), bounds=Bounds(states=2_000), symmetry="auto")
    assert result.complete and result.proof and result.is_symmetric


def test_resource_managers_are_alike_too() -> None:
    plain = run(two_phase(5), [consistent], copies=True)
    result = run(two_phase(5), [consistent], copies=True, symmetry="ResourceManager")
    assert result.complete and result.states * 10 < plain.states == 8_832


@pytest.mark.parametrize("exact", [True, False])
def test_a_bug_is_found_at_the_same_depth_and_reported_with_real_names(exact: bool) -> None:
    found = run(paxos(bug=True), [agreement], exact=exact, symmetry="Acceptor").violation
    assert found is not None
    assert len(found.trace) == 18 and not agreement(found.world)


def test_the_time_limit_applies_while_images_are_checked() -> None:
    result = run(paxos(), [agreement], bounds=Bounds(seconds=0), symmetry="Acceptor")
    assert (result.stopped, result.transitions) == ("seconds", 0)


def test_a_large_group_is_only_sampled(monkeypatch) -> None:
    monkeypatch.setattr("playground.checking.model_checker.symmetry.canonical.MAX_SAMPLES", 100)
    asked = []
    p = always()(lambda system: not asked.append(consistent(system)))
    result = run(two_phase(5), [p], copies=True, symmetry="ResourceManager")
    assert result.complete and len(asked) < result.states


def test_a_role_with_fewer_than_two_nodes_is_refused() -> None:
    with pytest.raises(SearchError, match="two nodes of the role Learner"):
        search(paxos(), [agreement], symmetry="Learner")


def test_fifo_links_are_refused() -> None:
    with pytest.raises(SearchError, match="does not support FIFO links"):
        run(paxos(fifo=True), [agreement], symmetry="Acceptor")


class Go(Message):
    pass


class Sender(Role):
    peers: tuple[Pid, ...]

    def start(self) -> None:
        self.send(Go(), to=self.peers)


class Odd(Role):
    """Only the node called b ever gets excited."""

    excited: bool = False

    @upon(Go)
    def hear(self, src: Pid) -> None:
        self.excited = self.pid == "b"


@always()
def calm(system: System) -> Verdict:
    """No node other than a is excited."""
    return all(node.pid == "a" for node in system.all(Odd) if node.excited)


def test_nodes_that_are_not_alike_give_no_false_alarm() -> None:
    """A wrong declaration of symmetry is refused, and detection reports the node at fault."""
    start = begin([Sender("s", ("a", "b", "c")), Odd("a"), Odd("b"), Odd("c")])
    with pytest.raises(SearchError, match="a and b can't be interchanged"):
        run(start, [calm], Faults(), symmetry="Odd")
    violation = run(start, [calm], Faults(), symmetry="auto").violation
    assert [delivery.envelope.dst for delivery in violation.trace] == ["b"]
    assert not calm(violation.world)


def test_a_role_with_a_primary_in_it_is_refused() -> None:
    """All nodes are replicas, but only the first forwards messages."""

    class Ping(Message):
        pass

    class Replica(Role):
        replicas: tuple[Pid, ...]
        heard: int = 0

        @upon(Ping)
        def hear(self, src: Pid) -> None:
            self.heard = 1
            if self.pid == self.replicas[0]:
                self.send(Ping(), to=self.replicas[1:])

    class Client(Role):
        replicas: tuple[Pid, ...]

        def start(self) -> None:
            self.send(Ping(), to=self.replicas)

    pids = ("r1", "r2", "r3")
    start = begin([Client("c", pids), *(Replica(pid, pids) for pid in pids)])
    with pytest.raises(SearchError, match="r1 and r2 can't be interchanged, though each is a"):
        run(start, [agreement], symmetry="Replica")
    assert run(start, [agreement], symmetry="auto").symmetry == "r2, r3 are interchangeable"


class Eager(Odd):
    @upon(Go)
    def hear(self, src: Pid) -> None:
        self.excited = True


@pytest.mark.parametrize("name", "abc")
@pytest.mark.parametrize("of_steps", [False, True])
def test_a_property_that_names_a_node_is_searched_without_symmetry(name, of_steps):
    def not_alone(system):
        return [node.pid for node in system.all(Eager) if node.excited] != [name]

    p = between()(lambda _, after: not_alone(after)) if of_steps else always()(not_alone)
    start = begin([Sender("s", ("a", "b", "c")), Eager("a"), Eager("b"), Eager("c")])
    [delivery] = run(start, [p], symmetry="Eager").violation.trace
    assert delivery.envelope.dst == name


@pytest.mark.parametrize(
    ("module", "asks", "group"),
    [
        (abd_regular, [("w1", Write("A")), ("r1", Read())], "S1, S2, S3"),
        (multi_paxos, [("p1", Appoint("p1")), ("p1", Submit("A"))], "p2, p3"),
    ],
    ids=["histories", "layers"],
)
def test_interchangeable_nodes_are_detected(module, asks, group):
    plain = search(module, faults=Faults(timers=0), asks=asks).check()
    fewer = search(module, faults=Faults(timers=0), asks=asks, symmetry="auto").check()
    assert fewer.symmetry == f"{group} are interchangeable"
    assert 1.5 * fewer.states < plain.states and fewer.never_reached == plain.never_reached
