"""A client whose request numbers could repeat after a crash is noticed at the crash or restart."""

import pytest

from playground.catalog.catalog import load
from tests.protocols.planting import list_failures, list_mechanisms

COUNTERS = [
    ("abd_regular", "Reader", "incarnation", "r1"),
    ("abd_atomic", "Reader", "incarnation", "r1"),
    ("abd_mwmr", "Reader", "incarnation", "r1"),
    ("weighted_voting", "Writer", "incarnation", "w1"),
    ("rowaa", "Client", "incarnation", "c1"),
    ("fencing", "Client", "incarnation", "c1"),
    ("redlock", "Client", "incarnation", "c1"),
    ("lock_service", "Client", "session", "c1"),
    ("megastore", "Coordinator", "epoch", "c1"),
]


def keep_in_memory(role, field):
    return type("InMemory", (role,), {"__annotations__": {field: int}, field: 0})


def skip_increment(role, field):
    def recover(self):
        earlier = getattr(self, field)
        role.recover(self)
        setattr(self, field, earlier)

    return type("SameAfterRestart", (role,), {"recover": recover})


@pytest.mark.parametrize("make_mistake", [keep_in_memory, skip_increment])
@pytest.mark.parametrize(("name", "role", "field", "pid"), COUNTERS)
def test_a_counter_of_restarts_must_rise_and_stay(name, role, field, pid, make_mistake):
    wrong = make_mistake(getattr(load(name).module, role), field)
    script = f"crash {pid}; recover {pid}; crash {pid}"
    assert list_failures(name, wrong, script) == {"restarts_counted"}
    assert list_mechanisms(name, wrong, script) == {"restarts_counted"}
