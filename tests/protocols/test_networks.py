"""Facts about networks that are graphs, and about links with little room."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, HandlerFailed, NotEnabled, World, begin, step
from playground.protocol import Map, Message, Model, Pid, Role, pids, upon
from playground.protocol.graphs import (
    complete,
    cycle,
    hypercube,
    line,
    mesh,
    ring,
    star,
    tree,
    way,
    without,
)
from playground.protocol.transports import Transmit
from playground.session.simulate import Plan, simulate
from playground.views.event_text import event_text
from protocols.substrate.topology import Broken, Packet, Router
from tests.checking.model_checker.plain import explore
from tests.helpers import played
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

ROUTING, TOPOLOGY = load("substrate/routing"), load("substrate/topology")


def test_distances_are_those_of_the_books() -> None:
    p = pids("p", 8)
    longest = {}
    for name, graph in {
        "complete": complete(p), "star": star(p), "ring": ring(p), "line": line(p),
        "one way": ring(p, both_ways=False), "hypercube": hypercube(p),
        "mesh": mesh(p), "torus": mesh(p, wraps=True), "tree": tree(p),
    }.items():  # fmt: skip
        ways = [way(graph, a, b) for a in p for b in p if a != b]
        longest[name] = max(len(found) for found in ways if found)
    assert longest == {
        "complete": 1, "star": 2, "ring": 4, "line": 7, "one way": 7, "hypercube": 3,
        "mesh": 4, "torus": 3, "tree": 5,
    }  # fmt: skip
    assert way(without(line(p), {("p4", "p5")}), "p1", "p8") is None
    with pytest.raises(ValueError, match="nodes, not 6"):
        hypercube(pids("p", 6))


def test_a_circle_is_found_wherever_one_begins() -> None:
    assert cycle({"a": "b", "b": "c", "c": "b"}) == ["b", "c"]
    assert cycle({"a": "b", "b": "c"}) == []


@pytest.mark.parametrize("rule", ["dateline", "e_cube", "ring", "any_order"])
def test_a_dateline_and_e_cube_avoid_the_deadlock(rule: str) -> None:
    """Whatever is asked when, and in whatever order it moves."""
    no_deadlock = ROUTING.property("no_deadlock")
    found = search(ROUTING.module, [no_deadlock], Faults(timers=0), setup={"rule": rule})
    assert (found.violation is None) == (rule in ("dateline", "e_cube"))
    runs = simulate(Plan(ROUTING, {"rule": rule}, policy="random"), runs=5).verdicts()
    reached = "blocked" if found.violation else "reached"
    assert set(runs["delivered"]) == {reached}


def full() -> World:
    """A ring in which three of four links are full."""
    nodes = ROUTING.setup({"rule": "ring", "n": 4})
    world = begin(nodes, ROUTING.model(nodes), ROUTING.property("no_deadlock").sees)
    for pid, to in (("p1", "p3"), ("p2", "p4"), ("p3", "p1")):
        world = step(world, Ask(pid, Transmit(to, "x")))
    return world


def test_a_node_takes_nothing_that_would_make_it_send_into_a_full_link() -> None:
    with pytest.raises(NotEnabled, match="p1 cannot send Packet: p1>p2 is full"):
        step(full(), Ask("p1", Transmit("p2", "y")))
    last = step(full(), Ask("p4", Transmit("p1", "for a neighbour")))
    found, plain = run(last, (), exact=True), explore(last, (), Faults())
    assert found.complete and (found.states, found.transitions) == (plain.worlds, plain.transitions)


def test_more_room_only_puts_the_deadlock_off() -> None:
    asks = [f"p{i} Transmit to=p{(i + 1) % 4 + 1} body={b}" for b in "ab" for i in (1, 2, 3, 4)]
    for room, verdict in ((2, "blocked"), (3, "reached")):
        plan = Plan(ROUTING, {"rule": "ring", "room": room}, asks)
        deadlock = "violated" if verdict == "blocked" else "holds"
        verdicts = simulate(plan).verdicts()
        assert verdicts["delivered"] == {verdict: 1} and verdicts["no_deadlock"] == {deadlock: 1}


class Hello(Message):
    pass


class Lost(Role):
    def start(self) -> None:
        self.send(Hello(), to="b")

    @upon(Hello)
    def hear(self, src: Pid) -> None:
        pass


def test_nobody_sends_where_there_is_no_link() -> None:
    graph = Map({"a": (), "b": ("a",)})
    with pytest.raises(HandlerFailed, match="no link a>b"):
        begin([Lost("a"), Role("b")], Model(graph=graph))


def test_latencies_are_those_of_the_formulas() -> None:
    for shape, hops in (("star", [1, 1, 1]), ("line", [1, 2, 3])):
        summary = simulate(Plan(TOPOLOGY, {"shape": shape, "n": 4}))
        assert summary.numbers("store_and_forward") == [8 * h for h in hops]
        assert summary.numbers("cut_through") == [h + 7 for h in hops]


def test_packets_go_round_a_broken_link() -> None:
    run = played("substrate/topology", "ask p1 Unplug near=p2", "finish")
    for said in ("ask p1 Transmit to=p2 body=x", "ask p2 Transmit to=p1 body=y", "finish"):
        run.execute(said)
    assert run.state.sent["Packet"] == 8 and run.verdicts()["delivered"] == "reached"


@pytest.mark.parametrize("protocol", ["substrate/topology", "substrate/routing"])
def test_a_packet_to_its_own_sender_arrives_without_a_hop(protocol: str) -> None:
    run = played(protocol, "ask p1 Transmit to=p1 body=x")
    assert (run.state.broken, run.verdicts()["delivered"]) == ((), "reached")
    assert not any(run.state.sent.values())


def test_a_packet_beyond_the_dateline_does_not_wait_for_the_other_lane() -> None:
    first = [f"ask p{i + 1} Transmit to=p{(i + 2) % 4 + 1} body=a" for i in range(4)]
    second = "deliver Crossed p4>p1", "ask p4 Transmit to=p2 body=b"
    run = played("substrate/routing", *first, *second, "finish")
    assert (run.state.broken, run.verdicts()["delivered"]) == ((), "reached")


class GoesClockwise(Router):
    """It neither counts hops nor looks at failed links."""

    def pass_on(self, packet: Packet) -> None:
        ring_order = sorted(self.graph)
        self.send(packet, to=ring_order[(ring_order.index(self.pid) + 1) % len(ring_order)])


def test_a_detour_is_noticed_without_the_hop_count() -> None:
    lines = "ask p1 Transmit to=p4 body=x", "finish"
    assert list_failures("substrate/topology", GoesClockwise, "; ".join(lines)) == {"no_detour"}


def test_a_report_of_broken_links_names_them():
    assert "p1-p2" in event_text(Broken(frozenset({("p1", "p2")})))
