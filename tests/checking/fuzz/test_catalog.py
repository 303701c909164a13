"""The fuzzer finds no safety or liveness bug in any bundled protocol, at two sizes.

Before a release, run longer campaigns:

    FUZZ_STEPS=100000 make slow ARGS=tests/checking/fuzz/test_catalog.py
"""

import os
from math import inf

import pytest

from playground.catalog.catalog import names
from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope
from playground.checking.search.snapshot import SessionSnapshot
from playground.player.open_session import OpenSession
from playground.testing import fuzz, load

STEPS = int(os.environ.get("FUZZ_STEPS", "5000"))

SIZES = (
    "acceptors", "n", "servers", "participants", "clients", "holders", "readers", "senders",
    "voters", "K", "f",
)  # fmt: skip

SECOND_SIZES = {
    "substrate/chord": {"ring": (0, 18, 40, 9), "joining": (5, 21, 49)},
    "coordination/maekawa_mutex": {"n": 7},
    "impossibility/atm_bank": {"balance": 100},
    "incentives/rational_actors": {"n": 6},
    "replication/viewstamped_replication": {"n": 5},
}
"""These protocols refuse a size that is one above their default."""


LONGER = {
    ("coordination/leader_by_consensus", "second"): 14_000,
    ("coordination/token_mutex", "second"): 25_000,
}
"""More steps for protocols with a rare run that looks like a bug: the elected leader crashes
permanently, or a client in the critical section gets a new view.
"""


def second_size(protocol):
    """Add one to the main size.  Most clusters become even, which tests their quorums."""
    if protocol.name in SECOND_SIZES:
        return SECOND_SIZES[protocol.name]
    defaults = {key: parameter.default for key, parameter in protocol.parameters.items()}
    sizes = [key for key in SIZES if defaults.get(key)]
    assert sizes, (
        f"no parameter of {protocol.name} is known as its size; name it as in SIZES, or give a "
        "second set-up in SECOND_SIZES"
    )
    return {sizes[0]: defaults[sizes[0]] + 1}


@pytest.mark.parametrize("name", names())
def test_a_short_campaign_finds_nothing(name):
    fuzz(load(name), steps=200).check()


@pytest.mark.slow
@pytest.mark.parametrize("size", ["default", "second"])
@pytest.mark.parametrize("name", names())
def test_a_long_campaign_finds_nothing(name, size):
    protocol = load(name)
    setup = second_size(protocol) if size == "second" else {}
    fuzz(protocol, max(STEPS, LONGER.get((name, size), 0)), setup=setup, seed=0).check()


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_a_campaign_from_the_screens_first_state_finds_nothing(name):
    """There the workload is in the past, and the fuzzer gets no history."""
    opened = OpenSession.free_play(load(name), {}).session
    session, asks = SessionSnapshot.of(opened).restore(load(name))
    scope = Scope(asks=asks if session.state.asks else None)
    campaign.fuzz(session, scope, campaign.Budget(inf, STEPS)).check()


@pytest.mark.parametrize("name", names())
def test_the_screen_can_send_its_first_state_to_a_search(name):
    opened = OpenSession.free_play(load(name), {}).session
    restored, _ = SessionSnapshot.of(opened).restore(load(name))
    assert restored.world == opened.world
