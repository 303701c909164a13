"""A fault on a FIFO link does not reorder the link."""

import pytest

from playground.catalog.catalog import load, names
from playground.session.checkpoint import pack
from playground.session.session import Session
from playground.session.transitions import EditInFlight
from tests.helpers import played, with_workload

FIFO = [name for name in names() if (p := load(name)).model(p.setup()).fifo]


def paid(*amounts: int) -> Session:
    return played("chandy_lamport", *(f"ask p1 Pay to=p2 amount={n}" for n in amounts))


def received(run: Session) -> list[int]:
    return [event.event.amount for event in run.past() if event.verb == "deliver"]


@pytest.mark.parametrize("name", FIFO)
def test_an_edit_that_changes_nothing_leaves_every_link_as_it_was(name: str) -> None:
    run, edits = with_workload(load(name)), 0
    for _ in range(8):
        for flight in run.state.in_flight()[::-1]:
            before = run.world.network
            run.history.do(EditInFlight(flight.key, flight.envelope.message))
            assert run.world.network == before
            edits += 1
        run.execute("run fifo 1")
    assert edits


def test_a_checkpoint_keeps_the_place_of_an_edited_message() -> None:
    run = paid(1, 2)
    run.execute("edit m1 amount=9")
    assert pack(run.state).state().in_flight() == run.state.in_flight()


@pytest.mark.parametrize("delivery", ["run fifo 9", "run live 9", "run random 9", "deliver *"])
@pytest.mark.parametrize(
    ("faults", "amounts"),
    [
        ("edit m1 amount=9", [9, 2, 1]),
        ("edit m3 amount=9", [1, 2, 9]),
        ("edit m2 amount=9; edit m4 amount=8; edit m1 amount=7", [7, 8, 1]),
        ("edit m1 amount=2; edit m2 amount=9", [2, 9, 1]),
        ("edit m1 amount=9; duplicate m4", [9, 2, 1, 9]),
        ("drop m3", [1, 2]),
    ],
)
def test_messages_arrive_in_the_order_of_sending(faults, amounts, delivery) -> None:
    run = paid(1, 2, 1)
    for line in [*faults.split("; "), delivery]:
        run.execute(line)
    assert received(run) == amounts
    assert "reordering on a FIFO link" not in run.outside()
