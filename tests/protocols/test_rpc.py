"""Facts about remote procedure calls: which semantics promise what."""

import pytest

from playground.protocol import upon
from playground.session.state import cost
from playground.testing import Faults, load
from protocols.substrate import rpc
from tests.helpers import played, session
from tests.protocols.planting import notice
from tests.protocols.searches import search

NAME = "substrate/rpc"
PROMISES = {
    "maybe": {"at_most_once", "at_least_once"},
    "at_least_once": {"at_least_once"},
    "at_most_once": {"at_most_once", "at_least_once"},
    "durable": {"at_most_once", "at_least_once", "exactly_once"},
}


@pytest.mark.parametrize("semantics", PROMISES)
@pytest.mark.parametrize("name", ["at_most_once", "at_least_once", "exactly_once"])
def test_each_semantics_keeps_its_promises_and_no_others(semantics, name) -> None:
    run = played(
        NAME, "ask c1 Deposit amount=1 then Deposit amount=2", setup={"semantics": semantics}
    )
    faults = Faults(crashes=1, recoveries=1, timers=2, duplicates=int(semantics != "maybe"))
    result = search(run.world, [load(NAME).property(name)], faults)
    promised = name in PROMISES[semantics]
    assert (result.complete and result.violation is None) == promised
    assert (name not in run.world.rules.model.gives_up) == promised


@pytest.mark.parametrize("semantics", PROMISES)
def test_a_call_costs_2_messages_and_2_delays(semantics) -> None:
    run = played(NAME, "ask c1 Deposit amount=1", "finish", setup={"semantics": semantics})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (2, 2)


def test_a_restarted_client_is_not_mistaken_for_a_duplicate() -> None:
    call = "ask c1 Deposit amount=1", "finish"
    run = played(NAME, *call, "crash c1", "recover c1", *call)
    assert run.state.latest["c1"].output == rpc.Returned(2, 2)


def test_clients_with_equal_call_numbers_are_both_served() -> None:
    run = session(NAME, {"clients": 2})
    for line in ("ask c1 Deposit amount=1", "ask c2 Deposit amount=2", "finish"):
        run.execute(line)
    assert run.world.nodes["s"].balance() == 3


def test_only_the_first_call_after_a_restart_of_the_server_fails() -> None:
    call = "ask c1 Deposit amount=1", "finish"
    run = played(NAME, "crash s", "recover s", *call, *call)
    assert run.world.seen(rpc.failures) == {("c1", rpc.Failed(1))}
    assert run.state.latest["c1"].output == rpc.Returned(2, 1)


# ---- planted mistakes


class DepositsMore(rpc.AtMostOnceServer):
    def execute(self, client, seq, amount):
        return super().execute(client, seq, amount + 1)


class ReusesNumbers(rpc.Client):
    def recover(self):
        self.seq = 0


class ForgetsCall(rpc.Client):
    @upon(rpc.Timeout)
    def time_out(self):
        self.pending = None


CALL = "ask c1 Deposit amount=10"


@pytest.mark.parametrize(
    ("wrong", "script", "broken"),
    [
        (DepositsMore, f"{CALL}; finish", "results_correct"),
        (ReusesNumbers, f"{CALL}; finish; crash c1; recover c1; {CALL}; finish", "results_correct"),
        (ForgetsCall, f"{CALL}; drop *; fire c1 Timeout; finish", "answered"),
    ],
)
def test_a_call_that_is_changed_skipped_or_forgotten_is_noticed(wrong, script, broken) -> None:
    assert notice(NAME, wrong, script) == {broken}
