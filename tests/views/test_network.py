"""Graphs drawn in character cells."""

import subprocess
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.protocol import pids
from playground.protocol.pictures import Arrow, Network
from playground.text.styled_text import line_width, plain_text
from playground.views.network import network_lines
from playground.views.picture_export import as_json, picture_lines
from protocols.substrate.topology import SHAPES, Shape
from tests.helpers import ROOT, played


def shaped(shape: Shape, n: int) -> Network:
    """Build a topology with a distinct label on every arrow."""
    graph = SHAPES[shape](pids("p", n))
    arrows = [Arrow(a, b, f"<{a[1:]}.{b[1:]}>") for a in graph for b in graph[a]]
    return Network(dict.fromkeys(pids("p", n), ""), arrows)


def text(graph: Network, columns: int, rows: int = 99, large: bool = False) -> str:
    drawn = network_lines(graph, graph, columns, rows, large)
    return "\n".join(plain_text(row.cells) for row in drawn)


def test_a_deadlock_is_a_marked_cycle_of_full_buffers() -> None:
    asked = [f"ask p{n + 1} Transmit to=p{(n + 2) % 4 + 1} body={b}" for n, b in enumerate("abcd")]
    run = played("substrate/routing", *asked, setup={"rule": "ring"})
    assert [*map(plain_text, picture_lines(run, 100, plainly=True))][1:] == [
        "p1 == ! [a to p3] => p2",
        "^ ! [d to p2]        |",
        "|                    v ! [b to p4]",
        "p4 <= ! [c to p1] == p3",
        "! each waits for the next: p1>p2, p2>p3, p3>p4, p4>p1",
    ]
    [data] = as_json(run)
    assert {"src": "p1", "dst": "p2", "text": "[a to p3]", "mark": "bad"} in data["arrows"]


@pytest.mark.parametrize("large", [False, True])
@pytest.mark.parametrize("shape", [shape for shape in SHAPES if shape != "complete"])
def test_every_topology_is_drawn_with_each_link_once(shape: Shape, large: bool) -> None:
    for n in (2, 4, 8, 16) if shape == "hypercube" else range(2, 17):
        graph = shaped(shape, n)
        drawn = text(graph, 200, large=large)
        assert all(drawn.count(arrow.text) == 1 for arrow in graph.arrows)
        assert "p2 <1.2>" not in drawn, "it is only listed"


def test_a_dense_graph_is_a_list_of_neighbours() -> None:
    assert text(shaped("complete", 4), 80).startswith("p1 ─▶ p2 <1.2>, p3 <1.3>, p4 <1.4>\n")


def test_a_ring_is_flattened_to_fit_its_rows() -> None:
    assert text(shaped("one_way", 4), 80, rows=3).splitlines() == [
        "p1 ── <1.2> ─▶ p2",
        "▲ <4.1>        ▼ <2.3>",
        "p4 ◀─ <3.4> ── p3",
    ]


def test_what_is_new_on_a_link_or_beside_a_node_is_marked() -> None:
    then = Network({"a": 1, "b": 1}, [Arrow("a", "b")])
    [row] = network_lines(Network({"a": 1, "b": 2}, [Arrow("a", "b", "x")]), then, 80)
    assert [cell.strip(" ─▶") for cell, tag in row.cells if tag == "now"] == ["x", "2"]


NAMES = st.sampled_from(["a", "b", "c", "d", "節点", "a_long_name"])


@given(
    st.lists(st.tuples(NAMES, NAMES), min_size=1, max_size=8), st.integers(24, 90), st.booleans()
)
def test_any_graph_fits_and_loses_no_label(
    ends: list[tuple[str, str]], columns: int, large: bool
) -> None:
    graph = Network({}, [Arrow(a, b, f"<{n}>") for n, (a, b) in enumerate(ends)])
    lines = [row.cells for row in network_lines(graph, graph, columns, large=large)]
    assert max(map(line_width, lines)) <= columns
    assert all(arrow.text in "".join(map(plain_text, lines)) for arrow in graph.arrows)


@pytest.mark.slow
def test_the_code_that_draws_graphs_is_not_imported_before_one_is_drawn() -> None:
    modules = "sys, playground.tui.screens.lecture, protocols.substrate.routing"
    code = f"import {modules}; sys.exit('playground.views.network' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=False).returncode == 0
