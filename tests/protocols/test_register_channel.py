"""Facts about channels that are made of registers."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.protocol import upon
from playground.protocol.registers import Returned
from playground.session.schedule import Odds
from playground.session.simulate import Plan, simulate
from protocols.registers.register_channel import Process, Receiver
from tests.helpers import played
from tests.protocols.planting import list_mechanisms, notice
from tests.protocols.searches import search

NAME = "registers/register_channel"
FILE = load(NAME)


def expect_success(runs: int) -> dict[str, dict[str, int]]:
    reached = {"reached": runs}
    return {"in_order": {"holds": runs}, "delivered": reached, "written_delivered": reached}


@pytest.mark.parametrize(
    ("form", "kind", "right"),
    [
        ("log", "atomic", True),
        ("log", "regular", True),
        ("handshake", "regular", True),
        ("one_bit", "atomic", True),
        ("one_bit", "regular", False),
    ],
)
def test_one_bit_takes_atomic_registers_and_all_else_does_with_regular_ones(
    form: str, kind: str, right: bool
) -> None:
    setup = {"form": form, "kind": kind}
    found = search(FILE.module, [FILE.property("in_order")], Faults(timers=5), setup=setup)
    assert found.complete == right and (found.violation is None) == right


@pytest.mark.parametrize("memory", ["abd_regular", "abd_atomic"])
def test_registers_may_be_made_of_channels_again(memory: str) -> None:
    """Whatever happens to the messages and to a minority of the servers."""
    for form in ("log", "handshake"):
        setup = {"memory": f"registers/{memory}", "form": form}
        odds = Odds(loss=0.2, duplicate=0.2, crashes=1)
        runs = simulate(Plan(FILE, setup, policy="random", odds=odds), runs=8)
        assert runs.verdicts() == expect_success(8)


def test_who_carries_bounds_the_crashes() -> None:
    """All processes may crash where memory holds the registers, and a minority of servers where
    servers do."""
    for memory, crashes in (("shared_registers", 3), ("abd_regular", 1)):
        setup = {"memory": f"registers/{memory}"}
        model = FILE.model(FILE.setup(setup))
        assert model.crashes == crashes
        run = played(NAME, "crash p1", "crash p2", setup=setup)
        assert run.outside() == []


def test_a_log_serves_many_and_each_takes_only_its_own() -> None:
    asks = ["p1 Transmit to=p2 body=a", "p1 Transmit to=p3 body=b", "p3 Transmit to=p2 body=c"]
    runs = simulate(Plan(FILE, {"n": 3, "kind": "regular"}, asks, "random"), runs=10)
    assert runs.verdicts() == expect_success(10)


def test_no_letter_is_written_before_the_last_one_is_taken() -> None:
    asks = [f"p1 Transmit to=p2 body={body}" for body in "abc"]
    for form in ("handshake", "one_bit"):
        runs = simulate(Plan(FILE, {"form": form}, asks, "random"), runs=12)
        assert runs.verdicts() == expect_success(12)


def test_a_letter_costs_one_write_and_one_read() -> None:
    run = played(NAME, "ask p1 Transmit to=p2 body=a", "deliver Store p1>R", "deliver Stored R>p1",
                 "fire p2 Poll of=p1", "deliver Load p2>R", "deliver Loaded R>p2")  # fmt: skip
    assert run.verdicts()["delivered"] == "reached" and not run.state.sent


class LagsBehind(Process):
    """Delivers a message only once the next one is written."""

    @upon(Returned, of="registers")
    def take(self, owner, value):
        super().take(owner, value and type(value)(value.letters[:-1]))


def test_a_written_message_is_owed_although_its_sender_has_crashed() -> None:
    script = "ask p1 Transmit to=p2 body=a; deliver Store p1>R; deliver Stored R>p1; crash p1"
    assert notice(NAME, LagsBehind, f"{script}; run fifo 6") == {"written_delivered"}


@pytest.mark.parametrize("form", ["log", "handshake", "one_bit"])
def test_no_form_promises_order_over_safe_registers(form: str) -> None:
    assert FILE.model(FILE.setup({"form": form, "kind": "safe"})).gives_up == ("in_order",)


class NeverDelivers(Receiver):
    def output(self, output):
        pass


def test_a_written_message_is_owed_in_a_handshake_too() -> None:
    script = "ask p1 Transmit to=p2 body=a; deliver Store p1>R; deliver Stored R>p1; crash p1"
    failed = notice(NAME, NeverDelivers, f"{script}; run fifo 6", form="handshake")
    assert failed == {"written_delivered"}


def test_the_checks_of_the_mechanism_spare_another_design():
    written = "ask p1 Transmit to=p2 body=a; deliver Store p1>R; deliver Stored R>p1"
    script = f"{written}; crash p1; run fifo 6"
    assert "written_delivered" in list_mechanisms("register_channel", LagsBehind, script)
