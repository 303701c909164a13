"""The zoomed-out view of a run."""

from collections import Counter

import pytest

from playground.session.session import Session
from playground.text.styled_text import line_width, plain_text
from playground.views.diagram_grid import DiagramGrid
from playground.views.overview import ZOOM_LEVELS, RunOverview, overview_line, step_at, time_bar
from playground.views.step_log import StepLog
from tests.helpers import played

FAULTS = (
    "ask p1 Propose value=A",
    "deliver Prepare p1>*",
    "crash a1",
    "cut {p1} | {a2}",
    "bookmark dark",
    "drop Promise a1>p1",
    "heal",
    "recover a1",
    "forge Decide p2>a3 value=B",
    "deliver Decide p2>a3",
    "run fifo 30",
)


@pytest.fixture
def session() -> Session:
    return played("consensus/paxos", *FAULTS, setup={"proposers": 2})


def test_a_row_counts_its_steps_correctly(session: Session) -> None:
    step_log, overview = StepLog(session), RunOverview(session)
    pids = session.world.rules.pids
    assert len(overview) == session.state.step > 10
    for first in range(1, len(overview) + 1, 10):
        last = min(first + 9, len(overview))
        events = [step_log[n].record for n in range(first, last + 1)]
        span = overview.span(first, last)
        own = Counter(e.pid for e in events if e.verb in ("deliver", "ask", "fire", "recover"))
        assert dict(zip(pids, span.ran, strict=True)) == {pid: own[pid] for pid in pids}
        assert dict(span.counts).get("delivered", 0) == sum(e.verb == "deliver" for e in events)
        assert dict(span.counts).get("lost", 0) == sum(e.verb == "drop" for e in events)


def test_crashes_and_partitions_match_the_steps_on_any_branch(
    session: Session,
) -> None:
    session.execute("goto 8")
    session.execute("crash a3")
    session.execute("cut p1>a2")
    step_log, overview = StepLog(session), RunOverview(session)
    assert len(overview) == session.state.step == 10
    for n in range(1, len(overview) + 1):
        span = overview.span(n, n)
        assert (span.down, span.cut[1]) == (
            step_log[n].down & (step_log[n - 1].down if n > 1 else frozenset()),
            bool(step_log[n].cuts),
        )


def test_edits_are_counted() -> None:
    session = played("consensus/paxos", "ask p1 Propose value=A", "edit m1 n=(9,p1)")
    assert dict(RunOverview(session).span(1, 2).counts) == {"asked": 1, "edited": 1}


def test_landmarks_are_in_order_and_include_a_new_bookmark(session: Session) -> None:
    overview = RunOverview(session)
    told = [(m.kind.sign, m.what) for m in overview.landmarks()]
    assert told[:6] == [
        ("✖", "a1 crashes"),
        ("═", "links are cut"),
        ("⚑", "bookmark dark"),
        ("─", "all links are healed"),
        ("▲", "a1 recovers"),
        ("!", "forged from p2"),
    ]
    session.execute("bookmark end")
    assert ("⚑", "bookmark end") in [(m.kind.sign, m.what) for m in overview.landmarks()]
    session.execute("goto 2")
    session.execute("crash p1")
    assert [m.kind.sign for m in overview.landmarks()] == ["┴", "✖"]


@pytest.mark.parametrize("size", ZOOM_LEVELS[1:])
@pytest.mark.parametrize("columns", [40, 80, 200])
def test_a_row_of_any_size_has_the_width_of_its_lanes(
    session: Session, size: int, columns: int
) -> None:
    overview = RunOverview(session)
    grid = DiagramGrid.fit(session.world.rules.pids, columns, len(overview))
    line = overview_line(grid, overview.span(1, min(size, len(overview))), size, 0)
    assert plain_text(line)[grid.left + grid.x("p2")] in "│┊!█▏▎▍▌▋▊▉"
    assert "delivered" in plain_text(line)


@pytest.mark.parametrize("columns", [8, 20, 77])
def test_the_bar_of_a_run_shows_now_and_leads_where_it_is_clicked(
    session: Session, columns: int
) -> None:
    overview = RunOverview(session)
    tip = len(overview)
    for now in (0, 3, tip):
        bar = time_bar(overview, now, now, columns)
        assert line_width(bar) == columns
        assert step_at(plain_text(bar).index("●"), tip, columns) == pytest.approx(
            now, abs=tip / columns
        )
    assert (step_at(0, tip, columns), step_at(columns - 1, tip, columns)) == (0, tip)
