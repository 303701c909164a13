"""Tests of clients that issue their inputs in sequence."""

import pytest

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.faults import Faults
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Ask, World, begin, step
from playground.core.client_programs import start_client
from playground.notation.grammar import parse
from playground.protocol import Model
from playground.protocol.registers import Read, Write
from playground.session.playback.outline import outline
from playground.session.playback.save import script_lines
from playground.session.simulate import Plan, simulate
from playground.text.errors import BadInput
from playground.views.node_view import node_view
from tests.checking.model_checker.plain import explore
from tests.helpers import played, session
from tests.protocols.searches import search

PLACE = "tests/protocol/examples/register.py"
FILE = load(PLACE)
PROGRAM = "ask c1 Write value=A then Read"


def test_the_next_input_comes_after_the_answer() -> None:
    run = played(PLACE, PROGRAM, "deliver Put *")
    assert run.world.programs["c1"].busy
    run.execute("deliver Done *")
    assert not run.world.programs["c1"].busy
    run.execute("step")
    assert script_lines(run)[-1] == "ask c1 Read" and run.world.programs == {}


def test_a_program_is_a_line_of_the_notation() -> None:
    for line in (PROGRAM, 'ask c1 Write value="now then" then Write value=B then Read'):
        assert str(parse(line)) == script_lines(played(PLACE, line))[0] == line
    with pytest.raises(BadInput, match="unknown input 'Reed'"):
        played(PLACE, "ask c1 Read then Reed")


def test_a_crashed_client_continues_with_its_next_input() -> None:
    run = played(PLACE, PROGRAM, "crash c1", "recover c1", "step")
    assert script_lines(run)[-1] == "ask c1 Read"


def test_a_workload_runs_to_its_end_on_every_schedule() -> None:
    for policy in ("fifo", "random"):
        for seed in range(5):
            [outcome] = simulate(Plan(FILE, policy=policy), seed=seed).outcomes  # type: ignore[arg-type]
            assert outcome.verdicts == {"atomic": "holds", "answered": "reached"}
            assert outcome.cost["total"] == 8
    assert outline(FILE).step[0].do == ["ask c1 Write value=A then Read", "ask c2 Read then Read"]


def begun(*programs: Ask) -> World:
    world = begin(FILE.setup({}), Model(crashes=1))
    for ask in programs:
        world = step(world, ask)
    return world


WRITE_READ = start_client("c1", Write("A"), Read())
READ_READ = start_client("c2", Read(), Read())


@pytest.mark.parametrize("faults", [Faults(), Faults(crashes=1, recoveries=1)])
def test_a_search_runs_programs_as_the_core_does(faults: Faults) -> None:
    world = begun(WRITE_READ, READ_READ)
    found, plain = run(world, (), faults, exact=True), explore(world, (), faults)
    assert found.complete and (found.states, found.transitions) == (plain.worlds, plain.transitions)


def test_a_busy_client_gets_no_input_which_saves_most_states() -> None:
    world = begun()
    one_by_one = search(world, asks=[("c1", Write("A"), Read()), ("c2", Read(), Read())])
    at_any_time = [("c1", Write("A")), ("c1", Read()), ("c2", Read()), ("c2", Read())]
    together = search(world, asks=at_any_time)
    assert one_by_one.complete and together.complete
    assert (one_by_one.states, together.states) == (44, 100)


def test_the_workload_of_a_search_is_the_programs() -> None:
    run = session(PLACE)
    found = find_violation(run, SearchOptions(asks=parse_inputs(run)))
    assert found.result.complete and found.result.violation is None
    assert "Client.read on Read" not in found.never_taken()


def test_other_clients_may_be_interchanged() -> None:
    world = begun(WRITE_READ)
    with pytest.raises(SearchError, match="c1 receives an input"):
        run(world, symmetry="client")


def test_a_pane_shows_a_clients_remaining_inputs() -> None:
    run = played(PLACE, PROGRAM)
    start, now = run.history.at(0), run.state
    assert [node_view(pid, start, now).queued for pid in ("c1", "c2")] == ["Read", ""]


def test_an_input_without_a_reply_does_not_stop_a_program() -> None:
    """The holder enters at once, so its program would wait for an answer to the new view."""
    lines = ["ask p1 Enter then Leave", "ask p2 Enter", "crash p3"]
    run = played("token_mutex", *lines, "ask p1 NewView members=(p1, p2)", "run live 30")
    assert run.verdicts()["served"] == "reached" and run.world.programs == {}


def test_an_oracle_report_does_not_stop_a_program() -> None:
    program = "ask p1 Submit command=A then Submit command=B"
    run = played("multi_paxos", "leader p1 p1", program, setup={"n": 1})
    run.execute("suspect p1 p1")
    assert not run.world.programs["p1"].busy
