"""A run in slices equals the same command run at once; if stopped, it equals a shorter one."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.session.long_run import LongTask, run_in_slices
from playground.session.playback.until import look_ahead
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.views.overview import RunOverview
from playground.views.step_log import StepLog
from tests.helpers import find_run_until
from tests.session.samples import FAILING


def running(session: Session, command: c.RunCommand) -> LongTask[None]:
    return LongTask(str(command), command.steps, run_in_slices(session, command))


def begun(line: str) -> tuple[Session, LongTask[None], list[str]]:
    session = Session(load("detectors/heartbeat"))
    told: list[str] = []
    session.listeners.append(told.append)
    command = parse(line)
    assert isinstance(command, c.RunCommand)
    return session, running(session, command), told


@pytest.mark.parametrize("line", ["seed 7 random 700", "run fifo 700", "run bivalent 700"])
def test_it_comes_to_the_same_as_the_command(line: str) -> None:
    session, run, told = begun(line)
    while not run.over:
        run.run_for(0.002)
    assert run.done == 700
    whole = Session(load("detectors/heartbeat"))
    whole.execute(line)
    assert session.state == whole.state and told == [line]
    assert session.history.undo(300) == whole.history.undo(300)


def test_stopped_it_is_the_same_run_of_fewer_steps() -> None:
    session, run, told = begun("seed 7 random 100000")
    while run.done < 50:
        run.run_for(0.0001)
    run.stop()
    assert told == [f"seed 7 random {run.done}"] and session.state.step == run.done < 100_000
    whole = Session(load("detectors/heartbeat"))
    whole.execute(told[0])
    assert session.state == whole.state


def test_where_nothing_more_happens_it_is_over() -> None:
    session = Session(load("consensus/paxos"))
    session.execute("ask p1 Propose value=A")
    session.execute("crash p1")
    run = running(session, c.RunCommand("fifo", 9_000))
    run.finish()
    assert run.over and not run.stopped and 2 < session.state.step < 22


def test_a_step_that_can_not_be_taken_takes_all_of_it_back(tmp_path: Path) -> None:
    path = tmp_path / "failing.py"
    path.write_text(FAILING, encoding="utf-8")
    session = Session(load(str(path)))
    session.execute("ask a Start")
    run = running(session, c.RunCommand("fifo", 9_000))

    def to_the_end() -> None:
        while not run.over:
            run.run_for(0.002)

    with pytest.raises(BadInput, match="ZeroDivisionError"):
        to_the_end()
    assert session.state.step == 1 == session.history.branch.tip


def test_records_of_rolled_back_steps_are_forgotten(tmp_path: Path) -> None:
    path = tmp_path / "failing.py"
    path.write_text(FAILING, encoding="utf-8")
    session = Session(load(str(path)))
    session.execute("ask a Start")
    log, overview = StepLog(session), RunOverview(session)

    def told() -> tuple[str, object, object, object]:
        return log[2].record.verb, log.clock(2), overview.span(1, 2), overview.landmarks()

    run = run_in_slices(session, c.RunCommand("fifo", 9_000))
    assert next(run) == 16
    assert told()[0] == "deliver"
    with pytest.raises(BadInput, match="ZeroDivisionError"):
        list(run)
    session.execute("crash a")
    session.execute("run fifo 15")
    assert told() == (
        "crash",
        StepLog(session).clock(2),
        RunOverview(session).span(1, 2),
        RunOverview(session).landmarks(),
    )


def test_what_is_looked_for_is_found_in_parts_or_given_up() -> None:
    session = Session(load("detectors/heartbeat"))

    def begun() -> LongTask[c.RunCommand]:
        return LongTask("until", 5_000, look_ahead(session, "p1.seq == 40"))

    whole, given_up = begun(), begun()
    while not given_up.done:
        given_up.run_for(0.0001)
    assert (given_up.done < 5_000, given_up.over) == (True, False)
    given_up.stop()
    assert (given_up.over, given_up.result) == (True, None)
    while not whole.over:
        whole.run_for(0.001)
    assert whole.result == find_run_until(session, "p1.seq == 40") and session.state.step == 0
