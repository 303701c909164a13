"""Running until a condition holds, and the changes between two steps."""

from contextlib import suppress

import pytest

from playground.catalog.catalog import load
from playground.checking.search.find import find_path
from playground.session.playback.conditions import read
from playground.session.playback.expectations import compare
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.views.moments import branch_lines, compare_states, compare_steps, state_at
from tests.helpers import find_run_until, played, with_workload


def paxos(*lines: str) -> Session:
    session = Session(load("consensus/paxos"), {"proposers": 2, "acceptors": 3})
    for line in lines:
        session.execute(line)
    return session


@pytest.mark.parametrize(
    ("wanted", "steps"),
    [
        ("p1.phase == accept", 5),
        ("p1.phase != prepare", 5),
        ("Promise in flight", 1),
        ("2a in flight", 5),
        ("no Prepare in flight", 3),
        ("p1.phase = accept", 5),
        ("a1.promised == (1, p1)", 1),
        ("p1 decided", 11),
        ("p1.output != -", 11),
        ("CHOSEN reached", 8),
    ],
)
def test_a_run_stops_when_the_condition_is_true_for_the_first_time(wanted: str, steps: int) -> None:
    session = paxos("ask p1 Propose value=A")
    command = find_run_until(session, wanted)
    assert (str(command), session.state.step) == (f"run fifo {steps}", 1)


@pytest.mark.parametrize(
    ("wanted", "why"),
    [
        ("", "is not a valid condition"),
        ("p9.phase == done", "p9"),
        ("p1.fase == done", "did you mean phase?"),
        ("p1.phase == done)", "unexpected"),
        ("p1.phase == dnoe", "dnoe is not allowed here; did you mean done?"),
        ("p1.accepts == {a1, a7}", "unknown node 'a7'"),
        ("a1.promised == A", "'A' is not a ballot"),
        ("Promiss in flight", "did you mean Promise?"),
        ("agreemnt violated", "did you mean agreement?"),
        ("a1 down", "a1 down never holds"),
        ("a1 up", "this is already true: a1 up"),
        ("agreement violated", "agreement violated never holds"),
    ],
)
def test_what_makes_no_sense_or_never_comes_is_refused_and_nothing_is_done(
    wanted: str, why: str
) -> None:
    session = paxos("ask p1 Propose value=A")
    with pytest.raises(BadInput, match=why.replace("?", r"\?")):
        find_run_until(session, wanted)
    assert session.state.step == 1


def test_a_branch_of_one_step_is_reported_as_such() -> None:
    session = paxos("ask p1 Propose value=A", "run fifo 5", "undo 4", "drop m2")
    assert "event 3, from event 2 of branch 1: drop m2" in plain_text(
        branch_lines(session.history)[1][0]
    )


def test_branches_are_reported_and_goto_takes_to_the_end_of_one() -> None:
    session = paxos("ask p1 Propose value=A", "run fifo 5", "undo 4", "drop m2", "step")
    told = [(plain_text(cells), where) for cells, where in branch_lines(session.history)]
    assert "events 1 to 6" in told[0][0] and told[0][1] == "b1"
    assert "events 3 to 4, from event 2 of branch 1" in told[1][0] and told[1][0].startswith("▸")
    session.execute("goto b1")
    assert session.state.step == 6
    session.execute("goto b2.3")
    assert (session.state.step, session.history.branch.number) == (3, 2)
    with pytest.raises(BadInput, match="there is no branch b7; the last one is b2"):
        session.execute("goto b7")


def test_what_changed_between_two_moments_is_reported_also_across_branches() -> None:
    session = paxos("ask p1 Propose value=A", "bookmark asked", "run fifo 1", "undo", "crash a3")
    before = state_at(session.history, session.history.branches[0], 2)
    told = [plain_text(cells) for cells in compare_states(before, session.state)]
    assert told[:2] == ["a1", "  promised (1,p1) → (0,none)"]
    assert told[2:4] == ["a3", "  ✖ down"]
    assert "no longer in flight: 1" in told and "in flight now: 1" in told
    assert session.moment("asked") == (session.history.branches[0], 1)
    assert session.state.step == 2 and "a3" in session.world.down


@pytest.mark.parametrize(
    ("where", "number", "step"), [("1", 2, 1), ("b1", 1, 3), ("b1.2", 1, 2), ("b2.0", 2, 0)]
)
def test_a_moment_is_a_step_or_a_branch_with_or_without_a_step(
    where: str, number: int, step: int
) -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1", "deliver m2", "undo 1", "drop m3")
    assert session.moment(where) == (session.history.branches[number - 1], step)
    assert session.history.branches[1].first_command == "drop m3"


@pytest.mark.parametrize("where", ["", "b", "b3", "b0", "b1.", "b1.9", ".2", "9", "asked", "-1"])
def test_an_invalid_position_is_reported(where: str) -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1", "undo 1", "drop m3")
    with pytest.raises(BadInput):
        session.moment(where)


def test_a_timer_that_is_set_again_is_reported_once() -> None:
    session = Session(load("detectors/heartbeat"))
    for line in ("advance 10", "fire p1 Beat"):
        session.execute(line)
    told = [plain_text(cells) for cells in compare_steps(session, "0")]
    assert [each for each in told if "Beat at" in each] == ["  ◷ Beat at 20 is set"]


def test_on_another_line_another_message_may_have_the_same_name() -> None:
    session = paxos("ask p1 Propose value=A", "deliver m1", "undo 1", "deliver m2")
    told = [plain_text(cells) for cells in compare_steps(session, "b1")]
    assert told[:2] == ["a1", "  promised (1,p1) → (0,none)"]
    assert "  Promise (1,p1) · accepted none a1 → p1" in told
    assert "  Promise (1,p1) · accepted none a2 → p1" in told
    assert not compare_steps(session, "b2", "2")


@pytest.mark.parametrize(
    ("wanted", "steps"),
    [
        ("p1.phase == accept", 4),
        ("Promise in flight", 1),
        ("p1.phase == accept and p1.accepts != {}", 6),
        ("CHOSEN reached", 6),
        ("a1 decided", 9),
    ],
)
def test_a_search_finds_the_shortest_path_to_a_condition(wanted: str, steps: int) -> None:
    session = paxos("ask p1 Propose value=A")
    found = find_path(session, read(session, wanted).goal())
    assert found.result.violation is not None
    for line in found.trace:
        session.execute(line)
    assert read(session, wanted).holds(session.state)
    assert len(found.trace) == steps


@pytest.mark.parametrize(
    "wanted", ["no Prepare in flight", "agreement reached", "Promise in flight and a1 up"]
)
def test_what_a_search_cannot_see_is_refused(wanted: str) -> None:
    session = paxos("ask p1 Propose value=A")
    with pytest.raises(BadInput, match=f"a search can't look for {wanted}"):
        read(session, wanted).goal()


@pytest.mark.parametrize("wanted", ["{a1,a2}", "{ a2, a1 }"])
def test_a_condition_compares_values_and_not_how_they_are_typed(wanted: str) -> None:
    session = paxos("ask p1 Propose value=A")
    found = find_path(session, read(session, f"p1.accepts == {wanted}").goal())
    assert len(found.trace) == 8
    for line in found.trace:
        session.execute(line)
    [expected] = compare(session, 1, "p1.accepts", wanted)
    assert expected.ok


def test_nodes_with_any_name_and_layers_stand_in_conditions() -> None:
    session = Session(load("consensus/omega_consensus"))
    assert read(session, "p1.ofcons.phase != reading").holds(session.state)
    quoted = read(session, '"p1".omega.leader == - and "p1" up')
    assert quoted.goal().name == '"p1".omega.leader == - and "p1" up'


def test_a_field_of_a_node_may_be_called_clock() -> None:
    run = played("coordination/lamport_mutex", "ask p1 Enter")
    assert read(run, "p1.clock == 1").holds(run.state)


def test_an_output_is_compared_as_a_value_however_it_is_typed() -> None:
    session = paxos("ask p1 Propose value=A")
    with pytest.raises(BadInput, match="unknown output 'Decidd'; did you mean Decided"):
        read(session, "p1.output == Decidd(A)")
    session.do(find_run_until(session, 'p1.output == Decided( "A" )'))
    typed = ("Decided(A)", "Decided( A )", "Decided(B)", "-")
    assert [compare(session, 0, "p1.output", t)[0].ok for t in typed] == [True, True, False, False]


@pytest.mark.parametrize("protocol", ["chain_replication", "paxos", "two_phase_commit"])
def test_a_goal_that_until_foresees_after_a_crash_is_reached(protocol: str) -> None:
    verdicts = set()
    for pid in Session(load(protocol)).world.nodes:
        session = with_workload(load(protocol))
        session.execute(f"crash {pid}")
        for goal in (p.name for p in session.properties if p.kind == "eventually"):
            with suppress(BadInput):
                session.do(find_run_until(session, f"{goal} reached"))
                verdicts.add(session.verdicts()[goal])
    assert verdicts == {"reached"}


def test_until_says_that_a_crash_has_yet_to_be_reported() -> None:
    session = played("chain_replication", "ask c1 Write value=A", "crash s2")
    with pytest.raises(BadInput, match="never holds unless a crash is reported"):
        find_run_until(session, "answered reached")
    session.execute("finish")
    assert session.verdicts()["answered"] == "reached"
